"""The check of one key's linearizability while its history is still growing, without keeping that history.

A valid order of the past matters to the future only through a `Configuration`: the value that it leaves, and what it
has done with the operations in flight. The check keeps every configuration that is possible, and the history is broken
exactly when none is left (just-in-time linearization). An operation is forgotten when it returns.

There are three kinds of operation. A *read* needs a value, a *write* leaves one, and a *swap* does both. An operation
is placed in the order only when a return forces it. If a write has been placed since it began, it may also go just
before that write, where nothing else notices it, so concurrent reads and writes need no search through their orders.

A write of unknown outcome never returns, and may explain one read at any later time. Only its value is kept, until
every configuration has used it.

>>> from ds101.checks.fields import Named
>>> from ds101.checks.registers import Register
>>> check = OnlineCheck(Register())
>>> for name, arguments, reply in [("write", (1,), None), ("write", (2,), None), ("read", (), 1)]:
...     operation = Operation("ada", "n1", Named(name, None, arguments), 0.0, 0.1, "ok", reply)
...     check.begin(operation)
...     check.end(operation)
>>> check.culprit()
<0.0000-0.1000s ada → n1 read(): ok 1>
"""

from collections import defaultdict, deque
from collections.abc import Hashable, Iterable, Iterator
from copy import copy
from dataclasses import dataclass
from itertools import count
from math import inf
from operator import attrgetter
from typing import Any, NamedTuple

from ds101.checks.linearizability.operations import items_of
from ds101.checks.model import ANY, DEPENDS, SAME, Model
from ds101.errors import Mistake
from ds101.history import Operation
from ds101.units import Seconds

MAX_CONFIGURATIONS = 2_000  # The number that one return may visit.
MAX_PARTIAL = 100  # The number that are kept once that has not been enough.


@dataclass(frozen=True, slots=True, eq=False)
class Step:
    """An operation in flight, with its `Effect`. The deadline is its end, which is infinite if it never returns."""

    needs: Any
    leaves: Any
    deadline: Seconds


Spare = tuple[Hashable, int]  # An old write of unknown outcome: its value, and its number among those of that value.


class Configuration(NamedTuple):
    """Everything that the future can notice of a valid order.

    Attributes:
        value: The value after the order.
        reads: The reads in flight that have not been placed.
        swaps: The same for swaps.
        used: The writes in flight and the spares that have been placed.
        early: The reads and writes in flight that began before the order's last write.
    """

    value: Any
    reads: frozenset[Step] = frozenset()
    swaps: frozenset[Step] = frozenset()
    used: frozenset[Step | Spare] = frozenset()
    early: frozenset[Step] = frozenset()

    def without(self, step: Step) -> Configuration:
        gone = {step}
        return Configuration(self.value, self.reads - gone, self.swaps - gone, self.used - gone, self.early - gone)


class OnlineCheck:
    """The check of one key. Call `begin` and `end` in the order in which the operations begin and end.

    Args:
        model: A specification whose `effect` describes each operation as a read, a write or a swap.

    Attributes:
        is_proven: Whether the last call of `culprit` found a valid order. If it found neither that nor a culprit, there
            were too many configurations to decide.
    """

    def __init__(self, model: Model) -> None:
        self._bounds = _Bounds(_Frontier(model))
        self._events: deque[tuple[Operation, bool]] = deque()  # Each has a flag that is True for an end.
        self.is_proven = True

    def begin(self, operation: Operation) -> None:
        """Record an invocation. The operation is read again once it has ended."""
        self._events.append((operation, False))

    def end(self, operation: Operation) -> None:
        """Record that an operation has its final outcome."""
        self._events.append((operation, True))

    @property
    def is_blank(self) -> bool:
        """True if a new check would be equivalent to this one."""
        return not self._events and self._bounds.upper.is_blank and self.is_proven

    def culprit(self) -> Operation | None:
        """Return the operation at whose end no valid order is left, or None if there is no such operation."""
        # What an open operation does depends on its reply, so the events from its invocation on cannot be forgotten.
        while self._events and self._events[0][0].outcome != "open":
            if not self._bounds.advance(*self._events[0]):
                return self._events[0][0]
            self._events.popleft()
        bounds = self._bounds.fork()
        culprit = next((operation for operation, is_end in self._events if not bounds.advance(operation, is_end)), None)
        self.is_proven = not culprit and bounds.lower is not None
        return culprit


