"""The classes behind the names in a trace, which let a report show more than the events record."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from inspect import unwrap
from itertools import pairwise
from types import CodeType
from typing import Any

from ds101.introspection.bytecode import instructions_of
from ds101.introspection.records import field_types, is_record
from ds101.model.messages import decode_body, fields_of
from ds101.model.node import Node, handler_for
from ds101.model.stable_text import stable_repr


@dataclass(frozen=True)
class Program:
    """The message and timer types of a run, and the class of each node, by name. A loaded trace has neither."""

    types: Mapping[str, type] = field(default_factory=dict)
    nodes: Mapping[str, type[Node]] = field(default_factory=dict)

    def decoded_fields(self, type_name: str, body: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return the fields of a message or timer as a handler receives them, or else its JSON body."""
        try:
            kind = self.types[type_name]
            return body if fields_of(kind).all_plain else _fields(decode_body(kind, body))
        except Exception:  # The type may be unknown and the body malformed, and decoding runs the user's code.
            return body

    def shown_fields(self, type_name: str, body: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return the same fields in the form that `ds101.text.call_text` prints and abbreviates."""
        values = self.decoded_fields(type_name, body)
        return body if values is body else _tagged_fields(values)

    def compares_sender(self, node: str, type_name: str) -> bool:
        """Return whether a node's handler for this type of message compares its sender with something."""
        if node not in self.nodes or type_name not in self.types:
            return False
        handler = getattr(self.nodes[node], handler_for(self.nodes[node], self.types[type_name]) or "", None)
        code = getattr(handler and unwrap(handler), "__code__", None)
        return code is not None and code.co_argcount > 2 and _is_compared(code, code.co_varnames[2])

    def __reduce__(self) -> Any:
        return Program, ()  # A class from a cell or a function cannot be pickled.


def _fields(record: Any) -> dict[str, Any]:
    return {name: getattr(record, name) for name in field_types(type(record))}


def _tagged_fields(values: Mapping[str, Any]) -> dict[str, Any]:
    return {name: _tagged(value) for name, value in values.items()}


def _tagged(value: Any) -> Any:
    """Name the type of each part of a value, as the JSON of a nested message or of an untyped field does."""
    if is_record(type(value)):
        return {"type": type(value).__name__, "body": _tagged_fields(_fields(value))}
    if isinstance(value, Mapping):
        return {"$dict": [[_tagged(key), _tagged(item)] for key, item in value.items()]}
    if isinstance(value, set | frozenset):
        return {f"${type(value).__name__}": [_tagged(item) for item in sorted(value, key=stable_repr)]}
    if isinstance(value, tuple):
        return {"$tuple": [_tagged(item) for item in value]}
    return [_tagged(item) for item in value] if isinstance(value, list) else value


def _is_compared(code: CodeType, variable: str) -> bool:
    """Return whether a local variable is an operand of a comparison, such as `==` or `in`."""
    starts, ends = set(), set()
    for instruction, following in reversed(list(pairwise(instructions_of(code)))):  # A comparison follows its operands.
        line, end_line, column, end_column = instruction.positions or (0, 0, 0, 0)
        if instruction.opname in ("COMPARE_OP", "CONTAINS_OP"):
            starts.add((line, column))
            ends.add((end_line, end_column))
        elif "LOAD_FAST" in instruction.opname or instruction.opname == "LOAD_DEREF":
            names = (
                instruction.argval if isinstance(instruction.argval, tuple) else (instruction.argval,)
            )  # It may load two variables.
            whole = names[:-1] if following.opname == "LOAD_ATTR" else names
            if variable in whole and ((line, column) in starts or (end_line, end_column) in ends):
                return True
    return False
