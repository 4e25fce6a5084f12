"""Grading one question without a notebook."""

from autograder.jobs import Isolation, Limits, Question, QuestionGrade
from autograder.judge.sandbox_pool import SandboxPool, Start
from autograder.judge.scoring import judge_in_pool
from autograder.judge.solution import Solution, read_solution
from ds101.checking.export_solution import MIME, serialize_solution


def judge_question(
    question: Question,
    solution: Solution | None,
    limits: Limits,
    isolation: Isolation = "bubblewrap",
    networked: bool = False,
    start: Start | None = None,
) -> QuestionGrade:
    """Grade one question with `judge_in_pool`, using a new pool of sandboxes."""
    solutions = {} if solution is None else {question.grade_id: solution}
    with SandboxPool(question.lab, solutions, limits, isolation, networked=networked, start=start) as pool:
        return judge_in_pool(pool, question, solution, limits.judging)


def judge_part(lab: str, part: type, points: int) -> QuestionGrade:
    """Export one part as its notebook cell would, and grade it with the first seed."""
    solution = read_solution({MIME: serialize_solution({part.__name__: part})})
    return judge_question(Question("check", lab, (part.__name__,), points, 1, 1), solution, Limits())
