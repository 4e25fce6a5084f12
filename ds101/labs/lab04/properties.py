"""The graded properties of lab04, in the order of its tasks."""

from bisect import bisect
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import groupby
from math import sqrt

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.event import Event
from ds101.labs.lab04 import analysis
from ds101.labs.lab04.analysis import (
    Backoffs,
    Choice,
    Monitor,
    RuleGroup,
    broken_at,
    forwards_in,
    last_steps,
    monitor_of,
    without_health_checks,
)
from ds101.labs.lab04.given import Response
from ds101.labs.lab04.scenarios import KEY_COUNT, RECOVERED_AT, STALL
from ds101.labs.lab04.stages import (
    HEALTH_STAGES,
    KEY_SHARES,
    LEAST_LOADED_STAGES,
    RETRY_STAGES,
    SLOW_BACKEND,
    STICKY_STAGES,
    STORM,
)
from ds101.labs.resent_messages import resent_messages
from ds101.labs.ruled_out import RuledOut, Sighting
from ds101.labs.specification import property_of
from ds101.labs.stages.analysis.handler_runs import handler_runs
from ds101.labs.stages.analysis.message_cost import itemized
from ds101.text import counted, distinguish, join_names
from ds101.trials import Run
from ds101.trials.faults.fault_timeline import Span
from ds101.verdict import Verdict

# Task 1: every request gets one reply, and the healthy backends take turns.

NO_RESPONSE = "No client received a Response."

TAKE_TURNS = Requirement(
    "While the same backends are healthy, they take turns.",
    "Whose turn is it after a dead backend has been skipped, or when your counter wraps around? Does your code treat "
    "all of these backends as healthy, including one that has recovered?",
)


def verdict(monitor: Monitor, *rules: RuleGroup) -> CheckResult:
    """Return a violation of these rules (by default, of any rule), or success if the balancer served a request."""
    default = holds() if monitor.responses else inconclusive(NO_RESPONSE)
    return monitor.violations.earliest(rules or tuple(RuleGroup), default=default)


@property_of(
    "lab04",
    points=3,
    title="exactly one reply",
    hint="What do your handlers do with a Result that arrives twice or after Failed, and with a late Expire?",
    needs=("Balancer",),
    stages=HEALTH_STAGES,
    liveness=True,
    trace_filter=without_health_checks,
)
def one_reply(run: Run) -> CheckResult:
    """A request is forwarded at most once and gets exactly one reply: a Response as soon as its Result arrives, or
    Failed if it cannot be forwarded or times out after TIMEOUT seconds.
    """
    return verdict(run.analysis(monitor_of), RuleGroup.REPLY)


@property_of(
    "lab04",
    points=3,
    title="health checking",
    hint="How long ago did this backend last answer? What if it has never answered, or if no backend is healthy?",
    needs=("Balancer",),
    stages=HEALTH_STAGES,
    liveness=True,
    trace_filter=last_steps,
)
def health_checks(run: Run) -> CheckResult:
    """Every backend is pinged once per period, and none gets a request after more than five periods of silence."""
    return verdict(run.analysis(monitor_of), RuleGroup.HEALTH)


@property_of(
    "lab04",
    points=2,
    title="round-robin",
    hint="Whose turn is it after a dead backend has been skipped? How does a backend that recovers get its turn back?",
    needs=("Balancer",),
    stages=HEALTH_STAGES,
    liveness=True,
    trace_filter=without_health_checks,
)
def round_robin(run: Run) -> CheckResult:
    """The healthy backends take turns, including those that have recovered, and no request is rejected while one of
    them is healthy.
    """
    monitor = run.analysis(monitor_of)
    for (_, healthy), group in groupby(monitor.choices, lambda choice: (choice.epoch, list(choice.healthy))):
        choices = list(group)
        for index, choice in enumerate(choices):
            recent = choices[max(0, index + 1 - len(healthy)) : index + 1]
            window = [other.backend for other in recent]
            if window.count(choice.backend) > 1 and set(window) <= set(healthy):
                skipped = next(backend for backend in healthy if backend not in window)
                return broken_at(
                    choice.at,
                    f"the last {len(window)} requests had gone to {', '.join(window)}, "
                    f"but {join_names(healthy)} were answering pings and should have taken turns.",
                    TAKE_TURNS,
                    choice.send,
                    recent[window.index(choice.backend)].send,
                    choice.pongs[skipped],
                )
    return verdict(monitor, RuleGroup.AVAILABILITY)


