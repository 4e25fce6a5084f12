"""A slide, and the self-contained HTML file that presents a deck."""

from __future__ import annotations

from dataclasses import dataclass
from html import escape
from pathlib import Path

from ds101.live.player import viewer


@dataclass
class Slide:
    """One slide. All attributes except `kind` are HTML.

    Attributes:
        kind: The slide's CSS class, such as `question` or `figure`.
        section: The small line above the title.
        title: The heading.
        body: The content.
        answer: Content that appears on the next step.
        notes: The speaker notes.
    """

    kind: str
    section: str
    title: str
    body: str
    answer: str = ""
    notes: str = ""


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
