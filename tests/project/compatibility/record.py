"""Record samples of a release's stored data, for `tests/project/test_compatibility.py`.

`make record` runs this file as a step of every release. It needs Linux, bubblewrap and Chromium. The record is a new
archive next to this file, which is named after the data format and the release, as in `format1-1.0.0.tar.xz`. It is
the baseline for all later versions, so it is never written again.

Some samples come from a buggy solution of each lab, `labNN.py`, in which a line `# Breaks: TITLE` names the property
to check. These files are copied from the previous record, or made from a mutant if the lab is new.
"""

import json
import os
import re
import shutil
import sqlite3
import subprocess
import sys
import tarfile
import tempfile
import textwrap
from collections.abc import Iterable, Iterator
from contextlib import closing, suppress
from dataclasses import asdict
from hashlib import sha256
from pathlib import Path
from typing import Any
from zipfile import ZipFile

from lab_digests import is_release
from packaging.version import Version
from paths import ROOT
from requirements import chromium_path
from solution_files import parts_in

from ds101 import Cluster, Message, Node, Simulation, Timer, Trace, Unreachable, __version__, on
from ds101.checking.editing.linked_file import create_starter
from ds101.checking.loading.linked_solution import prepare
from ds101.checking.saved_counterexamples import FOLDER as SAVED_FOLDER
from ds101.checking.saved_counterexamples import SavedCounterexamples
from ds101.labs import judge
from ds101.labs.checks_version import VERSIONS
from ds101.labs.specification import find_lab
from tests.project.compatibility.archives import RECORDS, SUFFIX, archives, pack, records
from tests.project.compatibility.stage_lines import buggy_solution, record_stages

FORMAT = 1  # docs/compatibility.md lists the formats of the stored data.
SOLVED = "lab05-logical-clocks"
# Together, these labs save test cases, interleavings, trials and an adversary's scripts.
SAVING_LABS = ("lab01", "lab02", "lab06", "lab09", "lab14")
LINKED_CODE = "draft = 1"
FAILED_SEED = 7
WRITTEN_QUESTION = "reflection-telephone"
GRADER, GRADERS_POINTS, GRADERS_COMMENT = "Łucja", 1.5, '- Name the "second" case; x ≤ y'
MOODLE_NUMBERS = {"ada": 801, "bob": 802, "cem": 803}
DEADLINES_WITH_STATUSES = """lab,student,due,percent_per_day,max_late_days,status
lab05,,2026-01-01 12:00 UTC,10,1,
lab05,bob,,,,excused
lab05,cem,,,,withheld
"""
RUNTIMES = {"cluster": lambda nodes: Cluster(nodes, n=3), "simulation": lambda nodes: Simulation(nodes, n=3, seed=4)}


class Add(Message):
    n: int


class Total(Message):
    value: int
    parts: tuple[int, ...] = ()


class Tick(Timer):
    pass


class Adder(Node):
    def start(self) -> None:
        self.total = self.storage.get("total", 0)
        self.set_timer(Tick(), after=0.05)

    @on(Tick)
    def tick(self, _: Tick) -> None:
        self.log("tick")

    @on(Add)
    def add(self, request: Add, sender: str) -> None:
        self.total += request.n
        self.storage["total"] = self.total
        self.send(sender, Total(self.total, (request.n,)))


def run(world: Any) -> Trace:
    """Run a scenario with calls, timers, storage and faults, and return its trace."""
    with world:
        world.call("n1", Add(2))
        world.crash("n1")
        with suppress(Unreachable):
            world.call("n1", Add(2))
        world.restart("n1")
        world.call("n1", Add(3))
        with world.partition(["n2"], ["n1", "n3"]):
            world.wait(0.06)
    return world.trace


def buggy_solutions(folder: Path) -> None:
    """Save a buggy solution of each lab."""
    *_, previous = records().values()
    for lab in VERSIONS:
        path = previous / f"{lab}.py"
        source = path.read_text(encoding="utf-8") if path.exists() else buggy_solution(lab)
        (folder / path.name).write_text(source, encoding="utf-8")


