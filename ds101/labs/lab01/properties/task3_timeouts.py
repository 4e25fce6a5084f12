"""Task 3: the timeout of `exchange` covers the whole call."""

from __future__ import annotations

import socket
import time
from functools import partial

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive, to_do
from ds101.labs.formatting import format_outcome, format_value, with_exception
from ds101.labs.isolated_call import Returned, TimedOut
from ds101.labs.lab01.harness.peers import LARGE_MESSAGE, SMALL_BUFFER, Peer
from ds101.labs.lab01.harness.reference_parts import frame
from ds101.labs.lab01.harness.timing_noise import broken_unless_busy, retry_with_longer_timeouts
from ds101.labs.lab01.properties.common import briefly, raised, unwritten
from ds101.labs.lab01.properties.substitution import with_correct_dependencies
from ds101.labs.lab01.properties.task3_exchange import RETURNS_REPLY, Client, exchange_property
from ds101.labs.lab01.scenarios.connections import ANSWERS_LATE, HELLO, SlowPeer, slow_peers

TIMEOUT_WITHOUT_REPLY, TIMEOUT_WITH_REPLY = 0.3, 0.6  # seconds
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
    peer.read(connection, size)
    peer.stopped.wait()


def _send_slowly(pieces: list[bytes], pause: float, peer: Peer, connection: socket.socket) -> None:
    peer.read_frame(connection)
    for piece in pieces:
        if peer.stopped.wait(pause):
            return
        connection.sendall(piece)
    peer.stopped.wait()


def _echo_late(pause: float, peer: Peer, connection: socket.socket) -> None:
    while True:
        payload = peer.read_frame(connection)
        peer.stopped.wait(pause)
        connection.sendall(frame(payload.decode("utf-8", "replace")))


# Each kind of peer has a script, a pause as a fraction of the timeout, the client's message, and a description.
# "silent" and "deaf" occur only in replay lines from earlier releases.
SCRIPTS = {
    "stops replying": (partial(_send_slowly, [HELLO[:5]]), 0.8, "hi", "sends part of its reply after {} s, then stops"),
    "dripping": (partial(_send_slowly, [b"\0", b"\0", *[b"\1"] * 200]), 0.2, "hi", "replies with one byte every {} s"),
    "stops reading": (
        partial(_read, LARGE_MESSAGE // 4),
        0.8,
        LARGE,
        "reads part of the message after {} s, then stops",
    ),
    "reads late": (partial(_read, LARGE_MESSAGE + 4), 0.8, LARGE, "reads the message after {} s and never replies"),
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
        lambda scale: _check_expiry(client, case.kind, TIMEOUT_WITHOUT_REPLY * scale), ENDS_IN_TIME
    )


def _check_expiry(client: Client, kind: str, timeout: float) -> CheckResult:
    """Check that an exchange without a complete reply ends when its timeout expires."""
    script, fraction, message, description = SCRIPTS[kind]
    client.start_worker()
    begin = time.perf_counter()
    with Peer(partial(script, fraction * timeout), buffer=SMALL_BUFFER) as peer:
        outcome = client.exchange_one(peer.address, message, timeout=timeout, buffer=SMALL_BUFFER)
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
            f"exchange should raise TimeoutError, but it {briefly(outcome)}.", steps, rule=RAISES_TIMEOUT_ERROR
        )
        return with_exception(failure, outcome)
    if end - begin < 0.9 * timeout:
        return broken(f"{premise} gave up after {end - begin:.2g} s.", steps, rule=USES_FULL_TIMEOUT)
    if end - peer.accepted_at > 1.5 * timeout:
        return inconclusive(f"{premise} raised TimeoutError only after {end - peer.accepted_at:.2g} s.", steps)
    return holds(steps=steps)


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
