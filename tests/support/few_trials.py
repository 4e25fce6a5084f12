"""A judge that runs only as many trials as it takes to exercise each property. Everything else about it is real."""

from contextlib import contextmanager, nullcontext
from functools import partial
from itertools import count, takewhile
from unittest.mock import patch

from autograder.judge.handler_cache import memory
from ds101.labs.specification import find_lab
from ds101.labs.stages.evaluator import StageEvaluator, missing_evidence

SIMULATIONS = 3  # for each task, unless a property needs more
MAX_STATES = 200  # for each search of the model checker
PROBATION_RUNS = 200  # The judge decides early whether to cache a part, so that a few trials also run uncached.
LATE_HANDLER_RUNS = range(250, 500)  # the second half of the first growth trial


class FewTrials(StageEvaluator):
    """An evaluator that leaves a stage once the task has had its minimum of trials and the property was exercised.

    Real processes are slow to start, so only a lab's last task is certain to run on them.
    """

    def __init__(self, parts, asked, effort):
        super().__init__(parts, asked, effort)
        is_last_task = find_lab(asked[0].lab).parts[-1] in parts
        self._minimum = {"simulation": SIMULATIONS, "processes": 1 if is_last_task else 0}
        for runner in self._runners.values():
            if runner.stage.kind == "orders":
                runner.states = MAX_STATES
            else:
                runner.search = partial(self._search_briefly, runner, runner.search)

    def _search_briefly(self, runner, search, prop):
        with short_growth_trials() if runner.stage.name == "CompactStore, growth" else nullcontext():
            yield from takewhile(lambda _: self._needs_trial(runner, prop), search(prop))

    def _needs_trial(self, runner, prop):
        kind = runner.stage.kind
        if sum(other.runs for other in self._runners.values() if other.stage.kind == kind) < self._minimum[kind]:
            return True
        stages = [stage for stage in prop.stages if stage.name in self._runners and stage.kind in (kind, "simulation")]
        outcomes = [self._runners[stage.name].outcomes[prop.title] for stage in stages]
        if missing_evidence(outcomes):
            return True
        if any(outcome.held for outcome in outcomes):
            return False
        return runner.runs < SIMULATIONS or runner.stage is stages[-1]


@contextmanager
def short_growth_trials():
    """Measure lab13's nodes after 120 requests instead of 2,000, with the least favorable sample of handler runs.

    The judge repeats a random sample of the runs, which must not change a measurement. Here, only late runs are chosen.
    """
    memory.forget("CompactStore")  # In a full trial, the judge stops caching this part, whose states never recur.
    numbers = count(1)
    lengths = {"FEW_REQUESTS": 60, "MANY_REQUESTS": 120}
    with (
        patch.multiple("ds101.labs.lab13.scenarios.systems", **lengths, MEASURED_REQUESTS=40),
        patch.multiple("ds101.labs.lab13.properties", **lengths),
        patch("autograder.judge.evasion_check.evasion.is_due", lambda: next(numbers) in LATE_HANDLER_RUNS),
    ):
        yield


def call_with_few_trials(function, *arguments):
    """Call a function, and make the checks that it runs in this process use `FewTrials`."""
    with (
        patch("ds101.labs.stages.evaluator.StageEvaluator", FewTrials),
        patch("autograder.judge.handler_cache.PROBATION_RUNS", PROBATION_RUNS),
    ):
        return function(*arguments)