def broken_by(solution: Path) -> str:
    """Return the title of the property that a buggy solution names, or an empty string."""
    return "".join(re.findall(r"^# Breaks: (.*)", solution.read_text(encoding="utf-8"), re.M))


def digest_of_run(trace: Trace) -> str:
    """Return a digest of what happened where and when, which does not depend on how a report words or abridges it."""
    events = [(event.kind, f"{event.at:.9f}", event.node, event.dst) for event in trace]
    return sha256(json.dumps(events).encode()).hexdigest()[:16]


def replays(folder: Path) -> Iterator[dict[str, Any]]:
    """Yield the replay lines from the reports on the buggy solutions, with their runs if those are reproducible."""
    for path in sorted(folder.glob("lab*.py")):
        parts = parts_in(path, path.stem)
        for runtime in ("orders", "simulation"):
            report = judge(path.stem, *parts, only=broken_by(path), worlds=frozenset([runtime]))
            for title, finding in report.findings.items():
                if finding.steps and finding.replay:
                    replayed = judge(path.stem, *parts, replay=finding.replay).findings[title]
                    if replayed.steps == finding.steps:
                        entry = {"lab": path.stem, "line": finding.replay, "verdict": finding.verdict.name}
                        run = {"run": digest_of_run(replayed.trace)} if replayed.trace else {"steps": finding.steps}
                        yield entry | run


def gradebook(folder: Path) -> None:
    """Save a course that has grades, a late submission and a value for every instructor setting."""
    from grading_course import make_course, run, submit

    from autograder.grading.lms.export import export
    from autograder.jobs import Limits

    deadlines = "lab,student,due,percent_per_day,most_percent\nlab01,,2026-01-01 23:59Z,10,50\nlab01,bob,2099-01-01,,\n"
    limits = asdict(Limits(memory=1 << 30))
    settings = {"workers": 5, "isolation": "container", "secret": "kept", "limits": limits}
    (folder / "deadlines.csv").write_text(deadlines, encoding="utf-8")
    (folder / "my_course.txt").write_text(
        "".join(f"c.Ds101.{name} = {value!r}\n" for name, value in settings.items()), encoding="utf-8"
    )
    with tempfile.TemporaryDirectory() as temporary:
        course = make_course(Path(temporary))
        (course.root / "deadlines.csv").write_text(deadlines, encoding="utf-8")
        for student in ("ada", "bob"):
            (submit(course, student) / "timestamp.txt").write_text("2026-01-03 12:00:00 UTC", encoding="utf-8")
        run(course)
        with closing(sqlite3.connect(course.root / "gradebook.db")) as database:
            (folder / "gradebook.sql").write_text("\n".join(database.iterdump()) + "\n", encoding="utf-8")
        (folder / "marks.csv").write_text(export(course), encoding="utf-8")


def run_module(folder: Path, *arguments: str | Path, status: int = 0) -> subprocess.CompletedProcess[str]:
    """Run `python -m` in a folder, and fail if the command has another exit status."""
    # Kernels must use the same code too, even if the environment has another checkout installed.
    code = folder if (folder / "ds101").exists() else ROOT
    environment = os.environ | {"PYTHONPATH": str(code), "PYTHONUTF8": "1"}
    command = [sys.executable, "-m", *arguments]
    result = subprocess.run(command, cwd=folder, env=environment, capture_output=True, encoding="utf-8")
    assert result.returncode == status, result.stdout + result.stderr
    return result


def empty_clone(folder: Path) -> Path:
    """Create a clone that has this checkout's code, but no chapters or labs."""
    for name in ("ds101", "autograder", "nbgrader_config.py"):
        (folder / name).symlink_to(ROOT / name)
    return folder


