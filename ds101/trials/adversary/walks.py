"""Untimed walks, in which a random scheduler chooses each next message, timer, request and crash.

As in PCT (Burckhardt et al., "A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs", 2010), some
channels have a low priority until the next change point. A uniform choice would rarely keep one message waiting for
long. A walk promises no progress, so only safety properties apply to it.

A timer never fires early, so leases remain safe. It fires late only if the system permits pauses.
"""

from collections import defaultdict, deque
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import dataclass
from itertools import islice
from operator import attrgetter
from random import Random

from ds101.history import Call
from ds101.model.messages import Message
from ds101.simulation.crash_probe import CrashSite
from ds101.simulation.envelope import Envelope
from ds101.trials.fault_actions import FaultKindName
from ds101.trials.generation.planning import calls_of
from ds101.trials.scripts import script as steps
from ds101.trials.scripts.script import Script
from ds101.trials.scripts.script_player import WALK_TICK, ScriptPlayer
from ds101.trials.system import System, Turn
from ds101.trials.trial import Trial
from ds101.trials.workload import RetriedCall

LENGTHS = (60, 150, 400)  # The number of the scheduler's decisions in a walk.
DECISIONS_PER_OPERATION = 10
PHASE_OPERATIONS = (2, 5)
LATENCY = (WALK_TICK / 10, WALK_TICK / 2)  # A client's message arrives before the next step.
MAX_WAITING = 40  # Older messages are lost, because heartbeats would otherwise pile up on a slow channel.
RECENT_MESSAGES = 3  # Half of the old copies are among this many of the latest messages of their type.
QUIET_REQUEST_CHANCE = 0.8  # A client acts when all clients are idle and no message has a high priority.
IMPATIENCE_CHANCE = 0.25  # A client retries or gives up instead of letting a timer fire.
BETWEEN_WRITES_WEIGHT = 4  # A crash between two writes to storage is this much more likely than one elsewhere.

Phase = dict[str, list[Call]]  # Each client's calls. The next phase begins when all of them have been sent.
Channel = Callable[[Envelope], Hashable]  # The messages with the same result share a priority.
CHANNELS: tuple[Channel, ...] = (
    attrgetter("src", "dst"),
    lambda message: frozenset((message.src, message.dst)),
    attrgetter("src", "dst", "type"),
    attrgetter("dst", "type"),
    attrgetter("number"),
)


