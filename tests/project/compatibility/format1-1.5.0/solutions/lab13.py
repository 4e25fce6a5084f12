from ds101.labs.lab13 import lost_sale


from ds101 import Cluster, NodeError, Simulation, on
from ds101.labs import NotYet, check
from ds101.labs.lab13 import AppendEntries, AppendReply, ElectionTimeout, Entry, HeartbeatDue, InstallSnapshot, Log, NotLeader, Replica, Reply, Request, RequestVote, Vote, ask


class Follower(Replica):
    """A node that votes, makes its log match the leader's,
    and stores every entry before acknowledging it."""

    def start(self):
        """Start as a follower with the stored term, vote and log,
        or in term 0 with an empty log."""
        ### BEGIN SOLUTION
        self.term, self.voted_for = self.storage.get("vote", (0, None))
        self.entries = self.storage.get("log", Log())
        self.role, self.committed = "follower", 0
        self.await_leader()
        ### END SOLUTION

    @on(RequestVote)
    def consider(self, request: RequestVote, candidate):
        """Reply with a Vote. Grant it to the term's first candidate
        whose log is at least as up to date."""
        ### BEGIN SOLUTION
        self.see(request.term)
        theirs = (request.last_log_term, request.last_log_index)
        up_to_date = theirs >= (self.entries.last_term, self.entries.last_index)
        granted = request.term == self.term and self.voted_for in (None, candidate) and up_to_date
        if granted:
            self.keep_vote(self.term, candidate)
            self.await_leader()
        self.send(candidate, Vote(self.term, granted))
        ### END SOLUTION

    @on(AppendEntries)
    def append(self, request: AppendEntries, leader):
        """Run the consistency check, store the entries if it passes,
        and reply with an AppendReply.

        Delete existing entries only from the first conflict on.
        """
        ### BEGIN SOLUTION
        self.see(request.term)
        if request.term == self.term:
            self.follow()
        before, end = request.prev_log_index, request.prev_log_index + len(request.entries)
        success = request.term == self.term and self.entries.term_at(before) == request.prev_log_term
        if success:
            self.take_over(before, request.entries)
            self.commit(min(request.leader_commit, end))
        self.send(leader, AppendReply(self.term, success, end if success else self.entries.last_index))

    def take_over(self, index, entries):
        """Store the entries that follow `index`. The message may be old, so truncate the log only at a conflict."""
        for place, entry in enumerate(entries):
            if self.entries.term_at(index + place + 1) != entry.term:
                self.keep_log(self.entries.replace_after(index + place, entries[place:]))
                break

    def commit(self, index):
        """Advance the commit index to `index`, unless it is already higher."""
        self.committed = max(self.committed, index)

    def see(self, term):
        """Adopt a higher term, as a follower that has not voted in it yet."""
        if term > self.term:
            self.keep_vote(term, None)
            if self.role == "leader":
                self.follow()
            self.role = "follower"

    def follow(self):
        self.role = "follower"
        self.await_leader()

    def keep_vote(self, term, voted_for):
        self.storage["vote"] = (term, voted_for)
        self.term, self.voted_for = term, voted_for

    def keep_log(self, entries):
        self.storage["log"] = entries
        self.entries = entries

    def await_leader(self):
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)
        ### END SOLUTION