def instructor_files(folder: Path) -> None:
    """Save an instructor's own lab, and the record of an exam."""
    with tempfile.TemporaryDirectory() as temporary:
        clone = empty_clone(Path(temporary))
        run_module(clone, "ds101", "new-lab", "ticket-office")
        shutil.copytree(clone / "my-labs", folder / "my-labs", ignore=shutil.ignore_patterns("__pycache__"))
        run_module(clone, "ds101", "exam", "--count", "3", "--output", "exam")
        (folder / "exam").mkdir()
        shutil.copy(clone / "exam/seed.json", folder / "exam")


def solved_notebook(folder: Path) -> None:
    """Save a released lab with the reference solution filled in."""
    import nbformat
    from grading_course import solved

    released, source = (nbformat.read(ROOT / top / SOLVED / f"{SOLVED}.ipynb", 4) for top in ("labs", "solutions"))
    roles = [cell.metadata.nbgrader for cell in source.cells if "nbgrader" in cell.metadata]
    tasks = {role.grade_id for role in roles if role.solution and not role.grade}
    nbformat.write(solved(released, source, {*tasks, WRITTEN_QUESTION}), folder / f"{SOLVED}.ipynb")


def students_copy(folder: Path) -> None:
    """Save the solved lab as a student has it after *Run All*, with the results of its checks."""
    import nbformat
    from notebook_runs import execute

    with tempfile.TemporaryDirectory() as temporary:
        notebook = execute(nbformat.read(folder / f"{SOLVED}.ipynb", 4), Path(temporary))
    lab_folder = folder / "student/labs" / SOLVED
    lab_folder.mkdir(parents=True)
    nbformat.write(notebook, lab_folder / f"{SOLVED}.ipynb")


def linked_lab(folder: Path) -> None:
    """Save a lab that is written in a Python file, after an edit has been copied to its notebook."""
    (folder / "linked-lab").mkdir()
    notebook = Path(shutil.copy(ROOT / "labs" / SOLVED / f"{SOLVED}.ipynb", folder / "linked-lab"))
    file = create_starter(notebook)
    with file.open("a", encoding="utf-8") as stream:
        stream.write(f"\n# %%\n{LINKED_CODE}\n")
    prepare(SOLVED[:5], file)


def failed_seed(folder: Path) -> None:
    """Save the file in which a search with more seeds records the seed that failed."""
    lab = find_lab(SOLVED[:5])
    with tempfile.TemporaryDirectory() as temporary:
        SavedCounterexamples(lab, Path(temporary)).add_seed(lab.properties[0], FAILED_SEED)
        saved = Path(temporary, SAVED_FOLDER)
        shutil.copytree(saved, folder / "failed-seed", ignore=shutil.ignore_patterns(".gitignore"))


def saved_counterexamples(folder: Path) -> None:
    """Save the files that `ds101 check` writes next to some of the buggy solutions."""
    with tempfile.TemporaryDirectory() as temporary:
        for lab in SAVING_LABS:
            path = Path(shutil.copy(folder / f"{lab}.py", temporary))
            run_module(path.parent, "ds101", "check", lab, path.name, "--only", broken_by(path), status=1)
        saved = Path(temporary, SAVED_FOLDER)
        shutil.copytree(saved, folder / "saved-counterexamples", ignore=shutil.ignore_patterns(".gitignore"))


