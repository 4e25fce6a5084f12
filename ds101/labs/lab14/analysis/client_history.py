"""The safety of a store, as its clients see it. All attempts at one request count as a single operation."""

from __future__ import annotations

from collections.abc import Hashable
from math import inf
from typing import Any

from ds101.checks import ANY, REFUSED, SAME, UNKNOWN, Effect, Model, ModelCall, linearizable
from ds101.checks.result import CheckResult, broken, first_broken, holds, inconclusive
from ds101.history import History, Operation, requests_in
from ds101.labs.lab14.analysis import rules
from ds101.labs.lab14.analysis.replication import if_replicated
from ds101.labs.lab14.given import CompareAndSet, Get, Put, Request, is_reply
from ds101.trials import Run
from ds101.verdict import Verdict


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
    order = rules.ONE_ORDER.applied_to(linearizable(operations, KeyValueStore()))
    result = first_broken(order, _check_repeated_replies(run.history))
    # A store that only ever replies None is linearizable in a run whose keys were each used once.
    has_evidence = any(operation.outcome == "ok" and operation.reply.value is not None for operation in operations)
    if result.verdict is Verdict.BROKEN:
        return result
    return if_replicated(run, order) if has_evidence else inconclusive("No Reply contained a value that was written.")


def _check_repeated_replies(history: History) -> CheckResult:
    """Check the later replies to each write, because the client would have seen one if the first had been lost."""
    attempts = [operation for operation in history if isinstance(operation.request, Request)]
    latest: dict[str, int] = {}
    abandoned_at: dict[tuple[str, int], float] = {}  # From then on, the store may forget the request's result.
    for attempt in attempts:
        client, number = attempt.request.client, attempt.request.number
        previous = latest.get(client, 0)
        if number > previous:
            abandoned_at[client, previous] = attempt.began
            latest[client] = number

    first_replies: dict[tuple[str, int], Operation] = {}
    for attempt in attempts:
        request = attempt.request
        if not isinstance(request, Put | CompareAndSet) or not is_reply(attempt.reply):
            continue
        identity = request.client, request.number
        if (attempt.ended or 0.0) >= abandoned_at.get(identity, inf):
            continue
        first = first_replies.setdefault(identity, attempt)
        if attempt.reply.value != first.reply.value:
            return broken(
                f"{request!r} got {first.reply!r} through {first.node}, and {attempt.reply!r} through {attempt.node}.",
                rule=rules.SAME_REPLY,
            )
    return holds()
