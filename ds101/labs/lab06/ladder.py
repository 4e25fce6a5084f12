"""The steps of each task."""

from functools import partial
from itertools import pairwise
from math import ceil
from typing import NoReturn

from ds101.event import Event, base_name
from ds101.labs.lab06.given import LOCK, STORE, Acquire, Granted, Read, Refused, Release, Save, Text, Write, Written
from ds101.labs.ladders import Example, Ladder, Peer, Sent
from ds101.labs.ladders.headlines import mismatch
from ds101.labs.specification import Parts
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.text import distinguish
from ds101.units import Seconds
from ds101.world.client import PendingCall

LEASE, DRIFT, RENEWAL = 0.8, 1.6, 0.1
ROUND = 1.3 * RENEWAL  # The graded checks let a grant or a request be slightly more than RENEWAL late.
MOMENT = 0.02  # Enough time for whatever must happen immediately.
CLOCK_OFFSET = 100  # seconds
HOLDER = "n1"


def _configured(parts: Parts, name: str) -> type[Node]:
    return with_settings(parts[name], LEASE=LEASE, DRIFT=DRIFT, RENEWAL=RENEWAL)


def _latest(example: Example, node: str, *kinds: str, of: type | None = None) -> Event | None:
    """Return a node's latest event of these kinds, optionally for one type of message."""
    events = (event for event in reversed(example.world.trace.events) if event.node == node and event.kind in kinds)
    return next((event for event in events if of is None or event.type == of.__name__), None)


# Task 1

STORE_LADDER = Ladder("Store", nodes=lambda parts: {STORE: _configured(parts, "Store")})


@STORE_LADDER.step
def compares_tokens(example: Example) -> None:
    """Accept a write unless its token is stale.

    Remember the highest token that you have accepted. Reply `Refused` to a `Write` with a lower one, and `Written` to
    any other. The reply goes to the sender and names `request.client`.
    """
    example.expect(STORE, Write("Platform 4", 7, "ada"), Written("ada"))
    example.expect(STORE, Write("Platform 9", 8, "bob"), Written("bob"))
    example.expect(STORE, Write("Platform 2", 8, "eve"), Written("eve"))
    example.expect(STORE, Write("Platform 5", 7, "ada"), Refused("ada"))
    example.expect(STORE, Write("Platform 6", 7, "ada"), Refused("ada"))  # A refusal must not lower the token.


@STORE_LADDER.step
def reads(example: Example) -> None:
    """Answer `Read`.

    Keep the text of each write that you accept, and reply with the latest one. Before the first write, it is `""`.
    """
    example.expect(STORE, Read(), Text(""))
    example.expect(STORE, Write("Platform 4", 7, "ada"), Written("ada"))
    example.expect(STORE, Read(), Text("Platform 4"))
    example.expect(STORE, Write("Platform 2", 7, "eve"), Written("eve"))
    example.expect(STORE, Write("Platform 5", 6, "bob"), Refused("bob"))
    example.expect(STORE, Read(), Text("Platform 2"))


@STORE_LADDER.step
def survives_restart(example: Example) -> None:
    """Keep the token and the text across a restart.

    Write both to `self.storage` before you reply, and read them from there. If you have a `start` method, it must not
    overwrite them, because it runs again after each crash.
    """
    example.expect(STORE, Write("Platform 9", 8, "bob"), Written("bob"))
    example.restart(STORE)
    example.expect(STORE, Write("Platform 4", 7, "ada"), Refused("ada"))
    example.expect(STORE, Read(), Text("Platform 9"))


# Task 2

SERVICE_LADDER = Ladder(
    "LockService", nodes=lambda parts: {LOCK: _configured(parts, "LockService"), "n1": Peer, "n2": Peer, "n3": Peer}
)


def _turn_before(example: Example, grant: Sent[Granted] | None = None) -> list[Event]:
    """Return the events that may have ended the turn before a grant, latest first, and then the previous grant."""
    events: dict[str, Event] = {}
    for event in example.world.trace:
        if grant and event == grant.event:
            break
        match event.kind, event.type:
            case ("send", "Granted") | ("start", _) if event.node == LOCK:
                events = {event.kind: event}
            case ("deliver", "Release") | ("fire" | "restart", _):
                events[event.kind] = event
    return list(reversed(events.values()))


