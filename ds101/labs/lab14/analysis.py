"""The functions that analyze a run of lab14."""

from collections import Counter
from collections.abc import Hashable, Iterator
from dataclasses import replace
from itertools import chain
from math import ceil
from statistics import median
from typing import Any, NamedTuple

import msgspec

from ds101.checks import ANY, REFUSED, SAME, UNKNOWN, Effect, Model, ModelCall, linearizable
from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.checks.ties import precedes
from ds101.event import Event
from ds101.history import History, Operation, requests_in
from ds101.labs.combined_results import broken_or_last
from ds101.labs.lab14.given import CompareAndSet, Get, Move, Put, Request, groups_among, is_reply, shard_of
from ds101.labs.lab14.harness import StateSearched
from ds101.labs.lab14.scenarios.systems import (
    AUDITOR,
    BEGIN_AT,
    CRASH_AT,
    DEADLINE,
    DELETION_TIME,
    FEW_KEYS,
    IDLE_TIME,
    IDLE_UNTIL,
    MANY_KEYS,
    MOVED_SHARD,
    SIZE_REQUESTS,
    WINDOW,
    MoveStatus,
    administrator_of,
    responsible_groups,
)
from ds101.labs.required_evidence import has_read_back_two_values, nodes_that_stored
from ds101.labs.stages import Aim, RequiredEvidence
from ds101.labs.stages.analysis.state_size import Measured, growth_sentence, peak
from ds101.text import join_names
from ds101.trials import Run, available
from ds101.trials.adversary.availability import SHOWN_SECONDS, with_final_audit
from ds101.trials.faults.fault_timeline import Stall
from ds101.trials.run import Audit
from ds101.units import Seconds
from ds101.verdict import Verdict

# The rules that make up the lab's properties.

ONE_ORDER = Requirement(
    "Every Reply fits one order of the requests, in which each is executed once, before its first Reply.",
    "Which acknowledged write is missing, or which request took effect twice? What did the node that sent the wrong "
    "Reply know at that moment, and what had a majority stored?",
)
SAME_REPLY = Requirement(
    "Until a client sends its next request, every Reply to its write has the same value.",
    "Any Reply can be lost. Where does the store keep the result of a client's latest write, and does that record go "
    "wherever the data goes?",
)
MAJORITY_REPLIES = Requirement(
    "A majority that is running and connected replies within 60 s, even if all other nodes are unreachable.",
    "What is each node waiting for, and who will send it again if it was lost? Does a node resume its unfinished work "
    "after a restart or a change of leader? Does a retry get a Reply too? Does every backoff have a cap?",
    is_progress=True,
)
REPLIES_AFTER_FAULTS = Requirement(
    "Once all faults have ended, the store replies within 60 s.",
    "Which message was lost or overtaken, and who will send it again? Does a node resume its unfinished work after a "
    "restart or a change of leader?",
    is_progress=True,
)


# The evidence that a run shows a replicated store at work.
#
# Each property alone is easy to satisfy without replication. A store on a single node is linearizable, and nodes that
# each answer from their own memory are available.


def _written_values(operation: Operation) -> list[str]:
    return [operation.request.value] if isinstance(operation.request, Put | CompareAndSet) else []


def _returned_values(operation: Operation) -> list[str | None]:
    return [operation.reply.value] if is_reply(operation.reply) else []


def _has_read_two_values(run: Run) -> bool:
    return has_read_back_two_values(run.history, _written_values, _returned_values)


def _shows_replication(run: Run) -> bool:
    """Return whether the nodes did what every correct design must do before it acknowledges a write."""
    if not any(len(members) >= 2 for members in groups_among(nodes_that_stored(run)).values()):
        return False
    sends = (event for event in run.trace if event.kind == "send" and event.src != event.dst)
    return any(event.src in run.classes and event.dst in run.classes for event in sends)


WORKING_STORE = (
    RequiredEvidence("No run had replies that contained two different written values.", _has_read_two_values),
    RequiredEvidence(
        "No simulated run showed replication, in which nodes exchange messages and two of a group store data.",
        _shows_replication,
        applies_to=lambda run: run.is_simulated,
    ),
)


# The safety of a store, as its clients see it. All attempts at one request count as a single operation.


