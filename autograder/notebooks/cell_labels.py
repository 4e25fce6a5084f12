"""Naming cells as formgrader shows them. The judge counts all cells, but formgrader shows only execution counts."""

import re
from collections.abc import Sequence
from dataclasses import replace
from html import escape

from nbformat import NotebookNode

from autograder.jobs import QuestionGrade

# An error message that a reason quotes may number cells in another way, so only the grader's own phrases match.
NAMED_CELL = re.compile(r"(?:\bCell|(?:for this task|kernel died) in cell) ([0-9]{1,6})\b")


def prompt_of(cells: Sequence[NotebookNode], number: int) -> str:
    """Return how to find a cell by the prompts, such as "In [8]" or "2 cells below In [8]", or an empty string."""
    if number > len(cells):
        return ""
    for distance, cell in enumerate(reversed(cells[:number])):
        if count := cell.get("execution_count"):
            place = {0: "", 1: "just below "}.get(distance, f"{distance} cells below ")
            return f"{place}In [{count}]"
    return ""


def with_prompts(grade: QuestionGrade, cells: Sequence[NotebookNode]) -> QuestionGrade:
    """Add the prompt to each cell that a grade's reason names, also where its report repeats the reason."""

    def label(match: re.Match[str]) -> str:
        prompt = prompt_of(cells, int(match[1]))
        return f"{match[0]} ({prompt})" if prompt else match[0]

    reason = NAMED_CELL.sub(label, grade.reason)
    text = grade.text.replace(grade.reason, reason, 1)
    html = grade.html.replace(escape(grade.reason), escape(reason), 1)
    return replace(grade, reason=reason, text=text, html=html)
