r"""Parsing a Markdown deck. `docs/instructors/slides.md` describes the format.

>>> cover, slide = parse_deck("Welcome.\n\n## Nodes share nothing\n\n- One\n- Two\n\n### Notes\n\nAsk why.")
>>> slide.title, [block.kind for block in slide.body], slide.notes[0].text
('Nodes share nothing', ['text'], 'Ask why.')
"""

import re
from dataclasses import dataclass, field
from typing import Literal

from markdown_it.token import Token

from autograder.slides.markup import MARKDOWN

DIRECTIVE = re.compile(r"\{(\w+)\}\s*(.*)")


class DeckError(Exception):
    """A deck has a mistake on a certain line."""

    def __init__(self, line: int, problem: str) -> None:
        super().__init__(f"line {line}: {problem}")


@dataclass(frozen=True)
class Block:
    """A top-level element of a slide.

    Attributes:
        kind: What the element is.
        line: The number of its first line in the deck.
        text: Its Markdown, the contents of a fenced block, or the alternative text of an image.
        name: The name of a directive, or the language of a code block.
        argument: The argument of a directive, or the path of an image.
    """

    kind: Literal["text", "image", "code", "directive"]
    line: int
    text: str
    name: str = ""
    argument: str = ""


@dataclass
class SlideSource:
    """The title of a slide, the number of its first line, and the blocks in its three parts."""

    title: str
    line: int = 1
    body: list[Block] = field(default_factory=list)
    answer: list[Block] = field(default_factory=list)
    notes: list[Block] = field(default_factory=list)


def parse_deck(text: str) -> list[SlideSource]:
    """Return the slides of a deck. The first is the cover, which has only notes.

    Raises:
        DeckError: If a heading has no meaning in a deck, or an image is inside another element.
    """
    lines = re.split(r"\r\n?|\n", text)
    slides = [SlideSource("")]
    part = slides[0].notes
    tokens = MARKDOWN.parse(text)
    for index, token in enumerate(tokens):
        if token.type == "inline":
            _check_images(token, tokens[index - 1])
        if token.level or not token.map:
            continue
        first, end = token.map
        if token.type != "heading_open":
            inline = tokens[index + 1] if token.type == "paragraph_open" else None
            part.append(_block(token, inline, first + 1, "\n".join(lines[first:end]).strip()))
            continue
        heading = tokens[index + 1].content
        if token.tag == "h2":
            slides.append(SlideSource(heading, first + 1))
            part = slides[-1].body
        elif token.tag == "h3" and heading.lower() == "notes":
            part = slides[-1].notes
        elif token.tag == "h3" and heading.lower() == "answer" and len(slides) > 1:
            part = slides[-1].answer
        elif token.tag != "h1" or len(slides) > 1:  # A deck may begin with its title, which the cover already shows.
            raise DeckError(first + 1, "A heading must be `## Title`, `### Answer` or `### Notes`.")
    return slides


def _check_images(inline: Token, parent: Token) -> None:
    """Refuse an image in a sentence, a list, a table or a heading, where it would not be embedded in the deck."""
    children = inline.children or []
    stands_alone = len(children) == 1 and parent.type == "paragraph_open" and not parent.level
    if not stands_alone and any(child.type == "image" for child in children):
        problem = "An image needs a paragraph of its own. Put a blank line before and after it, and do not indent it."
        raise DeckError(inline.map[0] + 1 if inline.map else 1, problem)


def _block(token: Token, inline: Token | None, line: int, source: str) -> Block:
    if token.type in ("fence", "code_block"):
        if directive := DIRECTIVE.fullmatch(token.info.strip()):
            return Block("directive", line, token.content.strip(), directive[1], directive[2])
        return Block("code", line, token.content.rstrip(), token.info.strip())
    children = (inline.children if inline else None) or []
    if len(children) == 1 and children[0].type == "image":
        return Block("image", line, children[0].content, argument=str(children[0].attrs["src"]))
    return Block("text", line, source)
