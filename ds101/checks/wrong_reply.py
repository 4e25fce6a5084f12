"""Find the message in a trace that carried the reply which a check has rejected."""

from __future__ import annotations

from collections.abc import Sequence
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
