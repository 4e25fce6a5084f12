"""The context for running a single handler in isolation and recording its effects in order.

A `RecordingContext` is the `Context` that the node sees. Random choices follow a script, so that the handler can be run
once for each possible outcome. A number that the search cannot enumerate, such as the time or a large or continuous
draw, is only sampled (sampled_numbers.py). If it matters, the run ends with an error that names the user's line.
"""

import io
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from fractions import Fraction
from random import Random
from types import FrameType
from typing import Any, NamedTuple, Protocol

from ds101.canonical import CanonicalValue
from ds101.errors import Crash
from ds101.explorer.handlers.scripted_random import NodeRandom, ScriptedRandom
from ds101.introspection.reading_flow import decides_a_condition
from ds101.introspection.source_location import current_user_line
from ds101.introspection.user_code import belongs_to_user
from ds101.model.crashes import crash_of, describe_crash
from ds101.model.messages import Timer
from ds101.model.node import Node
from ds101.model.size_limits import limit_size
from ds101.model.stable_text import without_addresses
from ds101.model.storage import Storage
from ds101.world.effects import OutgoingMessage, Printed, Saved, TimerRequest
from ds101.world.handler_run import NodeContext

__all__ = ["CapturedStdout", "ClockOrDrawError", "NondeterminismError", "RecordingContext", "Run", "ScriptedRandom"]


MAX_SAMPLES = 8  # Per handler run. This also ends a loop that waits for the clock to advance.
HIGHEST = 1 - 2**-53  # The largest result of `random()`.
CLOCK_RANGE = 1e9  # The range of the clock's samples, in seconds.
MAX_CLOCK = 1e18  # No clock reads more than this.
# The modules that lie between a handler and `sample`.
_PASSING_MODULES = ("random", Node.__module__, ScriptedRandom.__module__, __name__)


class NondeterminismError(BaseException):
    """Raised when a handler does something whose outcomes the model checker cannot enumerate.

    A handler could catch this exception to detect the model checker, and then misbehave only in the other runtimes.
    To prevent that, `RecordingContext.check` raises it again after the handler returns.
    """


class ClockOrDrawError(NondeterminismError):
    """A handler read its clock or made a draw with too many outcomes. The other runtimes allow both."""


class Sample(NamedTuple):
    """One use of a number that the search cannot enumerate."""

    reason: str  # Why the search is inconclusive if the number matters.
    max_timers: int  # The number of timers whose delay may depend on it.


class Intervals(Protocol):
    """The source of intervals that take the place of samples (probes/interval_runs.py)."""

    def number(self, low: float, high: float, frame: FrameType, method: str) -> Any: ...

    def delay(self, after: Any) -> Any: ...


