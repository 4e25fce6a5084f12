"""The steps of each task. The student's node is always n1, and the steps act for its peers."""

from itertools import pairwise
from typing import NoReturn

from ds101.event import Event
from ds101.labs.lab03.analysis.handlers import last_ack, last_concerning, last_round, last_timer
from ds101.labs.lab03.analysis.swim_model import describe_reaction
from ds101.labs.lab03.given import SUSPECTS, TRUSTS, Ack, Heartbeat, Ping, PingRequest, Round
from ds101.labs.ladders import Example, Ladder, Peer, Sent
from ds101.labs.ladders.example import ROUND_TRIP, NodesOf
from ds101.labs.ladders.headlines import mismatch
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.messages import Message
from ds101.model.node import on
from ds101.text import distinguish, join_names
from ds101.units import Seconds

PERIOD, TIMEOUT, HELPERS = 1.0, 3.0, 2  # The times are those of Task 2's worked example.
SLACK = PERIOD / 20  # The graded checks allow a timer to be off by this much.
PEERS = ("n2", "n3", "n4")
MANY_PEERS = tuple(f"n{number}" for number in range(2, 10))
PROBE_ROUNDS = 2 * (1 + len(PEERS))  # Every peer must be pinged within this many rounds.
Entry = tuple[int, bool]


class BeatingPeer(Peer):
    """A peer that sends n1 a heartbeat as soon as it starts, and then in every round."""

    def start(self) -> None:
        self.beat(Round())

    @on(Round)
    def beat(self, timer: Round) -> None:
        self.send("n1", Heartbeat())
        self.set_timer(timer, after=PERIOD)


def _among(part: str, peer: type[Peer] = Peer, peers: tuple[str, ...] = PEERS, **changes: float) -> NodesOf:
    settings = {"PERIOD": PERIOD, "TIMEOUT": TIMEOUT, "HELPERS": HELPERS, **changes}
    return lambda parts: {"n1": with_settings(parts[part], **settings), **dict.fromkeys(peers, peer)}


def _logged(example: Example, line: str) -> list[Event]:
    return [event for event in example.world.trace if event.kind == "log" and event.detail == line]


def _is_suspected(example: Example, peer: str) -> bool:
    return len(_logged(example, SUSPECTS + peer)) > len(_logged(example, TRUSTS + peer))


def _expect_verdict(example: Example, peer: str, *, suspected: bool, when: str, about: object) -> None:
    actual, expected = ("trusted", "suspected") if suspected else ("suspected", "trusted")
    message = f"{when}, n1 {actual} {peer}, but it should have {expected} it."
    example.require(_is_suspected(example, peer) == suspected, message, about=about)


# Task 1

FIXED_LADDER = Ladder("FixedDetector", nodes=_among("FixedDetector", BeatingPeer))


def _last_heard(example: Example, peer: str) -> Seconds:
    return max((heartbeat.at for heartbeat in example.sent(Heartbeat, sender=peer)), default=0.0)


def _expect_suspicion(
    example: Example, peer: str, shortest: Seconds = TIMEOUT, longest: Seconds = TIMEOUT, *, setting: Seconds = TIMEOUT
) -> None:
    """Wait until n1 suspects a silent peer. The timeout must be in this range, and n1 may be two rounds late."""
    heard, deadline = _last_heard(example, peer), longest + 2 * PERIOD
    example.note(f"{peer} is silent from {heard:.1f} s on. PERIOD is {PERIOD:g} s, and TIMEOUT is {setting:g} s.")
    while not _is_suspected(example, peer) and example.world.now < heard + deadline + SLACK:
        example.world.wait(PERIOD)
    trace = example.world.trace
    about = [last_concerning(trace, "n1", peer), last_round(trace, "n1")]
    _expect_verdict(example, peer, suspected=True, when=f"After {deadline:.1f} s of silence", about=about)
    suspicion = _logged(example, SUSPECTS + peer)[-1]
    example.note(f"n1 suspects {peer} at {suspicion.at:.1f} s.")
    silence = suspicion.at - heard
    actual, least, most = distinguish(silence, shortest, deadline, spec=".1f")
    when = f"after {actual} s of silence" if silence >= 0 else "before its silence began"
    message = f"n1 suspected {peer} {when}. It should have done so only after {least} to {most} s."
    about = [suspicion, last_concerning(trace, "n1", peer, min(suspicion.at - ROUND_TRIP, heard + ROUND_TRIP))]
    example.require(shortest - SLACK <= silence <= deadline + SLACK, message, about=about)


