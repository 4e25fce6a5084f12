"""Refuse a lab that has a property in no check cell or in several, because its points are then wrong.

A check covers exactly those properties whose parts it is given. So a task that also needs an earlier task's class gets
no points if that class is left out, and repeats the earlier task's points if it is passed without `only=`.
"""

import re
from collections.abc import Iterable, Iterator
from pathlib import Path

import nbformat
from nbformat import NotebookNode

from autograder.grading.assignments.questions import questions_of
from autograder.grading.course import CourseError, describe_error, short_name
from autograder.jobs import Question
from ds101.checking.points import checked_properties
from ds101.labs import own_labs
from ds101.labs.checks_version import is_built_in
from ds101.labs.specification import Lab, Property, find_lab
from ds101.text import join_names


def require_coverage(folders: Iterable[Path]) -> None:
    """Require each property to be in one check cell, given the folders of the assignments' source notebooks.

    Raises:
        CourseError: A property is in no check cell or in several.
    """
    if problems := [problem for folder in folders for problem in coverage_problems(folder)]:
        raise CourseError("\n".join(problems))


def coverage_problems(folder: Path) -> list[str]:
    """Return the problems of an assignment, given the folder of its source notebooks."""
    try:
        notebooks = {path.stem: nbformat.read(path, as_version=4) for path in sorted(folder.glob("[!.]*.ipynb"))}
    except Exception:  # A command that needs the notebook says how to repair it. The parser has no common exception.
        return []
    try:
        problems = list(_problems(folder, notebooks))
    except Exception as error:  # Loading a lab runs the instructor's code.
        problems = [f"The check cells could not be compared with the properties ({describe_error(error)})."]
    return [f"{folder.name}: {problem}" for problem in problems]


def _problems(folder: Path, notebooks: dict[str, NotebookNode]) -> Iterator[str]:
    checks = _checks_in(folder, notebooks)
    namesake = short_name(folder.name)
    names = {find_lab(check.lab).name for check in checks.values()}
    if (own_labs.ROOT / own_labs.SPECIFICATIONS / namesake / "__init__.py").is_file():
        names.add(namesake)  # The lab may have no check cell at all.
    for lab in map(find_lab, sorted(names)):
        own_checks = {cell: check for cell, check in checks.items() if find_lab(check.lab).name == lab.name}
        covered = {cell: checked_properties(lab.name, check.parts, check.only) for cell, check in own_checks.items()}
        # An assignment may borrow some of a lab's checks, but a cell that checks nothing is always a mistake.
        expected = {part for cell, check in own_checks.items() if not covered[cell] for part in check.parts}
        if lab.name == namesake and lab.graded:  # A copy of a built-in lab may leave out a whole task.
            expected |= {part for part in lab.parts if not is_built_in(lab.name) or _defines(notebooks, part)}
        yield from _missing(lab, covered, expected)
        yield from _repeated(lab, covered)


def _defines(notebooks: dict[str, NotebookNode], part: str) -> bool:
    code = (cell.source for notebook in notebooks.values() for cell in notebook.cells if cell.cell_type == "code")
    return any(re.search(rf"^(class|def) {part}\b", source, re.MULTILINE) for source in code)


def _checks_in(folder: Path, notebooks: dict[str, NotebookNode]) -> dict[str, Question]:
    """Return the checks in an assignment's notebooks, by the name of their cell."""
    checks: dict[str, Question] = {}
    for name, notebook in notebooks.items():
        prefix = f"{name}/" if len(notebooks) > 1 else ""
        questions = questions_of(notebook.cells, folder.name, secret=b"")
        checks |= {prefix + question.grade_id: question for question in questions if not question.is_test}
    return checks


def _missing(lab: Lab, covered: dict[str, tuple[Property, ...]], expected: set[str]) -> Iterator[str]:
    """Yield a message for each of the `expected` parts whose task has properties that no cell covers."""
    checked = {prop.title for properties in covered.values() for prop in properties}
    for part in lab.parts:
        missing = [prop for prop in lab.properties_of_task(part) if prop.title not in checked]
        if missing and part in expected:
            yield (
                f"No check cell covers {_names(missing)}, so those points cannot be earned. "
                f"Check {part} in one graded cell, with `{_call(lab, part)}` and your seed and size."
            )


def _repeated(lab: Lab, covered: dict[str, tuple[Property, ...]]) -> Iterator[str]:
    """Yield a message for each group of cells that cover the same properties."""
    shared: dict[tuple[str, ...], list[Property]] = {}
    for prop in lab.properties:
        cells = tuple(cell for cell, properties in covered.items() if prop in properties)
        if len(cells) > 1:
            shared.setdefault(cells, []).append(prop)
    for cells, repeated in shared.items():
        tasks = {lab.last_part_of(prop) for cell in cells for prop in covered[cell]}
        advice = join_names(f"{part} with `{_call(lab, part)}`" for part in lab.parts if part in tasks)
        yield (
            f"The cells {join_names(cells)} each cover {_names(repeated)}, so those points count more than once. "
            f"Use one graded cell for each task, and check {advice}."
        )


def _call(lab: Lab, part: str) -> str:
    """Return the call of `check` that covers all properties of a part's task, and no others."""
    properties = lab.properties_of_task(part)
    needed = {part, *(name for prop in properties for name in prop.needs)}
    arguments = [name for name in lab.parts if name in needed]
    if len(checked_properties(lab.name, arguments)) > len(properties):
        arguments.append(f'only="{part}"')
    return f'check("{lab.name}", {", ".join(arguments)})'


def _names(properties: list[Property]) -> str:
    noun = "property" if len(properties) == 1 else "properties"
    return f"the {noun} {join_names(repr(prop.display_name) for prop in properties)}"
