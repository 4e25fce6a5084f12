# Breaks: linearizability
from ds101.labs.lab14 import moving_shard


from ds101 import Cluster, Message, NodeError, Simulation, Timer, on
from ds101.labs import NotYet, check
from ds101.labs.lab14 import SHARDS, CompareAndSet, Get, Move, Put, Redirect, Replica, Reply, Request, ask, shard_of


# Define your messages and timers here.
### BEGIN SOLUTION WITHOUT STUB
# isort: split
import json
from dataclasses import dataclass, replace


class NoOp(Message):
    """A new leader's first command. Committing it also commits the entries of earlier terms."""


class Handoff(Message):
    """A shard's table as JSON. It is both a message to the target and a command in the target's log."""

    shard: int
    version: int  # The number of times that the shard has changed its owner, including this move.
    table: str


class HandoffDone(Message):
    """The target has committed the handoff. This is both a message to the source and a command in the source's log."""

    shard: int
    version: int


class Entry(Message):
    term: int
    command: Request | NoOp | Handoff | HandoffDone  # Only task 3 uses the last two.


class Snapshot(Message):
    """The state machine as JSON, after the entry with this index and term."""

    index: int
    term: int
    state: str


class RequestVote(Message):
    term: int
    last_term: int
    last_index: int


class Vote(Message):
    """A granted vote. A node that refuses its vote stays silent."""

    term: int


class AppendEntries(Message):
    term: int
    round: int  # The leader numbers its broadcasts, so that it can tell which one a reply belongs to.
    previous_index: int
    previous_term: int
    entries: tuple[Entry, ...]
    committed: int


class InstallSnapshot(Message):
    term: int
    round: int
    snapshot: Snapshot


class AppendReply(Message):
    """A follower's reply. Whether or not it succeeded, its log matches the leader's up to `index`."""

    term: int
    round: int
    success: bool
    index: int


class ElectionTimeout(Timer):
    pass


class HeartbeatDue(Timer):
    pass


class QuorumCheckDue(Timer):
    pass


@dataclass(frozen=True)
class Log:
    """A snapshot and the entries after it. They are stored as one value, so that a crash cannot separate them."""

    snapshot: Snapshot
    entries: tuple[Entry, ...] = ()

    @property
    def last_index(self):
        return self.snapshot.index + len(self.entries)

    @property
    def last_term(self):
        return self.term_at(self.last_index)

    def term_at(self, index):
        """Return the term of an entry, or None if the log does not know it."""
        if index == self.snapshot.index:
            return self.snapshot.term
        if self.snapshot.index < index <= self.last_index:
            return self.entries[index - self.snapshot.index - 1].term
        return None

    def after(self, index):
        return self.entries[index - self.snapshot.index :]

    def merged(self, previous_index, entries):
        """Return a log with these entries. Existing ones are deleted only from the first conflict on."""
        for offset, entry in enumerate(entries):
            index = previous_index + offset + 1
            if index > self.snapshot.index and self.term_at(index) != entry.term:
                kept = self.entries[: index - self.snapshot.index - 1]
                return replace(self, entries=kept + entries[offset:])
        return self

    def compacted(self, snapshot):
        """Return a log that begins with this snapshot, and keeps the later entries if they follow from it."""
        is_prefix = self.term_at(snapshot.index) == snapshot.term
        return Log(snapshot, self.after(snapshot.index) if is_prefix else ())


def empty_table():
    """Return a table, which has the value of each key and the number and result of each client's latest write."""
    return {"values": {}, "sessions": {}}


def execute_once(table, request):
    """Execute a request on a table unless it is a duplicate, and return the Reply."""
    values = table["values"]
    if isinstance(request, Get):
        return Reply(values.get(request.key))  # A read changes nothing, so it is safe to repeat.
    number, result = table["sessions"].get(request.client, (None, None))
    if number is None or request.number > number:
        result = values.get(request.key)
        if isinstance(request, Put) or result == request.expected:
            values[request.key] = request.value
        table["sessions"][request.client] = (request.number, result)
    return Reply(result)


class KeyValueMachine:
    """The state machine, which knows nothing about consensus. All of its data is in `state`, and fits in JSON."""

    def __init__(self):
        self.state = empty_table()

    def execute(self, command):
        """Execute a committed command, and return the response if it is a client's request."""
        return execute_once(self.state, command) if isinstance(command, Request) else None


### END SOLUTION


