"""Task 1: the store refuses stale tokens and keeps what it accepts."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from ds101.checks.fields import Named
from ds101.checks.linearizability.check import linearizable
from ds101.checks.registers import Register
from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.history import Operation
from ds101.labs.lab06.given import Read, Refused, Text, Write, Written
from ds101.labs.lab06.stages import STORE_STAGES
from ds101.labs.specification import property_of
from ds101.trials import Run
from ds101.verdict import Verdict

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
            sources = [write for write in writes if write.request.text == reply.text and write.began <= ended]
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
                    f"accepted {newer.request.text!r} with token {newer.request.token}."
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
            return broken(f"The store replied {reply} to {request}.", rule=MATCHING_REPLY)
        if isinstance(reply, Refused) and not any(
            write.request.token > request.token and write.began <= operation.ended for write in writes
        ):
            return broken(
                f"The store refused a write with token {request.token}, but it had received no higher token.",
                rule=ACCEPTS_CURRENT_TOKEN,
            )
    if isinstance(run, Run) and run.trace.timed and (ignored := next(_unanswered(run), None)):
        return broken(f"The store did not reply to {ignored.request}.", rule=ANSWERS_EVERY_REQUEST)
    result: CheckResult = linearizable(list(_as_register(run.history)), Register(initial=""))
    if result.verdict is Verdict.HOLDS and not any(getattr(operation.reply, "text", "") for operation in run.history):
        return inconclusive("No read returned a text that had been written.")
    return READS_LATEST_TEXT.applied_to(result)