# Task 2: requests go to the backend with the fewest outstanding attempts, which keeps tail latency low.

MAX_LATENCY, PERCENTILE = 0.1, 90

LOWEST_LOAD = Requirement(
    "No healthy backend has fewer outstanding attempts than the one that the balancer chooses.",
    "Does a backend's load rise once for every attempt, and fall once when that attempt ends in either of two ways? "
    "Does your choice compare the loads of all healthy backends?",
)
FAST_RESPONSES = Requirement(
    "If one of four backends is slow, 90% of the requests still get a Response within 100 ms.",
    "How many requests does the slow backend get while it is still working on its first one?",
)


def busier_choice(monitor: Monitor) -> CheckResult | None:
    """Return a failure if an attempt went to a backend with more outstanding attempts than a healthy one had."""
    for choice in monitor.choices[: monitor.reliable_choices]:
        for other, load in choice.healthy.items():
            if load < choice.load:
                return broken_at(
                    choice.at,
                    f"n1 forwarded request {choice.id} to {choice.backend}, which had "
                    f"{counted(choice.load, 'outstanding attempt')}, although {other} was healthy and had {load}.\n"
                    "The choice must count only outstanding attempts, and compare all healthy backends.",
                    LOWEST_LOAD,
                    choice.send,
                )
    return None


@property_of(
    "lab04",
    points=4,
    title="least outstanding requests",
    hint="In which two ways can an attempt end? Does a backend's load fall exactly once for each attempt?",
    needs=("LeastLoaded",),
    stages=LEAST_LOADED_STAGES,
    liveness=True,
    trace_filter=without_health_checks,
)
def least_outstanding(run: Run) -> CheckResult:
    """No healthy backend has fewer outstanding attempts than the chosen one, and the rules for replies and health
    checks still hold.
    """
    monitor = run.analysis(monitor_of)
    return verdict(monitor) if (failure := busier_choice(monitor)) is None else failure


@property_of(
    "lab04",
    points=2,
    title="tail latency",
    hint="How many requests does the slow backend get while it is still working on its first one?",
    needs=("LeastLoaded",),
    stages=(SLOW_BACKEND,),
    show_run=False,
)
def tail_latency(run: Run) -> CheckResult:
    """If one of four backends takes 500 ms instead of 20 ms, 90% of the requests still get a Response within 100 ms."""
    served = [call for call in run.history if isinstance(call.reply, Response)]
    fast = sum(call.ended is not None and call.ended - call.began <= MAX_LATENCY for call in served)
    if 100 * fast < PERCENTILE * len(run.history):
        counts = Counter(forward.dst for forward in forwards_in(run))
        lines = [
            f"n{number} needs {1000 * seconds:g} ms per request, and got {counts[f'n{number}']}."
            for number, seconds in enumerate(run.settings["service"], start=2)
        ]
        return broken(
            f"Only {fast} of {len(run.history)} requests got a Response within 100 ms, but {PERCENTILE}% should have.\n"
            + "\n".join(lines),
            rule=FAST_RESPONSES,
        )
    return verdict(run.analysis(monitor_of), RuleGroup.REPLY)  # A Response counts only if a backend produced it.


# Task 3: retries are delayed and limited, so that an overload does not sustain itself.

# Pairs of a number of backoffs and a share of their limit. Draws from a tenth of the range, or from more of it, differ
# by less with a probability below 1e-9.
MIN_SPREADS = ((6, 0.001), (20, 0.025))
MANY_BACKOFFS, HIGH = 70, 0.7  # Even with full jitter, this many draws all stay below this share even more rarely.
SAME_SHARE, MAX_SAME = 0.001, 1 / 3  # At most this fraction of the backoffs may be this close to each other.
MAX_DEVIATION = sqrt(12)  # Divided by the square root of the number of draws, this is exceeded as rarely (DKW bound).
NO_RETRY = "No request was retried."

SPREAD_WAITS = Requirement(
    "The waits before retries are spread at random, and the longest ones come close to their limit.",
    "Do you draw each wait at random, even after a backend has died, and between which two values? Does the limit "
    "double with each attempt? Do you apply MAX_BACKOFF, or any other bound, before or after the draw?",
)


