// The questions and answers of the grading page, and the grade that each answer has.

import { isCompletion, ownText } from "./grade_comments.js";
import { loadGrades, storeGrades } from "./grade_storage.js";

export const questions = [...document.querySelectorAll(".question-answers")].map(readQuestion);
export const answers = questions.flatMap((question) => question.answers);
export const answersById = new Map(answers.map((answer) => [answer.id, answer]));
export const current = { question: questions[0], answer: undefined, grader: "" };
export const undoSteps = []; // This is emptied whenever entries change in a way that cannot be undone.

function readQuestion(section, index) {
  const guide = document.querySelectorAll(".question-guide")[index];
  const items = [...guide.querySelectorAll(".rubric button")];
  const question = {
    ...section.dataset,
    section,
    maximum: Number(section.dataset.maximum),
    guide,
    items,
    deductions: items.map((item) => item.dataset.deduction),
    earlierWordings: Object.entries(JSON.parse(section.dataset.earlierWordings)),
    tab: document.querySelectorAll("nav button")[index],
    comments: [],
  };
  const articles = [...section.querySelectorAll(":scope > article")];
  question.answers = articles.map((article) => ({ ...article.dataset, article, question }));
  return question;
}

/** Return whether a grade has points that a grader chose, as opposed to none or completion credit. */
export function isDecision(grade, question) {
  return Boolean(grade?.points) && !isCompletion(grade.comment, question);
}

export function numberOf(points) {
  return points === "" ? null : Number(points.replace(",", "."));
}

function isInGradebook(answer, entry) {
  return numberOf(entry.points) === numberOf(answer.points) && entry.comment === answer.comment;
}

/** Return whether the gradebook has corrected an entry. One that is in no file is always kept. */
function isCorrected(answer, entry) {
  if (!entry.isSaved || !entry.time || isInGradebook(answer, entry)) {
    return false;
  }
  // Formgrader and spreadsheets leave the time as it is, so of two versions with the same time, the edited one is newer.
  return entry.time < answer.lastGraded || (entry.time === answer.lastGraded && !entry.isEdited);
}

/** Return whether the gradebook's grade counts instead of an entry. Completion credit always yields to a decision. */
export function yieldsToGradebook(answer, entry) {
  const { question } = answer;
  if (isCompletion(entry.comment, question) && (isDecision(answer, question) || answer.isDisputed)) {
    return true;
  }
  return isCorrected(answer, entry) && !(isDecision(entry, question) && isCompletion(answer.comment, question));
}

/** Compare two graders' names as the import does. */
export function isSameName(first, second) {
  const key = (name) => name.replace(/\s+/g, " ").toLowerCase();
  return key(first) === key(second);
}

/** Return whether an entry is a grader's own. One that was made without a name belongs to whoever enters a name next. */
export function isBy(entry, grader) {
  return !entry.grader || isSameName(entry.grader, grader);
}

/** Keep one entry for each grader, newest first, and show the current grader's if there is one. */
function setEntries(answer, entries) {
  answer.entries = entries;
  answer.entry = entries.find((entry) => isBy(entry, current.grader)) ?? entries[0] ?? null;
}

export function loadEntries(answer) {
  const stored = loadGrades(answer.id);
  const isCurrent = (entry) => entry.version === answer.version && !yieldsToGradebook(answer, entry);
  setEntries(answer, stored.filter(isCurrent));
  answer.outdatedEntries = stored.filter((entry) => !isCurrent(entry));
}

export function storeEntries(answer, entries) {
  setEntries(answer, entries);
  storeGrades(answer.id, entries);
}

/** Store an entry in place of its grader's earlier one. Another grader's points and text are kept beside it. */
export function storeEntry(answer, entry) {
  const { question } = answer;
  const addsSomething = (other) =>
    isDecision(other, question) || !entry.comment.includes(ownText(other.comment, question));
  const others = answer.entries.filter((other) => !isBy(other, entry.grader) && addsSomething(other));
  storeEntries(answer, [entry, ...others]);
}

export function setGrader(name) {
  current.grader = name;
  for (const answer of answers) {
    setEntries(answer, answer.entries);
  }
}

/** Give the current grader the entries that were made under another name. Of two entries, the newer one stays. */
export function adoptEntries(name) {
  undoSteps.length = 0;
  const isAdopted = (entry) => isSameName(entry.grader, name);
  const isOwn = (entry) => isAdopted(entry) || isBy(entry, current.grader);
  for (const answer of answers.filter(({ entries }) => entries.some(isAdopted))) {
    const renamed = { ...answer.entries.find(isOwn), grader: current.grader, isSaved: false };
    storeEntries(answer, [renamed, ...answer.entries.filter((entry) => !isOwn(entry))]);
  }
}

/** Let the grader undo the change that these answers are about to get. Typing a comment is one change. */
export function rememberGrades(changing, isTyping = false) {
  const last = undoSteps.at(-1);
  if (!(isTyping && last?.isTyping && last.shown === current.answer)) {
    undoSteps.push({ shown: current.answer, isTyping, before: changing.map((answer) => [answer, answer.entries]) });
  }
}

export function enterGrade(answer, { points, comment, pointsTime }) {
  const time = new Date().toISOString();
  const { version } = answer;
  storeEntry(answer, { version, points, comment, grader: current.grader, time, pointsTime: pointsTime || time });
}

/** Return the points and comment that were entered here, or else those in the gradebook. */
export function gradeOf(answer) {
  // The points of a check that is held again may be for an older submission, so they must be entered again.
  const isHeldCheck = answer.question.isCheck && answer.review;
  return answer.entry ?? { points: isHeldCheck ? "" : answer.points, comment: answer.comment };
}

export function isValid(points, question) {
  const text = points.replace(",", ".");
  return /^(\d+\.?\d*|\.\d+)$/.test(text) && Number(text) <= question.maximum;
}

export function hasValidPoints(answer) {
  return isValid(gradeOf(answer).points, answer.question);
}

export function hasInvalidPoints(answer) {
  return gradeOf(answer).points !== "" && !hasValidPoints(answer);
}

export function isGraded(answer) {
  const { maximum, isCheck } = answer.question;
  const mayBeAutomatic = maximum === 0 || isCheck || !answer.isAttempt;
  if (mayBeAutomatic && gradeOf(answer).points === "") {
    return !answer.review;
  }
  return hasValidPoints(answer) && Boolean(answer.entry || !answer.review);
}

/** Return whether an entry exists only in this browser, which may delete it, as a private window does. */
export function isUnsaved(answer) {
  const isNew = (entry) => !isInGradebook(answer, entry) || (Boolean(answer.review) && entry.points !== "");
  return answer.entries.some((entry) => !entry.isSaved && isNew(entry));
}

/** Return the points that one key gives: the maximum, or a check's proposed points, which may be missing. */
export function offeredPoints(answer) {
  return answer.question.isCheck ? answer.proposed : String(answer.question.maximum);
}
