"""The steps of each task."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from itertools import pairwise
from typing import TYPE_CHECKING

from ds101.event import Event
from ds101.labs.lab02.analysis.server_model import ANSWER_TIME
from ds101.labs.lab02.given import (
    SERVER,
    Cancel,
    Cancelled,
    Charge,
    Charges,
    Done,
    Failed,
    Read,
    Refused,
    Reply,
    Request,
    Unknown,
)
from ds101.labs.lab02.harness import Inspect, Stored, inspectable
from ds101.labs.ladders import Example, Ladder
from ds101.labs.ladders.example import ROUND_TRIP, Allowed, StepFailedError
from ds101.labs.ladders.headlines import mismatch
from ds101.labs.specification import Parts
from ds101.labs.stages.analysis.state_size import measurable
from ds101.model.node import Node
from ds101.text import counted

if TYPE_CHECKING:
    from ds101.world.client import PendingCall

READER = "n2"
WITHIN = 1.0  # The passenger's deadline, in seconds.
EARLY = 0.15 * WITHIN  # No client may give up this soon.
OUTCOME_TIMEOUT = WITHIN + 0.1  # The outcome may leave exactly at the deadline.
LONG_WITHIN = 2.4 * WITHIN  # Every timer of an earlier operation is due in the first half of this time.
MAX_WRITES = 4  # A server crashes after each of a handler's first writes, up to this number.


def _server_and_client(parts: Parts) -> dict[str, type[Node]]:
    return {SERVER: parts["Server"], READER: parts["Client"]}


def _charge(example: Example, outcome: Allowed) -> None:
    _expect_outcome(example, example.start(READER, Charge("ada", WITHIN)), outcome)


def _expect_outcome(example: Example, call: "PendingCall", outcome: Allowed) -> None:
    """Require the outcome of a charge. A failure also shows the reader's last chance to reach that outcome."""
    try:
        example.expect_reply(call, outcome, timeout=OUTCOME_TIMEOUT)
    except StepFailedError as error:
        events = [event for event in example.world.trace if event.node == READER and event.at >= call.operation.began]
        arrivals = [event for event in events if event.kind == "deliver"]
        retries = [event for event in events if (event.kind, event.type) == ("fire", "RetryDue")]
        last_chance = (arrivals[1:] or retries or arrivals)[-1:]  # The first arrival is the charge itself.
        rejected = () if call.operation.reply is None else error.about
        error.about = [*rejected, *last_chance, *arrivals[:1]]
        raise


@contextmanager
def _depending_on(example: Example, *earlier: object) -> Iterator[None]:
    """Make a failure in the block also show the earlier messages whose effect the block tests."""
    try:
        yield
    except StepFailedError as error:
        example.fail(str(error), error.crash, about=error.about and [*error.about, *earlier], hint=error.hint)


def _latest(example: Example, kind: str, node: str) -> Event | None:
    return next(
        (event for event in reversed(example.world.trace.events) if (event.kind, event.node) == (kind, node)), None
    )


def _lose_requests(example: Example, times: int) -> None:
    """Drop the reader's next requests. It may use a subclass of `Request`, which an earlier charge has revealed."""
    for kind in {type(request.message) for request in example.sent(Request)}:
        example.world.drop(kind, READER, SERVER, times)


# The warm-up

WARM_UP_LADDER = Ladder("Client", nodes=_server_and_client)


@WARM_UP_LADDER.step
def retries_once(example: Example) -> None:
    """Retry a lost request.

    At the end of `begin`, call `self.set_timer(RetryDue(self.sequence), after=RETRY)`. In `retry`, send `self.request`
    again.
    """
    example.note("The next Request is lost.")
    example.world.drop(Request, READER, SERVER)
    _charge(example, Done)


@WARM_UP_LADDER.step
def keeps_retrying(example: Example) -> None:
    """Keep retrying.

    A timer fires only once, so `retry` must set it again.
    """
    example.note("The next three Requests are lost.")
    example.world.drop(Request, READER, SERVER, times=3)
    _charge(example, Done)


