"""A failure in lab12, lab13 or lab14 names the event that broke the rule."""

import pytest

from autograder.mutants import listed, mutant_named
from autograder.mutants.counterexamples import load_cases, property_of_line, replay, solution
from ds101.labs.specification import find_lab


def named_events(result):
    return [f"{event.kind} {event.type}" for event in result.about]


def run_step(name, part, number, bug):
    lab = find_lab(name)
    mutant = mutant_named(name, bug) if isinstance(bug, str) else listed(name, "bug", bug)
    ladder = next(ladder for ladder in lab.ladders if ladder.part == part)
    return ladder.steps[number - 1].run(lab.parts_among(mutant.parts()))


@pytest.mark.parametrize(
    ("lab", "mutant", "events"),
    [
        ("lab12", "ignores the term of a heartbeat", ["deliver Heartbeat", "send HeartbeatReply"]),
        ("lab12", "never retries an election", ["fire ElectionTimeout"]),
        ("lab12", "needs three votes", ["deliver Vote"]),
        ("lab13", "vote not restored", ["send Vote", "send Vote"]),
        ("lab13", "accepts stale leaders (targeted)", ["send AppendReply", "deliver AppendEntries"]),
        ("lab13", "never backs up", ["deliver AppendReply"]),
    ],
)
def test_a_property_names_the_event_that_broke_its_rule(lab, mutant, events):
    line = next(case.replay for case in load_cases(lab) if case.mutant == mutant)
    assert named_events(replay(property_of_line(lab, line), solution(lab, mutant), line)) == events


def test_a_step_names_the_message_whose_term_was_ignored():
    result = run_step("lab12", "Candidate", 5, {"self.see(vote.term)": "pass"})
    assert named_events(result) == ["deliver Vote", "send Heartbeat"]
    assert result.about[0].body["term"] == 7


def test_a_step_names_the_acknowledgment_behind_a_premature_commit():
    result = run_step("lab13", "Leader", 5, "half is a majority")
    assert named_events(result) == ["deliver AppendReply", "send AppendEntries"]


def test_a_step_names_both_votes_and_the_order_of_the_writes():
    result = run_step("lab13", "Follower", 7, "vote stored before term")
    assert [vote.dst for vote in result.about] == ["n3", "n2"]
    assert "write the term first" in result.hint


def test_a_step_names_the_attempt_that_got_the_wrong_reply():
    result = run_step("lab14", "Store", 3, {"= (request.number, result)": "= (request.number, None)"})
    (call,) = result.about
    assert call.reply.value is None
    assert result.headline.startswith("The store sent Reply with value=None. It should have had value=")
