"""Finding the part of the state that keeps growing, which tells the user why a search did not end.

Each part, such as one attribute of one node, gets a size. A part keeps growing if its size sets one record after
another along a run to one of the deepest states, and still does so near the end of that run.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any

import msgspec

from ds101.explorer.spaces.resending import PathFinder, evenly_spaced
from ds101.explorer.spaces.space import Space, State
from ds101.introspection.state import contents_of
from ds101.text import join_names

EXAMINED_PATHS = 24
STATES_PER_PATH = 48
MIN_RECORDS = 4  # A part that grew less often than this may only be filling up, like a set of votes.
MAX_NAMED_PARTS = 2
COPIES = "the number of equal"
REMEDY = "Give it a maximum, or limit the runs with timers= or prunes="
LIVENESS_REMEDY = "Give it a maximum"  # A liveness check must examine complete runs.


def describe_growth(space: Space, frontier: Sequence[State], path_to: PathFinder, has_liveness: bool = False) -> str:
    """Return a message that names what keeps growing on the way to these states, or an empty string."""
    records: Counter[str] = Counter()
    sizes: dict[State, dict[str, float]] = {}
    for last in evenly_spaced(frontier, EXAMINED_PATHS):
        path = evenly_spaced(path_to(last), STATES_PER_PATH)
        for state in path:
            if state not in sizes:
                sizes[state] = _sizes_in(space, state)
        records |= _count_records([sizes[state] for state in path])
    growing = [part for part, count in records.most_common() if count >= MIN_RECORDS]
    if has_liveness:  # Once everything else has a maximum, the search bounds resending by itself.
        growing = [part for part in growing if not part.startswith(COPIES)] or growing
    if not growing:
        return ""
    parts = join_names(growing[:MAX_NAMED_PARTS])
    verb = "keeps" if len(growing) == 1 else "keep"
    remedy = LIVENESS_REMEDY if has_liveness else REMEDY
    return f"{parts[0].upper()}{parts[1:]} {verb} growing. {remedy}"


def _count_records(run: Sequence[dict[str, float]]) -> Counter[str]:
    """Return how often each part exceeded its earlier sizes, for the parts that did so in the second half of a run."""
    largest: dict[str, float] = {}
    records: Counter[str] = Counter()
    recent = set()
    for index, sizes in enumerate(run):
        for part, size in sizes.items():
            if size > largest.setdefault(part, size):
                largest[part] = size
                records[part] += 1
                if index >= len(run) / 2:
                    recent.add(part)
    return Counter({part: count for part, count in records.items() if part in recent})


def _sizes_in(space: Space, state: State) -> dict[str, float]:
    """Return the size of each part. If several nodes have the part, the largest size counts."""
    sizes: dict[str, float] = {}
    for part, size in _parts(space, state):
        sizes[part] = max(size, sizes.get(part, 0))
    return sizes


def _parts(space: Space, state: State) -> Iterator[tuple[str, float]]:
    decode = space.codec.decode
    for table, local_id in zip(space.tables, space.unpack(state), strict=False):
        local = table.locals[local_id]
        node = table.node_class.__name__
        for name, value in decode(local.attributes).items():
            yield f"the attribute {node}.{name}", _size_of(value)
        for key, value in local.storage:
            yield f"the storage key {key!r} of {node}", _size_of(decode(value))
        yield f"the number of storage keys of {node}", len(local.storage)
        yield f"the number of timers of {node}", len(local.timers)
        for timer in local.timers:
            yield f"a field of the timer {timer.name.type}", _size_of(msgspec.json.decode(timer.name.body))
    for number, copies in space.copies_in_flight(state).items():
        envelope = space.messages.envelopes[number]
        yield f"{COPIES} {envelope.type} messages in flight", copies
        for name, value in msgspec.json.decode(envelope.body).items():
            yield f"the message field {envelope.type}.{name}", _size_of(value)


def _size_of(value: Any) -> float:
    """Return a number that grows with each of the numbers, strings and collections in a value."""
    size: float = 0
    for item in contents_of(value):
        size += 1
        if isinstance(item, int | float):
            size += min(abs(item), 1e300)  # A larger integer could not be added to a float.
        elif isinstance(item, str | bytes):
            size += len(item)
    return size
