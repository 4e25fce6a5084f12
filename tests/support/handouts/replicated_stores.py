"""What the runs of lab13 and lab14 can contain. In both labs, clients retry numbered requests at any node."""

from collections import Counter
from math import inf


def attempts(run):
    return [call for call in run.history if hasattr(call.request, "number")]


def is_answered(call):
    return type(call.reply).__name__ == "Reply"


def answered(run):
    return [call.request for call in attempts(run) if is_answered(call)]


def _retries(run):
    """Return the requests that were in each of the situations in `RETRIES`."""
    found = {situation: [] for situation in RETRIES}
    first, replied, latest = {}, {}, Counter()
    for call in attempts(run):
        request = call.request
        original, reply = first.setdefault(request, call), replied.get(request)
        if 0 < latest[request.client] < request.number - 1:
            found[AFTER_GAP].append(request)
        if request.number < latest[request.client]:
            found[LATE_COPY].append(request)
        elif is_answered(call):
            if reply is None and call.node != original.node and call.began > original.began:
                found[RETRIED].append(request)
            if reply and call.node != reply.node and call.began > reply.ended:
                found[REPEATED].append(request)
            replied.setdefault(request, call)
        latest[request.client] = max(latest[request.client], request.number)
    return found


RETRIES = RETRIED, REPEATED, LATE_COPY, AFTER_GAP = (
    "is answered when it is retried at another node",
    "is answered again by another node",
    "arrives after its client's next request",
    "follows a gap in its client's numbers",
)


def has_retry(situation, is_kind, run):
    return any(map(is_kind, run.analysis(_retries)[situation]))


def most_waiting_clients(run):
    """Return the largest number of clients that were waiting for a reply at once, and later got it."""
    began, ended = {}, {}
    for call in attempts(run):
        began.setdefault(call.request, call.began)
        if is_answered(call):
            ended.setdefault(call.request, call.ended)
    changes = sorted(change for request in ended for change in ((began[request], 1), (ended[request], -1)))
    waiting = most = 0
    for _, change in changes:
        waiting += change
        most = max(most, waiting)
    return most


def has_bare_majority(run, nodes):
    """Return whether a cluster of this size ended by serving its clients with only a bare majority."""
    serving = len(run.audits[-1].nodes) if run.audits else nodes - len(run.down)
    return len(run.classes) == nodes and serving == nodes // 2 + 1


def has_blackout(run):
    """Return whether all nodes were crashed at the same time, after a reply."""
    first_reply = min((call.ended for call in run.history if is_answered(call)), default=run.ended_at)
    restarted_at = dict.fromkeys(run.classes, 0.0)  # The adversary restarts a node at the instant of its crash.
    for event in run.trace:
        if event.kind == "restart":
            restarted_at[event.node] = event.at
        elif event.kind == "crash":
            restarted_at[event.node] = inf
            if first_reply < event.at <= min(restarted_at.values()):
                return True
    return False
