"""Select the cells and the submitted modules that a grader needs to decide a check."""

import re
from collections.abc import Iterator, Sequence
from functools import lru_cache
from pathlib import Path

from nbformat import NotebookNode

from autograder.grading.assignments.edits import name_of
from autograder.judge.interruptions import DEFINITION, Cell, dependencies, global_names
from autograder.notebooks.cell_labels import NAMED_CELL

NAMED_MODULE = re.compile(r"(?<=There is code for this task in ).+\.py(?=, which the )")
NAMED_DEFINITION = re.compile(r"The notebook defines (\w+), but")
IMPORT = re.compile(r"^[ \t]*(?:from|import|%run)[ \t]+([^#\n]*)", re.MULTILINE)

_global_names = lru_cache(256)(global_names)  # Many cells are the same in all submissions.


def named_cells(cells: Sequence[NotebookNode], reason: str) -> set[int]:
    """Return the numbers of the cells that a reason refers to, by their number or by what they define."""
    numbers = set(map(int, NAMED_CELL.findall(reason)))
    names = set(NAMED_DEFINITION.findall(reason))
    return {
        number
        for number, cell in enumerate(cells, 1)
        if number in numbers or (names and names & {*_global_names(cell.source)[0], *DEFINITION.findall(cell.source)})
    }


def needed_cells(cells: Sequence[NotebookNode], task: str, check: str, named: set[int]) -> list[int]:
    """Return the numbers of the task and the named cells, followed by those of related code and of the check."""
    numbers = {name_of(cell): number for number, cell in enumerate(cells, 1) if name_of(cell)}
    main = sorted(named | ({numbers[task]} if task in numbers else set()))
    last = [numbers[check]] if check in numbers else []
    code = [
        Cell(number, *_global_names(cell.source), problem="")
        for number, cell in enumerate(cells, 1)
        if cell.cell_type == "code"
    ]
    used = [name for cell in code if cell.number in main + last for name in cell.uses]
    end = max(main + last, default=0)
    # Below the check, only a further version of the solution matters.
    candidates = [
        cell
        for cell in code
        if cell.number <= end or not set(used).isdisjoint(DEFINITION.findall(cells[cell.number - 1].source))
    ]
    related = {cell.number for cell in dependencies(used, candidates)}
    related |= {cell.number for cell in candidates if "import *" in cells[cell.number - 1].source}
    return list(dict.fromkeys([*main, *sorted(related.difference(last)), *last]))


def needed_modules(folder: Path, lab_folder: Path, code: str, reason: str) -> Iterator[tuple[str, str]]:
    """Yield the path and the text of each of a student's own modules that the reason names or the code imports."""
    paths = (file.relative_to(folder) for file in sorted(folder.rglob("*.py")) if not file.is_symlink())
    unseen = [path for path in paths if not (lab_folder / path).exists()]
    named, pending = NAMED_MODULE.findall(reason), [code]
    while pending:
        imported = set(re.findall(r"\w+", " ".join(IMPORT.findall(pending.pop()))))
        for path in list(unseen):
            if path.as_posix() in named or imported & {path.stem, path.parent.name}:
                unseen.remove(path)
                pending.append(_read_module(folder / path))
                yield path.as_posix(), pending[-1]


def _read_module(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8-sig", errors="replace")
    except OSError as error:
        return f"# This file cannot be read ({error.strerror})."