def _expect_fractional_timeouts(example: Example, part: str, growth: float = 0.0) -> None:
    """Send a heartbeat late in a round. The timeout may then grow by this multiple of the first silence."""
    silence = 1.8 * PERIOD
    for timeout in (3.9 * PERIOD, 3.4 * PERIOD):  # A count of rounds can be rounded down or to the nearest number.
        example.begin(_among(part, TIMEOUT=timeout))
        example.wait(silence)
        example.send("n2", "n1", Heartbeat())
        _expect_suspicion(example, "n2", timeout, timeout + growth * silence, setting=timeout)


def _revive_briefly(example: Example, peer: str) -> None:
    example.world.restart(peer)
    example.note(f"{peer} restarts at {example.world.now:.1f} s, and sends a heartbeat.")
    example.world.wait(ROUND_TRIP)
    example.crash(peer)  # A second heartbeat would hide a mistake in the handling of the first.
    example.world.wait(2 * PERIOD + SLACK)
    about = last_concerning(example.world.trace, "n1", peer)
    _expect_verdict(example, peer, suspected=False, when=f"Two rounds after {peer}'s new heartbeat", about=about)


@FIXED_LADDER.step
def sends_heartbeats(example: Example) -> None:
    """Send a heartbeat in every round.

    Set a `Round` timer for `self.PERIOD` seconds in `start`. When it fires, send a `Heartbeat` to every peer, even a
    suspected one, and set the timer again.
    """
    for period, kind in ((PERIOD, BeatingPeer), (PERIOD / 2, Peer)):
        example.begin(_among("FixedDetector", kind, PERIOD=period))
        example.note(f"The peers send {'no ' if kind is Peer else ''}heartbeats.")
        example.wait(6 * PERIOD)
        for peer in PEERS:
            times = [heartbeat.at for heartbeat in example.sent(Heartbeat, sender="n1", receiver=peer)]
            for before, after in pairwise([0.0, *times, 6 * PERIOD]):
                if (gap := after - before) > 1.5 * period + SLACK:
                    message = f"n1 sent {peer} no heartbeat for {gap:.1f} s, although PERIOD was {period:g} s."
                    example.fail(message, about=last_round(example.world.trace, "n1", before + 1.5 * period))


@FIXED_LADDER.step
def suspects_silent_peer(example: Example) -> None:
    """Suspect a peer that never sends a heartbeat.

    In `start`, set a `Silence` timer of `self.TIMEOUT` seconds for each peer. When one fires, call `self.suspect`.
    """
    for timeout in (TIMEOUT, 2 * TIMEOUT):
        example.begin(_among("FixedDetector", TIMEOUT=timeout))
        for peer in PEERS:
            _expect_suspicion(example, peer, timeout, timeout, setting=timeout)


@FIXED_LADDER.step
def measures_from_heartbeat(example: Example) -> None:
    """Measure the silence from the latest heartbeat.

    Whenever a `Heartbeat` arrives, set its sender's `Silence` timer again, which replaces the pending one.
    The timer then fires only after a full silence, so its handler needs no condition. If you count rounds instead,
    remember that a heartbeat can arrive at any point of a round, and that `TIMEOUT` need not be a whole number of them.
    """
    timeout = 1.5 * TIMEOUT
    example.begin(_among("FixedDetector", BeatingPeer, TIMEOUT=timeout))
    example.note("Every peer sends n1 a heartbeat in each round.")
    example.wait(6.5 * PERIOD)
    example.crash("n2")
    _expect_suspicion(example, "n2", timeout, timeout, setting=timeout)
    for suspicion in _logged(example, SUSPECTS + "n3"):
        heard = last_concerning(example.world.trace, "n1", "n3", suspicion.at - ROUND_TRIP)
        example.fail("n1 also suspected n3, whose heartbeats all arrived.", about=[suspicion, heard])
    _expect_fractional_timeouts(example, "FixedDetector")


