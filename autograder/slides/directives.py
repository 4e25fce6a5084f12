"""The figures, listings and questions that a deck embeds from its chapter.

Each function raises `LookupError` if the chapter does not have what the directive asks for.
"""

import re
from collections.abc import Callable, Iterable
from html import escape

from autograder.slides.chapter import Cell, Chapter
from autograder.slides.deck import Block
from autograder.slides.listings import listing
from autograder.slides.outputs import animation, read_outputs
from autograder.slides.page import Element, code_element
from autograder.slides.recording import record
from ds101.build_metadata import PredictionResult, predictions_in
from ds101.student_copy.stored_notebooks import printed_prediction
from ds101.widgets import quiz

QUIZ_CALL = re.compile(r'^quiz\("(.+)"\)', re.M)  # A folded cell has a comment above the call.


def embed(block: Block, chapter: Chapter) -> Element:
    """Return the part of the chapter that a directive names."""
    if block.name not in DIRECTIVES:
        raise LookupError(f"There is no directive {{{block.name}}}. Use one of {', '.join(DIRECTIVES)}.")
    if not block.argument:
        raise LookupError(f"{{{block.name}}} needs an argument on the same line.")
    if block.text and block.name != "figure":
        raise LookupError(f"The block of {{{block.name}}} must be empty. Is its closing fence missing?")
    return DIRECTIVES[block.name](block, chapter)


def _figure(block: Block, chapter: Chapter) -> Element:
    option = re.fullmatch(r"(?::number:\s*(\d+))?", block.text)
    if not option:
        raise LookupError("The only option of {figure} is a line such as `:number: 2`.")
    index = chapter.index_of(block.argument)
    if ").live(" in chapter.cells[index].source:
        sources = [cell.source for cell in chapter.cells[: index + 1]]
        return animation(record(sources, chapter.folder))
    figures, number = read_outputs(chapter.cells[index]).figures, int(option[1] or 1)
    if not 1 <= number <= len(figures):
        raise LookupError(f"The cell with {block.argument!r} has no figure {number}. It has {len(figures)}.")
    return figures[number - 1]


def _output(block: Block, chapter: Chapter) -> Element:
    text = read_outputs(chapter.cells[chapter.index_of(block.argument)]).text
    if not text:
        raise LookupError(f"The cell with {block.argument!r} has no printed text or verdict.")
    return Element(text)


def _code(block: Block, chapter: Chapter) -> Element:
    return code_element(listing(block.argument.split(), (cell.source for cell in chapter.cells)))


def _predict(block: Block, chapter: Chapter) -> Element:
    def cell_with(pattern: str) -> Cell | None:
        call = re.compile(rf"\b{re.escape(block.argument)}{pattern}")
        return next((cell for cell in chapter.cells if call.search(cell.source)), None)

    asked, compared = cell_with(r" = predict\("), cell_with(r"\.compare\(")
    saved = _saved_result(asked, compared) if asked and compared else None
    if saved is None:
        raise LookupError(f"The chapter has no prediction named {block.argument!r} with a saved result.")
    question = _question(saved.question, saved.choices, saved.correct)
    return Element(question, answer=f"<p>Result of the run: <b>{escape(saved.result)}</b></p>")


def _saved_result(asked: Cell, compared: Cell) -> PredictionResult | None:
    results = predictions_in(vars(compared))
    if not results:
        return printed_prediction(vars(asked), vars(compared))
    # One cell may compare several predictions.
    return next((result for result in results if result.question in asked.source), results[0])


def _quiz(block: Block, chapter: Chapter) -> Element:
    paths = [match[1] for cell in chapter.cells if (match := QUIZ_CALL.search(cell.source))]
    questions = quiz(chapter.folder / paths[0]).questions if paths else ()
    if block.argument not in map(str, range(1, len(questions) + 1)):
        raise LookupError(f"The chapter's quiz has no question {block.argument!r}. It has {len(questions)}.")
    question = questions[int(block.argument) - 1]
    return Element(_question(question.asks, question.choices, question.right), answer=f"<p>{escape(question.why)}</p>")


def _question(text: str, choices: Iterable[str], correct: str | None) -> str:
    items = (f"<li{' class=correct' if choice == correct else ''}>{escape(choice)}</li>" for choice in choices)
    return f'<p class="asks">{escape(text)}</p><ol class="choices">{"".join(items)}</ol>'


DIRECTIVES: dict[str, Callable[[Block, Chapter], Element]] = {
    "figure": _figure,
    "output": _output,
    "code": _code,
    "predict": _predict,
    "quiz": _quiz,
}
