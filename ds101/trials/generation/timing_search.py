"""Timed messages: repeat an earlier trial, and let late, repeated or old messages arrive when they matter most.

A system permits a timing only on the links to which the corresponding type of fault applies. Each run shows which
types of message would have triggered which timing, and the combinations that have been tried least often come first.

These trials are made in addition to the others and use their own random numbers, so they never displace a trial that
would have found a bug.
"""

from collections import Counter
from collections.abc import Callable
from functools import cache, lru_cache
from random import Random
from typing import NamedTuple

from ds101.event import Event
from ds101.trials.fault_actions import CrashAt
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import Pair
from ds101.trials.generation.planning import with_faults
from ds101.trials.generation.repetition import spare_faults
from ds101.trials.system import System
from ds101.trials.trial import Run, Trial
from ds101.units import Seconds
from ds101.world.faults import ANY_NODE, Link, Timing

SHARE = 1 / 8  # The limit on the number of timed trials and on their events, relative to the other trials.
MAX_EXAMPLES = 12  # The number of recent runs that are remembered for each trigger.
EXTRA_TIME = 4  # How long the timings last after the last generated fault or operation, in units.
OTHER_TIMING_CHANCE = 0.5
CRASH_TIMINGS = (Timing.LATE, Timing.RESTART)
# How often each timing is tried. One that depends on a crash has few chances in a run, so it needs more trials.
WEIGHTS = {Timing.LATE: 4, Timing.RESTART: 2, Timing.REPEAT: 1, Timing.BURST: 1}

Links = dict[Timing, list[Pair]]


class Trigger(NamedTuple):
    """A timing, and a type of message that it delays or reacts to."""

    timing: Timing
    type: str


class Example(NamedTuple):
    """A trial whose run had a trigger, with the number of events in that run."""

    system: System
    trial: Trial
    events: int


class TimingSearch:
    """The triggers that have been seen so far, and how often each has been tried."""

    def __init__(self) -> None:
        self._examples: dict[Trigger, list[Example]] = {}
        self._timing_tries = Counter[Timing]()
        self._trigger_tries = Counter[Trigger]()
        self._trials_left = 0.0
        self._events_left = 0.0
        self._random: Random | None = None

    def observe(self, system: System, trial: Trial, run: Run) -> None:
        """Remember the triggers in the run of an ordinary trial."""
        links = _permitted_links(system)
        if not links or not run.is_simulated:
            return
        self._random = self._random or Random(f"{trial.seed}/timing")
        self._trials_left += SHARE
        self._events_left += SHARE * len(run.trace)
        if run.error is not None or spare_faults(system, trial) < 1:
            return
        for trigger in _triggers(run, links, system.warm_up, _end(system, trial)):
            examples = self._examples.setdefault(trigger, [])
            examples.append(Example(system, trial, len(run.trace)))
            del examples[:-MAX_EXAMPLES]

    def charge(self, run: Run) -> None:
        """Count the events of a timed trial against the limit."""
        self._events_left -= len(run.trace)

    def next_trial(self) -> Trial | None:
        """Return a trial for one of the least frequently tried triggers, or None if none is known or affordable."""
        random = self._random
        if random is None or not self._examples or self._trials_left < 1 or self._events_left <= 0:
            return None
        self._trials_left -= 1
        # The random fractions break ties.
        timings = dict.fromkeys(trigger.timing for trigger in self._examples)
        timing = min(timings, key=lambda timing: (self._timing_tries[timing] + random.random()) / WEIGHTS[timing])
        triggers = [trigger for trigger in self._examples if trigger.timing == timing]
        trigger = min(triggers, key=lambda trigger: self._trigger_tries[trigger] + random.random())
        self._timing_tries[timing] += 1
        self._trigger_tries[trigger] += 1

        examples = self._examples[trigger]
        example = min(random.choices(examples, k=2), key=lambda example: example.events)
        examples[:] = [other for other in examples if other is not example]
        if not examples:
            del self._examples[trigger]
        return with_timing(random, example.system, example.trial, timing)


