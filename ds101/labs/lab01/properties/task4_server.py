"""Task 4: the properties of `serve`."""

import socket
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, nullcontext, suppress
from dataclasses import replace
from functools import partial

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive, to_do
from ds101.errors import CrashKind, NodeError, Timeout
from ds101.labs.functions.formatting import format_bytes, format_value, with_crash
from ds101.labs.lab01.given import LIMIT, Address, hosted
from ds101.labs.lab01.harness import (
    AMPLE_TIMEOUT,
    CLOSED,
    LARGE_MESSAGE,
    SMALL_BUFFER,
    STALL_TIMEOUT,
    TICK,
    RawClient,
    ample_timeout,
    broken_unless_busy,
    frame,
    is_readable_within,
    reset_on_close,
    retry_with_longer_timeouts,
    sliced_client,
)
from ds101.labs.lab01.properties.substitution import DependentPart, with_correct_dependencies
from ds101.labs.lab01.scenarios import (
    HELLO,
    SILENT,
    SLOW,
    BadClient,
    IdleClient,
    Session,
    bad_clients,
    idle_clients,
    sessions,
)
from ds101.labs.specification import property_of
from ds101.model.crashes import node_error
from ds101.processes import Process
from ds101.text import counted
from ds101.verdict import Verdict

# Task 4: `serve` echoes messages, and one client's failure does not affect the others.

STILL_OPEN = f"the connection is still open after {STALL_TIMEOUT:g} s"
DRAIN_TIMEOUT = STALL_TIMEOUT / 3  # The next client outwaits a server that spends this long on the previous one.

NO_EXCEPTION = Requirement(
    "`serve` does not raise an exception, whatever its clients do.",
    "Which line raised this exception, and why? If a client caused it, which connection should be closed as a result?",
)
NEVER_RETURNS = Requirement(
    "`serve` never returns.",
    "What ends your outer loop? Where should the server continue after a client has left or failed?",
)
ECHOES = Requirement(
    "The server sends every message back to its client, complete and in order, however the stream is split.",
    "Does your server keep reading until the client's stream ends, and then accept the next client? Does it send "
    "every byte of every message that a piece completes?",
)
CLOSES_BAD_CONNECTION = Requirement(
    "The server closes the connection of a client that crashes or violates the framing protocol.",
    "How does your server notice an invalid frame or the end of a stream? Does it close the connection in each of "
    "these cases?",
)
SPARES_OTHER_CLIENTS = Requirement(
    "One client's failure does not affect another client's connection.",
    "Which connection do you close after an error? Do two connections share any state, such as a Decoder?",
)
SERVES_NEXT_CLIENT = Requirement(
    "The server serves the next client, whatever the previous one did.",
    "Is your server still waiting for the previous client in `recv` or in `sendall`, and does a timeout limit each of "
    "them? Does any state, such as a Decoder, carry over to the next connection?",
)


class Server(DependentPart):
    """A student's `serve`, which runs in a new process for each test case."""

    def tcp_processes(self, cases: int) -> int:
        """Return the number of processes for these test cases."""
        return cases

    @contextmanager
    def started(self, timeout: float) -> Iterator[tuple[Process, Address]]:
        """Start the server with this timeout, and yield its process and its address."""
        process, address = hosted(self.part, timeout, SMALL_BUFFER, self.replacements)
        try:
            yield process, address
        finally:
            process.kill()


serve_property = partial(property_of, "lab01", needs=("serve",), trial=lambda serve, _: nullcontext(Server(serve)))


def server_failure(process: Process, symptom: str, steps: list[str], rule: Requirement) -> CheckResult:
    """Report a client's symptom. It breaks `rule`, unless the cause is that the server has crashed or returned."""
    with suppress(Timeout):
        try:
            process.wait(0.2)
        except NodeError as error:
            crash = error.crash
            if crash is not None and crash.kind is CrashKind.NOT_YET:
                return to_do(crash.message)
            cause = node_error(replace(crash, location=None)) if crash else error
            return with_crash(broken(f"{symptom} Your {cause}", steps, rule=NO_EXCEPTION), crash)
        return broken(f"{symptom} serve had returned, but it must run forever.", steps, rule=NEVER_RETURNS)
    return broken_unless_busy(symptom, steps, rule)


