"""The ranking of steps, and the leads of a counterexample outside a lab."""

from math import inf

import pytest
from gauge_lab import Overwriting, is_observed, never_decreases

from ds101.debugger.analysis import EARLIER, LAST, LATEST, find_leads
from ds101.debugger.facts import StepProfile
from ds101.debugger.ranking import Spectrum
from ds101.trials import Counterexample, Trial
from ds101.verdict import Verdict

pytestmark = pytest.mark.usefixtures("unhurried_analysis")


def step(outcome, *conditions):
    return StepProfile("Ping", frozenset({outcome}), frozenset(conditions))


def counterexample(node, check=never_decreases):
    trials = (Trial(2, seed, 1.0) for seed in range(20))
    trial = next(trial for trial in trials if never_decreases(trial.run(node)).verdict is Verdict.BROKEN)
    return Counterexample.replay(trial.line(), node, check)


def test_the_step_that_only_failing_runs_have_comes_first_even_if_it_is_early():
    spectrum = Spectrum({"e1": step("acked", "stale"), "e2": step("acked"), "e3": step("acked")})
    spectrum.add([step("acked", "stale")], failed=True)
    spectrum.add([step("acked")], failed=False)
    first, second = spectrum.suspects()
    assert (first.event, first.fact.condition, first.failing, first.passing) == ("e1", "stale", 2, 0)
    assert spectrum.score(first.fact) == 1
    assert second.event == "e3"


def test_steps_of_one_type_under_the_same_condition_are_listed_once():
    spectrum = Spectrum({"e1": step("stored"), "e2": step("acked", "stale"), "e3": step("ignored", "stale")})
    spectrum.add([step("acked"), step("ignored")], failed=False)
    spectrum.add([step("stored"), step("acked"), step("ignored")], failed=False)
    assert [suspect.event for suspect in spectrum.suspects()] == ["e3", "e1", "e2"]


def test_a_counterexample_leads_to_the_faulty_step():
    old, new = counterexample(Overwriting).debug().leads[0].step.attributes["number"]
    assert int(new) < int(old)


def test_a_check_that_raises_for_other_seeds_does_not_prevent_debugging():
    def fragile(run):
        if is_observed():
            raise KeyError
        return never_decreases(run)

    assert counterexample(Overwriting, fragile).debug().leads[0].reason == LATEST


def spectrum_of(failing, failing_runs, passing, passing_runs):
    """Return a spectrum of one step, whose fact these numbers of runs have."""
    spectrum = Spectrum({"e1": step("acked")})
    for number in range(1, failing_runs):
        spectrum.add([step("acked")] if number < failing else [], failed=True)
    for number in range(passing_runs):
        spectrum.add([step("acked")] if number < passing else [], failed=False)
    return spectrum


@pytest.mark.parametrize(
    ("counts", "is_evidence"),
    [
        ((29, 29, 27, 27), False),
        ((40, 40, 30, 40), False),
        ((10, 20, 12, 30), False),
        ((1, 20, 0, 30), False),
        ((1, 1, 15, 30), False),
        ((3, 20, 20, 30), False),
        ((20, 20, 0, 0), False),
        ((40, 40, 29, 40), True),
        ((1, 1, 0, 30), True),
        ((12, 20, 2, 30), True),
    ],
)
def test_a_fact_is_evidence_only_if_it_is_clearly_more_frequent_in_failing_runs(counts, is_evidence):
    spectrum = spectrum_of(*counts)
    (suspect,) = spectrum.suspects()
    assert spectrum.distinguishes(suspect.fact) == is_evidence


def test_a_step_cites_a_rarer_fact_if_every_run_has_its_best_one():
    spectrum = Spectrum({"e1": step("acked", "stale")})
    for number in range(20):
        spectrum.add([step("acked", "stale") if number < 8 else step("acked")], failed=True)
        spectrum.add([step("acked")], failed=False)
    (suspect,) = spectrum.suspects()
    assert (suspect.fact.condition, suspect.failing, suspect.passing) == ("stale", 9, 0)


def test_leads_cite_no_runs_if_the_outcome_is_unrelated_to_the_steps():
    recording = counterexample(Overwriting).debug().recording
    runs = (lambda failed=failed: (recording.repeat(), failed) for failed in [True, False] * 5)
    leads = find_leads(recording, [runs], [], inf)
    last = next(step for step in reversed(recording.steps) if step.lines)
    assert [lead.reason for lead in leads] == [LAST if lead.step is last else EARLIER for lead in leads]
    assert {lead.reason for lead in leads} == {LAST, EARLIER}
