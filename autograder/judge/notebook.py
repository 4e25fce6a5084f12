"""Running a whole notebook and grading the solutions that its graded cells export. This runs in the judge's process."""

import re
import time
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace
from importlib import import_module
from math import ceil
from multiprocessing import get_context
from typing import Any

import nbformat
from jupyter_client.provisioning.factory import KernelProvisionerFactory
from nbformat import NotebookNode

from autograder.jobs import (
    SUBMISSION_SECRET,
    Isolation,
    Job,
    Limits,
    Question,
    QuestionGrade,
    Result,
    needs_manual_review,
    without_verdicts,
)
from autograder.judge.cell_test_holds import hold_unclear_tests
from autograder.judge.cell_tests import grade_test
from autograder.judge.errors import ProtocolError
from autograder.judge.failing_steps import with_failing_steps
from autograder.judge.hidden_data import Exposure, find_exposure
from autograder.judge.interruptions import hold_interrupted
from autograder.judge.sandbox_pool import SandboxPool
from autograder.judge.scoring import judge_in_pool, with_dependency_hints
from autograder.judge.solution import Solution, read_solution
from autograder.judge.untrusted_text import printable
from autograder.notebooks.sanitize import sanitize_outputs
from autograder.sandbox.notebook_runner import CellRun, ExecutedNotebook, grade_id_of, run_notebook
from ds101.checking.export_solution import MIME
from ds101.checking.loading.missing_packages import WARNING_PATTERN
from ds101.labs.specification import find_lab

GradingTask = tuple[Question, Solution | None, str]  # The string explains why the solution is missing, if it is.
NO_MODULE = re.compile(r"No module named '([\w.]{1,80})'")
MISSING_MODULE = (
    "{} is neither in the submission's folder for this lab nor installed on the grading machine. If it is the "
    "student's own file, put it in that folder, and grade again. To add a package, see docs/instructors/setup.md."
)


def warm_up(lab: str) -> None:
    """Import everything that this lab's jobs need, so that each forked job inherits it."""
    import_module("IPython.display")
    nbformat.validate(nbformat.v4.new_notebook())
    KernelProvisionerFactory.instance()
    if lab:
        find_lab(lab)


def execute(job: Job) -> Result:
    """Run a job's notebook, grade its solutions, and return the executed notebook with the grades."""
    started = time.monotonic()
    sources = {test.grade_id: test.source for test in job.tests}
    # The secret may be newer than the submission's time, so the notebook must not be able to read code from it.
    files = [(name, content) for name, content in job.files if name != SUBMISSION_SECRET]
    executed = run_notebook(job.notebook, files, job.limits, job.isolation, job.imports, sources)
    exposure = find_exposure(job, executed.notebook)
    tested = tuple(_grade_tests(job, executed, exposure))
    tested = hold_unclear_tests(executed.notebook, job.tests, tested, job.provided, executed.runs)
    if executed.kernel_answered:
        grades = judge_notebook(
            executed.notebook,
            [question for question in job.questions if not question.is_test],
            job.limits,
            job.isolation,
            executed.notes,
            job.alone,
            job.parallel_questions,
            executed.runs,
        )
        by_name = {grade.grade_id: grade for grade in (*grades, *tested)}
        grades = exposure.hold(by_name[question.grade_id] for question in job.questions)
    else:  # A kernel that does not start is not the student's fault.
        grades = tuple(without_verdicts(question, None, " ".join(executed.notes)) for question in job.questions)
    overloaded = executed.overloaded and any(grade.points is None or not grade.verdicts for grade in grades)
    overloaded |= executed.overloaded and any(grade.points != grade.max_points for grade in tested)
    exposure.withhold(executed.notebook)
    missing_packages = _missing_packages(executed.notebook)
    for cell in executed.notebook.cells:
        if grade_id_of(cell) in sources:
            cell.outputs = []  # A traceback quotes the hidden tests.
    sanitized = sanitize_outputs(remove_solutions(executed.notebook))
    content = nbformat.writes(sanitized).encode()
    notes = (*executed.notes, *missing_packages)
    return Result(job.student, job.lab, content, grades, notes, time.monotonic() - started, overloaded)


def _grade_tests(job: Job, executed: ExecutedNotebook, exposure: Exposure) -> Iterator[QuestionGrade]:
    """Grade the ordinary tests among a job's questions. A cell that never ran has no errors, but has not passed."""
    tests = {test.grade_id: test for test in job.tests}
    numbers = {grade_id_of(cell): number for number, cell in enumerate(executed.notebook.cells, 1)}
    for question in job.questions:
        if not question.is_test:
            continue
        number = numbers.get(question.grade_id, 0)
        if (run := executed.runs.get(number, CellRun())).finished:
            outputs = executed.notebook.cells[number - 1].outputs
            test = tests[question.grade_id]
            yield grade_test(question, test, outputs, run, alone=job.alone, has_hidden_data=number in exposure.cells)
        else:
            yield needs_manual_review(question, " ".join(executed.notes) or "The test did not run.")


