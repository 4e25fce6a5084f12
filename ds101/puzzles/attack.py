"""The model checker's attack on a fix, which has four phases.

1. It searches the moves that the player had. These are few, so the search gets deep enough to find the original bug.
2. It checks progress, because a protocol that does nothing would satisfy every invariant.
3. It searches the level's variants, which expose the wrong fixes that the player's moves cannot.
4. It searches every interleaving, with no instant messages, with crashes in the middle of handlers, and with larger
   budgets if the level is small enough.

Every limit counts positions or moves, so a slow computer takes longer but reaches the same verdict.
"""

from collections.abc import Generator, Iterator
from dataclasses import replace
from random import Random

from ds101.browser.cells import format_error
from ds101.explorer.invariants.predicates import PredicateFunction
from ds101.explorer.schedule import ImpossibleStep, MalformedSchedule
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.stepper import Move, Stepper
from ds101.puzzles.fair_runs import FailedRun, FairRuns
from ds101.puzzles.game import Game
from ds101.puzzles.level import Level, LoadedLevel, load
from ds101.puzzles.solver import Solver, outcome_of
from ds101.puzzles.variant import Variant
from ds101.text import counted
from ds101.verdict import Verdict
from ds101.world.mistakes.causes import mistakes_in
from ds101.world.watchdog import handler_timeout

SLICE = 0.02  # The seconds for which a search runs before the kernel looks for the player's next click.
STUCK_AFTER = 2.0  # The seconds after which a handler counts as an endless loop.
FAIR_RUNS = 60  # The number of random runs in which a fix must finish.
ENOUGH_FAILURES = 8  # The shortest of this many failing runs is shown.
POSITIONS_PER_SLICE = 20  # The number of positions from which a variant's runs are played in one slice.
DEEPER_SEARCH = 10  # The factor by which the first search grows if it stops short of the original bug's depth.