class KeyValueStore(Model):
    """A store in which every request returns the value that its key had just before."""

    def key(self, request: Any) -> Hashable:
        key: str = request.key
        return key

    def translate(self, operation: Operation) -> ModelCall:
        if operation.reply is UNKNOWN or operation.reply is None:
            return ModelCall(operation.request, UNKNOWN)
        return ModelCall(operation.request, operation.reply.value)

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        if reply is not UNKNOWN and reply != state:
            return REFUSED
        if isinstance(request, Put) or (isinstance(request, CompareAndSet) and request.expected == state):
            return request.value
        return state

    def effect(self, request: Any, reply: Any) -> Effect:
        if reply is not UNKNOWN:
            return Effect(needs=reply, leaves=self.step(reply, request, reply))
        if isinstance(request, Get):
            return Effect(needs=ANY, leaves=SAME)
        if isinstance(request, Put):
            return Effect(needs=ANY, leaves=request.value)
        return Effect()

    def label(self, operation: Operation) -> str:
        request = operation.request
        values = [repr(getattr(request, field)) for field in ("expected", "value") if hasattr(request, field)]
        reply = self.translate(operation).reply
        result = "?" if reply is UNKNOWN else repr(reply)
        return f"{type(request).__name__}({', '.join(values)}) → {result}"

    def describe(self, state: Any) -> str:
        return f"the value is {state!r}"


def check_safety(run: Run) -> CheckResult:
    """Check that the history is linearizable, and that all replies to a write agree."""
    operations = list(requests_in(run.history, Get | Put | CompareAndSet, is_reply))
    if not operations:
        return inconclusive("No client made a request.")
    order = ONE_ORDER.applied_to(linearizable(operations, KeyValueStore()))
    result = broken_or_last(order, _check_repeated_replies(run.history))
    return result if result.verdict is Verdict.BROKEN else order


def _check_repeated_replies(history: History) -> CheckResult:
    """Check the later replies to each write, because the client would have seen one if the first had been lost."""
    attempts = [operation for operation in history if isinstance(operation.request, Request)]
    latest: dict[str, int] = {}
    successors: dict[tuple[str, int], Operation] = {}  # Once one begins, the store may forget the request's result.
    for attempt in attempts:
        client, number = attempt.request.client, attempt.request.number
        previous = latest.get(client, 0)
        if number > previous:
            successors[client, previous] = attempt
            latest[client] = number

    first_replies: dict[tuple[str, int], Operation] = {}
    for attempt in attempts:
        request = attempt.request
        if not isinstance(request, Put | CompareAndSet) or not is_reply(attempt.reply):
            continue
        identity = request.client, request.number
        if identity in successors and not precedes(attempt, successors[identity]):
            continue
        first = first_replies.setdefault(identity, attempt)
        if attempt.reply.value != first.reply.value:
            return broken(
                f"{request!r} got {first.reply!r} through {first.node}, and {attempt.reply!r} through {attempt.node}.",
                evidence=attempt,
                rule=SAME_REPLY,
                about=[attempt, first],
            )
    return holds()


# The figures of the benchmarks, and their targets.

MAX_WRITES_PER_READ = 0.1
MAX_READ_MILLISECONDS = 30
MAX_MESSAGES_PER_REQUEST = 2
MAX_LOAD_MILLISECONDS = 50
MAX_TRAFFIC_GROWTH = 2  # This leaves room for longer numbers and for an occasional snapshot.
MAX_TRAFFIC_GROWTH_IN_BYTES = 2_000  # Otherwise, a large constant would hide any growth.
MAX_RECOVERY_MILLISECONDS = 200
MAX_IDLE_MESSAGES_PER_SECOND = 25
RECOVERY_PERCENTILE = 0.9
MAX_TYPES_SHOWN = 6


class Figure(NamedTuple):
    """A measurement and its upper limit.

    >>> print(Figure(20.04, "ms of median latency", 30))
    20 ms of median latency (target: at most 30)
    """

    value: float
    unit: str
    target: float

    @property
    def is_met(self) -> bool:
        """Whether the value, as it is shown, is within the target."""
        return self._rounded <= self.target

    @property
    def _rounded(self) -> float:
        return float(f"{self.value:.3g}")

    def __str__(self) -> str:
        return f"{self._rounded:g} {self.unit} (target: at most {self.target:g})"


class Measurement(NamedTuple):
    """The figures of one benchmark, and the breakdown of its messages by type."""

    figures: tuple[Figure, ...]
    breakdown: str


