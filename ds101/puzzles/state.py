"""The state of a puzzle, which the player's clicks change and the views display."""

from dataclasses import dataclass
from functools import cached_property
from typing import Literal

from ds101.explorer.stepper import Position
from ds101.puzzles.attack import Attack
from ds101.puzzles.game import Game
from ds101.puzzles.hints import Hints, hints_for
from ds101.puzzles.level import LoadedLevel
from ds101.puzzles.listing import source_files
from ds101.puzzles.scene import Scene


@dataclass
class PuzzleState:
    """A game, the text above its board, and what the player has done besides making moves.

    Attributes:
        loaded: The level, or None for a puzzle that `puzzle` made.
        fix: The code in the editor.
        has_won: Whether the player has won at any time, even if that move was undone.
        attack: The latest attack on the fix.
        error: The reason that the latest request failed, if it did.
        clicks: The number of clicks so far, which identifies the series of requests that follows the latest one.
    """

    game: Game
    title: str
    goal: str
    story: str
    loaded: LoadedLevel | None
    fix: str
    view: Literal["break", "edit", "attack"] = "break"
    wants_hint: bool = False
    has_won: bool = False
    attack: Attack | None = None
    error: str = ""
    clicks: int = 0

    @cached_property
    def scene(self) -> Scene:
        stepper = self.game.stepper
        if self.loaded:
            return Scene(stepper, [self.loaded.file], hints_for(self.loaded.name))
        return Scene(stepper, source_files(stepper.rules), Hints())

    @property
    def current_attack(self) -> Attack | None:
        """The latest attack, unless the fix has changed since."""
        return self.attack if self.attack is not None and self.attack.code == self.fix else None

    def has_work(self) -> bool:
        """Return whether the current view is waiting for the model checker."""
        if self.view == "attack":
            return self.attack is not None and self.attack.verdict is None
        if self.view == "edit":
            return False
        # A level's first position is known to be winnable, so it needs a search only for a hint.
        if self.loaded and not self.game.played and not self.wants_hint:
            return False
        return self.position_to_analyze() is not None

    def position_to_analyze(self) -> Position | None:
        """Return the next position from which the model checker should search for a win, if there is one."""
        game = self.game
        positions = [] if game.outcome else [game.position]
        if self.loaded is None:
            positions.append(game.stepper.first)  # This gives par.
        return next((position for position in positions if not game.is_analyzed(position)), None)

    def next_winning_move(self) -> str:
        """Return the name of the next move of a shortest win, or an empty string if none is known."""
        solution = None if self.game.outcome else self.game.solution(self.game.position)
        return self.game.stepper.name(solution[0]) if solution else ""

    def par(self) -> int | None:
        """Return the fewest moves that win, if that is known."""
        if self.loaded:
            return self.loaded.level.par
        solution = self.game.solution(self.game.stepper.first)
        return None if solution is None else len(solution)
