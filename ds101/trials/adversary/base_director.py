"""The base class of the directors, each of which chooses the faults and requests of one trial while it runs."""

from abc import ABC, abstractmethod
from collections.abc import Iterable
from random import Random

from ds101.simulation.envelope import Envelope
from ds101.trials.adversary.clients import Clients
from ds101.trials.adversary.knowledge import Knowledge
from ds101.trials.adversary.service import Service
from ds101.trials.scripts.script import Restart
from ds101.trials.scripts.script_player import ScriptPlayer

MAX_STALLS = 3  # Waiting for the deadline is slow, so later trials test only the safety of a store that keeps stalling.

Group = tuple[str, ...]


class BaseDirector(ABC):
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
        self._clients = Clients(service, random, player)
        self._nodes = tuple(service.names)
        self._unit = service.unit
        _, max_latency = service.latency
        self._round_trip = 2 * max_latency
        self._sent: list[Envelope] = []  # A tactic clears this list to see what the nodes send next.
        player.on_send = self._observe_send

    @abstractmethod
    def play(self) -> None:
        """Direct the whole trial."""

    def _observe_send(self, envelope: Envelope, trigger: str) -> None:
        self._sent.append(envelope)
        self.observed.messages[envelope.type] += 1

    def _restart(self, nodes: Iterable[str]) -> None:
        for node in nodes:
            self._do(Restart(node))

    def _chance(self, probability: float) -> bool:
        return self._random.random() < probability
