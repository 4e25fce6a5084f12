"""Sanitizing notebooks so that nothing in them runs in formgrader, in feedback pages or in a terminal.

`sanitize_outputs` handles a kernel's outputs, and `sanitize_text_cells` handles the text that students wrote. The
course configuration also replaces nbconvert's filter with `markdown2html`, because formgrader can show notebooks that
ds101 has not graded.
"""

import base64
import copy
import re
from collections.abc import Callable
from html import escape
from typing import Any

from jinja2 import pass_context
from nbformat import NotebookNode, from_dict

from autograder.notebooks.html import HTML, sanitize_formulas, sanitize_html, sanitize_text
from autograder.notebooks.images import attached_pictures
from autograder.notebooks.parse import PICTURES, pictures

REMOVED_NOTICE = "This output was removed because it could run code: {}"
# These tags only format text, so they may stay in a text cell as long as they have no attributes.
HARMLESS = (
    "b|i|em|strong|code|pre|sub|sup|br|hr|p|ul|ol|li|details|summary|table|thead|tbody|tr|td|th|h[1-6]|blockquote|kbd|s"
)
TAG = re.compile(rf"<(?!/?(?:{HARMLESS})\s*/?>)(?=[a-zA-Z/!?])", re.IGNORECASE)
TAG_START = re.compile(r"<(?=[a-zA-Z/!?])")
UNKNOWN_TAG = re.compile(rf"<(?!/?(?:{'|'.join(HTML)})(?:\s*/?>|\s+[\w-]+=)|https?:)(?=[a-z/])", re.IGNORECASE)


def escape_unknown_tags(markdown: str) -> str:
    """Escape text that the sanitizer would mistake for a tag, and remove.

    >>> escape_unknown_tags("<b>Use</b> List<int> if a<b or c>d")
    '<b>Use</b> List&lt;int> if a&lt;b or c>d'
    """
    return UNKNOWN_TAG.sub("&lt;", markdown)


def as_typed(markdown: str) -> str:
    """Turn all of a student's HTML tags into text, because they could hide words or imitate the page."""
    return TAG_START.sub("&lt;", markdown)


def sanitize_text_cells(notebook: NotebookNode) -> None:
    """Escape the HTML in text cells, in place, so that it cannot run scripts or load external images."""
    for cell in notebook.cells:
        if cell.cell_type == "raw":
            cell.source = escape(cell.source, quote=False)
        elif cell.cell_type == "markdown" and not cell.metadata.get("nbgrader", {}).get("locked"):
            cell.source = TAG.sub("&lt;", cell.source)


def sanitize_outputs(notebook: NotebookNode) -> NotebookNode:
    """Return a copy of a notebook whose outputs have no active content. Images and tables are preserved."""
    safe = copy.deepcopy(notebook)
    safe.get("metadata", {}).pop("widgets", None)
    for cell in safe.cells:
        if cell.cell_type == "code":
            cell.outputs = [sanitize_output(output) for output in cell.get("outputs") or []]
        if "attachments" in cell:
            cell.attachments = from_dict(attached_pictures(cell.attachments))
    return safe


def sanitize_output(output: NotebookNode) -> NotebookNode:
    """Return a copy of one output that has no active content."""
    return from_dict(_sanitize(output))


def _sanitize(output: NotebookNode) -> dict[str, Any]:
    if output.output_type == "stream":
        return {**output, "text": sanitize_text(output.text)}
    if output.output_type == "error":
        lines = [sanitize_text(line) for line in output.traceback]
        name, value = sanitize_text(output.ename), sanitize_text(output.evalue)
        return {**output, "ename": name, "evalue": value, "traceback": lines}
    data = _sanitize_bundle(output.data)
    if not data and output.data:
        kinds = ", ".join(sanitize_text(kind)[:60] for kind in list(output.data)[:5])
        data = {"text/plain": REMOVED_NOTICE.format(kinds)}
    return {**output, "data": data, "metadata": _picture_sizes(output.get("metadata") or {})}


def _sanitize_bundle(data: dict[str, Any]) -> dict[str, str]:
    """Return the safe parts of a MIME bundle. SVG is wrapped in an inert image tag, and Markdown becomes HTML."""
    strings = {kind: value for kind, value in data.items() if isinstance(value, str)}
    for kind, to_html in TO_HTML.items():
        if kind in strings and "text/html" not in strings:
            strings["text/html"] = to_html(strings[kind])
    return {kind: sanitize(strings[kind]) for kind, sanitize in SANITIZERS.items() if kind in strings} | pictures(
        strings
    )


def _svg_to_html(svg: str) -> str:
    return f'<img alt="a drawing" src="data:image/svg+xml;base64,{base64.b64encode(svg.encode()).decode()}">'


def _markdown_to_html(markdown: str) -> str:
    # This import would take a third of the judge's startup time, and few notebooks have Markdown outputs.
    from nbconvert.filters import markdown_mistune as mistune

    renderer = mistune.IPythonRenderer(escape=False)
    return str(mistune.MarkdownWithMath(renderer=renderer).render(markdown))


TO_HTML: dict[str, Callable[[str], str]] = {"image/svg+xml": _svg_to_html, "text/markdown": _markdown_to_html}
SANITIZERS: dict[str, Callable[[str], str]] = {
    "text/plain": sanitize_text,
    "text/html": sanitize_html,
    "text/latex": lambda formula: sanitize_formulas(sanitize_text(formula)),
}


def _picture_sizes(metadata: dict[str, Any]) -> dict[str, dict[str, int]]:
    """Reduce an output's metadata to the width and height of its images."""
    sizes = {kind: metadata[kind] for kind in PICTURES if isinstance(metadata.get(kind), dict)}
    return {
        kind: {side: size[side] for side in ("width", "height") if type(size.get(side)) is int}
        for kind, size in sizes.items()
    }


@pass_context
def markdown2html(context: Any, source: str) -> str:
    """Render Markdown like nbconvert's filter, but without active content and without MathJax."""
    from autograder.notebooks.formulas import render  # This imports nbconvert, which the judge does not need.

    attachments = attached_pictures((context.get("cell") or {}).get("attachments"))
    return render(source, sanitize_html, attachments)
