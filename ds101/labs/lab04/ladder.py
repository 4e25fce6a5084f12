"""The steps of each task. The backends answer pings but are very slow, so the steps send their results."""

from collections import Counter
from collections.abc import Callable, Iterable
from itertools import pairwise
from math import inf
from typing import Any, NoReturn

from ds101.event import TRIGGERS, Event
from ds101.labs.lab04.analysis import AT_ONCE, DEAD_PERIODS, EPSILON, MAX_LATENESS, MAX_PING_GAP, MAX_PINGS, PING_WINDOW
from ds101.labs.lab04.given import Failed, Forward, Ping, Pong, Request, Response, Result
from ds101.labs.lab04.harness import BALANCER, behind
from ds101.labs.ladders import Example, Ladder, Sent
from ds101.labs.ladders.example import ROUND_TRIP, NodesOf
from ds101.labs.ladders.headlines import mismatch, shown
from ds101.text import counted, distinguish, join_names

BACKENDS = ("n2", "n3", "n4")
MANY_BACKENDS = tuple(f"n{number}" for number in range(2, 10))
PERIOD, TIMEOUT, BACKOFF, MAX_BACKOFF, MAX_ATTEMPTS = 0.4, 1.2, 0.25, 1.0, 5
SLACK = 0.05  # seconds
LATENESS = MAX_LATENESS * PERIOD  # The time by which a timeout may be late.
NEVER = 1000.0  # A service time, in seconds, that outlasts every step.
SETTINGS = {
    "PERIOD": PERIOD,
    "TIMEOUT": TIMEOUT,
    "BACKOFF": BACKOFF,
    "MAX_BACKOFF": MAX_BACKOFF,
    "MAX_ATTEMPTS": MAX_ATTEMPTS,
    "RETRY_COST": 1,
    "MAX_TOKENS": 30,
    "service": [NEVER] * len(BACKENDS),
}


def _nodes(part: str, **settings: object) -> NodesOf:
    return lambda parts: behind(parts[part], SETTINGS | settings)


def _await_pongs(example: Example, backends: tuple[str, ...] = BACKENDS) -> None:
    example.world.wait(MAX_PING_GAP * PERIOD + SLACK)
    running = [backend for backend in backends if example.world.condition(backend) != "crashed"]
    example.note(f"{join_names(running)} can answer pings. PERIOD is {PERIOD:g} s, and TIMEOUT is {TIMEOUT:g} s.")


def _await_death(example: Example, *backends: str) -> None:
    example.crash(*backends)
    example.world.wait(DEAD_PERIODS * PERIOD + SLACK)
    example.note(f"More than {DEAD_PERIODS} periods pass.")


def _allow_late_timeouts(example: Example, is_done: Callable[[], bool], timeouts: int = 1) -> None:
    """Keep waiting for a balancer that notices its timeouts only at a periodic tick."""
    deadline = example.world.now + timeouts * LATENESS
    while not is_done() and example.world.now < deadline:
        example.world.wait(SLACK)


def _await_failures(example: Example, *numbers: int, timeouts: int = 1) -> None:
    """Allow extra time until these requests, which are due to fail, have failed."""

    def have_failed() -> bool:
        return all(example.sent(Failed, receiver=f"c{number}") for number in numbers)

    _allow_late_timeouts(example, have_failed, timeouts)


def _attempts(example: Example, number: int) -> list[Sent[Forward]]:
    """Return a request's Forwards, without the single later copy of an attempt that the graded checks accept too."""
    sent = [forward for forward in example.sent(Forward, sender=BALANCER) if forward.message.id == number]
    attempts = sent[:1]
    for previous, forward in pairwise(sent):
        is_copy = (forward.receiver, forward.message) == (previous.receiver, previous.message)
        if not (is_copy and previous is attempts[-1] and AT_ONCE < forward.at - previous.at < TIMEOUT - EPSILON):
            attempts.append(forward)
    return attempts


def _handlers(example: Example, number: int) -> list[Event]:
    """Return the last two messages or timers that the balancer handled for a request, newest first."""
    triggers = [event for event in example.world.trace if event.node == BALANCER and event.kind in TRIGGERS]
    return [event for event in reversed(triggers) if event.body.get("id") == number][:2]