@WARM_UP_LADDER.step
def stops_retrying(example: Example) -> None:
    """Stop when the reply arrives.

    In `succeed`, call `self.cancel_timer(RetryDue(reply.number))`.
    """
    keeps_retrying(example)
    answered = example.mark()
    example.wait(WITHIN)
    late = example.sent(Request, after=answered)
    message = f"{READER} sent {counted(len(late), 'more Request')} after it had reported Done."
    example.require(not late, message, about=[late[:1], example.sent(Done)[:1]])


@WARM_UP_LADDER.step
def charges_once(example: Example) -> None:
    """Charge only once if the reply is lost.

    Let the server keep each reply in a dictionary, with the key `(request.client, request.number)`. If a request's key
    is already there, send that reply again, and charge nothing.
    """
    example.note("The next Reply is lost.")
    example.world.drop(Reply, SERVER, READER)
    for total in (1, 2):
        began = example.mark()
        try:
            _charge(example, Done("ada", total))
        except StepFailedError:
            for reply in example.sent(Reply, after=began):  # The reader may only have passed on a wrong total.
                message = mismatch(SERVER, reply.message, Reply(reply.message.number, "ada", total))
                example.require(reply.message.charges == total, message, about=reply)
            raise


# Task 1

SERVER_LADDER = Ladder("Server", nodes=lambda parts: {SERVER: parts["Server"]})


@SERVER_LADDER.step
def charges(example: Example) -> None:
    """Charge the card for each new request.

    Count the charges of each card, and answer a `Request` with a `Reply` that has the card's new total.
    """
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
    example.expect(SERVER, Request("n2", 2, "bo"), Reply(2, "bo", 1))
    example.expect(SERVER, Request("n2", 3, "ada"), Reply(3, "ada", 2))


@SERVER_LADDER.step
def reads(example: Example) -> None:
    """Answer `Read`.

    Reply with `Charges`. A card that you have never seen has 0 charges.
    """
    example.expect(SERVER, Read("ada"), Charges("ada", 0))
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
    example.expect(SERVER, Read("ada"), Charges("ada", 1))


@SERVER_LADDER.step
def answers_retry(example: Example) -> None:
    """Give a retry the same reply.

    Save each client's latest reply under `request.client`, because a retry can have another `sender`. Resend that reply
    if a request repeats its number.
    """
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
    for first, reply in pairwise(example.sent(Reply)):
        original, other = first.message.charges, reply.message.charges
        message = f"The retry got two different replies, with charges={original} and charges={other}."
        example.require(other == original, message, about=[reply, first])
    example.expect(SERVER, Request("n3", 1, "ada"), Reply(1, "ada", 2))
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))


@SERVER_LADDER.step
def ignores_late_duplicate(example: Example) -> None:
    """Charge nothing for a late duplicate.

    A request with a lower number than its client's latest one has been handled before. You can ignore it, or resend
    the client's latest answer unchanged.
    """
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
    example.expect(SERVER, Request("n2", 2, "ada"), Reply(2, "ada", 2))
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1), Reply(2, "ada", 2), None)
    example.expect(SERVER, Request("n2", 3, "ada"), Reply(3, "ada", 3))


@SERVER_LADDER.step
def survives_restart(example: Example) -> None:
    """Keep the charges and the replies across a restart.

    Write both to `self.storage` in one assignment before you reply, and load them in `start`.
    """
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
    reply = example.expect(SERVER, Request("n2", 2, "ada"), Reply(2, "ada", 2))
    example.restart(SERVER)
    with _depending_on(example, reply, _latest(example, "restart", SERVER)):
        example.expect(SERVER, Request("n2", 2, "ada"), Reply(2, "ada", 2))
        example.expect(SERVER, Request("n2", 3, "ada"), Reply(3, "ada", 3))
    for writes in range(1, MAX_WRITES + 1):
        example.begin()
        example.world.crash(SERVER, during=Request, effects=writes)
        example.note(f"{SERVER} will crash after {counted(writes, 'assignment')} to self.storage.")
        if example.call(SERVER, Request("n2", 1, "ada")) is not None:
            return  # The handler has no further write.
        example.restart(SERVER)
        example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
        example.expect(SERVER, Request("n2", 2, "ada"), Reply(2, "ada", 2))


