"""The first operation that cannot be placed in a valid order, and a valid order of the operations before it."""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from ds101.checks.fields import format_key
from ds101.checks.linearizability.operations import Item, program_order_predecessors, until
from ds101.checks.linearizability.search import Search
from ds101.checks.model import REFUSED, Model
from ds101.history import Operation
from ds101.verdict import Verdict

# The limits for each search during the bisection.
MAX_STEPS = 300_000
MAX_MEGABYTES = 64


@dataclass(frozen=True)
class FirstViolation:
    """The operation whose return turns a history that had a valid order into one that has none.

    Attributes:
        key: The key on which the violation occurs.
        operation: The violating operation.
        order: A valid order of all operations that returned before it, possibly with some that were still in flight.
        states: The model's initial state, followed by its state after each operation in `order`.
        fits_before: The last position in `order` at which the model allows the operation, or None if there is none.
        exact: False if the search ran out of budget, in which case there may be an earlier violation.
    """

    key: Hashable
    operation: Operation
    order: tuple[Operation, ...]
    states: tuple[Any, ...]
    fits_before: int | None
    exact: bool

    def __repr__(self) -> str:
        prefix = "" if self.key is None else f"{format_key(self.key)}: "
        return f"<{prefix}{self.operation!r} cannot be placed after {len(self.order)} others>"


def find_first_violation(items: Sequence[Item], model: Model, key: Hashable, *, real_time: bool) -> FirstViolation:
    """Bisect a history that is known to have no valid order, to find the first return that makes it invalid."""
    run_search = partial(_search, model=model, real_time=real_time)
    low, high, exact = 0, sum(item.completed for item in items), True
    valid = run_search(until(items, 0, model))
    while high - low > 1:
        middle = (low + high) // 2
        attempt = run_search(until(items, middle, model))
        if attempt.verdict is Verdict.BROKEN:
            high = middle
        else:
            low = middle
            if attempt.verdict is Verdict.HOLDS:
                valid, exact = attempt, True
            else:
                exact = False
    returns = sorted((item.ended, index) for index, item in enumerate(items) if item.completed)
    culprit = items[returns[high - 1][1]]
    return _violation(culprit, valid, model, key, exact=exact, real_time=real_time)


def violation_at(
    culprit: Item, items: Sequence[Item], model: Model, key: Hashable, *, real_time: bool
) -> FirstViolation:
    """Describe an operation that is known to fit in no order, without the searches that a bisection would take."""
    valid = _search(until(items, sum(item.ended < culprit.ended for item in items), model), model, real_time)
    is_first = valid.verdict is Verdict.HOLDS
    if not is_first:
        valid = _search([], model, real_time)
    return _violation(culprit, valid, model, key, exact=is_first, real_time=real_time)


def _search(items: Sequence[Item], model: Model, real_time: bool) -> Search:
    search = Search(items, model, program_order_predecessors(items, ties_only=real_time), real_time=real_time)
    search.run(MAX_STEPS, MAX_MEGABYTES * 1_000_000)
    return search


def _violation(
    culprit: Item, valid: Search, model: Model, key: Hashable, *, exact: bool, real_time: bool
) -> FirstViolation:
    without = _search([item for item in valid.items if item.operation is not culprit.operation], model, real_time)
    if without.verdict is Verdict.HOLDS:  # An order that omits the culprit entirely is easier to read.
        valid = without
    placed = [valid.items[index] for index in valid.placed]
    states = _states_along(placed, model)
    fits = [
        index for index, state in enumerate(states) if model.step(state, culprit.request, culprit.reply) is not REFUSED
    ]
    order = tuple(item.operation for item in placed)
    return FirstViolation(key, culprit.operation, order, tuple(states), fits[-1] if fits else None, exact)


def _states_along(placed: Sequence[Item], model: Model) -> list[Any]:
    states = [model.initial]
    for item in placed:
        states.append(model.step(states[-1], item.request, item.reply))
    return states
