// Converting the grading page's entries to the rows of its CSV file, and merging a file's entries into the page.

import {
  answersById,
  current,
  isBy,
  isDecision,
  isValid,
  numberOf,
  storeEntry,
  yieldsToGradebook,
} from "./answers_state.js";
import { isCompletion, joinParagraphs, ownText, paragraphsOf } from "./grade_comments.js";
import { asText, backupOf } from "./grade_file.js";

const MAX_EXCERPT = 2000; // characters of an answer in the CSV file

function excerptOf(answer) {
  const selector = answer.question.isCheck ? ".reason" : ".student-work";
  const work = answer.article.querySelector(selector).cloneNode(true);
  for (const outputs of work.querySelectorAll(".outputs")) {
    outputs.remove();
  }
  return work.textContent.replace(/\s+/g, " ").trim().slice(0, MAX_EXCERPT);
}

/** Return a row for each grader of an answer, oldest first, or else an empty row that a spreadsheet can fill in. */
export function rowsOf(answer) {
  const entries = answer.entries.length > 0 ? [...answer.entries].reverse() : [{}];
  return entries.map((entry) => rowOf(answer, entry));
}

function rowOf(answer, entry) {
  const { points = "", comment = "", time = "", pointsTime = "", backup } = entry;
  const grader = entry.grader || current.grader;
  const number = isValid(points, answer.question) ? String(numberOf(points)) : "";
  return {
    lab: asText(document.body.dataset.lab),
    question: asText(answer.question.name),
    answer_id: answer.id,
    ...(answer.student ? { student: asText(answer.student) } : {}),
    points: number || asText(points),
    max_points: String(answer.question.maximum),
    comment: asText(comment),
    grader: asText(grader),
    graded_at: time,
    answer: asText(excerptOf(answer)),
    version: answer.version,
    backup: backup || backupOf(grader, comment, number, pointsTime),
  };
}

/** Return whether this browser has work on an answer that an entry from a file must not replace. */
function hasNewerEntry({ entries, question }, entry) {
  // Completion credit yields to a decision, regardless of who entered them and when.
  if (isCompletion(entry.comment, question) && entries.some((other) => isDecision(other, question))) {
    return true;
  }
  const own = entries.find((other) => isBy(other, entry.grader));
  if (!own || !(own.points || own.comment) || (isCompletion(own.comment, question) && isDecision(entry, question))) {
    return false;
  }
  // A row without a time was filled in with a spreadsheet, so it may be older or newer.
  return entry.time ? own.time > entry.time : !own.isSaved;
}

/** Return an entry from a file. If it gives or replaces completion credit, add what was typed in this browser. */
function withTypedComment({ entry: own, question }, entry) {
  if (!own || isCompletion(own.comment, question) === isCompletion(entry.comment, question)) {
    return entry;
  }
  const missing = paragraphsOf(ownText(own.comment, question)).filter((text) => !entry.comment.includes(text));
  if (missing.length === 0) {
    return entry;
  }
  return { ...entry, comment: joinParagraphs([entry.comment, ...missing]), backup: "", isSaved: false };
}

/** Add the entries from a file, and return a message that accounts for all of them. */
export function addEntries(entries) {
  const counts = { "Grades loaded": 0 };
  for (const [id, entry] of entries) {
    const answer = answersById.get(id);
    let outcome = "Grades loaded";
    if (!answer) {
      outcome = "Skipped because their answers are not on this page";
    } else if (hasNewerEntry(answer, entry) || yieldsToGradebook(answer, entry)) {
      outcome = "Skipped because this page has a newer grade";
    } else if (entry.version === answer.version) {
      storeEntry(answer, withTypedComment(answer, entry));
    } else {
      outcome = "To grade again because their answers have changed";
      answer.outdatedEntries.unshift(entry);
    }
    counts[outcome] = (counts[outcome] ?? 0) + 1;
  }
  const sentences = Object.entries(counts).map(([outcome, count]) => `${outcome}: ${count}.`);
  return sentences.join(" ");
}
