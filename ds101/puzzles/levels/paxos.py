"""A Paxos acceptor that does not raise its promise when it accepts a proposal."""

from ds101 import Message, Node, Timer, on
from ds101.checks import CheckResult, broken, holds
from ds101.explorer import View
from ds101.explorer.spaces.budgets import Budgets
from ds101.puzzles.level import Level
from ds101.puzzles.variant import Variant


class Accepted(Message):
    ballot: int
    value: str


# The player sees the code from here on.
ACCEPTORS = ["a1", "a2", "a3"]
MAJORITY = 2
OWN_VALUE = {"p1": "red", "p2": "blue"}


class Prepare(Message):
    ballot: int


class Promise(Message):
    ballot: int
    accepted: tuple[int, str]


class Accept(Message):
    ballot: int
    value: str


class Retry(Timer):
    pass


class Acceptor(Node):
    def start(self) -> None:
        self.promised = 0
        self.accepted = (0, "")  # A ballot number and its value.

    @on(Prepare)
    def prepare(self, request: Prepare, proposer: str) -> None:
        if request.ballot > self.promised:
            self.promised = request.ballot
            self.send(proposer, Promise(request.ballot, self.accepted))

    @on(Accept)
    def accept(self, request: Accept, proposer: str) -> None:
        if request.ballot >= self.promised:
            self.accepted = (request.ballot, request.value)
            self.send("learner", Accepted(request.ballot, request.value))


class Proposer(Node):
    def start(self) -> None:
        # p1 uses the ballots 11, 21, ..., and p2 uses 12, 22, ...
        self.ballot = int(self.id[1:])
        self.begin_ballot(Retry())

    @on(Retry)
    def begin_ballot(self, timer: Retry) -> None:
        self.ballot += 10
        self.promises: set[str] = set()
        self.highest = (0, "")  # The highest proposal in a promise.
        for acceptor in ACCEPTORS:
            self.send(acceptor, Prepare(self.ballot))
        self.set_timer(Retry(), after=1.0)

    @on(Promise)
    def count_promise(self, promise: Promise, sender: str) -> None:
        if promise.ballot != self.ballot or len(self.promises) == MAJORITY:
            return
        self.promises.add(sender)
        self.highest = max(self.highest, promise.accepted)
        if len(self.promises) == MAJORITY:
            value = self.highest[1] or OWN_VALUE[self.id]
            for acceptor in ACCEPTORS:
                self.send(acceptor, Accept(self.ballot, value))


# The player sees the code up to here.
class Learner(Node):
    def start(self) -> None:
        self.votes: dict[str, list[str]] = {}
        self.chosen: list[str] = []

    @on(Accepted)
    def count_vote(self, vote: Accepted, acceptor: str) -> None:
        proposal = f"{vote.ballot} {vote.value}"
        voters = sorted({*self.votes.get(proposal, []), acceptor})
        # Sorting keeps the order of the votes out of the state, which makes every search smaller.
        self.votes = dict(sorted({**self.votes, proposal: voters}.items()))
        if len(voters) >= 2:  # A fix can change MAJORITY.
            self.chosen = sorted({*self.chosen, vote.value})


def agreement(view: View) -> bool:
    """At most one value is chosen."""
    return len(view.state("learner")["chosen"]) <= 1


def value_is_chosen(view: View) -> CheckResult:
    """A value is chosen."""
    return holds() if view.state("learner")["chosen"] else broken("no value was ever chosen.")


def red_is_chosen(view: View) -> bool:
    """Red is chosen."""
    return "red" in view.state("learner")["chosen"]


def blue_is_chosen(view: View) -> bool:
    """Blue is chosen."""
    return "blue" in view.state("learner")["chosen"]


def majority_suffices(view: View) -> bool:
    """A value is chosen while one of the acceptors has not sent any message."""
    senders = {message.src for message in view.sent()}
    return bool(view.state("learner")["chosen"]) and not {"a1", "a2", "a3"} <= senders


LEVEL = Level(
    title="Paxos made too simple",
    story=(
        "Two proposers use Paxos to choose a color: `p1` wants red, and `p2` wants blue. A value is chosen once two "
        "of the three acceptors have accepted it in the same ballot, and `learner` counts these votes. So far, `a1` "
        "and `a2` have promised ballot 11 to `p1` and then ballot 12 to `p2`. Both proposers have sent their `Accept` "
        "messages, but none has arrived, and `a3` has received nothing at all."
    ),
    goal="Get both red and blue chosen.",
    lesson=(
        "An acceptor that had missed a `Prepare` accepted that ballot and then a lower one, which erased its vote for "
        "the chosen value. The next proposer's **quorum** overlapped the deciding majority only in that acceptor, so "
        "the proposer never heard of the value. Paxos guarantees **agreement** only if each promise reports the "
        "highest ballot that the acceptor has ever accepted."
    ),
    chapter="08-consensus",
    source=(
        'Marc Brooker, "The Bug in Paxos Made Simple" (2021), https://brooker.co.za/blog/2021/11/16/paxos.html, which '
        "quotes the run from the Stack Overflow question https://stackoverflow.com/questions/29880949. The bug is in "
        "one reading of Lamport's paper, not in Paxos itself. This level has no crashes and no durable storage, its "
        "proposers never learn the result, and a retry takes the place of a third proposer."
    ),
    task=(
        "Change the code so that at most one value is chosen. Either color must still be able to win, and two "
        "acceptors must be enough to choose it. An acceptor must still report each vote to `learner` with `Accepted`."
    ),
    par=8,
    nodes={"p1": Proposer, "p2": Proposer, "a1": Acceptor, "a2": Acceptor, "a3": Acceptor, "learner": Learner},
    invariants=[agreement],
    budgets=Budgets(timers=1),
    start=(
        "p1>a1.Prepare a1>p1.Promise p1>a2.Prepare a2>p1.Promise "
        "p2>a1.Prepare a1>p2.Promise p2>a2.Prepare a2>p2.Promise"
    ),
    instant=["Promise"],
    observers=["learner"],
    reads_sent=True,
    possible=[red_is_chosen, blue_is_chosen, majority_suffices],
    finishes=value_is_chosen,
    survives_loss=True,
    variants=[
        # If the other two have voted for different colors, one of them has to change its vote.
        Variant(
            description="one acceptor stops responding while the proposers keep retrying",
            budgets=Budgets(),
            finishes=value_is_chosen,
            silent=["a2", "a3"],  # The opening treats a1 and a2 alike.
            limit=100,
        ),
    ],
    unchecked="other openings, a third proposer, or most runs with several retries",
)
