"""The checks of the kafka workload. Each `_find` function yields the violations of one property.

The specification has no recency requirement, so a poll may return any number of messages, including none.
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from itertools import pairwise
from math import inf
from typing import NamedTuple

from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.history import Operation
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding
from ds101.maelstrom.workloads.evidence import step
from ds101.maelstrom.workloads.kafka_logs import Entry, Logs, entries_of
from ds101.maelstrom.workloads.replies import shown
from ds101.text import counted

MAX_EMPTY_POLLS = 20  # A message is lost if every node answers this many final polls in a row without any message.
NO_MESSAGES = "No poll returned a message."

# The statement and the hint of each property.
PROPERTIES = {
    "unique offsets": (
        "No two messages of a log have the same offset.",
        "Can two nodes or threads choose the same offset, or can a node reuse one after a restart?",
    ),
    "no duplicates": (
        "No message has two offsets.",
        "Can a retry append a message again? Do send and poll number the messages in the same way?",
    ),
    "no phantom messages": (
        "Polls return only messages that were sent, and whose send did not definitely fail.",
        "Is each message returned unchanged, under its own key? Can a send reply with a definite error after it wrote?",
    ),
    "monotonic offsets": (
        "Offsets increase within a poll, from the requested offset on, and between one client's sends to a log.",
        "Does a poll sort its messages and leave out earlier ones? Is each new offset above all previous ones?",
    ),
    "no skipped messages": (
        "A poll does not skip a message of the log.",
        "Can a poll see a message while one with a lower offset is still being written? Is the first offset included?",
    ),
    "no lost messages": (
        "Acknowledged messages can still be polled at the end of the test.",
        "Is a message stored durably, where a poll can find it, before its send is acknowledged?",
    ),
    "committed offsets": (
        "A listed offset never makes a consumer skip a message that no client has committed.",
        "Does anything other than commit_offsets change the committed offset of a key?",
    ),
}
NOTES = {
    "monotonic offsets": "The order of sends by different clients is not checked.",
    "no skipped messages": "As in Maelstrom, a poll from offset 0 may begin after messages that other polls returned.",
    "committed offsets": "Listed offsets may be stale, go backward or be missing. Lost commits are a separate check.",
}


class Violation(NamedTuple):
    """A description of an anomaly, with the replies that prove it."""

    headline: str
    evidence: list[Entry | Operation]


def check_logs(logs: Logs, settings: Settings) -> list[Finding]:
    """Check every property of the workload."""
    messages = holds(counted(len(logs.of_message), "message")) if logs.polled else inconclusive(NO_MESSAGES)
    return [
        _finding("unique offsets", _find_shared_offsets(logs), messages),
        _finding("no duplicates", _find_duplicates(logs), messages),
        _finding("no phantom messages", _find_phantoms(logs), messages),
        _finding("monotonic offsets", _find_reorderings(logs), messages),
        _finding("no skipped messages", _find_skips(logs), messages),
        _check_delivery(logs, settings),
        _check_committed_offsets(logs),
    ]


def _finding(name: str, violations: Iterator[Violation], otherwise: CheckResult) -> Finding:
    """Report the first violation, or the given result if there is none."""
    result, operations = otherwise, []
    if violation := next(violations, None):
        evidence = sorted(violation.evidence, key=lambda item: _operation_of(item).began)
        steps = [str(item) if isinstance(item, Entry) else step(item) for item in evidence]
        result = broken(violation.headline, steps)
        operations = list({id(operation): operation for operation in map(_operation_of, evidence)}.values())
    statement, hint = PROPERTIES[name]
    return Finding(name, replace(result, sentence=statement, hint=hint, note=NOTES.get(name, "")), operations)


def _operation_of(item: Entry | Operation) -> Operation:
    return item.operation if isinstance(item, Entry) else item


def _find_shared_offsets(logs: Logs) -> Iterator[Violation]:
    for entry in logs.entries:
        first = logs.at_offset[entry.key, entry.offset]
        if first.message != entry.message:
            place = f"Offset {entry.offset} of key {shown(entry.key)}"
            yield Violation(f"{place} has both message {first.message} and message {entry.message}.", [first, entry])


def _find_duplicates(logs: Logs) -> Iterator[Violation]:
    for entry in logs.entries:
        first = logs.of_message[entry.key, entry.message]
        if first.offset != entry.offset:
            yield Violation(f"{entry.name} has both offset {first.offset} and offset {entry.offset}.", [first, entry])


def _find_phantoms(logs: Logs) -> Iterator[Violation]:
    for entry in logs.polled:
        send = logs.sends.get((entry.key, entry.message))
        if send is None:
            yield Violation(f"{entry.name} was polled, but no client sent it.", [entry])
        elif send.outcome == "fail":
            yield Violation(f"{entry.name} was polled, although its send definitely failed.", [send, entry])
        elif entry.operation.ended is not None and entry.operation.ended < send.began:
            yield Violation(f"{entry.name} was polled before it was sent.", [entry, send])


def _find_reorderings(logs: Logs) -> Iterator[Violation]:
    for key, start, entries, poll in logs.batches:
        if start > 0 and entries[0].offset < start:  # Offset 0 stands for the beginning, wherever that is.
            headline = f"A poll of key {shown(key)} from offset {start} returned offset {entries[0].offset}."
            yield Violation(headline, [poll])
        for earlier, later in pairwise(entries):
            if later.offset <= earlier.offset:
                headline = f"A poll of key {shown(key)} returned offset {later.offset} after offset {earlier.offset}."
                yield Violation(headline, [poll])
    # A send without a reply may take effect at any later time, so only acknowledged sends constrain the next ones.
    previous: dict[tuple[str, str], Entry] = {}
    for (key, message), send in logs.sends.items():
        if entry := logs.of_message.get((key, message)):
            before = previous.get((send.client, key))
            if before and entry.offset <= before.offset:
                offsets = f"offset {before.offset} and then offset {entry.offset}"
                evidence: list[Entry | Operation] = [before, entry] if send.outcome == "ok" else [before, send, entry]
                yield Violation(f"Two sends by {send.client} to key {shown(key)} got {offsets}.", evidence)
            if send.outcome == "ok":
                previous[send.client, key] = entry


def _find_skips(logs: Logs) -> Iterator[Violation]:
    polled = {(entry.key, entry.offset) for entry in logs.polled}
    first_unpolled = dict(sorted(logs.at_offset.keys() - polled, reverse=True))
    for key, start, entries, poll in logs.batches:
        lowest_required = start or first_unpolled.get(key, entries[0].offset)
        offsets = sorted(entry.offset for entry in entries)  # A wrong order is a different violation.
        for low, high in pairwise([lowest_required - 1, *offsets]):
            if skipped := logs.first_between(key, low, high):
                request = f"A poll of key {shown(key)} from offset {start}"
                yield Violation(f"{request} returned offset {high}, but not offset {skipped.offset}.", [skipped, poll])


def _check_delivery(logs: Logs, settings: Settings) -> Finding:
    """Check that a final poll, at any node, returned each acknowledged message.

    Maelstrom lets a program discard the messages that a consumer has polled and committed. That exception does not
    apply if nodes crash, because it would hide the loss of those messages.
    """
    final = set(map(id, logs.final))
    delivered = {(entry.key, entry.message) for entry in logs.polled if id(entry.operation) in final}
    missing = [entry for entry in logs.acknowledged if (entry.key, entry.message) not in delivered]
    summary = f"final polls returned {len(logs.acknowledged) - len(missing):,} of {len(logs.acknowledged):,}"
    if missing and "crash" not in settings.nemesis:
        polled = {(entry.key, entry.message) for entry in logs.polled}
        missing = [
            entry
            for entry in missing
            if (entry.key, entry.message) not in polled or entry.offset > logs.committed(entry.key, inf)
        ]
        summary += ", and clients had polled and committed the others"
    if not logs.acknowledged:
        result = inconclusive("No send was acknowledged.")
    elif missing:
        reason = "some node did not answer the final polls properly"
        result = inconclusive(f"No final poll returned {counted(len(missing), 'acknowledged message')}, but {reason}.")
    else:
        result = holds(summary)
    return _finding("no lost messages", _find_losses(logs, missing, settings), result)


def _find_losses(logs: Logs, missing: list[Entry], settings: Settings) -> Iterator[Violation]:
    empty_polls: defaultdict[tuple[str, str], list[Operation]] = defaultdict(list)  # the latest in a row
    for poll in logs.final:
        if poll.request.type == "poll" and poll.outcome == "ok":
            returned = entries_of(poll.reply)
            for key in poll.request["offsets"]:
                if key in returned:
                    empty_polls[poll.node, key].clear()
                else:
                    empty_polls[poll.node, key].append(poll)
    for entry in missing:
        if all(len(empty_polls[node, entry.key]) >= MAX_EMPTY_POLLS for node in settings.nodes):
            total = f"Final polls missed {len(missing):,} of {counted(len(logs.acknowledged), 'acknowledged message')}."
            headline = f"{entry.name} was acknowledged, but no node returned it at the end of the test. {total}"
            yield Violation(headline, [entry, _covering_poll(logs, entry)])


def _covering_poll(logs: Logs, lost: Entry) -> Entry | Operation:
    """Return the final poll, at the node that acknowledged a message, that should have returned it."""
    polls = [
        poll
        for poll in logs.final
        if poll.request.type == "poll" and poll.outcome == "ok" and poll.node == lost.operation.node
        if lost.key in poll.request["offsets"]
    ]
    covering = [poll for poll in polls if poll.request["offsets"][lost.key] <= lost.offset]
    poll = covering[-1] if covering else polls[0]
    usurper = dict(entries_of(poll.reply).get(lost.key, [])).get(lost.offset)
    return poll if usurper is None else Entry(lost.key, lost.offset, usurper, poll)


def _check_committed_offsets(logs: Logs) -> Finding:
    listings = [
        operation
        for operation in logs.operations
        if operation.request.type == "list_committed_offsets" and operation.outcome == "ok"
    ]
    listed = sum(len(listing.reply["offsets"] or {}) for listing in listings)
    if not listings:
        result = inconclusive("No list_committed_offsets request succeeded.")
    elif not logs.entries:
        result = inconclusive("No message is known to be in any log.")
    elif not listed:
        result = inconclusive("No reply to list_committed_offsets contained an offset.")
    else:
        result = holds(counted(listed, "listed offset"))
    return _finding("committed offsets", _find_early_commits(logs, listings), result)


def _find_early_commits(logs: Logs, listings: list[Operation]) -> Iterator[Violation]:
    """Yield listed offsets that lie beyond an uncommitted message. The offset of the next message is allowed."""
    for listing in listings:
        for key, offset in (listing.reply["offsets"] or {}).items():
            committed = logs.committed(key, inf if listing.ended is None else listing.ended)
            if skipped := logs.first_between(key, committed, offset):
                claim = f"{listing.node} listed offset {offset} of key {shown(key)} as committed"
                reason = f"no client had committed offset {skipped.offset} or a later one"
                yield Violation(f"{claim}, but {reason}.", [skipped, listing])
