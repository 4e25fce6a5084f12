"""The variations of SWIM's probes that this lab rules out, and how to recognize each one in a run."""

from __future__ import annotations

from ds101.event import LATE, Event
from ds101.labs.lab03.analysis import probe_requirements as probes
from ds101.labs.lab03.analysis.timeline import Timeline
from ds101.labs.ruled_out import RuledOut, Sighting
from ds101.labs.stages.handler_runs import handler_runs
from ds101.trials import Run
from ds101.trials.fault_timeline import Span

TOLERANCE = 0.05  # The share of a round by which a timer may be off.


def _rounds(run: Run) -> list[tuple[Event, Event]]:
    """Return the Pings that began and ended each undisturbed round whose timer was set when it began."""
    set_at: dict[str | None, float] = {event.id: event.at for event in run.trace if event.kind == "set"}
    latest: dict[str, Event] = {}
    rounds = []
    for handler in run.analysis(handler_runs):
        timer = handler.trigger
        for ping in handler.sent("Ping") if timer.kind == "fire" else ():
            first, latest[timer.node] = latest.get(timer.node), ping
            if first is None or timer.detail == LATE:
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
            headline = f"{first.src} set one round to last {earlier:.2f} s, and another to last {length:.2f} s."
            return Sighting(headline, Span(0.0, last.at))
    return None


def _find_grace_period(run: Run) -> Sighting | None:
    """Find a probe without any Ack that led to a suspicion only after its round had ended."""
    timeline = Timeline(run)
    acks = [event for event in run.trace if (event.kind, event.type) == ("deliver", "Ack")]
    for first, last in _rounds(run):
        node, target = first.src, first.dst
        suspected_at = timeline.first(node, target, True, last.at, timeline.end)
        if suspected_at is None or suspected_at <= last.at + TOLERANCE * timeline.period:
            continue
        if not any(ack.node == node and first.at <= ack.at <= last.at for ack in acks):
            headline = (
                f"{node}'s probe of {target} at {first.at:.2f} s failed, but it did not suspect {target} until "
                f"{suspected_at:.2f} s."
            )
            return Sighting(headline, Span(first.at, suspected_at))
    return None


UNEVEN_ROUNDS = RuledOut(
    "This lab rules out jittered rounds and Lifeguard's adaptive timeouts: every round lasts PERIOD.",
    "Set the timer for the next round to self.PERIOD, and the wait for a direct Ack to a third of that.",
    # The checks expect each step of a probe at a fixed time.
    symptoms=(
        probes.ONE_PROBE_PER_ROUND,
        probes.ENOUGH_HELPERS,
        probes.TRUSTS_ANSWERED,
        probes.SUSPECTS_UNANSWERED,
        probes.SUSPICION_NEEDS_PROBE,
        probes.SUSPICION_NEEDS_PROBE_OR_NEWS,
    ),
    find=_find_uneven_rounds,
)
GRACE_PERIOD = RuledOut(
    "This lab rules out a grace period: a node suspects the target as soon as a round ends without an Ack.",
    "Call `conclude` at the end of every round, and let it suspect the target after a single failed probe.",
    symptoms=(probes.SUSPECTS_UNANSWERED, probes.SUSPICION_NEEDS_PROBE, probes.SUSPICION_NEEDS_PROBE_OR_NEWS),
    find=_find_grace_period,
)
RULED_OUT = (UNEVEN_ROUNDS, GRACE_PERIOD)
