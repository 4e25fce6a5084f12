"""Read and validate `c.Ds101.points`, which overrides the points of properties and cells."""

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from numbers import Real
from typing import NamedTuple

import nbformat
from nbformat import NotebookNode

from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.questions import questions_of
from autograder.grading.course import Course, CourseError, lab_argument, short_name
from autograder.jobs import Question
from ds101.checking.points import checked_properties
from ds101.labs.specification import Property

SETTING = "c.Ds101.points"
EXAMPLE = '{"lab01": {"frame format": 5}}'
MAX_POINTS = 1_000_000


@dataclass(frozen=True)
class Overrides:
    """The points that a course sets for one assignment.

    Attributes:
        properties: The points of properties, by the short name of their lab and their title.
        cells: The points of cells, by notebook name and ID. This includes the totals of the affected checks.
    """

    properties: dict[tuple[str, str], int] = field(default_factory=dict)
    cells: dict[tuple[str, str], float] = field(default_factory=dict)

    def of_lab(self, lab: str) -> dict[str, int]:
        """Return the overridden points of a lab's properties, by title."""
        return {title: points for (name, title), points in self.properties.items() if name == short_name(lab)}

    def points_of(self, prop: Property) -> int:
        """Return the points that a property has in this assignment."""
        return self.properties.get((prop.lab, prop.title), prop.points)


class GradedCell(NamedTuple):
    """A cell of an assignment's source that is worth points."""

    notebook: str
    grade_id: str
    points: float
    check: Question | None  # None for an ordinary test and for a manually graded cell

    @property
    def properties(self) -> tuple[Property, ...]:
        return checked_properties(self.check.lab, self.check.parts, self.check.only) if self.check else ()


def point_table(course: Course) -> dict[str, object]:
    """Return the entries of the setting by the full names of their labs. Only those names are validated.

    Raises:
        CourseError: The setting is not a dictionary, or it names an unknown lab or names one twice.
    """
    setting = course.setting("points", {})
    if not isinstance(setting, Mapping):
        raise CourseError(f"{SETTING} is {setting!r}, but it must be a dictionary, such as {EXAMPLE}.")
    table: dict[str, object] = {}
    for name, entry in setting.items():
        try:
            lab = course.lab(name)
        except CourseError as error:
            raise CourseError(f"{SETTING}: {error}") from None
        if lab in table:
            raise CourseError(f"{SETTING} has two entries for {lab}. Combine them into one.")
        table[lab] = entry
    return table


def overrides_of(course: Course, lab: str) -> Overrides:
    """Return the overrides of an assignment, given its full name.

    Raises:
        CourseError: The setting is invalid. The message lists the valid choices.
    """
    entry, where = point_table(course).get(lab, {}), f"{SETTING}[{short_name(lab)!r}]"
    if entry == {}:
        return Overrides()
    cells, overrides = graded_cells(course, lab), Overrides()
    if not isinstance(entry, Mapping):
        raise CourseError(
            f"{where} is {entry!r}, but it must be a dictionary from names to points. To scale the whole lab, "
            f"use `ds101 export {lab_argument(lab)} --out-of POINTS`. {_choices(cells)}"
        )
    for name, value in entry.items():
        if isinstance(value, bool) or not isinstance(value, Real) or not 0 <= value <= MAX_POINTS:  # type: ignore[operator]
            raise CourseError(f"{where}[{name!r}] is {value!r}, but it must be a number from 0 to {MAX_POINTS:,}.")
        _add(overrides, cells, name, abs(float(value)), where)
    for cell in cells:
        if any((prop.lab, prop.title) in overrides.properties for prop in cell.properties):
            overrides.cells[cell.notebook, cell.grade_id] = sum(map(overrides.points_of, cell.properties))
    return overrides


def graded_cells(course: Course, lab: str) -> list[GradedCell]:
    """Return the cells that are worth points in all of an assignment's source notebooks, with their default points.

    Raises:
        CourseError: A notebook cannot be read.
    """
    cells: list[GradedCell] = []
    for name in course.notebook_names(lab):
        path = course.folder("source") / lab / f"{name}.ipynb"
        try:
            cells += _graded_cells(lab, name, parse_notebook(path.read_bytes()))
        except (OSError, ValueError, LookupError, TypeError, AttributeError, nbformat.ValidationError) as error:
            raise CourseError(f"Cannot read the points in {path} ({type(error).__name__}: {error}).") from error
    return cells


