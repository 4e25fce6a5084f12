"""The storage of a running node, which encodes each value only in the form that the judge will receive."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import lru_cache
from typing import Any

from autograder.inside.state_encoder import StateEncoder
from ds101.canonical.binary import from_bytes
from ds101.introspection.pickler import dumps, dumps_if_plain, is_pickled_by_value
from ds101.model.encoding_cache import EncodingCache
from ds101.model.storage import Storage

PICKLE_PREFIX = b"\x80"  # Canonical bytes never start with this byte.
CONVERSION_CACHE_SIZE = 32


class _SimpleEncoder(StateEncoder):
    """An encoder that gives up as soon as a value turns out not to be simple."""

    def found_unusual(self) -> None:
        raise ValueError


class RunningStorage(Storage):
    """A storage that skips pickling when the judge needs canonical bytes, until the node reads the value back.

    The judge needs them if `is_canonical` is set, and for a value with a student's class, whose pickle varies.
    """

    def __init__(self, save: Callable[[str, bytes | None], None], saved: Mapping[str, bytes]) -> None:
        super().__init__(save, saved)
        self.is_canonical = False
        self._encodings_by_form = {False: self._encodings, True: EncodingCache()}

    def __setitem__(self, key: str, value: Any) -> None:
        self._encodings = self._encodings_by_form[self.is_canonical]
        super().__setitem__(key, value)

    def _decode(self, data: bytes) -> Any:
        return super()._decode(pickled(data, False, False))

    def _encode(self, key: str, value: Any) -> bytes:
        if not self.is_canonical and (data := dumps_if_plain(value)) is not None:
            return data
        encoder = _SimpleEncoder()
        with suppress(Exception):  # The usual validation reports the problem, if there really is one.
            data = encoder.pack(value)
            is_needed = self.is_canonical or any(map(is_pickled_by_value, encoder.classes))
            return data if is_needed and not encoder.changes_when_pickled else dumps(value)
        return super()._encode(key, value)


def pickled(data: bytes, perturbed: bool, keeps_order: bool) -> bytes:
    """Return the pickle of a stored value, which may be in either form."""
    return data if data.startswith(PICKLE_PREFIX) else _convert(data, perturbed, keeps_order)


@lru_cache(CONVERSION_CACHE_SIZE)  # A node is restored many times between two writes to a key.
def _convert(data: bytes, perturbed: bool, keeps_order: bool) -> bytes:
    return dumps(from_bytes(data, perturbed, keeps_order))
