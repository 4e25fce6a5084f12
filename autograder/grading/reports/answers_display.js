// What the grading page shows: the current answer, its rubric or card, the earlier comments and the progress.

import {
  answers,
  current,
  gradeOf,
  hasInvalidPoints,
  hasValidPoints,
  isBy,
  isGraded,
  isUnsaved,
  numberOf,
  offeredPoints,
  questions,
  yieldsToGradebook,
} from "./answers_state.js";
import { deductionsIn, ownText, paragraphsOf, rubricPoints } from "./grade_comments.js";

// The keys of the rubric items, followed by those of the earlier comments.
export const LETTERS = [..."abcdefghijklmnopqrstuvwxyz"];

export const element = (id) => document.getElementById(id);

export function selectPoints() {
  element("points").focus();
  element("points").select();
}

function showRubric() {
  const missed = deductionsIn(element("comment").value, current.question);
  for (const [index, item] of current.question.items.entries()) {
    item.querySelector("kbd").textContent = LETTERS[index] ?? "·";
    item.setAttribute("aria-pressed", missed.includes(item.dataset.deduction));
    item.disabled = !current.answer;
  }
}

/** Show a check's card in a shadow root, which keeps its styles and IDs apart from the page's. */
function showCard() {
  const card = current.answer?.article.querySelector(":scope > template");
  const host = element("card");
  host.hidden = !card;
  if (card) {
    const root = host.shadowRoot ?? host.attachShadow({ mode: "open" });
    root.replaceChildren(element("card-style").content.cloneNode(true), card.content.cloneNode(true));
    host.scrollTop = 0;
  }
}

function showActions() {
  const { isCheck } = current.question;
  const points = current.answer ? offeredPoints(current.answer) : "";
  const unit = points === "1" ? "point" : "points";
  element("accept").textContent = isCheck ? `Accept ${points} ${unit}` : "Full points";
  element("accept").hidden = !points;
  element("credit-rest").hidden = Boolean(isCheck);
  element("zero-submission").hidden = !current.answer?.unrunSubmission;
}

export function showComments() {
  const counts = new Map();
  const strings = current.question.answers.map((answer) => ownText(gradeOf(answer).comment, current.question));
  for (const paragraph of strings.flatMap(paragraphsOf)) {
    counts.set(paragraph, (counts.get(paragraph) ?? 0) + 1);
  }
  // New comments go last, so that each keeps its letter while the page is open.
  current.question.comments = [...new Set([...current.question.comments, ...counts.keys()])];
  const used = paragraphsOf(element("comment").value);
  const items = current.question.comments.map((text, index) => {
    const key = document.createElement("kbd");
    key.textContent = LETTERS[current.question.items.length + index] ?? "·";
    const button = document.createElement("button");
    button.append(key, ` ${text} (${counts.get(text) ?? 0})`);
    button.setAttribute("aria-pressed", used.includes(text));
    button.value = text;
    const item = document.createElement("li");
    item.append(button);
    return item;
  });
  element("comments").replaceChildren(...items);
}

export function showProgress() {
  for (const question of questions) {
    const graded = question.answers.filter(isGraded).length;
    question.tab.querySelector("small").textContent = `${graded}/${question.answers.length}`;
  }
  const graded = answers.filter(isGraded).length;
  Object.assign(element("total").querySelector("progress"), { max: answers.length || 1, value: graded });
  element("total").querySelector("span").textContent = `${graded} of ${answers.length} graded`;
  const unsaved = answers.filter(isUnsaved).length;
  element("unsaved").textContent = unsaved ? `${unsaved} not saved in a file` : "";
}

function statusOf(answer) {
  if (hasInvalidPoints(answer)) {
    return `Enter a number from 0 to ${answer.question.maximum}.`;
  }
  // The points may also have been imported since this page was written.
  if (answer.entry?.points === "" && (answer.points !== "" || answer.entry.comment === "")) {
    return "An empty field removes no points from the gradebook. Enter other points, or clear them in formgrader.";
  }
  const own = answer.outdatedEntries.find((entry) => isBy(entry, current.grader));
  const outdated = answer.entry ? null : (own ?? answer.outdatedEntries[0]);
  const earlier = outdated
    ? `${own ? "Your" : `${outdated.grader}'s`} earlier grade: ${outdated.points || "none"}.`
    : "";
  if (outdated && outdated.version !== answer.version && !yieldsToGradebook(answer, outdated)) {
    const work = answer.question.isCheck ? "submission" : "answer";
    return `This ${work} or its maximum has changed. ${earlier} ${outdated.comment}`;
  }
  if (answer.points !== "") {
    const action = answer.question.isCheck ? "enter the points again" : "change it, or press Enter to confirm it";
    const request = answer.review && !answer.entry ? ` It needs review: ${action}.` : "";
    return `The gradebook has ${answer.points}, entered ${answer.source}.${request} ${earlier}`;
  }
  return earlier;
}

/** Describe the missed items, so that a screen reader announces them and adjusted points stand out. */
function rubricStatusOf(answer) {
  const { question } = answer;
  const missed = deductionsIn(gradeOf(answer).comment, question);
  if (missed.length === 0 || !hasValidPoints(answer)) {
    return "";
  }
  return `Items not met: ${missed.length}. The rubric gives ${rubricPoints(missed.length, question)}.`;
}

/** Describe the grades that others have entered in this browser. */
function otherGradersOf({ entries }) {
  const graded = entries.filter((entry) => entry.points !== "");
  const others = graded.filter((entry) => !isBy(entry, current.grader));
  const sentences = others.map((entry) => `${entry.grader} gave ${entry.points}.`);
  if (new Set(graded.map((entry) => numberOf(entry.points))).size > 1) {
    sentences.push("The graders disagree, so the import will hold this grade.");
  }
  return sentences.join(" ");
}

export function showStatus() {
  element("points").setAttribute("aria-invalid", Boolean(current.answer && hasInvalidPoints(current.answer)));
  const sentences = current.answer
    ? [rubricStatusOf, statusOf, otherGradersOf].map((describe) => describe(current.answer))
    : [];
  element("status").textContent = sentences.filter(Boolean).join(" ").trim();
  showRubric();
}

export function show(answer, question = answer.question) {
  current.answer = answer;
  current.question = question;
  for (const other of questions) {
    other.section.hidden = other !== question;
    other.guide.hidden = other !== question;
    other.tab.setAttribute("aria-current", other === question);
  }
  for (const other of question.answers) {
    other.article.hidden = other !== answer;
  }
  const work = question.isCheck ? "Submission" : "Answer";
  const position = `${work} ${question.answers.indexOf(answer) + 1} of ${question.answers.length}`;
  element("position").textContent = answer ? `${position} · ${answer.student || answer.id}` : "";
  element("answers").scrollTop = 0;
  element("maximum").textContent = `(0 to ${question.maximum})`;
  element("entry").disabled = !answer;
  element("points").value = answer ? gradeOf(answer).points : "";
  element("comment").value = answer ? gradeOf(answer).comment : "";
  showStatus();
  showComments();
  showActions();
  showCard();
  selectPoints();
}

export function showQuestion(question) {
  show(question.answers.find((answer) => !isGraded(answer)) ?? question.answers[0], question);
}

export function showFirstUngraded() {
  const first = answers.find((answer) => !isGraded(answer)) ?? answers[0];
  show(first, first?.question ?? questions[0]);
}
