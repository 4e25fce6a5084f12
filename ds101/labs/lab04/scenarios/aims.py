"""The situations that the scripted trials are meant to reach. They are recognized from messages, not from timers."""

from __future__ import annotations

from collections.abc import Iterator
from math import inf

from ds101.event import Event
from ds101.labs.lab04.analysis.monitor import HEALTHY_PERIODS
from ds101.labs.lab04.harness.backend import BALANCER
from ds101.labs.lab04.scenarios.steady_load import JOIN_AT
from ds101.labs.stages import Aim
from ds101.trials import Run

MANY_REQUESTS = 100


def _forwards(run: Run) -> list[Event]:
    return [event for event in run.trace if event.kind == "send" and event.type == "Forward"]


def _after_silence(run: Run, message: str) -> Iterator[Event]:
    """Yield each arrival of such a message from a backend whose latest Pong was too old for it to be healthy."""
    ponged: dict[str, float] = {}
    for event in run.trace:
        if event.kind != "deliver" or event.node != BALANCER:
            continue
        silence = event.at - ponged.get(event.src, 0.0)
        if event.type == message and silence > HEALTHY_PERIODS * run.settings["PERIOD"]:
            yield event
        if event.type == "Pong":
            ponged[event.src] = event.at


def _recovers_with_attempt(run: Run) -> bool:
    recoveries = list(_after_silence(run, "Pong"))
    served_at = {event.body["id"]: event.at for event in run.trace if (event.kind, event.type) == ("deliver", "Result")}
    for forward in _forwards(run):
        ended = min(served_at.get(forward.body["id"], inf), forward.at + run.settings["TIMEOUT"])
        if any(pong.src == forward.dst and forward.at < pong.at < ended for pong in recoveries):
            return True
    return False


def _is_flooded(run: Run) -> bool:
    unanswered = 0
    for event in run.trace:
        unanswered += event.kind == "deliver" and event.type == "Request"
        unanswered -= event.kind == "send" and event.type in ("Response", "Failed")
        if unanswered > MANY_REQUESTS:
            return True
    return False


def _most_attempts(run: Run) -> int:
    return max((forward.body["attempt"] for forward in _forwards(run)), default=0)


def _retries_after_rejection(run: Run) -> bool:
    forwards = _forwards(run)
    forwarded = {forward.body["id"] for forward in forwards}
    last_retry = max((forward.at for forward in forwards if forward.body["attempt"] > 1), default=0.0)
    return any(call.request.id not in forwarded and call.began < last_retry for call in run.history)


def _uses_new_backend(run: Run) -> bool:
    forwards = _forwards(run)
    earlier = {forward.dst for forward in forwards if forward.at < JOIN_AT}
    return bool(earlier) and any(forward.dst not in earlier for forward in forwards)


RESULT_WITHOUT_PONGS = Aim(
    "a Result arrived from a backend that was missing its health checks",
    lambda run: any(_after_silence(run, "Result")),
)
RECOVERY_WITH_LOAD = Aim("a backend recovered while it had an outstanding attempt", _recovers_with_attempt)
FLOOD = Aim(f"more than {MANY_REQUESTS} requests were unanswered at once", _is_flooded)
RETRY_AFTER_OUTAGE = Aim("a request was retried after another had found no healthy backend", _retries_after_rejection)
LAST_ATTEMPT = Aim(
    "a request used all of its attempts", lambda run: _most_attempts(run) >= run.settings["MAX_ATTEMPTS"]
)
RETRY = Aim("a request was retried", lambda run: _most_attempts(run) > 1)
NEW_BACKEND = Aim("a key moved to the backend that had joined", _uses_new_backend)
