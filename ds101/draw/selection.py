"""The selection of the steps to show from a long run.

There are three stages. A window selects the first or last messages, or a time range. Repeated rounds are then folded.
If there are still too many items, the beginning and the end are kept, and a `Gap` counts what is missing in between.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field

from ds101.draw.diagram import DiagramModel, Step
from ds101.draw.repeats import Fold, fold
from ds101.text import counted, duration

MAX_EXTRA_STEPS = 12  # A window grows by up to this many steps to include the deliveries of its last messages.


@dataclass(slots=True)
class Gap:
    """A placeholder for steps that are omitted."""

    description: str
    at: float
    steps: list[Step] = field(default_factory=list)


Item = Step | Fold | Gap


def steps_of(item: Item) -> Sequence[Step]:
    """Return the steps that an item shows or hides."""
    if isinstance(item, Step):
        return [item]
    return item.hidden if isinstance(item, Fold) else item.steps


@dataclass(slots=True)
class Selection:
    """The items to show, in order.

    `before` holds the steps that precede the window. They determine which nodes are down or partitioned at its start.
    """

    items: list[Item]
    before: list[Step]


def select(
    model: DiagramModel,
    *,
    first: int | None = None,
    last: int | None = None,
    after: float | None = None,
    before: float | None = None,
    folded: bool = True,
    at_most: int | None = None,
    pinned: Collection[str] = (),
) -> Selection:
    """Choose the steps to show. The options are those of `spacetime`, with `folded` in place of `fold`.

    A step that begins with an event whose ID is in `pinned` is neither folded nor dropped as a quiet start.

    Raises:
        ValueError: If both `first` and `last` are given, or if a count is not positive.
    """
    if first is not None and last is not None:
        raise ValueError("Pass either first= or last=, not both.")
    for name, count in (("first", first), ("last", last), ("at_most", at_most)):
        if count is not None and count < 1:
            raise ValueError(f"{name}={count} would show nothing. Pass a positive number.")
    low, high = _window(model, first, last, after, before)
    steps = [step for step in model.steps[low:high] if step.head.id in pinned or not is_quiet_start(step)]
    items: list[Item] = list(fold(steps, pinned)) if folded else list(steps)
    if at_most is not None:
        items = bounded(items, at_most)
    if model.discarded_events:
        events = counted(model.discarded_events, "oldest event")
        items.insert(0, Gap(f"the {events} {'was' if model.discarded_events == 1 else 'were'} discarded", 0.0))
    earlier, later = model.steps[:low], model.steps[high:]
    if _messages(earlier):
        items.insert(1 if model.discarded_events else 0, _left_out(earlier, "before"))
    if _messages(later):
        items.append(_left_out(later, "after"))
    return Selection(items, earlier)


def is_quiet_start(step: Step) -> bool:
    """Return whether the step only starts a node and initializes its attributes, which is not worth a row."""
    is_quiet = step.head.kind == "start" and all(event.kind in ("set", "cancel", "change") for event in step.events[1:])
    return is_quiet and not step.writes_storage


def _window(
    model: DiagramModel, first: int | None, last: int | None, after: float | None, before: float | None
) -> tuple[int, int]:
    low, high = 0, len(model.steps)
    if after is not None:
        low = next((step.index for step in model.steps if step.at >= after), high)
    if before is not None:
        high = next((step.index for step in model.steps[low:] if step.at >= before), high)
    if first is None and last is None:
        return low, high
    tails = [message_path.tail or message_path.head for message_path in model.message_paths]
    inside = sorted(step.index for step in tails if step is not None and low <= step.index < high)
    if first is not None and first < len(inside):
        high = min(high, max(inside[first], _end_of_arrivals(model, low, inside[first - 1])))
    if last is not None and last < len(inside):
        low = inside[-last]
    return low, high


def _end_of_arrivals(model: DiagramModel, low: int, final: int) -> int:
    """Return the index after the deliveries of the messages sent in steps `low` to `final`, ignoring slow ones."""
    heads = [
        message_path.head.index
        for step in model.steps[low : final + 1]
        for message_path in step.departures
        if message_path.head
    ]
    return max([final, *(head for head in heads if head <= final + MAX_EXTRA_STEPS)]) + 1


def bounded(items: Sequence[Item], at_most: int) -> list[Item]:
    """Keep this many items from the beginning and the end, with a `Gap` in between."""
    if len(items) <= at_most:
        return list(items)
    head = (at_most * 2 + 2) // 3
    tail = at_most - head
    missing = items[head : len(items) - tail]
    steps: list[Step] = []
    for item in missing:
        steps += steps_of(item)
    return [*items[:head], _left_out(steps, "between"), *items[len(items) - tail :]]


def _messages(steps: Sequence[Step]) -> int:
    return sum([len(step.departures) for step in steps])


def _left_out(steps: list[Step], where: str) -> Gap:
    if messages := _messages(steps):
        count = counted(messages, "message")
    else:
        count = counted(sum(step.head.kind != "deliver" for step in steps), "event")
    span = f"{duration(steps[0].at)} to {duration(steps[-1].at)}"
    descriptions = {
        "before": f"{count} before this not shown ({span})",
        "after": f"{count} after this not shown ({span})",
        "between": f"{count} in between not shown ({span})",
    }
    return Gap(descriptions[where], steps[0].at, steps if where == "between" else [])
