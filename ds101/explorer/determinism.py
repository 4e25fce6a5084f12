"""Checks that handlers are deterministic, so that the same state and event always have the same effects.

The search runs each handler once and caches the result. Its verdict would be meaningless if a handler read the wall
clock, the global `random` or a mutable global, or depended on set order or `hash()`. Some handler runs are therefore
repeated with reordered sets and dicts and with different hashes, and the results are compared.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any, Literal

from ds101.errors import Mistake
from ds101.model.code_transfer import walk
from ds101.model.constants import Constants
from ds101.model.node import Node

ALWAYS_RECHECKED_RUNS = 1_000  # The first runs are all repeated.
RECHECK_INTERVAL = 16  # After that, one run in this many is repeated.
_any_set_order = ContextVar("any_set_order", default=False)


@contextmanager
def allowing_any_set_order() -> Iterator[None]:
    """Accept handlers that depend on the order of a set, and explore only the order that this process happens to use.

    Python may use any order, so every run that the search finds is possible. A lab needs this, because a solution that
    takes an arbitrary element from a set can be correct.
    """
    token = _any_set_order.set(True)
    try:
        yield
    finally:
        _any_set_order.reset(token)


class RestartSearch(BaseException):
    """Raised to restart the search when a predicate or handler needs a feature that the states do not record."""

    def __init__(self, feature: Literal["sent", "history", "order"]) -> None:
        super().__init__(feature)
        self.feature = feature


class DeterminismCheck:
    """A sampler that picks handler runs to repeat and compares them, including send order if `order_matters`."""

    def __init__(self, classes: dict[str, type[Node]], order_matters: bool) -> None:
        self.order_matters = order_matters
        self.runs = 0
        self.perturbs_sets = not _any_set_order.get()
        self._constants = Constants(walk(list(classes.values())))

    def should_repeat(self) -> bool:
        """Count a run and return whether to repeat it. Raise `Mistake` if the run modified a constant."""
        self._constants.check()
        self.runs += 1
        return self.runs <= ALWAYS_RECHECKED_RUNS or self.runs % RECHECK_INTERVAL == 0

    def compare(self, handler: str, run: Any, perturbed: Any, rerun: Callable[[], Any], keeps_order: bool) -> None:
        """Raise `Mistake` if a run and its perturbed repeat differ, or `RestartSearch` if dict order may be why."""
        if run == perturbed:
            return
        if run != rerun():
            raise Mistake(
                f"{handler} is not deterministic: it was run twice with the same state and event, and behaved "
                "differently. Use only self, the handler's arguments and self.random, not the system clock, the random "
                "module or other globals."
            )
        if not keeps_order:
            raise RestartSearch("order")
        if not self.perturbs_sets:
            raise Mistake(
                f"{handler} depends on hash() or on state outside its node, and both vary between processes. "
                "Compare values instead of their hashes, and keep all state in self."
            )
        raise Mistake(
            f"{handler} depends on the order of a set, or on hash(), and both vary between processes. "
            "Iterate over sorted(the_set), and compare values instead of their hashes."
        )
