"""The points that a course gives to properties in place of their defaults.

In a student bundle, they come from `points.json`, which `ds101 release` fills in. The empty file is always present, so
that unpacking a newer bundle over an older one also removes an override. In the instructor's course, the autograder
reads them from the settings.
"""

import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Protocol

from ds101.errors import Mistake

FILE = Path(__file__).with_name("points.json")

# Functions that return a lab's overrides by title. The library cannot import the autograder, so that adds one here.
providers: set[Callable[[str], Mapping[str, int]]] = set()


class Scored(Protocol):
    """The part of a `Property` that this module needs."""

    @property
    def title(self) -> str: ...

    @property
    def points(self) -> int: ...


@cache
def released_points(lab: str) -> Mapping[str, int]:
    """Return the overrides that came with this copy of the library, by title.

    Raises:
        Mistake: If the file is damaged.
    """
    try:
        return dict(json.loads(FILE.read_bytes()).get(lab, {}))
    except FileNotFoundError, NotADirectoryError:
        return {}
    except (OSError, ValueError, TypeError, AttributeError) as error:
        raise Mistake(f"Cannot read the course's points in {FILE} ({error}). Unpack the course again.") from None


def configured_points(lab: str) -> dict[str, int]:
    """Return the overrides of the instructor's course that contains the working directory, by title."""
    return {title: points for provider in providers for title, points in provider(lab).items()}


@contextmanager
def using_points(properties: Iterable[Scored], points: Mapping[str, int]) -> Iterator[None]:
    """Override the points of properties, by title, until the end of the block.

    The properties are changed in place, because the evaluators recognize them by identity.
    """
    defaults = [(prop, prop.points) for prop in properties if prop.title in points]
    for prop, _ in defaults:
        object.__setattr__(prop, "points", points[prop.title])
    try:
        yield
    finally:
        for prop, default in defaults:
            object.__setattr__(prop, "points", default)
