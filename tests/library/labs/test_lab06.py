"""The checks of lab 6 on handwritten runs. Its mutants are tested in test_mutants.py."""

from types import SimpleNamespace
from typing import Any

import pytest

from autograder.mutants import listed
from ds101.checks.result import CheckResult
from ds101.history import History, Operation
from ds101.labs.lab06 import (
    LOCK,
    STORE,
    Acquire,
    Granted,
    Read,
    Refused,
    Release,
    Save,
    Server,
    Text,
    Write,
    Written,
    late_text,
)
from ds101.labs.lab06.properties import (
    durable_writes,
    fairness,
    fencing,
    lease_expiry,
    lock_liveness,
    monotonic_tokens,
    mutual_exclusion,
    responsiveness,
)
from ds101.labs.ladders.climb import climb
from ds101.labs.specification import Property, find_lab
from ds101.model.type_discovery import discover_types
from ds101.trials import Run, TraceBuilder
from ds101.verdict import Verdict

END = 2.0


def result_of(prop: Property, *events: tuple[Any, ...]) -> CheckResult:
    """Check a run of messages (time, sender, receiver, message) and events at the lock service (time, kind)."""
    builder = TraceBuilder((LOCK, "n1", "n2", STORE), delay=0.001)
    builder.event("start", LOCK, 0.0)
    builder.event("start", "n1", 0.0)
    timer = None
    for at, node, *message in events:
        if message:
            builder.message(node, *message, at)
        elif node in ("set", "fire"):
            timer = builder.event(node, LOCK, at, cause=timer)
        else:
            builder.event(node, LOCK, at)
    classes = dict.fromkeys(builder.nodes, Server)  # The lease is 0.5 s, and a holder may rely on 0.4545 s of it.
    run = Run(builder.trace(), History([]), {}, None, discover_types(Server), END, classes)
    result: CheckResult = prop.check(run)
    return result


def turn(at: float, node: str, token: int) -> tuple[tuple[Any, ...], ...]:
    """Return a request for the lock, and its grant 10 ms later."""
    return (at, node, LOCK, Acquire(at)), (at + 0.01, LOCK, node, Granted(token, at))


def request(at: float, node: str, asked_at: float) -> tuple[Any, ...]:
    return at, node, LOCK, Acquire(asked_at)


def grant(at: float, node: str, token: int, asked_at: float) -> tuple[Any, ...]:
    return at, LOCK, node, Granted(token, asked_at)


N1 = turn(0.6, "n1", 1)
TICKING = (0.0, "set"), (0.1, "fire")
LEASE_TIMER = (0.0, "set"), (0.5, "fire")
# By now, the lease has expired if it is counted from the request, but not if it is counted from the grant.
LATE_RENEWAL = request(1.105, "n1", 1.1)
OTHER_TURN = request(1.5, "n2", 1.5), grant(1.55, "n2", 2, 1.5)
RESTART = (0.7, "crash"), (0.8, "restart")
LATE_RESTART = (0.8, "crash"), (0.85, "restart")
RELEASE = (0.65, "n1", LOCK, Release(1))
WAITING, RETRY = request(0.62, "n2", 0.62), request(0.65, "n2", 0.65)
REORDERED = request(0.1, "n1", 0.0), request(0.3, "n1", 0.2), request(0.4, "n1", 0.1)
WRITE = ("n1", STORE, Write("x", 1, "ada.1"))


