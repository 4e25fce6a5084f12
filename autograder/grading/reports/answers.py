"""`ds101 answers`: write the page on which a grader scores written answers and held checks, by question.

The page is handed to teaching assistants. Unless an option asks for them, it contains no names and no model answers.
"""

import re
from base64 import b64encode
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from hashlib import sha256
from pathlib import Path
from typing import Any

from autograder.grading.course import Course, CourseError, lab_argument, short_name
from autograder.grading.gradebook.grader_records import agreed_points
from autograder.grading.gradebook.remarks import standing_remarks, with_remarks
from autograder.grading.reports.anonymity import anonymous_notice, without_names
from autograder.grading.reports.answer_outputs import Mask, cell_html, outputs_html, typed_html, with_outputs
from autograder.grading.reports.held_checks import check_view
from autograder.grading.reports.pages import write_page
from autograder.grading.reports.written_answers import Answer, Question, for_graders, read_questions
from autograder.grading.rubrics import completion_comment, deduction, earlier_wordings, fitting_comment
from autograder.notebooks.formulas import render
from autograder.notebooks.html import sanitize_html
from ds101.reports.card.markup import style_element

UNREADABLE = (
    "The graded notebooks of {students} are missing or damaged, so their answers are not shown. "
    "Regrade them with `ds101 grade {lab} --student NAME`."
)


@dataclass(frozen=True)
class PageOptions:
    """What a grading page contains.

    Attributes:
        questions: The names of the questions to include. By default, all are included.
        share: The share of the submissions to include, such as "1/3". By default, all are included.
        names: Whether to show who wrote each answer.
        model_answers: Whether to show the instructor's answers.
        student: The only student to include, with all answers and checks, even those that are blank or final.
    """

    questions: tuple[str, ...] = ()
    share: str = ""
    names: bool = False
    model_answers: bool = False
    student: str = ""


def write_answers(
    course: Course,
    name: str,
    output: Path | None,
    options: PageOptions | None = None,
    warn: Callable[[str], None] = print,
) -> Path:
    """Write the grading page of a lab, and return its path.

    Raises:
        CourseError: An option is invalid, the lab has no grades yet, or the page cannot be written.
    """
    lab, options = course.lab(name), options or PageOptions()
    share, share_count = _parse_share(options.share or "1/1")
    if options.student and options.share:
        raise CourseError("--student selects one submission, so it cannot be combined with --share.")
    questions, unreadable = read_questions(course, lab, everything=True)
    if unreadable:
        warn(UNREADABLE.format(students=", ".join(unreadable), lab=lab_argument(lab)))
    if unknown := set(options.questions) - {question.name for question in questions}:
        available = ", ".join(question.name for question in questions) or "none"
        raise CourseError(f"{lab} has no written answer or check called {min(unknown)!r}. It has these: {available}.")
    student, number = _find_student(questions, options.student, lab) if options.student else ("", 0)
    views = []
    for question in questions:
        if student:
            answers = [answer for answer in question.answers if student in (grade.student for grade in answer.grades)]
        else:
            answers = [answer for answer in for_graders(question).answers if answer.number % share_count == share - 1]
        is_shown_by_default = bool(answers) or not question.is_check
        if question.name in options.questions or (is_shown_by_default and not options.questions):
            views.append(_question_view(course, lab, question, answers, options))
    # Each selection has its own file name, so that one grader's page does not replace another's.
    labels = [re.sub(r"[^\w-]", "-", question) for question in sorted(set(options.questions))]
    labels += [f"{share}of{share_count}"] if options.share else []
    labels += [f"submission{number + 1}"] if student else []
    title = "-".join([short_name(lab), "answers", *labels])
    script = Path(__file__).with_name("answers.bundle.js").read_text(encoding="utf-8")
    return write_page(
        "answers.html.j2",
        output or course.root / f"marks-{title}.html",
        lab=lab,
        title=title,
        share=options.share and f"share {share} of {share_count}",
        questions=views,
        unreadable=unreadable.count(student) if student else len(unreadable),
        card_style=re.sub(r"</?style[^>]*>", "", style_element()),
        script=script,
        script_hash=b64encode(sha256(script.encode()).digest()).decode(),
    )


