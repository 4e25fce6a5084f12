"""The replies that repeat earlier ones. The network could have produced such a copy, so it must not cost points."""

from collections import Counter
from collections.abc import Mapping
from typing import Any

from ds101.event import NOT_KEPT, Event
from ds101.trials import Run

Body = Mapping[str, Any]


class CopiedReplies:
    """The `AppendReply` messages of a run.

    Attributes:
        copies: The IDs of those that equal an earlier message to the same receiver.
        repetitions: The IDs of the copies that answer a duplicate of a message that the same reply answered before.
        counts: The number of replies, by the ID of the event that caused them and by receiver.
    """

    def __init__(self, run: Run) -> None:
        self.copies: set[str] = set()
        self.repetitions: set[str] = set()
        self.counts = Counter[tuple[str | None, str]]()
        handled: dict[str, Event] = {}  # Each node's latest delivery.
        # For each distinct reply, this has the messages that it answered.
        questions: dict[tuple[str, str, str], list[Body]] = {}
        for event in run.trace:
            if event.kind == "deliver":
                handled[event.node] = event
            if event.kind != "send" or event.type != "AppendReply":
                continue
            self.counts[event.cause, event.dst] += 1
            reply = event.src, event.dst, repr(event.body)
            if reply in questions:
                self.copies.add(event.id)
            answered = questions.setdefault(reply, [])
            question = handled.get(event.node)
            if question is None or question.id != event.cause or NOT_KEPT in question.body:
                continue
            if question.body in answered:
                self.repetitions.add(event.id)
            else:
                answered.append(question.body)
