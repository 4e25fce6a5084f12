"""Recognize that the code behind a saved result has changed since its check.

The extension stores a fingerprint in the output that has a check's points or verdict, so they are replaced together.
"""

import ast
import hashlib
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from ds101.reports.results import POINTS_KEY
from ds101.result_metadata import check_order
from ds101.workbench.selection import Selection

# If the same code ever gets another fingerprint, rename this key here and in `workbench/src/results.ts`.
FINGERPRINT_KEY = "ds101_fingerprint"


def fingerprint(cells: list[dict[str, Any]], check: int) -> str:
    """Return a hash of the notebook's code that a check needs, apart from its comments and layout."""
    if not any("nbgrader" in cell.get("metadata", {}) for cell in cells):
        cells = cells[: check + 1]  # Only grading lets a later cell replace an answer, and analyzing them is slow.
    joined = [{"metadata": {}, **cell, "source": "".join(cell["source"]), "outputs": []} for cell in cells]
    try:
        code = ascii(list(_NeededCode(joined, check).outlines()))
    except RecursionError, ValueError:  # An enormous expression or number must not prevent a check.
        return ""
    return hashlib.sha256(code.encode()).hexdigest()[:16]


def has_changed(cells: list[dict[str, Any]], check: int) -> bool:
    """Return whether a check's saved result is known to be about other code. Older results have no fingerprint."""
    saved = (output.get("metadata", {}).get(FINGERPRINT_KEY) for output in cells[check].get("outputs", ()))
    return any(value != fingerprint(cells, check) for value in saved if value)


def points_on_page(cells: list[dict[str, Any]]) -> dict[str, dict[str, int]]:
    """Return the latest points in a page's `scores`, by lab and title. A result about other code counts as 0."""
    cells = [cell | {"outputs": cell.get("scores", [])} for cell in cells]
    points: dict[str, dict[str, int]] = {}
    for index in sorted(range(len(cells)), key=lambda index: check_order(cells[index])):
        with suppress(ValueError, LookupError, TypeError, AttributeError):  # Damaged metadata must not prevent a check.
            for output in cells[index]["outputs"]:
                is_current = not has_changed(cells, index)
                for lab, earned in output["metadata"][POINTS_KEY].items():
                    counted = {title: int(value) if is_current else 0 for title, value in earned.items()}
                    points.setdefault(lab, {}).update(counted)
    return points


class _NeededCode(Selection):
    """A task's answer and the single statements that it needs, because other tasks share the rest of their cells."""

    def __init__(self, cells: list[dict[str, Any]], check: int) -> None:
        self._imports: set[tuple[str, str]] = set()
        self._positions: set[int] = set()
        super().__init__(cells, check)

    def outlines(self) -> Iterator[object]:
        yield sorted(self._imports)
        for position, statement in enumerate(self._statements):
            if position in self._positions or self._cell_at[position] in self._whole_cells - {self._check}:
                yield _outline(statement.node)

    def _select(self, position: int, name: str, reader: int) -> None:
        statement = self._statements[position]
        if name in statement.imports:
            self._imports.add((name, statement.imports[name]))
        elif not statement.files:  # What a file provides depends on the process that asks.
            self._positions.add(position)
            self._needs += [(other, position) for other in statement.reads]


def _outline(node: object) -> object:
    """Describe a syntax tree without its empty fields, which make `ast.dump` differ between versions of Python."""
    if isinstance(node, list):
        return [_outline(child) for child in node]
    if isinstance(node, ast.AST):
        # Python 3.15 gives every import the field `is_lazy`, which the fingerprints in older notebooks do not cover.
        present = ((name, value) for name, value in ast.iter_fields(node) if name != "is_lazy")
        fields = [(name, _outline(value)) for name, value in present if value not in (None, [])]
        return type(node).__name__, fields
    return node