def _parse_share(text: str) -> tuple[int, int]:
    match = re.fullmatch(r"(\d{1,4})/(\d{1,4})", text.strip())
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise CourseError(f"--share is {text!r}, but it must be K/N with K between 1 and N, such as 2/3.")
    return int(match[1]), int(match[2])


def _find_student(questions: list[Question], text: str, lab: str) -> tuple[str, int]:
    """Return the ID and the submission's number of the student who has this ID, full name or email address."""
    answers = [answer for question in questions for answer in question.answers]
    numbers = {grade.student: answer.number for answer in answers for grade in answer.grades}
    if text in numbers:
        return text, numbers[text]
    matches = {}
    for answer in answers:
        students = [grade.student for grade in answer.grades]
        if text.strip().casefold() in map(str.casefold, students + answer.identifiers):
            matches[answer.number] = students[0], answer.number
    if not matches:
        raise CourseError(f"{lab} has no graded notebook from {text!r}. Use a student ID that `ds101 grade` shows.")
    if len(matches) > 1:
        raise CourseError(f"Several students are called {text!r}. Use a student ID that `ds101 grade` shows.")
    return matches.popitem()[1]


def _question_view(
    course: Course, lab: str, question: Question, answers: list[Answer], options: PageOptions
) -> dict[str, Any]:
    # The IDs are random, so this order says nothing about the students, and it is different for each question.
    ordered = sorted(answers, key=lambda answer: answer.ids[0])
    return {
        "name": question.name,
        "points": question.points,
        "is_task": question.is_task,
        "is_check": question.is_check,
        "rubric": question.rubric,
        "deductions": [deduction(item) for item in question.rubric],
        "earlier_wordings": earlier_wordings(question.rubric),
        "completion": completion_comment([]),
        "completion_with_rubric": completion_comment(question.rubric),
        "text": render(question.text, sanitize_html, question.images),
        "mark_scheme": render(question.mark_scheme, sanitize_html),
        "model": cell_html(question.model) if options.model_answers and question.model else "",
        "answers": [_answer_view(course, lab, question, answer, options) for answer in ordered],
    }


def _written_view(answer: Answer, path: Path, *, names: bool) -> dict[str, Any]:
    mask: Mask = str if names else partial(without_names, answer.identifiers)
    shown = (typed_html(cell, mask) + outputs_html(cell.outputs, mask) for cell in with_outputs(answer.cells, path))
    notice = answer.shown_grade.notice
    return {"html": "".join(shown), "notice": notice if names else anonymous_notice(notice)}


def _answer_view(course: Course, lab: str, question: Question, answer: Answer, options: PageOptions) -> dict[str, Any]:
    path = course.folder("autograded") / answer.grades[0].student / lab / f"{answer.notebook}.ipynb"
    work: dict[str, Any] = {"notice": "", "reason": "", "card": "", "proposed": None}
    if question.check:
        work |= check_view(question.check, answer, path, course.folder("source") / lab, names=options.names)
    else:
        work |= _written_view(answer, path, names=options.names)
    grade = answer.shown_grade
    comment = fitting_comment(grade.comment, grade.points, question.points)
    grade = grade._replace(comment=with_remarks(comment, standing_remarks(grade.remarks, grade.imports)))
    standing = answer.standing_entries
    return work | {
        "id": answer.ids[0],
        "version": answer.version,
        "is_attempt": answer.is_attempt,
        "unrun_submission": "" if grade.was_run else answer.number,
        "authors": answer.authors if options.names else "",
        "grade": grade,
        "source": _source_of(answer),
        "last_graded": _last_graded(answer),
        "disagreement": standing if agreed_points(standing) is None else [],
    }


def _last_graded(answer: Answer) -> str:
    """Return the time of the newest imported entry in JavaScript's format, or "" if there is none."""
    times = [
        entry.graded or imported.time
        for imported in answer.imports
        for entry in imported.entries
        if entry.version == answer.version
    ]
    return f"{max(times).isoformat(timespec='milliseconds')}Z" if times else ""


def _source_of(answer: Answer) -> str:
    """Say who gave the points that the gradebook holds, and when."""
    sources = [
        f"by {entry.grader} on {entry.graded:%Y-%m-%d at %H:%M} UTC" if entry.graded else f"by {entry.grader}"
        for entry in answer.last_entries
    ]
    return " and ".join(sources) if sources and answer.is_as_imported else "in formgrader"