def _last_round(example: Example, until: float = inf) -> list[Event]:
    """Return the balancer's last timer by this time that was not for a request, or else its start."""
    events = [event for event in example.world.trace if event.node == BALANCER and event.at <= until]
    return [event for event in events if event.kind in ("start", "fire") and "id" not in event.body][-1:]


def _submit(example: Example, number: int) -> list[Sent[Forward]]:
    """Send a request from a client of its own, and return the attempts that it causes at once."""
    example.start(BALANCER, Request(number, "menu"), client=f"c{number}")
    example.world.wait(ROUND_TRIP)
    attempts = _attempts(example, number)
    for attempt in attempts:
        example.lines[-1] += f" → {attempt.message} to {attempt.receiver}"
    if example.sent(Failed, receiver=f"c{number}"):
        example.lines[-1] += f" → {Failed()}"
    return attempts


def _request(example: Example, number: int) -> Sent[Forward]:
    """Send a request that must be forwarded, and return its first attempt."""
    attempts = _submit(example, number)
    expected = Forward(number, 1, "menu")
    forwarded = [attempt for attempt in attempts if attempt.receiver in BACKENDS]
    if not forwarded:
        _fail_unforwarded(example, expected)
    first, *extra = forwarded
    if (first.message.attempt, first.message.key) != (expected.attempt, expected.key):
        example.fail(mismatch(BALANCER, first.message, expected), about=first)
    message = f"n1 sent {len(forwarded)} Forwards for request {number}. It should have sent only one."
    example.require(not extra, message, about=[extra[:1], first])
    return attempts[0]


def _fail_unforwarded(example: Example, expected: Forward) -> NoReturn:
    """End the step, and say what the balancer did with a request instead of forwarding it."""
    handlers = _handlers(example, expected.id)
    causes = {handler.id for handler in handlers}
    expectation = f"It should have sent {expected} to one backend."
    for kind in (Forward, Failed, Response):
        for sent in example.sent(kind, sender=BALANCER):
            if sent.event and sent.event.cause in causes:
                example.fail(f"n1 sent {shown(sent.message)} to {sent.receiver}. {expectation}", about=sent)
    example.fail(f"n1 did not forward request {expected.id}. {expectation}", about=handlers)


def _finish(example: Example, attempt: Sent[Forward]) -> None:
    number = attempt.message.id
    example.send(attempt.receiver, BALANCER, Result(number, attempt.message.attempt, f"page {number}"))


def _expect_replies(example: Example, number: int, *expected: Response | Failed) -> None:
    """Require that a request's client has received exactly these replies so far, or subclasses of them."""
    client = f"c{number}"
    replies: list[Sent[Any]] = [*example.sent(Response, receiver=client), *example.sent(Failed, receiver=client)]
    replies.sort(key=lambda reply: reply.at)
    received = [Response(reply.message.value) if isinstance(reply.message, Response) else Failed() for reply in replies]
    if received == list(expected):
        return
    if received[1:] and received[:1] == list(expected):
        example.fail(
            f"n1 sent a second reply to request {number}: {received[1]} after {received[0]}.",
            about=[replies[1], replies[0]],
        )
    actual, wanted = (shown(messages[0]) if messages else "no reply" for messages in (received, expected))
    message = f"n1 sent {actual} for request {number}. At this point, its client should have received {wanted}."
    example.fail(message, about=[replies[:1], _handlers(example, number)])


def _fail_all(example: Example, backends: tuple[str, ...]) -> None:
    """Let every backend die, and send a request that must be rejected."""
    _await_pongs(example, backends)
    _await_death(example, *backends)
    for attempt in _submit(example, 1):
        example.fail(
            f"n1 sent a Forward to {attempt.receiver}, which was dead. It should have replied {Failed()}.",
            about=attempt,
        )
    _expect_replies(example, 1, Failed())


def _avoid_absent_backend(example: Example) -> None:
    """Begin again with a backend that never answers, and send requests that must go to the others."""
    example.begin()
    _await_death(example, "n2")
    for number in (1, 2, 3):
        attempt = _request(example, number)
        example.require(attempt.receiver != "n2", "n1 sent a Forward to n2, which was dead.", about=attempt)


