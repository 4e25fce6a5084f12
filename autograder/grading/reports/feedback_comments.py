"""Show a grader's comment in the feedback as the grader meant it.

The grading page shows a comment as plain text, so the student gets plain text too. A comment from formgrader is
Markdown, as in any nbgrader course. A check that a grader has decided says so, and no longer says that it is held.
Until a grade is final, the checks' reports are left out, because they show points throughout.
While anyone can still submit, so are the reports that would give a hidden test away.
"""

import re
from html import escape
from math import isclose
from typing import Any

from nbformat import NotebookNode, v4
from nbgrader.api import Grade, Gradebook
from nbgrader.preprocessors import ClearHiddenTests, NbGraderPreprocessor

from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.questions import is_autograded, questions_of
from autograder.grading.gradebook.grader_records import Import, check_comment, imports_of_grades
from autograder.grading.gradebook.remarks import Remark, read_remarks, standing_remarks, with_remarks
from autograder.grading.rubrics import fitting_comment, is_completion, join_comments, missed_items
from autograder.jobs import score_phrase
from autograder.notebooks.sanitize import as_typed, escape_unknown_tags

# These would end the block of HTML, or start a formula in it.
ENTITIES = {ord(character): f"&#{ord(character)};" for character in "\n$\\"}
HELD_NOTICE = re.compile(r"<p><b>Held for manual review\.([^<]*)</b></p>")
PROPOSED_SCORE = re.compile(rf" (?:{score_phrase(0)}|{score_phrase(1)}|The test scored) [\d.]+ of [\d.]+\.")
PROVISIONAL = "This score is not final. Something has changed since it was given, so a grader will review it again."
HELD_CHECK = "This check is held for manual review."
WITHHELD = "The result appears here once your grade is final."
LATER = "The details of this test appear once no one can submit this assignment anymore."
IS_EARLY, OMITTED = "ds101_is_early", "ds101_omitted"  # whether anyone has time, and the cells that this affects
IS_HELD, IS_EXCUSED, HAS_HELD_CHECK = "ds101_is_held", "ds101_is_excused", "ds101_has_held_check"
RUBRICS = "ds101_rubrics"  # by cell, or None for a course's own template, which shows only comments and outputs
REVIEW_STYLE = "padding: .6em; border-left: 4px solid #337ab7; margin-bottom: .6em"


class CommentFormatter(NbGraderPreprocessor):
    """A preprocessor that prepares the comments for the feedback's template, which renders them as Markdown."""

    def preprocess(self, nb: NotebookNode, resources: Any) -> tuple[NotebookNode, Any]:
        names = resources["nbgrader"]
        with Gradebook(names["db_url"]) as book:
            submitted = book.find_submission_notebook(names["notebook"], names["assignment"], names["student"])
            grades = {grade.name: grade for grade in submitted.grades}
            ids = [grade.id for grade in submitted.grades]
            imports, logged = imports_of_grades(book.db, ids), read_remarks(book.db, ids)
            remarks = {key: standing_remarks(own, imports.get(key, [])) for key, own in logged.items()}
            resources[OMITTED] = self._omit_hidden_tests(nb, grades) if resources[IS_EARLY] else set()
            _format_cells(nb, grades, imports, remarks, resources)
        return nb, resources

    def _omit_hidden_tests(self, notebook: NotebookNode, grades: dict[str, Grade]) -> set[str]:
        """Remove the code and the results of the hidden tests, and return the names of their cells."""
        remover, omitted = ClearHiddenTests(parent=self), set()
        for cell in notebook.cells:
            if not (is_autograded(cell) and (grade := grades.get(name_of(cell)))):
                continue
            [question] = questions_of([cell], grade.assignment.name, b"")
            if question.is_test:
                sources = (row.source or "" for row in grade.cell.notebook.source_cells if row.name == grade.name)
                is_secret = any(remover.begin_test_delimeter in source for source in (cell.source, *sources))
            else:  # The whole class is graded with the same trials, and the card of a failure can replay one.
                is_secret = grade.auto_score != grade.max_score or "replay=" in str(cell.outputs)
            remover.preprocess_cell(cell, {}, 0)  # A notebook that nbgrader alone has graded still has the code.
            if is_secret:
                cell.outputs = []
                omitted.add(grade.name)
        return omitted