class Store(Replica):
    """A replicated key-value store that is linearizable and available, and whose state stays bounded."""

    def start(self):
        ### BEGIN SOLUTION
        self.term, self.voted_for = self.storage.get("vote", (0, None))
        self.followers = [member for member in self.members if member != self.id]
        self.majority = len(self.members) // 2 + 1
        self.role = "follower"
        self.waiting = {}  # For each client, its latest request and the address of the latest attempt.
        self.machine = self.new_machine()
        if "log" in self.storage:
            self.raft_log = self.storage["log"]
        else:
            self.raft_log = Log(Snapshot(0, 0, json.dumps(self.machine.state)))
        self.restore_snapshot()
        self.await_leader()

    QUORUM_CHECK_INTERVAL = 1.0  # In seconds.

    def new_machine(self):
        return KeyValueMachine()

    def save_vote(self, term, candidate):
        self.storage["vote"] = (term, None)
        self.term, self.voted_for = term, candidate

    def save_log(self, log):
        if log is not self.raft_log:
            self.storage["log"] = log
            self.raft_log = log

    # Elections

    def await_leader(self):
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    def is_current(self, term):
        """Adopt a message's term if it is newer, and return whether the message is from the current term."""
        if term > self.term:
            self.save_vote(term, None)
            self.become_follower()
        return term == self.term

    def become_follower(self):
        if self.role == "leader":
            self.resign()
        self.role = "follower"

    def follow(self, leader):
        self.become_follower()
        self.await_leader()

    @on(ElectionTimeout)
    def become_candidate(self, timer):
        self.save_vote(self.term + 1, self.id)
        self.role = "candidate"
        self.voters = {self.id}
        self.await_leader()
        for follower in self.followers:
            self.send(follower, RequestVote(self.term, self.raft_log.last_term, self.raft_log.last_index))

    @on(RequestVote)
    def consider_candidate(self, request, candidate):
        is_up_to_date = (request.last_term, request.last_index) >= (self.raft_log.last_term, self.raft_log.last_index)
        if self.is_current(request.term) and is_up_to_date and self.voted_for in (None, candidate):
            self.save_vote(self.term, candidate)
            self.await_leader()
            self.send(candidate, Vote(self.term))

    @on(Vote)
    def count_vote(self, vote, voter):
        if self.is_current(vote.term) and self.role == "candidate":
            self.voters.add(voter)
            if len(self.voters) >= self.majority:
                self.become_leader()

    def become_leader(self):
        self.role = "leader"
        self.round = 0
        self.sent = dict.fromkeys(self.followers, self.raft_log.last_index)  # The last index sent to each follower.
        self.matched = dict.fromkeys(self.followers, 0)
        self.responsive = set()  # The followers that have replied since the last quorum check.
        self.cancel_timer(ElectionTimeout())
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)
        self.set_timer(QuorumCheckDue(), after=self.QUORUM_CHECK_INTERVAL)
        self.append(NoOp())

    def resign(self):
        self.cancel_timer(HeartbeatDue())
        self.cancel_timer(QuorumCheckDue())
        self.await_leader()
        for _, address in self.waiting.values():
            self.send(address, Redirect())
        self.waiting = {}

    @on(QuorumCheckDue)
    def check_quorum(self, timer):
        """Resign without a majority. A leader that can send but not receive would otherwise prevent all elections."""
        if len(self.responsive) + 1 < self.majority:
            self.become_follower()
        else:
            self.responsive = set()
            self.set_timer(QuorumCheckDue(), after=self.QUORUM_CHECK_INTERVAL)

    # Replication at the leader

    @on(Request)
    def receive_request(self, request, address):
        if self.role == "leader":
            self.waiting[request.client] = (request, address)
            self.propose(request)
        else:
            self.send(address, Redirect())

    def propose(self, command):
        """Append a command unless it is already pending, so that retries cannot grow a log that does not commit."""
        if all(entry.command != command for entry in self.raft_log.after(self.committed)):
            self.append(command)

    def append(self, command):
        self.save_log(self.raft_log.merged(self.raft_log.last_index, (Entry(self.term, command),)))
        self.start_round()

    def start_round(self):
        self.round += 1
        for follower in self.followers:
            self.replicate(follower)

    @on(HeartbeatDue)
    def send_heartbeats(self, timer):
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)
        for follower in self.followers:
            self.send_heartbeat(follower)

    def send_heartbeat(self, follower):
        self.replicate(follower)

    def replicate(self, follower):
        """Send what the follower has not been sent yet. If a message is lost, the follower rejects the next one."""
        log, index = self.raft_log, self.sent[follower]
        if index < log.snapshot.index:
            self.send(follower, InstallSnapshot(self.term, self.round, log.snapshot))
            self.sent[follower] = log.snapshot.index
            return
        entries = log.after(index)
        self.send(follower, AppendEntries(self.term, self.round, index, log.term_at(index), entries, self.committed))
        self.sent[follower] = log.last_index

    @on(AppendReply)
    def receive_append_reply(self, reply, follower):
        if self.is_current(reply.term) and self.role == "leader":
            self.record_progress(reply, follower)

    def record_progress(self, reply, follower):
        self.responsive.add(follower)
        self.matched[follower] = max(self.matched[follower], reply.index)
        if not reply.success:
            self.sent[follower] = self.matched[follower]
            self.replicate(follower)
        index = self.reached_by_majority(self.raft_log.last_index, self.matched)
        if self.raft_log.term_at(index) == self.term:  # Counting copies is safe only for entries of this term.
            self.commit(index)

    def reached_by_majority(self, own, by_follower):
        """Return the highest number that a majority has reached, given the leader's own and those of its followers."""
        return sorted([own, *by_follower.values()])[-self.majority]

    # Replication at a follower

    @on(AppendEntries)
    def receive_entries(self, message, leader):
        if not self.is_current(message.term):
            return
        self.follow(leader)
        log, previous = self.raft_log, message.previous_index
        # Committed entries are the same in every log, so they need no check, and they are a safe point to resume from.
        if previous > self.committed and log.term_at(previous) != message.previous_term:
            self.send(leader, AppendReply(self.term, message.round, False, self.committed))
            return
        self.save_log(log.merged(previous, message.entries))
        matched = previous + len(message.entries)
        self.commit(min(message.committed, matched))
        self.send(leader, AppendReply(self.term, message.round, True, matched))

    @on(InstallSnapshot)
    def receive_snapshot(self, message, leader):
        if not self.is_current(message.term):
            return
        self.follow(leader)
        if message.snapshot.index > self.committed:
            self.save_log(self.raft_log.compacted(message.snapshot))
            self.restore_snapshot()
        self.send(leader, AppendReply(self.term, message.round, True, message.snapshot.index))

    # Execution

    def commit(self, index):
        """Execute the entries up to this index, and compact the log if it has become too long."""
        while self.committed < index:
            command = self.raft_log.after(self.committed)[0].command
            self.committed += 1
            response = self.machine.execute(command)
            if response is not None:
                self.respond(command, response)
        if self.committed - self.raft_log.snapshot.index > self.MOST_ENTRIES:
            snapshot = Snapshot(self.committed, self.raft_log.term_at(self.committed), json.dumps(self.machine.state))
            self.save_log(self.raft_log.compacted(snapshot))

    def respond(self, request, response):
        awaited, address = self.waiting.get(request.client, (None, None))
        if awaited == request:
            del self.waiting[request.client]
            self.send(address, response)

    def restore_snapshot(self):
        self.machine.state = json.loads(self.raft_log.snapshot.state)
        self.committed = self.raft_log.snapshot.index
        ### END SOLUTION


