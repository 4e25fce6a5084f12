"""Systematic crash points: repeat an earlier trial, and crash a node at a site that its run is known to pass.

A simulation is deterministic, so the repeated trial reaches the same site at the same time. Sites that have been tried
least often come first. A repeated trial can itself be repeated, which reaches the sites in a node's recovery code.
If the system permits partitions, some repetitions isolate the node for a long time instead of crashing it.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from random import Random
from typing import NamedTuple

from ds101.simulation.crash_probe import CrashSite
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import PARTITION
from ds101.trials.generation.planning import with_faults
from ds101.trials.generation.repetition import has_room_for_client, spare_faults, until, with_later_use
from ds101.trials.scales import log_uniform
from ds101.trials.system import System
from ds101.trials.trial import Run, Trial
from ds101.units import Seconds

WRITE = "storing"  # This stands for a write to any key.
MAX_EXAMPLES = 12  # The number of recent runs that are remembered for each site.
TORN_WRITE_WEIGHT = 4  # A site between two storage writes is tried this many times as often as others.
AFTER_WRITE_WEIGHT = 2  # The weight of any other site that follows a storage write.
SHORT_OUTAGE = 5  # The usual limit on the time that a crashed node stays down, in units.

ISOLATION_SHARE = 0.25  # The share of the repetitions that isolate the node, if the system permits that.
USE_ISOLATED_CHANCE = 0.6  # A further client uses the node during or after its isolation.
TRUNCATION_CHANCE = 0.6  # Operations after the crash are removed. They cost time, and often overwrite the damage.
LONG_OUTAGE_CHANCE = 0.2  # The node may stay down for as long as the system permits.
SECOND_CRASH_CHANCE = 0.25  # The node crashes again soon after its restart.


class Group(NamedTuple):
    """Crash sites that are counted together.

    Sites that differ only in their storage keys form a group, because keys may come from clients. So do all sites of a
    handler that follow a send. They differ only in which messages are lost, and a protocol has so many of them that
    they would otherwise leave few trials for the sites between two writes.
    """

    node_class: str
    event: str
    follows_write: bool
    before: str  # The next effect after a write, without any key.

    @classmethod
    def of(cls, node_class: str, site: CrashSite) -> Group:
        """Return the group of a site in a node class."""
        if not site.follows_write:
            return cls(node_class, site.event, follows_write=False, before="")
        return cls(node_class, site.event, follows_write=True, before=WRITE if site.precedes_write else site.before)

    @property
    def handler(self) -> tuple[str, str]:
        """The class and the event, which identify the handler that contains these sites."""
        return self.node_class, self.event

    @property
    def weight(self) -> int:
        """How often this group is tried, relative to one whose sites do not follow a storage write."""
        if not self.follows_write:
            return 1
        if self.before == WRITE:
            return TORN_WRITE_WEIGHT
        return AFTER_WRITE_WEIGHT


class Example(NamedTuple):
    """A run that passed a site, with the node that did so and the times at which it did."""

    system: System
    trial: Trial
    events: int
    node: str
    times: list[Seconds]


class CrashSearch:
    """The crash sites that have been seen so far, and how often each has been tried."""

    def __init__(self, random: Random) -> None:
        self._random = random
        self._groups: dict[Group, dict[CrashSite, list[Example]]] = {}
        self._group_tries = Counter[Group]()
        self._isolations = Counter[tuple[str, str]]()  # By handler.
        self._site_tries = Counter[CrashSite]()

    def observe(self, system: System, trial: Trial, run: Run) -> None:
        """Remember the sites that a run passed."""
        if spare_faults(system, trial) < 1:
            return
        crashable = system.crashable_nodes
        earliest = system.warm_up if system.crashable is None else 0.0
        for (node, site), visits in run.crash_sites.items():
            times = visits[bisect_left(visits, earliest) :]
            if node not in crashable or not times:
                continue
            group = Group.of(run.classes[node].__name__, site)
            sites = self._groups.setdefault(group, {})
            examples = sites.setdefault(site, [])
            examples.append(Example(system, trial, len(run.trace), node, times))
            del examples[: -MAX_EXAMPLES * len(crashable)]

    def next_trial(self) -> tuple[System, Trial] | None:
        """Return a trial that crashes at one of the least frequently tried sites, or None if no site is known."""
        if not self._groups:
            return None
        return self._next_isolation() or self._next_crash()

    def _next_isolation(self) -> tuple[System, Trial] | None:
        """Return a trial that isolates a node, or None if this repetition should crash one instead."""
        random = self._random
        # Here and in `_next_crash`, a random fraction is added to each count to break ties.
        group = min(self._groups, key=lambda group: self._isolations[group.handler] + random.random())
        site = random.choice(list(self._groups[group]))
        example = self._example(group, site)
        if random.random() >= ISOLATION_SHARE:
            return None
        trial = self._with_isolation(example)
        if trial is None:
            return None
        self._isolations[group.handler] += 1
        return example.system, trial

    def _next_crash(self) -> tuple[System, Trial]:
        random = self._random
        group = min(self._groups, key=lambda group: (self._group_tries[group] + random.random()) / group.weight)
        site = min(self._groups[group], key=lambda site: self._site_tries[site] + random.random())
        self._group_tries[group] += 1
        self._site_tries[site] += 1
        example = self._example(group, site)
        return example.system, self._with_crash(example, site)

    def _example(self, group: Group, site: CrashSite) -> Example:
        """Choose a run that passed a site, with a preference for short ones."""
        candidates = self._random.choices(self._groups[group][site], k=2)
        return min(candidates, key=lambda example: example.events)

    def _with_isolation(self, example: Example) -> Trial | None:
        random = self._random
        system, trial, _, node, times = example
        targets = _partition_targets(system)
        if node not in targets or len(targets) < 2:
            return None
        others = [other for other in targets if other != node]
        at = random.choice(times)
        end = round(at + system.unit * system.max_outage * log_uniform(random, 0.15, 1), 6)
        partition = list(begin_and_end(at, end, "partition", [node], others))
        trial = with_faults(until(system, trial, at), [partition])
        if random.random() < USE_ISOLATED_CHANCE:
            return with_later_use(random, system, trial, node, random.choice((at, end)))
        return trial

    def _with_crash(self, example: Example, site: CrashSite) -> Trial:
        random = self._random
        system, trial, _, node, times = example
        unit = system.unit
        visit = random.randrange(len(times))
        at = times[visit]
        simultaneous_visits = visit - bisect_left(times, at)  # These come first at the same instant, and are skipped.
        if random.random() < TRUNCATION_CHANCE:
            truncated = until(system, trial, at)
            # Without a further client, only the remaining operations can reveal the damage.
            if system.crashable is not None or has_room_for_client(system, truncated):
                trial = truncated

        longest = min(system.max_outage, SHORT_OUTAGE)
        if random.random() < LONG_OUTAGE_CHANCE:
            longest = system.max_outage
        outage = round(unit * log_uniform(random, longest / 200, longest), 6)
        steps = [FaultEvent(at, "crash at", (node, tuple(site), simultaneous_visits, outage))]
        restart = at + outage
        if random.random() < SECOND_CRASH_CHANCE and spare_faults(system, trial) > 1:
            begin = round(restart + unit * log_uniform(random, 0.01, 2), 6)
            restart = round(begin + unit * log_uniform(random, 0.01, 1), 6)
            steps += begin_and_end(begin, restart, "crash", node)

        seconds = max(trial.seconds, round(restart + unit, 6))
        trial = with_faults(replace(trial, seconds=seconds), [steps])
        return with_later_use(random, system, trial, node, restart)


def _partition_targets(system: System) -> Sequence[str]:
    """Return the nodes that the system permits a partition to separate."""
    for kind in system.faults:
        if kind.events is PARTITION.events:
            return kind.targets or system.names
    return ()
