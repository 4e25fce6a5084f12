"""The file formats of a history: EDN, JSON and Jepsen's text logs. Each is turned into the same stream of events.

This module handles syntax only. `recording.py` gives the events their meaning, so it cannot depend on the format.

>>> [event for _, event in Source("0  :ok  :cas  [1 2]").events()]
[{'process': 0, 'type': 'ok', 'f': 'cas', 'value': [1, 2]}]
"""

import json
import re
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import Any

from ds101.checks.fields import format_value
from ds101.checks.files import edn
from ds101.checks.files.input_limits import MAX_BYTES, MAX_DEPTH, TOO_DEEP, InputError, parse_float, parse_int
from ds101.errors import Mistake

Events = Iterator[tuple[int, Any]]  # Each event comes with its offset in the text.

# In EDN, a colon after a string key is preceded by a space and followed by a name.
_JSON_START = re.compile(r'[\[\s]*+\{\s*+"[^"\\]*+"(?::|\s++:(?![A-Za-z]))')
_EDN_START = re.compile(r"(?:[\s,\[(]++|;[^\r\n]*+|#[\w:][^\s{\[(]*+)*+(?:[{\])]|\Z)")
_JSON_SPACE = re.compile(r"[\s,]*+")
_LINE = re.compile(r"\S[^\r\n]*+")
_LOG_EVENT = re.compile(
    r'(?<!\S)(?!\S*?:type\s)(?P<process>"[^"\r\n]*+"|\S++)[ \t]++:(?P<type>invoke|ok|fail|info)[ \t]++:(?P<f>\S++)'
)
_POSSIBLE_EVENT = re.compile(r"(?<!\S)(?:\d++\s++(?::|(?:invoke|ok|fail|info)\b)|:(?:invoke|ok|fail|info)(?![\w-]))")
_LOG_TIME = re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:[.,]\d++)?(?:Z|[+-]\d\d:?\d\d)?")
_EXAMPLE = "{:process 0, :type :invoke, :f :read, :value nil}"


def read_text(path: str | Path) -> str:
    """Read a file in UTF-8, UTF-16 or UTF-32, with or without a byte-order mark.

    Raises:
        OSError: If the file cannot be read.
        Mistake: If the file is too large or is not text.
    """
    with Path(path).open("rb") as file:
        content = file.read(MAX_BYTES + 1)
    if len(content) > MAX_BYTES:
        raise Mistake(f"The file is larger than {MAX_BYTES // 2**20} MiB, which is the limit. Split it by key.")
    try:
        text = content.decode(json.detect_encoding(content))
    except UnicodeDecodeError as error:
        line = content.count(b"\n", 0, error.start) + 1
        raise Mistake(
            f"Line {line}: This is not UTF-8 or UTF-16 text. Save the history uncompressed, in UTF-8."
        ) from None
    if "\0" in text:
        raise Mistake("This is a binary file. A history is text in EDN, in JSON or in Jepsen's log format.")
    return text


def is_nemesis(process: Any) -> bool:
    """Return whether a process is Jepsen's fault injector, whose events are not client operations."""
    return isinstance(process, str) and process.removeprefix(":").startswith("nemesis")


class Source:
    """The text of a history.

    Attributes:
        text: The whole text.
        is_json: Whether the text is JSON, which has no keywords.
        other_lines: The number of log lines that were not events.
    """

    def __init__(self, text: str) -> None:
        self.text = text.removeprefix("\ufeff")
        self.is_json = bool(_JSON_START.match(self.text))
        self.other_lines = 0

    def events(self) -> Events:
        """Yield the events in file order, and raise `InputError` at the first syntax error."""
        if self.is_json:
            return _json_events(self.text)
        if _EDN_START.match(self.text):
            return ((offset, event) for offset, _, event in edn.read_values(self.text, flatten=True))
        return self._log_events()

    def _log_events(self) -> Events:
        first = _LOG_EVENT.search(self.text)
        if first is None:
            raise InputError(f"This is not a history. Expected events such as {_EXAMPLE}, in EDN or JSON.", 0)
        # Events with a logger's prefix are interleaved with other messages. A bare history has only events.
        has_messages = bool(self.text[: first.start()].rpartition("\n")[2].rpartition("\r")[2].strip())
        for line in _LINE.finditer(self.text):
            if line[0][0] in "#;":
                continue
            if match := _LOG_EVENT.search(line[0]):
                try:
                    yield line.start(), _log_event(match)
                except InputError as error:
                    raise InputError(error.message, line.start()) from None
            elif has_messages and not _POSSIBLE_EVENT.search(line[0]):
                self.other_lines += 1
            else:
                message = f"Expected an event such as '0 :invoke :write 1', but found {format_value(line[0])}."
                raise InputError(message, line.start())


def _log_event(match: re.Match[str]) -> dict[str, Any]:
    process, _ = _first_value(match["process"])
    event = {"process": process, "type": match["type"], "f": match["f"], "value": None}
    if is_nemesis(process):
        return event  # Its value is often free text.
    if logged := _LOG_TIME.search(match.string, 0, match.start()):
        with suppress(ValueError):  # An impossible date is like none: the order of the lines decides.
            event["time"] = datetime.fromisoformat(logged[0])
    event["value"], rest = _first_value(match.string[match.end() :])
    if rest and event["type"] in ("invoke", "ok"):
        raise InputError(f"Unexpected {format_value(rest)} after the value. Put strings in double quotes.", 0)
    return event | {"error": rest} if rest else event


def _first_value(text: str) -> tuple[Any, str]:
    _, end, value = next(edn.read_values(text), (0, len(text), None))
    return value, text[end:].strip()


def _json_object(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    result = dict(pairs)
    if len(result) < len(pairs):
        raise ValueError("Invalid JSON: an object has the same key twice.")
    return result


_JSON = json.JSONDecoder(object_pairs_hook=_json_object, parse_int=parse_int, parse_float=parse_float)


def read_json(text: str, offset: int = 0) -> tuple[Any, int]:
    """Return the JSON value that starts at an offset, and the offset at which it ends.

    Raises:
        InputError: If the text is not JSON or exceeds a limit.
    """
    try:
        value, end = _JSON.raw_decode(text, offset)
    except json.JSONDecodeError as error:
        raise InputError(f"Invalid JSON: {error.msg.removesuffix(' at')}.", error.pos) from None
    except ValueError as error:
        raise InputError(str(error), offset) from None
    except RecursionError:
        raise InputError(TOO_DEEP, offset) from None
    could_be_deep = text.count("[", offset, end) + text.count("{", offset, end) > MAX_DEPTH
    if could_be_deep and _is_deeper(value, MAX_DEPTH):
        raise InputError(TOO_DEEP, offset)
    return value, end


def _is_deeper(value: Any, levels: int) -> bool:
    if not isinstance(value, list | dict):
        return False
    items = value.values() if isinstance(value, dict) else value
    return levels == 0 or any(_is_deeper(item, levels - 1) for item in items)


def _json_events(text: str) -> Events:
    """Decode one event at a time, whether the events are in arrays, one per line, or pretty-printed in sequence."""
    offset, array_start = 0, None
    while (space := _JSON_SPACE.match(text, offset)) and (offset := space.end()) < len(text):
        if text[offset] == ("[" if array_start is None else "]"):
            array_start = offset if array_start is None else None
            offset += 1
        else:
            event, end = read_json(text, offset)
            yield offset, event
            offset = end
    if array_start is not None:
        raise InputError("Invalid JSON: a ']' is missing at the end. Is the text cut off?", array_start)