def measure_reads(run: Run) -> Measurement:
    """Return the cost of a read."""
    reads = _measured_requests(run)
    end = _end_of(reads)
    writes = sum(
        BEGIN_AT <= at <= end
        for (_, site), times in run.crash_sites.items()
        if site.follows_write  # Exactly one crash site follows each write.
        for at in times
    )
    figures = (
        Figure(writes / len(reads), "storage writes per read", MAX_WRITES_PER_READ),
        Figure(_median_milliseconds(reads), "ms of median latency", MAX_READ_MILLISECONDS),
    )
    return Measurement(figures, _describe_messages(_messages(run, end), len(reads), "read"))


def measure_load(run: Run) -> Measurement:
    """Return the cost of a request when many clients are busy."""
    requests = _measured_requests(run)
    messages = _messages(run, _end_of(requests))
    figures = (
        Figure(messages.total() / len(requests), "messages per request", MAX_MESSAGES_PER_REQUEST),
        Figure(_median_milliseconds(requests), "ms of median latency", MAX_LOAD_MILLISECONDS),
    )
    return Measurement(figures, _describe_messages(messages, len(requests), "request"))


def measure_sizes(run: Run) -> Measurement:
    """Return the bytes per request with many keys, whose target follows from the bytes with few keys."""
    requests = _measured_requests(run)
    baseline = _bytes_during(run, requests[:SIZE_REQUESTS]).total() / SIZE_REQUESTS
    sizes = _bytes_during(run, requests[-SIZE_REQUESTS:])
    target = min(MAX_TRAFFIC_GROWTH * baseline, baseline + MAX_TRAFFIC_GROWTH_IN_BYTES)
    unit = f"bytes per request with {MANY_KEYS} keys, against {baseline:.0f} with {FEW_KEYS} keys"
    figure = Figure(sizes.total() / SIZE_REQUESTS, unit, ceil(target))
    return Measurement((figure,), f"Bytes per request: {_shares(sizes, SIZE_REQUESTS, decimals=0)}.")


def measure_recovery(run: Run) -> Measurement:
    """Return the time from a crash to the reply to the next write, and the traffic with which nodes watch for one."""
    writes = _measured_requests(run)
    crashes = [event.at for event in run.trace if event.kind == "crash"]
    recoveries = []
    for crash in crashes:
        first = next((write for write in writes if write.began >= crash), writes[-1])
        recoveries.append(_end_of([first]) - crash)
    recovery = sorted(recoveries)[ceil(RECOVERY_PERCENTILE * len(recoveries)) - 1]
    messages = _messages(run, IDLE_UNTIL)
    per = "idle second"
    if any(event.kind == "partition" for event in run.trace):  # A step runs only the beginning of the benchmark.
        end = writes[-1].began
        later = _messages(run, end, begin=end - IDLE_TIME)
        if later.total() > max(messages.total(), MAX_IDLE_MESSAGES_PER_SECOND * IDLE_TIME):
            messages = later
            per += " after several changes of leader"
    figures = (
        Figure(1000 * recovery, "ms to recover, at the 90th percentile", MAX_RECOVERY_MILLISECONDS),
        Figure(messages.total() / IDLE_TIME, f"messages per {per}", MAX_IDLE_MESSAGES_PER_SECOND),
    )
    return Measurement(figures, _describe_messages(messages, IDLE_TIME, per))


def _measured_requests(run: Run) -> list[Operation]:
    """Return all requests but each client's first one, with which it finds a node that replies."""
    return [operation for operation in requests_in(run.history, Request, is_reply) if operation.request.number > 1]


def _end_of(requests: list[Operation]) -> Seconds:
    return max(request.ended or 0.0 for request in requests)


def _median_milliseconds(requests: list[Operation]) -> float:
    return 1000 * median(_end_of([request]) - request.began for request in requests)


def _messages(run: Run, end: Seconds, begin: Seconds = BEGIN_AT) -> Counter[str]:
    """Count the messages from one node to another in a period, by type."""
    return Counter(send.type for send in _sends_between_nodes(run, begin, end))


def _bytes_during(run: Run, requests: list[Operation]) -> Counter[str]:
    """Add up the sizes of the messages between nodes by type, while a series of requests was being served."""
    sizes = Counter[str]()
    for send in _sends_between_nodes(run, requests[0].began, _end_of(requests)):
        sizes[send.type] += len(send.type) + len(msgspec.json.encode(send.body))
    return sizes


def _sends_between_nodes(run: Run, begin: Seconds, end: Seconds) -> Iterator[Event]:
    for event in run.trace:
        if event.kind == "send" and begin <= event.at < end:
            is_between_nodes = event.src in run.classes and event.dst in run.classes and event.src != event.dst
            if is_between_nodes:
                yield event


