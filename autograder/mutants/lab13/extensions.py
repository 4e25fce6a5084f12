"""Standard extensions of Raft, as edits of the reference solution.

Each edit adds a subclass after one of the tasks and changes no existing line, so it can be combined with any mutant.
"""

from autograder.mutants.lab12.extensions import after_task

# A node assumes that there is a leader when it starts. The reply to a pre-vote has the voter's own term.
PRE_VOTE_WITH_CLOCK = after_task(
    "follower",
    """
class Canvass(Message):
    round: int
    next_term: int
    log_end: tuple[int, int]

class Pledge(Message):
    round: int
    voter_term: int
    willing: bool

class Follower(Follower):
    def start(self):
        super().start()
        self.heard_at, self.round, self.pledges = self.now(), 0, set()

    def has_leader(self):
        return self.role == "leader" or self.now() - self.heard_at < self.ELECTION_TIMEOUT[0]

    def follow(self):
        super().follow()
        self.heard_at, self.pledges = self.now(), set()

    def consider(self, request, candidate):
        if not self.has_leader():
            super().consider(request, candidate)

    @on(Canvass)
    def pledge(self, canvass, sender):
        is_up_to_date = canvass.log_end >= (self.entries.last_term, self.entries.last_index)
        willing = canvass.next_term > self.term and is_up_to_date and not self.has_leader()
        self.send(sender, Pledge(canvass.round, self.term, willing))
""",
) | after_task(
    "leader",
    """
class Leader(Leader):
    def stand_for_election(self, timer):
        self.role, self.round, self.pledges = "follower", self.round + 1, {self.id}
        self.broadcast(Canvass(self.round, self.term + 1, (self.entries.last_term, self.entries.last_index)))
        self.await_leader()

    @on(Pledge)
    def count_pledge(self, pledge, voter):
        if pledge.voter_term > self.term:
            self.see(pledge.voter_term)
            self.pledges = set()
        elif self.pledges and pledge.round == self.round and pledge.willing:
            self.pledges.add(voter)
            if 2 * len(self.pledges) > len(self.peers) + 1:
                self.pledges = set()
                super().stand_for_election(None)
""",
)

# The pre-vote messages extend the given ones, and a node believes in its leader until its own election timeout.
PRE_VOTE_AND_CHECK_QUORUM = after_task(
    "follower",
    """
class Follower(Follower):
    def start(self):
        super().start()
        self.has_leader = False

    def follow(self):
        super().follow()
        self.has_leader = True

    def consider(self, request, candidate):
        if self.has_leader:
            self.send(candidate, Vote(self.term, False))
        else:
            super().consider(request, candidate)
""",
) | after_task(
    "leader",
    """
class RequestPreVote(RequestVote):
    attempt: int

class PreVote(Vote):
    pass

class QuorumCheck(Timer):
    pass

class Leader(Leader):
    def stand_for_election(self, timer):
        self.role, self.votes, self.has_leader = "pre-candidate", {self.id}, False
        self.broadcast(RequestPreVote(self.term + 1, self.entries.last_index, self.entries.last_term, 1))
        self.await_leader()

    @on(RequestPreVote)
    def consider_pre_vote(self, request, candidate):
        theirs, own = (request.last_log_term, request.last_log_index), (self.entries.last_term, self.entries.last_index)
        granted = request.term > self.term and theirs >= own and not self.has_leader
        self.send(candidate, PreVote(request.term if granted else self.term, granted))

    @on(PreVote)
    def count_pre_vote(self, vote, voter):
        if not vote.granted:
            self.see(vote.term)
        elif self.role == "pre-candidate" and vote.term == self.term + 1:
            self.votes.add(voter)
            if 2 * len(self.votes) > len(self.peers) + 1:
                super().stand_for_election(None)

    def lead(self):
        super().lead()
        self.has_leader, self.active = True, {self.id}
        self.set_timer(QuorumCheck(), after=self.ELECTION_TIMEOUT[0])

    def hear(self, reply, follower):
        super().hear(reply, follower)
        if self.role == "leader" and reply.term == self.term:
            self.active.add(follower)

    @on(QuorumCheck)
    def check_quorum(self, timer):
        if self.role == "leader" and 2 * len(self.active) > len(self.peers) + 1:
            self.active = {self.id}
            self.set_timer(QuorumCheck(), after=self.ELECTION_TIMEOUT[0])
        elif self.role == "leader":
            self.role, self.has_leader = "follower", False
            self.await_leader()
""",
)

# A leader without a quorum starts an election at once. A timer of its own ends a follower's belief in its leader.
CHECK_QUORUM_WITH_CLOCK = after_task(
    "follower",
    """
class LeaderSilent(Timer):
    pass

class Follower(Follower):
    def start(self):
        super().start()
        self.trust_leader()

    def follow(self):
        super().follow()
        self.trust_leader()

    def trust_leader(self):
        self.has_leader = True
        self.set_timer(LeaderSilent(), after=self.ELECTION_TIMEOUT[0])

    @on(LeaderSilent)
    def doubt_leader(self, timer):
        self.has_leader = False

    def consider(self, request, candidate):
        if not self.has_leader and self.role != "leader":
            super().consider(request, candidate)
""",
) | after_task(
    "leader",
    """
class Leader(Leader):
    def lead(self):
        self.replied_at = dict.fromkeys(self.peers, self.now())
        super().lead()

    def hear(self, reply, follower):
        super().hear(reply, follower)
        if self.role == "leader" and reply.term == self.term:
            self.replied_at[follower] = self.now()

    def replicate(self, timer):
        if self.role == "leader":
            recent = sum(self.now() - at < self.ELECTION_TIMEOUT[0] for at in self.replied_at.values())
            if 2 * (recent + 1) <= len(self.peers) + 1:
                self.stand_for_election(timer)
        super().replicate(timer)
""",
)

