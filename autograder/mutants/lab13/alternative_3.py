"""A correct solution of lab13 whose election timer runs freely, to show that the checks do not depend on timers.

The timer is never reset or canceled. A leader's message or a granted vote sets a flag, and each tick starts an election
unless the flag is set. An election can therefore take twice as long to begin as in the other designs.
"""

from dataclasses import dataclass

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


@dataclass
class Cursor:
    """A leader's position in one follower's log."""

    guessed: int  # The next message begins after this index.
    confirmed: int


class Follower(Replica):
    def start(self) -> None:
        self.term, self.choice = self.storage.get("ballot", (0, None))
        self.journal = self.storage.get("journal", Log())
        self.commit_index = self.journal.start
        self.is_leader = False
        self.supporters: set[str] = set()  # This is empty unless the node is a candidate.
        self.skips_tick = False
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    def save_ballot(self, term: int, choice: str | None) -> None:
        self.storage["ballot"] = (term, choice)
        self.term, self.choice = term, choice

    def save_journal(self, journal: Log) -> None:
        self.storage["journal"] = journal
        self.journal = journal

    def observe(self, term: int) -> None:
        if term > self.term:
            self.save_ballot(term, None)
            self.is_leader = False
            self.supporters = set()

    def accepts_leader(self, term: int) -> bool:
        """Return whether a leader's message is current, in which case it counts as a heartbeat."""
        self.observe(term)
        if term < self.term:
            return False
        self.supporters = set()
        self.skips_tick = True
        return True

    def advance(self, index: int) -> None:
        self.commit_index = max(self.commit_index, index)

    def reject(self, leader: str) -> None:
        self.send(leader, AppendReply(self.term, False, self.journal.last_index))

    @on(RequestVote)
    def answer_candidate(self, request: RequestVote, candidate: str) -> None:
        self.observe(request.term)
        own_end = (self.journal.last_term, self.journal.last_index)
        is_eligible = request.term == self.term and (request.last_log_term, request.last_log_index) >= own_end
        if is_eligible and self.choice is None:
            self.save_ballot(self.term, candidate)
            self.skips_tick = True
        self.send(candidate, Vote(self.term, is_eligible and self.choice == candidate))

    @on(AppendEntries)
    def answer_leader(self, request: AppendEntries, leader: str) -> None:
        previous = request.prev_log_index
        is_covered = previous < self.journal.start  # A snapshot has only committed entries, which always match.
        has_previous = is_covered or self.journal.term_at(previous) == request.prev_log_term
        if not self.accepts_leader(request.term) or not has_previous:
            self.reject(leader)
            return
        for index, entry in enumerate(request.entries, start=previous + 1):
            if index > self.journal.start and self.journal.term_at(index) != entry.term:
                self.save_journal(self.journal.replace_after(index - 1, request.entries[index - previous - 1 :]))
        end = previous + len(request.entries)
        self.advance(min(request.leader_commit, end))
        self.send(leader, AppendReply(self.term, True, end))


