"""`Kernel`, which the worker calls to run cells and to deliver requests from live views.

Everything that crosses the boundary to JavaScript is JSON text, so that no proxy keeps a Python object alive.
"""

import inspect
import json
import signal
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from types import FrameType, ModuleType
from typing import Any

from ds101.browser import restrictions
from ds101.browser.cells import Cell, format_error, getfile_with_cells
from ds101.browser.outputs import MAX_TEXT, Outputs, Stream
from ds101.host import IN_BROWSER, use_display
from ds101.live.link import RequestHandler, use_transport
from ds101.world.watchdog import MIN_HANDLER_TIMEOUT, handler_timeout, watchdog

TICK = 14  # SIGALRM. The worker delivers this signal every 250 ms, once a request has run for a second.
# A browser has no Ctrl-C, and its Stop button loses all variables. So all handlers and invariants have a timeout here.
STUCK_AFTER = 5.0  # seconds
RUNTIMES = ("ds101.world.handler_run", "ds101.explorer.")  # The modules that call them.


@dataclass(frozen=True)
class _Link:
    ident: str
    post: Callable[[dict[str, Any]], None]

    def send(self, content: dict[str, Any], /) -> None:
        self.post({"type": "link", "ident": self.ident, "content": content})


class Kernel:
    """A namespace in which cells run, like that of a notebook.

    Args:
        post: Receives each message for the page as JSON text. A message is either `{"type": "output", "output": ...}`
            with an output in the notebook format, or `{"type": "link", "ident": ..., "content": ...}`.
    """

    def __init__(self, post: Callable[[str], object]) -> None:
        self._post_text = post
        self._outputs = Outputs(lambda output: self._post({"type": "output", "output": output}))
        self._cells: list[Cell] = []
        self._handlers: dict[str, RequestHandler] = {}
        self._guard = handler_timeout(STUCK_AFTER)
        self._is_ticking = False
        self.reset()
        if IN_BROWSER:
            restrictions.install()
            signal.signal(TICK, self._tick)

    def reset(self) -> None:
        """Discard all variables and disconnect all live views."""
        self._main = ModuleType("__main__")
        vars(self._main)["display"] = self._outputs.display
        self._cells.clear()
        self._handlers.clear()

    def run(self, source: str, name: str = "cell") -> str:
        """Run a cell, and display the value of its last expression.

        Args:
            source: The cell's code.
            name: The name that tracebacks use for the cell.

        Returns:
            The JSON object `{"ok": ..., "error": ...}`. The error is also posted as an output, with its traceback.
        """
        with self._active():
            try:
                self._cells.append(Cell(source, name))
                if (value := self._cells[-1].execute(vars(self._main))) is not None:
                    vars(self._main)["_"] = value
                    self._outputs.show(value, kind="execute_result")
            except BaseException as error:  # Not even `sys.exit()` may end the worker.
                return json.dumps({"ok": False, "error": self._report(error)})
        return json.dumps({"ok": True, "error": ""})

    def evaluate(self, expression: str) -> str:
        """Return the value of an expression as JSON. Any exception propagates to the caller."""
        with self._active():
            return json.dumps(eval(expression, vars(self._main)), allow_nan=False)

    def receive(self, ident: str, request: str) -> None:
        """Pass a JSON request from a live view or a widget to its handler, and post the reply.

        A request for an unknown link is ignored, as it is in Jupyter after a restart of the kernel.
        """
        if ident not in self._handlers:
            return
        with self._active():
            try:
                if (reply := self._handlers[ident](json.loads(request))) is not None:
                    _Link(ident, self._post).send(reply)
            except BaseException as error:
                self._report(error)

    def _post(self, message: dict[str, Any]) -> None:
        self._post_text(json.dumps(message))

    def _open_link(self, ident: str, handler: RequestHandler) -> _Link:
        self._handlers[ident] = handler
        return _Link(ident, self._post)

    def _report(self, error: BaseException) -> str:
        """Post an error with its traceback, and return its type and message."""
        try:
            message, lines = str(error)[:MAX_TEXT], format_error(error)
        except Exception as problem:  # The exception's own `__str__` method has failed.
            message, lines = "", format_error(problem)
        self._outputs.error(error, message, "\n".join(lines)[:MAX_TEXT].splitlines())
        return f"{type(error).__name__}: {message}".removesuffix(": ")

    def _tick(self, _: int, frame: FrameType | None) -> None:
        """Do the periodic work that background threads do in Jupyter."""
        if self._is_ticking:  # A signal can interrupt its own handler, so slow ticks would overflow the stack.
            return
        try:
            self._is_ticking = True
            if not _outermost(frame, Outputs.__module__):  # That class is not reentrant.
                self._outputs.flush()
            watchdog.sample(frame)
            if runtime := _outermost(frame, RUNTIMES):
                self._guard.poll_above(runtime, frame)
        finally:
            self._is_ticking = False

    @contextmanager
    def _active(self) -> Iterator[None]:
        """Make the namespace the main module, where pickling and annotations look for it, and capture all output."""
        saved = sys.modules["__main__"], sys.stdout, sys.stderr, inspect.getfile
        sys.modules["__main__"] = self._main
        sys.stdout, sys.stderr = Stream(self._outputs, "stdout"), Stream(self._outputs, "stderr")
        inspect.getfile = getfile_with_cells(self._cells, inspect.getfile)  # type: ignore[assignment]
        use_display(self._outputs.display)
        use_transport(self._open_link)
        self._outputs.begin()
        self._guard = handler_timeout(STUCK_AFTER, again=MIN_HANDLER_TIMEOUT)
        try:
            yield
        finally:
            sys.modules["__main__"], sys.stdout, sys.stderr, inspect.getfile = saved
            use_display(None)
            use_transport(None)
            self._outputs.flush()


def _outermost(frame: FrameType | None, modules: str | tuple[str, ...]) -> FrameType | None:
    """Return the outermost frame on a stack whose module's name starts with one of `modules`."""
    outermost = None
    while frame is not None:
        if str(frame.f_globals.get("__name__")).startswith(modules):
            outermost = frame
        frame = frame.f_back
    return outermost
