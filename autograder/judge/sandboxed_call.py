"""Stubs for functions and for classes that are not nodes. Each call runs in a sandbox and returns plain data.

The course's nodes use a stub just as they would use the student's code. An object's state is kept as bytes that the
judge never decodes.
"""

import pickle
from collections.abc import Callable, Mapping
from typing import Any, ClassVar

from autograder.inside.protocol import Call, Raised, Returned
from autograder.judge.connection_cache import ask_from_state
from autograder.judge.errors import to_local_error
from autograder.judge.remote_functions import DEFAULT_SANDBOX, SandboxRunner
from autograder.judge.values import Opaque, decode_plain
from ds101.world.handler_run import current_handler

Endpoints = tuple[tuple[str, str], ...]
Types = tuple[tuple[str, type[Any]], ...]


class SandboxedFunction:
    """The stub for a part that is a function."""

    def __init__(self, part: str, endpoints: Mapping[str, str], types: Mapping[str, type[Any]]) -> None:
        self.__name__ = part
        self._part, self._endpoints, self._types = part, tuple(sorted(endpoints.items())), tuple(sorted(types.items()))

    def __call__(self, *arguments: Any) -> Any:
        return call(self._part, "", b"", arguments, self._endpoints, self._types)[0]

    @property
    def __ds101_runner__(self) -> SandboxRunner:
        return SandboxRunner(dict(self._endpoints)[DEFAULT_SANDBOX], self._part)


class SandboxedObject:
    """The base class of the stubs for parts that are ordinary classes."""

    _part: ClassVar[str] = ""
    _endpoints: ClassVar[Endpoints] = ()
    _types: ClassVar[Types] = ()
    __ds101_runner__: ClassVar[SandboxRunner]

    def __init__(self, *arguments: Any) -> None:
        self._step("__init__", arguments)

    def __getattr__(self, name: str) -> Callable[..., Any]:
        if name.startswith("__"):
            raise AttributeError(name)
        return lambda *arguments: self._step(name, arguments)

    def _step(self, method: str, arguments: tuple[Any, ...]) -> Any:
        before = vars(self)["state"].data if "state" in vars(self) else b""
        value, after = call(self._part, method, before, arguments, self._endpoints, self._types)
        vars(self)["state"] = Opaque(after)
        return value


def make_class_stub(part: str, endpoints: Mapping[str, str], types: Mapping[str, type[Any]]) -> type[Any]:
    """Create the stub for a part that is an ordinary class."""
    members = {
        "__module__": __name__,
        "_part": part,
        "_endpoints": tuple(sorted(endpoints.items())),
        "_types": tuple(sorted(types.items())),
        "__ds101_runner__": SandboxRunner(dict(endpoints)[DEFAULT_SANDBOX], part),
    }
    return type(part, (SandboxedObject,), members)


def call(
    part: str, method: str, state: bytes, arguments: tuple[Any, ...], endpoints: Endpoints, types: Types
) -> tuple[Any, bytes]:
    """Call a part in the current node's sandbox, and return the result and the new state. Errors are re-raised here."""
    endpoint_by_name = dict(endpoints)
    request = Call(part, method, state, pickle.dumps(arguments), current_handler.perturbed, current_handler.keeps_order)
    reply: Any = ask_from_state(
        endpoint_by_name.get(current_handler.node) or endpoint_by_name[DEFAULT_SANDBOX], request, (Returned, Raised)
    )
    if not isinstance(reply, Returned):
        raise to_local_error(reply)
    return decode_plain(reply.value, dict(types)), reply.state
