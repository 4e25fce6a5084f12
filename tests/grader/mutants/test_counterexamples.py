"""Every rule of every property can fail: a stored run breaks it with a mutant, but not with the reference solution."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from autograder.mutants import REFERENCE, labs
from autograder.mutants.agreement import is_simulated
from autograder.mutants.counterexamples import (
    REGENERATE,
    Case,
    load_cases,
    missing_rules,
    problems_with,
    property_of_line,
    solution,
    unreachable_rules,
)
from autograder.mutants.rules import rules_of
from ds101.labs.lab01.properties.substitution import DependentPart

SOCKET_PARTS = {"exchange", "serve"}
# The titles of the properties whose statement is their only rule. A violation of any other one names a `Requirement`.
SINGLE_RULE: dict[str, set[str]] = {
    "lab01": {"nothing too large is sent"},
    "lab02": set(),
    "lab03": set(),
    "lab04": {"recovery from a retry storm"},
    "lab05": {
        "sent before received",
        "a node's own events",
        "happened before, smaller time",
        "happened before, smaller vector",
        "told apart",
        "causes first",
        "all sort alike",
        "your own at once",
        "no answer before its question",
        "every post everywhere",
    },
    "lab06": {"no write from the past", "somebody writes"},
    "lab07": set(),
    "lab08": {"the sum stays the same"},
    "lab09": set(),
    "lab10": {"linearizable"},
    "lab11": {"little talk"},
    "lab12": {"one leader a term"},
    "lab13": {"a state that stays small"},
    "lab14": {
        "bounded state",
        "fast store's bounded state",
        "cheap reads",
        "few messages under load",
        "quick recovery",
        "small messages",
        "deletion of moved shards",
    },
}


def uses_sockets(case: Case) -> bool:
    return not SOCKET_PARTS.isdisjoint(property_of_line("lab01", case.replay).needs)


def problems_of(lab: str, case: Case) -> list[str]:
    has_several_rules = case.rules[0] not in SINGLE_RULE.get(lab, ())
    return list(problems_with(lab, case, needs_requirement=has_several_rules))


def assert_no_problems(lab: str, cases: list[Case]) -> None:
    problems = [problem for case in cases for problem in problems_of(lab, case)]
    assert not problems, "\n".join([*problems, f"If the check is right: {REGENERATE}"])


@pytest.mark.parametrize("lab", labs())
def test_every_rule_has_a_counterexample(lab: str) -> None:
    assert missing_rules(lab, load_cases(lab)) == [], REGENERATE


@pytest.mark.in_make_test("lab05")
@pytest.mark.parametrize("lab", labs())
def test_no_rule_has_been_removed(lab: str) -> None:
    stored = {rule for case in load_cases(lab) for rule in case.rules}
    assert stored.union(unreachable_rules(lab)).difference(rules_of(lab).names) == set(), REGENERATE
    assert stored.isdisjoint(unreachable_rules(lab))


@pytest.mark.in_ci("lab05", "lab06", "lab07", "lab08", "lab09", "lab10", "lab11", "lab13")
@pytest.mark.sample(len(labs()))
@pytest.mark.in_make_test("lab05")
@pytest.mark.slow
@pytest.mark.parametrize("lab", [lab for lab in labs() if is_simulated(lab)])
def test_only_the_mutant_breaks_the_rules_of_each_counterexample(lab: str) -> None:
    assert_no_problems(lab, load_cases(lab))


@pytest.mark.cluster
def test_only_the_mutant_breaks_the_rules_of_each_framing_counterexample() -> None:
    assert_no_problems("lab01", [case for case in load_cases("lab01") if not uses_sockets(case)])


@pytest.mark.cluster
@pytest.mark.realtime
def test_only_the_mutant_breaks_the_rules_of_each_socket_counterexample(monkeypatch: pytest.MonkeyPatch) -> None:
    # These mutants have the reference's encode and Decoder, which every failure would otherwise check in full.
    monkeypatch.setattr(DependentPart, "replace_buggy_dependencies", lambda _: False)
    cases = [case for case in reversed(load_cases("lab01")) if uses_sockets(case)]  # The longest waits come first.
    for name in (REFERENCE, *(case.mutant for case in cases)):
        solution("lab01", name)  # Loading replaces `__main__` for a moment, so it must not happen in threads.
    # The cases mostly wait for timeouts, so they run together. One that the others may have delayed then runs alone.
    with ThreadPoolExecutor(4) as pool:
        is_suspect = list(pool.map(lambda case: any(problems_of("lab01", case)), cases))
    assert_no_problems("lab01", [case for case, suspect in zip(cases, is_suspect, strict=True) if suspect])
