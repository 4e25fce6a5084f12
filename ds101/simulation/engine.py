"""The `Engine` behind a `Simulation`, which runs in virtual time on the caller's thread."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import wraps
from math import inf
from threading import RLock
from typing import Any, TypeVar

import msgspec

from ds101.errors import ClosedError, MessageStorm, Mistake, TooMuchSentError
from ds101.event import Event
from ds101.history import Operation
from ds101.model.code_transfer import dump, load, walk
from ds101.model.constants import Constants
from ds101.model.messages import Message, TypeRegistry
from ds101.model.node import Node, attributes_to_copy
from ds101.model.state import copy_error
from ds101.model.type_discovery import types_among
from ds101.simulation.event_buffer import EventBuffer
from ds101.simulation.event_queue import FOREVER, ZeroDelayLoop
from ds101.simulation.journal import Input, Journal, Position, Request
from ds101.simulation.simulated_network import SimulatedNetwork
from ds101.simulation.simulated_node import SimulatedNode
from ds101.simulation.stale_messages import OldMessage
from ds101.simulation.stdout_prefix import prefixed
from ds101.trace import Trace
from ds101.units import Seconds
from ds101.world.client import DefaultTimeout
from ds101.world.effects import outgoing
from ds101.world.engine import Condition, ReplyListener
from ds101.world.faults import CrashPoint, Fault, Partition, StaleLink, event_body, event_kind
from ds101.world.name_validation import crashed, paused, refused
from ds101.world.watchdog import MIN_HANDLER_TIMEOUT, handler_timeout

# The limit on zero-delay actions at one virtual time. The engine adds room for two rounds of all-to-all messages.
MAX_ZERO_DELAY_ACTIONS = 250_000
Method = TypeVar("Method", bound=Callable[..., Any])


def exclusive(method: Method) -> Method:
    """Make a method hold the engine's lock, since the live view handles clicks on a different thread than cells."""

    @wraps(method)
    def locked(self: SimulatedEngine, *args: Any, **kwargs: Any) -> Any:
        with self.lock:
            return method(self, *args, **kwargs)

    return locked  # type: ignore[return-value]


def journaled(name: str) -> Callable[[Method], Method]:
    """Make a method exclusive, and record each of its calls in the engine's journal under this name."""

    def decorate(method: Method) -> Method:
        @wraps(method)
        def recorded(self: SimulatedEngine, *arguments: Any) -> None:
            with self.lock:
                before = self.position()
                method(self, *arguments)
                self._journal(before, name, *arguments)

        return recorded  # type: ignore[return-value]

    return decorate