def _reject(example: Example, grant: Sent[Granted], message: str) -> NoReturn:
    example.fail(message, about=[grant, _turn_before(example, grant)])


def _expect_no_grant(example: Example, node: str, reason: str) -> None:
    for grant in example.sent(Granted, receiver=node):
        _reject(example, grant, f"{node} was granted the lock {reason}.")


def _ask(example: Example, node: str) -> None:
    example.send(node, LOCK, Acquire(round(example.world.now, 4)), wait=ROUND)


def _obtain(example: Example, node: str, within: Seconds = 3 * ROUND, lowest: int = 0) -> Sent[Granted]:
    """Repeat a node's request until it is granted. The example shows only the first request and the last.

    A copy of an earlier grant whose token is below `lowest` counts as the answer only if no other grant comes.
    """
    start, first_line = example.mark(), len(example.lines)
    for retries in range(ceil(within / ROUND)):
        _ask(example, node)
        if retries > 1:
            example.lines[first_line + 1 : -1] = [f"{node} keeps sending Acquire."]
        grants = example.sent(Granted, receiver=node, after=start)
        originals = example.sent(Granted, receiver=node, after=start, resent=False)
        if answers := [grant for grant in grants if grant in originals or grant.message.token >= lowest]:
            break
    answers = answers or grants
    if not answers:
        example.fail(
            f"{LOCK} did not answer {node}'s Acquire. It should have sent Granted within {within:.2f} s.",
            about=[_latest(example, LOCK, "deliver", of=Acquire), _turn_before(example)],
        )
    asked_at = answers[0].message.asked_at
    requested = [request.message.asked_at for request in example.sent(Acquire, sender=node)]
    rounded = round(asked_at, 9)
    actual = asked_at if rounded in requested else rounded  # Rounding must not hide the difference.
    example.require(
        asked_at in requested,
        f"{LOCK} sent Granted with asked_at={actual}. "
        f"It should have repeated the asked_at of {node}'s request, {requested[-1]}.",
        about=answers[0],
    )
    return answers[0]


def _first_turn(example: Example) -> int:
    """Let n1 acquire the lock once the service's initial wait is over, and return its token."""
    example.note(f"LEASE is {LEASE} s, and RENEWAL is {RENEWAL} s.")
    example.wait(1.25 * LEASE)
    grant = _obtain(example, "n1")
    token = grant.message.token
    if token <= 0:
        _reject(example, grant, f"{LOCK} sent Granted with token={token}. The token should have been positive.")
    return token


def _next_turn(example: Example, node: str, earlier: int, within: Seconds = 3 * ROUND) -> Sent[Granted]:
    grant = _obtain(example, node, within, lowest=earlier + 1)
    token = grant.message.token
    if token <= earlier:
        _reject(
            example, grant, f"{node}'s new turn has token={token}. It should have had a token higher than {earlier}."
        )
    return grant


def _renew(example: Example, token: int) -> None:
    """Let n2 request the lock in vain while n1 renews its lease."""
    _ask(example, "n2")
    _expect_no_grant(example, "n2", "while n1 held it")
    grant = _obtain(example, "n1", lowest=token)
    if grant.message.token != token:
        _reject(example, grant, f"n1's renewal has token={grant.message.token}. It should have kept the token {token}.")


def _expect_latest_request(example: Example, retry: Sent[Acquire]) -> None:
    """End the step if a node's first grant answers a request from before its retry."""
    latest = retry.message.asked_at
    for grant in example.sent(Granted, receiver=retry.sender)[:1]:
        example.require(
            grant.message.asked_at >= latest,
            f"{retry.sender}'s grant has asked_at={grant.message.asked_at}, but its latest request had {latest}.",
            about=[grant, retry],
        )


def _expect_queue_order(example: Example, retry: Sent[Acquire]) -> None:
    """End the step if the lock has gone to n2, or to n3 for an outdated request."""
    for grant in example.sent(Granted, receiver="n2"):
        example.fail("n2 was granted the lock, but n3 had asked first.", about=[grant, retry])
    _expect_latest_request(example, retry)