@SERVER_LADDER.step
def cancels(example: Example) -> None:
    """Cancel a new operation.

    Answer its `Cancel` with `Cancelled`, and remember that answer for a `Request` that arrives later.
    """
    answer = example.expect(SERVER, Cancel("n2", 1), Cancelled(1))
    with _depending_on(example, answer):
        example.expect(SERVER, Request("n2", 1, "ada"), Cancelled(1))
    example.expect(SERVER, Request("n2", 2, "ada"), Reply(2, "ada", 1))


@SERVER_LADDER.step
def keeps_answers_final(example: Example) -> None:
    """Never change an answer.

    A `Cancel` for the operation that you have just executed gets its `Reply`, and a cancellation survives a restart.
    """
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
    answer = example.expect(SERVER, Cancel("n2", 1), Reply(1, "ada", 1))
    with _depending_on(example, answer):
        example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
    answer = example.expect(SERVER, Cancel("n2", 2), Cancelled(2))
    example.restart(SERVER)
    with _depending_on(example, answer, _latest(example, "restart", SERVER)):
        example.expect(SERVER, Request("n2", 2, "ada"), Cancelled(2))


@SERVER_LADDER.step
def ignores_late_cancel(example: Example) -> None:
    """Change nothing for a late `Cancel`.

    Like a late request, a `Cancel` with a lower number than its client's latest one can be ignored.
    """
    example.expect(SERVER, Request("n2", 1, "ada"), Reply(1, "ada", 1))
    example.expect(SERVER, Cancel("n2", 2), Cancelled(2))
    late = Cancel("n2", 1)
    example.expect(SERVER, late, Reply(1, "ada", 1), Cancelled(2), None)
    with _depending_on(example, late):
        example.expect(SERVER, Request("n2", 2, "ada"), Cancelled(2))


# Task 2

CLIENT_LADDER = Ladder("Client", nodes=_server_and_client)


def _expect_outcomes(example: Example, count: int) -> None:
    outcomes = [sent.event for kind in (Done, Failed, Unknown) for sent in example.sent(kind) if sent.event]
    outcomes.sort(key=lambda send: (send.dst, send.clock))  # Each call has its own address.
    repeats = [(second, first) for first, second in pairwise(outcomes) if first.dst == second.dst]
    message = f"{READER} reported {counted(len(outcomes), 'outcome')} for {counted(count, 'Charge')}."
    example.require(len(outcomes) == count, message, about=repeats[:1])


def _charge_after_losses(example: Example) -> None:
    """Charge a new card while the first half of the time passes without an answer."""
    ended = {request.message.number for request in example.sent(Request)}
    example.note(f"The network loses every message from {READER} during the next {WITHIN / 2:g} s.")
    call = example.start(READER, Charge("bo", WITHIN))
    began = example.mark()
    with example.world.partition([READER], [SERVER]):
        example.world.wait(WITHIN / 2)
    for cancel in example.sent(Cancel, after=began):
        message = f"{READER} sent {cancel.message} for the new operation, as if it had already given up on it."
        example.require(cancel.message.number in ended, message, about=[cancel, _latest(example, "deliver", READER)])
    requests = [request for request in example.sent(Request) if request.message.card == "bo"]
    for retry in requests[1:]:
        number, original = retry.message.number, requests[0].message.number
        message = f"{READER} retried its Request with number={number}. It should have kept the same number, {original}."
        example.require(number == original, message, about=[retry, requests[0]])
    _expect_outcome(example, call, Done("bo", 1))


@CLIENT_LADDER.step
def reports_done(example: Example) -> None:
    """Send a request, and report `Done`.

    Give each `Charge` the next sequence number, starting from 1, and send a `Request` to `SERVER`. When the `Reply`
    arrives, send `Done` to the passenger.
    """
    call = example.start(READER, Charge("ada", WITHIN))
    example.world.wait(EARLY + ANSWER_TIME)
    for request in example.sent(Request, sender=READER):
        problem = f"{READER} sent {request.message}, but"
        lowest = 0 if example.sent(Reply) else 1  # The student's own server may accept 0.
        example.require(
            request.message.number >= lowest, f"{problem} its number should have been positive.", about=request
        )
        is_own_name = READER in request.message.client
        example.require(is_own_name, f"{problem} its client should have been `self.id`.", about=request)
    _expect_outcome(example, call, Done("ada", 1))
    _charge(example, Done("ada", 2))


