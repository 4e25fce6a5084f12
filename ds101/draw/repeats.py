"""Folding, which shows a repeated pattern once with a count.

The unit of repetition is a *round*: a step that was not triggered by a message, such as a timer or a client call,
together with everything that it caused. Rounds are defined causally, so the order in which replies arrive does not
matter. A fold replaces rounds that differ only in their times.
"""

from collections.abc import Collection, Hashable, Sequence
from dataclasses import dataclass, field
from operator import attrgetter

from ds101.draw.build_diagram import SILENT
from ds101.draw.diagram import Step
from ds101.event import OUTCOMES, base_name

MAX_PERIOD = 8  # The most rounds in one pattern, which covers eight nodes that each ping on their own timer.
MIN_REPETITIONS = 3  # Fewer repetitions are not worth folding.
OPERATIONS = frozenset({"invoke", *OUTCOMES})
CAN_REPEAT = OPERATIONS | {"fire", "deliver", "send", "log", "print"}


@dataclass(slots=True)
class Round:
    """A step that has no cause in the trace, and all the steps that it caused."""

    steps: list[Step] = field(default_factory=list)
    signature: int = 0  # Rounds that look the same have the same signature.


@dataclass(slots=True)
class Fold:
    """A placeholder for `times - 1` repetitions of the pattern drawn above it."""

    shown: list[Step]  # The first occurrence of the pattern, which stays visible.
    hidden: list[Step]
    times: int  # The number of occurrences, including the visible one.

    @property
    def at(self) -> float:
        return self.hidden[0].at

    @property
    def until(self) -> float:
        return max(step.at for step in self.hidden)


def fold(steps: Sequence[Step], pinned: Collection[str] = ()) -> list[Step | Fold]:
    """Replace each sequence of repeated rounds with its first occurrence and a `Fold`.

    A round is never folded if one of its steps begins with an event whose ID is in `pinned`.
    """
    rounds = rounds_of(steps)
    fold_at: dict[int, Fold] = {}  # Each fold is placed at the index of its first hidden step.
    hidden: set[int] = set()
    signatures = [round_.signature for round_ in rounds]
    for index, round_ in enumerate(rounds if pinned else ()):
        if any(step.head.id in pinned for step in round_.steps):
            signatures[index] = -1 - index  # No other round has this signature.
    start = 0
    while start < len(rounds):
        period, times = best_repeat(signatures, start)
        if times < MIN_REPETITIONS:
            start += 1
            continue
        pattern = [step for round_ in rounds[start : start + period] for step in round_.steps]
        rest = [step for round_ in rounds[start + period : start + period * times] for step in round_.steps]
        rest.sort(key=attrgetter("index"))
        fold_at[rest[0].index] = Fold(pattern, rest, times)
        hidden.update(step.index for step in rest)
        start += period * times
    items: list[Step | Fold] = []
    for step in steps:
        if step.index in fold_at:
            items.append(fold_at[step.index])
        if step.index not in hidden:
            items.append(step)
    return items


def rounds_of(steps: Sequence[Step]) -> list[Round]:
    """Group steps into rounds, ordered by their first steps."""
    visible = {step.index for step in steps}
    round_of: dict[int, Round] = {}
    rounds: list[Round] = []
    for step in steps:
        tail = step.arrivals[0].tail if step.arrivals else None
        if tail is not None and tail.index in round_of:
            round_of[step.index] = round_of[tail.index]
        else:
            round_of[step.index] = Round()
            rounds.append(round_of[step.index])
        round_of[step.index].steps.append(step)
    signatures: dict[Hashable, int] = {}
    reprs: dict[int, str] = {}
    for round_ in rounds:
        key = _round_key(round_, visible, reprs)
        unique_key = ("alone", len(signatures))
        round_.signature = signatures.setdefault(unique_key if key is None else key, len(signatures))
    return rounds


def best_repeat(signatures: list[int], start: int) -> tuple[int, int]:
    """Return the (period, count) of the repetition at `start` that hides the most rounds. Ties go to the shortest."""
    best = (1, 1)
    if signatures[start : start + MIN_REPETITIONS * MAX_PERIOD].count(signatures[start]) < MIN_REPETITIONS:
        return best
    for period in range(1, MAX_PERIOD + 1):
        pattern = sorted(signatures[start : start + period])
        times = 1
        while sorted(signatures[start + period * times : start + period * (times + 1)]) == pattern:
            times += 1
        if times >= MIN_REPETITIONS and (times - 1) * period > (best[1] - 1) * best[0]:
            best = (period, times)
    return best


def _round_key(round_: Round, visible: set[int], reprs: dict[int, str]) -> Hashable:
    """Return a key that is equal for rounds that look the same, or None if the round must not be folded.

    `reprs` caches the `repr` of each body by its ID, because a send and its delivery usually share their body.
    """
    parts: list[tuple[str, ...]] = []
    for step in round_.steps:
        for event in step.events:
            if event.kind in SILENT:
                continue
            if event.kind not in CAN_REPEAT:
                return None
            body = ""  # The body of a client operation contains its sequence number, which differs in every round.
            if event.kind not in OPERATIONS:
                body = reprs.get(id(event.body)) or reprs.setdefault(id(event.body), repr(event.body))
            src, dst = event.src, event.dst
            if "." in src or "." in dst:
                src, dst = base_name(src), base_name(dst)
            parts.append((event.kind, event.node, event.type, src, dst, body, event.detail))
        for path in step.departures:
            is_shown = path.head is not None and path.head.index in visible
            fate = path.lost or ("" if is_shown else "not shown")
            parts.append(("fate", path.src, path.dst, path.type, str(path.copy), fate))
    parts.sort()
    return tuple(parts)
