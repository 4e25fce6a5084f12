"""Conversion of a path through the state space to a `Trace`, by running its handlers again and recording the events."""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from itertools import dropwhile
from typing import Any

import msgspec

from ds101.canonical import CanonicalValue
from ds101.explorer.message_table import Envelope
from ds101.explorer.schedule import PathStep
from ds101.explorer.spaces.late_messages import arriving_late
from ds101.explorer.spaces.space import Fields, Space
from ds101.explorer.spaces.steps import Step
from ds101.explorer.spaces.transitions import Run
from ds101.model.known_names import KnownNames
from ds101.model.program import Program
from ds101.model.stable_text import stable_repr
from ds101.text import MISSING, counted, join_names
from ds101.trace import Event, Trace, base_name
from ds101.world.effects import Effect, Logged, OutgoingMessage, Printed, Saved, TimerKey, TimerRequest
from ds101.world.state_changes import Changes, StorageWatcher, format_changes
from ds101.world.step_observer import announcing_crash

LOOP_NOTE = "what follows can repeat forever"
STEP = 0.001  # Seconds of trace time per step. The model checker has no clock, so the value is arbitrary.


def trace_of(space: Space, run: Sequence[PathStep]) -> Trace:
    """Return the trace of a run, in the same format as the other runtimes. Its times only indicate order."""
    builder = _TraceBuilder(space)
    for taken, arriving in zip(run, arriving_late(space, run), strict=True):
        builder.survivors = {space.messages.envelopes[envelope] for envelope in arriving}
        builder.add(*taken)
    callers = {event.node for event in builder.events if event.kind == "invoke"}
    lanes = [name for name in space.names if name in space.nodes or name in callers]
    known = KnownNames(space.nodes, space.names[len(space.nodes) :], tuple(space.types))
    trace = Trace(builder.events, lanes, timed=False, known=known)
    classes = {name: table.node_class for name, table in zip(space.nodes, space.tables, strict=True)}
    trace.program = Program(space.types, classes)
    return trace


def describe_loop(trace: Trace) -> str:
    """Say how much of a run that ends in a loop can repeat, in the steps that its report numbers."""
    # The note that marks the loop is the only log line that belongs to no node.
    loop = list(dropwhile(lambda event: event.kind != "log" or event.node, trace))
    steps = sum(event.id in trace.step_numbers for event in loop)
    part = f"The last {counted(steps, 'event')}" if steps else "The end of the run"
    # The report does not list the calls of `set_timer`, so it would seem that the loop has overlooked these timers.
    fired = {(event.node, event.type) for event in loop if event.kind == "fire"}
    reset = {(event.node, event.type) for event in loop if event.kind == "set"} - fired
    if not reset:
        return f"{part} can repeat forever"
    timers = join_names(f"{node}'s {timer} timer" for node, timer in sorted(reset))
    return f"{part} can repeat forever, resetting {timers} each time"


