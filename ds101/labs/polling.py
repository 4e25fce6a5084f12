"""Measure how much of a check goes to a solution's steady timers, and suggest a better period if it polls."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import NamedTuple

from ds101.labs.checks_version import is_built_in
from ds101.units import Seconds

# For each lab or task, one of its settings, and the number of polls in that time that is enough for its deadlines.
BETTER_PERIODS = {
    "lab03": ("PERIOD", 10),
    "lab03.Prober": ("PERIOD", 25),  # A probe's timers may be off by only a twentieth of a round.
    "lab03.Swim": ("PERIOD", 25),
    "lab07": ("TASK_TIMEOUT", 10),
    "lab11": ("PERIOD", 4),
    "lab12": ("ELECTION_TIMEOUT", 10),
    "lab13": ("ELECTION_TIMEOUT", 10),
    "lab14": ("HEARTBEAT_INTERVAL", 5),
}
SHORT_PERIOD = 0.015  # In seconds. In any other lab, a timer with a shorter period counts as polling.
SHORT_SENDING_PERIOD = 0.006  # In seconds. Such a timer gets a note even if its messages cause most of the work.
ROUNDING_MARGIN = 0.99
FEW_FIRINGS = 500  # Runs with fewer are ignored, so that ordinary timers do not add up over many seeds.
NOTICEABLE_FIRINGS = 5_000  # These take a fraction of a second, so the note comes before the long wait.
MANY_FIRINGS = 50_000  # A single run with this many is slow, whatever the period.
TRAFFIC_ADVICE = (
    "That much traffic can exceed the limits on messages, which can cost points. "
    "Send a message only when it is due, or give the timer a longer period."
)


class TimerLoad(NamedTuple):
    """The work that steady timers caused in one simulation.

    Attributes:
        handler_runs: The number of messages and timers that were handled.
        firings: The number of those that were steady timers.
        timer: The type of the most frequent steady timer. One that sends messages nearly as often takes precedence.
        period: That timer's typical delay.
        node_class: The class of its node, which has the trial's settings.
        sends: Whether that timer sends a message in most of its firings, which is more than polling.
    """

    handler_runs: int
    firings: int = 0
    timer: str = ""
    period: Seconds = 0.0
    node_class: type | None = None
    sends: bool = False

    @property
    def is_mostly_timers(self) -> bool:
        """Whether steady timers account for most of the handler runs."""
        return self.firings > self.handler_runs / 2

    @property
    def description(self) -> str:
        """A clause that names the most frequent timer and its period."""
        milliseconds = float(f"{1000 * self.period:.3g}")
        action = "sends messages" if self.sends else "fires"
        return f"the timer `{self.timer}` {action} about every {milliseconds:g} ms"


class TimerUsage:
    """The loads of the simulations that a check has run in this process."""

    def __init__(self) -> None:
        self.loads: list[TimerLoad] = []
        self._examined = 0
        self._polls = 0
        self._polling_note = ""
        self._traffic_note = ""

    def total(self) -> TimerLoad:
        """Return the sum of the loads, with the timer of the heaviest one."""
        heaviest = max(self.loads, key=lambda load: load.firings, default=TimerLoad(0))
        return heaviest._replace(
            handler_runs=sum(load.handler_runs for load in self.loads),
            firings=sum(load.firings for load in self.loads),
        )

    def note(self, lab: str) -> str:
        """Return the advice for a solution whose timer slows down the check, or an empty string."""
        for load in self.loads[self._examined :]:
            is_chatty = load.sends and load.period < SHORT_SENDING_PERIOD
            if (load.is_mostly_timers or is_chatty) and load.firings >= FEW_FIRINGS:
                self._examine(lab, load)
        self._examined = len(self.loads)
        return self._traffic_note or self._polling_note  # A timer may send in only some of the runs.

    def _examine(self, lab: str, load: TimerLoad) -> None:
        expression, better_period = _better_period(lab, load.node_class)
        is_short = 0 < load.period < ROUNDING_MARGIN * better_period
        if is_short:
            self._polls += load.firings
        is_noticeable = is_short and self._polls >= NOTICEABLE_FIRINGS
        if not is_noticeable and load.firings < MANY_FIRINGS:
            return
        cause = f"This check is slow, because {load.description}."
        if load.sends:
            self._traffic_note = self._traffic_note or f"{cause} {TRAFFIC_ADVICE}"
        elif not self._polling_note:
            period = f"a period of `{expression}`" if expression and is_short else "a longer period"
            self._polling_note = (
                f"{cause} Being slow costs no points. "
                f"For a faster check, poll with {period}, or set a timer for the deadline itself."
            )


_usage: ContextVar[TimerUsage | None] = ContextVar("timer_usage", default=None)


@contextmanager
def measuring_timers(usage: TimerUsage) -> Iterator[None]:
    """Add the load of each step and simulated trial in the block to `usage`, even if it is interrupted."""
    with _usage.set(usage):
        yield


def report_load(measure: Callable[[], TimerLoad]) -> None:
    """Measure a simulation's load, unless no `measuring_timers` block needs it."""
    if (usage := _usage.get()) is not None:
        usage.loads.append(measure())


def _better_period(lab: str, node_class: type | None) -> tuple[str, Seconds]:
    """Return the code for the period that a lab suggests, which may be empty, and its value for this class."""
    if node_class is not None and lab in BETTER_PERIODS and is_built_in(lab):
        setting, polls = BETTER_PERIODS.get(f"{lab}.{node_class.__name__}", BETTER_PERIODS[lab])
        match getattr(node_class, setting, None):
            case (int() | float() as minimum, _):
                return f"self.{setting}[0] / {polls}", minimum / polls
            case int() | float() as seconds:
                return f"self.{setting} / {polls}", seconds / polls
    return "", SHORT_PERIOD