@dataclass(frozen=True)
class Walks:
    """A source of `count` walks, which use the nodes, operations and audit of a system, but not its schedule of faults.

    The system model must permit messages between nodes to be lost, duplicated, reordered and delayed past a restart.
    """

    system: Callable[[Random], System]
    count: int

    def __call__(self, random: Random, size: int = 1) -> Iterator[Trial]:
        """Return `size * count` trials, each of which records its script when it first runs."""
        return (self._trial(random) for _ in range(size * self.count))

    def _trial(self, random: Random) -> Trial:
        # A coincidence is more likely among few nodes and keys.
        drawn = [self.system(random) for _ in range(random.choice((2, 12, 12)))]
        system = min(drawn, key=lambda system: (len(system.names), len(_audit_of(system))))
        length = random.choice(LENGTHS)
        phases = _phases(random, system, length // DECISIONS_PER_OPERATION)
        seed = random.randrange(2**31)
        retried = (call.replies for _, call in _audit_of(system) if isinstance(call, RetriedCall))
        replies = next(retried, (Message.__name__,))

        def direct(player: ScriptPlayer) -> None:
            Walker(system, phases, Random(f"{seed}/walk"), player).play(length)

        return Trial(
            system.nodes if isinstance(system.nodes, int) else None,
            seed,
            seconds=0.0,
            latency=LATENCY,
            settings=system.settings,
            script=Script(replies, system.unit, director=direct),
        )


def _audit_of(system: System) -> list[tuple[str, Call]]:
    return [(client, call) for client, calls in system.audit.items() for call in calls]


def _phases(random: Random, system: System, operations: int) -> list[Phase]:
    """Draw phases that each use only some operations and servers.

    In an even mixture, the next write would usually overwrite any damage before the reads could reveal it.
    """
    clients = [f"c{number}" for number in range(1, random.choice((2, 3, 5)) + 1)][: system.max_clients]
    earlier: dict[str, list[Call]] = {client: [] for client in clients}
    phases: list[Phase] = []
    numbers = iter(range(1, operations + 1))
    while phase_numbers := list(islice(numbers, random.randint(*PHASE_OPERATIONS))):
        kinds = random.choices(system.operations, k=random.choice((1, 1, 3)))
        servers = random.choices(system.servers or system.names, k=random.choice((1, 1, 5)))
        phase: Phase = defaultdict(list)
        for number in phase_numbers:
            client = random.choice(clients)
            turn = Turn(client, random.choice(servers), number, tuple(earlier[client]))
            calls = calls_of(random.choice(kinds), turn, system, 0.0)
            phase[client] += calls
            earlier[client] += calls
        phases.append(phase)
    return phases


class Chances:
    """The probabilities of the scheduler's decisions. They vary by phase, because no single set suits every bug."""

    def __init__(self, random: Random) -> None:
        self.change_point = random.choice((0.02, 0.05, 0.15))  # Half of the channels get a new priority.
        self.slow = random.choice((0.15, 0.3, 0.45))  # A channel gets a low priority.
        self.loss = random.choice((0, 0.3, 0.8))  # A message of low priority is lost at a change point.
        self.early_timeout = random.choice((0.005, 0.03))  # A timeout comes before a message of high priority.
        self.timeout = random.choice((0.05, 0.3, 1))  # A timeout comes before a message of low priority.
        self.punctual = random.choice((0.5, 0.8, 0.95))  # The next timer to fire is the one that is due first.
        self.old_copy = random.choice((0, 0.03, 0.15))  # A node receives a copy of an old message.
        self.restart = random.choice((0, 0, 0.005, 0.02))  # A node crashes between two handlers.
        self.crash_in_handler = random.choice((0, 0, 0.02, 0.15))  # A node crashes between two effects of a handler.
        self.request = random.choice((0.02, 0.1))  # An idle client acts although the system is busy.


class Walker:
    """The scheduler of one walk. It acts only by giving steps to the player."""

    def __init__(self, system: System, phases: Sequence[Phase], random: Random, player: ScriptPlayer) -> None:
        self._system = system
        self._random = random
        self._player = player
        self._do = player.perform
        self._chances = Chances(random)
        self._channel_of = random.choice(CHANNELS)
        self._delivers_in_order = random.choice((False, True))
        self._is_slow: dict[Hashable, bool] = {}
        self._waiting = player.undelivered.waiting
        self._phases = deque(phases)
        self._remaining = defaultdict[str, deque[Call]](deque)
        self._latest_call: dict[str, Call] = {}
        self._crashable = _nodes_with(system, FaultKindName.CRASH)
        self._crashed: list[str] = []
        self._disconnected: set[str] = set()

    def play(self, length: int) -> None:
        """Let the system start, make `length` decisions, and then audit it without faults."""
        self._do(steps.Wait(self._system.warm_up))
        if _nodes_with(self._system, FaultKindName.PAUSE):
            self._do(steps.Timers(()))
        self._do(steps.BeginWalk())
        self._player.on_site = self._crashes_at
        for _ in range(length):
            self._decide()
            while self._crashed:
                self._restart(self._crashed.pop())
        self._player.on_site = lambda node, site: False
        self._do(steps.EndWalk())
        if self._random.choice((False, True)):
            for message in list(self._waiting):
                self._do(self._player.undelivered.step_for(message))
        self._do(steps.Timers(tuple(self._system.names)))
        self._do(steps.Wait(self._system.settling_time))
        self._audit()

    def _decide(self) -> None:
        if self._phases and not any(self._remaining.values()):
            self._begin_phase()
        chances = self._chances
        choice = self._random.choice
        if self._happens(chances.change_point):
            self._change_priorities()
        del self._waiting[:-MAX_WAITING]
        urgent = [message for message in self._waiting if not self._has_low_priority(message)]
        clients = [client for client in self._remaining if self._remaining[client] or self._must_retry(client)]
        idle = list(filter(self._is_idle, clients))
        is_quiet = not urgent and all(map(self._is_idle, self._remaining))
        if self._crashable and self._happens(chances.restart):
            self._restart(choice(self._crashable))
        elif self._happens(chances.old_copy):
            self._deliver_old_copy()
        elif idle and self._happens(QUIET_REQUEST_CHANCE if is_quiet else chances.request):
            self._act(choice(idle))
        elif urgent and not self._happens(chances.early_timeout):
            self._do(self._player.undelivered.step_for(urgent[0] if self._delivers_in_order else choice(urgent)))
        elif self._waiting and not urgent and not self._happens(chances.timeout):
            self._is_slow[self._channel_of(choice(self._waiting))] = False
        elif clients and self._happens(IMPATIENCE_CHANCE):
            self._act(choice(clients))
        elif timers := self._player.next_timers():
            first = min(timers, key=timers.__getitem__)
            self._do(steps.Fire(first if self._happens(chances.punctual) else choice(list(timers))))
        else:
            self._is_slow.clear()  # Only messages of low priority are left.

    def _begin_phase(self) -> None:
        self._chances = Chances(self._random)
        for client, calls in self._phases.popleft().items():
            self._remaining[client].extend(calls)

    def _happens(self, probability: float) -> bool:
        return self._random.random() < probability

    # Messages and crashes

    def _has_low_priority(self, message: Envelope) -> bool:
        channel = self._channel_of(message)
        if channel not in self._is_slow:
            self._is_slow[channel] = self._happens(self._chances.slow)
        return self._is_slow[channel]

    def _change_priorities(self) -> None:
        for message in list(self._waiting):
            if self._has_low_priority(message) and self._happens(self._chances.loss):
                self._waiting.remove(message)  # No step will deliver it.
        self._is_slow = {channel: is_slow for channel, is_slow in self._is_slow.items() if self._happens(0.5)}

    def _deliver_old_copy(self) -> None:
        by_sender = self._player.old_messages(self._random.choice(self._system.names))
        if groups := [messages for by_type in by_sender.values() for messages in by_type.values()]:
            messages = self._random.choice(groups)
            indexes = range(len(messages))
            index = self._random.choice(indexes[-RECENT_MESSAGES:] if self._happens(0.5) else indexes)
            old = messages[index]
            self._do(steps.Redeliver(old.src, old.dst, old.type, index))

    def _restart(self, node: str) -> None:
        self._do(steps.Restart(node))
        # A crash closes the connections of the node's clients, so they need not wait for a timeout.
        for client, request in self._player.latest.items():
            if request.attempts[-1].operation.node == node:
                self._disconnected.add(client)

    def _crashes_at(self, node: str, site: CrashSite) -> bool:
        weight = BETWEEN_WRITES_WEIGHT if site.follows_write and site.precedes_write else 1
        if node in self._crashable and site.before and self._happens(weight * self._chances.crash_in_handler):
            self._crashed.append(node)
        return node in self._crashed

    # Clients

    def _is_idle(self, client: str) -> bool:
        request = self._player.latest.get(client)
        if request is None or request.answered_at is not None:
            return True
        return request.attempts[-1].done or client in self._disconnected

    def _must_retry(self, client: str) -> bool:
        is_retried = isinstance(self._latest_call.get(client), RetriedCall)
        return is_retried and self._player.latest[client].answered_at is None

    def _act(self, client: str) -> None:
        """Let a client retry its request at the next node, or else send its next request."""
        self._disconnected.discard(client)
        if not self._must_retry(client):
            self._send(client, self._remaining[client].popleft())
            return
        request = self._player.latest[client]
        nodes = self._system.names
        previous = nodes.index(request.attempts[-1].operation.node)
        self._do(steps.Send(nodes[(previous + 1) % len(nodes)], client, request.number, request.message))

    def _send(self, client: str, call: Call) -> None:
        self._latest_call[client] = call
        number = len(self._player.requests) + 1
        if isinstance(call, RetriedCall):
            self._do(steps.Send(self._player.leader or call.node, client, number, call.request))
        else:
            self._do(steps.SendInstead(call.node, client, number, call.request))

    def _audit(self) -> None:
        for client, call in _audit_of(self._system):
            self._send(client, call)
            if isinstance(call, RetriedCall):
                self._do(steps.Insist(call.deadline, tuple(self._system.names), (client,)))
            else:
                self._do(steps.AwaitReplies(call.timeout or self._system.unit))


def _nodes_with(system: System, kind: FaultKindName) -> Sequence[str]:
    """Return the nodes for which the system permits a kind of fault."""
    faults = [fault for fault in system.faults if fault.kind == kind]
    return [node for node in system.names if any(node in (fault.targets or system.names) for fault in faults)]
