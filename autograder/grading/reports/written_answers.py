"""Read a lab's written answers and held checks, for the grading page and for the import of its grades."""

import json
import re
import tomllib
import unicodedata
from collections.abc import Iterator
from dataclasses import dataclass, field
from hashlib import sha256
from html import unescape
from pathlib import Path
from typing import NamedTuple

import nbformat
from nbformat import NotebookNode
from nbgrader.api import Student, SubmittedAssignment

from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.point_overrides import set_points
from autograder.grading.assignments.point_settings import overrides_of
from autograder.grading.assignments.questions import is_autograded
from autograder.grading.assignments.regions import Markers, configured_markers, split_cell
from autograder.grading.assignments.source import derived_notebooks
from autograder.grading.course import Course, CourseError, lab_argument, short_name
from autograder.grading.gradebook.database import RecordedGrade, RecordedSubmission, open_gradebook
from autograder.grading.gradebook.grader_records import (
    Entry,
    Import,
    agreed_points,
    check_comment,
    imports_of,
    submission_numbers,
)
from autograder.grading.gradebook.groups import Partners, read_partners
from autograder.grading.gradebook.nbgrader_scores import NO_RESPONSE, submissions_with_grades
from autograder.grading.gradebook.remarks import ImportedRemark, read_remarks
from autograder.grading.graded_notebooks import graded_notebooks
from autograder.grading.parsing.names import name_key
from autograder.grading.rubrics import mark_scheme_items
from autograder.grading.submissions.answer_cells import answer_cells, answer_content
from autograder.grading.submissions.group_grades import share_grades
from autograder.grading.submissions.prepare import EDITED_LOCKED_CELL
from autograder.notebooks.sanitize import HARMLESS

RUBRICS = Path(__file__).with_name("rubrics.toml")
ID_DIGITS = 12
MIN_IDENTIFYING_ID = 5  # A shorter ID, such as n1, may well be part of an answer.
MARKUP = re.compile(
    rf"</?(?:{HARMLESS}|div|span|font|u)\b[^<>]*>|<!--|-->"  # HTML
    r"|^[>+](?= )|^[0-9]\.(?= +\S)"  # the start of a quotation or a list item
    r"|```(?:python|text|markdown)?|[`~|$]",
    re.MULTILINE,
)
PLACEHOLDER = re.compile(
    r"(?:answer)?(?:write|type|enter)?your(?:answer|code)(?:goes)?here|raisenot(?:yet|implementederror)"
)


class StoredGrade(NamedTuple):
    """What the gradebook holds for one student's answer."""

    id: str  # nbgrader's
    student: str
    points: float | None
    comment: str
    needs_review: bool
    notice: str  # the autograder's comment, such as where the text was found
    imports: list[Import]
    automatic: float | None = None
    recorded: RecordedGrade | None = None  # the judge's result, if this is a check
    notes: tuple[str, ...] = ()  # the autograder's notes on the whole notebook
    remarks: tuple[ImportedRemark, ...] = ()
    was_run: bool = True


class Submitter(NamedTuple):
    """A student who has a submission in the gradebook."""

    number: int  # see `submission_numbers`
    digest: str
    identifiers: list[str]  # the strings that would identify the student if an answer contained them
    names: list[str]  # the ID and the single names, which may also be ordinary words
    grades: dict[tuple[str, str], StoredGrade]  # by notebook and cell


