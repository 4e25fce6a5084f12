"""The requests that a server must answer immediately, derived from what it knew when they arrived.

A server must answer for a shard once it has executed a request for it while knowing that it is the owner. The
obligation ends when the controller reassigns the shard. A server that has not yet seen the configuration that made it
the owner is free to serve the shard, to hold it back, or to send it on.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

from ds101.labs.lab08.analysis.audit import shard_of
from ds101.labs.lab08.given import CONTROLLER, FIRST
from ds101.trace import Event
from ds101.trials import Run
from ds101.units import Seconds

GRACE = 2  # The number of retry intervals that a server gets for a reply, and to apply a configuration after a restart.


class Demand(NamedTuple):
    """An occasion on which a server had to serve a shard, and the type of the message that it sent, if any."""

    node: str
    at: Seconds
    shard: int
    response: str


@dataclass
class _Server:
    known: int = 0  # The highest configuration number that it has received since it last started.
    ready_at: Seconds = 0.0
    serving: set[int] = field(default_factory=set)
    ever_assigned: set[int] = field(default_factory=set)
    # In a design that pulls shards, a delayed message from a former owner may take a shard away at any time.
    contested: set[int] = field(default_factory=set)


def demands(run: Run) -> Iterator[Demand]:
    """Yield each request that a server had to answer, and each handover of a shard that it had to keep."""
    model, may_pull = _Model(run), not _pushes_shards(run)
    for event in run.trace:
        yield from model.overdue(event.at)
        if event.type == "Configuration" and event.kind in ("send", "deliver"):
            model.configure(event)
        elif event.kind == "send" and "." in event.dst:
            yield from model.reply(event)
        elif event.type == "Update" and event.kind in ("send", "deliver") and "." in event.src:
            model.request(event)
        elif event.type == "InstallShard" and event.kind == "send" and "shard" in event.body:
            yield from model.hand_over(event)
        elif event.kind in ("crash", "pause"):
            model.stop(event)
        elif may_pull and event.kind == "deliver" and event.type not in ("InstallShard", "ShardInstalled"):
            model.servers[event.dst].contested |= model.servers[event.src].ever_assigned


def _pushes_shards(run: Run) -> bool:
    """Return whether a server began a handover on its own initiative, instead of waiting for the new owner to ask.

    Other messages between such servers cannot take a shard away, so they do not excuse a server from answering.
    """
    unprompted: set[str | None] = set()  # The events that started a handler without a request from another server.
    crashed, handovers = set[str](), set[tuple[int, int]]()
    for event in run.trace:
        if event.kind == "crash":  # After a restart, a timer may continue a handover that was requested earlier.
            crashed.add(event.node)
        elif event.kind == "fire" or (event.kind == "deliver" and event.src == CONTROLLER):
            unprompted.add(event.id)
        elif event.kind == "send" and event.type == "InstallShard" and "shard" in event.body:
            handover = event.body["shard"], event.body["version"]
            if handover not in handovers and event.cause in unprompted and event.src not in crashed:
                return True
            handovers.add(handover)
    return False


class _Model:
    def __init__(self, run: Run) -> None:
        self._run, self._grace = run, GRACE * run.settings["RETRY_INTERVAL"]
        self.servers = defaultdict[str, _Server](_Server)
        self._number = 0
        self._owners = [(FIRST, 0)] * run.settings["SHARDS"]  # Each owner, and the configuration that assigned it.
        self._handovers: set[tuple[int, int]] = set()  # Each shard and version that has been sent.
        self._latest: dict[str, int] = {}  # Each client's highest request number.
        self._seen: set[tuple[str, int, str]] = set()  # Requests, with a server they reached or with "answered".
        self._pending: dict[str, tuple[Event, int, bool, bool]] = {}  # By the client's address.

    def _knows_it_owns(self, node: str, shard: int) -> bool:
        (owner, since), server = self._owners[shard], self.servers[node]
        return owner == node and server.known >= since and shard not in server.contested

    def _must_answer(self, arrival: Event, shard: int) -> bool:
        server = self.servers[arrival.dst]
        is_current = arrival.body["number"] >= self._latest.get(arrival.body["client"], 0)
        is_serving = shard in server.serving and arrival.at >= server.ready_at
        return is_current and is_serving and self._knows_it_owns(arrival.dst, shard)

    def configure(self, event: Event) -> None:
        number, owners = event.body["number"], event.body["owners"]
        if event.kind == "send" and event.src == CONTROLLER and number > self._number:
            self._number = number
            for shard, owner in enumerate(owners):
                if owner != self._owners[shard][0]:
                    self.servers[self._owners[shard][0]].serving.discard(shard)
                    self._owners[shard] = (owner, number)
        elif event.kind == "deliver" and "." not in event.dst:
            server = self.servers[event.dst]
            server.ready_at = min(server.ready_at, event.at + self._grace)
            server.known = max(server.known, number)
            server.serving = {shard for shard in server.serving if self._knows_it_owns(event.dst, shard)}
            server.ever_assigned |= {shard for shard, owner in enumerate(owners) if owner == event.dst}

    def hand_over(self, event: Event) -> Iterator[Demand]:
        shard, version = event.body["shard"], event.body["version"]
        is_new = (shard, version) not in self._handovers and event.dst != event.src
        self._handovers.add((shard, version))
        if is_new and shard in self.servers[event.src].serving and self._knows_it_owns(event.src, shard):
            yield Demand(event.src, event.at, shard, event.type)

    def stop(self, event: Event) -> None:
        self._pending = {address: entry for address, entry in self._pending.items() if entry[0].dst != event.node}
        if event.kind == "crash":  # A server does not have to store the configuration.
            self.servers[event.node].known, self.servers[event.node].ready_at = -1, inf

    def request(self, event: Event) -> None:
        client, number = event.body["client"], event.body["number"]
        self._latest[client] = max(number, self._latest.get(client, 0))
        if event.kind == "deliver" and event.src not in self._pending:
            shard = shard_of(self._run, min(event.body["amounts"]))
            # A server can answer a retry from an old deduplication table, so only a new request shows that it serves.
            is_new = self._seen.isdisjoint([(client, number, event.dst), (client, number, "answered")])
            self._seen.add((client, number, event.dst))
            is_proof = is_new and self._knows_it_owns(event.dst, shard)
            self._pending[event.src] = (event, shard, self._must_answer(event, shard), is_proof)

    def reply(self, event: Event) -> Iterator[Demand]:
        if event.dst in self._pending:
            arrival, shard, is_demand, is_proof = self._pending.pop(event.dst)
            if is_demand and self._must_answer(arrival, shard):
                yield Demand(arrival.dst, arrival.at, shard, event.type)
            if event.type in ("Balances", "Refused"):
                self._seen.add((arrival.body["client"], arrival.body["number"], "answered"))
                if is_proof and event.src == arrival.dst and self._knows_it_owns(event.src, shard):
                    self.servers[event.src].serving.add(shard)

    def overdue(self, now: Seconds) -> Iterator[Demand]:
        while self._pending and now > next(iter(self._pending.values()))[0].at + self._grace:
            arrival, shard, is_demand, _ = self._pending.pop(next(iter(self._pending)))
            if is_demand and self._must_answer(arrival, shard):
                yield Demand(arrival.dst, arrival.at, shard, "")
