"""One-way requests, which are not meant to get a reply.

Trials in which no call completes usually test nothing. The exception is a protocol whose handlers cannot reply, with a
check that looks at what the requests did to the nodes. A node that merely forgets to reply looks the same, so only the
check can tell the two apart.
"""

from __future__ import annotations

import dis
from collections.abc import Iterator
from dataclasses import fields
from functools import lru_cache
from types import CodeType
from typing import Any

from ds101.history import Operation
from ds101.model.messages import Message
from ds101.model.node import handler_for
from ds101.trials.run import Run, Sent, _SentMessages
from ds101.world.effects import is_client


def count_one_way(run: Run) -> int:
    """Return the number of operations whose handler never uses its sender."""
    return sum(_is_one_way(operation, run) for operation in run.history if operation.outcome != "ok")


def _is_one_way(operation: Operation, run: Run) -> bool:
    node_class = run.classes[operation.node]
    handler = getattr(node_class, handler_for(node_class, type(operation.request)) or "", None)
    code = getattr(handler, "__code__", None)
    return code is not None and _ignores_sender(code)


@lru_cache(256)
def _ignores_sender(code: CodeType) -> bool:
    if code.co_argcount < 3:  # A decorator may pass the sender on in `*args`.
        return False
    sender = code.co_varnames[2]
    # From Python 3.13, one instruction can load two variables.
    operands = (instruction.argval for instruction in dis.get_instructions(code))
    return not any(operand == sender or (isinstance(operand, tuple) and sender in operand) for operand in operands)


def requests_had_effect(run: Run) -> bool:
    """Return whether handling a client's request changed an attribute or the storage, sent a message or set a timer."""
    requests = {event.id: event.type for event in run.trace if event.kind == "deliver" and is_client(event.src)}
    if any(event.cause in requests for event in run.trace):
        return True
    types = set(requests.values())
    return any(site.event in types for _, site in run.crash_sites)  # Storage writes are not in the trace.


class ObservedRun(Run):
    """A copy of a run that notices whether a check looks at the nodes: at their states, the trace or their messages."""

    was_inspected = False

    @classmethod
    def of(cls, run: Run) -> ObservedRun:
        """Copy a run."""
        return cls(**{field.name: getattr(run, field.name) for field in fields(run)})

    def __getattribute__(self, name: str) -> Any:
        if name in ("states", "trace"):
            vars(self)["was_inspected"] = True
        return super().__getattribute__(name)

    def sent(self, kind: type[Message] | str, **fields: Any) -> Iterator[Sent]:
        """Iterate over the matching messages. Asking for messages that nobody sent reveals nothing about the nodes."""
        was_inspected = self.was_inspected
        messages = list(super().sent(kind, **fields))
        vars(self)["was_inspected"] = was_inspected or any(not is_client(message.src) for message in messages)
        return _SentMessages(iter(messages))
