"""A correct solution of lab13 with a third design, to show that the checks do not depend on the design.

All durable state is a single value. A new leader appends an entry of its own, so that older entries are committed
immediately. A leader that steps down redirects its waiting clients, and the election timer is always running.
"""

from dataclasses import dataclass, replace
from typing import Any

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


@dataclass(frozen=True)
class DurableState:
    term: int = 0
    vote: str = ""
    log: Log = Log()  # noqa: RUF009  # A Log is immutable.


class Follower(Replica):
    def start(self) -> None:
        self.durable = self.storage.get("durable", DurableState())
        self.voters: set[str] = set()
        self.is_leader, self.committed = False, 0
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    @property
    def log_(self) -> Log:
        return self.durable.log

    def write(self, **changes: Any) -> None:
        self.storage["durable"] = self.durable = replace(self.durable, **changes)

    def adopt_term(self, term: int) -> bool:
        if term > self.durable.term:
            self.write(term=term, vote="")
            self.voters, self.is_leader = set(), False
        return term == self.durable.term

    @on(RequestVote)
    def vote(self, request: RequestVote, candidate: str) -> None:
        is_current = self.adopt_term(request.term)
        is_older = [request.last_log_term, request.last_log_index] < [self.log_.last_term, self.log_.last_index]
        if is_current and not is_older and not self.durable.vote:
            self.write(vote=candidate)
        granted = is_current and self.durable.vote == candidate
        if granted:
            self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)
        self.send(candidate, Vote(self.durable.term, granted))

    @on(AppendEntries)
    def handle_append(self, message: AppendEntries, leader: str) -> None:
        matches = self.adopt_term(message.term) and self.log_.term_at(message.prev_log_index) == message.prev_log_term
        if message.term == self.durable.term:
            self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)
        end = self.log_.last_index
        if matches:
            end = message.prev_log_index + len(message.entries)
            own_terms = [entry.term for entry in self.log_.after(message.prev_log_index)]
            if own_terms[: len(message.entries)] != [entry.term for entry in message.entries]:
                self.write(log=self.log_.replace_after(message.prev_log_index, message.entries))
            self.advance(min(end, message.leader_commit))
        self.send(leader, AppendReply(self.durable.term, matches, end))

    def advance(self, index: int) -> None:
        self.committed = max(self.committed, index)


class Leader(Follower):
    @on(ElectionTimeout)
    def campaign(self, due: ElectionTimeout) -> None:
        self.set_timer(due, after=self.ELECTION_TIMEOUT)
        if not self.is_leader:
            self.write(term=self.durable.term + 1, vote=self.id)
            self.voters = {self.id}
            self.broadcast(RequestVote(self.durable.term, self.log_.last_index, self.log_.last_term))

    @on(Vote)
    def count(self, vote: Vote, voter: str) -> None:
        if self.adopt_term(vote.term) and vote.granted and self.voters and not self.is_leader:
            self.voters.add(voter)
            if len(self.voters) > len(self.peers) + 1 - len(self.voters):
                self.is_leader = True
                self.match_index = dict.fromkeys(self.peers, 0)
                self.prev_index = dict.fromkeys(self.peers, self.log_.last_index)
                self.append(Request(self.id, self.durable.term, ""))

    def append(self, request: Request) -> None:
        self.write(log=self.log_.replace_after(self.log_.last_index, [Entry(self.durable.term, request)]))
        self.replicate(HeartbeatDue())

    @on(HeartbeatDue)
    def replicate(self, due: HeartbeatDue) -> None:
        if self.is_leader:
            for peer, prev_index in self.prev_index.items():
                self.send(peer, self.message_after(prev_index))
            self.set_timer(due, after=self.HEARTBEAT_INTERVAL)

    def message_after(self, prev_index: int) -> Any:
        term = self.log_.term_at(prev_index)
        assert term is not None
        return AppendEntries(self.durable.term, self.committed, prev_index, term, self.log_.after(prev_index))

    @on(AppendReply)
    def handle_append_reply(self, reply: AppendReply, follower: str) -> None:
        if not self.adopt_term(reply.term) or not self.is_leader:
            return
        if reply.success:
            self.match_index[follower] = self.prev_index[follower] = max(reply.index, self.match_index[follower])
            majority_index = sorted(self.match_index.values(), reverse=True)[(len(self.peers) + 1) // 2 - 1]
            if self.log_.term_at(majority_index) == self.durable.term:
                self.advance(majority_index)
        elif self.prev_index[follower] > self.match_index[follower]:
            self.prev_index[follower] -= 1

    @on(Request)
    def handle_request(self, request: Request, client: str) -> None:
        if self.is_leader:
            self.append(request)
        else:
            self.send(client, NotLeader())


class Store(Leader):
    def start(self) -> None:
        super().start()
        self.table: dict[str, str] = {}
        self.sessions: dict[str, tuple[int, str | None]] = {}
        self.waiting: dict[int, str] = {}  # By the log index of the request.
        self.last_applied = 0

    def adopt_term(self, term: int) -> bool:
        was_leader = self.is_leader
        is_current = super().adopt_term(term)
        if was_leader and not self.is_leader:
            for address in self.waiting.values():
                self.send(address, NotLeader())
            self.waiting = {}
        return is_current

    @on(Request)
    def handle_request(self, request: Request, client: str) -> None:
        if self.is_leader:
            self.waiting[self.log_.last_index + 1] = client
        super().handle_request(request, client)

    def advance(self, index: int) -> None:
        super().advance(index)
        for entry in self.log_.after(self.last_applied)[: self.committed - self.last_applied]:
            self.last_applied += 1
            client, number, key, value = (
                entry.request.client,
                entry.request.number,
                entry.request.key,
                entry.request.value,
            )
            if client not in self.sessions or self.sessions[client][0] < number:
                if value is not None:
                    self.table[key] = value
                self.sessions[client] = number, self.table.get(key)
            if self.last_applied in self.waiting:
                self.send(self.waiting.pop(self.last_applied), Reply(self.sessions[client][1]))


class CompactStore(Store):
    def start(self) -> None:
        super().start()
        self.restore()

    def restore(self) -> None:
        if self.log_.state is not None:
            self.table, self.sessions = self.log_.state
            self.last_applied = self.committed = self.log_.start

    def advance(self, index: int) -> None:
        super().advance(index)
        if len(self.log_.entries) > 2 * self.MOST_ENTRIES:
            term = self.log_.term_at(self.last_applied)
            assert term is not None
            self.write(log=self.log_.compact(self.last_applied, term, (self.table, self.sessions)))

    def message_after(self, prev_index: int) -> Any:
        if prev_index >= self.log_.start:
            return super().message_after(prev_index)
        return InstallSnapshot(self.durable.term, self.log_.start, self.log_.start_term, self.log_.state)

    @on(AppendEntries)
    def handle_append(self, message: AppendEntries, leader: str) -> None:
        """Acknowledge the whole snapshot if the message begins inside it, since the leader has those entries too."""
        if message.prev_log_index < self.log_.start and self.adopt_term(message.term):
            self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)
            self.send(leader, AppendReply(message.term, True, self.log_.start))
        else:
            super().handle_append(message, leader)

    @on(InstallSnapshot)
    def install_snapshot(self, message: InstallSnapshot, leader: str) -> None:
        if not self.adopt_term(message.term):
            return
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)
        if message.last_included_index > self.committed:
            self.write(log=self.log_.compact(message.last_included_index, message.last_included_term, message.state))
            self.restore()
        self.send(leader, AppendReply(self.durable.term, True, message.last_included_index))
