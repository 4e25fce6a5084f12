"""Give each incarnation of a simulated node its own `hash()` of strings, as a new interpreter would have.

The model checker's `perturbed_hashes` would not do. It only inverts the bits, which `abs` and `^` undo, and its values
depend on the process, so a counterexample could not be replayed.
"""

import builtins
import sys
from collections.abc import Callable
from functools import partial
from hashlib import sha256
from typing import Any

from ds101.introspection.user_code import is_user_code
from ds101.model.node import Node

RESEEDS_HASH = "RESEEDS_HASH"  # The setting that turns this on.
_hash = builtins.hash


def reseed_at_each_start(cls: type[Node]) -> None:
    """Make the handlers of a class use a hash seed that depends on the time at which the node started."""
    for name in sorted({"__init__", "start", *cls.__ds101_handlers__.values()}):
        setattr(cls, name, _with_own_seed(getattr(cls, name)))


def _with_own_seed(method: Callable[..., Any]) -> Callable[..., Any]:
    def handle(self: Any, *arguments: Any, **keywords: Any) -> Any:
        if "_hash_seed" not in vars(self):
            self._hash_seed = self.now()
        previous = builtins.hash
        builtins.hash = partial(_seeded_hash, self._hash_seed)
        try:
            return method(self, *arguments, **keywords)
        finally:
            builtins.hash = previous

    return handle


def _seeded_hash(seed: float, value: Any, /) -> int:
    caller = sys._getframe(1).f_code
    # Existing dicts depend on the values that libraries and `__hash__` methods have computed before.
    if caller.co_name == "__hash__" or not is_user_code(caller.co_filename):
        return _hash(value)
    return _hash(_without_strings(seed, value))


def _without_strings(seed: float, value: Any) -> Any:
    """Replace each string with a number that depends on the seed."""
    if isinstance(value, tuple):
        return tuple(_without_strings(seed, item) for item in value)
    if isinstance(value, str | bytes):
        return int.from_bytes(sha256(repr((seed, value)).encode()).digest(), "big", signed=True)
    return value
