"""Figure 8 of the Raft paper: a leader that commits an entry from an earlier term by counting its replicas."""

from ds101 import Message, Node, Timer, on
from ds101.explorer import View
from ds101.explorer.spaces.budgets import Budgets
from ds101.puzzles.level import Level


class Commit(Message):
    entries: tuple[int, ...]


# The player sees the code from here on.
SERVERS = ["n1", "n2", "n3"]


class RequestVote(Message):
    term: int
    last: tuple[int, int]  # The term and index of the last entry.


class Vote(Message):
    term: int


class Append(Message):
    term: int
    entries: tuple[int, ...]  # The leader's whole log.


class Stored(Message):
    term: int
    length: int


class Election(Timer):
    pass


class NewEntry(Timer):
    pass


class Server(Node):
    def start(self) -> None:
        self.term = 0
        self.role = "follower"
        self.voted = False
        # Each entry is just the term in which it was created.
        self.entries: tuple[int, ...] = ()
        self.set_timer(Election(), after=1.0)

    def send_to_others(self, message: Message) -> None:
        for server in SERVERS:
            if server != self.id:
                self.send(server, message)

    def update_term(self, term: int) -> None:
        if term > self.term:
            self.term = term
            self.role = "follower"
            self.voted = False
            self.cancel_timer(NewEntry())

    def last_entry(self) -> tuple[int, int]:
        last_term = self.entries[-1] if self.entries else 0
        return (last_term, len(self.entries))

    @on(Election)
    def become_candidate(self, timer: Election) -> None:
        self.update_term(self.term + 1)
        self.role = "candidate"
        self.voted = True  # A candidate votes for itself.
        self.send_to_others(RequestVote(self.term, self.last_entry()))
        self.set_timer(Election(), after=1.0)

    @on(RequestVote)
    def vote(self, request: RequestVote, candidate: str) -> None:
        self.update_term(request.term)
        is_up_to_date = request.last >= self.last_entry()
        if request.term == self.term and is_up_to_date and not self.voted:
            self.voted = True
            self.send(candidate, Vote(self.term))

    @on(Vote)
    def become_leader(self, vote: Vote, voter: str) -> None:
        # The candidate and one voter are a majority of three.
        if vote.term == self.term and self.role == "candidate":
            self.role = "leader"
            self.set_timer(NewEntry(), after=0.1)
            if self.entries:
                self.send_to_others(Append(self.term, self.entries))

    @on(NewEntry)
    def create_entry(self, timer: NewEntry) -> None:
        self.entries += (self.term,)
        self.send_to_others(Append(self.term, self.entries))

    @on(Append)
    def store(self, request: Append, leader: str) -> None:
        self.update_term(request.term)
        if request.term == self.term:
            self.role = "follower"
            length = len(request.entries)
            if self.entries[:length] != request.entries:
                self.entries = request.entries
            self.send(leader, Stored(self.term, length))

    @on(Stored)
    def commit(self, reply: Stored, follower: str) -> None:
        # The leader and one follower are a majority of three.
        if reply.term == self.term and self.role == "leader":
            self.send("app", Commit(self.entries[: reply.length]))


# The player sees the code up to here.
class Application(Node):
    def start(self) -> None:
        self.committed: list[tuple[int, ...]] = []

    @on(Commit)
    def record(self, commit: Commit, leader: str) -> None:
        self.committed = sorted({*self.committed, commit.entries})


def commits_agree(view: View) -> bool:
    """No two leaders commit different entries at the same position of the log."""
    logs = view.state("app")["committed"]
    return all(
        entry == other_entry
        for log in logs
        for other_log in logs
        for entry, other_entry in zip(log, other_log, strict=False)
    )


LEVEL = Level(
    title="Figure 8",
    story=(
        "Three servers replicate a log with Raft. A leader commits entries once a majority has stored them, and `app` "
        "lists every log that has been committed. An entry is shown as the term in which it was created. So far, `n1` "
        "has led term 1 and created an entry. Then `n3` won term 2 with the vote of `n2`, and created an entry too. "
        "Neither entry has reached another server."
    ),
    goal="Get two different entries committed at the first position of the log.",
    lesson=(
        "An entry from an earlier **term** is not safe even when a majority stores it, because a server whose last "
        "entry has a later term can still win an election and overwrite it. A Raft leader therefore counts replicas "
        "only for entries of its current term. Once such an entry is **committed**, all entries before it are "
        "committed too, because no server that lacks them can be elected."
    ),
    chapter="08-consensus",
    source=(
        'Diego Ongaro and John Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)" '
        "(2014), Figure 8 and Section 5.4.2, https://raft.github.io/raft.pdf. The paper uses this run to explain a "
        "rule that Raft has and this level omits. The level has three servers instead of five, and delayed messages "
        "instead of crashes. A leader sends its whole log, creates at most one entry per term, and can time out like "
        "a follower."
    ),
    par=7,
    nodes={"n1": Server, "n2": Server, "n3": Server, "app": Application},
    invariants=[commits_agree],
    budgets=Budgets(timers=2),  # A third timer makes it over ten times slower to prove that a position is lost.
    start=(
        "n1!Election n1>n2.RequestVote n1>n3.RequestVote n2>n1.Vote n3>n1.Vote n1!NewEntry "
        "n3!Election n3>n1.RequestVote n3>n2.RequestVote n2>n3.Vote n3!NewEntry"
    ),
    instant=["Vote", "Stored"],
    observers=["app"],
)
