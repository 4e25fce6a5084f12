"""`ScriptPlayer`, which performs the steps of a script in a simulation.

The adversary acts only through this class, so a replay of its steps repeats its run exactly. The player observes only
what every protocol shows: the types of the messages, the clients' values in them, the places at which handlers write to
storage, and the replies.

A step that no longer applies, because shrinking has removed a node or an earlier step, does nothing. That is a legal
run too, and the evidence counts only what the trace shows.
"""

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import partial
from itertools import cycle
from sys import maxsize
from typing import Any

from ds101.errors import NodeError
from ds101.simulation import Simulation
from ds101.simulation.crash_probe import CrashProbe, CrashSite
from ds101.simulation.envelope import Envelope, SendListener
from ds101.simulation.simulation import engine_of
from ds101.simulation.stale_messages import OldMessage
from ds101.trials.run import Audit
from ds101.trials.scripts import script as steps
from ds101.trials.scripts.script import Script, Step
from ds101.trials.scripts.undelivered_messages import UndeliveredMessages
from ds101.trials.workload import BACKOFF
from ds101.units import Seconds
from ds101.world.base import ActiveFault
from ds101.world.client import PendingCall
from ds101.world.faults import ANY_NODE, Drop

# An operation that begins at the instant of a reply would count as concurrent with it, which would hide a stale read.
PAUSE_AFTER_REPLY = 1e-6  # In seconds.
WALK_TICK = 1e-4  # The seconds that pass after each step of a walk.


@dataclass
class Request:
    """A client's request, with all of its attempts."""

    client: str
    number: int
    message: Any
    answered_at: Seconds | None = None
    attempts: list[PendingCall] = field(default_factory=list)


