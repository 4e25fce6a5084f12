# %% [markdown]
# ## The story
#
# Mara's box office has become a national ticket agency. Her store from the log replication lab (lab13) never loses a
# sale, but every read is written to five disks, and one group of servers holds every seat.
#
# *Can you design a replicated store yourself, make it fast, and shard it?*
#
# This lab has no skeleton. **You define the messages between nodes.** You may adapt your code from lab13, or write
# Multi-Paxos, Viewstamped Replication or anything else. Your nodes will run as operating-system processes over TCP
# sockets.

# %%
from ds101.labs.lab14 import moving_shard

moving_shard()

# %% [markdown]
# ## The interface
#
# Every request subclasses `Request`, so an `@on(Request)` handler or a message field of that type accepts them all.
#
# | Message | Meaning |
# |---|---|
# | `Get(client, number, key)` | Read the key. |
# | `Put(client, number, key, value)` | Set the key to `value`. |
# | `CompareAndSet(client, number, key, expected, value)` | Set the key to `value` only if its value is `expected`. `expected=None` means that the key has no value. |
# | `Reply(value)` | The request has been executed. `value` is what the key had **just before**, or `None` if it had none. |
# | `Redirect()` | The client should try another node. The request may still be executed. |
#
# Keys and values may be any strings, including the empty one. Each attempt at a request has its own address, a string
# that your handler receives as the sender. Any node may respond to it or stay silent, and only the first response
# counts. A run has at most 100 keys and a few dozen clients.
#
# Your classes extend `Replica`, a `Node` with these additional names:
#
# | Name | Description |
# |---|---|
# | `self.members` | This node's replica group, including itself. In tasks 1 and 2, these are all nodes. Use it instead of `self.peers` and `self.broadcast`, which span all groups in task 3. |
# | `self.ELECTION_TIMEOUT`, `self.HEARTBEAT_INTERVAL` | Suggested times: `(0.3, 0.6)` and `0.1` seconds. You may change or ignore them. |
# | `self.MOST_ENTRIES` | We suggest compacting a log that has more executed commands than this. The default is 20, and the checks lower it as far as 1. |
#
# A node also has `self.id`, `self.send(to, message)`, `self.storage`, `self.set_timer(timer, after)`,
# `self.cancel_timer(timer)`, `self.now()` and `self.random`. Handlers are called as `handler(self, message, sender)`
# and `handler(self, timer)`.
#
# Messages subclass `Message` with annotated fields, and timers subclass `Timer`.
# Follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) in the introductory lab (lab00). You may
# import `Log` from lab13, but define your own `Entry` and `AppendEntries`, because that lab's hold its own requests.
#
# ### System model
#
# - A group has three to five nodes. Without faults, a message takes at most 8 ms in the simulation.
# - Any node may pause, or crash and restart, and all nodes may crash at once. Only `self.storage` survives. A crash can
#   occur between two assignments to storage, or after only some of a handler's messages have left.
# - The network may lose, duplicate, reorder and delay any message. A duplicate can arrive after any delay, even after a
#   restart. The network may be partitioned, possibly in one direction only.
# - A timer never fires early, but it may fire arbitrarily late, even while its node keeps handling messages. The clocks
#   that `self.now()` reads run at the same rate, even through a crash, but they are not synchronized. There are no
#   Byzantine faults.
# - Each client gives its requests increasing numbers, possibly with gaps. It retries a request at any nodes, and sends
#   its next one only after a `Reply`. It may also give up permanently, or repeat its latest request after the `Reply`.
#   Copies of its earlier requests may still arrive. They must have no effect, and any response to them is ignored.
#
# ### How your store is checked
#
# Run `check` after each step. It runs the steps, which suit any design, and then checks its properties.
#
# An adversary partitions the network, crashes nodes after their storage writes, delays timers and replays old messages.
# Other trials use random faults, also on real processes. The checks judge only what clients see, exceptions, and
# measured costs. A simulated run must stay below 100,000 message events (sends, deliveries and losses) and 20 MB of
# messages. A steady timer does not count, but polling more often than every 20 ms makes the check slow.
#
# **A pass is evidence and not proof.** Grading uses other seeds, so a rare bug can pass here and fail there. Before you
# submit, let the workbench try more seeds.

# %%
from ds101 import Cluster, Message, NodeError, Simulation, Timer, on
from ds101.labs import NotYet, check
from ds101.labs.lab14 import (
    SHARDS,
    CompareAndSet,
    Get,
    Move,
    Put,
    Redirect,
    Replica,
    Reply,
    Request,
    ask,
    shard_of,
)