@CLIENT_LADDER.step
def retries(example: Example) -> None:
    """Retry a lost request.

    Set a `RetryDue` timer for `RETRY` seconds. Whenever it fires before the outcome is known, resend the same request
    and set the timer again.
    """
    _charge(example, Done("ada", 1))
    _charge_after_losses(example)


@CLIENT_LADDER.step
def ignores_earlier_answer(example: Example) -> None:
    """Ignore an answer to an earlier operation.

    Compare the number in each answer with that of the operation in progress, if there is one.
    """
    _charge(example, Done("ada", 1))
    replies = example.sent(Reply, receiver=READER)
    example.require(replies, f"{READER} reported Done without a Reply from the server.", about=example.sent(Done)[:1])
    example.note("The next Request is lost.")
    _lose_requests(example, times=1)
    call = example.start(READER, Charge("bo", WITHIN))
    example.world.wait(0.002)  # The charge must arrive first.
    example.note("A delayed duplicate of the first reply arrives:")
    example.send(SERVER, READER, replies[-1].message)
    _expect_outcome(example, call, Done("bo", 1))
    example.note("A duplicate of the second reply arrives while no operation is in progress:")
    example.send(SERVER, READER, example.sent(Reply, receiver=READER)[-1].message)
    _expect_outcomes(example, 2)


@CLIENT_LADDER.step
def reports_unknown(example: Example) -> None:
    """Report `Unknown` at the deadline.

    Set a `Deadline` timer for `charge.within` seconds, and send `Unknown` when it fires. Cancel an operation's timers
    once you have reported its outcome. If an attribute records that you have given up, reset it in `begin`.
    """
    _charge(example, Done("ada", 1))
    example.crash(SERVER)
    began = example.world.now
    unknown = example.expect(READER, Charge("ada", LONG_WITHIN), Unknown(), timeout=LONG_WITHIN + 0.1)
    waited = example.world.now - began
    message = f"{READER} reported Unknown after only {waited:.1f} of the {LONG_WITHIN:g} s that it was allowed."
    example.require(waited > LONG_WITHIN / 2, message, about=[unknown, example.sent(Done)[:1]])
    example.restart(SERVER)
    _charge_after_losses(example)
    example.wait(WITHIN)
    _expect_outcomes(example, 3)


@CLIENT_LADDER.step
def reports_failed(example: Example) -> None:
    """Give up in time, and report `Failed`.

    Set a `GiveUpDue` timer for about three quarters of the time. From then on, send `Cancel` at each retry, and report
    `Failed` when `Cancelled` arrives.
    """
    _charge(example, Done("ada", 1))
    example.note("From now on, every Request is lost, but other messages arrive.")
    _lose_requests(example, times=100_000)
    _charge(example, Failed())
    answers = example.sent(Cancelled, receiver=READER)
    example.require(
        answers, f"{READER} reported Failed without a Cancelled from the server.", about=example.sent(Failed)[:1]
    )
    example.note("From now on, every Cancel is lost too.")
    example.world.partition([READER], [SERVER], one_way=True)
    call = example.start(READER, Charge("bo", WITHIN))
    example.world.wait(ROUND_TRIP)
    example.note("A delayed duplicate of the earlier Cancelled arrives:")
    example.send(SERVER, READER, answers[-1].message)
    _expect_outcome(example, call, Unknown())


# Task 3

VOLATILE_LADDER = Ladder("VolatileServer", nodes=lambda parts: {SERVER: parts["VolatileServer"]})