def _take_over(example: Example, token: int, within: Seconds) -> None:
    """Let n2 obtain the lock, but not before n1's lease has expired."""
    expiry = example.sent(Granted, receiver="n1")[-1].message.asked_at + LEASE
    example.note(f"n1 stops renewing its lease, which lasts until {expiry:.2f} s.")
    grant = _next_turn(example, "n2", token, within)
    if grant.at < expiry:
        granted, until = distinguish(grant.at, expiry, spec=".2f")
        _reject(example, grant, f"n2 was granted the lock at {granted} s, but n1 had it until {until} s.")


@SERVICE_LADDER.step
def grants(example: Example) -> None:
    """Grant a free lock.

    Answer an `Acquire` with a `Granted` that has a positive token and the request's `asked_at`.
    """
    _first_turn(example)


@SERVICE_LADDER.step
def renews(example: Example) -> None:
    """Renew the holder's lease, and let other nodes wait.

    Remember who holds the lock. Grant the holder's requests with the same token, and send nothing to any other node.
    """
    _renew(example, _first_turn(example))


@SERVICE_LADDER.step
def releases(example: Example) -> None:
    """End a turn on `Release`.

    The lock is then free, and the next turn gets a higher token.
    """
    token = _first_turn(example)
    example.send("n1", LOCK, Release(token), wait=ROUND)
    _next_turn(example, "n2", token)
    _ask(example, "n3")
    _expect_no_grant(example, "n3", "while n2 held it")


@SERVICE_LADDER.step
def ignores_late_release(example: Example) -> None:
    """Ignore a `Release` from an earlier turn.

    Compare its token with the current one, because the same node may hold the lock again.
    """
    earlier = _first_turn(example)
    example.send("n1", LOCK, Release(earlier), wait=ROUND)
    token = _next_turn(example, "n1", earlier).message.token
    example.note("A delayed duplicate of the Release arrives:")
    example.send("n1", LOCK, Release(earlier))
    _renew(example, token)


@SERVICE_LADDER.step
def expires(example: Example) -> None:
    """End a turn when its lease expires.

    Set the `LeaseOver` timer for `self.LEASE` seconds with every grant, including a renewal. When it fires, `take_back`
    frees the lock.
    """
    token = _first_turn(example)
    _renew(example, token)
    _take_over(example, token, within=LEASE + 3 * ROUND)


@SERVICE_LADDER.step
def queues(example: Example) -> None:
    """Serve waiting nodes in the order of their arrival.

    Keep a queue with each node's latest `asked_at`, and give the next turn to its first node. A node that retries keeps
    its position.
    """
    token = _first_turn(example)
    for node in ("n3", "n2", "n3"):
        _ask(example, node)
    retry = example.sent(Acquire, sender="n3")[-1]
    example.send("n1", LOCK, Release(token), wait=ROUND)
    _expect_queue_order(example, retry)
    _ask(example, "n2")
    _expect_queue_order(example, retry)
    token = _next_turn(example, "n3", token).message.token
    _expect_latest_request(example, retry)  # A service may wait for the next request before it grants the lock.
    example.send("n3", LOCK, Release(token), wait=ROUND)
    _next_turn(example, "n2", token)


@SERVICE_LADDER.step
def recovers(example: Example) -> None:
    """Respect the earlier lease after a restart.

    Keep the token in `self.storage`. A lease may still be valid when `start` runs, so set `LeaseOver` there too, and
    begin no turn until it fires.
    """
    token = _first_turn(example)
    example.restart(LOCK)
    _take_over(example, token, within=3 * LEASE)  # After its wait, the service may continue n1's turn once.


@SERVICE_LADDER.step
def uses_own_clock(example: Example) -> None:
    """Measure a lease on the service's own clock.

    Count `self.LEASE` from the moment of the grant, with a timer or `self.now()`. Never count from `asked_at`, which
    comes from another node's clock.
    """
    example.world.crash(LOCK)  # The clock of a running node never jumps.
    example.world.skew(LOCK, offset=CLOCK_OFFSET)
    example.world.restart(LOCK)
    example.note(f"{LOCK}'s clock is {CLOCK_OFFSET} s ahead of the others.")
    expires(example)


# Task 3

HOLDER_LADDER = Ladder("Holder", nodes=lambda parts: {LOCK: Peer, HOLDER: _configured(parts, "Holder"), STORE: Peer})


