"""A trace as the handlers that ran, each with the messages that it sent."""

from dataclasses import replace
from typing import NamedTuple

from ds101.event import TRIGGERS, Event
from ds101.trials import Run


class HandlerRun(NamedTuple):
    """The event that made a node run a handler, and the handler's sends."""

    trigger: Event
    sends: list[Event]

    def sent(self, *types: str) -> list[Event]:
        """Return the sends of these types."""
        return [send for send in self.sends if send.type in types]


def handler_runs(run: Run) -> list[HandlerRun]:
    """Return the handlers that ran, in order. A message that the harness ignored counts as a send without a body."""
    handlers: dict[str | None, HandlerRun] = {}
    for event in run.trace:
        if event.kind in TRIGGERS and event.node in run.classes:
            handlers[event.id] = HandlerRun(event, [])
        elif event.kind == "send" and event.cause in handlers:
            handlers[event.cause].sends.append(event)
        elif event.kind == "log" and event.ignored_message and event.cause in handlers:
            kind, receiver = event.ignored_message
            handlers[event.cause].sends.append(replace(event, kind="send", type=kind, src=event.node, dst=receiver))
    return list(handlers.values())
