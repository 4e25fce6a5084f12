"""Reconstruct the code that a check has seen, if JupyterLab ran it without a plan.

Only the kernel knows this code: a page may have been reloaded, and another tab may show other code in the same cells.
"""

import ast
from collections.abc import Iterator, Sequence
from typing import Any

from ds101.checking.cell_definitions import definitions_in
from ds101.checking.loading.released_cells import is_unedited
from ds101.checking.old_code import CellRun
from ds101.workbench.cells import DEFINITIONS


def as_executed(cells: list[dict[str, Any]], check: int, runs: Sequence[CellRun]) -> list[dict[str, Any]]:
    """Return the cells up to a check with the code that the kernel had for them, followed by the remaining cells.

    Args:
        cells: The cells on the screen, as a notebook's file has them.
        check: The index of the check.
        runs: What the kernel has run, in order, ending with the check.
    """
    above = cells[:check]
    *runs, own_run = runs
    strays = {
        number: definitions_in(run.source)
        for number, run in enumerate(runs)
        if not any(_is_run_of(cell, run) for cell in above)
    }
    executed = []
    for cell in above:
        number, source = _last_run(cell, runs)
        later = {name: node for other in strays if other > number for name, node in strays[other].items()}
        executed.append(cell | {"source": "\n".join([source, *_replacements(source, later)])})
    return [*executed, cells[check] | {"source": own_run.source}, *cells[check + 1 :]]


def _is_run_of(cell: dict[str, Any], run: CellRun) -> bool:
    return bool(run.cell_id == cell["id"] if run.cell_id else run.source.strip() == cell["source"].strip())


def _last_run(cell: dict[str, Any], runs: Sequence[CellRun]) -> tuple[int, str]:
    """Return the number and the code of a cell's last run. An edit that the kernel may lack counts as no code."""
    for number, run in reversed(list(enumerate(runs))):
        # A run without an ID is from before the library was imported, so only the outputs show whether it failed.
        if _is_run_of(cell, run) and run.has_succeeded and (run.cell_id or not cell["outputs"]):
            return number, run.source
    return -1, cell["source"] if cell["cell_type"] != "code" or is_unedited(cell) else ""


def _replacements(source: str, later: dict[str, ast.stmt | None]) -> Iterator[str]:
    """Yield each class or function with which another cell has since replaced one of a cell's own."""
    for name, own in definitions_in(source).items():
        other = later.get(name)
        if isinstance(own, DEFINITIONS) and other and ast.dump(other) != ast.dump(own):
            yield ast.unparse(other)
