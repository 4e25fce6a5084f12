"""The claims of chapters 08 and 15."""

from itertools import product

from ds101 import Call, Node, explore, on
from ds101.examples.byzantine import Echo, Initial, Ready, liar
from protocol_claims.case import Fault
from protocol_claims.claim import claim, no, only
from protocol_claims.runs import audit_of

FORGETFUL_ACCEPTOR = {'self.storage.get("state", (0, (0, "")))': '(0, (0, ""))'}
FORGETFUL_EARLY_VOTER = {'self.storage.get("state", (1, (1, "A1")))': '(1, (1, "A1"))'}
PAXOS_MODEL = (
    "Nodes follow the protocol, but they can crash and recover, and messages can be delayed or lost.",
    "Agreement and validity are safety properties, and must hold despite these faults.",
    "Ada still gets her reply, unless you crash a second acceptor.",
)


def simulate_paxos(chapter, case, proposer, first_acceptor):
    """Run `size` acceptors, as a reader does who edits `ACCEPTORS` and `MAJORITY`."""

    def agreement_and_validity(run):
        chosen = {sent.body.value for sent in run.sent(chapter.Chosen)}
        earlier = set() if first_acceptor is chapter.Acceptor else {"A1"}
        return len(chosen) <= 1 and chosen <= {call.request.value for call in run.history} | earlier

    def terminates(run):  # A proposer's first ballots may be lower than its rival's.
        can_decide = len(set(case.names) - run.down) >= case.majority and run.down.isdisjoint(["p1", "p2"])
        return not can_decide or any(call.outcome == "ok" for call in audit_of(run))

    chapter.ACCEPTORS, chapter.MAJORITY = case.names, case.majority
    return case.simulate(
        chapter.paxos(proposer) | {"n1": first_acceptor},
        [agreement_and_validity, terminates],
        survivors=["p2"],
        servers=["p1", "p2"],
        operations=[lambda turn: chapter.Propose(f"gate {turn.number}")],
        max_operations=6,
        audit={"auditor": [Call(node, chapter.Propose("Z9")) for node in ("p1", "p2")]},
    )


@claim("08", "PaxosProposer", *PAXOS_MODEL, bug=FORGETFUL_ACCEPTOR)
@claim("08", "MyProposer", *PAXOS_MODEL, bug={"if latest.accepted_ballot else": "if False else"})
def paxos_chooses_one_value(chapter, proposer, case):
    return simulate_paxos(chapter, case, proposer, chapter.Acceptor)


@claim("08", "EarlyVoter", *PAXOS_MODEL, "`n1` has already accepted A1 in ballot 1", bug=FORGETFUL_EARLY_VOTER)
def an_old_vote_does_no_harm(chapter, voter, case):
    if case.size == len(chapter.ACCEPTORS):  # This is the chapter's search, with a crash of the early voter.
        result = explore(
            chapter.paxos(chapter.PaxosProposer) | {"n1": voter},
            clients={"ada": [Call("p1", chapter.Propose("B2"))], "bob": [Call("p2", chapter.Propose("C4"))]},
            invariants=chapter.agreement,
            prunes=lambda view: not {*view.nodes} <= {*view.up, "n1"},
            network="multiset",
            crashes=1,
        )
        if not result:
            return result
    return simulate_paxos(chapter, case, chapter.PaxosProposer, voter)


class RandomLiar(Node):
    """A faulty node, which picks each of its messages to each node at random."""

    def start(self):
        for peer, kind in product(self.peers, (Initial, Echo, Ready)):
            if value := self.random.choice(["B2", "B2", "B2", "C4", None]):
                self.send(peer, kind(value))

    @on(Initial, Echo, Ready)
    def ignore(self, message, sender):
        pass


def broadcast(case, node, is_allowed, *, faulty=RandomLiar, sender_lies=True):
    """Simulate a broadcast with as many liars as the size permits, and test the set of delivered values."""

    class Sender(node):
        def start(self):
            super().start()
            self.send_to_all(Initial("B2"))

    f = (case.size - 1) // 3
    liars = case.names[:f] if sender_lies else case.names[1 : f + 1]
    nodes = dict.fromkeys(case.names, node) | {"n1": Sender} | dict.fromkeys(liars, faulty)

    def deliveries_are_allowed(run):
        return is_allowed({state["delivered"] for name, state in run.states.items() if name not in liars})

    return case.simulate(nodes, deliveries_are_allowed, unit=0.002)


BROADCAST_MODEL = (
    no(Fault.LOSS, "We assume that messages between correct nodes eventually arrive"),
    no(Fault.CRASH, "The nodes that follow the protocol are called *correct*."),  # A liar may fall silent instead.
)


@claim(
    "15",
    "FourNodeEcho",
    only([4], "Four nodes with a quorum of three pass both tests."),
    *BROADCAST_MODEL,
    bug={"QUORUM = 3": "QUORUM = 2"},
    sample=[4],
)
@claim(
    "15",
    "BrachaNode",
    "no two correct nodes deliver different values",
    *BROADCAST_MODEL,
    bug={"len(self.peers) + 1 - self.f": "2 * self.f + 1"},
    sample=[5, 6],
)
def broadcast_is_consistent(chapter, node, case):
    gates = {name: "B2" if number % 2 else "C4" for number, name in enumerate(case.names)}
    kinds = (Initial, Echo, Ready) if hasattr(node, "count_ready") else (Initial, Echo)
    two_faced = liar(**{name: [kind(gate) for kind in kinds] for name, gate in gates.items()})
    return broadcast(case, node, lambda delivered: len(delivered - {None}) <= 1, faulty=two_faced)


@claim(
    "15",
    "BrachaNode",
    "if one correct node delivers a value, every correct node eventually does",
    *BROADCAST_MODEL,
    bug={"if count >= self.f + 1:": "if False:"},
    sample=[4],
)
def broadcast_is_total(chapter, node, case):
    return broadcast(case, node, lambda delivered: len(delivered) == 1)


@claim(
    "15",
    "BrachaNode",
    "if the sender is correct, every correct node delivers the sender's value",
    *BROADCAST_MODEL,
    bug={"if count >= self.f + 1:": "if count >= self.f:"},
    sample=[4],
)
def broadcast_is_valid(chapter, node, case):
    return broadcast(case, node, lambda delivered: delivered == {"B2"}, sender_lies=False)