# %% [markdown]
# ## Task 1 · Make it correct
#
# Write `Store`, a replicated key-value store that is linearizable and executes each request exactly once. It keeps
# replying while a majority of its nodes is connected, and its state stays bounded.
#
# <!-- steps of Store -->
#
# <details><summary>Exact rules</summary>
#
# - *Linearizability.* Each request is executed exactly once, at one instant between its first transmission and its
#   first `Reply`. A request without a `Reply` may take effect later, or never. Every `Reply` to a client's latest write
#   has the same value.
# - *Availability.* Once a majority is running and connected, and any other nodes are down or cut off entirely, a client
#   that tries that majority in turn gets a `Reply` within 60 simulated seconds.
# - *Bounded state.* With the same clients and keys, a node's attributes and storage grow by at most 50% and 20 kB
#   beyond their peak size in the first 100 requests, even if another node is down or leaders keep changing.
# </details>

# %% nbgrader={"grade": false, "grade_id": "store", "locked": false, "schema_version": 3, "solution": true, "task": false}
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
    """A replicated key-value store that is linearizable and available,
    and whose state stays bounded."""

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
        self.storage["vote"] = (term, candidate)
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
    def become_candidate(self, timer: ElectionTimeout):
        self.save_vote(self.term + 1, self.id)
        self.role = "candidate"
        self.voters = {self.id}
        self.await_leader()
        for follower in self.followers:
            self.send(follower, RequestVote(self.term, self.raft_log.last_term, self.raft_log.last_index))

    @on(RequestVote)
    def consider_candidate(self, request: RequestVote, candidate):
        is_up_to_date = (request.last_term, request.last_index) >= (self.raft_log.last_term, self.raft_log.last_index)
        if self.is_current(request.term) and is_up_to_date and self.voted_for in (None, candidate):
            self.save_vote(self.term, candidate)
            self.await_leader()
            self.send(candidate, Vote(self.term))

    @on(Vote)
    def count_vote(self, vote: Vote, voter):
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
    def check_quorum(self, timer: QuorumCheckDue):
        """Resign without a majority. A leader that can send but not receive would otherwise prevent all elections."""
        if len(self.responsive) + 1 < self.majority:
            self.become_follower()
        else:
            self.responsive = set()
            self.set_timer(QuorumCheckDue(), after=self.QUORUM_CHECK_INTERVAL)

    # Replication at the leader

    @on(Request)
    def receive_request(self, request: Request, address):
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
    def send_heartbeats(self, timer: HeartbeatDue):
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
    def receive_append_reply(self, reply: AppendReply, follower):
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
    def receive_entries(self, message: AppendEntries, leader):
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
    def receive_snapshot(self, message: InstallSnapshot, leader):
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


