"""Task 2: the properties of `Decoder`."""

import time
from bisect import bisect_right
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, partial
from itertools import pairwise
from math import ceil, inf
from random import Random
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, holds, to_do
from ds101.draw.picture import Picture
from ds101.draw.segments import Box, Row, draw_stream
from ds101.labs.functions.formatting import format_bytes, format_outcome, format_value, with_exception
from ds101.labs.functions.isolated_call import Died, IsolatedWorker, Outcome, Raised, Returned, TimedOut, capture_error
from ds101.labs.lab01.given import LIMIT, FrameTooLarge, Truncated
from ds101.labs.lab01.harness import broken_unless_busy, frame
from ds101.labs.lab01.properties.common import CALL_TIMEOUT, briefly, raised, unwritten
from ds101.labs.lab01.scenarios import (
    InvalidPayload,
    OversizedHeader,
    Stream,
    StreamPrefix,
    cut_every,
    invalid_payloads,
    joined_frames,
    oversized_headers,
    segmented_streams,
    simpler_streams,
    split_frames,
    stream_prefixes,
)
from ds101.labs.specification import property_of
from ds101.verdict import Verdict

# Task 2: `Decoder` recovers the messages of a valid stream, however the stream is split.

MAX_STEPS = 8  # The number of calls that a report shows.
INTERLEAVED = "Before each of these calls, a second Decoder was created and given part of another stream."

CALLS_RETURN = Requirement(
    "Every call to `feed` or `finish` returns or raises an exception.",
    "Which condition ends your loop if the buffer holds only part of a frame? Does each pass remove bytes from the "
    "buffer, and can anything exit the process?",
)
RETURNS_LIST = Requirement(
    "`feed` returns a list of messages, which is empty if its piece completes none.",
    "What does each path through `feed` return, including the one that waits for more bytes?",
)
ACCEPTS_VALID_BYTES = Requirement(
    "`feed` raises no exception for a valid stream, however it is split.",
    "Does your code wait for the whole header, and then for the whole payload, before it decodes them? Which length "
    "does it read from the header, and is that the number that it compares with LIMIT?",
)
RETURNS_WHEN_COMPLETE = Requirement(
    "A message is returned by the call to `feed` that supplies the last byte of its frame.",
    "Which bytes must the decoder keep between calls, and how many calls can one frame span? Does your test for a "
    "complete frame succeed if the buffer ends exactly where the frame does?",
)
RETURNS_ALL_FRAMES = Requirement(
    "If a piece completes several frames, that call to `feed` returns all of their messages.",
    "How many messages can a single piece complete, and how many does your code look for? What remains in the buffer "
    "after you take one out?",
)
MESSAGES_INTACT = Requirement(
    "`feed` returns each message exactly once, unchanged and in order.",
    "Which bytes do you decode as the payload, and with which encoding? After you take a message out of the buffer, "
    "which frame do the remaining bytes belong to?",
)
INDEPENDENT_DECODERS = Requirement(
    "Decoders for different streams do not affect each other.",
    "Where is your buffer created? Does each Decoder get its own?",
)
CLEAN_END = Requirement(
    "`finish` raises no exception if the stream ended between two frames.",
    "What does your decoder hold after it has returned a complete message, and what does `finish` conclude from that?",
)


def feed_all(decoder_class: Any, pieces: list[bytes], interleaved: bool = False) -> list[Outcome]:
    """Return the outcomes of each call to `feed` and of `finish`, up to the first error. This runs in the worker."""
    outcomes: list[Outcome] = []
    try:
        decoder = decoder_class()
        for piece in pieces:
            if interleaved:
                with suppress(Exception):  # Only its effect on the first decoder matters here.
                    decoder_class().feed(b"\0\0\0\7x")
            messages = decoder.feed(piece)
            outcomes.append(Returned(None if messages is None else list(messages)))
        outcomes.append(Returned(decoder.finish()))
    except Exception as error:
        outcomes.append(capture_error(error))
    return outcomes


