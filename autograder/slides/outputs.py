"""The figures, animations and results that a code cell has saved."""

from __future__ import annotations

import base64
import mimetypes
import re
from dataclasses import dataclass, field
from html import escape
from pathlib import Path

from autograder.slides.chapter import Cell
from autograder.slides.page import Element
from ds101.widgets.predict import Prediction

# An instructor's chapter has the longer wording if it was built with ds101 1.3.0 or earlier.
RESULT = re.compile(r"(?:^Result|You made no prediction\. Actual result): (.*)\.\n?", re.M)
QUANTITY = re.compile(r"(-?\d[\d,]*(?:\.\d+)?)(?:[ %]\D*)?")  # A number, which may have a unit.
SEARCH = re.compile(r'<p class="ds101-search">(.*?)</p>', re.S)
IMAGE = re.compile(r"<img [^>]*>")
PLAYER = re.compile(r'<div class="ds101-player"[^>]*>.*?</div>', re.S)
SIZE = re.compile(r'width="([\d.]+)" height="([\d.]+)"')
ENLARGEMENT = 1.9  # Diagrams are drawn for a notebook's small text.
TALL = 0.4  # If a figure's height exceeds this fraction of its width, the text goes beside it.


@dataclass
class Outputs:
    """What a cell displayed.

    Attributes:
        prediction: The question that the cell asks.
        result: The outcome with which the cell answers an earlier question.
        text: Printed text and the verdicts of checks, as HTML.
        figures: Diagrams and animations.
    """

    prediction: Prediction | None = None
    result: str = ""
    text: str = ""
    figures: list[Element] = field(default_factory=list)


def read_outputs(cell: Cell) -> Outputs:
    """Sort a cell's saved outputs, leaving out the controls that need a kernel."""
    outputs, printed, verdict = Outputs(), "", ""
    for output in cell.outputs:
        data = {kind: "".join(value) for kind, value in output.get("data", {}).items()}
        text, html = data.get("text/plain", "".join(output.get("text", ""))), data.get("text/html")
        if text.startswith("Predict: "):
            question, *choices = text.removeprefix("Predict: ").split("  ( ) ")
            outputs.prediction = Prediction(question, tuple(choices))
        elif html is None:
            printed += text.rstrip("\n") + "\n"
        elif player := PLAYER.search(html):
            outputs.figures.append(animation(player[0]))
        else:
            html = re.sub(r"<script>.*?</script>", "", html, flags=re.S)
            outputs.figures += [figure(image) for image in IMAGE.findall(html)]
            if "ds101-answer" in html:
                # The other paragraphs of a report, such as its hint, have a class.
                verdict += "".join(re.findall(r"<p>.*?</p>", html, re.S)[:2])
                verdict += "" if outputs.figures else "".join(re.findall(r"<table.*?</table>", html, re.S))
            elif search := SEARCH.search(html):
                verdict += f"<p>{search[1]}</p>"
    if result := RESULT.search(printed):
        outputs.result = result[1]
    if printed := RESULT.sub("", printed).strip():
        outputs.text = f'<pre class="printed">{escape(printed)}</pre>'
    if verdict:
        outputs.text += '<div class="verdict">' + re.sub(r' style="[^"]*"', "", verdict) + "</div>"
    return outputs


def matching_choice(prediction: Prediction, result: str) -> str | None:
    """Return the choice that the notebook would mark as correct."""
    for choice in prediction.choices:
        if choice.removesuffix(".") == result:
            return choice
    quantity = QUANTITY.fullmatch(result)
    return prediction.choice_for(float(quantity[1].replace(",", "")) if quantity else result)


def animation(html: str) -> Element:
    """Wrap a player for a slide. The deck supplies a single copy of the viewer's script."""
    player = re.sub(r' data-(live|version)="[^"]*"', "", html.partition("<script>")[0])
    return Element(f'<figure class="animation">{player}</figure>', is_picture=True, fits_beside_text=True)


def figure(image: str) -> Element:
    """Wrap an `img` element so that it fills the free space of a slide."""
    image = re.sub(r' style="[^"]*"', "", image)
    width, height = map(float, size.groups()) if (size := SIZE.search(image)) else (640, 320)
    style = f"--width:{width * ENLARGEMENT:.0f}px;--height:{height * ENLARGEMENT:.0f}px"
    return Element(f'<figure style="{style}">{image}</figure>', is_picture=True, fits_beside_text=height > TALL * width)


def illustration(path: Path, description: str) -> Element:
    """Embed an image file."""
    content = path.read_bytes()
    box = re.search(rb'viewBox="\S+ \S+ ([\d.]+) ([\d.]+)"', content)
    size = f' width="{float(box[1])}" height="{float(box[2])}"' if box else ""
    address = f"data:{mimetypes.guess_type(path.name)[0]};base64,{base64.b64encode(content).decode()}"
    return figure(f'<img src="{address}" alt="{escape(description)}"{size}>')
