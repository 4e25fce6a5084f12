"""A three-way merge that applies an instructor's correction to a notebook in which a student has worked.

The result has the cells of the corrected notebook, with the student's answers in them. Cells that the student added
stay after the cell that they followed. If both have changed a cell, both versions appear. Only the student's changes
to locked cells are dropped, because grading ignores those too.
"""

import ast
import hashlib
import json
import re
import warnings
from collections import defaultdict
from collections.abc import Callable, Iterator
from typing import Any

from ds101.checking.loading.released_cells import is_unedited

Notebook = dict[str, Any]
Cell = dict[str, Any]

CORRECTED_ANSWER_CELL = (
    "**Correction:** your instructor has changed the initial content of the next cell. "
    "Your work was kept, so compare it with the new version:\n\n````\n{}\n````"
)
CORRECTED_CELL = "**Correction:** the next cell is your edited version of a cell that your instructor has changed."
FIRST_MINOR_WITH_IDS = 5


def parse_notebook(content: bytes) -> Notebook | None:
    """Return a notebook whose cells have their text as one string, or None if the file is not a notebook."""
    try:
        notebook: Notebook = json.loads(content)
        notebook["metadata"] = dict(notebook.get("metadata") or {})
        for cell in notebook["cells"]:
            cell["cell_type"], cell["source"] = str(cell["cell_type"]), "".join(cell["source"])
            cell["metadata"] = dict(cell.get("metadata") or {})
            _name(cell)
    except ValueError, LookupError, TypeError, AttributeError, RecursionError:
        return None
    return notebook


def merge_notebook(original: Notebook, own: Notebook, corrected: Notebook) -> Notebook:
    """Return the corrected notebook with the student's work in it.

    Args:
        original: The notebook that the student fetched.
        own: The student's version of it.
        corrected: The instructor's new version of it.
    """
    old, new = original["cells"], corrected["cells"]
    origins = _matches(own["cells"], old)
    successors = _successors(old, new)
    merged = [[cell] for cell in new]
    added: dict[int, list[Cell]] = defaultdict(list)  # The student's other cells, by the new cell that they follow.
    position = -1
    for index, cell in enumerate(own["cells"]):
        if index not in origins:
            added[position].append(_as_plain_cell(cell))
        elif (origin := origins[index]) in successors:
            position = successors[origin]
            merged[position] = _merge_cell(old[origin], cell, new[position])
        elif cell["source"] != old[origin]["source"]:
            added[position].append(_as_plain_cell(cell))
    cells = [*added[-1], *(cell for index, group in enumerate(merged) for cell in (*group, *added[index]))]
    has_ids = corrected.get("nbformat_minor", 0) >= FIRST_MINOR_WITH_IDS
    return {**corrected, "cells": list(_with_valid_ids(cells, has_ids))}


def _merge_cell(old: Cell, own: Cell, new: Cell) -> list[Cell]:
    """Return the cells that take the place of one cell of the lab."""
    # A lab that was copied instead of fetched has no original, so only its checksum identifies an untouched stub.
    is_stub = _role(own).get("solution") and is_unedited(own)
    is_edited = own["source"] != old["source"] and not is_stub
    is_answer = _role(new).get("solution")
    is_locked = not is_answer and (_role(new).get("locked") or _role(new).get("grade"))
    # The student's cell has the outputs, and the new one has the current points and checksum.
    # The next correction looks for the new ID, which distinguishes the cell from a pasted copy.
    kept = {**own, "id": new.get("id"), "metadata": new["metadata"]}
    if own["source"] == new["source"]:
        return [kept if own["cell_type"] == new["cell_type"] == "code" else new]
    if is_locked or not is_edited:
        return [new]
    if new["source"] == old["source"] or _is_restyled(old, new):
        return [kept]
    if is_answer:
        return [_note(CORRECTED_ANSWER_CELL.format(new["source"])), kept]
    # The corrected cell comes last, so that its definitions are the ones in effect.
    # The student's version gives up the ID, so that the next correction replaces this one.
    return [_note(CORRECTED_CELL), _as_plain_cell({**own, "id": None}), new]


