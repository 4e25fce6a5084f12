"""After Ctrl-C, a kill or a full disk at any write, repeating a command gives the result of an uninterrupted run.

CI tests one point of each command, and the soak tests all points with all faults.
"""

import re
import shutil
import sqlite3
import zipfile
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import NamedTuple

import pytest
from course_folders import ds101
from faulty_commands import FAULTS, Run, run_command
from forked_commands import nbgrader
from nbformat import v4
from nbgrader_assignments import cell, write

pytestmark = [pytest.mark.extended, pytest.mark.grading, pytest.mark.sandbox]

DEADLINE = "lab,due,timezone,percent_per_day\nps1,{},10\n"
SOLUTION = "def double(n):\n    ### BEGIN SOLUTION\n    return 2 * n\n    ### END SOLUTION"
GRADEBOOK = """
    select student_id, timestamp, late_submission_penalty, auto_score, manual_score, needs_manual_grade
    from submitted_assignment
    join submitted_notebook on submitted_notebook.assignment_id = submitted_assignment.id
    join grade on grade.notebook_id = submitted_notebook.id
    order by 1, 4, 5
"""


class Scenario(NamedTuple):
    course: str
    command: str
    fault: str = ""  # CI injects this fault at the last write that matches `write`.
    write: str = ""


SCENARIOS = {
    "collect": Scenario("listed", "collect ps1 ../first.zip --yes"),
    "recollect": Scenario("returned", "collect ps1 ../second.zip", "ctrl-c", r"open .*\.ipynb"),
    "grade": Scenario("collected", "grade ps1 --jobs 1", "kill", "commit"),
    "regrade": Scenario("recollected", "grade ps1 --jobs 1"),
    "import": Scenario("graded", "import-grades ps1 ../1.csv --yes"),
    "correction": Scenario("returned", "import-grades ps1 ../2.csv --yes --overwrite", "ctrl-c", "open feedback/b/"),
    "feedback": Scenario("returned", "feedback ps1", "full-disk", "open feedback/b/"),
    "release": Scenario("returned", "release", "kill", "rename .*/new"),
    "export": Scenario("moved", "export ps1 --output grades.csv", "ctrl-c", "commit"),
}


