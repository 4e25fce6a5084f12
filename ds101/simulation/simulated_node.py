"""A simulated node, with its handlers, timers, clock and disk."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache, partial
from random import Random
from typing import Any

import msgspec

from ds101.event import LATE
from ds101.model.crashes import crash_of
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, attributes_of, handler_for, new_node, start_node
from ds101.model.storage import Storage
from ds101.simulation.crash_probe import CrashSite, crash_probe
from ds101.simulation.envelope import Envelope, NodeNetwork
from ds101.simulation.event_buffer import EMPTY_BODY
from ds101.units import Seconds
from ds101.world.clock import Clock
from ds101.world.effects import OutgoingMessage, TimerKey
from ds101.world.handler_run import Killed, LiveContext
from ds101.world.state_changes import Watcher, format_changes
from ds101.world.step_observer import run_observed, step_observer

_crash_site = lru_cache(1_024)(CrashSite)  # Looking a site up is faster than constructing it.


class ArmedTimer(msgspec.Struct, frozen=True):
    """A pending timer, with the virtual time at which it is due and the event that set it."""

    timer: Timer
    at: Seconds
    cause: int


class SimulatedNode(LiveContext):
    """A node's current incarnation, together with the disk and clock that survive its crashes."""

    def __init__(self, name: str, node_class: type[Node], network: NodeNetwork, seed: str) -> None:
        index = network.nodes.index(name)
        peers = network.nodes[:index] + network.nodes[index + 1 :]  # Slicing is fast even with thousands of nodes.
        super().__init__(name, peers, network.machines, node_class)
        self.network, self._seed = network, seed
        self.disk: dict[str, bytes] = {}
        self.clock = Clock(lambda: network.queue.now)
        self.incarnation = -1
        self.lamport = 0
        self.alive = self.paused = False
        self.message: Message | None = None  # The latest message, which a stub forwards without encoding it again.
        self.message_body = EMPTY_BODY
        self.keeps_messages_intact = hasattr(node_class, "__ds101_keeps_messages_intact__")
        self._overdue: list[tuple[TimerKey, Seconds, int]] | None = None  # This is None unless timers are postponed.
        self._released_at: Seconds = 0.0
        self._watcher = Watcher()
        self._probe = crash_probe.get()
        self._observer = step_observer.get()
        self._event = self._last_effect = ""  # The current handler's progress, for the probe.

    def new_incarnation(self) -> None:
        """Begin a new incarnation with the contents of the disk, without running `start` yet."""
        self.incarnation += 1
        self.alive, self.paused = True, False
        self.random = Random(f"{self._seed}/{self.id}/{self.incarnation}")
        self.storage = Storage(self.save, self.disk)
        self.timers: dict[TimerKey, ArmedTimer] = {}
        self._alarms: dict[TimerKey, Seconds] = {}  # The time at which the event queue next checks each timer.
        self.backlog: list[tuple[Callable[..., object], tuple[Any, ...]]] = []  # Actions deferred by a pause.
        self.effects, self.effects_left = [], None
        self.handlers: dict[type, Callable[..., None]] = {}
        self.sender = ""
        self.node = new_node(self.node_class, self)

    def boot(self) -> None:
        """Run `start`."""
        self.cause = self.record("restart" if self.incarnation else "start")
        self._run("start", start_node, self.node)

    # Messages and timers

    def deliver(self, message: Message, envelope: Envelope) -> None:
        """Run the handler for a message. The caller has checked that the handler exists."""
        if self.crash_points and self.trigger_crash_point(envelope.type, "before"):
            return
        clock = envelope.clock
        self.lamport = (clock if clock > self.lamport else self.lamport) + 1
        self.cause = self.network.delivered(envelope, self.lamport)
        self.sender = envelope.src
        self.message = message
        self.message_body = envelope.body
        handler = self.handlers.get(type(message)) or self.handler(type(message))
        self._run(envelope.type, handler, message, envelope.src)
        self.sender = ""

    def _run(self, event: str, handler: Callable[..., None], *arguments: Any) -> None:
        self.network.running_node = self.id
        self._event, self._last_effect = "restart" if event == "start" and self.incarnation else event, ""
        if self._observer is not None:
            handler = partial(run_observed, self._observer, f"e{self.cause}", self.node, handler)
        if self.run_handler(event, handler, *arguments) and self._last_effect and self._crashes_before(""):
            self.crash_at(f"after {event}")
        self.network.running_node = ""
        if self.network.watched != () and self.alive:
            self._record_changes()

    def _crashes_before(self, effect: str) -> bool:
        """Report a crash site to the probe, and return whether the node must crash there."""
        if self._probe is None:
            return False
        if self._last_effect and self._probe(self.id, _crash_site(self._event, self._last_effect, effect)):
            return True
        self._last_effect = effect
        return False

    def _record_changes(self) -> None:
        """Record the attributes that the last handler changed."""
        if changed := self._watcher.changes(attributes_of(self.node), self.network.watched):
            self.record("change", self.cause, body=msgspec.json.encode(changed), detail=format_changes(changed))

    def handler(self, event: type) -> Callable[..., None]:
        """Return the bound method that handles this type of message or timer."""
        method = self.handlers.get(event)
        if method is None:
            method = self.handlers[event] = getattr(self.node, str(handler_for(self.node_class, event)))
        return method

    def _timer_due(self, name: TimerKey, at: Seconds, incarnation: int) -> None:
        """Fire a timer, unless it was canceled, postponed, or set before a crash."""
        if incarnation != self.incarnation or not self.alive or self._alarms.get(name) != at:
            return
        if self.paused:
            self.backlog.append((self._timer_due, (name, at, incarnation)))
            return
        if self._overdue is not None:
            self._overdue.append((name, at, incarnation))
            return
        del self._alarms[name]
        armed = self.timers.get(name)
        if armed is None:
            return
        if armed.at > at:
            self._set_alarm(name, armed.at)
            return
        if self.crash_points and self.trigger_crash_point(name.type, "before"):
            return
        del self.timers[name]
        detail = LATE if armed.at < self._released_at else ""
        self.cause = self.record("fire", armed.cause, name.type, name.body, detail)
        self._run(name.type, self.handler(type(armed.timer)), armed.timer)

    def _set_alarm(self, name: TimerKey, at: Seconds) -> None:
        self._alarms[name] = at
        self.network.queue.at(at, self._timer_due, name, at, self.incarnation)

    # Effects of handlers

    def transmit(self, message: OutgoingMessage) -> None:
        if self._probe and self._crashes_before(f"sending {message.type}"):
            raise Killed(f", after {self._last_effect}")
        self.lamport += 1
        self.network.send(self.id, message, self.lamport, self.cause)

    def write(self, key: str, data: bytes | None) -> None:
        if self._probe and self._crashes_before(f"storing {key!r}"):
            raise Killed(f", after {self._last_effect}")
        if data is None:
            self.disk.pop(key, None)
        else:
            self.disk[key] = data

    def start_timer(self, key: TimerKey, timer: Timer, seconds: Seconds) -> None:
        cause = self.record("set", self.cause, key.type, key.body)
        self._schedule(key, ArmedTimer(timer, self.network.queue.now + seconds / self.clock.rate, cause))

    def _schedule(self, name: TimerKey, armed: ArmedTimer) -> None:
        """Set a timer, keeping any earlier alarm. Most timers are postponed many times, so this saves queue entries."""
        self.timers[name] = armed
        alarm = self._alarms.get(name)
        if alarm is None or armed.at < alarm:
            self._set_alarm(name, armed.at)

    def stop_timer(self, key: TimerKey) -> None:
        if self.timers.pop(key, None) is not None:
            self.record("cancel", self.cause, key.type, key.body)

    def log(self, text: str) -> None:
        self.record("log", self.cause, detail=text)

    def now(self) -> Seconds:
        return self.clock.now()

    def crash_at(self, point: str) -> None:
        self.record("crash", self.cause, detail=f"SIGKILL {point}")
        self.die()
        self.network.on_crash_point(self.id)

    def crash_from_exception(self, error: BaseException) -> None:
        crash = crash_of(self.id, error)
        self.record("error", self.cause, detail=f"{crash.exception}: {crash.message}")
        self.record("crash", self.cause, detail=f"an exception: {crash.exception}")
        self.die()
        if isinstance(error, KeyboardInterrupt):  # The user has stopped the run, which is not a bug in the handler.
            self.network.running_node = ""
            raise error
        self.network.report_crash(crash, self.sender)

    def die(self) -> None:
        """Crash the node, which loses its memory and timers but keeps its disk."""
        self.alive = self.paused = False
        self.timers.clear()
        self.effects.clear()
        self.backlog.clear()

    # Injected faults

    def skew(self, offset: Seconds, rate: float) -> None:
        """Skew the clock, and let the remainder of each timer elapse at the new rate."""
        now, before = self.network.queue.now, self.clock.rate
        self.clock.skew(offset, rate)
        for name, armed in list(self.timers.items()) if self.alive else ():
            self._schedule(name, ArmedTimer(armed.timer, now + (armed.at - now) * before / rate, armed.cause))

    def postpone_timers(self) -> None:
        """Keep the timers from firing, also after a restart. The node still handles messages."""
        if self._overdue is None:
            self._overdue = []

    def release_timers(self) -> None:
        """Let the timers fire again, beginning with the overdue ones in their original order."""
        if self._overdue is None:
            return
        overdue, self._overdue = self._overdue, None
        self._released_at = self.network.queue.now
        for alarm in overdue:
            self.network.queue.at(self._released_at, self._timer_due, *alarm)

    def resume(self) -> None:
        """End a pause, and schedule the deferred actions in their original order."""
        self.paused = False
        backlog, self.backlog = self.backlog, []
        for action, arguments in backlog:
            self.network.queue.at(self.network.queue.now, action, *arguments)

    def record(self, kind: str, cause: int = 0, type_name: str = "", body: bytes = EMPTY_BODY, detail: str = "") -> int:
        """Record an event at this node, and return its number."""
        self.lamport += 1
        network = self.network
        return network.record.add(
            (kind, network.queue.now, self.id, self.lamport, cause, "", "", type_name, body, detail)
        )
