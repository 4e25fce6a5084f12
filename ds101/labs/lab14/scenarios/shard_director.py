"""The adversary for a sharded store.

The bugs of a handover between two groups need a fault or a request during the few milliseconds of a move. A trial is
therefore a series of moves of a few shards, often there and back. Each move races with requests, is disrupted at a
random point, and is followed by old requests and old messages. An *audit* then reads a shard through the only groups
that it may depend on.
"""

from collections.abc import Collection, Iterable
from itertools import pairwise
from random import Random

from ds101.labs.lab14.given import SHARDS, Get, Move, Put, group_of, groups_among, initial_owner, shard_of
from ds101.labs.lab14.scenarios.blind_director import BlindDirector
from ds101.labs.lab14.scenarios.systems import MoveStatus, administrator_of, keys_of, responsible_groups
from ds101.simulation.crash_probe import CrashSite
from ds101.simulation.envelope import Envelope
from ds101.trials import Service
from ds101.trials.adversary.crashes import Crashes
from ds101.trials.adversary.knowledge import Knowledge
from ds101.trials.adversary.replays import replays_of_every_type
from ds101.trials.scripts.script import (
    AwaitReplies,
    Connect,
    Lose,
    Separate,
    Timers,
    Wait,
)
from ds101.trials.scripts.script_player import Request, ScriptPlayer

