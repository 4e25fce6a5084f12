"""A model's transition table, filled in lazily so that each step is computed once. States are small integers.

Equal operations share a row, which maps each state to the next state, or to -1 if the model refuses the operation.
"""

from collections.abc import Sequence
from typing import Any

from ds101.checks.linearizability.operations import Item
from ds101.checks.linearizability.product import ProductModel
from ds101.checks.message_mapping import MappedModel
from ds101.checks.model import ANY, DEPENDS, REFUSED, SAME, Effect, Model, Wildcard
from ds101.checks.values import hashable
from ds101.errors import Mistake

NO_STATE = -1
# Estimates for the memory budget. A state also takes 8 bytes for each of its elements.
BYTES_PER_STATE = 500
BYTES_PER_TRANSITION = 110


class TabulatedModel:
    """The transitions of a model under `items`. State 0 is the initial state, and `bytes` estimates the memory use."""

    def __init__(self, items: Sequence[Item], model: Model) -> None:
        self.items, self.model = items, model
        self.states: list[Any] = []
        self.bytes = 0
        self._ids: dict[Any, int] = {}
        # The built-in models already hold type-strict values. A custom model may distinguish the states 1 and True, so
        # the table must not merge them.
        self._is_strict = isinstance(model.part if isinstance(model, ProductModel) else model, MappedModel)
        self._number(model.initial)
        self._effects = [model.effect(item.request, item.reply) for item in items]
        self.row_of = _rows_of(items, self._is_strict)
        self.rows: list[dict[int, int]] = [{} for _ in range(1 + max(self.row_of, default=-1))]
        self._tabulate_effects()

    def _tabulate_effects(self) -> None:
        completed = [item.completed for item in self.items]
        effects = self._effects
        # Reads are the operations that must be placed and do not change the state.
        self.reads = [required and effect.leaves is SAME for required, effect in zip(completed, effects, strict=True)]
        # The lookahead uses the state that each operation needs and the state that it produces. It is sound only if
        # every operation declares what it produces.
        self.can_look_ahead = effects_are_known = all(effect.leaves is not DEPENDS for effect in effects)
        preconditions = [self._number(effect.needs) if effects_are_known else NO_STATE for effect in effects]
        self.needs = [state if required else NO_STATE for required, state in zip(completed, preconditions, strict=True)]
        self.produces = [self._number(effect.leaves) if effects_are_known else NO_STATE for effect in effects]
        # A blind write is possible in every state. It is unseen if no operation can have observed its result.
        self.blind = [effects_are_known and effect.needs is ANY and effect.leaves is not SAME for effect in effects]
        has_unknown_needs = any(
            effect.needs is DEPENDS and (required or effect.leaves is not SAME)
            for required, effect in zip(completed, effects, strict=True)
        )
        observed = set(preconditions)
        self.unseen = [
            blind and not has_unknown_needs and state not in observed
            for blind, state in zip(self.blind, self.produces, strict=True)
        ]

    def step(self, index: int, state: int) -> int:
        """Return the state after an item, or -1. Raise `Mistake` if the model is inconsistent or a state unhashable."""
        row = self.rows[self.row_of[index]]
        if state not in row:
            item = self.items[index]
            result = self.model.step(self.states[state], item.request, item.reply)
            self.bytes += BYTES_PER_TRANSITION
            self._verify_effect(self._effects[index], item, self.states[state], result)
            row[state] = NO_STATE if result is REFUSED else self._number(result)
        return row[state]

    def forget(self) -> None:
        """Free the data that is needed only to resume the search."""
        self.states, self.rows, self._ids, self.bytes = [], [], {}, 0

    def _verify_effect(self, effect: Effect, item: Item, state: Any, result: Any) -> None:
        """Raise `Mistake` if a declared effect contradicts the result of `step`, because the search relies on it."""
        if result is REFUSED:
            contradicts = effect.needs is ANY
        else:
            wrong_start = effect.needs is not ANY and effect.needs is not DEPENDS and effect.needs != state
            wrong_end = effect.leaves is not DEPENDS and result != (state if effect.leaves is SAME else effect.leaves)
            contradicts = (wrong_start or wrong_end) and (item.completed or result != state)
        if contradicts:
            raise Mistake(
                f"{type(self.model).__name__}.effect returns {effect!r} for {item.request!r} with the reply "
                f"{item.reply!r}, but step returns {result!r} in the state {state!r}. Make effect agree with step, or "
                "remove it."
            )

    def _number(self, state: Any) -> int:
        if isinstance(state, Wildcard):
            return NO_STATE
        try:
            key = state if self._is_strict else (state, hashable(state))
            number = self._ids.setdefault(key, len(self.states))
        except TypeError:
            raise Mistake(
                f"{type(self.model).__name__} has the state {state!r}, which is not hashable. Build states from "
                "numbers, strings, tuples, frozensets and frozen dataclasses."
            ) from None
        if number == len(self.states):
            self.states.append(state)
            self.bytes += BYTES_PER_STATE + 8 * (len(state) if hasattr(state, "__len__") else 0)
        return number


def _rows_of(items: Sequence[Item], is_strict: bool) -> list[int]:
    numbers: dict[Any, int] = {}
    rows = []
    for index, item in enumerate(items):
        call = (item.completed, item.request, item.reply if item.completed else None)
        try:
            row = numbers.setdefault(call if is_strict else (call, hashable(call)), len(numbers))
        except TypeError:  # An unhashable operation gets a row to itself.
            row = numbers.setdefault((index, "alone"), len(numbers))
        rows.append(row)
    return rows
