"""`Puzzle`, which turns the player's clicks into moves and answers each one with the data of the new position."""

from html import escape
from time import monotonic
from typing import Any, Self

from ds101.browser.cells import format_error
from ds101.errors import Ds101Error
from ds101.explorer.schedule import format_schedule
from ds101.live.link import Link
from ds101.puzzles.attack import SLICE, STUCK_AFTER, Attack
from ds101.puzzles.game import Game
from ds101.puzzles.level import LoadedLevel
from ds101.puzzles.state import PuzzleState
from ds101.puzzles.views import error_html, outlook, view_html
from ds101.web_bundles import read_bundle
from ds101.widgets.live import listen, mime_bundle
from ds101.world.watchdog import handler_timeout

PROGRESS_INTERVAL = 0.5  # The seconds between two reports on a running attack.
MAX_FIX_LENGTH = 50_000


class Puzzle:
    """A game in which you play the network. Display it in a notebook, or make moves with `play`."""

    def __init__(self, game: Game, title: str, goal: str, story: str, loaded: LoadedLevel | None = None) -> None:
        self._state = PuzzleState(game, title, goal, story, loaded, fix=loaded.code if loaded else "")
        self._links: list[Link] = []
        self._reported_at = 0.0

    # Playing from code

    @property
    def moves(self) -> list[str]:
        """The names of the possible moves, which are the tokens of a schedule."""
        return sorted(self._state.game.moves())

    @property
    def is_won(self) -> bool:
        return bool(self._state.game.outcome)

    @property
    def schedule(self) -> str:
        """Every step so far, in the form that `replay` takes."""
        return format_schedule(self._state.game.stepper.space, self._state.game.run)

    def play(self, moves: str) -> Self:
        """Make moves, whose names are separated by spaces, and return the puzzle.

        Raises:
            Mistake: If a move is not possible. The moves before it have been made.
        """
        for name in moves.split():
            self._state.game.play(name)
            self._state.has_won |= self.is_won
        return self

    def hint(self) -> str | None:
        """Return the next move of a shortest win, or None if the model checker finds none."""
        self._state.game.analyze(self._state.game.position)
        return self._state.next_winning_move() or None

    def __repr__(self) -> str:
        outlook = self._state.game.outcome or f"Possible moves: {'  '.join(self.moves) or 'none'}"
        return f"{self._state.title}\nGoal: {self._state.goal}\n{outlook}"

    # Playing in a page

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        state = self._state
        # This makes widgets.js add its live region. Later forms leave that region to the board's script.
        form = self.form() + "<span data-announce></span>"
        link = listen(self._on_request, form)
        if link is not None:
            self._links.append(link)
        code = f"<pre>{escape(state.loaded.code)}</pre>" if state.loaded else ""
        story = escape(f"{state.story} Goal: {state.goal}".replace("`", "").replace("**", ""))
        text = f"<p><b>{escape(state.title)}</b></p><p>{story}</p>"
        bundle = mime_bundle(repr(self), f'<div class="ds101-puzzle">{text}{code}</div>', form, link)
        # The website shares a script between outputs only if it follows a div.
        bundle["text/html"] += f"<div></div><script>{read_bundle('board.js')}</script>"
        return bundle

    def form(self) -> str:
        """Return the HTML element that holds the current view, which the board's script draws."""
        return view_html(self._state)

    def _on_request(self, *request: Any) -> None:
        reply = self.respond(*request)
        if reply:
            for link in self._links:
                link.send(reply)

    def respond(self, action: str, *arguments: Any) -> dict[str, Any]:
        """Handle a request from the page, and return the reply.

        The reply has the new `form`, if it changed, and a request to send `again` if the model checker has more to do.
        """
        state = self._state
        if action == "think" and arguments[0] != state.clicks:
            return {}  # A later click has begun its own series of requests.
        try:
            if action == "think":
                has_changed = self._think()
            else:
                state.clicks += 1
                state.error = ""
                self._act(action, *arguments)
                has_changed = True
            reply: dict[str, Any] = {"form": self.form()} if has_changed else {}
        except Ds101Error as error:  # The model checker rejects the user's code, for example as nondeterministic.
            state.error = "\n".join(format_error(error))
            return {"form": error_html(state)}
        if state.has_work():
            reply["again"] = ["think", state.clicks]
        return reply

    def _act(self, action: str, *arguments: str) -> None:
        state = self._state
        game = self._shown_game()
        state.wants_hint = action == "hint"
        if state.view == "edit" and action in ("attack", "break") and arguments:
            state.fix = arguments[0]

        if action == "move":
            # A quick second click can arrive after its button has gone.
            if arguments[0] in game.moves():
                game.play(arguments[0])
            state.has_won |= self.is_won
        elif action == "undo":
            del game.played[-1:]
        elif action == "rewind":
            del game.played[int(arguments[0]) :]
        elif action == "restart":
            game.played.clear()
        elif action == "break":
            state.view = "break"
        elif state.loaded and action == "edit":
            state.view = "edit"
        elif state.loaded and action == "reset":
            state.fix = state.loaded.code
            state.attack = None
        elif state.loaded and action == "attack":
            if len(state.fix) > MAX_FIX_LENGTH:
                state.view = "edit"
                state.error = f"A fix may have at most {MAX_FIX_LENGTH:,} characters."
                return
            state.attack = Attack(state.loaded.name, state.fix)
            state.view = "attack"

    def _think(self) -> bool:
        """Let the model checker work for a moment, and return whether the player should see something new."""
        state = self._state
        if not state.has_work():
            return False
        if state.view == "attack":
            assert state.attack is not None
            try:
                state.attack.advance()
            except KeyboardInterrupt:  # The searches cannot resume, so the page would wait for a verdict forever.
                state.attack, state.view = None, "edit"
                state.error = "The attack was interrupted, so there is no verdict."
                return True
            if state.attack.verdict is not None and state.attack.game is None:
                state.view = "edit"  # There is no counterexample to step through.
            if state.attack.verdict is None and monotonic() < self._reported_at + PROGRESS_INTERVAL:
                return False
            self._reported_at = monotonic()
            return True
        before = outlook(state)
        position = state.position_to_analyze()
        assert position is not None
        with handler_timeout(STUCK_AFTER):
            state.game.analyze(position, SLICE)
        return outlook(state) != before

    def _shown_game(self) -> Game:
        state = self._state
        if state.view == "attack" and state.attack is not None and state.attack.game is not None:
            return state.attack.game
        return state.game
