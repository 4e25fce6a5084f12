"""A failed grading run never loses, duplicates or changes a grade, and the next run resumes where it stopped."""

import fcntl
import os
import random
import re
import resource
import signal
import sqlite3
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path

import psutil
import pytest
from grading_course import CALLS, LAB, ROOT, calls, make_course, recorded, run, scores, submit, wait_for
from grading_fake import execute
from sqlalchemy import event
from sqlalchemy.engine import Engine

from autograder.grading.course import Course, CourseError, open_course
from autograder.grading.files.folders import FolderError
from autograder.grading.gradebook import database as gradebook
from autograder.grading.gradebook.database import GradebookError
from autograder.grading.locking import LOCK, lock_course
from autograder.grading.submissions.submission_files import read_submission
from autograder.jobs import Job, Result

pytestmark = [pytest.mark.grading, pytest.mark.extended, pytest.mark.timeout(1200)]
STUDENTS = 6


@pytest.fixture(scope="module")
def expected(secret: None, tmp_path_factory: pytest.TempPathFactory) -> dict[str, float | None]:
    """Return the grades of an undisturbed run, which depend only on the secret."""
    course = make_course(tmp_path_factory.mktemp("undisturbed") / "course")
    submit(course, "ada")
    run(course)
    return {name: score for (_, name), (score, _, _) in scores(course).items()}


@pytest.fixture(scope="module", autouse=True)
def secret() -> Iterator[None]:
    """Give every course in this module the same seeds."""
    patch = pytest.MonkeyPatch()
    patch.setenv("DS101_SECRET", "the same in all these courses")
    yield
    patch.undo()


@pytest.fixture
def course(secret: None, tmp_path: Path) -> Course:
    course = make_course(tmp_path / "course")
    for number in range(STUDENTS):
        submit(course, f"student{number}", do="slow")
    return course


def assert_expected_grades(course: Course, expected: dict[str, float | None], students: int = STUDENTS) -> None:
    """Assert that each student has exactly one set of grades, equal to those of an undisturbed run."""
    actual = scores(course)
    assert len(actual) == students * len(expected)
    assert {(name, score) for (_, name), (score, _, _) in actual.items()} == set(expected.items())
    assert len(recorded(course)) == students


def start(course: Course) -> subprocess.Popen[str]:
    """Start `ds101 grade` in a new process with its own process group."""
    script = (
        "import sys\nfrom pathlib import Path\n"
        "import grading_course as g\n"
        "from ds101.errors import Ds101Error\n"
        "try:\n"
        "    print(g.run(g.open_course(Path(sys.argv[1])), in_processes=True)[1])\n"
        "except Ds101Error as error:\n"
        "    sys.exit(str(error))\n"
    )
    environment = os.environ | {"PYTHONPATH": f"{ROOT / 'tests/support'}{os.pathsep}{ROOT}"}
    # Every worker would run the imports of a script file again, which takes seconds.
    command = [sys.executable, "-c", script, str(course.root)]
    return subprocess.Popen(
        command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, start_new_session=True
    )


def kill(process: subprocess.Popen[str]) -> None:
    """Send SIGKILL to the coordinator only, and wait for its children to exit by themselves."""
    children = psutil.Process(process.pid).children(recursive=True) if process.poll() is None else []
    process.kill()
    process.communicate(timeout=60)
    wait_for(lambda: not any(child.is_running() and child.status() != psutil.STATUS_ZOMBIE for child in children))


def already_graded_count(output: str) -> int:
    match = re.search(r"(\d+) already graded", output)
    return int(match[1]) if match else 0


def test_killing_the_coordinator_neither_loses_nor_duplicates_grades(
    course: Course, expected: dict[str, float | None], count: Callable[[int, int], int]
) -> None:
    kills = count(1, 30)
    for number in range(kills):
        rng = random.Random(number)
        if number:  # Change the submissions now and then, so that the kills hit every phase.
            for student in range(STUDENTS):
                submit(course, f"student{student}", do=f"slow {number // 3}")
        process = start(course)
        already = calls(course)
        wait_for(lambda process=process, already=already: calls(course) > already or process.poll() is not None)
        time.sleep(rng.uniform(0, 0.8))  # Kill it at a random moment.
        kill(process)
        for (_, name), (score, _, _) in scores(course).items():
            assert score in (expected[name], None), f"seed {number}"
    done_before = len(_currently_graded(course))
    done, output = run(course)
    assert done
    assert already_graded_count(output) == done_before
    assert_expected_grades(course, expected)
    assert already_graded_count(run(course)[1]) == STUDENTS


