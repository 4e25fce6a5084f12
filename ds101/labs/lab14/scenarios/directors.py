"""The lab's own adversaries, which choose faults and requests while a trial runs."""

from __future__ import annotations

from abc import abstractmethod
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from random import Random

from ds101.labs.lab14.given import SHARDS, Move, group_of, groups_among, initial_owner, shard_of
from ds101.labs.lab14.scenarios.systems import WINDOW, MoveStatus, administrator_of, keys_of, responsible_groups
from ds101.simulation.crash_probe import CrashSite
from ds101.simulation.envelope import Envelope
from ds101.trials import Service
from ds101.trials.adversary.base_director import MAX_STALLS, BaseDirector, Group
from ds101.trials.adversary.crashes import Crashes
from ds101.trials.adversary.knowledge import Knowledge
from ds101.trials.adversary.replays import replays_of_every_type
from ds101.trials.script import (
    AwaitLeader,
    AwaitReplies,
    Connect,
    InsistInGroups,
    Lose,
    Redeliver,
    Send,
    Timers,
    Wait,
)
from ds101.trials.script_player import Request, ScriptPlayer

# What the lab's two directors share.
#
# The library's adversary finds the leader and sends its requests there. These directors instead send each request to
# all members of a group, so they work just as well if leaders take turns, if followers forward, or if there is no
# leader. They never look at a node's attributes or at the fields of its messages. Their chances are not critical.

MAX_ROUNDS = 3  # Outside an audit, a client gives up after asking all members this many times.


class StalledError(Exception):
    """An audit has found the store unavailable, which ends the trial."""


class BlindDirector(BaseDirector):
    """A director that sends each request to all members of a group, without knowing which one is the leader."""

    def __init__(self, service: Service, known: Knowledge, random: Random, player: ScriptPlayer) -> None:
        super().__init__(service, known, random, player)
        self._latest_send = 0  # The number of the event in which a node last sent a message.
        self._is_insisting = False  # No fault may begin meanwhile.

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
        """Retry a request that was just sent a few times until it has a reply, without ending any fault."""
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

    def _observe_send(self, envelope: Envelope, trigger: str) -> None:
        super()._observe_send(envelope, trigger)
        self._latest_send = envelope.number

    def _up_to(self, seconds: float) -> float:
        return round(self._random.uniform(0, seconds), 6)


# The adversary for the moments around a change of leader.
#
# An optimization such as a lease or a read index is wrong, if at all, only for a few milliseconds: just before the old
# leader's rights end, or just after the new one's begin. A trial therefore isolates the leader right after a reply,
# and keeps retrying requests at the other nodes. It then sends requests to the old leader, which has noticed nothing.

KEY = "x"  # Every reply shows the previous value, so even with one key, no later write hides a lost one.
EAGER_ROUNDS = 4  # A client does not pause between its first retries, because a takeover can be that fast.
LONG_ABSENCE_INTERVAL = 33  # One in this many trials is a long absence instead of a series of takeovers.