class Attack:
    """An attack on a fix for a level. It does its work in `advance`.

    Attributes:
        code: The fix to which the verdict applies.
        verdict: None while the attack is running. It is HOLDS only if the last search was exhaustive, in which case it
            has covered every run of the first. Otherwise, a fix without a counterexample is INCONCLUSIVE.
        summary: The result in a few sentences.
        is_accepted: True if the fix has been through all phases, and none of them found a problem.
        error: The traceback, if the fix could not be run.
        mistakes: The beginners' mistakes in a fix that has a counterexample.
        fixed: The level with the fix, if it could be loaded.
        game: If there is a counterexample, the game in which it takes place.
        counterexample: The moves of the counterexample.
        positions: The number of positions searched so far.
    """

    def __init__(self, name: str, fix: str) -> None:
        self.code = fix
        self.verdict: Verdict | None = None
        self.summary = ""
        self.is_accepted = False
        self.error = ""
        self.mistakes = ""
        self.fixed: LoadedLevel | None = None
        self.game: Game | None = None
        self.counterexample: list[Move] = []
        self.positions = 0
        self._activity = "trying the moves that you had"
        self._setting = ""  # The budgets or the variant of the current phase, which a counterexample states.
        self._work = self._phases(name, fix)

    @property
    def progress(self) -> str:
        """One sentence on how far the attack has come."""
        return f"The model checker has searched {counted(self.positions, 'position')}, and is {self._activity}."

    def advance(self) -> None:
        """Continue the attack for a moment, unless it has ended."""
        if self.verdict is not None:
            return
        try:
            with handler_timeout(STUCK_AFTER):
                next(self._work, None)
        except (Exception, SystemExit) as error:  # The fix can raise anything.
            self.error = "\n".join(format_error(error))
            self._end(Verdict.BROKEN, "Your code could not be run.")

    def finish(self) -> Attack:
        """Run the attack to its end, and return it."""
        while self.verdict is None:
            self.advance()
        return self

    def __repr__(self) -> str:
        return f"{self.summary}\n{self.error or self.mistakes}".strip() or self.progress

    def _phases(self, name: str, fix: str) -> Iterator[None]:
        self.fixed = load(name, fix)
        level = self.fixed.level
        try:
            stepper = Stepper(level.rules())
        except ImpossibleStep, MalformedSchedule:
            yield from self._search_without_opening(level)
            return
        coarse = yield from self._search_players_moves(level, stepper)
        if self.verdict is None and level.finishes is not None:
            yield from self._check_progress(level, level.finishes)
        for variant in level.variants:
            if self.verdict is None:
                yield from self._search_variant(level, variant)
        if self.verdict is None:
            fine = yield from self._search_every_interleaving(level)
            if self.verdict is None:
                self._conclude(level, coarse, fine)

    def _search_without_opening(self, level: Level) -> Iterator[None]:
        """Search from the initial state, and reject the fix even if there is no counterexample.

        The level's budgets and limit only suffice after its opening, so this search can miss even the original bug.
        """
        self._activity = "trying runs without the level's opening"
        self._setting = (
            "Your code cannot replay the opening of this level, so the attack dropped it and started from the initial "
            f"state, with {_allowance(level.budgets)}."
        )
        yield from self._search(Stepper(replace(level.rules(), start="")), level.attack_limit)
        if self.verdict is None:
            problem = f"The model checker cannot judge your fix. {self._setting} That can miss even the original bug."
            self._end(Verdict.INCONCLUSIVE, f"{problem} Keep these steps possible: `{level.start}`.")

    def _search_players_moves(self, level: Level, stepper: Stepper) -> Generator[None, None, Solver]:
        """Search at least as deep as par, so that a fix cannot hide the original bug among many new positions."""
        self._setting = f"Like you, it had {_allowance(level.budgets)}."
        for limit in (level.attack_limit, DEEPER_SEARCH * level.attack_limit):
            solver = yield from self._search(stepper, limit)
            if self.verdict is not None or solver.depth >= level.par:
                return solver
        problem = f"{counted(limit, 'position')} do not cover the first {level.par} moves"
        advice = "Try a fix with fewer messages and timers."
        self._end(Verdict.INCONCLUSIVE, f"The model checker cannot judge your fix, because {problem}. {advice}")
        return solver

    def _check_progress(self, level: Level, finishes: PredicateFunction) -> Iterator[None]:
        self._activity = "checking that your fix makes progress"
        budgets = Budgets(drops=int(level.survives_loss))
        self._setting = f"This was a random run with {_allowance(budgets)}."
        stepper = Stepper(replace(level.rules(), budgets=budgets, instant=frozenset()))
        runs = FairRuns(stepper, finishes)
        failures = []
        for seed in range(FAIR_RUNS):
            if failure := runs.play_with_faults(seed):
                failures.append(failure)
            if len(failures) == ENOUGH_FAILURES:
                break
            yield
        if failures:
            self._fail_run(stepper, runs, min(failures, key=lambda failure: len(failure.moves)))

    def _search_variant(self, level: Level, variant: Variant) -> Iterator[None]:
        self._activity = f"trying runs in which {variant.description}"
        self._setting = f"The attack went beyond your moves, to runs in which {variant.description}."
        if variant.start is not None:
            self._setting += " These runs do not use the level's opening."
        stepper = Stepper(variant.apply_to(level.rules()))
        solver = yield from self._search(stepper, variant.limit)
        if self.verdict is not None or variant.finishes is None:
            return
        # Runs from the first position would rarely pass through the few positions in which a fix gets stuck.
        checks = [FairRuns(stepper, variant.finishes, silent) for silent in variant.silent or [""]]
        for number, position in enumerate(solver.reached_by):
            for runs in checks:
                if failure := runs.play_from(position, Random(number)):
                    moves = solver.moves_to(position) + failure.moves
                    self._fail_run(stepper, runs, FailedRun(moves, failure.ending))
                    return
            if number % POSITIONS_PER_SLICE == 0:
                yield

    def _search_every_interleaving(self, level: Level) -> Generator[None, None, Solver]:
        self._activity = "trying every interleaving"
        budgets = level.attack_budgets or level.budgets
        self._setting = f"It had {_comparison(budgets, level)}, and it chose the order of every message."
        rules = replace(level.rules(), budgets=budgets, instant=frozenset(), crashes_in_handlers=True)
        return (yield from self._search(Stepper(rules), level.attack_limit))

    def _search(self, stepper: Stepper, limit: int) -> Generator[None, None, Solver]:
        """Search for a counterexample, and return the finished search."""
        solver = Solver(stepper, stepper.first, limit)
        if Game(stepper).outcome:
            self._break(stepper, [], "Your fix breaks before the first move.")
            return solver
        earlier_positions = self.positions
        while not solver.is_done:
            solver.advance(SLICE)
            self.positions = earlier_positions + len(solver.reached_by)
            yield
        if solver.solution is not None:
            self._break(stepper, solver.solution, _broken_by(solver.solution))
        elif reason := stepper.unsupported:
            self._end(Verdict.INCONCLUSIVE, f"The model checker cannot check your fix: {reason.rstrip('.')}.")
        return solver

    def _conclude(self, level: Level, coarse: Solver, fine: Solver) -> None:
        """Give the verdict on a fix that has no counterexample."""
        positions = counted(self.positions, "position")
        budgets = _comparison(fine.stepper.rules.budgets, level)
        for number, goal in enumerate(coarse.stepper.goals):
            if _reaches(coarse, number) or _reaches(fine, number):
                continue
            if fine.is_exhaustive:
                problem = f"With {budgets}, no run achieves this:"
                self._end(Verdict.BROKEN, f"Your fix does not make progress. {problem} {goal.sentence}")
            else:
                problem = f"The model checker searched {positions} with {budgets}, and found no run that achieves this:"
                self._end(Verdict.INCONCLUSIVE, f"Your fix may not make progress. {problem} {goal.sentence}")
            return

        if fine.is_exhaustive:
            verdict = Verdict.HOLDS
            result = "Your fix holds, and it makes progress. The model checker tried every interleaving"
        else:
            verdict = Verdict.INCONCLUSIVE
            extent = "all of the moves that you had, but only some" if coarse.is_exhaustive else "only some"
            result = (
                "Your fix survived the attack, and it makes progress. "
                f"The attack was bounded: it tried {extent} of the interleavings"
            )
        opening = " after the level's opening" if level.start else ""
        sentences = [f"{result}{opening}, with {budgets}."]
        if level.variants:
            descriptions = ", and runs in which ".join(variant.description for variant in level.variants)
            sentences.append(f"It also tried some runs in which {descriptions}.")
        sentences.append(f"It searched {positions}, and did not check {level.unchecked}.")
        self.is_accepted = True
        self._end(verdict, " ".join(sentences))

    def _fail_run(self, stepper: Stepper, runs: FairRuns, run: FailedRun) -> None:
        summary = f"Your fix does not make progress. {runs.explain(run)}" if run.ending else _broken_by(run.moves)
        self._break(stepper, run.moves, summary)

    def _break(self, stepper: Stepper, moves: list[Move], summary: str) -> None:
        self.game = Game(stepper)
        self.counterexample = moves
        classes = dict.fromkeys(stepper.rules.config.classes.values())
        self.mistakes = "\n\n".join(dict.fromkeys(filter(None, map(mistakes_in, classes))))
        self._end(Verdict.BROKEN, f"{summary} {self._setting}".strip())
        if moves and moves[-1].failure:  # The board shows this error only after the player has replayed the run.
            self.summary += f" In the last move, {outcome_of(stepper, moves[-1].after, moves[-1])}"

    def _end(self, verdict: Verdict, summary: str) -> None:
        self.verdict = verdict
        self.summary = summary


def _reaches(solver: Solver, goal_number: int) -> bool:
    stepper = solver.stepper
    return any(stepper.holds(stepper.goals[goal_number], position.state) for position in solver.reached_by)


def _broken_by(moves: list[Move]) -> str:
    return f"The model checker breaks your fix in {counted(len(moves), 'move')}."


def _allowance(budgets: Budgets) -> str:
    """Describe the budgets of a search, as in "3 timers and no reboots"."""
    return f"{_amount(budgets.timers, 'timer')} and {_amount(budgets.crashes, 'reboot')}"


def _amount(budget: int | None, noun: str) -> str:
    if budget is None:
        return f"unlimited {noun}s"
    return counted(budget, noun) if budget else f"no {noun}s"


def _comparison(budgets: Budgets, level: Level) -> str:
    """Describe the budgets of a search, and those of the player where they differ."""
    pairs = [(budgets.timers, level.budgets.timers, "timer"), (budgets.crashes, level.budgets.crashes, "reboot")]
    smaller = [_amount(players, noun) for attacks, players, noun in pairs if attacks != players]
    return _allowance(budgets) + (f" (you had {' and '.join(smaller)})" if smaller else "")
