"""A correct solution of lab14 that uses Multi-Paxos.

Slots are decided in any order and executed in order. Each accepted slot has its own storage key until a snapshot covers
it. Followers forward requests to the leader. `FastStore` adds leases, batching and probes. In `ShardedStore`, the
source announces a move and the target pulls the shard.
"""

from dataclasses import dataclass, field, replace

from ds101 import Message, Timer, on
from ds101.labs.lab14 import SHARDS, Get, Move, Put, Redirect, Replica, Reply, Request, shard_of


class Step(Message):
    """The base class of the commands that come from the nodes themselves."""


Command = Request | Step
Batch = tuple[Command, ...]  # The commands of one slot. An empty batch fills a gap.


@dataclass
class Shard:
    """One group's view of a shard. The sessions belong to the shard, so that they move with its values."""

    owner: str
    epoch: int = 0  # The number of times that the shard has changed owners.
    is_leaving: bool = False  # Whether this group keeps the data only for the new owner to pull.
    values: dict[str, str] = field(default_factory=dict)
    sessions: dict[str, tuple[int, str | None]] = field(default_factory=dict)  # Each client's last write and result.

    def copy(self) -> Shard:
        return replace(self, values=dict(self.values), sessions=dict(self.sessions))

    def has_executed(self, request: Request) -> bool:
        return request.client in self.sessions and request.number <= self.sessions[request.client][0]


class Snapshot(Message):
    executed: int
    shards: list[Shard]


class Canvass(Message):
    """A pre-vote, which keeps a node that cannot hear a majority from raising everyone's ballot."""

    ballot: int


class Support(Message):
    ballot: int


class Prepare(Message):
    ballot: int
    executed: int


class Accept(Message):
    ballot: int
    slot: int
    batch: Batch


class Promise(Message):
    """A promise with the slots that the acceptor has not executed, and a snapshot if the candidate is behind."""

    ballot: int
    accepted: list[Accept]
    snapshot: Snapshot | None


class Accepted(Message):
    ballot: int
    slot: int


class Preempted(Message):
    ballot: int


class Decide(Message):
    slot: int
    batch: Batch


class Heartbeat(Message):
    ballot: int
    executed: int


class HeartbeatReply(Message):
    ballot: int
    is_behind: bool


class Forward(Message):
    command: Command
    address: str | None


class ElectionTimeout(Timer):
    pass


class HeartbeatDue(Timer):
    pass