def decode(worker: IsolatedWorker, pieces: list[bytes], interleaved: bool = False) -> list[Outcome]:
    """Run `feed_all` in the worker, and validate its result, because it shares a process with the student's code."""
    outcome = worker.ask(pieces, interleaved, timeout=CALL_TIMEOUT)
    outcomes: Any = outcome.value if isinstance(outcome, Returned) else [outcome]
    is_list = isinstance(outcomes, list) and 0 < len(outcomes) <= len(pieces) + 1
    if is_list and all(isinstance(item, Returned | Raised | TimedOut | Died) for item in outcomes):
        return list(outcomes)
    return [Raised(("ValueError",), "the worker returned an invalid list of results", None)]


def format_feeds(pieces: list[bytes], outcomes: list[Outcome]) -> list[str]:
    """Format the most recent calls to `feed` as the steps of a report."""
    calls = list(zip(pieces, outcomes, strict=False))
    steps = [f"feed({format_bytes(piece)})  {format_outcome(outcome)}" for piece, outcome in calls[-MAX_STEPS:]]
    return steps if len(calls) <= MAX_STEPS else [f"… {len(calls) - MAX_STEPS} earlier pieces", *steps]


def _start_worker(decoder: Any, verbose: bool) -> IsolatedWorker:
    return IsolatedWorker(feed_all, decoder, verbose=verbose)


decoder_property = partial(property_of, "lab01", needs=("Decoder",), trial=_start_worker)
stream_property = partial(decoder_property, simpler=simpler_streams, case=Stream)


def _check_stream(worker: IsolatedWorker, stream: Stream) -> CheckResult:
    """Check that each call to `feed` returns the messages that its piece completes, and that `finish` succeeds."""
    pieces, sent, ends = stream.pieces, stream.sent, stream.ends
    outcomes = decode(worker, pieces, stream.interleaved)
    if next_step := unwritten(outcomes[-1]):
        return to_do(next_step)
    if isinstance(outcomes[-1], TimedOut | Died):
        return broken(
            f"Decoding a stream that begins with {format_value(sent[0])} {briefly(outcomes[-1])}.", rule=CALLS_RETURN
        )
    completed = [bisect_right(ends, offset) for offset in (0, *stream.cuts, ends[-1])]
    for number, (outcome, (first, last)) in enumerate(zip(outcomes, pairwise(completed), strict=False), start=1):
        if outcome != Returned(expected := sent[first:last]):
            headline = _describe_mismatch(outcome, expected, f"piece {number} of {len(pieces)}")
            rule = INDEPENDENT_DECODERS if stream.interleaved else _rule_behind(outcome, expected)
            steps = format_feeds(pieces, outcomes[:number])
            steps[-1] += f"   ← should be {format_value(expected)}"
            failure = broken(
                f"{headline} {INTERLEAVED}" if stream.interleaved else headline, steps, draw=_drawing(stream), rule=rule
            )
            return with_exception(failure, outcome)
    steps = format_feeds(pieces, outcomes)
    if len(outcomes) <= len(pieces):
        return broken("Decoding ended before the last piece of the stream.", steps, rule=CALLS_RETURN)
    if isinstance(outcomes[-1], Raised):
        failure = broken(
            f"The stream ended between two frames, but finish() {briefly(outcomes[-1])}.", steps, rule=CLEAN_END
        )
        return with_exception(failure, outcomes[-1])
    return holds(steps=steps, draw=_drawing(stream))


def _rule_behind(outcome: Outcome, expected: list[str]) -> Requirement:
    """Return the rule that a call to `feed` broke by not returning the expected messages."""
    match outcome:
        case Returned([]):
            return RETURNS_WHEN_COMPLETE
        case Returned(list(messages)):
            return RETURNS_ALL_FRAMES if messages == expected[: len(messages)] else MESSAGES_INTACT
        case Raised():
            return ACCEPTS_VALID_BYTES
    return RETURNS_LIST


def _describe_mismatch(outcome: Outcome, expected: list[str], piece: str) -> str:
    if isinstance(outcome, Raised):
        return f"{piece.capitalize()} is valid, but feed {briefly(outcome)}."
    if not isinstance(outcome, Returned) or not isinstance(outcome.value, list):
        return f"feed {format_outcome(outcome)}, but it must return a list of messages."
    if missing := [message for message in expected if message not in outcome.value]:
        return f"{format_value(missing[0])} is complete with {piece}, and feed did not return it."
    if len(outcome.value) < len(expected):
        return f"{len(expected)} messages are complete with {piece}, and feed returned {len(outcome.value)}."
    return f"For {piece}, feed returned {format_value(outcome.value)} instead of {format_value(expected)}."


