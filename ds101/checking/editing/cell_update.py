"""Put the sections of a student's Python file into the cells of the lab's notebook."""

import ast
import re
from collections.abc import Iterable, Iterator
from copy import deepcopy
from difflib import SequenceMatcher
from itertools import takewhile
from pathlib import Path
from typing import Any
from uuid import uuid4

from ds101.checking.editing.file_format import Section, marker, statements_in
from ds101.errors import Mistake

Cell = dict[str, Any]

FROM_FILE = "ds101_from_file"  # A cell with this metadata belongs to the file, whatever it contains.
PANEL = re.compile(r"(from ds101\.labs import operate\s+)?operate\(.*\)")
PICTURE = re.compile(r"from ds101[\w.]* import (\w+)\n+\1\(\)")
EXTRA_CHECK = re.compile(r"(seed, size = .*\s+)?check\(.*(\n[ )].*)*")
HEADING = re.compile(r"^## ", re.MULTILINE)


def end_of_warm_up(cells: list[Cell]) -> int:
    """Return the index of the heading that follows the lab's warm-up, or 0 if the lab has no warm-up."""
    has_begun = False
    for index, cell in enumerate(takewhile(lambda cell: not _name(cell), cells)):
        if cell["cell_type"] == "code":
            has_begun |= "check_warm_up" in _source(cell)
        elif has_begun and HEADING.search(_source(cell)):
            return index
    return 0


def sections_of(cells: list[Cell]) -> dict[int, Section]:
    """Return the code that belongs in the file, by cell index. Checks, pictures and later experiments do not."""
    code = {index: cell for index, cell in enumerate(cells) if cell["cell_type"] == "code"}
    ends = [index for index, cell in code.items() if _role(cell).get("solution") or _role(cell).get("grade")]
    last = max(ends, default=-1)
    return {
        index: Section(_name(cell), _source(cell))
        for index, cell in code.items()
        if cell.get("metadata", {}).get(FROM_FILE) or (index <= last and _can_define(cell))
    }


def updated_cells(cells: list[Cell], sections: list[Section], file: Path) -> list[tuple[Cell, Section | None]]:
    """Return a copy of the cells with the file's code, each with the section that it now contains, if any.

    Raises:
        Mistake: If the named sections do not match the notebook's cells.
    """
    old = sections_of(cells)
    _check_markers(list(old.values()), sections, file)
    others = (cell for index, cell in enumerate(cells) if index not in old and cell["cell_type"] == "code")
    needed = {name for cell in others for name in _names_read(_source(cell))}
    # Each cell is replaced by a list, which is empty if the student has deleted its section.
    slots: list[list[tuple[Cell, Section | None]]] = [[(deepcopy(cell), None)] for cell in cells]
    for index in old:
        slots[index] = []
    position = min(old)
    for matched, section in _pairs(old, sections):
        position = position if matched is None else matched
        cell = _new_cell(cells) if matched is None else deepcopy(cells[matched])
        if _role(cell).get("locked") and not _role(cell).get("solution"):
            # Grading restores a read-only cell, so the student's version follows it in a cell of its own.
            slots[position].append((cell, None))
            if _source(cell).strip() == section.code:
                continue
            cell = _new_cell(cells)
        _set_source(cell, section.code)
        slots[position].append((cell, section))
    updated = [entry for slot in slots for entry in slot]
    _restore_imports(updated, list(old.values()), needed)
    _clear_old_outputs([cell for cell, _ in updated], cells)
    return updated


def late_definitions(sections: list[Section], file: Path) -> Iterator[str]:
    """Yield a note about each name that a task uses, but that the notebook defines only after the task's check."""
    defined: set[str] = set()
    missing: dict[str, str] = {}
    for index, section in enumerate(sections):
        for name, line in _names_defined(section.code).items():
            if task := missing.pop(name, ""):
                yield (
                    f"{file}:{section.offset + line}: `{name}` is defined after the check of a task that uses it. "
                    f"Move it above the line `{marker(task)}`."
                )
            defined.add(name)
        if section.name:
            helpers = takewhile(lambda later: not later.name, sections[index + 1 :])
            available = defined.union(*(_names_defined(helper.code) for helper in helpers))
            missing = dict.fromkeys(_names_read(section.code) - available, section.name) | missing


def _check_markers(old: list[Section], new: list[Section], file: Path) -> None:
    expected = {section.name: section.code for section in old if section.name}
    if not expected:
        raise Mistake(f"The notebook has no task cells for the code in {file}. Restore the lab's notebook.")
    names = [section.name for section in new if section.name]
    for name in expected:
        if name not in names:
            raise Mistake(f"{file} lacks the line `{marker(name)}`. Put it back above that task's code.")
    if names != list(expected):
        markers = ", ".join(f"`{marker(name)}`" for name in expected)
        raise Mistake(f"{file} must have exactly these named markers, once each and in this order: {markers}.")
    for section in new:
        if section.name and not section.code and expected[section.name].strip():
            raise Mistake(f"{file} has no code below the line `{marker(section.name)}`. Put that task's code there.")