@FIXED_LADDER.step
def trusts_again(example: Example) -> None:
    """Trust a peer that comes back.

    Call `self.trust` when a `Heartbeat` arrives.
    """
    example.wait(PERIOD / 2)
    example.crash("n2")
    _expect_suspicion(example, "n2")
    _revive_briefly(example, "n2")


# Task 2

ADAPTIVE_LADDER = Ladder("AdaptiveDetector", nodes=_among("AdaptiveDetector", BeatingPeer))


@ADAPTIVE_LADDER.step
def begins_with_timeout(example: Example) -> None:
    """Begin with `TIMEOUT` for every peer.

    In `start`, create a dict with each peer's timeout, and then call `super().start()`.
    """
    example.begin(_among("AdaptiveDetector"))
    _expect_suspicion(example, "n2")
    # If this fails because of an inherited bug, the card shows the step of Task 1 instead.
    _expect_fractional_timeouts(example, "AdaptiveDetector", growth=3)


@ADAPTIVE_LADDER.step
def waits_longer(example: Example) -> None:
    """Wait longer after each false suspicion.

    When a `Heartbeat` arrives from a suspected peer, increase that peer's timeout by at least `self.PERIOD`, for
    example by doubling it. Measure its next silence against the new timeout.
    """
    example.wait(PERIOD / 2)
    longest_silence = PERIOD
    example.crash("n2")
    for false_suspicions in range(3):
        _expect_suspicion(example, "n2", TIMEOUT + false_suspicions * PERIOD, TIMEOUT + 3 * longest_silence)
        longest_silence = max(longest_silence, example.world.now - _last_heard(example, "n2"))
        _revive_briefly(example, "n2")


@ADAPTIVE_LADDER.step
def keeps_timeouts_apart(example: Example) -> None:
    """Leave the other peers' timeouts unchanged.

    A peer's timeout grows only when that peer has been falsely suspected, and not with every heartbeat.
    """
    waits_longer(example)
    example.note("n3 has sent a heartbeat in every round so far.")
    example.crash("n3")
    _expect_suspicion(example, "n3", longest=TIMEOUT + 3 * PERIOD)


# Task 3

PROBER_LADDER = Ladder("Prober", nodes=_among("Prober"))


def _probes(example: Example) -> list[Sent[Ping]]:
    """Return the first `Ping` of each of n1's own probes. It may repeat a `Ping` within a probe."""
    first: dict[int, Sent[Ping]] = {}
    for ping in example.sent(Ping, sender="n1"):
        if ping.message.origin == "n1" and ping.receiver in PEERS:
            first.setdefault(ping.message.number, ping)
    return list(first.values())


def _fail_without_probe(example: Example, due: Seconds, deadline: Seconds) -> NoReturn:
    """End the step, and say why the round's `Ping` began no probe, or that there was none."""
    timer = last_round(example.world.trace, "n1")
    for ping in example.sent(Ping, sender="n1", since=due - SLACK):
        if timer and ping.event and ping.event.cause == timer.id:
            origin, number = ping.message.origin, ping.message.number
            message = f"n1 sent Ping with origin={origin!r}. It should have had origin='n1'."
            example.require(origin == "n1", message, about=ping)
            message = f"n1 sent its Ping to {ping.receiver}. It should have chosen one of its peers."
            example.require(ping.receiver in PEERS, message, about=ping)
            example.fail(f"n1 sent Ping with number={number} again. A new probe needs a new number.", about=ping)
    example.fail(
        f"By {deadline:.2f} s, n1 had sent no Ping for a new probe, although PERIOD was {PERIOD:g} s.", about=timer
    )


