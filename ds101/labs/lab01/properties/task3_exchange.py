"""Task 3: the properties of `exchange`."""

import socket
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from itertools import accumulate
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive, to_do
from ds101.labs.functions.formatting import format_bytes, format_outcome, format_value, with_exception
from ds101.labs.functions.isolated_call import IsolatedWorker, Outcome, Returned, TimedOut, machine_meets_deadline
from ds101.labs.lab01.given import Address, PartialSocket, Replacements, Truncated, replaced, set_buffers
from ds101.labs.lab01.harness import (
    BUSY,
    LARGE_MESSAGE,
    SMALL_BUFFER,
    STALL_TIMEOUT,
    TINY_BUFFER,
    Peer,
    ample_timeout,
    broken_unless_busy,
    frame,
    reset_on_close,
    retry_with_longer_timeouts,
    sliced,
)
from ds101.labs.lab01.properties.common import briefly, raised, unwritten
from ds101.labs.lab01.properties.substitution import DependentPart, with_correct_dependencies
from ds101.labs.lab01.scenarios import (
    ANSWERS_LATE,
    HELLO,
    REPLY,
    Conversation,
    Disconnect,
    SlowPeer,
    SlowReader,
    conversations,
    disconnects,
    slow_peers,
    slow_readers,
)
from ds101.labs.specification import property_of
from ds101.text import counted

# Task 3: `exchange` sends the whole message, returns the whole reply, and detects a disconnect.

SENDS_WHOLE_FRAME = Requirement(
    "`exchange` sends every byte of the message's frame, even if the peer is slow to read it.",
    "What does socket.send return, and what happens to the bytes that it did not send? Which timeout does the socket "
    "have while you send?",
)
SENDS_UNCHANGED = Requirement(
    "The bytes that `exchange` sends are exactly the frame of its message.",
    "Which bytes do you pass to the socket? If you send them in several calls, where does each call continue?",
)
RETURNS_REPLY = Requirement(
    "`exchange` returns the peer's complete reply, however the network splits it.",
    "Does one call to recv always return one whole frame? Which condition ends your loop, even if the reply is empty, "
    "and what do you return then?",
)
DETECTS_DISCONNECT = Requirement(
    "`exchange` raises Truncated if the connection closes before the complete reply has arrived.",
    "What does recv return at the end of a stream, and does that count as a reply? What if the peer has sent no bytes "
    "at all?",
)


class Client(DependentPart):
    """A student's `exchange`, which runs in a worker process."""

    def __init__(self, exchange: Any, worker: IsolatedWorker) -> None:
        super().__init__(exchange)
        self.worker = worker

    def tcp_processes(self, cases: int) -> int:
        """Return the number of processes for these test cases, which share one worker."""
        return min(cases, 1)

    def exchange(
        self, address: Address, *messages: str, timeout: float, buffer: int = 0, socket_timeout: float | None = None
    ) -> Outcome:
        """Exchange these messages over one new connection, and return the outcome."""
        arguments = address, messages, timeout, buffer, socket_timeout, self.replacements
        return self.worker.ask(*arguments, timeout=timeout + STALL_TIMEOUT)

    def start_worker(self) -> None:
        """Make sure that the worker is running, so that its startup does not count toward the next call's duration."""
        with Peer(lambda *_: None) as peer:
            self.exchange(peer.address, timeout=STALL_TIMEOUT)

    def exchange_one(self, address: Address, message: str, **options: Any) -> Outcome:
        """Exchange one message, and return an outcome that holds the reply itself instead of a list."""
        match outcome := self.exchange(address, message, **options):
            case Returned([reply]):
                return Returned(reply)
        return outcome


def exchange_all(
    exchange: Any,
    address: Address,
    messages: Sequence[str],
    timeout: float,
    buffer: int,
    socket_timeout: float | None,
    instead: Replacements,
) -> list[Any]:
    """Connect to an address, and return the reply to each message. This runs in the worker."""
    with PartialSocket.wrap(socket.create_connection(address)) as connection, replaced(exchange, instead):
        set_buffers(connection, buffer)
        connection.settimeout(socket_timeout)
        return [exchange(connection, message, timeout) for message in messages]


@contextmanager
def _start_client(exchange: Any, verbose: bool) -> Iterator[Client]:
    with IsolatedWorker(exchange_all, exchange, verbose=verbose, name="client") as worker:
        yield Client(exchange, worker)


exchange_property = partial(property_of, "lab01", needs=("exchange",), trial=_start_client)


