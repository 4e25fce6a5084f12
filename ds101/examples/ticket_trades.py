"""A run in which three sellers pass tickets to each other, drawn with logical timestamps or with a cut.

The timestamps are computed afterward from the trace's happens-before relation. No node keeps a logical clock.

>>> run = TicketTrades()
>>> run.relation("a", "e")
'a happened before e'
>>> run.past("d").text[0]
'Events that happened before d: a, c'
>>> run.count({"ada": 0, "ben": 0, "cy": 0})
30
"""

from collections.abc import Mapping
from itertools import product
from math import atan2, degrees
from typing import Literal

from ds101.draw.picture import Picture
from ds101.draw.style import stylesheet
from ds101.draw.svg import SvgCanvas, circle, document, line, path, rectangle, text
from ds101.errors import Mistake
from ds101.event import Event
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation import Simulation
from ds101.text import plural

SELLERS = ("ada", "ben", "cy")
TICKETS = 10  # Each seller's initial stock.
TRADES = {"ada": (1, "ben", 3), "cy": (2, "ada", 1), "ben": (5, "cy", 2)}  # The time, receiver and number of tickets.
DELAYS = {"ada": 1.5, "cy": 4, "ben": 0.8}  # The delay of each seller's message, in seconds.
END = 7  # seconds

# Sizes in pixels.
WIDTH, HEIGHT, TOP, SECOND, RADIUS = 720, 430, 76, 46, 11
LANES = dict(zip(SELLERS, (190, 380, 570), strict=True))

Cut = Mapping[str, float]  # The time at which each seller is observed.


class Tickets(Message):
    """A transfer of tickets to another seller."""

    count: int


class Trade(Timer):
    """The timer for a seller's transfer."""


class Seller(Node):
    """A seller who makes the transfer that `TRADES` lists."""

    def start(self) -> None:
        self.set_timer(Trade(), after=TRADES[self.id][0])

    @on(Trade)
    def give(self, _: Trade) -> None:
        self.send(TRADES[self.id][1], Tickets(TRADES[self.id][2]))

    @on(Tickets)
    def receive(self, tickets: Tickets, sender: str) -> None:
        """Do nothing: the stock is computed from the trace."""