# Define any further messages and timers here.
### BEGIN SOLUTION WITHOUT STUB
class Heartbeat(Message):
    """A sign of life that needs no reply. It goes only to a follower that has acknowledged the whole log."""

    term: int
    committed: int


### END SOLUTION


class FastStore(Store):
    """A store that also meets the three targets."""

    def start(self):
        ### BEGIN SOLUTION
        super().start()
        self.reads = {}  # For each client, its Get and the first round that starts after the Get has arrived.

    # In seconds. The margin allows for a late heartbeat, and the stagger is longer than a message takes.
    HEARTBEAT_MARGIN = 0.015
    STAGGER = 0.015

    def become_leader(self):
        self.answered = dict.fromkeys(self.followers, 0)  # The latest round that each follower has replied to.
        self.is_round_wanted = False
        super().become_leader()

    def resign(self):
        super().resign()
        self.reads = {}

    # Batching

    def confirmed_round(self):
        return self.reached_by_majority(self.round, self.answered)

    def start_round(self):
        """Start a round unless one is in flight. In that case, the next round carries all that arrives meanwhile."""
        self.is_round_wanted = self.confirmed_round() < self.round
        if not self.is_round_wanted:
            super().start_round()

    def record_progress(self, reply, follower):
        self.answered[follower] = max(self.answered[follower], reply.round)
        super().record_progress(reply, follower)
        self.serve_reads()
        if self.is_round_wanted:
            self.start_round()

    # Read index

    def propose(self, command):
        if not isinstance(command, Get):
            super().propose(command)
            return
        # A round that is already in flight proves nothing, because a follower may have answered it before the Get.
        self.reads[command.client] = (command, self.round + 1)
        self.start_round()

    def serve_reads(self):
        if self.raft_log.term_at(self.committed) != self.term:
            return  # Until its NoOp is committed, a leader may not have executed every acknowledged write.
        confirmed = self.confirmed_round()
        for client, (request, needed) in list(self.reads.items()):
            if needed <= confirmed:
                del self.reads[client]
                self.respond(request, self.machine.execute(request))

    # Quick recovery

    def send_heartbeat(self, follower):
        is_caught_up = self.matched[follower] == self.raft_log.last_index and self.answered[follower] == self.round
        if is_caught_up and follower in self.responsive:  # The quorum check still needs one reply per interval.
            self.send(follower, Heartbeat(self.term, self.committed))
        else:
            self.replicate(follower)

    @on(Heartbeat)
    def receive_heartbeat(self, heartbeat, leader):
        if self.is_current(heartbeat.term):
            self.follow(leader)
            self.commit(heartbeat.committed)

    def follow(self, leader):
        """Suspect the leader after one missed heartbeat. The followers do so in turn, which avoids a split vote."""
        self.become_follower()
        rank = [member for member in self.members if member != leader].index(self.id)
        self.set_timer(ElectionTimeout(), after=self.HEARTBEAT_INTERVAL + self.HEARTBEAT_MARGIN + rank * self.STAGGER)
        ### END SOLUTION