class _TraceBuilder:
    def __init__(self, space: Space) -> None:
        self.space = space
        self.events: list[Event] = []
        self.at = 0.0
        self.clocks: dict[str, int] = defaultdict(int)
        self.in_flight: dict[Envelope, list[Event]] = defaultdict(list)  # Sends that have not been delivered yet.
        self.survivors: set[Envelope] = set()  # The messages that arrive later, even if their receiver crashes now.
        self.arrived: dict[Envelope, Event] = {}
        self.set_by: dict[tuple[int, TimerKey], Event] = {}
        self.invoked: dict[int, Event] = {}  # Each client's pending invocation, by position.
        self.seen: dict[int, dict[str, str]] = defaultdict(dict)  # Each node's latest attributes, as reprs.
        self.storage: dict[int, StorageWatcher] = defaultdict(lambda: StorageWatcher({}))
        self.calls = 0

    def add(self, before: int, step: Step, after: int) -> None:
        if step.kind == "loop":
            self.add_event("log", "", detail=LOOP_NOTE)
            return
        if step.kind != "start":
            self.at += STEP
        fields = self.space.unpack(before)
        methods: dict[str, Callable[[Step, Fields, Fields], None]] = {
            "invoke": self._invoke,
            "answer": self._answer,
            "give up": self._time_out,
            "crash": self._crash,
            "lose": self._lose,
            "partition": self._partition,
            "heal": self._partition,
        }
        add = methods.get(step.kind) or self._handle
        add(step, fields, self.space.unpack(after))

    def add_event(self, kind: str, lane: str, cause: Event | None = None, **details: Any) -> Event:
        sender_clock = cause.clock if cause is not None and kind == "deliver" else 0
        self.clocks[lane] = max(self.clocks[lane], sender_clock) + 1
        name = f"e{len(self.events) + 1}"
        event = Event(name, kind, self.at, lane, self.clocks[lane], cause.id if cause else None, **details)
        self.events.append(event)
        return event

    # Nodes

    def _handle(self, step: Step, fields: Fields, _: Any) -> None:
        table = self.space.tables[step.position]
        name = self.space.names[step.position]
        if isinstance(step.event, int):
            envelope = self.space.messages.envelopes[step.event]
            if table.handler(step.event) is None:
                self._drop(envelope, "no handler")
                return
            trigger = self._deliver(envelope, name)
        elif isinstance(step.event, TimerKey):
            trigger = self.add_event("fire", name, self.set_by.get((step.position, step.event)), **_timer(step.event))
        else:
            trigger = self.add_event(step.kind, name)
        assert step.event is not None
        with announcing_crash(step.point):
            run = table.run_once(fields[step.position], step.event, step.choices, event_id=trigger.id)
        self._add_effects(step, trigger, run, fields)

    def _add_effects(self, step: Step, trigger: Event, run: Run, fields: Fields) -> None:
        """Record a handler's local effects in order and then its sends, stopping at the crash point if there is one."""
        count = 0
        last_effect = ""
        name = self.space.names[step.position]
        assert step.event is not None
        event_name = self.space.tables[step.position].words_for(step.event)
        local_effects = [effect for effect in run.context.effects if not isinstance(effect, OutgoingMessage)]
        for effect in (*local_effects, *(run.context.sends() if run.raised is None else ())):
            if step.point is not None and count == step.point:
                break
            if self._effect(step.position, trigger, effect, fields):
                count += 1
                last_effect = f", after {_describe_effect(effect)}"
        survives = not run.crash and step.point is None
        changes = self._attribute_changes(step.position, run.attributes) if survives else {}
        changes |= self.storage[step.position].take_changes()
        if changes:
            self.add_event("change", name, trigger, body=changes, detail=format_changes(changes))
        if crash := run.crash:
            self.add_event("error", name, trigger, detail=f"{crash.exception}: {crash.message}")
            self._add_crash(step.position, f"an exception: {crash.exception}", trigger)
        elif step.point is not None:
            # A lab's card marks the write, so its steps do not need to name it.
            place = last_effect if self.space.features.mode.addresses_author else ""
            self._add_crash(step.position, f"SIGKILL during {event_name}{place}", trigger)

    def _attribute_changes(self, position: int, attributes: CanonicalValue) -> Changes:
        """Return the attributes that a handler changed, including any that a restart lost."""
        values = self.space.codec.decode(attributes)
        before = self.seen[position]
        after = {name: stable_repr(value) for name, value in values.items() if not name.startswith("_")}
        self.seen[position] = after
        return {
            name: [before.get(name, MISSING), after.get(name, MISSING)]
            for name in sorted({**before, **after})
            if before.get(name) != after.get(name)
        }

    def _effect(self, position: int, trigger: Event, effect: Effect, fields: Fields) -> bool:
        """Record one effect of a handler, and return whether it counts toward a crash point."""
        name = self.space.names[position]
        if isinstance(effect, OutgoingMessage):
            return self._send(Envelope(name, effect.to, effect.type, effect.body), name, trigger, fields)
        if isinstance(effect, Saved):
            self.storage[position].written[effect.key] = effect.data
        elif isinstance(effect, Logged | Printed):
            self.add_event("log" if isinstance(effect, Logged) else "print", name, trigger, detail=effect.text)
        elif isinstance(effect, TimerRequest) and effect.low is not None:
            self.set_by[position, effect.key] = self.add_event("set", name, trigger, **_timer(effect.key))
        elif isinstance(effect, TimerRequest) and self.set_by.pop((position, effect.key), None) is not None:
            self.add_event("cancel", name, trigger, **_timer(effect.key))
        return isinstance(effect, Saved)

    def _send(self, envelope: Envelope, lane: str, cause: Event, fields: Fields) -> bool:
        event = self.add_event("send", lane, cause, **_message(envelope))
        self.in_flight[envelope].append(event)
        receiver = self.space.messages.positions.get(base_name(envelope.dst))
        if receiver is None:
            self._drop(envelope, "the call has ended")
            return False
        was_down = receiver < len(self.space.nodes) and fields[receiver] in self.space.tables[receiver].down
        if was_down and envelope.dst != lane:  # A node that sends to itself has just restarted.
            self._drop(envelope, f"{envelope.dst} is down")
        elif self.space.is_cut(fields, receiver, self.space.messages.positions[lane]):
            self._drop(envelope, "partition")
        return True

    def _deliver(self, envelope: Envelope, lane: str) -> Event:
        waiting = self.in_flight[envelope]
        sent = waiting.pop(0) if waiting else self.arrived.get(envelope)
        if sent is not None:
            self.arrived[envelope] = sent
        return self.add_event("deliver", lane, sent, **_message(envelope))

    def _drop(self, envelope: Envelope, reason: str) -> None:
        waiting = self.in_flight[envelope]
        sent = waiting.pop() if waiting else self.arrived.get(envelope)
        self.add_event("drop", base_name(envelope.src), sent, **_message(envelope), detail=reason)

    def _crash(self, step: Step, fields: Fields, _: Any) -> None:
        self._add_crash(step.position, "SIGKILL", None)

    def _add_crash(self, position: int, reason: str, cause: Event | None) -> None:
        name = self.space.names[position]
        self.add_event("crash", name, cause, detail=reason)
        for envelope in [entry for entry in self.in_flight if entry.dst == name and entry not in self.survivors]:
            while self.in_flight[envelope]:
                self._drop(envelope, f"{name} crashed")
        for key in [entry for entry in self.set_by if entry[0] == position]:
            del self.set_by[key]

    # Clients

    def _invoke(self, step: Step, fields: Fields, after: Fields) -> None:
        client = self.space.client_components[step.position - len(self.space.nodes)].client
        name = self.space.names[step.position]
        local = fields[step.position]
        envelope = client.request(local)
        call = client.call(local)
        assert call is not None
        self.calls += 1
        invoked = self.add_event("invoke", name, body={"op": self.calls}, type=envelope.type, detail=repr(call.request))
        self.invoked[step.position] = invoked
        if client.locals[after[step.position]].waiting:
            self._send(envelope, name, invoked, fields)
        else:
            self._complete("fail", step.position, "unreachable")

    def _answer(self, step: Step, fields: Fields, after: Fields) -> None:
        assert isinstance(step.event, int)
        envelope = self.space.messages.envelopes[step.event]
        client = self.space.client_components[step.position - len(self.space.nodes)].client
        if client.answered(fields[step.position], envelope) is None:
            self._drop(envelope, "the call has ended")
            return
        self._deliver(envelope, client.name)
        self._complete("ok", step.position, repr(self.space.message(envelope)))

    def _time_out(self, step: Step, *_: Any) -> None:
        self._complete("info", step.position, "no reply")

    def _complete(self, outcome: str, position: int, detail: str) -> None:
        invoked = self.invoked.pop(position)
        self.add_event(
            outcome, self.space.names[position], invoked, body=dict(invoked.body), type=invoked.type, detail=detail
        )

    # Network faults

    def _lose(self, step: Step, fields: Fields, _: Any) -> None:
        assert isinstance(step.event, int)
        envelope = self.space.messages.envelopes[step.event]
        cut = self.space.is_cut(fields, step.position, self.space.messages.sender(step.event))
        self._drop(envelope, "partition" if cut else "lost")

    def _partition(self, step: Step, *_: Any) -> None:
        number = int(step.event)  # type: ignore[arg-type]
        body: dict[str, Any] = {"fault": f"partition{number}"}
        if step.kind == "partition":
            body |= {"sides": [list(side) for side in self.space.sides(number)], "one_way": False}
        self.add_event(step.kind, "", body=body)


def _describe_effect(effect: Effect) -> str:
    """Name a write or a send in the words that the simulation uses for its crash sites."""
    assert isinstance(effect, Saved | OutgoingMessage)
    return f"storing {effect.key!r}" if isinstance(effect, Saved) else f"sending {effect.type}"


def _message(envelope: Envelope) -> Mapping[str, Any]:
    return {"src": envelope.src, "dst": envelope.dst, "type": envelope.type, "body": msgspec.json.decode(envelope.body)}


def _timer(name: TimerKey) -> Mapping[str, Any]:
    return {"type": name.type, "body": msgspec.json.decode(name.body)}
