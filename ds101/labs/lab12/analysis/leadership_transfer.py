"""Recognizing leadership transfer, which both Raft labs rule out."""

from __future__ import annotations

from functools import partial

from ds101.checks.result import Requirement
from ds101.event import Event
from ds101.labs.lab12.analysis.own_messages import own_types
from ds101.labs.ruled_out import RuledOut, Sighting
from ds101.labs.stages.handler_runs import handler_runs
from ds101.trials import Run
from ds101.trials.fault_timeline import Span


def no_transfer(heartbeat: str, *symptoms: Requirement) -> RuledOut:
    """Return the rule for a lab whose leaders send heartbeats of this type."""
    return RuledOut(
        "This lab rules out leadership transfer: a leader that hears from a majority keeps leading.",
        "Let a leader step down only for a higher term or a lost majority, and start elections only after a timeout.",
        symptoms=symptoms,
        find=partial(_find_transfer, heartbeat),
    )


def _find_transfer(heartbeat: str, run: Run) -> Sighting | None:
    """Find a leader's message to a single peer after which the peer campaigns or the leader falls silent."""
    own, handlers = own_types(run), run.analysis(handler_runs)
    campaigns = {handler.trigger.cause for handler in handlers if handler.sent("RequestVote")}
    last_heartbeats = {(send.src, send.body["term"]): send for handler in handlers for send in handler.sent(heartbeat)}
    leading: dict[str, Event] = {}  # Each leader's latest heartbeat, until it restarts or learns of a higher term.
    for handler in handlers:
        trigger, node = handler.trigger, handler.trigger.node
        leading |= {send.src: send for send in handler.sent(heartbeat)}
        if (latest := leading.get(node)) is None:
            continue
        term = latest.body["term"]
        is_answer = trigger.kind == "deliver" and trigger.type in (*own, "RequestVote", heartbeat)
        has_newer_term = trigger.kind == "deliver" and trigger.type not in own and trigger.body.get("term", 0) > term
        if trigger.kind == "restart" or has_newer_term or handler.sent("RequestVote"):
            del leading[node]
            continue
        sends = [send for send in handler.sent(*own) if send.dst != node]
        if is_answer or len(sends) != 1:
            continue
        (send,) = sends
        if send.id in campaigns or latest is last_heartbeats[node, term]:
            headline = f"{node} was the leader of term {term}, and it handed over to {send.dst} with {send.type}."
            return Sighting(headline, Span(latest.at, send.at))
    return None