@property_of(
    "lab04",
    points=4,
    title="retry budget",
    hint="When are tokens earned and spent? Which attempt does this Result or timer belong to, and is it outstanding?",
    needs=("Retrying",),
    stages=RETRY_STAGES,
    liveness=True,
    trace_filter=without_health_checks,
)
def retry_budget(run: Run) -> CheckResult:
    """A request that times out is retried if and only if it has an attempt left and the token bucket can pay for it.
    The rules for replies, health checks and the choice of a backend hold for every attempt.
    """
    monitor = run.analysis(monitor_of, retries=True)
    failure = busier_choice(monitor)
    return verdict(monitor, *(set(RuleGroup) - {RuleGroup.BACKOFF})) if failure is None else failure


@property_of(
    "lab04",
    points=4,
    title="exponential backoff with jitter",
    hint="What is the longest wait after attempts 1, 2 and 3? Do you apply MAX_BACKOFF before or after the jitter?",
    needs=("Retrying",),
    stages=RETRY_STAGES,
    liveness=True,
    trace_filter=without_health_checks,
)
def backoff(run: Run) -> CheckResult:
    """After attempt k times out, the wait is drawn at random from a range that ends at
    min(MAX_BACKOFF, BACKOFF * 2 ** (k - 1)).
    """
    monitor = run.analysis(monitor_of, retries=True)
    result = _check_waits(run, monitor, monitor.backoffs)
    if result.verdict is not Verdict.BROKEN:
        return result
    # A timer that is set during a backoff can look like a late timeout, so the timeouts may have been punctual.
    punctual = Monitor(run, retries=True)
    if punctual.backoffs and not punctual.violations:
        monitor = punctual
        result = _check_waits(run, monitor, monitor.backoffs)
    if result.verdict is not Verdict.BROKEN:
        return result
    # A balancer without tokens may wait a fixed time for a late Result, which looks like a backoff during an outage.
    lenient = _check_waits(run, monitor, monitor.certain_backoffs)
    return result if lenient.verdict is Verdict.BROKEN else lenient


def _check_waits(run: Run, monitor: Monitor, backoffs: Backoffs) -> CheckResult:
    if RuleGroup.BACKOFF in monitor.violations or not backoffs:
        return monitor.violations.get(RuleGroup.BACKOFF, inconclusive(NO_RETRY))
    for attempt, shares in backoffs.items():
        is_narrow = any(len(shares) >= count and max(shares) - min(shares) < spread for count, spread in MIN_SPREADS)
        is_short = len(shares) >= MANY_BACKOFFS and max(shares) < HIGH
        if is_narrow or is_short:
            expected = "they must be spread at random" if is_narrow else "the longest must come close to it"
            # Equal waits differ slightly, because each is the difference of two times.
            low, high = distinguish(round(min(shares), 6), round(max(shares), 6), spec=".0%")
            observed = low if low == high else f"between {low} and {high}"
            return broken(
                f"All {len(shares)} waits after attempt {attempt} were {observed} of their limit, but {expected}.",
                rule=SPREAD_WAITS,
                about=monitor.timeouts[attempt],  # No single wait is wrong, so this shows where one was chosen.
            )
    failure = None if "margin" in run.settings else _bunched_waits(monitor, backoffs)
    return verdict(monitor, RuleGroup.BACKOFF) if failure is None else failure


def _bunched_waits(monitor: Monitor, backoffs: Backoffs) -> CheckResult | None:
    """Return a failure if many waits are equal, which keeps retries synchronized. Real timers would blur this."""
    shares = sorted(share for shares in backoffs.values() for share in shares)
    count, share = max((bisect(shares, share + SAME_SHARE) - index, share) for index, share in enumerate(shares))
    if count <= MAX_SAME * len(shares) or _resembles_equal_jitter(shares):
        return None
    return broken(
        f"{count} of {len(shares)} waits were {share:.0%} of their limit, but they must be spread at random.",
        rule=SPREAD_WAITS,
        about=list(monitor.timeouts.values())[-1],
    )


def _resembles_equal_jitter(shares: list[float]) -> bool:
    """Return whether the shares are too few, or too even, to tell them from uniform draws between 0.5 and 1."""
    for bound in (0.55, 0.625, 0.75, 0.875, 0.95):
        below = sum(share < bound for share in shares) / len(shares)
        if abs(below - (2 * bound - 1)) > MAX_DEVIATION / sqrt(len(shares)):
            return False
    return True


