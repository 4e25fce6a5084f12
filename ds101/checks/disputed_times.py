"""Histories from files whose times slightly contradict the order of their lines. A verdict must hold in both orders."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import wraps
from typing import Any, cast

from ds101.checks.result import CheckResult
from ds101.errors import Mistake
from ds101.history import Operation
from ds101.units import Seconds
from ds101.verdict import Verdict


@dataclass(repr=False)
class DisputedOperation(Operation):
    """An operation that carries its times in the other orders, so that filtering or converting a history keeps them."""

    other_times: Mapping[str, tuple[Seconds, Seconds | None]] = field(default_factory=dict)  # by the error message


def confirmed[T](check: Callable[[T], CheckResult], history: T, others: Mapping[str, T]) -> CheckResult:
    """Check a history and its other orders, and raise an order's error message if it has the opposite verdict."""
    result = check(history)
    if result.verdict is Verdict.INCONCLUSIVE:
        return result
    for message, reordered in others.items():
        other = check(reordered)
        if other.verdict is Verdict.INCONCLUSIVE:
            return other
        if other.verdict is not result.verdict:
            raise Mistake(message)
    return result


def confirms_verdict[Function: Callable[..., CheckResult]](check: Function) -> Function:
    """Make a check that depends on real time confirm its verdict in the other orders of any `DisputedOperation`."""

    @wraps(check)
    def run(history: Any, *arguments: Any, **options: Any) -> CheckResult:
        others: dict[str, list[Operation]] = {}
        if isinstance(history, Iterable) and not isinstance(history, str):  # The check rejects anything else.
            history = list(history)
            for place, operation in enumerate(history):
                for message, (began, ended) in getattr(operation, "other_times", {}).items():
                    if message not in others:
                        others[message] = history.copy()
                    others[message][place] = replace(operation, began=began, ended=ended)
        return confirmed(lambda operations: check(operations, *arguments, **options), history, others)

    return cast(Function, run)
