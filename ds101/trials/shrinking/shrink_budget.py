"""The budget that all phases of shrinking share.

Work is counted in events and bytes, so that a failure shrinks to the same counterexample on every machine. The clock
only stops a search whose handlers or checks are unusually slow.
"""

from time import monotonic
from typing import Self

from ds101.errors import Crash, CrashKind, HandlerStuck, MessageStorm, Mistake, NodeError
from ds101.gc_pause import gc_paused
from ds101.introspection.code_transfer import KnownReferences, assuming_unchanged_code
from ds101.model.crashes import crash_in
from ds101.processes.progress import ProgressLine
from ds101.simulation import Simulation
from ds101.trials.handler_errors import TrialSimulation
from ds101.trials.trial import MAX_EVENTS, Classes, Nodes, Run, Trial
from ds101.world.watchdog import MIN_HANDLER_TIMEOUT, handler_timeout

MAX_RUNS = 2_000
MAX_WORK = 500_000  # In events.
MIN_EVENTS_PER_SECOND = 5_000  # A machine that is slower than this runs out of time before it runs out of work.
MIN_SECONDS = 10.0
BYTES_PER_EVENT = 100  # Sending and checking this many bytes takes about as long as one event.
SETUP_EVENTS = 100  # Building the nodes of a run takes about as long as this many events.
# These three limit each run, relative to the one that is being shrunk.
GROWTH = 2
MIN_EVENTS = 2_000
MIN_BYTES = 200_000
MAX_BYTES = 20_000_000  # Decoding this much already takes 1 GB of memory.
OUT_OF_TIME = "Shrinking ran out of time, so a shorter run may exist."
OUT_OF_WORK = "Shrinking stopped at its limit, so a shorter run may exist."


class ShrinkBudget:
    """The work that is left for shrinking one failure. As a context manager, it shows the progress of a long search.

    Args:
        work: The number of events that all runs together may have.
        runs: The number of smaller trials that may be run.

    Attributes:
        remark: Why shrinking had to stop before it was done, or an empty string.
    """

    def __init__(self, work: int = MAX_WORK, runs: int = MAX_RUNS) -> None:
        self.work = float(work)
        self.runs = runs
        self.remark = ""
        self._began = monotonic()
        self._max_seconds = max(MIN_SECONDS, work / MIN_EVENTS_PER_SECOND)
        self._progress: ProgressLine | None = None
        self._total_work = work
        self._max_events = MAX_EVENTS
        self._max_bytes = MAX_BYTES
        self._bytes_in_last_run = 0
        self._known_references: KnownReferences = {}

    def __enter__(self) -> Self:
        self._progress = ProgressLine()
        return self

    def __exit__(self, *_: object) -> None:
        if self._progress is not None:
            self._progress.__exit__()

    @property
    def is_spent(self) -> bool:
        """Whether shrinking must stop."""
        if self.work <= 0 or self.runs <= 0:
            self.remark = self.remark or OUT_OF_WORK
        elif monotonic() - self._began > self._max_seconds:
            self.remark = OUT_OF_TIME
        return bool(self.remark)

    def spend(self, events: float) -> None:
        """Account for work that takes as long as simulating this many events."""
        self.work -= events
        elapsed = monotonic() - self._began
        if self._progress is not None and self._progress.is_due(elapsed):
            used = min(1.0, 1 - self.work / self._total_work)
            self._progress.show(f"shrinking the trial, {used:.0%} of the budget used", elapsed)

    def notice(self, error: BaseException | Crash | None) -> None:
        """Stop shrinking if a handler was stuck, because each such run takes a second and can fill the memory."""
        if _is_stuck(error):
            self.work = 0

    def limit_to(self, run: Run) -> None:
        """Abandon any later run that grows much larger than the latest one, which is `run`."""
        self._max_events = max(MIN_EVENTS, GROWTH * len(run.trace))
        self._max_bytes = min(MAX_BYTES, max(MIN_BYTES, GROWTH * self._bytes_in_last_run))

    def run(self, trial: Trial, nodes: Nodes, *, watch: bool) -> Run | None:
        """Run a trial. Return None if its nodes are invalid, get stuck or exceed the limits."""
        simulations: list[Simulation] = []

        def simulate(classes: Classes, n: int | None, seed: int) -> Simulation:
            events = self._max_events
            size = self._max_bytes
            simulations.append(
                TrialSimulation(
                    classes, n, seed=seed, latency=trial.latency, watch=watch, most_events=events, most_bytes=size
                )
            )
            return simulations[0]

        self.runs -= 1
        self.spend(SETUP_EVENTS)
        try:
            with gc_paused(), assuming_unchanged_code(self._known_references), handler_timeout(MIN_HANDLER_TIMEOUT):
                run = trial.run_unchecked(nodes, simulate)
        except (Mistake, NodeError, HandlerStuck) as error:
            self.notice(error)  # Losing a candidate only makes the counterexample longer.
            return None
        self._bytes_in_last_run = simulations[0]._simulated.network.bytes_sent
        self.spend(len(run.trace) + self._bytes_in_last_run / BYTES_PER_EVENT)
        self.notice(run.error)
        return None if isinstance(run.error, MessageStorm) or _is_stuck(run.error) else run


def _is_stuck(error: BaseException | Crash | None) -> bool:
    crash = error if isinstance(error, Crash) else crash_in(error)
    return isinstance(error, HandlerStuck) or (crash is not None and crash.kind is CrashKind.STUCK)