class RecordingContext(NodeContext):
    """A record of one handler run: its `effects` in order, and the number of `options` for each random choice."""

    def __init__(
        self,
        name: str,
        nodes: tuple[str, ...],
        node_class: type[Node],
        saved: Mapping[str, bytes],
        choices: ScriptedRandom,
        script: Sequence[int],
        perturbed: bool = False,
        keeps_order: bool = False,
    ) -> None:
        super().__init__(name, tuple(other for other in nodes if other != name), nodes, node_class)
        self.script = script
        self.keeps_order = keeps_order  # If true, the order of dict keys is part of the state.
        self.perturbed = perturbed  # If true, this run is a repeat that checks for determinism.
        choices.context = self
        vars(choices)["gauss_next"] = None  # `gauss` would otherwise reuse a draw from an earlier run.
        self.random: Random = choices
        NodeRandom.current = choices
        self.storage = Storage(self.save, saved)
        self.options: list[int] = []
        self.unsupported = ""  # The reason that the search cannot follow this run, if any.
        self.samples: list[Sample] = []
        self.fractions: Sequence[float] = ()  # The value of each sample. Any further ones are 0.
        self.files: tuple[str, ...] | None = None  # The files of the user's code, or None to refuse every sample.
        self.intervals: Intervals | None = None
        self.repeat: Callable[..., Run] | None = None  # Repeats a run that took samples, with other numbers.
        self._clock = 0.0

    def refuse(self, reason: str) -> NondeterminismError:
        """Record that the handler did something unsupported, and return the error to raise."""
        self.unsupported = self.unsupported or reason
        return ClockOrDrawError(reason)

    def check(self) -> None:
        """Raise the error from `refuse` again, in case the handler caught it."""
        if self.unsupported:
            raise ClockOrDrawError(self.unsupported)

    def now(self) -> float:
        reason = f"{current_user_line()} calls now(), but the model checker has no clock. Use timers instead."
        elapsed = self._take(Sample(reason, max_timers=0), lambda fraction: CLOCK_RANGE * fraction, MAX_CLOCK)
        if self.intervals and type(elapsed) is float:  # This reading needs no interval.
            return elapsed
        self._clock += elapsed
        return self._clock

    def set_timer(self, timer: Timer, after: Any) -> None:
        super().set_timer(timer, self.intervals.delay(after) if self.intervals else after)

    def sample(self, reason: str, max_timers: int = 1) -> float:
        """Return a number from 0 up to 1 in place of one that the search cannot enumerate, or else refuse the run."""
        return self._take(Sample(reason, max_timers), float, HIGHEST)

    def sample_below(self, reason: str, limit: int) -> int:
        """Return a sample from `range(limit)`, or else refuse the run."""
        # A float cannot hold every limit.
        return self._take(Sample(reason, max_timers=1), lambda fraction: int(Fraction(fraction) * limit), limit - 1)

    def _take[N: (int, float)](self, sample: Sample, value_at: Callable[[float], N], highest: N) -> N:
        frame = sys._getframe()
        method = ""
        while frame.f_back is not None and frame.f_globals.get("__name__") in _PASSING_MODULES:
            method = frame.f_code.co_name
            frame = frame.f_back
        index = len(self.samples)
        if self.files is None or index >= MAX_SAMPLES or not belongs_to_user(frame.f_code, frame.f_globals):
            raise self.refuse(sample.reason)
        if decides_a_condition(frame, self.files):  # No choice of samples could meet every condition.
            raise self.refuse(sample.reason)
        self.samples.append(sample)
        value = value_at(self.fractions[index] if index < len(self.fractions) else 0.0)
        if self.intervals:
            value = self.intervals.number(value, highest, frame, method)
        return value

    def choose(self, options: int) -> int:
        """Return the next choice from the script, or 0 if the script has run out."""
        index = len(self.options)
        self.options.append(options)
        return self.script[index] if index < len(self.script) else 0

    def saves(self) -> list[Saved]:
        """Return the storage writes, in order."""
        return [effect for effect in self.effects if isinstance(effect, Saved)]

    def sends(self) -> list[OutgoingMessage]:
        """Return the messages to send when the handler returns, in order."""
        return [effect for effect in self.effects if isinstance(effect, OutgoingMessage)]

    def timer_requests(self) -> list[TimerRequest]:
        """Return the requests to set or cancel timers, in order."""
        return [effect for effect in self.effects if isinstance(effect, TimerRequest)]


class Run(NamedTuple):
    """One run of a handler: its recorded effects (`context`), the resulting attributes, and any exception raised."""

    context: RecordingContext
    attributes: CanonicalValue
    raised: BaseException | None

    @property
    def crash(self) -> Crash | None:
        """The facts about the exception that crashed the node, if there was one."""
        if self.raised is None:
            return None
        crash = crash_of(self.context.id, self.raised)
        return replace(crash, message=without_addresses(crash.message))

    @property
    def error(self) -> str:
        """A description of the exception that crashed the node, or an empty string."""
        crash = self.crash
        if crash is None:
            return ""
        return describe_crash(crash)


class CapturedStdout(io.TextIOBase):
    """A replacement for standard output that records each line a handler prints as an effect."""

    def __init__(self, context: RecordingContext) -> None:
        self._context = context
        self._line = ""
        self._replaced = sys.stdout

    def flush(self) -> None:
        if self.closed:
            self._replaced.flush()

    def writable(self) -> bool:
        return True

    def write(self, text: str) -> int:
        if self.closed:  # A logging handler has kept this stream.
            return self._replaced.write(text)
        limit_size("print(...)", text, len(self._line) + len(text))
        *lines, self._line = (self._line + text).split("\n")
        self._context.effects += map(Printed, lines)
        return len(text)
