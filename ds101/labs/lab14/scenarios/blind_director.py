"""The base class of the lab's directors.

The library's adversary finds the leader and sends its requests there. These directors instead send each request to
all members of a group, so they work just as well if leaders take turns, if followers forward, or if there is no
leader. They never look at a node's attributes, and in its messages they recognize only the clients' values. A tactic
that gets more trials takes them from the others, so run `python -m benchmarks.detection lab14` after changing a
probability.
"""

from abc import abstractmethod
from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import islice
from random import Random

from ds101.labs.lab14.given import CompareAndSet, Get, Move, Put
from ds101.labs.stages.analysis.state_size import Measure
from ds101.simulation.envelope import Envelope
from ds101.trials import Service
from ds101.trials.adversary.base_director import MAX_STALLS, BaseDirector
from ds101.trials.adversary.knowledge import Knowledge
from ds101.trials.scripts.script import (
    AwaitReplies,
    Connect,
    InsistInGroups,
    Lose,
    Redeliver,
    Send,
    Timers,
    Wait,
)
from ds101.trials.scripts.script_player import Request, ScriptPlayer

RECENT_MESSAGES_PER_NODE = 5
MAX_ROUNDS = 3  # Outside an audit, a client gives up after asking all members this many times.


class StalledError(Exception):
    """An audit has found the store unavailable, which ends the trial."""


class BlindDirector(BaseDirector):
    """A director that sends each request to all members of a group, without knowing which one is the leader."""

    def __init__(self, service: Service, known: Knowledge, random: Random, player: ScriptPlayer) -> None:
        super().__init__(service, known, random, player)
        self._latest_send = 0  # The number of the event in which a node last sent a message.
        self._guests: list[str] = []
        self._is_insisting = False  # No fault may begin meanwhile.

    def play(self) -> None:
        """Direct the whole trial."""
        self._do(Wait(self._unit))  # This is time for a first election.
        with suppress(StalledError):
            self._attack()

    @abstractmethod
    def _attack(self) -> None:
        """Perform the trial's tactics."""

    def _new_guest(self) -> str:
        """Return a client that no other tactic uses, so that the store must keep the result of its last write."""
        self._guests.append(f"guest{len(self._guests) + 1}")
        return self._guests[-1]

    def _send(self, message: Get | Move | Put | CompareAndSet, nodes: Iterable[str]) -> Request:
        for node in nodes:
            self._do(Send(node, message.client, message.number, message))
        return self._player.latest[message.client]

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
        """Retry a request that was just sent a few times until it has a reply, without ending any fault."""
        self._do(AwaitReplies(self._unit / 3))
        for _ in range(MAX_ROUNDS):
            if request.answered_at is None:  # The group may be electing a leader.
                self._do(Wait(self._unit / 3))
                self._ask(request, nodes)
                self._do(AwaitReplies(self._unit / 3))

    def _complete_after_election(self, request: Request, nodes: Sequence[str]) -> None:
        """Retry a request for twice as long as usual, because an election can outlast one series of retries."""
        for _ in range(2):
            self._complete(request, nodes)

    def _audit(self, nodes: tuple[str, ...], keys: Sequence[str], write_chance: float = 0.5) -> None:
        """Read some keys, and perhaps write one, while only these nodes are connected."""
        self._do(Connect(nodes))
        if self._chance(0.3):  # Now the replies can come only from storage.
            self._restart(nodes)
        reads = [self._read(nodes, key) for key in keys]
        self._do(AwaitReplies(self._unit / 3))
        self._insist(reads, nodes)
        if self._chance(write_chance):  # This comes last, because a write could repair what the reads would show.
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

    def _measure(self) -> None:
        """Ask every node for the size of its state."""
        for node in self._nodes:
            self._do(Send(node, self._new_guest(), 1, Measure()))
        self._do(AwaitReplies(self._unit))

    def _restart_crashed_nodes(self) -> None:
        self._restart([node for node in self._nodes if self._player.world.condition(node) == "crashed"])

    def _heal(self) -> None:
        self._do(Connect(self._nodes))
        self._do(Timers(self._nodes))
        self._do(Lose(()))
        self._restart_crashed_nodes()

    def _release(self, text: str, sender: str, receiver: str) -> None:
        """Deliver the latest message of each type on a link that contains a text, even if it was lost."""
        for type_name, messages in self._player.old_messages(receiver).get(sender, {}).items():
            matches = [index for index, message in enumerate(messages) if text.encode() in message.body]
            if matches:
                self._do(Redeliver(sender, receiver, type_name, matches[-1]))
        self._do(Wait(0.0))

    def _replay_since(self, event: int, sender: str, receiver: str, limit: int) -> None:
        """Deliver the first `limit` messages of each type again that were sent on a link after a certain event."""
        for type_name, messages in self._player.old_messages(receiver).get(sender, {}).items():
            later = [index for index, message in enumerate(messages) if message.number > event]
            for index in later[:limit]:
                self._do(Redeliver(sender, receiver, type_name, index))

    def _await_text(self, text: str, nodes: Sequence[str]) -> list[str]:
        """Wait briefly until some of these nodes have been sent a message that contains a text, and return them."""
        give_up_at = self._player.world.now + self._unit
        receivers: set[str] = set()
        while receivers.isdisjoint(nodes) and self._player.world.now < give_up_at:
            self._do(Wait(2 * self._round_trip))
            receivers = {sent.dst for sent in self._sent if text.encode() in sent.body}
        return [node for node in nodes if node in receivers]

    def _busiest(self, nodes: Sequence[str]) -> str:
        """Return the node that took part in most of their latest messages, which is their leader if they have one."""
        among = (sent for sent in reversed(self._sent) if sent.src in nodes and sent.dst in nodes)
        counts = Counter[str]()
        for sent in islice(among, RECENT_MESSAGES_PER_NODE * len(nodes)):
            counts[sent.src] += 2  # Of two nodes, the one that sends more is the likelier leader.
            counts[sent.dst] += 1
        return max(nodes, key=lambda node: counts[node])

    def _observe_send(self, envelope: Envelope, trigger: str) -> None:
        super()._observe_send(envelope, trigger)
        self._latest_send = envelope.number

    def _up_to(self, seconds: float) -> float:
        return round(self._random.uniform(0, seconds), 6)
