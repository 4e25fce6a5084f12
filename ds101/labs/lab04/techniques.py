"""The techniques that this lab rules out, and how to recognize each one in a run."""

from __future__ import annotations

from ds101.event import Event
from ds101.labs.lab04.analysis import requirements
from ds101.labs.lab04.analysis.monitor import Monitor
from ds101.labs.lab04.properties.task1_health_checks import TAKE_TURNS
from ds101.labs.lab04.properties.task2_least_outstanding import LOWEST_LOAD
from ds101.labs.ruled_out import RuledOut, Sighting
from ds101.labs.stages.handler_runs import handler_runs
from ds101.trials import Run
from ds101.trials.fault_timeline import Span

# An extra attempt that one of these causes is a bug in the handling of results and timeouts.
NOT_HEDGING = ("Result", "Expire", "Retry")
# Full jitter produces backoffs on both sides of these shares of the limit. A wrong exponent or base does not.
LOW_SHARE, HIGH_SHARE = 0.25, 0.75


def _find_hedging(run: Run) -> Sighting | None:
    """Find a request that went to a second backend before its first attempt could have timed out."""
    latest: dict[int, Event] = {}
    for handler in run.analysis(handler_runs):
        trigger = handler.trigger
        if trigger.type == "Result":
            latest.pop(trigger.body["id"], None)
        for send in handler.sent("Forward"):
            request = send.body["id"]
            first, latest[request] = latest.get(request, send), send
            is_early = send.at - first.at < run.settings["TIMEOUT"]
            if first.dst != send.dst and is_early and trigger.type not in NOT_HEDGING:
                headline = f"n1 forwarded request {request} to {send.dst} while it was still waiting for {first.dst}."
                return Sighting(headline, Span(first.at, send.at))
    return None


def _find_full_jitter(run: Run) -> Sighting | None:
    """Find backoffs after the same attempt that are spread between zero and their limit."""
    for attempt, shares in Monitor(run, retries=True).backoffs.items():
        if 0 < min(shares) < LOW_SHARE and HIGH_SHARE < max(shares) <= 1:
            headline = f"After attempt {attempt}, n1 waited {min(shares):.0%} to {max(shares):.0%} of the limit."
            return Sighting(headline, Span(0.0, run.ended_at))
    return None


HEDGING = RuledOut(
    "This lab rules out hedged requests: a request has only one outstanding attempt.",
    "Forward a request again only in task 3, after its attempt has expired.",
    # The checks follow one attempt per request, so they misjudge what the other one causes.
    symptoms=(
        requirements.NO_EXTRA_ATTEMPT,
        requirements.FORWARD_MATCHES,
        requirements.REPLY_MATCHES_ATTEMPT,
        requirements.EXPIRES_ON_TIME,
        requirements.FAILS_AT_ONCE,
        requirements.RESPONDS_AT_ONCE,
        requirements.WITHIN_BUDGET,
        requirements.USES_BUDGET,
        requirements.SHORTEST_BACKOFF,
        requirements.LONGEST_BACKOFF,
        TAKE_TURNS,
        LOWEST_LOAD,
    ),
    find=_find_hedging,
)
FULL_JITTER = RuledOut(
    "This lab rules out full jitter: a backoff is at least half of its limit.",
    "Draw each backoff from the upper half of the range, which is known as equal jitter.",
    symptoms=(requirements.SHORTEST_BACKOFF, requirements.USES_BUDGET),
    find=_find_full_jitter,
)
RULED_OUT = (HEDGING, FULL_JITTER)
