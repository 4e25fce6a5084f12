"""Outages in the middle of an exchange: repeat an earlier trial, and begin a long fault while a message is in flight.

A message is in flight for a tiny part of a run, so a fault at a random time rarely interrupts an exchange. This search
takes the time from a run instead, and therefore needs no knowledge of the protocol. It finds code that gives up waiting
for its peer, such as a lock that expires or a limit on retries.
"""

from collections import Counter
from collections.abc import Iterator
from random import Random
from typing import NamedTuple

from ds101.trials.fault_types import FaultType, Window
from ds101.trials.faults.lasting_crashes import doomed_nodes
from ds101.trials.generation.planning import exceeds_max_dead, protected, with_faults
from ds101.trials.generation.repetition import until, with_later_use
from ds101.trials.generation.resume_order import with_resume_order
from ds101.trials.system import System
from ds101.trials.trial import Run, Trial
from ds101.units import Seconds

MAX_EXAMPLES = 100  # The number of recent messages that are remembered for each step.
SHORTEST_OUTAGE = 0.4  # As a share of the longest one that the system permits.
TRUNCATION_CHANCE = 0.6  # Operations that were planned for after the beginning of the outage are removed.
LATE_USE_CHANCE = 0.5  # A further client arrives near the end of the outage, when a timeout may have expired.
LATE_USE = 0.8  # The share of the outage that has passed by then.


class ProtocolStep(NamedTuple):
    """A step of a protocol: the type of a message, and that of the message or timer whose handler sent it."""

    message: str
    cause: str


class Example(NamedTuple):
    """A message of an earlier run, with its sender and receiver, and a time at which it was in flight."""

    system: System
    trial: Trial
    ends: tuple[str, str]
    at: Seconds


class OutageSearch:
    """The steps that have been seen so far, and how often each has been interrupted."""

    def __init__(self, random: Random) -> None:
        self._random = random
        self._examples: dict[ProtocolStep, list[Example]] = {}
        self._tries = Counter[ProtocolStep]()
        self._latest: Trial | None = None

    def observe(self, system: System, trial: Trial, run: Run) -> None:
        """Remember the messages of a run, unless it already had one of these outages."""
        if trial is self._latest:
            return
        for step, example in _messages(system, trial, run):
            examples = self._examples.setdefault(step, [])
            examples.append(example)
            del examples[:-MAX_EXAMPLES]

    def next_trial(self) -> tuple[System, Trial] | None:
        """Return a trial that interrupts one of the least frequently tried steps, or None if no step is known."""
        if not self._examples:
            return None
        random = self._random
        step = min(self._examples, key=lambda step: self._tries[step] + random.random())  # The fraction breaks ties.
        example = random.choice(self._examples[step])
        kinds = _fault_types(example.system, example.ends)
        self._latest = self._with_outage(example, kinds[self._tries[step] % len(kinds)])
        self._tries[step] += 1
        return example.system, self._latest

    def _with_outage(self, example: Example, kind: FaultType) -> Trial:
        random = self._random
        system, trial, ends, at = example
        if random.random() < TRUNCATION_CHANCE:
            trial = until(system, trial, at)
        duration = system.unit * system.max_outage * random.uniform(SHORTEST_OUTAGE, 1)
        window = Window(at, round(at + duration, 6), system.unit)
        events = protected(system, kind.among(*ends).draw(random, system.names, window))
        if not exceeds_max_dead(system, kind, events, doomed_nodes(trial.faults.steps)):
            trial = with_faults(trial, [events])
        trial = with_resume_order(trial)
        if random.random() < LATE_USE_CHANCE:
            return with_later_use(random, system, trial, random.choice(ends), at + LATE_USE * duration)
        return trial


def _messages(system: System, trial: Trial, run: Run) -> Iterator[tuple[ProtocolStep, Example]]:
    """Yield the delivered messages that the system permits a fault to interrupt."""
    events = {event.id: event for event in run.trace if event.at <= trial.seconds}
    for delivery in events.values():
        send = events.get(delivery.cause or "")
        if delivery.kind != "deliver" or send is None or delivery.src == delivery.dst:
            continue
        ends = (delivery.src, delivery.dst)
        at = round((send.at + delivery.at) / 2, 6)
        if at >= system.warm_up and _fault_types(system, ends):
            cause = events.get(send.cause or "")
            yield ProtocolStep(send.type, cause.type if cause else ""), Example(system, trial, ends, at)


def _fault_types(system: System, ends: tuple[str, str]) -> list[FaultType]:
    """Return the crashes, pauses and partitions that may affect both of these nodes."""
    return [kind for kind in system.faults if not kind.on_links and set(ends) <= set(kind.targets or system.names)]
