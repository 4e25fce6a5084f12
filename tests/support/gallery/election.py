"""Leader election with terms (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014, 5.2).

A node votes at most once per term, so it must remember its vote across crashes.
"""

from ds101 import Message, Node, Timer, on


class RequestVote(Message):
    term: int


class Vote(Message):
    term: int


class ElectionTimeout(Timer):
    """The node has not heard from a leader for a while."""


class Election(Node):
    def start(self):
        self.term, self.voted_for = self.storage.get("vote", (0, None))  # The latest term, and the vote in it.
        self.role, self.votes = "follower", set()
        self.set_timer(ElectionTimeout(), after=(0.15, 0.3))

    @on(ElectionTimeout)
    def start_election(self, _):
        self.enter(self.term + 1, vote_for=self.id)
        self.role, self.votes = "candidate", {self.id}
        self.broadcast(RequestVote(self.term))
        self.set_timer(ElectionTimeout(), after=(0.15, 0.3))

    @on(RequestVote)
    def consider(self, request, candidate):
        if request.term > self.term:
            self.enter(request.term, vote_for=candidate)
            self.role = "follower"
        if (request.term, candidate) == (self.term, self.voted_for):
            self.send(candidate, Vote(self.term))

    @on(Vote)
    def count(self, vote, voter):
        if self.role == "candidate" and vote.term == self.term:
            self.votes.add(voter)
            if len(self.votes) > (len(self.peers) + 1) / 2:
                self.role = "leader"

    def enter(self, term, vote_for):
        self.term, self.voted_for = term, vote_for
        self.save()

    def save(self):
        self.storage["vote"] = (self.term, self.voted_for)


class ForgetsItsVote(Election):
    """A buggy node that keeps its vote only in memory, so it can vote twice in a term after a crash."""

    def save(self):
        pass


def one_vote_per_term(view):
    """A node votes for at most one candidate in a term, across crashes."""
    votes = {}
    return all(votes.setdefault((sent.src, sent.body.term), sent.dst) == sent.dst for sent in view.sent(Vote))


def one_leader_per_term(view):
    """There is at most one leader per term."""
    states = [view.state(node) for node in view.nodes]
    terms = [state["term"] for state in states if state.get("role") == "leader"]
    return len(set(terms)) == len(terms)


def a_leader_is_elected(view):
    """Some node is the leader."""
    return any(view.state(node).get("role") == "leader" for node in view.nodes)
