"""Reference models of the probes and of the membership tables."""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import pairwise
from math import inf

from ds101.checks.result import CheckResult, Requirement
from ds101.event import Event
from ds101.labs.lab03.analysis import requirements
from ds101.labs.lab03.analysis.handlers import last_ack, last_round, last_timer
from ds101.labs.lab03.analysis.timeline import NEWS_RULE, PROBE_TYPES, STARTS, Timeline, news_of, verdict_of
from ds101.text import counted, distinguish
from ds101.units import Seconds

# A reference model of the four steps of a probe. It compares each message and verdict with the events before it.

SLACK = 0.05  # The tolerance for the time of each step, in rounds.
DUTY_ON_RECEIVING = {
    "Ping": requirements.ANSWERS_PING,
    "PingRequest": requirements.HELPS,
    "Ack": requirements.RELAYS_ACK,
}


@dataclass
class Probe:
    """One probe, with the requests for help that it caused."""

    ping: Event
    answered_at: Seconds | None = None
    is_unclear: bool = False  # Its Ack came at the very end of the round, or belongs to a probe before a restart.
    requests: list[Event] = field(default_factory=list)

    def __str__(self) -> str:
        return f"{self.ping.src}'s probe of {self.ping.dst} at {self.ping.at:.2f} s"


@dataclass
class Life:
    """The probes and the changes of verdict of one node, from a start or restart to the next."""

    start: Event
    next_start_at: Seconds = inf
    round_timers: set[str] = field(default_factory=lambda: {"Round"})  # The types of the timers that begin its probes.
    probes: list[Probe] = field(default_factory=list)
    changes: list[tuple[Event, list[Probe]]] = field(default_factory=list)  # Each with the two latest probes.


def describe_reaction(send: Event | None, kind: str, receiver: str, origin: str, number: int) -> str:
    """Say how a `Ping` or an `Ack` differs from the expected one, in a phrase that follows the name of its sender."""
    if send is None:
        return f"sent {receiver} no {kind} with origin {origin} and number {number}"
    for name, expected in (("origin", origin), ("number", number)):
        if send.body.get(name) != expected:
            return f"sent its {kind} with {name}={send.body.get(name)!r} instead of {expected!r}"
    return f"sent its {kind} to {send.dst} instead of {receiver}"


