"""The middle phase: a pure function of a job. It runs student code, in sandboxes, and writes nothing anywhere else."""

from __future__ import annotations

import threading
import time
from collections.abc import Sequence
from typing import TYPE_CHECKING

from autograder.jobs import Isolation, Job, Limits, Mark, Question, Result, without_verdicts
from autograder.judge_process import JobLost, JudgeProcess

if TYPE_CHECKING:  # a worker only hands jobs on: what runs and judges them is imported in the judge's process
    from nbformat import NotebookNode

MARGIN = 60.0  # seconds for beginning and ending; who keeps the limits inside knows more about what took so long

_judges = threading.local()  # each thread has its own: one job at a time in each


def execute(job: Job) -> Result:
    """Run the notebook, judge what it made, and return both. Never raises for what a submission does.

    Raises `NoSandbox` where this machine can't isolate as the job asks.
    """
    begin, most = time.monotonic(), job.limits.notebook + job.limits.judging + MARGIN
    try:
        result: Result = judge_process(job.isolation).run(
            "autograder.judge.notebook:execute", job, deadline=most, lab=job.lab
        )
    except JobLost as lost:
        marks = tuple(without_verdicts(question, None, str(lost)) for question in job.questions)
        result = Result(job.student, job.lab, job.notebook, marks, (str(lost),), time.monotonic() - begin)
    return result


def judge_notebook(
    notebook: NotebookNode, questions: Sequence[Question], limits: Limits, isolation: Isolation = "bubblewrap"
) -> tuple[Mark, ...]:
    """The marks for a notebook that was run in a graded kernel, by whoever did that: stock nbgrader, for one."""
    try:
        marks: tuple[Mark, ...] = judge_process(isolation).run(
            "autograder.judge.notebook:judge_notebook",
            notebook,
            tuple(questions),
            limits,
            isolation,
            deadline=limits.judging + MARGIN,
        )
    except JobLost as lost:
        return tuple(without_verdicts(question, None, str(lost)) for question in questions)
    return marks


def judge_process(isolation: Isolation) -> JudgeProcess:
    """This thread's process."""
    found: dict[Isolation, JudgeProcess] = vars(_judges).setdefault("by_isolation", {})
    return found.setdefault(isolation, JudgeProcess(isolation))


def close_judge_process() -> None:
    """End the processes of this thread."""
    for one in vars(_judges).pop("by_isolation", {}).values():
        one.close()
