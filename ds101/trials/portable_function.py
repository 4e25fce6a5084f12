"""Pickling the check that a result holds, so that the result can leave a worker process.

`pickle` stores a function as its name. A lambda has none, and `@check` gives a function's name to another object.
"""

import io
import pickle
from dataclasses import dataclass
from types import FunctionType
from typing import Any

import cloudpickle


@dataclass(frozen=True)
class PortableFunction:
    """A wrapper that is unpickled as its function, even if that function cannot be found by its name."""

    function: Any  # This may also be a list of checks.

    def __call__(self, *arguments: Any) -> Any:
        return self.function(*arguments)  # `copy.copy` keeps the wrapper.

    def __deepcopy__(self, _: object) -> Any:
        return self.function

    def __reduce__(self) -> tuple[Any, ...]:
        stream = io.BytesIO()
        _Pickler(stream).dump(self.function)
        return pickle.loads, (stream.getvalue(),)


class _Pickler(cloudpickle.Pickler):  # type: ignore[misc]
    """A pickler that prefers names. cloudpickle would copy a script's message classes, and copies are not equal."""

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, type | FunctionType):
            try:
                pickle.dumps(value)
            except pickle.PicklingError, AttributeError:
                return super().reducer_override(value)
        return NotImplemented
