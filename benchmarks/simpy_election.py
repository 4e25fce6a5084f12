"""A SimPy version of the election in `tests/support/election.py`, with the same timers, messages and links."""

from collections.abc import Generator
from dataclasses import dataclass, field
from random import Random
from typing import Any

import simpy

Message = tuple[str, int, int, bool]  # kind, sender, term, granted
ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, LATENCY = (0.150, 0.300), 0.050, (0.0005, 0.0015)  # seconds


@dataclass
class Links:
    """A network that delivers messages after a random latency and records each send and delivery."""

    env: simpy.Environment
    random: Random
    inboxes: list[simpy.Store]
    trace: list[tuple[float, str, int, Message]] = field(default_factory=list)

    def send(self, to: int, message: Message) -> None:
        self.trace.append((self.env.now, "send", to, message))
        delay = self.env.timeout(self.random.uniform(*LATENCY), (to, message))
        assert delay.callbacks is not None
        delay.callbacks.append(self._deliver)

    def _deliver(self, event: simpy.Event) -> None:
        to, message = event.value
        self.trace.append((self.env.now, "deliver", to, message))
        self.inboxes[to].put(message)


def node(number: int, links: Links) -> Generator[simpy.Event, Any]:
    """Run one node, which waits for a message or its timer, whichever comes first."""
    env, random, inbox, n = links.env, links.random, links.inboxes[number], len(links.inboxes)
    term, voted_for, role, votes = 0, -1, "follower", set[int]()
    timer, waiting = env.timeout(random.uniform(*ELECTION_TIMEOUT)), inbox.get()

    def broadcast(kind: str) -> None:
        for other in range(n):
            if other != number:
                links.send(other, (kind, number, term, False))

    while True:
        yield waiting | timer
        if not waiting.triggered:
            if role == "leader":
                broadcast("Heartbeat")
                timer = env.timeout(HEARTBEAT_INTERVAL)
            else:
                term, voted_for, role, votes = term + 1, number, "candidate", {number}
                broadcast("RequestVote")
                timer = env.timeout(random.uniform(*ELECTION_TIMEOUT))
            continue
        kind, sender, their_term, granted = waiting.value
        waiting = inbox.get()
        if their_term > term:
            term, voted_for, role = their_term, -1, "follower"
            timer = env.timeout(random.uniform(*ELECTION_TIMEOUT))
        if kind == "RequestVote":
            granted = their_term == term and voted_for in (-1, sender)
            if granted:
                voted_for, timer = sender, env.timeout(random.uniform(*ELECTION_TIMEOUT))
            links.send(sender, ("Vote", number, term, granted))
        elif kind == "Vote" and role == "candidate" and their_term == term and granted:
            votes.add(sender)
            if 2 * len(votes) > n:
                role = "leader"
                broadcast("Heartbeat")
                timer = env.timeout(HEARTBEAT_INTERVAL)
        elif kind == "Heartbeat" and their_term == term:
            role, timer = "follower", env.timeout(random.uniform(*ELECTION_TIMEOUT))


def run(n: int, seed: int, seconds: float) -> list[tuple[float, str, int, Message]]:
    """Simulate `n` nodes for the given number of virtual seconds, and return the trace."""
    env = simpy.Environment()
    links = Links(env, Random(seed), [simpy.Store(env) for _ in range(n)])
    for number in range(n):
        env.process(node(number, links))
    env.run(until=seconds)
    return links.trace
