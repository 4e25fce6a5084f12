"""The course map, `course/map.toml`: the order, prerequisites, objectives and estimated time of each chapter and lab.

The notebooks' headers and "next" links, the course table, the website's menu and `ds101 progress` all come from it.

>>> unit = Unit("lab01-framing", "Message framing", "Raw TCP sockets", 150, ("03",), ("Frame a byte stream.",))
>>> unit.short, unit.label, unit.duration, unit.path
('lab01', 'lab01', '2.5 hours', 'labs/lab01-framing/lab01-framing.ipynb')
"""

import math
import re
import tomllib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, Any
from urllib.parse import quote

import msgspec

from ds101.errors import NotebookError

FILE = "course/map.toml"
GLOSSARY_PAGE = "course/glossary.md"
SLOW_PACE = 4 / 3  # Reading and writing code at half the assumed speed adds about a third to the time.
NUMBER_WORDS = dict(enumerate(("two", "three", "four", "five", "six", "seven", "eight"), start=2))
NAME = re.compile(r"(lab)?\d\d-[\w-]+")
CHAPTER_FILES = ("course/[0-9][0-9]-*.ipynb", "course/source/[0-9][0-9]-*.md")
# The built-in chapters that came after release 1.0, when an instructor may already have used their numbers.
LATER_CHAPTERS = ("16-real-systems",)


