"""The extensions of Raft that this lab rules out, and how to recognize each one in a run.

The monitor itself recognizes a read that bypasses the log, and reports it as `rules.READS_THROUGH_LOG`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ds101.event import Event
from ds101.labs.lab12.analysis.leadership_transfer import no_transfer
from ds101.labs.lab12.analysis.own_messages import own_types
from ds101.labs.lab13.analysis import rules
from ds101.labs.lab13.analysis.protocol_monitor import FROM_LEADER
from ds101.labs.lab13.harness.nodes import peers_in
from ds101.labs.lab13.properties.task2_leader import KEEPS_LEADING, SENDS_HEARTBEATS
from ds101.labs.ruled_out import RuledOut, Sighting
from ds101.labs.stages.handler_runs import HandlerRun, handler_runs
from ds101.trials import Run
from ds101.trials.fault_timeline import Span


def _student_handlers(run: Run) -> list[HandlerRun]:
    peers = peers_in(run.settings)
    return [handler for handler in run.analysis(handler_runs) if handler.trigger.node not in peers]


def _find_forwarding(run: Run) -> Sighting | None:
    """Find a request that a node passed on, or that it kept and dealt with later, while it was not the leader."""
    own = own_types(run)
    leaders: set[str] = set()
    kept: dict[str, list[Event]] = {node: [] for node in run.classes}
    for handler in _student_handlers(run):
        trigger, node = handler.trigger, handler.trigger.node
        if handler.sent(*FROM_LEADER):
            leaders.add(node)
        elif trigger.kind == "restart" or handler.sent("AppendReply", "Vote", "RequestVote"):
            leaders.discard(node)
        if trigger.type == "Request":
            kept[node] = [request for request in kept[node] if request.body != trigger.body]  # This one is a retry.
            if node in leaders or handler.sent("NotLeader", "Reply"):
                continue
            for send in handler.sent("Request", *own):
                if send.dst in run.classes:
                    headline = f"{node} was not the leader, and it passed a request on to {send.dst} as {send.type}."
                    return Sighting(headline, Span(trigger.at, trigger.at))
            kept[node].append(trigger)
        elif trigger.kind == "restart":
            kept[node] = []
        for request in kept[node]:
            if any(send.dst == request.src or _contains(send.body, request.body) for send in handler.sends):
                headline = f"{node} was not the leader when a request arrived, and it kept that request for later."
                return Sighting(headline, Span(request.at, trigger.at))
    return None


def _contains(body: Any, request: Mapping[str, Any]) -> bool:
    """Return whether the fields of a message include a request, at any depth."""
    if isinstance(body, Mapping):
        return body == request or _contains(list(body.values()), request)
    return isinstance(body, list) and any(_contains(value, request) for value in body)


def _find_late_acknowledgment(run: Run) -> Sighting | None:
    """Find an AppendReply that a timer sent for an earlier message, or one for entries that came in another type."""
    own = own_types(run)
    unanswered: dict[str, Event] = {}
    received = Counter[str]()  # The highest index that each node has received in one of the given messages.
    for handler in _student_handlers(run):
        trigger, node, replies = handler.trigger, handler.trigger.node, handler.sent("AppendReply")
        if trigger.type in FROM_LEADER:
            body = trigger.body
            end = body["prev_log_index"] + len(body["entries"]) if "entries" in body else body["last_included_index"]
            received[node] = max(received[node], end)
            if not replies:
                unanswered[node] = trigger
        elif trigger.kind == "fire" and replies and (message := unanswered.get(node)):
            headline = f"{node} did not reply to an {message.type} until its timer {trigger.type} fired."
            return Sighting(headline, Span(message.at, trigger.at))
        elif trigger.type in own and any(reply.body["index"] > received[node] for reply in replies):
            headline = f"{node} acknowledged entries that it had received as {trigger.type}, which is your own type."
            return Sighting(headline, Span(trigger.at, trigger.at))
    return None


FORWARDING = replace(rules.NO_FORWARDING, symptoms=(rules.REDIRECTS,), find=_find_forwarding)
LATE_ACKNOWLEDGMENTS = RuledOut(
    "This lab rules out delayed or batched acknowledgments, and snapshots in chunks.",
    "Send entries only in AppendEntries and InstallSnapshot, and send each AppendReply from that message's handler.",
    # The checks learn of a follower's log and commit index only from its immediate replies to the given messages.
    symptoms=(
        rules.ACKNOWLEDGES,
        rules.ACCEPTS_ENTRIES,
        rules.CHECKS_CONSISTENCY,
        rules.REPORTS_MATCH,
        rules.SENDS_OWN_LOG,
        rules.COMMITS_ON_MAJORITY,
        rules.COMMITS_OWN_TERM,
    ),
    find=_find_late_acknowledgment,
)
TRANSFER = no_transfer(
    "AppendEntries",
    KEEPS_LEADING,
    SENDS_HEARTBEATS,
    rules.WAITS_FOR_TIMEOUT,
    rules.LEADER_REPLIES,
    rules.MAJORITY_REPLIES,
    rules.CONNECTED_MAJORITY_REPLIES,
)
RULED_OUT = (FORWARDING, LATE_ACKNOWLEDGMENTS, TRANSFER)