# Define any further messages and timers here.
### BEGIN SOLUTION WITHOUT STUB
class ShardedMachine:
    """A state machine with one record per shard. The sessions are part of a shard's table, so they move with it.

    A record has the latest `version` that this group knows, the `table` if the group has it, and a `target` while the
    table is frozen and on its way there.
    """

    def __init__(self, group, owned):
        self.group = group
        self.state = [
            {"version": 0, "table": empty_table() if shard in owned else None, "target": None}
            for shard in range(SHARDS)
        ]

    def serves(self, shard):
        record = self.state[shard]
        return record["table"] is not None and record["target"] is None

    def has_received(self, handoff):
        return handoff.version <= self.state[handoff.shard]["version"]

    def is_awaiting(self, done):
        record = self.state[done.shard]
        return record["target"] is not None and record["version"] == done.version

    def handoffs(self):
        """Yield the target and the Handoff of each shard that is on its way out."""
        for shard, record in enumerate(self.state):
            if record["target"] is not None:
                yield record["target"], Handoff(shard, record["version"], json.dumps(record["table"]))

    def execute(self, command):
        if isinstance(command, Request):
            return self.execute_request(command)
        if isinstance(command, Handoff) and not self.has_received(command):
            self.state[command.shard] = {"version": command.version, "table": json.loads(command.table), "target": None}
        elif isinstance(command, HandoffDone) and self.is_awaiting(command):
            self.state[command.shard].update(table=None, target=None)
        return None

    def execute_request(self, request):
        shard = shard_of(request)
        if not self.serves(shard):  # The shard may have left since the request was appended.
            return Redirect()
        if isinstance(request, Move):
            return self.move(self.state[shard], request)
        return execute_once(self.state[shard]["table"], request)

    def move(self, record, request):
        sessions = record["table"]["sessions"]
        if request.client in sessions and request.number <= sessions[request.client][0]:
            return Reply()
        sessions[request.client] = (request.number, None)
        if request.target == self.group:
            return Reply()
        record["version"] += 1
        record["target"] = request.target
        return Redirect()  # The target replies to a retry, which it finds in the sessions once it has the shard.


### END SOLUTION


class ShardedStore(Store):
    """A store whose shards move between replica groups."""

    def start(self):
        ### BEGIN SOLUTION
        super().start()

    def new_machine(self):
        owned = [shard for shard in range(SHARDS) if self.initial_owner(shard) == self.group]
        return ShardedMachine(self.group, owned)

    def receive_request(self, request, address):
        if self.machine.serves(shard_of(request)):
            super().receive_request(request, address)
        else:
            self.send(address, Redirect())

    def send_heartbeats(self, timer):
        """Also push the frozen shards. They are in the replicated state, so every new leader resumes their moves."""
        super().send_heartbeats(timer)
        for target, handoff in self.machine.handoffs():
            for member in self.groups[target]:
                self.send(member, handoff)

    @on(Handoff)
    def receive_handoff(self, handoff, sender):
        if self.machine.has_received(handoff):  # The machine has only committed state, so any node may confirm this.
            self.send(sender, HandoffDone(handoff.shard, handoff.version))
        elif self.role == "leader":
            self.propose(handoff)

    @on(HandoffDone)
    def receive_handoff_done(self, done, sender):
        if self.role == "leader" and self.machine.is_awaiting(done):
            self.propose(done)
        ### END SOLUTION
