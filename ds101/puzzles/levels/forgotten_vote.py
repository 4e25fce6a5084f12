"""An election whose votes do not survive a crash."""

from ds101 import Message, Node, Timer, on
from ds101.explorer import View
from ds101.explorer.invariants.predicates import PredicateFunction
from ds101.explorer.spaces.budgets import Budgets
from ds101.puzzles.level import Level


class Elected(Message):
    pass


# The player sees the code from here on.
class RequestVote(Message):
    pass


class Vote(Message):
    pass


class Timeout(Timer):
    pass


class Voter(Node):
    def start(self) -> None:
        self.voted_for: str | None = None
        self.set_timer(Timeout(), after=1.0)

    @on(Timeout)
    def become_candidate(self, timer: Timeout) -> None:
        if self.voted_for is None:
            self.voted_for = self.id
            for voter in ("n1", "n2", "n3"):
                if voter != self.id:
                    self.send(voter, RequestVote())

    @on(RequestVote)
    def vote(self, request: RequestVote, candidate: str) -> None:
        if self.voted_for is None:
            self.voted_for = candidate
            self.send(candidate, Vote())

    @on(Vote)
    def become_leader(self, vote: Vote, voter: str) -> None:
        # This vote and the candidate's own are a majority.
        self.send("monitor", Elected())


# The player sees the code up to here.
class Monitor(Node):
    def start(self) -> None:
        self.leaders: list[str] = []

    @on(Elected)
    def record(self, announcement: Elected, leader: str) -> None:
        self.leaders = sorted({*self.leaders, leader})


def one_leader(view: View) -> bool:
    """At most one node is ever elected."""
    return len(view.state("monitor")["leaders"]) <= 1


def elected_by_majority(candidate: str) -> PredicateFunction:
    """Return a goal that rules out both a fixed leader and a fix that waits for all three votes."""

    def is_elected(view: View) -> bool:
        voters = {vote.src for vote in view.sent("Vote")} - {candidate}
        return candidate in view.state("monitor")["leaders"] and len(voters) <= 1

    is_elected.__name__ = f"{candidate}_is_elected"
    is_elected.__doc__ = f"Node {candidate} is elected although only one other node has voted."
    return is_elected


VOTERS = ("n1", "n2", "n3")
LEVEL = Level(
    title="One node, one vote",
    story=(
        "Three nodes hold a single election. A node that times out before it has voted becomes a candidate: it votes "
        "for itself and asks the others for their votes. Each node votes only once, and it takes two votes to win, so "
        "there should be at most one leader. A winner reports to the monitor."
    ),
    goal="Elect two leaders.",
    lesson=(
        "Any two majorities overlap, but that prevents **split brain** only if the node that they share remembers its "
        "vote. In the **crash-recovery** model, a node restarts without its memory, so it must write each promise to "
        "**stable storage** before other nodes can rely on it. A Raft node therefore saves its vote before replying."
    ),
    chapter="08-consensus",
    task=(
        "Change the code so that at most one node is ever elected, even if a node crashes in the middle of a handler. "
        "A crash erases a node's attributes, but not the dictionary `self.storage`. Each node must still be able to "
        "win with a `Vote` from just one other node, and a winner must still send `Elected` to the monitor."
    ),
    par=5,
    nodes={**dict.fromkeys(VOTERS, Voter), "monitor": Monitor},
    invariants=[one_leader],
    budgets=Budgets(crashes=1, timers=3),
    instant=["Vote"],
    observers=["monitor"],
    reboot=VOTERS,
    reads_sent=True,
    possible=[elected_by_majority(candidate) for candidate in VOTERS],
    attack_budgets=Budgets(crashes=2, timers=4),
    unchecked="a second election, or that every run elects a leader",
)
