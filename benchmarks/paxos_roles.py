"""Single-decree Paxos with separate proposers and acceptors, so that the acceptors are interchangeable."""

from collections import Counter

from ds101 import Node, on
from ds101.explorer import View
from tests.support.gallery.paxos import Accept, Accepted, Prepare, Promise

ACCEPTORS = ("a1", "a2", "a3")
PROPOSERS = ("p1", "p2", "p3")
MAJORITY = len(ACCEPTORS) // 2 + 1


class Acceptor(Node):
    """An acceptor that answers only the proposer."""

    def start(self) -> None:
        self.promised = 0
        self.accepted = (0, "")  # The last ballot that was accepted, and its value.

    @on(Prepare)
    def promise(self, prepare: Prepare, proposer: str) -> None:
        if prepare.ballot > self.promised:
            self.promised = prepare.ballot
            self.send(proposer, Promise(prepare.ballot, *self.accepted))

    @on(Accept)
    def accept(self, accept: Accept, proposer: str) -> None:
        if accept.ballot >= self.promised:
            self.promised = accept.ballot
            self.accepted = (accept.ballot, accept.value)
            self.send(proposer, Accepted(*self.accepted))


class Proposer(Node):
    """A proposer that runs one ballot, in which it proposes its own name unless it learns of another value."""

    def start(self) -> None:
        self.ballot = PROPOSERS.index(self.id) + 1
        self.supporters: set[str] = set()
        self.latest = (0, "")  # The highest ballot that a supporter has accepted, and its value.
        for acceptor in ACCEPTORS:
            self.send(acceptor, Prepare(self.ballot))

    @on(Promise)
    def ask_to_accept(self, promise: Promise, supporter: str) -> None:
        if len(self.supporters) == MAJORITY:
            return
        self.supporters.add(supporter)
        self.latest = max(self.latest, (promise.accepted, promise.value))
        if len(self.supporters) == MAJORITY:
            for acceptor in ACCEPTORS:
                self.send(acceptor, Accept(self.ballot, self.latest[1] or self.id))

    @on(Accepted)
    def learn(self, accepted: Accepted, acceptor: str) -> None:
        """Do nothing, because the invariant reads these messages from the network."""


NODES: dict[str, type[Node]] = {**dict.fromkeys(ACCEPTORS, Acceptor), **dict.fromkeys(PROPOSERS, Proposer)}


def at_most_one_value_is_chosen(view: View) -> bool:
    """At most one value is accepted by a majority in a single ballot."""
    distinct = {(sent.src, sent.body.ballot, sent.body.value) for sent in view.sent(Accepted)}
    votes = Counter((ballot, value) for _, ballot, value in distinct)
    return len({value for (_, value), count in votes.items() if count >= MAJORITY}) <= 1