class Store(Replica):
    """A replicated key-value store. Ballot `b` belongs to member `b % len(self.members)`."""

    PIPELINE = 4  # The number of unexecuted slots that a leader may have proposed.
    WINDOW = 8  # A node ignores slots this far ahead, so that its log stays bounded while it has a gap.

    def start(self) -> None:
        self.others = tuple(member for member in self.members if member != self.id)
        self.majority = len(self.members) // 2 + 1
        self.promised = self.storage.get("promised", 0)
        self.decided: dict[int, Batch] = {}  # The slots that wait for an earlier one.
        self.waiting: dict[str, tuple[Request, str]] = {}  # Each client's latest request and its address.
        initial_shards = [Shard(self.initial_owner(index)) for index in range(SHARDS)]
        self.load(self.storage.get("snapshot", Snapshot(0, initial_shards)))
        self.become_follower()

    def multicast(self, message: Message) -> None:
        for member in self.others:
            self.send(member, message)

    def reset_election_timer(self) -> None:
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    # Ballots and elections

    @property
    def leader(self) -> str:
        """The owner of the highest known ballot, which is the best guess at the leader."""
        return self.members[self.promised % len(self.members)]

    @property
    def next_ballot(self) -> int:
        size = len(self.members)
        return (self.promised // size + 1) * size + self.members.index(self.id)

    def may_promise(self) -> bool:
        return True

    def become_follower(self) -> None:
        self.is_leader = False
        self.supporters: set[str] = set()  # This is empty unless the node is canvassing.
        self.promises: dict[str, list[Accept]] = {}  # This is empty unless the node is a candidate.
        self.responders: set[str] = set()
        self.recovered: dict[int, Batch] = {}
        self.queue: list[Batch] = []
        self.proposals: dict[int, tuple[Accept, set[str]]] = {}  # Each undecided proposal and its acceptors.
        self.cancel_timer(HeartbeatDue())
        self.reset_election_timer()

    def adopt(self, ballot: int) -> None:
        if ballot > self.promised:
            self.storage["promised"] = ballot
            self.promised = ballot
            self.become_follower()

    def follow(self, ballot: int, sender: str) -> bool:
        """Follow the owner of a ballot unless a higher one has been promised, and return whether this node does."""
        if ballot < self.promised:
            self.send(sender, Preempted(self.promised))
            return False
        self.adopt(ballot)
        self.supporters.clear()
        self.reset_election_timer()
        return True

    @on(Preempted)
    def on_preempted(self, preempted: Preempted, sender: str) -> None:
        self.adopt(preempted.ballot)

    @on(ElectionTimeout)
    def on_election_timeout(self, timer: ElectionTimeout) -> None:
        # A leader gets here if no majority answers its heartbeats. It must stop them, or no follower would time out.
        if self.is_leader:
            self.become_follower()
        else:
            self.canvass()

    def canvass(self) -> None:
        self.supporters = {self.id}
        self.multicast(Canvass(self.next_ballot))
        self.reset_election_timer()

    @on(Canvass)
    def on_canvass(self, canvass: Canvass, sender: str) -> None:
        if self.may_promise():
            self.send(sender, Support(canvass.ballot))

    @on(Support)
    def on_support(self, support: Support, sender: str) -> None:
        if not self.supporters or support.ballot != self.next_ballot:
            return
        self.supporters.add(sender)
        if len(self.supporters) >= self.majority and self.may_promise():
            self.adopt(support.ballot)  # Storing the ballot ensures that no later incarnation uses it again.
            self.promises = {self.id: self.unexecuted_accepts()}
            self.multicast(Prepare(self.promised, self.executed))

    def unexecuted_accepts(self) -> list[Accept]:
        return [self.storage[key] for slot, key in self.stored_slots() if slot >= self.executed]

    @on(Prepare)
    def on_prepare(self, prepare: Prepare, sender: str) -> None:
        if self.may_promise() and self.follow(prepare.ballot, sender):
            snapshot = self.snapshot() if self.executed > prepare.executed else None
            self.send(sender, Promise(prepare.ballot, self.unexecuted_accepts(), snapshot))

    @on(Promise)
    def on_promise(self, promise: Promise, sender: str) -> None:
        if not self.promises or promise.ballot != self.promised:
            return
        if promise.snapshot is not None:
            self.on_snapshot(promise.snapshot, sender)
        self.promises[sender] = promise.accepted
        if len(self.promises) >= self.majority:
            self.become_leader()

    def become_leader(self) -> None:
        accepts = [accept for accepted in self.promises.values() for accept in accepted]
        accepts.sort(key=lambda accept: accept.ballot)  # In each slot, the highest ballot comes last and wins.
        self.recovered = {accept.slot: accept.batch for accept in accepts if accept.slot >= self.executed}
        self.first_free_slot = max(self.recovered, default=-1) + 1
        self.next_slot = self.executed
        self.is_leader = True
        self.promises.clear()
        self.supporters.clear()
        self.reset_election_timer()
        self.on_heartbeat_due(HeartbeatDue())
        self.propose()
        for request, address in list(self.waiting.values()):
            self.submit(request, address)

    # Heartbeats

    @on(HeartbeatDue)
    def on_heartbeat_due(self, timer: HeartbeatDue) -> None:
        self.multicast(Heartbeat(self.promised, self.executed))
        for accept, _ in self.proposals.values():
            self.multicast(accept)
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)

    @on(Heartbeat)
    def on_heartbeat(self, heartbeat: Heartbeat, sender: str) -> None:
        if self.follow(heartbeat.ballot, sender):
            self.waiting.clear()  # A follower keeps requests only in case it has to take over.
            self.answer_heartbeat(self.executed < heartbeat.executed)

    def answer_heartbeat(self, is_behind: bool) -> None:
        self.send(self.leader, HeartbeatReply(self.promised, is_behind))

    @on(HeartbeatReply)
    def on_heartbeat_reply(self, reply: HeartbeatReply, sender: str) -> None:
        if not self.is_leader or reply.ballot != self.promised:
            return
        if reply.is_behind:
            self.send(sender, self.snapshot())
        self.responders.add(sender)
        if len(self.responders) + 1 >= self.majority:
            self.responders.clear()
            self.reset_election_timer()

    # Requests

    @on(Request)
    def on_request(self, request: Request, sender: str) -> None:
        self.route(request, sender)

    def route(self, command: Command, address: str | None = None) -> None:
        """Get a command to the leader. Only a client's request has an address."""
        self.submit(command, address)
        if self.leader != self.id:
            self.send(self.leader, Forward(command, address))

    @on(Forward)
    def on_forward(self, forward: Forward, sender: str) -> None:
        self.submit(forward.command, forward.address)  # A second hop could send the command around in a circle.

    def submit(self, command: Command, address: str | None) -> None:
        if address is not None:
            latest, _ = self.waiting.get(command.client, (command, address))
            if command.number < latest.number:
                return
            self.waiting[command.client] = (command, address)
        if self.is_leader and not self.is_in_flight(command):
            self.admit(command)

    def is_in_flight(self, command: Command) -> bool:
        proposed = [accept.batch for accept, _ in self.proposals.values()]
        return any(command in batch for batch in self.queue + proposed)

    def admit(self, command: Command) -> None:
        self.queue.append((command,))
        self.propose()

    def respond(self, request: Request, response: Message) -> None:
        latest, address = self.waiting.get(request.client, (None, None))
        if latest == request:
            del self.waiting[request.client]
            if self.is_leader:
                self.send(address, response)

    # Deciding slots

    def propose(self) -> None:
        """Fill the pipeline, first with the slots of earlier leaders and then with new commands."""
        self.next_slot = max(self.next_slot, self.executed)
        while self.next_slot < self.executed + self.PIPELINE:
            if self.next_slot < self.first_free_slot:
                batch = self.recovered.get(self.next_slot, ())
            elif self.queue:
                batch = self.queue.pop(0)
            else:
                break
            accept = Accept(self.promised, self.next_slot, batch)
            self.storage[f"slot {accept.slot}"] = accept
            self.proposals[accept.slot] = (accept, {self.id})
            self.multicast(accept)
            self.next_slot += 1
        if self.next_slot >= self.first_free_slot:
            self.recovered.clear()

    @on(Accept)
    def on_accept(self, accept: Accept, sender: str) -> None:
        if not self.follow(accept.ballot, sender) or accept.slot >= self.executed + self.WINDOW:
            return
        key = f"slot {accept.slot}"
        # An executed slot is already decided, so it needs no further copy.
        if accept.slot >= self.executed and self.storage.get(key) != accept:
            self.storage[key] = accept
        self.send(sender, Accepted(accept.ballot, accept.slot))

    @on(Accepted)
    def on_accepted(self, accepted: Accepted, sender: str) -> None:
        if accepted.ballot != self.promised or accepted.slot not in self.proposals:
            return
        accept, acceptors = self.proposals[accepted.slot]
        acceptors.add(sender)
        if len(acceptors) >= self.majority:
            del self.proposals[accept.slot]
            decide = Decide(accept.slot, accept.batch)
            self.multicast(decide)
            self.on_decide(decide, self.id)

    @on(Decide)
    def on_decide(self, decide: Decide, sender: str) -> None:
        if self.executed <= decide.slot < self.executed + self.WINDOW:
            self.decided[decide.slot] = decide.batch
            self.execute_decided()

    # The state machine

    def execute_decided(self) -> None:
        while self.executed in self.decided:
            batch = self.decided.pop(self.executed)
            for command in batch:
                self.execute(command)
            self.executed += 1
            self.uncompacted += max(len(batch), 1)
        if self.uncompacted > self.MOST_ENTRIES:
            self.compact()
        if self.is_leader:
            self.propose()

    def execute(self, request: Request) -> None:
        shard = self.shards[shard_of(request)]
        if isinstance(request, Get):
            self.respond(request, Reply(shard.values.get(request.key)))
            return
        if not shard.has_executed(request):
            previous = shard.values.get(request.key)
            if isinstance(request, Put) or previous == request.expected:
                shard.values[request.key] = request.value
            shard.sessions[request.client] = (request.number, previous)
        _, result = shard.sessions[request.client]
        self.respond(request, Reply(result))

    # Snapshots

    def snapshot(self) -> Snapshot:
        return Snapshot(self.executed, [shard.copy() for shard in self.shards])

    def load(self, snapshot: Snapshot) -> None:
        self.executed = snapshot.executed  # The number of executed slots, which is also the next slot to execute.
        self.shards = [shard.copy() for shard in snapshot.shards]
        self.uncompacted = 0

    def stored_slots(self) -> list[tuple[int, str]]:
        return [(int(key.removeprefix("slot ")), key) for key in self.storage if key.startswith("slot ")]

    def compact(self) -> None:
        self.storage["snapshot"] = self.snapshot()  # This comes first, because a crash may follow any write.
        for slot, key in self.stored_slots():
            if slot < self.executed:
                del self.storage[key]
        self.uncompacted = 0

    @on(Snapshot)
    def on_snapshot(self, snapshot: Snapshot, sender: str) -> None:
        if snapshot.executed > self.executed and not self.is_leader:
            self.load(snapshot)
            self.compact()
            self.decided = {slot: batch for slot, batch in self.decided.items() if slot >= self.executed}
            self.execute_decided()


