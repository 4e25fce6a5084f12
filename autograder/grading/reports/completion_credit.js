// Completion credit: full points for the ungraded answers to one question, after a confirmation.

import { element, selectPoints, showFirstUngraded, showProgress, showQuestion } from "./answers_display.js";
import { current, enterGrade, gradeOf, isDecision, isGraded, rememberGrades } from "./answers_state.js";
import { deductionsIn, joinParagraphs, ownText } from "./grade_comments.js";

/** Return the line of the confirmation that counts an answer. */
function outcomeOf(answer) {
  const { question } = answer;
  if (isGraded(answer)) {
    return "graded";
  }
  if (!answer.isAttempt) {
    return "blank";
  }
  const hasDecision = [answer, answer.entry, ...answer.outdatedEntries].some((grade) => isDecision(grade, question));
  const hasDeduction = deductionsIn(gradeOf(answer).comment, question).length > 0;
  const hasNotice = answer.article.querySelector(":scope > .notice");
  return hasDecision || hasDeduction || hasNotice ? "unclear" : "credited";
}

function answersWith(outcome) {
  return current.question.answers.filter((answer) => outcomeOf(answer) === outcome);
}

export function confirmCredit() {
  const { name, completion, completionWithRubric } = current.question;
  element("credit-question").textContent = name;
  element("credit-comment").textContent = completion;
  for (const count of element("credit").querySelectorAll("[data-outcome]")) {
    count.textContent = answersWith(count.dataset.outcome).length;
  }
  element("credit-rubric").checked = false;
  element("credit-rubric").parentElement.hidden = completion === completionWithRubric;
  element("give-credit").disabled = answersWith("credited").length === 0;
  selectPoints(); // The focus returns here when the dialog closes.
  element("credit").showModal();
}

export function giveCredit() {
  const { question } = current;
  const explanation = element("credit-rubric").checked ? question.completionWithRubric : question.completion;
  const credited = answersWith("credited");
  rememberGrades(credited);
  for (const answer of credited) {
    const comment = joinParagraphs([ownText(gradeOf(answer).comment, question), explanation]);
    enterGrade(answer, { points: String(question.maximum), comment });
  }
  element("credit").close();
  showProgress();
  if (question.answers.every(isGraded)) {
    showFirstUngraded();
  } else {
    showQuestion(question);
  }
  element("status").prepend(`Answers to ${question.name} that got completion credit: ${credited.length}. `);
}
