"""The state of one cluster, which the controller shares with the code that launches nodes and handles their reports."""

import itertools
from collections.abc import Callable, Mapping
from typing import Any

import msgspec

from ds101.cluster.clients import Clients
from ds101.cluster.main_thread_waits import RealTimeWaits
from ds101.cluster.members import Member, Members
from ds101.cluster.node_process import NodeProcess
from ds101.cluster.outbound import Address
from ds101.cluster.trace_collector import TraceCollector
from ds101.cluster.watched_process import WatchedNodeProcess
from ds101.introspection.code_transfer import dump, walk
from ds101.model.messages import TypeRegistry
from ds101.model.mode import current_mode
from ds101.model.node import Node
from ds101.model.type_discovery import constant_sentinels, discover_types
from ds101.trace import Event
from ds101.world.faults import Drop, Fault
from ds101.world.state_changes import Names

_cluster_numbers = itertools.count(1)


class ClusterState(RealTimeWaits):
    """The nodes, clients, active faults and trace of one cluster."""

    control_address: Address  # where node processes register; set when the cluster starts
    clients_address: Address  # where nodes send their replies; set when the cluster starts
    clients_class = Clients
    always_reachable: frozenset[str] = frozenset()  # the nodes that a partition may not name
    extra_start_time = 0.0  # seconds that a node's start may take in addition to the usual limit

    def __init__(self, classes: Mapping[str, type[Node]], seed: int, first_port: int, trace_limit: int) -> None:
        super().__init__()
        self.name = f"world{next(_cluster_numbers)}"
        self.classes = dict(classes)
        self.seed = seed
        self.first_port = first_port
        self.nodes = tuple(classes)
        self.types: TypeRegistry = discover_types(*classes.values())
        self.sentinels = constant_sentinels(walk(list(classes.values())))
        self.pickled_classes = {cls: dump((cls, self.types, self.sentinels)) for cls in dict.fromkeys(classes.values())}
        self.types_of_nodes = set(self.types.values())  # the types that every node process knows
        self.added_types: list[bytes] = []  # the pickles of those that are not in `pickled_classes`
        self.collector = TraceCollector(trace_limit)
        self.members = Members()
        self.clients = self.clients_class(
            self.types,
            self.collector,
            str(seed),
            self.address_if_alive,
            self.members.token,
            self.thread,
            self.message_dropped,
        )
        self.active_faults: dict[str, Fault] = {}
        self.skews: dict[str, tuple[float, float, float, float]] = {}  # the arguments of each node's last skew
        self.mode = current_mode()
        self.watched: Names = ()  # the attributes whose changes are recorded

    @property
    def process_class(self) -> type[NodeProcess]:
        """The class that runs a node in its process."""
        return NodeProcess if self.watched == () else WatchedNodeProcess

    def process_factory(self, node: str) -> Callable[..., NodeProcess]:
        """Return the function that creates the `NodeProcess` in this node's process."""
        return self.process_class

    def live_members(self) -> list[Member]:
        """Return the nodes that have not crashed."""
        members = list(self.members.by_id.values())  # After a failed launch, the loop thread may still be adding some.
        return [member for member in members if not member.dead]

    def address_of(self, name: str) -> Address:
        """Return the address on which a node listens."""
        return "127.0.0.1", self.members.by_id[name].port

    def address_if_alive(self, name: str) -> Address | None:
        """Return the address on which a node listens, or None if the node has crashed."""
        return None if self.members.by_id[name].dead else self.address_of(name)

    def message_dropped(self, type_name: str, src: str, dst: str) -> None:
        """Count a dropped message against its `Drop` fault, so that a restarted node does not drop too many."""
        for name, fault in self.active_faults.items():
            if isinstance(fault, Drop) and fault.is_for(type_name) and fault.applies_to(src, dst):
                if fault.times > 1:
                    self.active_faults[name] = msgspec.structs.replace(fault, times=fault.times - 1)
                else:
                    del self.active_faults[name]
                return

    def record(self, kind: str, node: str = "", body: Mapping[str, Any] | None = None, detail: str = "") -> None:
        """Add an event that the cluster itself caused or observed, such as a pause or a crash, to the trace."""
        event_id = self.clients.recorder.next_id()
        self.collector.add(Event(event_id, kind, self.clients.now(), node, 0, body=body or {}, detail=detail))
