"""The state of the node whose event a card shows."""

from collections.abc import Iterator, Sequence

from ds101.debugger import Recording, Step
from ds101.reports.card.focus import Focus
from ds101.text import STORED, duration, plain, stored_name, truncate

MAX_VALUE = 2_000  # In characters. The debugger has the rest.
LONG_VALUE = 120  # characters
SHORT_VALUE = 40  # characters
SMALL_STATE = 7  # A node with at most this many attributes has all of them shown.
SAME = "the same as"


def state_rows(recording: Recording, focus: Focus, names: Sequence[str]) -> tuple[tuple[str, str], ...]:
    """Return the name and the value of each variable to show, given the attributes that the excerpt mentions."""
    step = focus.step
    rows = [*_skewed_clock(recording, step), *_variables(recording, focus, names)]
    # A long value would push the others out of view, and a reference must follow its value.
    rows.sort(key=lambda row: len(row[1]) > LONG_VALUE or row[1].startswith(SAME))
    if step.event.body and step.trigger:  # It comes last, because the picture has it too.
        rows.append(("timer" if step.event.kind == "fire" else "message", truncate(step.trigger, MAX_VALUE)))
    return tuple((plain(name), plain(value)) for name, value in rows)


def _variables(recording: Recording, focus: Focus, names: Sequence[str]) -> Iterator[tuple[str, str]]:
    values = _values_at(recording, focus.step)
    stored = [name for name in values if name.startswith(STORED)]
    attributes = [name for name in values if name not in stored]
    has_restarted = any(place.step.event.kind == "restart" for place in focus.places)
    uses_storage = "storage" in names or has_restarted
    shown = [*names, *focus.step.attributes, *map(stored_name, focus.step.storage)]
    if uses_storage:
        shown += stored
    if len(attributes) <= SMALL_STATE:  # The bug may be that the code forgets one of them.
        shown += attributes
    first_names: dict[tuple[str | None, ...], str] = {}
    for name in dict.fromkeys(shown):
        if any(values.get(name, ())):
            text = " → ".join(truncate(value or "(not set)", MAX_VALUE) for value in values[name])
            first = first_names.setdefault(tuple(values[name]), name)
            # A short value is quicker to read than a reference, and it may be equal by coincidence.
            yield name, f"{SAME} {first}" if first != name and len(text) > SHORT_VALUE else text
    if uses_storage and not stored:
        yield "storage", "{}"


def _values_at(recording: Recording, step: Step) -> dict[str, list[str | None]]:
    """Return the value of each of a node's variables, or both values if this execution changed it."""
    values: dict[str, list[str | None]] = {}
    for earlier in recording.steps:
        if earlier.event.node == step.event.node and earlier.number <= step.number:
            stored = {stored_name(key): change for key, change in earlier.storage.items()}
            for name, (old, new) in {**earlier.attributes, **stored}.items():
                values[name] = [old, new] if earlier is step else [new]
    return values


def _skewed_clock(recording: Recording, step: Step) -> Iterator[tuple[str, str]]:
    node = step.event.node
    skews = [event for event in recording.trace if (event.kind, event.node) == ("skew", node)]
    for skew in [event for event in skews if event.at <= step.event.at][-1:]:
        offset, rate = skew.body["offset"], skew.body["rate"]
        effects = []
        if offset:
            effects.append(f"set {duration(abs(offset))} {'ahead' if offset > 0 else 'back'}")
        if rate != 1:
            effects.append(f"running at {rate:.4g} times the true rate")
        if effects:
            yield "(clock)", " and ".join(effects)
