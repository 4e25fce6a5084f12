"""The cells of an answer and their outputs, as HTML that runs no code and makes no requests."""

import json
import re
from collections.abc import Callable
from contextlib import suppress
from html import escape, unescape
from pathlib import Path

from nbformat import NotebookNode

from autograder.notebooks.formulas import render
from autograder.notebooks.html import COLOR, sanitize_html
from autograder.notebooks.outputs import well_formed
from autograder.notebooks.parse import PICTURES
from autograder.notebooks.sanitize import as_typed, sanitize_output

Mask = Callable[[str], str]  # removes the student's names from a text


def with_outputs(cells: list[NotebookNode], path: Path) -> list[NotebookNode]:
    """Return cells of a graded notebook with their outputs and execution counts, unless the file is damaged."""
    runs = {}
    if any(cell.cell_type == "code" for cell in cells):
        with suppress(OSError, ValueError, LookupError, TypeError, AttributeError, RecursionError):
            for saved in json.loads(path.read_bytes())["cells"]:
                outputs = list(well_formed(saved.get("outputs")))
                runs[saved.get("id")] = {"outputs": outputs, "execution_count": saved.get("execution_count")}
    return [NotebookNode(cell, **runs.get(cell.id, {"outputs": []})) for cell in cells]


def cell_html(cell: NotebookNode) -> str:
    """Render a cell's source, with its formulas and images."""
    if cell.cell_type != "markdown":
        source = unescape(cell.source) if cell.cell_type == "raw" else cell.source  # A raw cell was stored escaped.
        return f"<pre>{escape(source)}</pre>"
    return render(cell.source, sanitize_html, cell.get("attachments"))


def typed_html(cell: NotebookNode, mask: Mask) -> str:
    """Render a student's cell, with its HTML tags as text."""
    source = as_typed(cell.source) if cell.cell_type == "markdown" else cell.source
    return cell_html(NotebookNode(cell, source=mask(source)))


def outputs_html(outputs: list[NotebookNode], mask: Mask) -> str:
    """Render a cell's outputs. They are sanitized again, because nbgrader alone may have graded the notebook."""
    shown = "".join(_html(sanitize_output(output), mask) for output in outputs)
    return f'<div class="outputs" role="group" aria-label="Output">{shown}</div>' if shown else ""


def _html(output: NotebookNode, mask: Mask) -> str:
    if output.output_type == "stream":
        return _text(output.text, mask)
    if output.output_type == "error":
        return _text("\n".join(output.traceback) or f"{output.ename}: {output.evalue}", mask)
    data = output.data
    for kind in PICTURES:
        if kind in data:
            return f'<img alt="An image that the cell displayed" src="data:{kind};base64,{data[kind]}">'
    if data.get("text/html", "").strip():
        return f"<div>{sanitize_html(mask(data['text/html']))}</div>"
    if "text/latex" in data:
        return render(mask(data["text/latex"]), sanitize_html)
    return _text(data.get("text/plain", ""), mask)


def _text(text: str, mask: Mask) -> str:
    return f"<pre>{escape(mask(re.sub(COLOR, '', text)))}</pre>" if text.strip() else ""
