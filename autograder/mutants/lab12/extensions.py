"""Standard extensions of Raft's leader election, as edits of the reference solution.

Each edit adds a subclass after one of the tasks and changes no existing line, so it can be combined with any mutant.
"""


def after_task(task: str, source: str) -> dict[str, str]:
    """Return the edit that inserts source code before the cell that checks a task."""
    cell = f'# %% nbgrader={{"grade": true, "grade_id": "check-{task}"'
    return {cell: f"from ds101 import Message, Timer\n{source}\n\n{cell}"}


# The leader keeps its election timer running, and counts the followers that have replied whenever it fires.
CHECK_QUORUM = after_task(
    "raft",
    """
class Raft(Raft):
    def become_leader(self):
        super().become_leader()
        self.active = {self.id}
        self.await_leader()

    def hear(self, reply, follower):
        super().hear(reply, follower)
        if self.role == "leader" and reply.term == self.term:
            self.active.add(follower)

    def stand_for_election(self, timer):
        if self.role != "leader":
            super().stand_for_election(timer)
        elif 2 * len(self.active) > len(self.peers) + 1:
            self.active = {self.id}
            self.await_leader()
        else:
            self.step_down()
""",
)

# A node that is asked for its vote announces its term to everyone, in a message of its own.
EXTRA_MESSAGES = after_task(
    "voter",
    """
class Announcement(Message):
    term: int

class Voter(Voter):
    def consider(self, request, candidate):
        before = self.term
        super().consider(request, candidate)
        if self.term > before:
            self.broadcast(Announcement(self.term))

    @on(Announcement)
    def learn(self, announcement, sender):
        self.see(announcement.term)
""",
)

# The lab rules out the remaining extensions.

PRE_VOTE = after_task(
    "candidate",
    """
class RequestPreVote(RequestVote):
    pass

class PreVote(Message):
    term: int

class Candidate(Candidate):
    def stand_for_election(self, timer):
        self.role, self.votes = "pre-candidate", {self.id}
        self.broadcast(RequestPreVote(self.term + 1, self.last_log_index, self.last_log_term))
        self.await_leader()

    @on(RequestPreVote)
    def consider_pre_vote(self, request, candidate):
        is_up_to_date = (request.last_log_term, request.last_log_index) >= (self.last_log_term, self.last_log_index)
        if request.term > self.term and is_up_to_date:
            self.send(candidate, PreVote(request.term))

    @on(PreVote)
    def count_pre_vote(self, vote, voter):
        if self.role == "pre-candidate" and vote.term == self.term + 1:
            self.votes.add(voter)
            if 2 * len(self.votes) > len(self.peers) + 1:
                super().stand_for_election(None)
""",
)

LEADER_STICKINESS = after_task(
    "raft",
    """
class Raft(Raft):
    def start(self):
        super().start()
        self.has_leader = False

    def follow(self, heartbeat, leader):
        super().follow(heartbeat, leader)
        self.has_leader |= heartbeat.term == self.term

    def stand_for_election(self, timer):
        self.has_leader = False
        super().stand_for_election(timer)

    def consider(self, request, candidate):
        if not self.has_leader and self.role != "leader":
            super().consider(request, candidate)
""",
)

# The handler of a message starts an election, so a crash in it can leave a stored term that the node never sent.
SHORTENS_TIMEOUT = after_task(
    "raft",
    """
class Raft(Raft):
    def await_leader(self):
        super().await_leader()
        self.reset_at = self.now()

    def consider(self, request, candidate):
        super().consider(request, candidate)
        has_waited = self.now() - self.reset_at >= self.ELECTION_TIMEOUT[0]
        if has_waited and request.term == self.term and self.voted_for is None:
            self.stand_for_election(ElectionTimeout())
""",
)
