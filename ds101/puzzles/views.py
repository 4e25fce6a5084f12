"""The data of a puzzle's three views: the player breaks the protocol, edits a fix, and steps through the attack."""

import json
from dataclasses import replace
from html import escape

from ds101.puzzles.attack import STUCK_AFTER
from ds101.puzzles.game import Game
from ds101.puzzles.hints import hints_for
from ds101.puzzles.level import LoadedLevel
from ds101.puzzles.scene import Data, Scene
from ds101.puzzles.state import PuzzleState
from ds101.widgets.live import NO_KERNEL_NOTICE
from ds101.world.watchdog import handler_timeout


def view_html(state: PuzzleState) -> str:
    """Return the element that holds the data of the current view, and in which the script draws it."""
    with handler_timeout(STUCK_AFTER):
        return _frame(state, view_data(state))


def error_html(state: PuzzleState) -> str:
    """Return the element that replaces the board when the model checker has rejected the code."""
    return _frame(state, {"title": state.title, "problem": state.error})


def _frame(state: PuzzleState, data: Data) -> str:
    marks = f'data-view="{state.view}"'
    if state.loaded:
        is_fixed = state.current_attack is not None and state.current_attack.is_accepted
        if is_fixed:
            progress = "fixed"
        elif state.has_won:
            progress = "broken"
        else:
            progress = ""
        marks += f' data-level="{state.loaded.name}" data-progress="{progress}"'
    if state.has_work() and not state.error:
        marks += f' data-again="{escape(json.dumps(["think", state.clicks]))}"'
    # The website's sanitizer would drop an attribute that looks like the end of a tag or a comment.
    text = json.dumps(data, separators=(",", ":")).replace("<", r"\u003c").replace(">", r"\u003e")
    # Single quotes spare JSON's many double quotes from being escaped.
    attribute = escape(text, quote=False).replace("'", "&#39;")
    return f"<div class=\"ds101-puzzle\" {marks} data-board='{attribute}'></div>{NO_KERNEL_NOTICE}"


def view_data(state: PuzzleState) -> Data:
    """Return everything that the current view shows."""
    data: Data = {"title": state.title, "goal": state.goal, "story": state.story}
    if state.loaded:
        data["level"] = level_data(state.loaded)
    if state.view == "edit":
        return data | _editor(state)
    if state.view == "attack":
        return data | _attack(state)
    return data | _game(state.scene, state.game) | outlook(state) | {"hasWon": state.has_won}


def level_data(loaded: LoadedLevel) -> Data:
    """Return the strings that follow a win."""
    level = loaded.level
    strings = {"lesson": level.lesson, "chapter": level.chapter, "source": level.source, "task": level.task}
    return strings | {"classToFix": hints_for(loaded.name).class_to_fix}


def outlook(state: PuzzleState) -> Data:
    """Return what the model checker knows about the position."""
    game = state.game
    solution = None if game.outcome else game.solution(game.position)
    return {
        "par": state.par(),
        "isLost": game.is_lost,
        "distance": len(solution) if solution else None,
        "wantsHint": state.wants_hint,
        "isSearching": state.wants_hint and not game.is_analyzed(game.position),
        "suggested": state.next_winning_move() if state.wants_hint else "",
        "unsupported": game.stepper.unsupported,
    }


def _game(scene: Scene, game: Game) -> Data:
    state = game.position.state
    before = game.played[-1].run[0][0] if game.played else state
    indexes = range(len(game.stepper.space.names))
    moves = [scene.move(move) | {"steps": [scene.step(move.run[0])]} for move in game.moves().values()]
    history = [scene.move(move) | {"steps": [scene.step(taken) for taken in move.run]} for move in game.played]
    setting = scene.setting()
    inboxes = [scene.inbox(game.position, index) for index in indexes]

    steps = setting["opening"] + [step for move in history for step in move["steps"]]
    mentioned = {message for inbox in inboxes for message, _, _ in inbox}
    mentioned |= {message for step in steps for message in (step["message"], *step["sends"]) if message is not None}
    return {
        "setting": setting,
        "messages": {message: scene.message(message) for message in sorted(mentioned)},
        "nodes": [scene.node(state, index) for index in indexes],
        "before": [scene.node(before, index) for index in indexes],
        "inboxes": inboxes,
        "network": scene.network(state),
        "moves": moves,
        "history": history,
        "outcome": game.outcome,
    }


def _editor(state: PuzzleState) -> Data:
    assert state.loaded is not None
    attack = state.current_attack
    data: Data = {"fix": state.fix, "isOriginal": state.fix == state.loaded.code}
    if state.error:
        data["result"] = {"summary": state.error}
    elif attack is not None and attack.verdict is not None:
        data["result"] = {"summary": attack.summary, "details": attack.error, "isAccepted": attack.is_accepted}
    return data


def _attack(state: PuzzleState) -> Data:
    attack = state.attack
    assert attack is not None
    if attack.game is None or attack.fixed is None:
        return {"waiting": attack.progress}
    game = attack.game
    upcoming = attack.counterexample[len(game.played) :]
    scene = Scene(game.stepper, [attack.fixed.file], replace(hints_for(attack.fixed.name), coach={}))
    return _game(scene, game) | {
        "par": len(attack.counterexample),
        "suggested": game.stepper.name(upcoming[0]) if upcoming else "",
        "result": {"summary": attack.summary, "details": attack.mistakes},
    }
