"""Choose the statements that a check needs, without running any of them.

>>> sources = ["LIMIT = 3", "text = input()", "def encode(text): return text[:LIMIT]", "check('lab01', encode)"]
>>> cells = [{"source": source, "cell_type": "code", "metadata": {}} for source in sources]
>>> Selection(cells, check=3).steps
{0: None, 2: None}
"""

import ast
import builtins
from collections.abc import Collection, Iterator
from enum import Enum
from typing import Any, NamedTuple

from ds101.checking.loading.released_cells import LIBRARY_CALL
from ds101.checking.loading.statement_names import FUNCTIONS, REFLECTION, WORD, Statement
from ds101.workbench.cells import DEFINITIONS, Cell, in_grading_order, may_import


class Problem(Enum):
    """The ways in which a cell can be in the way of a check, with the most serious first."""

    ANSWER_BELOW = "Your answer is below its check. Move the cell that defines `{}` above the check."
    FROM_EXPERIMENT = (
        "Your code uses `{}`, whose value depends on an experiment that the check does not run. "
        "Give your code its own variable, or move the experiment below the check."
    )
    AFTER_ERROR = (
        "`{}` is defined after a line that fails, so grading would not reach that definition. "
        "Move it to a cell of its own, or fix that cell and run it."
    )
    AFTER_EXPERIMENT = (
        "`{}` is defined after an experiment, so grading sees it only if the experiment succeeds. "
        "Move it to a cell of its own."
    )
    # With the remaining problems, the check agrees with grading. They must not hide a warning that it may not.
    REPLACED = (
        "A later cell replaces `{}`, so this check and grading use the later version. "
        "Delete the definition that you do not want."
    )
    REPLACED_IN_CHAPTER = (
        "A later cell replaces `{}`, so this check uses the later version. Delete the definition that you do not want."
    )
    BELOW = "`{}` is defined only below the check, where grading does not see it. Move it above your answer."

    @property
    def prevents_check(self) -> bool:
        """Whether a check could not show the points that grading would give."""
        return self in (Problem.ANSWER_BELOW, Problem.FROM_EXPERIMENT, Problem.AFTER_ERROR)


class Note(NamedTuple):
    """A problem with a name, and the index of the cell that causes it."""

    problem: Problem
    cell: int
    name: str


