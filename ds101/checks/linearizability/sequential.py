"""Sequential consistency: all clients see a single order of operations that respects each client's program order.

>>> from ds101.checks.fields import Named
>>> from ds101.checks.registers import Register
>>> stale_read = [
...     Operation("ada", "n1", Named("write", None, (1,)), 0.0, 0.1, "ok"),
...     Operation("bob", "n2", Named("read"), 0.2, 0.3, "ok", None),
... ]
>>> sequentially_consistent(stale_read, Register()).verdict
Verdict.HOLDS
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from ds101.checks.budget import Budget, check_budget
from ds101.checks.linearizability.check import DEFAULT_BUDGET, run_in_rounds
from ds101.checks.linearizability.explanation import explain_impossible_read, explain_no_order
from ds101.checks.linearizability.impossible_reads import find_impossible_read
from ds101.checks.linearizability.operations import (
    Item,
    by_key,
    has_result,
    items_of,
    left_out,
    no_result,
    operations_of,
    program_order_predecessors,
    summary,
)
from ds101.checks.linearizability.product import ProductModel
from ds101.checks.linearizability.search import Search
from ds101.checks.model import Model
from ds101.checks.result import CheckResult, check, holds, inconclusive, nothing_checked
from ds101.history import Operation
from ds101.text import counted
from ds101.verdict import Verdict


@check(
    hint="In which order did one client see the writes, and in which order did the other?",
    denial="Not sequentially consistent: no single order of the operations explains every client's replies.",
)
def sequentially_consistent(history: Iterable[Operation], model: Model, budget: Budget = DEFAULT_BUDGET) -> CheckResult:
    """All operations appear to run in a single order that respects each client's program order.

    This is sequential consistency (Lamport 1979, "How to make a multiprocessor computer that correctly executes
    multiprocess programs"). A client may read stale data, as long as all clients see the same order. An operation whose
    outcome is unknown may take effect at any point after its client's earlier completed operations, or never.

    Unlike linearizability, this property is not local: each key may have a valid order although the whole history has
    none (Herlihy and Wing 1990, section 3.3). All keys are therefore searched together, unless one of two cheaper
    checks settles the question. A linearizable history is sequentially consistent, and a history with no valid order
    for one key is not.

    Args:
        history: The operations, with times in seconds.
        model: The sequential specification, such as `Register()`.
        budget: The limits on the search.

    Returns:
        The result, which is inconclusive if the budget runs out or no operation that the model checks has completed.
        If it is broken, the evidence is a `FirstViolation`.

    Raises:
        Mistake: If the model does not recognize an operation.
    """
    check_budget(budget)
    operations = operations_of(history)
    items = items_of(operations, model)
    if not has_result(items):
        return nothing_checked(no_result(operations))
    keys = by_key(items, model)
    if read := find_impossible_read(operations, keys, model, real_time=False):
        return explain_impossible_read(read, _search(keys[read.key], model, real_time=False), model, real_time=False)
    real_time_searches = [_search(key_items, model, real_time=True) for key_items in keys.values()]
    stage_budget = replace(budget, steps=max(1, budget.steps // 3))
    if run_in_rounds(real_time_searches, stage_budget) is None and all(
        search.verdict is Verdict.HOLDS for search in real_time_searches
    ):
        return holds(f"{summary(items)}, also linearizable{left_out(operations, items)}")
    key_searches = {key: _search(key_items, model, real_time=False) for key, key_items in keys.items()}
    culprit = run_in_rounds(sorted(key_searches.values(), key=lambda search: len(search.items)), stage_budget)
    if culprit is not None:
        key = next(key for key, search in key_searches.items() if search is culprit)
        return explain_no_order(culprit, model, key, real_time=False)
    for search in key_searches.values():
        search.forget()
    combined = _search(items, ProductModel(model), real_time=False)
    if run_in_rounds([combined], stage_budget) is not None:
        return explain_no_order(combined, ProductModel(model), None, real_time=False)
    if combined.verdict is Verdict.HOLDS:
        return holds(f"{summary(items)}, {counted(combined.steps, 'step')}{left_out(operations, items)}")
    return inconclusive(
        f"The search reached no verdict within {counted(stage_budget.steps, 'step')}. "
        f"It placed {combined.furthest:,} of {counted(len(items), 'operation')}. "
        "Use a larger Budget or a shorter history."
    )


def _search(items: Sequence[Item], model: Model, *, real_time: bool) -> Search:
    return Search(items, model, program_order_predecessors(items, ties_only=real_time), real_time=real_time)