@pytest.mark.parametrize(
    ("prop", "events", "expected"),
    [
        (mutual_exclusion, [*N1, *turn(1.2, "n2", 2)], ""),
        (mutual_exclusion, [*N1, *turn(1.0, "n2", 2)], "n2 was granted the lock at 1.010 s, but n1 had it until 1.101"),
        (mutual_exclusion, [*N1, RELEASE, *turn(0.8, "n2", 2)], ""),
        (mutual_exclusion, [*N1, *RESTART, *turn(0.9, "n2", 2)], "but n1 had it until 1.101 s."),
        (monotonic_tokens, [*N1, *turn(1.2, "n2", 1)], "n2 began a turn with token 1, but an earlier turn had token 1"),
        (monotonic_tokens, [*N1, *turn(1.5, "n1", 1)], ""),
        (monotonic_tokens, [*N1, *turn(1.2, "n2", 2), *turn(1.8, "n1", 1)], "n1 began a turn with token 1"),
        (monotonic_tokens, [*N1, *RESTART, *turn(0.9, "n1", 1)], ""),
        (monotonic_tokens, [*N1, *RESTART, *turn(0.9, "n1", 2)], ""),
        (monotonic_tokens, [*N1, RELEASE, *RESTART, *turn(0.9, "n1", 1)], "n1 released the lock"),
        (monotonic_tokens, [*TICKING, *N1, RELEASE, *RESTART, *turn(0.9, "n1", 1)], ""),
        (monotonic_tokens, [*LEASE_TIMER, *N1, RELEASE, *RESTART, *turn(0.9, "n1", 1)], "n1 released the lock"),
        (monotonic_tokens, [*TICKING, *N1, RELEASE, *LATE_RESTART, *turn(0.9, "n1", 1)], "n1 released the lock"),
        (lock_liveness, [*N1, LATE_RENEWAL, (1.108, "n1", LOCK, Release(1)), *OTHER_TURN], ""),
        (lock_liveness, [*N1, LATE_RENEWAL, (1.3, "n1", LOCK, Release(1)), *OTHER_TURN], "n1 was waiting for it"),
        (fairness, [request(0.58, "n2", 0.5), *N1], "n1 at 0.601 s, but n1 got it first."),
        (fairness, [*N1, grant(1.2, "n1", 2, 0.6)], "without requesting one"),
        (lock_liveness, [*N1, request(0.7, "n2", 0.7), request(1.2, "n2", 1.2)], "n2 was waiting for it"),
        (lock_liveness, [*N1, request(0.7, "n2", 0.7), request(1.5, "n2", 1.5), grant(1.5 + 0.001, "n2", 2, 1.5)], ""),
        (lock_liveness, [*REORDERED, grant(0.5, "n1", 1, 0.1)], ""),
        (lock_liveness, [*REORDERED, grant(0.5, "n1", 1, 0.2)], ""),
        (lock_liveness, [*REORDERED, grant(0.5, "n1", 1, 0.0)], "but its latest request has 0.100"),
        # The network could have duplicated or delayed the last grant.
        (mutual_exclusion, [*N1, *turn(1.2, "n2", 2), grant(1.3, "n1", 1, 0.6)], ""),
        (mutual_exclusion, [*N1, RELEASE, grant(0.7, "n1", 1, 0.6), *turn(0.8, "n2", 2)], ""),
        (lock_liveness, [*N1, *turn(0.7, "n1", 1), grant(0.9, "n1", 1, 0.6)], ""),
        (lock_liveness, [*N1, request(0.64, "n1", 0.64), RELEASE, grant(0.66, "n1", 1, 0.64)], ""),
        (lock_liveness, [request(0.6, "n1", 0.6), request(0.605, "n1", 0.605), grant(0.61, "n1", 1, 0.6)], ""),
        (fairness, [*N1, request(1.2, "n1", 0.6), grant(1.21, "n1", 1, 0.6), grant(1.22, "n1", 2, 0.6)], ""),
        (lock_liveness, [*N1, request(0.65, "n1", 0.65), RELEASE, grant(0.66, "n1", 1, 0.65)], ""),
        # Messages that arrive at the same instant count in their order.
        (lock_liveness, [*N1, RELEASE, request(0.65, "n1", 0.65), grant(0.66, "n1", 1, 0.65)], "n1 released"),
        (lock_liveness, [*N1, WAITING, RETRY, RELEASE, grant(0.66, "n2", 2, 0.62)], "latest request has"),
        (lock_liveness, [*N1, WAITING, RELEASE, RETRY, grant(0.66, "n2", 2, 0.62)], ""),
        # A copy is no answer to a new request.
        (lock_liveness, [*N1, request(0.7, "n1", 0.7), grant(0.71, "n1", 1, 0.6)], "was not granted in time"),
        (lease_expiry, [*N1, (1.0, *WRITE), (1.1, *WRITE)], ""),
        (lease_expiry, [*N1, (1.0, *WRITE)], ""),
        (lease_expiry, [*N1, (1.1, *WRITE)], "so it had to stop at 1.055 s."),
        (responsiveness, [*N1], "n1 sent no Acquire between 0.000 s and 0.600 s."),
    ],
)
def test_lease_violations_are_detected_and_described(
    prop: Property, events: list[tuple[Any, ...]], expected: str
) -> None:
    result = result_of(prop, *events)
    assert (result.verdict is Verdict.BROKEN) == bool(expected)
    assert expected in result.headline