def check_next_client(process: Process, address: Address, context: str, steps: list[str]) -> CheckResult:
    """Check that a new, well-behaved client gets its echo. `context` begins the headline of a failure."""
    with RawClient(address) as client:
        client.send(HELLO)
        is_served = client.receive(len(HELLO)) == HELLO
    outcome = "gets it back" if is_served else client.problem or "gets the wrong bytes back"
    steps.append(f"the next client sends 'hello', and {outcome}")
    if is_served:
        return holds(steps=steps)
    reason = client.problem or "it received the wrong bytes"
    return server_failure(process, f"{context}, the next client was not served: {reason}.", steps, SERVES_NEXT_CLIENT)


@serve_property(
    points=3,
    title="echo",
    display_name="echo service",
    hint="How does your server detect the end of a client's stream? What should it do before and after that point?",
    cases=sessions,
    case=list[Session],
)
@with_correct_dependencies
def echo_service(server: Server, case: list[Session]) -> CheckResult:
    """The server sends every message back to the client that sent it, in order, no matter how the network splits the
    stream.
    """
    steps: list[str] = []
    numbered = list(enumerate(case, start=1))
    with server.started(ample_timeout(LIMIT)) as (process, address):
        for start in range(0, len(case), 2):
            if symptom := _run_sessions(address, numbered[start : start + 2], steps):
                return server_failure(process, symptom, steps, ECHOES)
    return holds(steps=steps)


def _run_sessions(address: Address, group: list[tuple[int, Session]], steps: list[str]) -> str:
    """Run overlapping sessions, add them to `steps`, and describe the first wrong echo, if any."""
    with ExitStack() as stack:
        clients = []
        for number, session in group:  # Every client sends half of its data before the first one finishes.
            client = stack.enter_context(sliced_client(address, session.slice, SMALL_BUFFER))
            data = b"".join(frame(message * session.times) for message in session.messages)
            middle = len(data) // 2 if len(group) > 1 else 0
            client.send(data[:middle])
            clients.append((number, session, client, data, middle))
        for number, session, client, data, middle in clients:
            client.send(data[middle:])
            time.sleep(session.pause)
            echo = client.receive(len(data), ample_timeout(len(data)))
            client.connection.close()
            route = f", {counted(session.slice, 'byte')} at a time" if session.slice else ""
            result = (format_bytes(echo) or "nothing") + (f" ({client.problem})" if client.problem else "")
            steps.append(f"client {number} sends       {format_bytes(data)}{route}")
            delay = f", and had begun to read after {session.pause:g} s" if session.pause else ""
            steps.append(f"client {number} gets back   {result}{delay}")
            if echo != data:
                sent = ", ".join(format_value(message * session.times) for message in session.messages)
                return f"Client {number} sent {sent}, and got back {result}."
    return ""


@serve_property(
    points=3,
    title="a bad client harms only itself",
    display_name="fault isolation",
    hint="Which line of your server raises an exception for this client, and which connection should be closed as a "
    "result?",
    cases=bad_clients,
    case=BadClient,
)
@with_correct_dependencies
def fault_isolation(server: Server, case: BadClient) -> CheckResult:
    """If a client crashes or violates the framing protocol, only its own connection is closed, and the server serves
    the next client.
    """
    result = _check_bad_client(server, case, AMPLE_TIMEOUT)
    if result.rule is SERVES_NEXT_CLIENT and case.lingers:
        # A server may end its own stream, and then discard the client's bytes until its timeout expires.
        return _check_bad_client(server, case, DRAIN_TIMEOUT)
    return result