@pytest.fixture(scope="module")
def courses(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a folder with a copy of one course at each stage of an assignment, and the files to import."""
    root = tmp_path_factory.mktemp("courses")
    course = root / "course"
    # Otherwise, Jupyter writes the time into this file as soon as any other test has created `~/.ipython`.
    (course / "jupyter").mkdir(parents=True)
    (course / "jupyter/migrated").touch()
    create_assignment(course)
    (course / "deadlines.csv").write_text(DEADLINE.format("2026-10-12 23:59,UTC"), encoding="utf-8")
    (root / "list.csv").write_text("id,first_name,last_name\na,A,Test\nb,B,Test\nc,C,Test\n", encoding="utf-8")
    # In the second download, B has new work and C has the same work again. Both are late.
    write_download(root / "first.zip", course, {"A": (11, "2 * n"), "B": (11, "n"), "C": (11, "2 * n")})
    write_download(root / "second.zip", course, {"A": (11, "2 * n"), "B": (14, "n + n"), "C": (15, "2 * n")})

    def advance(stage: str, *steps: str) -> None:
        for step in steps:
            ds101(course, *step.split())
        shutil.copytree(course, root / stage)

    advance("listed", "students ../list.csv")
    advance("collected", SCENARIOS["collect"].command)
    advance("graded", "grade ps1", "answers ps1")
    page = (course / "marks-ps1-answers.html").read_text(encoding="utf-8")
    answers = re.findall(r'data-id="(.*?)" data-version="(.*?)"', page)
    for points in (1, 2):
        rows = [f"{answer},{version},{points},Remark-{points},TA\n" for answer, version in answers]
        (root / f"{points}.csv").write_text("answer_id,version,points,comment,grader\n" + "".join(rows), "utf-8")
    advance("returned", SCENARIOS["import"].command, "feedback ps1", "release", SCENARIOS["export"].command)
    shutil.copytree(course, root / "moved")
    (root / "moved/deadlines.csv").write_text(DEADLINE.format("2026-10-11 10:00,Asia/Tokyo"), encoding="utf-8")
    advance("recollected", SCENARIOS["recollect"].command)
    return root


def create_assignment(course: Path) -> None:
    cells = [
        cell("double", SOLUTION, solution=True),
        cell("test", "assert double(2) == 4", grade=True, locked=True, points=8),
        cell("why", "It adds.", new=v4.new_markdown_cell, grade=True, solution=True, points=2),
    ]
    write(course / "source/ps1/ps1.ipynb", cells)
    (course / "source/ps1/data.txt").write_text("1, 2, 3, 4, 5, 6", encoding="utf-8")
    (course / "nbgrader_config.py").write_text('c.CourseDirectory.course_id = "test"\n', encoding="utf-8")
    nbgrader(course, "generate_assignment", "ps1")


def write_download(path: Path, course: Path, uploads: dict[str, tuple[int, str]]) -> None:
    """Write a Brightspace download from the day and the solution of each student."""
    released = (course / "release/ps1/ps1.ipynb").read_text(encoding="utf-8")
    with zipfile.ZipFile(path, "w") as archive:
        for number, (name, (day, solution)) in enumerate(uploads.items()):
            notebook = released.replace("raise NotImplementedError()", f"return {solution}")
            notebook = notebook.replace("YOUR ANSWER HERE", f"{name} adds the number to itself.")
            archive.writestr(f"4100{number}-77120 - {name} Test - Oct {day}, 2026 912 AM/ps1.ipynb", notebook)


def fresh_copy(courses: Path, stage: str) -> Path:
    shutil.rmtree(courses / "course")
    return shutil.copytree(courses / stage, courses / "course")


def state(course: Path) -> dict[str, object]:
    """Return the files and the grades of a course, without the IDs and times that differ between two runs."""
    result: dict[str, object] = {}
    for path in sorted(course.rglob("*")):
        name = re.sub(r"\d{8}-?T?\d{6}[^/]*", "TIME", path.relative_to(course).as_posix())
        if path.is_dir() or path.name.startswith((".ds101-written", ".ds101-grading", "gradebook.db")):
            continue
        if path.suffix == ".html":
            text = path.read_text(encoding="utf-8")
            words = re.sub(r"(?s)<(style|script).*?</\1>|<.*?>|\ba-\w{12}", "", text).split()
            result[name] = sorted(words) if name.endswith("-answers.html") else words  # Its answers are shuffled.
        elif name.startswith("autograded/") or path.name.endswith("secret"):
            result[name] = path.stat().st_size > 0
        else:
            result[name] = path.read_bytes()
    with closing(sqlite3.connect(course / "gradebook.db")) as gradebook:
        result["gradebook"] = gradebook.execute(GRADEBOOK).fetchall()
    result["export"] = ds101(course, "export", "--by-question").output
    return result


def last_write(run: Run, pattern: str) -> int:
    return max(point for point, description in enumerate(run.writes) if re.search(pattern, description))


def problems(courses: Path, scenario: Scenario, fault: str, *, everywhere: bool) -> Iterator[str]:
    """Interrupt and repeat a command, and describe each way in which the result is not that of an uninterrupted run."""
    course = fresh_copy(courses, scenario.course)
    undisturbed = run_command(course, scenario.command)
    assert undisturbed.status == 0, undisturbed.output
    assert undisturbed.writes
    expected = state(course)
    for point in range(len(undisturbed.writes)) if everywhere else [last_write(undisturbed, scenario.write)]:
        fresh_copy(courses, scenario.course)
        interrupted = run_command(course, scenario.command, fault, point)
        assert everywhere or interrupted.status != 0
        repeated = run_command(course, scenario.command)
        actual = state(course)
        place = f"{fault} at write {point} ({undisturbed.writes[point]})"
        if "Traceback" in interrupted.output:
            yield f"{place}: {interrupted.output[-1500:]}"
        if repeated.status != 0:
            yield f"{place}: the repeated command failed: {repeated.output}"
        for name in sorted({*expected, *actual}):
            if actual.get(name) != expected.get(name):
                yield f"{place}: {name} is {actual.get(name)!r:.300}, and not {expected.get(name)!r:.300}"


@pytest.mark.parametrize("name", [name for name, scenario in SCENARIOS.items() if scenario.fault])
def test_a_repeated_command_completes_an_interrupted_one(courses: Path, name: str) -> None:
    scenario = SCENARIOS[name]
    assert not "\n".join(problems(courses, scenario, scenario.fault, everywhere=False))


@pytest.mark.soak
@pytest.mark.sample(9)
@pytest.mark.parametrize("fault", FAULTS)
@pytest.mark.parametrize("scenario", SCENARIOS.values(), ids=SCENARIOS)
def test_a_command_can_be_interrupted_at_every_write(courses: Path, scenario: Scenario, fault: str) -> None:
    if found := list(problems(courses, scenario, fault, everywhere=True)):
        pytest.fail("\n".join(found), pytrace=False)


@pytest.mark.parametrize(
    ("command", "output", "pattern"),
    [
        ("feedback ps1", "feedback/a/ps1/ps1.html", "open feedback/a/"),
        ("answers ps1", "marks-ps1-answers.html", "open .*marks-"),
        ("export ps1 --output grades.csv", "grades.csv", r"open .*grades\.csv"),
        ("release", "dist/assignments.zip", r"open .*\.zip"),
    ],
)
def test_a_full_disk_is_reported_and_the_earlier_output_stays(
    courses: Path, command: str, output: str, pattern: str
) -> None:
    run = run_command(fresh_copy(courses, "returned"), command, "full-disk", pattern=pattern)
    assert run.status == 1
    assert "File too large" in run.output
    assert (courses / "course" / output).read_bytes() == (courses / "returned" / output).read_bytes()


def test_a_full_disk_in_a_commit_of_nbgrader_is_reported_in_one_line(courses: Path) -> None:
    command = SCENARIOS["import"].command  # In its first commit, nbgrader adds the course to a temporary gradebook.
    run = run_command(fresh_copy(courses, "graded"), command, "full-disk", pattern="^commit$")
    assert run.status == 1
    (line,) = run.output.splitlines()
    assert "disk" in line


def test_feedback_keeps_the_instructors_files_and_removes_its_own_old_copies(courses: Path) -> None:
    course = fresh_copy(courses, "returned")
    folder = course / "feedback/a/ps1"
    (folder / "annotated.html").write_bytes((folder / "ps1.html").read_bytes() + b"Well done!")
    assert (folder / "data.txt").is_file()
    (course / "autograded/a/ps1/data.txt").unlink()
    ds101(course, "feedback", "ps1")
    assert {path.name for path in folder.iterdir()} == {"ps1.html", "annotated.html", "timestamp.txt"}


@pytest.mark.parametrize("command", ["export ps1", "report ps1", "answers ps1"])
def test_an_output_does_not_destroy_a_file_of_the_course(courses: Path, command: str) -> None:
    course = fresh_copy(courses, "returned")
    run = run_command(course, f"{command} --output deadlines.csv")
    assert run.status == 1
    assert "one of the course's own files" in run.output
    assert (course / "deadlines.csv").read_bytes() == (courses / "returned/deadlines.csv").read_bytes()