@exchange_property(
    points=3,
    title="the whole reply",
    display_name="complete reply",
    hint="Does one call to recv always return one whole frame, or can it return only part of one?",
    cases=conversations,
    case=Conversation,
)
@with_correct_dependencies
def complete_reply(client: Client, case: Conversation) -> CheckResult:
    """exchange sends a message and returns the complete reply, no matter how the network splits either of them. The
    connection can then be used again.
    """

    def reply(peer: Peer, connection: socket.socket) -> None:
        while True:
            data = frame(case.reply_to(peer.read_frame(connection).decode("utf-8", "replace")))
            for start in range(0, len(data), SMALL_BUFFER):  # Each piece gets a new timeout, for slow readers.
                connection.sendall(data[start : start + SMALL_BUFFER])

    with Peer(reply) as peer, sliced(peer.address, case.slice) as address:
        outcome = client.exchange(address, *case.messages, timeout=ample_timeout(case.reply_length))
        received = bytes(peer.received)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    expected = list(map(case.reply_to, case.messages))
    sent = b"".join(map(frame, case.messages))
    steps = [
        *([f"a proxy forwards at most {counted(case.slice, 'byte')} at a time"] if case.slice else []),
        f"your client sends {', '.join(map(format_value, case.messages))}: {format_bytes(sent)}",
        f"the peer receives {format_bytes(received) or 'nothing'}"
        + ("" if received == sent else "   ← should be the bytes above"),
        f"the peer's replies are {', '.join(map(format_value, expected))}",
        f"exchange {format_outcome(outcome)}",
    ]
    if outcome == Returned(expected):
        return holds(steps=steps)
    rule = _rule_behind(received, case.messages)
    replies = outcome.value if isinstance(outcome, Returned) and isinstance(outcome.value, list) else []
    for correct, actual in zip(expected, replies, strict=False):
        if actual != correct:
            headline = f"The peer replied {format_value(correct)}, but exchange returned {format_value(actual)}."
            return broken_unless_busy(headline, steps, rule)
    failure = broken_unless_busy(f"exchange {briefly(outcome)}, but it should return the peer's reply.", steps, rule)
    return with_exception(failure, outcome)


def _rule_behind(received: bytes, messages: Sequence[str]) -> Requirement:
    """Return the rule that a failed conversation broke, given the bytes that the peer received."""
    prefixes = list(accumulate(map(frame, messages)))
    if received in prefixes:
        return RETURNS_REPLY
    return SENDS_WHOLE_FRAME if prefixes[-1].startswith(received) else SENDS_UNCHANGED


