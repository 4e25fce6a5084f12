"""A prediction that the user makes before a run and compares with the outcome afterward.

>>> guess = predict("How many euros has the bank moved?", 0, 10, 20)
>>> guess
Predict: How many euros has the bank moved?  ( ) 0  ( ) 10  ( ) 20
>>> guess.choose(10)
>>> guess.compare(20)
✗ You predicted: 10. Actual result: 20.
>>> guess.compare(10, unit="euros")
✓ You predicted: 10. Actual result: 10 euros.

Rerunning the cells does not lose the choice, and a choice that was clicked also survives a restart of the kernel.
"""

import os
import re
from html import escape
from math import log
from typing import Any

from ds101.build_metadata import PREDICTION_KEY, PredictionResult
from ds101.draw.plots import format_number, with_unit
from ds101.errors import Mistake
from ds101.result_metadata import record_hidden
from ds101.widgets.answers import answer_to, key_of, remember, save
from ds101.widgets.choices import radio_buttons
from ds101.widgets.live import NO_KERNEL_NOTICE, as_widget, listen, mime_bundle

NUMBER = re.compile(r"\d+(?:\.\d+)?")
# The notebook build sets this environment variable, because slides are made from its results.
RECORD_RESULTS = "DS101_RECORD_PREDICTION_RESULTS"


def predict(question: str, *choices: object) -> Prediction:
    """Ask the user to predict the outcome of a run.

    Args:
        question: The question to ask.
        *choices: The possible answers.

    Returns:
        The widget, which displays its buttons when it is the last expression of a cell.

    Raises:
        Mistake: If there are fewer than two choices, or if a choice is repeated.
    """
    return Prediction(question, choices)


class Comparison:
    """A one-line comparison of a prediction with the outcome."""

    def __init__(self, text: str) -> None:
        self.text = text

    def __repr__(self) -> str:
        return self.text


class Prediction:
    """A question and the user's choice. Choosing is optional, so that a notebook can run unattended."""

    def __init__(self, question: str, choices: tuple[object, ...]) -> None:
        self.question, self.choices = question, tuple(str(choice) for choice in choices)
        self._links: list[Any] = []
        if len(set(self.choices)) < max(2, len(choices)):
            raise Mistake(f"predict({question!r}, ...) needs at least two choices, with no duplicates.")

    @property
    def choice(self) -> str | None:
        """The user's choice, or None if there is none yet."""
        return answer_to(self.question, self.choices)

    def choose(self, choice: object) -> None:
        """Select a choice, as a click would.

        Args:
            choice: One of the choices.

        Raises:
            Mistake: If `choice` is not one of the choices.
        """
        if str(choice) not in self.choices:
            raise Mistake(f"{choice!r} is not one of the choices. Choose from: {'; '.join(self.choices)}.")
        remember(self.question, str(choice))

    def _on_click(self, choice: str) -> None:
        self.choose(choice)
        save(key_of(self.question), choice)

    def compare(self, outcome: object, unit: str = "") -> Comparison:
        """Compare the prediction with the outcome.

        Args:
            outcome: The result of the run. If every choice contains one number, a numeric outcome matches the nearest.
            unit: The unit to write after the outcome, such as "ms".

        Returns:
            A line that shows the prediction and the outcome. If the outcome matches a choice, the line marks the
            prediction as right or wrong, and so does the question's card.
        """
        actual = format_number(outcome) if isinstance(outcome, float) else str(outcome).removesuffix(".")
        actual = with_unit(actual, unit)
        correct = self.choice_for(outcome)
        line = f"Result: {actual}."
        if self.choice is not None:
            for link in self._links:
                link.send({"form": self._form(correct)})
            symbol = ""
            if correct is not None:
                symbol = "✓ " if correct == self.choice else "✗ "
            line = f"{symbol}You predicted: {self.choice}. Actual result: {actual}."
        if RECORD_RESULTS in os.environ:
            record = PredictionResult(self.question, list(self.choices), correct, actual, line)
            record_hidden({PREDICTION_KEY: record._asdict()})
        return Comparison(line)

    def choice_for(self, outcome: object) -> str | None:
        """Return the choice that matches the outcome, or None if that can't be determined."""
        if str(outcome) in self.choices:
            return str(outcome)
        mentioned = [NUMBER.findall(choice.replace(",", "")) for choice in self.choices]
        if isinstance(outcome, bool) or not isinstance(outcome, int | float) or set(map(len, mentioned)) != {1}:
            return None
        numbers = [float(matches[0]) for matches in mentioned]
        if min(outcome, *numbers) > 0:  # Compare on a logarithmic scale, where 45 is closer to 100 than to 10.
            return min(zip(numbers, self.choices, strict=True), key=lambda pair: abs(log(pair[0] / outcome)))[1]
        return min(zip(numbers, self.choices, strict=True), key=lambda pair: abs(pair[0] - outcome))[1]

    def __repr__(self) -> str:
        options = (f"({'x' if choice == self.choice else ' '}) {choice}" for choice in self.choices)
        return f"Predict: {self.question}  {'  '.join(options)}"

    def _repr_html_(self) -> str:
        """Return the static form, which shows the question without buttons."""
        options = (f"{'●' if choice == self.choice else '○'} {escape(choice)}" for choice in self.choices)
        return f"<p><b>Predict.</b> {escape(self.question)}</p><p>{'<br>'.join(options)}</p>"

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        form = self._form()
        link = listen(self._on_click, form, lambda: {"chosen": {key_of(self.question): self.choice}})
        if link is not None:
            self._links.append(link)
        return mime_bundle(repr(self), self._repr_html_(), form, link)

    def _form(self, right: str | None = None) -> str:
        """Return the interactive form, with a radio button for each choice. `right` is the choice that came true."""
        buttons = radio_buttons(self.question, self.choices, self.choice, right=right)
        return f"<p data-legend><b>Predict.</b> {escape(self.question)}</p>{buttons}{NO_KERNEL_NOTICE}"

    def form(self) -> Any:
        """Return the question as an ipywidgets widget, for use in a custom layout."""
        return as_widget(self._repr_mimebundle_())
