"""The back end of a payment service, with a traced request path.

>>> spans = traced_payments(3)
>>> [span.service for span in spans if span.trace_id == 1]
['gateway', 'fraud check', 'ledger', 'receipts']
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from ds101.draw import Bar, timeline
from ds101.draw.picture import Picture
from ds101.examples.box_rows import BLUE, GREEN, RED, Box, Panel, Row, box_rows
from ds101.history import Call
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation import Simulation
from ds101.trace import Trace

SERVICES = ("fraud_check", "ledger", "receipts")  # The gateway calls them in this order.
NORMAL_SECONDS, SLOW_SECONDS, SLOW_FRACTION = (0.01, 0.03), (0.2, 0.3), 0.05
NEIGHBORS = 2  # The number of payments that `span_logs` shows on each side of the chosen one.


class Span(NamedTuple):
    """The time that one service spent on one payment."""

    trace_id: int
    service: str
    began: float
    ended: float


class Process(Message):
    """A request to work on a payment."""

    trace_id: int


class Processed(Message):
    """The reply to `Process`."""

    trace_id: int


class Finished(Timer):
    """The timer that fires when a service has finished its work on a payment."""

    trace_id: int


class Service(Node):
    """A service that works on each payment for a random time. The ledger is occasionally slow."""

    @on(Process)
    def work(self, request: Process, _: str) -> None:
        is_slow = self.id == "ledger" and self.random.random() < SLOW_FRACTION
        self.set_timer(Finished(request.trace_id), after=SLOW_SECONDS if is_slow else NORMAL_SECONDS)

    @on(Finished)
    def reply(self, finished: Finished) -> None:
        self.send("gateway", Processed(finished.trace_id))


class Gateway(Node):
    """A gateway that calls the services one after another, passing the trace ID to each."""

    def start(self) -> None:
        self.customers: dict[int, str] = {}

    @on(Process)
    def accept(self, request: Process, customer: str) -> None:
        self.customers[request.trace_id] = customer
        self.send(SERVICES[0], request)

    @on(Processed)
    def advance(self, reply: Processed, service: str) -> None:
        if service == SERVICES[-1]:
            self.send(self.customers.pop(reply.trace_id), reply)
        else:
            self.send(SERVICES[SERVICES.index(service) + 1], Process(reply.trace_id))


def traced_payments(payments: int, gateway: type[Node] = Gateway) -> list[Span]:
    """Simulate payments, and return the spans of all services in the order in which they began."""
    with Simulation({"gateway": gateway, **dict.fromkeys(SERVICES, Service)}, seed=1) as world:
        world.run({"ada": [Call("gateway", Process(number)) for number in range(1, payments + 1)]})
    ends = {
        (event.body["trace_id"], event.node): event.at
        for event in world.trace.filter(types=[Processed], kinds=["send"])
    }
    return [
        Span(event.body["trace_id"], event.node.replace("_", " "), event.at, ends[event.body["trace_id"], event.node])
        for event in world.trace.filter(types=[Process], kinds=["deliver"])
    ]


def span_logs(spans: Sequence[Span], trace_id: int) -> Picture:
    """Draw each service's spans for one payment and its neighbors, and highlight those of that payment."""
    logs: dict[str, list[Box]] = {}
    for span in spans:
        if abs(span.trace_id - trace_id) <= NEIGHBORS:
            box = Box(f"trace ID {span.trace_id}", _duration(span), BLUE, solid=span.trace_id == trace_id)
            logs.setdefault(span.service, []).append(box)
    title = f"Four separate logs, joined by trace ID {trace_id}"
    rows = [Row(service, "its own log", boxes) for service, boxes in logs.items()]
    return box_rows([Panel(title, rows)], title, "Each box is one span. The filled boxes belong to the same payment.")


def _duration(span: Span) -> str:
    return f"{1000 * (span.ended - span.began):.0f} ms"


def waterfall(spans: Sequence[Span]) -> Picture:
    """Draw the spans of one payment on a time axis that starts with the first of them."""
    start = min(span.began for span in spans)
    bars = [Bar(span.service, span.began - start, span.ended - start, _duration(span)) for span in spans]
    return timeline(bars, title=f"Where payment {spans[0].trace_id} spent its time", to_scale=True)


def outcomes(results: Mapping[str, tuple[bool, int]], intended: int) -> Picture:
    """Draw, for each case, whether Ada's payment was confirmed and how many euros Bob received."""
    rows = []
    for case, (confirmed, euros) in results.items():
        ada = Box("Ada sees", "success" if confirmed else "an error", BLUE, solid=False)
        bob = Box("Bob gets", f"{euros} euros", GREEN if euros == intended else RED)
        rows.append(Row(case, "✓ right amount" if euros == intended else "✗ wrong amount", [ada, bob]))
    title = f"Ada pays Bob {intended} euros: what she sees, and what he gets"
    return box_rows([Panel(title, rows)], title)


def without_tags(trace: Trace) -> Trace:
    """Return a copy of a trace without the messages' `tag` fields, which are too long for a diagram's labels."""
    return trace.with_events(
        replace(event, body={name: value for name, value in event.body.items() if name != "tag"})
        if event.body
        else event
        for event in trace
    )
