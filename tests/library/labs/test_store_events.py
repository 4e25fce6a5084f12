"""A failure in lab09, lab10 or lab11 names the event that broke the rule."""

import pytest

from autograder.mutants import listed, mutant_named
from autograder.mutants.counterexamples import load_cases, property_of_line, simulated_trial, solution
from ds101.checks.wrong_reply import events_about
from ds101.labs.specification import find_lab
from ds101.labs.stages.trial_runner import check_run


def named(trace, result):
    return ", ".join(f"{event.node} {event.kind} {event.type}" for event in events_about(trace, result.about))


def run_step(mutant, name):
    lab = find_lab(mutant.lab)
    (step,) = (step for ladder in lab.ladders for step in ladder.steps if step.play.__name__ == name)
    return step.run(lab.parts_among(mutant.parts()))


@pytest.mark.parametrize(
    ("lab", "bug", "step", "events"),
    [
        ("lab09", "kept queue", "handles_waiting_requests", "n3 send Reply, n3 deliver ViewUpdate"),
        ("lab09", "single Ack", "retransmits", "n4 deliver Forward, n3 deliver Request"),
        ("lab10", "half as a quorum", "counts_different_nodes", "n1 send Done, n3 send Value"),
        ("lab10", "timer not canceled", "refuses_at_deadline", "n1 send Refused, n1 send Done"),
        ("lab11", "broadcast", "gossips", "n1 fire Round"),
        ("lab11", "no tombstones", "spreads_removals", "n1 send Seen, n1 deliver Remove, n1 deliver Gossip"),
    ],
)
def test_a_step_names_its_events(lab, bug, step, events):
    result = run_step(mutant_named(lab, bug), step)
    assert named(result.trace.whole, result).startswith(events)


@pytest.mark.parametrize(
    ("lab", "rule", "events"),
    [
        ("lab09", "durability", "n4 send Reply, n3 send Reply"),
        ("lab09", "backup recovery", "n5 deliver Transfer"),
        ("lab10", "linearizable", "n3 send Value"),
        ("lab10", "majority_availability: MAJORITY_SUFFICES", "n1 deliver Found, n1 deliver Write"),
        ("lab11", "add_wins: ADDITION_WINS", "n1 send Seen, n2 deliver Add"),
    ],
)
def test_a_property_names_its_events(lab, rule, events):
    case = next(case for case in load_cases(lab) if rule in case.rules)
    prop = property_of_line(lab, case.replay)
    stage, nodes, trial = simulated_trial(prop, solution(lab, case.mutant), case.replay)
    run = stage.run(nodes, trial)
    assert named(run.trace, check_run(prop, run)).startswith(events)


def test_a_reply_with_the_wrong_number_is_not_reported_as_silence():
    mutant = listed("lab09", "next number", {"Reply(request.client, seq, value)": "Reply(request.client, 99, value)"})
    assert run_step(mutant, "executes").headline == "n3 sent Reply with seq=99. It should have had seq=1."
