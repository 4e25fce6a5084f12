"""Find the last changes that concern a stuck request, since a stalled run ends with nothing but heartbeats and retries.

The design of the nodes is unknown, so a request is recognized by the names that appear in their messages and state.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ds101.debugger.recording import Step


def last_changes(steps: Sequence[Step], names: Sequence[str]) -> Iterator[Step]:
    """Yield the steps whose changes involve one of these names, the latest first.

    Only the first step that runs a set of lines for a given trigger counts, so retries do not crowd out the others.
    """
    first_of_kind: dict[object, Step] = {}
    for step in steps:
        if any(_involves(step, name) for name in names):
            first_of_kind.setdefault((step.trigger, frozenset(step.lines)), step)
    return reversed(first_of_kind.values())


def _involves(step: Step, name: str) -> bool:
    """Return whether a step added or removed a mention of a name, or stored something because of one."""
    if step.storage and name in step.trigger:
        return True
    changes = (*step.attributes.values(), *step.storage.values())
    return any((change.old or "").count(name) != (change.new or "").count(name) for change in changes)
