"""The steps that a failure depends on. In a long run, they may be far from the end, where a report would omit them."""

from bisect import bisect
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import wraps
from typing import Any

from ds101.event import Event
from ds101.trace import Trace
from ds101.trials.evaluation import Check, evaluate
from ds101.trials.run import Run
from ds101.trials.shrinking.truncation import fails_on_part


def decisive_steps(run: Run, check: Check, violation: Trace | None) -> set[str]:
    """Return the steps that a check names, and those that last changed the final attributes that it reads.

    If `violation` has the events up to the first violation, that event's step and the one that it contradicts are
    included too. Each step is given by the ID of the event that triggers it.
    """
    states = {node: _RecordingState(state) for node, state in run._with_own_states().states.items()}
    answer = evaluate(check, replace(run, states=states))
    last_changes = {}
    for event in run.trace:
        if event.kind == "change" and event.node in states:
            for name in states[event.node].read.intersection(event.body):
                last_changes[event.node, name] = event
    named = [event for event in answer.about if isinstance(event, Event)]
    if violation:
        contradicted = _contradicted(run, check, violation)
        arrivals = [event for event in violation if event.cause == contradicted.id]  # A report lists a message there.
        named += [violation[-1], contradicted, *(arrivals if contradicted.kind == "send" else ())]
    numbers = run.trace.step_numbers
    return {event.id if event.id in numbers else event.cause or event.id for event in (*last_changes.values(), *named)}


def _contradicted(run: Run, check: Check, violation: Trace) -> Event:
    """Return the latest event without which the violation would not be one, such as the first of two leaders."""

    def passes_from(start: int) -> bool:
        return not fails_on_part(check, replace(run, trace=violation.with_events(violation.events[start:])))

    return violation.events[bisect(range(len(violation)), False, key=passes_from) - 1]


def _reading_everything(method: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(method)
    def recorded(state: _RecordingState, *arguments: Any) -> Any:
        state.read.update(dict.keys(state))
        return method(state, *arguments)

    return recorded


class _RecordingState(dict[str, Any]):
    """A node's attributes, with the names of those that have been read."""

    def __init__(self, attributes: Mapping[str, Any]) -> None:
        super().__init__(attributes)
        self.read: set[str] = set()

    def __getitem__(self, name: str) -> Any:
        self.read.add(name)
        return super().__getitem__(name)

    def __contains__(self, name: Any) -> bool:
        self.read.add(name)
        return super().__contains__(name)

    def get(self, name: str, default: Any = None) -> Any:
        self.read.add(name)
        return super().get(name, default)

    def __iter__(self) -> Iterator[str]:
        return super().__iter__()  # If this is overridden, `dict(state)` and `**state` call `__getitem__`.

    items = _reading_everything(dict.items)
    values = _reading_everything(dict.values)
    __eq__ = _reading_everything(dict.__eq__)
    __ne__ = _reading_everything(dict.__ne__)
    __repr__ = _reading_everything(dict.__repr__)
