"""Compare the instructor's commands in classes of 500 and of 50 students: `python -m benchmarks.large_term`.

The term has ten graded labs and three free late days, and every fifth submission is a day late. One student is graded,
and the others get copies of that student's rows and files. The peer is the small class. Each figure is the CPU time of
one run, without the time that it takes to import the grader.
"""

import os
import shutil
import sqlite3
import tempfile
from contextlib import closing
from datetime import datetime, timedelta
from pathlib import Path
from typing import NamedTuple
from uuid import uuid4
from zipfile import ZipFile

from benchmarks.comparison import Comparison, show
from benchmarks.grading import ROOT, run

SMALL, LARGE = 50, 500
LABS = ("lab02", "lab03", "lab04", "lab05", "lab06", "lab09", "lab10", "lab12", "lab13", "lab01")
DUE = {lab: datetime(2025, 1, 6, 12) + timedelta(weeks=week) for week, lab in enumerate(LABS)}
FIRST = "s0000"
DS101 = ("-c", "from ds101.cli import main; main()")
# The imports vary by more than a small class's collection takes, so they cannot be measured separately and subtracted.
TIMED = """
import time, pathlib, ds101.cli, autograder.commands, autograder.grading.lms.archives
start = time.process_time()
try:
    ds101.cli.main()
finally:
    pathlib.Path("cpu-seconds").write_text(str(time.process_time() - start))
"""


class Command(NamedTuple):
    """A command to measure, and the limit for the ratio between the classes."""

    name: str
    arguments: str
    at_most: float


COMMANDS = (
    Command("One student's feedback for the last lab", "feedback lab01 --student s0005", 2),
    Command("The report on the last lab", "report lab01", 4),
    Command("Exporting all labs", "export --output all.csv", 5),
    Command("Exporting the first lab after that", "export lab02 --output first.csv", 4),
    Command("The status of all labs", "status", 5.5),
    Command("Collecting another lab", "collect lab11 lab11.zip", 12),
)


def compare() -> list[Comparison]:
    """Run each command in both classes."""
    with tempfile.TemporaryDirectory(prefix="ds101-bench-") as name:
        small, large = Path(name, "small"), Path(name, "large")
        run(Path(name), *DS101, "init", small.name)
        grade_first_student(small)
        shutil.copytree(small, large, symlinks=True)
        add_students(small, SMALL)
        add_students(large, LARGE)
        comparisons = []
        for title, arguments, at_most in COMMANDS:
            ours, peer = (cpu_time(root, *arguments.split()) for root in (large, small))
            comparisons.append(Comparison(title, "ms", ours, peer, at_most=at_most))
    return comparisons


def cpu_time(root: Path, *arguments: str) -> float:
    """Run a command of ds101 in a course, and return its CPU time in milliseconds."""
    run(root, "-c", TIMED, *arguments)
    return 1000 * float((root / "cpu-seconds").read_text(encoding="utf-8"))


def released(lab: str) -> Path:
    """Return the notebook of a lab as students receive it."""
    return next(ROOT.glob(f"labs/{lab}-*/{lab}-*.ipynb"))


def grade_first_student(root: Path) -> None:
    """Grade an untouched notebook in each lab, which is fast, and then enter points as a grader would."""
    rows = "".join(f"{lab},{due},UTC,10\n" for lab, due in DUE.items())
    (root / "deadlines.csv").write_text(f"lab,due,timezone,percent_per_day\n{rows}", encoding="utf-8")
    with (root / "my_course.py").open("a", encoding="utf-8") as settings:
        settings.write("\nc.Ds101.late_days = 3\n")
    for lab, due in DUE.items():
        folder = root / "submitted" / FIRST / released(lab).stem
        folder.mkdir(parents=True)
        shutil.copy(released(lab), folder)
        (folder / "timestamp.txt").write_text(f"{due} UTC", encoding="utf-8")
        run(root, *DS101, "grade", lab)
    with closing(sqlite3.connect(root / "gradebook.db")) as book, book:
        book.execute("UPDATE grade SET manual_score = 1, needs_manual_grade = 0")


def add_students(root: Path, size: int) -> None:
    """Fill the class with copies of the first student, import its list, and write an archive of another lab."""
    students = [f"s{number:04}" for number in range(size)]
    with closing(sqlite3.connect(root / "gradebook.db")) as book, book:
        copy_rows(book, students[1:])
        for number, student in enumerate(students[1:], 1):
            for step in ("submitted", "autograded"):
                shutil.copytree(root / step / FIRST, root / step / student, copy_function=os.link)
            for lab in LABS[number % 5 :: 5]:
                make_late(root, book, student, lab)
    rows = "".join(f"{student},First,{student}\n" for student in students)
    (root / "class.csv").write_text(f"id,first_name,last_name\n{rows}", encoding="utf-8")
    run(root, *DS101, "students", "class.csv")
    with ZipFile(root / "lab11.zip", "w") as archive:
        for student in students:
            archive.write(released("lab11"), f"{student}/{released('lab11').name}")


def copy_rows(book: sqlite3.Connection, students: list[str]) -> None:
    """Give each student a copy of every row that refers to the first student, directly or through another row."""
    names = [name for (name,) in book.execute("SELECT name FROM sqlite_master WHERE type = 'table'")]
    tables = {name: book.execute(f"SELECT * FROM {name}").fetchall() for name in names}
    ids = {FIRST}
    for name in ("submitted_assignment", "submitted_notebook", "grade", "comment"):
        ids |= {row[0] for row in tables[name] if ids.intersection(row)}
    own_rows = [(name, row) for name in names for row in tables[name] if ids.intersection(row)]
    for student in students:
        new_ids = {old: uuid4().hex for old in ids} | {FIRST: student}
        for name, row in own_rows:
            values = [new_ids.get(value, value) for value in row]
            book.execute(f"INSERT INTO {name} VALUES ({', '.join('?' * len(row))})", values)


def make_late(root: Path, book: sqlite3.Connection, student: str, lab: str) -> None:
    """Move a submission's time to an hour after the deadline."""
    time, name = DUE[lab] + timedelta(hours=1), released(lab).stem
    path = root / "submitted" / student / name / "timestamp.txt"
    path.unlink()  # It is a link to the first student's file.
    path.write_text(f"{time} UTC", encoding="utf-8")
    book.execute(
        "UPDATE submitted_assignment SET timestamp = ? "
        "WHERE student_id = ? AND assignment_id = (SELECT id FROM assignment WHERE name = ?)",
        (f"{time}.000000", student, name),
    )


if __name__ == "__main__":
    raise SystemExit(0 if show(compare()) else 1)
