"""Answer the extension's request for a plan, and run that plan's cells without the kernel's other names.

The extension sends each cell of the plan as an ordinary request whose metadata has `ds101_check`. Names are hidden only
while such a request runs, so an error, an interrupt or a closed page cannot leave them hidden.
"""

import __future__

import ast
import importlib
import json
import re
import sys
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any, Literal

from IPython.core.getipython import get_ipython
from IPython.display import JSON

from ds101.checking.old_code import CODE_IS_CURRENT, CellRun, watch_cells
from ds101.introspection.cell_syntax import RUN_FILE
from ds101.labs.passed_tasks import collecting_passes
from ds101.reports.display import replace_known_points
from ds101.workbench.chapters import ChapterSelection
from ds101.workbench.executed_code import as_executed
from ds101.workbench.fingerprints import fingerprint, points_on_page
from ds101.workbench.searches import Searches
from ds101.workbench.selection import Selection

MARKER = "ds101_check"
SEARCH = "ds101_search"  # This names both the metadata that asks for a search and the messages about it.
FUTURE_FLAGS = __future__.annotations.compiler_flag
EARLIER_OUTPUT = re.compile(r"_+\d*")


def plan(request: str) -> JSON:
    """Begin a check with a new namespace, and return the cells to run and a note for the student.

    Args:
        request: A JSON object with the arguments of `Selection`, `isChapter`, and `isOrdinary` if it is for no check.
    """
    arguments = json.loads(request)
    shell: Any = get_ipython()
    is_chapter = arguments.pop("isChapter", False)
    is_ordinary = arguments.pop("isOrdinary", False)
    is_lenient = is_chapter or is_ordinary
    selection = ChapterSelection(**arguments, known=shell.user_ns) if is_lenient else Selection(**arguments)
    steps = selection.steps
    if not is_ordinary:  # An ordinary cell keeps the modules that it has.
        _forget_own_modules()
    kept = selection.kept if isinstance(selection, ChapterSelection) else ()
    _namespace_of(shell).reset({arguments["cells"][index]["id"]: nodes for index, nodes in steps.items()}, kept)
    reply: dict[str, Any] = {"steps": [{"cell": index, "isWhole": nodes is None} for index, nodes in steps.items()]}
    replace_known_points(points_on_page(arguments["cells"]))
    if not is_ordinary:
        reply["fingerprint"] = fingerprint(arguments["cells"], arguments["check"])
    if note := selection.note:
        text = note.problem.value.format(note.name)
        reply["note"] = {"cell": note.cell, "text": text, "preventsCheck": note.problem.prevents_check}
    return JSON(reply)  # type: ignore[no-untyped-call]


def identify_code(request: str) -> JSON:
    """Return the fingerprint for a check that ran without a plan.

    Args:
        request: A JSON object with the arguments of `fingerprint`, and the check's execution `count`.
    """
    arguments = json.loads(request)
    shell: Any = get_ipython()
    history = watch_cells()
    finished = history.finished if history else {}
    sources = shell.history_manager.input_hist_raw[: arguments["count"] + 1]
    runs = [finished.get(count, CellRun(source)) for count, source in enumerate(sources)]
    cells = as_executed(arguments["cells"], arguments["check"], runs)
    return JSON({"fingerprint": fingerprint(cells, arguments["check"])})  # type: ignore[no-untyped-call]


def current_fingerprints(request: str) -> JSON:
    """Return the fingerprint of the code on the screen for each of the `checks` among a request's `cells`."""
    arguments = json.loads(request)
    replace_known_points(points_on_page(arguments["cells"]))  # The next check may run without a plan.
    fingerprints = [fingerprint(arguments["cells"], check) for check in arguments["checks"]]
    return JSON(fingerprints)  # type: ignore[no-untyped-call]


def update_searches(action: Literal["start", "cancel"], keys: list[str]) -> JSON:
    """Start or cancel searches with more seeds, as the extension asks."""
    searches = _namespace_of(get_ipython()).searches
    (searches.start if action == "start" else searches.cancel)(*keys)
    return JSON({})  # type: ignore[no-untyped-call]


