"""Task 2: `Decoder` rejects oversized lengths, invalid UTF-8 and truncated streams."""

from __future__ import annotations

from itertools import pairwise

from ds101.checks.result import CheckResult, Requirement, broken, holds, to_do
from ds101.labs.formatting import format_bytes, format_outcome, with_exception
from ds101.labs.isolated_call import IsolatedWorker, Returned
from ds101.labs.lab01.given import LIMIT, FrameTooLarge, Truncated
from ds101.labs.lab01.harness.reference_parts import frame
from ds101.labs.lab01.properties.common import briefly, raised, unwritten
from ds101.labs.lab01.properties.task2_decoder import (
    ACCEPTS_VALID_BYTES,
    CLEAN_END,
    MAX_STEPS,
    decode,
    decoder_property,
    format_feeds,
)
from ds101.labs.lab01.scenarios.malformed_streams import (
    InvalidPayload,
    OversizedHeader,
    StreamPrefix,
    invalid_payloads,
    oversized_headers,
    stream_prefixes,
)
from ds101.labs.lab01.scenarios.streams import Stream

REJECTS_LENGTH = Requirement(
    "`feed` raises FrameTooLarge as soon as it has a complete header that announces more than LIMIT bytes.",
    "Can you trust the number in the header, and do you read it as an unsigned big-endian integer? What is the "
    "earliest point at which you can reject it?",
)
REJECTS_INVALID_UTF8 = Requirement(
    "`feed` raises UnicodeDecodeError for a payload that is not valid UTF-8.",
    "Does your decoder reach the point where it decodes this payload? What does bytes.decode do by default when its "
    "input is not valid UTF-8?",
)
KEEPS_VALID_MESSAGES = Requirement(
    "If `feed` postpones an error to its next call, it first returns the valid messages before the invalid frame.",
    "What happens to the messages that `feed` has already collected when it finds an invalid frame in the same piece?",
)
DETECTS_TRUNCATION = Requirement(
    "`finish` raises Truncated if the stream ended in the middle of a header or a payload.",
    "When the stream ends, how can the decoder tell whether the sender had finished its last frame? What if it has "
    "received a whole header, but none of the payload?",
)


def _split(data: bytes, step: int) -> list[bytes]:
    return [data[start : start + step] for start in range(0, len(data), step)] if step else [data]


def _check_rejection(
    worker: IsolatedWorker, case: OversizedHeader | InvalidPayload, invalid: bytes, error: type[Exception], problem: str
) -> CheckResult:
    """Check that `feed` raises `error` for the invalid bytes. It may do so as soon as it has seen enough of them."""
    valid, rest = list(map(frame, case.before)), _split(invalid, case.step)
    # One call cannot both return a message and raise an error, so a decoder may postpone the error to the next call.
    may_postpone = case.joined and bool(valid) and len(rest) == 1
    if case.joined and valid:
        rest[0] = valid.pop() + rest[0]
    pieces = [*valid, *rest, *([b"\0"] if may_postpone else [])]
    outcomes = decode(worker, pieces)
    if next_step := unwritten(outcomes[-1]):
        return to_do(next_step)
    steps = format_feeds(pieces, outcomes)
    rule = REJECTS_LENGTH if error is FrameTooLarge else REJECTS_INVALID_UTF8
    if not (len(valid) < len(outcomes) <= len(pieces) and raised(outcomes[-1], error)):
        failure = broken(f"{problem}, but feed did not raise {error.__name__} for it.", steps, rule=rule)
        return with_exception(failure, outcomes[-1])
    if may_postpone and len(outcomes) == len(pieces) and outcomes[-2] != Returned([case.before[-1]]):
        return broken(
            f"{problem}, but feed neither rejected it at once nor returned the message before it.",
            steps,
            rule=KEEPS_VALID_MESSAGES,
        )
    return holds(steps=steps)


@decoder_property(
    points=1,
    title="hostile lengths",
    display_name="length validation",
    hint="Can you trust the number in the header? What is the earliest point at which you can reject it?",
    cases=oversized_headers,
    case=OversizedHeader,
)
def length_validation(worker: IsolatedWorker, case: OversizedHeader) -> CheckResult:
    """A header that announces more than LIMIT bytes raises FrameTooLarge immediately, before any of the payload
    arrives.
    """
    problem = f"A header announces {case.length:,} bytes and LIMIT is {LIMIT:,}"
    return _check_rejection(worker, case, case.length.to_bytes(4, "big"), FrameTooLarge, problem)


@decoder_property(
    points=1,
    title="bytes that are no text",
    display_name="UTF-8 validation",
    hint="What does bytes.decode do by default when its input is not valid UTF-8?",
    cases=invalid_payloads,
    case=InvalidPayload,
)
def utf8_validation(worker: IsolatedWorker, case: InvalidPayload) -> CheckResult:
    """A payload that is not valid UTF-8 raises UnicodeDecodeError and is never returned as a message."""
    payload = b"x" * case.padding + bytes.fromhex(case.payload)
    problem = f"A payload that contains {format_bytes(bytes.fromhex(case.payload))} is not valid UTF-8"
    return _check_rejection(worker, case, len(payload).to_bytes(4, "big") + payload, UnicodeDecodeError, problem)


@decoder_property(
    points=2,
    title="death mid-frame",
    display_name="truncation detection",
    hint="When the stream ends, how can the decoder tell whether the sender had finished its last frame?",
    cases=stream_prefixes,
    case=StreamPrefix,
)
def truncation_detection(worker: IsolatedWorker, case: StreamPrefix) -> CheckResult:
    """finish() raises Truncated if the stream ended in the middle of a frame, and does nothing if it ended between
    frames.
    """
    stream = Stream(case.messages)
    data, is_truncated = stream.data[: case.size], case.size not in (0, *stream.ends)
    cuts = [end for end in stream.ends if end < case.size][: -1 if case.joined and is_truncated else None]
    chunks = [data[start:end] for start, end in pairwise([0, *cuts, case.size]) if start < end]
    pieces = [piece for chunk in chunks for piece in _split(chunk, case.step)]
    outcomes = decode(worker, pieces)
    last = outcomes[-1]
    if next_step := unwritten(last):
        return to_do(next_step)
    if len(outcomes) <= len(pieces):
        failure = broken(
            f"The bytes so far are valid, but feed {briefly(last)}.",
            format_feeds(pieces, outcomes),
            rule=ACCEPTS_VALID_BYTES,
        )
        return with_exception(failure, last)
    steps = [f"feed({format_bytes(piece)})" for piece in pieces[-MAX_STEPS:]] + [f"finish()  {format_outcome(last)}"]
    steps[:0] = [f"… {len(pieces) - MAX_STEPS} earlier pieces"] if len(pieces) > MAX_STEPS else []
    if raised(last, Truncated) if is_truncated else isinstance(last, Returned):
        return holds(steps=steps)
    rule = DETECTS_TRUNCATION if is_truncated else CLEAN_END
    position = "inside a frame" if is_truncated else "between two frames"
    failure = broken(f"The stream ended {position}, but finish() {briefly(last)}.", steps, rule=rule)
    return with_exception(failure, last)