class TicketTrades:
    """The simulated run. `events` holds its sends and deliveries, which are named a to f."""

    def __init__(self) -> None:
        with Simulation(dict.fromkeys(SELLERS, Seller), latency=0.001) as world:
            for seller, delay in DELAYS.items():
                world.link(seller, TRADES[seller][1], delay=delay, one_way=True)
            world.wait(END)
        self.trace = world.trace
        self.events: dict[str, Event] = dict(zip("abcdef", self.trace.filter(kinds=["send", "deliver"]), strict=True))
        by_id = {event.id: event for event in self.events.values()}
        self._messages = [(by_id[event.cause], event) for event in by_id.values() if event.cause in by_id]

    def relation(self, first: str, second: str) -> str:
        """Say how two different events are ordered by happens-before."""
        if first == second or not {first, second} <= self.events.keys():
            raise Mistake(f"Pass two different events. The events are {', '.join(self.events)}.")
        for earlier, later in ((first, second), (second, first)):
            if self.events[earlier] in self._past(self.events[later]):
                return f"{earlier} happened before {later}"
        return "neither happened before the other"

    def longest_chain(self, event: Event) -> int:
        """Return the length of the longest happens-before chain that ends at an event: its Lamport timestamp."""
        return 1 + max(map(self.longest_chain, self._past(event)), default=0)

    def known_events(self, event: Event) -> list[int]:
        """Count each seller's events up to and including this one: its vector timestamp."""
        return [sum(known.node == seller for known in (*self._past(event), event)) for seller in SELLERS]

    def count(self, cut: Cut) -> int:
        """Add up the tickets that the sellers hold when each is observed at the given time."""
        return sum(self._stock(seller, at) for seller, at in _validated(cut).items())

    def possible_counts(self) -> set[int]:
        """Return the results of `count` for all cuts."""
        times = [0.0, *(event.at for event in self.events.values())]
        return {self.count(dict(zip(SELLERS, cut, strict=True))) for cut in product(times, repeat=len(SELLERS))}

    def is_consistent(self, cut: Cut) -> bool:
        """Return whether the cut includes the send of every message whose delivery it includes."""
        return all(self._status(*message, _validated(cut)) != "not sent yet" for message in self._messages)

    def timestamps(self, kind: Literal["Lamport", "vector"]) -> Picture:
        """Draw the run with a timestamp next to each event."""
        if kind not in ("Lamport", "vector"):
            raise Mistake(f"There are no {kind!r} timestamps. Pass 'Lamport' or 'vector'.")
        stamp = self.longest_chain if kind == "Lamport" else self.known_events
        canvas, lines = self._diagram(None), []
        for name, event in self.events.items():
            x, y = _place(event)
            is_crowded = (event.node, event.kind) == ("ben", "send")  # Arrows pass on both sides of this event.
            side = -1 if event.node == "ada" or is_crowded else 1
            offset = 26 if kind == "Lamport" else 48
            canvas.add(
                "labels", text(x + side * offset, y + (18 if is_crowded else 5), str(stamp(event)), "d-name d-halo")
            )
            lines.append(f"{name}: {event.node} {'sends' if event.kind == 'send' else 'receives'}, {stamp(event)}.")
        return _picture(
            canvas, "Lamport timestamps" if kind == "Lamport" else "Vector timestamps [ada, ben, cy]", lines
        )

    def past(self, name: str) -> Picture:
        """Draw the run, and shade an event together with the events that happened before it."""
        if name not in self.events:
            raise Mistake(f"There is no event {name!r}. The events are {', '.join(self.events)}.")
        past = self._past(self.events[name])
        cut = dict.fromkeys(SELLERS, 0.0)
        for event in (*past, self.events[name]):
            cut[event.node] = event.at + 1.5 * RADIUS / SECOND  # The shade covers the event's whole circle.
        canvas = self._diagram(None)
        _shade(canvas, cut)
        names = ", ".join(other for other, event in self.events.items() if event in past) or "none"
        return _picture(canvas, f"Events that happened before {name}: {names}", [f"They are shaded, as is {name}."])

    def cut(self, **cut: float) -> Picture:
        """Draw the run with a cut, given as the time at which each seller is observed."""
        canvas = self._diagram(_validated(cut))
        _shade(canvas, cut)
        for seller in SELLERS:
            label = f"{seller} has {self._stock(seller, cut[seller])}"
            canvas.add("labels", text(LANES[seller], HEIGHT - 12, label, "d-name"))
        in_flight = sum(
            sent.body["count"] for sent, got in self._messages if self._status(sent, got, cut) == "in flight"
        )
        total = " + ".join(str(self._stock(seller, cut[seller])) for seller in SELLERS)
        total += f" + {in_flight} in flight" if in_flight else ""
        title = f"{'Consistent' if self.is_consistent(cut) else 'Inconsistent'} cut: {total}"
        lines = [
            f"{sent.src} to {sent.dst}: {self._status(sent, got, cut) or 'not cut'}." for sent, got in self._messages
        ]
        return _picture(canvas, f"{title} = {self.count(cut) + in_flight} tickets", lines)

    def _past(self, event: Event) -> list[Event]:
        return [other for other in self.events.values() if self.trace.happened_before(other, event)]

    def _stock(self, seller: str, at: float) -> int:
        events = [event for event in self.events.values() if event.node == seller and event.at <= at]
        return TICKETS + sum(int(event.body["count"]) * (-1 if event.kind == "send" else 1) for event in events)

    @staticmethod
    def _status(sent: Event, delivered: Event, cut: Cut | None) -> str:
        """Describe a message that crosses the cut, or return an empty string if it does not."""
        if cut is None or (sent.at <= cut[sent.node]) == (delivered.at <= cut[delivered.node]):
            return ""
        return "in flight" if sent.at <= cut[sent.node] else "not sent yet"

    def _diagram(self, cut: Cut | None) -> SvgCanvas:
        canvas = SvgCanvas()
        for seller, lane in LANES.items():
            canvas.add("labels", text(lane, TOP - 16, seller, "d-name"))
            canvas.add("lanes", line(lane, TOP - 8, lane, TOP + END * SECOND, "d-lane"))
        for second in range(END + 1):
            canvas.add("labels", text(44, TOP + second * SECOND + 4, f"{second} s", "d-time"))
        for sent, delivered in self._messages:
            (x0, y0), (x1, y1) = _place(sent), _place(delivered)
            status = self._status(sent, delivered, cut)
            color = {"": "d-t0", "in flight": "d-t2", "not sent yet": "d-t5"}[status]
            angle = degrees(atan2(y1 - y0, x1 - x0))
            head = path(f"M-{RADIUS} 0l-11 -5v10z", f"d-tip {color}")
            canvas.add("arrows", line(x0, y0, x1, y1, f"d-arrow {color}"))
            canvas.add("arrows", f'<g transform="translate({x1:.1f} {y1:.1f}) rotate({angle:.1f})">{head}</g>')
            tickets = sent.body["count"]
            label = f"{tickets} {plural(tickets, 'ticket')}"
            if status:
                label += f" ({status})"
            along, tilt = (0.5, angle) if x1 > x0 else (0.76, angle - 180)
            x, y = x0 + along * (x1 - x0), y0 + along * (y1 - y0) - 8
            canvas.add("labels", text(x, y, label, f"d-call d-halo {color}", tilt))
        for name, event in self.events.items():
            x, y = _place(event)
            canvas.add("marks", circle(x, y, RADIUS, "d-ring"))
            canvas.add("labels", text(x, y + 4, name, "d-name"))
        return canvas


def _validated(cut: Cut) -> Cut:
    if set(cut) != set(SELLERS) or not all(0 <= at <= END for at in cut.values()):
        raise Mistake(f"A cut needs a time from 0 to {END} for each of {', '.join(SELLERS)}.")
    return cut


def _shade(canvas: SvgCanvas, cut: Cut) -> None:
    points = [(LANES[seller] + dx, TOP + SECOND * cut[seller]) for seller in SELLERS for dx in (-70, 70)]
    outline = "L".join(f"{x} {y}" for x, y in points)
    canvas.add("bands", path(f"M{points[0][0]} {TOP - 8}L{outline}V{TOP - 8}z", "d-bar"))
    canvas.add("lanes", path(f"M{outline}", "d-hand d-dashed"))


def _place(event: Event) -> tuple[float, float]:
    return LANES[event.node], TOP + SECOND * event.at


def _picture(canvas: SvgCanvas, title: str, lines: list[str]) -> Picture:
    canvas.add("ground", rectangle(0.5, 0.5, WIDTH - 1, HEIGHT - 1, "d-card", 8))
    canvas.add("labels", text(16, 26, title, "d-title"))
    return Picture(document(canvas, WIDTH, HEIGHT, title, " ".join(lines), stylesheet(True)), (title, *lines))
