"""A step rejects its mistake in each phase of a protocol and in each design, and accepts harmless look-alikes."""

import pytest
from lab_steps import step_named

from autograder.mutants import REFERENCE, listed
from ds101.labs.lab10.ladder import COMPARE_TAGS
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict

pytestmark = pytest.mark.slow

ALTERNATIVE_1, ALTERNATIVE_2 = "alternative_1", "alternative_2"

HAS_FOUND, HAS_KEPT = "self.is_majority(self.found[found.op])", "self.is_majority(self.kept[kept.op])"
END_PHASE_1, BEGIN_PHASE_2 = "self.found.pop(op).values()", "self.kept[op] = {self.id}"
IN_PHASE_1 = "task is not None and task.chosen is None"
HAS_REPLIES, HAS_ACKS = "len(task.replies) > self.cluster_size // 2", "len(task.acks) > self.cluster_size // 2"
HAS_MERGED = "or node in operation.merged"
IS_READ, IS_WRITE = "isinstance(self.requests[op], Read)", "isinstance(self.requests[op], Write)"


def repeats_count_in_phase_1(condition):
    sender = f"op = found.op; self.found[op][node + '.' * (node in self.found[op] and {condition})]"
    return {"self.found[found.op][node]": sender}


def repeats_count_in_phase_2(condition):
    sender = f"op = kept.op; self.kept[op].add(node + '.' * (node in self.kept[op] and {condition}))"
    return {"self.kept[kept.op].add(node)": sender}


def phase_1_continues(condition):
    return {END_PHASE_1: f"(self.found[op] if {condition} else self.found.pop(op)).values()"}


EXACT_MAJORITY = {HAS_FOUND: "len(self.found[found.op]) == (len(self.peers) + 1) // 2 + 1"}
SMALL_READ_QUORUM = {
    HAS_FOUND: "2 * len(self.found[found.op]) + isinstance(self.requests[found.op], Read) > len(self.peers) + 1",
    HAS_KEPT: "2 * len(self.kept[kept.op]) + isinstance(self.requests[kept.op], Read) > len(self.peers) + 1",
}
ONLY_NEW_SENDERS = {"if found.op in self.found:": "if found.op in self.found and node not in self.found[found.op]:"}

REPLY_MISTAKES = {
    "repeats count in a read's query": (REFERENCE, repeats_count_in_phase_1(IS_READ)),
    "repeats count in a write's query": (REFERENCE, repeats_count_in_phase_1(IS_WRITE)),
    "repeats count in the write-back": (REFERENCE, repeats_count_in_phase_2(IS_READ)),
    "repeats count in a write's update": (REFERENCE, repeats_count_in_phase_2(IS_WRITE)),
    "repeats count in a list": (ALTERNATIVE_1, {" and node not in task.acks": ""}),
    "repeats count in the first merge": (ALTERNATIVE_2, {HAS_MERGED: f"{HAS_MERGED} and merged.phase == 2"}),
    "repeats count in the second merge": (ALTERNATIVE_2, {HAS_MERGED: f"{HAS_MERGED} and merged.phase == 1"}),
    "two of five in phase 1": (REFERENCE, {HAS_FOUND: "len(self.found[found.op]) >= len(self.peers) // 2"}),
    "two of five in phase 2": (REFERENCE, {HAS_KEPT: "len(self.kept[kept.op]) >= len(self.peers) // 2"}),
    "two of four for reads": (REFERENCE, SMALL_READ_QUORUM),
    "two of four without a write-back": (ALTERNATIVE_1, {HAS_REPLIES: "len(task.replies) >= self.cluster_size / 2"}),
    "late reply as an acknowledgment": (ALTERNATIVE_2, {" or operation.phase != merged.phase": ""}),
    "late reply changes the result": (ALTERNATIVE_2, {" if operation.phase == 1 else operation.newest": ""}),
    "repeat at an exact majority": (REFERENCE, phase_1_continues(IS_WRITE) | EXACT_MAJORITY),
    "repeat at an exact majority of a read": (REFERENCE, phase_1_continues(IS_READ) | EXACT_MAJORITY),
    "new sender restarts a write-back": (REFERENCE, phase_1_continues(IS_READ) | ONLY_NEW_SENDERS),
    "second majority": (REFERENCE, {BEGIN_PHASE_2: f"{BEGIN_PHASE_2}; self.found[op] = {{}}"}),
    "write-back begins again": (ALTERNATIVE_1, {IN_PHASE_1: "task and (task.chosen is None or task.written is None)"}),
}
HARMLESS_REPLIES = {
    "two of four in phase 1": (REFERENCE, {HAS_FOUND: "2 * len(self.found[found.op]) > len(self.peers)"}),
    "two of four in phase 2": (ALTERNATIVE_1, {HAS_ACKS: "len(task.acks) >= self.cluster_size / 2"}),
    "exact majority of new senders": (REFERENCE, phase_1_continues(True) | EXACT_MAJORITY | ONLY_NEW_SENDERS),
    "phase 2 begins on a timer": (ALTERNATIVE_1, {"self.id)\n        self.send_requests(Retry(call))": "self.id)"}),
}