class Leader(Follower):
    """A node that can win an election, replicate its log,
    and decide which entries are committed."""

    @on(ElectionTimeout)
    def stand_for_election(self, timer: ElectionTimeout):
        """Increment the term, vote for this node,
        request votes from all peers, and reset the election timer."""
        ### BEGIN SOLUTION
        self.keep_vote(self.term + 1, self.id)
        self.role, self.votes = "candidate", {self.id}
        self.broadcast(RequestVote(self.term, self.entries.last_index, self.entries.last_term))
        self.await_leader()
        ### END SOLUTION

    @on(Vote)
    def count(self, vote: Vote, voter):
        """Count the vote. With a majority of all nodes,
        become leader and send AppendEntries immediately."""
        ### BEGIN SOLUTION
        self.see(vote.term)
        if self.role == "candidate" and vote.term == self.term and vote.granted:
            self.votes.add(voter)
            if 2 * len(self.votes) > len(self.peers) + 1:
                self.lead()

    def lead(self):
        """Become leader, assuming that every follower has the whole log until its reply shows otherwise."""
        self.role = "leader"
        self.next_index = dict.fromkeys(self.peers, self.entries.last_index + 1)
        self.match_index = dict.fromkeys(self.peers, 0)
        self.cancel_timer(ElectionTimeout())
        self.replicate(HeartbeatDue())
        ### END SOLUTION

    @on(HeartbeatDue)
    def replicate(self, timer: HeartbeatDue):
        """If this node is the leader, send each follower the entries it lacks,
        if any, and schedule the next round."""
        ### BEGIN SOLUTION
        if self.role == "leader":
            for peer in self.peers:
                self.send_entries(peer)
            self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)

    def send_entries(self, peer):
        index = self.next_index[peer] - 1
        term, entries = self.entries.term_at(index), self.entries.after(index)
        self.send(peer, AppendEntries(self.term, self.committed, index, term, entries))
        ### END SOLUTION

    @on(AppendReply)
    def hear(self, reply: AppendReply, follower):
        """On success, record the follower's progress
        and apply the commit rule. On failure, back up in the log."""
        ### BEGIN SOLUTION
        self.see(reply.term)
        if self.role != "leader" or reply.term != self.term:
            return
        if reply.success:
            self.match_index[follower] = max(self.match_index[follower], reply.index)
            self.next_index[follower] = self.match_index[follower] + 1
            self.count_copies()
        else:
            further_back = min(self.next_index[follower] - 1, reply.index + 1)
            self.next_index[follower] = max(self.match_index[follower] + 1, further_back)

    def count_copies(self):
        """Commit the highest index that a majority stores, if that entry is from the current term."""
        reached = sorted([self.entries.last_index, *self.match_index.values()])
        index = reached[(len(reached) - 1) // 2]
        if self.entries.term_at(index) == self.term:
            self.commit(index)
        ### END SOLUTION

    @on(Request)
    def add(self, request: Request, client):
        """As the leader, append the request to the log
        and replicate it immediately. Otherwise, reply NotLeader."""
        ### BEGIN SOLUTION
        if self.role == "leader":
            entry = Entry(self.term, request)
            self.keep_log(self.entries.replace_after(self.entries.last_index, [entry]))
            self.replicate(HeartbeatDue())
        else:
            self.send(client, NotLeader())
        ### END SOLUTION


class Store(Leader):
    """A key-value store that applies each committed request once,
    in log order, and only then replies."""

    def start(self):
        """Start as a Follower does, with an empty store.
        The values are rebuilt by applying the committed entries."""
        ### BEGIN SOLUTION
        super().start()
        self.values, self.answers, self.waiting, self.applied = {}, {}, {}, 0
        ### END SOLUTION

    @on(Request)
    def add(self, request: Request, client):
        """Handle the request as a Leader does,
        and arrange to send the Reply once it has been applied."""
        ### BEGIN SOLUTION
        if self.role == "leader":
            self.waiting[request.client, request.number] = client
        super().add(request, client)

    def commit(self, index):
        super().commit(index)
        for entry in self.entries.after(self.applied)[: self.committed - self.applied]:
            self.applied += 1
            self.execute(entry.request)

    def execute(self, request):
        """Apply a request unless it is a duplicate, and reply if its client is waiting at this node."""
        number, value = self.answers.get(request.client, (0, None))
        if request.number > number:
            if request.value is not None:
                self.values[request.key] = request.value
            value = self.values.get(request.key)
            self.answers[request.client] = (request.number, value)
        client = self.waiting.pop((request.client, request.number), None)
        if client:
            self.send(client, Reply(value))
        ### END SOLUTION


from ds101.labs import operate


class CompactStore(Store):
    """A store that replaces old entries with a snapshot,
    and sends it to followers that need those entries."""

    def start(self):
        """Start as a Store does, and restore the state from the snapshot
        if there is one."""
        ### BEGIN SOLUTION
        super().start()
        self.restore()

    def restore(self):
        """Load the values, the deduplication table and the indexes from the snapshot."""
        if self.entries.start:
            self.values, self.answers = self.entries.state
            self.applied = self.committed = self.entries.start

    def commit(self, index):
        super().commit(index)
        if self.applied - self.entries.start > self.MOST_ENTRIES:
            term = self.entries.term_at(self.applied)
            self.keep_log(self.entries.compact(self.applied, term, [self.values, self.answers]))

    def send_entries(self, peer):
        log = self.entries
        if self.next_index[peer] > log.start:
            super().send_entries(peer)
        else:
            self.send(peer, InstallSnapshot(self.term, log.start, log.start_term, log.state))
        ### END SOLUTION

    @on(AppendEntries)
    def append(self, request: AppendEntries, leader):
        """Handle the message as a Follower does,
        but skip any entries that this node's snapshot already covers."""
        ### BEGIN SOLUTION
        log, covered = self.entries, self.entries.start - request.prev_log_index
        if covered > 0:
            rest = request.entries[covered:]
            request = AppendEntries(request.term, request.leader_commit, log.start, log.start_term, rest)
        super().append(request, leader)
        ### END SOLUTION

    @on(InstallSnapshot)
    def install(self, snapshot: InstallSnapshot, leader):
        """Install a current leader's snapshot
        if it is ahead of the commit index, and reply with an AppendReply."""
        ### BEGIN SOLUTION
        self.see(snapshot.term)
        index, current = snapshot.last_included_index, snapshot.term == self.term
        if current:
            self.follow()
        if current and index > self.committed:
            self.keep_log(self.entries.compact(index, snapshot.last_included_term, snapshot.state))
            self.restore()
        self.send(leader, AppendReply(self.term, current, index))
        ### END SOLUTION
