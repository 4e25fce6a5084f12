"""The steps of each task. As in the graded checks, the student's code runs only in other processes."""

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial, wraps
from typing import Any, NoReturn

from ds101.errors import Crash, CrashKind, LaunchError, NodeError, Timeout
from ds101.labs.functions.formatting import format_bytes, format_outcome, format_value
from ds101.labs.functions.isolated_call import (
    Died,
    IsolatedWorker,
    Outcome,
    Raised,
    Returned,
    TimedOut,
    forget_output,
    machine_meets_deadline,
)
from ds101.labs.lab01.given import (
    LIMIT,
    MAX_SEND,
    Address,
    FrameTooLarge,
    Replacements,
    Truncated,
    hosted,
)
from ds101.labs.lab01.harness import (
    AMPLE_TIMEOUT,
    BUSY,
    END,
    GAVE_UP,
    INVALID_FRAME,
    LARGE_MESSAGE,
    OVERSIZED_HEADER,
    STALL_TIMEOUT,
    TICK,
    RawClient,
    ReferenceDecoder,
    decode_piece,
    exchange_with_peer,
    frame,
    fresh_worker,
    has_working_decoder,
    has_working_encode,
    is_readable_within,
    reference_encode,
    reply_in_pieces,
    reset_on_close,
)
from ds101.labs.lab01.scenarios import HELLO, REPLY
from ds101.labs.ladders import Example, Ladder
from ds101.labs.ladders.example import StepFailedError
from ds101.output.capture import capturing
from ds101.processes import Process
from ds101.processes.launcher import preload

# A half-written solution often blocks, so the waits must be short. They are counted in ticks instead of being read from
# a clock, because a busy machine then prolongs them as much as it delays the solution.
GRACE = 0.5  # The seconds that a solution has to react.
SHORT_TIMEOUT = 0.1  # seconds
REPETITIONS = 3  # A delay can hide a bug by joining two pieces or by causing a timeout, but hardly this often in a row.
PROBE_FACTOR = 5  # A late server gets this many times as long as the machine currently needs to start a process.


def _worker(function: Callable[..., Any], *first: Any) -> IsolatedWorker:
    preload(frame.__module__)
    return fresh_worker(function, *first)


def _require_responsive_machine() -> None:
    """End the step without a result if a delay says nothing about the solution. The grader then holds the grade."""
    if not machine_meets_deadline(STALL_TIMEOUT):
        raise LaunchError(BUSY.removesuffix("."))


def _expect(
    example: Example, call: str, outcome: Outcome, expected: Any, value: Callable[[object], str] = format_value
) -> None:
    """End the step unless a call returned the expected value, or raised the expected type of exception."""
    if isinstance(outcome, Raised) and outcome.kind == CrashKind.NOT_YET:
        example.fail("", outcome.crash)
    happened = f"{call} {format_outcome(outcome, value, place=False)}"
    example.note(happened)
    is_error = isinstance(expected, type)
    if isinstance(outcome, Raised) and is_error and outcome.is_a(expected):
        return
    if isinstance(outcome, TimedOut):
        _require_responsive_machine()
        message = "Your code did not return, so it is probably in an infinite loop or waiting for bytes that never come"
        example.fail("", Crash("", "", message, None, CrashKind.STUCK))  # The later steps would take as long.
    if isinstance(outcome, Raised) and (not is_error or outcome.kind == CrashKind.SLIP):
        example.fail("", outcome.crash)
    wanted = f"raised {expected.__name__}" if is_error else f"returned {value(expected)}"
    example.require(outcome == Returned(expected), f"{happened.removesuffix('.')}. It should have {wanted}.")


# Task 1

ENCODE_LADDER = Ladder("encode")


def _format_frame(value: object) -> str:
    return f"the bytes {format_bytes(value) or '(none)'}" if isinstance(value, bytes) else format_value(value)


def _encode(example: Example, *messages: str) -> None:
    with _worker(example.parts["encode"]) as worker:
        for message in messages:
            expected = FrameTooLarge if len(message.encode()) > LIMIT else frame(message)
            outcome = worker.ask(message, timeout=STALL_TIMEOUT)
            argument = repr(message) if len(message) < LIMIT // 2 else f"{message[0]!r} * {len(message):_}"
            _expect(example, f"encode({argument})", outcome, expected, _format_frame)


