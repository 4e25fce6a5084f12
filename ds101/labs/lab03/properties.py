"""The graded properties of lab03, in the order of its tasks."""

from itertools import chain

from ds101.checks.result import CheckResult, Requirement, holds, inconclusive
from ds101.event import Event
from ds101.labs.lab03.analysis import requirements
from ds101.labs.lab03.analysis.checks import (
    NO_INDIRECT_PROBE,
    check_accuracy,
    check_completeness,
    excess_messages,
    false_suspicion,
    has_relayed_ack,
    is_reachable,
)
from ds101.labs.lab03.analysis.handlers import last_concerning
from ds101.labs.lab03.analysis.swim_model import ProbeModel, wrong_own_entries, wrong_peer_entries
from ds101.labs.lab03.analysis.timeline import Timeline, news_of, without_timers
from ds101.labs.lab03.scenarios import probe_rounds
from ds101.labs.lab03.stages import ADAPTIVE, FIXED, PROBER, REAL_ADAPTIVE, REAL_FIXED, REAL_PROBER, REAL_SWIM, SWIM
from ds101.labs.resent_messages import resent_messages
from ds101.labs.ruled_out import RuledOut, Sighting
from ds101.labs.specification import property_of
from ds101.labs.stages.analysis.handler_runs import handler_runs
from ds101.text import distinguish
from ds101.trials import Run
from ds101.trials.faults.fault_timeline import Span

# Task 1: a peer is suspected exactly while it has been silent for longer than the timeout.


@property_of(
    "lab03",
    points=2,
    title="completeness",
    hint="What makes a node look at a peer that sends nothing, or that has never sent anything?",
    needs=("FixedDetector",),
    stages=(*FIXED, REAL_FIXED),
    liveness=True,
    trace_filter=without_timers,
)
def completeness(run: Run) -> CheckResult:
    """A peer that has been silent for TIMEOUT plus two rounds is suspected until its next heartbeat arrives."""
    return check_completeness(run, adaptive=False)


@property_of(
    "lab03",
    points=2,
    title="accuracy",
    hint="From which moment do you measure a peer's silence, and what must each heartbeat change?",
    needs=("FixedDetector",),
    stages=FIXED,
    liveness=True,
    trace_filter=without_timers,
)
def accuracy(run: Run) -> CheckResult:
    """A node sends each peer a heartbeat in every round. It suspects a peer only after a silence of TIMEOUT, and it
    trusts the peer again within two rounds of the next heartbeat.
    """
    return check_accuracy(run, adaptive=False)


# Task 2: a peer's timeout grows with each false suspicion, but no further than its silences justify.


@property_of(
    "lab03",
    points=3,
    title="eventual accuracy",
    hint="How does a node notice that a suspicion was false, and does it remember that for long enough?",
    needs=("AdaptiveDetector",),
    stages=ADAPTIVE,
    liveness=True,
    trace_filter=without_timers,
)
def eventual_accuracy(run: Run) -> CheckResult:
    """The accuracy rules of Task 1 hold, and after k false suspicions of a peer, a node suspects it only after a
    silence of TIMEOUT + k * PERIOD.
    """
    return check_accuracy(run, adaptive=True)


@property_of(
    "lab03",
    points=2,
    title="bounded detection time",
    hint="Which events make a timeout grow, and whose timeout do they change?",
    needs=("AdaptiveDetector",),
    stages=(*ADAPTIVE, REAL_ADAPTIVE),
    liveness=True,
    trace_filter=without_timers,
)
def detection_time(run: Run) -> CheckResult:
    """A peer that has been silent for TIMEOUT, plus three times its longest earlier silence, plus two rounds, is
    suspected until its next heartbeat arrives.
    """
    return check_completeness(run, adaptive=True)


# Task 3: probes detect crashes and tolerate a bad link, with a constant number of messages.

CRASH_DETECTED = Requirement(
    "In a cluster of n nodes, a peer that has been down for 2n + 2 rounds is suspected until it is back.",
    "What does your node conclude when a round ends without an Ack? Could an old Ping, or an Ack for another probe, "
    "make it trust a peer that is down?",
)
RECOVERY_DETECTED = Requirement(
    "In a cluster of n nodes, a peer that has been reachable for 2n + 2 rounds is trusted.",
    "Do you keep probing a peer that you suspect, with helpers too? What does your node conclude when such a probe "
    "gets an Ack?",
)


def _probes_without_news(run: Run) -> ProbeModel:
    return ProbeModel(run.analysis(Timeline))