def _describe_messages(messages: Counter[str], divisor: float, per: str) -> str:
    return f"Messages per {per}: {_shares(messages, divisor, decimals=2)}."


def _shares(messages: Counter[str], divisor: float, decimals: int) -> str:
    shown = messages.most_common(MAX_TYPES_SHOWN)
    if others := messages.total() - sum(count for _, count in shown):
        shown.append(("others", others))
    shares = [f"{count / divisor:.{decimals}f} {name}" for name, count in shown]
    return join_names(shares or ["none"])


# The availability of a store: whether it replies whenever the model says that it can.


def check_availability(run: Run) -> CheckResult:
    """Check the adversary's audits, or else the requests that the auditor made after the last fault."""
    if run.settings.get("persistent"):
        run = with_final_audit(run, is_reply, DEADLINE)
    if run.audits:
        return _check_audit(run, run.audits[-1])
    requests = [request for request in requests_in(run.history, Request, is_reply) if request.client == AUDITOR]
    if not requests or run.down:
        return inconclusive("The run ended before its final requests.")
    last = requests[-1]  # The auditor stops at the first request that has no reply.
    if last.outcome == "ok":
        return holds()
    # A redirect may be correct, so only an attempt that got no response identifies an event.
    ignored = [attempt for attempt in run.history if attempt.request == last.request and attempt.reply is None]
    return broken(
        f"A client was still waiting for a reply to {last.request!r} after {DEADLINE:.0f} s. "
        f"It tried each node in turn, and there were no faults from {last.began:.3f} s on.",
        evidence=_stall(last.request, last.began + SHOWN_SECONDS),
        rule=REPLIES_AFTER_FAULTS,
        about=ignored[:1],
    )


def _check_audit(run: Run, audit: Audit) -> CheckResult:
    result = MAJORITY_REPLIES.applied_to(available(run))
    groups = groups_among(run.classes)
    if result.verdict is not Verdict.BROKEN:
        return result
    # Shrinking may have removed a move or a node, so the audit may not have connected the majorities that it needs.
    needed = _groups_needed(run, audit)
    for group in needed:
        connected = set(groups[group]) & set(audit.nodes)
        if 2 * len(connected) <= len(groups[group]):
            return inconclusive("The request needed a group that had no majority.")
    result = replace(result, evidence=_stall(audit.unanswered, result.evidence.end))
    if len(groups) == 1:
        return result
    reason = f"Shard {shard_of(audit.unanswered)} needed no group other than {join_names(needed)}."
    return replace(result, headline=f"{result.headline} {reason}")


def _stall(request: Get | Put | CompareAndSet | Move, end: Seconds) -> Stall:
    """Describe a stuck request by its client, its key and its shard, which has an administrator of its own."""
    shard = shard_of(request)
    keys = () if isinstance(request, Move) else (request.key,)
    strings = (request.client, administrator_of(shard), *keys)
    return Stall(0.0, end, names=(*map(repr, strings), f"shard={shard}"))


def _groups_needed(run: Run, audit: Audit) -> list[str]:
    shard = shard_of(audit.unanswered)
    moves = []
    for move in requests_in(run.history, Move, is_reply):
        if move.request.shard == shard and move.began <= audit.began:
            has_reply = move.ended is not None and move.ended <= audit.began
            moves.append(MoveStatus(move.request.target, has_reply))
    return responsible_groups(shard, run.classes, moves)


# The checks of what the nodes keep in their attributes and their storage.

MAX_GROWTH = 1.5
MAX_GROWTH_IN_BYTES = 20_000  # Otherwise, a large constant would hide any growth.


def check_growth(run: Run) -> CheckResult:
    """Compare each node's peak size in the last requests of a run with its peak size in the first ones."""
    has_losses = any(fault in run.settings for fault in ("loss", "outages", "takeovers"))
    if problem := unanswered_request(run):
        # No deadline applies while messages are being lost.
        return inconclusive(problem) if has_losses else broken(problem)
    sizes: dict[str, list[tuple[int, Measured]]] = {}  # For each node, the number of requests so far and the size.
    total = 0
    for operation in run.history:
        if isinstance(operation.request, Request):
            total = max(total, operation.request.number)
        elif isinstance(operation.reply, Measured):
            sizes.setdefault(operation.node, []).append((total, operation.reply))
    if has_losses:
        return _check_lasting_growth(run, sizes, total)
    for node, measurements in sizes.items():
        early = peak(size for requests, size in measurements if requests <= WINDOW)
        late = peak(size for requests, size in measurements if requests > WINDOW)
        if late.size > size_limit(early.size):
            outage = f" {join_names(sorted(run.down))} was down the whole time." if run.down else ""
            return broken(
                f"The state of {node} peaked at {early.size:,} bytes in the first {WINDOW} requests, "
                f"and at {late.size:,} bytes in the last {WINDOW} of {total:,}.{outage} {growth_sentence(early, late)}"
            )
    return run.analysis(check_safety)  # A store that forgets its data stays small too.


