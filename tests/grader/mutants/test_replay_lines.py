"""A report's replay line repeats the run that the report shows, and no correct solution fails it."""

from itertools import count as counter
from random import Random

import pytest
from listed_mutants import for_each_mutant

from autograder.mutants import REFERENCE, labs, mutant_named
from autograder.mutants.agreement import is_simulated
from autograder.mutants.counterexamples import load_cases, property_of_line, simulated_trial, solution
from autograder.mutants.replay_lines import false_alarms, problems_with_line, problems_with_report
from ds101.labs import judge
from ds101.labs.lab08.scenarios import OPERATOR
from ds101.labs.lab12.given import RequestVote
from ds101.labs.lab13.given import AppendEntries
from ds101.labs.lab13.scenarios.log_histories import smaller_values, takeover
from ds101.labs.specification import find_lab
from ds101.labs.stages.explanations import explain_failure
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.labs.stages.trial_runner import check_run
from ds101.model.mode import LAB_MODE
from ds101.trials import FullTrials
from ds101.trials.shrinking import shrink_budget
from ds101.trials.shrinking.reductions import requests_of, with_parts
from ds101.verdict import Verdict

LABS = [lab for lab in labs() if is_simulated(lab)]


@pytest.mark.in_make_test("lab06")
@pytest.mark.in_ci("lab06", "lab10", "lab12", "lab13")
@pytest.mark.slow
@pytest.mark.sample(1)
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("lab", LABS)
def test_a_stored_counterexample_stays_legal_and_repeatable_when_it_is_shrunk(lab, count, monkeypatch):
    monkeypatch.setattr(explain_failure, "MAX_SHRINK_WORK", count(5_000, explain_failure.MAX_SHRINK_WORK))
    shown = [case for case in load_cases(lab) if property_of_line(lab, case.replay).data.get("show_run", True)]
    cases = sorted((case for case in shown if ": day " in case.replay), key=lambda case: len(case.replay))
    for case in cases[len(cases) // 2 :][: count(1, len(cases))]:
        prop, parts = property_of_line(lab, case.replay), solution(lab, case.mutant)
        stage, nodes, trial = simulated_trial(prop, parts, case.replay)
        with LAB_MODE.applied():
            run = stage.run(nodes, trial)
            result = check_run(prop, run)
            reported = stage.failure(trial, result, run).explain(prop, parts, result)
        assert reported.rule == result.rule
        assert list(problems_with_line(lab, parts, reported)) == []


@pytest.mark.soak
@pytest.mark.parametrize("lab", LABS)
def test_no_correct_solution_fails_a_stored_line(lab):
    assert [alarm for case in load_cases(lab) for alarm in false_alarms(lab, case.replay)] == []


@pytest.mark.soak
@pytest.mark.sample(15)
@for_each_mutant(LABS)
def test_no_correct_solution_fails_the_line_of_a_listed_mutant(mutant):
    assert problems_with_report(mutant) == []


@pytest.mark.slow
def test_a_crash_in_the_model_checker_is_replayed_with_the_same_headline():
    assert problems_with_report(mutant_named("lab07", "one current task")) == []


@pytest.mark.slow
@pytest.mark.extended
def test_a_wrong_reply_in_the_model_checker_is_replayed_with_the_same_headline():
    assert problems_with_report(mutant_named("lab10", "last arrival wins")) == []


@pytest.mark.slow
def test_a_run_whose_shrinking_ran_out_of_time_is_replayed_with_the_same_violation(monkeypatch):
    monkeypatch.setattr(shrink_budget, "monotonic", counter(step=10).__next__)  # The machine is very busy.
    mutant = mutant_named("lab06", "no fencing")
    report = judge("lab06", *mutant.parts(), only=min(mutant.breaks), worlds=frozenset({"simulation"}))
    reported = report.findings[report.first]
    assert shrink_budget.OUT_OF_TIME in reported.headline
    assert list(problems_with_line("lab06", find_lab("lab06").parts_among(mutant.parts()), reported)) == []


@pytest.mark.slow
def test_a_retired_server_keeps_its_handover():
    prop, parts = find_lab("lab08").property("transfers end"), solution("lab08", REFERENCE)
    (stage,) = (stage for stage in prop.data["stages"] if stage.name == "Bank, a retired server")
    trial = next(stage.trials(Random(1), 1))
    idle = with_parts(trial, ())
    with_handover = idle.with_workload(tuple(client for client in trial.workload if client[0] == OPERATOR))
    for smaller, is_legal in ((idle, False), (with_handover, True)):
        with LAB_MODE.applied():
            result = check_run(prop, stage.run(nodes_for(stage, parts), smaller))
        assert (result.verdict is not Verdict.BROKEN, stage.shrinking.is_legal(trial, smaller)) == (is_legal, is_legal)


def total_of_values(trial):
    appends = [request for request in requests_of(trial) if isinstance(request, AppendEntries)]
    votes = [request for request in requests_of(trial) if isinstance(request, RequestVote)]
    lengths = [message.prev_log_index + len(message.entries) for message in appends]
    return sum([*lengths, *(vote.last_log_index for vote in votes), *(message.term for message in (*appends, *votes))])


def test_smaller_raft_scripts_still_satisfy_log_matching(count):
    for trial in FullTrials(takeover, count(10, 500))(Random(1)):
        variants = [smaller for smaller in smaller_values(trial) if smaller != trial]
        assert variants
        for smaller in variants:
            assert total_of_values(smaller) < total_of_values(trial)
            known = {}  # An index and a term determine an entry and the term of its predecessor.
            for message in (request for request in requests_of(smaller) if isinstance(request, AppendEntries)):
                assert (message.prev_log_index == 0) == (message.prev_log_term == 0)
                previous = message.prev_log_term
                for index, entry in enumerate(message.entries, start=message.prev_log_index + 1):
                    assert previous <= entry.term <= message.term
                    assert known.setdefault((index, entry.term), (entry, previous)) == (entry, previous)
                    previous = entry.term
