"""Test cases for `encode` and for decoding valid streams."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import accumulate, pairwise
from random import Random

from ds101.labs.lab01.given import LIMIT
from ds101.labs.lab01.harness.reference_parts import frame
from ds101.trials.scales import log_int, log_uniform

WORDS = ("hi", "a", "ö", "", "日本", "🙂", "hello", "naïve café")
# Stripping, normalizing or searching for a delimiter damages these, and one of them looks like a frame.
FRAGILE_WORDS = (" A ", "a\r\n", "\n", "\0", "\0\0\0\1a", "\ufeffa", "e\u0301", "\ufffd")
# At these sizes, a byte of the header is whitespace, has its sign bit set, or overflows.
BOUNDARY_SIZES = (10, 32, 127, 128, 255, 256, 2**15, 2**16 - 1, 2**16)


def random_message(random: Random) -> str:
    """Draw a message of at most a few hundred bytes."""
    if random.random() < 0.1:
        return "x" * random.choice(BOUNDARY_SIZES[:6])
    return random.choice(random.choice((WORDS, WORDS, FRAGILE_WORDS)))


def random_messages(random: Random, low: int, high: int) -> tuple[str, ...]:
    """Draw between `low` and `high` messages."""
    return tuple(random_message(random) for _ in range(random.randint(low, high)))


@dataclass(frozen=True, slots=True)
class Text:
    """A message that consists of `unit` repeated `times` times, which keeps a replay line short."""

    unit: str
    times: int = 1


def valid_strings(random: Random, size: int) -> Iterator[Text]:
    """Yield messages of up to `LIMIT` bytes."""
    yield from map(Text, (*WORDS, *FRAGILE_WORDS))
    yield from (Text("x", length) for length in (*BOUNDARY_SIZES, LIMIT))
    yield Text("ö", LIMIT // 2)
    for _ in range(15 * size):
        yield Text(random.choice((*WORDS, *FRAGILE_WORDS)), log_int(random, 2, 20_000))


def oversized_strings(random: Random, size: int) -> Iterator[Text]:
    """Yield messages that are just too long, with characters of each width, and longer ones."""
    yield from (Text(character, LIMIT // len(character.encode()) + 1) for character in "xö日🙂")
    for _ in range(size):
        yield Text("x", LIMIT + round(log_uniform(random, 2, 2 * LIMIT)))


def simpler_strings(text: Text) -> Iterator[Text]:
    """Yield shorter versions of a message."""
    if text.times > 1:
        yield from (replace(text, times=times) for times in (1, text.times // 2, text.times - 1))
    elif len(text.unit) > 2:
        yield Text(text.unit[:2])


@dataclass(frozen=True, slots=True)
class Stream:
    """A stream of valid frames, split into pieces.

    Attributes:
        messages: The messages.
        cuts: The offsets at which the stream is split.
        times: How often the text of each message is repeated within that message.
        rounds: How often the whole list of messages is sent.
        interleaved: Whether a second decoder receives another stream at the same time.

    >>> Stream(("hi",), (2, 5)).pieces
    [b'\\x00\\x00', b'\\x00\\x02h', b'i']
    """

    messages: tuple[str, ...]
    cuts: tuple[int, ...] = ()
    times: int = 1
    rounds: int = 1
    interleaved: bool = False

    @property
    def sent(self) -> list[str]:
        return [message * self.times for message in self.messages] * self.rounds

    @property
    def data(self) -> bytes:
        return b"".join(frame(message * self.times) for message in self.messages) * self.rounds

    @property
    def pieces(self) -> list[bytes]:
        data = self.data
        return [data[start:end] for start, end in pairwise([0, *self.cuts, len(data)])]

    @property
    def ends(self) -> list[int]:
        """The offset at which each frame ends."""
        return list(accumulate(4 + len(message.encode()) for message in self.sent))


def cut_every(step: int, stream: Stream) -> Stream:
    """Split a stream into pieces of `step` bytes."""
    return replace(stream, cuts=tuple(range(step, stream.ends[-1], step)))


def _cut_randomly(random: Random, stream: Stream) -> Stream:
    """Split a stream in a few places, half of which are in or next to a header."""
    ends = stream.ends
    cuts = {
        random.randrange(ends[-1]) if random.random() < 0.5 else random.choice([0, *ends]) + random.randint(-1, 5)
        for _ in range(random.randint(1, 12))
    }
    return _with_cuts(stream, cuts)


def _with_cuts(stream: Stream, cuts: set[int]) -> Stream:
    end = stream.ends[-1]
    return replace(stream, cuts=tuple(sorted(cut for cut in cuts if 0 < cut < end)))


def split_frames(random: Random, size: int) -> Iterator[Stream]:
    """Yield single frames in several pieces."""
    yield from (cut_every(step, Stream((word,))) for word in WORDS for step in (3, 1))
    yield from (Stream((word,), (4,)) for word in FRAGILE_WORDS)
    yield from (Stream(("x",), (3, length + 3), length) for length in BOUNDARY_SIZES)
    yield cut_every(1 << 16, Stream(("x",), times=LIMIT))
    for _ in range(15 * size):
        yield _cut_randomly(random, Stream((random_message(random),), times=log_int(random, 1, 1000)))


def joined_frames(random: Random, size: int) -> Iterator[Stream]:
    """Yield several whole frames in one piece."""
    yield from map(Stream, (("hi", "a"), ("hi", "hi", ""), ("", "", "a")))
    yield from (Stream(random_messages(random, 2, 12)) for _ in range(12 * size))
    yield Stream(("a",), rounds=1100)
    yield Stream(("x", "y"), times=LIMIT // 2 + 1)  # The limit applies to each frame, not to the buffer.


def segmented_streams(random: Random, size: int) -> Iterator[Stream]:
    """Yield several frames that are split anywhere, so that a piece may end one frame and begin the next."""
    yield from (_cut_randomly(random, Stream(random_messages(random, 2, 4))) for _ in range(70 * size))
    yield Stream(("hi",), (5,), interleaved=True)
    for _ in range(6 * size):  # A decoder may compact its buffer only after many frames or many bytes.
        stream = Stream(random_messages(random, 2, 3), times=log_int(random, 1, 100), rounds=log_int(random, 2, 50))
        yield _cut_randomly(random, stream)
    yield cut_every(random.randint(40_000, 60_000), Stream(("ö", "x"), times=3001, rounds=130))


def simpler_streams(stream: Stream) -> Iterator[Stream]:
    """Yield streams with fewer repetitions, fewer or shorter messages, or fewer cuts."""
    cuts = stream.cuts
    for rounds in sorted({1, stream.rounds // 2} - {0, stream.rounds}):
        yield _with_cuts(replace(stream, rounds=rounds), set(cuts))
    for times in sorted({1, stream.times // 2} - {0, stream.times}):
        yield _with_cuts(replace(stream, times=times), set(cuts))
    if len(stream.messages) > 1:
        yield from (_with_message(stream, index, ()) for index in range(len(stream.messages)))
    yield from (_with_message(stream, index, (text[:2],)) for index, text in enumerate(stream.messages) if text[2:])
    yield from (replace(stream, cuts=cuts[:index] + cuts[index + 1 :]) for index in range(len(cuts)))


def _with_message(stream: Stream, index: int, replacement: tuple[str, ...]) -> Stream:
    """Shorten or remove a message, and move the cuts so that they keep their positions in the other frames."""
    shorter = replace(stream, messages=(*stream.messages[:index], *replacement, *stream.messages[index + 1 :]))
    removed = (stream.ends[-1] - shorter.ends[-1]) // stream.rounds
    start = stream.ends[index] - removed
    return _with_cuts(shorter, {cut if cut <= start else max(start, cut - removed) for cut in stream.cuts})