class RenewLease(Message):
    ballot: int
    sent_at: float  # Only the leader interprets this time, because clocks are not synchronized.


class GrantLease(Message):
    ballot: int
    sent_at: float


class Probe(Message):
    pass


class ProbeReply(Message):
    pass


class ProbeTimeout(Timer):
    pass


class BatchDue(Timer):
    pass


class FastStore(Store):
    """A store that reads under a lease, batches writes, and probes the leader instead of answering heartbeats."""

    LEASE = 0.06  # A lease delays the next election, so it is short, and only reads renew it.
    BATCH_DELAY = 0.01
    PROBE_TIMEOUT = 0.025

    def start(self) -> None:
        super().start()
        self.granted_until = self.now() + self.LEASE  # The previous incarnation may have granted a lease.
        self.is_probing = False
        self.probe_timeout = self.PROBE_TIMEOUT

    def become_follower(self) -> None:
        super().become_follower()
        self.suspects_leader = False
        self.renewed_at = float("-inf")
        self.grants: dict[str, float] = {}  # When each follower's grant ends, on this node's clock.
        self.reads: dict[str, tuple[Get, float]] = {}  # Each client's unanswered read and when it arrived.
        self.batch: list[Command] = []
        self.cancel_timer(BatchDue())

    def admit(self, command: Command) -> None:
        if isinstance(command, Get):
            self.read(command)
        elif command not in self.batch:
            if not self.batch:
                self.set_timer(BatchDue(), after=self.BATCH_DELAY)
            self.batch.append(command)

    @on(BatchDue)
    def on_batch_due(self, timer: BatchDue) -> None:
        self.queue.append(tuple(self.batch))
        self.batch.clear()
        self.propose()

    def execute_decided(self) -> None:
        super().execute_decided()
        self.probe_timeout = self.PROBE_TIMEOUT
        self.serve_reads()

    # Leases

    def may_promise(self) -> bool:
        return self.now() >= self.granted_until

    def lease_end(self) -> float:
        """Return the time before which no other node can be elected, as long as this one leads."""
        ends = sorted(self.grants.values(), reverse=True)
        needed = self.majority - 1
        return ends[needed - 1] if len(ends) >= needed else float("-inf")

    def read(self, get: Get) -> None:
        now = self.now()
        if now >= self.renewed_at + self.LEASE:  # Otherwise, the last renewal covers this read, even if in flight.
            self.renewed_at = now
            self.multicast(RenewLease(self.promised, now))
        self.reads[get.client] = (get, now)
        self.serve_reads()

    def serve_reads(self) -> None:
        """Answer the reads that arrived before the end of the lease, when no later leader could have written."""
        if not self.reads or self.executed < self.first_free_slot:
            return
        lease_end = self.lease_end()
        for get, arrived_at in list(self.reads.values()):
            if arrived_at < lease_end:
                del self.reads[get.client]
                self.execute(get)

    @on(RenewLease)
    def on_renew_lease(self, renew: RenewLease, sender: str) -> None:
        if self.follow(renew.ballot, sender):
            self.granted_until = self.now() + self.LEASE
            self.send(sender, GrantLease(renew.ballot, renew.sent_at))

    @on(GrantLease)
    def on_grant_lease(self, grant: GrantLease, sender: str) -> None:
        if self.is_leader and grant.ballot == self.promised:
            end = grant.sent_at + self.LEASE  # The follower started counting later, so its grant ends later.
            self.grants[sender] = max(end, self.grants.get(sender, end))
            self.serve_reads()

    # Failure detection

    def answer_heartbeat(self, is_behind: bool) -> None:
        if is_behind:
            super().answer_heartbeat(is_behind)

    def on_election_timeout(self, timer: ElectionTimeout) -> None:
        # Silence is normal for this leader. If it cannot hear its followers, their probes reveal that.
        if not self.is_leader:
            self.canvass()

    def on_request(self, request: Request, sender: str) -> None:
        super().on_request(request, sender)
        self.probe()

    def probe(self) -> None:
        if self.is_leader or self.is_probing:
            return
        self.is_probing = True
        self.suspects_leader = True
        if self.leader != self.id:
            self.send(self.leader, Probe())
        self.set_timer(ProbeTimeout(), after=(self.probe_timeout, 1.5 * self.probe_timeout))

    @on(Probe)
    def on_probe(self, probe: Probe, sender: str) -> None:
        if self.is_leader:
            self.send(sender, ProbeReply())

    @on(ProbeReply)
    def on_probe_reply(self, reply: ProbeReply, sender: str) -> None:
        self.suspects_leader = False

    @on(ProbeTimeout)
    def on_probe_timeout(self, timer: ProbeTimeout) -> None:
        self.is_probing = False
        if self.suspects_leader and not self.is_leader:
            # Backing off lets an election finish on a slow network.
            self.probe_timeout = min(2 * self.probe_timeout, self.ELECTION_TIMEOUT[0])
            self.canvass()
        if self.waiting:
            self.probe()


