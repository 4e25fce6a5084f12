"""Rules are found in the source of a lab, a disabled one is noticed, and its counterexample can be regenerated."""

import re
from dataclasses import replace
from pathlib import Path

import msgspec
import pytest

from autograder.mutants import counterexample_search, counterexamples, labs, listed
from autograder.mutants.counterexample_search import regenerate
from autograder.mutants.counterexamples import load_cases, missing_rules, problems_with, save_cases
from autograder.mutants.rules import rules_of
from ds101.checks.result import holds
from ds101.labs.lab09 import properties
from ds101.labs.specification import find_lab


def case_for(lab, rule):
    return next(case for case in load_cases(lab) if rule in case.rules)


def change_property(monkeypatch, lab, title, **changes):
    changed = replace(find_lab(lab).property(title), **changes)
    monkeypatch.setattr(counterexamples, "property_of_line", lambda *_: changed)


@pytest.mark.parametrize(
    ("lab", "rule"),
    [
        pytest.param("lab11", "add_wins: ONLY_ADDED_ITEMS", id="a call of broken"),
        pytest.param("lab10", "linearizability: violation", id="a check of the library"),
        pytest.param("lab02", "_send: SAME_NUMBER", id="a call of a monitor's alias"),
        pytest.param("lab09", "missed_deadlines: BECOMES_READY", id="a yielded sentence"),
        pytest.param("lab08", "_movement: FEWEST_MOVES", id="a returned sentence"),
        pytest.param("lab01", "_check_expiry: violation", id="a recurring delay"),
        pytest.param("lab09", "linearizability across views > lost_writes", id="a condition"),
        pytest.param("lab09", "linearizability across views > is_linearizable", id="a flag"),
        pytest.param("lab13", "a leader counts > RuleGroup.REDIRECT", id="a rule group"),
        pytest.param("lab12", "a majority first > model checker > check_sent_majorities", id="a separate oracle"),
    ],
)
def test_each_way_of_reporting_a_violation_is_a_rule(lab, rule):
    assert rule in rules_of(lab).names


@pytest.mark.in_ci("lab01", "lab09", "lab13")
@pytest.mark.in_make_test("lab09")
@pytest.mark.slow
@pytest.mark.parametrize("lab", labs())
def test_rewording_every_message_changes_no_name_of_a_rule(lab, monkeypatch):
    before, read_text = rules_of(lab), Path.read_text

    def reword(path, **options):
        # The first word of a string is replaced if a lowercase word follows it, which excludes the code itself.
        return re.sub(r'(?<![\w"])(f?")(?:[A-Z][a-z]*|\{\w+\}) (?=[a-z])', r"\1Reworded ", read_text(path, **options))

    monkeypatch.setattr(Path, "read_text", reword)
    after = rules_of.__wrapped__(lab)
    files = [Path(file) for file, _ in before.sites]
    assert any(reword(path, encoding="utf-8") != read_text(path, encoding="utf-8") for path in files)
    assert after.names == before.names


def test_a_site_is_listed_with_its_file_and_line():
    rules = rules_of("lab09")
    listing = rules.with_location("missed_deadlines: BECOMES_READY")
    file, line = re.fullmatch(r"missed_deadlines: BECOMES_READY, in (.+), line (\d+)", listing).groups()
    assert rules.sites[str(Path(rules.folder, file)), int(line)].name == "missed_deadlines: BECOMES_READY"
    assert rules.with_location("durability") == "durability"


def test_a_property_that_always_holds_is_noticed(monkeypatch):
    change_property(monkeypatch, "lab09", "backup recovery", check=lambda run: holds())
    assert "no longer breaks the rule 'backup recovery'" in next(
        problems_with("lab09", case_for("lab09", "backup recovery"))
    )


def test_a_disabled_condition_is_noticed_although_another_one_breaks_the_property(monkeypatch):
    monkeypatch.setattr(properties, "lost_writes", lambda *_: iter(()))
    case = case_for("lab09", "linearizability across views > lost_writes")
    assert "The result is <broken" in next(problems_with("lab09", case))


def test_a_disabled_oracle_of_the_model_checker_is_noticed(monkeypatch):
    data = find_lab("lab12").property("a majority first").data | {"model_check": lambda view: holds()}
    change_property(monkeypatch, "lab12", "a majority first", data=data)
    assert any(problems_with("lab12", case_for("lab12", "a majority first > model checker > check_sent_majorities")))


def test_a_violation_that_names_no_requirement_is_noticed(monkeypatch):
    monkeypatch.setattr("ds101.labs.lab05.properties.NO_DUPLICATION", None)
    case = case_for("lab05", "no post twice")
    assert not list(problems_with("lab05", case))
    (problem,) = problems_with("lab05", case, needs_requirement=True)
    assert "names no Requirement" in problem


def test_a_mutant_that_crashes_breaks_no_rule(monkeypatch):
    crashing = listed("lab11", "crashing: Look raises an error", {"Seen(sorted(self.state))": "1 / 0"})
    monkeypatch.setattr(counterexamples, "targeted_mutants", lambda _: [crashing])
    case = msgspec.structs.replace(case_for("lab11", "news is everywhere soon"), mutant="crashing")
    assert "ZeroDivisionError" in next(problems_with("lab11", case))


def test_a_rule_that_the_reference_solution_breaks_is_noticed(monkeypatch):
    case = case_for("lab11", "little talk")
    monkeypatch.setattr("ds101.labs.lab11.properties.MAX_MESSAGES", 0)
    (problem,) = problems_with("lab11", case)
    assert problem.startswith("The reference solution breaks 'little talk'")


@pytest.mark.extended
@pytest.mark.slow
def test_regenerating_keeps_the_cases_that_work_and_replaces_the_others(monkeypatch, tmp_path):
    outdated = case_for("lab11", "add_wins: ONLY_ADDED_ITEMS")
    working = [case for case in load_cases("lab11") if case != outdated]
    monkeypatch.setattr(counterexamples, "_path_of", lambda _: tmp_path / "counterexamples.json")
    save_cases("lab11", [*working, msgspec.structs.replace(outdated, mutant="a mutant that has been removed")])

    monkeypatch.setattr(counterexample_search, "BUDGETS", ())
    assert regenerate("lab11") == missing_rules("lab11", working) != []

    monkeypatch.setattr(counterexample_search, "BUDGETS", (2_000,))
    assert regenerate("lab11") == []
    (new,) = set(load_cases("lab11")) - set(working)
    assert not list(problems_with("lab11", new))
