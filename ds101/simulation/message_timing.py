"""The delivery of late, repeated and old messages at moments that depend on what the nodes do.

An old message that arrives at a random time is usually harmless. A `TimedLink` waits until its receiver is likely to
mistake it for a current one. It needs no knowledge of the protocol, because it reacts only to sends and crashes.
"""

from collections import Counter
from collections.abc import Mapping
from random import Random
from typing import Protocol

from ds101.simulation.envelope import Envelope
from ds101.simulation.event_queue import EventQueue
from ds101.simulation.simulated_node import SimulatedNode
from ds101.simulation.stale_messages import OldMessage, StaleMessages
from ds101.units import Seconds
from ds101.world.faults import TimedLink, Timing
from ds101.world.network import Network

BURST_COPIES = 20
BURST_GAPS = (3, 10, 30)  # The time between two copies, in multiples of the highest latency.


class TimedNetwork(Protocol):
    """The part of a `SimulatedNetwork` that `MessageTiming` uses."""

    queue: EventQueue
    links: Network
    stale: StaleMessages

    @property
    def machines(self) -> Mapping[str, SimulatedNode]: ...

    def arrive(self, envelope: Envelope) -> None: ...

    def copy_of(self, old: OldMessage) -> Envelope: ...


class MessageTiming:
    """The state of a simulation's `TimedLink` faults."""

    def __init__(self, network: TimedNetwork, random: Random) -> None:
        self.faults: list[TimedLink] = []
        self._network = network
        self._random = random
        self._delayed: dict[tuple[str, str], list[Envelope]] = {}  # By sender and receiver.
        self._triggers = Counter[tuple[Timing, str, str, str]]()
        self._repeated: set[int] = set()  # The numbers of the requests that have had their chance to be repeated.
        self._bursts: set[tuple[str, str]] = set()
        self._sent_since_restart: set[tuple[str, int, str, str]] = set()

    def set_faults(self, faults: list[TimedLink]) -> None:
        """Replace the active faults. No message stays delayed after its fault has ended."""
        self.faults = faults
        for src, dst in list(self._delayed):
            if not self._applies(Timing.LATE, src, dst):
                self._release(src, dst)

    def after_crash(self, node: str) -> None:
        """Delay the messages that a crashed node has in flight."""
        network = self._network
        for _, (envelope,) in network.queue.pending_calls(network.arrive):
            is_to_peer = envelope.src == node and envelope.dst in network.machines
            if is_to_peer and self._applies(Timing.LATE, node, envelope.dst):
                network.queue.cancel(network.arrive, envelope)
                self._delayed.setdefault((node, envelope.dst), []).append(envelope)

    def before_send(self, new: Envelope) -> None:
        """Schedule whatever a new message between two nodes triggers."""
        # The delayed messages go first, because a delay must not reorder a link.
        self._release(new.src, new.dst)
        node = self._network.machines[new.src]
        if node.incarnation and self._applies(Timing.RESTART, new.dst, new.src):
            self._redeliver_after_restart(node, new)
        if node.handling is not None and node.handling.src == new.dst:
            self._repeat(node.handling)
        else:
            self._begin_burst(new)

    def _applies(self, timing: Timing, src: str, dst: str) -> bool:
        return any(fault.timing == timing and fault.applies_to(src, dst) for fault in self.faults)

    def _count(self, timing: Timing, message: Envelope) -> int:
        """Count a trigger. Frequent ones rarely take effect, or copies that are answered would multiply."""
        trigger = (timing, message.src, message.dst, message.type)
        self._triggers[trigger] += 1
        return self._triggers[trigger]

    def _schedule(self, envelope: Envelope) -> None:
        network = self._network
        due = network.links.in_order(envelope.src, envelope.dst, network.queue.now)
        network.queue.at(due, network.arrive, envelope)

    def _release(self, src: str, dst: str) -> None:
        for envelope in self._delayed.pop((src, dst), ()):
            self._schedule(envelope)

    def _redeliver_after_restart(self, node: SimulatedNode, new: Envelope) -> None:
        trigger = (node.id, node.incarnation, new.dst, new.type)
        if trigger in self._sent_since_restart:
            return
        self._sent_since_restart.add(trigger)
        for messages in self._old_messages(new.dst, node.id):
            if earlier := [old for old in messages if old.number < node.started]:
                self._schedule(self._network.copy_of(earlier[-1]))

    def _repeat(self, request: Envelope) -> None:
        if request.number in self._repeated or not self._applies(Timing.REPEAT, request.src, request.dst):
            return
        self._repeated.add(request.number)
        if self._random.random() ** 2 * self._count(Timing.REPEAT, request) < 1:
            # Like any duplicate, this one keeps its place on the link, and does not survive a crash of its receiver.
            self._network.queue.first(self._network.arrive, request)

    def _begin_burst(self, new: Envelope) -> None:
        link = (new.dst, new.src)
        if link in self._bursts or not self._applies(Timing.BURST, *link):
            return
        groups = self._old_messages(*link)
        if groups and self._random.random() * self._count(Timing.BURST, new) < 1:
            self._bursts.add(link)
            _, max_latency = self._network.links.latency
            gap = max_latency * self._random.choice(BURST_GAPS)
            old = self._random.choice(groups)[-1]
            self._network.queue.at(self._network.queue.now + gap, self._continue_burst, old, gap, BURST_COPIES)

    def _continue_burst(self, old: OldMessage, gap: Seconds, left: int) -> None:
        network = self._network
        if left and self._applies(Timing.BURST, old.src, old.dst):
            network.queue.at(network.queue.now + gap, self._continue_burst, old, gap, left - 1)
            network.arrive(network.copy_of(old))
        else:
            self._bursts.discard((old.src, old.dst))

    def _old_messages(self, src: str, dst: str) -> list[list[OldMessage]]:
        """Return the messages that were sent on a link, in one list for each type."""
        return list(self._network.stale.sent_to(dst).get(src, {}).values())