def _pairs(old: dict[int, Section], new: list[Section]) -> Iterator[tuple[int | None, Section]]:
    """Yield each section with the index of the cell that it replaces, or with None if it needs a new cell."""
    named = {section.name: index for index, section in old.items() if section.name}
    position = -1
    for number, section in enumerate(new):
        index = named.get(section.name)
        if index is None:
            following = (other for other in old if other > position)
            candidates = takewhile(lambda other: not old[other].name, following)
            index = max(candidates, key=lambda other: _similarity(old[other], section), default=None)
            rivals = takewhile(lambda later: not later.name, new[number:])
            if index is not None and _most_similar(old[index], rivals) is not section:
                index = None
        position = position if index is None else index
        yield index, section


def _most_similar(section: Section, others: Iterator[Section]) -> Section:
    return max(others, key=lambda other: _similarity(section, other))


def _similarity(first: Section, second: Section) -> float:
    return SequenceMatcher(None, first.code.split(), second.code.split()).quick_ratio()


def _restore_imports(updated: list[tuple[Cell, Section | None]], old: list[Section], needed: set[str]) -> None:
    """Keep the imports that only the notebook's checks and experiments use, which an editor removes as unused."""
    own = [cell for cell, section in updated if section]
    lost = needed.difference(*(_names_defined(_source(cell)) for cell, _ in updated if _can_provide(cell, own)))
    lines = set()
    for statement in (statement for section in old for statement in statements_in(section.code)):
        if isinstance(statement, ast.Import | ast.ImportFrom):
            statement.names = [alias for alias in statement.names if _bound_name(alias) in lost]
            if statement.names:
                lines.add(ast.unparse(statement))
    if lines:
        _set_source(own[0], "\n".join([_source(own[0]), "", *sorted(lines)]))


def _can_provide(cell: Cell, own: list[Cell]) -> bool:
    return cell in own or (cell["cell_type"] == "code" and bool(_name(cell)))


def _clear_old_outputs(new: list[Cell], old: list[Cell]) -> None:
    """Clear the outputs from the first change on, because they show the results and points of other code."""
    unchanged = takewhile(lambda pair: _source(pair[0]) == _source(pair[1]), zip(new, old, strict=False))
    for cell in new[len(list(unchanged)) :]:
        if cell["cell_type"] == "code":
            cell.update(outputs=[], execution_count=None)


def _can_define(cell: Cell) -> bool:
    source = _source(cell).strip()
    if _name(cell):
        return bool(_role(cell).get("solution") or not _role(cell).get("grade"))
    return bool(source) and not any(pattern.fullmatch(source) for pattern in (PANEL, PICTURE, EXTRA_CHECK))


def _new_cell(cells: list[Cell]) -> Cell:
    cell: Cell = {"cell_type": "code", "execution_count": None, "metadata": {}, "outputs": [], "source": []}
    if "id" in cells[0]:  # Notebook formats before 4.5 forbid IDs.
        cell["id"] = uuid4().hex[:12]
    return cell


def _set_source(cell: Cell, code: str) -> None:
    if _source(cell).rstrip() != code:
        cell["source"] = code.splitlines(keepends=True)
        if not _name(cell):
            cell.setdefault("metadata", {})[FROM_FILE] = True


def _names_read(code: str) -> set[str]:
    """Return the names that some code reads and never assigns."""
    nodes = [node for statement in statements_in(code) for node in ast.walk(statement)]
    names = [node for node in nodes if isinstance(node, ast.Name)]
    assigned = {name.id for name in names if isinstance(name.ctx, ast.Store)}
    parameters = {node.arg for node in nodes if isinstance(node, ast.arg)}
    imported = {_bound_name(node) for node in nodes if isinstance(node, ast.alias)}
    return {name.id for name in names} - assigned - parameters - imported


def _names_defined(code: str) -> dict[str, int]:
    """Return the line of each top-level definition, by its name."""
    return dict(_bindings(statements_in(code)))


def _bindings(nodes: Iterable[ast.AST]) -> Iterator[tuple[str, int]]:
    for node in nodes:
        match node:
            case ast.FunctionDef(name) | ast.AsyncFunctionDef(name) | ast.ClassDef(name) | ast.Name(name, ast.Store()):
                yield name, node.lineno
            case ast.alias():
                yield _bound_name(node), node.lineno
            case _ if not isinstance(node, ast.Lambda | ast.comprehension):  # Their variables are local.
                yield from _bindings(ast.iter_child_nodes(node))


def _bound_name(alias: ast.alias) -> str:
    return alias.asname or alias.name.partition(".")[0]


def _role(cell: Cell) -> dict[str, Any]:
    return dict(cell.get("metadata", {}).get("nbgrader", {}))


def _name(cell: Cell) -> str:
    return str(_role(cell).get("grade_id", ""))


def _source(cell: Cell) -> str:
    return "".join(cell["source"]).replace("\r\n", "\n")
