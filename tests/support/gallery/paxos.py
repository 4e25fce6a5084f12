"""Single-decree Paxos (Lamport, "Paxos Made Simple", 2001): a group agrees on one value.

Every node is an acceptor. The nodes in `PROPOSERS` also propose their own names, using disjoint ballot numbers.
"""

from ds101 import Message, Node, Timer, on


class Prepare(Message):
    ballot: int


class Promise(Message):
    ballot: int
    accepted: int  # The highest ballot that the sender has accepted, or 0.
    value: str


class Accept(Message):
    ballot: int
    value: str


class Accepted(Message):
    ballot: int
    value: str


class TimeToPropose(Timer):
    """No value seems to have been chosen yet."""


class Paxos(Node):
    PROPOSERS = ("n1", "n2")

    def start(self):
        self.promised = 0  # The acceptor rejects lower ballots.
        self.accepted, self.value = 0, ""  # The last ballot that the acceptor accepted, and its value.
        self.ballot, self.promises = 0, {}  # The proposer's current ballot, and the promises for it.
        if self.id in self.PROPOSERS:
            self.set_timer(TimeToPropose(), after=(1, 2))

    @on(TimeToPropose)
    def propose(self, _):  # phase 1a
        number = int(self.id.removeprefix("n"))
        self.ballot = number if self.ballot == 0 else self.ballot + len(self.peers) + 1
        self.promises = {}
        self.send_to_all(Prepare(self.ballot))
        self.set_timer(TimeToPropose(), after=(1, 2))

    @on(Prepare)
    def promise(self, prepare, proposer):  # phase 1b
        if prepare.ballot > self.promised:
            self.promised = prepare.ballot
            self.send(proposer, Promise(prepare.ballot, self.accepted, self.value))

    @on(Promise)
    def ask_to_accept(self, promise, acceptor):  # phase 2a
        if promise.ballot != self.ballot or len(self.promises) == self.majority:
            return
        self.promises[acceptor] = (promise.accepted, promise.value)
        if len(self.promises) == self.majority:
            accepted, value = max(self.promises.values())
            self.send_to_all(Accept(self.ballot, value if accepted else self.id))

    @on(Accept)
    def accept(self, accept, _):  # phase 2b
        if self.may_accept(accept.ballot):
            self.promised = max(self.promised, accept.ballot)
            self.accepted, self.value = accept.ballot, accept.value
            self.broadcast(Accepted(accept.ballot, accept.value))

    @on(Accepted)
    def learn(self, accepted, acceptor):
        """Do nothing. A learner would know the value once a majority has sent this message."""

    def may_accept(self, ballot):
        return ballot >= self.promised

    @property
    def majority(self):
        return (len(self.peers) + 1) // 2 + 1

    def send_to_all(self, message):
        for node in sorted((self.id, *self.peers)):
            self.send(node, message)


class ProposesOnce(Paxos):
    """A variant in which each proposer runs one ballot, and every node learns the value that a majority accepted."""

    def start(self):
        super().start()
        self.heard, self.learned = {}, ""

    @on(TimeToPropose)
    def propose(self, _):
        super().propose(_)
        self.cancel_timer(TimeToPropose())

    @on(Accepted)
    def learn(self, accepted, acceptor):
        if not self.learned:
            acceptors = {acceptor, *self.heard.get(accepted.ballot, ())}
            self.heard[accepted.ballot] = tuple(sorted(acceptors))
            if len(acceptors) == self.majority:
                self.learned, self.heard = accepted.value, {}


class WithoutPromiseCheck(Paxos):
    """A buggy acceptor that accepts every proposal, even after promising a higher ballot."""

    def may_accept(self, ballot):
        return True


def at_most_one_value_is_chosen(view):
    """At most one value is chosen, which means accepted by a majority in a single ballot."""
    acceptors = {}
    for sent in view.sent(Accepted):
        acceptors.setdefault((sent.body.ballot, sent.body.value), set()).add(sent.src)
    chosen = {value for (_, value), nodes in acceptors.items() if len(nodes) > len(view.nodes) / 2}
    return len(chosen) <= 1
