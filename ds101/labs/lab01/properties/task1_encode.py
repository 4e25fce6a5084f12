"""Task 1: `encode` produces the frame format and enforces the size limit."""

from functools import partial
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, holds, to_do
from ds101.draw.segments import Box, Row, draw_stream
from ds101.labs.functions.formatting import format_bytes, format_outcome, format_value, with_exception
from ds101.labs.functions.isolated_call import IsolatedWorker, OpaqueObject, Returned
from ds101.labs.lab01.given import LIMIT, FrameTooLarge
from ds101.labs.lab01.harness import frame
from ds101.labs.lab01.properties.common import CALL_TIMEOUT, briefly, raised, unwritten
from ds101.labs.lab01.scenarios import Text, oversized_strings, simpler_strings, valid_strings
from ds101.labs.specification import property_of
from ds101.text import counted

ACCEPTS_LIMIT = Requirement(
    "`encode` accepts every message of up to LIMIT bytes.",
    "Which length do you compare with LIMIT: that of the payload or that of the frame? What happens if the two "
    "numbers are equal?",
)
RETURNS_BYTES = Requirement(
    "`encode` returns the frame as `bytes`.",
    "What does your function do with this message, line by line, and what is the type of each part of its result?",
)
HEADER_HOLDS_LENGTH = Requirement(
    "A frame begins with 4 bytes that hold the length of its payload in bytes, in big-endian order.",
    "Does your header count characters, or the bytes that follow it? Which of its four bytes comes first?",
)
PAYLOAD_IS_UTF8 = Requirement(
    "After its 4-byte header, a frame contains exactly the message in UTF-8.",
    "Is your header exactly 4 bytes long? Which encoding do you use, and do you add or remove any characters?",
)


def _start_worker(encode: Any, verbose: bool) -> IsolatedWorker:
    return IsolatedWorker(encode, verbose=verbose)


encode_property = partial(property_of, "lab01", needs=("encode",), trial=_start_worker, case=Text)


@encode_property(
    points=3,
    title="one frame a message",
    display_name="frame format",
    hint="Does your header count characters, or the bytes that follow it? Which of its four bytes comes first?",
    cases=valid_strings,
    simpler=simpler_strings,
)
def frame_format(worker: IsolatedWorker, text: Text) -> CheckResult:
    """A message is encoded as a 4-byte big-endian header that holds the length of the payload in bytes, followed by the
    payload, which is the message in UTF-8.
    """
    outcome = worker.ask(text.unit * text.times, timeout=CALL_TIMEOUT)
    expected = frame(text.unit * text.times)
    call = _format_call(text)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    if raised(outcome, FrameTooLarge):
        headline = f"encode raised FrameTooLarge for {counted(len(expected) - 4, 'byte')}, but LIMIT allows {LIMIT:,}."
        return broken(headline, [f"{call}  {format_outcome(outcome)}"], rule=ACCEPTS_LIMIT)
    steps = [call, f"should return  {format_bytes(expected)}", format_outcome(outcome)]
    if not isinstance(outcome, Returned):
        failure = broken(f"{call} {briefly(outcome)}.", steps, rule=RETURNS_BYTES)
        return with_exception(failure, outcome)
    actual = outcome.value
    if not isinstance(actual, bytes):
        kind = actual if isinstance(actual, OpaqueObject) else OpaqueObject(type(actual).__name__)
        return broken(f"{call} returned {kind} instead of bytes.", steps, rule=RETURNS_BYTES)
    if actual == expected:
        return holds(steps=[f"{call}  returned {format_bytes(actual)}"])
    row = Row("frame", (Box(0, 4, "header"), Box(4, len(expected), "payload")), "the expected frame")
    steps = [call, f"should return   {format_bytes(expected)}", f"returned        {format_bytes(actual)}"]
    rule, headline = _describe_difference(actual, expected)
    return broken(headline, steps, draw=lambda _: draw_stream(expected, [row]), rule=rule)


@encode_property(
    points=1,
    title="nothing too large is sent",
    display_name="message size limit",
    hint="Where does your function compare the size of the message with LIMIT, and does it count characters or bytes?",
    cases=oversized_strings,
)
def size_limit(worker: IsolatedWorker, text: Text) -> CheckResult:
    """Encoding a message of more than LIMIT bytes raises FrameTooLarge instead of returning a frame."""
    size = len(text.unit.encode()) * text.times
    call = _format_call(text)
    outcome = worker.ask(text.unit * text.times, timeout=CALL_TIMEOUT)
    steps = [call, f"the message has {size:,} bytes, LIMIT is {LIMIT:,}", format_outcome(outcome, _format_size)]
    if raised(outcome, FrameTooLarge):
        return holds(steps=steps)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    result = format_outcome(outcome, _format_size, place=False)
    failure = broken(f"A message of {size:,} bytes did not raise FrameTooLarge: {call} {result}.", steps)
    return with_exception(failure, outcome)


def _format_call(text: Text) -> str:
    return f"encode({format_value(text.unit)}{'' if text.times == 1 else f' * {text.times}'})"


def _format_size(value: object) -> str:
    return f"{len(value):,} bytes" if isinstance(value, bytes) else format_value(value)


def _describe_difference(actual: bytes, expected: bytes) -> tuple[Requirement, str]:
    if len(actual) < 4:
        return HEADER_HOLDS_LENGTH, f"The frame has {counted(len(actual), 'byte')}, but its header alone needs 4."
    if actual[4:] != expected[4:]:
        payload, correct = (format_bytes(data[4:]) or "empty" for data in (actual, expected))
        return PAYLOAD_IS_UTF8, f"The payload after the 4-byte header is {payload}. In UTF-8, the message is {correct}."
    announced = counted(int.from_bytes(actual[:4], "big"), "byte")
    return (
        HEADER_HOLDS_LENGTH,
        f"The header announces {announced} (read as big-endian), but the payload has {len(actual) - 4:,}.",
    )
