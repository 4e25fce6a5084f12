"""Task 2: `Decoder` recovers the messages of a valid stream, however the stream is split."""

from __future__ import annotations

from bisect import bisect_right
from contextlib import suppress
from functools import partial
from itertools import pairwise
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, holds, to_do
from ds101.draw.picture import Picture
from ds101.draw.segments import Box, Row, draw_stream
from ds101.labs.formatting import format_bytes, format_outcome, format_value, with_exception
from ds101.labs.isolated_call import Died, IsolatedWorker, Outcome, Raised, Returned, TimedOut, capture_error
from ds101.labs.lab01.properties.common import CALL_TIMEOUT, briefly, unwritten
from ds101.labs.lab01.scenarios.streams import Stream, joined_frames, segmented_streams, simpler_streams, split_frames
from ds101.labs.specification import property_of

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
        return f"feed must return a list of messages, but it {format_outcome(outcome)}."
    if missing := [message for message in expected if message not in outcome.value]:
        return f"{format_value(missing[0])} is complete with {piece}, and feed did not return it."
    if len(outcome.value) < len(expected):
        return f"{len(expected)} messages are complete with {piece}, and feed returned {len(outcome.value)}."
    return f"For {piece}, feed returned {format_value(outcome.value)}, which is not what was sent."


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
