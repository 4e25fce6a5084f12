"""A fake `execute` that is controlled by the `do.txt` file of each submission.

The lines of that file are the folder in which calls are logged, the student, and the behavior to simulate. This module
has as few imports as a real worker.
"""

import os
import resource
import signal
import time
from dataclasses import replace
from pathlib import Path

import nbformat

from autograder.jobs import Job, Question, QuestionGrade, Result
from autograder.sandbox.errors import NoSandbox


def execute(job: Job) -> Result:
    """Return grades that depend only on the questions' seeds, unless the submission asks for another behavior."""
    folder, student, *rest = dict(job.files)["do.txt"].decode().splitlines()
    earlier_calls = len(list(Path(folder).glob(f"{student}.*")))
    (Path(folder) / f"{student}.{earlier_calls}.{time.monotonic_ns()}.{os.getpid()}").touch()
    behavior = rest[0] if rest else ""
    if "slow" in behavior:
        time.sleep(0.05)
    if "hang" in behavior and (earlier_calls == 0 or "always" in behavior):
        time.sleep(3600)
    if "die" in behavior and (earlier_calls == 0 or "always" in behavior):
        os.kill(os.getpid(), signal.SIGKILL)
    if "raise" in behavior and (earlier_calls == 0 or "always" in behavior):
        raise ValueError("the judge has a bug")
    if "unsafe" in behavior:
        raise NoSandbox("bubblewrap is not installed.")
    if "full" in behavior:
        resource.setrlimit(resource.RLIMIT_FSIZE, (20_000, resource.getrlimit(resource.RLIMIT_FSIZE)[1]))
    undecided = "open" in behavior and (earlier_calls == 0 or "always" in behavior)
    grades = tuple(fake_grade(question, undecided and question is job.questions[0]) for question in job.questions)
    if "other" in behavior:
        grades = tuple(replace(grade, points=0.0, verdicts=(("first", "broken"),)) for grade in grades)
    if "note" in behavior:
        grades = tuple(replace(grade, notes=("Remark.",)) for grade in grades)
    overloaded = "overloaded" in behavior and (earlier_calls == 0 or "always" in behavior)
    if overloaded:
        grades = tuple(replace(grade, points=0.0) for grade in grades)
    return Result(job.student, job.lab, with_fake_outputs(job.notebook), grades, ("it was run",), 1.5, overloaded)


def fake_grade(question: Question, undecided: bool = False) -> QuestionGrade:
    points = None if undecided else float(question.seed % (int(question.points) + 1))
    return QuestionGrade(
        question.grade_id, points, question.points, (("first", "inconclusive" if undecided else "holds"),),
        f"report on {question.grade_id}", f"<p>report on <b>{question.grade_id}</b></p>",
        "the machine was too busy" if undecided else "", question.seed, question.size,
    )  # fmt: skip


def with_fake_outputs(notebook: bytes) -> bytes:
    """Return the notebook with an output in each code cell, as if it had been run."""
    parsed = nbformat.reads(notebook.decode(), as_version=4)
    for number, cell in enumerate(cell for cell in parsed.cells if cell.cell_type == "code"):
        cell.execution_count = number + 1
        cell.outputs = [nbformat.v4.new_output("stream", text=f"output {number}\n")]
    return nbformat.writes(parsed).encode()