class ProbeModel:
    """The probes of a simulated run. Most public methods yield the violations of some rules."""

    def __init__(self, line: Timeline, *, has_news: bool = False) -> None:
        self._line = line
        self._has_news = has_news
        self._slack = SLACK * line.period
        self._lives: list[Life] = []
        self._began: dict[str | None, Seconds] = {}  # When the origin sent the message that led to each event.
        if line.is_real:
            return
        current: dict[str, Life] = {}
        for handler in line.handlers:
            trigger = handler[0]
            if trigger.kind in STARTS:
                if trigger.node in current:
                    current[trigger.node].next_start_at = trigger.at
                current[trigger.node] = Life(trigger)
                self._lives.append(current[trigger.node])
            for event in handler:
                self._record(current[trigger.node], event, handler)

    def _begins_probe(self, life: Life, ping: Event, handler: list[Event]) -> bool:
        """Return whether a node's own Ping begins a probe. A copy does so only if it takes the place of a new Ping."""
        trigger, resent = handler[0], self._line.resent
        if ping.id not in resent:
            if trigger.kind == "fire":
                life.round_timers.add(trigger.type)
            return True
        pings = (event for event in handler if (event.kind, event.type) == ("send", "Ping"))
        return trigger.type in life.round_timers and all(other.id in resent for other in pings)

    def _record(self, life: Life, event: Event, handler: list[Event]) -> None:
        if verdict_of(event):
            life.changes.append((event, life.probes[-2:]))
        if event.kind not in ("send", "deliver"):
            return
        is_own = event.body.get("origin", event.src) == event.node
        self._began[event.id] = event.at if is_own and event.kind == "send" else self._began.get(event.cause, -1.0)
        probe = life.probes[-1] if life.probes else None
        is_current = probe is not None and event.body.get("number") == probe.ping.body["number"]
        is_late = probe is not None and event.at > probe.ping.at + self._line.period - self._slack
        step = (event.kind, event.type) if is_own else None
        if step == ("send", "Ping") and not (probe and is_current and not is_late and event.dst == probe.ping.dst):
            if self._begins_probe(life, event, handler):
                life.probes.append(Probe(event))
        elif probe and step == ("send", "PingRequest"):
            probe.requests.append(event)
        elif probe and step == ("deliver", "Ack") and is_current and probe.answered_at is None:
            probe.answered_at, probe.is_unclear = event.at, is_late or self._began[event.id] < probe.ping.at

    def _failure(self, rule: Requirement, text: str, at: Seconds, *about: Event | None) -> CheckResult:
        return self._line.failure(rule, text, at - 1.2 * self._line.period, at, *about)

    def _undisturbed(self) -> Iterator[Probe]:
        """Yield the probes that have a clear outcome and whose origin was running for the whole round."""
        for life in self._lives:
            for probe in (probe for probe in life.probes if not probe.is_unclear):
                end = probe.ping.at + self._line.period + self._slack
                # The spans alone would miss a crash and a restart at the instant of the Ping.
                if end < life.next_start_at and self._line.is_up(probe.ping.src, probe.ping.at, end):
                    yield probe

    def first_failures(self) -> Iterator[Probe]:
        """Yield each probe without an Ack whose target had answered its origin's previous probe, if there was one."""
        for life in self._lives:
            previous: dict[str, Probe] = {}
            for probe in life.probes:
                earlier = previous.get(probe.ping.dst)
                previous[probe.ping.dst] = probe
                has_failed_before = earlier is not None and (earlier.answered_at is None or earlier.is_unclear)
                if probe.answered_at is None and not has_failed_before:
                    yield probe

    def _new_requests(self, probe: Probe) -> list[Event]:
        return [request for request in probe.requests if request.id not in self._line.resent]

    def schedule(self) -> Iterator[CheckResult]:
        """A running node begins one probe per round, each with a new number."""
        if self._line.is_real:  # Timers are not punctual on a busy machine.
            return
        line = self._line
        starts: dict[str, list[Event]] = defaultdict(list)
        for life in self._lives:
            first_uses: dict[int, Event] = {}
            for probe in life.probes:
                number = probe.ping.body["number"]
                if (first := first_uses.setdefault(number, probe.ping)) is not probe.ping:
                    yield self._failure(
                        requirements.NEW_NUMBER,
                        f"{probe} reused the number {number}, so an old Ack could match.",
                        probe.ping.at,
                        probe.ping,
                        first,
                    )
                starts[life.start.node].append(probe.ping)
        for node, span in [(name, span) for name in line.nodes for span in line.up[name]]:
            inside = [ping for ping in starts[node] if span.begin < ping.at < span.end]
            for before, after in pairwise([span.begin, *(ping.at for ping in inside), span.end]):
                if after > (deadline := before + line.period + self._slack):
                    yield self._failure(
                        requirements.ONE_PROBE_PER_ROUND,
                        f"After {before:.2f} s, {node} began no probe for over a round.",
                        deadline,
                        last_round(line.run.trace, node, deadline),
                    )
            for first, second in pairwise(inside):
                if second.at < first.at + line.period - self._slack:
                    earlier, later = distinguish(first.at, second.at, spec=".3f")
                    yield self._failure(
                        requirements.ONE_PROBE_PER_ROUND,
                        f"{node} began probes at {earlier} s and {later} s, in one round.",
                        second.at,
                        second,
                        first,
                    )

    def missing_help(self) -> Iterator[CheckResult]:
        """A probe without an Ack after a third of a round goes to enough different helpers."""
        line = self._line
        needed = min(line.run.settings["HELPERS"], len(line.nodes) - 2)
        for probe in self._undisturbed():
            due = probe.ping.at + line.period / 3
            fields = {"target": probe.ping.dst, "number": probe.ping.body["number"]}
            for request in self._new_requests(probe):
                if request.dst in (probe.ping.src, probe.ping.dst) or dict(request.body) != fields:
                    wrong = (
                        f"with {name}={request.body.get(name)!r} instead of {value!r}"
                        for name, value in fields.items()
                        if request.body.get(name) != value
                    )
                    problem = next(wrong, f"to {request.dst}, but a helper must be a third node")
                    yield self._failure(
                        requirements.VALID_REQUEST,
                        f"{probe} sent a PingRequest {problem}.",
                        request.at,
                        request,
                        probe.ping,
                    )
            helpers = {request.dst for request in probe.requests if abs(request.at - due) <= self._slack}
            if len(helpers) < needed and (probe.answered_at is None or probe.answered_at > due + self._slack):
                asked = counted(len(helpers), "helper")
                text = f"{probe} had no Ack after PERIOD / 3, but asked {asked} then instead of {needed}."
                timer = last_timer(line.run.trace, probe.ping.src, due + self._slack)
                yield self._failure(requirements.ENOUGH_HELPERS, text, probe.ping.at + line.period, timer, probe.ping)

    def needless_help(self) -> Iterator[CheckResult]:
        """A probe that has been answered needs no helpers."""
        for probe in self._undisturbed():
            for request in self._new_requests(probe):
                if probe.answered_at is not None and probe.answered_at < request.at:
                    yield self._failure(
                        requirements.NO_NEEDLESS_HELP,
                        f"{probe} already had an Ack when it sent a PingRequest.",
                        request.at,
                        request,
                        last_ack(self._line.run.trace, request.src, probe.ping.at, probe.answered_at),
                    )

    def replies(self) -> Iterator[CheckResult]:
        """A node answers each Ping, helps with each PingRequest, passes the Ack on, and sends no other Acks."""
        if self._line.is_real:
            return
        relayed: dict[str, set[tuple[str, str, int]]] = {}  # The Pings for which each helper awaits an Ack.
        requests: set[str | None] = set()
        for cause, *effects in self._line.handlers:
            node, received = cause.node, cause.type if cause.kind == "deliver" else ""
            origin = cause.body.get("origin", cause.src)
            number = cause.body.get("number", 0)
            expected, is_required = None, True
            if cause.kind in STARTS:
                relayed[node] = set()
            elif received == "Ping":
                expected = "Ack", cause.src, origin, number
            elif received == "PingRequest":
                expected = ("Ping", cause.body["target"], origin, number)
                is_required = cause.cause not in requests
                requests.add(cause.cause)  # A helper may ignore a second copy.
                relayed[node] |= {(cause.body["target"], origin, number)} if is_required else set()
            elif received == "Ack" and origin != node:
                expected = ("Ack", origin, origin, number)
                is_required = (cause.src, origin, number) in relayed[node]
                relayed[node].discard((cause.src, origin, number))
            sends = [event for event in effects if event.kind == "send"]
            sent = [(send.type, send.dst, send.body.get("origin"), send.body.get("number")) for send in sends]
            if expected and is_required and expected not in sent:
                wrong = next((send for send in sends if send.type == expected[0]), None)
                problem = describe_reaction(wrong, *expected)
                text = f"At {cause.at:.2f} s, {node} received {cause.src}'s {received}, but {problem}."
                yield self._failure(DUTY_ON_RECEIVING[received], text, cause.at, wrong or cause)
            for send, message in zip(sends, sent, strict=True):
                if send.type == "Ack" and message != expected and send.id not in self._line.resent:
                    text = f"At {send.at:.2f} s, {node} sent {send.dst} an Ack that was not an answer or a relayed Ack."
                    yield self._failure(requirements.NO_OTHER_ACK, text, cause.at, send)

    def conclusions(self, *, answered: bool) -> Iterator[CheckResult]:
        """The probes with this outcome set the verdict when their round ends."""
        rule = requirements.TRUSTS_ANSWERED if answered else requirements.SUSPECTS_UNANSWERED
        for probe in (probe for probe in self._undisturbed() if (probe.answered_at is not None) == answered):
            end = probe.ping.at + self._line.period
            window = end - self._slack, end + self._slack
            if self._line.first(probe.ping.src, probe.ping.dst, not answered, *window) is None:
                ack, verdict = ("an Ack", "suspected") if answered else ("no matching Ack", "trusted")
                text = f"{probe} got {ack}, but the target was {verdict} when the round ended."
                about = self._line.conclusion(probe.ping.src, probe.ping.dst, window[1])
                yield self._failure(rule, text, window[1], *about)

    def baseless_verdicts(self, *, suspected: bool) -> Iterator[CheckResult]:
        """Only the outcome of a probe, or news, changes a verdict to this one."""
        line = self._line
        suspicion = requirements.SUSPICION_NEEDS_PROBE_OR_NEWS if self._has_news else requirements.SUSPICION_NEEDS_PROBE
        rule = suspicion if suspected else requirements.TRUST_NEEDS_ACK
        hearsay = {event.id for handler in line.handlers if news_of(handler[0]) is not None for event in handler}

        def justifies(probe: Probe, at: Seconds) -> bool:
            end = probe.ping.at + line.period
            if at > end + self._slack and line.is_up(probe.ping.src, probe.ping.at, at):
                return False
            if suspected:
                return at >= end - self._slack and (probe.answered_at is None or probe.is_unclear)
            return probe.answered_at is not None and probe.answered_at <= at

        for event, probes in (change for life in self._lives for change in life.changes):
            peer, verdict = verdict_of(event) or ("", None)
            is_excused = verdict != suspected or (self._has_news and event.id in hearsay)
            if not is_excused and not any(probe.ping.dst == peer and justifies(probe, event.at) for probe in probes):
                verb, reason = ("suspected", "ended without") if suspected else ("trusted", "received")
                text = f"At {event.at:.2f} s, {event.node} {verb} {peer}, but no probe of it had just {reason} its Ack."
                yield self._failure(rule, text, event.at, event)