def _is_restyled(old: Cell, new: Cell) -> bool:
    """Return whether the new code differs only in its layout, and in annotations that its functions have gained."""
    if not old["cell_type"] == new["cell_type"] == "code":
        return False
    try:
        old_code, old_annotations = _code_and_annotations(old["source"])
        new_code, new_annotations = _code_and_annotations(new["source"])
    except SyntaxError, ValueError, RecursionError:
        return False
    if old_code != new_code or _comment_words(old["source"]) != _comment_words(new["source"]):
        return False
    return all(before in ("", after) for before, after in zip(old_annotations, new_annotations, strict=True))


def _code_and_annotations(source: str) -> tuple[str, list[str]]:
    """Return code in a form that ignores its layout, and separately the annotation of each parameter and result."""
    with warnings.catch_warnings(action="ignore"):  # The student sees any warning when the code runs.
        tree = ast.parse(source)
    annotations = []
    for node in ast.walk(tree):
        match node:
            case ast.arg():
                annotations.append(node.annotation)
                node.annotation = None
            case ast.FunctionDef() | ast.AsyncFunctionDef():
                annotations.append(node.returns)
                node.returns = None
            case ast.Expr(ast.Constant(str(docstring))):
                node.value = ast.Constant(" ".join(docstring.split()))
    return ast.dump(tree), [ast.dump(annotation) if annotation else "" for annotation in annotations]


def _comment_words(source: str) -> list[str]:
    return " ".join(re.findall(r"#(.*)", source)).split()


def _matches(cells: list[Cell], others: list[Cell]) -> dict[int, int]:
    """Pair the cells of two versions of a notebook by their nbgrader IDs, their Jupyter IDs or their text."""
    pairs: dict[int, int] = {}
    keys: tuple[Callable[[Cell], object], ...] = (
        lambda cell: _name(cell) and (_name(cell), cell.get("id")),  # A pasted copy has the name but another ID.
        _name,
        lambda cell: cell.get("id"),
        lambda cell: not _name(cell) and (cell["cell_type"], cell["source"]),
    )
    for key in keys:
        for index, cell in enumerate(cells):
            if index not in pairs and (wanted := key(cell)):
                unpaired = (other for other in range(len(others)) if other not in pairs.values())
                partner = next((other for other in unpaired if key(others[other]) == wanted), None)
                if partner is not None:
                    pairs[index] = partner
    return pairs


def _successors(old: list[Cell], new: list[Cell]) -> dict[int, int]:
    """Map each old cell to its new version, unless it was removed.

    The ID of a cell in a built-in lab changes with its text. Such a cell is paired with the first new cell of its kind
    in the same gap between the cells that are already paired.
    """
    pairs = _matches(old, new)
    previous = -1
    for index, cell in enumerate(old):
        if index not in pairs:
            for candidate in range(previous + 1, len(new)):
                if candidate in pairs.values():
                    break
                if _kind(new[candidate]) == _kind(cell):
                    pairs[index] = candidate
                    break
        previous = pairs.get(index, previous)
    return pairs


def _role(cell: Cell) -> dict[str, Any]:
    role: dict[str, Any] = cell["metadata"].get("nbgrader", {})
    return role


def _name(cell: Cell) -> str:
    return str(_role(cell).get("grade_id", ""))


def _kind(cell: Cell) -> tuple[str, bool, bool]:
    return cell["cell_type"], bool(_name(cell)), bool(_role(cell).get("solution"))


def _as_plain_cell(cell: Cell) -> Cell:
    """Return a cell that the student can edit and delete, and that nbgrader does not take for one of the lab's."""
    metadata = {
        key: value for key, value in cell["metadata"].items() if key not in ("nbgrader", "editable", "deletable")
    }
    return {**cell, "metadata": metadata}


def _note(text: str) -> Cell:
    # With an ID that is derived from its text, the grader does not take the note for the student's writing.
    return {"cell_type": "markdown", "id": _hash(f"markdown\n{text}"), "metadata": {}, "source": text}


def _with_valid_ids(cells: list[Cell], has_ids: bool) -> Iterator[Cell]:
    """Yield the cells with unique IDs, or with none in a format that forbids them."""
    used = set()
    for cell in cells:
        if not has_ids:
            yield {key: value for key, value in cell.items() if key != "id"}
            continue
        identifier = str(cell.get("id") or _hash(cell["source"]))
        while identifier in used:
            identifier = f"{identifier[:12]}-{_hash(identifier)}"
        used.add(identifier)
        yield {**cell, "id": identifier}


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:12]