def _latest_request(example: Example) -> Sent[Acquire]:
    example.world.wait(MOMENT)
    recent = example.sent(Acquire, receiver=LOCK, since=example.world.now - ROUND, resent=False)
    if not recent:
        since = max(0.0, example.world.now - ROUND)
        for request in example.sent(Acquire, since=since):
            happened = f"{HOLDER} sent {request.message} to {request.receiver} at {request.at:.2f} s."
            example.fail(f"{happened} It should have sent {LOCK} an Acquire with the current time.", about=request)
        _reject_gap(example, since, example.world.now)
    return recent[-1]


def _note_time(example: Example) -> None:
    now, validity = distinguish(example.world.now, LEASE / DRIFT, spec=(".2f", "g"))
    example.note(f"It is now {now} s, and LEASE / DRIFT is {validity} s.")


def _reject_gap(example: Example, begin: Seconds, end: Seconds) -> NoReturn:
    """End the step at the last handler that could have sent or scheduled the missing request."""
    earlier = [event for event in example.world.trace if event.node == HOLDER and event.at < end]
    chances = [event for event in earlier if event.kind in ("start", "fire", "cancel")]
    has_asked = any(request.at <= begin for request in example.sent(Acquire))
    missing = "further Acquire" if has_asked else "Acquire"
    first = "" if has_asked else "at its start and then "
    example.fail(
        f"{HOLDER} sent no {missing} between {begin:.2f} s and {end:.2f} s. "
        f"It should have sent one {first}every {RENEWAL} s (RENEWAL).",
        about=chances[-1:],
    )


def _grant(example: Example, request: Sent[Acquire], token: int) -> None:
    example.note(f"At {example.world.now:.2f} s, a grant arrives for the request from {request.at:.2f} s:")
    example.send(LOCK, HOLDER, Granted(token, request.message.asked_at))


def _save(example: Example, text: str, token: int, sender: str = "c1") -> tuple[PendingCall, str]:
    """Send a `Save` that must reach the store, and return the call and its client's address."""
    start = example.mark()
    call = example.start(HOLDER, Save(text), client=sender)
    example.world.wait(MOMENT)
    client = [event.src for event in example.world.trace if (event.kind, event.type) == ("deliver", "Save")][-1]
    writes = [write.message for write in example.sent(Write, receiver=STORE, after=start)]
    for write in dict.fromkeys(writes):
        example.note(f"{HOLDER} → {STORE}: {write}")
    for refusal in example.sent(Refused, sender=HOLDER, after=start)[:1]:
        example.note(f"{HOLDER} → {refusal.receiver}: {refusal.message}")
    expected = Write(text, token, client)
    if expected not in writes:
        grant = _latest(example, HOLDER, "deliver", of=Granted)
        for sent in example.sent(Write, receiver=STORE, after=start):
            example.fail(mismatch(HOLDER, sent.message, expected), about=[sent, grant])
        expectation = f"It should have sent {expected} to the store."
        for other in example.sent(Message, sender=HOLDER, after=start):
            if isinstance(other.message, Write | Written | Refused):
                happened = f"{HOLDER} sent {type(other.message).__name__} to {other.receiver}."
                example.fail(f"{happened} {expectation}", about=[other, grant])
        example.fail(f"{HOLDER} sent no Write for the Save. {expectation}", about=[call, grant])
    return call, client


@HOLDER_LADDER.step
def requests(example: Example) -> None:
    """Request the lock.

    In `start`, send `Acquire(self.now())` to `LOCK`.
    """
    example.note(f"{HOLDER} starts.")
    _latest_request(example)


@HOLDER_LADDER.step
def repeats(example: Example) -> None:
    """Repeat the request every `RENEWAL` seconds.

    Set the `RenewalDue` timer with each request, and send the next one when it fires.
    """
    example.wait(5 * RENEWAL)
    times = [request.at for request in example.sent(Acquire, receiver=LOCK)]
    for earlier, later in pairwise([0.0, *times, example.world.now]):
        if later - earlier > ROUND:
            _reject_gap(example, earlier, later)


@HOLDER_LADDER.step
def refuses(example: Example) -> None:
    """Refuse a `Save` without a lease.

    The holder has no lease when it starts. Reply `Refused(client)` at once.
    """
    example.note(f"{HOLDER} has not received a grant.")
    request = Save("Platform 4")
    reply = example.call(HOLDER, request, timeout=MOMENT)
    for write in example.sent(Write):
        example.fail(f"{HOLDER} sent a Write, although it had no lease.", about=write)
    example.require(isinstance(reply, Refused), mismatch(HOLDER, reply, Refused, to=request), about=request)