class Stop(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A range of a chapter's sections that belongs to the afternoon path.

    Attributes:
        minutes: The estimated time that a student needs.
        start: The heading at which it begins. By default, it begins at the top of the chapter.
        before: The first heading that it does not include. By default, it continues to the end of the chapter.
    """

    minutes: Annotated[int, msgspec.Meta(gt=0)]
    start: str = ""
    before: str = ""

    @property
    def fragment(self) -> str:
        """The end of a link to the stop, such as `#Making-the-decision`."""
        return heading_fragment(self.start)

    @property
    def extent(self) -> str:
        """The range in words, such as `up to "Summary"`. It is empty for a whole chapter."""
        edges = {"from": self.start, "up to": self.before}
        return " ".join(f'{word} "{heading}"' for word, heading in edges.items() if heading)

    @property
    def duration(self) -> str:
        return _duration(self.minutes)


@dataclass(frozen=True)
class Unit:
    """A chapter or a lab.

    Attributes:
        name: The name of its notebook, such as `00-start-here` or `lab01-framing`.
        title: Its title, without the number.
        topic: A one-line description of its contents.
        minutes: The estimated time that a student needs, without optional sections.
        prerequisites: The short names of the units that it builds on.
        objectives: What a student can do afterward.
        advanced: Whether it is an advanced topic, as opposed to part of the core course.
        weekend: Whether it belongs to the weekend path, which has the fundamental chapters.
        optional: Whether a student can skip it, because no other unit requires it.
        afternoon: Its stops on the afternoon path, the shortest way through the course.
        optional_sections: The headings of its optional sections, besides those that begin with `Optional: `.
    """

    name: str
    title: str
    topic: str
    minutes: Annotated[int, msgspec.Meta(gt=0)]
    prerequisites: tuple[str, ...]
    objectives: tuple[str, ...]
    advanced: bool = False
    weekend: bool = False
    optional: bool = False
    afternoon: tuple[Stop, ...] = ()
    optional_sections: tuple[str, ...] = ()

    @property
    def short(self) -> str:
        """The short name, such as `00` or `lab01`."""
        return self.name.partition("-")[0]

    @property
    def is_lab(self) -> bool:
        return self.name.startswith("lab")

    @property
    def label(self) -> str:
        """The name in running text, such as `Chapter 00` or `lab01`."""
        return self.short if self.is_lab else f"Chapter {self.short}"

    @property
    def path(self) -> str:
        """The path of the students' notebook, relative to the root of the course."""
        return f"labs/{self.name}/{self.name}.ipynb" if self.is_lab else f"course/{self.name}.ipynb"

    @property
    def duration(self) -> str:
        """The estimated time, in minutes or to the nearest half hour."""
        return _duration(self.minutes)


def course_map(root: Path) -> dict[str, Unit]:
    """Read the map of the course at `root`.

    Returns:
        The units by short name, in the recommended order. The result is empty if the course has no map.

    Raises:
        NotebookError: If the map is malformed, or if a unit comes before one of its prerequisites.
    """
    path = root / FILE
    if not path.is_file():
        return {}
    try:
        tables = tomllib.loads(path.read_text(encoding="utf-8-sig"))
    except ValueError as error:
        raise NotebookError(f"{FILE} is not valid UTF-8 TOML: {error}.") from None
    units: dict[str, Unit] = {}
    for name in replaced_chapters(root):
        tables.pop(name, None)
    for name, table in tables.items():
        unit = _unit(name, table)
        if unit.short in units:
            raise NotebookError(f"{FILE}: {name} and {units[unit.short].name} have the same number.")
        for prerequisite in unit.prerequisites:
            if prerequisite not in units:
                raise NotebookError(f"{FILE}: {name} requires {prerequisite!r}, which must be listed before it.")
        units[unit.short] = unit
    return units


def chapter_names(root: Path) -> set[str]:
    """Return the full names of the chapters that have a notebook or a text source in the course at `root`."""
    return {path.stem for pattern in CHAPTER_FILES for path in root.glob(pattern)}


def replaced_chapters(root: Path) -> set[str]:
    """Return the `LATER_CHAPTERS` that a course leaves out, because it has its own chapter with the same number."""
    # A longer name, such as 16-real-systems-Copy1, belongs to a copy of the built-in chapter.
    taken = {name[:2] for name in chapter_names(root) if not name.startswith(LATER_CHAPTERS)}
    return {name for name in LATER_CHAPTERS if name[:2] in taken}


def needs_servers(cell: Mapping[str, Any]) -> bool:
    """Return whether a notebook cell starts database servers, and is therefore an optional part of the course."""
    return "needs-servers" in cell.get("metadata", {}).get("tags", ())


def afternoon_path(units: Mapping[str, Unit]) -> list[tuple[Unit, Stop]]:
    """Return the stops of the afternoon path in order, each with its chapter."""
    return [(unit, stop) for unit in units.values() for stop in unit.afternoon]


def afternoon_duration(units: Mapping[str, Unit]) -> str:
    """Return the time for the afternoon path at the estimated pace and a slow one, such as `three to four hours`."""
    minutes = sum(stop.minutes for _, stop in afternoon_path(units))
    if minutes < 90:
        return f"about {_duration(minutes)}"
    hours = round(minutes / 60)
    return " to ".join(NUMBER_WORDS.get(end, str(end)) for end in (hours, math.ceil(hours * SLOW_PACE))) + " hours"


def unit_after_path(unfinished: Sequence[Unit]) -> Unit | None:
    """Return where a finished path leads: to the first lab if the student is ready for it, or else to the first unit.

    Args:
        unfinished: The chapters and labs that the student has yet to complete, in the recommended order.
    """
    lab = next((unit for unit in unfinished if unit.is_lab), None)
    if lab and not any(unit.short in lab.prerequisites for unit in unfinished):
        return lab
    return next(iter(unfinished), None)


def weekend_path(units: Mapping[str, Unit]) -> list[Unit]:
    """Return the units of the weekend path in order, or an empty list if the path lacks one of its prerequisites."""
    path = {short: unit for short, unit in units.items() if unit.weekend}
    required = {short for unit in path.values() for short in unit.prerequisites}
    return list(path.values()) if required <= path.keys() else []


def total_hours(units: Iterable[Unit]) -> int:
    """Return the estimated time for all of these units, to the nearest hour but at least 1."""
    return max(1, round(sum(unit.minutes for unit in units) / 60))


def range_of_hours(units: Iterable[Unit]) -> str:
    """Return the hours that these units take at the estimated pace and at a slow one, such as `12 to 16`."""
    hours = total_hours(units)
    return f"{hours} to {math.ceil(hours * SLOW_PACE)}"


def heading_fragment(heading: str) -> str:
    """Return the end of a link to a notebook's heading. It is empty for "", which stands for the top."""
    return f"#{quote(heading.replace(' ', '-'))}" if heading else ""


def _duration(minutes: int) -> str:
    return f"{minutes} minutes" if minutes < 90 else f"{round(minutes / 30) / 2:g} hours"


def _unit(name: str, table: object) -> Unit:
    if not NAME.fullmatch(name) or not isinstance(table, dict):
        raise NotebookError(f"{FILE}: {name!r} must be a table named after a notebook, such as [00-start-here].")
    if unknown := sorted(table.keys() - (Unit.__dataclass_fields__.keys() - {"name"})):
        raise NotebookError(f"{FILE}: {name} has the unknown key {unknown[0]!r}.")
    if name.startswith("lab") and table.get("afternoon"):
        raise NotebookError(f"{FILE}: {name} is a lab, but only a chapter can have the key 'afternoon'.")
    try:
        return msgspec.convert(table | {"name": name}, Unit)
    except msgspec.ValidationError as error:
        raise NotebookError(f"{FILE}: {name} is invalid. {error}.") from None