def _probe(example: Example, index: int) -> Sent[Ping]:
    """Wait until n1 has begun the probe with this index, and return it. Ask for the probes in order."""
    due = _probes(example)[index - 1].at + PERIOD if index else 0.0
    deadline = max(due, PERIOD) + SLACK
    example.world.wait(max(0.0, due + SLACK - example.world.now))
    while len(probes := _probes(example)) <= index and example.world.now < deadline:
        example.world.wait(PERIOD / 4)
    if len(probes) <= index:
        _fail_without_probe(example, due, deadline)
    probe = probes[index]
    example.note(f"At {probe.at:.2f} s, n1 → {probe.receiver}: {probe.message}")
    example.require(
        probe.at >= due - SLACK, f"n1 began two probes in one round of {PERIOD:g} s.", about=[probe, probes[index - 1]]
    )
    return probe


def _bystander(probe: Sent[Ping]) -> str:
    return next(peer for peer in PEERS if peer != probe.receiver)


def _conclusion(example: Example, probe: Sent[Ping]) -> list[Event | None]:
    """Return the event that ended a probe's round, and the last `Ack` that arrived during it."""
    return [last_round(example.world.trace, "n1"), last_ack(example.world.trace, "n1", since=probe.at)]


def _end_round(example: Example, probe: Sent[Ping], *, suspected: bool) -> None:
    example.world.wait(max(0.0, probe.at + PERIOD + SLACK - example.world.now))
    when = f"After a probe {'without' if suspected else 'with'} a matching Ack"
    _expect_verdict(example, probe.receiver, suspected=suspected, when=when, about=_conclusion(example, probe))


def _suspect_all(example: Example) -> None:
    example.note("No peer answers.")
    for index in range(PROBE_ROUNDS):
        _end_round(example, _probe(example, index), suspected=True)
    for peer in PEERS:
        if not any(probe.receiver == peer for probe in _probes(example)):
            example.fail(
                f"n1 did not ping {peer} in {PROBE_ROUNDS} rounds.", about=last_round(example.world.trace, "n1")
            )


def _expect_sent(example: Example, kind: type[Ping | Ack], receiver: str, origin: str, number: int) -> None:
    """Require this message, which n1 should have sent for the latest message from a peer."""
    sends = example.sent(kind, sender="n1")
    if any((sent.receiver, sent.message.origin, sent.message.number) == (receiver, origin, number) for sent in sends):
        return
    deliveries = [event for event in example.world.trace if (event.kind, event.node) == ("deliver", "n1")]
    cause = next((event for event in reversed(deliveries) if event.src in PEERS), None)
    wrong = next((sent.event for sent in sends if cause and sent.event and sent.event.cause == cause.id), None)
    example.fail(f"n1 {describe_reaction(wrong, kind.__name__, receiver, origin, number)}.", about=wrong or cause)


@PROBER_LADDER.step
def begins_probe(example: Example) -> None:
    """Begin a probe.

    Set a `Round` timer in `start`. When it fires, choose a target and a number, remember both, and send the target a
    `Ping` with `self.id` as its origin and `self.outgoing_news()` as its news.
    """
    _probe(example, 0)


@PROBER_LADDER.step
def answers_ping(example: Example) -> None:
    """Answer a `Ping`.

    Send an `Ack` with the same origin and number to the sender of the `Ping`, which is not always its origin. Its news
    is `self.outgoing_news()`.
    """
    for origin, number in (("n2", 7), ("n3", 8)):
        example.send("n2", "n1", Ping(origin, number, {}))
        _expect_sent(example, Ack, "n2", origin, number)


@PROBER_LADDER.step
def probes_in_turn(example: Example) -> None:
    """Probe the peers in turn, and suspect the silent ones.

    Begin each round by calling `self.conclude` for the previous probe, if any, as unanswered, and write that method.
    Then probe the next peer with a new number, and set `Round` again.
    """
    _suspect_all(example)
    # With few peers, random targets could look as if they took turns.
    example.begin(_among("Prober", peers=MANY_PEERS))
    rounds = 2 * (1 + len(MANY_PEERS))
    example.note(f"n1 has {len(MANY_PEERS)} peers, and none of them answers.")
    for _ in range(3):
        began = example.mark()
        example.wait(rounds * (PERIOD + SLACK))
        for peer in MANY_PEERS:
            if not example.sent(Ping, receiver=peer, after=began):
                example.fail(f"n1 did not ping {peer} in {rounds} rounds.", about=last_round(example.world.trace, "n1"))


