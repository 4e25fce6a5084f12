"""Run the grader's real commands in this process, and read what they write. The course is the working directory."""

import csv
import io
import json
import os
import re
import shutil
import warnings
from base64 import b64encode
from contextlib import ExitStack, chdir, contextmanager, redirect_stderr, redirect_stdout
from functools import cache
from html import unescape
from logging import getLogger
from pathlib import Path
from typing import NamedTuple
from unittest.mock import patch
from zipfile import ZipFile

import typer.main
from nbgrader.coursedir import CourseDirectory
from paths import ROOT

from autograder.grading.collection import Collect
from autograder.grading.course import open_course
from autograder.grading.plugins.exchange import ReleaseFeedback
from ds101.cli import app
from ds101.errors import Ds101Error
from grade_histories import assignment, formgrader, lms_files, shortcuts
from grade_histories.assignment import LABS
from grade_histories.model import QUESTIONS


class ExportedGrade(NamedTuple):
    final: float | None  # None if the grade is held
    raw: float | None
    questions: tuple[str, ...]
    days: int | None  # the late days that the lab used, if they are known
    reason: str


class PageItem(NamedTuple):
    """An answer or a check on the grading page."""

    students: list[str]
    question: str
    answer_id: str
    version: str
    points: str
    comment: str
    needs_review: bool


@contextmanager
def temporary_course(folder):
    """Create a course in an empty folder, and enter it. Yield a function that removes everything that happens later."""
    for name in ("course", "scratch"):
        (folder / name).mkdir()
    with ExitStack() as stack:
        stack.enter_context(chdir(folder / "course"))
        stack.enter_context(patch.dict(os.environ, DS101_EXCHANGE=str(folder / "course" / "exchange")))
        stack.enter_context(patch("sys.stdin", io.StringIO()))
        stack.enter_context(patch("tempfile.tempdir", str(folder / "scratch")))  # A killed command leaves files there.
        stack.enter_context(shortcuts.simulation())
        stack.enter_context(shortcuts.rare_garbage_collection())
        _create_course()
        stack.enter_context(shortcuts.caches(folder / "scratch"))
        stack.enter_context(formgrader.running())
        yield snapshot()


def _create_course():
    shutil.copy(ROOT / "nbgrader_config.py", ".")
    write_lab(LABS[0])
    write_settings("latest", 0)
    _write("class.csv", lms_files.class_list())
    lms_files.INBOUND.mkdir(parents=True)
    shortcuts.Clock.current = lms_files.moment(1, 0)
    ds101("students class.csv")


def snapshot():
    """Return a function that restores the course to its present state."""
    paths = sorted(Path().rglob("*"))
    folders = [path for path in paths if path.is_dir()]
    files = {path: (path.read_bytes(), path.stat()) for path in paths if path.is_file()}

    def restore():
        for path in Path().iterdir():
            (shutil.rmtree if path.is_dir() else os.unlink)(path)
        for path in folders:
            path.mkdir()
        for path, (content, status) in files.items():
            path.write_bytes(content)
            path.chmod(status.st_mode)
            os.utime(path, ns=(status.st_atime_ns, status.st_mtime_ns))

    return restore


def ds101(command):
    """Run a command, and return everything that it printed."""
    output = io.StringIO()
    with redirect_stdout(output), redirect_stderr(output):
        try:
            _command_line().main(command.split(), standalone_mode=False)
        except Ds101Error as error:
            print(error)
    return output.getvalue()


@cache
def _command_line():
    return typer.main.get_command(app)


def collect_from_exchange(lab):
    """Do what `nbgrader collect --update` does."""
    _run_plugin(Collect, lab, update=True, check_owner=False)
    return ""


def release_feedback(lab):
    """Do what `nbgrader release_feedback` does, with none of the earlier pages in the exchange."""
    shutil.rmtree(lms_files.FEEDBACK, ignore_errors=True)
    with warnings.catch_warnings(action="ignore", category=ResourceWarning):  # nbgrader does not close timestamp.txt.
        _run_plugin(ReleaseFeedback, lab)


def _run_plugin(plugin, lab, **options):
    config = open_course().config
    directory = CourseDirectory(config=config, assignment_id=lab)
    plugin(coursedir=directory, config=config, log=getLogger("ds101.grading"), **options).start()


def write_settings(rule, late_days):
    _write(
        "my_course.py",
        f"c = get_config()\nc.Ds101.submission = {rule!r}\n" + f"c.Ds101.late_days = {late_days}\n" * bool(late_days),
    )


def write_lab(lab):
    write_tests(lab, 0)
    _write(f"labs/{lab}/{lab}.ipynb", assignment.released_notebook())


def write_tests(lab, version):
    _write(f"solutions/{lab}/{lab}.ipynb", assignment.source_notebook(version))


