"""Shrinking a case so that it still breaks the same rules. A report's shrinking may drift to a different one."""

import msgspec

from autograder.mutants.counterexamples import (
    Case,
    case_line,
    problems_with,
    property_of_line,
    rules_broken_in,
    simulated_line,
    simulated_trial,
    solution,
)
from autograder.mutants.rule_tracing import rules_broken_by
from ds101.checks.result import CheckResult, broken, holds
from ds101.labs.specification import Property
from ds101.shrink import shrink
from ds101.trials import Run
from ds101.trials.shrinking.shrink_budget import ShrinkBudget
from ds101.trials.shrinking.shrinker import Shrinker

# Larger budgets gain little, because the search tries small cases and trials first.
MAX_RUNS, MAX_WORK = 8, 20_000


def shrunk(lab: str, case: Case) -> Case:
    """Return a smaller version of a case if one works. A schedule from the model checker is already the shortest."""
    prop = property_of_line(lab, case.replay)
    line = _simpler_test_case(prop, case) if "simpler" in prop.data else _smaller_trial(prop, case)
    smaller = Case(case.mutant, case.rules, line)
    return case if smaller == case or any(problems_with(lab, smaller)) else smaller


def _smaller_trial(prop: Property, case: Case) -> str:
    def check(run: Run) -> CheckResult:
        return broken("") if rules_broken_by(prop, run).issuperset(case.rules) else holds()

    simulated = simulated_trial(prop, solution(prop.lab, case.mutant), case.replay)
    if simulated is None or not prop.shows_run:  # Such a property measures a fixed workload.
        return case.replay
    stage, nodes, trial = simulated
    budget = ShrinkBudget(MAX_WORK)
    shrinker = Shrinker(trial, nodes, check, budget, stage.shrinking, safety=not prop.is_liveness)
    shrinker.remove_in_bulk()
    shrinker.remove_one_by_one()
    return simulated_line(prop, stage, shrinker.trial)


def _simpler_test_case(prop: Property, case: Case) -> str:
    def breaks_rules(test_case: object) -> bool:
        rules, _ = rules_broken_in(prop.lab, case.mutant, case_line(prop, test_case))
        return rules == case.rules

    original = msgspec.json.decode(case.replay.removeprefix(prop.title), type=prop.data["case"])
    return case_line(prop, shrink(original, prop.data["simpler"], breaks_rules, range(MAX_RUNS)))
