"""A student's log line is never mistaken for one that a lab's checks read."""

import pytest

from autograder.mutants import reference
from ds101 import Node
from ds101.labs.lab12.ladder import VOTER_LADDER
from ds101.labs.specification import find_lab
from ds101.verdict import Verdict


def logging_at_start(base, line):
    class Talkative(base):
        def start(self):
            super().start()
            self.log(line)
            print(line)

    return Talkative


def test_a_log_line_is_not_a_verdict():
    ladder = find_lab("lab03").ladders[0]
    detector = logging_at_start(reference("lab03")[0], "verdict: suspect n3")
    assert all(step.run({ladder.part: detector}).verdict is Verdict.HOLDS for step in ladder.steps)


@pytest.mark.parametrize("line", ["a message reached the stub x", "a timer reached the stub x", "ignored: Vote to n1"])
def test_a_log_line_is_neither_a_stub_nor_an_ignored_message(line):
    result, example = VOTER_LADDER.steps[0].attempt({"Voter": logging_at_start(Node, line)})
    assert not result.to_do
    assert not any(event.ignored_message for event in example.trace)
    assert f"note: {line}" in [event.detail for event in example.trace]
