"""The execute phase, a pure function of a job. It runs student code in sandboxes and writes nothing outside them."""

import threading
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace

lazy from nbformat import NotebookNode

from autograder.jobs import Isolation, Job, Limits, Question, QuestionGrade, Result, without_verdicts
from autograder.judge.cell_code import examine
from autograder.judge_process import JobLost, JudgeProcess

TIMEOUT_MARGIN = 60.0  # Extra seconds, so that the inner timeouts, which give better explanations, expire first.
REFERENCE_ADVICE = (
    "A student's correct solution would fare the same. If the cell's last value is not its result, end the cell with "
    'an assert statement. See "How a test is scored" in docs/instructors/assert-tests.md.'
)

_judges = threading.local()  # A judge process handles one job at a time, so each thread needs its own.


def execute(job: Job) -> Result:
    """Run a submission's notebook and grade its solutions. Nothing that a submission does can make this raise.

    Args:
        job: The submission, with its questions and limits.

    Returns:
        The executed notebook and a grade for each question.

    Raises:
        NoSandbox: This machine cannot provide the isolation that the job requires.
    """
    started, timeout = time.monotonic(), job.limits.notebook + job.limits.judging + TIMEOUT_MARGIN
    try:
        result: Result = judge_process(job.isolation).run(
            "autograder.judge.notebook:execute", job, timeout=timeout, lab=job.lab
        )
    except JobLost as lost:
        grades = tuple(without_verdicts(question, None, str(lost)) for question in job.questions)
        result = Result(job.student, job.lab, job.notebook, grades, (str(lost),), time.monotonic() - started)
    return result


def try_reference(job: Job) -> Iterator[tuple[str, str]]:
    """Run the job of a reference solution, and yield each ordinary test that loses points, with the reason and advice.

    Raises:
        NoSandbox: This machine cannot provide the isolation that the job requires.
    """
    code = [examine(test.source) for test in job.tests]
    # Plain assertions mean the same in the instructor's own notebook as in grading, so they do not justify the wait.
    if all(test.ends_with_assertion and not test.uses_runner for test in code):
        return
    tests = tuple(question for question in job.questions if question.is_test)
    try:
        result = execute(replace(job, questions=tests, alone=True))
    finally:
        close_judge_process()
    for grade in result.grades:
        if grade.points != grade.max_points:
            yield grade.grade_id, f"{grade.reason} {REFERENCE_ADVICE}"


def judge_notebook(
    notebook: NotebookNode, questions: Sequence[Question], limits: Limits, isolation: Isolation = "bubblewrap"
) -> tuple[QuestionGrade, ...]:
    """Grade a notebook that has already been run in the grading kernel, for example by `nbgrader autograde`.

    Args:
        notebook: The executed notebook.
        questions: The graded cells to check.
        limits: The resource limits.
        isolation: The kind of sandbox to use.

    Returns:
        A grade for each question.

    Raises:
        NoSandbox: This machine cannot provide that isolation.
    """
    try:
        grades: tuple[QuestionGrade, ...] = judge_process(isolation).run(
            "autograder.judge.notebook:judge_notebook",
            notebook,
            tuple(questions),
            limits,
            isolation,
            timeout=limits.judging + TIMEOUT_MARGIN,
        )
    except JobLost as lost:
        return tuple(without_verdicts(question, None, str(lost)) for question in questions)
    return grades


def judge_process(isolation: Isolation) -> JudgeProcess:
    """Return the current thread's judge process for this kind of isolation."""
    processes: dict[Isolation, JudgeProcess] = vars(_judges).setdefault("by_isolation", {})
    return processes.setdefault(isolation, JudgeProcess(isolation))


def close_judge_process() -> None:
    """Terminate the current thread's judge processes."""
    for process in vars(_judges).pop("by_isolation", {}).values():
        process.close()
