"""The actions of fault events, and what each one does to a world."""

from collections import Counter
from collections.abc import Callable, Sequence
from enum import StrEnum
from functools import partial
from itertools import islice
from typing import Annotated
from weakref import WeakKeyDictionary

from msgspec import Meta, Struct, structs

from ds101.simulation import Simulation
from ds101.simulation.crash_probe import CrashSite
from ds101.world import World
from ds101.world.faults import CrashPoint, Drop, Link, Partition, StaleLink, TimedLink, participants

Candidates = Annotated[Sequence[str], Meta(min_length=1)]
Count = Annotated[int, Meta(ge=0)]
EndFault = Callable[[], object]
RECENT_EVENTS_PER_NODE = 30  # The length of the period in which the busiest node is determined.
_doomed = WeakKeyDictionary[World, set[str]]()  # The nodes that no fault event may restart.


class FaultKindName(StrEnum):
    """The kinds of fault that evidence counts."""

    CRASH = "crash"
    CRASH_IN_HANDLER = "mid-handler crash"  # This includes a crash point just before or after a handler.
    PERMANENT_CRASH = "permanent crash"
    PAUSE = "pause"
    PARTITION = "partition"
    LINK = "link fault"
    DROP = "targeted drop"
    SKEW = "clock skew"


class NodeAction(Struct, frozen=True):
    """An action on one node."""

    node: str


class Crash(NodeAction, frozen=True):
    """A crash between two handlers. A `CrashPoint` waits for a handler instead."""


class Restart(NodeAction, frozen=True):
    """The end of a crash. It also removes a crash point that has not triggered."""


class NoRestart(NodeAction, frozen=True):
    """A ban on restarts, which makes the node's current or next crash last for the rest of the run."""


class Pause(NodeAction, frozen=True):
    """A pause, during which the node's messages and timers wait."""


class Resume(NodeAction, frozen=True):
    """The end of a pause."""

    timers_first: bool = False


class CrashAt(NodeAction, frozen=True):
    """A crash for `outage` seconds, once the node has passed a site `skip` times. `CrashSiteProbe` injects it."""

    site: CrashSite
    skip: Count
    outage: Annotated[float, Meta(ge=0)]


class Skew(NodeAction, frozen=True):
    """A new offset and rate for the node's clock."""

    offset: float = 0.0
    rate: float = 1.0


class CrashBusiest(Struct, frozen=True):
    """A crash of the busiest of some nodes, which is usually the leader."""

    candidates: Candidates


class IsolateBusiest(Struct, frozen=True):
    """A partition between the busiest of some nodes, with this many companions, and the rest of them."""

    candidates: Candidates
    companions: Count


# A fault that a world can hold is its own action. An event that only ends such a fault has the action None.
Action = NodeAction | CrashBusiest | IsolateBusiest | Partition | Link | Drop | CrashPoint | None
Outage = Crash | Pause | CrashPoint  # These stop their node until a `Recovery`.
Recovery = Restart | Resume
# These first end the fault that has their event's number. For a crash, that is a crash point that has not triggered.
Ending = Crash | Pause | Recovery | None


def names_in(action: Action) -> Sequence[str]:
    """Return the names of the nodes and clients that an action involves."""
    if isinstance(action, NodeAction):
        return [action.node]
    if isinstance(action, CrashBusiest | IsolateBusiest):
        return action.candidates
    return participants(action) if action else ()


def apply(world: World, action: Action) -> EndFault | None:
    """Perform an action. Return the function that ends its fault, unless there is none or a `Recovery` does that."""
    match action:
        case Crash() | Restart() | Pause() | Resume():
            _change_condition(world, action)
        case NoRestart(node):
            _doomed.setdefault(world, set()).add(node)
        case Skew(node, offset, rate):
            world.skew(node, offset, rate)
        case CrashBusiest(candidates):
            busiest = _busiest(world, candidates)
            _change_condition(world, Crash(busiest))
            return partial(_change_condition, world, Restart(busiest))
        case IsolateBusiest(candidates, companions):
            busiest = _busiest(world, candidates)
            others = [node for node in candidates if node != busiest]
            return world.partition(sorted([busiest, *others[:companions]]), sorted(others[companions:])).end
        # Real processes cannot redeliver or time their messages, so only the loss remains of these two faults.
        case StaleLink() if not isinstance(world, Simulation):
            return world.hold(Link(action.a, action.b, loss=action.loss)).end
        case TimedLink() if not isinstance(world, Simulation):
            return None
        case StaleLink() | TimedLink() | Drop() | CrashPoint():
            return world.hold(action).end
        # Unlike `hold`, these two methods refuse an unknown node at once.
        case Link():
            return world.link(**structs.asdict(action)).end
        case Partition(sides, one_way):
            return world.partition(*sides, one_way=one_way).end
    return None


def _change_condition(world: World, action: Crash | Pause | Recovery) -> None:
    """Stop a node or bring it back, unless another fault or a bug has already changed its condition."""
    is_doomed = action.node in _doomed.get(world, ())
    match action, world.condition(action.node):
        case Crash(node), "running":
            world.crash(node)
        case Crash(node), "paused" if is_doomed:  # It must not survive its crash by being paused at that moment.
            world.crash(node)
        case Restart(node), "crashed" if not is_doomed:
            world.restart(node)
        case Pause(node), "running":
            world.pause(node)
        case Resume(node, timers_first), "paused":
            world.resume(node, timers_first=timers_first)


def _busiest(world: World, nodes: Sequence[str]) -> str:
    """Return the node that has recently sent the most messages, or the first one on real processes."""
    if not isinstance(world, Simulation):
        return nodes[0]
    # State changes are recorded only when a run is watched, which must not affect the choice.
    events = (entry for entry in reversed(world._simulated.record.entries) if entry[0] != "change")
    recent = islice(events, RECENT_EVENTS_PER_NODE * len(nodes))
    sends = Counter(node for kind, _, node, *_ in recent if kind == "send")
    return max(nodes, key=lambda node: sends[node])
