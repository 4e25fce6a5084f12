"""The conversion of a trace's events into steps and message paths."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import takewhile
from operator import attrgetter

from ds101.draw.addresses import naming_for
from ds101.draw.diagram import OTHERS, DiagramModel, MessagePath, Step
from ds101.draw.text_format import shown_fields
from ds101.event import Event, Events, base_name
from ds101.event_pairs import fault_intervals
from ds101.gc_pause import gc_paused

# These events belong to the step of the event that caused them. Timers are shown when they fire, not when they are set.
CONSEQUENCES = ("send", "change", "log", "print", "error", "set", "cancel")
OUTCOMES = ("ok", "fail", "info")
GLOBAL_KINDS = ("partition", "heal", "link")  # These events affect several lanes.
SILENT = ("set", "cancel")
INVISIBLE_FAULTS = ("crashpoint", "drop")  # These faults are visible only through their effects, and get no steps.
MESSAGES = ("send", "deliver", "drop")
NOT_SHOWN = -1


@gc_paused()
def diagram_model(trace: Events, *, in_report: bool = False, refusals_arrive: bool = False) -> DiagramModel:
    """Group the events of a trace into steps and message paths.

    A filtered trace can contain messages to or from nodes that have no lane. Those nodes share one extra lane. The
    reader of a report did not choose its filter, so with `in_report`, no note says that an event is missing.
    With `refusals_arrive`, a message that its receiver could not handle ends in a step there. The text view lists it
    with its send instead.
    """
    addresses = {*map(attrgetter("src"), trace.events), *map(attrgetter("dst"), trace.events)}
    hidden_nodes = set(map(base_name, addresses)) - {"", *trace.nodes}
    extra_lane = min(hidden_nodes) if len(hidden_nodes) == 1 else _unused_lane_name(trace.nodes)
    lane_of_hidden = dict.fromkeys(sorted(hidden_nodes), extra_lane)
    builder = _Builder(trace, lane_of_hidden, addresses)
    for event in trace.events:
        if event.kind in MESSAGES:
            builder.add_message(event, arrives=event.kind == "deliver" or (refusals_arrive and event.is_refusal))
        else:
            builder.add(event)
    _note_missing_ends(builder.paths_by_send, trace, in_report)
    lanes = [*trace.nodes, *([extra_lane] if builder.has_hidden_nodes else [])]
    others = frozenset([extra_lane] if builder.has_hidden_nodes else [])
    return DiagramModel(
        builder.steps,
        builder.message_paths,
        lanes,
        frozenset(builder.clients & set(lanes)),
        others,
        trace.cut,
        trace.timed,
        in_report,
    )


def _note_missing_ends(paths_by_send: Mapping[str, list[MessagePath]], trace: Events, in_report: bool) -> None:
    fates = _fates(trace) if in_report else {}
    unknown = "delivery not in trace" if trace.timed and not in_report else "still on its way"
    for send, copies in paths_by_send.items():
        for message_path in copies:
            if message_path.ended_at is None:
                message_path.missing_end = fates.get(send, unknown)
            elif message_path.tail is None and not in_report:
                message_path.missing_end = "send not in trace"


def _fates(trace: Events) -> dict[str | None, str]:
    """Return what became of each message in the whole run before a filtered trace ends, by the ID of its send."""
    if trace.whole is trace or not trace.events:
        return {}
    last = trace.events[-1].id
    earlier = list(takewhile(lambda event: event.id != last, trace.whole.events))
    lost = {event.cause: "never arrives" for event in earlier if event.kind == "drop"}
    return lost | {event.cause: "arrives later" for event in earlier if event.kind == "deliver"}


def _unused_lane_name(names: Sequence[str]) -> str:
    name = OTHERS
    while name in names:
        name += "'"
    return name


def healed_links(events: Iterable[Event]) -> dict[str, Event]:
    """Return the event that began each link fault, by the ID of the "heal" event that ends that fault alone."""
    links = {}
    for link in fault_intervals(events, kind="link"):
        if link.end is not None and "fault" in link.end.body:
            links[link.end.id] = link.begin
    return links


def is_retry(event: Event, step: Step) -> bool:
    """Return whether the event resends the request of the call that began in `step`."""
    return event.kind == "send" and step.head.kind == "invoke" and bool(step.departures)


class _Builder:
    def __init__(self, trace: Events, lane_of_hidden: dict[str, str], addresses: Collection[str]) -> None:
        self._trace = trace
        self._naming = naming_for(trace)
        self._lanes = {"", *trace.nodes}
        self._lane_of = lane_of_hidden
        self._name_at = {address: base_name(address) for address in addresses}
        self._lane_at = {address: lane_of_hidden.get(name, name) for address, name in self._name_at.items()}
        self._with_own_lane = {address for address, name in self._name_at.items() if name and name in self._lanes}
        self.has_hidden_nodes = False
        self.steps: list[Step] = []
        self.message_paths: list[MessagePath] = []
        self.clients = {name for address, name in self._name_at.items() if "." in address}
        self._step_of: dict[str | None, Step] = {}  # By the ID of any event in the step.
        self._latest: dict[str, Step] = {}  # By lane.
        self._healed_links = healed_links(trace.events)
        self.paths_by_send: dict[str, list[MessagePath]] = {}  # By the ID of the send event.

    def add_message(self, event: Event, *, arrives: bool) -> None:
        """Add a send, a delivery or a drop, if its sender or its receiver has its own lane."""
        if event.src not in self._with_own_lane or event.dst not in self._with_own_lane:
            if event.src not in self._with_own_lane and event.dst not in self._with_own_lane:
                return
            self.has_hidden_nodes = True
        if event.kind == "send":
            self._depart(event)
        elif arrives:
            step = self._new_step(event, self._lane_at[event.dst])
            message_path = self._end(event)
            message_path.head = step
            step.arrivals.append(message_path)
        else:
            self._drop(event)

    def add(self, event: Event) -> None:
        """Add any other event."""
        kind = event.kind
        if kind == "heal" and event.detail in INVISIBLE_FAULTS:
            return
        if kind == "fire" and event.body:
            event = replace(event, body=shown_fields(self._trace, event.type, event.body))
        lane = "" if kind in GLOBAL_KINDS else self._lane_of.get(event.node, event.node)
        if kind in CONSEQUENCES:
            self._add_consequence(event, lane)
            return
        if kind == "invoke" or kind in OUTCOMES:
            self.clients.add(event.node)
        # An outcome is drawn with the reply, although its cause is the invocation.
        latest = self._latest.get(lane) if kind in OUTCOMES else None
        if latest is not None and latest.head.kind == "deliver" and len(latest.events) == 1:
            latest.events.append(event)
            self._step_of[event.id] = latest
        else:
            self._new_step(event, lane)

    def _add_consequence(self, event: Event, lane: str) -> Step:
        """Add an event to the step of its cause if it belongs there, and otherwise to a new step."""
        step = self._step_of.get(event.cause)
        if step is None or step.lane != lane or (step.departures and is_retry(event, step)):
            return self._new_step(event, lane)
        step.events.append(event)
        self._step_of[event.id] = step
        return step

    def _new_step(self, event: Event, lane: str) -> Step:
        kind = event.kind
        has_lane = lane in self._lanes or (kind in MESSAGES and lane in self._lane_of.values())
        is_shown = has_lane and kind not in SILENT
        earlier = self._earlier_event(event, lane) if kind in ("send", "heal") else None
        step = Step(lane, event, len(self.steps) if is_shown else NOT_SHOWN, [event], earlier, [], [])
        if is_shown:
            self.steps.append(step)
        self._latest[lane] = self._step_of[event.id] = step
        return step

    def _earlier_event(self, event: Event, lane: str) -> Event | None:
        if event.kind == "heal":
            return self._healed_links.get(event.id)
        call_step = self._step_of.get(event.cause or "")
        return (
            call_step.head if call_step is not None and call_step.lane == lane and is_retry(event, call_step) else None
        )

    def _drop(self, event: Event) -> None:
        message_path = self._end(event)
        message_path.lost = event.detail or "dropped"
        if message_path.tail is None:  # The send is not in the trace, so the drop event represents both ends.
            message_path.tail = self._new_step(event, self._lane_at[event.src])
            message_path.tail.departures.append(message_path)
            message_path.reconstructed = True

    def _depart(self, event: Event) -> None:
        step = self._add_consequence(event, self._lane_at[event.src])
        message_path = self._new_path(event)
        message_path.tail, message_path.sent_at = step, event.at
        message_path.reconstructed = event.is_reconstructed
        step.departures.append(message_path)
        self.message_paths.append(message_path)
        self.paths_by_send[event.id] = [message_path]

    def _end(self, event: Event) -> MessagePath:
        """Return the path that this delivery or drop ends, or a new path if the message is a duplicate."""
        copies = self.paths_by_send.setdefault(event.cause or event.id, [])
        message_path = copies[0] if copies else None
        if message_path is None or message_path.ended_at is not None:
            message_path = self._new_path(event)
            if copies:
                first = copies[0]
                message_path.copy, message_path.tail, message_path.sent_at = len(copies), first.tail, first.sent_at
                message_path.reconstructed = first.reconstructed
                if first.tail is not None:
                    first.tail.departures.append(message_path)
            copies.append(message_path)
            self.message_paths.append(message_path)
        message_path.ended_at = event.at
        return message_path

    def _new_path(self, event: Event) -> MessagePath:
        src = event.src
        dst = event.dst
        sender, receiver = self._naming(src), self._naming(dst)
        return MessagePath(
            self._lane_at[src], self._lane_at[dst], sender, receiver, event.type, event.body, self._trace
        )
