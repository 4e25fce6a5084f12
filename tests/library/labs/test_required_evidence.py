"""A property holds only if the trials have shown the evidence that its task requires."""

import sys
from dataclasses import replace
from types import ModuleType

import pytest

from ds101 import Call, Message, Mistake, Node, on
from ds101.checks.result import broken, holds
from ds101.labs import Lab, Property, judge
from ds101.labs.stages import RequiredEvidence, SimulationStage, judge_in_stages
from ds101.trials import Trial
from ds101.verdict import Verdict


class Take(Message):
    pass


class Ticket(Message):
    number: int


class Office(Node):
    issued = 0

    @on(Take)
    def take(self, _, client):
        self.issued += 1
        self.send(client, Ticket(self.issued))


class Closed(Node):
    @on(Take)
    def take(self, _, client):
        pass


class Stuck(Node):
    @on(Take)
    def take(self, _, client):
        self.send(client, Ticket(1))


def stage(name, requests):
    trial = Trial(1, 1, workload={"ada": [Call("n1", Take())] * requests})
    return SimulationStage(name, lambda parts: parts["Office"], lambda random, size: iter([trial]))


def unique_tickets(run):
    numbers = [ticket.body.number for ticket in run.sent(Ticket)]
    return holds() if len(set(numbers)) == len(numbers) else broken("Two tickets have the same number.")


STAGES = (stage("one", 1), stage("two", 2))
UNIQUENESS = Property(
    "lab93", "uniqueness", "Numbers differ.", 3, "Why?", ("Office",), unique_tickets, {"stages": STAGES}
)
LAB = Lab("lab93", "Tickets", ("Office",), judge_in_stages, checks=(UNIQUENESS,))
SECOND_TICKET = RequiredEvidence("No second ticket was issued.", lambda run: any(run.sent(Ticket, number=2)))
NEVER = RequiredEvidence("This never happened.", lambda run: False)


@pytest.fixture
def result_of(monkeypatch):
    def judged(node, *required):
        package = ModuleType("ds101.labs.lab93")
        package.LAB = replace(LAB, evidence={"Office": required} if required else {})
        monkeypatch.setitem(sys.modules, package.__name__, package)
        return judge("lab93", node, worlds={"simulation"}).findings["uniqueness"]

    return judged


def test_a_lab_that_declares_no_evidence_keeps_its_scores(result_of):
    assert result_of(Closed).verdict is Verdict.HOLDS


def test_a_property_is_inconclusive_without_its_evidence(result_of):
    result = result_of(Closed, SECOND_TICKET)
    assert (result.verdict, result.headline) == (Verdict.INCONCLUSIVE, SECOND_TICKET.missing)
    assert result.unseen  # The grader gives such a solution zero points instead of asking for a review.


def test_one_run_of_one_stage_is_enough(result_of):
    assert result_of(Office, SECOND_TICKET).verdict is Verdict.HOLDS


def test_every_piece_of_evidence_is_required(result_of):
    assert result_of(Office, SECOND_TICKET, NEVER).headline == NEVER.missing


def test_a_violation_is_reported_without_evidence(result_of):
    assert result_of(Stuck, SECOND_TICKET).verdict is Verdict.BROKEN


def test_evidence_that_no_run_could_show_is_not_required(result_of):
    on_processes = replace(NEVER, applies_to=lambda run: not run.is_simulated)
    assert result_of(Office, on_processes).verdict is Verdict.HOLDS


@pytest.mark.parametrize(
    ("evidence", "message"),
    [
        ({"Ofice": (NEVER,)}, "evidence names 'Ofice', which is not a part"),
        ({"Office": NEVER}, "must be a tuple of RequiredEvidence"),
        ({"Office": (unique_tickets,)}, "must be a tuple of RequiredEvidence"),
    ],
)
def test_a_wrong_declaration_is_refused(evidence, message):
    with pytest.raises(Mistake, match=message):
        replace(LAB, evidence=evidence)