def course_folder(folder: Path) -> None:
    """Save a course from `ds101 init`, with settings, a copied deck, an own lab and the grades of three students.

    Ada's first submission is better than her second, Bob hands in the starter code, and Dana hands in nothing.
    """
    with tempfile.TemporaryDirectory() as temporary:
        run_module(Path(temporary), "ds101", "init", "course")
        course = Path(temporary, "course")
        (course / "grading_secret").write_text("0" * 64 + "\n", encoding="utf-8")
        with (course / "deadlines.csv").open("a", encoding="utf-8") as deadlines:
            deadlines.write("lab05,,2026-01-01 12:00,UTC,0,10,50\n")
        with (course / "my_course.py").open("a", encoding="utf-8") as settings:
            settings.write('c.Ds101.workers = 2\nc.Ds101.submission = "best"\n')
        class_list = Path(temporary, "class.csv")
        class_list.write_text("id\nada\nbob\ndana\n", encoding="utf-8")
        run_module(course, "ds101", "students", class_list)
        starter = ROOT / "labs" / SOLVED
        hand_in(course, "ada", folder, "2026-01-03 11:00:00 UTC")
        hand_in(course, "bob", starter, "2026-01-03 11:00:00 UTC")
        hand_in(course, "ada", starter, "2026-01-04 11:00:00 UTC")
        run_module(course, "ds101", "grade", "lab05")
        run_module(course, "ds101", "zero-missing", "lab05")
        run_module(course, "ds101", "export", "--output", "marks.csv")
        page = Path(temporary, "answers.html")
        run_module(course, "ds101", "answers", "lab05", "--question", WRITTEN_QUESTION, "--output", page)
        graders_file(page, folder / "graders-file.csv")
        run_module(course, "ds101", "copy", "01", "--deck")
        run_module(course, "ds101", "new-lab", "ticket-office")
        with tarfile.open(folder / "course.tar.xz", "w:xz") as archive:
            archive.add(course, "course", filter=_archived)


def moodle_course(folder: Path) -> None:
    """Save a course with Moodle's times, free late days, both statuses, and the grade of an answer that was replaced.

    Three students are two days late, and the lab allows one free day.
    Bob is excused, and Cem's grade is withheld. Ada's written answer is graded, and then she submits another one.
    """
    import nbformat

    from autograder.grading.assignments.edits import name_of

    notebook = nbformat.read(folder / f"{SOLVED}.ipynb", 4)
    with tempfile.TemporaryDirectory() as temporary:
        run_module(Path(temporary), "ds101", "init", "course")
        course = Path(temporary, "course")
        (course / "grading_secret").write_text("0" * 64 + "\n", encoding="utf-8")
        (course / "deadlines.csv").write_text(DEADLINES_WITH_STATUSES, encoding="utf-8")
        with (course / "my_course.py").open("a", encoding="utf-8") as settings:
            settings.write("c.Ds101.late_days = 3\n")
        collect_from_moodle(course, MOODLE_NUMBERS, nbformat.writes(notebook), "3 January 2026, 9:00 AM")
        run_module(course, "ds101", "grade", "lab05", "--all-late")
        page, grades = Path(temporary, "answers.html"), Path(temporary, "grades.csv")
        run_module(course, "ds101", "answers", "lab05", "--student", "ada", "--output", page)
        graders_file(page, grades)
        run_module(course, "ds101", "import-grades", "lab05", grades, "--yes")
        run_module(course, "ds101", "export", "--by-question", "--output", "first-marks.csv")

        (answer,) = (cell for cell in notebook.cells if name_of(cell) == WRITTEN_QUESTION)
        answer.source = "I have changed my mind."
        collect_from_moodle(course, ["ada"], nbformat.writes(notebook), "3 January 2026, 10:00 AM")
        run_module(course, "ds101", "grade", "lab05")
        run_module(course, "ds101", "export", "--by-question", "--output", "marks.csv")
        with tarfile.open(folder / "moodle-course.tar.xz", "w:xz") as archive:
            archive.add(course, "course", filter=_archived)


def collect_from_moodle(course: Path, students: Iterable[str], notebook: str, time: str, *options: str) -> None:
    """Read a worksheet and an archive in which each of the students has submitted a notebook at this time."""
    from grading_lms import moodle

    rows = ["Identifier,Full name,Email address,Last modified (submission)"]
    with tempfile.TemporaryDirectory() as downloads:
        archive, worksheet = Path(downloads, "submissions.zip"), Path(downloads, "worksheet.csv")
        with ZipFile(archive, "w") as files:
            for student in students:
                name, number = f"{student.title()} Test", MOODLE_NUMBERS[student]
                files.writestr(moodle(name, number, f"{SOLVED}.ipynb"), notebook)
                rows.append(f'Participant {number},{name},{student}@example.edu,"{time}"')
        worksheet.write_text("\n".join(rows) + "\n", encoding="utf-8")
        run_module(course, "ds101", "students", worksheet, "--lab", "lab05")
        run_module(course, "ds101", "collect", "lab05", archive, *options)


