"""Mutants of lab04 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed, retargeted
from autograder.mutants.lab04 import BACKOFF, BUDGET, DISRUPTION, PAY, SINGLE_TIMER, TAIL

ONE_REPLY = "exactly one reply"
HEALTH = "health checking"

mutant = partial(listed, "lab04")
again = partial(retargeted, "lab04")

NEXT_PROBE = "self.set_timer(Probe(), after=self.PERIOD"

TARGETED = [
    mutant("rare pings: they take two periods", {NEXT_PROBE: f"{NEXT_PROBE} * 2"}, HEALTH),
    mutant("frequent pings: there are three in a period", {NEXT_PROBE: f"{NEXT_PROBE} / 3"}, HEALTH),
    mutant(
        "early expiry: an attempt gets a tenth of its time",
        {"after=self.TIMEOUT)": "after=self.TIMEOUT / 10)"},
        ONE_REPLY,
    ),
    mutant(
        "changed ID: the backend gets another one", {"Forward(request_id, ": "Forward(request_id + 10**6, "}, ONE_REPLY
    ),
    mutant(
        "changed value: the client gets another one",
        {"Response(result.value)": "Response(result.value + '!')"},
        ONE_REPLY,
    ),
    mutant(
        "double forward: each attempt is sent twice",
        {
            "self.outstanding[request_id, attempt] = backend": (
                "self.outstanding[request_id, attempt] = backend\n"
                "        self.send(backend, Forward(request_id, attempt, key))"
            )
        },
        ONE_REPLY,
    ),
    mutant(
        "changed key: the backend gets another one",
        {"Forward(request_id, attempt, key)": "Forward(request_id, attempt, key + '!')"},
        ONE_REPLY,
    ),
    mutant(
        "long backoff: it exceeds the limit", {"uniform(limit / 2, limit)": "uniform(2 * limit, 3 * limit)"}, BACKOFF
    ),
    mutant(
        "no expiry: an attempt has no timer",
        {"self.set_timer(Expire(request_id, attempt), after=self.TIMEOUT)": "pass"},
        ONE_REPLY,
    ),
    mutant("no budget with one timer: retries are free", SINGLE_TIMER | {PAY: ""}, BUDGET),
    again("extra attempt", BUDGET),
    again("empty value", TAIL, DISRUPTION),
    again("clamped jitter", BACKOFF),
]

UNREACHABLE = {f"{BACKOFF} > verdict": "The check has already returned any violation of RuleGroup.BACKOFF."}