@exchange_property(
    points=1,
    title="every byte leaves",
    display_name="complete send",
    hint="What does socket.send return, and what happens to the bytes that it did not send?",
    cases=slow_readers,
    case=SlowReader,
)
@with_correct_dependencies
def complete_send(client: Client, case: SlowReader) -> CheckResult:
    """A message of up to LIMIT bytes is sent in full, even if the receiver is slow."""

    def read_late(peer: Peer, connection: socket.socket) -> None:
        peer.stopped.wait(case.pause)
        peer.read_frame(connection)
        connection.sendall(frame(REPLY))

    message = "öabcdefghijk" * (case.size // 13) + "x" * (case.size % 13)  # The pattern reveals misplaced bytes.
    with Peer(read_late, buffer=SMALL_BUFFER) as peer:
        options = {"buffer": SMALL_BUFFER, "socket_timeout": case.socket_timeout}
        outcome = client.exchange_one(peer.address, message, timeout=ample_timeout(case.size), **options)
        received = bytes(peer.received)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    progress = f"received {len(received):,} of the frame's {case.size + 4:,} bytes"
    steps = [
        f"the peer begins to read after {case.pause:g} s, and the socket buffers are small",
        f"before the call, the socket's timeout is {case.socket_timeout}",
        f"exchange, with a message of {case.size:,} bytes  {format_outcome(outcome)}",
        f"the peer {progress}",
    ]
    if len(received) < case.size + 4:
        failure = broken_unless_busy(f"The peer {progress}.", steps, SENDS_WHOLE_FRAME)
        return with_exception(failure, outcome)
    if received != frame(message):
        return broken_unless_busy(
            "The bytes that the peer received differ from the message's frame.", steps, SENDS_UNCHANGED
        )
    if outcome != Returned(REPLY):
        failure = broken_unless_busy(
            f"The peer replied {REPLY!r}, but exchange {briefly(outcome)}.", steps, RETURNS_REPLY
        )
        return with_exception(failure, outcome)
    return holds(steps=steps)


@exchange_property(
    points=1,
    title="a dead peer is no reply",
    display_name="disconnect detection",
    hint="What does recv return at the end of a stream, and does that count as a reply?",
    cases=disconnects,
    case=Disconnect,
)
@with_correct_dependencies
def disconnect_detection(client: Client, case: Disconnect) -> CheckResult:
    """exchange raises Truncated if the connection closes before the complete reply has arrived. If the connection is
    reset, it may raise the socket's OSError instead.
    """
    reply = frame(REPLY)
    message, sending = (LARGE, "is still sending a large message") if case.is_early else ("hi", "sends 'hi'")

    def disconnect(peer: Peer, connection: socket.socket) -> None:
        peer.read(connection, len(frame("hi")))  # For a large message, this is only the beginning.
        connection.sendall(reply[: case.size])
        if case.resets:
            reset_on_close(connection)

    with Peer(disconnect, buffer=SMALL_BUFFER) as peer:
        outcome = client.exchange_one(peer.address, message, timeout=STALL_TIMEOUT, buffer=SMALL_BUFFER)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    ending = "resets" if case.resets else "closes"
    behavior = f"sends {case.size} of the {len(reply)} bytes of its reply and {ending} the connection"
    steps = [f"your client {sending}", f"the peer {behavior}", f"exchange {format_outcome(outcome)}"]
    expectation = "return a reply that is complete" if case.size == len(reply) else "raise Truncated"
    is_reset_error = case.resets and raised(outcome, OSError) and not raised(outcome, TimeoutError)
    if outcome == Returned(REPLY) if case.size == len(reply) else raised(outcome, Truncated) or is_reset_error:
        return holds(steps=steps)
    rule = RETURNS_REPLY if case.size == len(reply) else DETECTS_DISCONNECT
    failure = broken_unless_busy(f"exchange {briefly(outcome)}, but it should {expectation}.", steps, rule)
    return with_exception(failure, outcome)


# Task 3: the timeout of `exchange` covers the whole call.

TIMEOUT_WITHOUT_REPLY, TIMEOUT_WITH_REPLY = 0.3, 0.6  # seconds
MAX_TIMEOUT = 16 * TIMEOUT_WITHOUT_REPLY
LARGE = "x" * LARGE_MESSAGE

ENDS_IN_TIME = Requirement(
    "`exchange` gives up once `timeout` seconds have passed since it was called.",
    "Which of your calls can block, including those that send? Do they share one deadline that is set at the start, "
    "or does each get a new timeout?",
)
RAISES_TIMEOUT_ERROR = Requirement(
    "`exchange` raises TimeoutError if the complete reply has not arrived in time.",
    "What ended this call while the connection was still open and the reply was incomplete? Does your code catch the "
    "TimeoutError, or turn it into another result?",
)
USES_FULL_TIMEOUT = Requirement(
    "Each call to `exchange` waits its full `timeout` for the reply.",
    "Is the socket's timeout always the time that is left for this call? Could it be a fixed value, or be left over "
    "from an earlier exchange?",
)


def _read(size: int, pause: float, peer: Peer, connection: socket.socket) -> None:
    peer.stopped.wait(pause)
    peer.resumed_at = time.perf_counter()
    peer.read(connection, size)
    peer.progressed_at = time.perf_counter()
    peer.stopped.wait()


def _send_slowly(pieces: list[bytes], pause: float, peer: Peer, connection: socket.socket) -> None:
    peer.read_frame(connection)
    for piece in pieces:
        if peer.stopped.wait(pause):
            return
        connection.sendall(piece)
        peer.progressed_at = min(peer.progressed_at, time.perf_counter())
    peer.stopped.wait()


def _echo_late(pause: float, peer: Peer, connection: socket.socket) -> None:
    while True:
        payload = peer.read_frame(connection)
        peer.stopped.wait(pause)
        connection.sendall(frame(payload.decode("utf-8", "replace")))


# Each kind of peer has a script, a pause as a fraction of the timeout, the client's message, and a description.
SCRIPTS = {
    "stops replying": (partial(_send_slowly, [HELLO[:5]]), 0.8, "hi", "sends part of its reply after {} s, then stops"),
    "dripping": (partial(_send_slowly, [b"\0", b"\0", *[b"\1"] * 200]), 0.2, "hi", "replies with one byte every {} s"),
    "stops reading": (partial(_read, LARGE_MESSAGE // 4), 0.7, LARGE, "reads part of the message after {} s and stops"),
    "reads late": (partial(_read, LARGE_MESSAGE + 4), 0.7, LARGE, "reads the message after {} s and never replies"),
    "silent": (partial(_send_slowly, []), 0.0, "hi", "reads the message and never replies"),
    "deaf": (partial(_read, 0), 0.0, LARGE, "never reads"),
}


@exchange_property(
    points=2,
    title="a deadline is a deadline",
    display_name="end-to-end timeout",
    hint="Which of your calls can block? Do they share one deadline that is set at the start, or does each get a new "
    "timeout?",
    cases=slow_peers,
    case=SlowPeer,
)
@with_correct_dependencies
def end_to_end_timeout(client: Client, case: SlowPeer) -> CheckResult:
    """exchange raises TimeoutError if the complete reply has not arrived within `timeout` seconds, and not before."""
    if case.kind == ANSWERS_LATE:
        return retry_with_longer_timeouts(
            lambda scale: _check_late_replies(client, TIMEOUT_WITH_REPLY * scale), USES_FULL_TIMEOUT
        )
    return retry_with_longer_timeouts(
        lambda scale: _check_expiry(client, case.kind, TIMEOUT_WITHOUT_REPLY * case.stretch * scale), ENDS_IN_TIME
    )


def _check_expiry(client: Client, kind: str, timeout: float) -> CheckResult:
    """Check that an exchange without a complete reply ends when its timeout expires."""
    script, fraction, message, description = SCRIPTS[kind]
    # With tiny buffers, a blocking `send` waits even though the socket was writable. They would slow down a reader.
    buffer = TINY_BUFFER if kind == "deaf" else SMALL_BUFFER
    client.start_worker()
    begin = time.perf_counter()
    with Peer(partial(script, fraction * timeout), buffer=buffer) as peer:
        outcome = client.exchange_one(peer.address, message, timeout=timeout, buffer=buffer)
        end = time.perf_counter()
    if next_step := unwritten(outcome):
        return to_do(next_step)
    steps = [
        f"the peer {description.format(f'{fraction * timeout:.2g}')}",
        f"exchange(connection, {format_value(message)}, timeout={timeout:g})  {format_outcome(outcome)}",
    ]
    premise = f"The timeout was {timeout:g} s, but exchange"
    if isinstance(outcome, TimedOut):
        return broken_unless_busy(f"{premise} {briefly(outcome)}.", steps, ENDS_IN_TIME)
    if not raised(outcome, TimeoutError):
        failure = broken(
            f"exchange {briefly(outcome)}, but it should raise TimeoutError.", steps, rule=RAISES_TIMEOUT_ERROR
        )
        return with_exception(failure, outcome)
    if end - begin < 0.9 * timeout:
        return broken(f"{premise} gave up after {end - begin:.2g} s.", steps, rule=USES_FULL_TIMEOUT)
    if end - peer.accepted_at > 1.5 * timeout:
        return inconclusive(f"{premise} raised TimeoutError only after {end - peer.accepted_at:.2g} s.", steps)
    if not fraction or peer.progressed_at < begin + timeout:
        return holds(steps=steps)

    # The peer's progress came too late, so even a client that restarts its timeout would have given up on time.
    if timeout < MAX_TIMEOUT:
        return _check_expiry(client, kind, 2 * timeout)
    return _holds_unless_busy(steps, is_peer_punctual=peer.resumed_at < begin + (fraction + 0.1) * timeout)


def _holds_unless_busy(steps: list[str], *, is_peer_punctual: bool) -> CheckResult:
    """Accept a client that sends too slowly for any timeout, such as byte by byte, unless the machine is the cause."""
    if is_peer_punctual and machine_meets_deadline(STALL_TIMEOUT):
        return holds(steps=steps)
    return inconclusive(BUSY, steps)


def _check_late_replies(client: Client, timeout: float) -> CheckResult:
    """Check that each of two exchanges on one connection gets its full timeout."""
    pause = 0.6 * timeout
    with Peer(partial(_echo_late, pause)) as peer:
        outcome = client.exchange(peer.address, "hi", "hello", timeout=timeout)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    steps = [
        f"the peer replies to each message after {pause:.2g} s",
        f"exchange, with timeout={timeout:g}, for 'hi' and then for 'hello'  {format_outcome(outcome)}",
    ]
    if outcome == Returned(["hi", "hello"]):
        return holds(steps=steps)
    headline = f"Each reply arrived in time, but exchange {briefly(outcome)}."
    return (
        inconclusive(headline, steps)
        if raised(outcome, TimeoutError)
        else with_exception(broken_unless_busy(headline, steps, RETURNS_REPLY), outcome)
    )
