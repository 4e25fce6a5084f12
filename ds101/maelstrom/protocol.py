r"""The lines that a program writes to its standard output, and the explanations for those that are invalid.

>>> parser = LineParser()
>>> list(parser.feed(b'{"src": "n1", "dest": "c1", "body": {"type": "read_'))
[]
>>> [packet.body for packet in parser.feed(b'ok"}}\r\n\n')]
[{'type': 'read_ok'}]
"""

import json
from collections.abc import Iterator
from typing import Any, NamedTuple

import msgspec

MAX_LINE_BYTES = 8 * 1024 * 1024
MAX_DEPTH = 200  # Every process that handles a message must be able to decode it without exhausting its stack.
MAX_QUOTED_CHARS = 200
EXAMPLE = 'A message looks like {"src": "n1", "dest": "c1", "body": {"type": "echo_ok", "in_reply_to": 1}}.'
NEWLINE_ADVICE = "End every message with a newline."
TOO_LONG = f"wrote a line of more than {MAX_LINE_BYTES >> 20} MiB. {NEWLINE_ADVICE} Split up a message of this size."
TOO_DEEP = f"wrote JSON that is nested more than {MAX_DEPTH} levels deep. Send a flatter value."


class ProtocolError(Exception):
    """A program violated the protocol. The message continues a sentence that begins with the node's name."""

    def __init__(self, problem: str, line: bytes = b"") -> None:
        super().__init__(f"{problem}\nThe line was: {quoted(line)}" if line else problem)


class Packet(NamedTuple):
    """A message as a program wrote it."""

    src: str
    dest: str
    body: dict[str, Any]
    line: bytes = b""


class LineParser:
    """A parser for a program's output, which may arrive in pieces of any size.

    Attributes:
        unfinished: The start of a line whose newline has not arrived.
        count: The number of complete lines so far.
    """

    def __init__(self) -> None:
        self.unfinished = bytearray()
        self.count = 0

    def feed(self, data: bytes) -> Iterator[Packet]:
        """Yield the messages that `data` completes, and raise `ProtocolError` at the first invalid line."""
        *lines, rest = data.split(b"\n")
        if lines and self.unfinished:
            lines[0] = bytes(self.unfinished) + lines[0]
            self.unfinished.clear()
        self.count += len(lines)
        for line in lines:
            if len(line) > MAX_LINE_BYTES:
                raise ProtocolError(TOO_LONG, line)
            if line.strip():
                yield parse_line(line)
        self.unfinished += rest
        if len(self.unfinished) > MAX_LINE_BYTES:
            raise ProtocolError(TOO_LONG, bytes(self.unfinished))


def parse_line(line: bytes) -> Packet:
    """Return the message on a line, or raise `ProtocolError`. Keys other than src, dest and body are ignored."""
    try:
        message = msgspec.json.decode(line)
    except RecursionError:
        raise ProtocolError(TOO_DEEP, line) from None
    except (msgspec.DecodeError, ValueError) as error:
        raise ProtocolError(_explain_invalid_json(line, error), line) from None
    if type(message) is not dict:
        raise ProtocolError(_explain_invalid_json(line, None), line)
    for key, kind, expected in (("src", str, "a string"), ("dest", str, "a string"), ("body", dict, "an object")):
        if type(message.get(key)) is not kind:
            problem = f'whose "{key}" is not {expected}' if key in message else f'without "{key}"'
            raise ProtocolError(f"wrote a message {problem}. {EXAMPLE}", line)
    if is_too_deep(message, line):
        raise ProtocolError(TOO_DEEP, line)
    return Packet(message["src"], message["dest"], message["body"], line)


def is_too_deep(value: Any, encoded: bytes) -> bool:
    """Return whether a value has more than `MAX_DEPTH` levels. Its encoding usually rules that out at once."""
    if encoded.count(b"[") + encoded.count(b"{") <= MAX_DEPTH:
        return False
    level = [value]
    for _ in range(MAX_DEPTH):
        children = (child for parent in level for child in (parent.values() if isinstance(parent, dict) else parent))
        level = [child for child in children if isinstance(child, dict | list | tuple)]
    return bool(level)


def _explain_invalid_json(line: bytes, error: Exception | None) -> str:
    try:
        text = line.decode().strip()
    except UnicodeDecodeError:
        return "wrote a line that is not valid UTF-8. Set the encoding of standard output to UTF-8."
    if text.startswith("\N{BYTE ORDER MARK}"):
        return "wrote a byte order mark. Set the encoding of standard output to UTF-8 without one."
    if not text.startswith("{"):
        return "wrote a line to standard output that is not a JSON object. Write logs to standard error instead."
    if text.endswith(("{", "[", ",")):
        return "wrote only part of a JSON object on a line. Turn off pretty-printing, so that a message is one line."
    if (rest := text_after_object(line)) is not None and rest.startswith("{"):
        return f"wrote two messages on one line. {NEWLINE_ADVICE} If several threads write, use a lock."
    return (
        f"wrote a line that is not valid JSON ({error}). Encode messages with a JSON library. "
        "If several threads write, use a lock."
    )


def text_after_object(line: bytes | bytearray) -> str | None:
    """Return what follows the JSON object at the start of a line, or None if no complete object is there."""
    try:
        text = line.decode().strip()
        value, end = json.JSONDecoder().raw_decode(text)
    except ValueError, RecursionError:
        return None
    return text[end:].strip() if isinstance(value, dict) else None


def quoted(line: bytes) -> str:
    """Return the start of a line in a form that is safe to print."""
    text = line[: 4 * MAX_QUOTED_CHARS + 1].decode(errors="backslashreplace").rstrip("\r\n")
    shown = "".join(char if char.isprintable() else ascii(char)[1:-1] for char in text[:MAX_QUOTED_CHARS])
    return shown if len(text) <= MAX_QUOTED_CHARS else f"{shown}... ({len(line):,} bytes)"
