"""Arranging the text, picture and answer of each slide of a deck."""

from html import escape
from pathlib import Path
from urllib.parse import unquote

from autograder.slides.chapter import Chapter
from autograder.slides.deck import Block, DeckError, SlideSource, parse_deck
from autograder.slides.directives import embed
from autograder.slides.markup import FormulaError, render
from autograder.slides.outputs import illustration
from autograder.slides.page import Element, Slide, code_element
from ds101.course_map import Unit
from ds101.errors import NotebookError

KEYS = "→ next · ← back · P play · N speaker notes · F full screen"
LEFT_OUT = "<p><i>The chapter no longer has this part of the slide.</i></p>"


def build_slides(deck: Path, unit: Unit, chapter: Chapter, missing: list[DeckError] | None = None) -> list[Slide]:
    """Return the slides of a Markdown deck, beginning with its cover.

    Args:
        deck: The Markdown file.
        unit: The chapter's entry in the course map.
        chapter: The chapter's notebook.
        missing: If this is a list, whatever the chapter lacks is left out, and its error is added to the list.

    Raises:
        NotebookError: If the deck cannot be read or has a mistake.
    """
    try:
        cover, *sources = parse_deck(deck.read_text(encoding="utf-8-sig"))
        cover_notes = _notes(cover)
        slides = [_slide(source, deck.parent, chapter, missing) for source in sources]
    except UnicodeDecodeError:
        raise NotebookError(f"{deck} is not UTF-8 text. Save it with that encoding.") from None
    except DeckError as error:
        raise NotebookError(f"{deck}, {error}") from None
    body = f'<p>{escape(unit.topic)}</p><p class="hint">{KEYS}</p>'
    section = f"Distributed systems · {unit.label}"
    return [Slide("cover", escape(unit.title), body, notes=cover_notes, section=section), *slides]


def _slide(source: SlideSource, folder: Path, chapter: Chapter, missing: list[DeckError] | None) -> Slide:
    blocks = [*source.body, *source.answer]
    elements = [_element(block, folder, chapter, missing) for block in blocks]
    pictures = [index for index, element in enumerate(elements) if element.is_picture]
    if len(pictures) > 1:
        raise DeckError(blocks[pictures[1]].line, "A slide can have only one picture or listing. Begin another slide.")
    shown, hidden = elements[: len(source.body)], elements[len(source.body) :]
    body = "".join(element.html for element in shown)
    body += "".join(f'<div class="later">{element.html}</div>' for element in hidden if element.is_picture)
    answer = "".join(element.answer for element in elements)
    answer += "".join(element.html for element in hidden if not element.is_picture)
    is_beside = len(elements) > 1 and any(element.fits_beside_text for element in elements)
    kind = "beside" if is_beside else "stacked"
    return Slide(kind, _render(source.title, source.line, inline=True), body, answer, _notes(source))


def _element(block: Block, folder: Path, chapter: Chapter, missing: list[DeckError] | None) -> Element:
    try:
        match block.kind:
            case "directive":
                return embed(block, chapter)
            case "image":
                return illustration(_image_file(unquote(block.argument), folder, chapter.folder), block.text)
            case "code":
                return code_element(block.text, is_python=block.name in ("python", "py"))
            case "text":
                return Element(_render(block.text, block.line))
    except LookupError as error:
        if missing is None:
            raise DeckError(block.line, str(error)) from None
        missing.append(DeckError(block.line, str(error)))
        return Element(LEFT_OUT)


def _render(text: str, line: int, *, inline: bool = False) -> str:
    try:
        return render(text, inline=inline)
    except FormulaError as error:
        raise DeckError(line, str(error)) from None


def _image_file(name: str, *folders: Path) -> Path:
    for folder in folders:
        if (folder / name).is_file():
            return folder / name
    raise LookupError(f"The image {name!r} is not a file in {' or '.join(map(str, folders))}.")


def _notes(source: SlideSource) -> str:
    parts = []
    for block in source.notes:
        if block.kind in ("image", "directive"):
            raise DeckError(block.line, "Speaker notes cannot have images or directives. Move this above `### Notes`.")
        parts.append(_render(block.text, block.line) if block.kind == "text" else f"<pre>{escape(block.text)}</pre>")
    return "".join(parts)
