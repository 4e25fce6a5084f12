"""Detection of a program that has exited or is stuck.

Time is counted in ticks rather than read from a clock, so that a pause does not count. Ticks in which the program is
working or waiting for a CPU count only toward a much longer limit, which allows for a JVM on a busy machine.
"""

import asyncio
import signal
from collections.abc import Callable

from ds101.maelstrom.pipes import PipedProgram
from ds101.maelstrom.protocol import NEWLINE_ADVICE, LineParser, ProtocolError, text_after_object
from ds101.units import Seconds

TICKS = 20  # per timeout
BUSY_FACTOR = 6  # A busy program gets this many timeouts.
BUSY_SHARE = 0.03  # A program is busy if it uses this share of a CPU.
NEWLINE_TICKS = 3  # The newline after a complete message should follow at once.
EXIT_POLLS, EXIT_POLL_INTERVAL = 100, 0.01  # the wait for the exit status of a program that has closed a stream


class Stall:
    """A wait for one kind of progress."""

    def __init__(self) -> None:
        self._position: object = None
        self.ticks = self.idle_ticks = 0

    def update(self, position: object, is_waiting: bool) -> None:
        """Count a tick, or start over if the position has changed or there is nothing to wait for."""
        if is_waiting and position == self._position:
            self.ticks += 1
        else:
            self.ticks = self.idle_ticks = 0
        self._position = position if is_waiting else None

    @property
    def is_over(self) -> bool:
        """Whether the wait has reached one of its limits."""
        return self.idle_ticks >= TICKS or self.ticks >= BUSY_FACTOR * TICKS


class Monitor:
    """The watchdog of one program. It calls `fail` with an explanation."""

    def __init__(self, program: PipedProgram, parser: LineParser, timeout: Seconds, fail: Callable[[str], None]):
        self._program, self._parser, self._interval, self._fail = program, parser, timeout / TICKS, fail
        self._awaited: str | None = None
        self._reply, self._input, self._output = Stall(), Stall(), Stall()

    def start(self) -> None:
        """Schedule the next tick."""
        asyncio.get_running_loop().call_later(self._interval, self._tick)

    def await_reply(self, request: str | None) -> None:
        """Start to wait for the reply to a setup request of this type, or stop if it is None."""
        self._awaited, self._reply = request, Stall()

    def stream_closed(self, stream: str, polls: int = EXIT_POLLS) -> None:
        """Report that the program has closed a stream or, as is more likely, that it has exited."""
        if self._program.process.poll() is None and polls:
            asyncio.get_running_loop().call_later(EXIT_POLL_INTERVAL, self.stream_closed, stream, polls - 1)
        else:
            self._fail(self._exit() or f"closed its standard {stream}. Keep it open for as long as the node runs.")

    def _tick(self) -> None:
        unread = self._program.unread()
        self._reply.update(self._awaited, self._awaited is not None)
        self._input.update(self._program.written - unread, unread > 0)
        self._output.update(self._parser.count, bool(self._parser.unfinished.strip()))
        stalls = [stall for stall in (self._reply, self._input, self._output) if stall.ticks]
        if stalls and not self._program.is_busy(BUSY_SHARE * self._interval):
            for stall in stalls:
                stall.idle_ticks += 1
        if problem := self._exit() or self._stall(unread):
            self._fail(problem)
        else:
            self.start()

    def _exit(self) -> str:
        status = self._program.process.poll()
        if status is None:
            return ""
        names = {-member.value: member.name for member in signal.Signals}
        ending = f"was killed by {names[status]}" if status in names else f"exited with status {status}"
        problem = f"{ending}. A node must keep running, and keep reading its standard input."
        if self._parser.unfinished:
            problem += " Its last line of output has no newline."
        return str(ProtocolError(problem, bytes(self._parser.unfinished)))

    def _stall(self, unread: int) -> str:
        line = self._parser.unfinished
        if self._output.idle_ticks >= NEWLINE_TICKS and text_after_object(line) is not None:
            return str(ProtocolError(f"wrote a message without a newline. {NEWLINE_ADVICE}", bytes(line)))
        if self._output.is_over or (self._reply.is_over and line):
            problem = f"wrote only part of a line. {NEWLINE_ADVICE} Then flush standard output."
            return str(ProtocolError(problem, bytes(line)))
        if self._reply.is_over:
            advice = "The usual cause is a missing flush. Flush standard output after every message."
            if unread:
                advice = "It has not read its standard input, where the messages arrive, one per line."
            elif self._reply.idle_ticks < TICKS:
                advice = "It was busy for most of that time. Check for an infinite loop, or for a missing flush."
            return f"did not answer {self._awaited} within {self._reply.ticks * self._interval:.3g} s. {advice}"
        if self._input.is_over:
            return (
                f"has not read its standard input for {self._input.ticks * self._interval:.3g} s, although messages "
                "are waiting. Check for a deadlock, such as a handler that waits for a reply in the thread that reads."
            )
        return ""
