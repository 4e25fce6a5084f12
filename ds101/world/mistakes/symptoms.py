"""Decide whether a run shows the symptom of a finding."""

import linecache
from collections.abc import Iterator, Sequence

from ds101.errors import Crash, CrashKind
from ds101.event import TRIGGERS, Event
from ds101.world.effects import is_client
from ds101.world.mistakes.finding import Finding, Symptom


def explains_run(finding: Finding, events: Sequence[Event]) -> bool:
    """Return whether a finding can explain a run that failed without an exception."""
    match finding.symptom:
        case Symptom.SWALLOWED:
            return any(event.kind in ("deliver", "fire") and event.type == finding.event for event in events)
        case Symptom.SKIPPED | Symptom.BRANCH:
            return any(steps_reaching(finding, events))
        case Symptom.UNSENT:
            senders = {event.cause for event in events if event.kind == "send" and event.type == finding.event}
            return any(step.id not in senders for step in steps_reaching(finding, events))
        case Symptom.UNRECOGNIZED:
            return any(_is_unrecognized(finding.event, event) for event in events)
    return finding.symptom in (Symptom.ANY, Symptom.STALE)


def explains_crash(finding: Finding, crash: Crash) -> bool:
    """Return whether a finding can explain an exception or a rejected message."""
    match finding.symptom:
        case Symptom.CLASH | Symptom.UNRECOGNIZED:
            return crash.kind in (CrashKind.MISTAKE, CrashKind.NO_HANDLER, CrashKind.ILL_TYPED)
        case Symptom.REJECTED | Symptom.SWALLOWED:
            return crash.subject == finding.event
        case Symptom.BRANCH if finding.location and crash.location:
            return finding.location[::2] == crash.location[::2] and finding.location <= crash.location
        case Symptom.HIDDEN:
            line = linecache.getline(*crash.location[:2]) if crash.location else ""
            return crash.message.endswith("object is not callable") and (not line or f".{finding.event}(" in line)
        case Symptom.ABSTRACT:
            return crash.exception == NotImplementedError.__name__ and crash.location is None
        case Symptom.SKIPPED:  # An attribute is missing if `start` skipped its assignment.
            return crash.exception == AttributeError.__name__ and "start" in finding.triggers
    return finding.symptom in (Symptom.ANY, Symptom.STALE)


def steps_reaching(finding: Finding, events: Sequence[Event]) -> Iterator[Event]:
    """Yield the events whose handlers can reach the line of a finding."""
    for event in events:
        trigger = "start" if event.kind in ("start", "restart") else event.type
        if event.kind in TRIGGERS and trigger in finding.triggers:
            yield event


def _is_unrecognized(kind: str, event: Event) -> bool:
    """Return whether an event sends a message of this type to a receiver that knows only the lab's class."""
    if event.ignored_message:
        return event.ignored_message[0] == kind
    return event.kind == "send" and event.type == kind and is_client(event.dst)