def with_timing(random: Random, system: System, trial: Trial, timing: Timing) -> Trial:
    """Add this timing to a trial, and perhaps others, on all links on which the system permits them."""
    end = _end(system, trial)
    faults = []
    for other, pairs in _permitted_links(system).items():
        # Earlier copies would change the run, and so the messages that are in flight at a crash.
        fits = timing not in CRASH_TIMINGS or other in CRASH_TIMINGS
        if other == timing or (fits and random.random() < OTHER_TIMING_CHANCE):
            faults += [list(begin_and_end(system.warm_up, end, "timed", *pair, other.value)) for pair in pairs]
    return with_faults(trial, faults)


def _permitted_links(system: System) -> Links:
    links: Links = {}
    # A lab's system is used even if it is invalid, so its lists may hold anything.
    for kind in (system.faults or ()) if system.max_faults else ():
        for timing in getattr(kind, "timings", ()):
            pairs = links.setdefault(timing, [])
            pairs += [pair for pair in kind.targets or [(ANY_NODE, ANY_NODE)] if pair not in pairs]
    return links


def _end(system: System, trial: Trial) -> Seconds:
    """Return the time at which the timings end, as a link fault does that lasts for a whole trial."""
    times = [system.warm_up]
    fixed = {(step.at, step.verb) for step in system.fixed_faults}
    for step in trial.faults.steps:
        if isinstance(step.action, CrashAt):
            times.append(step.at + step.action.outage)
        elif (step.at, step.verb) not in fixed:
            times.append(step.at)
    for client, calls in trial.workload:
        if client not in system.fixed_workload:
            times += [getattr(call, "at", 0.0) for call in calls]
    return round(max(times) + EXTRA_TIME * system.unit, 6)


@lru_cache(maxsize=4096)
def _covers(a: str, b: str, src: str, dst: str) -> bool:
    return Link(a, b).applies_to(src, dst)


def _timings_by_link(links: Links) -> Callable[[str, str], list[Timing]]:
    @cache
    def timings(src: str, dst: str) -> list[Timing]:
        return [timing for timing, pairs in links.items() if any(_covers(*pair, src, dst) for pair in pairs)]

    return timings


def _is_retry(send: Event, earlier: list[Event]) -> bool:
    """Return whether a message repeats an earlier one, in which case a late reply probably fits it anyway."""
    return any(other.type == send.type and other.body == send.body for other in earlier)


def _triggers(run: Run, links: Links, begin: Seconds, end: Seconds) -> list[Trigger]:
    """Return the triggers that occurred between two times, in a fixed order."""
    timings_of = _timings_by_link(links)
    nodes = run.classes
    triggers: set[tuple[Timing, str]] = set()
    in_flight: dict[str | None, Event] = {}
    interrupted: dict[Pair, str] = {}  # The type of the last message that was in flight when its sender crashed.
    sent: dict[Pair, list[Event]] = {}
    used_before_restart: set[Pair] = set()
    late_types: set[str] = set()
    answered_types: set[str] = set()
    delivery: Event | None = None
    for event in run.trace:
        if event.at > end:
            break
        kind = event.kind
        if kind == "send" and event.src in nodes and event.dst in nodes:
            in_flight[event.id] = event
            link = (event.src, event.dst)
            reverse = (event.dst, event.src)
            earlier = sent.setdefault(link, [])
            timings = timings_of(*link) if event.at >= begin else []
            late_type = interrupted.pop(link, None)
            if late_type and Timing.LATE in timings and not _is_retry(event, earlier):
                late_types.add(late_type)
            earlier.append(event)
            if reverse in used_before_restart and Timing.RESTART in timings:
                triggers.add((Timing.RESTART, event.type))
            if delivery is not None and event.cause == delivery.id and event.dst == delivery.src:
                answered_types.add(delivery.type)
                if Timing.REPEAT in timings:
                    triggers.add((Timing.REPEAT, delivery.type))
            elif reverse in sent and Timing.BURST in timings:
                triggers.add((Timing.BURST, event.type))
        elif kind == "deliver":
            delivery = event
            in_flight.pop(event.cause, None)
        elif kind == "drop":
            in_flight.pop(event.cause, None)
        elif kind == "crash":
            for send in in_flight.values():
                if send.src == event.node:
                    interrupted[send.src, send.dst] = send.type
        elif kind == "restart":
            used_before_restart.update(link for link in sent if link[1] == event.node)
    # A late request causes a late reply, which makes it more promising than all other late messages together.
    triggers.update((Timing.LATE, name if name in answered_types else "") for name in late_types)
    return [Trigger(*trigger) for trigger in sorted(triggers)]