# A reference model of the membership tables, which is compared with each node's news and verdicts.

Entry = tuple[int, bool]
INITIAL: Entry = (0, False)
WHOLE_TABLE = "The news must be the whole table, and not only the recent changes."

NEWEST_ENTRY = Requirement(
    "A node's news has, for each peer, the newest entry that it has received or that its own failed probe has "
    "produced.",
    "Which of two entries is newer if their incarnation numbers are equal, and who may raise such a number? Does the "
    "news of every Ping and Ack reach your table, and does every message that you create carry that table?",
)
VERDICT_MATCHES_TABLE = Requirement(
    "A node suspects exactly the peers whose newest entry is a suspicion.",
    "Which of two entries is newer, and do you call `suspect` or `trust` whenever an entry changes? What may a "
    "successful probe change by itself?",
)
NO_SELF_SUSPICION = Requirement(
    "A node's entry for itself is never marked as suspected.",
    "What should a node do, instead of adopting the entry, when it hears that it is suspected?",
)
REFUTES = Requirement(
    "A node's own incarnation number is higher than that of every suspicion about itself that it has received.",
    "Which incarnation number beats the suspicion, even if this node has just restarted and forgotten its own?",
)
OWN_ENTRY_KEPT = Requirement(
    "A node's news has its own entry, whose incarnation number never decreases except in a restart.",
    "Can an old suspicion, or a peer's old entry, replace your node's own entry? Does every message that you create "
    "carry the whole table?",
)


