"""A correct solution of lab13 with a different design, to show that the checks do not depend on the design.

It does not use the lab's `Log`. Each entry has its own storage key, and stored data is not cached in memory. One class
implements all four tasks.
"""

from typing import Any

from ds101 import on
from ds101.labs.lab13 import (
    AppendEntries,
    AppendReply,
    ElectionTimeout,
    Entry,
    HeartbeatDue,
    InstallSnapshot,
    NotLeader,
    Replica,
    Reply,
    Request,
    RequestVote,
    Vote,
)


class RaftNode(Replica):
    COMPACTS = False

    def start(self) -> None:
        self.leader_term, self.commit_index, self.last_applied = 0, 0, 0
        self.voters: list[str] = []
        self.match_index: dict[str, int] = {}  # The highest index that each follower has acknowledged.
        self.prev_index: dict[str, int] = {}  # The index that precedes the entries in the next message.
        self.table: dict[str, str] = {}
        self.sessions: dict[str, list[Any]] = {}
        self.waiting: dict[str, str] = {}
        self.load(self.storage.get("snapshot", {"end": 0, "term": 0, "table": {}, "sessions": {}}))
        self.reset_timer()

    def load(self, snapshot: Any) -> None:
        self.base, self.base_term = snapshot["end"], snapshot["term"]
        self.table, self.sessions = (
            dict(snapshot["table"]),
            {name: list(session) for name, session in snapshot["sessions"].items()},
        )
        self.commit_index = self.last_applied = self.base

    def reset_timer(self) -> None:
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    @property
    def term(self) -> int:
        return int(self.storage.get("term", 0))

    @property
    def end(self) -> int:
        return max([self.base, *(int(key) for key in self.storage if key.isdigit())])

    def term_of(self, index: int) -> int:
        if index == self.base:
            return self.base_term
        return int(self.storage[str(index)].term) if str(index) in self.storage else -1

    def adopt_term(self, term: int) -> bool:
        if term > self.term:
            self.storage["term"] = term
            if self.leader_term:
                self.leader_term = 0
                self.reset_timer()
        return term == self.term

    @on(ElectionTimeout)
    def campaign(self, _: ElectionTimeout) -> None:
        self.adopt_term(self.term + 1)
        self.storage["vote"] = (self.term, self.id)
        self.voters = [self.id]
        self.broadcast(RequestVote(self.term, self.end, self.term_of(self.end)))
        self.reset_timer()

    @on(RequestVote)
    def handle_vote_request(self, request: RequestVote, candidate: str) -> None:
        vote_term, choice = self.storage.get("vote", (0, ""))
        if not self.adopt_term(request.term) or (vote_term == request.term and choice != candidate):
            return
        if (request.last_log_term, request.last_log_index) >= (self.term_of(self.end), self.end):
            self.storage["vote"] = (request.term, candidate)
            self.reset_timer()
            self.send(candidate, Vote(request.term, True))

    @on(Vote)
    def tally(self, vote: Vote, voter: str) -> None:
        if self.adopt_term(vote.term) and vote.granted and voter not in self.voters and not self.leader_term:
            self.voters.append(voter)
            if len(self.voters) > (len(self.peers) + 1) / 2:
                self.leader_term = self.term
                self.match_index = dict.fromkeys(self.peers, 0)
                self.prev_index = dict.fromkeys(self.peers, self.end)
                self.cancel_timer(ElectionTimeout())
                self.replicate(HeartbeatDue())

    @on(HeartbeatDue)
    def replicate(self, due: HeartbeatDue) -> None:
        if self.leader_term:
            for peer in self.peers:
                self.send_entries(peer)
            self.set_timer(due, after=self.HEARTBEAT_INTERVAL)

    def send_entries(self, peer: str) -> None:
        before = self.prev_index[peer]
        if before < self.base:
            self.send(peer, InstallSnapshot(self.term, self.base, self.base_term, self.storage["snapshot"]))
            return
        entries = [self.storage[str(index)] for index in range(before + 1, self.end + 1)]
        self.send(peer, AppendEntries(self.term, self.commit_index, before, self.term_of(before), entries))

    @on(AppendEntries)
    def handle_append(self, message: AppendEntries, leader: str) -> None:
        if not self.adopt_term(message.term):
            return
        self.reset_timer()
        if message.prev_log_index >= self.base and self.term_of(message.prev_log_index) != message.prev_log_term:
            self.send(leader, AppendReply(self.term, False, self.end))
            return
        for index, entry in enumerate(message.entries, start=message.prev_log_index + 1):
            if index > self.base and self.term_of(index) != entry.term:
                for old in range(self.end, index - 1, -1):  # Delete backward, so that a crash leaves no gap.
                    del self.storage[str(old)]
                self.storage[str(index)] = entry
        reached = message.prev_log_index + len(message.entries)
        self.apply_up_to(min(message.leader_commit, reached))
        self.send(leader, AppendReply(self.term, True, reached))

    @on(AppendReply)
    def handle_append_reply(self, reply: AppendReply, follower: str) -> None:
        if not self.adopt_term(reply.term) or not self.leader_term:
            return
        if not reply.success:
            self.prev_index[follower] = max(self.match_index[follower], min(self.prev_index[follower] - 1, reply.index))
            return
        self.match_index[follower] = self.prev_index[follower] = max(self.match_index[follower], reply.index)
        for index in range(self.end, self.commit_index, -1):
            copies = 1 + sum(matched >= index for matched in self.match_index.values())
            if copies > (len(self.peers) + 1) / 2 and self.term_of(index) == self.term:
                self.apply_up_to(index)
                break

    @on(Request)
    def handle_request(self, request: Request, client: str) -> None:
        if not self.leader_term:
            self.send(client, NotLeader())
            return
        self.waiting[f"{request.client} {request.number}"] = client
        self.storage[str(self.end + 1)] = Entry(self.term, request)
        self.replicate(HeartbeatDue())

    def apply_up_to(self, commit_index: int) -> None:
        self.commit_index = max(self.commit_index, commit_index)
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            request = self.storage[str(self.last_applied)].request
            last = self.sessions.get(request.client, [0, None])
            if request.number > last[0]:
                if request.value is not None:
                    self.table[request.key] = request.value
                last = self.sessions[request.client] = [request.number, self.table.get(request.key)]
            address = self.waiting.pop(f"{request.client} {request.number}", "")
            if address:
                self.send(address, Reply(last[1]))
        if self.COMPACTS and self.last_applied - self.base >= self.MOST_ENTRIES:
            self.compact(self.last_applied, self.term_of(self.last_applied), self.table, self.sessions)

    def compact(self, end: int, term: int, table: Any, sessions: Any) -> None:
        """Store the snapshot before deleting its entries, because leftover entries are harmless."""
        self.storage["snapshot"] = {"end": end, "term": term, "table": table, "sessions": sessions}
        for index in range(self.base + 1, end + 1):
            self.storage.pop(str(index), None)
        self.base, self.base_term = end, term

    @on(InstallSnapshot)
    def install_snapshot(self, snapshot: InstallSnapshot, leader: str) -> None:
        if not self.adopt_term(snapshot.term):
            return
        self.reset_timer()
        end, term, state = snapshot.last_included_index, snapshot.last_included_term, snapshot.state
        if end > self.commit_index:
            if self.term_of(end) != term:
                for index in range(self.end, end, -1):
                    self.storage.pop(str(index), None)
            self.compact(end, term, state["table"], state["sessions"])
            self.load(self.storage["snapshot"])
            self.waiting.clear()  # This node will never apply the requests that the snapshot covers.
        self.send(leader, AppendReply(self.term, True, end))


class Follower(RaftNode):
    pass


class Leader(RaftNode):
    pass


class Store(RaftNode):
    pass


class CompactStore(RaftNode):
    COMPACTS = True
