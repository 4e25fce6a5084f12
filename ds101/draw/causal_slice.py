"""The selection of a long run's last steps, along with the steps that they depend on.

A step depends on the steps that sent the messages it receives, and on the previous step in its lane. This is Lamport's
happens-before relation (1978). Faults take priority over other dependencies, because they usually explain the most.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace

from ds101.draw.diagram import Step
from ds101.draw.repeats import Fold
from ds101.draw.selection import Gap, Item, steps_of
from ds101.event import Event, Events
from ds101.text import counted

FAULTS = ("crash", "restart", "pause", "resume", "partition", "heal")
MAX_FAULTS = 4
FINAL_SHARE = 2 / 3  # The share of the available space that is reserved for the final steps.

Size = Callable[[Item], int]


def causal_slice(
    items: Sequence[Item], at_most: int, size: Size = lambda _: 1, pinned: Collection[str] = ()
) -> list[Item]:
    """Return the most relevant items, with a `Gap` for each stretch that is omitted.

    Args:
        items: The items of the whole run, in order.
        at_most: The maximum total size of the result, including the gaps.
        size: A function that measures an item, for example in lines. By default, each item counts as 1.
        pinned: The IDs of the events that begin steps which are always kept, in addition to `at_most`.
    """
    size = _measuring_once(size)
    if sum(map(size, items)) <= at_most:
        return list(items)
    chosen: set[int] = set()
    for candidates, budget in (
        (_last(items), at_most * FINAL_SHARE),
        (_faults(items), at_most),
        (_dependencies(items, chosen), at_most),
    ):
        for index in candidates:
            extended = chosen | {index} | _pattern_of(items, index)
            if _cost(items, extended, size) > budget:
                break
            chosen |= extended
    kept = {index for index, item in enumerate(items) if isinstance(item, Step) and item.head.id in pinned}
    return list(_with_gaps(items, kept | (chosen or {len(items) - 1}), size))


def steps_reached(trace: Events) -> dict[str, int]:
    """Return the number of the latest step at each event of the whole run, by the event's ID."""
    numbers = trace.step_numbers
    reached = {}
    latest = 0
    for event in trace.whole.events:
        latest = numbers.get(event.id, latest)
        reached[event.id] = latest
    return reached


def with_step_counts(items: Sequence[Item], trace: Events) -> list[Item]:
    """Make each gap count the step numbers that it skips, including those of steps that a filter removed."""
    numbers = trace.step_numbers
    reached = steps_reached(trace)
    folded = {numbers.get(step.head.id) for item in items if isinstance(item, Fold) for step in item.hidden}
    counted_items = list(items)
    for index, gap in enumerate(items):
        if not isinstance(gap, Gap) or not gap.steps:
            continue
        before = _first_event(items[:index][::-1])
        after = _first_event(items[index + 1 :])
        low = reached.get(before.id, 0) if before else 0
        high = reached.get((after or gap.steps[-1].head).id, 0)
        listed = numbers.get(after.id) if after else None
        skipped = len(set(range(low + 1, high + 1)) - folded - {listed})
        if before is None:
            adjective = "earlier"
        elif after:
            adjective = "more"
        else:
            adjective = "later"
        noun = f"{adjective} event" if skipped else f"{adjective} unnumbered event"
        counted_items[index] = replace(gap, description=counted(skipped or len(gap.steps), noun))
    return counted_items


def _first_event(items: Sequence[Item]) -> Event | None:
    return next((steps_of(item)[0].head for item in items if not isinstance(item, Gap)), None)


def _measuring_once(size: Size) -> Size:
    """Cache the sizes, because each candidate measures the items again, which can take a second for a long run."""
    known: dict[int, tuple[Item, int]] = {}  # Holding an item keeps its `id` from being reused.

    def measure(item: Item) -> int:
        if id(item) not in known:
            known[id(item)] = item, size(item)
        return known[id(item)][1]

    return measure


def _last(items: Sequence[Item]) -> Iterator[int]:
    return reversed(range(len(items)))


def _faults(items: Sequence[Item]) -> Sequence[int]:
    faults = [index for index, item in enumerate(items) if isinstance(item, Step) and item.head.kind in FAULTS]
    return faults[-MAX_FAULTS:][::-1]


def _dependencies(items: Sequence[Item], chosen: set[int]) -> Iterator[int]:
    """Yield the indexes of the items that the chosen ones depend on, nearest first."""
    item_index = _places(items)
    before: dict[int, int] = {}  # Maps a step's index to the previous item in its lane.
    latest: dict[str, int] = {}
    for index, item in enumerate(items):
        for step in steps_of(item):
            before[step.index] = latest.get(step.lane, index)
            latest[step.lane] = index
    queue = sorted(chosen, reverse=True)
    seen = set(queue)
    while queue:
        steps = steps_of(items[queue.pop(0)])
        tails = [
            message_path.tail.index for step in steps for message_path in step.arrivals if message_path.tail is not None
        ]
        for index in [
            *(item_index[tail] for tail in tails if tail in item_index),
            *(before[step.index] for step in steps),
        ]:
            if index not in seen:
                seen.add(index)
                queue.append(index)
                yield index


def _places(items: Sequence[Item]) -> dict[int, int]:
    """Map each step's index to the index of the item that contains it."""
    return {step.index: index for index, item in enumerate(items) for step in steps_of(item)}


def _pattern_of(items: Sequence[Item], index: int) -> set[int]:
    """Return the indexes of the items that a fold repeats, without which it would make no sense."""
    item = items[index]
    if not isinstance(item, Fold):
        return set()
    item_index = _places(items)
    return {item_index[step.index] for step in item.shown if step.index in item_index}


def _cost(items: Sequence[Item], chosen: set[int], size: Size) -> int:
    return sum(map(size, _with_gaps(items, chosen, size)))


def _with_gaps(items: Sequence[Item], chosen: set[int], size: Size) -> Iterator[Item]:
    missing: list[Item] = []
    shown = False
    for index, item in enumerate(items):
        if index not in chosen or not size(item):  # An item that takes no space must not divide a gap in two.
            missing.append(item)
            continue
        if sum(map(size, missing)):
            yield _gap(missing, "more" if shown else "earlier")
        yield item
        missing, shown = [], True
    if sum(map(size, missing)):
        yield _gap(missing, "later")


def _gap(items: Sequence[Item], adjective: str) -> Gap:
    steps = [step for item in items for step in steps_of(item)]
    return Gap(counted(max(len(steps), 1), f"{adjective} event"), items[0].at, steps)
