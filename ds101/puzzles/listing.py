"""The code that a board shows, and the part of it that a step runs."""

import inspect
import linecache
from collections.abc import Sequence
from types import CodeType
from typing import Any

from ds101.debugger.line_tracer import LineTracer
from ds101.explorer.spaces.transitions import Event, TransitionTable
from ds101.explorer.stepper import Rules
from ds101.model.student_state import is_own_code
from ds101.world.step_observer import HandlerCall, observing_steps


def source_files(rules: Rules) -> list[str]:
    """Return the files or cells that define the methods of the nodes."""
    files = []
    for node_class in rules.config.classes.values():
        for _, method in inspect.getmembers(node_class, inspect.isfunction):
            file = method.__code__.co_filename
            if is_own_code(file, method.__module__) and linecache.getlines(file):
                files.append(file)
    return list(dict.fromkeys(files))


class Listing:
    """The lines of some files or cells, in one list. The board refers to a line by its index there."""

    def __init__(self, files: Sequence[str]) -> None:
        self.lines: list[str] = []
        self._offsets: dict[str, int] = {}  # What to add to a line's number in each file.
        for file in files:
            self._offsets[file] = len(self.lines) - 1
            self.lines += [line.rstrip() for line in linecache.getlines(file)]

    def executed(self, table: TransitionTable, local: int, event: Event, choices: Sequence[int]) -> dict[str, Any]:
        """Run a handler again, and return the range of each function that it ran and the indexes of the lines."""
        tracers = []

        def trace(call: HandlerCall) -> None:
            tracers.append(LineTracer(call))
            tracers[-1].run()

        if table.handler(event) is not None:
            with observing_steps(trace):
                table.run_once(local, event, choices, event_id="puzzle")
        functions = [code for tracer in tracers for code in tracer.functions if self._is_listed(code)]
        lines = [line for tracer in tracers for line in tracer.lines if line.file in self._offsets]
        return {
            "functions": [self._range_of(code) for code in functions],
            "lines": [self._offsets[line.file] + line.number for line in lines],
        }

    def _is_listed(self, code: CodeType) -> bool:
        # A lambda or a generator expression is shown as part of the function that contains it.
        return code.co_filename in self._offsets and not code.co_name.startswith("<")

    def _range_of(self, code: CodeType) -> tuple[int, int]:
        block = inspect.getblock(linecache.getlines(code.co_filename)[code.co_firstlineno - 1 :])
        first = self._offsets[code.co_filename] + code.co_firstlineno
        return first, first + len(block)