@property_of(
    "lab03",
    points=2,
    title="probe completeness",
    hint="Does every peer get its turn? Can an Ack for an earlier probe be mistaken for the current one?",
    needs=("Prober",),
    stages=(*PROBER, REAL_PROBER),
    liveness=True,
    trace_filter=without_timers,
)
def probe_completeness(run: Run) -> CheckResult:
    """In a cluster of n nodes, a node pings each peer at least once in any 2n rounds. It suspects a peer that has been
    down for 2n + 2 rounds, for as long as the peer stays down. It begins one probe per round with a new number,
    suspects the target if that probe gets no Ack, and trusts it again only after a probe that gets one.
    """
    line, exercised = run.analysis(Timeline), False
    if not line.is_real and (failure := line.neglect("Ping", 2 * len(line.nodes))) is not None:
        return failure
    rounds = probe_rounds(len(line.nodes))
    for node, peer in line.pairs:
        for outage, span in ((outage, span) for outage in line.outages(peer) for span in line.up[node]):
            begin = max(outage.begin, span.begin)
            end = min(outage.end, span.end) - line.margin / 10
            if line.restarted.get(node, end) < end:
                # It may reuse the number of a probe whose Ack is still in a faulty network.
                begin = line.healed_at(begin, end)
            deadline = begin + rounds * line.period + line.margin
            if deadline > end:
                continue
            if (at := line.first(node, peer, False, deadline, end)) is not None:
                text = f"{peer} had been down since {outage.begin:.2f} s, but {node} trusted it at {at:.2f} s."
                is_change = at > deadline  # Otherwise, the node had not suspected the peer in time.
                about = [last_concerning(run.trace, node, peer, at)] if is_change else line.conclusion(node, peer, at)
                return line.failure(CRASH_DETECTED, text, at - (len(line.nodes) + 1) * line.period, at, *about)
            exercised |= line.first(node, peer, False, begin, begin) is not None and begin > 2 * line.period
    model = run.analysis(_probes_without_news)
    for failure in chain(model.schedule(), model.conclusions(answered=False), model.baseless_verdicts(suspected=False)):
        return failure
    answered = any(send.type == "Ack" for send in line.sends)
    return holds() if exercised and answered else inconclusive("No node that had been trusted went down.")


@property_of(
    "lab03",
    points=3,
    title="indirect probes",
    hint="Follow one probe from its origin through a helper to the target and back. Where does it end?",
    needs=("Prober",),
    stages=PROBER,
    liveness=True,
    trace_filter=without_timers,
)
def probe_accuracy(run: Run) -> CheckResult:
    """A node does not start to suspect a reachable peer, even if their direct link is bad. It trusts a peer that has
    been reachable for 2n + 2 rounds. It asks helpers on time, answers and relays every probe, trusts a target that
    has answered, and suspects only a target that has not.
    """
    line = run.analysis(Timeline)
    if (failure := false_suspicion(line)) is not None:
        return failure
    rounds = probe_rounds(len(line.nodes))
    for node, peer in line.pairs:
        for end in (span.end for span in line.up[node]):
            begin = end - rounds * line.period - line.margin
            is_stuck = line.first(node, peer, False, begin, end) is None
            if is_stuck and is_reachable(line, node, peer, begin, end):
                text = f"At {end:.2f} s, {node} still suspected {peer}, which had been reachable for {rounds} rounds."
                about = line.conclusion(node, peer, end)
                return line.failure(RECOVERY_DETECTED, text, end - len(line.nodes) * line.period, end, *about)
    model = run.analysis(_probes_without_news)
    verdicts = chain(model.conclusions(answered=True), model.baseless_verdicts(suspected=True))
    for failure in chain(model.replies(), model.missing_help(), verdicts):
        return failure
    return holds() if has_relayed_ack(line) else inconclusive(NO_INDIRECT_PROBE)


@property_of(
    "lab03",
    points=2,
    title="message complexity",
    hint="How many peers does a node probe in a round? When does it ask for help, and how many peers?",
    needs=("Prober",),
    stages=PROBER,
    liveness=True,
    trace_filter=without_timers,
)
def message_complexity(run: Run) -> CheckResult:
    """A probe has at most HELPERS helpers, and asks none once it has an Ack. Over 20 rounds, the average running
    node sends at most 3 messages per round without faults, and at most 3 + 4 * HELPERS with them.
    """
    line = run.analysis(Timeline)
    if (failure := excess_messages(line)) is not None:
        return failure
    for failure in run.analysis(_probes_without_news).needless_help():
        return failure
    return holds() if has_relayed_ack(line) else inconclusive(NO_INDIRECT_PROBE)


# Task 4: verdicts spread with the probes, and a node refutes the suspicions about itself.