def _forget_own_modules() -> None:
    """Make the next import read the student's files again, because they may have been edited or deleted."""
    importlib.invalidate_caches()
    folder = Path().absolute()
    for name, module in list(sys.modules.items()):
        file = getattr(module, "__dict__", {}).get("__file__")
        if not isinstance(file, str) or not file.startswith(str(folder)) or name.partition(".")[0] == "ds101":
            continue
        path = folder.joinpath(*name.split("."))
        if Path(file) in (path.with_suffix(".py"), path / "__init__.py"):
            del sys.modules[name]
            # A folder without `__init__.py` has no file, so it stays, and would still have the module as an attribute.
            package, _, attribute = name.rpartition(".")
            getattr(sys.modules.get(package), "__dict__", {}).pop(attribute, None)


class _CheckNamespace:
    """The names that the cells of the current check have defined."""

    def __init__(self, shell: Any) -> None:
        self._shell = shell
        self.searches = Searches(self._publish_search)
        self.reset({})
        # IPython's events cannot do this: they do not always come in pairs, and they cannot leave out a statement.
        self._run_statements = shell.run_ast_nodes
        shell.run_ast_nodes = self._run_cell

    def reset(self, steps: dict[str, list[ast.stmt] | None], kept: Collection[str] = ()) -> None:
        """Keep only IPython's names and those in `kept`, and take the statements to run, by the ID of their cell."""
        shell = self._shell
        self._steps = steps
        self._future_flags = 0
        self._names = {
            name: value for name, value in shell.user_ns_hidden.items() if not EARLIER_OUTPUT.fullmatch(name)
        }
        self._names |= {name: shell.user_ns[name] for name in kept}
        self._names[RUN_FILE] = lambda file: shell.run_line_magic("run", f'-i "{file}"')

    async def _run_cell(self, statements: list[ast.stmt], *arguments: Any, **options: Any) -> Any:
        metadata = self._shell.parent_header.get("metadata", {})
        is_nested = CODE_IS_CURRENT.get()  # A command such as `%%capture` runs a cell within a cell.
        if is_nested or not metadata.get(MARKER):
            return await self._run_statements(statements, *arguments, **options)
        selected = self._steps.get(metadata.get("cellId"))
        with self._hiding_other_names(), self.searches.paused(), self._searching_after(metadata.get(SEARCH)):
            return await self._run_statements(statements if selected is None else selected, *arguments, **options)

    @contextmanager
    def _searching_after(self, request: dict[str, str] | None) -> Iterator[None]:
        """If the extension has asked for it, try more seeds on the task that passes within the block."""
        if request is None:
            yield
            return
        with collecting_passes() as passes:
            yield
        if passes:
            self.searches.add(request["key"], passes[-1], request["mode"])

    def _publish_search(self, state: dict[str, Any]) -> None:
        kernel = self._shell.kernel
        kernel.session.send(kernel.iopub_socket, SEARCH, state)

    @contextmanager
    def _hiding_other_names(self) -> Iterator[None]:
        """Replace the contents of the kernel's namespace, and afterward restore every name that is missing.

        The dictionary stays the same, so that the functions defined here see the student's later changes as usual.
        """
        namespace, compiler = self._shell.user_ns, self._shell.compile
        hidden, hidden_flags = dict(namespace), compiler.flags
        token = CODE_IS_CURRENT.set(True)
        try:
            namespace.clear()
            namespace.update(self._names)
            compiler.flags = hidden_flags & ~FUTURE_FLAGS | self._future_flags
            yield
        finally:
            self._names = dict(namespace)
            namespace.update(hidden | self._names)
            CODE_IS_CURRENT.reset(token)
            self._future_flags = compiler.flags & FUTURE_FLAGS
            compiler.flags |= hidden_flags


_namespace_of = cache(_CheckNamespace)
