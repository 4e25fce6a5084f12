"""The plain words that stand for a lab's internal messages and timers.

Their class names cannot change, because replay lines contain them, so a run is relabeled just before it is shown.

>>> ping = Event("e1", "send", 0.0, "n1", 1, type="Ping", body={"incarnation": 1, "ready": 2})
>>> (shown,) = relabeled(Trace([ping], ["n1"]), {"Ping": Label("heartbeat", ("ready",))})
>>> shown.type, shown.body
('heartbeat', {'ready': 2})
"""

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from ds101.event import OUTCOMES
from ds101.trace import Event, Trace

WORD = re.compile(r"\w+")


class Label(NamedTuple):
    """The words that replace the name of a type, and the fields that remain visible."""

    text: str
    fields: tuple[str, ...] = ()

    def visible(self, values: Mapping[str, Any]) -> dict[str, Any]:
        """Return the visible ones among the fields of a message or timer."""
        return {name: value for name, value in values.items() if name in self.fields}


Labels = Mapping[str, Label]  # By the name of the class.


def relabeled(trace: Trace, labels: Labels) -> Trace:
    """Return a trace with the same events, in which each internal type has its label."""
    return trace.with_events(_relabeled_event(event, labels) for event in trace)


def _relabeled_event(event: Event, labels: Labels) -> Event:
    if event.kind == "crash":  # A crash point names the handler's type and the last message that it sent.
        detail = WORD.sub(lambda word: labels[word[0]].text if word[0] in labels else word[0], event.detail)
        return replace(event, detail=detail)
    label = labels.get(event.type)
    if event.kind in ("invoke", *OUTCOMES):  # The body identifies the call, and the detail is a message's repr.
        return replace(event, type=label.text if label else event.type, detail=_relabeled_repr(event.detail, labels))
    return replace(event, type=label.text, body=label.visible(event.body)) if label else event


def _relabeled_repr(text: str, labels: Labels) -> str:
    for name, label in labels.items():
        if text.startswith(f"{name}("):
            return label.text + text.removeprefix(name) if label.fields else label.text
    return text
