"""The adversaries that test whether the quorums of a single group really overlap.

They never demand a majority for anything. With four nodes, for example, a design may safely commit with two if it
elects with three. Only the clients' history decides.
"""

from ds101.labs.lab14.given import Put
from ds101.labs.lab14.scenarios.takeover_director import KEY, TakeoverDirector
from ds101.trials.adversary.base_director import Group
from ds101.trials.scripts.script import AwaitReplies, Connect, Lose, LoseValue, Timers, Wait
from ds101.trials.scripts.script_player import Request

# These strings mark the values that are written before and after the first leader is deposed.
EARLIER, LATER = "earlier-", "later-"
LONG_BACKLOG = 5  # This many writes reach further into a log than the first commands of the next two leaders.
MAX_REPLAYS = 2 * LONG_BACKLOG
RENEWAL_INTERVALS = (0.01, 0.02, 0.03, 0.04, 0.08)  # In seconds. Only the design knows how long its lease is.
MIN_RETRY_INTERVAL = 0.003  # In seconds.
BACKOFF = 0.1  # A client's pauses grow to this share of its wait so far.


class _QuorumDirector(TakeoverDirector):
    def _leader_and_followers(self) -> Group:
        """Complete a few writes, and return the node that seems to lead, followed by the others in random order."""
        leader = self._serve(self._nodes) or self._nodes[0]
        self._do(Wait(self._round_trip))  # The slower followers catch up, so that any of them can be elected.
        followers = [node for node in self._nodes if node != leader]
        return (leader, *self._random.sample(followers, len(followers)))

    def _put(self, nodes: Group, text: str = "from ") -> Request:
        """Send a new client's write, whose value begins with a text."""
        guest = self._new_guest()
        return self._send(Put(guest, 1, KEY, text + guest), nodes)


class SplitDirector(_QuorumDirector):
    """The adversary that splits four nodes in half, uses both halves, and then lets one node change sides."""

    def _attack(self) -> None:
        nodes = self._leader_and_followers()
        halves = [nodes[:2], nodes[2:]]
        self._do(Connect(halves[0]))
        if self._known.trials % 3:  # Both halves now need an election, and may choose the same term for it.
            self._restart(nodes[:1])
        if self._known.trials % 2:  # With one candidate in each half, no vote is split.
            self._do(Timers(nodes[1:3]))
        self._do(Wait(self._unit))
        self._random.shuffle(halves)
        writes = [self._put(half) for half in halves]
        for write, half in zip(writes, halves, strict=True):
            self._do(Wait(self._unit / 4))
            self._ask(write, half)
        self._do(AwaitReplies(self._unit / 4))
        for half in halves:
            self._read(half, KEY)
        self._do(Wait(2 * self._round_trip))
        for write, half, other_half in zip(writes, halves, reversed(halves), strict=True):
            newcomer = self._random.choice(other_half)
            majority = (*half, newcomer)
            self._restart([newcomer])  # If it still led, this half would never get to use its own history.
            self._do(Connect(majority))
            self._do(Timers(half))
            self._ask(write, half)
            self._complete_after_election(write, half)
        self._audit(majority, [KEY], write_chance=0)


