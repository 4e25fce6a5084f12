"""A failure is reported at the malformed message that preceded it."""

from dataclasses import replace

from autograder.mutants import reference
from ds101 import on
from ds101.labs import lab09, lab13
from ds101.labs.ladders.climb import climb
from ds101.labs.specification import find_lab
from ds101.labs.stages.explanations.explain_failure import explain_run
from ds101.reports.card.composition import card_of, step_card
from ds101.reports.report import Report

LAB = find_lab("lab09")


class Store(lab09.Server):
    @on(lab09.Request)
    def serve(self, request, sender):
        self.send(sender, lab09.Reply(request.client, 0, ""))
        self.send(sender, lab09.Reply(request.client, request.seq, "wrong"))


def assert_names_the_value(card):
    assert card.headline.endswith("sent Reply to n2 with seq=0, but requests are numbered from 1.")
    assert card.hint.startswith("Copy `client` and `seq`")


def test_a_failing_step_shows_the_send_with_its_field_and_value():
    card = step_card(LAB, climb(LAB, LAB.ladders[0], {"Store": Store}))
    assert_names_the_value(card)
    assert any(line.is_marked and "self.send(" in line.text for line in card.evidence.code.lines)


def test_the_explanation_of_a_graded_run_names_the_send_too():
    result, example = LAB.ladders[0].steps[0].attempt({"Store": Store})
    prop = LAB.properties[0]
    explained = explain_run(prop, result, result.trace, "", example.classes)
    card = card_of(Report(LAB, (prop,), {prop.title: explained}, prop.title))
    assert_names_the_value(card)
    assert result.headline in card.detail


def test_a_rule_fails_no_step_by_itself():
    strict = replace(LAB, field_rules=(replace(LAB.field_rules[0], allows=lambda _: False),))
    assert climb(strict, LAB.ladders[0], LAB.parts_among(reference("lab09"))).is_complete


def test_rafts_harmless_placeholders_are_allowed():
    for message in (
        lab13.AppendEntries(1, -1, 0, -1, []),
        lab13.RequestVote(1, 0, -1),
        lab13.AppendReply(1, False, -1),
    ):
        assert all(rule.allows(message) for rule in find_lab("lab13").field_rules if rule.kind is type(message))
