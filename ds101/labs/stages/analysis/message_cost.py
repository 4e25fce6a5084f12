"""Describe the messages that exceed a limit. None of them is wrong by itself, so a card shows what they consist of."""

from collections import Counter
from collections.abc import Sequence

from ds101.event import Event
from ds101.text import counted
from ds101.trace import Trace

MAX_LISTED = 4


def itemized(trace: Trace, sends: Sequence[Event]) -> str:
    """Return a line for each common kind of message among `sends`, with its number and the event that caused it."""
    by_id = {event.id: event for event in trace}
    kinds = Counter((send.type, _occasion(by_id.get(send.cause or ""))) for send in sends)
    listed = kinds.most_common(MAX_LISTED)
    lines = [f"{number:,} × `{name}`{occasion}" for (name, occasion), number in listed]
    if others := len(sends) - sum(number for _, number in listed):
        lines.append(counted(others, "other message"))
    return "\n".join(lines)


def busiest_handler(trace: Trace, sends: Sequence[Event]) -> Event | None:
    """Find the handler that sent most of these messages, and return the event at which it sent the most."""
    by_id = {event.id: event for event in trace}
    triggers = [by_id[send.cause] for send in sends if send.cause in by_id]
    per_type = Counter(trigger.type for trigger in triggers)
    per_event = Counter(trigger.id for trigger in triggers)
    return max(triggers, key=lambda trigger: (per_type[trigger.type], per_event[trigger.id]), default=None)


def _occasion(trigger: Event | None) -> str:
    if trigger is None:
        return ""
    if trigger.kind == "deliver":
        return f", sent on receiving `{trigger.type}`"
    if trigger.kind == "fire":
        return f", sent by the timer `{trigger.type}`"
    return ", sent by `start`"
