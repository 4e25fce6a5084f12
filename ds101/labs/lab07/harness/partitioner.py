"""The node that calls a student's `part_of`, and the keys that it passes."""

from __future__ import annotations

import reprlib
from collections.abc import Callable
from random import Random
from typing import ClassVar

from ds101.errors import Mistake
from ds101.explorer.hash_perturbation import perturbed_hashes
from ds101.model.messages import Message
from ds101.model.node import Node, on
from ds101.world.handler_run import current_handler

# A uniform function leaves a partition empty with a probability of 1e-7. With 8 partitions, it would be 0.3%.
RANDOM_KEYS, MAX_FILLED_PARTS = 60, 4
LETTERS = "etaoinshrdlu ÄÖß猫🦉/%\t'"
BOUNDARY_KEYS = ("", " ", "0", "-1", "42", "²", "a", "A", "the", "\0", "\n", "é", "🦉", "\U0010ffff", "word猫" * 300)


def random_keys(page: int) -> list[str]:
    """Return the random keys that this seed generates."""
    random = Random(page)
    return ["".join(random.choices(LETTERS, k=random.randint(2, 9))) for _ in range(RANDOM_KEYS)]


def keys_of(page: int) -> list[str]:
    """Return the keys that a `Where` request refers to, with the random ones first."""
    return [*random_keys(page), *BOUNDARY_KEYS]


class Where(Message):
    """A request for the partition of each key in `keys_of(page)`."""

    page: int
    parts: int

    __ds101_shown_as__ = ("partition query", "page", "parts")


class There(Message):
    """The partition of each key."""

    numbers: list[int]

    __ds101_shown_as__ = ("partitions", "numbers")


class Partitioner(Node):
    """A node that calls `part_of`. Forked processes share a hash seed, so n2 perturbs its hashes.

    It also takes the keys in reverse order, which exposes a function that depends on its earlier calls.
    """

    PART_OF: ClassVar[Callable[[str, int], int]]

    @on(Where)
    def look_up(self, request: Where, client: str) -> None:
        keys, current_handler.perturbed = keys_of(request.page), self.id == "n2"
        step = -1 if current_handler.perturbed else 1
        try:
            with perturbed_hashes(current_handler.perturbed):
                numbers = [type(self).PART_OF(key, request.parts) for key in keys[::step]][::step]
        finally:
            current_handler.perturbed = False
        for key, number in zip(keys, numbers, strict=True):
            if type(number) is not int or not 0 <= number < request.parts:
                raise Mistake(
                    f"part_of({reprlib.repr(key)}, {request.parts}) returned {number!r}. "
                    f"It must return an integer from 0 to {request.parts - 1}."
                )
        self.send(client, There(numbers))
