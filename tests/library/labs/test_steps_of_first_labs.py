"""Each step of lab01 to lab04 rejects the mistakes that its description forbids."""

import pytest

from autograder.mutants import listed, mutant_named
from autograder.mutants.lab02 import ANSWER, STORE
from autograder.mutants.lab04 import SCORE
from ds101.labs.lab01 import ladder
from ds101.labs.ladders.ladder import MACHINE_FAULT
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict

VOLATILE_REPLY = "self.answers[request.client] = Reply("
FLAG_NOT_RESET = {
    "self.gives_up, self.meant_for = False, self.incarnation": "self.meant_for = self.incarnation",
    "charge.within)\n        self.ask()": "charge.within)\n"
    "        self.send(SERVER, Request(self.id, self.number, self.card))\n"
    "        self.set_timer(RetryDue(self.number), after=RETRY)",
}
SECOND_REPLY = {ANSWER: f"{ANSWER}            self.send(sender, Reply(kept.number, kept.card, 2))\n"}
KEEPS_REQUESTING = {"else:\n            self.send(SERVER, Request": "self.send(SERVER, Request"}
STORES_CHARGES = {VOLATILE_REPLY: f"self.storage['total'] = charges; {VOLATILE_REPLY}"}
READDRESSES = {"= False, self.incarnation": "= False, 0", "if self.meant_for == 0:": "if True:"}


def result_of(name, function, bug):
    """Run a step with a listed mutant, or with edits of the reference solution."""
    lab = find_lab(name)
    mutant = mutant_named(name, bug) if isinstance(bug, str) else listed(name, "edited", bug)
    step = next(step for each in lab.ladders for step in each.steps if step.play.__name__ == function)
    return step.run(lab.parts_among(mutant.parts()))


@pytest.mark.parametrize(
    ("name", "function", "bug", "phrase"),
    [
        ("lab02", "answers_retry", SECOND_REPLY, "two different replies"),
        ("lab02", "survives_restart", "charge stored first", "should have had charges=1"),
        ("lab02", "survives_restart", "answer stored first", "should have had charges=2"),
        ("lab02", "retries", "new number for each retry", "the same number"),
        ("lab02", "ignores_earlier_answer", "second outcome", "3 outcomes for 2"),
        ("lab02", "reports_unknown", FLAG_NOT_RESET, "already given up"),
        ("lab02", "reports_unknown", "timers not canceled", "after only 1.0"),
        ("lab02", "reports_failed", KEEPS_REQUESTING, "after it had given up"),
        ("lab02", "reports_failed", "any answer accepted", "should have sent Unknown"),
        ("lab02", "executes_once", STORES_CHARGES, "Request changed self.storage"),
        ("lab02", "takes_new_incarnation", "volatile table stored", "Cancel changed self.storage"),
        ("lab02", "reports_unknown_after_restart", READDRESSES, "should have sent Unknown"),
        ("lab03", "suspects_silent_peer", {"after=self.TIMEOUT": "after=3"}, "only after 6.0"),
        ("lab03", "measures_from_heartbeat", "hard-coded timeout", "only after 4.5"),
        ("lab03", "waits_longer", "late doubling", "only after 4.5"),
        ("lab03", "probes_in_turn", "random target", "did not ping"),
        ("lab03", "asks_helpers", "all helpers", "HELPERS was 1"),
        ("lab03", "asks_helpers", "needless help", "had been answered"),
        ("lab03", "spreads_failed_probe", "first incarnation", "should have suspected"),
        ("lab04", "times_out", "hard-coded timeout", "should have received no reply"),
        ("lab04", "avoids_dead_backends", "never heard", "which was dead"),
        ("lab04", "chooses_lowest_load", "idle but dead", "which was dead"),
        ("lab04", "backs_off", "linear backoff", "between 0.5 and 1"),
        ("lab04", "backs_off", "cap after jitter", "all equal"),
        ("lab04", "backs_off", "clamped jitter", "at an end"),
        ("lab04", "survives_restart", {SCORE: "hash(key) ^ hash(backend)"}, "moved from"),
    ],
)
def test_a_step_rejects_the_mistake_that_it_forbids(name, function, bug, phrase):
    assert phrase in result_of(name, function, bug).headline


@pytest.mark.parametrize(
    ("name", "edits"),
    [
        ("lab02", {STORE: f"        self.storage['latest'] = request.client\n{STORE}"}),
        ("lab04", {SCORE: "hash((stable_hash(key), stable_hash(backend)))"}),
    ],
)
def test_a_harmless_write_and_a_hash_of_numbers_survive_a_restart(name, edits):
    assert result_of(name, "survives_restart", edits).verdict is Verdict.HOLDS


@pytest.mark.slow
@pytest.mark.subprocess
@pytest.mark.parametrize(
    ("function", "edits", "phrase"),
    [
        ("rejects_invalid_frames", {"if length > LIMIT": "if length >= LIMIT"}, "FrameTooLarge"),
        ("returns_reply", {"\n    connection.sendall": "\n    connection.send"}, "sent only"),
        ("times_out", {"connection.settimeout(timeout)\n    connection.s": "connection.s"}, "TimeoutError"),
    ],
)
def test_a_step_of_lab01_rejects_the_mistake_that_it_forbids(function, edits, phrase):
    assert phrase in result_of("lab01", function, edits).headline


@pytest.mark.slow
@pytest.mark.subprocess
def test_a_late_echo_on_a_busy_machine_is_not_blamed_on_the_server(monkeypatch):
    monkeypatch.setattr(ladder, "is_readable_within", lambda *_: False)
    monkeypatch.setattr(ladder, "machine_meets_deadline", lambda _: False)
    assert result_of("lab01", "echoes", {}).evidence is MACHINE_FAULT