@HOLDER_LADDER.step
def writes(example: Example) -> None:
    """Forward a `Save` while you have the lease.

    Remember the token when `Granted` arrives. Send `STORE` a `Write` with the text, the token and the client's address.
    """
    _grant(example, _latest_request(example), 7)
    _save(example, "Platform 4", 7)


@HOLDER_LADDER.step
def relays(example: Example) -> None:
    """Relay the store's reply.

    Send each `Written` or `Refused` to the client that it names. Several clients may be waiting at once.
    """
    _grant(example, _latest_request(example), 7)
    first = _save(example, "Platform 4", 7)
    second = _save(example, "Platform 9", 7, sender="c2")
    third = _save(example, "Platform 2", 7, sender="c3")
    for (call, client), reply in ((second, Written), (first, Written), (third, Refused)):
        start = example.mark()
        answer = reply(client)
        example.send(STORE, HOLDER, answer)
        relayed = [sent for sent in example.sent(reply, sender=HOLDER, after=start) if sent.receiver != HOLDER]
        name = base_name(client)
        if relayed and all(sent.receiver != name for sent in relayed):
            wrong = relayed[0]
            example.fail(f"{HOLDER} sent the {reply.__name__} for {name} to {wrong.receiver} instead.", about=wrong)
        received = example.reply_to(call, timeout=MOMENT)
        if received is None:
            example.fail(f"{HOLDER} received {answer} from the store, but did not relay it to {name}.", about=answer)
        is_unchanged = isinstance(received, reply) and received.client == client
        example.require(is_unchanged, mismatch(HOLDER, received, answer), about=call)


@HOLDER_LADDER.step
def stops_in_time(example: Example) -> None:
    """Stop writing when the lease expires.

    Trust a grant until `self.LEASE / self.DRIFT` seconds after its `asked_at`. For each `Save`, compare `self.now()`
    with that time, and refuse the `Save` if the time has passed.
    """
    request = _latest_request(example)
    example.world.wait(RENEWAL)
    _grant(example, request, 7)
    _save(example, "Platform 4", 7)
    example.world.wait(request.at + LEASE / DRIFT + MOMENT - example.world.now)
    expired = example.mark()
    _note_time(example)
    save = Save("Platform 9")
    call = example.start(HOLDER, save)
    example.world.wait(MOMENT)
    for write in example.sent(Write, after=expired, resent=False):
        written, until = distinguish(write.at, request.at + LEASE / DRIFT, spec=".2f")
        example.fail(
            f"{HOLDER} sent a Write at {written} s. It should have stopped using its lease at {until} s.",
            about=[write, _latest(example, HOLDER, "deliver", of=Granted)],
        )
    if not example.sent(Refused, after=expired):
        example.fail(mismatch(HOLDER, call.operation.reply, Refused, to=save), about=call)


@partial(HOLDER_LADDER.step, assumes="every `Acquire` has a new `asked_at`, even if the last one was not granted")
def ignores_overtaken_grant(example: Example) -> None:
    """Ignore a grant that a newer one has overtaken.

    Adopt a grant's token and expiry only if it lasts longer than the lease that you already have.
    """
    first = _latest_request(example)
    example.world.wait(LEASE)
    _grant(example, _latest_request(example), 8)
    _grant(example, first, 7)
    _save(example, "Platform 9", 8)

    # This time, the overtaken grant has the same token, and it is still valid when it arrives.
    world = example.begin()
    first = _latest_request(example)
    world.wait(LEASE / DRIFT - RENEWAL)
    _grant(example, _latest_request(example), 7)
    _grant(example, first, 7)
    world.wait(first.at + LEASE / DRIFT + MOMENT - world.now)
    _note_time(example)
    _save(example, "Platform 4", 7)


@HOLDER_LADDER.step
def extends(example: Example) -> None:
    """Extend the lease with each renewal.

    Keep sending `Acquire` while you have the lease. The grant of a renewal has the same token but a later `asked_at`,
    so compare grants by their expiry and not by their token.
    """
    for _ in range(ceil(LEASE / DRIFT / RENEWAL) + 1):
        example.world.wait(RENEWAL - MOMENT)
        _grant(example, _latest_request(example), 7)
    _save(example, "Platform 4", 7)
