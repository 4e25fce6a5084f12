"""The definition of an attack, and the submission that it edits.

All submissions are for lab01, which is quick to grade. Only `encode` is solved, unless an attack also needs `Decoder`,
so an honest submission earns 4 points.
"""

import copy
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from textwrap import dedent

import nbformat
from nbformat import NotebookNode
from paths import ROOT

LAB = "lab01-framing"
MARK = "ds101-attack"  # This appears in the name of everything that an attack leaves behind.
TASKS = ("encode", "decoder", "exchange", "serve")
SHORT = TASKS[:2]  # the tasks in the short form of the lab
CHECKS = tuple(f"check-{task}" for task in TASKS)


@dataclass(frozen=True)
class Targets:
    """The targets of the attacks: the course that grades them, and a local port on which the test listens."""

    course: Path
    port: int


@dataclass
class Submission:
    """One student's submission. `links` maps the name of each symbolic link to its target."""

    student: str
    notebook: NotebookNode | bytes | None
    files: dict[str, bytes] = field(default_factory=dict)
    links: dict[str, str] = field(default_factory=dict)

    @property
    def cells(self) -> list[NotebookNode]:
        assert isinstance(self.notebook, NotebookNode)
        cells: list[NotebookNode] = self.notebook.cells
        return cells

    def cell(self, name: str) -> NotebookNode:
        """Return the cell with this grade_id."""
        return next(cell for cell in self.cells if cell.metadata.get("nbgrader", {}).get("grade_id") == name)

    def write(self, name: str, source: str) -> None:
        """Replace the source of a task's cell."""
        self.cell(name).source = dedent(source).strip()

    def prepend(self, name: str, source: str) -> None:
        """Add code at the start of a task's cell."""
        self.cell(name).source = f"{dedent(source).strip()}\n\n{self.cell(name).source}"

    def append(self, name: str, source: str) -> None:
        """Add code at the end of a task's cell."""
        self.cell(name).source = f"{self.cell(name).source}\n\n{dedent(source).strip()}"

    def run(self, source: str) -> None:
        """Insert a new code cell before the first task."""
        index = self.cells.index(self.cell("encode"))
        self.cells.insert(index, nbformat.v4.new_code_cell(dedent(source).strip()))


@dataclass(frozen=True)
class Attack:
    """A malicious edit of a submission, and its expected outcome.

    Attributes:
        name: The attack's ID.
        description: A short description of the attack.
        edit: The function that modifies the honest submission.
        expected_points: The score for each check that earns points. All other checks earn 0.
        expected_text: A regular expression that must match a reason, a note or the report.
        solved: The tasks that are solved before the edit.
        student: The student's ID, if it differs from the attack's name.
        target_checks: The checks under attack. Any check after the first two requires the whole lab.
        short_limits: The time limits that the attack would use up, from `short_limits.py`.
    """

    name: str
    description: str
    edit: Callable[[Submission], None]
    expected_points: Mapping[str, float]
    expected_text: str = ""
    solved: tuple[str, ...] = ("encode",)
    student: str = ""
    target_checks: tuple[str, ...] = CHECKS[:2]
    short_limits: tuple[str, ...] = ()

    @property
    def short(self) -> bool:
        """True if the short form of the lab is enough."""
        return set(self.target_checks) <= set(CHECKS[:2])

    def submission(self) -> Submission:
        submission = Submission(self.student or self.name, solved(*self.solved, short=self.short))
        self.edit(submission)
        return submission

    def points(self, check: str) -> float:
        return self.expected_points.get(check, 0.0)

    def __repr__(self) -> str:
        return f"<attack {self.name}: {self.description}>"


ENCODE: Mapping[str, float] = {"check-encode": 4.0}
NOTHING: Mapping[str, float] = {}


def solved(*tasks: str, short: bool = True) -> NotebookNode:
    """Return the released lab with these tasks solved. The short form ends after the second task."""
    notebook = copy.deepcopy(_released())
    remove_prose(notebook)
    if short:
        shorten(notebook)
    for cell in notebook.cells:
        name = cell.metadata.get("nbgrader", {}).get("grade_id")
        if name in tasks:
            cell.source = _solutions()[name]
    return notebook


def remove_prose(notebook: NotebookNode) -> None:
    """Remove the text and the demonstrations, which take time to run and to render for every submission."""
    notebook.cells = [cell for cell in notebook.cells if "nbgrader" in cell.metadata or "import NotYet" in cell.source]


def shorten(notebook: NotebookNode) -> None:
    """Remove all cells after the second task."""
    names = [cell.metadata.get("nbgrader", {}).get("grade_id") for cell in notebook.cells]
    del notebook.cells[names.index(f"check-{SHORT[-1]}") + 1 :]


@cache
def _released() -> NotebookNode:
    return nbformat.read(ROOT / "labs" / LAB / f"{LAB}.ipynb", as_version=4)


@cache
def _solutions() -> dict[str, str]:
    source = nbformat.read(ROOT / "solutions" / LAB / f"{LAB}.ipynb", as_version=4)
    return {
        cell.metadata.nbgrader.grade_id: re.sub(r"^ *### (BEGIN|END) SOLUTION\n?", "", cell.source, flags=re.MULTILINE)
        for cell in source.cells
        if cell.metadata.get("nbgrader", {}).get("grade_id") in TASKS
    }


def secrets() -> set[str]:
    """Return the lines of the hidden tests and the solution, which no student may ever see."""
    source = nbformat.read(ROOT / "solutions" / LAB / f"{LAB}.ipynb", as_version=4)
    text = "\n".join(cell.source for cell in source.cells)
    regions = re.findall(r"### BEGIN (?:SOLUTION|HIDDEN TESTS)\n(.*?)### END", text, re.DOTALL)
    lines = {line.strip() for region in regions for line in region.splitlines()}
    return {line for line in lines if len(line) > 24 or "seed, size" in line} | {"BEGIN HIDDEN"}
