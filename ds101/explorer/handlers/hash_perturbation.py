"""A replacement for `hash()` that imitates another process, in which strings have different hashes.

The search repeats some handler runs with perturbed hashes, to detect handlers whose behavior depends on them.

>>> code = compile("same = hash(7) == 7, hash('ada') == before", "a cell", "exec")
>>> names = {"before": hash("ada")}
>>> with perturbed_hashes(True):
...     exec(code, names)
>>> names["same"]
(True, False)
"""

import builtins
import sys
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from types import FrameType
from typing import Any

from ds101.canonical.set_order import has_stable_hash
from ds101.introspection.user_code import is_third_party, is_user_code

_hash = builtins.hash


def perturbed_hashes(wanted: bool) -> AbstractContextManager[None]:
    """Return a context in which user code sees perturbed `hash()` values, or a no-op context if not `wanted`."""
    return _patch_hash() if wanted else nullcontext()


@contextmanager
def _patch_hash() -> Iterator[None]:
    builtins.hash = _perturbed_hash
    try:
        yield
    finally:
        builtins.hash = _hash


def _perturbed_hash(value: Any, /) -> int:
    """Return a hash that sorts in reverse. `__hash__` methods get the real one, which existing dicts depend on."""
    if not _works_for_user(sys._getframe(1)) or has_stable_hash(value):
        return _hash(value)
    return ~_hash(value)


def _works_for_user(frame: FrameType) -> bool:
    """Return whether this is the user's code, or a library's function that it called. A method may keep the hash."""
    is_method = "." in frame.f_code.co_qualname
    if frame.f_back and not is_method and is_third_party(str(frame.f_globals.get("__name__"))):
        frame = frame.f_back
    return frame.f_code.co_name != "__hash__" and is_user_code(frame.f_code.co_filename)
