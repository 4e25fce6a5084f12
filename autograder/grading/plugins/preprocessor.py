"""Record the judge's grades when `nbgrader autograde` or formgrader's Autograde button is used.

`nbgrader_config.py` replaces nbgrader's `SaveAutoGrades` with `SaveJudgedGrades`. The grade for a check therefore never
depends on what a cell printed, no matter how grading was started.
"""

from pathlib import Path
from typing import Any

from nbformat import NotebookNode
from nbgrader.preprocessors import NbGraderPreprocessor
from nbgrader.utils import compute_checksum

from autograder.grading.assignments.edits import cells_by_name
from autograder.grading.assignments.source import Source, open_sources
from autograder.grading.course import Course
from autograder.grading.files.folders import neutralize_markup
from autograder.grading.gradebook.database import open_gradebook
from autograder.grading.gradebook.extensions import student_deadlines
from autograder.grading.gradebook.nbgrader_dates import unused_dates
from autograder.grading.gradebook.register import register
from autograder.grading.gradebook.score_validation import validate_score
from autograder.grading.run import same_seeds
from autograder.grading.submissions.prepare import Prepared, job_for, prepare, repair, submission_of
from autograder.grading.submissions.record import Recorder
from autograder.jobs import Question, QuestionGrade, Result, needs_manual_review
from autograder.judge.cell_test_holds import hold_unclear_tests
from autograder.judge.cell_tests import grade_test
from autograder.judge.hidden_data import Exposure, find_exposure, withhold_after_any_read
from autograder.notebooks.graded import insert_reports, note_version
from autograder.notebooks.parse import UnreadableNotebook
from autograder.notebooks.sanitize import sanitize_text_cells
lazy from autograder.execute import judge_notebook

CHANGED = "This cell differs from the released version, so it was not graded."


class RepairCells(NbGraderPreprocessor):
    """A preprocessor that repairs pasted, deleted and misplaced cells as `ds101 grade` does."""

    def preprocess(self, nb: NotebookNode, resources: dict[str, Any]) -> tuple[NotebookNode, dict[str, Any]]:
        names = resources["nbgrader"]
        course = Course.of(self.config)
        if names["notebook"] not in course.notebook_names(names["assignment"]):  # a notebook without graded cells
            return nb, resources
        with open_sources(course, names["assignment"]) as sources, open_gradebook(course) as book:
            source = next(source for source in sources if source.notebook_name == names["notebook"])
            submitted = submission_of(source, names["student"])
            try:
                nb, notes, _ = repair(source, submitted)
            except UnreadableNotebook as error:
                notes = [str(error)]
            # nbgrader fails on a restored cell that the gradebook does not have yet.
            for message in (*register(source, book), *submitted.notes, *notes):
                self.log.warning(message)
        return nb, resources


class SaveJudgedGrades(NbGraderPreprocessor):
    """A preprocessor that sends the executed notebook to the judge, and records its grades and reports."""

    def preprocess(self, nb: NotebookNode, resources: dict[str, Any]) -> tuple[NotebookNode, dict[str, Any]]:
        names = resources["nbgrader"]
        course = Course.of(self.config)
        if names["notebook"] not in course.notebook_names(names["assignment"]):  # a notebook without graded cells
            withhold_after_any_read(nb)
            sanitize_text_cells(nb)
            return nb, resources
        with open_sources(course, names["assignment"]) as sources, open_gradebook(course) as book:
            source = next(source for source in sources if source.notebook_name == names["notebook"])
            for message in register(source, book):
                self.log.warning(message)
            deadlines = student_deadlines(book)
            recorder = Recorder(source, book, deadlines)
            student = names["student"]
            submitted = submission_of(source, student)
            before = book.graded(source.key, student).get(student)
            same = before is not None and submitted.has_digest(before.digest)
            exposure = find_exposure(job_for(source, student, nb, submitted.files), nb)
            grades = _judge(nb, source, same_seeds(source.questions, before if same else None), exposure)
            exposure.withhold(nb)
            prepared = prepare(source, student, submitted)  # This has the notes and the reasons for review.
            refusal = ""
            if isinstance(prepared, Prepared):
                grades = prepared.grades(Result(student, source.lab, b"", grades, (), 0.0))
            elif prepared.is_other_lab:
                refusal = prepared.reason
                grades = tuple(needs_manual_review(question, refusal) for question in source.questions)
            with book.transaction() as session:
                recorder.write_scores(session, student, prepared, None if refusal else nb, grades)
                recorder.store_verdicts(session, student, grades)
                recorder.store_submission(session, student, submitted.digest, refused=refusal, notes=prepared.notes)
                for message in unused_dates(session, deadlines, source.lab):
                    self.log.warning(message)
            neutralize_markup(Path(resources["metadata"]["path"]), source.files)
            return _prepare_for_display(nb, source, grades), resources


def _judge(
    nb: NotebookNode, source: Source, questions: tuple[Question, ...], exposure: Exposure
) -> tuple[QuestionGrade, ...]:
    """Return a grade for each question. A question whose check cell is missing or modified is held for review."""
    cells = cells_by_name(nb)
    intact = tuple(
        question
        for question in questions
        if question.grade_id in cells and _is_unmodified(cells[question.grade_id], source)
    )
    course, checks = source.course, tuple(question for question in intact if not question.is_test)
    grades = judge_notebook(nb, checks, course.limits, course.isolation) if checks else ()
    tested = tuple(
        grade_test(question, source.tests[name], cells[name].outputs, has_hidden_data=exposure.reaches(nb, name))
        for question in intact
        if (name := question.grade_id) in source.tests
    )
    grades += hold_unclear_tests(nb, tuple(source.tests.values()), tested, source.provided)
    result = Result("", source.lab, b"", exposure.hold(grades), (), 0.0)
    return tuple(
        validate_score(question, result) if question in intact else needs_manual_review(question, CHANGED)
        for question in questions
    )


def _is_unmodified(cell: NotebookNode, source: Source) -> bool:
    if test := source.tests.get(cell.metadata.nbgrader.grade_id):
        return bool(cell.cell_type == "code" and cell.source.endswith(test.source))  # A restored cell has a notice.
    return bool(cell.metadata.nbgrader.get("checksum") == compute_checksum(cell))


def _prepare_for_display(nb: NotebookNode, source: Source, grades: tuple[QuestionGrade, ...]) -> NotebookNode:
    """Prepare a notebook for display: remove the hidden tests, and replace the checks' output with the reports."""
    for cell in nb.cells:
        name = cell.metadata.get("nbgrader", {}).get("grade_id")
        if name in source.released_cells and cell.metadata.nbgrader.get("locked"):
            cell.source = source.released_cells[name].source
        # nbgrader took the points from the gradebook before `register` updated it, and formgrader shows the notebook's.
        current = source.released_cells[name].metadata.nbgrader if name in source.released_cells else {}
        if "points" in current and current["points"] != cell.metadata.nbgrader.get("points"):
            cell.metadata.nbgrader.update({key: current[key] for key in ("points", "checksum") if key in current})
    insert_reports(nb, grades)
    note_version(nb, (grade for grade in grades if grade.grade_id not in source.tests), source.checks_version)
    sanitize_text_cells(nb)
    return nb