@dataclass
class Answer:
    """The work of one student or group on one question."""

    version: str
    number: int
    notebook: str
    cells: list[NotebookNode]  # for a check, the whole notebook
    grades: list[StoredGrade] = field(default_factory=list)  # one for each member of the group
    identifiers: list[str] = field(default_factory=list)
    names: list[str] = field(default_factory=list)
    is_attempt: bool = True  # whether it has more than a placeholder

    @property
    def shown_grade(self) -> StoredGrade:
        """The grade that stands for all members."""
        return next((grade for grade in self.grades if grade.points is not None), self.grades[0])

    @property
    def ids(self) -> list[str]:
        """An anonymous ID for each member's copy. The prefix keeps a spreadsheet from reading it as a number."""
        return [f"a-{grade.id[:ID_DIGITS]}" for grade in self.grades]

    @property
    def authors(self) -> str:
        return ", ".join(grade.student for grade in self.grades)

    @property
    def needs_review(self) -> bool:
        return any(grade.needs_review for grade in self.grades)

    @property
    def imports(self) -> list[Import]:
        """The imports for all members, oldest first."""
        return sorted((each for grade in self.grades for each in grade.imports), key=lambda each: each.time)

    @property
    def last_entries(self) -> list[Entry]:
        """The entries of the last import, whose result may since have been changed in formgrader."""
        return self.imports[-1].entries if self.imports else []

    @property
    def is_as_imported(self) -> bool:
        """Whether nobody has used formgrader to change the points that the last import left."""
        points = agreed_points(self.last_entries)
        # A member who joined the group later has neither points nor imports.
        known = [grade for grade in self.grades if grade.imports or grade.points is not None]
        return all(grade.points == points and (points is not None or grade.needs_review) for grade in known)

    @property
    def standing_entries(self) -> list[Entry]:
        """The entries that count now. If their points differ, the grade is held."""
        entries = self.last_entries if self.is_as_imported else []
        return [entry for entry in entries if entry.version == self.version]


class Check(NamedTuple):
    """The place of a check or an ordinary test in its notebook."""

    name: str
    task: str  # the name of the nearest cell above it in which students write code, if there is one
    released: dict[str, NotebookNode]  # the notebook's named cells, as students received them


class Question(NamedTuple):
    """A question with everything that is needed to grade its answers."""

    name: str
    points: float
    is_task: bool
    text: str  # Markdown, as students received it
    images: dict[str, dict[str, str]]
    rubric: list[str]
    mark_scheme: str  # Markdown
    model: NotebookNode | None
    answers: list[Answer]
    check: Check | None = None

    @property
    def is_check(self) -> bool:
        return self.check is not None


def read_questions(course: Course, lab: str, *, everything: bool = False) -> tuple[list[Question], list[str]]:
    """Return a lab's questions with their answers, and the students whose graded notebook cannot be read.

    Blank answers and checks are included if they are held or were graded by hand, or if `everything` is set.

    Raises:
        CourseError: The lab has no grades yet.
    """
    share_grades(course, lab)  # An edit in formgrader reaches only one member's row.
    partners = read_partners(course, lab)
    submitters = _read_submitters(course, lab, partners)
    if not submitters:
        raise CourseError(f"{lab} has no grades yet. Run `ds101 grade {lab_argument(lab)}` first.")
    all_questions: list[Question] = []
    unreadable: set[str] = set()
    for name, released in derived_notebooks(course, lab).items():
        questions = dict(written_questions(course, lab, name)) | dict(_checks(course, lab, name, released))
        originals = {name_of(cell): cell.source for cell in released.cells}
        all_questions += questions.values()
        answers: dict[tuple[object, str, str], Answer] = {}
        unread = set(submitters)
        for student, notebook in graded_notebooks(course, lab, name):
            if student not in submitters or not notebook.cells:
                continue
            unread.remove(student)
            submitter = submitters[student]
            for cell_name, question in questions.items():
                grade = submitter.grades.get((name, cell_name))
                if grade is None:
                    continue
                if question.is_check:
                    cells = notebook.cells
                    version = _check_version(question, cells, submitter, grade)
                else:
                    cells = answer_cells(notebook, cell_name, released, is_task=question.is_task)
                    version = _version(question, cells, submitter)
                key = (partners.get(student, student), cell_name, version)
                if key not in answers:
                    is_attempt = not question.is_check and _is_attempt(cells, originals.get(cell_name, ""))
                    answers[key] = Answer(version, submitter.number, name, cells, is_attempt=is_attempt)
                    question.answers.append(answers[key])
                answers[key].grades.append(grade)
                answers[key].identifiers += submitter.identifiers
                answers[key].names += submitter.names
        unreadable |= unread
    all_questions.sort(key=lambda question: question.is_check)
    if everything:
        return all_questions, sorted(unreadable)
    selected = map(for_graders, all_questions)
    return [question for question in selected if question.answers or not question.is_check], sorted(unreadable)