# Task 1

BALANCER_LADDER = Ladder("Balancer", nodes=_nodes("Balancer"))


@BALANCER_LADDER.step
def pings(example: Example) -> None:
    """Ping every backend once per period.

    Set a `Probe` timer for `self.PERIOD` seconds in `start`. When it fires, send a `Ping` to every backend, and set the
    timer again.
    """
    example.wait(5 * PERIOD)
    for backend in BACKENDS:
        sent = example.sent(Ping, receiver=backend)
        setting = f"although PERIOD was {PERIOD:g} s"
        for before, after in pairwise([0.0, *(ping.at for ping in sent), 5 * PERIOD]):
            if after - before > MAX_PING_GAP * PERIOD + EPSILON:
                message = f"n1 did not ping {backend} for {after - before:.2f} s, {setting}."
                example.fail(message, about=_last_round(example, before + MAX_PING_GAP * PERIOD))
        for first, last in zip(sent, sent[MAX_PINGS:], strict=False):
            duration = last.at - first.at
            message = f"n1 pinged {backend} {MAX_PINGS + 1} times within {duration:.2f} s, {setting}."
            example.require(duration >= PING_WINDOW * PERIOD, message, about=[last, first])


@BALANCER_LADDER.step
def forwards(example: Example) -> None:
    """Forward a request.

    When a `Request` arrives, remember its client and key, and send a `Forward` with attempt number 1 to any backend.
    Also record the time of each backend's latest `Pong`, which a later step will need.
    """
    _await_pongs(example)
    _request(example, 1)
    _request(example, 2)


@BALANCER_LADDER.step
def relays(example: Example) -> None:
    """Pass the result on to the client.

    When a `Result` arrives, look up the client of that request, and send it a `Response` with the same value.
    """
    _await_pongs(example)
    for attempt in reversed([_request(example, 1), _request(example, 2)]):
        _finish(example, attempt)
        _expect_replies(example, attempt.message.id, Response(f"page {attempt.message.id}"))


@BALANCER_LADDER.step
def times_out(example: Example) -> None:
    """Reply with `Failed` after a timeout.

    When you forward an attempt, set its `Expire` timer for `self.TIMEOUT` seconds. When the timer fires, call
    `timed_out`, which sends `Failed` to the client.
    """
    _await_pongs(example)
    _request(example, 1)
    example.wait(TIMEOUT - SLACK)
    _expect_replies(example, 1)
    example.wait(2 * SLACK)
    _await_failures(example, 1)
    _expect_replies(example, 1, Failed())


@BALANCER_LADDER.step
def replies_once(example: Example) -> None:
    """Reply only once.

    Keep a dict of the outstanding attempts and their backends. The first `Result` or `Expire` removes an attempt from
    it, and you ignore any later one.
    """
    _await_pongs(example)
    first, second = _request(example, 1), _request(example, 2)
    _finish(example, first)
    _finish(example, first)
    example.wait(TIMEOUT + SLACK)
    _await_failures(example, 2)
    _expect_replies(example, 1, Response("page 1"))
    _finish(example, second)
    _expect_replies(example, 2, Failed())


@BALANCER_LADDER.step
def takes_turns(example: Example) -> None:
    """Let the backends take turns.

    Let `forward` pass the list of backends to `choose`, which picks one with a counter that grows with each request.
    """
    _await_pongs(example)
    attempts: list[Sent[Forward]] = []
    for number in range(1, 7):
        attempt = _request(example, number)
        for earlier in attempts[-2:]:
            message = f"{attempt.receiver} got another request before each backend had its turn."
            example.require(attempt.receiver != earlier.receiver, message, about=[attempt, earlier])
        attempts.append(attempt)


@BALANCER_LADDER.step
def avoids_dead_backends(example: Example) -> None:
    """Use only healthy backends.

    Choose among the backends whose latest `Pong` is less than three periods old. If there is none, reply with `Failed`
    at once.
    """
    _fail_all(example, BACKENDS)
    _avoid_absent_backend(example)