def _drawing(stream: Stream) -> Any:
    """Return a function that draws the frames of a stream above its pieces."""

    def draw(_: object) -> Picture:
        frames = [
            box
            for start, end in pairwise([0, *stream.ends])
            for box in (Box(start, start + 4, "header"), Box(start + 4, end, "payload"))
        ]
        pieces = [Box(start, end) for start, end in pairwise([0, *stream.cuts, stream.ends[-1]])]
        return draw_stream(stream.data, [Row("sent", tuple(frames)), Row("received", tuple(pieces))])

    return draw


@stream_property(
    points=2,
    title="split frames",
    display_name="reassembly of split frames",
    hint="What must the decoder remember between calls to feed, and how many calls can one frame span?",
    cases=split_frames,
)
def reassembly(worker: IsolatedWorker, stream: Stream) -> CheckResult:
    """A frame that arrives in several pieces is returned as one complete message, by the call to feed that delivers its
    last byte.
    """
    return _check_stream(worker, stream)


@stream_property(
    points=2,
    title="joined frames",
    display_name="multiple frames per read",
    hint="How many messages can a single piece complete, and how many does your code look for?",
    cases=joined_frames,
)
def multiple_frames(worker: IsolatedWorker, stream: Stream) -> CheckResult:
    """If one piece contains several frames, that call to feed returns all of their messages, in order."""
    return _check_stream(worker, stream)


@stream_property(
    points=2,
    title="any cutting",
    display_name="arbitrary segmentation",
    hint="After you take a message out of the buffer, which frame do the remaining bytes belong to?",
    cases=segmented_streams,
)
def arbitrary_segmentation(worker: IsolatedWorker, stream: Stream) -> CheckResult:
    """No matter how a stream is split into pieces, the decoder returns every message intact, in order and exactly once.
    Decoders for different streams do not affect each other.
    """
    return _check_stream(worker, stream)


# Task 2: `Decoder` rejects oversized lengths, invalid UTF-8 and truncated streams.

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
    valid = list(map(frame, case.before))
    rest = _split(invalid, case.step)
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
    payload = b"" if case.step else b"x" * case.length
    return _check_rejection(worker, case, case.length.to_bytes(4, "big") + payload, FrameTooLarge, problem)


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
    stream = Stream(case.messages, times=case.times)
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


# Task 2: `Decoder` runs in linear time.

GROWTH = 8  # The long stream has this many times as many bytes as the short one.
MAX_GROWTH = 2.5 * GROWTH  # The CPU time may grow by this factor. For a quadratic decoder, it grows by up to 64.
REPEATS = 3  # Each stream is measured this many times, and the fastest measurement counts.
ROUNDS = 3
MIN_TICKS = 10  # A measurement lasts this many ticks of the CPU clock, which limits its rounding error to 10%.
MAX_PASSES = 4096  # A measurement decodes the stream at most this many times.

LINEAR_TIME = Requirement(
    "Decoding takes time in proportion to the number of bytes.",
    "Which of your lines copy the buffer for each piece or each message? `a + b` copies both operands, and a slice "
    "copies its bytes, even from a bytearray. Do you slice a payload before all of it has arrived?",
)
DECODES_LONG_STREAMS = Requirement(
    "The decoder returns every message of a long stream, whether it has one long frame or many short ones.",
    "Does your decoder pass the other checks of this task? If so, what happens with a payload of exactly LIMIT bytes, "
    "or with thousands of empty frames in one piece?",
)


