"""The trial generator, which turns the declaration of a system into a sequence of trials.

This counter stores its state in two writes, which is a bug that only a crash between them can reveal:

>>> from ds101 import Call, Message, Node, on
>>> from ds101.trials import first_failure
>>> from ds101.trials.fault_types import CRASH
>>> class Take(Message): pass
>>> class Ticket(Message):
...     number: int
>>> class Office(Node):
...     @on(Take)
...     def take(self, _, client):
...         ones, tens = self.storage.get("ones", 0), self.storage.get("tens", 0)
...         self.storage["ones"] = (ones + 1) % 10
...         self.storage["tens"] = tens + (ones == 9)
...         self.send(client, Ticket(10 * tens + ones))
>>> def office(random):
...     return System(nodes=1, unit=0.1, operations=[lambda turn: Take()], faults=[CRASH])
>>> def unique(run):
...     numbers = [ticket.body.number for ticket in run.sent(Ticket)]
...     return len(numbers) == len(set(numbers))
>>> first_failure(Office, unique, TrialGenerator(office, 1000)(Random(1))).verdict.value
'broken'
"""

from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from math import sqrt
from random import Random

from ds101.trials.arguments import check_count, check_function, check_number, check_random, invalid, tolerable
from ds101.trials.fault_types import FaultType
from ds101.trials.generation.crash_search import CrashSearch
from ds101.trials.generation.outage_search import OutageSearch
from ds101.trials.generation.planning import Size, plan_trial, swarm
from ds101.trials.generation.system_validation import SystemChecker
from ds101.trials.generation.timing_search import TimingSearch
from ds101.trials.scales import on_log_scale, size_at, subset
from ds101.trials.system import System
from ds101.trials.trial import Run, Trial

RAMP_TRIALS = 8  # The sizes of the first trials are scaled down, so that a simple bug gets a small counterexample.
# Sizes follow a low-discrepancy sequence, which covers each range more evenly than independent random draws would.
STEPS = (sqrt(2), sqrt(3), sqrt(5), sqrt(7))
FAULT_FREE_INTERVAL = 16  # One in this many new trials has no generated faults, beginning with the first.
TIMING_INTERVAL = 1000  # Timed trials follow the last of the others, and also each series of this many.
SYSTEM_REMEDY = "Pass a function that takes a random generator and returns a System, as in lambda random: System(...)."

Search = CrashSearch | OutageSearch


@dataclass(frozen=True)
class TrialGenerator:
    """A source of trials for a simulation. Call it with a random generator and an optional multiplier for `count`.

    Attributes:
        system: Draws a configuration of the system. It is called for each new trial.
        count: The number of trials. If the system permits delays, duplicates or old messages, up to an eighth as many
            follow, in which those messages are timed by what the nodes do.
        crash_share: The share of the trials that repeat an earlier one with a crash inside a handler. There are none if
            no node may crash on its own and restart.
        outage_share: The share of the trials that repeat an earlier one with a long fault, which begins while a message
            is in flight and affects its sender, its receiver or both. For each step of the protocol, the system's
            crashes, pauses and partitions are tried in the order in which it lists them.
        head_start_share: The share of the new trials that begin with about ten operations by the client c1 at one
            server, so that their counters reach two digits. The other operations go to them, or to clients and servers
            whose names begin with theirs, such as c11 and n11. The system's `max_operations` should be at least 20.
    """

    system: Callable[[Random], System]
    count: int
    crash_share: float = 0.4
    outage_share: float = 0.0
    head_start_share: float = 0.0

    def __call__(self, random: Random, size: int = 1) -> GeneratedTrials:
        """Return an iterator over `size * count` trials. It raises `Mistake` if it draws an invalid system."""
        with tolerable():
            check_function("system", self.system, SYSTEM_REMEDY)
            check_number("count", self.count, finite=False)
            check_number("size", size, finite=False)
            for name in ("crash_share", "outage_share", "head_start_share"):
                share = getattr(self, name)
                check_number(name, share)
                if share > 1:
                    raise invalid(name, share, "Use a share of the trials, from 0 to 1.")
            check_random(random)
        return GeneratedTrials(self, random, size * self.count)