@BALANCER_LADDER.step
def uses_recovered_backend(example: Example) -> None:
    """Use a backend again when it recovers.

    Keep pinging the dead backends too. A single `Pong` makes a backend healthy again.
    """
    _fail_all(example, BACKENDS)
    example.restart("n3")
    restarted = example.mark()
    deadline = example.world.now + MAX_PING_GAP * PERIOD + SLACK
    while not example.sent(Pong, after=restarted) and example.world.now < deadline:
        example.world.wait(SLACK)
    example.world.wait(ROUND_TRIP)
    if not example.sent(Ping, receiver="n3", after=restarted):
        example.fail("n1 sent no Ping to n3 after its restart.", about=_last_round(example))
    example.note(f"n3 → n1: {Pong()}")
    for number in (2, 3, 4):
        attempt = _request(example, number)
        message = f"n1 chose {attempt.receiver}, which was dead. It should have chosen n3, the only healthy backend."
        example.require(attempt.receiver == "n3", message, about=attempt)


@BALANCER_LADDER.step
def notices_many_deaths(example: Example) -> None:
    """Notice when many backends die at once.

    Check the age of every backend's `Pong`. If you remove dead backends from a list, loop over a copy, because a loop
    skips items when its list shrinks.
    """
    example.begin(_nodes("Balancer", service=[NEVER] * len(MANY_BACKENDS)))
    _fail_all(example, MANY_BACKENDS)


# Task 2

LEAST_LOADED_LADDER = Ladder("LeastLoaded", nodes=_nodes("LeastLoaded"))


def _add_load(example: Example, outstanding: list[Sent[Forward]], numbers: Iterable[int]) -> None:
    """Send requests, each of which must go to a backend with the lowest load, and add them to `outstanding`."""
    for number in numbers:
        loads = Counter(attempt.receiver for attempt in outstanding)
        outstanding.append(_request(example, number))
        chosen = outstanding[-1].receiver
        listed = join_names([f"{loads[backend]} at {backend}" for backend in BACKENDS])
        is_lowest = loads[chosen] == min(loads[backend] for backend in BACKENDS)
        message = f"n1 chose {chosen}, although the outstanding attempts were {listed}."
        example.require(is_lowest, message, about=outstanding[-1])


@LEAST_LOADED_LADDER.step
def chooses_lowest_load(example: Example) -> None:
    """Choose the backend with the lowest load.

    Count the outstanding attempts of each healthy backend, and pick one that has the fewest.
    """
    _await_pongs(example)
    outstanding: list[Sent[Forward]] = []
    _add_load(example, outstanding, (1, 2, 3))
    _finish(example, outstanding.pop())
    _add_load(example, outstanding, (4,))
    _avoid_absent_backend(example)


@LEAST_LOADED_LADDER.step
def forgets_expired_attempts(example: Example) -> None:
    """Stop counting an attempt that has timed out.

    A timeout lowers its backend's load, just as a `Result` does. It must not mark the backend as dead, because a
    backend that answers pings is healthy.
    """
    _await_pongs(example)
    outstanding: list[Sent[Forward]] = []
    _add_load(example, outstanding, range(1, 7))
    for attempt in outstanding:
        if attempt.receiver != "n2":
            _finish(example, attempt)
    example.world.wait(TIMEOUT + SLACK)
    _await_failures(example, *(attempt.message.id for attempt in outstanding if attempt.receiver == "n2"))
    example.note("Both attempts at n2 time out.")
    outstanding.clear()
    _add_load(example, outstanding, (7, 8, 9))
    _finish(example, outstanding.pop())
    _add_load(example, outstanding, (10,))


@LEAST_LOADED_LADDER.step
def ends_attempts_once(example: Example) -> None:
    """Lower the load only once for each attempt.

    A `Result` or an `Expire` must leave the load unchanged if its attempt is no longer outstanding.
    """
    _await_pongs(example)
    attempts: list[Sent[Forward]] = []
    _add_load(example, attempts, (1, 2, 3))
    _finish(example, attempts[0])
    example.world.wait(TIMEOUT + SLACK)
    _await_failures(example, 2, 3)
    example.note("The other two attempts time out. Then two copies of a late Result arrive.")
    _finish(example, attempts[1])
    _finish(example, attempts[1])
    _add_load(example, [], (4, 5, 6))


