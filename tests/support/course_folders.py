"""Helpers for the tests that create a course folder, move a course into one, or upgrade it."""

import subprocess
from collections.abc import Iterator
from contextlib import chdir, contextmanager, nullcontext
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

from grading_course import CALLS, _empty_gradebook, run, submit
from typer.testing import CliRunner, Result

from autograder.execute import close_judge_process, execute
from autograder.grading.course import Course, open_course
from ds101.cli import app


def ds101(folder: Path, *arguments: str | Path, status: int = 0) -> Result:
    """Run a command in this process. An error that `main` would print is raised instead."""
    with chdir(folder):
        result = CliRunner().invoke(app, list(map(str, arguments)), catch_exceptions=False)
    assert result.exit_code == status, result.output
    return result


def grade_students(root: Path, *students: str) -> Course:
    """Grade a submission of lab01 from each student with the fake judge, which logs its calls in calls/."""
    (root / CALLS).mkdir()
    (root / "gradebook.db").write_bytes(_empty_gradebook())
    course = open_course(root)
    for student in students:
        submit(course, student)
    assert run(course)[0]
    return course


@contextmanager
def grading_without_workers() -> Iterator[None]:
    """Make `ds101 grade` send its jobs straight to the real judge."""
    workers = SimpleNamespace(run=lambda jobs: ((prepared, execute(prepared.job)) for prepared in jobs))
    try:
        with patch("autograder.grading.grade.open_workers", return_value=nullcontext(workers)):
            yield
    finally:
        close_judge_process()


def git(folder: Path, *arguments: str | Path, author: str = "instructor") -> str:
    settings = (f"user.name={author}", f"user.email={author}@example.com", "commit.gpgsign=false")
    command = ["git", *(part for setting in settings for part in ("-c", setting)), *arguments]
    return subprocess.run(command, cwd=folder, check=True, capture_output=True, text=True).stdout


def files_in(folder: Path) -> dict[str, tuple[bytes, int, int]]:
    """Return the content, mode and modification time of every file below a folder."""
    return {
        path.relative_to(folder).as_posix(): (path.read_bytes(), path.stat().st_mode, path.stat().st_mtime_ns)
        for path in folder.rglob("*")
        if path.is_file() and not path.is_symlink()
    }


def write(path: Path, text: str = "text") -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")
    return path


def edit(path: Path, old: str, new: str) -> None:
    """Replace the first occurrence of a string in a file."""
    text = path.read_text(encoding="utf-8")
    assert old in text
    path.write_text(text.replace(old, new, 1), encoding="utf-8")