def for_graders(question: Question) -> Question:
    """Return a question with only the answers that a person has to grade or has graded."""

    def is_wanted(answer: Answer) -> bool:
        if answer.needs_review or any(grade.points is not None or grade.notice for grade in answer.grades):
            return True
        return bool(answer.cells) and not question.is_check

    return question._replace(answers=list(filter(is_wanted, question.answers)))


def _checks(course: Course, lab: str, name: str, released: NotebookNode) -> Iterator[tuple[str, Question]]:
    """Yield the automatically graded cells of one notebook, like `written_questions`."""
    prefix = f"{name}/" if len(course.notebook_names(lab)) > 1 else ""
    named = {name_of(cell): cell for cell in released.cells if name_of(cell)}
    text_above = instructions = nbformat.v4.new_markdown_cell()
    task = ""
    for cell in released.cells:
        settings = cell.metadata.get("nbgrader", {})
        if cell.cell_type == "markdown" and not settings.get("solution"):
            text_above = cell
        elif cell.cell_type == "code" and settings.get("solution"):
            task, instructions = name_of(cell), text_above
        elif is_autograded(cell):
            question = Question(
                name=prefix + name_of(cell),
                points=settings["points"],
                is_task=False,
                text=instructions.source,
                images=instructions.get("attachments", {}),
                rubric=[],
                mark_scheme="",
                model=None,
                answers=[],
                check=Check(name_of(cell), task, named),
            )
            yield name_of(cell), question


def written_questions(course: Course, lab: str, name: str) -> Iterator[tuple[str, Question]]:
    """Yield the manually graded questions of one notebook without their answers, each with the name of its cell."""
    source = nbformat.read(course.folder("source") / lab / f"{name}.ipynb", as_version=4)
    set_points(source, name, overrides_of(course, lab).cells)
    prefix = f"{name}/" if len(course.notebook_names(lab)) > 1 else ""
    # An instructor's own assignment may happen to use the name of a built-in question.
    rubrics = tomllib.loads(RUBRICS.read_text(encoding="utf-8")) if short_name(lab) != lab else {}
    markers = configured_markers(course.config)
    text_above = nbformat.v4.new_markdown_cell()
    for cell in source.cells:
        settings = cell.metadata.get("nbgrader", {})
        is_task = bool(settings.get("task"))
        if is_task or (cell.cell_type == "markdown" and not settings.get("solution")):
            text_above = cell
        if is_task or (settings.get("grade") and not is_autograded(cell)):
            mark_scheme = _mark_scheme(cell, markers)
            own_items = mark_scheme_items(mark_scheme, settings["points"])
            question = Question(
                name=prefix + name_of(cell),
                points=settings["points"],
                is_task=is_task,
                text="\n".join(split_cell(text_above, markers)[""]),
                images=text_above.get("attachments", {}),
                rubric=own_items or rubrics.get(name_of(cell), []),
                mark_scheme="" if own_items else mark_scheme,
                model=None if is_task else cell,
                answers=[],
            )
            yield name_of(cell), question


def _mark_scheme(cell: NotebookNode, markers: tuple[Markers, ...]) -> str:
    """Return a cell's mark scheme as Markdown, even if it is inside a solution region."""
    lines = split_cell(cell, [pair for pair in markers if pair.role == "task"])["task"]
    if cell.cell_type == "code":
        lines = [line.strip().removeprefix("#").strip() for line in lines]
    return "\n".join(lines).strip()


def _is_attempt(cells: list[NotebookNode], original: str) -> bool:
    """Return whether these cells say anything that the released cell did not."""
    contents = (_essence(cell.source.removeprefix(EDITED_LOCKED_CELL)) for cell in cells)
    return any(text.replace(_essence(original), "") for text in contents)


