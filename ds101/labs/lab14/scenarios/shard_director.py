"""The adversary for a sharded store.

The bugs of a handover between two groups need a fault or a request during the few milliseconds of a move. A trial is
therefore a series of moves of a few shards, often there and back. Each move races with requests, is disrupted at a
random point, and is followed by old requests and old messages. An *audit* then reads a shard through the only groups
that it may depend on.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from random import Random

from ds101.labs.lab14.given import SHARDS, Move, group_of, groups_among, initial_owner, shard_of
from ds101.labs.lab14.scenarios.blind_director import BlindDirector
from ds101.labs.lab14.scenarios.model import administrator_of, keys_of
from ds101.labs.lab14.scenarios.ownership import MoveStatus, responsible_groups
from ds101.simulation.crash_probe import CrashSite
from ds101.simulation.envelope import Envelope
from ds101.trials import Service
from ds101.trials.adversary.crashes import Crashes
from ds101.trials.adversary.knowledge import Knowledge
from ds101.trials.adversary.replays import replays_of_every_type
from ds101.trials.script import AwaitReplies, Connect, Lose, Send, Wait
from ds101.trials.script_player import Request, ScriptPlayer

ROUND_TRIPS_PER_MOVE = 4  # Each group commits once, and they exchange two messages.
MAX_REPLAYS_PER_NODE = 4
REPEATED_REQUESTS = 3


class ShardDirector(BlindDirector):
    """The adversary in one trial of several groups."""

    def __init__(self, service: Service, known: Knowledge, random: Random, player: ScriptPlayer) -> None:
        super().__init__(service, known, random, player)
        self._groups = groups_among(self._nodes)
        self._crashes = Crashes(service.names, random.choice((0, 0, 2, 3)), random, known, self.observed)
        self._may_crash = False
        shards = random.sample(range(SHARDS), random.choice((1, 2, 2, 3)))
        self._keys = {shard: keys_of(shard)[: random.choice((1, 1, 2))] for shard in shards}
        self._moves: dict[int, list[Request]] = {shard: [] for shard in shards}
        self._types_between_groups: dict[str, None] = {}
        player.on_site = self._crashes_at

    def _attack(self) -> None:
        shards = list(self._moves)
        for _ in range(self._random.choice((1, 2, 3, 3, 4))):
            # The first shard moves most often, because many bugs need a shard that returns to a group.
            self._attack_move(self._random.choice((shards[0], shards[0], shards[0], *shards)))
        for shard in shards:
            self._audit_shard(shard)

    # One move

    def _attack_move(self, shard: int) -> None:
        if not self._finish_move(shard):
            return
        source = self._owner(shard)
        target = self._next_owner(shard)
        self._sent.clear()
        self._write_at_owner(shard)
        self._write_at_owner(self._random.choice(list(self._moves)))  # A client's requests may go to several groups.
        # A group that has given this shard away before has old messages that look like those of this move.
        is_repeated = len(self._moves[shard]) >= 2
        if self._chance(0.6 if is_repeated else 0.15):
            self._cut_off(self._groups[target])
        elif self._chance(0.5) and self._types_between_groups:
            self._do(Lose((self._random.choice(list(self._types_between_groups)),)))
        self._may_crash = True
        move = self._begin_move(shard, target)
        self._race(shard, source)
        if is_repeated and self._chance(0.7):
            self._do(Wait(2 * self._round_trip))
            for type_name in list(self._types_between_groups):
                self._replay_between_groups(source, type_name)
        for _ in range(self._random.choice((0, 1, 1, 2))):
            self._disrupt(source, target)
            self._use_meanwhile(shard, source, target)
        self._may_crash = False
        self._restart_crashed_nodes()
        if self._chance(0.3):  # The administrator stops retrying, so the groups must finish the move on their own.
            self._audit_shard(shard)
        if self._is_moving(shard):
            # This leaves the faults in place, so the next move may begin before the source knows of this one.
            self._ask(move, self._members([source, target]))
            self._complete(move, self._members([source, target]))
        if self._finish_move(shard):
            self._examine(shard, source)

    def _next_owner(self, shard: int) -> str:
        owner = self._owner(shard)
        if self._chance(0.05):
            return owner
        first_owner = initial_owner(shard, self._nodes)
        if owner != first_owner and self._chance(0.5):
            return first_owner
        return self._random.choice([group for group in self._groups if group != owner])

    def _begin_move(self, shard: int, target: str) -> Request:
        first, *others = self._groups[self._owner(shard)]
        move = Move(administrator_of(shard), len(self._moves[shard]) + 1, shard, target)
        self._do(Send(first, move.client, move.number, move))
        request = self._player.latest[move.client]
        self._moves[shard].append(request)
        self._ask(request, others)
        return request

    def _race(self, shard: int, source: str) -> None:
        """Send requests that the source takes before the move is committed, and let the move get partway."""
        for _ in range(self._random.choice((0, 1, 1, 2))):
            self._do(Wait(self._up_to(self._round_trip / 2)))
            self._use(shard, source)
        others = [other for other in self._moves if other != shard and not self._is_moving(other)]
        if others and self._chance(0.3):
            other = self._random.choice(others)
            self._begin_move(other, self._next_owner(other))
        if self._chance(0.7):
            self._do(Wait(self._up_to(ROUND_TRIPS_PER_MOVE * self._round_trip)))
        elif self._chance(0.5):  # Some designs act only when a timer fires.
            self._do(Wait(self._up_to(self._unit / 2)))
        else:
            self._do(AwaitReplies(self._unit / 2))

    def _disrupt(self, source: str, target: str) -> None:
        group = self._random.choice((source, target))
        members = self._groups[group]
        tactic = self._random.choice(("restart", "depose", "depose", "cut off", "replay"))
        if tactic == "restart":
            self._restart(members)
        elif tactic == "depose":
            self._cut_off([self._busiest(members)])
            self._do(Wait(self._unit * self._random.choice((0.1, 1.2, 1.2))))
        elif tactic == "cut off":
            self._cut_off(members)
        else:
            self._replay_between_groups(group)

    def _use_meanwhile(self, shard: int, source: str, target: str) -> None:
        """Use the moving shard at both groups, and check that the move does not hold up other shards."""
        for group in (target, source):
            if self._chance(0.6):
                self._use(shard, group)
                self._do(Wait(2 * self._round_trip))
        others = [other for other in self._moves if other != shard]
        if others and self._chance(0.35):
            other = self._random.choice(others)
            if len(self._groups) > 2 and not self._is_moving(other) and self._chance(0.5):
                self._begin_move(other, self._random.choice([group for group in self._groups if group != target]))
            self._audit_shard(other)

    def _examine(self, shard: int, source: str) -> None:
        """Write at the new owner, and then try to bring back the past."""
        if self._chance(0.4):  # Any of these replies may have been lost.
            self._repeat(list(self._player.latest.values())[-2 * REPEATED_REQUESTS :])
        if self._chance(0.25):  # The reply to a move promises that the source is no longer needed.
            self._audit_shard(shard)
        earlier = [request for request in self._clients.requests if shard_of(request.message) == shard]
        if self._chance(0.8):
            self._write_at_owner(shard)
            # The source may not have heard that the move is over, and its copy is now stale.
            for key in self._keys[shard]:
                self._read(self._groups[source], key)
            self._do(Wait(2 * self._round_trip))
        if self._chance(0.6):
            self._repeat(self._random.sample(earlier, min(len(earlier), REPEATED_REQUESTS)))
        for group in self._groups:
            if self._chance(0.45):
                self._replay_between_groups(group)
        if self._chance(0.4):  # A client may still believe that the source has the shard.
            self._use(shard, source)
            self._do(Wait(2 * self._round_trip))
        if self._chance(0.4):
            self._heal()

    def _finish_move(self, shard: int) -> bool:
        """Insist on the shard's latest move if that has no reply yet, and return whether it has one now."""
        if self._is_moving(shard):
            self._insist(self._moves[shard][-1:], self._members(self._responsible(shard)))
            self._heal()
        return not self._is_moving(shard)

    # Requests

    def _use(self, shard: int, group: str) -> None:
        self._read_or_write(self._groups[group], self._key(shard))

    def _write_at_owner(self, shard: int) -> None:
        members = self._groups[self._owner(shard)]
        self._complete(self._write(members, self._key(shard)), members)

    def _repeat(self, requests: Iterable[Request]) -> None:
        """Send earlier requests again, usually to the group that now owns their shard."""
        for request in requests:
            if self._chance(0.7):
                self._ask(request, self._groups[self._owner(shard_of(request.message))])
            else:
                self._ask(request, self._nodes)
        self._do(Wait(ROUND_TRIPS_PER_MOVE * self._round_trip))

    def _audit_shard(self, shard: int) -> None:
        """Read a shard while only a majority of each group that it may depend on is connected."""
        groups = self._responsible(shard)
        nodes = self._members(groups)
        if self._chance(0.6):
            left_out = [self._random.choice(self._groups[group]) for group in groups]
            nodes = tuple(node for node in nodes if node not in left_out)
        self._audit(nodes, self._keys[shard])
        if self._is_moving(shard) and self._chance(0.5):
            self._insist(self._moves[shard][-1:], nodes)
        self._heal()

    # Faults

    def _cut_off(self, nodes: Collection[str]) -> None:
        """Separate these nodes from all others. Clients can still reach them."""
        self._do(Connect(tuple(nodes)))

    def _replay_between_groups(self, group: str, type_name: str = "") -> None:
        """Deliver old messages of one type from other groups again, so that no other type repairs their damage."""
        if not self._types_between_groups:
            return
        type_name = type_name or self._random.choice(list(self._types_between_groups))
        for node in self._groups[group]:
            replays = replays_of_every_type(self._player, node, self._random)
            chosen = [replay for replay in replays if replay.type == type_name and group_of(replay.src) != group]
            for replay in chosen[:MAX_REPLAYS_PER_NODE]:
                self._do(replay)
        self._do(Wait(2 * self._round_trip))

    def _crashes_at(self, node: str, site: CrashSite) -> bool:
        self._crashes.observe(node, site)
        return self._may_crash and not self._is_insisting and self._crashes.is_due(site)

    # Observations

    def _observe_send(self, envelope: Envelope, trigger: str) -> None:
        super()._observe_send(envelope, trigger)
        if group_of(envelope.src) != group_of(envelope.dst):
            self._types_between_groups[envelope.type] = None

    def _responsible(self, shard: int) -> list[str]:
        moves = [MoveStatus(move.message.target, move.answered_at is not None) for move in self._moves[shard]]
        return responsible_groups(shard, self._nodes, moves)

    def _owner(self, shard: int) -> str:
        """Return the target of the latest move that has a reply."""
        return self._responsible(shard)[0]

    def _is_moving(self, shard: int) -> bool:
        moves = self._moves[shard]
        return bool(moves) and moves[-1].answered_at is None

    def _members(self, groups: Iterable[str]) -> tuple[str, ...]:
        return tuple(node for group in dict.fromkeys(groups) for node in self._groups[group])

    def _key(self, shard: int) -> str:
        return self._random.choice(self._keys[shard])
