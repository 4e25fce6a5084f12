"""Grade the submission in Gradescope's container: `python -m autograder.gradescope /autograder`."""

import shutil
import sys
import time
import traceback
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import msgspec

from autograder.execute import TIMEOUT_MARGIN, close_judge_process, execute
from autograder.gradescope.results import Results, encode, graded, unfinished
from autograder.gradescope.settings import SETTINGS, Settings
from autograder.grading.assignments.source import open_source, released_notebook
from autograder.grading.course import open_course
from autograder.grading.submissions.prepare import Prepared, Refused, prepare
from autograder.jobs import Isolation, Limits, QuestionGrade, needs_manual_review
from autograder.sandbox.errors import NoSandbox
from autograder.sandbox.folders import temporary
from autograder.sandbox.probe import unavailable_reason
from ds101.atomic_write import write_file

STUDENT = "student"
STARTUP_SECONDS = 45.0  # reserved for starting the container and importing this module
MIN_RETRY_SECONDS = 60.0
NOTEBOOK_SHARE = 1 / 3  # The notebook may use this much of the remaining time, and the judge gets the rest.


def grade_submission(root: Path) -> Iterator[Results]:
    """Yield the results of the submission, and then yield them again if a retry was needed."""
    settings = msgspec.json.decode((root / "source" / SETTINGS).read_bytes(), type=Settings)
    deadline = time.monotonic() + 60 * settings.minutes - STARTUP_SECONDS - TIMEOUT_MARGIN
    course, lab = open_course(root / "source" / "course"), settings.lab
    with temporary() as submitted:
        course.config.CourseDirectory.submitted_directory = str(submitted)
        course.config.Ds101.secret = "unused"  # The seeds are in the settings.
        (folder := submitted / STUDENT / lab).mkdir(parents=True)
        if (root / "submission").is_dir():
            shutil.copytree(root / "submission", folder, symlinks=True, dirs_exist_ok=True)
        with open_source(course, lab) as source:
            prepared = prepare(replace(source, released=released_notebook(course, lab)), STUDENT)
            questions = tuple(replace(asked, seed=settings.seeds[asked.grade_id]) for asked in source.questions)
    if isinstance(prepared, Refused):
        held = [needs_manual_review(question, prepared.reason) for question in questions]
        yield graded(questions, held, settings.visibility, refusal=prepared.reason, file_notes=prepared.notes)
        return
    hidden = {test.grade_id for test in prepared.job.tests if test.hidden_lines}
    for grades, notes in _attempts(prepared.with_questions(questions), settings.limits, deadline):
        yield graded(
            questions, grades, settings.visibility, file_notes=prepared.notes, run_notes=notes, hidden_tests=hidden
        )


def _attempts(
    prepared: Prepared, limits: Limits, deadline: float
) -> Iterator[tuple[list[QuestionGrade], tuple[str, ...]]]:
    """Yield the grades and notes after each attempt. Like `ds101 grade`, retry the undecided questions once."""
    isolation: Isolation = "user" if unavailable_reason() else "bubblewrap"
    print(f"Isolation: {'an unprivileged user' if isolation == 'user' else isolation}", flush=True)
    grades: dict[str, QuestionGrade] = {}
    for is_retry in (False, True):
        fitted = fit_limits(limits, deadline - time.monotonic())
        # Running out of time costs points only if the submission had all the time that `ds101 grade` would give it.
        # For an ordinary test, that is the time limit of a cell, which is never shortened.
        has_full_time = fitted == limits or all(asked.is_test for asked in prepared.job.questions)
        job = replace(prepared.job, isolation=isolation, limits=fitted, alone=is_retry and has_full_time)
        result = execute(job)
        grades |= {grade.grade_id: grade for grade in prepared.grades(result)}
        yield list(grades.values()), result.notes
        undecided = {name for name, grade in grades.items() if grade.points is None and grade.retryable}
        again = tuple(asked for asked in job.questions if result.overloaded or asked.grade_id in undecided)
        if not again or deadline - time.monotonic() < max(MIN_RETRY_SECONDS, result.seconds):
            return
        prepared = prepared.with_questions(again)


def fit_limits(limits: Limits, seconds: float) -> Limits:
    """Shorten the time limits so that a job ends within this many seconds.

    >>> fitted = fit_limits(Limits(), 600)
    >>> fitted.notebook, fitted.judging
    (200.0, 400.0)
    """
    notebook = min(limits.notebook, seconds * NOTEBOOK_SHARE)
    return replace(limits, notebook=notebook, judging=min(limits.judging, seconds - notebook))


def main(root: Path) -> None:
    """Write results.json, even if grading fails. The details of a failure go to the log, which students cannot see."""
    started, path, written = time.monotonic(), root / "results" / "results.json", False

    def write(results: Results) -> None:
        write_file(path, encode(results | {"execution_time": round(time.monotonic() - started)}))

    try:
        for results in grade_submission(root):
            write(results)
            written = True
    except NoSandbox as error:
        print(error, file=sys.stderr)
        if not written:
            write(unfinished("The autograder could not start its sandbox. The autograder's log says what to do."))
    except Exception as error:
        traceback.print_exc()
        if not written:
            write(unfinished(f"The autograder failed with an internal error ({type(error).__name__})."))
    finally:
        close_judge_process()


if __name__ == "__main__":
    main(Path(sys.argv[1]))
