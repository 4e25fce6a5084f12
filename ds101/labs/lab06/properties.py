"""The graded properties of lab06, in the order of its tasks."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ds101.checks.fields import Named
from ds101.checks.linearizability.check import linearizable
from ds101.checks.registers import Register
from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.checks.ties import precedes
from ds101.event import Event
from ds101.history import Operation
from ds101.labs.lab06.analysis import (
    EXCLUSION,
    EXPIRY,
    FAIRNESS,
    LIVENESS,
    RESPONSIVENESS,
    ROUNDING,
    TOKENS,
    HolderModel,
    LockModel,
    essential_events,
)
from ds101.labs.lab06.given import STORE, Granted, Read, Refused, Text, Write, Written
from ds101.labs.lab06.scenarios import AUDITOR
from ds101.labs.lab06.stages import HOLDER_STAGES, LOCK_STAGES, STORE_STAGES, SYSTEM_STAGES
from ds101.labs.resent_messages import resent_messages
from ds101.labs.specification import display_name_of, property_of
from ds101.trials import Run
from ds101.trials.faults.fault_timeline import Span
from ds101.verdict import Verdict

# Task 1: the store refuses stale tokens and keeps what it accepts.

ANSWERS_EVERY_REQUEST = Requirement(
    "A running store replies to every request.",
    "Which path through your handler sends nothing? Does the reply go to the sender of the request?",
)
MATCHING_REPLY = Requirement(
    "The store answers a Read with Text, and a Write with a Written or Refused that names the Write's client.",
    "Where does the `client` field of this reply come from? Is the sender of a Write the same as its client?",
)
ACCEPTS_CURRENT_TOKEN = Requirement(
    "The store refuses a write only if it has received a higher token.",
    "Which two numbers does the store compare? What should happen when a holder writes a second time with the same "
    "token?",
)
READS_LATEST_TEXT = Requirement(
    "A read returns the most recently accepted text, even after a crash.",
    "Is the text in storage before the store replies Written, and does the store find it after a restart? Can a "
    "refused write change it?",
)


def _writes(history: Sequence[Operation]) -> list[Operation]:
    """Return the writes that may have reached the store."""
    return [operation for operation in history if isinstance(operation.request, Write) and operation.outcome != "fail"]


def _accepted(history: Sequence[Operation]) -> Iterator[tuple[Operation, float]]:
    """Yield each write that a reply or a read shows to have been accepted, with the time of that evidence."""
    writes = _writes(history)
    for operation in history:
        reply, ended = operation.reply, operation.ended or 0.0
        if isinstance(reply, Written) and isinstance(operation.request, Write):
            yield operation, ended
        elif isinstance(reply, Text) and reply.text:
            sources = [write for write in writes if write.request.text == reply.text and not precedes(operation, write)]
            if len(sources) == 1:
                yield sources[0], ended


def _as_register(history: Sequence[Operation]) -> Iterator[Operation]:
    """Translate the operations into those of a register, leaving out the refused writes."""
    for operation in history:
        if isinstance(operation.request, Read):
            yield replace(operation, request=Named("read", None, ()), reply=getattr(operation.reply, "text", None))
        elif not isinstance(operation.reply, Refused):
            yield replace(operation, request=Named("write", None, (operation.request.text,)), reply=None)


def _unanswered(run: Run) -> Iterator[Operation]:
    """Yield the operations that timed out although the store was running the whole time."""
    changes = [event for event in run.trace if event.kind in ("start", "crash", "restart")]
    for operation in run.history:
        if operation.outcome == "info" and operation.ended is not None:
            last = [event for event in changes if event.at <= operation.ended][-1]
            if last.kind != "crash" and last.at < operation.began:
                yield operation


@property_of(
    "lab06",
    points=3,
    title="no write from the past",
    display_name="fencing",
    hint="Which number does the store need in order to refuse this write? Is that number in storage whenever the text "
    "is, no matter where the store crashes?",
    needs=("Store",),
    stages=STORE_STAGES,
)
def fencing(run: Any) -> CheckResult:
    """The store refuses a write whose token is lower than the token of any write that it has accepted, even after a
    crash. A write counts as accepted once the store has acknowledged it or a read has returned its text.
    """
    accepted = list(_accepted(run.history))
    for stale, _ in accepted:
        for newer, known_at in accepted:
            if newer.request.token > stale.request.token and known_at <= stale.began:
                return broken(
                    f"The store accepted {stale.request.text!r} with token {stale.request.token} after it had "
                    f"accepted {newer.request.text!r} with token {newer.request.token}.",
                    about=[stale, newer],
                )
    is_verified = accepted and any(isinstance(operation.reply, Refused) for operation in run.history)
    return holds() if is_verified else inconclusive("No write with a stale token was refused.")


@property_of(
    "lab06",
    points=2,
    title="what is written stays",
    display_name="durable writes",
    hint="Which writes may the store refuse? What does a client read after the store has crashed and restarted?",
    needs=("Store",),
    stages=STORE_STAGES,
)
def durable_writes(run: Any) -> CheckResult:
    """The store answers every request. It accepts every write unless it has received a higher token, and a read returns
    the most recently accepted text, even after a crash.
    """
    writes = _writes(run.history)
    for operation in run.history:
        request, reply = operation.request, operation.reply
        if operation.outcome != "ok":
            continue
        is_read = isinstance(request, Read)
        if not (isinstance(reply, Text) if is_read else reply in (Written(request.client), Refused(request.client))):
            expected = "Text" if is_read else f"Written or Refused with client={request.client!r}"
            headline = f"The store replied {reply} to a {type(request).__name__}. It should have replied {expected}."
            return broken(headline, rule=MATCHING_REPLY, about=operation)
        if isinstance(reply, Refused) and not any(
            write.request.token > request.token and not precedes(operation, write) for write in writes
        ):
            return broken(
                f"The store refused a write with token {request.token}, but it had received no higher token.",
                rule=ACCEPTS_CURRENT_TOKEN,
                about=operation,
            )
    if isinstance(run, Run) and run.trace.timed and (ignored := next(_unanswered(run), None)):
        return broken(f"The store did not reply to {ignored.request}.", rule=ANSWERS_EVERY_REQUEST, about=ignored)
    result: CheckResult = linearizable(list(_as_register(run.history)), Register(initial=""))
    if result.verdict is Verdict.HOLDS and not any(getattr(operation.reply, "text", "") for operation in run.history):
        return inconclusive("No read returned a text that had been written.")
    return READS_LATEST_TEXT.applied_to(result)


# Task 2: the lock has one holder at a time, and it passes to the waiting nodes in order.
#
# These properties and those of task 3 are `liveness`, because an interleaving without times cannot show their
# violations.

timed_property = partial(property_of, "lab06", liveness=True, trace_filter=essential_events)
lock_property = partial(timed_property, needs=("LockService",), stages=LOCK_STAGES)


def _result(run: Run, title: str, *prerequisites: str) -> CheckResult:
    """Check one property. Without prerequisites, a service that grants every request would count as fair and live."""
    model = run.analysis(LockModel)
    for prerequisite in prerequisites:
        if prerequisite in model.violations:
            return inconclusive(f"Fix the violation of {display_name_of('lab06', prerequisite)} first.")
    return model.violations.get(title, holds() if model.turns > 1 else inconclusive("The lock never changed hands."))


@lock_property(
    points=4,
    title=EXCLUSION,
    display_name="mutual exclusion",
    hint="Which client may still believe that it holds the lock at this point? What does your service know about that "
    "client after a crash?",
)
def mutual_exclusion(run: Run) -> CheckResult:
    """After a grant, no other client gets the lock for one lease period, unless the holder releases the lock. This
    holds even if the service crashes.
    """
    return _result(run, EXCLUSION)


@lock_property(
    points=2,
    title=TOKENS,
    display_name="monotonic fencing tokens",
    hint="When does a new turn begin, and is its token in storage if the service crashes right afterward?",
)
def monotonic_tokens(run: Run) -> CheckResult:
    """Each turn gets a positive token that is higher than those of all earlier turns, even after a crash or if the same
    client had the previous turn. A holder that renews its lease in time keeps its token.
    """
    return _result(run, TOKENS)


@lock_property(
    points=2,
    title=FAIRNESS,
    display_name="FIFO fairness",
    hint="When does a client join the queue and when does it leave? What happens to its position when it retries?",
)
def fairness(run: Run) -> CheckResult:
    """Only waiting clients get a turn, in the order of their first requests, no matter how often they retry. The
    service may forget the queue when it crashes.
    """
    return _result(run, FAIRNESS, EXCLUSION, TOKENS, LIVENESS)


@lock_property(
    points=3,
    title=LIVENESS,
    display_name="lock liveness",
    hint="Which events tell your service that the lock is free? Which client does it notify then, and which of that "
    "client's requests does it answer?",
)
def lock_liveness(run: Run) -> CheckResult:
    """The service promptly grants the holder's renewals. It grants the lock to a waiting client after a release, or one
    lease period after its last grant to the holder. Each grant answers the client's latest request.
    """
    return _result(run, LIVENESS, EXCLUSION, TOKENS)


# Task 3: the holder writes only during its leases, and the three parts work together.

holder_property = partial(timed_property, needs=("Holder",), stages=HOLDER_STAGES)
system_property = partial(timed_property, needs=("Store", "LockService", "Holder"), stages=SYSTEM_STAGES)

NO_EARLIER_TURN = Requirement(
    "Once the store has accepted a write from one turn, it accepts none from an earlier turn.",
    "Which number should have made the store refuse this write, and did the store still know it? Did the service give "
    "the later turn a higher token?",
)
ONE_WRITER_PER_TOKEN = Requirement(
    "No two nodes write with the same token.",
    "Did the service grant this token to both nodes, perhaps before and after a crash? If not, where did each holder "
    "get the token in its Write?",
)


def _first_grants(run: Run, *writes: Event) -> list[Event]:
    """Return the grants that gave these writes their tokens, latest first, or the send of a write that had none."""
    grants = []
    for write in writes:
        sent = run.sent(Granted, token=write.body["token"])
        grant = next((grant.event for grant in sent if grant.dst == write.src), None)
        if grant is None:
            return [event for event in run.trace if event.id == write.cause]
        grants.append(grant)
    return sorted(grants, key=lambda event: event.at, reverse=True)


def _holder_result(run: Run, title: str) -> CheckResult:
    model = run.analysis(HolderModel)
    return model.violations.get(title, holds() if model.writes else inconclusive("The holder never wrote."))


@holder_property(
    points=4,
    title=EXPIRY,
    display_name="lease expiry",
    hint="When does the service start counting the lease, and which earlier moment does your holder know for certain? "
    "What if the service's clock runs faster than all the others?",
)
def lease_expiry(run: Run) -> CheckResult:
    """A holder writes only within LEASE / DRIFT seconds, on its own clock, of sending a request that was granted, and
    it uses the token of that grant.
    """
    return _holder_result(run, EXPIRY)


@holder_property(
    points=4,
    title=RESPONSIVENESS,
    display_name="holder responsiveness",
    hint="Trace one text from the client to the store and back. Which node sends each message? Which timer triggers "
    "the next request for the lock, and which grant counts if several arrive out of order?",
)
def responsiveness(run: Run) -> CheckResult:
    """A holder requests the lock when it starts and then every RENEWAL seconds. It immediately forwards or refuses each
    Save, and it refuses none while it has a valid lease. It relays the store's replies unchanged.
    """
    return _holder_result(run, RESPONSIVENESS)


@system_property(
    points=3,
    title="time never turns back",
    display_name="end-to-end fencing",
    hint="Which of the three parts let this write through, and which number should have made it refuse?",
)
def system_fencing(run: Run) -> CheckResult:
    """Once the store has accepted a write from one turn, it accepts none from an earlier turn, no matter how late that
    arrives. No two nodes write with the same token.
    """
    arrived: dict[str, Event] = {}  # The latest write for each client.
    accepted: dict[int, Event] = {}  # The latest accepted write for each token.
    acknowledged: set[tuple[str, int]] = set()  # The store may acknowledge a duplicate without applying it again.
    for event in run.trace:
        if event.node == STORE and (event.kind, event.type) == ("deliver", "Write"):
            arrived[event.body["client"]] = event
        elif event.node == STORE and (event.kind, event.type) == ("send", "Written"):
            write = arrived.get(event.body["client"])
            if write is None or (write.body["client"], token := write.body["token"]) in acknowledged:
                continue
            newest = accepted[max(accepted)] if accepted else write
            if (token, write.src) != (newest.body["token"], newest.src) and token <= newest.body["token"]:
                if event.id in resent_messages(run.trace):  # It may answer an earlier write for the same client.
                    continue
                rule = NO_EARLIER_TURN if token < newest.body["token"] else ONE_WRITER_PER_TOKEN
                # The store has to accept an equal token, so the grants are to blame if two nodes have the same one.
                about = [event, newest] if rule is NO_EARLIER_TURN else _first_grants(run, write, newest)
                return broken(
                    f"The store accepted a write from {write.src} with token {token} after one from {newest.src} with "
                    f"token {newest.body['token']}.",
                    evidence=Span(newest.at - ROUNDING, event.at),
                    rule=rule,
                    about=about,
                )
            accepted[token] = write
            acknowledged.add((write.body["client"], token))
    return holds() if len(accepted) > 1 else inconclusive("The store never accepted writes from two different turns.")


@system_property(
    points=3,
    title="somebody writes",
    display_name="end-to-end liveness",
    hint="According to the service, which node holds the lock at the end of the run, and does that node know it? If it "
    "sends a Write, why does the store refuse its token?",
)
def system_liveness(run: Run) -> CheckResult:
    """Four lease periods after the last fault, one of the holders accepts writes from its clients."""
    audits = [operation for operation in run.history if operation.client == AUDITOR]
    if system_fencing.check(run).verdict is Verdict.BROKEN:
        return inconclusive(f"Fix the violation of {system_fencing.display_name} first.")
    if not audits:
        return inconclusive("No client tried to write after the last fault.")
    if any(isinstance(audit.reply, Written) for audit in audits):
        return holds()
    replies = {audit.node: f"{audit.node} replied {audit.reply or 'nothing'}" for audit in audits}
    headline = f"No holder accepted a write after the last fault.\n{', '.join(replies.values())}."
    unanswered = [audit for audit in audits if audit.outcome == "info"]  # Any one of the refusals may be correct.
    return broken(headline, evidence=Span(audits[0].began, run.ended_at), about=unanswered[:1])
