"""A self-grading quiz for the end of a chapter, with an explanation for each answer.

The questions are kept in a TOML file next to the notebook, so that the cell does not reveal the answers. Each
`[[question]]` table in the file has the fields of a `Question`.

>>> every = "all of them"
>>> Quiz((Question("Which messages does a broken link lose?", (every, "half of them"), every, "None get through."),))
1. Which messages does a broken link lose?
   ( ) all of them
   ( ) half of them
<BLANKLINE>
Answers: 1. all of them

In a notebook, the user selects answers and presses a button, with either the mouse or the keyboard. Without JavaScript,
each answer is in a collapsed section below its question. In a terminal, the answers are listed at the end.
"""

import tomllib
from dataclasses import dataclass
from html import escape
from pathlib import Path
from typing import Any

from ds101.errors import Mistake
from ds101.widgets.answers import answer_to, key_of, remember, save
from ds101.widgets.choices import radio_buttons
from ds101.widgets.live import as_widget, listen, mime_bundle

QUESTION_KEYS = {"asks", "choices", "right", "why"}


@dataclass(frozen=True)
class Question:
    """A multiple-choice question.

    Attributes:
        asks: The text of the question.
        choices: The possible answers.
        right: The correct choice.
        why: The explanation, which should also address the tempting wrong choices.
    """

    asks: str
    choices: tuple[str, ...]
    right: str
    why: str

    @property
    def choice(self) -> str | None:
        """The user's choice, or None if there is none yet."""
        return answer_to(self.asks, self.choices)


def quiz(path: str | Path) -> Quiz:
    """Load a quiz from a TOML file.

    Args:
        path: The file, relative to the notebook's folder.

    Returns:
        The widget, which displays itself when it is the last expression of a cell.

    Raises:
        Mistake: If the file does not exist, or if a question in it is malformed.
    """
    file = Path(path)
    if not file.is_file():
        raise Mistake(
            f"There is no quiz {str(path)!r} in {Path.cwd().name}. Open the notebook in its own folder. "
            "If you cannot, as on Google Colab, use the course's website."
        )
    entries = tomllib.loads(file.read_text(encoding="utf-8-sig")).get("question", [])
    return Quiz(tuple(_question(entry, file.name) for entry in entries))


def _question(entry: dict[str, Any], file: str) -> Question:
    asks = entry.get("asks", "a question")
    if entry.keys() != QUESTION_KEYS:
        raise Mistake(f"{file}: {asks!r} must have exactly these keys: {', '.join(sorted(QUESTION_KEYS))}.")
    choices = tuple(entry["choices"])
    if entry["right"] not in choices or len(set(choices)) < max(2, len(choices)):
        raise Mistake(
            f"{file}: {asks!r} needs at least two choices and no duplicates, and `right` must be one of them."
        )
    return Question(asks, choices, entry["right"], entry["why"])


class Quiz:
    """A set of questions and the user's choices. Answering is optional, so that a notebook can run unattended."""

    def __init__(self, questions: tuple[Question, ...]) -> None:
        self.questions = questions

    def __getitem__(self, part: slice) -> Quiz:
        """Return a quiz with a slice of the questions, such as `[:3]` for the first half of a chapter."""
        return Quiz(self.questions[part])

    def choose(self, number: int, choice: str) -> None:
        """Select an answer, as a click would.

        Args:
            number: The number of the question, starting at 1.
            choice: One of the question's choices.

        Raises:
            Mistake: If `choice` is not one of the choices.
        """
        question = self.questions[number - 1]
        if choice not in question.choices:
            raise Mistake(f"{choice!r} is not one of the choices. Choose from: {'; '.join(question.choices)}.")
        remember(question.asks, choice)

    def _on_click(self, number: int, choice: str) -> None:
        self.choose(number, choice)
        save(key_of(self.questions[number - 1].asks), choice)

    def _reply(self) -> dict[str, Any]:
        return {"chosen": {key_of(question.asks): question.choice for question in self.questions}}

    def result(self) -> str:
        """Return the score, such as "2 of 3 correct"."""
        correct = sum(question.choice == question.right for question in self.questions)
        return f"{correct} of {len(self.questions)} correct."

    def __repr__(self) -> str:
        lines = []
        for number, question in enumerate(self.questions, start=1):
            options = (f"   ({'x' if choice == question.choice else ' '}) {choice}" for choice in question.choices)
            lines += [f"{number}. {question.asks}", *options]
        answers = (f"{number}. {question.right}" for number, question in enumerate(self.questions, start=1))
        return "\n".join([*lines, "", f"Answers: {'  '.join(answers)}"])

    def _repr_html_(self) -> str:
        """Return the static form, with each answer in a collapsed section."""
        items = []
        for question in self.questions:
            choices = "<br>".join(f"○ {escape(choice)}" for choice in question.choices)
            answer = f"<b>{escape(question.right.removesuffix('.'))}.</b> {escape(question.why)}"
            items.append(
                f"<li><p>{escape(question.asks)}</p><p>{choices}</p>"
                f"<details><summary>Answer</summary><p>{answer}</p></details></li>"
            )
        return f"<ol>{''.join(items)}</ol>"

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        form = self._form()
        return mime_bundle(repr(self), self._repr_html_(), form, listen(self._on_click, form, self._reply))

    def _form(self) -> str:
        """Return the interactive form. Grading waits for the final button, so that choices can be changed."""
        items = "".join(
            f'<li data-right="{escape(question.right)}" data-why="{escape(question.why)}">'
            f'<div role="radiogroup" aria-label="{escape(question.asks)}"><p><b>{escape(question.asks)}</b></p>'
            f"{radio_buttons(question.asks, question.choices, question.choice, number)}</div>"
            '<p role="status"></p></li>'
            for number, question in enumerate(self.questions, start=1)
        )
        check = '<button type="button" data-check>Check my answers</button>'
        return f'<ol>{items}</ol>{check}<p role="status" class="grade"></p>'

    def form(self) -> Any:
        """Return the questions as an ipywidgets widget, for use in a custom layout."""
        return as_widget(self._repr_mimebundle_())
