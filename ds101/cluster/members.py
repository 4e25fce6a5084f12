"""The controller's view of a cluster's nodes: their processes, control connections and status.

Everything here runs on the loop thread (`ds101.cluster.loop`).
"""

import asyncio
import itertools
import secrets
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ds101.cluster.answer_timeout import wait_for_answer
from ds101.cluster.control import DURING_PAUSE, AcceptedChannel, Channel
from ds101.errors import LaunchError, NodeError, Timeout, Unreachable
from ds101.model.node import Node
from ds101.processes import Process
from ds101.processes.event_loop import close_server
from ds101.world.engine import Condition
from ds101.world.name_validation import crashed, paused

Address = tuple[str, int]
ReportHandler = Callable[["Member", str, list[Any]], None]
ANSWER_TIMEOUT = 1.0  # seconds; a node that is stuck in an infinite loop never answers a command
ERROR_REPLIES = {"node_error": NodeError, "launch_error": LaunchError}  # the exception to raise, by frame kind


@dataclass
class Member:
    """One incarnation of a node."""

    id: str
    node_class: type[Node]
    process: Process
    incarnation: int = 0
    port: int = 0
    channel: Channel | None = None
    paused: bool = False
    dead: bool = False
    started: bool = False  # True once `start` has run
    error: NodeError | None = None
    hello: asyncio.Future[None] = field(default_factory=lambda: asyncio.get_running_loop().create_future())
    answers: dict[int, asyncio.Future[bytes]] = field(default_factory=dict)

    @property
    def state(self) -> Condition:
        """The node's status: running, paused or crashed."""
        if self.dead:
            return "crashed"
        return "paused" if self.paused else "running"

    @property
    def accepts_commands(self) -> bool:
        """True if the node can execute a command now."""
        return not self.dead and not self.paused and self.channel is not None


