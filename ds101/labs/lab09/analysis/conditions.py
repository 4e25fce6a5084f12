"""The conditions that the properties combine. Each yields the time, rule and description of its violations."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from math import inf
from operator import itemgetter

from ds101.checks.budget import Budget
from ds101.checks.linearizability.check import linearizable
from ds101.checks.model import REFUSED, Model
from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.history import Operation
from ds101.labs.lab09.analysis import rules
from ds101.labs.lab09.analysis.exchanges import Exchange, exchanges
from ds101.labs.lab09.analysis.rules import Rule
from ds101.labs.lab09.given import VIEW_SERVICE, Request
from ds101.labs.lab09.harness.gateway import AUDITOR, Perform, Repeat
from ds101.labs.lab09.harness.view_service import DATA_LOST, Suspect
from ds101.labs.lab09.scenarios.systems import DEADLINE, PERIOD
from ds101.trials import Run
from ds101.verdict import Verdict

UNIQUE_VALUE = re.compile(r"\[\d+\]")  # No two requests of a trial write the same value of this form.
SEARCH_BUDGET = Budget(steps=20_000)
Condition = Callable[[Run, Sequence[Exchange]], Iterator[tuple[float, Rule, str]]]


def verdict(run: Run, *conditions: Condition, is_linearizable: bool = False) -> CheckResult:
    """Check some conditions, and report their earliest violation.

    They hold only in a run that shows a working store, so doing nothing earns nothing.
    """
    found, backups = exchanges(run), run.settings["BACKUPS"]
    if violations := [violation for condition in conditions for violation in condition(run, found)]:
        _, rule, headline = min(violations, key=itemgetter(0))
        requirement = rule.requirement(backups)
        return broken(headline, rule=requirement)
    if is_linearizable:
        result: CheckResult = linearizable(_operations(found), Strings(), SEARCH_BUDGET)
        if result.verdict is not Verdict.HOLDS:
            return rules.LINEARIZABLE.requirement(backups).applied_to(result)
    answered = [(exchange.request, exchange.answers[0]) for exchange in found if exchange.answers]
    for write, written in answered:
        for read, answer in answered if UNIQUE_VALUE.fullmatch(write.value) else ():
            if read.op == "get" and read.key == write.key and write.value in answer.value:
                newcomer = answer.server != written.server and answer.server != "n4"  # n4 is the first backup.
                if {"never": True, "first": answer.server != written.server, "always": newcomer}[backups]:
                    return holds()
    where = {"never": "", "first": " after a failover", "always": " from a backup that joined later"}[backups]
    return inconclusive(f"No acknowledged write was ever read back{where}.")


def repeated_writes(_: Run, found: Sequence[Exchange]) -> Iterator[tuple[float, Rule, str]]:
    """Find writes that took effect twice, or whose retry got a different reply."""
    for exchange in found:
        answers = [*exchange.answers, *exchange.late_answers]
        for answer in answers:
            if len(parts := UNIQUE_VALUE.findall(answer.value)) > len(set(parts)):
                yield (
                    answer.at,
                    rules.EXECUTES_ONCE,
                    f"{answer.server} answered {exchange}, with {answer.value!r}, so a write was executed twice.",
                )
            if exchange.request.op != "get" and answer.value != (first := answers[0]).value:
                yield (
                    answer.at,
                    rules.SAME_REPLY,
                    f"{first.server} answered {exchange}, with {first.value!r}, "
                    f"but {answer.server} answered a copy of that request with {answer.value!r}.",
                )


def lost_writes(_: Run, found: Sequence[Exchange]) -> Iterator[tuple[float, Rule, str]]:
    """Find acknowledged writes that a later request did not see, although no put can have replaced them."""
    for write in found:
        if write.answers and UNIQUE_VALUE.fullmatch(write.request.value):
            others = [other for other in found if other is not write and other.request.key == write.request.key]
            puts = [put for put in others if put.request.op == "put"]
            rivals = [put.began for put in puts if not put.answers or put.answers[0].at >= write.began]
            acknowledged, replaced_at = write.answers[0], min(rivals, default=inf)
            for later in others:
                for answer in later.answers if later.began > acknowledged.at else ():
                    if answer.at < replaced_at and write.request.value not in answer.value:
                        yield (
                            answer.at,
                            rules.KEEPS_WRITES,
                            f"{acknowledged.server} acknowledged {write}. "
                            f"Later, {answer.server} answered {later}, with {answer.value!r}.",
                        )


def unauthorized_replies(_: Run, found: Sequence[Exchange]) -> Iterator[tuple[float, Rule, str]]:
    """Find replies from a server that knew it was not the primary, or whose successor had already taken over."""
    for exchange in found:
        for server, at, _value, view in exchange.answers:
            if view and view.primary != server:
                yield (
                    at,
                    rules.PRIMARY_ONLY,
                    f"{server} answered {exchange}, although it was in view {view.number} and not the primary. "
                    "Only the primary may reply.",
                )
            elif view and view.number < exchange.successor.number and exchange.successor.primary != server:
                yield (
                    at,
                    rules.NO_DEPOSED_PRIMARY,
                    f"{server}, the deposed primary of view {view.number}, answered {exchange}, which began after "
                    f"{exchange.successor.primary} had taken over in view {exchange.successor.number}.",
                )


def missed_deadlines(run: Run, _: Sequence[Exchange]) -> Iterator[tuple[float, Rule, str]]:
    """Find calls of the audit that waited too long, although there were no faults and the view did not change."""
    changes = [event for event in run.trace if event.kind == "log" and event.node == VIEW_SERVICE]
    if changes and changes[-1].detail == DATA_LOST:
        return
    for call in run.history:
        if call.client == AUDITOR and call.ended is not None:
            times = [call.began, *(event.at for event in changes if call.began < event.at < call.ended), call.ended]
            for begin, end in pairwise(times):
                if end - begin <= DEADLINE * PERIOD:
                    continue
                view = next((event.detail for event in reversed(changes) if event.at <= begin), None)
                context = f"within {DEADLINE} periods, although all faults had ended ({view})"
                if view is None:
                    yield (
                        end,
                        rules.SENDS_HEARTBEATS,
                        "The view service received no heartbeats. Does your start method call super().start()?",
                    )
                elif isinstance(call.request, Suspect):
                    yield end, rules.BECOMES_READY, f"The backup did not call ready() {context}."
                elif isinstance(call.request, Perform):
                    yield end, rules.ANSWERS_REQUESTS, f"No server answered a new {call.request.op} request {context}."
                elif isinstance(call.request, Repeat):
                    yield (
                        end,
                        rules.ANSWERS_RETRIES,
                        f"No server answered the retry of a request that had already been executed {context}.",
                    )


class Strings(Model):
    """The sequential specification of the store. Each key is checked separately."""

    initial = ""

    def step(self, state: str, request: Request, reply: object) -> object:
        after = {"get": state, "put": request.value, "append": state + request.value}[request.op]
        return after if reply == after else REFUSED

    def key(self, request: Request) -> str:
        return request.key

    def label(self, operation: Operation) -> str:
        request = operation.request
        return f"{request.op} {request.value}".strip() + (f": {operation.reply!r}" * (operation.outcome == "ok"))


def _operations(found: Sequence[Exchange]) -> Iterator[Operation]:
    """Yield the history of the clients, in which an operation ends when a server sends the reply."""
    for exchange in found:
        request, began, client = exchange.request, exchange.began, exchange.request.client
        distinct = {answer.value: answer for answer in reversed(exchange.answers)}  # A get may be executed again.
        for answer in distinct.values():
            name = client if answer is exchange.answers[0] else f"{client} (request {request.seq}, {answer.at:.4f} s)"
            yield Operation(name, answer.server, request, began, answer.at, "ok", answer.value)
        if distinct or request.op == "get":
            continue
        name = f"{client} (request {request.seq})"
        if not UNIQUE_VALUE.fullmatch(request.value):
            yield Operation(name, "", request, began, None, "open")
            continue
        # The search is exponential in the number of unknown outcomes, but a later reply reveals this one if it matters.
        seen = [answer for other in found for answer in other.answers if request.value in answer.value]
        if seen and (first := min(seen, key=lambda answer: answer.at)).at >= began:
            result = first.value.partition(request.value)[0] + request.value
            yield Operation(name, first.server, request, began, first.at, "ok", result)