def _incarnation(example: Example, number: int = 1) -> int:
    """Return the server's incarnation number, which it reveals by refusing a request."""
    refused: Refused = example.expect(SERVER, Request("n3", number, "ada", 0), Refused)
    message = f"{SERVER} sent Refused with number={refused.number}. It should have had the request's number, {number}."
    example.require(refused.number == number, message)
    message = f"{SERVER} sent Refused with incarnation={refused.incarnation}. That number should have been positive."
    example.require(refused.incarnation > 0, message)
    return refused.incarnation


def _expect_unchanged_storage(example: Example, kind: type[Request | Cancel]) -> None:
    """Compare a new server's storage after its first and its second operation of this kind."""
    # In a sandbox, only a measurable node stores equal values as equal bytes.
    example.begin(lambda parts: {SERVER: inspectable(measurable(parts["VolatileServer"]))})
    current = _incarnation(example)
    snapshots: list[Stored] = []
    for number in (1, 2):
        message = Request("n2", number, "ada", current) if kind is Request else Cancel("n2", number, current)
        example.call(SERVER, message)
        delivery = _latest(example, "deliver", SERVER)
        snapshots.append(example.world.call(SERVER, Inspect()))
    before, after = snapshots
    for key, _ in sorted(before.checksums.items() ^ after.checksums.items()):
        example.fail(
            f"The {kind.__name__} changed self.storage[{key!r}], but only a restart should change the storage.",
            about=delivery,
        )


def _begin_with_client(example: Example) -> None:
    example.begin(lambda parts: {SERVER: parts["VolatileServer"], READER: parts["Client"]})


@VOLATILE_LADDER.step
def refuses(example: Example) -> None:
    """Refuse a request for another incarnation.

    Choose a positive incarnation number in `start`, and answer a `Request` that carries any other with `Refused`.
    """
    current = _incarnation(example)
    example.expect(SERVER, Request("n2", 1, "ada", current + 5), Refused(1, current))


@VOLATILE_LADDER.step
def executes_once(example: Example) -> None:
    """Execute a request for this incarnation once.

    Deduplicate as in Task 1, but keep the charges and the replies only in memory.
    """
    current = _incarnation(example)
    example.expect(SERVER, Request("n2", 1, "ada", current), Reply(1, "ada", 1))
    example.expect(SERVER, Request("n2", 1, "ada", current), Reply(1, "ada", 1))
    example.expect(SERVER, Request("n2", 2, "ada", current), Reply(2, "ada", 2))
    example.expect(SERVER, Request("n2", 1, "ada", current), Reply(1, "ada", 1), Reply(2, "ada", 2), None)
    example.expect(SERVER, Request("n2", 3, "ada", current), Reply(3, "ada", 3))
    _expect_unchanged_storage(example, Request)


@VOLATILE_LADDER.step
def reads_from_memory(example: Example) -> None:
    """Answer `Read`.

    A `Read` has no incarnation number, so it is never refused.
    """
    example.expect(SERVER, Read("ada"), Charges("ada", 0))
    example.expect(SERVER, Request("n2", 1, "ada", _incarnation(example)), Reply(1, "ada", 1))
    example.expect(SERVER, Read("ada"), Charges("ada", 1))


@VOLATILE_LADDER.step
def cancels_in_memory(example: Example) -> None:
    """Handle `Cancel`.

    Refuse it if it is for another incarnation, and otherwise proceed as in Task 1.
    """
    current = _incarnation(example)
    example.expect(SERVER, Cancel("n2", 1, 0), Refused(1, current))
    example.expect(SERVER, Cancel("n2", 1, current + 5), Refused(1, current))
    example.expect(SERVER, Request("n2", 1, "ada", current), Reply(1, "ada", 1))
    example.expect(SERVER, Cancel("n2", 1, current), Reply(1, "ada", 1))
    example.expect(SERVER, Cancel("n2", 2, current), Cancelled(2))
    late = Cancel("n2", 1, current)
    example.expect(SERVER, late, Reply(1, "ada", 1), Cancelled(2), None)
    with _depending_on(example, late):
        example.expect(SERVER, Request("n2", 2, "ada", current), Cancelled(2))


