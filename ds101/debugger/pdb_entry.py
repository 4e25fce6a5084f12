"""Enter `pdb` at the first line of one step of a run."""

import bdb
import signal
import sys
from contextlib import redirect_stdout, suppress
from types import FrameType
from typing import Any

from ds101.debugger.line_tracer import is_own_frame
from ds101.debugger.recording import Recording
from ds101.errors import Mistake
from ds101.host import IN_BROWSER, notebook_display, unavailable_in_browser
from ds101.output.capture import capturing, diverted_to
from ds101.output.console import printable
from ds101.text import plain
from ds101.world.step_observer import HandlerCall, observing_steps


def enter_pdb(recording: Recording, step: int) -> None:
    """Repeat a recorded run, and stop in `pdb` before the first line of the user's code in one of its steps.

    The session ends when the handler returns. Other steps print nothing.

    Args:
        recording: The recording of the run.
        step: The number of the step.

    Raises:
        Mistake: If there is no such step, if it runs none of the user's code, or if it does not occur again.
    """
    if IN_BROWSER:
        raise unavailable_in_browser("pdb", "keyboard input")
    count = len(recording.steps)
    if type(step) is not int or not 1 <= step <= count:
        raise Mistake(f"There is no event {step!r}. The events of this run are numbered from 1 to {count}.")
    chosen = recording.steps[step - 1]
    if not chosen.lines:
        raise Mistake(f"Event {step} happens at {chosen.event.node}, and does not run any of your code.")
    console = sys.stdout
    debugger = _new_debugger()
    was_reached = False

    def observe(call: HandlerCall) -> None:
        nonlocal was_reached
        if was_reached:
            raise _Finished
        if call.event != chosen.event.id:
            call.run()
            return
        was_reached = True
        with redirect_stdout(console), diverted_to(None):
            _run_in_debugger(debugger, call)
        raise _Finished

    # The run that was cut short may fail in any way.
    with observing_steps(observe), capturing(), suppress(Exception):
        recording.repeat()
    if not was_reached:
        raise Mistake(f"Event {step} did not occur when the run was repeated, so the nodes are not deterministic.")


class _Finished(Exception):
    """Crashes each node that runs after the chosen step, so that the rest of the run is skipped."""


def _run_in_debugger(debugger: bdb.Bdb, call: HandlerCall) -> None:
    on_interrupt = signal.getsignal(signal.SIGINT)
    try:
        debugger.runcall(call.run)
    except Exception as error:
        print(printable(plain(f"The handler raised {type(error).__name__}: {error}")))
    finally:
        # After `continue`, pdb would keep Ctrl-C for itself for the rest of the program.
        if on_interrupt is not None and signal.getsignal(signal.SIGINT) != on_interrupt:
            signal.signal(signal.SIGINT, on_interrupt)


def _new_debugger() -> bdb.Bdb:
    """Return a debugger that never stops in the library. In a notebook, it reads its commands from the page."""
    from pdb import Pdb

    base: Any = sys.modules["IPython"].get_ipython().debugger_cls if notebook_display() else Pdb

    class OwnCodeOnly(base):  # type: ignore[misc]
        def stop_here(self, frame: FrameType) -> bool:
            return is_own_frame(frame) and bool(super().stop_here(frame))

        def user_call(self, *_: object) -> None:
            """Continue to a function's first line, instead of stopping at its decorator."""

    debugger: bdb.Bdb = OwnCodeOnly()
    return debugger