@pytest.mark.parametrize(
    ("observed", "reply", "is_stale"),
    [
        ("", Written("bob"), False),
        ("", Refused("bob"), False),
        ("new", Refused("bob"), False),
        ("new", Written("bob"), True),
    ],
)
def test_an_interrupted_write_must_fence_only_if_its_text_was_stored(observed: str, reply: Any, is_stale: bool) -> None:
    history = History(
        [
            Operation("ada", STORE, Write("new", 2, "ada"), 0.0, 0.1, "info"),
            Operation("bob", STORE, Read(), 0.2, 0.3, "ok", Text(observed)),
            Operation("bob", STORE, Write("old", 1, "bob"), 0.4, 0.5, "ok", reply),
        ]
    )
    view = SimpleNamespace(history=history)
    assert (fencing.check(view).verdict is Verdict.BROKEN) == is_stale
    assert durable_writes.check(view).verdict is not Verdict.BROKEN


@pytest.mark.parametrize("restarts", [False, True])
def test_a_holder_may_drop_only_the_reply_to_a_write_from_before_a_crash(restarts: bool) -> None:
    builder = TraceBuilder((LOCK, "n1", STORE, "ada"), delay=0.001)
    builder.event("start", "n1", 0.0)
    builder.message("n1", LOCK, Acquire(0.0), 0.0)
    builder.message(LOCK, "n1", Granted(1, 0.0), 0.01)
    builder.message("ada", "n1", Save("x"), 0.02)
    builder.message("n1", STORE, Write("x", 1, "ada"), 0.022)
    if restarts:
        builder.event("crash", "n1", 0.03)
        builder.event("restart", "n1", 0.04)
    builder.message("n1", LOCK, Acquire(0.04), 0.04)
    builder.message(STORE, "n1", Written("ada"), 0.05)
    run = Run(builder.trace(), History([]), {}, None, discover_types(Server), 0.1, {"n1": Server})
    assert responsiveness.check(run).verdict is (Verdict.HOLDS if restarts else Verdict.BROKEN)


@pytest.mark.parametrize(("written_at", "verdict"), [(0.051, Verdict.HOLDS), (0.09, Verdict.BROKEN)])
def test_a_pause_postpones_the_handling_of_a_save_but_does_not_excuse_it(written_at: float, verdict: Verdict) -> None:
    builder = TraceBuilder((LOCK, "n1", STORE, "ada"), delay=0.001)
    builder.event("start", "n1", 0.0)
    builder.message("n1", LOCK, Acquire(0.0), 0.0)
    builder.message("ada", "n1", Save("x"), 0.02)
    builder.event("pause", "n1", 0.022)
    builder.event("resume", "n1", 0.05)
    builder.message("n1", STORE, Write("x", 1, "ada"), written_at)
    run = Run(builder.trace(), History([]), {}, None, discover_types(Server), 0.1, {"n1": Server})
    assert responsiveness.check(run).verdict is verdict


def test_the_diagram_has_a_text_description_of_both_runs() -> None:
    bad, good = "\n".join(late_text().text).split("Good run")
    assert ("shows Platform 4" in bad, "shows Platform 9" in good) == (True, True)


GRANT = 'self.send(client, Granted(self.storage["token"], asked_at))\n        self.set_timer(LeaseOver(), after='
COMMON_BUGS = {
    "token zero": {'get("token", 0) + 1': 'get("token", -1) + 1'},
    "mixed clocks": {f"{GRANT}self.LEASE": f"{GRANT}max(0, asked_at + self.LEASE - self.now())"},
    "no lease": {"if self.now() < self.until:": "if True:"},
    "one client": {
        "if self.now() < self.until:": "self.latest = client\n        if self.now() < self.until:",
        "self.send(answer.client,": "self.send(self.latest,",
    },
    "compares tokens": {"if until > self.until:": "if granted.token > self.token:"},
}


@pytest.mark.parametrize(
    ("part", "bug", "step", "headline"),
    [
        ("LockService", "token zero", "Grant a free lock", "with token=0"),
        ("LockService", "mixed clocks", "Measure a lease", "while n1 held it"),
        ("Holder", "no lease", "Refuse a `Save`", "with token=0"),
        ("Holder", "one client", "Relay", "for c2 to c3"),
        ("Holder", "compares tokens", "Extend the lease", "should have sent Write"),
    ],
)
def test_the_first_failing_step_names_a_common_bug(part, bug, step, headline):
    lab = find_lab("lab06")
    parts = lab.parts_among(listed(lab.name, bug, COMMON_BUGS[bug]).parts())
    result = climb(lab, next(ladder for ladder in lab.ladders if ladder.part == part), parts)
    assert result.ladder.steps[result.next_index].title.startswith(step)
    assert headline in result.results[result.next_index].headline