CRASHED_NODES_SUSPECTED = Requirement(
    "Once the faults have ended, every running node eventually suspects each node that is down.",
    "What does a failed probe write to the table, and with which incarnation number? Which entries may replace that "
    "one?",
    is_progress=True,
)
RUNNING_NODES_TRUSTED = Requirement(
    "Once the faults have ended, every running node eventually trusts each node that is running.",
    "Does the suspicion reach the suspected node, and does its refutation beat that suspicion? What does a peer do "
    "when the refutation arrives?",
    is_progress=True,
)


def _if_refuted(line: Timeline) -> CheckResult:
    """Return a success only if some node passed on a peer's refutation, which shows that the tables are in use."""
    entries = (item for send in line.sends for item in (news_of(send) or {}).items() if item[0] != send.src)
    return holds() if any(entry[0] > 0 for _, entry in entries) else inconclusive("No refutation was passed on.")


@property_of(
    "lab03",
    points=2,
    title="dissemination",
    hint="Which of two entries is newer? Who may change an incarnation number?",
    needs=("Swim",),
    stages=SWIM,
    liveness=True,
    trace_filter=without_timers,
)
def dissemination(run: Run) -> CheckResult:
    """A node sends the newest entry that it has seen for each peer, never invents a peer's incarnation number, and
    suspects exactly the peers that its table marks as suspected.
    """
    line = run.analysis(Timeline)
    return next(wrong_peer_entries(line), _if_refuted(line))


@property_of(
    "lab03",
    points=2,
    title="refutation",
    hint="Which incarnation number beats the suspicion, even if this node has just restarted?",
    needs=("Swim",),
    stages=SWIM,
    liveness=True,
    trace_filter=without_timers,
)
def refutation(run: Run) -> CheckResult:
    """A node's entry for itself is never marked as suspected, never goes back except in a restart, and is newer than
    every suspicion about itself that it has received.
    """
    line = run.analysis(Timeline)
    return next(wrong_own_entries(line), _if_refuted(line))


@property_of(
    "lab03",
    points=2,
    title="convergence",
    hint="What does a failed probe write to the table, and what can replace that entry?",
    needs=("Swim",),
    stages=(*SWIM, REAL_SWIM),
    liveness=True,
    trace_filter=without_timers,
)
def convergence(run: Run) -> CheckResult:
    """Once the network has been healthy and no node has stopped or started for 4n + 4 rounds, every running node
    suspects exactly the nodes that are down.
    """
    line = run.analysis(Timeline)
    rounds = 2 * probe_rounds(len(line.nodes))
    begin = line.end - rounds * line.period - line.margin
    if begin < run.last_fault_at or any(line.active_faults(begin, line.end)):
        return inconclusive("The faults did not end early enough.")
    for node, peer in line.pairs:
        is_down = peer in run.down
        # On a busy machine, a probe of a running process can fail at any time.
        is_checked = node not in run.down and (is_down or not line.is_real)
        if is_checked and line.first(node, peer, is_down, line.end, line.end) is None:
            verdict = f"trusted {peer}, which was down" if is_down else f"suspected {peer}, which was running"
            rule = CRASHED_NODES_SUSPECTED if is_down else RUNNING_NODES_TRUSTED
            text = f"More than {rounds} rounds after the last fault, {node} {verdict}."
            about = line.conclusion(node, peer, line.end) if is_down else [last_concerning(run.trace, node, peer)]
            return line.failure(rule, text, line.end - len(line.nodes) * line.period, line.end, *about)
    if line.is_real and any(entry[1] for send in line.sends for entry in (news_of(send) or {}).values()):
        return holds()  # This short run has a crash, but no false suspicion to refute.
    return _if_refuted(line) if run.down else inconclusive("No node stayed down.")


@property_of(
    "lab03",
    points=2,
    title="probing with news",
    hint="Does your Swim still probe like Prober, without any extra messages for the news?",
    needs=("Swim",),
    stages=SWIM,
    liveness=True,
    trace_filter=without_timers,
)
def probing(run: Run) -> CheckResult:
    """A node follows the steps and the message limits of Task 3. It suspects the target of each failed probe, and
    starts to suspect any other peer only when it receives that suspicion as news.
    """
    line = run.analysis(Timeline)
    failures = (line.neglect("Ping", 2 * len(line.nodes)), false_suspicion(line), excess_messages(line))
    model = ProbeModel(line, has_news=True)
    steps = chain(model.schedule(), model.replies(), model.missing_help(), model.needless_help())
    verdicts = chain(model.conclusions(answered=False), model.baseless_verdicts(suspected=True))
    return next((failure for failure in chain(failures, steps, verdicts) if failure is not None), _if_refuted(line))


