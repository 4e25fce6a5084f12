"""When each node was running, which links were faulty, and which peers each node suspected."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import cached_property
from itertools import pairwise, permutations
from math import inf
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken
from ds101.event import Event
from ds101.labs.lab03.analysis.handlers import last_ack, last_round
from ds101.labs.lab03.given import SUSPECTS, TRUSTS
from ds101.labs.resent_messages import resent_messages
from ds101.trace import Trace
from ds101.trials import Run
from ds101.trials.faults.fault_timeline import LinkFault, Span, can_lose, fault_of, longest_delay
from ds101.units import Seconds
from ds101.world.faults import Link

STARTS = ("start", "restart")
PROBE_TYPES = ("Ping", "Ack")
NEWS_RULE = "A message of your own counts as news only if it has a `news` field like that of a Ping."

HEARTBEAT_EVERY_ROUND = Requirement(
    "A running node sends each peer a heartbeat in every round.",
    "Is the timer for the next round set in `start` and again in every round? Do suspected peers get a heartbeat too?",
)
EVERY_PEER_PROBED = Requirement(
    "In a cluster of n nodes, a running node pings each peer at least once in any 2n rounds.",
    "How do you choose the next target? Is every peer certain to get its turn, even one that is suspected?",
)


def verdict_of(event: Event) -> tuple[str, bool] | None:
    """If the event is a change of verdict, return the peer and whether it is now suspected."""
    if event.kind == "log" and event.detail.startswith((SUSPECTS, TRUSTS)):
        return event.detail.split()[-1], event.detail.startswith(SUSPECTS)
    return None


def news_of(event: Event) -> Mapping[str, Any] | None:
    """Return the news that a message carries, or None. A student's own message may carry news in the same form."""
    news = event.body.get("news") if event.src else None
    if not isinstance(news, Mapping):
        return None
    if event.type in PROBE_TYPES:
        return news
    is_table = all(isinstance(entry, list | tuple) and [*map(type, entry)] == [int, bool] for entry in news.values())
    return news if is_table else None


def without_timers(trace: Trace) -> Trace:
    """Leave the timers and attribute changes out of a counterexample."""
    return trace.with_events([event for event in trace if event.kind not in ("set", "cancel", "fire", "change")])