class SimulatedEngine:
    """The engine that drives all nodes of a simulation from its event queue whenever a `World` method waits."""

    def __init__(
        self, classes: Mapping[str, type[Node]], seed: int, latency: tuple[Seconds, Seconds], trace_limit: int
    ) -> None:
        self.lock = RLock()  # Reentrant, because a scheduled action may call `World` methods while another one waits.
        self.classes, self.nodes = dict(classes), tuple(classes)
        reachable = list(walk(list(classes.values())))
        self.types: TypeRegistry = types_among(reachable)
        self.record = EventBuffer(trace_limit)
        self.network = SimulatedNetwork(classes, self.types, str(seed), latency, self.record)
        self.network.on_crash_point = self._clear_crash_points
        self.queue = self.network.queue
        self.queue.max_zero_delay_actions = MAX_ZERO_DELAY_ACTIONS + 2 * len(classes) ** 2
        self.operations: list[Operation] = []
        self.faults: dict[str, Fault] = {}
        self.closed = False
        self._numbers: dict[str, int] = {}
        self._fault_numbers = itertools.count(1)
        self._constants = Constants(reachable)
        self.max_events: float = inf  # Exceeding either of these limits counts as a message storm.
        self.max_bytes: float = inf
        self.journal = Journal()
        self.rewinds = 0

    def start(self) -> None:
        """Boot all nodes at time 0."""
        with prefixed(self.network), self._unchanged_globals():
            machines = self.network.machines.values()
            for machine in machines:  # All nodes must be up first, so that messages sent in `start` reach them.
                machine.new_incarnation()
            for machine in machines:
                machine.boot()

    def raise_pending_errors(self) -> None:
        error = self.network.pending_errors.next()
        if error is not None:
            raise error

    def check(self) -> None:
        self.raise_pending_errors()
        if self.closed:
            raise ClosedError("This simulation is closed, and its nodes have stopped. Create a new Simulation.")

    # Inspection

    def _machine(self, node: str) -> SimulatedNode:
        return self.network.machines[node]

    def node_class(self, node: str) -> type[Node]:
        return self.classes[node]

    def condition(self, node: str) -> Condition:
        machine = self._machine(node)
        return "crashed" if not machine.alive else "paused" if machine.paused else "running"

    @exclusive
    def snapshot(self, node: str) -> dict[str, Any]:
        condition = self.condition(node)
        if condition != "running":
            raise crashed(node) if condition == "crashed" else paused(node)
        data = dump(attributes_to_copy(self._machine(node).node))
        try:
            attributes: dict[str, Any] = load(data)
        except (TypeError, RecursionError) as error:
            raise copy_error(error) from None
        return attributes

    @exclusive
    def trace(self) -> Trace:
        return self.record.trace(self.nodes)

    def now(self) -> Seconds:
        return self.queue.now

    @exclusive
    def since(self, count: int) -> list[Event]:
        """Return the events after the first `count`."""
        return self.record.since(count)

    @exclusive
    def in_flight(self) -> dict[str, Seconds]:
        """Return the arrival time of each message in flight, keyed by the id of its send event."""
        return {f"e{number}": when for number, when in self.network.in_flight().items()}

    # Replaying

    @property
    def steps(self) -> int:
        """The number of message arrivals and timer checks so far."""
        return self.queue.executed - self.journal.actions

    def position(self) -> Position:
        """Return the current point in the run."""
        now, errors = self.queue.now, self.network.pending_errors.count
        return Position(self.steps, now, self.queue.next_at > now, errors, self.record.count)

    def _journal(self, before: Position, method: str, *arguments: Any) -> None:
        self.journal.add(Input(before, self.position(), method, arguments))

    @exclusive
    def step(self, count: int, until: Seconds) -> None:
        """See `Simulation.step`."""
        target = self.steps + count
        self.run_until(lambda: self.steps >= target, None)
        self.queue.now = max(self.queue.now, min(until, self.queue.next_at))

    def take_over(self, other: SimulatedEngine) -> None:
        """Continue from the state of another engine, keeping this engine's lock and limits."""
        other.queue.max_zero_delay_actions = self.queue.max_zero_delay_actions
        other.rewinds = self.rewinds + 1
        vars(self).update(vars(other), lock=self.lock, max_events=self.max_events, max_bytes=self.max_bytes)

    # Faults

    @exclusive
    def intercept(self, message: str, delay: Seconds | None) -> bool:
        """See `Simulation.intercept`."""
        number, before = message.removeprefix("e"), self.position()
        found = number.isdecimal() and self.network.intercept(int(number), delay)
        if found:
            self._journal(before, "intercept", message, delay)
        return found

    @journaled("crash")
    def kill(self, node: str) -> None:
        machine = self._machine(node)
        machine.record("crash", detail="SIGKILL")
        machine.die()

    def _clear_crash_points(self, node: str) -> None:
        """Remove all of a node's crash points after one of them has triggered."""
        for name, fault in list(self.faults.items()):
            if isinstance(fault, CrashPoint) and fault.node == node:
                del self.faults[name]
        self._machine(node).crash_points = {}

    @journaled("restart")
    def revive(self, node: str) -> None:
        with prefixed(self.network), self._unchanged_globals():
            self._machine(node).new_incarnation()
            self._machine(node).boot()

    @journaled("pause")
    def pause(self, node: str) -> None:
        self._machine(node).paused = True
        self.network.note("pause", node)

    @journaled("resume")
    def resume(self, node: str) -> None:
        self.network.note("resume", node)
        self._machine(node).resume()

    @journaled("postpone_timers")
    def postpone_timers(self, node: str) -> None:
        self._machine(node).postpone_timers()

    @journaled("release_timers")
    def release_timers(self, node: str) -> None:
        self._machine(node).release_timers()

    @journaled("redeliver")
    def redeliver(self, message: str) -> None:
        """See `Simulation.redeliver`."""
        digits = message.removeprefix("e")
        index = int(digits) - 1 - self.record.cut if digits.isdecimal() else -1
        if 0 <= index < len(self.record.entries):
            kind, _, _, clock, _, src, dst, type_name, body, _ = self.record.entries[index]
            if kind == "send" and src in self.classes and dst in self.classes:
                self.network.redeliver(OldMessage(src, dst, type_name, body, clock, int(digits)))
                return
        raise Mistake(f"{message!r} is not a message between two nodes. Pass the id of its send event in the trace.")

    @journaled("skew")
    def skew(self, node: str, offset: Seconds, rate: float) -> None:
        self._machine(node).skew(offset, rate)
        body = msgspec.json.encode({"offset": offset, "rate": rate})
        self.network.note("skew", node, body, f"offset {offset:g} s, rate {rate:g}")

    @exclusive
    def add_fault(self, fault: Fault) -> str:
        kind, before = event_kind(fault), self.position()
        name = f"{kind}{next(self._fault_numbers)}"
        self.faults[name] = fault
        self._apply()
        if kind in ("partition", "link"):
            self.network.note(kind, "", msgspec.json.encode(event_body(fault, name)), repr(fault))
        self._journal(before, "hold", fault, name)
        return name

    @exclusive
    def end(self, names: list[str]) -> None:
        before = self.position()
        partitions = [name for name, fault in self.faults.items() if isinstance(fault, Partition)]
        ended = {name: self.faults.pop(name) for name in names if name in self.faults}
        self._apply()
        for name, fault in ended.items():
            self.network.note("heal", "", msgspec.json.encode({"fault": name}), event_kind(fault))
        if ended:
            self._journal(before, "heal" if list(ended) == partitions else "end", list(ended))

    def _apply(self) -> None:
        points = {name: fault for name, fault in self.faults.items() if isinstance(fault, CrashPoint)}
        self.network.links.hold({name: fault for name, fault in self.faults.items() if name not in points})
        self.network.stale.faults = [fault for fault in self.faults.values() if isinstance(fault, StaleLink)]
        self.network.release()
        for machine in self.network.machines.values():
            machine.crash_points = {name: point for name, point in points.items() if point.node == machine.id}

    # Client calls

    def next_call(self, client: str) -> str:
        self._numbers[client] = self._numbers.get(client, 0) + 1
        return f"{client}.{self._numbers[client]}"

    @exclusive
    def request(
        self, address: str, node: str, message: Message, caller: ReplyListener | None, cause: str | None
    ) -> None:
        network, before = self.network, self.position()
        request = Request(address.rpartition(".")[0], node, message)
        try:
            if caller is not None and not self._machine(node).alive:
                with suppress(Mistake):
                    request.body = outgoing((node,), message, network.machines)[0].body
                caller.answered(None, refused(node))
                return
            request.invalid = True  # This remains so if the encoding fails.
            (encoded,) = outgoing((node,), message, network.machines)
            request.body, request.invalid = encoded.body, False
            if caller is not None:
                network.calls[address] = caller
            network.clock += 1
            network.send(address, encoded, network.clock, int(cause[1:]) if cause else 0)
        finally:
            self.journal.add_request(before, self.position(), request, caller)

    @exclusive
    def hang_up(self, address: str) -> None:
        if (caller := self.network.calls.pop(address, None)) is not None:
            self._journal(self.position(), "give_up", caller)

    @exclusive
    def note_operation(self, kind: str, operation: Operation, number: int, cause: str | None, detail: str) -> str:
        network = self.network
        network.clock += 1
        body = msgspec.json.encode({"op": number})
        earlier = int(cause[1:]) if cause else 0
        request = type(operation.request).__name__
        entry = (kind, self.queue.now, operation.client, network.clock, earlier, "", "", request, body, detail)
        return f"e{self.record.add(entry)}"

    def do(self, function: Callable[[], object]) -> None:
        function()

    # Waiting

    def settled(self, caller: Any, timeout: Seconds) -> bool:
        """Wait for a call. An explicit timeout also applies in real time, since a stuck handler stops virtual time."""
        if timeout is None or isinstance(timeout, DefaultTimeout):
            return self.run_until(lambda: caller.done, timeout)
        real_timeout = max(timeout, MIN_HANDLER_TIMEOUT)
        with handler_timeout(real_timeout, again=real_timeout):
            return self.run_until(lambda: caller.done, timeout)

    @exclusive
    def soon(self, action: Callable[[], object]) -> None:
        self.queue.undelayed = 0  # A client's call has completed, so a zero-latency workload is making progress.
        self.queue.at(self.queue.now, self._run_action, action)

    @exclusive
    def later(self, seconds: Seconds, action: Callable[[], object]) -> None:
        self.queue.at(self.queue.now + seconds, self._run_action, action)

    def _run_action(self, action: Callable[[], object]) -> None:
        self.journal.actions += 1
        action()

    @journaled("schedule")
    def schedule(self, seconds: Seconds, action: Callable[[], object]) -> None:
        """Like `later`, but keep the action pending if the run is rewound to a time before it."""
        self.queue.at(self.queue.now + seconds, self._run_scheduled, action)

    def _run_scheduled(self, action: Callable[[], object]) -> None:
        self.journal.actions += 1
        self._journal(self.position(), "action", action)
        if not self.journal.replaying:
            action()

    @journaled("action")
    def skip(self, action: Callable[[], object]) -> None:
        """Remove an action that was passed to `schedule`."""
        self.queue.cancel(self._run_scheduled, action)

    @exclusive
    def run_until(self, condition: Callable[[], object] | None, timeout: Seconds | None) -> bool:
        deadline = FOREVER if timeout is None else self.queue.now + timeout
        condition = condition if self.max_events == self.max_bytes == inf else self._with_storm_limits(condition)
        with prefixed(self.network), self._unchanged_globals():
            try:
                return self.queue.run_until(condition, deadline)
            except ZeroDelayLoop:
                raise self._zero_delay_error() from None

    def _zero_delay_error(self) -> MessageStorm:
        """Return the error for a loop without delays, naming the most recent timers and messages."""
        recent = self.record.since(self.record.count - 20)
        looping = sorted({f"{event.type} at {event.node}" for event in recent if event.kind in ("fire", "deliver")})
        return MessageStorm(
            f"Virtual time does not advance: at {self.queue.now:g} s, {self.queue.undelayed:,} events were scheduled "
            f"without any delay (most recently {', '.join(looping) or 'actions passed to later()'}). Give the timers "
            "or the latency a positive delay. If the loop does end, raise the limit with Simulation(most_events=...)."
        )

    def _with_storm_limits(self, condition: Callable[[], object] | None) -> Callable[[], object]:
        """Wrap a condition so that it raises an error once the limit on events or bytes is exceeded."""

        def met() -> object:
            if self.network.bytes_sent > self.max_bytes:
                raise TooMuchSentError(
                    f"More than {self.max_bytes / 1e6:,.0f} MB had been sent after {self.queue.now:.2f} s. Look for "
                    "messages that keep growing or that are resent without end."
                )
            if self.record.count > self.max_events:
                if self.queue.undelayed > self.max_events / 4:
                    raise self._zero_delay_error()
                raise MessageStorm(
                    f"More than {self.max_events:,} events had occurred after {self.queue.now:.2f} s, so messages or "
                    "timers keep multiplying. Look for a handler that replies to a reply."
                )
            return condition is not None and condition()

        return met

    @contextmanager
    def _unchanged_globals(self) -> Iterator[None]:
        """Raise `Mistake` if a handler modifies a constant. On real processes, only one node would see the change."""
        self._constants.record()
        yield
        self._constants.check()

    def close(self) -> None:
        self.closed = True
