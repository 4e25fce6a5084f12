"""Running a job with shorter time limits, for an attack that would otherwise use up a long one.

Every grading worker imports this module, so it imports little.
"""

from contextlib import ExitStack
from dataclasses import replace
from unittest.mock import patch

from autograder.execute import execute, judge_process

SECONDS = 2.0
# The limits that can be shortened. Those of the other cells stay long, because honest code must finish in them.
DECODER_CELL = "decoder"
INTERRUPT = "autograder.sandbox.notebook_runner.GRACE"
ENCODE_CALL = "ds101.labs.lab01.properties.task1_encode.CALL_TIMEOUT"
LOADING = "autograder.judge.connection.LOADING_TIMEOUT"


def execute_with_short_limits(limits_by_student, job):
    """Execute a job in the usual way, but with the student's entries of `limits_by_student` shortened."""
    if not (limits := limits_by_student.get(job.student)):
        return execute(job)
    timeout = job.limits.notebook + job.limits.judging
    return judge_process(job.isolation).run(f"{__name__}:in_judge_process", job, limits, timeout=timeout, lab=job.lab)


def in_judge_process(job, limits):
    from autograder.judge import notebook

    with ExitStack() as stack:
        for limit in limits:
            stack.enter_context(short_cell(limit) if limit == DECODER_CELL else patch(limit, SECONDS))
        return notebook.execute(job)


def short_cell(grade_id):
    """Return a context manager that shortens the time limit of one cell."""
    from autograder.sandbox.notebook_runner import KernelRun

    run_cell = KernelRun._run_cell

    async def run_with_limit(run, number, cell):
        is_chosen = cell.metadata.get("nbgrader", {}).get("grade_id") == grade_id
        with patch.object(run, "limits", replace(run.limits, cell=SECONDS) if is_chosen else run.limits):
            return await run_cell(run, number, cell)

    return patch.object(KernelRun, "_run_cell", run_with_limit)
