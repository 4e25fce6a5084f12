"""Task 3: `exchange` sends the whole message, returns the whole reply, and detects a disconnect."""

from __future__ import annotations

import socket
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from itertools import accumulate
from typing import Any

from ds101.checks.result import CheckResult, Requirement, holds, to_do
from ds101.labs.formatting import format_bytes, format_outcome, format_value, with_exception
from ds101.labs.isolated_call import IsolatedWorker, Outcome, Returned
from ds101.labs.lab01.given import Address, Replacements, Truncated, replaced, set_buffers
from ds101.labs.lab01.harness.peers import SMALL_BUFFER, Peer, ample_timeout, reset_on_close
from ds101.labs.lab01.harness.reference_parts import frame
from ds101.labs.lab01.harness.slicing_relay import sliced
from ds101.labs.lab01.harness.timing_noise import STALL_TIMEOUT, broken_unless_busy
from ds101.labs.lab01.partial_socket import PartialSocket
from ds101.labs.lab01.properties.common import briefly, raised, unwritten
from ds101.labs.lab01.properties.substitution import DependentPart, with_correct_dependencies
from ds101.labs.lab01.scenarios.connections import (
    REPLY,
    Conversation,
    Disconnect,
    SlowReader,
    conversations,
    disconnects,
    slow_readers,
)
from ds101.labs.specification import property_of
from ds101.text import counted

SENDS_WHOLE_FRAME = Requirement(
    "`exchange` sends every byte of the message's frame, even if the peer is slow to read it.",
    "What does socket.send return, and what happens to the bytes that it did not send?",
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

    def exchange(self, address: Address, *messages: str, timeout: float, buffer: int = 0) -> Outcome:
        """Exchange these messages over one new connection, and return the outcome."""
        return self.worker.ask(address, messages, timeout, buffer, self.replacements, timeout=timeout + STALL_TIMEOUT)

    def start_worker(self) -> None:
        """Make sure that the worker is running, so that its startup does not count toward the next call's duration."""
        with Peer(lambda *_: None) as peer:
            self.exchange(peer.address, timeout=STALL_TIMEOUT)

    def exchange_one(self, address: Address, message: str, timeout: float, buffer: int = 0) -> Outcome:
        """Exchange one message, and return an outcome that holds the reply itself instead of a list."""
        match outcome := self.exchange(address, message, timeout=timeout, buffer=buffer):
            case Returned([reply]):
                return Returned(reply)
        return outcome


def exchange_all(
    exchange: Any, address: Address, messages: Sequence[str], timeout: float, buffer: int, instead: Replacements
) -> list[Any]:
    """Connect to an address, and return the reply to each message. This runs in the worker."""
    with PartialSocket.wrap(socket.create_connection(address)) as connection, replaced(exchange, instead):
        set_buffers(connection, buffer)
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
    expected, sent = list(map(case.reply_to, case.messages)), b"".join(map(frame, case.messages))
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
    failure = broken_unless_busy(f"exchange should return the peer's reply, but it {briefly(outcome)}.", steps, rule)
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
        outcome = client.exchange_one(peer.address, message, timeout=ample_timeout(case.size), buffer=SMALL_BUFFER)
        received = bytes(peer.received)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    progress = f"received {len(received):,} of the frame's {case.size + 4:,} bytes"
    steps = [
        f"the peer begins to read after {case.pause:g} s, and the socket buffers are small",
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
    reply, ending = frame(REPLY), "resets" if case.resets else "closes"

    def disconnect(peer: Peer, connection: socket.socket) -> None:
        peer.read_frame(connection)
        connection.sendall(reply[: case.size])
        if case.resets:
            reset_on_close(connection)

    with Peer(disconnect) as peer:
        outcome = client.exchange_one(peer.address, "hi", timeout=STALL_TIMEOUT)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    behavior = f"sends {case.size} of the {len(reply)} bytes of its reply and {ending} the connection"
    steps = ["your client sends 'hi'", f"the peer {behavior}", f"exchange {format_outcome(outcome)}"]
    expectation = "return a reply that is complete" if case.size == len(reply) else "raise Truncated"
    is_reset_error = case.resets and raised(outcome, OSError) and not raised(outcome, TimeoutError)
    if outcome == Returned(REPLY) if case.size == len(reply) else raised(outcome, Truncated) or is_reset_error:
        return holds(steps=steps)
    rule = RETURNS_REPLY if case.size == len(reply) else DETECTS_DISCONNECT
    failure = broken_unless_busy(f"exchange should {expectation}, but it {briefly(outcome)}.", steps, rule)
    return with_exception(failure, outcome)
