"""Each level can be won in par moves, accepts its right fixes and rejects plausible wrong ones."""

from dataclasses import replace
from functools import cache
from importlib import import_module
from itertools import count
from pathlib import Path

import pytest

from ds101 import Verdict, replay
from ds101.explorer.schedule import format_schedule
from ds101.explorer.stepper import Stepper
from ds101.puzzles import attack as attack_module
from ds101.puzzles import solver as solver_module
from ds101.puzzles.attack import Attack
from ds101.puzzles.game import Game
from ds101.puzzles.level import LEVELS, load

WITH_FIX = [name for name in LEVELS if name != "figure8"]
QUICK_LEVELS = ("double_charge", "last_id", "no_fencing", "stale_cache")
COURSE = Path(__file__).parents[3] / "course"


def fixes_of(name):
    return import_module(f"puzzle_fixes.{name}")


def fixed_code(name, replacements):
    code = load(name).code
    for old, new in replacements:
        assert code.count(old) == 1, old
        code = code.replace(old, new)
    return code


def right_fix(name):
    return next(iter(fixes_of(name).RIGHT.values()))


def attack(name, replacements):
    return Attack(name, fixed_code(name, replacements)).finish()


@pytest.mark.parametrize("name", LEVELS)
def test_the_fewest_moves_that_win_are_par_and_replay_confirms_the_win(name):
    level = load(name).level
    game = Game(Stepper(level.rules()))
    game.analyze(game.position)
    for move in game.solution(game.position):
        game.play(game.stepper.name(move))
    assert len(game.played) == level.par
    assert game.outcome.startswith("This property is now false")

    schedule = format_schedule(game.stepper.space, game.run)
    view = replay(level.nodes, schedule, clients=level.clients, network=level.network).view
    assert not all(invariant(view) for invariant in level.invariants)
    assert (COURSE / f"{level.chapter}.ipynb").exists()
    assert bool(level.task) == (name in WITH_FIX)


def cases_of(table, *more):
    return [(name, description) for name in WITH_FIX for description in (*more, *getattr(fixes_of(name), table))]


@cache
def attack_on_right_fix(name, description):
    return attack(name, fixes_of(name).RIGHT[description])


@pytest.mark.parametrize("name", WITH_FIX)
def test_a_level_lists_a_right_fix_and_several_wrong_ones(name):
    assert fixes_of(name).RIGHT
    assert len(fixes_of(name).WRONG) >= 3


# Of the larger levels, one has reboots, and the other has an opening, a variant and a bounded search.
@pytest.mark.in_ci(*QUICK_LEVELS, "forgotten_vote-every vote is stored", "paxos-accepting raises the promise")
@pytest.mark.in_make_test(*QUICK_LEVELS)
@pytest.mark.parametrize(("name", "description"), cases_of("RIGHT"))
def test_a_right_fix_is_accepted(name, description):
    result = attack_on_right_fix(name, description)
    assert result.is_accepted, result
    assert (result.verdict is Verdict.HOLDS) != ("bounded" in result.summary)
    assert f"did not check {result.fixed.level.unchecked}." in result.summary


# In the larger levels, each of these fixes fails in a different phase of the attack or in a different variant.
@pytest.mark.in_ci(
    *QUICK_LEVELS,
    "forgotten_vote-a reboot erases the stored vote",
    "forgotten_vote-a leader needs all three votes",
    "quorum_read-the write-back overwrites a newer version",
    "quorum_read-the reader asks every replica",
)
@pytest.mark.in_make_test(*QUICK_LEVELS)
@pytest.mark.parametrize(("name", "description"), cases_of("WRONG", "no change"))
def test_the_original_code_and_the_wrong_fixes_are_rejected(name, description):
    replacements, phrase = {"no change": ([], "is now false"), **fixes_of(name).WRONG}[description]
    result = attack(name, replacements)
    assert not result.is_accepted
    assert not result.error, result
    report = result.summary
    if result.game is not None:
        for move in result.counterexample:
            result.game.play(result.game.stepper.name(move))
        report += result.game.outcome
    assert phrase in report


@pytest.mark.parametrize(
    ("fix", "message"),
    [
        ("def (", "protocol, line 1"),
        ("", "name 'Shop' is not defined"),
        ("raise SystemExit", "SystemExit"),
        ("while True:\n    pass", "infinite loop"),
    ],
)
def test_code_that_cannot_run_gets_its_error(fix, message):
    result = Attack("double_charge", fix).finish()
    assert result.verdict is Verdict.BROKEN
    assert message in result.error