class Members:
    """The nodes of one cluster, and the server to which their processes connect."""

    _on_report: ReportHandler

    def __init__(self) -> None:
        self.by_id: dict[str, Member] = {}
        self.token = secrets.token_hex(16)
        self._numbers = itertools.count(1)
        self._server: asyncio.Server | None = None
        self._channels: set[Channel] = set()

    async def listen(self, on_report: ReportHandler) -> Address:
        """Accept control connections from node processes.

        Args:
            on_report: Called with each frame that a node sends without being asked.

        Returns:
            The address to which node processes should connect.
        """
        self._on_report = on_report
        loop = asyncio.get_running_loop()
        self._server = await loop.create_server(self._accept, "127.0.0.1", 0)
        host, port = self._server.sockets[0].getsockname()
        return host, port

    def _accept(self) -> Channel:
        channel = AcceptedChannel(self._on_frame, self._on_close)
        self._channels.add(channel)
        return channel

    def _on_close(self, channel: Channel) -> None:
        self._channels.discard(channel)

    def _on_frame(self, channel: Channel, frame: list[Any]) -> None:
        kind, *arguments = frame
        member: Member | None = channel.owner
        if kind == "hello":
            self._register(channel, *arguments)
        elif member is None:
            return  # The peer has not identified itself as one of this cluster's nodes.
        elif kind == "answer" or kind in ERROR_REPLIES:
            number, content = arguments
            answer = member.answers.pop(number, None)
            if answer is not None and not answer.done():
                answer.set_result(content) if kind == "answer" else answer.set_exception(ERROR_REPLIES[kind](content))
        else:
            self._on_report(member, kind, arguments)

    def _register(self, channel: Channel, token: str, name: str, incarnation: int, port: int, problem: str) -> None:
        member = self.by_id.get(name)
        if token != self.token or member is None or member.incarnation != incarnation:
            if channel.transport is not None:
                channel.transport.abort()
            return
        channel.owner = member
        member.channel = channel
        member.port = port
        if problem and not member.hello.done():
            member.hello.set_exception(LaunchError(problem))
            member.hello.exception()  # Mark the exception as retrieved, because nothing may be awaiting it.
        elif not member.hello.done():
            member.hello.set_result(None)

    async def wait_for_hello(self, members: Sequence[Member], stall_timeout: float) -> None:
        """Wait until each of these nodes has sent its hello frame, or raise the error that prevents it."""
        awaited = {member.hello: member for member in members}
        for error in await _gather_errors(awaited, stall_timeout, "did not start", "The machine may be overloaded."):
            raise error

    async def ask_all(
        self, members: Iterable[Member], command: str, *arguments: Any, stall_timeout: float, problem: str, advice: str
    ) -> None:
        """Run a startup step on several nodes, and wait for as long as they keep making progress.

        Raises:
            NodeError: A node's code failed during the step.
            LaunchError: A node could not complete the step, or none has answered for `stall_timeout` seconds. In the
                second case, the message includes `problem` and `advice`.
        """
        answers = {self._command(member, command, *arguments): member for member in members if not member.dead}
        try:
            for error in await _gather_errors(answers, stall_timeout, problem, advice):
                if not isinstance(error, Unreachable):
                    raise error
        finally:
            for answer in answers:
                answer.cancel()

    def _command(self, member: Member, command: str, *arguments: Any) -> asyncio.Future[bytes]:
        """Send a command, and return a future for its answer. Raise `Unreachable` if the node has crashed."""
        if member.dead or member.channel is None:
            raise crashed(member.id)
        number = next(self._numbers)
        answer: asyncio.Future[bytes] = asyncio.get_running_loop().create_future()
        answer.add_done_callback(lambda _: member.answers.pop(number, None))
        member.answers[number] = answer
        member.channel.send(command, number, *arguments)
        return answer

    async def ask(self, member: Member, command: str, *arguments: Any, timeout: float = ANSWER_TIMEOUT) -> bytes:
        """Send a command to a node, and return its answer.

        Raises:
            Unreachable: The node has crashed.
            Timeout: The node is paused or did not answer in time.
        """
        if member.paused:
            raise paused(member.id)
        answer = self._command(member, command, *arguments)
        try:
            if await wait_for_answer(answer, member.process.pid, timeout):
                return answer.result()
        finally:
            answer.cancel()
        raise Timeout(f"{member.id} did not answer within {timeout:g} s. Is one of its handlers in a long loop?")

    async def broadcast(
        self, members: Iterable[Member], command: str, *arguments: Any, timeout: float = ANSWER_TIMEOUT
    ) -> None:
        """Send a command to several nodes, and wait for their answers. Paused and stuck nodes execute it later."""
        requests = [
            self.ask(member, command, *arguments, timeout=timeout) for member in members if member.accepts_commands
        ]
        for member in members:
            if member.paused and member.channel is not None:
                member.channel.send(command, DURING_PAUSE, *arguments)
        for result in await asyncio.gather(*requests, return_exceptions=True):
            if isinstance(result, BaseException) and not isinstance(result, Timeout | Unreachable):
                raise result

    def mark_dead(self, member: Member, error: NodeError | None) -> None:
        """Mark a node as crashed, and fail everything that is waiting for it."""
        member.dead = True
        member.paused = False
        failure = error or crashed(member.id)
        if not member.hello.done():
            member.hello.set_exception(failure)
            member.hello.exception()  # Mark the exception as retrieved, because nothing may be awaiting it.
        for answer in member.answers.values():
            if not answer.done():
                answer.set_exception(failure)
        if member.channel is not None and member.channel.transport is not None:
            member.channel.transport.abort()
        member.channel = None

    def close(self) -> None:
        """Close the port and all connections."""
        if self._server is not None:
            close_server(self._server)
        for channel in list(self._channels):
            if channel.transport is not None:
                channel.transport.abort()


async def _gather_errors(
    awaited: Mapping[asyncio.Future[Any], Member], stall_timeout: float, problem: str, advice: str
) -> list[BaseException]:
    """Wait for all futures and return their exceptions. Raise `LaunchError` if progress stalls."""
    pending = set(awaited)
    while pending:
        done, pending = await asyncio.wait(pending, timeout=stall_timeout, return_when=asyncio.FIRST_COMPLETED)
        if not done:
            stuck = next(member.id for future, member in awaited.items() if future in pending)
            raise LaunchError(f"{stuck} {problem} within {stall_timeout:g} s. {advice}")
    return [error for future in awaited if (error := future.exception()) is not None]
