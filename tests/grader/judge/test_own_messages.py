"""The judge treats a student's own message types as a notebook does."""

import pytest
from lab_techniques import Technique

from autograder.jobs import Limits, Question
from autograder.judge.solution import Solution
from autograder.judge_process import JudgeProcess
from ds101.labs.specification import find_lab
from ds101.model.code_transfer import dump

pytestmark = [pytest.mark.sandbox, pytest.mark.cluster, pytest.mark.timeout(1200)]

# `Served` is also the name of a timer of the course's backends.
TALKATIVE_BALANCER = """
class Served(Message):
    pass
class TimedResponse(Response):
    seconds: float
class Balancer(Balancer):
    def reply(self, request_id, message):
        self.send(self.requests[request_id][0], Served())
        self.send(self.peers[0], Served())
        self.send(self.peers[0], Pong())
        super().reply(request_id, TimedResponse(message.value, 0.1) if isinstance(message, Response) else message)
"""


def test_a_solution_with_extra_messages_gets_full_points_from_the_judge():
    balancer, *_ = Technique("lab04", "talkative", "", TALKATIVE_BALANCER).parts()
    solution = Solution(dump(find_lab("lab04").parts_among((balancer,))), {})
    question = Question("check", "lab04", ("Balancer",), 8, 7, 1)
    with JudgeProcess() as process:
        grade = process.run(
            "autograder.judge.scoring:judge_question", question, solution, Limits(), "bubblewrap", True, timeout=600
        )
    assert grade.points == 8, grade.text
