"""The limits on messages. They apply to each part of a run, so that calm periods cannot make up for faulty ones."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import groupby
from math import inf

from ds101.checks.result import CheckResult, Requirement
from ds101.event import Event
from ds101.labs.lab03.analysis.timeline import Timeline
from ds101.labs.lab03.scenarios import WINDOW_ROUNDS
from ds101.labs.stages.analysis.message_cost import busiest_handler, itemized
from ds101.text import distinguish
from ds101.trials.faults.fault_timeline import Span

SPARE_ROUNDS = 2  # A node may send a round's messages at both ends of the time for which it runs in a window.
HEALTHY_DELAY = 0.1  # rounds
MAX_PER_PEER, CALM_MESSAGES, MESSAGES_PER_HELPER = 2, 3, 4  # Per node and round.

FEW_HEARTBEATS = Requirement(
    "On average, a node sends each peer at most two messages per round.",
    "Which handlers send messages, and how often does each of them run?",
)
FEW_MESSAGES = Requirement(
    "On average, a running node sends at most 3 messages per round without faults, and `3 + 4 * HELPERS` with them.",
    "Does a node send anything besides the messages of one probe per round? If it repeats a message, when does it "
    "stop?",
)


def _counted_sends(line: Timeline) -> Iterator[Event]:
    """Yield the messages, except for those caused by a copy or a late message, which can arrive in any number."""
    sent_at: dict[str | None, float] = {}
    for cause, *effects in line.handlers:
        if cause.kind == "deliver" and cause.at - sent_at.pop(cause.cause, -inf) > HEALTHY_DELAY * line.period:
            continue
        for event in effects:
            if event.kind == "send":
                sent_at[event.id] = event.at
                yield event


def _windows(line: Timeline, sends: Sequence[Event]) -> Iterator[tuple[Span, list[Event]]]:
    """Divide the run into windows, and yield those that have messages. The last one overlaps the one before it."""
    length = WINDOW_ROUNDS * line.period
    for index, group in groupby(sends, key=lambda send: send.at // length):
        if (index + 1) * length <= line.end:
            yield Span(index * length, (index + 1) * length), list(group)
    last = Span(max(0.0, line.end - length), line.end)
    yield last, [send for send in sends if send.at >= last.begin]


def _excess(line: Timeline, senders: Sequence[str], window: Span, count: int, limit: int) -> str:
    """Describe the rate of messages if it exceeds the limit while the senders run. Otherwise, return nothing."""
    spans = [span for node in senders for span in line.up[node] if span.overlaps(window.begin, window.end)]
    rounds = sum(min(span.end, window.end) - max(span.begin, window.begin) for span in spans) / line.period
    if count <= limit * (rounds + SPARE_ROUNDS * len(spans)):
        return ""
    rate, _ = distinguish(count / max(1.0, rounds), limit, spec=(".1f", ""))
    return f"{rate} messages per round, but the limit is {limit}"


def _failure(rule: Requirement, line: Timeline, window: Span, sends: Sequence[Event], problem: str) -> CheckResult:
    text = f"From {window.begin:.2f} s to {window.end:.2f} s, {problem}.\n{itemized(line.run.trace, sends)}"
    last_rounds = [send for send in sends if send.at >= sends[-1].at - 2 * line.period]
    return line.failure(rule, text, last_rounds[0].at, sends[-1].at, busiest_handler(line.run.trace, last_rounds))


def excess_heartbeats(line: Timeline) -> CheckResult | None:
    """Return a failure if a node sends a peer too many messages of any type."""
    by_link = defaultdict(list)
    for send in _counted_sends(line):
        by_link[send.src, send.dst].append(send)
    for (node, peer), sends in by_link.items():
        for window, inside in _windows(line, sends):
            if excess := _excess(line, [node], window, len(inside), MAX_PER_PEER):
                return _failure(FEW_HEARTBEATS, line, window, inside, f"{node} sent {peer} {excess}")
    return None


def excess_probe_messages(line: Timeline) -> CheckResult | None:
    """Return a failure if the running nodes send too many messages on average."""
    for window, sends in _windows(line, list(_counted_sends(line))):
        is_calm = line.run.faults.undisturbed(window.begin, window.end, settling=WINDOW_ROUNDS * line.period)
        limit = CALM_MESSAGES + (0 if is_calm else MESSAGES_PER_HELPER * line.run.settings["HELPERS"])
        if excess := _excess(line, line.nodes, window, len(sends), limit):
            return _failure(FEW_MESSAGES, line, window, sends, f"the average running node sent {excess}")
    return None
