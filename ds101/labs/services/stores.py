"""The bases of the services that are key-value stores, and the check of their linearizability while they run."""

from collections import deque
from dataclasses import replace
from math import inf
from typing import NamedTuple

from ds101.checks.budget import Budget
from ds101.checks.linearizability.check import linearizable
from ds101.checks.linearizability.explanation import bar_of
from ds101.checks.linearizability.first_violation import FirstViolation
from ds101.checks.linearizability.online import OnlineCheck
from ds101.checks.model import UNKNOWN, Model
from ds101.checks.result import CheckResult
from ds101.draw.picture import Picture
from ds101.draw.timeline import timeline
from ds101.history import Operation
from ds101.labs.services.service import Form, Query, Service
from ds101.units import Seconds
from ds101.verdict import Verdict

RECENT = 12  # The number of a key's checked reads, and of its checked writes, that are kept to explain a violation.
BUDGET = Budget(steps=100_000, megabytes=32)  # The clients wait while a violation is explained.
SEATS = 30  # For each clerk. The capstone's interface allows 100 keys.
# A story's values repeat, because the check keeps those of unanswered writes.
STORY_VALUES = 1_200
NO_ORDER = "No order of this key's requests explains that."
INEXACT = "One key has had too many concurrent writes to search their orders, so the check may miss a violation."

Requests = list[tuple[Query, Operation]]


class Violation(NamedTuple):
    """A wrong answer.

    Attributes:
        lines: Its description.
        culprit: The operation that received it.
        result: The result of `linearizable` for the requests, or None if they alone do not prove the violation.
        requests: The key's requests around the wrong answer, in the order in which they began.
    """

    lines: list[str]
    culprit: Operation
    result: CheckResult | None
    requests: Requests


class _Key:
    """The check of one key, and the requests that could explain a violation."""

    def __init__(self, model: Model) -> None:
        self.check = OnlineCheck(model)
        self.current: Requests = []
        self.reads: deque[tuple[Query, Operation]] = deque(maxlen=RECENT)
        self.writes: deque[tuple[Query, Operation]] = deque(maxlen=RECENT)
        self.unanswered_writes: deque[tuple[Query, Operation]] = deque(maxlen=RECENT)

    def retire(self, horizon: Seconds) -> None:
        """Keep only the latest of the requests that ended before a time."""
        requests, self.current = self.current, []
        for query, operation in requests:
            if operation.ended is None or operation.ended >= horizon:
                self.current.append((query, operation))
            elif operation.outcome == "ok":
                (self.reads if query.value is None else self.writes).append((query, operation))
            elif operation.outcome == "info" and query.value is not None:
                self.unanswered_writes.append((query, operation))


class LinearizableStore(Service):
    """A store whose history is checked against `model`.

    An operation is recorded before its request is sent, and is completed after its reply has arrived. The history is
    therefore complete at every moment, and its intervals are never too short, so a violation is always real.

    Attributes:
        users_keys: The keys that the story must not overwrite, because that would look like a lost write.
        violations: The first violation on each key. It ends the check of that key only.
    """

    model: Model
    promise = "linearizable"

    def __init__(self) -> None:
        super().__init__()
        self.users_keys: set[str] = set()
        self.violations: dict[str, Violation] = {}
        self._keys: dict[str, _Key] = {}
        self._changed: dict[str, None] = {}  # An ordered set.

    @property
    def shown_violation(self) -> Violation | None:
        """The first violation on a key that the user has written, or else the first one."""
        own = (violation for key, violation in self.violations.items() if key in self.users_keys)
        return next(own, next(iter(self.violations.values()), None))

    def began(self, query: Query, operation: Operation, /) -> None:
        if query.client not in self.clients and query.value is not None:
            self.users_keys.add(query.key)
        if query.key not in self.violations:
            key = self._keys[query.key] = self._keys.get(query.key) or _Key(self.model)
            key.check.begin(operation)
            key.current.append((query, operation))

    def ended(self, query: Query, operation: Operation, /) -> None:
        if key := self._keys.get(query.key):
            key.check.end(operation)
            self._changed[query.key] = None

    def check(self) -> None:
        for name in self._changed:
            key = self._keys[name]
            if culprit := key.check.culprit():
                key.retire(culprit.began)
                requests = [*key.writes, *key.unanswered_writes, *key.reads, *key.current]
                self.violations[name] = _violation(culprit, requests, self.model)
            elif not key.check.is_proven:
                self.promise = ""
                self.notice = INEXACT
            # The reply to an open request can still make an answer wrong that came after it began.
            key.retire(next((operation.began for _, operation in key.current if operation.ended is None), inf))
            if culprit or (key.check.is_blank and not key.writes):  # Reading a missing key leaves nothing behind.
                del self._keys[name]
        self._changed.clear()
        if (violation := self.shown_violation) and violation.lines is not self.violation:
            self.violation = violation.lines
            self.diagram = _diagram(violation, self.model)