def _check_bad_client(server: Server, case: BadClient, timeout: float) -> CheckResult:
    """Check the reaction to a bad client of a server with this timeout."""
    data = frame("x" * LARGE_MESSAGE) if case.large else bytes.fromhex(case.hexadecimal)
    subject = "a client" if case.count == 1 else f"each of {case.count} clients in a row"
    steps = [f"{subject} {case.kind}" + (f": {format_bytes(data)}" if data else "")]
    with server.started(timeout) as (process, address), ExitStack() as stack:
        bystander = stack.enter_context(RawClient(address)) if case.bystander else None
        if bystander:
            bystander.send(HELLO[:6])
            steps.insert(0, "a well-behaved client sends the first part of 'hello'")
        for _ in range(case.count):
            client = stack.enter_context(RawClient(address, SMALL_BUFFER))
            if symptom := _misbehave(client, case, data):
                rule = CLOSES_BAD_CONNECTION if symptom == STILL_OPEN else SERVES_NEXT_CLIENT
                return server_failure(process, f"A client {case.kind}, but {symptom}.", [*steps, symptom], rule)
            if not case.lingers:
                client.connection.close()
        steps.append(f"the client {case.leaves} its connection" if case.leaves in ("closes", "resets") else CLOSED)
        if case.lingers:
            steps.append(f"the client keeps its own end open, and the server's timeout is {timeout:g} s")
        if bystander:
            time.sleep(0.01)  # This lets a concurrent server notice the bad client first.
            bystander.send(HELLO[6:])
            if bystander.receive(len(HELLO)) != HELLO:
                symptom = f"the well-behaved client gets no echo: {bystander.problem or 'it receives the wrong bytes'}"
                return server_failure(
                    process, f"A client {case.kind}, and {symptom}.", [*steps, symptom], SPARES_OTHER_CLIENTS
                )
            bystander.connection.close()
        return check_next_client(process, address, f"After a client that {case.kind}", steps)


def _misbehave(client: RawClient, case: BadClient, data: bytes) -> str:
    """Run one bad client, and return a description of the server's wrong reaction, if any."""
    client.send(data)
    client.receive(1 if case.large else 0)
    if client.problem:
        return client.problem
    if case.leaves == "resets":
        reset_on_close(client.connection)
    elif case.leaves == "half-closes":  # To the server, this looks like a crash.
        with suppress(OSError):
            client.connection.shutdown(socket.SHUT_WR)
    return "" if case.leaves in ("closes", "resets") or client.wait_for_close() else STILL_OPEN


# Task 4: `serve` disconnects a client that keeps it waiting, but not one that keeps sending.

SHORT_TIMEOUT, LONG_TIMEOUT = 0.3, 1.8  # In seconds, for an idle client and for a slow one.
MAX_TIMEOUTS = 4  # A server may look for idle clients only periodically, so it may take this many timeouts.
# The slow client's pauses, in seconds. The first exceeds MAX_TIMEOUTS * SHORT_TIMEOUT, so that no hard-coded timeout
# passes both tests. Their sum exceeds LONG_TIMEOUT, so that a deadline for a whole message or connection fails.
PAUSES = (1.3, 0.6)

DROPS_SILENT_CLIENT = Requirement(
    "The server closes the connection of a client that sends nothing for `timeout` seconds.",
    "Which of your calls waits for a client's bytes, and which socket's timeout limits that wait? Is it set to "
    "`timeout`, and what happens when it expires, even while another client keeps your server busy?",
)
DROPS_BLOCKED_CLIENT = Requirement(
    "The server closes the connection of a client that does not read its echo for `timeout` seconds.",
    "What does a send do when the client's buffers are full, and what limits how long it waits?",
)
KEEPS_ACTIVE_CLIENT = Requirement(
    "The server keeps serving a client until that client has kept it waiting for `timeout` seconds in a row.",
    "Do you use the argument `timeout` unchanged? Does it limit each wait separately, or a whole frame or connection?",
)


@serve_property(
    points=2,
    title="silence is bounded",
    display_name="idle timeout",
    hint="Which of your calls wait for a client, and what limits how long they wait?",
    cases=idle_clients,
    case=IdleClient,
)
@with_correct_dependencies
def idle_timeout(server: Server, case: IdleClient) -> CheckResult:
    """The server closes the connection of a client that keeps it waiting for `timeout` seconds, and serves the other
    clients. It does not disconnect a client that keeps sending.
    """
    if case.kind == SLOW:
        return retry_with_longer_timeouts(partial(_check_slow_client, server), KEEPS_ACTIVE_CLIENT)
    if not case.large:
        return retry_with_longer_timeouts(partial(_check_silent_client, server, case), DROPS_SILENT_CLIENT)
    result = _check_blocked_echo(server, case, 1.2, 1)  # Most servers do not need the full allowance.
    if result.verdict is not Verdict.INCONCLUSIVE:
        return result
    return retry_with_longer_timeouts(partial(_check_blocked_echo, server, case, MAX_TIMEOUTS), DROPS_BLOCKED_CLIENT)


