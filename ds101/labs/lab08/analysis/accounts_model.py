"""The sequential specification of the store, against which the clients' replies are checked.

>>> Accounts(100).step((), Update("ada", 1, {"x": -30, "y": 30}), Balances({"x": 70, "y": 130}))
(('x', 70), ('y', 130))
>>> Accounts(100).step((("x", 10),), Update("ada", 2, {"x": -30, "y": 30}), Refused())
(('x', 10),)
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ds101.checks.budget import Budget
from ds101.checks.linearizability.check import linearizable
from ds101.checks.model import REFUSED, Model
from ds101.checks.result import CheckResult, Requirement, broken, inconclusive
from ds101.history import History, Operation
from ds101.labs.lab08.analysis.audit import shard_of
from ds101.labs.lab08.given import Balances, Refused, Update, is_answer
from ds101.labs.numbered_requests import requests_in
from ds101.trials import Run

BUDGET = Budget(steps=50_000)  # A history that needs more is skipped, because further trials are a better use of time.

SAME_REPLY = Requirement(
    "A retry receives the same reply as the original request.",
    "Does the server that answered the retry have the client's last request number and reply, even after a migration "
    "or a crash? Could two servers have served the shard at the same time?",
)
SINGLE_COPY = Requirement(
    "Each shard behaves like a single copy that executes each request at most once.",
    "Could two servers serve this shard at the same time, or could a delayed InstallShard or Update be taken for a "
    "new one? Are the balances and the deduplication table always stored and moved together?",
)
SERIAL_ORDER = Requirement(
    "Requests take effect atomically and at most once, in an order that agrees with real time.",
    "Does each shard stay locked, even against reads and across a crash or a migration, until it has applied its "
    "part? Can a delayed message execute a finished request again, or decide a different one?",
)


@dataclass(frozen=True)
class Accounts(Model):
    """A single copy of all accounts. A state lists the balances that differ from the opening balance."""

    opening_balance: int
    shard_of: Callable[[str], int] | None = None  # If this is given, each shard is checked separately.
    initial = ()

    def key(self, request: Any) -> str | None:
        """Return the request's shard, if shards are independent."""
        return f"shard {self.shard_of(min(request.amounts))}" if self.shard_of else None

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        """Change all of the request's accounts, or none of them."""
        balances, opening = dict(state), self.opening_balance
        new = {account: balances.get(account, opening) + amount for account, amount in request.amounts.items()}
        if min(new.values()) < 0:
            return state if reply == Refused() else REFUSED
        changed = (item for item in (balances | new).items() if item[1] != opening)
        return tuple(sorted(changed)) if reply == Balances(new) else REFUSED

    def describe(self, state: Any) -> str:
        """List the balances."""
        changed = ", ".join(f"{account!r} has {balance}" for account, balance in state)
        return changed or f"every account has {self.opening_balance}"


def current_attempts(run: Run) -> list[Operation]:
    """Return the attempts to send an `Update`, except for delayed duplicates, whose replies no client would read."""
    latest: dict[str, int] = {}
    attempts = []
    for attempt in run.history:
        request = attempt.request
        if isinstance(request, Update) and request.number >= latest.get(request.client, 0):
            latest[request.client] = request.number
            attempts.append(attempt)
    return attempts


def check_linearizable(run: Run, *, per_shard: bool = False) -> CheckResult:
    """Check that a single copy of the accounts, executing each request at most once, could have given these replies."""
    attempts = current_attempts(run)
    first_replies: dict[tuple[str, int], Operation] = {}
    for attempt in attempts:
        if is_answer(attempt.reply):
            request = attempt.request
            first = first_replies.setdefault((request.client, request.number), attempt)
            if attempt.reply != first.reply:
                return broken(
                    f"{first.node} answered {request} with {first.reply}, "
                    f"but {attempt.node} answered a retry with {attempt.reply}.",
                    rule=SAME_REPLY,
                )
    if not any(isinstance(attempt.reply, Balances) for attempt in attempts):
        return inconclusive("No request returned a balance.")
    operations = [
        operation
        for operation in requests_in(History(attempts), Update, is_answer)
        if operation.reply is not None or any(operation.request.amounts.values())  # An unanswered read has no effect.
    ]
    model = Accounts(run.settings["OPENING_BALANCE"], (lambda account: shard_of(run, account)) if per_shard else None)
    result: CheckResult = linearizable(operations, model, BUDGET)
    return (SINGLE_COPY if per_shard else SERIAL_ORDER).applied_to(result)