class BoxOffice(LinearizableStore):
    """A store in which Ada and Bob sell seats, and Cem looks up the latest sale.

    A lost sale is noticed only if a client reads it. Cem never writes, so he stays with a deposed leader for as long as
    it answers his reads.
    """

    clients = ("ada", "bob", "cem")
    pause = 0.9
    form = Form("C12", "mine")
    _latest_sale = "D1"

    def story(self, client: str, number: int, /) -> tuple[str, str | None]:
        if client == "cem":
            return self._latest_sale, None
        row = "D" if client == "ada" else "G"
        sale, step = divmod(number - 1, 3)  # A clerk sells a seat, looks it up, and looks up an earlier one.
        position = sale // 2 if step == 2 else sale
        seat = f"{row}{position % SEATS + 1}"
        sells = step == 0 and seat not in self.users_keys
        return seat, f"ticket {sale % STORY_VALUES + 1}" if sells else None

    def ended(self, query: Query, operation: Operation, /) -> None:
        super().ended(query, operation)
        if operation.outcome != "ok":
            return
        value = operation.reply.value
        if query.value is not None:
            self._latest_sale = query.key
            value = query.value
        self.answers[operation.node] = [f"{query.key}: {value or 'free'}"]


def _violation(culprit: Operation, requests: Requests, model: Model) -> Violation:
    """Explain a wrong answer with the requests that have been kept."""
    end = culprit.ended or 0.0
    headline = next(f"Wrong answer: {_describe(*request)}" for request in requests if request[1] is culprit)
    # The open operations are copied, because they will change.
    requests = [(query, replace(operation)) for query, operation in requests if operation.began <= end]
    requests.sort(key=lambda request: request[1].began)
    while (result := linearizable([operation for _, operation in requests], model, BUDGET)).verdict is Verdict.BROKEN:
        blamed = result.evidence.operation
        if blamed.ended >= end:
            return Violation(_explain(result.evidence, requests), culprit, result, requests)
        # An earlier answer was right, but the write that explains it has been forgotten.
        index = next(index for index, (_, operation) in enumerate(requests) if operation is blamed)
        query, _ = requests.pop(index)
        if query.value is not None:
            requests.insert(index, (query, replace(blamed, reply=UNKNOWN)))
    return Violation([headline, NO_ORDER], culprit, None, requests)


def _diagram(violation: Violation, model: Model) -> Picture:
    """Draw the requests that prove a violation, or else those that have been kept around it."""
    if violation.result is not None and (picture := violation.result.picture):
        return picture
    culprit = violation.culprit
    start = (culprit.client, culprit.began)  # The requests are copies.
    others = [other for _, other in violation.requests if (other.client, other.began) != start]
    bars = [*(bar_of(other, model) for other in others[-RECENT:]), bar_of(culprit, model, look="bad")]
    return timeline(bars, title="The latest requests for this key", in_page=True)


def _explain(violation: FirstViolation, requests: Requests) -> list[str]:
    """Describe a wrong answer, and the answer that it contradicts."""
    answers = {id(operation): _describe(query, operation) for query, operation in requests if operation.outcome == "ok"}
    headline = f"Wrong answer: {answers[id(violation.operation)]}"
    # The answer would have been valid before these operations.
    later = () if violation.fits_before is None else range(violation.fits_before, len(violation.order))
    # The first answer with the latest value is the write that was lost, unless that write went unanswered.
    contradicted, latest_value = "", None
    for position in later:
        operation, value = violation.order[position], violation.states[position + 1]
        is_earlier = operation.outcome == "ok" and (operation.ended or 0.0) < violation.operation.began
        if is_earlier and (not contradicted or value != latest_value):
            contradicted, latest_value = answers[id(operation)], value
    if contradicted:
        return [headline, f"That contradicts an earlier answer. {contradicted}"]
    preceding = [answers[id(operation)] for operation in violation.order if operation.outcome == "ok"]
    return [headline, " ".join([NO_ORDER, *preceding[-1:]])]


def _describe(query: Query, operation: Operation) -> str:
    request = f"a read of {query.key}" if query.value is None else f"the write {query.key} = {query.value}"
    reply = "" if operation.reply is UNKNOWN else f" with {operation.reply!r}"
    return f"At {operation.ended:.1f} s, {operation.node} answered {request}{reply}."