ROUND_TRIPS_PER_MOVE = 4  # Each group commits once, and they exchange two messages.
MAX_REPLAYS_PER_NODE = 4
REPEATED_REQUESTS = 3
MAX_FORCED_THRESHOLD = 5  # With a higher MOST_ENTRIES, forcing a snapshot would take too many writes.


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
        self._types_between_groups = self.observed.types_between_groups
        self._types_between_groups.update(known.types_between_groups)
        player.on_site = self._crashes_at

    def _attack(self) -> None:
        shards = list(self._moves)
        moves = self._random.choice((1, 2, 2, 3, 4))
        if self._chance(0.25):
            self._move_there_and_back(shards[0])
            moves = 1
        for _ in range(moves):
            # The first shard moves most often, because many bugs need a shard that returns to a group.
            self._attack_move(self._random.choice((shards[0], shards[0], shards[0], *shards)))
        for shard in shards:
            self._audit_shard(shard)

    def _move_there_and_back(self, shard: int) -> None:
        """Bring a shard back to a group that may still be waiting for the end of the move that took it away."""
        home = self._owner(shard)
        route = [group for group in self._groups if group != home]
        self._write_at_owner(shard)
        self._write_as_guest(shard, route[0])
        # The type that appeared last is likely to be the confirmation.
        self._do(Lose(tuple(self._types_between_groups)[-1:]))
        for source, target in pairwise([home, *route]):
            move = self._begin_move(shard, target)
            self._use(shard, source)
            self._complete(move, self._members([source, target]))
            if not self._finish_move(shard):
                return
            self._write_and_read_old_copy(shard, source)
        away = route[-1]
        self._hold_up(home)
        self._do(Timers(self._groups[away]))  # The leader at home must not resign either.
        move = self._begin_move(shard, home)
        self._do(Wait(self._unit / 2))
        self._replay_every_type(home)  # The commands of both moves are now pending together.
        self._heal()
        self._complete(move, self._members([home, away]))
        if self._finish_move(shard):
            self._repeat_latest()
            self._write_and_read_old_copy(shard, route[0])
            self._examine(shard, away)

    # One move

    def _attack_move(self, shard: int) -> None:
        if not self._finish_move(shard):
            return
        source = self._owner(shard)
        target = self._next_owner(shard)
        self._write_at_owner(shard)
        self._write_as_guest(shard, target)
        if self._chance(0.25):
            move = self._move_with_isolated_leader(shard, source, target)
        elif source != target and self._chance(0.35 if len(self._groups) > 2 else 0.05):
            move = self._blocked_move(shard, source, target)
        else:
            move = self._disrupted_move(shard, source, target)
        if self._chance(0.4):  # The administrator stops retrying, so the groups must finish the move on their own.
            self._audit_shard(shard)
        if self._is_moving(shard):
            # This leaves the faults in place, so the next move may begin before the source knows of this one.
            self._ask(move, self._members([source, target]))
            self._complete(move, self._members([source, target]))
        if self._finish_move(shard):
            self._examine(shard, source)

    def _move_with_isolated_leader(self, shard: int, source: str, target: str) -> Request:
        """Begin a move while one group's leader can talk to the other group, but cannot commit what it says."""
        group = self._random.choice((source, target, target))
        leader = self._hold_up(group)
        move = self._begin_move(shard, target)
        self._use(shard, source)
        for _ in range(2):
            self._do(Wait(self._unit / 3))
            self._ask(move, self._members([source, target]))
            self._use(shard, target)
        self._do(Wait(2 * self._round_trip))
        if len(self._moves[shard]) > 2:  # The source may take an old confirmation for that of this move.
            self._replay_every_type(source)
        if self._chance(0.75):  # The next leader knows nothing of what this one has said.
            self._cut_off([leader])
            self._do(Timers(self._nodes))
            self._write_other_shard(group, shard)
        else:
            self._heal()
        return move

    def _blocked_move(self, shard: int, source: str, target: str) -> Request:
        """Begin a move to a group that is cut off, which must not keep the source from using or moving other shards."""
        self._cut_off(self._groups[target])
        move = self._begin_move(shard, target)
        self._do(Wait(self._unit / 3))
        for other in self._other_shards(source, shard)[-1:]:
            self._keys.setdefault(other, keys_of(other)[:1])
            self._moves.setdefault(other, [])
            third_groups = [group for group in self._groups if group not in (source, target)]
            if third_groups and not self._is_moving(other):
                self._begin_move(other, third_groups[0])
                self._finish_move(other)
            self._audit_shard(other)
        return move

    def _disrupted_move(self, shard: int, source: str, target: str) -> Request:
        """Begin a move that races with requests, and inject faults at random points of it."""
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
            self._replay_every_type(source)
        for _ in range(self._random.choice((0, 1, 1, 2))):
            self._disrupt(shard, source, target)
            self._use_meanwhile(shard, source, target)
        self._may_crash = False
        self._restart_crashed_nodes()
        return move

    def _next_owner(self, shard: int) -> str:
        owner = self._owner(shard)
        if self._chance(0.05):
            return owner
        first_owner = initial_owner(shard, self._nodes)
        if owner != first_owner and self._chance(0.5):
            return first_owner
        return self._random.choice([group for group in self._groups if group != owner])

    def _begin_move(self, shard: int, target: str) -> Request:
        move = Move(administrator_of(shard), len(self._moves[shard]) + 1, shard, target)
        request = self._send(move, self._groups[self._owner(shard)])
        self._moves[shard].append(request)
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

    def _disrupt(self, shard: int, source: str, target: str) -> None:
        group = self._random.choice((source, target))
        members = self._groups[group]
        tactic = self._random.choice(("restart", "depose", "depose", "cut off", "replay", "snapshot"))
        if tactic == "restart":
            self._restart(members)
        elif tactic == "snapshot":
            self._restart_from_snapshot(group, shard)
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
        """Write at the new owner, and then repeat old requests and redeliver old messages."""
        if self._chance(0.4):
            self._repeat_latest()
        if self._chance(0.25):  # The reply to a move promises that the source is no longer needed.
            self._audit_shard(shard)
        if self._chance(0.4 if len(self._moves[shard]) > 1 else 0.1):
            self._remind_after_restart(shard, self._random.choice((source, source, self._owner(shard))))
        earlier = [request for request in self._clients.requests if shard_of(request.message) == shard]
        if self._chance(0.8):
            self._write_and_read_old_copy(shard, source)
        if self._chance(0.25):  # A follower that has just restarted may not know yet that the move is over.
            members = self._groups[self._owner(shard)]
            leader = self._busiest(members)
            self._restart([node for node in members if node != leader])
            self._replay_every_type(self._owner(shard))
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

    def _remind_after_restart(self, shard: int, group: str) -> None:
        """Deliver old messages to a group that knows of the finished moves only from its snapshots."""
        self._heal()
        self._do(Wait(self._unit / 3))  # The source deletes its copy.
        self._write_at_owner(shard)
        self._restart_from_snapshot(group, shard)
        self._write_other_shard(group, shard)  # This waits for a leader.
        self._replay_every_type(group)

    def _finish_move(self, shard: int) -> bool:
        """Retry the shard's latest move until the deadline if it has no reply, and return whether it has one now."""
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

    def _write_as_guest(self, shard: int, target: str) -> None:
        """Let a new client write to a shard, and perhaps to the target. Its last result must survive all moves."""
        client = self._new_guest()
        keys = [self._key(shard)]
        if (others := self._other_shards(target, shard)) and self._chance(0.4):
            keys.append(keys_of(others[0])[0])
        for number, key in enumerate(keys, start=1):
            members = self._groups[self._owner(shard_of(key))]
            self._complete(self._send(Put(client, number, key, f"{client}.{number}"), members), members)

    def _write_other_shard(self, group: str, shard: int) -> bool:
        """Make a group commit a write that has nothing to do with a shard, and return whether it did."""
        others = self._other_shards(group, shard)
        if not others:
            return False
        write = self._write(self._groups[group], keys_of(others[0])[0])
        self._complete_after_election(write, self._groups[group])
        return write.answered_at is not None

    def _write_and_read_old_copy(self, shard: int, source: str) -> None:
        """Write at the owner, and then read at the source, which may not have heard that the move is over."""
        self._write_at_owner(shard)
        for key in self._keys[shard]:
            self._read(self._groups[source], key)
        self._do(Wait(2 * self._round_trip))

    def _repeat_latest(self) -> None:
        """Repeat the latest writes of a few clients, since any of their replies may have been lost."""
        latest = self._player.latest
        writers = [client for client, request in latest.items() if not isinstance(request.message, Get)]
        clients = dict.fromkeys([*self._guests, *writers[-REPEATED_REQUESTS:]])
        self._repeat([latest[client] for client in clients])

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

    def _hold_up(self, group: str) -> str:
        """Separate a group's leader from its followers, but not from the other groups, and return that leader."""
        members = self._groups[group]
        leader = self._busiest(members)
        followers = tuple(node for node in members if node != leader)
        self._do(Separate((leader,), followers))
        self._do(Timers(tuple(node for node in self._nodes if node not in followers)))  # They must not replace it yet.
        return leader

    def _restart_from_snapshot(self, group: str, shard: int) -> None:
        """Restart a group after enough writes to push the commands about a shard out of its log, if a few will do."""
        threshold = self._service.settings["MOST_ENTRIES"]
        if threshold <= MAX_FORCED_THRESHOLD:
            for _ in range(threshold + 1):
                if not self._write_other_shard(group, shard):
                    break
        self._restart(self._groups[group])

    def _replay_every_type(self, group: str) -> None:
        for type_name in list(self._types_between_groups):
            self._replay_between_groups(group, type_name)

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
        requests = self._moves.get(shard, [])
        moves = [MoveStatus(move.message.target, move.answered_at is not None) for move in requests]
        return responsible_groups(shard, self._nodes, moves)

    def _owner(self, shard: int) -> str:
        """Return the target of the latest move that has a reply."""
        return self._responsible(shard)[0]

    def _other_shards(self, group: str, shard: int) -> list[int]:
        """Return the shards besides this one that depend only on a group."""
        return [other for other in range(SHARDS) if other != shard and self._responsible(other) == [group]]

    def _is_moving(self, shard: int) -> bool:
        moves = self._moves[shard]
        return bool(moves) and moves[-1].answered_at is None

    def _members(self, groups: Iterable[str]) -> tuple[str, ...]:
        return tuple(node for group in dict.fromkeys(groups) for node in self._groups[group])

    def _key(self, shard: int) -> str:
        return self._random.choice(self._keys[shard])