# %% nbgrader={"grade": true, "grade_id": "check-store", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 1401, 1
### END HIDDEN TESTS
check("lab14", Store, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Keep the protocol that orders commands apart from the state machine that executes them.
# </details>
# <details><summary>Hint 2</summary>
#
# List what a node must have stored before it sends each message.
# </details>
# <details><summary>Hint 3</summary>
#
# What does a node need from a snapshot besides the values?
# </details>

# %% [markdown]
# ## Experiment: run your store
#
# Run the next cell or `ds101 run lab14`. **Predict** each result.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab14", Store)

# %% [markdown]
# 1. Write C12, and kill the node that replied. Can you read C12 elsewhere?
# 2. Cut off two running nodes. Which side accepts writes?
#
# <details><summary>Explanation 1</summary>
#
# Yes, at a node with new green marks, because a majority stored it. Writes return the previous value.
# </details>
# <details><summary>Explanation 2</summary>
#
# Neither has a majority until you restart the dead node.
# </details>

# %% [markdown]
# ## Task 2 · Make it fast
#
# Write `FastStore`, which may extend `Store` or start afresh. It must keep the properties of task 1, and meet the four
# targets below, so a correct solution can lose points here. A subclass must call `super().start()`.
#
# <!-- steps of FastStore -->
#
# | Target | Benchmark | Limits |
# |---|---|---|
# | Cheap reads | One client reads from three nodes. | A median latency of 30 ms, and 0.1 storage writes per read on all nodes together |
# | Few messages under load | 32 clients alternate between reads and writes at five nodes. | A median latency of 50 ms, and 2 messages between nodes per request |
# | Quick recovery | Three nodes are idle for a while. Then they take turns at crashing, each time 30 ms after a write began. After several changes of leader, they are idle again. | 25 messages per idle second, and 200 ms from the crash to the next write's `Reply`, for 90% of the crashes |
# | Small messages | One client reads and writes at three nodes with 2 keys, and then 100. | The bytes between nodes per request grow by at most 100% and 2 kB. |
#
# <details><summary>Exact rules</summary>
#
# In the benchmarks, every message takes 5 ms, and handlers and storage take no time. A client begins at the node
# where its last request succeeded. It tries the next node at once if that one is down or sends `Redirect`, and otherwise
# after 50 ms. It pauses for 10 ms when it has tried them all.
# The benchmarks have fixed seeds, so grading measures the same figures. They count only if `FastStore` is linearizable
# and available.
# </details>


# %% nbgrader={"grade": false, "grade_id": "fast-store", "locked": false, "schema_version": 3, "solution": true, "task": false}
# Define any further messages and timers here.
### BEGIN SOLUTION WITHOUT STUB
class Heartbeat(Message):
    """A sign of life that needs no reply. It goes only to a follower that has acknowledged the whole log."""

    term: int
    committed: int


### END SOLUTION


class FastStore(Store):
    """A store that also meets the four targets."""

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
    def receive_heartbeat(self, heartbeat: Heartbeat, leader):
        if self.is_current(heartbeat.term):
            self.follow(leader)
            self.commit(heartbeat.committed)

    def follow(self, leader):
        """Suspect the leader after one missed heartbeat. The followers do so in turn, which avoids a split vote."""
        self.become_follower()
        rank = [member for member in self.members if member != leader].index(self.id)
        self.set_timer(ElectionTimeout(), after=self.HEARTBEAT_INTERVAL + self.HEARTBEAT_MARGIN + rank * self.STAGGER)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-fast-store", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 1402, 1
### END HIDDEN TESTS
check("lab14", FastStore, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# A leader can confirm its leadership with one round of messages (a read index), or hold a lease.
# </details>
# <details><summary>Hint 2</summary>
#
# It can batch requests for a fixed time, or while a round is in flight.
# </details>
# <details><summary>Hint 3</summary>
#
# Followers can watch for heartbeats that they do not answer, or probe the leader when a client turns to them.
# </details>

# %% [markdown]
# ## Task 3 · Shard it
#
# Write `ShardedStore`, which may extend either of your classes. The nodes now form two or three replica groups: `a1` to
# `a3`, `b1` to `b3`, and possibly `d1` to `d3`. The keys are divided into `SHARDS` shards, and `shard_of` returns the
# shard of a key or a request. Each shard has one owner at a time, which a `Move` changes. Clients do not know the
# owners, so any request may reach any node.
#
# | Name | Description |
# |---|---|
# | `Move(client, number, shard, target)` | Give the shard to the group `target`. The value of this request's `Reply` is ignored. |
# | `self.group`, `self.groups` | This node's group name, and a dict of each group's members. |
# | `self.initial_owner(shard)` | The name of the shard's first owner. |
#
# <!-- steps of ShardedStore -->
#
# <details><summary>Exact rules</summary>
#
# Each shard has one administrator, an ordinary client that sends `Move` requests. The moves of one shard therefore
# never overlap, but those of different shards may. A shard may return to an earlier owner, and the target may already
# own it.
#
# - *Linearizability across moves.* Each request is still executed exactly once, even if its shard moves.
# - *Independent groups.* A request gets a `Reply` within 60 seconds once a majority of its shard's owner is running and
#   connected. While a `Move` has no `Reply`, the shard may also need a majority of the target, but never the
#   administrator.
# - *Deletion of moved shards.* After a `Move` has its `Reply`, the source deletes the shard's values, even from its
#   logs, within 10 seconds without faults and then 100 writes to its other shards.
# </details>


# %% nbgrader={"grade": false, "grade_id": "sharded-store", "locked": false, "schema_version": 3, "solution": true, "task": false}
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

    def receive_request(self, request: Request, address):
        if self.machine.serves(shard_of(request)):
            super().receive_request(request, address)
        else:
            self.send(address, Redirect())

    def send_heartbeats(self, timer: HeartbeatDue):
        """Also push the frozen shards. They are in the replicated state, so every new leader resumes their moves."""
        super().send_heartbeats(timer)
        for target, handoff in self.machine.handoffs():
            for member in self.groups[target]:
                self.send(member, handoff)

    @on(Handoff)
    def receive_handoff(self, handoff: Handoff, sender):
        if self.machine.has_received(handoff):  # The machine has only committed state, so any node may confirm this.
            self.send(sender, HandoffDone(handoff.shard, handoff.version))
        elif self.role == "leader":
            self.propose(handoff)

    @on(HandoffDone)
    def receive_handoff_done(self, done: HandoffDone, sender):
        if self.role == "leader" and self.machine.is_awaiting(done):
            self.propose(done)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-sharded-store", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 1403, 1
### END HIDDEN TESTS
check("lab14", ShardedStore, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# A group acts like one server that never crashes if each step of a move is a replicated command.
# </details>
# <details><summary>Hint 2</summary>
#
# Which group keeps repeating which message, and until when?
# </details>
# <details><summary>Hint 3</summary>
#
# How does the receiver recognize a message from an earlier move of the same shard?
# </details>

# %% [markdown]
# ## Experiment: move a shard between real processes
#
# This cell runs your `ShardedStore` as six processes. It sells a seat, moves its shard from group `a` to `b`, kills all
# of `a`, and tries to sell the seat again. `ask` returns the node that replied and the value.
#
# **Predict.** What does the second customer get? What if you killed `a` before the move?

# %% tags=["raises-exception"]
six_nodes = ["a1", "a2", "a3", "b1", "b2", "b3"]
with Cluster(dict.fromkeys(six_nodes, ShardedStore)) as world:
    purchase = CompareAndSet("ada", 1, "seat", None, "Ada")
    print("Ada buys the seat:", ask(world, purchase))
    migration = Move("admin", 1, shard_of("seat"), "b")
    print("The shard moves:", ask(world, migration))
    for node in ("a1", "a2", "a3"):
        world.crash(node)
    purchase = CompareAndSet("bob", 1, "seat", None, "Bob")
    print("Bob tries to buy it:", ask(world, purchase))

# %% [markdown]
# ## Reflection: a design note
#
# Describe your design in about 500 words for its next maintainer. The note is graded
# manually. Double-click *YOUR ANSWER HERE* to edit the cell.
#
# | Part | Points | A full answer |
# |---|--:|---|
# | Protocol | 3 | Names the messages, and says what a node stores before it sends each one. |
# | Safety | 3 | States the invariant that keeps an acknowledged write, and explains why reads and retries are safe. |
# | Targets | 2 | Accounts for your figures, and names one alternative that you rejected and why. |
# | Moves | 2 | Gives the steps of a move, and says who resumes each one after a crash. |
# | Evidence | 2 | Describes one bug that the checks found, and one that they might miss. |

# %% [markdown] nbgrader={"grade": true, "grade_id": "design-note", "locked": false, "points": 12, "schema_version": 3, "solution": true, "task": false}
# **Protocol.** Each group runs Raft, and a separate state machine executes the committed entries. A node stores its
# term and vote as one value before it sends `RequestVote` or `Vote`. It stores its snapshot and entries as another,
# before it sends `AppendEntries` or acknowledges entries or an `InstallSnapshot` with `AppendReply`. A new leader
# appends a `NoOp`. It resigns if no majority replies for a second, because a leader that can only send would otherwise
# prevent elections.
#
# **Safety.** Every leader's log contains all committed entries. A leader commits by counting copies only in its own
# term, and voters refuse a candidate whose log is behind theirs. A write gets its `Reply` only after it is committed.
# The state machine keeps the number and result of each client's latest write, also in snapshots, so a retry gets the
# original result. `Store` puts reads in the log. `FastStore` answers a read once its `NoOp` is committed and a majority
# has replied to a round that began after the read arrived. No newer leader can have committed anything before that
# arrival.
#
# **Targets.** A read takes two round trips, or 20 ms, and writes nothing. Under load, requests wait while a round is in
# flight and then share the eight messages of the next one, which gives about 0.8 messages per request and 30 ms. An
# idle leader sends each follower ten messages per second, of which one is answered, for a total of 22. Followers
# suspect the leader after 115 or 130 ms, depending on their rank, so they rarely split the vote, and recovery takes
# about 140 ms. A round carries only new entries, so its size does not depend on the number of keys. I rejected leases,
# because a new leader must wait for the old lease to expire, and the read index needs no clocks.
#
# **Moves.** The source commits the `Move`, which freezes the shard and increments its version. With every heartbeat,
# the source's leader sends a `Handoff` with the values and sessions to the target. The target commits it if the version
# is new, and then confirms with `HandoffDone`. The source commits that too, and deletes the shard. The frozen shard is
# replicated state, so any new leader of the source resumes the move, even without the administrator. The target only
# reacts. It replies to a retry of the `Move`, which it finds in the shard's sessions.
#
# **Evidence.** This part differs for every student. A typical bug is a group that installs every `Handoff`, so that a
# replayed one overwrites newer values, and the version number is its fix. The checks might miss a read that is
# confirmed by a round that was already in flight, because that needs a delayed reply, a new leader and a completed
# write, in exactly that order.

# %% [markdown]
# ## Summary
#
# - Consensus orders commands, and a separate state machine executes each one once.
# - Every optimization needs its own safety argument.
# - A shard moves together with its deduplication table.
#
# ## Sources
#
# - D. Ongaro, *Consensus: Bridging Theory and Practice*, PhD thesis, Stanford University, 2014. Section 6.4 covers read
#   indexes and leases, and section 10.2 covers batching.
# - R. van Renesse and D. Altinbuken, "Paxos Made Moderately Complex," *ACM Computing Surveys* 47(3), 2015.
# - B. Liskov and J. Cowling, "Viewstamped Replication Revisited," MIT technical report MIT-CSAIL-TR-2012-021, 2012.
