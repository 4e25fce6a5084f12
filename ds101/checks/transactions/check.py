r"""Check transactions against an isolation level, from read uncommitted to strict serializability.

>>> from ds101.checks import jepsen
>>> write_skew = jepsen.parse('''
... {:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}
... {:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:append :x 2]]}
... {:process 0, :type :ok, :f :txn, :value [[:r :x []] [:append :y 1]]}
... {:process 1, :type :ok, :f :txn, :value [[:r :y []] [:append :x 2]]}
... ''')
>>> check_isolation(write_skew, "snapshot-isolation").verdict
Verdict.HOLDS
>>> result = check_isolation(write_skew, "serializable")
>>> print(result.headline, *result.steps, sep="\n")
G2: write skew. The dependencies of 2 transactions form a cycle.
p0   r x [], append y 1   ← must precede 2, whose write of 2 to key x it did not see
p1   r y [], append x 2   ← must precede 1, whose write of 1 to key y it did not see

docs/transactions.md defines the levels.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any

from ds101.checks.budget import Budget, check_budget
from ds101.checks.disputed_times import confirms_verdict
from ds101.checks.fields import format_value
from ds101.checks.linearizability.impossible_reads import RECORD_AS_INFO
from ds101.checks.result import CheckResult, check, holds, inconclusive
from ds101.checks.transactions.graph import DependencyGraph
from ds101.checks.transactions.reads import AnomalyFound
from ds101.checks.transactions.records import (
    LEVELS,
    READ_COMMITTED,
    READ_UNCOMMITTED,
    SERIALIZABLE,
    SNAPSHOT_ISOLATION,
    STRICT_SERIALIZABLE,
    WEAK_LEVELS,
    Anomaly,
    Rules,
    Transaction,
    rules_for,
    transactions_of,
)
from ds101.checks.transactions.replay import replay
from ds101.checks.transactions.report import forbidden_cycle, report_anomaly, report_cycle, report_refutation
from ds101.checks.transactions.search import Refutation, find_order
from ds101.errors import Mistake
from ds101.history import Operation
from ds101.text import counted

DEFAULT_BUDGET = Budget()
HINT = "Which lock, or which check at commit time, would have made one of these transactions wait or abort?"
ABORTED_READ_HINT = f"Why was the write visible although its transaction was recorded as failed? {RECORD_AS_INFO}"
# For each level: its name in prose, and what it promises.
GUARANTEES = {
    READ_UNCOMMITTED: ("read uncommitted", "the writes of transactions take effect in one order"),
    READ_COMMITTED: ("read committed", "transactions read only committed writes"),
    SNAPSHOT_ISOLATION: ("snapshot isolation", "each transaction reads one snapshot, and no update is lost"),
    SERIALIZABLE: ("serializable", "the transactions appear to have run one at a time"),
    STRICT_SERIALIZABLE: (
        "strict serializable",
        "the transactions appear to have run one at a time, in real-time order",
    ),
}
STALE_READS_NOTE = (
    "This level allows stale reads even within a session, so this does not show that clients read their own "
    "earlier transactions. Snapshot isolation with session guarantees does."
)


@confirms_verdict
def check_isolation(
    history: Iterable[Operation],
    level: str = SERIALIZABLE,
    *,
    session: bool = False,
    initial: Any = None,
    own_writes: bool = True,
    budget: Budget = DEFAULT_BUDGET,
) -> CheckResult:
    """Check whether a history of transactions satisfies an isolation level.

    Failed transactions must have had no effect. Those with an unknown outcome may commit at any time after they began,
    or never.

    Args:
        history: Operations whose request is `Named("txn", None, (steps,))` and whose reply is the same steps with the
            values that were read. A step is `("r", key, value)`, `("append", key, element)` or `("w", key, value)`.
            `ds101.checks.jepsen` reads Jepsen's histories in this form.
        level: "read-uncommitted", "read-committed", "snapshot-isolation", "serializable" or "strict-serializable".
        session: Whether each client's transactions must also take effect in the order in which it ran them.
        initial: The initial value of every register. If it is a list, every list starts with it too.
        own_writes: Whether a transaction must read its own earlier writes under read uncommitted and read committed.
            The stronger levels always require it.
        budget: The limit for the search over version orders.

    Returns:
        If the level holds, the evidence is a list of `Transaction`s in a commit order that was validated by replaying
        it. If it is broken, the evidence is an `Anomaly` or a cycle of `Edge`s. The verdict is inconclusive if no
        transaction committed, or if the budget ran out.

    Raises:
        Mistake: The level is unknown, an operation is not a well-formed transaction, a key is both a list and a
            register, or an element is appended to the same list twice.
    """
    if level not in LEVELS:
        raise Mistake(f"There is no isolation level {format_value(level)}. Choose one of: {', '.join(LEVELS)}.")
    check_budget(budget)
    transactions = transactions_of(history)
    rules = rules_for(transactions, level, session, initial)
    result = _decide(transactions, replace(rules, own_writes=own_writes or level not in WEAK_LEVELS), budget)
    name, guarantee = GUARANTEES[level]
    name += " with session guarantees" if session else ""
    denial = f"Not {name}: this isolation level does not allow these reads and writes."
    is_aborted_read = isinstance(result.evidence, Anomaly) and result.evidence.name == "G1a"
    hint = ABORTED_READ_HINT if is_aborted_read else HINT
    sentence = f"{name.capitalize()}: {guarantee}."
    return replace(result, sentence=sentence, denial=denial, hint=hint, has_stock_hint=True)


@check(hint=HINT, denial="Not serializable: these transactions cannot have run one at a time.")
def serializable(history: Iterable[Operation], *, strict: bool = False) -> CheckResult:
    """The transactions appear to have run one at a time.

    This is `check_isolation` at the level "serializable", or "strict-serializable" if `strict` is true.
    """
    result = check_isolation(history, STRICT_SERIALIZABLE if strict else SERIALIZABLE)
    return replace(result, sentence="")  # A result without a statement keeps its hint.


def _decide(transactions: Sequence[Transaction], rules: Rules, budget: Budget) -> CheckResult:
    if not any(transaction.outcome == "ok" and transaction.steps for transaction in transactions):
        return inconclusive(
            f"There is nothing to check: the history has {counted(len(transactions), 'transaction')}, "
            "and none is known to have committed a read or a write."
        )
    try:
        graph = DependencyGraph(transactions, rules)
    except AnomalyFound as error:
        return report_anomaly(error.anomaly, transactions)
    if cycle := forbidden_cycle(graph):
        return report_cycle(cycle, transactions)
    witness = find_order(graph, budget)
    if isinstance(witness, Refutation):
        return report_refutation(witness, transactions)
    if witness is None:
        return inconclusive(
            f"The search found neither a valid order nor an anomaly within its budget of {budget.steps:,} steps and "
            f"{budget.megabytes:,} MB. Raise the budget, or record the history with appends of unique elements."
        )
    if problem := replay(witness, transactions, rules):
        return inconclusive(f"The order that the search found is invalid: {problem}. Please report this bug in ds101.")
    order = [
        transactions[index] if snapshot == place else replace(transactions[index], snapshot=snapshot)
        for place, (index, snapshot) in enumerate(witness)
    ]
    committed = sum(transaction.outcome == "ok" for transaction in transactions)
    result = holds(f"{counted(len(transactions), 'transaction')}, {committed:,} known to have committed", order)
    return replace(result, note=STALE_READS_NOTE) if rules.session and rules.level in WEAK_LEVELS else result