@PROBER_LADDER.step
def trusts_answering_target(example: Example) -> None:
    """Trust a target that answers the current probe.

    Record that the probe has been answered if an `Ack` has your own name as its origin and the current probe's number.
    Pass that fact to `conclude`, and forget it for the next probe.
    """
    _suspect_all(example)
    probe = _probe(example, PROBE_ROUNDS)
    example.send(probe.receiver, "n1", Ack("n1", probe.message.number, {}))
    _end_round(example, probe, suspected=False)
    later = _probe(example, PROBE_ROUNDS + 1)
    example.note("A copy of the earlier Ack arrives:")
    example.send(probe.receiver, "n1", Ack("n1", probe.message.number, {}))
    _end_round(example, later, suspected=True)


@PROBER_LADDER.step
def asks_helpers(example: Example) -> None:
    """Ask helpers when no `Ack` comes.

    Set `AckTimeout` for a third of a round in each probe. If it fires before an answer, send a `PingRequest` to
    `self.HELPERS` peers other than the target, suspected or not, or to all of them if there are fewer.
    """
    for wanted in (HELPERS, len(PEERS), 1):
        example.begin(_among("Prober", HELPERS=wanted))
        for index in range(2):  # In the second probe, the first target is suspected.
            _expect_helpers(example, _probe(example, index), wanted)
    example.begin()
    probe = _probe(example, 0)
    ack = Ack("n1", probe.message.number, {})
    example.send(probe.receiver, "n1", ack)
    example.wait(PERIOD / 2)
    for request in example.sent(PingRequest, sender="n1"):
        example.fail(
            f"n1 sent {request.message} to {request.receiver}, although that probe had been answered.",
            about=[request, ack],
        )


def _expect_helpers(example: Example, probe: Sent[Ping], wanted: int) -> None:
    due = probe.at + PERIOD / 3
    example.world.wait(PERIOD / 2)
    expected, helpers = PingRequest(probe.receiver, probe.message.number), set()
    requests = example.sent(PingRequest, sender="n1", since=probe.at)
    for request in requests:
        example.note(f"At {request.at:.2f} s, n1 → {request.receiver}: {request.message}")
        fields = PingRequest(request.message.target, request.message.number)  # It may be of a subclass.
        if fields == expected and abs(request.at - due) <= SLACK:
            helpers.add(request.receiver)
    others = [peer for peer in PEERS if peer != probe.receiver]
    count = min(wanted, len(others))
    if len(helpers) == count and helpers <= set(others):
        return
    for request in requests:
        fields = PingRequest(request.message.target, request.message.number)
        example.require(fields == expected, mismatch("n1", fields, expected), about=[request, probe])
        message = f"n1 sent a PingRequest to {request.receiver}. Only {join_names(others)} could help with this probe."
        example.require(request.receiver in others, message, about=[request, probe])
        message = f"n1 sent a PingRequest at {request.at:.2f} s. It was due at {due:.2f} s, a third into the round."
        example.require(abs(request.at - due) <= SLACK, message, about=[request, probe])
    receivers = " and ".join(others) if count == len(others) else f"either {' or '.join(others)}"
    sent = f"a PingRequest to {join_names(sorted(helpers))}" if helpers else "no PingRequest"
    message = f"At {due:.2f} s, n1 sent {sent}. HELPERS was {wanted}, so it should have asked {receivers}."
    if suspected := [peer for peer in others if peer not in helpers and _is_suspected(example, peer)]:
        message += f"\nIt left out {suspected[0]}, which it suspected."
    rejected = requests[count] if len(helpers) > count else last_timer(example.world.trace, "n1", due + SLACK)
    example.fail(message, about=[rejected, probe])


