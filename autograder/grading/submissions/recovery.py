"""Find code that is not in the cell meant for it.

Students copy cells into a new notebook, which loses nbgrader's metadata, or they solve a task in a scratch cell. Such
code is assigned to its task. Code that the checks cannot have run is a reason for manual review.
"""

import builtins
import re
from collections.abc import Callable, Collection, Iterator, Mapping

from nbformat import NotebookNode

from autograder.grading.assignments.edits import collapse_whitespace, compare, is_written, name_of
from autograder.jobs import CellTest, Question
from autograder.judge.interruptions import global_names
from ds101.checking.editing.file_format import LINK, split_sections

DEFINED = re.compile(r"^(?:async\s+)?(?:def|class)\s+(\w+)", re.MULTILINE)
CHECKED = re.compile(r"\bcheck\(([^()]*?),\s*seed\b")
CODE = re.compile(r"^[ \t]*(?:return\b|(?:def|class)\s+\w+[(:])", re.MULTILINE)


def recover_code(notebook: NotebookNode, released: NotebookNode) -> list[str]:
    """Give code cells their nbgrader IDs back, and return the IDs of the tasks that were found in other cells."""
    code = [original for original in released.cells if name_of(original) and original.cell_type == "code"]
    recovered = [original for original in code if _find_code(notebook, original)]
    _move_checks_after_tasks(notebook, code)
    return [name_of(original) for original in recovered if not original.metadata.nbgrader.get("locked")]


def unchecked_code(
    notebook: NotebookNode, released: NotebookNode, questions: Collection[Question], files: Mapping[str, bytes]
) -> Iterator[tuple[str, str]]:
    """Yield each check that may not see the student's solution, with the reason.

    Args:
        notebook: The prepared notebook, in which every check cell is present.
        released: The lab as students receive it.
        questions: The lab's checks.
        files: The student's other files.
    """
    edits = [compare(cell, released) for cell in notebook.cells]
    modules = {path: content.decode(errors="replace") for path, content in files.items() if path.endswith(".py")}
    uncopied = {path: _uncopied_code(text, notebook) for path, text in modules.items()}
    for question in questions:
        check = _index(notebook, _cells_named(notebook, question.grade_id)[-1])
        definition = re.compile(rf"^[ \t]*(?:def|class)\s+({'|'.join(question.parts)})\b", re.MULTILINE)
        places = [
            f"cell {index + 1}"
            for index, edit in enumerate(edits)
            if (index > check or edit.cell.cell_type != "code") and definition.search(edit.added)
        ]
        previous = max((index for index in range(check) if name_of(edits[index].cell)), default=check)
        if not edits[previous].added:  # the task is untouched, so any code next to it may be the solution
            start = max((index for index in range(previous) if edits[index].from_lab), default=0)
            places += [f"cell {index + 1}" for index in range(start, check) if CODE.search(edits[index].added)]
            places += [path for path, text in modules.items() if definition.search(text)]
        places += [path for path, code in uncopied.items() if definition.search(code)]
        if places:
            yield question.grade_id, f"There is code for this task in {places[0]}, which the check did not test."


def _uncopied_code(module: str, notebook: NotebookNode) -> str:
    """Return the tasks' code that the notebook lacks, if the module is a file from `ds101 check --watch`."""
    text = "\n".join(module.removeprefix("\ufeff").splitlines())
    if not LINK.search(text):
        return ""
    cells = {name_of(cell): cell.source for cell in notebook.cells}
    # A main block is copied as a comment, and the cell may also end with imports that the notebook needs.
    tasks = {name: code.partition("\nif __name__")[0] for name, code, _ in split_sections(text) if name}
    return "\n".join(code for name, code in tasks.items() if code not in cells.get(name, ""))


