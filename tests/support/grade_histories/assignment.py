"""A lab with two tests and a written answer, and a judge that looks up the scores instead of running the code."""

import re
from functools import cache

from nbformat import v4, writes

from autograder.jobs import TEST_SUFFIX, QuestionGrade, Result, needs_manual_review
from grade_histories.model import BLANK, CHECK_POINTS, CHECKS, WRITTEN, Work

LABS = ("quorums", "clocks", "sagas")  # They differ only in their names. A step is about the first one by default.
HIDDEN_TESTS = ("assert majority(4) == 3", "assert majority(6) == 4")
HIDDEN_MESSAGE = "An even number of nodes needs more than half."  # what the first check says if it fails
STUB = "# YOUR CODE HERE\nraise NotImplementedError()"


def _cell(new_cell, name, text, *, points=None, solution=False):
    settings = {"grade_id": name, "solution": solution, "locked": not solution, "schema_version": 3}
    settings |= {"grade": False} if points is None else {"grade": True, "points": points}
    return new_cell(text, id=name, metadata={"nbgrader": settings})


def _notebook(code, hidden_test, answer):
    cells = [
        _cell(v4.new_code_cell, "code", code, solution=True),
        _cell(v4.new_code_cell, CHECKS[0], f"assert majority(3) == 2{hidden_test}", points=CHECK_POINTS),
        _cell(v4.new_code_cell, CHECKS[1], "assert faults(5) == 2", points=CHECK_POINTS),
        v4.new_markdown_cell("Why do two majorities overlap?", id="question"),
        _cell(v4.new_markdown_cell, WRITTEN, answer, points=2, solution=True),
    ]
    kernel = {"name": "python3", "display_name": "Python 3", "language": "python"}
    return writes(v4.new_notebook(cells=cells, metadata={"kernelspec": kernel}))


@cache
def source_notebook(tests):
    code = "### BEGIN SOLUTION\nfrom quorums import faults, majority\n### END SOLUTION"
    hidden_test = f"\n### BEGIN HIDDEN TESTS\n{HIDDEN_TESTS[tests]}\n### END HIDDEN TESTS"
    return _notebook(code, hidden_test, "Together they have more than n members.")


@cache
def released_notebook():
    return _notebook(STUB, "", "YOUR ANSWER HERE")


@cache
def submitted_notebook(work):
    answer = "YOUR ANSWER HERE" if work.answer == BLANK else f"They overlap for reason {work.answer}."
    return _notebook(f"majority = faults = {work.code}_code", "", answer)


def work_in(text):
    """Return the work in a notebook or on a feedback page."""
    answer = re.search(r"for reason (\w+)", text)
    return Work(re.search(r"([a-z]+)_code\b", text)[1], answer[1] if answer else BLANK)


def execute(job):
    work = work_in(job.notebook.decode())
    tests = int(any(HIDDEN_TESTS[1] in test.source for test in job.tests))
    grades = tuple(_grade(question, work.automatic(question.grade_id, tests)) for question in job.questions)
    return Result(job.student, job.lab, job.notebook, grades, (), 0.0)


def _grade(question, points):
    if points is None:
        return needs_manual_review(question, "The code imports a package that is not installed.")
    verdict = "holds" if points == question.points else "broken"
    verdicts = ((question.grade_id + TEST_SUFFIX, verdict),)
    report = HIDDEN_MESSAGE if (question.grade_id, verdict) == (CHECKS[0], "broken") else verdict
    return QuestionGrade(
        question.grade_id, float(points), question.points, verdicts, report, report, "", question.seed, question.size
    )