class _Bounds:
    """Two frontiers, which are the same object until there are too many configurations.

    From then on, `lower` keeps only some of them, so it can still prove that the history is linearizable. It is None
    once they are all ruled out. `upper` allows more than is possible, so it can still prove a violation.
    """

    def __init__(self, frontier: _Frontier) -> None:
        self.upper = frontier
        self.lower: _Frontier | None = frontier

    def fork(self) -> _Bounds:
        fork = _Bounds(self.upper.fork())
        if self.lower is not self.upper:
            fork.lower = self.lower and self.lower.fork()
        return fork

    def advance(self, operation: Operation, is_end: bool) -> bool:
        """Apply an invocation or an end, and return False if that proves a violation."""
        try:
            is_valid = self.upper.advance(operation, is_end, MAX_CONFIGURATIONS)
        except _TooManyConfigurations:
            if self.lower is self.upper:
                self.lower = self.upper.fork()
                self.lower.is_partial = True
            self.upper.relax()
            is_valid = self.upper.advance(operation, is_end, inf)
        if (
            self.lower
            and self.lower is not self.upper
            and not self.lower.advance(operation, is_end, MAX_CONFIGURATIONS)
        ):
            self.lower = None
        return is_valid


class _TooManyConfigurations(Exception):
    """A return cannot be applied exactly. The frontier is unchanged."""


