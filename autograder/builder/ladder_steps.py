"""List the steps of a task's ladder in the lab's notebook, so that the text and the check cannot disagree."""

import re

from nbformat import NotebookNode

from ds101.errors import NotebookError
from ds101.labs.specification import find_lab

MARKER = re.compile(r"^<!-- steps of (\w+)(?:, folded after (\d+))? -->$", re.MULTILINE)


def add_ladder_steps(notebook: NotebookNode, lab: str) -> None:
    """Replace each line `<!-- steps of PART -->` with the numbered steps of that part's ladder.

    With `<!-- steps of PART, folded after 3 -->`, only the first three are visible until a fold is opened.

    Raises:
        NotebookError: If the part has no ladder.
    """
    for cell in notebook.cells:
        if cell.cell_type == "markdown":
            cell.source = MARKER.sub(lambda marker: _steps(lab, marker[1], marker[2]), cell.source)


def _steps(lab: str, part: str, folded_after: str | None) -> str:
    ladder = next((ladder for ladder in find_lab(lab).ladders if ladder.part == part), None)
    if ladder is None:
        raise NotebookError(f"{lab} lists the steps of {part}, but its `Lab` has no ladder for a part of that name.")
    items = (f"{number}. **{step.title}.** {step.description}" for number, step in enumerate(ladder.steps, start=1))
    lines = [item.rstrip() for item in items]
    if folded_after and (shown := int(folded_after)) < len(lines) - 1:  # A fold for a single step would save nothing.
        summary = f"Steps {shown + 1} to {len(lines)}, which the card explains when you reach them"
        lines.insert(shown, f"\n<details><summary>{summary}</summary>\n")
        lines.append("\n</details>")
    return "\n".join(lines)