def size_limit(early: int) -> float:
    """Return the size in bytes that a state may reach, given its peak during the first requests."""
    return min(MAX_GROWTH * early, early + MAX_GROWTH_IN_BYTES)


def _check_lasting_growth(run: Run, sizes: dict[str, list[tuple[int, Measured]]], total: int) -> CheckResult:
    """Compare each node's smallest late size with the largest early size of any node.

    After a loss, a correct node may buffer commands until it has caught up, or take on a leader's larger state.
    """
    early = peak(size for requests, size in chain(*sizes.values()) if requests <= WINDOW)
    for node, measurements in sizes.items():
        later = (size for requests, size in measurements if requests > WINDOW)
        late = min(later, key=lambda measured: measured.size, default=Measured(0))
        if late.size > size_limit(early.size):
            return broken(
                f"The nodes' states peaked at {early.size:,} bytes in the first {WINDOW} requests, "
                f"but that of {node} stayed at {late.size:,} bytes or more in the last {WINDOW} of {total:,}. "
                f"{_describe_losses(run, node)} {growth_sentence(early, late)}"
            )
    return run.analysis(check_safety)


def _describe_losses(run: Run, node: str) -> str:
    """Describe the faults of a growth trial, whose run a report does not show."""
    if "takeovers" in run.settings:
        return "Each leader was cut off while clients were waiting for it, and it returned after another had replied."
    if "loss" in run.settings:
        outage = f", and {join_names(sorted(run.down))} was down from {CRASH_AT:g} s on" if run.down else ""
        return f"The network lost {run.settings['loss']:.1%} of the messages between nodes{outage}."
    requests = (operation for operation in run.history if isinstance(operation.request, Request))
    is_called = any(operation.node == node and operation.request.number > WINDOW for operation in requests)
    clients = "" if is_called else f", and no client called {node} again"
    return f"After request {WINDOW}, all nodes but one were briefly cut off, one at a time{clients}."


def check_deletion(run: Run) -> CheckResult:
    """Check that no node of the source still has the values of a moved shard, and that the target does."""
    if problem := unanswered_request(run):
        return broken(problem)
    searches = [operation for operation in run.history if isinstance(operation.reply, StateSearched)]
    if not searches:
        return inconclusive("The run ended before the nodes were searched.")
    keepers = [search.node for search in searches if search.reply.was_found]
    if keepers:
        return broken(
            f"The values of shard {MOVED_SHARD} were still in the state of {join_names(keepers)} after "
            f"{DELETION_TIME:.0f} s without faults and {WINDOW} more writes. "
            f"Group a had given that shard to group b {run.settings['fault']}."
        )
    return run.analysis(check_safety)


def unanswered_request(run: Run) -> str:
    """Describe a request that its client gave up on, or return an empty string if all have replies."""
    for operation in requests_in(run.history, Request, is_reply):
        if operation.outcome != "ok":
            return f"The measurement ended early, because {operation.request!r} got no Reply."
    return ""


# The situations that the adversaries aim at, and how to recognize each one in a run.


def _has_replied_through_two_nodes(run: Run) -> bool:
    return len({operation.node for operation in run.history if is_reply(operation.reply)}) >= 2


def _has_read_a_moved_shard(run: Run) -> bool:
    moves = [move for move in requests_in(run.history, Move, is_reply) if move.ended is not None]
    reads = [read for read in run.history if isinstance(read.request, Get) and is_reply(read.reply)]
    return any(
        shard_of(read.request) == move.request.shard and read.began >= (move.ended or 0.0)
        for move in moves
        for read in reads
    )


TWO_SERVERS = Aim("two different nodes answered requests", _has_replied_through_two_nodes)
MOVED_SHARD_READ = Aim("a shard was read after it had moved", _has_read_a_moved_shard)