def _missing_packages(notebook: NotebookNode) -> list[str]:
    """Return a note for each module that a cell reported as missing."""
    outputs = [output for cell in notebook.cells for output in cell.get("outputs", [])]
    names = {name: None for output in outputs for name in WARNING_PATTERN.findall(str(output.get("text")))}
    names |= {match[1]: None for output in outputs if (match := NO_MODULE.fullmatch(output.get("evalue", "")))}
    return [MISSING_MODULE.format(name) for name in names]


def judge_notebook(
    notebook: NotebookNode,
    questions: Sequence[Question],
    limits: Limits,
    isolation: Isolation,
    notes: Sequence[str] = (),
    alone: bool = True,
    parallel_questions: int = 1,
    runs: Mapping[int, CellRun] = {},
) -> tuple[QuestionGrade, ...]:
    """Grade the solutions that the graded cells of an executed notebook exported.

    Args:
        notebook: The executed notebook.
        questions: The graded cells to check.
        limits: The resource limits.
        isolation: The kind of sandbox to use.
        notes: The notes from running the notebook, which may explain a missing solution.
        alone: True if no other submission is being graded at the same time.
        parallel_questions: The number of questions to grade in parallel, each with its own process and sandboxes.
        runs: What happened in each cell that its outputs may not show, by the cell's number.

    Returns:
        A grade for each question.
    """
    if not questions:
        return ()
    cells = {grade_id_of(cell): cell for cell in notebook.cells}
    tasks = [(question, *_find_solution(cells.get(question.grade_id), notes)) for question in questions]
    if parallel_questions == 1 or len(tasks) < 2:
        grades = _judge(tasks, limits, isolation, alone)
    else:
        limits = replace(limits, judging=limits.judging / ceil(len(tasks) / parallel_questions))
        with ProcessPoolExecutor(parallel_questions, get_context("fork")) as processes:
            # The last tasks take longest, so they are started first.
            futures = [processes.submit(_judge, [task], limits, isolation, alone=False) for task in reversed(tasks)]
            grades = tuple(grade for future in reversed(futures) for grade in future.result())
    return hold_interrupted(notebook, questions, with_dependency_hints(questions, grades), runs)


def _judge(
    tasks: Sequence[GradingTask], limits: Limits, isolation: Isolation, alone: bool
) -> tuple[QuestionGrade, ...]:
    """Grade questions sequentially in one pool of sandboxes."""
    solutions = {question.grade_id: solution for question, solution, _ in tasks if solution is not None}
    lab = tasks[0][0].lab if tasks else ""
    deadline, grades = time.monotonic() + limits.judging, []
    with SandboxPool(lab, solutions, limits, isolation, networked=isolation == "bubblewrap") as pool:
        for number, (question, solution, reason) in enumerate(tasks):
            share = (deadline - time.monotonic()) / (
                len(tasks) - number
            )  # A slow question must not starve the later ones.
            grades.append(
                needs_manual_review(question, reason)
                if reason
                else judge_in_pool(pool, question, solution, share, alone)
            )
        return tuple(
            with_failing_steps(grade, pool, question, deadline)
            for (question, _, _), grade in zip(tasks, grades, strict=True)
        )


def _find_solution(cell: Any, notes: Sequence[str]) -> tuple[Solution | None, str]:
    """Return the solution that a cell exported, or None and the reason that it is missing, if known."""
    try:
        solution = _last_solution(cell)
    except ProtocolError as error:
        return None, f"The solution that this cell exported cannot be graded: {error}."
    return solution, "" if solution is not None else _explain_missing(cell, notes)


def _last_solution(cell: Any) -> Solution | None:
    """Return the last solution among a cell's outputs, if there is one."""
    for output in reversed(cell.get("outputs", []) if cell is not None else []):
        data: Mapping[str, Any] = output.get("data", {})
        if solution := read_solution(data):
            return solution
    return None


def _explain_missing(cell: Any, notes: Sequence[str]) -> str:
    """Explain why a cell exported no solution, using the cell's error or else the notebook's notes."""
    if cell is not None:
        for output in cell.get("outputs", []):
            if output.get("output_type") == "error":
                message = f"{output.get('ename')}: {output.get('evalue')}"
                return f"The check could not start: {printable(message)}"
    return " ".join(notes)


def remove_solutions(notebook: NotebookNode) -> NotebookNode:
    """Remove the exported solutions from a notebook's outputs, in place, and return the notebook."""
    for cell in notebook.cells:
        for output in cell.get("outputs", []):
            output.get("data", {}).pop(MIME, None)
    return notebook
