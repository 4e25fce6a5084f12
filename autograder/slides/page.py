"""A slide, and the self-contained HTML file that presents a deck."""

from dataclasses import dataclass
from html import escape
from pathlib import Path

from autograder.slides.listings import highlighted
from ds101.live.player import viewer

MAX_COLUMNS_BESIDE_TEXT = 58


@dataclass(frozen=True)
class Element:
    """A rendered part of a slide.

    Attributes:
        html: The markup.
        answer: Markup that the element adds to the slide's answer.
        is_picture: Whether this is a figure, an animation or a listing.
        fits_beside_text: Whether it is legible in a little more than half of the slide's width.
    """

    html: str
    answer: str = ""
    is_picture: bool = False
    fits_beside_text: bool = False


def code_element(code: str, *, is_python: bool = True) -> Element:
    """Return a listing."""
    is_narrow = max(map(len, code.split("\n"))) <= MAX_COLUMNS_BESIDE_TEXT
    return Element(highlighted(code, is_python=is_python), is_picture=True, fits_beside_text=is_narrow)


@dataclass
class Slide:
    """One slide. All attributes except `kind` are HTML.

    Attributes:
        kind: The slide's CSS class, which is `cover`, `beside` or `stacked`.
        title: The heading.
        body: The content.
        answer: Content that appears on the next step.
        notes: The speaker notes.
        section: The small line above the title.
    """

    kind: str
    title: str
    body: str
    answer: str = ""
    notes: str = ""
    section: str = ""


def render_deck(title: str, slides: list[Slide]) -> str:
    """Return a page that needs no other file and no network."""
    version, loader = viewer()
    sections = "\n".join(
        f'<section class="slide is-{slide.kind}"><header><p>{slide.section}</p><h2>{slide.title}</h2></header>'
        f'<div class="body">{slide.body}'
        + (f'<div class="answer">{slide.answer}</div>' if slide.answer else "")
        + f"</div><footer><span>{escape(title)}</span><span>{number} / {len(slides)}</span></footer>"
        f"<aside hidden>{slide.notes}</aside></section>"
        for number, slide in enumerate(slides, 1)
    ).replace('class="ds101-player"', f'class="ds101-player" data-version="{version}"')
    style, script = (Path(__file__).with_name(name).read_text(encoding="utf-8") for name in ("deck.css", "deck.js"))
    return (
        '<!doctype html>\n<html lang="en"><head><meta charset="utf-8">'
        '<meta name="viewport" content="width=device-width">'
        f"<title>{escape(title)}</title><style>{style}</style></head>"
        f'<body data-jp-theme-light="true"><main>\n{sections}\n</main>'
        '<nav><button id="previous">Back</button><button id="notes">Notes</button><button id="next">Next</button></nav>'
        f"<script>{script}</script><script>{loader}</script></body></html>\n"
    )