def _essence(text: str) -> str:
    """Return the letters, digits and symbols of a text, without formatting and the usual placeholders."""
    plain = MARKUP.sub("", unicodedata.normalize("NFKC", unescape(text)).casefold())
    kept = "".join(character for character in plain if unicodedata.category(character)[0] in "LNS")
    rest, placeholders = PLACEHOLDER.subn("", kept)
    return rest.strip("<>=") if placeholders else rest


def _check_version(question: Question, cells: list[NotebookNode], submitter: Submitter, grade: StoredGrade) -> str:
    """Return a hash of the whole submission and of the check's result. nbgrader alone records no digest."""
    work = submitter.digest or [cell.source for cell in cells]
    return _hash(question, [work, grade.automatic, grade.recorded.verdicts if grade.recorded else ()])


def _version(question: Question, cells: list[NotebookNode], submitter: Submitter) -> str:
    """Return a hash of what a grade is based on. Without cells, the answer may be anywhere in the submission."""
    content = answer_content(cells) or submitter.digest
    return _hash(question, content)


def _hash(question: Question, content: object) -> str:
    text = json.dumps([float(question.points), content], sort_keys=True)
    return f"v-{sha256(text.encode()).hexdigest()[:ID_DIGITS]}"


def _read_submitters(course: Course, lab: str, partners: Partners) -> dict[str, Submitter]:
    with open_gradebook(course) as book:
        digests = {student: recorded.digest for student, recorded in book.graded(lab).items()}
        results = {
            (name, student): recorded
            for name in course.notebook_names(lab)
            for student, recorded in (book.graded(f"{lab}/{name}") or book.graded(lab)).items()
        }
        with book.transaction() as session:
            submissions = submissions_with_grades(session, lab)
            numbers = submission_numbers(session, submissions, partners)
            imports = imports_of(session, lab)
            remarks = read_remarks(session)
            return {
                submission.student_id: Submitter(
                    numbers[submission.student_id],
                    digests.get(submission.student_id, ""),
                    _identifiers(submission.student),
                    [submission.student_id, submission.student.first_name or "", submission.student.last_name or ""],
                    dict(_stored_grades(submission, results, imports, remarks)),
                )
                for submission in submissions
            }


def _stored_grades(
    submission: SubmittedAssignment,
    results: dict[tuple[str, str], RecordedSubmission],
    imports: dict[str, list[Import]],
    remarks: dict[str, list[ImportedRemark]],
) -> Iterator[tuple[tuple[str, str], StoredGrade]]:
    student = submission.student_id
    for notebook in submission.notebooks:
        comments = {comment.name: comment for comment in notebook.comments}
        result = results.get((notebook.name, student)) or RecordedSubmission(student, "", "", (), 0.0, {})
        for grade in notebook.grades:
            comment = comments.get(grade.name)
            automatic = (comment.auto_comment or "").removeprefix(NO_RESPONSE).strip() if comment else ""
            history = imports.get(grade.id, [])
            stored = StoredGrade(
                id=grade.id,
                student=student,
                points=grade.manual_score,
                comment=(comment.manual_comment or "") if comment else check_comment(history),
                needs_review=bool(grade.needs_manual_grade),
                notice=result.refused or automatic,
                imports=history,
                automatic=grade.auto_score,
                recorded=result.grades.get(grade.name),
                notes=result.notes,
                was_run=not result.refused,
                remarks=tuple(remarks.get(grade.id, ())),
            )
            yield (notebook.name, grade.name), stored


def _identifiers(student: Student) -> list[str]:
    """Return the ways in which a student may sign an answer. A single name, such as Alice, may be part of one."""
    identifiers = [student.email] if student.email else []
    if student.first_name and student.last_name:
        identifiers += [f"{student.first_name} {student.last_name}", f"{student.last_name}, {student.first_name}"]
    # An ID of letters may be an ordinary word, unless it extends the last name, as ivogl does.
    student_id, last_name = name_key(student.id), name_key(student.last_name or "")
    is_login = last_name not in ("", student_id) and last_name in student_id
    if len(student.id) >= MIN_IDENTIFYING_ID and (is_login or not student.id.isalpha()):
        identifiers.append(student.id)
    return identifiers
