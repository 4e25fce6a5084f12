"""Exported solutions and the stubs for their parts. The judge never unpickles a solution.

In the grading kernel, `check` writes the pickled solution to its cell's output
(see `ds101.checking.export_solution`).
"""

import base64
import binascii
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from keyword import iskeyword
from typing import Any

import msgspec

from autograder.inside.protocol import Describe, EventType, PartDescription, Parts, Raised
from autograder.judge.connection import LOADING_TIMEOUT
from autograder.judge.connection_cache import connect_for_calls
from autograder.judge.errors import ProtocolError, to_local_error
from autograder.judge.remote_functions import DEFAULT_SANDBOX
from autograder.judge.sandboxed_call import SandboxedFunction, make_class_stub
from autograder.judge.sandboxed_node import make_stub
from autograder.judge.untrusted_text import printable, strip_control
from ds101.checking.export_solution import MIME
from ds101.labs.specification import find_lab
from ds101.model.messages import Message, Timer

MAX_SOLUTION_BYTES = 8 << 20  # bytes
MAX_TYPES = 100
MAX_FIELDS = 100
MAX_NAME = 200  # characters


class _Output(msgspec.Struct):
    """The JSON form of a solution in a cell's output."""

    parts: str  # base64
    sources: dict[str, tuple[str, str]] = {}


@dataclass(frozen=True)
class Solution:
    """The pickled parts of one graded cell. `cells` maps each file name to the label and source of its cell."""

    pickled: bytes
    cells: Mapping[str, tuple[str, str]]

    @property
    def labels(self) -> dict[str, str]:
        """The label of each cell, by file name."""
        return {file: label for file, (label, _) in self.cells.items()}


def read_solution(output: Mapping[str, Any]) -> Solution | None:
    """Return the solution in a cell's output data, or None if there is none.

    Raises:
        ProtocolError: The solution is malformed or too large.
    """
    if MIME not in output:
        return None
    try:
        exported = msgspec.convert(output[MIME], _Output)
        pickled = base64.b64decode(exported.parts, validate=True)
    except msgspec.ValidationError, binascii.Error, ValueError, RecursionError:
        raise ProtocolError("the cell's output is not a valid solution") from None
    if len(pickled) > MAX_SOLUTION_BYTES:
        raise ProtocolError(f"the solution is larger than {MAX_SOLUTION_BYTES >> 20} MiB")
    return Solution(
        pickled, {file: (printable(label), strip_control(text)) for file, (label, text) in exported.sources.items()}
    )


def make_stubs(lab: str, endpoints: Mapping[str, str], wanted: tuple[str, ...]) -> dict[str, Any]:
    """Create stubs for the parts of a solution.

    Args:
        lab: The short name of the lab.
        endpoints: The solution's endpoints, by sandbox name.
        wanted: The names of the parts to create stubs for.

    Returns:
        The stubs by name. A part that the solution does not contain is omitted.

    Raises:
        ProtocolError: The sandbox sent an invalid description of the parts.
        RemoteError: Loading the solution raised an exception in the sandbox.
    """
    reply: Any = connect_for_calls(endpoints[DEFAULT_SANDBOX]).ask(Describe(), (Parts, Raised), LOADING_TIMEOUT)
    if isinstance(reply, Raised):
        raise to_local_error(reply)
    descriptions = {part: reply.parts[part] for part in wanted if part in reply.parts}
    try:
        return {part: _make_stub(lab, part, described, endpoints) for part, described in descriptions.items()}
    except ProtocolError:
        raise
    except Exception as error:  # The description is the only untrusted input here, so it must be the cause.
        raise ProtocolError(f"the sandboxed process sent an invalid description ({type(error).__name__})") from None


def _make_stub(lab: str, part: str, described: PartDescription, endpoints: Mapping[str, str]) -> Any:
    known = known_types(lab)
    if described.kind == "node":
        types = {
            **known,
            **{event: _own_type(event, event_type, known) for event, event_type in _validated_events(described.events)},
        }
        handlers = {event: method for event, method in described.handlers.items() if event in {*types, "Message"}}
        return make_stub(PartDescription("node", part, handlers, {}), endpoints, types, part)
    if described.kind == "class":
        return make_class_stub(part, endpoints, known)
    if described.kind == "other" or part[0].isupper():
        raise ProtocolError(f"{part} is not a {'class' if part[0].isupper() else 'function'}")
    return SandboxedFunction(part, endpoints, known)


def known_types(lab: str) -> dict[str, type[Any]]:
    """Return the message and timer types that the lab provides to students, by name."""
    given = vars(sys.modules[f"ds101.labs.{find_lab(lab).name}"])
    return {
        name: value
        for name, value in given.items()
        if isinstance(value, type) and issubclass(value, Message | Timer) and value.__name__ == name
    }


def _validated_events(events: Mapping[str, EventType]) -> list[tuple[str, EventType]]:
    if len(events) > MAX_TYPES or any(len(event_type.fields) > MAX_FIELDS for event_type in events.values()):
        raise ProtocolError(
            f"the solution has more than {MAX_TYPES} message and timer types, or one with more than {MAX_FIELDS} fields"
        )
    return [item for item in events.items() if _is_name(item[0])]


def _own_type(name: str, described: EventType, known: Mapping[str, type[Any]]) -> type[Any]:
    """Create a local copy of a student's message or timer type, whose fields accept any JSON value.

    If it has the same name as one of the lab's types, it is still a distinct type, just as it is in a notebook.
    """
    base = {**known, "Message": Message, "Timer": Timer}[described.base]
    fields = [field for field in described.fields if _is_name(field) and not hasattr(base, field)]
    members = {**dict.fromkeys(fields), "__annotations__": dict.fromkeys(fields, Any), "__module__": __name__}
    return type(name, (base,), members)


def _is_name(name: str) -> bool:
    return name.isidentifier() and not iskeyword(name) and name[:2] != "__" and len(name) <= MAX_NAME
