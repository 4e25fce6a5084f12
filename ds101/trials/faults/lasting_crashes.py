"""Crashes that last: keeping other faults from restarting a dead node, and keeping the audit away from it."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from ds101.history import Call
from ds101.trials.fault_actions import Crash, NoRestart, Restart
from ds101.trials.fault_event import FaultEvent
from ds101.trials.workload import Workload
from ds101.world.faults import CrashPoint


def doomed_nodes(events: Iterable[FaultEvent]) -> set[str]:
    """Return the nodes that these events keep from restarting."""
    return {event.action.node for event in events if isinstance(event.action, NoRestart)}


def made_to_last(events: Iterable[FaultEvent]) -> list[FaultEvent]:
    """Forbid the restart of each node that these events crash and do not restart.

    The ban is an event, so shrinking and replay lines keep it. Removing the other faults' restarts would not do,
    because the node that is busiest and the time at which a crash site is reached are known only during the run.
    """
    result = list(events)
    last_crashes: dict[str, FaultEvent] = {}  # Each node's first crash since its last restart.
    for event in sorted(result, key=lambda event: event.at):
        match event.action:
            case Restart(node):
                last_crashes.pop(node, None)
            case Crash(node) | CrashPoint(node):
                last_crashes.setdefault(node, event)
    for node, crash in last_crashes.items():
        if node not in doomed_nodes(event for event in result if event.at <= crash.at):
            # The ban has the crash's number, so that shrinking removes both. It goes first, because events with the
            # same time occur in order, and only a doomed node can crash while it is paused.
            result.insert(result.index(crash), FaultEvent(crash.at, "no restart", (node,), crash.fault))
    return result


def audit_of_survivors(audit: Workload, dead: Collection[str], classes: Mapping[str, type]) -> Workload:
    """Return an audit without calls to dead nodes.

    A request that the audit sends to no survivor goes to one of the dead node's class. If it were only left out, an
    audit of a single node would verify nothing in the very trials that test failover. If there is no such node, the
    evidence counts the trial as unaudited.
    """
    remaining = [call for _, calls in audit for call in calls if call.node not in dead]
    requests = [call.request for call in remaining]
    # The nodes that the audit already calls come first, because its author has chosen them.
    survivors = [node for node in (*(call.node for call in remaining), *classes) if node not in dead]

    def adapted(calls: Iterable[Call]) -> Iterator[Call]:
        for call in calls:
            if call.node not in dead:
                yield call
            elif call.request not in requests:
                peers = [node for node in survivors if classes.get(node) is classes[call.node]]
                if peers:
                    yield replace(call, node=peers[0])

    return tuple((name, tuple(adapted(calls))) for name, calls in audit)