@PROBER_LADDER.step
def helps(example: Example) -> None:
    """Ping a target for another node.

    When a `PingRequest` arrives, send its target a `Ping` that has the request's number, and the request's sender as
    its origin. Its news is `self.outgoing_news()`.
    """
    example.send("n2", "n1", PingRequest("n3", 7))
    _expect_sent(example, Ping, "n3", "n2", 7)


@PROBER_LADDER.step
def relays_ack(example: Example) -> None:
    """Pass an `Ack` on to its origin.

    An `Ack` whose origin is another node answers that node's probe, so send it to `ack.origin`. The number alone
    does not identify a probe, because every node counts its own.
    """
    example.send("n2", "n1", PingRequest("n3", 7))
    example.send("n3", "n1", Ack("n2", 7, {}))
    _expect_sent(example, Ack, "n2", "n2", 7)
    for origin in ("n2", "n4"):
        example.send(origin, "n1", PingRequest("n3", 8))
    for origin in ("n2", "n4"):
        example.send("n3", "n1", Ack(origin, 8, {}))
        _expect_sent(example, Ack, origin, origin, 8)


@PROBER_LADDER.step
def counts_relayed_ack(example: Example) -> None:
    """Recognize your own `Ack`, whoever sends it.

    An `Ack` answers your probe if its origin is `self.id` and it has the current number. Its sender may be a helper
    instead of the target.
    """
    for is_own in (True, False):
        example.begin()
        probe = _probe(example, 0)
        target, number, other = probe.receiver, probe.message.number, _bystander(probe)
        example.world.wait(PERIOD / 2)
        if is_own:
            example.note(f"The helper {other} passes on {target}'s Ack:")
            example.send(other, "n1", Ack("n1", number, {}))
        else:
            third = next(peer for peer in PEERS if peer not in (target, other))
            example.send(other, "n1", PingRequest(third, number))
            example.send(third, "n1", Ack(other, number, {}))
        _end_round(example, probe, suspected=not is_own)


# Task 4

SWIM_LADDER = Ladder("Swim", nodes=_among("Swim"))
INITIAL = dict.fromkeys(("n1", *PEERS), (0, False))


def _fail_on_entry(
    example: Example, sent: Sent[Ping] | Sent[Ack], node: str, expected: str, source: object
) -> NoReturn:
    news = sent.message.news
    actual = f"the entry {news[node]}" if node in news else "no entry"
    example.fail(f"n1's news had {actual} for {node}. It should have had {expected}.", about=[sent, source])


def _expect_entry(example: Example, sent: Sent[Ping] | Sent[Ack], node: str, entry: Entry, source: object) -> None:
    """Require an entry in a message's news. `source` is the message or event that should have produced it."""
    if sent.message.news.get(node) != entry:
        _fail_on_entry(example, sent, node, str(entry), source)


def _expect_own_entry(example: Example, sent: Sent[Ping] | Sent[Ack], lowest: int, source: object) -> None:
    number, suspected = sent.message.news.get("n1", (-1, True))
    if number < lowest or suspected:
        _fail_on_entry(example, sent, "n1", f"({lowest}, False), or a higher number", source)


def _table_after(example: Example, **entries: Entry) -> tuple[Ping, Sent[Ack]]:
    """Send n1 some news. Return the `Ping` that brought it, and an `Ack` with the resulting table."""
    pings = []
    for _ in range(2):  # n1 may answer before it merges.
        ping = Ping("n2", len(example.sent(Ping, sender="n2")) + 1, INITIAL | entries)
        pings.append(ping)
        example.send("n2", "n1", ping)
        _expect_sent(example, Ack, "n2", "n2", ping.number)
    del example.lines[-2:]
    ack = example.sent(Ack, sender="n1", resent=False)[-1]
    example.note(f"n1 receives the news {ping.news}.")
    example.note(f"Afterward, n1 answers a Ping with the news {ack.message.news}.")
    return pings[0], ack


