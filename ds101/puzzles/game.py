"""A game in progress: the moves so far, and what the model checker knows about the positions."""

from math import inf

from ds101.errors import Mistake
from ds101.explorer.liveness.fairness import postponed
from ds101.explorer.schedule import PathStep
from ds101.explorer.stepper import Move, Position, Stepper
from ds101.puzzles.solver import Solver, outcome_of
from ds101.units import Seconds

MAX_POSITIONS = 100_000  # The default limit of one search for a hint.


class Game:
    """The moves that a player has made.

    Args:
        stepper: The rules of the game.
        limit: The maximum number of positions that one search may visit.
    """

    def __init__(self, stepper: Stepper, limit: float = MAX_POSITIONS) -> None:
        self.stepper = stepper
        self.played: list[Move] = []
        self._limit = limit
        # Every search leaves its result here, so that most later positions need a short search or none.
        self._solutions: dict[Position, list[Move]] = {}
        self._lost: set[Position] = set()
        self._undecided: set[Position] = set()
        self._solver: Solver | None = None

    @property
    def position(self) -> Position:
        return self.played[-1].after if self.played else self.stepper.first

    @property
    def run(self) -> list[PathStep]:
        """All steps so far, including those of the opening."""
        return [*self.stepper.opening, *(taken for move in self.played for taken in move.run)]

    @property
    def outcome(self) -> str:
        """A description of the win, or an empty string if the game continues."""
        last_move = self.played[-1] if self.played else None
        return outcome_of(self.stepper, self.position, last_move) or self._endless_loop()

    def moves(self) -> dict[str, Move]:
        """Return the possible moves by name. There are none after a win."""
        if self.outcome:
            return {}
        return {self.stepper.name(move): move for move in self.stepper.moves(self.position)}

    def play(self, name: str) -> None:
        """Make a move, or raise `Mistake` if it is not possible."""
        moves = self.moves()
        if name not in moves:
            options = f"The possible moves are: {'  '.join(sorted(moves))}" if moves else "The game is over."
            raise Mistake(f"Move {len(self.played) + 1}, {name}, is not possible. {options}")
        self.played.append(moves[name])

    # What the model checker knows

    @property
    def is_lost(self) -> bool:
        """True if a search has proved that the current position cannot be won."""
        return self.position in self._lost

    def solution(self, position: Position) -> list[Move] | None:
        """Return the fewest moves that win from a position, if a search has found them."""
        return self._solutions.get(position)

    def is_analyzed(self, position: Position) -> bool:
        """Return whether a search from a position has ended, with or without a result."""
        return position in self._solutions or position in self._lost or position in self._undecided

    def analyze(self, position: Position, seconds: Seconds = inf) -> None:
        """Search from a position for at most this long. Another call with the same position resumes the search."""
        if self.is_analyzed(position):
            return
        if outcome_of(self.stepper, position, None):
            self._solutions[position] = []
            return
        if self._solver is None or self._solver.start != position:
            self._solver = Solver(self.stepper, position, self._limit, self._lost)
        solver = self._solver
        self._solver = None  # An exception in a handler would leave the search without one of its positions.
        solver.advance(seconds)
        if not solver.is_done:
            self._solver = solver
        elif solver.solution is not None:
            for number, move in enumerate(solver.solution):
                self._solutions[position] = solver.solution[number:]
                position = move.after
        elif solver.is_exhaustive and not position.unmet:
            self._lost.update(solver.reached_by)
        else:  # The search was too large, or the player may still win with an endless loop, which it does not seek.
            self._undecided.add(position)

    def _endless_loop(self) -> str:
        """Describe the win if the last moves form a fair loop in which an `eventually` property stays false."""
        positions = [self.stepper.first, *(move.after for move in self.played)]
        if not self.position.unmet or self.position not in positions[:-1]:
            return ""
        loop = self.played[positions.index(self.position) :]
        steps = [taken for move in loop for taken in move.run]
        if postponed((self.stepper.obligations(state), [step]) for state, step, _ in steps):
            return ""
        statement = self.position.unmet[0].sentence
        return f"Your last moves can repeat forever, and this property never becomes true: {statement}"