class OverlapDirector(_QuorumDirector):
    """The adversary that makes one of five nodes, the *witness*, the only link between two majorities.

    Each leader's round is partly lost, and its successor fails before it has repaired that. The audit then reads
    through the witness before anything else is written.
    """

    def _attack(self) -> None:
        tactics = (self._late_proposal, self._resumed_round, self._resumed_round, self._replaced_round)
        nodes = self._leader_and_followers()
        survivors = tactics[self._known.trials % len(tactics)](*nodes)
        self._audit_survivors(survivors)

    def _audit_survivors(self, survivors: Group) -> None:
        self._do(Lose(()))
        self._do(Timers(()))
        self._audit(survivors, [KEY], write_chance=0)
        # Until it has a reply, a write that has replaced another one can pass for a write that took effect late.
        for guest in self._guests[-2:]:
            self._ask(self._player.latest[guest], [self._player.leader])
            self._do(AwaitReplies(self._unit / 3))

    def _late_proposal(self, leader: str, rival: str, witness: str, helper: str, outsider: str) -> Group:
        """Let the witness miss an election, and then give it the writes of both leaders in the wrong order."""
        self._do(LoseValue(EARLIER))
        self._propose(leader, EARLIER)
        self._do(LoseValue(LATER))
        self._campaign(rival, helper, outsider)
        self._propose(rival, LATER)
        self._do(Timers(()))
        self._do(Connect((rival, helper, witness)))
        self._exchange(LATER, rival, (rival, helper, witness))
        self._do(Connect((witness,)))
        if self._chance(0.8):  # It forgets whatever it knows of the rival only in memory.
            self._restart([witness])
        self._release(EARLIER, leader, witness)
        if self._chance(0.5):
            self._restart([leader])
        return witness, leader, outsider

    def _resumed_round(self, leader: str, rival: str, witness: str, helper: str, outsider: str) -> Group:
        """Reelect a leader whose write has reached only the witness, after a rival has proposed another write."""
        self._do(LoseValue(EARLIER))
        write = self._propose(leader, EARLIER)
        began = self._latest_send
        self._exchange(EARLIER, leader, (leader, witness))
        self._do(LoseValue(LATER))
        self._campaign(rival, helper, outsider)
        self._replay_latest(leader, [rival], until=self._latest_send)  # The leader learns that it has been deposed.
        self._propose(rival, LATER)
        self._exchange(LATER, rival, (rival,))
        self._do(LoseValue(EARLIER))
        self._campaign(leader, helper, outsider)
        self._ask(write, [leader])
        self._do(Wait(self._unit / 6))
        self._release(EARLIER, leader, leader)  # Its own vote may mention the write.
        self._do(Timers(()))
        if self._known.trials % 2:  # Only the witness's old acknowledgment could complete a majority.
            self._replay_since(began, witness, leader, MAX_REPLAYS)
            self._exchange(EARLIER, leader, (leader, helper))
        else:  # The witness has the write already, but must record that it now outranks the rival's.
            self._do(Connect((leader, helper, witness)))
            self._exchange(EARLIER, leader, (leader, helper, witness))
        self._do(Wait(self._round_trip))
        self._do(Connect((rival,)))
        self._restart([witness, outsider])
        return rival, witness, outsider

    def _replaced_round(self, leader: str, rival: str, witness: str, helper: str, outsider: str) -> Group:
        """Reelect a leader after a rival has replaced the writes that only the witness had acknowledged."""
        began = self._latest_send
        self._leave_backlog(leader, witness, LONG_BACKLOG)
        self._campaign(rival, helper, outsider)
        self._do(Connect((rival, helper, outsider, leader)))
        self._propose(rival, LATER)
        self._do(Wait(self._unit / 3))
        self._campaign(leader, helper, outsider)
        self._do(Connect((leader, helper)))
        self._propose(leader, LATER)
        self._replay_since(began, witness, leader, MAX_REPLAYS)
        self._do(Wait(self._round_trip))
        return rival, witness, outsider

    def _leave_backlog(self, leader: str, witness: str, writes: int) -> None:
        """Send the leader some writes that only the witness can acknowledge."""
        self._do(Connect((leader, witness)))
        self._do(Timers((leader,)))
        for _ in range(writes):
            self._put((leader,), EARLIER)
            self._do(Wait(2 * self._round_trip))

    def _campaign(self, candidate: str, *voters: str) -> None:
        """Give a node time to be elected. No client asks it meanwhile, because even a read may fill a slot."""
        self._do(Connect((candidate, *voters)))
        self._do(Timers((candidate,)))
        self._do(Wait(2 * self._unit))

    def _propose(self, node: str, text: str) -> Request:
        """Send a node a write whose value contains a text, and wait until the node passes that value on."""
        self._do(Timers((node,)))
        self._sent.clear()
        write = self._put((node,), text)
        self._await_text(write.message.value, self._nodes)
        return write

    def _exchange(self, text: str, sender: str, receivers: Group) -> None:
        """Let only these nodes take part in a round whose messages are being lost, because they contain a text."""
        for receiver in receivers:
            self._release(text, sender, receiver)
        for receiver in receivers:  # An acknowledgment may repeat the value.
            self._release(text, receiver, sender)
        self._do(Wait(self._round_trip))
        self._release(text, sender, sender)  # It may announce the decision to itself.
        self._do(Wait(self._round_trip))


class RotationDirector(OverlapDirector):
    """The adversary that deposes each leader until the first one returns, and then replays its old acknowledgments.

    If the nodes take turns at leading, as in Viewstamped Replication, favoring one node's timers does not elect it.
    """

    def _attack(self) -> None:
        leader, witness, *others = self._leader_and_followers()
        began = self._latest_send
        self._leave_backlog(leader, witness, MAX_REPLAYS)  # Each successor may add a no-op and a read to the log.
        successor = leader
        for _ in self._nodes:
            voters = tuple(node for node in (*others, leader) if node != successor)
            successor = self._elect(voters)
            if successor == leader:
                break
        helper = voters[0]
        self._do(Connect((leader, helper)))
        self._propose(leader, LATER)
        self._replay_since(began, witness, leader, MAX_REPLAYS)
        self._do(Wait(self._round_trip))
        self._audit_survivors(tuple(node for node in (witness, *others) if node != helper))


class LeaseDirector(_QuorumDirector):
    """The adversary that lets a lease be renewed while it is running, and then replaces its holder at once."""

    def _attack(self) -> None:
        leader, rival, voter = self._leader_and_followers()
        self._complete(self._read([leader], KEY), [leader])
        self._do(Connect((leader, voter)))
        self._do(Timers((leader, voter)))
        self._read([rival], KEY)  # Some designs suspect the leader only when a client turns to another node.
        self._do(Wait(self._unit + self._up_to(self._unit / 2)))
        self._renew(leader, voter)
        self._replace_leader(rival, voter)
        self._read([leader], KEY)
        self._do(Wait(2 * self._round_trip))
        self._audit((rival, voter), [KEY], write_chance=0)

    def _renew(self, leader: str, voter: str) -> None:
        # A late copy starts the voter's promise, even if the leader never renews a lease before it has expired.
        self._replay_latest(voter, [leader], until=self._latest_send)
        self._do(Wait(RENEWAL_INTERVALS[self._known.trials % len(RENEWAL_INTERVALS)]))
        if self._chance(0.3):  # This is rare, because a rival that misses a write may be unable to win.
            self._complete(self._write([leader], KEY), [leader])
        self._complete(self._read([leader], KEY), [leader])

    def _replace_leader(self, rival: str, voter: str) -> None:
        """Complete a write without the leader, as soon as the voter permits that."""
        successors = (rival, voter)
        self._do(Connect(successors))
        self._do(Timers(successors))
        write = self._put(successors)
        began = self._player.world.now
        while (waited := self._player.world.now - began) < self._unit:
            self._do(Wait(round(max(MIN_RETRY_INTERVAL, BACKOFF * waited), 6)))
            if write.answered_at is not None:
                return
            self._ask(write, successors)
            self._replay_latest(voter, [rival], until=self._latest_send)  # The voter may have refused it so far.