class Announce(Message):
    index: int
    epoch: int


class Pull(Message):
    index: int
    epoch: int


class Install(Step):
    """The answer to a `Pull`, and the command with which the target takes over the shard."""

    index: int
    shard: Shard


class Release(Step):
    """The target's confirmation of a move, and the command with which the source deletes the shard."""

    index: int
    epoch: int


class AnnounceDue(Timer):
    pass


class ShardedStore(Store):
    """A store whose shards move between groups.

    The source freezes a shard by executing `Move`, and announces it until the target confirms that it has pulled and
    installed it. The `Reply` comes from the target, which finds the administrator's retry in the shard's sessions.
    Any node may speak for its group, because executed state is final and epochs identify old messages.
    """

    def start(self) -> None:
        super().start()
        self.set_timer(AnnounceDue(), after=self.HEARTBEAT_INTERVAL)

    def owns(self, request: Request) -> bool:
        return self.shards[shard_of(request)].owner == self.group

    def is_leaving(self, index: int, epoch: int) -> bool:
        return self.shards[index].is_leaving and self.shards[index].epoch == epoch

    def admit(self, command: Command) -> None:
        if isinstance(command, Request) and not self.owns(command):
            self.respond(command, Redirect())
        else:
            super().admit(command)

    def execute(self, command: Command) -> None:
        if isinstance(command, Install):
            if command.shard.epoch > self.shards[command.index].epoch:
                self.shards[command.index] = replace(command.shard.copy(), is_leaving=False)
        elif isinstance(command, Release):
            if self.is_leaving(command.index, command.epoch):
                self.shards[command.index] = Shard(self.shards[command.index].owner, command.epoch)
        elif not self.owns(command):  # The shard may have left since the command was admitted.
            self.respond(command, Redirect())
        elif isinstance(command, Move):
            self.execute_move(command)
        else:
            super().execute(command)

    def execute_move(self, move: Move) -> None:
        shard = self.shards[move.shard]
        if not shard.has_executed(move):
            shard.sessions[move.client] = (move.number, None)
            if move.target != self.group:
                shard.owner = move.target
                shard.epoch += 1
                shard.is_leaving = True
        self.respond(move, Redirect() if shard.is_leaving else Reply())

    @on(AnnounceDue)
    def on_announce_due(self, timer: AnnounceDue) -> None:
        for index, shard in enumerate(self.shards):
            if shard.is_leaving:
                self.send(self.random.choice(self.groups[shard.owner]), Announce(index, shard.epoch))
        self.set_timer(timer, after=self.HEARTBEAT_INTERVAL)

    @on(Announce)
    def on_announce(self, announce: Announce, sender: str) -> None:
        if self.shards[announce.index].epoch >= announce.epoch:
            self.send(sender, Release(announce.index, announce.epoch))
        else:
            self.send(sender, Pull(announce.index, announce.epoch))

    @on(Pull)
    def on_pull(self, pull: Pull, sender: str) -> None:
        if self.is_leaving(pull.index, pull.epoch):
            self.send(sender, Install(pull.index, self.shards[pull.index]))

    @on(Install)
    def on_install(self, install: Install, sender: str) -> None:
        if install.shard.epoch > self.shards[install.index].epoch:
            self.route(install)

    @on(Release)
    def on_release(self, release: Release, sender: str) -> None:
        if self.is_leaving(release.index, release.epoch):
            self.route(release)
