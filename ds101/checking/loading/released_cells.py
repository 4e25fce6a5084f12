"""Recognize what a lab's notebook contains when it is released: its unedited cells and its opening picture."""

import hashlib
import re
from typing import Any

Cell = dict[str, Any]

DIGEST_LENGTH = 12  # A built cell's ID begins with this much of its text's digest. A suffix keeps it unique.
# A cell with only imports and then one call without arguments.
LIBRARY_CALL = re.compile(r"(?:(?:from ds101[\w.]* )?import [\w, ]+\n+)+\w+\(\)\s*")
# A browser runs no script in an SVG that is inside `<img>`. The list of attributes keeps out those such as `onload`.
IMAGE = re.compile(r'<img src="data:image/svg\+xml;base64,[\w+/=]+"(?: (?:alt|width|height|style)="[^"<>]*")*>')
# The execution count of the opening picture. nbval rejects outputs without a count, and a kernel counts from 1.
NOT_RUN = 0


def is_unedited(cell: Cell) -> bool:
    """Return whether a cell still has the text from which its ID or nbgrader's checksum was derived."""
    source, role = "".join(cell["source"]), cell.get("metadata", {}).get("nbgrader", {})
    is_graded = bool(role.get("grade"))
    if not role.get("solution"):
        is_restored = is_graded or bool(role.get("locked"))  # Grading discards any edits to such a cell.
        digest = hashlib.sha256(f"{cell['cell_type']}\n{source}".encode(errors="replace")).hexdigest()
        return is_restored or str(cell.get("id"))[:DIGEST_LENGTH] == digest[:DIGEST_LENGTH]
    # This is nbgrader's `compute_checksum`. Students need not have nbgrader.
    is_solution, is_locked = True, False  # nbgrader never locks a solution.
    points = float(role.get("points", 0)) if is_graded else ""
    text = f"{source}{cell['cell_type']}{is_graded}{is_solution}{is_locked}{role.get('grade_id')}{points}"
    return hashlib.md5(text.encode(errors="replace"), usedforsecurity=False).hexdigest() == str(role.get("checksum"))


def opening_picture(cells: list[Cell]) -> tuple[Cell, list[dict[str, Any]]]:
    """Return a lab's first code cell, and the outputs that it keeps in the student version.

    These are only images, and only if the cell just calls the library, so they contain no script and no solution.
    """
    cell = next((cell for cell in cells if cell.get("cell_type") == "code"), {})
    if not LIBRARY_CALL.fullmatch("".join(cell.get("source", ""))) or "nbgrader" in cell.get("metadata", {}):
        return cell, []
    html = "".join("".join(output.get("data", {}).get("text/html", "")) for output in cell.get("outputs", ()))
    images = "\n".join(IMAGE.findall(html))
    outputs = [{"output_type": "display_data", "data": {"text/html": images}, "metadata": {}}] if images else []
    return cell, outputs
