"""A step does not mistake a resent message for a new one."""

import pytest

from autograder.mutants import parts_of, reference_source
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict

RESENDING = """
from ds101 import Timer, on

class Resend(Timer):
    index: int

def send_twice(node, to, message):
    node.send(to, message)
    if type(message).__name__ in ("RequestVote", "Vote", "AppendReply", "Acquire"):
        node.copies = [*getattr(node, "copies", []), (to, message)]
        node.set_timer(Resend(len(node.copies) - 1), after=node.DELAY)

def broadcast_twice(node, message):
    for peer in node.peers:
        send_twice(node, peer, message)

class {part}({part}):
    DELAY = {delay}

    @on(Resend)
    def resend(self, timer):
        self.send(*self.copies[timer.index])
"""


def failures(name, part, source):
    lab = find_lab(name)
    parts = lab.parts_among(parts_of(name, source, "resending"))
    ladder = next(ladder for ladder in lab.ladders if ladder.part == part)
    results = [step.run(parts) for step in ladder.steps]
    return [result.headline for result in results if result.verdict is not Verdict.HOLDS]


@pytest.mark.parametrize(
    ("name", "part", "delay"),
    [
        ("lab06", "Holder", 0.5),
        ("lab12", "Voter", 0.2),
        ("lab12", "Candidate", 0.2),
        ("lab13", "Follower", 0.02),
        ("lab13", "Leader", 0.2),
    ],
)
def test_a_solution_that_resends_its_messages_passes_every_step(name, part, delay):
    source, _, _ = reference_source(name).rpartition("\ncheck(")  # The experiment follows the last check.
    source = source.replace("self.send(", "send_twice(self, ")
    source = source.replace("self.broadcast(", "broadcast_twice(self, ")
    assert failures(name, part, source + RESENDING.format(part=part, delay=delay)) == []


def test_a_repeated_request_does_not_count_as_a_new_election():
    source = reference_source("lab12").replace("self.keep(self.term + 1,", "self.keep(3,")
    assert "only repeated its RequestVote for term 3" in failures("lab12", "Candidate", source)[0]
