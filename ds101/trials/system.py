"""`System`, the declaration from which trials are generated: nodes, settings, operations and permitted faults."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar

from ds101.history import Call
from ds101.model.messages import Message
from ds101.simulation.simulation import LATENCY
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_types import CRASH, CRASH_BUSIEST, CRASH_LOOP, FaultType
from ds101.units import Seconds
from ds101.world.effects import interval

SETTLE_UNITS = 10
# These types let a node crash on its own and restart, so they permit a further crash at any of its sites.
SINGLE_CRASHES = (CRASH.events, CRASH_LOOP.events, CRASH_BUSIEST.events)


@dataclass(frozen=True)
class Turn:
    """The context in which an operation is generated.

    Attributes:
        client: The name of the client.
        node: The node that receives the request, unless the operation returns a `Call`.
        number: A number that is unique within the trial. Most count from 1, in the order of the planned times.
        earlier: The calls that have been generated for this client so far.
    """

    client: str
    node: str
    number: int
    earlier: Sequence[Call]


# An operation returns a request, a `Call`, or a list of them that the client performs in order.
Operation = Callable[[Turn], Message | Call | Sequence[Message | Call]]


@dataclass(frozen=True, kw_only=True)
class System:
    """One configuration of a system under test, together with its system model.

    Attributes:
        nodes: The number of nodes if they all have one class, and otherwise their names.
        unit: The protocol's characteristic time, such as its timeout. All generated durations are multiples of it.
        settings: Constants that are stored in the trial and passed to the function that builds the nodes. They may be
            numbers, strings, Booleans, None, and tuples of these.
        operations: The operations that clients may perform. Each trial uses the first one and a subset of the others.
        servers: The nodes that clients call. The default is all nodes.
        timeout: How long a client waits for each reply. The default is four units.
        max_clients: The largest number of concurrent clients.
        max_operations: The largest number of operations in a trial.
        faults: The types of fault that the system model permits. Each trial uses a subset.
        max_faults: The largest number of faults in a new trial. One fault of some types affects several nodes or links,
            and a list of `crashable` nodes adds further crashes.
        max_dead: `CRASH_FOREVER` kills no further node once this many are to stay down, whichever faults crash them.
        max_outage: The longest duration that the generator draws for a fault, in units. A disruption can last longer,
            because faults overlap, a crash loop has its own timing, and a link fault may last for the whole trial.
        crashable: The nodes that may crash in the middle of a handler. Each of their crash sites is tried in turn.
            By default, every crash that `faults` permits may occur in the middle of a handler.
        warm_up: The time before the first generated fault or operation, for example to let an election finish.
        fixed_workload: Further clients and their calls, which are not generated.
        fixed_faults: Further fault events, such as clock skews or a crash without a restart, which no other
            fault undoes.
        settle: The fault-free time between the end of all faults and operations and the audit. At least one copy
            of each delayed message arrives before this time begins. The default is ten units, or ten times the
            highest latency if that is longer.
        audit: The clients that inspect the system at the very end, and their calls. They call no dead node. A request
            that is meant only for dead nodes goes to a survivor of the same class, if there is one.
        latency: The (low, high) range of message delays in a simulation, in seconds.
    """

    nodes: int | Sequence[str]
    unit: Seconds
    settings: Mapping[str, Any] = field(default_factory=dict)

    operations: Sequence[Operation] = ()
    servers: Sequence[str] = ()
    timeout: Seconds | None = None
    max_clients: int = 24
    max_operations: int = 300

    faults: Sequence[FaultType] = ()
    max_faults: int = 12
    max_dead: int = 1
    max_outage: float = 300.0
    crashable: Sequence[str] | None = None

    warm_up: Seconds = 0.0
    fixed_workload: Mapping[str, Sequence[Call]] = field(default_factory=dict)
    fixed_faults: Sequence[FaultEvent] = ()
    settle: Seconds | None = None
    audit: Mapping[str, Sequence[Call]] = field(default_factory=dict)
    latency: tuple[Seconds, Seconds] = LATENCY

    _infers_lasting_crashes: ClassVar[bool] = True  # Whether a crash without a restart implies "no restart".

    @property
    def names(self) -> list[str]:
        """The names of the nodes."""
        if isinstance(self.nodes, int):
            return node_names(self.nodes)
        return list(self.nodes)

    @property
    def crashable_nodes(self) -> Sequence[str]:
        """The nodes whose crash sites are tried in turn. `crashable` may also be a single name."""
        if self.crashable is not None:
            return [self.crashable] if isinstance(self.crashable, str) and self.crashable else self.crashable or ()
        # A lab's system is used even if it is invalid, so its lists may hold anything.
        faults = self.faults if self.max_faults else ()
        crashes = [kind for kind in faults or () if getattr(kind, "events", None) in SINGLE_CRASHES]
        return [name for name in self.names if any(not kind.targets or name in kind.targets for kind in crashes)]

    @property
    def settling_time(self) -> Seconds:
        """The value of `settle`, or its default."""
        if self.settle is not None:
            return self.settle
        _, highest_latency = interval(self.latency)
        return SETTLE_UNITS * max(self.unit, highest_latency)


def node_names(n: int) -> list[str]:
    """Return the names that `n` nodes of one class have."""
    return [f"n{number}" for number in range(1, n + 1)]
