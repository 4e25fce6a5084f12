"""The steps of lab02 and lab03 name common bugs, and accept unusual or half-written solutions."""

from dataclasses import replace

import pytest

from autograder.mutants import parts_of, reference_source
from ds101.labs.ladders.climb import climb
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict

CONCLUSION = "self.merge_news({target: (self.table[target][0], True)})"
# Each case has a step's function, an edit of the reference solution, and a phrase of the failure.
LAB02_BUGS = [
    ("reports_done", "self.number = 0", "self.number = -1", "should have been positive"),
    ("reports_done", "self.number = 0", "self.number = -2", "with number=-1"),
    ("reports_unknown", "= False, self.incarnation", "= self.gives_up, self.incarnation", "already given up"),
    ("learns_incarnation", "self.number, self.meant_for))", "self.number))", "operation had incarnation=1"),
    ("learns_incarnation", "self.meant_for = refused.incarnation", "refused.number = 1", "Create a new"),
    ("ignores_delayed_refusal", "<= self.meant_for", "< self.meant_for", "should have sent Done"),
    ("ignores_delayed_refusal", "max(self.incarnation, refused", "(refused", "should have sent Done"),
]
LAB03_BUGS = [
    ("sends_heartbeats", "timer, after=self.PERIOD", "timer, after=1", "PERIOD was 0.5 s"),
    ("begins_probe", "Ping(self.id,", "Ping('me',", "with origin='me'"),
    ("asks_helpers", "!= self.target]", "!= self.target and not self.is_suspected(peer)]", "which it suspected"),
    ("asks_helpers", "min(self.HELPERS, len(others))", "self.HELPERS", "ValueError"),
    ("counts_relayed_ack", "elif ack.number", "elif sender == self.target and ack.number", "should have trusted"),
    ("counts_relayed_ack", "elif ack.number", "if ack.number", "should have suspected"),
    ("keeps_newer_entry", "ping.number, self.outgoing_news()", "ping.number, ping.news", "Ack with outdated news"),
    ("keeps_newer_entry", "request.number, self.outgoing_news()", "request.number, {}", "Ping with news={}"),
    ("keeps_newer_entry", "max(self.table[node], entry)", "entry", "for n3. It should have had (0, True)"),
    ("spreads_failed_probe", CONCLUSION, f"{CONCLUSION}\n        else: self.trust(target)", "no refutation"),
]


def result_of(name, function, old, new):
    lab, source = find_lab(name), reference_source(name)
    assert source.count(old) == 1
    parts = lab.parts_among(parts_of(name, source.replace(old, new), "edited.py"))
    ladder, step = next((each, step) for each in lab.ladders for step in each.steps if step.play.__name__ == function)
    single = replace(ladder)
    single.steps.append(step)
    return climb(lab, single, parts).results[0]


@pytest.mark.parametrize(
    ("name", "function", "old", "new", "phrase"),
    [*(("lab02", *bug) for bug in LAB02_BUGS), *(("lab03", *bug) for bug in LAB03_BUGS)],
)
def test_a_step_describes_the_bug(name, function, old, new, phrase):
    assert phrase in result_of(name, function, old, new).headline


def test_a_client_may_begin_every_operation_with_incarnation_zero():
    result = result_of("lab02", "reports_unknown_after_restart", "= False, self.incarnation", "= False, 0")
    assert result.verdict is Verdict.HOLDS


def test_merging_news_works_before_conclude_is_written():
    assert result_of("lab03", "keeps_newer_entry", CONCLUSION, "raise NotYet").verdict is Verdict.HOLDS
