"""The search for a smaller trial that fails a check in the same way. reductions.py has the candidates.

Any removal changes the random draws in the rest of the run, so the smaller trials are also tried with other seeds.
"""

import warnings
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import islice, takewhile
from typing import Any

from ds101.checks.result import CheckResult
from ds101.shrink import shrink_sequence
from ds101.trace import Trace
from ds101.trials.arguments import check_number
from ds101.trials.evaluation import Check, Checks, evaluate, same_rule, trial_check
from ds101.trials.shrinking import reductions
from ds101.trials.shrinking.reductions import DEFAULT_RULES, Part, ShrinkRules
from ds101.trials.shrinking.shrink_budget import MAX_RUNS, OUT_OF_TIME, ShrinkBudget
from ds101.trials.shrinking.truncation import truncate_at_violation
from ds101.trials.trial import Nodes, Run, Trial, check_failing_trial, invariants_from
from ds101.verdict import Verdict

SEEDS = 8  # The number of seeds to try for each smaller trial, in addition to its own.
MAX_CONFIRMATIONS = 4
TRUNCATION_COST = 2  # Finding the violation takes about as long as this many runs.

Shown = Callable[[CheckResult, Trace], Trace]  # Returns the part of a failing run that a report shows.


def whole_trace(_: CheckResult, trace: Trace) -> Trace:
    """Show all of a failing run."""
    return trace


class Shrinker:
    """A search that keeps the smallest failing trial so far. Its run never has more events than the original run.

    Args:
        trial: A trial that fails the check.
        nodes: A node class, or a mapping from node names to classes.
        check: The check. A smaller trial counts only if it breaks the same rule.
        budget: The limits on the search.
        rules: What the system model permits.
        safety: True if the check is a safety property, so that a run ends at its violation.
        shown: Returns the part of a run that a report shows, which must not grow either.

    Attributes:
        trial: The smallest failing trial so far.
        run: Its run, or None if the original trial could not be repeated within the budget.
        earlier: The failing trials that `trial` has replaced, beginning with the original.
    """

    def __init__(
        self,
        trial: Trial,
        nodes: Nodes,
        check: Check,
        budget: ShrinkBudget,
        rules: ShrinkRules = DEFAULT_RULES,
        *,
        safety: bool = False,
        shown: Shown = whole_trace,
    ) -> None:
        self.trial = self._original = trial
        self.earlier: list[Trial] = []
        self.run: Run | None = None
        self.check = check
        self._nodes = nodes
        self._budget = budget
        self._rules = rules
        self._safety = safety
        self._shown = shown
        self._recovery = 0.0 if safety else reductions.recovery_time(trial)
        self._watch = False
        self._abbreviates = trial.script is not None and not safety
        self._max_sizes: tuple[int, ...] = ()
        self._begin()

    def _begin(self) -> None:
        # Recording attribute changes is slow, so skip it unless the check needs them.
        for watch in (False, True):
            run = self._perform(self.trial, watch)
            if run is None:
                return
            answer = evaluate(self.check, run)
            if answer.verdict is Verdict.BROKEN:
                self._budget.limit_to(run)
                self._watch = watch
                self.check = same_rule(self.check, answer)
                self.run, self._max_sizes = self._measured(run, answer)
                self._trim()
                return
        if self._abbreviates:  # The failure comes after a long wait that succeeds.
            self._abbreviates = False
            self._begin()

    def _perform(self, trial: Trial, watch: bool) -> Run | None:
        """Run a trial. A few runs that wait for the adversary's whole deadline would use up the budget."""
        return self._budget.run(trial.abbreviated() if self._abbreviates else trial, self._nodes, watch=watch)

    def confirmed(self) -> Trial:
        """Return the smallest trial so far that also fails if its script is not abbreviated."""
        if not self._abbreviates:
            return self.trial
        for trial in [*self.earlier, self.trial][::-1][:MAX_CONFIRMATIONS]:
            if evaluate(self.check, trial.run_unchecked(self._nodes)).verdict is Verdict.BROKEN:
                return trial
        return self._original

    def remove_in_bulk(self) -> None:
        """Remove nodes and whole clients, then faults and calls by delta debugging, and then reduce the values."""
        self._repeat(lambda trial: reductions.with_fewer_nodes(trial, self._rules.min_nodes))
        if self.trial.script is None:
            self._repeat(reductions.without_one_group)
        else:
            self._sweep(reductions.without_one_group)
        start = self.trial
        parts = reductions.parts_of(start)

        def attempt(kept: Sequence[Part]) -> tuple[None, Sequence[Part]] | None:
            if len(kept) == len(parts):
                return None, kept
            if self._is_over:
                return None
            return (None, kept) if self._accept(reductions.with_parts(start, set(kept))) else None

        shrink_sequence(parts, attempt)
        self._trim()
        self._repeat(self._with_simpler_setup)

    def remove_one_by_one(self) -> None:
        """Make single reductions, with several seeds each, until none of them fails."""
        self._repeat(self._with_other_seeds)

    @property
    def _is_over(self) -> bool:
        return self.run is None or self._budget.is_spent

    def _repeat(self, smaller: Callable[[Trial], Iterable[Trial]]) -> None:
        while any(map(self._accept, takewhile(lambda _: not self._is_over, smaller(self.trial)))):
            self._trim()

    def _sweep(self, smaller: Callable[[Trial], Iterable[Trial]]) -> None:
        """Go through the reductions once. For a long script, starting over after each success wastes the budget."""
        rejected = 0
        while not self._is_over:
            candidate = next(islice(smaller(self.trial), rejected, None), None)
            if candidate is None:
                return
            if not self._accept(candidate):
                rejected += 1

    def _with_simpler_setup(self, trial: Trial) -> Iterator[Trial]:
        yield from reductions.with_fewer_nodes(trial, self._rules.min_nodes)
        yield from reductions.shorter(trial, self._recovery)
        yield from (simpler for simpler in self._rules.simpler(trial) if simpler != trial)

    def _with_other_seeds(self, trial: Trial) -> Iterator[Trial]:
        for seed in dict.fromkeys([trial.seed, *range(SEEDS)]):
            reseeded = replace(trial, seed=seed)
            yield from self._with_simpler_setup(reseeded)
            yield from reductions.without_one_group(reseeded)
            yield from reductions.without_one_part(reseeded)

    def _trim(self) -> None:
        """Remove everything that follows a safety violation, so that later candidates run in less time."""
        if self._safety and self.run is not None and not self._is_over:
            trimmed = reductions.until_end_of(self.trial, self.run)
            if trimmed != self.trial:
                self._accept(trimmed)

    def _accept(self, candidate: Trial) -> bool:
        """Make a candidate the current trial if it is legal, fails in the same way, and is not too long."""
        if not self._rules.is_legal(self._original, candidate):
            return False
        run = self._perform(candidate, self._watch)
        if run is None or (answer := evaluate(self.check, run)).verdict is not Verdict.BROKEN:
            return False
        run, sizes = self._measured(run, answer)
        if any(size > limit for size, limit in zip(sizes, self._max_sizes, strict=True)):
            return False
        self.earlier.append(self.trial)
        self.trial = candidate
        self.run = run
        return True

    def _measured(self, run: Run, answer: CheckResult) -> tuple[Run, tuple[int, ...]]:
        """Return a failing run up to its violation, with its number of events and the number that a report shows."""
        if self._safety:
            self._budget.spend(TRUNCATION_COST * len(run.trace))
            run = truncate_at_violation(run, self.check)
            answer = evaluate(self.check, run)
        return run, (len(run.trace), len(self._shown(answer, run.trace)))


