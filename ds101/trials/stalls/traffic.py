"""The facts about a stall that its trace shows: what repeats, what was lost, and which timers never fire."""

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from ds101.event import Event, base_name
from ds101.text import call_text, truncate
from ds101.trials.stalls.period import Period, name_list

MAX_FIELD = 24  # characters
MAX_MESSAGE = 100  # characters
MIN_REPEATS = 2


class Fact(NamedTuple):
    """A sentence about the trace, with the event in which a node sent its message, or last dealt with its timer.

    A lost message `is_final` unless a later one of its type took the same route, which may have replaced it.
    """

    text: str
    event: Event
    is_final: bool = True


def repetitions(period: Period) -> list[str]:
    """Describe each type of message or timer that a node keeps handling. Those without a reaction come first."""
    reactions: dict[str | None, set[str]] = defaultdict(set)
    for send in period.events_of("send"):
        reactions[send.cause].add(send.type)
    by_type = defaultdict(list)
    for event in period.events_of("deliver", "fire"):
        by_type[event.type].append(event)
    rows = []
    for events in by_type.values():
        if len(events) < MIN_REPEATS:
            continue
        sent = sorted({name for event in events for name in reactions[event.id]})
        silent = {event.node for event in events} - {event.node for event in events if reactions[event.id]}
        effect = f"→ {', '.join(sent) or 'nothing'}"
        if sent and silent:
            effect += f", but nothing at {name_list(silent)}"
        rows.append((not silent, f"{len(events)} × {_repeated(events)} {effect}"))
    return [text for _, text in sorted(rows, key=lambda row: row[0])]


def _repeated(events: list[Event]) -> str:
    """Describe events of one type, with the fields of the last one."""
    last = events[-1]
    receivers = name_list(event.node for event in events)
    if last.kind == "fire":
        return f"timer {last.type} at {receivers}"
    senders = name_list(base_name(event.src) for event in events)
    is_constant = all(event.body == last.body for event in events)
    if is_constant:
        return f"{_message(last)} from {senders} to {receivers}"
    return f"{last.type} from {senders} to {receivers}, last {_message(last).removeprefix(last.type)}"


def losses(period: Period) -> list[Fact]:
    """Describe the last lost message of each type that never arrived and was never sent again, the latest first."""
    sends = {event.id: event for event in period.events if event.kind == "send"}
    arrived = {event.cause for event in period.events if event.kind == "deliver"}  # A duplicate may have arrived.
    by_route = defaultdict(list)
    for send in sends.values():
        by_route[send.src, send.dst, send.type].append(send)
    facts: dict[str, Fact] = {}
    for drop in reversed(period.events):
        lost = sends.get(drop.cause or "") if drop.kind == "drop" else None
        if lost is None or lost.id in arrived or lost.type in facts:
            continue
        if lost.src not in period.nodes or lost.dst not in period.nodes:
            continue
        similar = by_route[lost.src, lost.dst, lost.type]
        is_superseded = similar[-1] is not lost and similar[-1].at >= period.begin
        copies = (send for send in similar if send is not lost and send.body == lost.body)
        if not is_superseded and not any(send.at > lost.at or send.id in arrived for send in copies):
            route = f"from {lost.src} to {lost.dst} at {lost.at:.3f} s"
            is_final = similar[-1] is lost or not any(send.at > lost.at and send.id in arrived for send in similar)
            later = "" if is_final else " A later one arrived."
            facts[lost.type] = Fact(f"Lost and never sent again: {_message(lost)} {route}.{later}", lost, is_final)
    return sorted(facts.values(), key=lambda fact: not fact.is_final)


def idle_timers(period: Period) -> list[Fact]:
    """Describe the types of timer that a node has used, but that never fire there during the period."""
    by_id = {event.id: event for event in period.events}
    groups = defaultdict(list)
    for node in period.nodes:
        for problem, event in _idle_timers_at(node, period, by_id):
            groups[event.type, problem].append(event)
    facts = []
    for (name, problem), events in groups.items():
        last = max(events, key=lambda event: event.at)
        nodes = name_list(event.node for event in events)
        facts.append(Fact(f"Timer {name} never fires at {nodes}: {problem} ({last.at:.3f} s).", last))
    return sorted(facts, key=lambda fact: -fact.event.at)


def _idle_timers_at(node: str, period: Period, by_id: dict[str, Event]) -> Iterator[tuple[str, Event]]:
    histories = defaultdict(list)
    restarted_at = -1.0
    pending: dict[tuple[str, str], Event] = {}
    for event in period.events:
        if event.node != node:
            continue
        if event.kind == "restart":
            pending.clear()
            restarted_at = event.at
        elif event.kind in ("set", "fire", "cancel"):
            histories[event.type].append(event)
            pending.pop((event.type, str(event.body)), None)
            if event.kind == "set":
                pending[event.type, str(event.body)] = event
    for name, history in histories.items():
        last = history[-1]
        recent = [event for event in history if event.at >= period.begin]
        settings = [event for event in recent if event.kind == "set"]
        is_pending = any(event.type == name for event in pending.values())
        if any(event.kind == "fire" for event in recent):
            continue
        if len(settings) >= MIN_REPEATS:
            causes = name_list(_cause(event, by_id) for event in settings)
            verb = "postponed" if is_pending else "set and canceled"
            yield f"it is always {verb}, on {causes}", last
        elif is_pending:
            yield "it is still pending", last
        elif last.kind == "fire":
            yield "it was not set again after it fired", last
        elif last.kind == "cancel":
            yield f"it was canceled on {_cause(last, by_id)}", last
        elif restarted_at >= last.at:
            yield "it was not set again after the restart", last


def _cause(event: Event, by_id: dict[str, Event]) -> str:
    cause = by_id.get(event.cause or "")
    return (cause.type or cause.kind) if cause else "an unknown event"


def _message(event: Event) -> str:
    return truncate(call_text(event.type, event.body, MAX_FIELD), MAX_MESSAGE)
