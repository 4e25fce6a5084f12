"""Validate the judge's scores before they are recorded: each question needs exactly one, within its range."""

import math
from typing import Any

from autograder.jobs import Question, QuestionGrade, Result, without_verdicts


def validate_score(question: Question, result: Result) -> QuestionGrade:
    """Return the judge's grade for a question. A missing, duplicate or out-of-range grade is held for review."""
    matching = [grade for grade in result.grades if grade.grade_id == question.grade_id]
    problem = f"{len(matching)} scores for this question"
    if len(matching) == 1:
        points = matching[0].points
        if points is None or (math.isfinite(points) and 0 <= points <= question.points):
            return matching[0]
        problem = f"{points} out of {question.points:g} points"
    return without_verdicts(question, None, f"The judge returned {problem}, so it needs manual review.")


def question_key(question: Question) -> list[Any]:
    """Return what a question asks, apart from its seed and size. A change makes its grades stale."""
    return [question.lab, list(question.parts), question.only, question.points]


def database_text(text: str) -> str:
    """Replace lone surrogates and remove NUL characters, which some databases reject."""
    return text.encode("utf-8", "replace").decode().replace("\x00", "")