@dataclass(frozen=True, slots=True)
class Load:
    """One frame of `size` bytes in pieces of 256, or `size` bytes of empty frames in one piece."""

    shape: str
    size: int

    def stream(self, size: int) -> Stream:
        """Return a stream of this shape with `size` bytes."""
        if self.shape == "one long frame":
            return cut_every(256, Stream(("x",), times=size))
        return Stream(("",), rounds=size // 4)


def loads(_: Random, __: int) -> Iterator[Load]:
    """Yield both shapes of stream."""
    yield Load("one long frame", LIMIT)
    yield Load("many short frames", 1 << 18)


def time_decoding(decoder_class: Any, pieces: list[bytes], passes: int = 1) -> tuple[float, list[Any]]:
    """Decode the stream `passes` times, and return the total CPU time in seconds and the messages of the last pass."""
    bytes(4 * LIMIT)  # Until glibc has freed a large block, it returns memory to the system each time, which is slow.
    begin = time.thread_time()
    for _ in range(passes):
        decoder = decoder_class()
        messages = [message for piece in pieces for message in decoder.feed(piece)]
    return time.thread_time() - begin, messages


@cache
def cpu_clock_tick() -> float:
    """Measure the step of the CPU clock in seconds. Windows reports 100 ns, but advances it 15.6 ms at a time."""
    steps = []
    for _ in range(3):
        before = time.thread_time()
        while (now := time.thread_time()) == before:
            pass
        steps.append(now - before)
    return min(steps)


@property_of(
    "lab01",
    points=1,
    title="work in proportion",
    display_name="linear-time decoding",
    hint=LINEAR_TIME.hint,
    needs=("Decoder",),
    trial=lambda decoder, verbose: IsolatedWorker(time_decoding, decoder, verbose=verbose),
    cases=loads,
    case=Load,
)
def linear_time(worker: IsolatedWorker, case: Load) -> CheckResult:
    """Decoding takes linear time: eight times as many bytes take about eight times as much work, not 64
    times as much.
    """
    for _ in range(ROUNDS):
        result = compare_cpu_times(worker, case)
        if result.verdict is not Verdict.BROKEN:
            break  # A busy machine can inflate a measurement, but hardly every time.
    return result


def compare_cpu_times(worker: IsolatedWorker, case: Load) -> CheckResult:
    """Compare the CPU time for a short stream with that for a long one."""
    short = _cpu_time(worker, case, case.size // GROWTH, good_enough=0.0)
    if isinstance(short, CheckResult):
        return short
    long = _cpu_time(worker, case, case.size, good_enough=MAX_GROWTH * short)
    if isinstance(long, CheckResult):
        return long
    growth = long / max(short, 1e-6)
    steps = [
        f"{case.shape}, {case.size // GROWTH:>9,} bytes   {1000 * short:8.1f} ms of CPU time",
        f"{case.shape}, {case.size:>9,} bytes   {1000 * long:8.1f} ms: {growth:.0f} times as much",
    ]
    if growth <= MAX_GROWTH:
        return holds(steps=steps)
    return broken(
        f"{GROWTH} times as many bytes ({case.shape}) took {growth:.0f} times as much CPU time.",
        steps,
        rule=LINEAR_TIME,
    )


def _cpu_time(worker: IsolatedWorker, case: Load, size: int, good_enough: float) -> float | CheckResult:
    """Return the CPU time of one pass over the stream, or the verdict if it could not be decoded.

    The number of passes is chosen here, not in the worker, because the grader measures the worker from outside.
    """
    stream = case.stream(size)
    shortest = MIN_TICKS * cpu_clock_tick()
    pieces, sent = stream.pieces, stream.sent
    passes, measurements, fastest = 1, 0, inf
    while measurements < REPEATS and fastest > good_enough:
        outcome = worker.work(pieces, passes, timeout=6 * CALL_TIMEOUT)
        match outcome:
            case Returned((float(seconds), messages)) if messages == sent:
                if seconds < shortest and passes < MAX_PASSES:
                    passes = min(MAX_PASSES, ceil(1.2 * passes * shortest / max(seconds, cpu_clock_tick())))
                else:
                    measurements = measurements + 1
                    fastest = min(fastest, seconds / passes)
            case _:
                return _failure(case, outcome)
    return fastest


def _failure(case: Load, outcome: Outcome) -> CheckResult:
    if isinstance(outcome, Returned):
        return broken(f"Decoding {case.shape} did not return the messages that were sent.", rule=DECODES_LONG_STREAMS)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    headline = f"The CPU time could not be measured: decoding {case.shape} {format_outcome(outcome)}."
    return (
        broken_unless_busy(headline, [], LINEAR_TIME)
        if isinstance(outcome, TimedOut)
        else with_exception(broken(headline, rule=DECODES_LONG_STREAMS), outcome)
    )