class ScriptPlayer:
    """A player for one run.

    Attributes:
        performed: The steps so far.
        requests: The requests so far, by client and number.
        latest: The most recent request of each client.
        audits: The outcome of each `Insist` step.
        leader: The node that ended the latest `AwaitLeader` step or replied most recently, if any.
        undelivered: The messages that wait for a `Deliver` step.
        on_send: Called for each message between nodes.
        on_site: Called at each crash site. If it returns True, the node crashes, and the crash becomes a step.
        shortens_waits: Whether each `Insist` step is abbreviated before it is performed and recorded.
    """

    def __init__(self, world: Simulation, script: Script) -> None:
        self.world = world
        self._script = script
        self.performed: list[Step] = []
        self.requests: dict[tuple[str, int], Request] = {}
        self.latest: dict[str, Request] = {}
        self.audits: list[Audit] = []
        self.leader = ""
        self.undelivered = UndeliveredMessages()
        self.on_send: SendListener = lambda envelope, trigger: None
        self.on_site: CrashProbe = lambda node, site: False
        self.shortens_waits = False
        self._engine = engine_of(world)
        self._engine.network.on_send = self._observe_send
        self._recent_calls: list[PendingCall] = []
        self._replied_at: Seconds = -1.0
        self._error: NodeError | None = None
        self._sides: tuple[tuple[str, ...], tuple[str, ...]] = (world.nodes, ())
        self._punctual = world.nodes
        self._lost_value = b""
        self._losses: list[ActiveFault] = []
        # Each value is the number of visits to skip, and it becomes negative once the crash has happened.
        self._planned_crashes: dict[tuple[str, CrashSite], int] = {}
        self._visits = Counter[tuple[str, CrashSite]]()  # During the current step.
        self._has_crashed = False  # Whether a node has crashed inside a handler during the current step.
        self._common_timeout: Seconds = 0.0  # If this is 0, the clients that insist do so one at a time.
        self._awaited: steps.AwaitLeader | None = None
        self._heard: set[str] = set()  # The nodes that a peer has responded to during the current step.

    def play(self) -> None:
        """Perform the script. If it has a director, record that director's steps in it."""
        script = self._script
        if script.director is None:
            for step in script.steps:
                self.perform(step)
            return
        try:
            script.director(self)
        except NodeError:
            self._record()
            raise
        self._record()

    def _record(self) -> None:
        self._script.steps = tuple(self.performed)
        self._script.director = None

    @property
    def is_stalled(self) -> bool:
        """Whether an audit has found the service unavailable, which ends the run."""
        return bool(self.audits) and self.audits[-1].unanswered is not None

    @property
    def has_replies(self) -> bool:
        """Whether any request has had its reply."""
        return self._replied_at >= 0

    def perform(self, step: Step) -> None:
        """Perform one step.

        Raises:
            NodeError: If a handler failed, or if the run has exceeded its limits.
        """
        if self.is_stalled:
            return
        if isinstance(step, steps.Insist) and self.shortens_waits:
            step = step.abbreviated()
        self.performed.append(step)
        self._has_crashed = False
        self._visits.clear()
        self.undelivered.request = steps.request_number(step)
        match step:
            case steps.Connect(nodes):
                self._connect(nodes)
            case steps.Separate(first, second):
                self._separate(first, second)
            case steps.Timers(nodes):
                self._set_punctual(nodes)
            case steps.Lose(types):
                self._lose(types)
            case steps.LoseValue(text):
                self._lost_value = text.encode()
            case steps.Restart(node):
                self._restart(node)
            case steps.CrashAt(node, site, skip):
                self._planned_crashes[node, CrashSite(*site)] = skip
            case steps.Redeliver():
                self._redeliver(step)
            case steps.SendInstead():
                self._send_instead(step)
            case steps.Send():
                self._send(step)
            case steps.Wait(seconds):
                self._run(seconds, lambda: False)
            case steps.AwaitReplies(seconds):
                self._run(seconds, partial(_are_done, list(self._recent_calls)))
            case steps.AwaitLeader():
                self._await_leader(step)
            case steps.Insist():
                self._insist(step)
            case steps.RetryTogether(timeout):
                self._common_timeout = timeout
            case steps.BeginWalk():
                self._engine.network.scheduler = self.undelivered.add
            case steps.EndWalk():
                self._engine.network.scheduler = None
            case steps.Deliver():
                self._deliver(step)
            case steps.Fire(node):
                self._fire(node)
        if self._engine.network.scheduler is not None and not isinstance(step, steps.CrashAt):
            self._run(WALK_TICK, lambda: False)

    # Walks

    def _deliver(self, step: steps.Deliver) -> None:
        network = self._engine.network
        if envelope := self.undelivered.take(step):
            network.queue.at(self.world.now, network.arrive, envelope)

    def next_timers(self) -> dict[str, Seconds]:
        """Return the time at which the next timer is due, for each node that has one."""
        machines = self._engine.network.machines.values()
        return {node.id: min(timer.at for timer in node.timers.values()) for node in machines if node.timers}

    def _fire(self, node: str) -> None:
        due = self.next_timers().get(node)
        if due is None:
            return
        self._run(max(0.0, due - self.world.now), lambda: False)
        if node not in self._punctual:
            self.world.release_timers(node)
            self._run(WALK_TICK, lambda: False)
            self.world.postpone_timers(node)

    # Faults

    def _connect(self, nodes: tuple[str, ...]) -> None:
        self._separate(nodes, self.world.nodes)

    def _separate(self, first: tuple[str, ...], second: tuple[str, ...]) -> None:
        inside = tuple(node for node in self.world.nodes if node in first)
        outside = tuple(node for node in self.world.nodes if node in second and node not in first)
        if (inside, outside) != self._sides:
            self._sides = inside, outside
            self.world.heal()
            if inside and outside:
                self.world.partition(inside, outside)

    def _set_punctual(self, nodes: tuple[str, ...]) -> None:
        for node in self.world.nodes:
            if node in nodes and node not in self._punctual:
                self.world.release_timers(node)
            elif node not in nodes and node in self._punctual:
                self.world.postpone_timers(node)
        self._punctual = nodes

    def _lose(self, types: Iterable[str]) -> None:
        self._lost_value = b""
        for fault in self._losses:
            fault.end()
        known = [name for name in types if name in self._engine.types]  # The code may have changed since the recording.
        self._losses = [self.world.hold(Drop(name, ANY_NODE, ANY_NODE, maxsize)) for name in known]

    def _restart(self, node: str) -> None:
        if node not in self.world.nodes:
            return
        if self.world.condition(node) == "running":
            self.world.crash(node)
        self.world.restart(node)
        self._engine.check()

    def _redeliver(self, step: steps.Redeliver) -> None:
        if messages := self.old_messages(step.dst).get(step.src, {}).get(step.type):
            # Without some earlier steps, there may be fewer messages. The latest one is then the closest match.
            message = messages[step.index if 0 <= step.index < len(messages) else -1]
            self.world.redeliver(f"e{message.number}")

    def old_messages(self, receiver: str) -> dict[str, dict[str, list[OldMessage]]]:
        """Return the distinct messages that nodes have sent to a node, by sender and type, oldest first."""
        return self._engine.network.stale.sent_to(receiver)

    def crashes_at(self, node: str, site: CrashSite) -> bool:
        """Return whether a node that has reached a crash site must crash there. This is the run's crash probe."""
        key = node, site
        if key in self._planned_crashes:
            crashes = self._planned_crashes[key] == 0
            self._planned_crashes[key] -= 1
        else:
            crashes = self.on_site(node, site)
            if crashes:  # A replay must know about the crash before the step in which it happens.
                self.performed.insert(-1, steps.CrashAt(node, site, self._visits[key]))
            self._visits[key] += 1
        self._has_crashed |= crashes
        return crashes

    # Clients

    def _send(self, step: steps.Send) -> None:
        if step.node not in self.world.nodes:
            return
        request = self.requests.get((step.client, step.number))
        if request is None:
            previous = self.latest.get(step.client)
            if previous is not None and (previous.answered_at is None or previous.number > step.number):
                return
            request = Request(step.client, step.number, step.request)
            self.requests[step.client, step.number] = self.latest[step.client] = request
        self._attempt(request, step.node)

    def _send_instead(self, step: steps.SendInstead) -> None:
        if previous := self.latest.pop(step.client, None):
            for call in previous.attempts:
                call.give_up()
        # The order of an audit's messages must stay the same when shrinking removes earlier steps.
        self._engine.network.links.random.seed(step.number)
        self._send(step)

    def _attempt(self, request: Request, node: str) -> None:
        """Send a request to a node. The call never times out, so a late reply counts too."""
        call = self.world.client(request.client).start(node, request.message)
        call.when_done(partial(self._receive, request, call))
        request.attempts.append(call)
        self._recent_calls.append(call)

    def _receive(self, request: Request, call: PendingCall) -> None:
        if isinstance(error := call.reply.exception(), NodeError):
            self._error = self._error or error
        elif self._script.is_reply(call.operation.reply) and request.answered_at is None:
            request.answered_at = self._replied_at = self.world.now
            self.leader = call.operation.node

    # Waiting

    def _run(self, seconds: Seconds, is_over: Callable[[], object]) -> None:
        self._recent_calls.clear()
        self._engine.run_until(lambda: self._has_crashed or self._error or is_over(), seconds)
        while self._replied_at == self.world.now and not self._error:
            self._engine.run_until(None, PAUSE_AFTER_REPLY)
        if self._error is not None:
            raise self._error
        self._engine.check()

    def _await_leader(self, step: steps.AwaitLeader) -> None:
        self._awaited = step
        self.leader = ""
        self._heard.clear()
        self._run(step.seconds, lambda: self.leader)
        self._awaited = None

    def _observe_send(self, envelope: Envelope, trigger: str) -> None:
        self.on_send(envelope, trigger)
        if self._lost_value and self._lost_value in envelope.body:
            # The message is not in flight until its sender's handler has returned.
            network = self._engine.network
            network.queue.at(self.world.now, network.intercept, envelope.number, None)
        if self._awaited is None:
            return
        # A deposed leader also sends these types, but only until it hears from a peer.
        sender = envelope.src
        if sender in self._heard and sender in self._awaited.nodes and envelope.type in self._awaited.types:
            self.leader = sender
        elif envelope.dst == trigger:
            self._heard.add(trigger)

    def _insist(self, step: steps.Insist) -> None:
        nodes = tuple(node for node in step.nodes if node in self.world.nodes)
        requests = [self.latest[client] for client in step.clients if client in self.latest]
        if not requests or not nodes:
            return
        if 2 * len(nodes) <= len(self.world.nodes) and not isinstance(step, steps.InsistInGroups):
            return
        began = self.world.now
        if _unanswered(requests):
            self._end_faults_among(nodes)
        progress_at = began
        turns = cycle(nodes)
        node = next(turns)
        while waiting := _unanswered(requests):
            request = waiting[0]
            waited = self.world.now - progress_at
            if waited >= step.seconds:
                others = len(waiting) - 1 if self._common_timeout else 0
                self.audits.append(Audit(nodes, began, self.world.now, request.message, others))
                return
            if self._common_timeout:
                self._retry_together(waiting, nodes)
                if any(map(_is_answered, waiting)):
                    progress_at = self.world.now
                continue
            self._attempt(request, node)
            self._run(self._script.retry_interval + BACKOFF * waited, partial(_is_answered, request))
            if _is_answered(request):
                progress_at = self.world.now
            else:
                node = next(turns)
        self.audits.append(Audit(nodes, began, self.world.now, unanswered=None))

    def _retry_together(self, requests: list[Request], nodes: tuple[str, ...]) -> None:
        """Let each client try every node once. They are staggered, so that a node gets requests at a steady rate."""
        for turn in range(len(requests)):
            for position, node in enumerate(nodes):
                lag = position * len(requests) // len(nodes)
                request = requests[turn - lag]
                if not _is_answered(request):
                    self._attempt(request, node)
                self._run(self._common_timeout / len(requests), lambda: False)

    def _end_faults_among(self, nodes: tuple[str, ...]) -> None:
        self._planned_crashes.clear()
        self._lose(())
        self._connect(nodes)
        self._set_punctual(nodes)
        for node in nodes:
            if self.world.condition(node) == "crashed":
                self._restart(node)


def _is_answered(request: Request) -> bool:
    return request.answered_at is not None


def _unanswered(requests: Iterable[Request]) -> list[Request]:
    return [request for request in requests if request.answered_at is None]


def _are_done(calls: list[PendingCall]) -> bool:
    """Remove finished calls from the end of a list, and return whether it is empty. This runs after every event."""
    while calls and calls[-1].operation.outcome != "open":
        calls.pop()
    return not calls
