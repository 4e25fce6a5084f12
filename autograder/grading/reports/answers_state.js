// The questions and answers of the grading page, and the grade that each answer has.

import { isCompletion } from "./grade_comments.js";
import { GRADE_KEY, load, store } from "./grade_storage.js";

export const questions = [...document.querySelectorAll(".question-answers")].map(readQuestion);
export const answers = questions.flatMap((question) => question.answers);
export const answersById = new Map(answers.map((answer) => [answer.id, answer]));
export const current = { question: questions[0], answer: undefined, grader: "" };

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

export function loadEntry(answer) {
  const entry = load(GRADE_KEY + answer.id);
  const isCurrent = entry?.version === answer.version && !yieldsToGradebook(answer, entry);
  answer.entry = isCurrent ? entry : null;
  answer.outdatedEntry = isCurrent ? null : entry;
}

export function storeEntry(answer, entry) {
  answer.entry = entry;
  store(GRADE_KEY + answer.id, entry);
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

export function hasValidPoints(answer) {
  const text = gradeOf(answer).points.replace(",", ".");
  return /^(\d+\.?\d*|\.\d+)$/.test(text) && Number(text) <= answer.question.maximum;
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
  const { entry } = answer;
  if (!entry || entry.isSaved) {
    return false;
  }
  return !isInGradebook(answer, entry) || (Boolean(answer.review) && entry.points !== "");
}

/** Return the points that one key gives: the maximum, or a check's proposed points, which may be missing. */
export function offeredPoints(answer) {
  return answer.question.isCheck ? answer.proposed : String(answer.question.maximum);
}