class Selection:
    """The statements that a check needs. A *position* is the number of a statement in the whole notebook.

    Args:
        cells: The cells, as a notebook's file has them.
        check: The index of the check, which must be a code cell.
        answers: The indexes of the task's answers.
        origin: The index of the cell that has the cursor.
    """

    def __init__(
        self, cells: list[dict[str, Any]], check: int, answers: Collection[int] = (), origin: int | None = None
    ) -> None:
        ordered = in_grading_order(cells, check, answers)
        place = [cell.index for cell in ordered].index(check)
        self._above = ordered[:place]
        self._check = ordered[place]
        self._below = ordered[place + 1 :]
        self._origin = origin
        self._statements = [statement for cell in ordered[: place + 1] for statement in cell.statements]
        self._cell_at = [cell for cell in ordered[: place + 1] for _ in cell.statements]
        self._end = len(self._statements)
        self._whole_cells: set[Cell] = set()
        self._single_statements: dict[int, str] = {}  # Each position comes with a name for which it is needed.
        self._notes: list[Note] = []
        self._needs: list[tuple[str, int]] = []  # Each name comes with the position at which it is read.
        for cell in (self._check, *self._unconditional()):
            self._select_cell(cell)
        resolved = set()
        while self._needs:
            if (need := self._needs.pop()) not in resolved:
                resolved.add(need)
                self._resolve(*need)
        for position, name in self._single_statements.items():
            self._note_skipped_code(position, name)

    @property
    def steps(self) -> dict[int, list[ast.stmt] | None]:
        """The statements to run before the check, by the index of their cell. None stands for the whole cell.

        A needed cell with a syntax error is included, so that running it shows the error.
        """
        steps: dict[int, list[ast.stmt] | None] = {}
        for cell in self._above:
            if cell in self._whole_cells:
                steps[cell.index] = None
            elif positions := sorted(self._single_statements.keys() & self._positions_in(cell)):
                steps[cell.index] = [node for position in positions if (node := self._statements[position].node)]
        return steps

    @property
    def note(self) -> Note | None:
        """The most serious problem, if there is any."""
        by_severity = list(Problem)
        return min(self._notes, key=lambda note: (by_severity.index(note.problem), note.cell, note.name), default=None)

    def _positions_in(self, cell: Cell) -> list[int]:
        return [position for position, owner in enumerate(self._cell_at) if owner is cell]

    def _unconditional(self) -> Iterator[Cell]:
        """Yield the answers that the student expects to run, and the imports that change how cells compile."""
        marked = [cell for cell in self._above if cell.index < self._check.index and (cell.is_answer or cell.is_graded)]
        for cell in self._above:
            is_last_marked = cell in marked[-1:]  # Earlier answers may belong to other checks.
            is_expected = cell.index == self._origin or (self._check.is_graded and is_last_marked)
            has_future = any("__future__.annotations" in statement.imports.values() for statement in cell.statements)
            if cell.may_run and (has_future or (cell.is_answer and is_expected)):
                yield cell

    def _may_run(self, cell: Cell) -> bool:
        """Return whether a cell may run as a whole. `chapters.py` overrides this to keep a cell's results."""
        return cell.may_run

    def _select_cell(self, cell: Cell) -> None:
        if cell not in self._whole_cells:
            self._whole_cells.add(cell)
            for position in self._positions_in(cell):
                self._needs += [(name, position) for name in self._statements[position].reads]

    def _select(self, position: int, name: str, reader: int) -> None:
        cell, statement = self._cell_at[position], self._statements[position]
        if self._may_run(cell) or cell is self._check:
            self._select_cell(cell)
        elif not statement.is_experiment:
            self._single_statements[position] = name
            self._needs += [(other, position) for other in statement.reads]
        else:
            is_given = cell.is_unedited and not cell.is_graded
            if is_given or (self._is_checked(name, reader) and name in statement.defines):
                self._select_cell(cell)  # An instructor's lab may ask about the result of its own experiment.
            else:
                self._notes.append(Note(Problem.FROM_EXPERIMENT, cell.index, name))

    def _resolve(self, name: str, reader: int) -> None:
        # A function finds its globals when it is called: during the check, or by a statement such as `TABLE = build()`.
        call_positions = [self._end]
        if reader < self._end and self._may_call_own_code(reader):
            call_positions.append(reader)
        providers = self._providers(name, reader)
        for position in providers:
            self._select(position, name, reader)
            names = self._statements[position].reads_later
            self._needs += [(other, call) for other in names for call in call_positions]
        if providers:
            self._note_replacement(name, providers[-1])
        elif name in REFLECTION:  # The code can compute the name of any definition.
            plain = (
                each for each in self._statements[:reader] if _is_plain(each) or isinstance(each.node, DEFINITIONS)
            )
            self._needs += [(other, reader) for statement in plain for other in statement.defines]
        elif not _is_built_in(name):
            self._note_definition_below(name, reader)

    def _is_checked(self, name: str, reader: int) -> bool:
        """Return whether the check's own cell reads a name, as opposed to a function that it calls."""
        return reader < self._end and self._cell_at[reader] is self._check and name in self._statements[reader].reads

    def _may_call_own_code(self, position: int) -> bool:
        statement = self._statements[position]
        # A definition runs only calls such as its decorators, and `@on` merely marks a handler.
        return not isinstance(statement.node, DEFINITIONS) or bool(statement.calls - {"on"})

    def _writers(self, name: str, reader: int) -> Iterator[int]:
        """Yield the earlier statements that define or change a name, with the latest first."""
        for position in reversed(range(reader)):
            if name in self._statements[position].defines or name in self._statements[position].changes:
                yield position

    def _providers(self, name: str, reader: int) -> list[int]:
        """Return the statements that give a name its value: the changes since its latest definition, and then that."""
        changes: list[int] = []
        for position in self._writers(name, reader):
            statement = self._statements[position]
            if name in statement.defines:
                return [*changes, self._best_import(name, position) if name in statement.imports else position]
            changes.append(position)
        return [*changes, *self._possible_providers(name, reader)]

    def _best_import(self, name: str, latest: int) -> int:
        """Choose among repetitions of one import, so that a scratch cell never runs just for its imports."""
        repetitions = [latest]
        for position in self._writers(name, latest):
            if self._statements[position].imports.get(name) != self._statements[latest].imports[name]:
                break
            repetitions.append(position)
        earliest_first = reversed(repetitions)  # `max` returns the first of several with the same rank.
        return max(earliest_first, key=lambda position: _rank_as_imports(self._cell_at[position]))

    def _possible_providers(self, name: str, reader: int) -> Iterator[int]:
        """Yield the statements that may define a name for which no ordinary definition was found."""
        if _is_built_in(name):
            return
        for position, statement in enumerate(self._statements[:reader]):
            cell = self._cell_at[position]
            # A syntax error hides what a cell defines, so any of its words may be the name. Running it shows the error.
            has_syntax_error = statement.node is None
            is_garbled = has_syntax_error and cell.may_run and (self._is_checked(name, reader) or cell.is_answer)
            words = WORD.findall(cell.source) if is_garbled else statement.may_define
            if name in words or any(may_import(file, name) for file in statement.files):
                yield position

    def _note_replacement(self, name: str, position: int) -> None:
        """Note a definition that replaces one in an answer or at the cursor, unless the student is editing it."""
        cell, statement = self._cell_at[position], self._statements[position]
        is_replacement = name in statement.defines - statement.reads  # `f = cache(f)` builds on the earlier definition.
        if cell.index == self._origin or cell.is_graded or not is_replacement:
            return
        for earlier in self._writers(name, position):
            replaced = self._cell_at[earlier]
            if replaced is cell or name in self._statements[earlier].imports:
                continue
            is_at_cursor = replaced.index == self._origin
            # The answers to different tasks often repeat a constant.
            if is_at_cursor or (replaced.is_answer and cell.grade_id in ("", replaced.grade_id)):
                self._notes.append(Note(Problem.REPLACED, cell.index, name))
            if is_at_cursor and replaced.may_run:
                self._select_cell(replaced)

    def _note_definition_below(self, name: str, reader: int) -> None:
        for cell in self._below:
            if cell.is_unedited and not cell.may_run:
                continue  # If a name matches a variable of the lab's own experiment, that is a coincidence.
            if any(name in statement.defines | statement.changes for statement in cell.statements):
                is_part = self._is_checked(name, reader) and name in cell.definitions
                self._notes.append(Note(Problem.ANSWER_BELOW if is_part else Problem.BELOW, cell.index, name))

    def _note_skipped_code(self, position: int, name: str) -> None:
        """Note the code that could end a cell during grading, before it reaches a needed statement."""
        cell = self._cell_at[position]
        if cell in self._whole_cells:
            return
        for earlier in range(self._cell_at.index(cell), position):
            statement = self._statements[earlier]
            if earlier in self._single_statements or _is_plain(statement):
                continue
            # A statement that reads an undefined name will fail, even if the student has not run it yet.
            has_names = all(_is_built_in(other) or self._providers(other, earlier) for other in statement.reads)
            if cell.has_failed or not has_names:
                self._notes.append(Note(Problem.AFTER_ERROR, cell.index, name))
            elif not (cell.is_unedited or isinstance(statement.node, DEFINITIONS)):
                self._notes.append(Note(Problem.AFTER_EXPERIMENT, cell.index, name))


def _is_built_in(name: str) -> bool:
    return hasattr(builtins, name) or name.startswith("__")


def _is_plain(statement: Statement) -> bool:
    """Return whether a statement is an import, or a definition that depends on nothing."""
    if isinstance(statement.node, ast.Assign | ast.AnnAssign):
        return not statement.reads
    if isinstance(statement.node, FUNCTIONS):
        return all(map(_is_built_in, statement.reads))
    return isinstance(statement.node, ast.Import | ast.ImportFrom | ast.Pass)


def _rank_as_imports(cell: Cell) -> tuple[bool, ...]:
    """Rank the cells that repeat an import, with the lab's own cell of imports highest and an experiment lowest."""
    return (
        cell.may_run,
        all(statement.imports for statement in cell.statements),
        any("check" in statement.imports for statement in cell.statements),
        not LIBRARY_CALL.fullmatch(cell.source),
    )
