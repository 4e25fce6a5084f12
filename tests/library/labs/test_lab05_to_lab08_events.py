"""In lab05 to lab08, a failure names the event that broke the rule, and says what happened."""

import pytest

from autograder.mutants.counterexamples import load_cases, property_of_line, replay, solution
from ds101.labs.specification import find_lab


def run_step(lab, name, parts):
    (step,) = (step for ladder in find_lab(lab).ladders for step in ladder.steps if step.play.__name__ == name)
    return step.run(parts)


@pytest.mark.parametrize(
    ("lab", "step", "bug", "event", "headline"),
    [
        ("lab05", "holds_answer_back", "only FIFO order", "log n3 shows n2", "n3 delivered n2's post"),
        ("lab05", "keeps_authors_order", "scans the queue once", "log n3 shows n1: One", "n3 did not deliver"),
        ("lab05", "ignores_duplicates", "deduplicates by text", "deliver Post n1 → n2", "(number 2)"),
        ("lab05", "delivers_own_post", "no self-delivery", "deliver Say", "n1 did not deliver"),
        ("lab06", "renews", "new token per renewal", "send Granted n8 → n1", "token=2"),
        ("lab06", "repeats", "no renewals", "start n1", "n1 sent no further Acquire"),
        ("lab06", "writes", "one token", "send Write", "token=1. It should have had token=7."),
        ("lab07", "reports", "early report", "send Done", "n2 sent Done before"),
        ("lab07", "reduces", "sorted values", "deliver Contents", "is ['page 10, page 9']"),
        ("lab07", "notifies", "ignores late clients", "deliver Wait c3", "no reply to c3's Wait"),
        ("lab08", "resends", "no retransmission", "fire RetryDue n1", "NotMine() from n2"),
        ("lab08", "ignores_old_messages", "configuration number ignored", "deliver Configuration n9 → n2", "NotMine"),
    ],
)
def test_a_step_names_its_event(lab, step, bug, event, headline):
    result = run_step(lab, step, solution(lab, bug))
    assert event in repr(result.about[0])
    assert headline in result.headline


@pytest.mark.parametrize(
    ("lab", "rule", "events"),
    [
        ("lab05", "eventual_delivery: violation", ["log", "deliver Post"]),
        ("lab06", "_write: STOPS_IN_TIME", ["send Write", "deliver Granted"]),
        ("lab07", "atomic_output: OWN_TEMPORARY_FILE", ["send Append", "send Append"]),
        ("lab08", "migration_completion: HANDOVERS_END", ["send InstallShard", "deliver ShardInstalled"]),
    ],
)
def test_a_property_names_its_event_and_the_reason(lab, rule, events):
    case = next(case for case in load_cases(lab) if rule in case.rules)
    result = replay(property_of_line(lab, case.replay), solution(lab, case.mutant), case.replay)
    assert [f"{event.kind} {event.type}".strip() for event in result.about] == events


def test_a_step_says_that_a_function_returned_none():
    result = run_step("lab05", "puts_causes_first", {"total_order": lambda _: None})
    assert result.headline.startswith("total_order returned None.")