class Leader(Follower):
    def is_majority(self, count: int) -> bool:
        return 2 * count > len(self.peers) + 1

    @on(ElectionTimeout)
    def tick(self, timer: ElectionTimeout) -> None:
        self.set_timer(timer, after=self.ELECTION_TIMEOUT)
        if not self.skips_tick and not self.is_leader:
            self.save_ballot(self.term + 1, self.id)
            self.supporters = {self.id}
            self.broadcast(RequestVote(self.term, self.journal.last_index, self.journal.last_term))
        self.skips_tick = self.is_leader

    @on(Vote)
    def tally(self, vote: Vote, voter: str) -> None:
        self.observe(vote.term)
        if self.supporters and vote.granted and vote.term == self.term:
            self.supporters.add(voter)
            if self.is_majority(len(self.supporters)):
                self.take_office()

    def take_office(self) -> None:
        self.is_leader = True
        self.supporters = set()
        self.cursors = {peer: Cursor(self.journal.last_index, 0) for peer in self.peers}
        self.beat(HeartbeatDue())

    @on(HeartbeatDue)
    def beat(self, timer: HeartbeatDue) -> None:
        if self.is_leader:
            self.update_all()
            self.set_timer(timer, after=self.HEARTBEAT_INTERVAL)

    def update_all(self) -> None:
        for peer, cursor in self.cursors.items():
            self.update(peer, cursor)

    def update(self, peer: str, cursor: Cursor) -> None:
        previous_term, entries = self.journal.term_at(cursor.guessed), self.journal.after(cursor.guessed)
        self.send(peer, AppendEntries(self.term, self.commit_index, cursor.guessed, previous_term, entries))

    @on(AppendReply)
    def track(self, reply: AppendReply, follower: str) -> None:
        self.observe(reply.term)
        if not self.is_leader or reply.term < self.term:
            return
        cursor = self.cursors[follower]
        if not reply.success:
            cursor.guessed = max(cursor.confirmed, min(cursor.guessed - 1, reply.index))
            return
        cursor.confirmed = max(cursor.confirmed, reply.index)
        cursor.guessed = cursor.confirmed
        copies = 1 + sum(other.confirmed >= reply.index for other in self.cursors.values())
        if self.is_majority(copies) and self.journal.term_at(reply.index) == self.term:
            self.advance(reply.index)

    @on(Request)
    def submit(self, request: Request, client: str) -> None:
        if self.is_leader:
            self.save_journal(self.journal.replace_after(self.journal.last_index, [Entry(self.term, request)]))
            self.update_all()
        else:
            self.send(client, NotLeader())


class Store(Leader):
    def start(self) -> None:
        super().start()
        self.callers: dict[tuple[str, int], str] = {}  # The address of each request's latest attempt.
        self.load_snapshot()

    def load_snapshot(self) -> None:
        self.table, self.sessions = self.journal.state or ({}, {})
        self.commit_index = self.journal.start
        # This node will never apply the entries that the snapshot covers, so nothing else would remove their callers.
        for client, number in list(self.callers):
            latest, _ = self.sessions.get(client, (0, None))
            if number < latest:
                del self.callers[client, number]

    def submit(self, request: Request, client: str) -> None:
        if self.is_leader:
            self.callers[request.client, request.number] = client
        super().submit(request, client)

    def advance(self, index: int) -> None:
        for entry in self.journal.after(self.commit_index)[: max(0, index - self.commit_index)]:
            if entry.request is not None:
                self.apply(entry.request)
        super().advance(index)

    def apply(self, request: Request) -> None:
        latest, result = self.sessions.get(request.client, (0, None))
        if request.number > latest:
            if request.value is not None:
                self.table[request.key] = request.value
            result = self.table.get(request.key)
            self.sessions[request.client] = (request.number, result)
        if caller := self.callers.pop((request.client, request.number), None):
            self.send(caller, Reply(result))


class CompactStore(Store):
    def advance(self, index: int) -> None:
        super().advance(index)
        if self.commit_index - self.journal.start > self.MOST_ENTRIES:
            term = self.journal.term_at(self.commit_index)
            self.save_journal(self.journal.compact(self.commit_index, term, (self.table, self.sessions)))

    def update(self, peer: str, cursor: Cursor) -> None:
        if cursor.guessed < self.journal.start:
            self.send(peer, InstallSnapshot(self.term, self.journal.start, self.journal.start_term, self.journal.state))
        else:
            super().update(peer, cursor)

    @on(InstallSnapshot)
    def install(self, snapshot: InstallSnapshot, leader: str) -> None:
        if not self.accepts_leader(snapshot.term):
            self.reject(leader)
            return
        index, term = snapshot.last_included_index, snapshot.last_included_term
        if index > self.commit_index:
            self.save_journal(self.journal.compact(index, term, snapshot.state))
            self.load_snapshot()
        self.send(leader, AppendReply(self.term, True, index))