def _expect_same_news_everywhere(example: Example) -> None:
    """Compare the news of n1's messages, so that a bug in `Prober` is not blamed on `merge_news`."""
    example.send("n2", "n1", Ping("n2", 1, INITIAL | {"n3": (1, False)}))
    merged = example.mark()
    example.send("n4", "n1", Ping("n4", 1, INITIAL))
    example.send("n2", "n1", PingRequest("n3", 2))
    _probe(example, 0)  # A later probe would need `conclude`, which belongs to the last step.
    sends = example.sent(Message, sender="n1", after=merged, resent=False)
    messages = [(sent, sent.message) for sent in sends if isinstance(sent.message, Ping | Ack)]
    is_kept = any(message.news.get("n3") == (1, False) for _, message in messages[-1:])
    for sent, message in messages:
        if not message.news or (is_kept and message.news.get("n3") != (1, False)):
            kind, trigger = ("Ack", "Ping") if isinstance(message, Ack) else ("Ping", "PingRequest")
            example.note(f"After the {trigger} from {message.origin}, n1 sent {message}.")
            actual = "outdated news about n3" if message.news else "news={}"
            example.fail(
                f"n1 sent {kind} with {actual}. Its news should have been `self.outgoing_news()`.",
                about=sent,
                hint=f"Look at your `Prober`, which creates this `{kind}`.",
            )


@SWIM_LADDER.step
def sends_table(example: Example) -> None:
    """Send your table as news.

    In `start`, create the table, with `(0, False)` for each peer and for yourself, and then call `super().start()`.
    Return the table from `outgoing_news`.
    """
    probe = _probe(example, 0)
    start = [event for event in example.world.trace if (event.kind, event.node) == ("start", "n1")]
    for peer in PEERS:
        _expect_entry(example, probe, peer, (0, False), start)
    _expect_own_entry(example, probe, lowest=0, source=start)


@SWIM_LADDER.step
def keeps_newer_entry(example: Example) -> None:
    """Keep the newer entry for each peer.

    In `merge_news`, compare each peer's entry in the news with the one in your table. Keep the newer one, and call
    `suspect` or `trust` to match it. At equal numbers, the suspicion is newer. For now, skip your own entry with
    `continue`.
    """
    _expect_same_news_everywhere(example)
    example.begin()
    newest = (0, False)
    for received in ((0, True), (0, False), (1, False), (0, True)):
        newest = max(newest, received)
        ping, ack = _table_after(example, n3=received)
        _expect_entry(example, ack, "n3", newest, ping)
        _expect_verdict(example, "n3", suspected=newest[1], when=f"With the entry {newest}", about=ping)


@SWIM_LADDER.step
def refutes(example: Example) -> None:
    """Refute a suspicion about yourself.

    If the news says that you are suspected, make sure that your own entry has a higher number than that suspicion.
    Never lower your number.
    """
    for received, lowest in ((0, 1), (5, 6), (0, 6)):
        ping, ack = _table_after(example, n1=(received, True))
        _expect_own_entry(example, ack, lowest, ping)


@SWIM_LADDER.step
def spreads_failed_probe(example: Example) -> None:
    """Record a failed probe in the table.

    In `conclude`, mark an unanswered target's entry as suspected without changing its number, and suspect that peer.
    A successful probe changes nothing.
    """
    example.note("No peer answers.")
    probe = _probe(example, 0)
    other = _bystander(probe)
    example.send(other, "n1", Ping(other, 1, INITIAL | {probe.receiver: (2, False)}))
    _end_round(example, probe, suspected=True)
    conclusion = _conclusion(example, probe)
    _probe(example, 1)  # This Ping may have left just before n1 concluded the first probe.
    _expect_entry(example, _probe(example, 2), probe.receiver, (2, True), conclusion)
    example.begin()
    probe = _probe(example, 0)
    target, other = probe.receiver, _bystander(probe)
    example.send(other, "n1", Ping(other, 1, INITIAL | {target: (0, True)}))
    example.send(target, "n1", Ack("n1", probe.message.number, INITIAL))
    example.note("The Round ends.")
    example.world.wait(PERIOD)
    when = "After a successful probe that brought no refutation"
    _expect_verdict(example, target, suspected=True, when=when, about=_conclusion(example, probe))
