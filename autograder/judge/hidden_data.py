"""Holding a submission whose code reads an assignment's hidden files, and keeping their data out of its feedback.

Nothing here searches the outputs for the data, which code can print in any form. Instead, a cell's output is withheld
if the cell opened a hidden file, or uses a name that such a cell has bound.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import takewhile
from pathlib import PurePosixPath
from typing import NamedTuple

import msgspec
from nbformat import NotebookNode, v4

from autograder.inside.hidden_reads import FOLDER, MIME
from autograder.jobs import Job, QuestionGrade, held
from autograder.judge.interruptions import Cell, dependencies, global_names
from autograder.sandbox.notebook_runner import grade_id_of

READ = "The submission's own code uses {}, which is meant only for the tests."
WITHHELD = "This cell's output is not shown, because it may contain data from the assignment's hidden files."
# Importing a module that a test has already imported opens no file, so imports are also looked for in the code.
HIDDEN_IMPORT = re.compile(
    rf"(?:^|[:;])[ \t]*(?:lazy )?(?:from|import) +{FOLDER}\b"
    rf"""|(?:import_module\(|__import__\(|modules\[)["']{FOLDER}\b""",
    re.MULTILINE,
)
OTHER_IMPORT = re.compile(rf"^(?:from|import) +(?!{FOLDER}\b).*", re.MULTILINE)
ALL_NAMES = frozenset({"globals", "locals", "vars", "eval", "exec", "get_ipython", "whos", "__main__"})


class _Read(NamedTuple):
    """A hidden file was opened. Cells are named by their execution counts, and modules by their paths."""

    path: str
    cell: int
    stack: tuple[tuple[int | str, list[str]], ...]  # see `autograder.inside.hidden_reads.Stack`


class _Report(msgspec.Struct):
    reads: list[_Read]


@dataclass(frozen=True)
class Exposure:
    """What a run of a notebook did with the hidden files. Cells are numbered from 1.

    Attributes:
        cells: The cells whose outputs may contain hidden data.
        reason: Why the submission is held, if the student's code used a hidden file of its own accord.
        unaffected: The IDs of the cells that had run by then.
    """

    cells: frozenset[int] = frozenset()
    reason: str = ""
    unaffected: frozenset[str] = frozenset()

    def reaches(self, notebook: NotebookNode, grade_id: str) -> bool:
        """Return whether the outputs of the cell with an nbgrader ID may contain hidden data."""
        return any(grade_id_of(notebook.cells[number - 1]) == grade_id for number in self.cells)

    def hold(self, grades: Iterable[QuestionGrade]) -> tuple[QuestionGrade, ...]:
        """Hold the grades that hidden data may have affected. Their reports are dropped, because they may quote it."""
        return tuple(
            held(replace(grade, text=WITHHELD, html=f"<p>{WITHHELD}</p>", explanations=(), notes=()), self.reason)
            if self.reason and grade.grade_id not in self.unaffected
            else grade
            for grade in grades
        )

    def withhold(self, notebook: NotebookNode) -> None:
        """Replace the outputs that may contain hidden data with a notice, in place."""
        for number in self.cells:
            if (cell := notebook.cells[number - 1]).get("outputs"):
                cell.outputs = [v4.new_output("stream", text=f"{WITHHELD}\n")]


def find_exposure(job: Job, notebook: NotebookNode) -> Exposure:
    """Remove the kernel's reports from an executed notebook, and return what they show."""
    reports = _take_reports(notebook)
    hidden = {path for path in job.given_files if path.startswith(f"{FOLDER}/")}
    if not hidden:
        return Exposure()
    authors = _Authors(job, notebook, hidden)
    reads = [read for read in max(reports.values(), key=len, default=[]) if read.path in hidden]
    misuses = [*authors.imports(), *((authors.number(read.cell), read.path) for read in reads if authors.chose(read))]
    if misuses:
        first, path = min(misuses)
        unaffected = frozenset(grade_id_of(cell) for cell in notebook.cells[: max(first - 1, 0)])
        # Even an earlier cell's output is withheld, because a later cell can update a display.
        return Exposure(frozenset(authors.code), READ.format(path), unaffected)
    unreported = authors.code.keys() - reports.keys()  # The cell crashed the kernel, or its output was truncated.
    return Exposure(frozenset({*unreported, *_reached(authors.code, {authors.number(read.cell) for read in reads})}))


def withhold_after_any_read(notebook: NotebookNode) -> None:
    """Remove the kernel's reports from a notebook that has no tests, and its outputs too if it opened a hidden file."""
    if any(_take_reports(notebook).values()):
        Exposure(frozenset(range(1, len(notebook.cells) + 1))).withhold(notebook)


class _Authors:
    """The author of each part of the code that ran."""

    def __init__(self, job: Job, notebook: NotebookNode, hidden: set[str]) -> None:
        tests = {test.grade_id: test.source for test in job.tests}
        provided = {tuple(code.split()) for code in job.provided}
        cells = {number: cell for number, cell in enumerate(notebook.cells, 1) if cell.cell_type == "code"}
        self.hidden = hidden
        self.code = {number: tests.get(grade_id_of(cell), cell.source) for number, cell in cells.items()}
        self.numbers = {cell.get("execution_count"): number for number, cell in cells.items()}
        self.tests = {number for number, cell in cells.items() if grade_id_of(cell) in tests}
        self.written = {
            number: code
            for number, code in self.code.items()
            if number not in self.tests and tuple(code.split()) not in provided
        }
        self.modules = {
            path: content.decode(errors="replace")
            for path, content in job.files
            if path.endswith(".py") and path not in job.given_files
        }
        self.given_files = job.given_files

    def number(self, count: int) -> int:
        """Return the number of the cell with an execution count, or 0 if there is none."""
        return self.numbers.get(count, 0)

    def imports(self) -> Iterator[tuple[int, str]]:
        """Yield each cell in which the student imports a hidden module, or 0 for a module, with the folder."""
        if any(path.endswith(".py") for path in self.hidden):
            code = [*self.written.items(), *((0, text) for text in self.modules.values())]
            yield from ((number, f"{FOLDER}/") for number, text in code if HIDDEN_IMPORT.search(text))

    def chose(self, read: _Read) -> bool:
        """Return whether the student's code opened a file, other than at a path that a test passed to it."""
        if self.number(read.cell) in self.written:
            return True
        # The provided cells and modules act for whoever calls them.
        since_test = takewhile(lambda frame: not self._is_test(frame[0]), read.stack)
        arguments = [paths for owner, paths in since_test if self._is_students(owner)]
        if not arguments:
            return False
        is_given = any(PurePosixPath(read.path).is_relative_to(path) for path in arguments[-1])
        # An argument can also be a default, or an attribute that the student's code has set.
        return not is_given or any(read.path in code for code in (*self.written.values(), *self.modules.values()))

    def _is_test(self, owner: int | str) -> bool:
        return self.number(owner) in self.tests if isinstance(owner, int) else owner in self.hidden

    def _is_students(self, owner: int | str) -> bool:
        if isinstance(owner, int):
            return self.number(owner) in self.written
        is_written_by_cell = any(PurePosixPath(owner).name in code for code in self.written.values())  # by %%writefile
        return owner in self.modules or (is_written_by_cell and owner not in self.given_files)


def _reached(code: Mapping[int, str], opening: set[int]) -> Iterator[int]:
    """Yield the cells that opened a hidden file, and the later ones that its data can reach through a global name."""
    earlier: list[Cell] = []  # A function from one of these cells can use an exposed name when it is called.
    exposed: set[str] = set()
    for number, source in code.items():
        binds, uses = global_names(source)
        reachable = uses.union(*(cell.uses for cell in dependencies(sorted(uses), earlier)))
        if number in opening or (exposed and not reachable.isdisjoint(exposed | ALL_NAMES)):
            libraries = global_names("\n".join(OTHER_IMPORT.findall(source)))[0]
            exposed |= binds - libraries
            yield number
        else:
            earlier.append(Cell(number, binds, uses, ""))


def _take_reports(notebook: NotebookNode) -> dict[int, Sequence[_Read]]:
    """Remove the reports from a notebook's outputs, and return those that are valid, by the cell's number."""
    reports: dict[int, Sequence[_Read]] = {}
    for number, cell in enumerate(notebook.cells, 1):
        for output in [output for output in cell.get("outputs", []) if MIME in output.get("data", {})]:
            cell.outputs.remove(output)
            with suppress(msgspec.ValidationError):
                reports[number] = msgspec.convert(output.data[MIME], _Report).reads
    return reports
