"""Random choices that depend only on a list of labels.

>>> Dice("seed", "ada").sample(range(10), 3) == Dice("seed", "ada").sample(range(10), 3)
True
"""

import json
from collections.abc import Iterable, Sequence
from hashlib import sha256
from random import Random


class Dice:
    """A source of random choices.

    Python promises a stable sequence only for `Random.random`, so `Random.choice` and `Random.sample` are not used.
    """

    def __init__(self, *labels: str) -> None:
        self._random = Random(int.from_bytes(sha256(json.dumps(labels).encode()).digest()))

    def between(self, low: int, high: int) -> int:
        """Return an integer from `low` to `high`, inclusive."""
        return low + int(self._random.random() * (high - low + 1))

    def flip(self) -> bool:
        """Return True or False with equal probability."""
        return bool(self.between(0, 1))

    def choice[T](self, options: Sequence[T]) -> T:
        """Return one of the options."""
        return options[self.between(0, len(options) - 1)]

    def sample[T](self, options: Iterable[T], count: int) -> list[T]:
        """Return `count` of the options in random order, without replacement."""
        remaining = list(options)
        return [remaining.pop(self.between(0, len(remaining) - 1)) for _ in range(count)]

    def shuffled[T](self, options: Sequence[T]) -> list[T]:
        """Return all the options in random order."""
        return self.sample(options, len(options))
