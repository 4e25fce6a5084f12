"""A step of the Raft labs fails for the mistake that its description rules out."""

import pytest

from autograder.mutants import lab12, lab13, listed, mutant_named, parts_of
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict

TERM_AND_INDEX = "theirs[0] >= self.entries.last_term and theirs[1] >= self.entries.last_index"
FIRST_ADDRESS = "            self.waiting.setdefault((request.client, request.number), client)\n"
APPEND = "(self.entries.replace_after(self.entries.last_index, [entry]))"

# A bug is either the name of a listed mutant or the edits of the reference solution.
LAB12 = [
    ("Voter", 2, {lab12.REPLY: f"{lab12.REPLY}        self.voted_for = candidate\n"}, "already voted"),
    ("Voter", 3, "grants stale requests", "seen term 7"),
    ("Voter", 4, "requires both term and length", "n3 sent Vote with granted=False"),
    ("Voter", 5, "stores in two writes", "before the crashes"),
    ("Voter", 5, {lab12.ADOPT: "            self.term, self.voted_for = term, None\n"}, "seen term 7"),
    ("Candidate", 1, "own vote not stored (free-running timer)", "voted for itself"),
    ("Candidate", 2, "refusing resets the timer", "had to refuse"),
    ("Candidate", 3, "accepts half of the votes", "before 3 of the 4"),
    ("Candidate", 3, "needs three votes", "as soon as 2 of the 3"),
    ("Candidate", 5, {"self.see(vote.term)": "pass"}, "received a Vote for term 7"),
    ("Raft", 4, "yields to a stale heartbeat", "sent no Heartbeat"),
]
LAB13 = [
    ("Follower", 1, {"keep_vote(term, None)": "keep_vote(term, self.voted_for)"}, "candidate in term 20"),
    ("Follower", 6, {lab13.UP_TO_DATE: TERM_AND_INDEX}, "candidate in term 50"),
    ("Follower", 7, "vote stored before term", "before the crash"),
    ("Follower", 7, {"self.keep_vote(term, None)": "self.term, self.voted_for = term, None"}, "seen term 2"),
    ("Leader", 1, "own vote not stored (free-running timer)", "voted for itself"),
    ("Leader", 2, {"2 * len(self.votes) >": "2 * len(self.votes) >="}, "before 3 of the 4"),
    ("Leader", 4, {f"self.keep_log{APPEND}": f"self.entries = {APPEND}"}, "lost that entry"),
    ("Leader", 5, "half is a majority", "only 2 of the 4"),
    ("Leader", 5, "counts stale replies", "only 2 of the 4"),
    ("Leader", 10, {"self.see(vote.term)": "pass"}, "sent no RequestVote"),
    ("Store", 2, {lab13.WAIT: FIRST_ADDRESS}, "address of the retry"),
    ("Store", 3, {"if request.value is not None:": "if request.value:"}, "value=''"),
    ("CompactStore", 7, {lab13.INSTALL: lab13.INSTALL.replace("self.keep_log", "self.entries = ")}, "value='b'"),
    ("CompactStore", 7, {"if current:": "if False:"}, "started an election"),
]


@pytest.mark.parametrize(
    ("name", "part", "number", "bug", "headline"),
    [*(("lab12", *case) for case in LAB12), *(("lab13", *case) for case in LAB13)],
)
def test_a_step_catches_the_mistake_that_it_rules_out(name, part, number, bug, headline):
    lab = find_lab(name)
    mutant = mutant_named(name, bug) if isinstance(bug, str) else listed(name, "bug", bug)
    ladder = next(ladder for ladder in lab.ladders if ladder.part == part)
    result = ladder.steps[number - 1].run(lab.parts_among(parts_of(name, mutant.source(), mutant.name)))
    assert result.verdict is Verdict.BROKEN
    assert headline in result.headline