def _currently_graded(course: Course) -> list[str]:
    """Return the students whose current submission has been graded."""

    def digest(student: str) -> str:
        return read_submission(course.root / "submitted", student, LAB, list(course.directory.ignore)).digest

    return [student for student, result in recorded(course).items() if result.digest == digest(student)]


def test_killed_workers_do_not_affect_any_grade(course: Course, expected: dict[str, float | None]) -> None:
    hanging = ("student0", "student3", "student5")  # Their first attempts run until the worker is killed.
    for student in hanging:
        submit(course, student, do="hang")
    process = start(course)
    for student in hanging:
        wait_for(lambda student=student: calls(course, student) > 0 or process.poll() is not None)
        (call,) = (course.root / CALLS).glob(f"{student}.*")
        os.kill(int(call.suffix[1:]), signal.SIGKILL)
    output, stderr = process.communicate(timeout=300)
    assert process.returncode == 0, stderr
    assert "6 submissions, 6 graded now" in output
    assert_expected_grades(course, expected)
    assert [calls(course, f"student{number}") for number in range(STUDENTS)] == [2, 1, 1, 2, 1, 2]


def test_a_locked_gradebook_gives_a_one_line_error_and_the_next_run_resumes(
    course: Course, expected: dict[str, float | None]
) -> None:
    run(course, students=("student0", "student1"))
    url = course.db_url.replace("timeout=60", "timeout=0.5")
    (course.root / "my_course.py").write_text(f"c.CourseDirectory.db_url = {url!r}", encoding="utf-8")
    short_timeout = open_course(course.root)
    with sqlite3.connect(course.root / "gradebook.db") as lock:
        lock.execute("BEGIN EXCLUSIVE")
        with pytest.raises(GradebookError, match=r"is locked by another program\. Close it or wait for it") as caught:
            run(short_timeout)
        assert len(str(caught.value).splitlines()) == 1
        lock.rollback()
    lock.close()
    done, output = run(short_timeout)
    assert done
    assert already_graded_count(output) == 2
    assert_expected_grades(course, expected)


def test_a_run_waits_for_a_gradebook_that_is_temporarily_locked(
    course: Course, expected: dict[str, float | None], monkeypatch: pytest.MonkeyPatch
) -> None:
    def release() -> None:
        # A notebook is written just before its grades, so the run needs the lock as soon as there is one.
        wait_for(lambda: any(course.root.glob("autograded/*")))
        time.sleep(0.2)
        lock.rollback()

    def execute_and_lock(job: Job) -> Result:
        if not calls(course):
            lock.execute("BEGIN IMMEDIATE")
            other_program.submit(release)
        return execute(job)

    monkeypatch.setattr("grading_course.execute", execute_and_lock)
    lock = sqlite3.connect(course.root / "gradebook.db", check_same_thread=False)
    with closing(lock), ThreadPoolExecutor() as other_program:
        assert run(course)[0]
    assert_expected_grades(course, expected)


def test_a_read_only_gradebook_gives_a_one_line_error(course: Course, expected: dict[str, float | None]) -> None:
    run(course, students=("student0",))
    url = f"sqlite:///file:{course.root / 'gradebook.db'}?mode=ro&uri=true"
    (course.root / "my_course.py").write_text(f"c.CourseDirectory.db_url = {url!r}", encoding="utf-8")
    with pytest.raises(GradebookError, match=r"is not writable\. Check the permissions") as caught:
        run(open_course(course.root))
    assert len(str(caught.value).splitlines()) == 1
    done, output = run(course)
    assert done
    assert already_graded_count(output) == 1
    assert_expected_grades(course, expected)


