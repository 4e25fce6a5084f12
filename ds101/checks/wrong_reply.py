"""Find the events in a trace that a check has rejected, such as the message that carried a wrong reply."""

from collections.abc import Iterable, Sequence
from itertools import groupby

from ds101.checks.linearizability.first_violation import FirstViolation
from ds101.event import OUTCOMES, Event, Events, base_name
from ds101.history import Operation


def rejected_reply(trace: Events, evidence: object) -> Event | None:
    """Return the event that sent the rejected reply, or None if the evidence does not identify one.

    Args:
        trace: The whole run.
        evidence: The evidence of a broken check. It names a reply if it is a `FirstViolation` or an `Operation`.
    """
    operation = evidence.operation if isinstance(evidence, FirstViolation) else evidence
    if not isinstance(operation, Operation) or operation.ended is None:
        return None
    sends = {event.id: event for event in trace.events if event.kind == "send"}
    if trace.timed:
        at_end = [event for event in trace.events if event.at == operation.ended]
    else:
        at_end = _completions_around(trace.events, int(operation.ended))
    # The sender need not be `operation.node`, which may have forwarded the request.
    deliveries = [event for event in at_end if event.kind == "deliver" and base_name(event.dst) == operation.client]
    replies = [sends[event.cause] for event in deliveries if event.cause in sends]
    # If a lab's clients are nodes, its check derives each operation from the reply as it was sent.
    replies = replies or [event for event in at_end if event.kind == "send" and event.node == operation.node]
    return replies[0] if len({reply.cause for reply in replies}) == 1 else None


def _completions_around(events: Sequence[Event], position: int) -> list[Event]:
    """Return the events between the invocations that surround one completion in a model checker's run.

    Such a history has no clock, so it numbers its invocations and completions. It may reorder consecutive completions,
    but each of those belongs to a different client.
    """
    counted = 0
    for _, group in groupby(events, lambda event: event.kind == "invoke"):
        stretch = list(group)
        counted += sum(event.kind in ("invoke", *OUTCOMES) for event in stretch)
        if counted > position:
            return stretch
    return []


def events_about(trace: Events, about: Iterable[Event | Operation], evidence: object = None) -> list[Event]:
    """Return the events of a run that a failure names, beginning with the one that broke the rule.

    An operation stands for the send of its reply, or for its invocation if it has no reply. Without `about`, the
    evidence may still name a reply.
    """
    # The events that a student sees may be relabeled, and an ID alone could belong to another run.
    known = {(event.id, event.kind, event.node, event.at): event for event in trace.events}
    events: list[Event | None] = []
    for subject in about:
        if isinstance(subject, Operation):
            events.append(rejected_reply(trace, subject) or _invocation(trace, subject))
        else:
            events.append(known.get((subject.id, subject.kind, subject.node, subject.at)))
    if not events or events[0] is None:  # A related event must never be mistaken for the rejected one.
        events = [rejected_reply(trace, evidence)]
    return [event for event in events if event is not None]


def _invocation(trace: Events, operation: Operation) -> Event | None:
    wanted = ("invoke", operation.client, type(operation.request).__name__)
    for event in reversed(trace.events):
        is_on_time = event.at == operation.began or not trace.timed
        if is_on_time and (event.kind, event.node, event.type) == wanted:
            return event
    return None
