"""The explanation of a wrong reply from a departure board, for the exercises of chapters 07 and 11."""

from math import inf

from ds101.checks import CheckResult, Register, linearizable
from ds101.checks.result import broken, holds
from ds101.examples.board import Gate, Read, Write, Written
from ds101.history import History, Operation

FIRST_GATE = "A1"
GATE = Register(read=Read, write=Write, initial=FIRST_GATE)
"""The specification of the departure board: a read returns the last gate that was written, initially A1."""

PRONOUNS = {"ada": "she", "bob": "he", "cem": "he"}


def acts_as_one_copy(history: History) -> CheckResult:
    """Check that a history is linearizable. If it is not, say in the story's words which reply is wrong."""
    for operation in history:
        if operation.outcome == "ok" and not has_valid_reply(operation):
            expected = _reply_type(operation).__name__
            reply = f"the reply was `{operation.reply}`. It should be a `{expected}`"
            return broken(f"{describe_request(operation)}, but {reply}.", about=operation)
    result = linearizable(history, GATE)
    if result:
        return holds()
    read: Operation = result.evidence.operation
    what = f"{_name(read).capitalize()} read gate {_gate(read)} at {read.node}"
    newer = _newer_operation(history, read)
    if newer is None:
        return broken(f"{what}, but a single copy of the gate could not have given that reply.", about=read)
    who = PRONOUNS.get(read.client, "it") if newer.client == read.client else _name(newer)
    action = "changed it to" if isinstance(newer.request, Write) else "read the newer gate"
    return broken(f"{what}, but {who} had already {action} {_gate(newer)} at {newer.node}.", about=[read, newer])


def has_valid_reply(operation: Operation) -> bool:
    """Return whether a read got a `Gate`, or a write got a `Written`."""
    return isinstance(operation.reply, _reply_type(operation))


def describe_request(operation: Operation) -> str:
    """Return the beginning of a sentence, such as "Ada asked n2 for the gate"."""
    request = operation.request
    action = f"to change the gate to {request.gate}" if isinstance(request, Write) else "for the gate"
    return f"{_name(operation).capitalize()} asked {operation.node} {action}"


def _newer_operation(history: History, read: Operation) -> Operation | None:
    """Return the last operation that shows that a read's gate had been replaced before the read began."""
    earlier = [operation for operation in history if _end(operation) <= read.began]
    ends = [_end(operation) for operation in earlier if _gate(operation) == _gate(read)]
    current_at = -inf if _gate(read) == FIRST_GATE else min(ends, default=inf)
    newer = [operation for operation in earlier if operation.began >= current_at and _gate(operation) != _gate(read)]
    writes = [operation for operation in newer if isinstance(operation.request, Write)]
    return max(writes or newer, key=_end, default=None)


def _end(operation: Operation) -> float:
    return operation.ended if operation.outcome == "ok" and operation.ended is not None else inf


def _gate(operation: Operation) -> str:
    return str(operation.request.gate if isinstance(operation.request, Write) else operation.reply.gate)


def _name(operation: Operation) -> str:
    return operation.client.title() if operation.client in PRONOUNS else "a client"


def _reply_type(operation: Operation) -> type[Gate | Written]:
    return Gate if isinstance(operation.request, Read) else Written
