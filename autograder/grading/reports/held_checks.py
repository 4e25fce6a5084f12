"""What the grading page shows about a check: the reason, the code, the card and the proposed points."""

import re
from collections.abc import Iterator
from functools import partial
from html import escape
from pathlib import Path
from typing import Any

from nbformat import NotebookNode

from autograder.grading.assignments.edits import name_of
from autograder.grading.reports.anonymity import anonymous_notice, without_names, words_with_names
from autograder.grading.reports.answer_outputs import Mask, with_outputs
from autograder.grading.reports.check_code import NAMED_MODULE, named_cells, needed_cells, needed_modules
from autograder.grading.reports.written_answers import Answer, Check, StoredGrade
from autograder.grading.submissions.saved_run import NEWER_PYTHON
from autograder.jobs import score_phrase
from autograder.notebooks.cell_labels import NAMED_CELL, prompt_of
from autograder.notebooks.html import sanitize_html, sanitize_text

MAX_CODE = 100_000  # characters of one cell or module
MAX_ERROR = 500  # characters
SEPARATE_FILE = "a separate file"
NOT_HELD = "This check was graded automatically."
DISPUTED = (
    "This check has an automatic score, but it needs a decision, because its graders disagree or the same score was "
    "corrected in an earlier submission."
)
NOT_RECORDED = "This check has no automatic score. `ds101 grade` computes one."
FLAGGED_AGAIN = (
    "The grade of {:g} that was entered earlier needs a new decision, because the submission or its automatic grade "
    "has changed, or a group member has another grade."
)
# A reason may quote the student's error message, but the grader's own score comes last.
SCORE = re.compile(
    rf"(?:{score_phrase(0)}|{score_phrase(1)}|The test scored) ([0-9]+(?:\.[0-9]+)?) of ([0-9]+(?:\.[0-9]+)?)\."
    rf"(?: {NEWER_PYTHON.replace('{}', '[0-9]+')})?\Z"
)
HOLD_NOTICE = re.compile(r"<p><b>Held for manual review\.[^<]*</b></p>")
CARD_STYLE = re.compile(r"<style data-ds101>.*?</style>", re.DOTALL)


def check_view(check: Check, answer: Answer, path: Path, lab_folder: Path, *, names: bool) -> dict[str, Any]:
    """Return the page's values for one submission's check.

    Args:
        check: The check.
        answer: The submission.
        path: Its graded notebook.
        lab_folder: The lab's source folder, whose files are never shown.
        names: Whether the student may be identified.
    """
    grade = answer.shown_grade
    if grade.notice:  # The submission was not run, so the graded notebook is only a copy of the released one.
        reason = grade.notice if names else anonymous_notice(grade.notice)
        html = '<p class="remark">This submission was not run, so there is no code to show.</p>'
        return {"reason": _with_flag(reason, grade), "html": html, "card": "", "proposed": None}
    cells = [_without_hidden_tests(cell, check) for cell in with_outputs(answer.cells, path)]
    reason = _reason(grade)
    named = named_cells(cells, reason)
    numbers = needed_cells(cells, check.task, check.name, named)
    code = "\n".join(cells[number - 1].source for number in numbers)
    modules = dict(needed_modules(path.parent, lab_folder, code, reason))
    private = answer.identifiers + words_with_names(answer.names, " ".join([reason, *modules]))
    mask: Mask = str if names else partial(without_names, private)
    sections = list(_cell_sections(cells, numbers, named, check, mask))
    for module, text in modules.items():
        if module in NAMED_MODULE.findall(reason):
            sections.insert(0, _section(module if names else SEPARATE_FILE.capitalize(), mask(text), is_named=True))
        else:
            sections.append(_section(mask(module), mask(text)))
    return {
        "reason": _with_flag(reason if names else mask(NAMED_MODULE.sub(SEPARATE_FILE, reason)), grade),
        "html": "".join(sections),
        "card": _card(cells, check, grade, mask),
        "proposed": proposed_points(grade),
    }


