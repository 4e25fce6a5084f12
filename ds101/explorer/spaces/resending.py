"""A bound on resending, for a search whose states would otherwise never end.

A timer that resends a message can fire any number of times before the first copy arrives, and each number of copies is
another state. `BoundedSpace` makes such a protocol finite: while too many equal messages are in flight, the steps that
could add more have to wait. Deliveries never wait, so the network can always drain, and every run of the bounded space
is also a run of the real one. Discarding the extra copies would be simpler, but it would invent lost messages.

The bound leaves out runs, so it can only find violations, and endless_search.py needs more than that for "holds". It is
used only after `ResendMonitor` has proved that the states never end. The proof is a sequence of steps that returns
every node to the same local state with more messages in flight, and that can be repeated forever (Karp and Miller,
"Parallel Program Schemata," 1969).
"""

from collections import Counter
from collections.abc import Callable, Sequence
from functools import cached_property
from itertools import pairwise

from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.deliver_once_space import DeliverOnceSpace, PreparedMove
from ds101.explorer.spaces.space import Fields, Space, State
from ds101.explorer.spaces.steps import Step

BOUNDS = (2, 4, 8)  # The numbers of equal messages to try. A search reports the largest one that it can afford.
STATES_BEFORE_BOUND = 20_000  # A search first visits this many states without a bound.
COPIES_BEFORE_BOUND = 64  # It stops sooner if it has this many equal messages, because long queues are costly.
SAMPLED_STATES = 256
EXAMINED_PATHS = 8
ENDLESS = "the nodes can resend without end"  # The reason that a search stops at a proof.

PathFinder = Callable[[State], list[State]]


def unlimited_steps(budgets: Budgets) -> set[str]:
    """Return the kinds of step that can send messages without consuming one, and that no budget limits."""
    is_unlimited = {
        "fire": budgets.timers is None,
        "duplicate": budgets.duplicates is None,
        "restart": budgets.crashes is None and budgets.restarts is None,
    }
    return {kind for kind in is_unlimited if is_unlimited[kind]}


class BoundedSpace(DeliverOnceSpace):
    """A space in which the `unlimited_steps` wait while `features.max_copies` equal messages are in flight."""

    def _enabled(self, fields: Fields, position: int | None = None) -> list[PreparedMove]:
        moves = super()._enabled(fields, position)
        if not self._is_crowded(fields):
            return moves
        return [move for move in moves if move.step.kind not in self._waiting_kinds]

    def waiting_steps(self, fields: Fields) -> list[Step]:
        if not self._is_crowded(fields):
            return []
        return [move.step for move in super()._enabled(fields) if move.step.kind in self._waiting_kinds]

    def repeated_types(self) -> frozenset[str]:
        """Return the types of the messages that have had several copies in flight."""
        repeated: set[int] = set()
        for inbox in self._crowded_inboxes:
            repeated.update(number for number, copies in Counter(self.inbox_contents(*inbox)).items() if copies > 1)
        return frozenset(self.messages.envelopes[number].type for number in repeated)

    @cached_property
    def _waiting_kinds(self) -> set[str]:
        return unlimited_steps(self.budgets)

    @cached_property
    def _crowded_inboxes(self) -> dict[tuple[int, int], bool]:
        """The results of `_is_crowded` so far, by the position of a receiver and the id of its inbox."""
        return {}

    def _is_crowded(self, fields: Fields) -> bool:
        assert self.features.max_copies is not None
        known = self._crowded_inboxes
        for inbox in enumerate(self.inbox_ids(fields)):
            if inbox not in known:
                copies = Counter(self.inbox_contents(*inbox))
                known[inbox] = max(copies.values(), default=0) >= self.features.max_copies
            if known[inbox]:
                return True
        return False


class ResendMonitor:
    """An observer of one breadth-first search, which looks for a proof that resending makes its states endless."""

    def __init__(self, space: Space, max_states: int) -> None:
        self.has_proof = False
        self._space = space
        self._next_attempt = min(STATES_BEFORE_BOUND, max_states)
        self._next_copies = COPIES_BEFORE_BOUND

    def is_endless(self, states: int, frontier: Sequence[State], path_to: PathFinder) -> bool:
        """Return whether there is a proof. Look for one whenever the number of states or of copies has doubled.

        Args:
            states: The number of states that the search has found.
            frontier: Some of the deepest states.
            path_to: Returns the states of a run that ends in a given one.
        """
        copies = max(self._max_copies(frontier[0]), self._max_copies(frontier[-1]))
        if (states >= self._next_attempt or copies >= self._next_copies) and not self.has_proof:
            if states >= self._next_attempt:
                self._next_attempt = 2 * states
            self._next_copies = max(self._next_copies, 2 * copies)
            sample = evenly_spaced(frontier, SAMPLED_STATES)
            most_crowded = sorted(sample, key=self._max_copies, reverse=True)[:EXAMINED_PATHS]
            self.has_proof = any(self._has_endless_part(path_to(state)) for state in most_crowded)
        return self.has_proof

    def _max_copies(self, state: State) -> int:
        return max(self._space.copies_in_flight(state).values(), default=0)

    def _has_endless_part(self, path: Sequence[State]) -> bool:
        space = self._space
        latest_visit: dict[object, int] = {}
        for index, state in enumerate(path):
            fields = space.unpack(state)
            without_inboxes = fields[: len(space.names)], fields[-1], space.message_bits(state)
            if without_inboxes in latest_visit and self._is_endless(path[latest_visit[without_inboxes] : index + 1]):
                return True
            latest_visit[without_inboxes] = index
        return False

    def _is_endless(self, part: Sequence[State]) -> bool:
        """Return whether a part of a run, whose ends differ only in their inboxes, can add messages forever."""
        copies = self._space.copies_in_flight(part[-1])
        if not copies > self._space.copies_in_flight(part[0]):
            return False
        steps = [self._step_between(before, after) for before, after in pairwise(part)]
        if unlimited_steps(self._space.budgets).isdisjoint(step.kind for step in steps):
            return False  # Messages multiply by themselves, which no bound on resending can stop.
        # In a FIFO queue, an extra message can get in the way. That shows by the time that the old ones have all left.
        state: State | None = part[-1]
        for step in steps * (copies.total() + 2):
            assert state is not None
            state = dict(self._space.moves(state, self._space.unpack(state), step.position)).get(step)
            if state is None:
                return False
        return True

    def _step_between(self, before: State, after: State) -> Step:
        moves = self._space.moves(before, self._space.unpack(before))
        return next(step for step, state in moves if state == after and not step.error)


def evenly_spaced(states: Sequence[State], count: int) -> list[State]:
    """Return at most this many of the states, including the first and the last."""
    if len(states) <= count:
        return list(states)
    return [states[index * (len(states) - 1) // (count - 1)] for index in range(count)]
