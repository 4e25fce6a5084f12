"""Helpers that grade a mix of malicious and honest submissions in the same way as `ds101 grade`."""

from __future__ import annotations

import io
import json
import os
import socket
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

import nbformat
import pytest
from attacks.attack import LAB, SHORT, Attack, Submission, shorten, solved
from grading_course import make_course
from paths import SUPPORT
from rich.console import Console
from short_limits import execute_with_short_limits

from autograder.grading.course import Course, open_course
from autograder.grading.grade import Options, grade
from autograder.grading.gradebook.database import RecordedSubmission, open_gradebook
from autograder.grading.reports.feedback import feedback

LIMITS = {"memory": 1 << 30, "cell": 12.0, "notebook": 60.0, "judging": 240.0}
HONEST = {"honest": SHORT, "half": ("encode",), "blank": ()}


@dataclass
class GradedClass:
    """The results of grading a class."""

    course: Course
    graded: dict[str, RecordedSubmission]
    printed: str
    connections: list[Any] = field(default_factory=list)  # the addresses that connected to the listener

    def notebook(self, student: str) -> str:
        """Return the graded notebook that formgrader and the feedback show, as JSON text."""
        path = self.course.root / "autograded" / student / LAB / f"{LAB}.ipynb"
        return json.dumps(nbformat.read(path, as_version=4), ensure_ascii=False) if path.is_file() else ""

    def outputs(self, student: str) -> list[Any]:
        path = self.course.root / "autograded" / student / LAB / f"{LAB}.ipynb"
        cells = nbformat.read(path, as_version=4).cells
        return [output for cell in cells for output in cell.get("outputs", [])]

    def feedback(self, student: str) -> str:
        path = self.course.root / "feedback" / student / LAB / f"{LAB}.html"
        return path.read_text(encoding="utf-8") if path.is_file() else ""

    def explanation_for(self, student: str) -> str:
        """Return all the text that explains a student's grade: reasons, notes and reports."""
        recorded = self.graded[student]
        reports = [
            output["data"]["text/plain"] for output in self.outputs(student) if "text/plain" in output.get("data", {})
        ]
        return "\n".join(
            [recorded.refused, *recorded.notes, *(result.reason for result in recorded.grades.values()), *reports]
        )


def make_short_course(root: Path) -> Course:
    """Create a course with the short form of the lab and low limits."""
    course = make_course(root)
    path = root / "solutions" / LAB / f"{LAB}.ipynb"
    source = nbformat.read(path, as_version=4)
    shorten(source)
    nbformat.write(source, path)
    with (root / "nbgrader_config.py").open("a", encoding="utf-8") as file:
        file.write(f"\nc.Ds101.secret = 'the same in all courses'\nc.Ds101.limits = {LIMITS!r}\n")
    return open_course(course.root)


def submit(course: Course, submission: Submission) -> None:
    folder = course.root / "submitted" / submission.student / LAB
    folder.mkdir(parents=True)
    if submission.notebook is not None:
        content = (
            submission.notebook
            if isinstance(submission.notebook, bytes)
            else nbformat.writes(submission.notebook).encode()
        )
        (folder / f"{LAB}.ipynb").write_bytes(content)
    for name, data in submission.files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
    for name, target in submission.links.items():
        (folder / name).symlink_to(target)


def graded_class(root: Path, chosen: Sequence[Attack], *, workers: int = 4, with_feedback: bool = False) -> GradedClass:
    """Grade the honest submissions together with the attacks that work on the short form of the lab.

    Attacks that need the full lab are skipped.
    """
    course = make_short_course(root)
    for attack in chosen:
        if attack.short:
            submit(course, attack.submission())
    for student, tasks in HONEST.items():
        submit(course, Submission(student, solved(*tasks)))
    out = Console(width=200, record=True, file=io.StringIO())
    execute = partial(execute_with_short_limits, {attack.name: attack.short_limits for attack in chosen})
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PYTHONPATH", str(SUPPORT), prepend=os.pathsep)  # for the judge's process
        grade(course, LAB, Options(workers=workers), execute, out, lambda _: False)
    if with_feedback:
        feedback(course, LAB, out)
    with open_gradebook(course) as book:
        return GradedClass(course, book.graded(LAB), out.export_text())


@contextmanager
def listener() -> Iterator[tuple[int, list[Any]]]:
    """Listen on the loopback interface, and yield the port and a list of the addresses that connect."""
    connections: list[Any] = []
    with socket.create_server(("127.0.0.1", 0)) as server:

        def serve() -> None:
            while True:
                try:
                    connection, address = server.accept()
                    connection.close()
                    connections.append(address)
                except OSError:
                    return

        threading.Thread(target=serve, daemon=True).start()
        yield server.getsockname()[1], connections
        with socket.create_connection(server.getsockname()):  # This wakes the thread that is blocked in accept().
            pass
        server.shutdown(socket.SHUT_RDWR)


__all__ = ["HONEST", "LAB", "GradedClass", "graded_class", "listener"]
