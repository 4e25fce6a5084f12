"""A report names a ruled-out technique once, as the cause, and never offers one as the excuse for a bug."""

from types import SimpleNamespace

import pytest
from cards import terminal_text
from lab_techniques import BLOCKED, Technique
from resending import resending
from short_checks import limit_trials

from autograder.mutants import Mutant, mutant_named, mutants_of
from autograder.mutants.lab12.extensions import PRE_VOTE
from ds101.checking.checker import Checker
from ds101.checks.result import Requirement, broken
from ds101.labs import judge
from ds101.labs.lab04 import Forward
from ds101.labs.lab07.given import JOBS, Task
from ds101.labs.lab07.harness import Memory
from ds101.labs.lab07.properties import _output_error
from ds101.labs.ruled_out import RuledOut, attributed
from ds101.labs.specification import Effort, find_lab
from ds101.reports import html_layout

SIMULATION = frozenset({"simulation"})
TECHNIQUES = {technique.name: technique for technique in BLOCKED}


def unexplained_report(lab, parts, is_asked):
    """Check some properties in the simulation, without the cost of shrinking a failure."""
    specification = find_lab(lab)
    asked = tuple(filter(is_asked, specification.properties))
    checker = Checker(specification, specification.parts_among(parts), asked, Effort(worlds=SIMULATION), explain=False)
    *_, (report, _) = checker.reports()
    return report


def report_on_task(technique: Technique):
    needs = find_lab(technique.lab).property(technique.title).needs
    return unexplained_report(technique.lab, technique.parts(), lambda prop: prop.needs == needs)


@pytest.mark.in_make_test("hedging after a delay", "pre-vote")
@pytest.mark.in_ci("hedging after a delay", "pre-vote", "read index")
@pytest.mark.slow
@pytest.mark.parametrize("technique", BLOCKED, ids=repr)
def test_the_report_on_a_correct_solution_names_the_rule_once_and_no_violation(technique, monkeypatch, count):
    limit_trials(monkeypatch, count(4, None))
    report = report_on_task(technique)
    assert report.lab.property(technique.title).title in report.broken
    assert report.ruled_out.keys() == report.broken
    for text in (report.text(), terminal_text(report), html_layout.without_debugger(report)):
        assert text.count("rules out") == text.count(technique.rule) == text.count("✗") == 1


@pytest.mark.slow
def test_a_replay_names_the_same_rule():
    parts = TECHNIQUES["pre-vote"].parts()
    result = judge("lab12", *parts, only="vote counting", worlds=SIMULATION).findings["a candidate counts votes"]
    (replayed,) = judge("lab12", *parts, replay=result.replay).findings.values()
    assert isinstance(result.rule, RuledOut)
    assert (replayed.rule, replayed.headline) == (result.rule, result.headline)


@pytest.mark.slow
def test_a_stale_read_is_a_bug_although_it_bypasses_the_log():
    parts = mutant_named("lab13", "local reads").parts()
    report = unexplained_report("lab13", parts, lambda prop: prop.display_name == "linearizability")
    assert "✗ linearizability" in report.text()
    assert not report.ruled_out


@pytest.mark.extended
def test_a_lease_that_never_expires_is_a_bug():
    code = """
class Store(Store):
    def add(self, request, client):
        if self.role == "leader" and request.value is None and self.entries.term_at(self.committed) == self.term:
            self.send(client, Reply(self.values.get(request.key)))
        else:
            super().add(request, client)
"""
    parts = Technique("lab13", "endless lease", "", code).parts()
    report = unexplained_report("lab13", parts, lambda prop: prop.display_name == "linearizability")
    assert "✗ linearizability" in report.text()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edits", "name"),
    [
        ({"self.see(request.term)": "pass"}, "term monotonicity"),
        (PRE_VOTE | {"self.voted_for in (None, candidate) and ": ""}, "one vote per term"),
    ],
    ids=["without adopting terms", "pre-vote with two votes"],
)
def test_a_bug_that_resembles_or_accompanies_a_technique_is_reported(edits, name):
    parts = Mutant("lab12", "buggy", "", edits, frozenset()).parts()
    report = unexplained_report("lab12", parts, lambda prop: prop.display_name == name)
    assert f"✗ {name}" in report.text()


# The tests above have bugs in the two Raft labs.
@pytest.mark.in_ci("lab03", "lab04", "lab07")
@pytest.mark.slow
@pytest.mark.parametrize("lab", ["lab03", "lab04", "lab07", "lab12", "lab13"])
def test_no_listed_bug_is_excused(lab, count):
    for mutant in mutants_of(lab)[: count(1, None)]:
        report = unexplained_report(lab, mutant.parts(), lambda prop, mutant=mutant: prop.title in mutant.breaks)
        assert not report.ruled_out, mutant


def test_an_exception_while_looking_for_a_technique_leaves_the_violation_as_it_is():
    symptom = Requirement("A node replies.", "Does it?")
    rule = RuledOut("This lab rules out waiting.", "Reply at once.", symptoms=(symptom,), find=lambda run: run.trace)
    result = broken("n1 did not reply.", rule=symptom)
    assert attributed(result, None, [rule]) is result


@pytest.mark.slow
def test_taking_an_old_ack_for_an_answer_is_no_grace_period():
    code = """
class Prober(Prober):
    def start(self):
        self.highest = dict.fromkeys(self.peers, 0)
        super().start()
    def conclude(self, target, answered):
        super().conclude(target, self.highest[target] >= self.number)
    def receive_ack(self, ack, sender):
        if ack.origin == self.id and self.target:
            self.highest[self.target] = max(self.highest[self.target], ack.number)
        super().receive_ack(ack, sender)
"""
    lab = find_lab("lab03")
    parts = Technique("lab03", "highest Ack", "", code).parts()
    effort = Effort(10, worlds=SIMULATION)
    *_, (report, _) = Checker(lab, lab.parts_among(parts), (lab.property("probe completeness"),), effort).reports()
    assert report.broken
    assert not report.ruled_out


def test_a_report_names_both_causes_if_lost_values_look_like_a_combiner():
    job = SimpleNamespace(JOB=JOBS["latest"], INPUT=[[("a", "1"), ("a", "2")]], outputs=lambda _: ["map-0-0"])
    files = Memory()
    files.append("map-0-0", "a", "2")
    _, error = _output_error(Task("map", 0), job, files)
    assert "either applied `reduce` to the values or lost" in error


@pytest.mark.slow
def test_sending_a_forward_twice_is_no_hedging():
    parts = resending("lab04", "twice", part="Balancer", kind=Forward)
    report = unexplained_report("lab04", parts, lambda prop: prop.title == "exactly one reply")
    assert "a backend executes every copy" in report.findings["exactly one reply"].headline
    assert "hedged" not in report.text()