# The variations of SWIM's probes that this lab rules out, and how to recognize each one in a run.

TOLERANCE = 0.05  # The share of a round by which a timer may be off.


def _rounds(run: Run) -> list[tuple[Event, Event]]:
    """Return the Pings that began and ended each undisturbed round whose timer was set when it began."""
    set_at: dict[str | None, float] = {event.id: event.at for event in run.trace if event.kind == "set"}
    latest: dict[str, Event] = {}
    rounds = []
    copies = resent_messages(run.trace, across_restarts=False)
    for handler in run.analysis(handler_runs):
        timer = handler.trigger
        if timer.kind != "fire":
            continue
        for ping in (ping for ping in handler.sent("Ping") if ping.id not in copies):
            first, latest[timer.node] = latest.get(timer.node), ping
            if first is None or timer.is_late:
                continue
            if set_at.get(timer.cause) == first.at and run.faults.runs(timer.node, first.at, ping.at):
                rounds.append((first, ping))
    return rounds


def _find_uneven_rounds(run: Run) -> Sighting | None:
    """Find two rounds of one node with different lengths. A wrong but constant length is only a bug."""
    lengths: dict[str, float] = {}
    for first, last in _rounds(run):
        length = last.at - first.at
        earlier = lengths.setdefault(first.src, length)
        if abs(length - earlier) > TOLERANCE * run.settings["PERIOD"]:
            one, another = distinguish(earlier, length, spec=".2f")
            headline = f"{first.src} set one round to last {one} s, and another to last {another} s."
            return Sighting(headline, Span(0.0, last.at))
    return None


def _find_grace_period(run: Run) -> Sighting | None:
    """Find a suspicion that came some time after a failed probe, in a run where none came at once.

    A node that takes some other `Ack` for the answer is late too, so a probe counts only if there was no such `Ack`.
    """
    line = run.analysis(Timeline)
    tolerance = TOLERANCE * line.period
    acks = [event for event in run.trace if (event.kind, event.type) == ("deliver", "Ack")]
    ends = {first.id: last.at for first, last in _rounds(run)}
    sighting = None
    for first in (probe.ping for probe in ProbeModel(line).first_failures() if probe.ping.id in ends):
        node, target, end = first.src, first.dst, ends[first.id]
        suspected_at = line.first(node, target, True, first.at + tolerance, line.end)
        if suspected_at is None or suspected_at < end - tolerance:
            continue
        if suspected_at <= end + tolerance:
            return None  # One failed probe was enough.
        started_at = max(at for at, _ in line.verdicts[node, node] if at <= first.at)
        received = [ack for ack in acks if ack.node == node and started_at <= ack.at <= suspected_at]
        may_be_confused = any(
            ack.at >= first.at or ack.body["number"] >= first.body["number"] for ack in received if ack.at <= end
        )
        has_answered = any(ack.src == target and ack.at > end for ack in received)
        if not (sighting or may_be_confused or has_answered) and line.is_up(node, first.at, suspected_at):
            headline = (
                f"{node}'s probe of {target} at {first.at:.2f} s failed, but it did not suspect {target} until "
                f"{suspected_at:.2f} s."
            )
            sighting = Sighting(headline, Span(first.at, suspected_at))
    return sighting


UNEVEN_ROUNDS = RuledOut(
    "This lab rules out jittered rounds and Lifeguard's adaptive timeouts: every round lasts PERIOD.",
    "Set the timer for the next round to self.PERIOD, and the wait for a direct Ack to a third of that.",
    # The checks expect each step of a probe at a fixed time.
    symptoms=(
        requirements.ONE_PROBE_PER_ROUND,
        requirements.ENOUGH_HELPERS,
        requirements.TRUSTS_ANSWERED,
        requirements.SUSPECTS_UNANSWERED,
        requirements.SUSPICION_NEEDS_PROBE,
        requirements.SUSPICION_NEEDS_PROBE_OR_NEWS,
    ),
    find=_find_uneven_rounds,
)
GRACE_PERIOD = RuledOut(
    "This lab rules out a grace period: a node suspects the target as soon as a round ends without an Ack.",
    "Call `conclude` at the end of every round, and let it suspect the target after a single failed probe.",
    symptoms=(
        requirements.SUSPECTS_UNANSWERED,
        requirements.SUSPICION_NEEDS_PROBE,
        requirements.SUSPICION_NEEDS_PROBE_OR_NEWS,
    ),
    find=_find_grace_period,
)
RULED_OUT = (UNEVEN_ROUNDS, GRACE_PERIOD)