# The leader appends a no-op entry, sends new entries in batches with its heartbeats, does not wait for one batch to be
# acknowledged before it sends the next, and backs up by a whole term at a time.
OPTIMIZED_REPLICATION = after_task(
    "leader",
    """
class Leader(Leader):
    def lead(self):
        self.keep_log(self.entries.replace_after(self.entries.last_index, [Entry(self.term, None)]))
        super().lead()

    def add(self, request, client):
        if self.role == "leader":
            self.keep_log(self.entries.replace_after(self.entries.last_index, [Entry(self.term, request)]))
        else:
            super().add(request, client)

    def send_entries(self, peer):
        super().send_entries(peer)
        if self.match_index[peer]:
            self.next_index[peer] = self.entries.last_index + 1

    def hear(self, reply, follower):
        super().hear(reply, follower)
        if self.role == "leader" and reply.term == self.term and not reply.success:
            term = self.entries.term_at(self.next_index[follower])
            while self.next_index[follower] > self.match_index[follower] + 1 and term is not None:
                if self.entries.term_at(self.next_index[follower] - 1) != term:
                    break
                self.next_index[follower] -= 1
""",
) | after_task(
    "store",
    """
class Store(Store):
    def execute(self, request):
        if request is not None:
            super().execute(request)
""",
)

# The leader pipelines its entries until a follower rejects one, and then backs up by one entry per heartbeat.
PIPELINING_WITH_SLOW_BACKTRACKING = after_task(
    "leader",
    """
class Leader(Leader):
    def lead(self):
        self.probing = set(self.peers)
        super().lead()

    def send_entries(self, peer):
        super().send_entries(peer)
        if peer not in self.probing:
            self.next_index[peer] = self.entries.last_index + 1

    def hear(self, reply, follower):
        if self.role != "leader" or reply.term != self.term:
            super().hear(reply, follower)
        elif reply.success:
            self.probing.discard(follower)
            super().hear(reply, follower)
        else:
            self.probing.add(follower)
            self.next_index[follower] = max(self.match_index[follower] + 1, self.next_index[follower] - 1)
""",
)

# This is no technique. It sends useless messages with a term in them, wherever they could distract a check.
EXTRA_MESSAGES = after_task(
    "follower",
    """
class Status(Message):
    term: int
    is_answer: bool

class StatusDue(Timer):
    pass

class Follower(Follower):
    def start(self):
        super().start()
        self.set_timer(StatusDue(), after=self.ELECTION_TIMEOUT[1])

    @on(StatusDue)
    def report(self, timer):
        self.broadcast(Status(self.term + 1, False))
        self.set_timer(StatusDue(), after=self.ELECTION_TIMEOUT[1])

    @on(Status)
    def answer(self, status, sender):
        if not status.is_answer:
            self.send(sender, Status(self.term + 1, True))

    def consider(self, request, candidate):
        self.send(candidate, Status(self.term + 1, True))
        super().consider(request, candidate)
        self.send(self.id, Status(self.term + 1, True))

    def append(self, request, leader):
        if request.entries:
            self.send(leader, Status(self.term + 1, True))
            self.send(self.id, Status(self.term + 1, True))
        super().append(request, leader)
""",
)

# In the next two, the handler of a message starts an election, so a crash can leave a stored term that was never sent.
OUTBIDS_CHALLENGER = after_task(
    "leader",
    """
class Leader(Leader):
    def consider(self, request, candidate):
        is_behind = (request.last_log_term, request.last_log_index) < (self.entries.last_term, self.entries.last_index)
        if is_behind and request.term > self.term and self.role != "follower":
            self.term = request.term
            self.stand_for_election(ElectionTimeout())
        super().consider(request, candidate)

    def send_entries(self, peer):  # With one entry per message, followers stay behind for longer.
        previous = self.next_index[peer] - 1
        entries = self.entries.after(previous)[:1]
        self.send(peer, AppendEntries(self.term, self.committed, previous, self.entries.term_at(previous), entries))
""",
)

CAMPAIGNS_AFTER_REFUSAL = after_task(
    "follower",
    """
class Follower(Follower):
    def start(self):
        super().start()
        self.knows_leader = False

    def follow(self):
        super().follow()
        self.knows_leader = True

    def consider(self, request, candidate):
        is_new_term = request.term > self.term
        super().consider(request, candidate)
        if is_new_term and self.voted_for is None and not self.knows_leader:
            self.keep_vote(self.term + 1, self.id)
            self.role, self.votes = "candidate", {self.id}
            self.broadcast(RequestVote(self.term, self.entries.last_index, self.entries.last_term))
            self.await_leader()
""",
)