def hand_in(course: Path, student: str, source: Path, time: str) -> None:
    """Collect the lab's notebook in the folder `source` as a student's submission."""
    with tempfile.TemporaryDirectory() as downloads:
        Path(downloads, student).mkdir()
        shutil.copy(source / f"{SOLVED}.ipynb", Path(downloads, student))
        run_module(course, "ds101", "collect", "lab05", downloads)
    (course / "submitted" / student / SOLVED / "timestamp.txt").write_text(time, encoding="utf-8")


def graders_file(address: Path, target: Path) -> None:
    """Grade the first answer on a grading page, and save the page's CSV file."""
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright, playwright.chromium.launch(executable_path=chromium_path()) as browser:
        page = browser.new_page()
        page.goto(address.as_uri())
        page.wait_for_selector("#points:enabled")
        page.keyboard.type(f"{GRADER}\n{GRADERS_POINTS}")
        page.keyboard.press("Tab")
        page.keyboard.insert_text(GRADERS_COMMENT)
        page.keyboard.press("Control+Enter")
        with page.expect_download() as download:
            page.keyboard.press("Control+s")
        download.value.save_as(target)


def _archived(member: tarfile.TarInfo) -> tarfile.TarInfo | None:
    """Leave out the owner, the caches and the built-in labs that were not graded, which ds101 writes again."""
    path = Path(member.name)
    if path.name == "__pycache__" or (path.match("course/solutions/lab[0-4]*") and path.name != SOLVED):
        return None
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    return member


def record(folder: Path) -> None:
    """Write all samples to an empty folder."""

    def save(name: str, lines: Iterable[str]) -> None:
        (folder / name).write_text("\n".join(lines) + "\n", encoding="utf-8")

    buggy_solutions(folder)
    by_line = {saved["line"]: saved for saved in replays(folder)}  # lab01 finds the same lines in every runtime.
    save("replays.json", [json.dumps(list(by_line.values()), indent=1, ensure_ascii=False)])
    for name, make_world in RUNTIMES.items():
        trace = run(make_world(Adder))
        trace.save(folder / f"{name}.json")
        save(f"{name}.txt", [trace.digest(), Trace(trace, trace.nodes, trace.cut).text()])
    gradebook(folder)
    instructor_files(folder)
    solved_notebook(folder)
    students_copy(folder)
    linked_lab(folder)
    failed_seed(folder)
    saved_counterexamples(folder)
    course_folder(folder)
    moodle_course(folder)
    record_stages(folder)


def add_released_text() -> None:
    """Add the labs' new cells to those that the grader never takes for a student's writing."""
    from lab_notebooks import LABS, released

    from autograder.grading.assignments.edits import RELEASED_TEXT, name_of, text_digest

    known = RELEASED_TEXT.read_text(encoding="utf-8")
    cells = (cell for lab in LABS for cell in released(lab).cells)
    new = {text_digest(cell.source, name_of(cell)) for cell in cells} - set(known.split())
    lines = textwrap.wrap(" ".join(sorted(new)), width=120)
    RELEASED_TEXT.write_text(known + "".join(f"{line}\n" for line in lines), encoding="utf-8")


def main() -> None:
    """Record this version, unless it is not a release or already has a record."""
    if not is_release(__version__):
        sys.exit(f"Only a release can be recorded, but the version is {__version__}. Remove its suffix first.")
    if existing := archives().get(Version(__version__)):
        sys.exit(f"Release {__version__} is already recorded in {existing.relative_to(ROOT)}.")
    target = RECORDS / f"format{FORMAT}-{__version__}{SUFFIX}"
    with tempfile.TemporaryDirectory() as temporary:  # A failure must not leave an incomplete record.
        record(Path(temporary))
        pack(Path(temporary), target)
    add_released_text()
    print(f"Recorded release {__version__} in {target.relative_to(ROOT)}.")


if __name__ == "__main__":
    main()
