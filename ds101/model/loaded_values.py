"""The error for changing a value that was read from storage, possibly long before and in another method.

A read-only value records only its key. If it also recorded the line that read it, the model checker would tell equal
states apart. That line is therefore looked up in the node's bytecode once the error has occurred.
"""

import linecache
import sys
from collections.abc import Iterator
from types import CodeType, FrameType
from typing import Any, NamedTuple

from ds101.introspection.bytecode import lines_reading, nested_code
from ds101.introspection.code_transfer import code_in
from ds101.introspection.source_location import format_location
from ds101.introspection.state import objects_within

STORAGE_PREFIX = "self.storage["
DIRECT_CHANGE = " can't be changed in place. Modify a copy, and assign it to the key."


class _Read(NamedTuple):
    """A line that reads from `self.storage`, with the names and strings that occur in it."""

    code: CodeType
    line: int
    words: set[str]


def read_only_message(key: str) -> str:
    """Return the reason that a value from this key carries."""
    return f"{STORAGE_PREFIX}{key!r}]{DIRECT_CHANGE}"


def explain_refusal(value: Any, reason: str) -> str:
    """Return the message for an attempt to change a read-only value. Call this from the method that refuses."""
    caller = sys._getframe(2)
    node = _running_node(caller)
    if node is None or not reason.startswith(STORAGE_PREFIX):
        return reason
    if any(read.line == caller.f_lineno for read in _reads_in(caller.f_code)):
        return reason  # The line itself shows where the value comes from.
    source = reason.removesuffix(DIRECT_CHANGE)
    attribute = _attribute_holding(node, value)
    subject = f"self.{attribute} holds a value that" if attribute else "This value"
    read = _likeliest_read(node, source, attribute, caller.f_code)
    return (
        f"{subject} can't be changed in place. "
        f"It was read from {source} or is the default of that read. "
        "Wrap the read in copy.deepcopy(...), since dict(...) and list(...) copy only the outer level. "
        "To store a change, assign the value to its key again."
    ) + (f" The value was loaded in {_place_of(read)}" if read else "")


def _place_of(read: _Read) -> str:
    if linecache.getline(read.code.co_filename, read.line):
        return format_location((read.code.co_filename, read.line, read.code.co_name))
    # A node's process has no copy of the notebook, and the name of a cell's temporary file would only confuse.
    return f"{read.code.co_name}, at line {read.line}"


def _running_node(frame: FrameType | None) -> Any:
    """Return the node whose method is running, possibly through helper functions, or None."""
    while frame is not None:
        for name in frame.f_code.co_varnames[: min(1, frame.f_code.co_argcount)]:
            if hasattr(type(frame.f_locals.get(name)), "__ds101_handlers__"):
                return frame.f_locals[name]
        frame = frame.f_back
    return None


def _attribute_holding(node: Any, value: Any) -> str:
    """Return the name of the node's attribute that contains this very object, or an empty string."""
    for name, held in node.__ds101_attributes__().items():
        if any(part is value for part in objects_within(held)):
            return str(name)
    return ""


def _likeliest_read(node: Any, source: str, attribute: str, failed: CodeType) -> _Read | None:
    """Return the read whose line or function fits the key and the attribute best."""

    def evidence(read: _Read) -> tuple[bool, ...]:
        # The key is a string in the line, or begins with one if it comes from an f-string.
        prefixes = {f"{STORAGE_PREFIX}{word!r}"[:-1] for word in read.words if word}
        return (
            any(source == read_only_message(word).removesuffix(DIRECT_CHANGE) for word in read.words),
            source.startswith(tuple(prefixes)),
            attribute in read.words,
            attribute in read.code.co_names if attribute else read.code is failed,
            read.code.co_name == "start",
        )

    reads = [read for function in code_in(type(node)) for code in nested_code(function) for read in _reads_in(code)]
    return max(reads, key=evidence, default=None)


def _reads_in(code: CodeType) -> Iterator[_Read]:
    for line, words in lines_reading(code, "storage"):
        yield _Read(code, line, words)