class GeneratedTrials(Iterator[Trial]):
    """An iterator over trials. To get crash points, outages and timed messages, pass each trial's run to `observe`."""

    def __init__(self, generator: TrialGenerator, random: Random, count: int) -> None:
        self._generator = generator
        self._random = random
        self._left = count
        self._checker = SystemChecker()
        shares: dict[Search, float] = {
            CrashSearch(random): generator.crash_share,
            OutageSearch(random): generator.outage_share,
        }
        self._shares = {search: share for search, share in shares.items() if share}
        self._positions = [random.random() for _ in STEPS]
        self._new = 0
        self._repeated = Counter[Search]()
        self._timings = TimingSearch()
        self._latest: tuple[System, Trial] | None = None  # This is None after a timed trial.

    def __next__(self) -> Trial:
        is_due = self._left <= 0 or (self._new + self._repeated.total()) % TIMING_INTERVAL == 0
        if is_due and (timed := self._timings.next_trial()):
            self._latest = None
            return timed
        if self._left <= 0:
            self._checker.finish()
            raise StopIteration
        self._left -= 1
        self._latest = self._repeated_trial() or self._new_trial()
        _, trial = self._latest
        return trial

    def observe(self, run: Run) -> None:
        """Learn the crash sites and messages from the run of the most recent trial."""
        if not isinstance(run, Run):
            raise invalid("run", run, "Pass the result of trial.run(nodes).")
        if self._latest is None:
            self._timings.charge(run)
            return
        for search in self._shares:
            search.observe(*self._latest, run)
        self._timings.observe(*self._latest, run)

    def _repeated_trial(self) -> tuple[System, Trial] | None:
        """Repeat an earlier trial with a further fault, if such trials are below their share and a site is known."""
        counted = self._new + self._repeated.total() - RAMP_TRIALS / 2  # The first few trials are always new.
        for search, share in self._shares.items():
            if self._repeated[search] < share * counted and (repetition := search.next_trial()):
                self._repeated[search] += 1
                return repetition
        return None

    def _new_trial(self) -> tuple[System, Trial]:
        random = self._random
        system = self._generator.system(random)
        self._checker.check(system)
        self._new += 1
        size = self._next_size(system)
        if self._new > 1:
            swarmed = swarm(random, system)
            # A head start chooses its own servers, and a subset might lack those with similar names.
            system = replace(swarmed, servers=system.servers) if size.has_head_start else swarmed
        types: list[FaultType] = []
        if size.faults:
            types = random.choices(subset(random, system.faults), k=size.faults)
        return system, plan_trial(random, system, size, types)

    def _next_size(self, system: System) -> Size:
        """Advance the position in each dimension, and map it to the range that the system permits."""
        self._positions = [(position + step) % 1 for position, step in zip(self._positions, STEPS, strict=True)]
        ramp = min(1, self._new / RAMP_TRIALS)
        operations, clients, faults, outage = (ramp * position for position in self._positions)
        has_faults = bool(system.faults) and self._new % FAULT_FREE_INTERVAL != 1
        share = self._generator.head_start_share
        # An exponent below 1 moves a position toward the large end of its range, and one above 1 toward the small end.
        return Size(
            operations=size_at(operations**0.75, min(3, system.max_operations), system.max_operations),
            clients=size_at(sqrt(clients), 1, system.max_clients),
            faults=size_at(sqrt(faults), 1, system.max_faults) if has_faults else 0,
            outage=on_log_scale(outage**1.5, min(1, system.max_outage), system.max_outage),
            has_head_start=int(share * self._new) > int(share * (self._new - 1)),
        )


@dataclass(frozen=True)
class FullTrials:
    """A source of trials for real processes, where there is time for only a few.

    Each trial has the largest size that the system permits, and one fault of each type, up to `max_faults`.

    Attributes:
        system: Draws a configuration of the system.
        count: The number of trials.
    """

    system: Callable[[Random], System]
    count: int = 1

    def __call__(self, random: Random, size: int = 1) -> Iterator[Trial]:
        """Return an iterator over `size * count` trials. It raises `Mistake` if it draws an invalid system."""
        with tolerable():
            check_function("system", self.system, SYSTEM_REMEDY)
            check_count("count", self.count)
            check_count("size", size)
            check_random(random)
        return self._trials(random, size * self.count)

    def _trials(self, random: Random, count: int) -> Iterator[Trial]:
        checker = SystemChecker()
        for _ in range(count):
            system = self.system(random)
            checker.check(system)
            types = random.sample(system.faults, min(system.max_faults, len(system.faults)))
            largest = Size(system.max_operations, system.max_clients, len(types), system.max_outage)
            yield plan_trial(random, system, largest, types)
        checker.finish()