@property_of(
    "lab04",
    points=2,
    title="recovery from a retry storm",
    hint="While every attempt times out, how many attempts per second do the backends get? How many can they serve?",
    needs=("Retrying",),
    stages=(STORM,),
    show_run=False,
)
def storm_recovery(run: Run) -> CheckResult:
    """If backends that are 60% busy stall for 3 s, every request from 12 s after the stall's end succeeds."""
    late = [call for call in run.history if call.began >= RECOVERED_AT]
    if failed := [call for call in late if not isinstance(call.reply, Response)]:
        return broken(
            f"The stall ended at {STALL[1]:g} s, but {len(failed)} of the {len(late)} requests that arrived after "
            f"{RECOVERED_AT:g} s got no Response.\n{itemized(run.trace, forwards_in(run))}"
        )
    return holds() if run.analysis(monitor_of, retries=True).backoffs else inconclusive(NO_RETRY)


# Task 4: a key moves only when it has to, and every backend gets about its fair share of the keys.

MIN_SHARE, MAX_SHARE = 1 / 3, 2  # Multiples of the fair share.
# A small share varies more by chance. Even with a ring of only 100 points per backend, the square root of a backend's
# number of keys has a standard deviation below 0.58, so this distance is about six of those.
MAX_ROOT_DISTANCE = 3.4
MAX_MOVED_KEYS = 3  # A bug that moves no more keys than this costs only the points for minimal disruption.

STABLE_CHOICE = Requirement(
    "A key that goes to one backend while another is healthy never goes to the second while the first is healthy.",
    "Does your choice depend on anything but the key and the names of the healthy backends, such as their number, "
    "their order, earlier outages, a cache, a random value or Python's `hash`? Does your ring have so few positions "
    "that two points can collide?",
)
FAIR_SHARE = Requirement(
    "Each healthy backend gets between a third of its fair share of the keys and twice that share.",
    "Do you hash the whole key? If you use a ring, does each backend have at least 100 points, and does the ring "
    "span the whole range of the hash? Which backends take over the keys of one that is down?",
)
FEW_KEYS_MOVE = Requirement(
    "A key moves only if its backend fails, or to a backend that has come up.",
    "Does the choice between two backends depend on how many backends are healthy, or on their positions in a list?",
)


def _needless_moves(choices: Sequence[Choice]) -> Iterator[tuple[Choice, Choice]]:
    """Yield an earlier and a later choice for the same key, each of which passed over the other's backend."""
    preferred: dict[tuple[str, str, str], Choice] = {}  # By the key, the chosen backend and one that was passed over.
    for choice in choices:
        for other in choice.healthy:
            if other != choice.backend and (earlier := preferred.get((choice.key, other, choice.backend))):
                yield earlier, choice
            preferred[choice.key, choice.backend, other] = choice


@property_of(
    "lab04",
    points=3,
    title="minimal disruption",
    hint="Does your choice depend on anything but the key and the names of the healthy backends, such as their number?",
    needs=("Sticky",),
    stages=STICKY_STAGES,
    liveness=True,
    trace_filter=without_health_checks,
)
def minimal_disruption(run: Run) -> CheckResult:
    """Two requests for the same key go to different backends only if one of those backends was not healthy at one of
    those times. The rules for replies and health checks still hold.
    """
    monitor = run.analysis(monitor_of)
    for earlier, later in _needless_moves(monitor.choices):
        return broken_at(
            later.at,
            f"the key {later.key!r} went to {later.backend} while {earlier.backend} was healthy. But at "
            f"{earlier.at:.3f} s, it went to {earlier.backend} while {later.backend} was healthy.",
            STABLE_CHOICE,
            later.send,
            earlier.send,
        )
    return verdict(monitor)