# Task 3

RETRYING_LADDER = Ladder("Retrying", nodes=_nodes("Retrying"))


def _expect_attempts(example: Example, number: int, count: int) -> list[Sent[Forward]]:
    """Return the first attempts of a request, of which there must be at least `count`."""
    attempts = _attempts(example, number)[:count]
    made, expected = [each.message.attempt for each in attempts], list(range(1, count + 1))
    if made != expected:
        wrong = [sent for position, sent in enumerate(attempts, start=1) if sent.message.attempt != position]
        rejected = wrong[:1] or example.sent(Failed, receiver=f"c{number}")[:1]
        message = f"n1 forwarded the attempts {made} of request {number} instead of {expected}."
        example.fail(message, about=rejected or _handlers(example, number))
    return attempts


def _scheduling_of(example: Example, retry: Sent[Forward]) -> Event | None:
    """Return the setting of the timer that sent a retry, which is where its wait was chosen."""
    events: dict[str | None, Event] = {event.id: event for event in example.world.trace}
    trigger = events.get(retry.event.cause) if retry.event else None
    return events.get(trigger.cause) if trigger and trigger.kind == "fire" and trigger.type != "Expire" else trigger


def _backoff_before(example: Example, retry: Sent[Forward], previous: Sent[Forward]) -> float:
    """Return the wait before a retry. After a late timeout, it begins when the request's timer is set."""
    began = previous.at + TIMEOUT
    timer = _scheduling_of(example, retry)
    if timer and timer.kind == "set" and "id" in timer.body and began < timer.at <= began + LATENESS + EPSILON:
        began = timer.at
    return retry.at - began


def _await_last_timeout(example: Example, *numbers: int) -> None:
    example.note(f"No Result arrives. MAX_ATTEMPTS is {MAX_ATTEMPTS}, and the bucket has enough tokens.")
    example.wait(MAX_ATTEMPTS * (TIMEOUT + MAX_BACKOFF) + SLACK)
    _await_failures(example, *numbers, timeouts=MAX_ATTEMPTS)


@RETRYING_LADDER.step
def serves_as_before(example: Example) -> None:
    """Serve requests as before.

    Let `start` call `super().start()`, and let `accept` call `super().accept(request, client)`.
    """
    relays(example)


@RETRYING_LADDER.step
def retries(example: Example) -> None:
    """Retry an attempt that has timed out.

    In `timed_out`, set a `Retry` timer with the next attempt's number for `self.BACKOFF` seconds. When it fires,
    forward the attempt that it names, `timer.attempt`.
    """
    _await_pongs(example)
    _request(example, 1)
    example.note(f"No Result arrives. BACKOFF is {BACKOFF:g} s.")
    example.wait(TIMEOUT + BACKOFF + SLACK)
    _allow_late_timeouts(example, lambda: len(_attempts(example, 1)) > 1)
    _finish(example, _expect_attempts(example, 1, 2)[1])
    _expect_replies(example, 1, Response("page 1"))


@RETRYING_LADDER.step
def gives_up(example: Example) -> None:
    """Give up after `MAX_ATTEMPTS` attempts.

    When the attempt with that number times out, reply with `Failed` instead of retrying.
    """
    _await_pongs(example)
    _request(example, 1)
    _await_last_timeout(example, 1)
    _expect_attempts(example, 1, MAX_ATTEMPTS)
    attempts = _attempts(example, 1)
    for extra in attempts[MAX_ATTEMPTS:]:
        message = f"n1 made {len(attempts)} attempts, although MAX_ATTEMPTS was {MAX_ATTEMPTS}."
        example.fail(message, about=[extra, _scheduling_of(example, extra)])
    _expect_replies(example, 1, Failed())