def write_deadlines(term, year=lms_files.YEAR):
    rows = ["lab,student,due,timezone,percent_per_day,max_percent,max_late_days,status"]
    for lab in term.labs:
        policy = lab.policy
        penalty = f"{policy.percent_per_day},{policy.max_percent}"
        limit = policy.caps.get("", "") if term.late_days else ""  # A course without late days refuses a limit.
        rows.append(f"{lab.name},,{year}-10-{policy.due} 23:59,UTC,{penalty},{limit},")
        for student in lms_files.STUDENTS:
            due = f"{lms_files.YEAR}-10-{policy.extensions[student]} 23:59" if student in policy.extensions else ""
            # A student's limit above the course's days is refused. A lower one has the same effect.
            cap = min(policy.caps[student], term.late_days) if student in policy.caps else ""
            status = policy.statuses.get(student, "")
            if (due, cap, status) != ("", "", ""):
                rows.append(f"{lab.name},{student},{due},,,,{cap},{status}")
    _write("deadlines.csv", "\n".join(rows))


def write_groups(members):
    _write("groups.csv", f"group,members\n{lms_files.GROUP},{' '.join(members)}\n")


def write_grader_file(name, rows):
    """Write pairs of an item and an entry as the grading page saves them."""
    with open(name, "w", encoding="utf-8", newline="") as file:
        table = csv.writer(file)
        table.writerow(["answer_id", "version", "points", "comment", "grader", "graded_at", "backup"])
        for item, entry in rows:
            points = f"{entry.points:g}"
            time = lms_files.moment(1, entry.number).isoformat()
            backup = "b-" + b64encode(json.dumps([entry.grader, entry.comment, points, time]).encode()).decode()
            table.writerow([item.answer_id, item.version, points, entry.comment, entry.grader, time, backup])


def export(options):
    """Return the rows of an export, and the command's messages."""
    Path("grades.csv").unlink(missing_ok=True)
    messages = ds101(f"export {options} --output grades.csv")
    return list(csv.DictReader(io.StringIO(_read("grades.csv").removeprefix("\ufeff")))), messages


def grades_in(rows, lab):
    """Return the grade of each student who has one in the full table."""
    grades = {}
    for row in rows:
        if row.get(f"{lab}_needs_person"):
            is_final = row[f"{lab}_needs_person"] == "no"
            final, raw = (float(row[f"{lab}_{column}"]) if is_final else None for column in ("final", "raw"))
            questions = tuple(row[title] for name in QUESTIONS for title in row if title.startswith(f"{lab}:{name} "))
            days = int(row[f"{lab}_late_days"]) if row.get(f"{lab}_late_days") else None
            grades[row["student"]] = ExportedGrade(final, raw, questions, days, row.get(f"{lab}_open", ""))
    return grades


def grading_page(lab, options=""):
    Path("page.html").unlink(missing_ok=True)
    ds101(f"answers {lab} --names --output page.html {options}")
    items = []
    for section in _read("page.html").split('<section class="question-answers"')[1:]:
        question = re.search(r'data-name="(.*?)"', section)[1]
        for tag in re.findall(r"<article [^>]*data-version[^>]*>", section):
            data = {name: unescape(value) for name, value in re.findall(r'data-([a-z-]+)="(.*?)"', tag, re.DOTALL)}
            shown = [data[name] for name in ("id", "version", "points", "comment")]
            items.append(PageItem(data["student"].split(", "), question, *shown, needs_review=bool(data["review"])))
    # The page shuffles its items, but a history must be repeatable.
    return sorted(items)


def feedback_page(lab, student):
    return _read(f"feedback/{student}/{lab}/{lab}.html")


def feedback_archive(lab, lms):
    """Write the feedback for an LMS, and return the archive's pages by recipient, and the command's messages."""
    Path("feedback.zip").unlink(missing_ok=True)
    messages = ds101(f"feedback {lab} --format {lms} --output feedback.zip")
    if not Path("feedback.zip").exists():
        return {}, messages
    with ZipFile("feedback.zip") as archive:
        return {lms_files.recipient_of(name): archive.read(name).decode() for name in archive.namelist()}, messages


def class_report(lab):
    Path("report.html").unlink(missing_ok=True)
    ds101(f"report {lab} --output report.html")
    return _read("report.html")


def submitted_files(lab):
    return {path: path.read_bytes() for path in Path("submitted").glob(f"*/{lab}/*.ipynb")}


def work_in_folder(lab, folder):
    text = _read(Path(folder, f"{lab}.ipynb"))
    return assignment.work_in(text) if text else None


def _read(path):
    return Path(path).read_text(encoding="utf-8") if Path(path).is_file() else ""


def _write(path, text):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text, encoding="utf-8")
