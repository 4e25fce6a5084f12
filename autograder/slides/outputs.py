"""The figures, animations and results that a code cell has saved."""

import base64
import mimetypes
import re
from dataclasses import dataclass, field
from html import escape
from pathlib import Path

from bs4 import BeautifulSoup, Tag

from autograder.slides.chapter import Cell
from autograder.slides.page import Element
from ds101.build_metadata import predictions_in
from ds101.student_copy.stored_notebooks import without_results

ENLARGEMENT = 1.9  # Diagrams are drawn for a notebook's small text.
TALL = 0.4  # If a figure's height exceeds this fraction of its width, the text goes beside it.


@dataclass
class Outputs:
    """What a cell displayed.

    Attributes:
        text: Printed text and the verdicts of checks, as HTML, without the results of predictions.
        figures: Diagrams and animations.
    """

    text: str = ""
    figures: list[Element] = field(default_factory=list)


def read_outputs(cell: Cell) -> Outputs:
    """Sort a cell's saved outputs, leaving out the controls that need a kernel."""
    outputs, printed, verdict = Outputs(), "", ""
    for output in cell.outputs:
        data = output.get("data", {})
        if "text/html" not in data:
            text = "".join(data.get("text/plain", output.get("text", "")))
            printed += text and text.rstrip("\n") + "\n"
            continue
        page = BeautifulSoup("".join(data["text/html"]), "html.parser")
        if page.select_one(".ds101-player"):
            outputs.figures.append(animation(str(page)))
        else:
            outputs.figures += [figure(image) for image in page.select("img")]
            verdict += _verdict(page, with_steps=not outputs.figures)
    if printed := _without_results(printed, cell).strip():
        outputs.text = f'<pre class="printed">{escape(printed)}</pre>'
    if verdict:
        outputs.text += f'<div class="verdict">{verdict}</div>'
    return outputs


def _verdict(page: Tag, *, with_steps: bool) -> str:
    """Return a report's title and headline, or else the summary of a search."""
    # The other paragraphs of a report, such as its hint, have a class.
    parts = page.select(".ds101-answer > p:not([class])", limit=2) or page.select(".ds101-search", limit=1)
    steps = page.select(".ds101-answer table") if with_steps else []
    for element in page.select("[style]"):
        del element["style"]
    return "".join([*(f"<p>{part.decode_contents()}</p>" for part in parts), *map(str, steps)])


def _without_results(printed: str, cell: Cell) -> str:
    results = predictions_in(vars(cell))
    for result in results:
        printed = printed.replace(f"{result.line}\n", "")
    return printed if results else without_results(printed)


def animation(html: str) -> Element:
    """Wrap a player for a slide. The deck supplies a single copy of the viewer's script."""
    player = BeautifulSoup(html, "html.parser").select(".ds101-player")[0]
    del player["data-live"], player["data-version"]
    return Element(f'<figure class="animation">{player}</figure>', is_picture=True, fits_beside_text=True)


def figure(image: Tag) -> Element:
    """Wrap an `img` element so that it fills the free space of a slide."""
    del image["style"]
    try:
        width, height = float(str(image["width"])), float(str(image["height"]))
    except KeyError, ValueError:
        width, height = 640, 320
    style = f"--width:{width * ENLARGEMENT:.0f}px;--height:{height * ENLARGEMENT:.0f}px"
    return Element(f'<figure style="{style}">{image}</figure>', is_picture=True, fits_beside_text=height > TALL * width)


def illustration(path: Path, description: str) -> Element:
    """Embed an image file."""
    content = path.read_bytes()
    box = re.search(rb'viewBox="\S+ \S+ ([\d.]+) ([\d.]+)"', content)
    size = {"width": box[1].decode(), "height": box[2].decode()} if box else {}
    address = f"data:{mimetypes.guess_type(path.name)[0]};base64,{base64.b64encode(content).decode()}"
    return figure(Tag(name="img", attrs={"src": address, "alt": description, **size}, can_be_empty_element=True))
