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
        self.term, self.voted_for = self.storage.get("vote", (0, None))
        self.entries = self.storage.get("log", Log())
        self.role = "follower"
        self.commit_index = 0
        self.votes = set()
        self.next_index = {}
        self.match_index = {}
        self.reset_timer()

    def reset_timer(self):
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    def save_vote(self, term, voted_for):
        self.term, self.voted_for = term, voted_for
        self.storage["vote"] = (term, voted_for)

    def save_log(self, log):
        self.entries = log
        self.storage["log"] = log

    def see(self, term):
        if term > self.term:
            self.save_vote(term, None)
            if self.role == "leader":
                self.cancel_timer(HeartbeatDue())
                self.reset_timer()
            self.role = "follower"

    def commit(self, index):
        self.commit_index = max(self.commit_index, index)

    def accept_leader(self, term, leader):
        self.see(term)
        if term < self.term:
            self.send(leader, AppendReply(self.term, False, self.entries.last_index))
            return False
        self.role = "follower"  # a candidate gives up
        self.reset_timer()
        return True

    @on(RequestVote)
    def consider(self, request, candidate):
        self.see(request.term)
        mine = (self.entries.last_term, self.entries.last_index)
        fresh = (request.last_log_term, request.last_log_index) >= mine
        granted = request.term == self.term and self.voted_for in (None, candidate) and fresh
        if granted:
            self.save_vote(self.term, candidate)
            self.reset_timer()
        self.send(candidate, Vote(self.term, granted))

    @on(AppendEntries)
    def append(self, request, leader):
        if not self.accept_leader(request.term, leader):
            return
        prev = request.prev_log_index
        if self.entries.term_at(prev) != request.prev_log_term:
            self.send(leader, AppendReply(self.term, False, self.entries.last_index))  # mismatch
            return
        for offset, entry in enumerate(request.entries):
            if self.entries.term_at(prev + offset + 1) != entry.term:
                self.save_log(self.entries.replace_after(prev + offset, request.entries[offset:]))
                break
        last_new = prev + len(request.entries)
        self.commit(min(request.leader_commit, last_new))
        self.send(leader, AppendReply(self.term, True, last_new))


class Leader(Follower):
    @on(ElectionTimeout)
    def stand_for_election(self, timer):
        if self.role == "leader":
            return
        self.save_vote(self.term + 1, self.id)
        self.role = "candidate"
        self.votes = {self.id}
        self.broadcast(RequestVote(self.term, self.entries.last_index, self.entries.last_term))
        self.reset_timer()

    @on(Vote)
    def count(self, vote, voter):
        self.see(vote.term)
        if self.role == "candidate" and vote.granted and vote.term == self.term:
            self.votes.add(voter)
            if 2 * len(self.votes) > len(self.peers) + 1:
                self.become_leader()

    def become_leader(self):
        self.role = "leader"
        self.cancel_timer(ElectionTimeout())
        self.next_index = dict.fromkeys(self.peers, self.entries.last_index + 1)
        self.match_index = dict.fromkeys(self.peers, 0)
        self.save_log(self.entries.replace_after(self.entries.last_index, [Entry(self.term, None)]))
        self.replicate(None)

    def send_entries(self, peer):
        prev = self.next_index[peer] - 1
        news = self.entries.after(prev)
        self.send(peer, AppendEntries(self.term, self.commit_index, prev, self.entries.term_at(prev), news))

    @on(HeartbeatDue)
    def replicate(self, timer):
        if self.role == "leader":
            for peer in self.peers:
                self.send_entries(peer)
            self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)

    @on(AppendReply)
    def hear(self, reply, follower):
        self.see(reply.term)
        if self.role != "leader" or reply.term != self.term:
            return
        if reply.success:
            self.match_index[follower] = max(self.match_index[follower], reply.index)
            self.next_index[follower] = self.match_index[follower] + 1
            self.advance()
        else:
            guess = min(self.next_index[follower] - 1, reply.index + 1)
            self.next_index[follower] = max(self.match_index[follower] + 1, guess)
            self.send_entries(follower)

    def advance(self):
        reached = sorted([self.entries.last_index, *self.match_index.values()])
        index = reached[(len(reached) - 1) // 2]
        if self.entries.term_at(index) == self.term:
            self.commit(index)

    @on(Request)
    def add(self, request, client):
        if self.role != "leader":
            self.send(client, NotLeader())
            return
        self.save_log(self.entries.replace_after(self.entries.last_index, [Entry(self.term, request)]))
        for peer in self.peers:
            self.send_entries(peer)


class Store(Leader):
    def start(self):
        super().start()
        self.data = {}
        self.sessions = {}
        self.waiting = {}
        self.applied = 0

    def commit(self, index):
        super().commit(index)
        for entry in self.entries.after(self.applied)[: self.commit_index - self.applied]:
            self.applied += 1
            if entry.request is not None:
                self.apply(entry.request)

    def apply(self, request):
        last = self.sessions.get(request.client)
        if last is None or request.number > last[0]:
            if request.value is not None:
                self.data[request.key] = request.value
            last = self.sessions[request.client] = [request.number, self.data.get(request.key)]
        address = self.waiting.pop((request.client, request.number), None)
        if address is not None and last[0] == request.number:
            self.send(address, Reply(last[1]))

    @on(Request)
    def add(self, request, client):
        if self.role == "leader":
            self.waiting[request.client, request.number] = client
        super().add(request, client)


class CompactStore(Store):
    def start(self):
        super().start()
        if self.entries.start:
            self.restore()

    def restore(self):
        state = self.entries.state
        self.data = state["data"]
        self.sessions = state["sessions"]
        self.applied = self.commit_index = self.entries.start
        self.waiting = {}

    def commit(self, index):
        super().commit(index)
        if self.applied - self.entries.start > self.MOST_ENTRIES:
            state = {"data": self.data, "sessions": self.sessions}
            self.save_log(self.entries.compact(self.applied, self.entries.term_at(self.applied), state))

    def send_entries(self, peer):
        log = self.entries
        if self.next_index[peer] <= log.start:
            self.send(peer, InstallSnapshot(self.term, log.start, log.start_term, log.state))
        else:
            super().send_entries(peer)

    @on(AppendEntries)
    def append(self, request, leader):
        log = self.entries
        skip = log.start - request.prev_log_index
        if skip > 0:
            request = AppendEntries(
                request.term, request.leader_commit, log.start, log.start_term, request.entries[skip:]
            )
        super().append(request, leader)

    @on(InstallSnapshot)
    def install(self, snapshot, leader):
        if not self.accept_leader(snapshot.term, leader):
            return
        index = snapshot.last_included_index
        if index > self.commit_index:
            self.save_log(self.entries.compact(index, snapshot.last_included_term, snapshot.state))
            self.restore()
        self.send(leader, AppendReply(self.term, True, index))
