"""The clients of a test, which send a workload's requests and record what became of them."""

import itertools
import math
from collections import deque
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from random import Random

from ds101.cluster.cluster import Cluster
from ds101.cluster.main_thread_waits import ImmediateCalls
from ds101.errors import Timeout, Unreachable
from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.load import MAX_DELAY, MAX_QUEUE_TIME, Pacing
from ds101.maelstrom.workloads.base import Requests, Workload
from ds101.units import Seconds
from ds101.world.client import Client, PendingCall

POLL_INTERVAL = 0.05  # seconds between checks for protocol mistakes
FINAL_ATTEMPTS = 3
GROUP_SIZE = 4  # requests that share a period. With one period each, they rarely come close enough together to race.


def due_times(rate: float, duration: Seconds, random: Random) -> Iterator[Seconds]:
    """Yield a few random times in each short period, so that requests are irregular but never drift."""
    total = math.ceil(round(rate * duration, 6))
    for first in range(0, total, GROUP_SIZE):
        size = min(GROUP_SIZE, total - first)
        times = sorted((first + size * random.random()) / rate for _ in range(size))
        yield from (due for due in times if due < duration)


@dataclass
class Session:
    """A client, the node that it talks to, and its progress through its requests."""

    client: Client
    node: str
    requests: Requests
    reply: Body | None = None  # the reply to the latest request


class Clients:
    """All clients of a test. They run on one thread, and each has at most one request in flight.

    Attributes:
        world: The cluster.
        now: The clock of the history.
        down: The nodes that have crashed or are restarting.
        restarted: The nodes that have had no request since their restart.
        pacing: How closely the main phase followed its schedule.
    """

    def __init__(self, world: Cluster, workload: Workload) -> None:
        self.world, self.now = world, world._engine.now
        self.down: set[str] = set()
        self.restarted: set[str] = set()
        self.pacing = Pacing()
        self._workload, self._settings = workload, workload.settings
        self._names = (f"c{number}" for number in itertools.count(1))
        self._events = ImmediateCalls()
        self._in_flight: dict[PendingCall, Callable[[Body | None], None]] = {}  # in the order in which they time out
        self._operations: list[Operation] = []

    def abort(self, error: Exception) -> None:
        """Make the clients' thread raise an error. Any thread may call this."""

        def fail() -> None:
            raise error

        self._events.add(fail)

    def disconnect(self, node: str) -> None:
        """Stop waiting for a node that has crashed, as after a connection reset. Any thread may call this."""

        def give_up() -> None:
            for pending in [pending for pending in self._in_flight if pending.operation.node == node]:
                pending.give_up()
                self._complete(pending)

        self._events.add(give_up)

    def main_phase(self) -> None:
        """Send requests at the stated rate until the time limit."""
        settings, began = self._settings, self.now()
        random = Random(f"{settings.seed}/clients")
        names = itertools.islice(self._names, settings.concurrency)
        idle = [
            self._session(name, node, self._workload.requests(name))
            for node, name in zip(itertools.cycle(settings.nodes), names, strict=False)
        ]
        schedule = (began + due for due in due_times(settings.rate, settings.time_limit, random))
        next_due, end = next(schedule, None), began + settings.time_limit
        queued: deque[Seconds] = deque()
        while True:
            now = self.now()
            while next_due is not None and next_due <= now:
                self.pacing.due += 1
                self.pacing.late += now - next_due > MAX_DELAY
                queued.append(next_due)
                next_due = next(schedule, None)
            while queued and now - queued[0] > MAX_QUEUE_TIME:
                self.pacing.skipped.append(queued.popleft())
            while queued and idle:
                session = idle.pop(self._choose(idle, random))
                request = session.requests.send(session.reply)
                if request.type not in self._workload.follow_ups:
                    queued.popleft()
                self._take_turn(session, request, idle)
            if now >= end and not queued:
                break
            self._wait(next_due or (end if now < end else now + POLL_INTERVAL))

    def _choose(self, idle: list[Session], random: Random) -> int:
        """Return the index of the next client. Restarted nodes go first, or a short test could miss one by chance."""
        if self.restarted:
            for index, session in enumerate(idle):
                if session.node in self.restarted and session.node not in self.down:
                    self.restarted.remove(session.node)
                    return index
        return random.randrange(len(idle))

    def _take_turn(self, session: Session, request: Body, idle: list[Session]) -> None:
        def finish(reply: Body | None) -> None:
            session.reply = reply
            idle.append(session)

        self._send(session, request, finish)

    def final_phase(self) -> None:
        """Send the final requests to every node, from new clients."""
        for node, name in zip(self._workload.final_readers(), self._names, strict=False):
            self._continue(self._session(name, node, self._workload.final_requests(node)), None)
        self.drain()

    def _continue(self, session: Session, reply: Body | None) -> None:
        try:
            request = session.requests.send(reply)
        except StopIteration:
            return
        self._attempt(session, request, FINAL_ATTEMPTS)

    def _attempt(self, session: Session, request: Body, attempts: int) -> None:
        def finish(reply: Body | None) -> None:
            if attempts > 1 and (reply is None or reply.type == "error"):
                self._attempt(session, request, attempts - 1)
            else:
                self._continue(session, reply)

        self._send(session, request, finish)

    def take_history(self) -> History:
        """Return the operations since the previous call."""
        operations, self._operations = self._operations, []
        return History(operations)

    def _session(self, name: str, node: str, requests: Requests) -> Session:
        return Session(self.world.client(name), node, requests)

    def _send(self, session: Session, request: Body, finish: Callable[[Body | None], None]) -> None:
        if session.node in self.down:  # Like a server that is still starting, the node refuses connections.
            now = self.now()
            self._operations.append(Operation(session.client.name, session.node, request, now, now, "fail"))
            finish(None)
            return
        pending = session.client.start(session.node, request)
        self._operations.append(pending.operation)
        self._in_flight[pending] = finish
        pending.when_done(lambda: self._events.add(lambda: self._complete(pending)))

    def _complete(self, pending: PendingCall) -> None:
        finish = self._in_flight.pop(pending, None)
        if finish is None:  # The reply arrived just as the request timed out.
            return
        error = pending.reply.exception() if pending.done else None
        if error is not None and not isinstance(error, Timeout | Unreachable):
            raise error
        operation = pending.operation
        if operation.reply is not None and operation.reply.type == "error":
            operation.outcome = "fail" if operation.reply.is_definite_error else "info"
        finish(operation.reply)

    def _wait(self, until: Seconds) -> None:
        """Handle the next reply or timeout, waiting no longer than until the given time."""
        oldest = next(iter(self._in_flight), None)
        if oldest is not None:
            deadline = oldest.operation.began + self._settings.timeout
            if deadline <= self.now():
                oldest.give_up()  # Its outcome is unknown, and no client sees a later reply, so no check needs one.
                self._complete(oldest)
                return
            until = min(until, deadline)
        if not self._events.run_next(min(until - self.now(), POLL_INTERVAL)):
            self.world.wait(0)  # This raises the error of a node that no client is waiting for.

    def drain(self) -> None:
        """Wait until every request has got its reply or has timed out."""
        while self._in_flight:
            self._wait(self.now() + POLL_INTERVAL)