@ENCODE_LADDER.step
def builds_frame(example: Example) -> None:
    """Build the frame.

    Encode the message in UTF-8, and put the number of bytes in front of it as a 4-byte big-endian integer.
    """
    _encode(example, "hi", "hö", "")


@ENCODE_LADDER.step
def rejects_large_message(example: Example) -> None:
    """Reject a message that is too large.

    Raise `FrameTooLarge` if the payload has more than `LIMIT` bytes.
    """
    _encode(example, "x" * LIMIT, "x" * (LIMIT + 1), "ö" * (LIMIT // 2 + 1))


# Task 2

DECODER_LADDER = Ladder("Decoder")


def _decode(example: Example, *streams: Sequence[tuple[bytes, Any]]) -> None:
    """Give each stream to a new decoder. A stream is a list of pieces, each with its expected result."""
    with _worker(decode_piece, example.parts["Decoder"]) as worker:
        for number, stream in enumerate(streams):
            example.note("decoder = Decoder()")
            for piece, expected in stream:
                call = "decoder.finish()" if piece == END else f"decoder.feed({format_bytes(piece)})"
                _expect(example, call, worker.ask(number, piece, timeout=STALL_TIMEOUT), expected)


@DECODER_LADDER.step
def decodes_whole_frame(example: Example) -> None:
    """Decode one whole frame.

    Create an empty buffer in `__init__`. In `feed`, add the piece to it, read the length from the header, and return a
    list with the decoded payload.
    """
    _decode(example, [(frame("hö"), ["hö"])])


@DECODER_LADDER.step
def waits_for_rest(example: Example) -> None:
    """Wait for the rest of a frame.

    Return an empty list while the header or the payload in the buffer is incomplete.
    """
    _decode(example, [(b"\0\0", []), (b"\0\3h", []), (b"\xc3", []), (b"\xb6", ["hö"])])


@DECODER_LADDER.step
def keeps_extra_bytes(example: Example) -> None:
    """Keep the bytes that follow a frame.

    Remove each decoded frame from the buffer. What remains is the beginning of the next one.
    """
    _decode(example, [(frame("hi") + HELLO[:6], ["hi"]), (HELLO[6:], ["hello"])])


@DECODER_LADDER.step
def returns_all_messages(example: Example) -> None:
    """Return every message that a piece completes.

    Take frames out of the buffer in a loop, until what remains is incomplete.
    """
    _decode(example, [(frame("a") + frame("b") + frame(""), ["a", "b", ""])])


@DECODER_LADDER.step
def rejects_invalid_frames(example: Example) -> None:
    """Reject an invalid frame.

    Raise `FrameTooLarge` as soon as a header announces more than `LIMIT` bytes. Do not catch the `UnicodeDecodeError`
    of a payload that is not valid UTF-8.
    """
    _decode(
        example,
        [(OVERSIZED_HEADER, FrameTooLarge)],
        [(HELLO, ["hello"]), (INVALID_FRAME, UnicodeDecodeError)],
        [(LIMIT.to_bytes(4, "big"), [])],
    )


@DECODER_LADDER.step
def detects_truncation(example: Example) -> None:
    """Detect a stream that ends inside a frame.

    In `finish`, raise `Truncated` if you have received only part of a frame.
    """
    truncated = ([(HELLO[:size], []), (END, Truncated)] for size in (2, 4, 6))
    _decode(example, [(HELLO, ["hello"]), (END, None)], *truncated)


# Tasks 3 and 4 use the student's `encode` and `Decoder`, unless a step fails and one of these has a bug.

# The replacements for the part that is being checked, once one of its steps has failed. Without this, a buggy decoder
# could make every step wait for a timeout.
_replacements: dict[Any, Replacements] = {}


def _replacements_for(part: Any) -> Iterator[tuple[str, Any]]:
    """Yield the name and the reference version of each earlier part that does not work."""
    for name, works, reference in (
        ("encode", has_working_encode, reference_encode),
        ("Decoder", has_working_decoder, ReferenceDecoder),
    ):
        with capturing(), _worker(works, part) as worker:
            outcome = worker.ask(timeout=STALL_TIMEOUT)
        if outcome != Returned(True):
            yield name, reference


def _step_of(ladder: Ladder, *, assumes: str = "") -> Callable[[Callable[[Example, Replacements], None]], None]:
    """Return a decorator for a step that is repeated with replacements if an earlier part may have made it fail."""

    def add(play: Callable[[Example, Replacements], None]) -> None:
        is_first = not ladder.steps

        @partial(ladder.step, assumes=assumes)
        @wraps(play)
        def play_with_working_parts(example: Example) -> None:
            part = example.parts[ladder.part]
            if is_first:  # An earlier check must not affect this one.
                _replacements.clear()
            if part not in _replacements:
                try:
                    return play(example, ())
                except StepFailedError as error:
                    if error.crash and error.crash.kind is CrashKind.NOT_YET:
                        raise
                    _replacements[part] = tuple(_replacements_for(part))
                    if not _replacements[part]:
                        raise
            instead = _replacements[part]
            example.lines[:] = [f"Your {name} does not work yet, so the reference is used." for name, _ in instead]
            forget_output()
            return play(example, instead)

    return add


# Task 3

EXCHANGE_LADDER = Ladder("exchange")
REPLY_FRAME = frame(REPLY)


def _exchange(
    example: Example,
    instead: Replacements,
    pieces: Sequence[bytes],
    expected: Any,
    grace: float = GRACE,
    *,
    length: int = 0,
    reads: bool = True,
) -> None:
    """Call `exchange` with a peer that replies with these pieces, and that then closes if `Truncated` is expected.

    The message is "hello", unless it must have a certain `length`.
    """
    timeout = SHORT_TIMEOUT if expected is TimeoutError else AMPLE_TIMEOUT
    message = "x" * length or "hello"
    argument = f"'x' * {length:_}" if length else repr(message)
    call = f"exchange(connection, {argument}, timeout={timeout:g})"
    sent = frame(message)
    script = partial(reply_in_pieces, len(sent) if reads else 0, pieces, expected is Truncated, grace)
    # A peer with a short grace period ends the call itself, and its ticks take longer on a busy machine.
    limit = STALL_TIMEOUT if grace == AMPLE_TIMEOUT else AMPLE_TIMEOUT / 4
    with _worker(exchange_with_peer, example.parts["exchange"]) as worker:
        result = worker.ask(instead, script, message, timeout, timeout=limit)
    if result == Died(GAVE_UP):
        wanted = f"raised {expected.__name__}" if isinstance(expected, type) else f"returned {expected!r}"
        example.note(f"{call} was still running {GRACE:g} s after it should have ended")
        example.fail(f"{call} kept running. It should have {wanted}.")
    outcome, received, duration = result.value if isinstance(result, Returned) else (result, b"", 0.0)
    if not sent.startswith(received):
        example.fail(f"exchange sent bytes that begin with {format_bytes(received)}, instead of {format_bytes(sent)}.")
    _expect(example, call, outcome, expected)
    if expected is TimeoutError:
        problem = f"exchange gave up after only {duration:.3f} s. It should have waited for {timeout:g} s."
        example.require(duration > timeout / 2, problem)
    else:
        example.require(received == sent, f"exchange sent only {len(received):,} of the frame's {len(sent):,} bytes.")


@_step_of(EXCHANGE_LADDER)
def returns_reply(example: Example, instead: Replacements) -> None:
    """Send the message, and return the reply.

    Send the frame with `sendall`, and feed what `recv` returns to a new `Decoder`.
    """
    example.note(f"The peer reads a frame, and replies {REPLY!r} in one piece.")
    _exchange(example, instead, [REPLY_FRAME], REPLY, grace=AMPLE_TIMEOUT)
    _exchange(example, instead, [REPLY_FRAME], REPLY, length=MAX_SEND)


@_step_of(EXCHANGE_LADDER)
def reads_split_reply(example: Example, instead: Replacements) -> None:
    """Wait for a reply that arrives in pieces.

    Call `recv` in a loop, until the decoder returns a message.
    """
    example.note(f"The peer replies {REPLY!r} in three pieces.")
    for _ in range(REPETITIONS):
        _exchange(example, instead, [REPLY_FRAME[:2], REPLY_FRAME[2:6], REPLY_FRAME[6:]], REPLY, grace=AMPLE_TIMEOUT)


@_step_of(EXCHANGE_LADDER)
def detects_end_of_stream(example: Example, instead: Replacements) -> None:
    """Notice that the peer has closed the connection.

    Raise `Truncated` if `recv` returns `b""` before the reply is complete.
    """
    example.note("The peer reads the message, and closes the connection without a reply.")
    _exchange(example, instead, [], Truncated)


@_step_of(EXCHANGE_LADDER)
def times_out(example: Example, instead: Replacements) -> None:
    """Stop waiting for a silent peer.

    Call `settimeout` before you send, so that neither `sendall` nor `recv` can block forever.
    """
    example.note("The peer reads the message, and never replies.")
    _exchange(example, instead, [], TimeoutError, grace=SHORT_TIMEOUT + GRACE)
    example.note("Another peer does not even read the message.")
    _exchange(example, instead, [], TimeoutError, grace=SHORT_TIMEOUT + GRACE, length=LARGE_MESSAGE, reads=False)


@_step_of(EXCHANGE_LADDER)
def keeps_deadline(example: Example, instead: Replacements) -> None:
    """Share one deadline among all calls.

    Compute the deadline at the start. Before each blocking call, set the socket's timeout to `time_left(deadline)`.
    """
    example.note(f"The peer sends a long reply, one byte every {2 * TICK:g} s.")
    count = round((SHORT_TIMEOUT + GRACE) / (2 * TICK))
    for _ in range(REPETITIONS):
        _exchange(example, instead, [bytes([byte]) for byte in frame("x" * count)[:count]], TimeoutError, grace=TICK)


# Task 4

SERVE_LADDER = Ladder("serve")
SWEEP_INTERVAL = 1.0  # A server may look for idle clients only periodically, such as once in this many seconds.
# The graded checks wait longer, which would make every check of a half-written server slow.
REACTS_QUICKLY = "your server reacts within half a second"


@dataclass
class _Server:
    """A student's running server, with the actions of its clients."""

    example: Example
    process: Process
    address: Address
    clients: int = 0
    has_answered: bool = False

    def connect(self) -> RawClient:
        self.clients += 1
        self.example.note(f"Client {self.clients} connects.")
        return RawClient(self.address)

    def send(self, client: RawClient, data: bytes, description: str) -> None:
        self.example.note(f"Client {self.clients} sends {description}: {format_bytes(data)}")
        client.send(data)

    def expect_echo(self, client: RawClient, echo: bytes, grace: float = GRACE) -> None:
        received = b""
        while received != echo and echo.startswith(received) and (byte := self._next_byte(client, grace)):
            received += byte
        if received != echo:
            result = f"{format_bytes(received) or 'nothing'}{f' ({client.problem})' if client.problem else ''}"
            self.fail(client, f"Client {self.clients} got {result}. It should have received {format_bytes(echo)}.")
        self.example.note(f"Client {self.clients} gets its echo.")

    def greet(self, client: RawClient) -> None:
        """Send a message and expect its echo. Before its first echo, the server may still be starting."""
        self.send(client, HELLO, "'hello'")
        self.expect_echo(client, HELLO, GRACE if self.has_answered else STALL_TIMEOUT)
        self.has_answered = True

    def greet_twice(self, client: RawClient) -> None:
        """Make sure that the server keeps reading, so that one that closes after the first message does not pass."""
        self.greet(client)
        self.greet(client)

    def expect_close(self, client: RawClient, grace: float = GRACE) -> None:
        if client.problem:
            self.fail(client, f"Client {self.clients} was not served: {client.problem}.")
        if self._has_input(client, grace) and client.wait_for_close():
            self.example.note(f"The connection of client {self.clients} is closed.")
        else:
            self.fail(client, f"The connection was still open after {grace:g} s. The server should have closed it.")

    def await_read(self, client: RawClient) -> None:
        """Wait until the beginning of an echo shows that the server has read the latest piece."""
        self._has_input(client, GRACE)

    def expect_service(self) -> None:
        with self.connect() as client:
            self.greet(client)

    def _next_byte(self, client: RawClient, grace: float) -> bytes:
        return client.receive(1) if not client.problem and self._has_input(client, grace) else b""

    def _has_input(self, client: RawClient, grace: float) -> bool:
        if is_readable_within(client.connection, grace):
            return True
        began = time.perf_counter()
        _require_responsive_machine()
        if is_readable_within(client.connection, PROBE_FACTOR * (time.perf_counter() - began)):
            return True
        if grace >= STALL_TIMEOUT and self.process.alive:  # The later steps would take as long.
            message = f"The server did not send the whole echo within {grace:g} s"
            self.example.fail("", Crash("", "", message, None, CrashKind.STUCK))
        return False

    def fail(self, client: RawClient, symptom: str) -> NoReturn:
        """End the step. If the server has crashed or returned, name that as the cause."""
        with suppress(Timeout):
            try:
                self.process.wait(GRACE if client.problem else 0.0)
            except NodeError as error:
                self.example.fail(symptom, error.crash)
            symptom += " serve had returned."
        self.example.fail(symptom)


@contextmanager
def _serving(example: Example, instead: Replacements, timeout: float = AMPLE_TIMEOUT) -> Iterator[_Server]:
    process, address = hosted(example.parts["serve"], timeout, instead=instead)
    try:
        yield _Server(example, process, address)
    finally:
        process.kill()


@_step_of(SERVE_LADDER)
def echoes(example: Example, instead: Replacements) -> None:
    """Echo one message.

    Accept a connection, feed what `recv` returns to a `Decoder`, and send each message back as a frame.
    """
    with _serving(example, instead) as server:
        server.expect_service()


@_step_of(SERVE_LADDER, assumes=REACTS_QUICKLY)
def keeps_echoing(example: Example, instead: Replacements) -> None:
    """Echo all of a client's messages.

    Call `recv` in a loop, and use the same `Decoder` for the whole connection.
    """
    data = frame("a") + frame("b") + frame("ö")
    with _serving(example, instead) as server, server.connect() as client:
        server.greet(client)
        server.send(client, data[:-2], "'a', 'b' and the beginning of 'ö'")
        server.await_read(client)
        server.send(client, data[-2:], "the rest")
        server.expect_echo(client, data)


@_step_of(SERVE_LADDER, assumes=REACTS_QUICKLY)
def serves_next_client(example: Example, instead: Replacements) -> None:
    """Serve the next client.

    When `recv` returns `b""`, close the connection and accept another one.
    """
    with _serving(example, instead) as server:
        server.expect_service()
        example.note("Client 1 closes its connection.")
        server.expect_service()


@_step_of(SERVE_LADDER, assumes=REACTS_QUICKLY)
def drops_bad_client(example: Example, instead: Replacements) -> None:
    """Drop a client that sends an invalid frame.

    Catch the decoder's errors, which are subclasses of `ValueError`. Close that connection, and serve the next client.
    """
    with _serving(example, instead) as server:
        for data, description in ((OVERSIZED_HEADER, "a length above LIMIT"), (INVALID_FRAME, "invalid UTF-8")):
            with server.connect() as client:
                server.greet_twice(client)
                server.send(client, data, description)
                server.expect_close(client)
        server.expect_service()


@_step_of(SERVE_LADDER, assumes=REACTS_QUICKLY)
def survives_crash(example: Example, instead: Replacements) -> None:
    """Survive a client that crashes.

    Catch the socket's `OSError` too. Give each connection a new `Decoder`, so that no partial frame is left over.
    """
    with _serving(example, instead) as server:
        with server.connect() as client:
            server.greet_twice(client)
            server.send(client, HELLO + HELLO[:6], "'hello' and part of another frame")
            server.await_read(client)  # A reset can discard the bytes that the server has not read yet.
            example.note("Client 1 crashes, which resets its connection.")
            with suppress(OSError):  # On macOS, this fails if the server has already dropped the connection.
                reset_on_close(client.connection)
        server.expect_service()


@_step_of(SERVE_LADDER, assumes="your server notices an idle client at most one second late")
def drops_idle_client(example: Example, instead: Replacements) -> None:
    """Drop a client that keeps you waiting.

    Call `settimeout(timeout)` on each connection. If a call then raises `TimeoutError`, continue with the next client.
    """
    example.note(f"The server runs with timeout={SHORT_TIMEOUT:g}, and its clients send nothing.")
    with _serving(example, instead, SHORT_TIMEOUT) as server:
        # The second client is silent too. On a busy machine, a correct server could drop it before it had sent a byte.
        for _ in range(2):
            began = time.perf_counter()
            with server.connect() as client:
                server.expect_close(client, SWEEP_INTERVAL + 2 * SHORT_TIMEOUT)
                if (waited := time.perf_counter() - began) < SHORT_TIMEOUT / 2:
                    problem = f"The connection was closed after only {waited:.3f} s"
                    server.fail(client, f"{problem}, but the timeout was {SHORT_TIMEOUT:g} s.")
