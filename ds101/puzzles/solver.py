"""The model checker's part in a game: what counts as a win, and the search for the fewest moves that reach one.

A search runs in short slices, between which the kernel can answer the player's next click. A thread would be the usual
way to achieve that, but Python has no threads in a browser.
"""

from collections import deque
from collections.abc import Container
from itertools import pairwise
from math import inf
from time import monotonic

from ds101.explorer.stepper import Move, Position, Stepper
from ds101.units import Seconds


def outcome_of(stepper: Stepper, position: Position, last_move: Move | None) -> str:
    """Describe how the player has won, or return an empty string if the game continues."""
    state = position.state
    if last_move is not None and (failure := last_move.failure):
        return f"{stepper.space.names[failure.position]} {failure.error}"
    if invariant := stepper.broken(state):
        explanation = invariant.answer(state, stepper.space.unpack(state)).why
        return f"This property is now false: {invariant.sentence} {explanation}".strip()
    if position.unmet and stepper.has_ended(state):
        return f"The run has ended, and this property never became true: {position.unmet[0].sentence}"
    # Beside other properties, goals only show that a search exercised them, so reaching one is no achievement.
    if not (stepper.rules.invariants or stepper.rules.eventually):
        for goal in stepper.goals:
            if stepper.holds(goal, state):
                return f"This goal is reached: {goal.sentence}"
    return ""


class Solver:
    """A breadth-first search for a win.

    Args:
        stepper: The game.
        start: The position from which to search, which must not be a win.
        limit: The maximum number of positions.
        lost: Positions that are known to have no win.

    Attributes:
        reached_by: Each position found, with the one before it.
        solution: The fewest moves that win, once they have been found.
    """

    def __init__(self, stepper: Stepper, start: Position, limit: float, lost: Container[Position] = ()) -> None:
        self.stepper = stepper
        self.start = start
        self.reached_by: dict[Position, Position | None] = {start: None}
        self.solution: list[Move] | None = None
        self._limit = limit
        self._lost = lost
        self._queue = deque([start])

    @property
    def is_done(self) -> bool:
        return self.solution is not None or not self._queue or len(self.reached_by) > self._limit

    @property
    def is_exhaustive(self) -> bool:
        """True if the search has tried every move in every position, and could check each of them."""
        if self._queue or self.solution is not None:
            return False
        predicates = (*self.stepper.invariants, *self.stepper.goals)
        was_inconclusive = any(predicate.was_inconclusive for predicate in predicates)
        return not was_inconclusive and not self.stepper.unsupported

    @property
    def depth(self) -> float:
        """The number of moves up to which the search has ruled out a win."""
        return len(self._path_to(self._queue[0])) - 1 if self._queue else inf

    def advance(self, seconds: Seconds) -> None:
        """Continue the search until it is done or the time has passed."""
        deadline = monotonic() + seconds
        while not self.is_done:
            self._expand(self._queue.popleft())
            if monotonic() > deadline:
                return

    def _expand(self, position: Position) -> None:
        # Leaving a message in flight is as good as having it ignored, unless it blocks others or the run has to end.
        skip_ignored = not (self.stepper.space.in_order or position.unmet)
        for move in self.stepper.moves(position, skip_ignored=skip_ignored):
            if not move.failure and (move.after in self.reached_by or move.after in self._lost):
                continue
            if outcome_of(self.stepper, move.after, move):
                self.solution = [*self.moves_to(position), move]
                return
            self.reached_by[move.after] = position
            self._queue.append(move.after)

    def moves_to(self, position: Position) -> list[Move]:
        """Find the moves of a path again. Storing every move would make the garbage collector delay the clicks."""
        return [
            next(move for move in self.stepper.moves(before) if move.after == after and not move.failure)
            for before, after in pairwise(self._path_to(position))
        ]

    def _path_to(self, position: Position) -> list[Position]:
        path = [position]
        while (previous := self.reached_by[path[-1]]) is not None:
            path.append(previous)
        return path[::-1]
