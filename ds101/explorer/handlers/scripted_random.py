"""`self.random` in the model checker, which runs a handler once for every outcome of its small finite draws."""

from collections.abc import Sequence
from itertools import accumulate
from math import prod
from random import Random
from typing import Any, ClassVar, Protocol

from ds101.introspection.source_location import current_user_line

# Neither limit applies to `choice`, whose options the user has listed explicitly.
MAX_OUTCOMES = 128  # Per draw.
MAX_COMBINATIONS = 1_000  # Per handler run. This also ends a loop that redraws until it gets the value it wants.
MAX_BITS = 2**20  # A larger draw is not even sampled.


class Chooser(Protocol):
    """The part of a `RecordingContext` that supplies the outcomes of random draws."""

    options: list[int]

    def choose(self, options: int) -> int: ...

    def refuse(self, reason: str) -> BaseException: ...

    def sample(self, reason: str) -> float: ...

    def sample_below(self, reason: str, limit: int) -> int: ...


class NodeRandom(Random):
    """The `self.random` of a node whose state is copied between handlers.

    An attribute may refer to this generator, as in `self.backoff = Backoff(self.random)`. The copy of such an attribute
    refers to the generator of the node that is running.
    """

    current: ClassVar[Random] = Random(0)

    def __reduce__(self) -> tuple[Any, ...]:
        return _current_random, ()


def _current_random() -> Random:
    return NodeRandom.current


class ScriptedRandom(NodeRandom):
    """A generator whose draws are dictated by the search. Continuous and large draws are only sampled."""

    context: Chooser  # One instance serves all runs, because seeding costs more than most handlers.

    def choice(self, seq: Any) -> Any:
        return seq[self.context.choose(len(seq))] if len(seq) > 1 else seq[0]

    def _randbelow(self, n: int) -> int:
        """Draw from `range(n)`. `Random` builds `randrange`, `randint` and `shuffle` on this method."""
        if n > MAX_OUTCOMES:
            return self.context.sample_below(_too_many_outcomes(f"from more than {MAX_OUTCOMES} values"), n)
        if n > 1 and n * prod(self.context.options) > MAX_COMBINATIONS:
            how = f"with more than {MAX_COMBINATIONS:,} combinations in one handler"
            raise self.context.refuse(_too_many_outcomes(how))
        return self.context.choose(n) if n > 1 else 0

    def getrandbits(self, k: int, /) -> int:
        if k < 0:
            raise ValueError("number of bits must be non-negative")
        if k > MAX_BITS:
            raise self.context.refuse(_too_many_outcomes(f"from more than {MAX_OUTCOMES} values"))
        return self._randbelow(1 << k)

    def sample(self, population: Any, k: int, *, counts: Any = None) -> list[Any]:
        Random(0).sample(population, k, counts=counts)  # Raises what `Random` raises for invalid arguments.
        if counts is not None:
            return super().sample(population, k, counts=counts)  # It calls this method again, without counts.
        if k and len(population) > MAX_OUTCOMES:
            raise self.context.refuse(_too_many_outcomes(f"from more than {MAX_OUTCOMES} values"))
        # `Random.sample` redraws duplicates, which would branch forever.
        remaining: Any = range(len(population))
        picked = []
        for _ in range(k):
            index = self._randbelow(len(remaining))
            remaining = list(remaining)
            picked.append(population[remaining.pop(index)])
        return picked

    def choices(self, population: Any, weights: Any = None, *, cum_weights: Any = None, k: int = 1) -> list[Any]:
        totals = cum_weights if weights is None else list(accumulate(weights))
        Random(0).choices(population, cum_weights=totals, k=min(k, 1))  # As in `sample`.
        possible: Sequence[int] = range(len(population))
        if totals is not None:
            possible = [index for index in possible if totals[index] > (totals[index - 1] if index else 0)]
        return [population[possible[self._randbelow(len(possible))]] for _ in range(k)]

    def random(self) -> float:
        return self.context.sample(_too_many_outcomes("from a continuous range"))


def _too_many_outcomes(how: str) -> str:
    return (
        f"{current_user_line()} draws at random {how}, and the model checker must try every outcome. "
        "Draw from a few values with choice or randrange, and use set_timer(..., after=(low, high)) for delays."
    )
