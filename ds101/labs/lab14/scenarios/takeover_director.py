"""The adversary for the moments around a change of leader.

An optimization such as a lease or a read index is wrong, if at all, only for a few milliseconds: just before the old
leader's rights end, or just after the new one's begin. A trial therefore isolates the leader right after a reply,
and keeps retrying requests at the other nodes. It then sends requests to the old leader, which has noticed nothing.
Further tactics leave the old leader with writes or responses that belong to an earlier term.
"""

from collections.abc import Sequence

from ds101.labs.lab14.given import CompareAndSet, Get, Put
from ds101.labs.lab14.scenarios.blind_director import BlindDirector
from ds101.labs.lab14.scenarios.systems import FAST_LATENCY, WINDOW
from ds101.trials.adversary.base_director import Group
from ds101.trials.scripts.script import (
    AwaitLeader,
    AwaitReplies,
    Connect,
    Lose,
    LoseValue,
    Redeliver,
    Timers,
    Wait,
)
from ds101.trials.scripts.script_player import Request

KEY = "x"  # Every reply shows the previous value, so even with one key, no later write hides a lost one.
EAGER_ROUNDS = 4  # A client does not pause between its first retries, because a takeover can be that fast.
READS_IN_FIRST_TERM = 6  # Numbers that start again with each term are then higher in the first term than in the second.
SUDDEN_ROUNDS = 14  # A sudden takeover gets this many round trips.
LONG_ABSENCE_INTERVAL = 25  # One in this many trials is a long absence instead of a series of takeovers.