class TakeoverDirector(BlindDirector):
    """The adversary in one trial of a single group."""

    def _attack(self) -> None:
        leader = self._nodes[0]
        if self._known.trials % LONG_ABSENCE_INTERVAL == LONG_ABSENCE_INTERVAL - 1:
            self._long_absence()
            return
        for _ in range(self._random.choice((1, 2, 2, 3))):
            leader = self._leadership(leader)
            leader = self._takeover(leader)
        self._audit(self._majority_without(leader), [KEY])

    def _long_absence(self) -> None:
        """Let some nodes miss so many writes that every design needs a snapshot, even one that ignores MOST_ENTRIES."""
        leader = self._serve(self._nodes) or self._nodes[0]
        group = (leader, *self._majority_without(leader)[1:])
        self._do(Connect(group))
        self._do(Timers(group))
        first = self._write(group, KEY)
        self._complete(first, group)
        for _ in range(WINDOW):
            write = self._write([leader], KEY)
            self._complete(write, group)
            if write.answered_at is None:
                break
        survivors = self._majority_without(leader)
        self._audit(survivors, [KEY])
        self._ask(first, survivors)  # The snapshot must also show that this write has been executed.
        self._do(AwaitReplies(self._unit / 3))
        self._audit(survivors, [KEY])

    def _leadership(self, previous: str) -> str:
        """Complete a few writes, perhaps while some nodes fall behind, and return the node that seems to lead."""
        self._heal()
        leader = self._serve(self._nodes) or previous
        if self._chance(0.6):
            group = (leader, *self._majority_without(leader)[1:])
            self._do(Connect(group))
            self._do(Timers(group))
            for _ in range(self._random.choice((1, 1, 3))):
                self._complete(self._write(group, KEY), group)
        if self._chance(0.4):  # A read may renew a lease.
            self._complete(self._read([leader], KEY), [leader])
        elif self._chance(0.6):  # The leader is cut off while messages to it are in flight.
            self._do(Wait(self._random.choice((0.0, self._unit / 4))))
            self._read_or_write([leader], KEY)
            self._do(Wait(self._round_trip / 2 + self._up_to(self._round_trip / 2)))
        return leader

    def _serve(self, group: Group) -> str:
        """Complete a write, and return the node that was busiest meanwhile, or an empty string if it failed."""
        self._complete(self._write(group, KEY), group)
        self._sent.clear()  # The first write may have needed an election, in which every node is busy.
        write = self._write(group, KEY)
        self._complete(write, group)
        return "" if write.answered_at is None else self._busiest(group)

    def _takeover(self, leader: str) -> str:
        """Let a majority replace the leader, send requests to both sides, and return the likely new leader."""
        successors = self._majority_without(leader)
        cut_at = self._latest_send
        types = tuple(dict.fromkeys(sent.type for sent in self._sent))
        self._do(Connect(successors))
        self._do(Timers(successors))  # The leader's timers are late, so it cannot resign.
        if self._chance(0.35):  # The successors forget whatever they have promised the leader in memory.
            self._restart(successors)
        if self._chance(0.25):
            self._interrupt_election(leader, successors)
        if self._chance(0.5):
            self._read_early(successors, types)
        self._sent.clear()
        self._retry_eagerly(self._write(successors, KEY), successors, types)
        successor = self._player.leader if self._player.leader in successors else self._busiest(successors)
        if self._chance(0.7):
            self._read_at_predecessor(leader, cut_at)
        if self._chance(0.4):
            self._reconnect_old_leader(leader, [node for node in successors if node != successor])
        return successor

    def _interrupt_election(self, leader: str, successors: Group) -> None:
        """Reconnect the voters to the old leader in the middle of an election, and then let the election finish."""
        self._read(successors, KEY)  # Some designs suspect the leader only when a client turns to another node.
        for _ in range(self._random.choice((1, 2, 3))):
            self._do(AwaitLeader(2 * self._unit, successors, tuple(self._known.messages)))
        candidate = self._player.leader
        if candidate not in successors:
            return
        latest = self._latest_send
        self._reconnect_old_leader(leader, [node for node in successors if node != candidate])
        self._do(Connect(successors))
        for node in successors:
            self._replay_latest(node, successors, until=latest)
        self._do(Timers(successors))

    def _read_early(self, successors: Group, types: tuple[str, ...]) -> None:
        """Read at the new leader before it has found out what its predecessor committed."""
        if types and self._chance(0.5):  # One step of replication fails, while a lease may still be granted.
            self._do(Lose((self._random.choice(types),)))
        self._retry_eagerly(self._read(successors, KEY), successors, types)
        self._do(Lose(()))

    def _retry_eagerly(self, request: Request, nodes: Group, types: tuple[str, ...]) -> None:
        """Retry a request that was just sent, and in particular as soon as a node begins to act as the leader."""
        give_up_at = self._player.world.now + 2 * self._unit
        rounds = 0
        self._do(AwaitReplies(2 * self._round_trip))
        while request.answered_at is None and self._player.world.now < give_up_at:
            rounds += 1
            if rounds > EAGER_ROUNDS:
                self._do(AwaitLeader(self._unit / 4, nodes, types))
            self._ask(request, nodes)
            self._do(AwaitReplies(2 * self._round_trip))

    def _read_at_predecessor(self, leader: str, cut_at: int) -> None:
        """Read at the old leader, before and after the messages that were in flight to it arrive."""
        self._read([leader], KEY)
        self._do(Wait(self._round_trip / 2))
        self._replay_latest(leader, self._nodes, until=cut_at)
        self._read([leader], KEY)
        self._do(Wait(self._round_trip))

    def _reconnect_old_leader(self, leader: str, voters: Sequence[str]) -> None:
        """Restart the voters, and let the old leader try to commit a write with them."""
        self._do(Timers(()))
        self._do(Connect((leader, *voters)))
        self._restart(voters)
        self._write([leader], KEY)
        self._do(AwaitReplies(self._unit / 4))

    def _replay_latest(self, node: str, senders: Sequence[str], until: int) -> None:
        """Deliver the latest message of each type again that each sender had sent to a node by a certain event."""
        replays = {}
        for sender, by_type in self._player.old_messages(node).items():
            for type_name, messages in by_type.items():
                earlier = [index for index, message in enumerate(messages) if message.number <= until]
                if earlier and sender in senders:
                    replays[messages[earlier[-1]].number] = Redeliver(sender, node, type_name, earlier[-1])
        for number in sorted(replays):
            self._do(replays[number])

    def _majority_without(self, excluded: str) -> Group:
        others = [node for node in self._nodes if node != excluded]
        return tuple(self._random.sample(others, len(self._nodes) // 2 + 1))


# The adversary for a sharded store.
#
# The bugs of a handover between two groups need a fault or a request during the few milliseconds of a move. A trial is
# therefore a series of moves of a few shards, often there and back. Each move races with requests, is disrupted at a
# random point, and is followed by old requests and old messages. An *audit* then reads a shard through the only groups
# that it may depend on.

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
        """Write at the new owner, and then repeat old requests and redeliver old messages."""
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
