"""A model of all keys together, for properties that cannot be checked one key at a time."""

from collections.abc import Hashable
from dataclasses import dataclass
from typing import Any

from ds101.checks.fields import format_key
from ds101.checks.model import DEPENDS, REFUSED, SAME, Effect, Model, ModelCall
from ds101.checks.values import hashable, same
from ds101.history import Operation

MAX_DESCRIBED_KEYS = 3


@dataclass(frozen=True)
class ProductModel(Model):
    """The product of one model per key. Its state is the set of (key, state) pairs that differ from the initial one."""

    part: Model
    initial: Any = frozenset()

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        key = hashable(self.part.key(request))
        before = dict(state).get(key, self.part.initial)
        after = self.part.step(before, request, reply)
        if after is REFUSED or same(after, before):
            return REFUSED if after is REFUSED else state
        rest = frozenset(pair for pair in state if pair[0] != key)
        return rest if same(after, self.part.initial) else rest | {(key, after)}

    def effect(self, request: Any, reply: Any) -> Effect:
        """Return an effect that depends on the other keys, unless the operation changes nothing."""
        return Effect(DEPENDS, SAME if self.part.effect(request, reply).leaves is SAME else DEPENDS)

    def key(self, request: Any) -> Hashable:
        return None

    def translate(self, operation: Operation) -> ModelCall | None:
        return self.part.translate(operation)

    def label(self, operation: Operation) -> str:
        """Return the single-key label, followed by the key."""
        call = self.part.translate(operation)
        key = None if call is None else self.part.key(call.request)
        return self.part.label(operation) + ("" if key is None else f" on {format_key(key)}")

    def describe(self, state: Any) -> str:
        """Describe the states of the first few keys."""
        pairs = sorted(state, key=repr)
        clauses = [
            (f"{format_key(key)}: " if key is not None else "") + self.part.describe(key_state)
            for key, key_state in pairs[:MAX_DESCRIBED_KEYS]
        ]
        return ", ".join([*clauses, "…"] if len(pairs) > MAX_DESCRIBED_KEYS else clauses) or "nothing has changed yet"