class _Frontier:
    """The configurations that are possible after the events so far."""

    def __init__(self, model: Model) -> None:
        self._model = model
        self._configurations = [Configuration(model.initial)]
        self._steps: dict[object, Step] = {}  # In order of invocation. The key of a step that returns is an `id`.
        self._spares: dict[Hashable, range] = {}
        self.is_partial = False  # Whether it may drop configurations when there are too many.

    @property
    def is_blank(self) -> bool:
        return not (self._steps or self._spares) and self._configurations == [Configuration(self._model.initial)]

    def fork(self) -> _Frontier:
        fork = copy(self)
        fork._steps = dict(self._steps)
        fork._spares = dict(self._spares)
        return fork

    def advance(self, operation: Operation, is_end: bool, limit: float) -> bool:
        """Apply an invocation or an end, and return False if that leaves no configuration."""
        if not is_end:
            self._invoke(operation)
        elif id(operation) in self._steps and not self._complete(id(operation), limit):
            return False
        self._collect_spares()
        return True

    def _invoke(self, operation: Operation) -> None:
        for item in items_of([operation], self._model):  # An operation that failed has no item.
            needs, leaves = self._model.effect(item.request, item.reply)
            if needs is DEPENDS or leaves is DEPENDS or not (item.completed or needs is ANY):
                raise Mistake(f"A running store can check only reads and writes, but not {operation.request!r}.")
            if needs is ANY and leaves is SAME:
                return
            step = Step(needs, SAME if needs == leaves else leaves, item.ended)
            self._steps[id(operation) if item.completed else step] = step
            if needs is not ANY:
                self._configurations = [_owing(configuration, step) for configuration in self._configurations]

    def _complete(self, key: int, limit: float) -> bool:
        placed = self._place(self._steps[key], limit)
        if placed:
            step = self._steps.pop(key)
            self._configurations = _undominated(current.without(step) for current in placed)
            if self.is_partial:
                self._configurations.sort(key=_cost)
                del self._configurations[MAX_PARTIAL:]
        return bool(placed)

    def _place(self, step: Step, limit: float) -> list[Configuration]:
        """Return the ways to continue the configurations until a step is placed."""
        placed = []
        seen = set(self._configurations)
        stack = self._configurations[::-1]
        while stack and len(seen) <= limit:
            current = stack.pop()
            is_placed = step in current.used if step.needs is ANY else step not in current.reads | current.swaps
            if is_placed:
                placed.append(current)
                continue
            successors = {*self._after_write(current, step), *self._after_swap(current)} - seen
            seen |= successors
            stack += successors
        if stack and not self.is_partial:
            raise _TooManyConfigurations
        return placed

    def _after_write(self, current: Configuration, step: Step) -> Iterator[Configuration]:
        """Place a write, or the write that a read needs, either at the end of the order or before its last write."""
        if step in current.swaps:
            return
        is_write = step.needs is ANY
        value = step.leaves if is_write else step.needs
        if write := step if is_write else self._source(current, value, self._steps.values()):
            yield self._written(current, write, value)
        if step in current.early and (write := step if is_write else self._source(current, value, current.early)):
            reads = frozenset(read for read in current.reads if read.needs != value or read not in current.early)
            yield current._replace(reads=reads, used=current.used | {write})

    def _after_swap(self, current: Configuration) -> Iterator[Configuration]:
        """Place any swap, either directly or after a write of the value that it needs."""
        # Of two swaps with the same effect, the one that returns first may as well be placed first.
        latest_first = sorted(current.swaps, key=attrgetter("deadline"), reverse=True)
        for swap in {(swap.needs, swap.leaves): swap for swap in latest_first}.values():
            rest = current._replace(swaps=current.swaps - {swap})
            if swap.needs == current.value:
                yield _holding(rest, swap.leaves)
            if write := self._source(current, swap.needs, self._steps.values()):
                yield _holding(self._written(rest, write, swap.needs), swap.leaves)

    def _source(self, current: Configuration, value: Any, steps: Iterable[Step]) -> Step | Spare | None:
        """Return the unused write of a value that expires first, among these steps and the spares."""
        writes = [step for step in steps if step.needs is ANY and step.leaves == value and step not in current.used]
        spares = ((value, number) for number in self._spares.get(value, ()) if (value, number) not in current.used)
        return min(writes, key=attrgetter("deadline")) if writes else next(spares, None)

    def _written(self, current: Configuration, write: Step | Spare, value: Any) -> Configuration:
        early = frozenset(step for step in self._steps.values() if step.needs is ANY or step.leaves is SAME)
        return _holding(current, value)._replace(used=current.used | {write}, early=early)

    def _collect_spares(self) -> None:
        """Reduce each write of unknown outcome to a spare once all other steps are younger. Forget the used spares."""
        while self._steps and (write := next(iter(self._steps.values()))).deadline == inf:
            del self._steps[write]
            numbers = self._spares.get(write.leaves, range(0))
            self._spares[write.leaves] = range(numbers.start, numbers.stop + 1)
            self._configurations = [_as_spare(current, write, numbers.start) for current in self._configurations]
        used_by_all = frozenset.intersection(*(current.used for current in self._configurations))
        if spent := {write for write in used_by_all if not isinstance(write, Step)}:
            self._configurations = [current._replace(used=current.used - spent) for current in self._configurations]
            for value, _ in spent:
                self._spares[value] = self._spares[value][1:]
                if not self._spares[value]:
                    del self._spares[value]

    def relax(self) -> None:
        """Ignore the replies in flight, which leaves one configuration for each value and rules out no valid order."""
        self._steps = {
            key: step if step.needs is ANY else Step(ANY, step.leaves, step.deadline)
            for key, step in self._steps.items()
            if step.leaves is not SAME
        }
        values = {current.value for current in self._configurations}
        self._configurations = [Configuration(value, early=frozenset(self._steps.values())) for value in values]


def _owing(current: Configuration, step: Step) -> Configuration:
    if step.leaves is not SAME:
        return current._replace(swaps=current.swaps | {step})
    return current if step.needs == current.value else current._replace(reads=current.reads | {step})


def _holding(current: Configuration, value: Any) -> Configuration:
    """Change the value, and place the reads that need it."""
    return current._replace(value=value, reads=frozenset(read for read in current.reads if read.needs != value))


def _as_spare(current: Configuration, write: Step, first: int) -> Configuration:
    if write not in current.used:
        return current.without(write)
    spare = next((write.leaves, number) for number in count(first) if (write.leaves, number) not in current.used)
    return current._replace(used=current.used | {spare}).without(write)


def _cost(current: Configuration) -> int:
    """Return a number that is lower for a configuration that allows more."""
    return len(current.reads) + len(current.used) - len(current.early)


def _undominated(configurations: Iterable[Configuration]) -> list[Configuration]:
    """Leave out each configuration for which another one allows every future that it does."""
    groups: dict[Hashable, list[Configuration]] = defaultdict(list)
    for new in sorted(configurations, key=_cost):
        group = groups[new.value, new.swaps]
        if not any(old.reads <= new.reads and old.used <= new.used and old.early >= new.early for old in group):
            group.append(new)
    return [configuration for group in groups.values() for configuration in group]