def parse_notebook(content: bytes) -> NotebookNode:
    """Parse a notebook without validating it, which would take much longer."""
    notebook: NotebookNode = nbformat.convert(nbformat.reader.reads(content.decode()), 4)
    return notebook


def _graded_cells(lab: str, name: str, notebook: NotebookNode) -> Iterator[GradedCell]:
    checks = {question.grade_id: question for question in questions_of(notebook.cells, lab, b"") if question.lab}
    for cell in notebook.cells:
        settings = cell.metadata.get("nbgrader", {})
        if settings.get("grade") or settings.get("task"):
            yield GradedCell(name, name_of(cell), float(settings["points"]), checks.get(name_of(cell)))


def _add(overrides: Overrides, cells: list[GradedCell], name: object, points: float, where: str) -> None:
    """Add one item of the setting to the overrides."""
    item = f"{where}[{name!r}]"
    match _find(cells, name):
        case []:
            raise CourseError(f"{where} has no property or graded cell called {name!r}. {_choices(cells)}")
        case [Property() as prop, *_]:
            if not points.is_integer():
                raise CourseError(f"{item} is {points:g}, but the points of a property must be a whole number.")
            _add_property(overrides, prop, int(points), where)
        case [GradedCell(check=None) as cell]:
            if (cell.notebook, cell.grade_id) in overrides.cells:
                raise CourseError(f"{where} sets the points of {cell.grade_id!r} twice. Remove one of the entries.")
            overrides.cells[cell.notebook, cell.grade_id] = int(points) if points.is_integer() else points
        case [GradedCell() as cell]:
            for prop, share in zip(cell.properties, _shares(cell, points, item), strict=True):
                _add_property(overrides, prop, share, where)
        case several:
            names = (repr(f"{cell.notebook}/{name}") for cell in several if isinstance(cell, GradedCell))
            raise CourseError(f"{item} could mean {' or '.join(names)}. Use one of these names.")


def _find(cells: list[GradedCell], name: object) -> list[Property | GradedCell]:
    """Return what a name refers to. As in `check`, a title takes precedence over a display name."""
    properties = [prop for cell in cells for prop in cell.properties]
    named = [cell for cell in cells if name in (cell.grade_id, f"{cell.notebook}/{cell.grade_id}")]
    titled = [prop for prop in properties if prop.title == name]
    return [*(titled or [prop for prop in properties if prop.display_name == name] or named)]


def _add_property(overrides: Overrides, prop: Property, points: int, where: str) -> None:
    if (prop.lab, prop.title) in overrides.properties:
        raise CourseError(
            f"{where} sets the points of {prop.display_name!r} twice, by two names or through its check. "
            "Remove one of the entries."
        )
    overrides.properties[prop.lab, prop.title] = points


def _shares(cell: GradedCell, points: float, item: str) -> list[int]:
    """Divide a check's points among its properties in proportion to their defaults, if that needs no rounding."""
    total = sum(prop.points for prop in cell.properties)
    shares = [round(prop.points * points / (total or 1)) for prop in cell.properties]
    is_exact = (math.isclose(a * total, b.points * points) for a, b in zip(shares, cell.properties, strict=True))
    if sum(shares) != points or not all(is_exact):
        raise CourseError(
            f"{item} is {points:g}, which cannot be divided among the check's properties in whole points and in the "
            f"same proportions. Set their points instead. The defaults are {_listed(cell)}."
        )
    return shares


def _choices(cells: list[GradedCell]) -> str:
    if not cells:
        return "It has no graded cells."
    has_parts = len({cell.notebook for cell in cells}) > 1
    lines = ["These are the names, with their default points:"]
    for cell in cells:
        name = f"{cell.notebook}/{cell.grade_id}" if has_parts else cell.grade_id
        lines.append(f"  {name!r}: {cell.points:g}" + (f", made up of {_listed(cell)}" if cell.check else ""))
    return "\n".join(lines)


def _listed(cell: GradedCell) -> str:
    return ", ".join(f"{prop.display_name!r}: {prop.points}" for prop in cell.properties)