def test_an_unwritable_folder_gives_a_clear_error(course: Course, expected: dict[str, float | None]) -> None:
    run(course, students=("student0",))
    for number in range(1, STUDENTS):
        (course.root / "autograded" / f"student{number}").write_text("in the way", encoding="utf-8")
    with pytest.raises(FolderError, match="Cannot write"):
        run(course)
    for number in range(1, STUDENTS):
        (course.root / "autograded" / f"student{number}").unlink()
    done, output = run(course)
    assert done
    assert already_graded_count(output) == 1
    assert_expected_grades(course, expected)


@contextmanager
def restoring_file_size_limit() -> Iterator[None]:
    """Restore the file size limit on exit, so that the disk is only full inside the block."""
    before, handler = resource.getrlimit(resource.RLIMIT_FSIZE), signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)
        signal.signal(signal.SIGXFSZ, handler)


def test_a_full_disk_during_a_regrade_gives_a_clear_error(course: Course) -> None:
    submit(course, "student0", do="full")
    with (
        restoring_file_size_limit(),
        pytest.raises(FolderError, match=r"Free up disk space, or set TMPDIR .*\. No grades were changed"),
    ):
        run(course, force=True)
    assert recorded(course) == {}


def test_a_full_disk_while_saving_a_notebook_gives_a_one_line_error(
    course: Course, expected: dict[str, float | None]
) -> None:
    """From the fourth submission on, files are limited to 20,000 bytes, which is too small for a notebook."""
    for student in ("student3", "student4"):
        submit(course, student, do="full")
    with restoring_file_size_limit(), pytest.raises(FolderError, match=r"Cannot write .* Free up disk space") as caught:
        run(course)
    assert len(str(caught.value).splitlines()) == 1
    for student in ("student3", "student4"):
        submit(course, student)
    done, output = run(course)
    assert done
    assert already_graded_count(output) == 3
    assert_expected_grades(course, expected)


def test_a_full_disk_while_updating_the_gradebook_gives_a_one_line_error(
    course: Course, expected: dict[str, float | None], monkeypatch: pytest.MonkeyPatch
) -> None:
    run(course, students=("student0",))
    create_engine = gradebook._engine

    def small(db_url: str) -> Engine:
        engine = create_engine(db_url)

        @event.listens_for(engine, "connect")
        def connect(connection: sqlite3.Connection, _: object) -> None:
            pages = connection.execute("PRAGMA page_count").fetchone()[0]
            connection.execute(f"PRAGMA max_page_count = {pages}")

        return engine

    with monkeypatch.context() as patch:
        patch.setattr(gradebook, "_engine", small)
        with pytest.raises(GradebookError, match=r"is full\. Free up some space") as caught:
            run(course)
    assert len(str(caught.value).splitlines()) == 1
    before = len(recorded(course))
    done, output = run(course)
    assert done
    assert already_graded_count(output) == before
    assert_expected_grades(course, expected)


def test_a_second_concurrent_run_is_refused(course: Course) -> None:
    with (course.root / LOCK).open("w", encoding="utf-8") as other:
        fcntl.flock(other, fcntl.LOCK_EX)
        with pytest.raises(CourseError, match="Another ds101 command is running"):
            run(course)
    assert run(course)[0]


def test_a_refusal_names_the_command_that_holds_the_lock(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    for command in ("zero-missing", "import-grades"):
        monkeypatch.setattr("sys.argv", ["ds101", command, "lab01"])
        with lock_course(course):
            for _ in range(2):  # A refused command must leave the name in place.
                with pytest.raises(CourseError, match=rf"^`ds101 {command}` \(process \d+\) is running"):
                    run(course)


def test_an_interrupt_prints_one_line_and_the_next_run_resumes(
    course: Course, expected: dict[str, float | None]
) -> None:
    submit(course, "student0", do="hang")  # It hangs only once, so that the run cannot finish before the signal.
    process = start(course)
    wait_for(lambda: (calls(course, "student0") and calls(course) > 1) or process.poll() is not None)
    os.killpg(process.pid, signal.SIGINT)  # Like a terminal, signal the whole process group.
    _, stderr = process.communicate(timeout=120)
    assert process.returncode == 1
    assert stderr.strip().startswith("Stopped. ")
    assert len(stderr.strip().splitlines()) == 1, stderr
    before = len(recorded(course))
    assert already_graded_count(run(course)[1]) == before
    assert_expected_grades(course, expected)
