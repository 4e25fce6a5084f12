"""A picture in two forms: SVG for a notebook, and lines of text for a terminal."""

from collections.abc import Callable
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Picture:
    """A picture that displays as SVG where HTML is supported, and as text elsewhere.

    >>> Picture("<svg/>", ("sent     |00|",))
    sent     |00|
    """

    svg: str
    text: tuple[str, ...]

    def _repr_html_(self) -> str:
        return self.svg

    def __repr__(self) -> str:
        return "\n".join(self.text)


Draw = Callable[[bool], Picture]  # The argument is True in a notebook, where the picture follows the notebook's theme.