class TakeoverDirector(BlindDirector):
    """The adversary in one trial of a single group."""

    def _attack(self) -> None:
        leader = self._nodes[0]
        if self._known.trials % LONG_ABSENCE_INTERVAL == LONG_ABSENCE_INTERVAL - 1:
            self._long_absence()
            return
        weights = {
            self._takeover: 9,
            self._sudden_takeover: 9 if self._service.latency == FAST_LATENCY else 1,
            self._second_term: 3,
            self._gap: 1,
            self._rivalry: 2,
            self._demotion: 2,
        }
        for tactic in self._random.choices(list(weights), list(weights.values()), k=self._random.choice((1, 2, 2))):
            leader = self._leadership(leader)
            leader = tactic(leader)
        survivors = self._majority_without(leader)
        self._audit(survivors, [KEY])
        for guest in self._guests:
            self._ask(self._player.latest[guest], survivors)
            self._do(AwaitReplies(self._unit / 3))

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
        if self._chance(0.25):
            self._write_without_effect(leader)
        if self._chance(0.2):
            self._interrupt_request(leader)
        if self._chance(0.6):
            lag_began = self._latest_send
            group = (leader, *self._majority_without(leader)[1:])
            self._do(Connect(group))
            self._do(Timers(group))
            for _ in range(self._random.choice((1, 1, 3))):
                self._complete(self._write(group, KEY), group)
            if self._chance(0.35):  # Late messages may undo writes that only a bare majority has.
                for follower in group[1:]:
                    self._replay_latest(follower, self._nodes, until=lag_began, is_reversed=True)
                return leader
            if self._chance(0.5):  # The followers have not heard yet that the last write is committed.
                return leader
        if self._chance(0.4):  # A read may renew a lease.
            self._complete(self._read([leader], KEY), [leader])
        elif self._chance(0.6):  # The leader is cut off while messages to it are in flight.
            self._do(Wait(self._random.choice((0.0, self._unit / 4))))
            self._read_or_write([leader], KEY)
            self._do(Wait(self._round_trip / 2 + self._up_to(self._round_trip / 2)))
        return leader

    def _write_without_effect(self, leader: str) -> None:
        """Complete a write that is likely to change nothing. Its result must be kept like that of any other write."""
        guest = self._new_guest()
        same_value = Put(guest, 1, KEY, self._clients.latest_value)
        mismatch = CompareAndSet(guest, 1, KEY, None, guest)
        self._complete(self._send(same_value if self._chance(0.5) else mismatch, [leader]), [leader])

    def _interrupt_request(self, leader: str) -> None:
        """Lose some messages of one request. No election and no other request may be needed to complete it."""
        request = self._read_or_write([leader], KEY)
        self._do(Wait(self._up_to(1.5 * self._round_trip)))
        self._do(Connect((leader,)))
        self._do(Wait(self._unit / 20))
        self._insist([request], self._nodes)
        self._heal()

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
        pending = self._clients.requests[-1]
        types = tuple(dict.fromkeys(sent.type for sent in self._sent))
        self._do(Connect(successors))
        # With late timers, the leader cannot resign. With punctual ones, it keeps hearing from its minority, if any.
        is_punctual = self._chance(0.5 if len(self._nodes) > len(successors) + 1 else 0.1)
        self._do(Timers(self._nodes if is_punctual else successors))
        if self._chance(0.35):  # The successors forget whatever they have promised the leader in memory.
            self._restart(successors)
        if self._chance(0.25):
            self._interrupt_election(leader, successors)
        if self._chance(0.5):
            self._read_early(successors, types)
        self._sent.clear()
        self._retry_eagerly(self._write(successors, KEY), successors, types)
        successor = self._player.leader if self._player.leader in successors else self._busiest(successors)
        if pending.answered_at is None:  # Its client moves on, while the old leader still works on this request.
            self._ask(pending, successors)
            self._complete(pending, successors)
            self._send(Get(pending.client, pending.number + 1, KEY), [leader])
        if self._chance(0.7):
            self._read_at_predecessor(leader, cut_at)
        if self._chance(0.5):
            # The two majorities overlap as little as possible, either in the new leader or in one of its voters.
            bystanders = [node for node in self._nodes if node != leader and node not in successors]
            voters = [*bystanders, *self._random.sample(successors, len(successors))]
            self._reconnect_old_leader(leader, voters[: len(self._nodes) // 2])
        return successor

    def _sudden_takeover(self, leader: str) -> str:
        """Let a node whose timers are overdue campaign right after a read, while the leader's lease is still fresh."""
        successors = self._majority_without(leader)
        rival, *voters = successors
        others = tuple(node for node in self._nodes if node != rival)
        self._heal()
        self._do(Wait(self._unit / 4))  # The rival can win only if it has caught up.
        self._do(Connect(others))
        self._do(Timers(others))
        self._read([rival], KEY)  # Some designs suspect the leader only when a client turns to another node.
        self._do(Wait(self._unit))
        variant = self._random.choice(("begun", "extended", "forgotten", "forgotten"))
        if variant == "begun":  # The first round of the election, such as a pre-vote, precedes the lease.
            self._do(Connect(successors))
            self._do(Timers((rival,)))
            self._do(AwaitLeader(self._unit, (rival,), tuple(self._known.messages)))
            self._do(Connect(others))
        elif variant == "extended":  # The lease is extended before it has expired.
            self._complete(self._read([leader], KEY), [leader])
            self._do(Wait(self._up_to(self._unit / 10)))
            self._complete(self._write([leader], KEY), [leader])
        self._complete(self._read([leader], KEY), [leader])
        self._do(Connect(successors))
        self._do(Timers(successors))
        if variant == "begun":
            for voter in voters:
                self._replay_latest(voter, [rival], until=self._latest_send)
        elif variant == "forgotten":
            self._restart(voters)
        write = self._write(successors, KEY)
        for _ in range(SUDDEN_ROUNDS):
            self._do(Wait(self._round_trip))
            if write.answered_at is not None:
                break
            self._ask(write, successors)
        self._read([leader], KEY)
        self._do(Wait(self._round_trip))
        return rival

    def _second_term(self, leader: str) -> str:
        """Let the leader begin another term, depose it, and send it the responses from its first term again."""
        self._heal()
        for _ in range(READS_IN_FIRST_TERM):
            self._read([leader], KEY)
            self._do(AwaitReplies(self._unit / 3))
        first_term_ended = self._latest_send
        successors = self._majority_without(leader)
        is_reelected = self._chance(0.6)
        if is_reelected:
            if self._chance(0.5):
                self._favor(successors[0])
            else:
                self._restart([leader])
            self._favor(leader)
        cut_at = self._latest_send
        self._do(Connect(successors))
        self._do(Timers(successors))
        successor = self._serve(successors) or successors[0]
        if not is_reelected:  # It campaigns alone, and gets only the votes of the past.
            self._restart([leader])
            self._favor(leader)
        for until in (first_term_ended, cut_at):
            self._read_at_predecessor(leader, until)
        self._reconnect_old_leader(leader, successors[1:])
        return successor

    def _favor(self, node: str) -> None:
        """Give a node time to take over, by postponing the timers of all others."""
        self._do(Timers((node,)))
        self._do(Wait(self._unit))
        self._read([node], KEY)
        self._do(Wait(self._unit / 4))

    def _gap(self, leader: str) -> str:
        """Depose the leader after the messages for one write were lost, while those for the next one arrived."""
        lost = self._write([leader], KEY)
        self._do(LoseValue(self._clients.latest_value))
        self._do(Wait(self._unit / 20))  # The two writes must not share a batch.
        self._write([leader], KEY)
        self._ask(lost, [leader])
        self._read([leader], KEY)
        self._do(Wait(self._unit / 10))
        successors = self._majority_without(leader)
        self._audit(successors, [KEY])
        self._do(Lose(()))
        return self._busiest(successors)

    def _rivalry(self, leader: str) -> str:
        """Leave two successive leaders with a write that no other node has, and then read through each of them."""
        successors = self._majority_without(leader)
        self._write_alone(leader)
        rival = self._elect(successors)
        self._write_alone(rival)
        voters = [node for node in successors if node != rival]
        self._audit((leader, *voters), [KEY], write_chance=0)
        self._audit(successors, [KEY], write_chance=0)
        return rival

    def _demotion(self, leader: str) -> str:
        """Make the old leader replace its uncommitted writes with a new one, of which it then has the only copy."""
        for _ in range(self._random.choice((2, 4, 4))):
            self._write_alone(leader)
        successor = self._elect(self._majority_without(leader))
        others = [node for node in self._nodes if node not in (leader, successor)]
        majority = len(self._nodes) // 2 + 1
        self._do(Connect((successor, leader, *others)[:majority]))
        self._do(Timers((successor,)))
        self._complete(self._write([successor], KEY), [successor])
        if self._chance(0.7):
            self._restart([leader])
        self._audit((leader, *reversed(others))[:majority], [KEY])
        return leader

    def _elect(self, group: Group) -> str:
        """Connect a majority, and return the member that answers a read."""
        self._do(Connect(group))
        self._do(Timers(group))
        read = self._read(group, KEY)
        self._complete_after_election(read, group)
        return self._player.leader if self._player.leader in group else group[0]

    def _write_alone(self, node: str) -> None:
        self._do(Connect((node,)))
        self._write([node], KEY)
        self._do(Wait(self._unit / 20))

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
        if self._chance(0.6):  # The last write cannot spread, but votes and empty heartbeats still arrive.
            self._do(LoseValue(self._clients.latest_value))
        elif types and self._chance(0.5):  # One step of replication fails, while a lease may still be granted.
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

    def _replay_latest(self, node: str, senders: Sequence[str], until: int, is_reversed: bool = False) -> None:
        """Deliver the latest message of each type again that each sender had sent to a node by a certain event.

        In reverse order, no newer message repairs the damage of an older one.
        """
        replays = {}
        for sender, by_type in self._player.old_messages(node).items():
            for type_name, messages in by_type.items():
                earlier = [index for index, message in enumerate(messages) if message.number <= until]
                if earlier and sender in senders:
                    replays[messages[earlier[-1]].number] = Redeliver(sender, node, type_name, earlier[-1])
        for number in sorted(replays, reverse=is_reversed):
            self._do(replays[number])

    def _majority_without(self, excluded: str) -> Group:
        others = [node for node in self._nodes if node != excluded]
        return tuple(self._random.sample(others, len(self._nodes) // 2 + 1))