class Timeline:
    """The faults and verdicts of a run. Its queries take an interval from `begin` to `end`, in seconds."""

    def __init__(self, run: Run) -> None:
        self.run = run
        self.nodes = list(run.classes)
        self.end = run.ended_at
        self.pairs = list(permutations(self.nodes, 2))
        self.period: Seconds = run.settings["PERIOD"]
        self.is_real = "margin" in run.settings
        self.margin: Seconds = run.settings.get("margin", self.period / 1000)
        self.up: dict[str, list[Span]] = defaultdict(list)  # A pause also ends a span.
        self.restarted: dict[str, Seconds] = {}
        self.verdicts: dict[tuple[str, str], list[tuple[Seconds, bool]]] = defaultdict(list)
        self.sends: list[Event] = []
        self.links: dict[str, tuple[LinkFault, Span]] = {}
        for event in run.trace:
            self._record(event)
        # Delays add up, and a delayed message holds up later ones even after its fault has ended.
        linger = 3 * sum(longest_delay(fault) for fault, _ in self.links.values())
        self._effects = [
            (fault, Span(span.begin, span.end + (linger if longest_delay(fault) else 0.0)))
            for fault, span in self.links.values()
        ]

    def _record(self, event: Event) -> None:
        node, at = event.node, event.at
        if event.kind == "send":
            self.sends.append(event)
        elif verdict := verdict_of(event):
            self.verdicts[node, verdict[0]].append((at, verdict[1]))
        elif event.kind in (*STARTS, "resume"):
            self.up[node].append(Span(at, self.end))
            if event.kind in STARTS:
                for peer in self.nodes:
                    self.verdicts[node, peer].append((at, False))
            if event.kind == "restart":
                self.restarted.setdefault(node, at)
        elif event.kind in ("crash", "pause") and self.up[node]:
            self.up[node][-1].end = min(self.up[node][-1].end, at)
        elif event.kind in ("partition", "link"):
            self.links[str(event.body["fault"])] = fault_of(event), Span(at)
        elif event.kind == "heal" and (link := self.links.get(str(event.body.get("fault")))):
            link[1].end = at

    @cached_property
    def handlers(self) -> list[list[Event]]:
        """Each run of a handler, as the event that caused it, followed by its messages and log lines."""
        handlers: list[list[Event]] = []
        current: dict[str, list[Event]] = {}
        for event in self.run.trace:
            if event.kind in (*STARTS, "deliver", "fire"):
                current[event.node] = [event]
                handlers.append(current[event.node])
            elif event.kind in ("send", "log") and event.node in current:
                current[event.node].append(event)
        return handlers

    @cached_property
    def resent(self) -> set[str]:
        """The IDs of the sends that repeat an earlier one. Probe numbers and tables start over after a restart."""
        return resent_messages(self.run.trace, across_restarts=False)

    def is_up(self, node: str, begin: Seconds, end: Seconds) -> bool:
        """Return whether a node was running throughout the interval."""
        return any(span.begin <= max(0.0, begin) and end <= span.end for span in self.up[node])

    def outages(self, node: str) -> list[Span]:
        """Return the intervals in which a node was crashed or paused."""
        spans = [*self.up[node], Span(self.end)]
        return [Span(before.end, after.begin) for before, after in pairwise(spans) if before.end < after.begin]

    def active_faults(self, begin: Seconds, end: Seconds) -> Iterator[LinkFault]:
        """Yield the network faults that can affect a message in the interval."""
        return (fault for fault, span in self._effects if span.overlaps(begin, end))

    def healed_at(self, begin: Seconds, end: Seconds) -> Seconds:
        """Return the time after which no network fault affects the rest of the interval."""
        return max([begin, *(span.end for _, span in self._effects if span.overlaps(begin, end))])

    def is_healthy(self, a: str, b: str, begin: Seconds, end: Seconds) -> bool:
        """Return whether two nodes were running, and their link neither lost nor delayed messages."""
        faulty = (
            can_lose(fault, *ends) or (isinstance(fault, Link) and longest_delay(fault) and fault.applies_to(*ends))
            for fault in self.active_faults(begin, end)
            for ends in ((a, b), (b, a))
        )
        return self.is_up(a, begin, end) and self.is_up(b, begin, end) and not any(faulty)

    def first(self, node: str, peer: str, suspected: bool, begin: Seconds, end: Seconds) -> Seconds | None:
        """Return the first time in the interval at which a node had this verdict about a peer, or None."""
        for (at, verdict), (until, _) in pairwise([*self.verdicts[node, peer], (inf, False)]):
            if verdict == suspected and at <= end and begin < until:
                return max(at, begin)
        return None

    def conclusion(self, node: str, peer: str, until: Seconds) -> list[Event | None]:
        """Return the end of a node's last complete probe of a peer, and the last `Ack` during that probe."""
        for ping in reversed(self.sends):
            is_probe = (ping.type, ping.src, ping.dst) == ("Ping", node, peer) and ping.body.get("origin") == node
            if is_probe and ping.at + self.period <= until:
                end = min(until, ping.at + 1.25 * self.period)  # The timer may be late.
                return [
                    last_round(self.run.trace, node, end),
                    last_ack(self.run.trace, node, ping.at, ping.at + self.period),
                ]
        return [last_round(self.run.trace, node, until)]

    def neglect(self, message: str, rounds: float) -> CheckResult | None:
        """Return a failure if a running node sends a peer no such message of its own for this many rounds."""
        rule = HEARTBEAT_EVERY_ROUND if message == "Heartbeat" else EVERY_PEER_PROBED
        times = defaultdict(list)
        for send in self.sends:
            if send.type == message and send.body.get("origin", send.src) == send.src:
                times[send.src, send.dst].append(send.at)
        for node, peer in self.pairs:
            for span in self.up[node]:
                inside = [at for at in times[node, peer] if span.begin <= at <= span.end]
                for before, after in pairwise([span.begin, *inside, span.end]):
                    if after > (deadline := before + rounds * self.period + self.margin):
                        text = f"After {before:.2f} s, {node} sent {peer} no {message} for more than {rounds:g} rounds."
                        return self.failure(rule, text, before, deadline, last_round(self.run.trace, node, deadline))
        return None

    def failure(
        self, rule: Requirement, headline: str, begin: Seconds, end: Seconds, *about: Event | None
    ) -> CheckResult:
        """Return a violation of a rule that shows this interval and names the settings."""
        settings = ", ".join(f"{key} = {value:g}" for key, value in self.run.settings.items() if key.isupper())
        span = Span(begin - self.margin, end + self.margin)
        return broken(f"{headline}\n({settings})", evidence=span, rule=rule, about=about)
