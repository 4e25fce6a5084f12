"""The history of each attribute, storage key and timer of a node, and its compact encoding.

>>> difference("[1, 2, 4]", "[1, 2, 3, 4]")
[7, '3, ', 2]
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from itertools import pairwise
from typing import Any, NamedTuple

from ds101.debugger.stops import Stop
from ds101.model.stable_text import stable_repr

History = list[tuple[int, str | None]]  # The index of a stop, and the value after it. None means that there is none.


class Variable(NamedTuple):
    """A part of a node's state. `section` is "attributes", "storage" or "timers"."""

    node: str
    section: str
    name: str


def histories_of(stops: Sequence[Stop], nodes: Collection[str]) -> dict[Variable, History]:
    """Return the history of each variable of these nodes. The value of a pending timer is an empty string."""
    histories: dict[Variable, History] = defaultdict(list)
    values: dict[str, dict[Variable, str]] = defaultdict(dict)  # Each node's current state.
    for index, stop in enumerate(stops):
        if stop.event.node not in nodes:
            continue
        state = values[stop.event.node]
        for variable, value in _assignments(stop, state).items():
            if value is not None:
                state[variable] = value
            elif state.pop(variable, None) is None:
                continue
            histories[variable].append((index, value))
    return dict(histories)


def _assignments(stop: Stop, state: Mapping[Variable, str]) -> dict[Variable, str | None]:
    node, assigned = stop.event.node, dict[Variable, str | None]()
    if stop.event.kind == "restart":  # A restart assigns every attribute, even one that gets its old value.
        assigned |= {variable: value for variable, value in state.items() if variable.section == "attributes"}
    if stop.event.kind == "crash":
        assigned |= {variable: None for variable in state if variable.section == "timers"}
    if stop.step:
        for section, changes in (("attributes", stop.step.attributes), ("storage", stop.step.storage)):
            assigned |= {Variable(node, section, name): change.new for name, change in changes.items()}
    for event in stop.events:
        if event.kind in ("set", "cancel", "fire"):
            assigned[Variable(node, "timers", call_text(event.type, event.body))] = "" if event.kind == "set" else None
    return assigned


def call_text(name: str, fields: Mapping[str, Any]) -> str:
    """Return the full text of a message or a timer, given its fields in their JSON form."""
    return f"{name}({', '.join(f'{field}={stable_repr(value)}' for field, value in fields.items())})"


def visible_part(history: History, kept: Sequence[int]) -> History:
    """Return the entries that determine the values before and after each of the stops in `kept`, which is sorted."""
    visible = []
    for (index, value), (following, _) in pairwise([*history, (kept[-1], None)]):
        position = bisect_left(kept, index)
        if position < len(kept) and kept[position] <= following:
            visible.append((index, value))
    return visible


def encode_history(history: History) -> list[list[Any]]:
    """Encode each entry as its index, followed by its `difference` from the previous value unless it has no value."""
    entries, previous = [], ""
    for index, value in history:
        entries.append([index] if value is None else [index, *difference(previous, value)])
        previous = value or ""
    return entries


def difference(old: str, new: str) -> list[Any]:
    """Return the length of the common prefix, the new text after it, and the length of the common suffix.

    The lengths count UTF-16 code units, as JavaScript does.
    """
    prefix = _common_prefix(old, new)
    end = len(new) - _common_prefix(old[prefix:][::-1], new[prefix:][::-1])
    return [_code_units(new[:prefix]), new[prefix:end], _code_units(new[end:])]


def _common_prefix(first: str, second: str) -> int:
    """Return the length of the common prefix. Comparing slices is much faster than comparing single characters."""
    return bisect_left(range(1, len(second) + 1), True, key=lambda length: not first.startswith(second[:length]))


def _code_units(text: str) -> int:
    return len(text) if text.isascii() else len(text.encode("utf-16-le", "surrogatepass")) // 2