START, LEARN = "self.latest = 0  #", "self.latest = configuration.number"
IS_LEAVING, IS_NEW = "if place == self.id and owner != self.id", "if shard.version > self.shard(shard.shard)[0]:"
POLL = "self.send(CONTROLLER, GetConfiguration())"
NUMBER_AS_VERSION = {"version + 1": "configuration.number"}
ONLY_NEW_NUMBERS = {"< self.latest": "<= self.latest"}
WAITS_FOR_CONFIGURATION = {IS_NEW: f"if shard.version > self.latest: return\n        {IS_NEW}"}
STORES_NUMBER = {
    START: "self.latest = self.storage.get('latest', 0)  #",
    LEARN: f"{LEARN}; self.storage['latest'] = self.latest",
}
ONLY_FORMER_SHARDS = {
    "self.retry(RetryDue())": "self.mine = {*range(self.SHARDS * (self.id == FIRST))}; self.retry(RetryDue())",
    IS_LEAVING: f"if owner == self.id: self.mine.add(number)\n            {IS_LEAVING} and number in self.mine",
}
PULL_FROM = "(self.id, *self.peers):  #"
ASKS_PREVIOUS_OWNER = {
    "self.configuration = configuration": "self.old, self.configuration = self.configuration, configuration",
    PULL_FROM: "[self.old.owners[shard]]:  #",
}


def hands_over_on_timer(version):
    return {
        "self.retry(RetryDue())": "self.known = []; self.retry(RetryDue())",
        IS_LEAVING: "self.known = configuration.owners\n            if False",
        POLL: f"""{POLL}
        for number, owner in enumerate(self.known):
            version, place, content = self.shard(number)
            if place == self.id != owner: self.keep(number, {version}, owner, content)""",
    }


SHARD_MISTAKES = {
    "number as version on a timer": (REFERENCE, hands_over_on_timer("self.latest")),
    "number as version after a restart": (REFERENCE, NUMBER_AS_VERSION | WAITS_FOR_CONFIGURATION),
    "same number after a restart": (REFERENCE, hands_over_on_timer("1 + version") | ONLY_NEW_NUMBERS | STORES_NUMBER),
    "only shards that were assigned here": (REFERENCE, ONLY_FORMER_SHARDS),
    "pulls for the next number only": (
        ALTERNATIVE_1,
        {"> self.configuration.number:": "== self.configuration.number + 1:"},
    ),
    "pulls from the previous owner": (ALTERNATIVE_1, ASKS_PREVIOUS_OWNER),
    "pulls without finishing its own handover": (ALTERNATIVE_1, {PULL_FROM: "self.peers:  #"}),
}
HARMLESS_SHARDS = {
    "stored number as version": (REFERENCE, NUMBER_AS_VERSION | WAITS_FOR_CONFIGURATION | STORES_NUMBER),
    "higher number as version": (
        REFERENCE,
        NUMBER_AS_VERSION | {IS_LEAVING: f"{IS_LEAVING} and self.latest > version"},
    ),
    "new numbers and a timer": (REFERENCE, hands_over_on_timer("1 + version") | ONLY_NEW_NUMBERS),
}


def result_of(lab, step, design, edits):
    parts = listed(lab, "edited", edits, design=design).parts()
    return step_named(lab, step).run(find_lab(lab).parts_among(parts))


@pytest.mark.in_ci("in a read's query", "in the write-back", "two of", "late reply", "second majority")
@pytest.mark.parametrize("name", REPLY_MISTAKES)
def test_a_miscounted_or_late_reply_leads_to_a_stale_read(name):
    result = result_of("lab10", "handles_extra_replies", *REPLY_MISTAKES[name])
    assert "sent Value with value=" in result.headline
    assert result.hint != COMPARE_TAGS


@pytest.mark.parametrize(
    ("comparison", "step"),
    [
        ("tag[0] > old[0] or tag[1] > old[1]", "handles_extra_replies"),
        ("tag[0] > old[0] and tag[1] > old[1]", "orders_concurrent_operations"),
        ("tag[::-1] > old[::-1]", "tags_once"),
    ],
)
def test_a_wrong_comparison_of_tags_gets_advice_about_tags(comparison, step):
    edits = {"if tag > self.newest(key)[0]:": f"old = self.newest(key)[0]\n        if {comparison}:"}
    assert result_of("lab10", step, REFERENCE, edits).hint == COMPARE_TAGS


@pytest.mark.parametrize("name", HARMLESS_REPLIES)
def test_unusual_quorums_and_phases_are_accepted(name):
    assert result_of("lab10", "handles_extra_replies", *HARMLESS_REPLIES[name]).verdict is Verdict.HOLDS


@pytest.mark.parametrize("name", SHARD_MISTAKES)
def test_a_missed_or_old_configuration_strands_a_shard(name):
    result = result_of("lab08", "survives_missed_configurations", *SHARD_MISTAKES[name])
    assert "kept getting NotMine()" in result.headline


@pytest.mark.parametrize("name", HARMLESS_SHARDS)
def test_unusual_versions_and_handovers_are_accepted(name):
    assert result_of("lab08", "survives_missed_configurations", *HARMLESS_SHARDS[name]).verdict is Verdict.HOLDS