def proposed_points(grade: StoredGrade) -> float | None:
    """Return the score that the grader computed, or None if it recorded none."""
    recorded = grade.recorded
    if grade.automatic is not None or recorded is None:
        return grade.automatic
    match = SCORE.search(recorded.reason)
    if match and float(match[1]) <= float(match[2]) == recorded.max_points:
        # Without verdicts, nothing can have earned points, and the reason may end with the student's own text.
        return float(match[1]) if recorded.verdicts or not float(match[1]) else None
    return recorded.max_points if {verdict for _, verdict in recorded.verdicts} == {"holds"} else None


def _reason(grade: StoredGrade) -> str:
    reason = grade.recorded.reason if grade.recorded else ""
    if grade.automatic is not None:
        is_disputed = grade.needs_review and grade.points is None
        return f"{DISPUTED if is_disputed else NOT_HELD} {reason}".strip()
    # If the kernel died, only the notes on the submission say where.
    notes = [] if NAMED_CELL.search(reason) else [note for note in grade.notes if NAMED_CELL.search(note)]
    return sanitize_text(" ".join([reason or NOT_RECORDED, *notes]))


def _with_flag(reason: str, grade: StoredGrade) -> str:
    is_flagged = grade.needs_review and grade.points is not None
    return f"{FLAGGED_AGAIN.format(grade.points)} {reason}" if is_flagged else reason


def _without_hidden_tests(cell: NotebookNode, check: Check) -> NotebookNode:
    """Return a cell with the released code unless it is the student's, because nbgrader stores the hidden tests."""
    name = name_of(cell)
    original = check.released.get(name)
    if not name or (original and original.metadata.nbgrader.get("solution")):
        return cell
    return NotebookNode(cell, source=original.source if original else "# The lab no longer has this cell.")


def _cell_sections(
    cells: list[NotebookNode], numbers: list[int], named: set[int], check: Check, mask: Mask
) -> Iterator[str]:
    for number in numbers:
        cell = cells[number - 1]
        name = name_of(cell)
        is_test = name in check.released and not check.released[name].metadata.nbgrader.get("solution")
        if is_test and name != check.name and number not in named and "check(" in cell.source:
            continue  # Other checks are related only because they too assign `seed` and `size`.
        prompt = prompt_of(cells, number)
        title = f"Cell {number}" + (f" ({prompt})" if prompt else "") + (f": {name}" if name in check.released else "")
        # Text cells were stored with their tags escaped.
        source = cell.source if cell.cell_type == "code" else cell.source.replace("&lt;", "<")
        errors = (f"{output.ename}: {output.evalue}" for output in cell.outputs if output.output_type == "error")
        error = "" if is_test else mask(next(errors, ""))[:MAX_ERROR]
        yield _section(title, mask(source), error, is_named=number in named)


def _section(title: str, code: str, error: str = "", *, is_named: bool = False) -> str:
    lines = sanitize_text(code[:MAX_CODE]).rstrip().split("\n")
    listing = "".join(f'<span class="line">{escape(line, quote=False)}\n</span>' for line in lines)
    remarks = [error, "The rest is too long to show." if len(code) > MAX_CODE else ""]
    notices = "".join(f'<p class="notice">{escape(remark)}</p>' for remark in remarks if remark)
    classes = "code-cell named" if is_named else "code-cell"
    content = f'<h3>{escape(title)}</h3><pre class="numbered">{listing}</pre>{notices}'
    return f'<section class="{classes}">{content}</section>'


def _card(cells: list[NotebookNode], check: Check, grade: StoredGrade, mask: Mask) -> str:
    """Return the judge's report, which has replaced the check's outputs, without what the page already shows."""
    outputs: list[NotebookNode] = next((cell.outputs for cell in cells if name_of(cell) == check.name), [])
    if grade.recorded is None or not outputs or outputs[0].output_type != "display_data":
        return ""
    data = outputs[0].data
    if data.get("text/plain") == grade.recorded.reason:
        return ""
    return sanitize_html(mask(CARD_STYLE.sub("", HOLD_NOTICE.sub("", str(data.get("text/html", ""))))))
