"""The adversary for the moments around a change of leader.

An optimization such as a lease or a read index is wrong, if at all, only for a few milliseconds: just before the old
leader's rights end, or just after the new one's begin. A trial therefore cuts off the leader right after a reply, and
hurries its successors with requests. It then turns to the old leader again, which has not noticed anything.
"""

from __future__ import annotations

from collections.abc import Sequence

from ds101.labs.lab14.scenarios.blind_director import BlindDirector
from ds101.labs.lab14.scenarios.state_size import WINDOW
from ds101.trials.script import AwaitLeader, AwaitReplies, Connect, Lose, Redeliver, Timers, Wait
from ds101.trials.script_player import Request

KEY = "x"  # Every reply shows the previous value, so even with one key, no later write hides a lost one.
EAGER_ROUNDS = 4  # A client that hurries does not pause in its first rounds, because a takeover can be that fast.
LONG_ABSENCE_INTERVAL = 33  # One in this many trials is a long absence instead of a series of takeovers.

Group = tuple[str, ...]


class TakeoverDirector(BlindDirector):
    """The adversary in one trial of a single group."""

    def _attack(self) -> None:
        leader = self._nodes[0]
        if self._known.trials % LONG_ABSENCE_INTERVAL == LONG_ABSENCE_INTERVAL - 1:
            self._long_absence()
            return
        for _ in range(self._random.choice((1, 2, 2, 3))):
            leader = self._reign(leader)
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

    def _reign(self, previous: str) -> str:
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
        """Let a majority replace the leader, attack both sides, and return the node that seems to lead now."""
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
        self._hurry(self._write(successors, KEY), successors, types)
        successor = self._player.leader if self._player.leader in successors else self._busiest(successors)
        if self._chance(0.7):
            self._read_at_predecessor(leader, cut_at)
        if self._chance(0.4):
            self._bring_back(leader, [node for node in successors if node != successor])
        return successor

    def _interrupt_election(self, leader: str, successors: Group) -> None:
        """Hand the voters back to the old leader in the middle of an election, and then let the election finish."""
        self._read(successors, KEY)  # Some designs suspect the leader only when a client turns to another node.
        for _ in range(self._random.choice((1, 2, 3))):
            self._do(AwaitLeader(2 * self._unit, successors, tuple(self._known.messages)))
        candidate = self._player.leader
        if candidate not in successors:
            return
        latest = self._latest_send
        self._bring_back(leader, [node for node in successors if node != candidate])
        self._do(Connect(successors))
        for node in successors:
            self._replay_latest(node, successors, until=latest)
        self._do(Timers(successors))

    def _read_early(self, successors: Group, types: tuple[str, ...]) -> None:
        """Read at the new leader before it has found out what its predecessor committed."""
        if types and self._chance(0.5):  # One step of replication fails, while a lease may still be granted.
            self._do(Lose((self._random.choice(types),)))
        self._hurry(self._read(successors, KEY), successors, types)
        self._do(Lose(()))

    def _hurry(self, request: Request, nodes: Group, types: tuple[str, ...]) -> None:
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

    def _bring_back(self, leader: str, voters: Sequence[str]) -> None:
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
