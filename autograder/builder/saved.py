"""Static outputs, which display correctly in a saved notebook that the user has not run.

JupyterLab trusts only outputs from the user's own kernels, and it strips untrusted SVG drawings down to their text. A
saved widget view also has no kernel to connect to. So widget views are removed, and drawings are embedded as images.
The cards of labs and exercises keep only their text, so a change to their style never outdates a notebook.
"""

import base64
import re
from html import escape
from xml.etree import ElementTree

from nbformat import NotebookNode

from ds101.reports.card.metadata import CARD_KEY
from ds101.result_metadata import TIME_KEY

SVG = re.compile(r"<svg\b.*?</svg>", re.S)
NAMESPACE = "{http://www.w3.org/2000/svg}"
CARD = '<div class="ds101-card '
EXERCISE_CHECK = re.compile(r"^check_exercise\(", re.M)


def make_static(notebook: NotebookNode) -> None:
    """Convert a notebook's outputs to a form that displays without a kernel, even if it is untrusted."""
    is_lab = any("nbgrader" in cell.get("metadata", {}) for cell in notebook.cells)
    for cell in notebook.cells:
        is_check = is_lab or EXERCISE_CHECK.search(cell.get("source", ""))
        for output in cell.get("outputs", []):
            output.get("metadata", {}).pop(CARD_KEY, None)  # It would repeat the code of whole cells.
            output.get("metadata", {}).pop(TIME_KEY, None)  # It would differ in every build.
            data = output.get("data", {})
            for kind in [kind for kind in data if kind.endswith("widget-view+json")]:
                del data[kind]
            # Each card repeats a whole style sheet and script. A chapter may still display one for its appearance.
            if is_check and CARD in data.get("text/html", ""):
                del data["text/html"]
            if "text/html" in data:
                data["text/html"] = SVG.sub(lambda match: _image(match[0]), data["text/html"])


def _image(svg: str) -> str:
    """Embed an SVG drawing in an `img` element, with its title and description as alternative text."""
    root = ElementTree.fromstring(svg)
    sentences = [root.findtext(f"{NAMESPACE}{part}") or "" for part in ("title", "desc")]
    size = "".join(f' {name}="{escape(root.attrib[name])}"' for name in ("width", "height") if name in root.attrib)
    content = base64.b64encode(svg.encode()).decode()
    alternative = escape(". ".join(sentence for sentence in sentences if sentence))
    return (
        f'<img src="data:image/svg+xml;base64,{content}" alt="{alternative}"{size} style="max-width:100%;height:auto">'
    )
