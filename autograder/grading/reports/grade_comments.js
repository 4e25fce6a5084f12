// The parts of a comment: missed rubric items, completion credit and the grader's own text.
// The comment is the only record of the first two, and rubrics.py reads it by the same rules.

export const PARAGRAPH_BREAK = "\n\n";

const oneLine = (text) => text.replace(/\s+/g, " ").trim();
const linesOf = (text) => text.split(/\r\n?|\n/);

export function paragraphsOf(comment) {
  const paragraphs = comment.split(PARAGRAPH_BREAK).map((paragraph) => paragraph.trim());
  return paragraphs.filter(Boolean);
}

export function joinParagraphs(paragraphs) {
  return paragraphs.filter(Boolean).join(PARAGRAPH_BREAK);
}

export function toggleParagraph(comment, text) {
  const paragraphs = paragraphsOf(comment);
  const others = paragraphs.filter((paragraph) => paragraph !== text);
  return joinParagraphs(paragraphs.includes(text) ? others : [...others, text]);
}

function reworded(comment, { earlierWordings }) {
  return earlierWordings.reduce((text, [earlier, current]) => text.replaceAll(earlier, current), comment);
}

export function deductionsIn(comment, question) {
  const lines = linesOf(reworded(comment, question)).map(oneLine);
  return question.deductions.filter((deduction) => lines.includes(deduction));
}

export function isCompletion(comment, question) {
  return Boolean(question.completion) && oneLine(comment).includes(question.completion);
}

function withoutLines(comment, unwanted) {
  const kept = linesOf(comment).filter((line) => !unwanted.includes(oneLine(line)));
  const text = kept.join("\n");
  return text.replace(/\n{3,}/g, PARAGRAPH_BREAK).trim();
}

export function withoutCompletion(comment, question) {
  if (!isCompletion(comment, question)) {
    return comment;
  }
  const rest = reworded(comment, question).replace(question.completion, "");
  return withoutLines(rest, linesOf(question.completionWithRubric));
}

/** Return what the grader wrote in a comment. */
export function ownText(comment, question) {
  return withoutLines(withoutCompletion(reworded(comment, question), question), question.deductions);
}

/** Return the points of an answer that misses `missedCount` items. All items have the same weight. */
export function rubricPoints(missedCount, { maximum, deductions }) {
  if (missedCount === 0) {
    return maximum;
  }
  const exact = (maximum * (deductions.length - missedCount)) / deductions.length;
  return Math.min(Number(exact.toFixed(2)), maximum);
}

/** Return the points and the comment after a deduction is added to a comment, or removed from it. */
export function toggleDeduction(comment, deduction, question) {
  const before = deductionsIn(comment, question);
  const missed = question.deductions.filter((item) => before.includes(item) !== (item === deduction));
  return {
    points: String(rubricPoints(missed.length, question)),
    comment: joinParagraphs([...missed, ownText(comment, question)]),
  };
}
