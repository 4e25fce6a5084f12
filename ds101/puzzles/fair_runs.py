"""The check that a fix makes progress: random runs in which the network eventually delivers every message."""

from random import Random
from typing import NamedTuple

from ds101.explorer.invariants.predicates import PredicateFunction
from ds101.explorer.stepper import Move, Position, Stepper
from ds101.text import join_names

HOSTILE_MOVES = 12  # The most moves at the start of a run in which a timer may fire early or a message may be lost.
MAX_FAIR_MOVES = 120


class FailedRun(NamedTuple):
    """The moves of a run, and a sentence on how it ends. That is empty if an invariant broke or a handler failed."""

    moves: list[Move]
    ending: str = ""


class FairRuns:
    """Runs in which a fix must finish.

    Args:
        stepper: The rules of the runs, which must not limit the number of timers.
        finishes: What each run must achieve.
        silent: The name of a node that takes no step in these runs.
    """

    def __init__(self, stepper: Stepper, finishes: PredicateFunction, silent: str = "") -> None:
        self._stepper = stepper
        (self._finishes,) = stepper.predicates({"finishes": finishes})
        self._silent = silent
        self._can_finish: set[Position] = set()

    def play_with_faults(self, seed: int) -> FailedRun | None:
        """Play a run that may begin with faults, and return it if it fails. The run with seed 0 has no faults."""
        random = Random(seed)
        position = self._stepper.first
        played: list[Move] = []
        for _ in range(seed % (HOSTILE_MOVES + 1)):
            moves = self._stepper.moves(position)
            if not moves or self._has_finished(position):
                break
            played.append(self._choose(moves, random))
            position = played[-1].after
            if self._breaks(played[-1]):
                return FailedRun(played)
        self._can_finish.clear()  # Each seed should try its own order of deliveries to the end.
        failure = self.play_from(position, random)
        return FailedRun(played + failure.moves, failure.ending) if failure else None

    def play_from(self, position: Position, random: Random) -> FailedRun | None:
        """Play a run without faults, and return it if it fails. It stops where an earlier run went on to finish."""
        played: list[Move] = []
        visited = [position]
        forced: set[Position] = set()  # The positions since the last choice. Returning to one is an endless loop.
        while position not in self._can_finish and not self._has_finished(position):
            moves = self._fair_moves(position)
            if not moves:
                return FailedRun(played, "At the end, no message or timer is left.")
            if position in forced:
                return FailedRun(played, "The last moves repeat forever.")
            if len(played) == MAX_FAIR_MOVES:
                return FailedRun(played, f"The run was stopped after {MAX_FAIR_MOVES} moves with no further fault.")
            if len(moves) == 1:
                forced.add(position)
            else:
                forced.clear()

            played.append(self._choose(moves, random))
            position = played[-1].after
            visited.append(position)
            if self._breaks(played[-1]):
                return FailedRun(played)
        self._can_finish.update(visited)
        return None

    def explain(self, run: FailedRun) -> str:
        """Say which faults a run had since the first position, and what remained undone."""
        state = (run.moves[-1].after if run.moves else self._stepper.first).state
        answer = self._finishes.answer(state, self._stepper.space.unpack(state))
        problem = answer.why or f"this never became true: {self._finishes.sentence}"
        return f"{self._faults(run.moves)}, but {problem} {run.ending}"

    def _faults(self, moves: list[Move]) -> str:
        faults = []
        for move in moves:
            if move.step.kind == "lose":
                faults.append(f"one message was lost ({self._lost_message(move)})")
            elif move.step.kind == "crash":
                faults.append(f"`{self._node_of(move)}` rebooted")
        if self._silent:
            faults.append(f"`{self._silent}` stopped responding")
        return f"Only {join_names(dict.fromkeys(faults))}" if faults else "No message was lost"

    def _lost_message(self, move: Move) -> str:
        space = self._stepper.space
        assert isinstance(move.step.event, int)
        envelope = space.messages.envelopes[move.step.event]
        return f"{space.message(envelope)!r} from {envelope.src} to {envelope.dst}"

    def _fair_moves(self, position: Position) -> list[Move]:
        """Return the deliveries, or the timers if there are none, because a calm network is faster than a timeout."""
        moves = [move for move in self._stepper.moves(position) if self._node_of(move) != self._silent]
        deliveries = [move for move in moves if move.step.kind not in ("fire", "lose", "crash")]
        return deliveries or [move for move in moves if move.step.kind == "fire"]

    def _choose(self, moves: list[Move], random: Random) -> Move:
        # Unlike `choice`, `random` gives the same values on every Python.
        return sorted(moves, key=self._stepper.name)[int(random.random() * len(moves))]

    def _node_of(self, move: Move) -> str:
        return self._stepper.space.names[move.step.position]

    def _has_finished(self, position: Position) -> bool:
        return bool(self._stepper.holds(self._finishes, position.state))

    def _breaks(self, move: Move) -> bool:
        return bool(move.failure or self._stepper.broken(move.after.state))