def _entry(event: Event, node: str) -> Entry:
    return tuple((news_of(event) or {}).get(node, INITIAL))


def _has_entry(send: Event, node: str) -> bool:
    """Return whether a message makes a statement about a node. Only a `Ping` or an `Ack` must have every entry."""
    return send.type in PROBE_TYPES or node in send.body["news"]


def _own_tables(line: Timeline, cause: Event, effects: list[Event]) -> Iterator[Event]:
    """Yield the messages of a handler that carry news, except for copies and an `Ack` that it passes on unchanged."""
    for event in effects:
        is_relayed = cause.type == "Ack" and event.body == cause.body
        if event.kind == "send" and news_of(event) is not None and not is_relayed and event.id not in line.resent:
            yield event


def _failure(rule: Requirement, line: Timeline, send: Event, subject: str, problem: str, source: Event) -> CheckResult:
    is_missing = subject not in send.body["news"]
    entry, note = ("no entry", f"\n{WHOLE_TABLE}") if is_missing else (f"the entry {_entry(send, subject)}", "")
    text = f"At {send.at:.2f} s, {send.src}'s {send.type} had {entry} for {subject}"
    return line.failure(rule, f"{text}, {problem}.{note}", send.at - 1.5 * line.period, send.at, send, source)


def wrong_peer_entries(line: Timeline) -> Iterator[CheckResult]:
    """Yield a failure for each entry and verdict that does not follow from a node's news and its own suspicions."""
    tables: dict[str, dict[str, Entry]] = {}
    verdicts: dict[str, dict[str, bool]] = {}
    sources: dict[tuple[str, str], Event] = {}  # The event that last changed a node's entry for a peer.
    for cause, *effects in line.handlers:
        node = cause.node
        received = news_of(cause) if cause.kind == "deliver" else None
        has_news = received is not None
        if cause.kind in STARTS:
            tables[node] = {peer: INITIAL for peer in line.nodes if peer != node}
            verdicts[node] = dict.fromkeys(tables[node], False)
            sources |= {(node, peer): cause for peer in tables[node]}
        before = tables[node]
        after = tables[node] = dict(before)
        if received:
            after |= {peer: max(old, tuple(received.get(peer, INITIAL))) for peer, old in before.items()}
        for peer, suspected in filter(None, map(verdict_of, effects)):
            verdicts[node][peer] = suspected
            if suspected and not has_news and peer in after:
                after[peer] = (after[peer][0], True)
        if after != before:
            sources |= {(node, peer): cause for peer in after if after[peer] != before[peer]}
        for send in _own_tables(line, cause, effects):
            sent = send.body["news"]
            for peer, entry in after.items():
                # A handler may send before it changes its table.
                if tuple(sent.get(peer, INITIAL)) not in (entry, before[peer]) and _has_entry(send, peer):
                    problem = f"but its news and verdicts so far give {entry}"
                    yield _failure(NEWEST_ENTRY, line, send, peer, problem, sources[node, peer])
        for peer, entry in after.items():
            if verdicts[node][peer] != entry[1]:
                verb = "trusted" if entry[1] else "suspected"
                text = f"At {cause.at:.2f} s, {node} {verb} {peer}, but its news and verdicts so far give {entry}."
                text += "" if has_news or cause.kind != "deliver" else f"\n{NEWS_RULE}"
                yield line.failure(
                    VERDICT_MATCHES_TABLE, text, cause.at - 1.5 * line.period, cause.at, cause, sources[node, peer]
                )


def wrong_own_entries(line: Timeline) -> Iterator[CheckResult]:
    """Yield a failure for each entry of a node about itself that is suspected, or older than one that it must beat."""
    floors: dict[str, Entry] = {}
    sources: dict[str, Event] = {}  # The latest suspicion that each node has received about itself, or its start.
    for cause, *effects in line.handlers:
        node = cause.node
        if cause.kind in STARTS:
            floors[node] = INITIAL
            sources[node] = cause
        for send in (send for send in _own_tables(line, cause, effects) if _has_entry(send, node)):
            entry, floor = _entry(send, node), floors[node]
            if entry[1]:
                yield _failure(NO_SELF_SUSPICION, line, send, node, "so it suspected itself", sources[node])
            elif entry < floor:
                rule = REFUTES if floor[1] else OWN_ENTRY_KEPT
                problem = f"although it had already {'received' if floor[1] else 'sent'} {floor}"
                yield _failure(rule, line, send, node, problem, sources[node])
            floors[node] = entry
        if cause.kind == "deliver" and (received := _entry(cause, node))[1]:
            floors[node] = max(floors[node], received)
            sources[node] = cause
