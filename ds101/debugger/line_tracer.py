"""Find out which lines of the user's code a handler runs, and which of them send its messages."""

import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from types import CodeType, FrameType
from typing import Any, NamedTuple, cast

from ds101.introspection.real_inputs import TOOL_IDS
from ds101.model.node import Node
from ds101.model.student_state import is_own_code
from ds101.world.effects import OutgoingMessage, Saved
from ds101.world.handler_run import Killed, NodeContext
from ds101.world.step_observer import HandlerCall

_monitoring_lock = threading.RLock()  # Threads take turns, so that they cannot use up the IDs.


class Line(NamedTuple):
    """A line of source code, numbered from 1."""

    file: str
    number: int


def is_own_frame(frame: FrameType) -> bool:
    """Return whether a frame belongs to the protocol under test, and not to a library or to a lab's harness."""
    return is_own_code(frame.f_code.co_filename, frame.f_globals.get("__name__") or "")


class PathTracer:
    """A tracer that collects only the set of lines that ran, which is many times faster than a `LineTracer`.

    It uses `sys.monitoring`, so a line of a library costs nothing after its first execution. Starting to monitor is
    expensive, so `monitoring` spans a whole run, and `run` marks the handlers in it.
    """

    def __init__(self) -> None:
        self.lines: set[tuple[str, int]] = set()
        self._is_own: dict[str, bool] = {}  # By file name.
        self._thread: int | None = None  # The thread that is running a handler. Monitoring reports all threads.

    @contextmanager
    def monitoring(self) -> Iterator[None]:
        """Return the context in which to call `run`."""
        with _monitoring_lock:
            tool = next(tool for tool in TOOL_IDS if sys.monitoring.get_tool(tool) is None)
            sys.monitoring.use_tool_id(tool, "ds101")
            try:
                sys.monitoring.register_callback(tool, sys.monitoring.events.LINE, self._on_line)
                sys.monitoring.set_events(tool, sys.monitoring.events.LINE)
                yield
            finally:
                sys.monitoring.free_tool_id(tool)  # This also removes the events and the callback.

    def run(self, call: HandlerCall) -> None:
        """Run a handler, and replace `lines` with the files and numbers of the lines that it ran."""
        self.lines = set()
        self._thread = threading.get_ident()
        try:
            call.run()
        finally:
            self._thread = None

    def _on_line(self, code: CodeType, number: int) -> object:
        file = code.co_filename
        if file not in self._is_own:
            self._is_own[file] = is_own_frame(sys._getframe(1))
        if not self._is_own[file]:
            return sys.monitoring.DISABLE
        if self._thread == threading.get_ident():
            self.lines.add((file, number))
        return None


class LineTracer:
    """A record of one execution of a handler. `on_note` receives each line that the user's code logs.

    Attributes:
        lines: The lines that ran, in the order of their first execution.
        functions: The functions that ran, in the same order.
        latest_lines: The lines that ran, in the order of their last execution.
        killed_at: The line whose write to storage was followed by an injected crash, if there is one.
        sends: The type of each message that the handler sent, with the line that sent it, if that is the user's.
        has_notes: Whether the user's code called `self.log`, which a lab's harness can do too.
    """

    def __init__(self, call: HandlerCall, on_note: Callable[[str], None] = lambda _: None) -> None:
        self.lines: dict[Line, None] = {}
        self.functions: dict[CodeType, None] = {}
        self.latest_lines: dict[Line, None] = {}
        self.killed_at: Line | None = None
        self.sends: list[tuple[str, Line | None]] = []
        self.has_notes = False
        self._call = call
        self._on_note = on_note
        self._context = cast(NodeContext, call.node._context)
        self._effects_seen = len(self._context.effects)
        self._writes = 0  # Only the model checker lists writes among the effects.
        self._stack: list[Line] = []  # The current line in each of the user's functions that are running.

    def run(self) -> None:
        """Run the handler."""
        try:
            run_traced(self._call, self._on_call)
        finally:
            self._note_effects()

    def _on_call(self, frame: FrameType, _event: str, _argument: Any) -> Any:
        if not is_own_frame(frame):
            if frame.f_code is Node.log.__code__ and frame.f_back is not None and is_own_frame(frame.f_back):
                self.has_notes = True
                with suppress(Exception):  # If the object has a broken `__str__`, then `log` itself reports that.
                    self._on_note(str(frame.f_locals["text"]))
            return None
        code = frame.f_code
        if code.co_name == "__annotate__":  # Python generates it, and calls it on the first use of a message class.
            return None
        self._note_effects()
        self.functions[code] = None
        self._stack.append(Line(code.co_filename, frame.f_lineno))
        return self._on_line

    def _on_line(self, frame: FrameType, event: str, argument: Any) -> Any:
        if len(self._context.effects) > self._effects_seen:
            self._note_effects()
        if event == "line" and self.killed_at is None:
            line = self._stack[-1] = Line(frame.f_code.co_filename, frame.f_lineno)
            self.lines[line] = None
            self.latest_lines.pop(line, None)
            self.latest_lines[line] = None
        elif event == "exception" and argument[0] is Killed:
            self.killed_at = self.killed_at or self._stack[-1]
        elif event == "return":
            self._stack.pop()
        return self._on_line

    def _note_effects(self) -> None:
        """Attribute the messages and the writes since the last call to the line that is running."""
        line = self._stack[-1] if self._stack else None
        effects = self._context.effects[self._effects_seen :]
        self._effects_seen += len(effects)
        self.sends += [(effect.type, line) for effect in effects if isinstance(effect, OutgoingMessage)]
        self._writes += sum(isinstance(effect, Saved) for effect in effects)
        if self._call.crash_after and self._writes >= self._call.crash_after:
            self.killed_at = self.killed_at or line


def run_traced(call: HandlerCall, on_call: Callable[[FrameType, str, Any], Any]) -> None:
    """Run a handler. If a debugger or a coverage tool is tracing, it misses this handler and then continues."""
    previous = sys.gettrace()
    sys.settrace(on_call)
    try:
        call.run()
    finally:
        sys.settrace(previous)
