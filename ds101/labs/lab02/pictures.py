"""The opening picture of lab02: a retry after a lost reply, with and without deduplication.

The nodes are scripted for this one run, so that they do not reveal the lab's solution.
"""

from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.labs.lab02.given import RETRY, SERVER, Charge, Done, Reply, Request, RetryDue
from ds101.model.node import Node, on
from ds101.simulation import Simulation
from ds101.trace import Trace

CARD, WITHIN = "ada", 1.0


class RetryingClient(Node):
    """A client that retries until it gets a reply, which it forwards to the passenger."""

    @on(Charge)
    def begin(self, charge: Charge, passenger: str) -> None:
        self.passenger = passenger
        self.ask(RetryDue(1))

    @on(RetryDue)
    def ask(self, due: RetryDue) -> None:
        self.send(SERVER, Request(self.id, due.number, CARD))
        self.set_timer(due, after=RETRY)

    @on(Reply)
    def pass_on(self, reply: Reply, _: str) -> None:
        self.cancel_timer(RetryDue(reply.number))
        self.send(self.passenger, Done(reply.card, reply.charges))


class ChargesEachTime(Node):
    """A server that executes every request, including duplicates."""

    charged = 0

    @on(Request)
    def charge(self, request: Request, client: str) -> None:
        self.charged += 1
        self.log("charges the card")
        self.send(client, Reply(request.number, request.card, self.charged))


class ChargesOnce(ChargesEachTime):
    """A server that executes only the first request that it receives."""

    @on(Request)
    def charge(self, request: Request, client: str) -> None:
        if self.charged:
            self.log("duplicate: resends the saved reply")
        else:
            self.log("charges the card")
        self.charged = 1
        self.send(client, Reply(request.number, request.card, self.charged))


def lost_reply() -> Picture:
    """Draw a run in which a retry charges a card twice, above one in which it is charged once."""
    bad = "Without deduplication: the card is charged twice"
    good = "With deduplication: the card is charged once"
    return stack_diagrams({bad: _run(ChargesEachTime), good: _run(ChargesOnce)})


def _run(server: type[Node]) -> Trace:
    with Simulation({"n2": RetryingClient, SERVER: server}, latency=0.02) as world:
        world.drop(Reply, SERVER, "n2")
        world.client("ada").call("n2", Charge(CARD, WITHIN))
        return world.trace
