"""Choose the statements that a chapter's cell or a lab's ordinary cell needs. Here, the kernel's names may count.

>>> sources = ["from ds101 import Simulation", "world = Simulation(Node)", "world.trace"]
>>> cells = [{"source": source, "cell_type": "code", "metadata": {}} for source in sources]
>>> ChapterSelection(cells, check=2).steps
{0: None, 1: None}
>>> ChapterSelection(cells, check=2, known={"world"}).steps
{}
"""

import ast
from collections.abc import Collection, Iterator
from typing import Any

from ds101.workbench.cells import DEFINITIONS, Cell
from ds101.workbench.selection import Note, Problem, Selection

SILENT = (ast.Import, ast.ImportFrom, ast.Assign, ast.AnnAssign, *DEFINITIONS)


class ChapterSelection(Selection):
    """The statements to run before a cell of a chapter. An experiment runs only if the kernel lacks one of its names.

    An exercise's check runs all other definitions again, so that it never judges old code. A cell without `answers` is
    an ordinary one, which gets only what is missing, in a lab too.

    Args:
        known: The names in the kernel. The other arguments are those of `Selection`.

    Attributes:
        kept: The names whose values come from the kernel.
    """

    def __init__(
        self,
        cells: list[dict[str, Any]],
        check: int,
        answers: Collection[int] = (),
        origin: int | None = None,
        known: Collection[str] = (),
    ) -> None:
        self.kept: set[str] = set()
        self._known = known
        self._is_exercise = bool(answers)
        super().__init__(cells, check, answers, origin)

    @property
    def note(self) -> Note | None:
        """A problem with the place of the answer. The other problems matter only for grading."""
        for note in self._notes if self._is_exercise else ():
            if note.problem is Problem.ANSWER_BELOW:
                return note
            if note.problem is Problem.REPLACED:
                return note._replace(problem=Problem.REPLACED_IN_CHAPTER)
        return None

    def _unconditional(self) -> Iterator[Cell]:
        """Yield an exercise's answers, even if an error hides the name of their class."""
        return (cell for cell in self._above if self._is_exercise and cell.is_answer and cell.may_run)

    def _may_run(self, cell: Cell) -> bool:
        """Return whether a cell has no result to lose. Most experiments of a chapter are calls of the library."""
        is_silent = all(each.node is None or isinstance(each.node, SILENT) for each in cell.statements)
        return cell.may_run and (cell.is_answer or is_silent)

    def _select(self, position: int, name: str, reader: int) -> None:
        if self._statements[position].is_experiment:
            self._select_cell(self._cell_at[position])
        else:
            super()._select(position, name, reader)

    def _best_import(self, name: str, latest: int) -> int:
        """Prefer a cell that runs anyway, such as a check that repeats the imports of an earlier one."""
        return latest if self._cell_at[latest] in self._whole_cells else super()._best_import(name, latest)

    def _resolve(self, name: str, reader: int) -> None:
        providers = self._providers(name, reader)
        if not self._may_keep(name, reader, providers):
            super()._resolve(name, reader)
            return
        self.kept.add(name)
        for position in providers:  # A class in the kernel may still lack a name that its handlers use.
            if isinstance(self._statements[position].node, DEFINITIONS):
                self._needs += [(other, self._end) for other in self._statements[position].reads_later]

    def _may_keep(self, name: str, reader: int, providers: list[int]) -> bool:
        if name not in self._known:
            return False
        if not self._is_exercise:
            return True
        if not providers:  # Unless a later cell defines the name, its definition has been renamed or deleted.
            is_below = any(name in each.defines for cell in self._below for each in cell.statements)
            return is_below and not self._is_checked(name, reader)
        is_answer = any(self._cell_at[position].is_answer for position in providers)
        return not is_answer and any(map(self._is_result, providers))

    def _is_result(self, position: int) -> bool:
        """Return whether a statement of an experiment's cell computes something, which may take a long time."""
        statement = self._statements[position]
        computes = bool(statement.calls) and not isinstance(statement.node, DEFINITIONS)
        return statement.is_experiment or (computes and not self._may_run(self._cell_at[position]))