@RETRYING_LADDER.step
def backs_off(example: Example) -> None:
    """Back off exponentially, with jitter.

    After attempt k, the limit is `min(self.MAX_BACKOFF, self.BACKOFF * 2 ** (k - 1))`. Draw each wait with
    `self.random.uniform`, for example between half of that limit and the whole limit.
    """
    _await_pongs(example)
    numbers = [_request(example, number).message.id for number in range(1, 7)]
    _await_last_timeout(example, *numbers)
    example.note(f"BACKOFF is {BACKOFF:g} s, and MAX_BACKOFF is {MAX_BACKOFF:g} s.")
    attempts = [_expect_attempts(example, number, MAX_ATTEMPTS) for number in numbers]
    longest = 0.0
    for k in range(1, MAX_ATTEMPTS):
        limit = min(MAX_BACKOFF, BACKOFF * 2 ** (k - 1))
        waits = [each[k].at - each[k - 1].at - TIMEOUT for each in attempts]
        if max(waits) > limit + EPSILON:  # The timeouts may have been late.
            waits = [_backoff_before(example, each[k], each[k - 1]) for each in attempts]
        longest = max(longest, *waits)
        example.note(f"After attempt {k}, the requests wait {join_names([f'{wait:.3f}' for wait in waits])} s.")
        for wait, sent in zip(waits, attempts, strict=True):
            if not -EPSILON <= wait <= limit + EPSILON:
                actual, _, most = distinguish(wait, 0, limit, spec=(".3f", "", "g"))
                message = f"After attempt {k}, n1 waited {actual} s. The wait should have been between 0 and {most} s."
                example.fail(message, about=[_scheduling_of(example, sent[k]), sent[k]])
        if max(waits) - min(waits) <= EPSILON:
            message = f"The waits after attempt {k} were all equal to {waits[0]:.3f} s. They should have been random."
            example.fail(message, about=_scheduling_of(example, attempts[-1][k]))
        ends = [index for index, wait in enumerate(waits) if min(limit - wait, abs(wait - limit / 2)) < EPSILON]
        if len(ends) > len(waits) / 2:
            message = f"{len(ends)} of {len(waits)} waits were exactly at an end of their range."
            example.fail(
                f"{message} They should have been spread at random.",
                about=_scheduling_of(example, attempts[ends[0]][k]),
            )
    if longest <= BACKOFF + EPSILON:
        message = f"No wait was longer than BACKOFF. The waits should have grown toward {MAX_BACKOFF:g} s."
        example.fail(message, about=_scheduling_of(example, attempts[-1][-1]))


def _await_decisions(example: Example, numbers: tuple[int, ...], retries: int) -> None:
    """Allow extra time until this many of the requests have been retried, and the last of the others has failed."""

    def is_decided() -> bool:
        others = [number for number in numbers if len(_attempts(example, number)) == 1]
        has_failed = not others or bool(example.sent(Failed, receiver=f"c{others[-1]}"))
        return len(numbers) - len(others) >= retries and has_failed

    _allow_late_timeouts(example, is_decided)


@RETRYING_LADDER.step
def keeps_budget(example: Example) -> None:
    """Pay for each retry from the token bucket.

    Start with `self.MAX_TOKENS` tokens, and add one for each `Request`, up to that limit. A retry takes
    `self.RETRY_COST` tokens and may empty the bucket. If there are too few, reply with `Failed`.
    """
    example.begin(_nodes("Retrying", RETRY_COST=3, MAX_TOKENS=6))
    _await_pongs(example)
    for numbers, tokens in (((1, 2, 3), 6), ((4, 5, 6), 3)):
        for number in numbers:
            _request(example, number)
        example.world.wait(TIMEOUT + BACKOFF + SLACK)
        affordable = tokens // 3
        _await_decisions(example, numbers, affordable)
        example.note("All three attempts time out. MAX_TOKENS is 6, and RETRY_COST is 3.")
        retried = [retry for number in numbers for retry in _attempts(example, number)[1:]]
        message = f"n1 retried {len(retried)} of 3 requests. "
        message += f"It should have had {tokens} tokens, enough for {affordable}."
        for extra in retried[affordable:]:
            example.fail(message, about=[_scheduling_of(example, extra), extra])
        others = [number for number in numbers if len(_attempts(example, number)) == 1]
        if len(retried) < affordable:
            neglected = others[0]
            example.fail(
                message, about=[example.sent(Failed, receiver=f"c{neglected}")[:1], _handlers(example, neglected)]
            )
        _expect_replies(example, others[-1], Failed())
        for retry in retried:
            _finish(example, retry)


