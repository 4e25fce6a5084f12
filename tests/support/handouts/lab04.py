"""What the handout of lab04 states."""

from collections import Counter
from functools import partial
from math import isclose

from autograder.mutants import listed
from ds101.labs.lab04 import Failed, Response
from ds101.labs.lab04.analysis import RECOVERY_WITH_LOAD, RESULT_WITHOUT_PONGS, monitor_of
from ds101.labs.lab04.properties import MANY_BACKOFFS
from ds101.labs.lab04.scenarios import KEY_COUNT
from handouts import Claim

BUDGET, BACKOFF = "retry budget", "exponential backoff with jitter"
DISRUPTION, BALANCE = "minimal disruption", "balanced key distribution"
TASKS = {
    "Balancer": ("exactly one reply", "health checking", "round-robin"),
    "LeastLoaded": ("least outstanding requests",),
    "Retrying": (BUDGET, BACKOFF),
    "Sticky": (DISRUPTION,),
}


def events(run, kind, message=""):
    return [event for event in run.trace if event.kind == kind and message in ("", event.type)]


def used(run, begin=0.0, end=float("inf")):
    """Return the numbers of the backends that got a request in an interval."""
    return sorted({int(send.dst[1:]) for send in events(run, "send", "Forward") if begin <= send.at < end})


def uses_all(count):
    return lambda run: len(used(run)) == len(run.classes) - 1 == count


def has(name, value, per=""):
    return lambda run: isclose(run.settings[name], value * run.settings.get(per, 1))


def both(*conditions):
    return lambda run: all(condition(run) for condition in conditions)


def attempts(run):
    return Counter(send.body["id"] for send in events(run, "send", "Forward"))


def times_out(run):
    forwarded = attempts(run)
    return any(call.reply == Failed() and forwarded[call.request.id] for call in run.history) or retries(run)


def retries(run):
    return max(attempts(run).values(), default=0) > 1


def recovers_from_total_outage(run):
    forwarded = attempts(run)
    rejected = [call.began for call in run.history if call.reply == Failed() and not forwarded[call.request.id]]
    served = [call.began for call in run.history if isinstance(call.reply, Response)]
    return served and any(min(served) < at < max(served) for at in rejected)


def runs_out_of_tokens(run):
    failures = {send.cause: send.at for send in events(run, "send", "Failed")}
    expiries = events(run, "fire", "Expire")
    return any(timer.id in failures and timer.body["attempt"] < run.settings["MAX_ATTEMPTS"] for timer in expiries)


def draws_many_last_waits(run):
    return len(run.analysis(monitor_of, retries=True).backoffs.get(5, ())) >= MANY_BACKOFFS


def serves(condition):
    return lambda run: any(isinstance(call.reply, Response) and condition(call.request) for call in run.history)


def has_repeated_result(run):
    results = [(event.body["id"], event.body["attempt"]) for event in events(run, "deliver", "Result")]
    return len(set(results)) < len(results)


def has_late_result(run):
    expired = {(timer.body["id"], timer.body["attempt"]): timer.at for timer in events(run, "fire", "Expire")}
    first = {(event.body["id"], event.body["attempt"]): event.at for event in events(run, "deliver", "Result")[::-1]}
    return any(at > expired.get(attempt, at) for attempt, at in first.items())


def restarts_balancer(run):
    return any(
        event.node == "n1" and used(run, end=event.at) and used(run, event.at) for event in events(run, "restart")
    )


def owners(run):
    """Return the numbers of the backends among which a run's last requests divided all the keys."""
    return sorted({int(send.dst[1:]) for send in events(run, "send", "Forward")[-KEY_COUNT:]})


def spans(width):
    return lambda run: len(numbers := owners(run)) > 1 and width(numbers[-1] - numbers[0] + 1, len(numbers))


def returns_often(run):
    """Return whether one of eight backends answers again after each of four silences in which it was dead."""
    returns, ponged = Counter(), {}
    for pong in events(run, "deliver", "Pong"):
        returns[pong.src] += pong.at - ponged.get(pong.src, 0.0) > 5 * run.settings["PERIOD"]
        ponged[pong.src] = pong.at
    return len(returns) == 8 and max(returns.values()) >= 4


COUNT, IDS, KEYS = "between one and eight backends", "The id is an integer that no other request has", "is any string"
PERIOD, TIMEOUT = "0.05 to 0.4 s", "half a period to eight periods"
ALL_DOWN, NETWORK = "all backends may be down at once", "may be lost, duplicated, reordered and delayed"
EVERY_TASK = [
    *((COUNT, f"{count} backends, all in use", both(uses_all(count), times_out)) for count in (1, 8)),
    *((ALL_DOWN, f"all {count} backends die", both(uses_all(count), recovers_from_total_outage)) for count in (1, 8)),
    *((PERIOD, f"a period of {seconds} s", both(has("PERIOD", seconds), times_out)) for seconds in (0.05, 0.4)),
    *(
        (TIMEOUT, f"a timeout of {ratio} periods", both(has("TIMEOUT", ratio, "PERIOD"), times_out))
        for ratio in (0.5, 8)
    ),
    (TIMEOUT, "the shortest timeout", both(has("TIMEOUT", 0.025), times_out)),
    (TIMEOUT, "the longest timeout with 8 backends", both(has("TIMEOUT", 3.2), uses_all(8), times_out)),
    (IDS, "the ID 0", serves(lambda request: request.id == 0)),
    (IDS, "a negative ID", serves(lambda request: request.id < 0)),
    (IDS, "an ID above 32 bits", serves(lambda request: request.id >= 2**32)),
    (KEYS, "an empty key and value", serves(lambda request: not request.key)),
    (KEYS, "a key that is not ASCII", serves(lambda request: not request.key.isascii())),
    ("It may be arbitrarily slow, pause, or crash", "a pause", lambda run: events(run, "resume")),
    ("It may also be down from the beginning", "a late start", lambda run: any(not e.at for e in events(run, "crash"))),
    (NETWORK, "a repeated Result", has_repeated_result),
    (NETWORK, "a Result after its timeout", has_late_result),
    (NETWORK, "a Result without Pongs", RESULT_WITHOUT_PONGS.is_reached),
    ("even if its backend dies in the meantime", "a recovery during an attempt", RECOVERY_WITH_LOAD.is_reached),
    (COUNT, "one of 8 backends returns four times", returns_often),
]

