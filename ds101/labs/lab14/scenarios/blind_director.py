"""What the lab's two directors share.

The library's adversary finds the leader and sends its requests there. These directors instead send each request to all
members of a group, so they work just as well if leaders take turns, if followers forward, or if there is no leader.
They never look at a node's attributes or at the fields of its messages. Their chances are not critical.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from random import Random

from ds101.simulation.envelope import Envelope
from ds101.trials import Service
from ds101.trials.adversary.clients import Clients
from ds101.trials.adversary.director import MAX_STALLS
from ds101.trials.adversary.knowledge import Knowledge
from ds101.trials.script import AwaitReplies, Connect, InsistInGroups, Lose, Restart, Timers, Wait
from ds101.trials.script_player import Request, ScriptPlayer

MAX_ROUNDS = 3  # Outside an audit, a client gives up after asking all members this many times.


class StalledError(Exception):
    """An audit has found the store unavailable, which ends the trial."""


class BlindDirector(ABC):
    """The adversary in one trial. It acts only by giving steps to the player.

    Attributes:
        observed: What this trial has shown about the nodes.
    """

    def __init__(self, service: Service, known: Knowledge, random: Random, player: ScriptPlayer) -> None:
        self.observed = Knowledge(trials=1)
        self._service = service
        self._known = known
        self._random = random
        self._player = player
        self._do = player.perform
        self._nodes = tuple(service.names)
        self._unit = service.unit
        self._round_trip = 2 * service.latency[1]
        self._clients = Clients(service, random, player)
        self._sent: list[Envelope] = []  # A tactic clears this list to see what the nodes send next.
        self._latest_send = 0  # The number of the event in which a node last sent a message.
        self._is_insisting = False  # No fault may begin meanwhile.
        player.on_send = self._observe_send

    def play(self) -> None:
        """Direct the whole trial."""
        self._do(Wait(self._unit))  # This is time for a first election.
        with suppress(StalledError):
            self._attack()

    @abstractmethod
    def _attack(self) -> None:
        """Perform the trial's tactics."""

    def _ask(self, request: Request, nodes: Iterable[str]) -> None:
        for node in nodes:
            self._clients.retry(node, request)

    def _read(self, nodes: Sequence[str], key: str) -> Request:
        request = self._clients.read(nodes[0], key)
        self._ask(request, nodes[1:])
        return request

    def _write(self, nodes: Sequence[str], key: str) -> Request:
        request = self._clients.write(nodes[0], key)
        self._ask(request, nodes[1:])
        return request

    def _read_or_write(self, nodes: Sequence[str], key: str) -> Request:
        if self._chance(0.5):
            return self._read(nodes, key)
        return self._write(nodes, key)

    def _complete(self, request: Request, nodes: Sequence[str]) -> None:
        """Give a request that was just sent a few chances to get its reply, without ending any fault."""
        self._do(AwaitReplies(self._unit / 3))
        for _ in range(MAX_ROUNDS):
            if request.answered_at is None:  # The group may be electing a leader.
                self._do(Wait(self._unit / 3))
                self._ask(request, nodes)
                self._do(AwaitReplies(self._unit / 3))

    def _audit(self, nodes: tuple[str, ...], keys: Sequence[str]) -> None:
        """Read some keys, and perhaps write one, while only these nodes are connected."""
        self._do(Connect(nodes))
        if self._chance(0.3):  # Now the replies can come only from storage.
            self._restart(nodes)
        reads = [self._read(nodes, key) for key in keys]
        self._do(AwaitReplies(self._unit / 3))
        self._insist(reads, nodes)
        if self._chance(0.5):  # This comes last, because a write could repair what the reads would have shown.
            write = self._write(nodes, keys[0])
            self._do(AwaitReplies(self._unit / 3))
            self._insist([write], nodes)

    def _insist(self, requests: Iterable[Request], nodes: tuple[str, ...]) -> None:
        """Retry requests at these nodes until they have replies, or raise `StalledError` at the deadline."""
        if self._known.stalls >= MAX_STALLS:
            return
        clients = tuple(request.client for request in requests)
        self._is_insisting = True
        self._do(InsistInGroups(self._service.deadline, nodes, clients))
        self._is_insisting = False
        if self._player.is_stalled:
            self.observed.stalls += 1
            raise StalledError

    def _restart(self, nodes: Iterable[str]) -> None:
        for node in nodes:
            self._do(Restart(node))

    def _restart_crashed_nodes(self) -> None:
        self._restart([node for node in self._nodes if self._player.world.condition(node) == "crashed"])

    def _heal(self) -> None:
        self._do(Connect(self._nodes))
        self._do(Timers(self._nodes))
        self._do(Lose(()))
        self._restart_crashed_nodes()

    def _busiest(self, nodes: Sequence[str]) -> str:
        """Return the node that has sent the others the most messages lately, which is their leader if they have one."""
        counts = Counter(sent.src for sent in self._sent if sent.dst in nodes)
        return max(nodes, key=lambda node: counts[node])

    def _observe_send(self, envelope: Envelope, _trigger: str) -> None:
        self._sent.append(envelope)
        self._latest_send = envelope.number
        self.observed.messages[envelope.type] += 1

    def _chance(self, probability: float) -> bool:
        return self._random.random() < probability

    def _up_to(self, seconds: float) -> float:
        return round(self._random.uniform(0, seconds), 6)