def shrink_trial(
    trial: Trial,
    nodes: Nodes,
    check: Checks | None = None,
    most_runs: int = MAX_RUNS,
    *,
    invariants: Any = (),
    allow_exceptions: bool = False,
) -> Trial:
    """Find a smaller trial with the same nodes that breaks the same rule of a check. A long search shows its progress.

    Args:
        trial: A trial that fails the check.
        nodes: A node class, or a mapping from node names to classes.
        check: A function of a `Run`, as for `first_failure`.
        most_runs: The maximum number of trials to run. The search also ends after 500,000 events in total.
        invariants: Functions of a `View`, as for `first_failure`.
        allow_exceptions: Whether an error in a handler is left to the check, as for `first_failure`.

    Returns:
        The smallest failing trial that was found.
    """
    check_failing_trial(trial, nodes)
    check_number("most_runs", most_runs, finite=False)
    trial = trial._checking(invariants_from(invariants, allow_exceptions))
    with ShrinkBudget(runs=most_runs) as budget:
        shrinker = Shrinker(trial, nodes, trial_check(check, allow_exceptions, bool(trial.invariants)), budget)
        shrinker.remove_in_bulk()
        shrinker.remove_one_by_one()
    if budget.remark == OUT_OF_TIME:  # The other limits are the documented ones, and the same on every machine.
        warnings.warn(OUT_OF_TIME, stacklevel=2)
    return shrinker.confirmed()._checking(None)