# Task 4

STICKY_LADDER = Ladder("Sticky", nodes=_nodes("Sticky", RESEEDS_HASH=True))
KEYS = [f"page {number}" for number in range(40)]
Owners = dict[str, Sent[Forward]]  # The attempt for each key, whose receiver owns that key.


def _owners(example: Example, keys: list[str], first_id: int) -> Owners:
    """Request each key, and return where the balancer forwarded it."""
    began = example.mark()
    for number, key in enumerate(keys, start=first_id):
        example.world.client(f"c{number}").start(BALANCER, Request(number, key))
        example.world.wait(ROUND_TRIP / 5)  # The requests should arrive in this order.
    owners = {attempt.message.key: attempt for attempt in example.sent(Forward, after=began)}
    example.note(f"Clients request {len(keys)} different keys, and n1 forwards {_shares(owners)}.")
    if owners.keys() != set(keys) and (failures := example.sent(Failed, after=began)):
        example.note(f"n1 replies {Failed()} to {counted(len(failures), 'request')}.")
    for number, key in enumerate(keys, start=first_id):
        if key not in owners:
            _fail_unforwarded(example, Forward(number, 1, key))
    for key, attempt in owners.items():
        example.require(key in keys, f"n1 forwarded the key {key!r}, which no client had requested.", about=attempt)
    return owners


def _shares(owners: Owners) -> str:
    counts = Counter(attempt.receiver for attempt in owners.values())
    return join_names(f"{count} to {backend}" for backend, count in (dict.fromkeys(BACKENDS, 0) | counts).items())


def _spread_keys(example: Example, *, over_all: bool = False) -> Owners:
    """Request the keys for the first time. They must go to several backends, or to all of them."""
    _await_pongs(example)
    owners = _owners(example, KEYS, first_id=100)
    used = {attempt.receiver for attempt in owners.values()}
    is_spread = used == set(BACKENDS) if over_all else len(used) > 1
    if not is_spread:
        message = f"Of {len(KEYS)} keys, n1 sent {_shares(owners)}. Each backend should have received some."
        # No single Forward is wrong, so none is rejected.
        example.fail(message, about=_handlers(example, owners[KEYS[-1]].message.id))
    return owners


def _expect_same_owners(example: Example, before: Owners, after: Owners, dead: str = "") -> None:
    for key, earlier in before.items():
        old, new = earlier.receiver, after[key].receiver
        example.require(new != dead, f"n1 sent {key!r} to {dead}, which was dead.", about=after[key])
        message = f"The key {key!r} moved from {old} to {new}, although both were healthy all the time."
        example.require(old in (new, dead), message, about=[after[key], earlier])


@STICKY_LADDER.step
def hashes_keys(example: Example) -> None:
    """Send the same key to the same backend.

    Use `stable_hash` to choose a backend from the key, so that different keys are spread over all healthy backends.
    """
    owners = _spread_keys(example, over_all=True)
    _expect_same_owners(example, owners, _owners(example, KEYS[::-1], first_id=200))


@STICKY_LADDER.step
def moves_few_keys(example: Example) -> None:
    """Move only the keys of a backend that dies.

    Use rendezvous hashing or a hash ring, so that the choice does not depend on how many backends are healthy.
    """
    owners = _spread_keys(example)
    _await_death(example, "n3")
    _expect_same_owners(example, owners, _owners(example, KEYS, first_id=200), dead="n3")


@STICKY_LADDER.step
def survives_restart(example: Example) -> None:
    """Keep the keys in place when the balancer restarts.

    Let the choice depend only on the key and the backends' names, and not on their order or on random numbers. Use
    `stable_hash` throughout, because Python's `hash` of a string differs in every process.
    """
    owners = _spread_keys(example)
    example.restart(BALANCER)
    example.note("As in a new process, Python's hash() now returns different values.")
    _await_pongs(example)
    _expect_same_owners(example, owners, _owners(example, KEYS[::-1], first_id=200))