@property_of(
    "lab04",
    points=3,
    title="balanced key distribution",
    hint="How evenly do a few random points divide a ring? Which backends take over the keys of one that is down?",
    needs=("Sticky",),
    stages=(KEY_SHARES,),
    show_run=False,
)
def balance(run: Run) -> CheckResult:
    """Whichever backends are healthy, each gets between a third of its fair share of 300 keys and twice that share,
    and keys do not move between backends that stay healthy.
    """
    choices = run.analysis(monitor_of).choices
    by_id = sorted(choices, key=lambda choice: choice.id)
    # The requests for all keys have consecutive IDs. A stored replay line may request all keys twice.
    blocks = [list(block) for _, block in groupby(by_id, lambda choice: (choice.id - 1) // KEY_COUNT)]
    # Shrinking must not leave a selection of the keys, because any hash divides some selection unevenly.
    complete = [block for block in blocks if len(block) == KEY_COUNT]
    if not complete:
        return inconclusive("Not every request was forwarded exactly once.")
    for block in complete:
        if (result := _check_shares(block)) is not None:
            return result
    return _check_moved_keys(choices)


def _check_shares(measured: Sequence[Choice]) -> CheckResult | None:
    """Return a result unless these choices show that every healthy backend has an acceptable share."""
    healthy = measured[0].healthy
    if not healthy or any(choice.healthy.keys() != healthy.keys() for choice in measured):
        return inconclusive("The same backends did not stay healthy while the keys were requested.")
    counts, fair = Counter(choice.backend for choice in measured), KEY_COUNT / len(healthy)
    for backend in healthy:
        is_significant = abs(sqrt(counts[backend]) - sqrt(fair)) > MAX_ROOT_DISTANCE
        if is_significant and not MIN_SHARE <= counts[backend] / fair <= MAX_SHARE:
            shares = join_names([f"{counts[node]} to {node}" for node in sorted({*healthy, *counts})])
            return broken(
                f"With {len(healthy)} healthy backends, {backend} got {counts[backend]} of {KEY_COUNT} keys. "
                f"Its fair share is {fair:.0f}.\nn1 sent {shares}.",
                rule=FAIR_SHARE,
            )
    return None


def _check_moved_keys(choices: Sequence[Choice]) -> CheckResult:
    """Return a failure if many keys moved. Otherwise, round-robin would earn the points for an even distribution."""
    moves = list({later.key: (earlier, later) for earlier, later in _needless_moves(choices)}.values())
    if len(moves) <= MAX_MOVED_KEYS:
        return holds()
    lines = [
        f"{later.key!r} went to {earlier.backend} at {earlier.at:.3f} s, and to {later.backend} at {later.at:.3f} s."
        for earlier, later in moves[: MAX_MOVED_KEYS + 1]
    ]
    headline = f"{len(moves)} keys moved between two backends that were both healthy."
    _, first_move = moves[0]
    return broken("\n".join([headline, *lines]), rule=FEW_KEYS_MOVE, about=first_move.send)


# The technique that this lab rules out, and how to recognize it in a run.

# An extra attempt that one of these causes is a bug in the handling of results and timeouts.
NOT_HEDGING = ("Result", "Expire", "Retry")


def _find_hedging(run: Run) -> Sighting | None:
    """Find a request that went to a second backend before its first attempt could have timed out."""
    latest: dict[int, Event] = {}
    ponged_at: dict[str, float] = {}
    copies = resent_messages(run.trace)
    for handler in run.analysis(handler_runs):
        trigger = handler.trigger
        if trigger.type == "Result":
            latest.pop(trigger.body["id"], None)
        elif trigger.type == "Pong":
            ponged_at[trigger.src] = trigger.at
        for send in (send for send in handler.sent("Forward") if send.id not in copies):
            request = send.body["id"]
            first, latest[request] = latest.get(request, send), send
            is_early = send.at - first.at < run.settings["TIMEOUT"]
            # A balancer that has given up on a silent backend is no longer waiting for it.
            is_healthy = send.at - ponged_at.get(first.dst, 0.0) < analysis.HEALTHY_PERIODS * run.settings["PERIOD"]
            if first.dst != send.dst and is_early and is_healthy and trigger.type not in NOT_HEDGING:
                headline = f"n1 forwarded request {request} to {send.dst} while it was still waiting for {first.dst}."
                return Sighting(headline, Span(first.at, send.at))
    return None


HEDGING = RuledOut(
    "This lab rules out hedged requests: a request has only one outstanding attempt.",
    "Forward a request again only in task 3, after its attempt has expired.",
    # The checks follow one attempt per request, so they misjudge what the other one causes.
    symptoms=(
        analysis.NO_EXTRA_ATTEMPT,
        analysis.FORWARD_MATCHES,
        analysis.REPLY_MATCHES_ATTEMPT,
        analysis.EXPIRES_ON_TIME,
        analysis.FAILS_AT_ONCE,
        analysis.RESPONDS_AT_ONCE,
        analysis.WITHIN_BUDGET,
        analysis.USES_BUDGET,
        analysis.LONGEST_BACKOFF,
        TAKE_TURNS,
        LOWEST_LOAD,
    ),
    find=_find_hedging,
)
RULED_OUT = (HEDGING,)
