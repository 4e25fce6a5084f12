"""A small deterministic simulator for ds101's `Node` class. Run this file to see a demonstration.

A node never touches a network, a clock or a disk. It asks its *context* to send a message, set a timer or store a
value. Here, the context is a `Machine`, which turns messages and timers into *events*: function calls that are due at
some virtual time. The `Simulator` makes these calls in order, and its clock jumps from each event to the next.

With a thread for each node, the operating system would choose the order, and a failure might never happen twice. Here,
every choice comes from a seed, so the same seed gives the same run.
"""

import heapq
from collections.abc import Callable, Mapping, Sequence
from copy import deepcopy
from functools import partial
from itertools import count
from random import Random

from ds101 import Message, Node, Timer, on
from ds101.model.node import attributes_of, handler_for, new_node, start_node
from ds101.model.storage import Storage

LATENCY = 0.001  # Every message takes this many seconds, so none overtakes another.


class Simulator:
    """A virtual clock, a queue of events, and a network that loses each message with probability `loss`."""

    def __init__(self, nodes: Mapping[str, type[Node]], seed: int = 0, loss: float = 0.0) -> None:
        self.seed = seed
        self.loss = loss
        self.random = Random(seed)
        self.now = 0.0
        self.events: list[tuple[float, int, Callable[[], None]]] = []  # A heap of (due time, number, action).
        self.numbers = count()  # Events that are due at the same time run in the order in which they were scheduled.
        self.machines = {name: Machine(self, name, nodes) for name in nodes}
        for machine in self.machines.values():
            machine.boot()

    def schedule(self, delay: float, action: Callable[[], None]) -> None:
        heapq.heappush(self.events, (self.now + delay, next(self.numbers), action))

    def wait(self, seconds: float) -> None:
        """Run the events that are due within this much virtual time, including those that they schedule."""
        end = self.now + seconds
        while self.events and self.events[0][0] <= end:
            self.now, _, action = heapq.heappop(self.events)
            action()
        self.now = end

    def transmit(self, sender: str, receiver: str, message: Message) -> None:
        if self.random.random() >= self.loss:
            machine = self.machines[receiver]
            self.schedule(LATENCY, partial(machine.deliver, message, sender, machine.incarnation))


class PowerFailure(BaseException):
    """Stops a handler partway. It is not an `Exception`, so a node's `except Exception` cannot catch it."""


class Machine:
    """The computer on which one node runs. A crash destroys the node, and only the machine's disk survives."""

    def __init__(self, simulator: Simulator, name: str, nodes: Mapping[str, type[Node]]) -> None:
        self.simulator = simulator
        self.id = name
        self.peers = tuple(peer for peer in nodes if peer != name)
        self.node_class = nodes[name]
        self.node: Node | None = None  # This is None while the machine is down.
        self.incarnation = 0  # Each restart begins a new incarnation of the node.
        self.disk: dict[str, bytes] = {}
        self.timers: dict[str, object] = {}  # Maps the repr of each pending timer to a ticket (see `set_timer`).
        self.outbox: list[tuple[str, Message]] = []  # The running handler's messages, each with its receiver.
        self.effects_until_crash: int | None = None  # Set this to crash after that many storage writes and sends.

    def boot(self) -> None:
        """Start the node as a new object, which knows only what is on the disk."""
        self.random = Random(f"{self.simulator.seed}/{self.id}/{self.incarnation}")
        self.storage = Storage(self.write, self.disk)  # It calls `write` for each assignment.
        self.node = new_node(self.node_class, self)
        self.run_handler(partial(start_node, self.node))

    def crash(self) -> None:
        self.node = None
        self.timers.clear()
        self.outbox.clear()

    def restart(self) -> None:
        self.incarnation += 1
        self.boot()

    def deliver(self, message: Message, sender: str, incarnation: int) -> None:
        # A crash breaks the node's connections, so a message for an earlier incarnation is lost even after a restart.
        if self.node is not None and incarnation == self.incarnation:
            self.run_handler(partial(self.handler_of(message), message, sender))

    def fire(self, timer: Timer, ticket: object) -> None:
        # Removing an event from a heap is slow, so the event of a canceled or replaced timer stays, and is ignored.
        if self.timers.get(repr(timer)) is ticket:
            del self.timers[repr(timer)]
            self.run_handler(partial(self.handler_of(timer), timer))

    def handler_of(self, event: Message | Timer) -> Callable[..., None]:
        name = handler_for(self.node_class, type(event))
        if name is None:
            raise TypeError(f"{self.id} has no handler for {event}.")
        handler: Callable[..., None] = getattr(self.node, name)
        return handler

    def run_handler(self, handler: Callable[[], None]) -> None:
        """Run a handler, and only then send its messages, so that a handler that raises sends nothing."""
        try:
            handler()
            assert self.node is not None
            self.storage.end_loans(attributes_of(self.node))  # This refuses a change that was never stored.
            for receiver, message in self.outbox:
                self.simulator.transmit(self.id, receiver, message)
                self.count_effect()
            self.outbox.clear()
        except (PowerFailure, Exception) as error:
            self.log(f"crashed with {error!r}")
            self.crash()

    def count_effect(self) -> None:
        if self.effects_until_crash is not None:
            self.effects_until_crash -= 1
            if self.effects_until_crash == 0:
                raise PowerFailure

    # The node calls the remaining methods, by way of `self.storage`, `self.send` and so on.

    def write(self, key: str, data: bytes | None) -> None:
        if data is None:
            del self.disk[key]
        else:
            self.disk[key] = data
        self.count_effect()  # If this raises, the write is already durable, and the handler's next line never runs.

    def send(self, receivers: Sequence[str], message: Message) -> None:
        for receiver in receivers:
            self.outbox.append((receiver, deepcopy(message)))  # As on a real network, nodes never share an object.

    def set_timer(self, timer: Timer, after: float | tuple[float, float]) -> None:
        if isinstance(after, tuple):
            after = self.random.uniform(*after)
        ticket = object()  # Only the event that holds a timer's latest ticket can fire it.
        self.timers[repr(timer)] = ticket
        self.simulator.schedule(after, partial(self.fire, deepcopy(timer), ticket))

    def cancel_timer(self, timer: Timer) -> None:
        self.timers.pop(repr(timer), None)

    def now(self) -> float:
        return self.simulator.now

    def log(self, text: str) -> None:
        print(f"{self.now():.3f} s  {self.id}: {text}")


class Transfer(Timer):
    """The timer for a bank's next transfer."""


class Bank(Node):
    """A bank that moves money between two accounts. It needs two writes for that, which is a bug."""

    def start(self) -> None:
        self.log(f"starts with {dict(self.storage)}")
        self.set_timer(Transfer(), after=(0.5, 1.5))

    @on(Transfer)
    def transfer(self, timer: Transfer) -> None:
        self.storage["checking"] = self.storage.get("checking", 100) - 10
        self.storage["savings"] = self.storage.get("savings", 0) + 10
        self.set_timer(timer, after=(0.5, 1.5))


if __name__ == "__main__":
    simulator = Simulator({"bank": Bank}, seed=1)
    simulator.machines["bank"].effects_until_crash = 3  # This is in the middle of the second transfer.
    simulator.wait(5)
    simulator.machines["bank"].restart()  # The accounts now add up to 90 instead of 100.

# The real simulator adds clients, partitions, random latencies, skewed clocks and a trace. Its `Simulator` consists of
# ds101/simulation/engine.py, ds101/simulation/event_queue.py and ds101/simulation/simulated_network.py, and its
# `Machine` of ds101/simulation/simulated_node.py and ds101/world/handler_run.py.