def _format_cells(
    notebook: NotebookNode,
    grades: dict[str, Grade],
    imports: dict[str, list[Import]],
    remarks: dict[str, list[Remark]],
    resources: Any,
) -> None:
    omitted, rubrics = resources[OMITTED], resources[RUBRICS]
    resources[HAS_HELD_CHECK] = False
    checks: list[Grade] = []  # those between the current cell and the next answer cell
    for cell in reversed(notebook.cells):
        settings, grade = cell.metadata.get("nbgrader", {}), grades.get(name_of(cell))
        own_imports = imports.get(grade.id, []) if grade else []
        own_remarks = remarks.get(grade.id, []) if grade else []
        if settings.get("solution") or settings.get("task"):
            if _has_unwanted_reason(name_of(cell), checks, omitted):
                settings.comment = None
            if resources[IS_HELD] and settings.get("comment"):
                settings.comment = PROPOSED_SCORE.sub("", settings.comment)  # This ends the reason for a hold.
            # A rubric gives the answer away, and its marks the score.
            rubric = [] if resources[IS_EARLY] or resources[IS_HELD] else (rubrics or {}).get(name_of(cell), [])
            _format_comment(settings, grade, own_imports, own_remarks, rubric)
        elif grade and cell.cell_type == "code":
            checks.append(grade)
            status = _withhold_report(cell, grade) if resources[IS_HELD] else _apply_decision(cell, grade)
            resources[HAS_HELD_CHECK] |= bool(grade.needs_manual_grade)
            if grade.name in omitted:
                status = f"{status} {LATER}".strip()
            cell.metadata.review = "" if resources[IS_EXCUSED] else status
            if comment := with_remarks(check_comment(own_imports), own_remarks):
                cell.metadata.review += _as_plain_text(comment)
            if cell.metadata.review and rubrics is None:
                review = f'<div style="{REVIEW_STYLE}">{cell.metadata.review}</div>'
                cell.outputs.insert(0, v4.new_output("display_data", {"text/html": review}))
        if settings.get("solution"):
            if cell.cell_type == "markdown":
                cell.source = as_typed(cell.source)
            checks = []


def _has_unwanted_reason(name: str, checks: list[Grade], omitted: set[str]) -> bool:
    """Return whether a task's comment only says why checks were held, and that is settled or may quote a secret."""
    held = [grade for grade in checks if grade.auto_score is None]
    is_secret = any(grade.name in omitted for grade in held)
    if not held or (any(grade.needs_manual_grade for grade in held) and not is_secret):
        return False
    return not any(comment.manual_comment for comment in held[0].notebook.comments if comment.name == name)


def _format_comment(
    settings: NotebookNode, grade: Grade | None, imports: list[Import], remarks: list[Remark], rubric: list[str]
) -> None:
    comment = with_remarks(settings.get("comment") or "", remarks)
    if grade:
        comment = fitting_comment(comment, grade.manual_score, grade.max_score)
        if grade.manual_score is not None and grade.needs_manual_grade and imports:
            comment = join_comments([PROVISIONAL, comment])
        if rubric and grade.manual_score is not None and not is_completion(comment):
            settings.rubric = _marked_rubric(rubric, missed_items(comment, rubric), grade)
            lines = (line for line in comment.splitlines() if not missed_items(line, rubric))
            comment = re.sub(r"\n{3,}", "\n\n", "\n".join(lines)).strip()
    is_from_page = remarks or any(entry.comment for imported in imports for entry in imported.entries)
    convert = _as_plain_text if is_from_page else escape_unknown_tags
    settings.comment = comment and convert(comment)


def _marked_rubric(rubric: list[str], missed: list[str], grade: Grade) -> list[tuple[str, str]]:
    """Return each item with its state. If the grader typed other points, it is unknown which items earned them."""
    is_exact = isclose(grade.manual_score, grade.max_score * (1 - len(missed) / len(rubric)), abs_tol=0.01)
    return [(item, "missed" if item in missed else "earned" if is_exact else "unmarked") for item in rubric]


def _withhold_report(cell: NotebookNode, grade: Grade) -> str:
    """Remove a check's report, and return the HTML that takes its place."""
    cell.outputs = []
    return f"<b>{HELD_CHECK}</b> {WITHHELD}" if grade.needs_manual_grade else WITHHELD


def _apply_decision(cell: NotebookNode, grade: Grade) -> str:
    """Return the HTML that states a grader's points, and remove the notice that a decided check is held."""
    if grade.manual_score is None:
        return ""
    # The reason for the hold may be the only explanation of a deduction.
    reason = r"<p>Reason for the review:\1</p>" if grade.manual_score < grade.max_score else ""
    for output in cell.outputs:
        if "text/html" in output.get("data", {}):
            output.data["text/html"] = HELD_NOTICE.sub(reason, output.data["text/html"])
    html = f"<b>Reviewed by a grader, who gave {grade.manual_score:g} of {grade.max_score:g} points.</b>"
    return f"{html} This replaces the automatic result below." if cell.outputs else html


def _as_plain_text(comment: str) -> str:
    text = escape(comment.replace("\r\n", "\n"), quote=False).translate(ENTITIES)
    return f'<div style="white-space: pre-wrap">{text}</div>'
