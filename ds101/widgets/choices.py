"""Radio buttons for multiple-choice questions."""

from collections.abc import Sequence
from html import escape

from ds101.widgets.answers import key_of
from ds101.widgets.live import send_on_click


def radio_buttons(
    question: str, choices: Sequence[str], chosen: str | None, *arguments: object, right: str | None = None
) -> str:
    """Render the choices as HTML. Selecting one sends `arguments` to the kernel, followed by the choice.

    If `right` is given, that choice is marked as right, and a different selection is marked as wrong.
    """
    name = key_of(question)  # Buttons that share a name are mutually exclusive.
    marks = {} if right is None else {chosen: ' data-mark="wrong"', right: ' data-mark="right"'}
    return "".join(
        f'<label class="choice"{marks.get(choice, "")}><input type="radio" name="{name}" value="{escape(choice)}" '
        f"{send_on_click(*arguments, choice)}{' checked' if choice == chosen else ''}> {escape(choice)}</label>"
        for choice in choices
    )
