"""The test cases of lab01, and their generators.

A replay line holds a case as JSON, so field names and the values of `kind` must not change, and a new field needs a
default. Each generator yields fixed boundary cases first, followed by random ones.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import accumulate, pairwise
from random import Random

from ds101.labs.lab01.given import LIMIT
from ds101.labs.lab01.harness import LARGE_MESSAGE, frame
from ds101.trials.scales import log_int, log_uniform

# Test cases for `encode` and for decoding valid streams.

WORDS = ("hi", "a", "ö", "", "日本", "🙂", "hello", "naïve café")
# Stripping, normalizing or searching for a delimiter damages these, and one of them looks like a frame.
FRAGILE_WORDS = (" A ", "a\r\n", "\n", "\0", "\0\0\0\1a", "\ufeffa", "e\u0301", "\ufffd")
CONTROL_CHARACTERS = "".join(map(chr, (*range(32), *range(127, 160))))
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
    yield from (Text("ö", LIMIT // 2), Text(CONTROL_CHARACTERS))
    for _ in range(15 * size):
        yield Text(random.choice((*WORDS, *FRAGILE_WORDS)), log_int(random, 2, 20_000))


def oversized_strings(_: Random, __: int) -> Iterator[Text]:
    """Yield messages that are just too long, with narrow and wide characters."""
    yield from (Text(character, LIMIT // len(character.encode()) + 1) for character in "xö🙂")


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
    yield from (Stream((word,), (4,)) for word in (*FRAGILE_WORDS, CONTROL_CHARACTERS))
    yield from (Stream(("x",), (3, length + 3), length) for length in BOUNDARY_SIZES)
    yield cut_every(2**16 - 1, Stream(("ö",), times=LIMIT // 2))  # Every other cut splits a character.
    for _ in range(15 * size):
        yield _cut_randomly(random, Stream((random_message(random),), times=log_int(random, 1, 1000)))


def joined_frames(random: Random, size: int) -> Iterator[Stream]:
    """Yield several whole frames in one piece."""
    yield from map(Stream, (("hi", "a"), ("hi", "hi", ""), ("", "", "a")))
    yield from (Stream(random_messages(random, 2, 12)) for _ in range(12 * size))
    yield Stream(("a",), rounds=1100)
    yield Stream(("x", "y"), times=LIMIT)  # The limit applies to each frame, not to the buffer.


def segmented_streams(random: Random, size: int) -> Iterator[Stream]:
    """Yield several frames that are split anywhere, so that a piece may end one frame and begin the next."""
    yield from (_cut_randomly(random, Stream(random_messages(random, 2, 4))) for _ in range(70 * size))
    yield from (Stream(("hi",), (cut,), interleaved=True) for cut in (5, 2))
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


# Test cases for decoding streams that are invalid or end too early.

# These are a byte that never occurs, a truncated character, a surrogate, an overlong encoding, a continuation byte
# without a start, and a code point above U+10FFFF.
INVALID_UTF8 = ("ff", "e697", "eda080", "c080", "80", "f4908080")


def oversized_length(random: Random) -> int:
    """Draw a length that exceeds `LIMIT` and fits into a header."""
    return LIMIT + round(log_uniform(random, 1, 4e9))


@dataclass(frozen=True, slots=True)
class OversizedHeader:
    """Valid frames, and then a header that announces `length` bytes and arrives in pieces of `step` bytes.

    If `joined` is true, the header begins in the same piece as the last valid frame. If `step` is 0, the piece with the
    header also contains the whole payload.
    """

    before: tuple[str, ...]
    length: int
    step: int
    joined: bool = False


def oversized_headers(random: Random, size: int) -> Iterator[OversizedHeader]:
    """Yield lengths just above the limit, lengths whose low bytes look harmless, and random ones."""
    yield from (OversizedHeader((), length, 4) for length in (LIMIT + 1, 2**24, 2**31, 2**32 - 1))
    yield from (OversizedHeader(("hi",), LIMIT + 1, step, joined) for step in (1, 4) for joined in (False, True))
    for _ in range(4 * size):
        before = random_messages(random, 1, 3)
        yield OversizedHeader(before, oversized_length(random), random.randint(1, 4), random.random() < 0.5)
    yield OversizedHeader((), LIMIT + 1, 0)


@dataclass(frozen=True, slots=True)
class InvalidPayload:
    """Valid frames, and then a frame whose payload has `padding` valid bytes followed by `payload`, in hexadecimal.

    That frame arrives in pieces of `step` bytes, or in one piece if `step` is 0. If `joined` is true, it begins in the
    same piece as the last valid frame.
    """

    before: tuple[str, ...]
    payload: str
    step: int = 0
    joined: bool = False
    padding: int = 0


def invalid_payloads(random: Random, size: int) -> Iterator[InvalidPayload]:
    """Yield each kind of invalid UTF-8, alone and after valid text."""
    yield from (InvalidPayload((), payload) for payload in INVALID_UTF8)
    yield InvalidPayload((), "e697", step=1)
    yield InvalidPayload(("hi",), "ff", joined=True)
    yield InvalidPayload((), "ff", padding=LIMIT - 1)
    for _ in range(4 * size):
        payload = random.choice(INVALID_UTF8) + random_message(random).encode().hex()
        step = random.randint(0, 7)
        joined = random.random() < 0.5
        yield InvalidPayload(random_messages(random, 1, 3), payload, step, joined, log_int(random, 0, 100))


@dataclass(frozen=True, slots=True)
class StreamPrefix:
    """The first `size` bytes of a stream, with one piece for each frame, or in pieces of `step` bytes.

    If `joined` is true, an incomplete last frame arrives in the same piece as the frame before it. The text of each
    message is repeated `times` times.
    """

    messages: tuple[str, ...]
    size: int
    step: int = 0
    joined: bool = False
    times: int = 1


def stream_prefixes(random: Random, size: int) -> Iterator[StreamPrefix]:
    """Yield every prefix of a short stream, and prefixes of random ones that often end near a frame boundary."""
    yield from (StreamPrefix(("hi", "", "ö"), end) for end in range(17))
    yield from (StreamPrefix(("hi", "ö"), end, joined=True) for end in (7, 10, 11))
    yield from (StreamPrefix(("hi",), end, step=1) for end in (4, 5, 6))
    for _ in range(4 * size):
        stream = Stream(random_messages(random, 1, 3))
        end = min(stream.ends[-1], random.choice(stream.ends) + random.randint(-2, 5))
        yield StreamPrefix(stream.messages, end, random.choice((0, 0, 1, 3)), random.random() < 0.5)
    yield StreamPrefix(("x",), LIMIT + 3, step=2**16, times=LIMIT)


# Test cases for `exchange` and `serve`, which describe the behavior of the peer.

HELLO = frame("hello")
REPLY = "so be it"
LONG_PAUSE = 1.3  # In seconds. It outlasts a hard-coded timeout of one second.


def _short_messages(random: Random) -> tuple[str, ...]:
    """Draw messages for a proxy, which is slow to forward tiny pieces."""
    return tuple(random.choices((*WORDS, *FRAGILE_WORDS), k=random.randint(1, 4)))


@dataclass(frozen=True, slots=True)
class Conversation:
    """One exchange for each message, through a proxy that forwards `slice` bytes at a time, or directly if that is 0.

    The peer puts `word` before each message in its reply, so that a client cannot guess the reply without reading it.
    It pads the reply to at least `reply_length` characters.
    """

    messages: tuple[str, ...]
    slice: int
    word: str = ">"
    reply_length: int = 0

    def reply_to(self, message: str) -> str:
        return (f"{self.word} {message}" if self.word else message).ljust(self.reply_length, ".")


def conversations(random: Random, size: int) -> Iterator[Conversation]:
    """Yield conversations with replies that are split, empty, repeated, or as large as the limit allows."""
    word = str(random.randint(10_000, 99_999))
    yield Conversation(("hi",), 0, word)
    yield Conversation(("hi",), 3, word)
    yield Conversation(("日本", "", "hi"), 1, word)
    yield Conversation(("", "hi", "hi", *FRAGILE_WORDS), 0, word="")
    for _ in range(2 * size):
        yield Conversation(_short_messages(random), random.randint(1, 7), str(random.randint(10_000, 99_999)))
    yield Conversation(("hi",), 0, word, LIMIT)


@dataclass(frozen=True, slots=True)
class SlowReader:
    """A message of `size` bytes for a peer that begins to read after `pause` seconds."""

    size: int
    pause: float
    socket_timeout: float | None = None  # What the caller has left on the socket.


def slow_readers(random: Random, size: int) -> Iterator[SlowReader]:
    """Yield messages that one call to `send` cannot handle."""
    yield from (SlowReader(round(log_uniform(random, 20_000, LARGE_MESSAGE)), 0.02) for _ in range(size))
    yield from (SlowReader(LARGE_MESSAGE // 3, 0.05, socket_timeout) for socket_timeout in (0.0, 0.001))
    yield SlowReader(LIMIT, LONG_PAUSE)


@dataclass(frozen=True, slots=True)
class SlowPeer:
    """A peer that keeps a client waiting. `kind` selects its script."""

    kind: str
    stretch: int = 1  # A multiplier for the timeout.


ANSWERS_LATE = "answers late"


def slow_peers(_: Random, __: int) -> Iterator[SlowPeer]:
    """Yield peers that make a little progress just before the deadline, which must not extend it, or none at all."""
    yield from map(SlowPeer, ("stops replying", "dripping", "stops reading", "reads late", "deaf", ANSWERS_LATE))
    yield SlowPeer("silent", stretch=8)


@dataclass(frozen=True, slots=True)
class Disconnect:
    """A peer that closes or resets the connection after `size` bytes of its reply."""

    size: int
    resets: bool = False
    is_early: bool = False  # Whether the client is still sending.


def disconnects(random: Random, size: int) -> Iterator[Disconnect]:
    """Yield disconnects before, inside and right after the reply."""
    end = len(frame(REPLY))
    yield from map(Disconnect, (0, 2, 4, end - 1, end))
    yield from (Disconnect(random.randrange(end), resets=True) for _ in range(size))
    yield Disconnect(0, resets=True, is_early=True)


@dataclass(frozen=True, slots=True)
class Session:
    """A client that sends messages through a proxy that forwards `slice` bytes at a time, or directly if that is 0.

    The text of each message is repeated `times` times.
    """

    messages: tuple[str, ...]
    slice: int
    times: int = 1
    pause: float = 0.0  # The seconds that the client waits before it reads.


def sessions(random: Random, size: int) -> Iterator[list[Session]]:
    """Yield lists of clients, which connect two at a time."""
    yield [Session(("hi",), 0)]
    yield [Session(("hi", "hi", "", "日本", *FRAGILE_WORDS), 0)]
    yield [Session(("hi", "", "日本"), 1), Session(("hello",), 3)]
    for _ in range(size):
        yield [Session(_short_messages(random), random.randint(1, 7)) for _ in range(2)]
    yield [Session(random_messages(random, 1, 4), 0) for _ in range(12)]
    yield [Session(("wxö",), 0, LIMIT // 4, LONG_PAUSE)]


@dataclass(frozen=True, slots=True)
class BadClient:
    """A client that crashes or violates the protocol.

    Attributes:
        kind: A description for the report.
        hexadecimal: The bytes that the client sends.
        leaves: "closes" or "resets" if the client then disconnects. If it is "stays" or "half-closes", the client waits
            for the server to close the connection.
        large: Whether the client instead sends a large message, and leaves when the echo begins.
        count: The number of such clients in a row.
        bystander: Whether a well-behaved client is in the middle of a frame all the while.
        lingers: Whether the client keeps its own end of the connection open while the next client connects.
    """

    kind: str
    hexadecimal: str
    leaves: str
    large: bool = False
    count: int = 1
    bystander: bool = False
    lingers: bool = False


def bad_clients(random: Random, size: int) -> Iterator[BadClient]:
    """Yield clients that fail at each point of the protocol."""
    yield BadClient("crashes inside a payload", HELLO[:6].hex(), "closes")
    yield BadClient("ends its stream inside a header", HELLO[:2].hex(), "half-closes")
    yield BadClient("announces 4 GiB", "ffffffff", "stays", lingers=True)
    yield BadClient("announces one byte more than LIMIT", f"{LIMIT + 1:08x}", "stays")
    yield BadClient("sends invalid UTF-8", "00000002fffe", "stays", lingers=True)
    yield BadClient("disconnects without reading its echoes", (3 * HELLO).hex(), "closes")
    yield BadClient("crashes during a large echo", "", "resets", large=True)
    yield BadClient("crashes before it sends anything", "", "resets", count=12)
    yield BadClient("announces 4 GiB", "ffffffff", "closes", bystander=True)
    yield BadClient("crashes inside a header", HELLO[:2].hex(), "resets", bystander=True)
    yield BadClient("sends a valid frame and then invalid UTF-8", HELLO.hex() + "00000001ff", "closes", bystander=True)
    for _ in range(size):
        length = oversized_length(random)
        cut = random.randrange(1, len(HELLO))
        yield BadClient(f"announces {length:,} bytes", f"{length:08x}", "stays", count=random.randint(2, 12))
        yield BadClient(f"crashes after byte {cut}", HELLO[:cut].hex(), "resets")


@dataclass(frozen=True, slots=True)
class IdleClient:
    """A client that sends the bytes in `hexadecimal` and then waits, or sends a `large` message and never reads.

    If `neighbor` is true, a second client keeps sending messages all the while.
    """

    kind: str
    hexadecimal: str = ""
    large: bool = False
    neighbor: bool = False


SILENT, SLOW = "says nothing", "is slow"


def idle_clients(_: Random, __: int) -> Iterator[IdleClient]:
    """Yield clients that stop at each point of the protocol, and one that is slow but never stops."""
    yield IdleClient(SILENT)
    yield IdleClient("stops after one message", HELLO.hex())
    yield IdleClient("stops inside a header", HELLO[:2].hex(), neighbor=True)
    yield IdleClient("stops inside a payload", HELLO[:7].hex())
    yield IdleClient(f"sends a message of {LARGE_MESSAGE:,} bytes and does not read the echo", large=True)
    yield IdleClient(SLOW)