def _check_silent_client(server: Server, case: IdleClient, scale: int) -> CheckResult:
    """Check that the server disconnects a silent client on time, and serves the next one."""
    timeout = SHORT_TIMEOUT * scale
    steps = [f"serve(listener, timeout={timeout:g}) is running", f"a client {case.kind} and stays connected"]
    with server.started(timeout) as (process, address):
        begin = time.perf_counter()
        with RawClient(address, SMALL_BUFFER) as client:
            client.send(bytes.fromhex(case.hexadecimal))
            if case.neighbor:
                steps.append(f"another client sends 'hello' every {1000 * TICK:g} ms")
            if not (_is_closed_beside_neighbor(client, address) if case.neighbor else client.wait_for_close()):
                return server_failure(
                    process, f"A client {case.kind}, but {STILL_OPEN}.", [*steps, STILL_OPEN], DROPS_SILENT_CLIENT
                )
            elapsed = time.perf_counter() - begin
            steps.append(f"after {elapsed:.2g} s, {CLOSED}")
            headline = f"The timeout was {timeout:g} s, but {CLOSED} after {elapsed:.2g} s."
            if elapsed < 0.8 * timeout:
                return server_failure(process, headline, steps, KEEPS_ACTIVE_CLIENT)
            if elapsed > MAX_TIMEOUTS * timeout:
                return inconclusive(headline, steps)
            if case.neighbor:  # It has left without reading its echoes, which is a test of fault isolation.
                return holds(steps=steps)
            if case.kind == SILENT:
                steps.append(f"no other client connects for {1.25 * timeout:g} s")
                time.sleep(1.25 * timeout)
            return check_next_client(process, address, f"After a client that {case.kind}", steps)


def _is_closed_beside_neighbor(client: RawClient, address: Address) -> bool:
    """Return whether the server closes a client's connection while a second client keeps sending messages."""
    with RawClient(address) as neighbor:
        for _ in range(round(STALL_TIMEOUT / TICK)):
            if client.problem or is_readable_within(client.connection, TICK):
                return client.wait_for_close()
            neighbor.send(HELLO)
    return False


def _check_blocked_echo(server: Server, case: IdleClient, timeouts: float, scale: int) -> CheckResult:
    """Check that the server has stopped serving a client that did not read for this many timeouts."""
    timeout = SHORT_TIMEOUT * scale
    data = frame("x" * LARGE_MESSAGE)
    steps = [f"serve(listener, timeout={timeout:g}) is running", f"a client {case.kind}"]
    with server.started(timeout) as (process, address), RawClient(address, SMALL_BUFFER) as client:
        client.send(data)
        deadline = time.perf_counter() + timeouts * timeout
        result = check_next_client(process, address, f"While a client {case.kind}", steps)
        if result.verdict is not Verdict.HOLDS:
            return result
        time.sleep(max(0.0, deadline - time.perf_counter()))
        # A server that has given up may still flush the first echo, but it does not answer a new message.
        client.send(HELLO)
        if client.receive(len(data + HELLO)) != data + HELLO:
            return result
    steps.append(f"after {timeouts * timeout:g} s, the first client sends 'hello' and gets both echoes")
    return inconclusive(f"The timeout was {timeout:g} s, but the server kept a client that did not read.", steps)


def _check_slow_client(server: Server, scale: int) -> CheckResult:
    """Check that a client gets its echo if its frame takes longer than the timeout but none of its pauses does."""
    timeout, longest_pause = LONG_TIMEOUT * scale, 0.0
    steps = [f"serve(listener, timeout={timeout:g}) is running", "a client sends the first 5 bytes of a frame"]
    with server.started(timeout) as (process, address):
        previous = time.perf_counter()
        with RawClient(address) as client:
            client.send(HELLO[:5])
            for pause, piece in zip(PAUSES, (HELLO[5:7], HELLO[7:]), strict=True):
                time.sleep(pause * scale)
                sending = time.perf_counter()
                client.send(piece)
                longest_pause = max(longest_pause, time.perf_counter() - previous)
                previous = sending
                steps.append(f"after {pause * scale:g} s, it sends {len(piece)} more bytes")
            if client.receive(len(HELLO)) == HELLO:
                return holds(steps=[*steps, "it gets its echo"])
        reason = client.problem or "it received the wrong bytes"
        headline = f"A client was never silent for {timeout:g} s, but it got no echo: {reason}."
        return (
            inconclusive(headline, steps)
            if longest_pause > 0.9 * timeout
            else server_failure(process, headline, steps, KEEPS_ACTIVE_CLIENT)
        )
