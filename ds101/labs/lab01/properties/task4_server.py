"""Task 4: `serve` echoes messages, and one client's failure does not affect the others."""

from __future__ import annotations

import socket
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, nullcontext, suppress
from dataclasses import replace
from functools import partial

from ds101.checks.result import CheckResult, Requirement, broken, holds, to_do
from ds101.errors import CrashKind, NodeError, Timeout
from ds101.labs.formatting import format_bytes, format_value, with_crash
from ds101.labs.lab01.given import LIMIT, Address, hosted
from ds101.labs.lab01.harness.peers import (
    AMPLE_TIMEOUT,
    CLOSED,
    LARGE_MESSAGE,
    SMALL_BUFFER,
    RawClient,
    ample_timeout,
    reset_on_close,
)
from ds101.labs.lab01.harness.reference_parts import frame
from ds101.labs.lab01.harness.slicing_relay import sliced_client
from ds101.labs.lab01.harness.timing_noise import STALL_TIMEOUT, broken_unless_busy
from ds101.labs.lab01.properties.substitution import DependentPart, with_correct_dependencies
from ds101.labs.lab01.scenarios.connections import HELLO, BadClient, Session, bad_clients, sessions
from ds101.labs.specification import property_of
from ds101.model.crashes import node_error
from ds101.processes import Process
from ds101.text import counted

STILL_OPEN = f"the connection is still open after {STALL_TIMEOUT:g} s"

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
    "Is your server still waiting for the previous client, and what would end that wait? Does any state, such as a "
    "Decoder, carry over to the next connection?",
)


class Server(DependentPart):
    """A student's `serve`, which runs in a new process for each test case."""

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
            echo = client.receive(len(data), ample_timeout(len(data)))
            client.connection.close()
            route = f", {counted(session.slice, 'byte')} at a time" if session.slice else ""
            result = (format_bytes(echo) or "nothing") + (f" ({client.problem})" if client.problem else "")
            steps.append(f"client {number} sends       {format_bytes(data)}{route}")
            steps.append(f"client {number} gets back   {result}")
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
    data = frame("x" * LARGE_MESSAGE) if case.large else bytes.fromhex(case.hexadecimal)
    subject = "a client" if case.count == 1 else f"each of {case.count} clients in a row"
    steps = [f"{subject} {case.kind}" + (f": {format_bytes(data)}" if data else "")]
    with server.started(AMPLE_TIMEOUT) as (process, address), ExitStack() as stack:
        bystander = stack.enter_context(RawClient(address)) if case.bystander else None
        if bystander:
            bystander.send(HELLO[:6])
            steps.insert(0, "a well-behaved client sends the first part of 'hello'")
        for _ in range(case.count):
            if symptom := _misbehave(address, case, data):
                rule = CLOSES_BAD_CONNECTION if symptom == STILL_OPEN else SERVES_NEXT_CLIENT
                return server_failure(process, f"A client {case.kind}, but {symptom}.", [*steps, symptom], rule)
        steps.append(f"the client {case.leaves} its connection" if case.leaves in ("closes", "resets") else CLOSED)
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


def _misbehave(address: Address, case: BadClient, data: bytes) -> str:
    """Run one bad client, and return a description of the server's wrong reaction, if any."""
    with RawClient(address, SMALL_BUFFER) as client:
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