def untested_code(
    notebook: NotebookNode, released: NotebookNode, tests: Collection[CellTest], files: Mapping[str, bytes]
) -> Iterator[tuple[str, str]]:
    """Yield each ordinary test that may not see the student's solution, with the reason, like `unchecked_code`."""
    if not tests:
        return
    edits = [compare(cell, released) for cell in notebook.cells]
    tasks = {name_of(cell) for cell in released.cells if cell.metadata.get("nbgrader", {}).get("solution")}
    code = [cell for cell in released.cells if cell.cell_type == "code"]
    given = [*(test.source for test in tests), *(cell.source for cell in code if name_of(cell) not in tasks)]
    not_asked = set(vars(builtins)).union(*(global_names(source)[0] for source in given))
    modules = {path: content.decode(errors="replace") for path, content in files.items() if path.endswith(".py")}
    for test in tests:
        position = _index(notebook, _cells_named(notebook, test.grade_id)[-1])
        own = [index for index in range(position) if name_of(edits[index].cell) in tasks]
        own = [index for index in own if edits[index].cell.cell_type == "code"][-1:]
        # A test may reach the task above it only through a function that the assignment provides.
        skeletons = (cell.source for cell in code for index in own if name_of(cell) == name_of(edits[index].cell))
        asked = (global_names(test.source)[1] - not_asked).union(*map(DEFINED.findall, skeletons))
        names = "|".join(sorted(asked)) or "(?!)"
        definition = re.compile(rf"^[ \t]*(?:def|class)\s+(?:{names})\b", re.MULTILINE)
        assignment = re.compile(rf"^(?:{names}) *=(?!=)", re.MULTILINE)
        places = [
            f"cell {index + 1}"
            for index, edit in enumerate(edits)
            if index > position or edit.cell.cell_type != "code"
            if definition.search(edit.added) or (assignment.search(edit.added) and name_of(edit.cell) not in tasks)
        ]
        if own and not edits[own[0]].added:  # the task is untouched, so any code next to it may be the solution
            start = max((index for index in range(own[0]) if edits[index].from_lab), default=0)
            nearby = (index for index in range(start, position) if name_of(edits[index].cell) not in tasks)
            places += [f"cell {index + 1}" for index in nearby if CODE.search(edits[index].added)]
            places += [path for path, text in modules.items() if definition.search(text)]
        if places:
            yield test.grade_id, f"There is code for this task in {places[0]}, which the test did not run."


def attempted_checks(notebook: NotebookNode, released: NotebookNode) -> Iterator[str]:
    """Yield each check whose task, which is the answer cells just before it, has code that the student wrote."""
    attempts: list[bool] = []
    has_code = False
    for original in released.cells:
        settings = original.metadata.get("nbgrader", {})
        if settings.get("solution") and original.cell_type == "code":
            cells = _cells_named(notebook, name_of(original))
            attempts.append(any(_has_new_code(cell, original) for cell in cells))
        elif settings.get("grade") and not settings.get("solution"):
            has_code = any(attempts) if attempts else has_code  # A task may have several checks.
            attempts = []
            if has_code:
                yield name_of(original)


def remove(notebook: NotebookNode, cells: Collection[NotebookNode]) -> None:
    """Remove cells by identity, because other cells may be equal to them."""
    removed = set(map(id, cells))
    notebook.cells[:] = [cell for cell in notebook.cells if id(cell) not in removed]


def _has_new_code(cell: NotebookNode, original: NotebookNode) -> bool:
    return is_written(cell, original) and bool(_code_lines(cell) - _code_lines(original))


def _code_lines(cell: NotebookNode) -> set[str]:
    return {line.partition("#")[0].strip() for line in cell.source.splitlines()} - {""}


def _find_code(notebook: NotebookNode, original: NotebookNode) -> bool:
    """Find a task by what it defines, or a check by its arguments, unless the cell with its ID is usable."""
    name, named = name_of(original), _cells_named(notebook, name_of(original))
    locked = original.metadata.nbgrader.get("locked")
    if named and (locked or any(is_written(cell, original) for cell in named)):
        return False
    names: Callable[[str], list[str]] = CHECKED.findall if locked else DEFINED.findall
    wanted = set(map(collapse_whitespace, names(original.source)))
    candidates = [
        cell
        for cell in notebook.cells
        if cell.cell_type == "code" and not name_of(cell)
        if is_written(cell, original) or locked or not named
        if wanted & set(map(collapse_whitespace, names(cell.source)))
        if not (locked and DEFINED.search(cell.source))  # restoring it as a check would erase the definitions
    ]
    if not candidates:
        return False
    remove(notebook, named)
    candidates[-1].metadata["nbgrader"] = NotebookNode(grade_id=name)
    return True


def _move_checks_after_tasks(notebook: NotebookNode, code: list[NotebookNode]) -> None:
    """Move each check after its own task and all earlier tasks."""
    last_task: NotebookNode | None = None
    for original in code:
        for cell in _cells_named(notebook, name_of(original))[-1:]:
            position, after = _index(notebook, cell), _index(notebook, last_task)
            if position > after and not original.metadata.nbgrader.get("locked"):
                last_task = cell
            elif position < after and original.metadata.nbgrader.get("locked"):
                del notebook.cells[position]
                notebook.cells.insert(after, cell)


def _index(notebook: NotebookNode, wanted: NotebookNode | None) -> int:
    return next((index for index, cell in enumerate(notebook.cells) if cell is wanted), -1)


def _cells_named(notebook: NotebookNode, name: str) -> list[NotebookNode]:
    return [cell for cell in notebook.cells if name_of(cell) == name]
