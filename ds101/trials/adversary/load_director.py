"""The tactics of a trial in which many clients keep retrying at once.

A store may postpone its work whenever another request arrives, for example by restarting a timer or by committing only
its whole log. That shows only if every node gets requests more often than once per round trip, without any pause.

A slow store is not at a disadvantage. Each client has a single request and stops at its reply, a late reply counts too,
and the deadline begins again whenever a client has been served.
"""

from dataclasses import dataclass
from random import Random

from ds101.trials.adversary.base_director import MAX_STALLS, BaseDirector, Group
from ds101.trials.adversary.service import Service
from ds101.trials.scripts.script import AwaitReplies, Connect, Insist, RetryTogether, Wait
from ds101.trials.scripts.script_player import Request
from ds101.units import Seconds

TIMEOUT = 3.25  # In round trips. A client waits this long for each node, which is enough for most requests.
ARRIVAL_INTERVALS = (0.55, 0.8)  # In round trips. This is the range of times between two requests at one node.
READ_CHANCES = (0.0, 0.0, 0.5, 1.0)  # Reads and writes may wait for different things.
JITTER = 0.1  # With more, a lucky round trip would fit between two requests.


@dataclass(frozen=True, kw_only=True)
class _SteadyService(Service):
    max_latency: Seconds

    @property
    def latency(self) -> tuple[Seconds, Seconds]:
        return round((1 - JITTER) * self.max_latency, 6), self.max_latency


def on_steady_network(service: Service, max_latency: Seconds) -> Service:
    """Return the same store on a network in which every message takes almost the longest time."""
    return _SteadyService(**vars(service), max_latency=max_latency)


def draw_load(random: Random, nodes: int, round_trip: Seconds) -> tuple[RetryTogether, list[bool]]:
    """Draw enough clients to keep this many nodes busy. Return their step, and whether each one reads or writes."""
    clients = round(nodes * TIMEOUT / random.uniform(*ARRIVAL_INTERVALS))
    read_chance = random.choice(READ_CHANCES)
    return RetryTogether(round(TIMEOUT * round_trip, 6)), [random.random() < read_chance for _ in range(clients)]


class LoadDirector(BaseDirector):
    """The director that lets many clients retry at a majority, which often has to recover from a fault first."""

    def play(self) -> None:
        """Direct the whole trial."""
        if self._known.stalls >= MAX_STALLS:
            return
        self._write_first_values()
        if not self._player.is_stalled:
            self._load(self._fail())
        self.observed.stalls += self._player.is_stalled

    def _write_first_values(self) -> None:
        """Write a few values, which a minority usually misses, so that it has to catch up under load."""
        group = self._nodes if self._chance(0.2) else self._bare_majority(self._nodes)
        self._do(Connect(group))
        self._do(Wait(self._unit))  # This is time for a first election.
        for _ in range(self._random.randint(2, 8)):
            if not self._player.is_stalled:
                write = self._clients.write(self._player.leader or group[0])
                self._do(AwaitReplies(self._unit / 3))
                self._insist([write], group)

    def _fail(self) -> Group:
        """Inject the next failure, if any, and return the majority that remains. No request prepares it for that."""
        leader = self._player.leader
        if self._chance(0.25):
            self._do(Connect(self._nodes))
            self._do(Wait(self._unit))
        if self._chance(0.3):
            self._restart(self._random.choice(((leader,), self._nodes)))
        if self._chance(0.4):
            return self._bare_majority(tuple(node for node in self._nodes if node != leader))
        # A store that stalls may send so much that only a small majority reaches the deadline, so those come first.
        return self._nodes if self._known.trials >= 2 and self._chance(0.5) else self._bare_majority(self._nodes)

    def _load(self, group: Group) -> None:
        step, are_reads = draw_load(self._random, len(group), self._round_trip)
        keys = self._clients.acknowledged_keys()
        self._do(Connect(group))
        requests = []
        for is_read in are_reads:
            node = self._random.choice(group)
            request = self._clients.read(node, self._random.choice(keys)) if is_read else self._clients.write(node)
            requests.append(request)
        self._do(step)
        self._insist(requests, group)

    def _insist(self, requests: list[Request], group: Group) -> None:
        self._do(Insist(self._service.deadline, group, tuple(request.client for request in requests)))

    def _bare_majority(self, candidates: Group) -> Group:
        return tuple(sorted(self._random.sample(candidates, len(self._nodes) // 2 + 1)))
