"""A model-written store whose leader resends entries after each reply, and its snapshot with every heartbeat.

It is `bugs/lab13_commits_all_or_nothing.py` without the bugs.
"""

from ds101 import on
from ds101.labs.lab13 import (
    AppendEntries,
    AppendReply,
    ElectionTimeout,
    Entry,
    HeartbeatDue,
    InstallSnapshot,
    Log,
    NotLeader,
    Replica,
    Reply,
    Request,
    RequestVote,
    Vote,
)


class Follower(Replica):
    def start(self):
        self.term, self.vote, self.entries = self.storage.get("raft", (0, None, Log()))
        self.role = "follower"
        self.commit = 0
        self.tally, self.next, self.match = {}, {}, {}
        self.set_timer(ElectionTimeout(), after=self.postpone())

    def persist(self):
        self.storage["raft"] = (self.term, self.vote, self.entries)

    def postpone(self):
        timeout = self.random.uniform(*self.ELECTION_TIMEOUT)
        self.deadline = self.now() + timeout
        return timeout

    def committed(self, index):
        self.commit = index

    @on(RequestVote)
    def consider(self, request, candidate):
        if request.term > self.term:
            self.term, self.role, self.vote = request.term, "follower", None
        behind = (request.last_log_term, request.last_log_index) < (self.entries.last_term, self.entries.last_index)
        granted = request.term == self.term and not behind and self.vote in (None, candidate)
        if granted:
            self.role, self.vote = "follower", candidate
            self.postpone()
        self.persist()
        self.send(candidate, Vote(self.term, granted))

    @on(AppendEntries)
    def append(self, request, leader):
        success = self.take(request, leader)
        self.persist()
        index = request.prev_log_index + len(request.entries) if success else self.entries.last_index
        self.send(leader, AppendReply(self.term, success, index))

    def take(self, request, leader):
        if request.term < self.term:
            return False
        if request.term > self.term:
            self.term, self.role, self.vote = request.term, "follower", leader
        self.role = "follower"
        self.postpone()
        previous = request.prev_log_index
        if previous > self.entries.last_index:
            return False
        if previous >= self.entries.start and self.entries.term_at(previous) != request.prev_log_term:
            return False
        for index, entry in enumerate(request.entries, previous + 1):
            if index > self.entries.start and self.entries.term_at(index) != entry.term:
                self.entries = self.entries.replace_after(index - 1, [entry])
        if request.leader_commit > self.commit:
            self.committed(min(request.leader_commit, previous + len(request.entries)))
        return True


class Leader(Follower):
    @on(ElectionTimeout)
    def stand_for_election(self, timer):
        if self.role != "leader" and self.now() > self.deadline:
            self.term, self.role, self.vote = self.term + 1, "candidate", self.id
            self.tally = {self.term: {self.id}}
            self.persist()
            self.broadcast(RequestVote(self.term, self.entries.last_index, self.entries.last_term))
        self.set_timer(ElectionTimeout(), after=self.postpone())

    def outranked(self, term, vote):
        if term <= self.term:
            return False
        self.term, self.role, self.vote = term, "follower", vote
        self.postpone()
        self.persist()
        return True

    @on(Vote)
    def count(self, vote, voter):
        if self.role != "candidate" or self.outranked(vote.term, voter):
            return
        if vote.granted and vote.term == self.term:
            self.tally[vote.term].add(voter)
            if len(self.tally[vote.term]) > (len(self.peers) + 1) // 2:
                self.role = "leader"
                self.next = dict.fromkeys(self.peers, self.entries.last_index + 1)
                self.match = dict.fromkeys([self.id, *self.peers], 0)
                for follower in self.peers:
                    self.send_entries(follower)
                self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)

    def send_entries(self, follower):
        previous = max(self.next[follower] - 1, self.entries.start)
        entries = self.entries.after(previous)
        self.send(follower, AppendEntries(self.term, self.commit, previous, self.entries.term_at(previous), entries))

    @on(HeartbeatDue)
    def replicate(self, timer):
        if self.role == "leader":
            for follower in self.peers:
                self.send_entries(follower)
            self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)

    @on(AppendReply)
    def hear(self, reply, follower):
        if self.role != "leader" or self.outranked(reply.term, None) or reply.term < self.term:
            return
        if not reply.success:
            self.next[follower] = max(1, min(reply.index, self.next[follower] - 1))
            return
        if reply.index + 1 < self.next[follower]:
            return
        self.next[follower] = reply.index + 1
        self.match[follower] = max(self.match[follower], reply.index)
        if self.next[follower] <= self.entries.last_index:
            self.send_entries(follower)
        self.match[self.id] = self.entries.last_index
        stored = sorted(self.match.values())[(len(self.match) - 1) // 2]
        if self.entries.term_at(stored) == self.term:
            self.committed(max(self.commit, stored))

    @on(Request)
    def add(self, request, client):
        if self.role != "leader":
            self.send(client, NotLeader())
            return
        self.entries = self.entries.replace_after(self.entries.last_index, [Entry(self.term, request)])
        self.persist()
        for follower in self.peers:
            self.send_entries(follower)


class Store(Leader):
    def start(self):
        super().start()
        self.applied = 0
        self.values, self.done, self.waiting = {}, {}, {}

    @on(Request)
    def add(self, request, client):
        super().add(request, client)
        if self.role == "leader":
            name = f"{request.client}/{request.number}"
            self.waiting[self.entries.last_index] = (name, client)

    def committed(self, index):
        super().committed(index)
        while self.applied < min(self.commit, self.entries.last_index):
            request = self.entries.after(self.applied)[0].request
            self.applied += 1
            name = f"{request.client}/{request.number}"
            if request.number > self.done.get(request.client, 0):
                self.done[request.client] = request.number
                if request.value is not None:
                    self.values[request.key] = request.value
            value = self.values.get(request.key) if request.value is None else request.value
            wanted, client = self.waiting.pop(self.applied, (None, None))
            if self.role == "leader" and wanted == name:
                self.send(client, Reply(value))


class CompactStore(Store):
    def start(self):
        super().start()
        if self.entries.start:
            self.restore()

    def restore(self):
        self.values, self.done = self.entries.state
        self.applied = self.entries.start
        self.waiting = {}

    def committed(self, index):
        super().committed(index)
        if self.applied - self.entries.start > self.MOST_ENTRIES:
            state = [self.values, self.done]
            self.entries = self.entries.compact(self.applied, self.entries.term_at(self.applied), state)
            self.persist()

    @on(HeartbeatDue)
    def replicate(self, timer):
        super().replicate(timer)
        log = self.entries
        if self.role == "leader" and log.start:
            self.broadcast(InstallSnapshot(self.term, log.start, log.start_term, log.state))

    @on(InstallSnapshot)
    def install(self, snapshot, leader):
        current = snapshot.term >= self.term
        if current:
            self.vote = self.vote if snapshot.term == self.term else None
            self.term, self.role = snapshot.term, "follower"
        if current and snapshot.last_included_index > self.entries.start:
            self.postpone()
            self.entries = self.entries.compact(
                snapshot.last_included_index, snapshot.last_included_term, snapshot.state
            )
            self.restore()
            self.commit = max(self.commit, self.entries.start)
        self.persist()
        self.send(leader, AppendReply(self.term, current, snapshot.last_included_index))