@pytest.mark.parametrize("is_fixed", [False, True])
def test_a_slow_computer_reaches_the_same_verdict(monkeypatch, is_fixed):
    replacements = right_fix("last_id") if is_fixed else []
    expected = attack("last_id", replacements)
    monkeypatch.setattr(solver_module, "monotonic", count(step=1_000).__next__)
    result = attack("last_id", replacements)
    assert (result.summary, result.positions) == (expected.summary, expected.positions)
    assert result.is_accepted == is_fixed


def test_an_attack_says_how_far_it_has_come():
    running = Attack("double_charge", fixed_code("double_charge", right_fix("double_charge")))
    reports = []
    while running.verdict is None:
        reports.append(running.progress)
        running.advance()
    assert reports[0] == "The model checker has searched 0 positions, and is trying the moves that you had."
    assert any(report.endswith("is checking that your fix makes progress.") for report in reports)
    assert reports[-1].endswith(f"{running.positions} positions, and is trying every interleaving.")


def test_the_verdict_compares_the_budgets_of_the_attack_with_the_players():
    result = attack_on_right_fix("forgotten_vote", "every vote is stored")
    assert "every interleaving, with 4 timers and 2 reboots (you had 3 timers and 1 reboot)." in result.summary
    assert "Like you, it had 3 timers and 1 reboot." in attack("forgotten_vote", []).summary


@pytest.mark.parametrize(("limit", "phrase"), [(10, "breaks your fix in 5 moves"), (1, "cannot judge your fix")])
def test_a_search_that_stops_short_of_par_does_not_accept_the_original_bug(monkeypatch, limit, phrase):
    loaded = load("last_id")
    level = replace(loaded.level, attack_limit=limit, finishes=None)
    monkeypatch.setattr(attack_module, "load", lambda *_: loaded._replace(level=level))
    result = attack("last_id", [])
    assert not result.is_accepted
    assert phrase in result.summary


def test_paxos_must_choose_a_value_although_an_acceptor_stops_responding():
    replacements, phrase = fixes_of("paxos").WRONG["an acceptor never changes its value"]
    result = attack("paxos", [*right_fix("paxos"), *replacements])
    assert result.verdict is Verdict.BROKEN
    assert phrase in result.summary


def test_a_counterexample_without_the_opening_says_so():
    fix = load("paxos").code.replace("Prepare", "Ask").replace("MAJORITY = 2", "MAJORITY = 1")
    result = Attack("paxos", fix.replace("request.ballot >= self.promised", "1 // 0")).finish()
    assert result.verdict is Verdict.BROKEN
    assert "cannot replay the opening of this level, so the attack dropped it" in result.summary


# Both names make a step of the opening impossible.
@pytest.mark.in_ci("Promise")
@pytest.mark.extended
@pytest.mark.parametrize(("old", "new"), [("Prepare", "Ask"), ("Promise", "PromiseReply")])
def test_renaming_a_message_of_the_opening_does_not_pass_for_a_fix(old, new):
    result = Attack("paxos", load("paxos").code.replace(old, new)).finish()
    assert result.verdict is Verdict.INCONCLUSIVE
    assert not result.is_accepted
    assert "Keep these steps possible: `p1>a1.Prepare" in result.summary


def test_an_exception_that_prevents_the_opening_is_shown_as_a_counterexample():
    result = attack("paxos", [("self.promised = 0", "self.promised = 1 // 0")])
    assert result.verdict is Verdict.BROKEN
    assert "ZeroDivisionError" in result.counterexample[-1].failure.error


def test_the_verdict_has_the_error_of_a_handler():
    result = attack("double_charge", [("self.paid = True", "self.seen.add(reply)")])
    assert "In the last move, shop crashed with AttributeError" in result.summary
    assert "self.seen.add(reply)" in result.summary


def test_a_handler_that_reads_the_clock_is_not_accepted():
    clock = ("        self.paid = True\n", "        self.paid = self.now() >= 0\n")
    result = attack("double_charge", [*right_fix("double_charge"), clock])
    assert not result.is_accepted
    assert "cannot check your fix" in result.summary


def test_a_fix_that_returns_a_message_gets_the_diagnosis():
    fix = load("double_charge").code.replace("self.send(", "return (", 1)
    assert "a return value is not sent" in repr(Attack("double_charge", fix).finish())