@VOLATILE_LADDER.step
def takes_new_incarnation(example: Example) -> None:
    """Take a higher incarnation number at each start.

    In `start`, add one to the number in `self.storage`, and store the result. The storage should hold nothing else.
    """
    earlier = _incarnation(example)
    for number in (2, 3):
        example.restart(SERVER)
        current = _incarnation(example, number)
        message = f"After a restart, {SERVER} sent incarnation={current}. It should have been higher than {earlier}."
        with _depending_on(example, _latest(example, "restart", SERVER)):
            example.require(current > earlier, message)
        example.expect(SERVER, Request("n2", number, "ada", earlier), Refused(number, current))
        earlier = current
    _expect_unchanged_storage(example, Request)
    _expect_unchanged_storage(example, Cancel)


@partial(VOLATILE_LADDER.step, assumes="even the first `Cancel` names the same incarnation as the `Request`")
def learns_incarnation(example: Example) -> None:
    """Let your `Client` learn the incarnation number.

    Write `Client.be_refused`. If the refused operation was addressed to incarnation 0, retry it with a new `Request`
    for the incarnation that the refusal names. Put that number in every later `Request` and `Cancel`.
    """
    _begin_with_client(example)
    _charge(example, Done("ada", 1))
    _charge(example, Done("ada", 2))
    example.crash(SERVER)
    example.call(READER, Charge("ada", WITHIN), timeout=OUTCOME_TIMEOUT)
    addressed = {each.message.number: each.message.incarnation for each in example.sent(Request)}
    for cancel in example.sent(Cancel)[-1:]:
        example.note(f"{READER} gave up, and sent {cancel.message}.")
        expected = addressed.get(cancel.message.number)
        actual = cancel.message.incarnation
        message = f"{READER} sent Cancel with incarnation={actual}, but that operation had incarnation={expected}."
        example.require(not expected or actual == expected, message, about=cancel)


@VOLATILE_LADDER.step
def reports_unknown_after_restart(example: Example) -> None:
    """Never readdress an operation that may have been executed.

    If the refused operation was addressed to an earlier incarnation, your `Client` reports `Unknown`. It addresses the
    next operation to the new incarnation.
    """
    _begin_with_client(example)
    _charge(example, Done("ada", 1))
    call = example.start(READER, Charge("ada", WITHIN))
    began = example.mark()
    deadline = example.world.now + WITHIN
    # Refusals still arrive, because a client may begin every operation with incarnation 0.
    kind = next((type(reply.message) for reply in example.sent(Reply)), Reply)
    with example.world.drop(kind, SERVER, READER, times=100_000):
        while not example.sent(Reply, after=began) and example.world.now < deadline:
            example.world.wait(ROUND_TRIP)
    message = f"{SERVER} sent no Reply for the second operation. It should have executed that one too."
    example.require(example.sent(Reply, after=began), message, about=call)
    example.note(f"{SERVER} executes the request, but its reply is lost.")
    example.restart(SERVER)
    _expect_outcome(example, call, Unknown())
    with _depending_on(example, _latest(example, "deliver", READER)):
        _charge(example, Done("ada", 1))


@VOLATILE_LADDER.step
def ignores_delayed_refusal(example: Example) -> None:
    """Ignore a refusal that says nothing new.

    Your `Client` acts on a `Refused` only if it names a higher incarnation than the operation is addressed to. Never
    lower the incarnation number that you remember.
    """
    _begin_with_client(example)
    call = example.start(READER, Charge("ada", WITHIN))
    with example.world.partition([SERVER], [READER], one_way=True):
        example.world.wait(EARLY)
    refusals = example.sent(Refused, receiver=READER)[-1:]
    example.note("The refusal is delayed, and then arrives twice:")
    with example.world.partition([READER], [SERVER], one_way=True):
        for refusal in refusals * 2:
            example.send(SERVER, READER, refusal.message)
    _expect_outcome(example, call, Done("ada", 1))
    example.restart(SERVER)
    example.call(READER, Charge("bo", WITHIN), timeout=OUTCOME_TIMEOUT)
    example.note("Another copy of the first refusal arrives:")
    for refusal in refusals:
        example.send(SERVER, READER, refusal.message)
    with _depending_on(example, _latest(example, "deliver", READER)):
        _charge(example, Done("ada", 1))