ATTEMPTS, TOKENS = "1 to 6, including the first attempt", "from 1 to 10 and from RETRY_COST to 301"
WAITS = "0.1 to 1 times TIMEOUT, and 1 to 16 times BACKOFF"
SHARES = "Whichever backends are healthy"
ONE_TASK = [
    (ATTEMPTS, "a timeout of the only attempt", [BUDGET], both(has("MAX_ATTEMPTS", 1), times_out)),
    (ATTEMPTS, "six attempts", [BUDGET, BACKOFF], lambda run: 6 in attempts(run).values()),
    *(
        (
            TOKENS,
            f"a bucket of {tokens} runs out at a cost of {cost}",
            [BUDGET],
            both(*settings, retries, runs_out_of_tokens),
        )
        for cost, tokens in ((1, 1), (10, 301))
        for settings in [(has("RETRY_COST", cost), has("MAX_TOKENS", tokens))]
    ),
    *((WAITS, f"a backoff of {r} timeouts", [BUDGET, BACKOFF], has("BACKOFF", r, "TIMEOUT")) for r in (0.1, 1)),
    *(
        (
            WAITS,
            f"a cap of {ratio} backoffs after attempt 5",
            [BUDGET, BACKOFF],
            both(has("MAX_BACKOFF", ratio, "BACKOFF"), enough),
        )
        for ratio, enough in ((1, lambda run: 6 in attempts(run).values()), (16, draws_many_last_waits))
    ),
    (
        "while one of four backends is slow",
        "120 requests",
        ["tail latency", *TASKS["LeastLoaded"]],
        lambda run: len(run.history) == 120,
    ),
    (
        "The check also tests recovery from a retry storm",
        "a stall",
        ["recovery from a retry storm", BUDGET, BACKOFF],
        lambda run: run.settings.get("stall") == (1, 4),
    ),
    (
        "the balancer may crash and restart",
        "a restart with 8 backends",
        [DISRUPTION],
        lambda run: len(run.classes) == 9 and restarts_balancer(run),
    ),
    *((SHARES, f"the share of n{n}", [BALANCE], lambda run, n=n: n in owners(run)) for n in range(2, 10)),
    *((SHARES, f"the shares of {h} backends", [BALANCE], lambda run, h=h: len(owners(run)) == h) for h in range(2, 9)),
    (SHARES, "three consecutive backends", [BALANCE], spans(lambda width, count: width == count == 3)),
    (SHARES, "scattered backends", [BALANCE], spans(lambda width, count: width > count)),
    (SHARES, "shares after repeated outages", [BALANCE], returns_often),
]

bug = partial(listed, "lab04", alone=True)
SCORE, RETRY = 'stable_hash(f"{backend}/{key}")', "    @on(Retry)\n"
SEVEN_CHOICES = f"    def choose(self, healthy, key):\n        return super().choose(healthy[:7], key)\n\n{RETRY}"
BUGS = {
    "LeastLoaded: 8 backends, all in use": bug(
        "seven loads", {"return min(healthy, key": "return min(healthy[:7], key"}, *TASKS["LeastLoaded"]
    ),
    "Retrying: 8 backends, all in use": bug("seven choices", {RETRY: SEVEN_CHOICES}, BUDGET),
    "Retrying: an ID above 32 bits": bug(
        "short IDs", {"Retry(request_id,": "Retry(request_id % 2**32 if request_id > 0 else request_id,"}, BUDGET
    ),
    "a bucket of 1 runs out at a cost of 1": bug(
        "room for two tokens", {"min(self.MAX_TOKENS, self": "min(max(2, self.MAX_TOKENS), self"}, BUDGET
    ),
    "a bucket of 301 runs out at a cost of 10": bug(
        "twenty saved retries",
        {"min(self.MAX_TOKENS, self": "min(self.MAX_TOKENS, 200 + 101 // self.RETRY_COST, self"},
        BUDGET,
    ),
    "a cap of 16 backoffs after attempt 5": bug(
        "at most ten backoffs", {"2 ** (attempt - 1))": "min(10, 2 ** (attempt - 1)))"}, BACKOFF
    ),
    "the share of n2": bug("first backend last", {SCORE: f"{SCORE} * bool(self.peers.index(backend))"}, BALANCE),
    "the share of n9": bug("seven owners", {SCORE: f"{SCORE} * (backend in self.peers[:7])"}, BALANCE),
}

CELLS = [(quote, f"{task}: {situation}", TASKS[task], test) for task in TASKS for quote, situation, test in EVERY_TASK]
CLAIMS = [Claim(*cell, bug=BUGS.get(cell[1])) for cell in (*CELLS, *ONE_TASK)]

UNTESTED = dict.fromkeys(("retries add at most 10%", "n grows from 3 to 4"), "This is an example.")
