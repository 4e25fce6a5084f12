"""The data that earlier releases stored still opens.

Each archive `compatibility/format*.tar.xz` has samples of the data that one release stored. A failure here means that a
user's notebook, trace or gradebook would stop working, so fix the code and never edit those archives.
"""

import csv
import json
import re
import shutil
import sqlite3
from collections.abc import Iterable
from contextlib import closing
from dataclasses import asdict, replace
from itertools import permutations
from pathlib import Path

import pytest
from lab_digests import is_release
from packaging.version import Version
from paths import ROOT
from solution_files import parts_in

from ds101 import Simulation, Trace, __version__
from ds101.checking.api import reports
from ds101.checking.editing.linked_file import outdated_warning
from ds101.checking.loading.linked_solution import prepare
from ds101.checking.saved_counterexamples import FOLDER, IGNORE_SAVED, Saved, SavedCounterexamples
from ds101.draw import steps_of
from ds101.labs import judge
from ds101.labs.checks_version import SAVED_RUN_VERSIONS, VERSIONS
from ds101.labs.specification import Effort, find_lab
from ds101.model.program import Program
from ds101.student_copy.progress import progress
from ds101.text import STORED
from tests.project.compatibility import record
from tests.project.compatibility.archives import archived_files, record_of, records, unpack
from tests.project.compatibility.record import (
    FAILED_SEED,
    GRADERS_COMMENT,
    GRADERS_POINTS,
    LINKED_CODE,
    SOLVED,
    WRITTEN_QUESTION,
    Adder,
    broken_by,
    digest_of_run,
    empty_clone,
    run,
    run_module,
)

RELEASES = list(records().values())
NEWEST = RELEASES[-1].name
FIRST_COMPLETE_RECORD = Version("1.0.0")  # Only some earlier releases were recorded, and with fewer samples.
SAMPLES = (
    "cluster.json", "course.tar.xz", "exam/seed.json", "gradebook.sql", "graders-file.csv",
    "my-labs", "replays.json", "saved-counterexamples", "simulation.json", "stages",
)  # fmt: skip
SAVED_COUNTEREXAMPLES = [path for release in RELEASES for path in sorted(release.glob("saved-counterexamples/*.json"))]
# Release 0.9.0 labeled this value as forgotten, although the restart recovered it from storage.
RECOVERY = "n1        ✗ crashed: SIGKILL during Request; restarts   charges {} → {'A': 1}"
CORRECTED_STEPS = {f"{RECOVERY}   ← forgotten": RECOVERY}
MISSING_END = re.compile(r" +\((send not in trace|delivery not in trace|still on its way)\)|, send not in trace")
CALL_NUMBER = re.compile(r"(?<=\w)\.\d+(?= → n\d)|(?<= → [a-z]\d)\.\d+")  # Earlier releases named only the client.
# Earlier releases showed these attributes of the harness nodes in lab04, lab05 and lab09.
HARNESS_CHANGES = re.compile(r" (n\d: )?(queue|shown|waiting|requests)\b.*")
GROWTH = re.compile(r" (gains|loses) .*")  # A change to a collection has a new format, so the row is cut there.
RELABELED = {"Say(": "say(", "ViewUpdate(incarnation=1, ": "announcement("}  # Messages of the harness.
# Up to this release, lab13's line shows only a rejection with a low index. That is harmless, and now breaks no rule.
LAST_WITH_RULE_ON_REJECTIONS = Version("1.2.0")


def corrected(step: str) -> str:
    """Return a recorded row in today's words."""
    for former, label in RELABELED.items():
        step = step.replace(former, label)
    step = GROWTH.sub(" …", step)
    return CORRECTED_STEPS.get(step, step)


def as_formerly_shown(trace: Trace) -> Trace:
    """Return a trace as releases up to 2.1.0 showed it, without the changes to storage and the types of fields."""
    trace.whole.program = Program()
    events = []
    for event in trace:
        if event.kind != "change":
            events.append(event)
        elif attributes := {name: values for name, values in event.body.items() if not name.startswith(STORED)}:
            events.append(replace(event, body=attributes))
    return trace.with_events(events)


def events_in(steps: Iterable[str]) -> list[str]:
    """Return the rows that describe events, without their alignment and without what depends on the abridgment."""
    events = (step for step in steps if not step.startswith(("…", "↻")) and "(arrives later)" not in step)
    return [" ".join(CALL_NUMBER.sub("", MISSING_END.sub("", event)).split()) for event in events]


def is_same_row(first: str, second: str) -> bool:
    """Return whether two rows agree up to the point at which one of them was cut to fit its line."""
    return first == second or any(
        "…" in cut and other.startswith(cut.partition("…")[0].rstrip()) for cut, other in permutations((first, second))
    )


def for_each(pattern: str = "") -> pytest.MarkDecorator:
    """Run a test on each release, or on each recorded file that matches a pattern."""
    if not pattern:
        return pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)
    paths = [path for release in RELEASES for path in release.glob(pattern)]
    return pytest.mark.parametrize("recorded", paths, ids=lambda path: f"{path.parent.name} {path.name}")


def for_each_replay() -> pytest.MarkDecorator:
    """Run a test on each replay line. If releases have recorded identical samples, only the newest one's runs."""
    cases = {}
    for release in RELEASES:
        for saved in json.loads((release / "replays.json").read_bytes()):
            solution = (release / f"{saved['lab']}.py").read_bytes()
            name = f"{release.name} {saved['lab']} {saved['line'][:50]}"
            cases[solution, json.dumps(saved)] = pytest.param(release, saved, id=name)
    return pytest.mark.parametrize(("release", "saved"), list(cases.values()))


def for_each_saved_counterexample() -> pytest.MarkDecorator:
    """Run a test on the newest file of each counterexample. A separate test reads the copies of all releases."""
    cases = {}
    for path in SAVED_COUNTEREXAMPLES:
        solution = (path.parents[1] / f"{path.name[:5]}.py").read_bytes()
        # These two fields decide only whether and when a counterexample is retried.
        entry = json.loads(path.read_bytes()) | {"time": None, "version": None}
        cases[solution, json.dumps(entry)] = path
    return pytest.mark.parametrize("path", list(cases.values()), ids=release_and_lab)


def version_of(release: Path) -> Version:
    return next(version for version, folder in records().items() if folder == release)


def release_and_lab(path: Path) -> str:
    return f"{path.parents[1].name} {path.name[:5]}"


def releases_to_record(table: str, version: str) -> set[Version]:
    """Return the releases that must have a record: those in a table, and the current version if it is one."""
    named = [*re.findall(r"^\| (\d\S+) \|", table, re.MULTILINE), version]
    return {Version(name) for name in named if is_release(name) and Version(name) >= FIRST_COMPLETE_RECORD}


def test_every_release_has_a_complete_record():
    releases = releases_to_record((ROOT / "docs/releases.md").read_text(encoding="utf-8"), __version__)
    assert Version("1.5.0") in releases
    for version in releases:
        assert version in records(), f"Release {version} has no record. Run `make record` in a checkout of it."
        folder = records()[version]
        assert [name for name in SAMPLES if not (folder / name).exists()] == []
        course = json.loads(archived_files(folder / "course.tar.xz")["course/ds101-course.json"])
        assert course["version"] == str(version), f"{folder.name} was recorded with another version."
        assert {saved["lab"] for saved in json.loads((folder / "replays.json").read_bytes())} == set(course["checks"])


@pytest.mark.parametrize(
    ("table", "version", "expected"),
    [
        ("| 1.0.1.dev0 |\n| 1.0.0 |\n| 0.18.0 |", "1.0.1.dev0", "1.0.0"),
        ("| 1.0.1.dev0 |\n| 1.0.0 |", "1.0.1", "1.0.0 1.0.1"),
        ("| 1.1.0.dev0 |\n| 1.0.1 |\n| 1.0.0 |", "1.1.0.dev0", "1.0.0 1.0.1"),
    ],
)
def test_a_release_needs_a_record_from_the_moment_that_it_is_named(table, version, expected):
    assert releases_to_record(table, version) == set(map(Version, expected.split()))


@pytest.mark.parametrize(("version", "problem"), [("1.0.1.dev0", "Only a release"), ("1.0.0", "already recorded")])
def test_neither_a_development_version_nor_a_recorded_release_is_recorded(version, problem, monkeypatch):
    monkeypatch.setattr(record, "__version__", version)
    with pytest.raises(SystemExit, match=problem):
        record.main()


def test_a_release_is_recorded_as_one_archive_without_caches(tmp_path, monkeypatch):
    files = {"graders-file.csv": b"a,b\r\n", "linked-lab/.saved/1.txt": b"\xff"}

    def write_samples(folder: Path) -> None:
        for name, content in (files | {"__pycache__/lab01.pyc": b""}).items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(content)

    replacements = {"__version__": "99.0.0", "ROOT": tmp_path, "RECORDS": tmp_path, "record": write_samples}
    for name, value in (replacements | {"add_released_text": lambda: None}).items():
        monkeypatch.setattr(record, name, value)
    record.main()
    assert archived_files(tmp_path / f"format{record.FORMAT}-99.0.0.tar.xz") == files


@pytest.mark.parametrize("runtime", ["cluster", "simulation"])
@for_each()
def test_a_saved_trace_loads_with_the_same_digest_and_text(release, runtime):
    trace = Trace.load(release / f"{runtime}.json")
    assert f"{trace.digest()}\n{trace.text()}\n" == (release / f"{runtime}.txt").read_text(encoding="utf-8")


@for_each()
def test_a_seed_still_produces_the_same_run(release):
    trace = run(Simulation(Adder, n=3, seed=4))
    text = Trace(trace, trace.nodes).text()  # Like a loaded trace, this one does not know the types of the fields.
    assert f"{trace.digest()}\n{text}\n" == (release / "simulation.txt").read_text(encoding="utf-8")


@pytest.mark.in_make_test(NEWEST)
@pytest.mark.cluster
@for_each_replay()
def test_a_replay_line_still_produces_the_same_steps(release, saved):
    parts = parts_in(release / f"{saved['lab']}.py", saved["lab"])
    (finding,) = judge(saved["lab"], *parts, replay=saved["line"]).findings.values()
    recorded = [corrected(step) for step in saved.get("steps", ())]
    if "run" in saved:
        assert saved["run"] in (digest_of_run(finding.trace), digest_of_run(as_formerly_shown(finding.trace)))
    elif finding.trace is None:
        assert list(finding.steps) == recorded
    else:
        # Releases abridge a run in different ways, so the recorded rows are looked up, in order, in the complete list.
        everything = dict.fromkeys((event.id for event in finding.trace), "")
        rows = iter(events_in(steps_of(as_formerly_shown(finding.trace), pinned=everything)))
        for event in events_in(recorded):
            forms = {event, HARNESS_CHANGES.sub("", event)}
            assert any(is_same_row(form, row) for row in rows for form in forms), event
    if "verdict" in saved:
        is_corrected = saved["lab"] == "lab13" and version_of(release) <= LAST_WITH_RULE_ON_REJECTIONS
        assert finding.verdict.name == ("HOLDS" if is_corrected else saved["verdict"])


@pytest.mark.parametrize("path", SAVED_COUNTEREXAMPLES, ids=release_and_lab)
def test_a_saved_counterexample_is_still_read_and_selected(path: Path, tmp_path, monkeypatch):
    lab = find_lab(path.name[:5])
    entry = json.loads(path.read_bytes())
    monkeypatch.delenv(IGNORE_SAVED)
    shutil.copytree(path.parent, tmp_path / FOLDER)
    assert SavedCounterexamples(lab, tmp_path).last_line(lab.properties) == entry["shown"]

    monkeypatch.setitem(SAVED_RUN_VERSIONS, lab.name, int(entry["version"]))
    assert SavedCounterexamples(lab, tmp_path).to_retry(lab.properties) == [Saved(**entry)]


# test_stage_replay_lines.py replays the script of lab14's adversary without a whole check.
@pytest.mark.in_ci("lab01", "lab02", "lab06", "lab09")
@pytest.mark.cluster
@for_each_saved_counterexample()
def test_a_saved_counterexample_is_still_tried_first_and_replayed_as_last(path: Path, tmp_path, monkeypatch):
    recorded, lab = path.parent, path.name[:5]
    entry = json.loads(path.read_bytes())
    monkeypatch.delenv(IGNORE_SAVED)
    shutil.copytree(recorded, tmp_path / FOLDER)
    solution = recorded.parent / f"{lab}.py"
    parts, saved = parts_in(solution, lab), SavedCounterexamples(find_lab(lab), tmp_path)

    *_, (replayed, _) = reports(lab, *parts, effort=Effort(replay="last"), saved=saved)
    assert replayed.broken
    assert replayed.findings[entry["title"]].replay == entry["shown"]
    # Only a counterexample from the current version of the checks is tried first.
    monkeypatch.setitem(SAVED_RUN_VERSIONS, lab, int(entry["version"]))
    saved = SavedCounterexamples(find_lab(lab), tmp_path)
    *_, (checked, _) = reports(lab, *parts, only=broken_by(solution), effort=Effort(), saved=saved)
    assert checked.broken
    assert checked.from_saved


@for_each("linked-lab")
def test_a_python_file_still_updates_its_notebook_without_a_conflict(recorded: Path, tmp_path):
    shutil.copytree(recorded, tmp_path, dirs_exist_ok=True)
    file, notebook = tmp_path / f"{SOLVED}.py", tmp_path / f"{SOLVED}.ipynb"
    assert outdated_warning("lab05", notebook) == ""

    file.write_text(file.read_text(encoding="utf-8").replace(LINKED_CODE, "final = 2"), encoding="utf-8")
    prepare("lab05", file)
    sources = ["".join(cell["source"]) for cell in json.loads(notebook.read_bytes())["cells"]]
    assert "final = 2" in sources
    assert LINKED_CODE not in sources
    if (recorded / FOLDER).exists():  # The recorded versions show that the notebook's code came from this file.
        assert not notebook.with_suffix(".replaced.txt").exists()


@for_each("student")
def test_the_results_in_a_students_notebook_still_count(recorded: Path):
    (lab,) = (part for part in progress(recorded, "course") if part.name == SOLVED[:5])
    assert (lab.unit, lab.note) == ("points", "")
    assert lab.achieved == lab.total > 0


@for_each("failed-seed")
def test_a_seed_that_failed_in_the_background_is_still_added_to_a_check(recorded: Path, tmp_path, monkeypatch):
    monkeypatch.delenv(IGNORE_SAVED)
    shutil.copytree(recorded, tmp_path / FOLDER)
    lab = find_lab("lab05")
    assert SavedCounterexamples(lab, tmp_path).failed_seeds(lab.properties) == (FAILED_SEED,)


@pytest.mark.needs("linux")
@for_each("graders-file.csv")
def test_a_graders_file_is_still_read(recorded: Path):
    from autograder.grading.reports.grade_files import read_grade_file

    (row,), problems = read_grade_file(recorded)
    assert (row.entry.points, row.entry.comment, problems) == (GRADERS_POINTS, GRADERS_COMMENT, [])
    assert not row.is_edited


@pytest.mark.in_ci("1.0.0", NEWEST)  # The oldest file has no backup of its points.
@pytest.mark.extended
@pytest.mark.grading
@pytest.mark.needs("linux")
@for_each("graders-file.csv")
def test_a_graders_file_is_still_imported_into_its_course(recorded: Path, tmp_path):
    from course_folders import ds101
    from nbgrader.api import Gradebook

    unpack(recorded.with_name("course.tar.xz"), tmp_path)
    ds101(tmp_path / "course", "import-grades", "lab05", recorded, "--yes")
    with Gradebook(f"sqlite:///{tmp_path / 'course/gradebook.db'}") as book:
        answer = (WRITTEN_QUESTION, SOLVED, SOLVED, "ada")
        assert book.find_grade(*answer).manual_score == GRADERS_POINTS
        assert book.find_comment(*answer).manual_comment == GRADERS_COMMENT


@pytest.mark.needs("linux")
@for_each("course.tar.xz")
def test_the_record_of_a_course_folder_is_still_read(recorded: Path, tmp_path):
    from autograder.course_folder.record import read_record

    old = json.loads(unpack(recorded, tmp_path)["course/ds101-course.json"])
    current = read_record(tmp_path / "course")
    assert (current.version, current.checks, current.copies) == (old["version"], old["checks"], old["copies"])


@pytest.mark.in_ci("0.18.0", NEWEST)  # These are the longest upgrade and the shortest one.
@pytest.mark.extended
@pytest.mark.grading
@pytest.mark.needs("linux")
@for_each("course.tar.xz")
def test_a_course_folder_is_upgraded_and_keeps_its_grades_and_files(recorded: Path, tmp_path):
    files = unpack(recorded, tmp_path)
    course, old = tmp_path / "course", json.loads(files["course/ds101-course.json"])

    report = run_module(course, "ds101", "export", "--output", "again.csv").stderr
    if old["version"] != __version__:
        assert f"upgraded from {old['version']} to {__version__}." in report
        assert ("Stale grades:" not in report) == (old["checks"]["lab05"] == VERSIONS["lab05"]), report
    upgraded = json.loads((course / "ds101-course.json").read_bytes())
    assert upgraded == old | {"version": __version__, "checks": VERSIONS}
    assert (course / "again.csv").read_bytes().decode("utf-8-sig") == files["course/marks.csv"].decode("utf-8-sig")
    own = re.compile(r"course/(my|slides/|submitted/|autograded/|deadlines|grading_secret)")
    assert [name for name in files if own.match(name) and (tmp_path / name).read_bytes() != files[name]] == []


@pytest.mark.in_ci(NEWEST)
@pytest.mark.extended
@pytest.mark.grading
@pytest.mark.needs("linux")
@for_each("moodle-course.tar.xz")
def test_a_course_keeps_its_late_days_its_statuses_and_the_grade_of_a_replaced_answer(recorded: Path, tmp_path):
    files = unpack(recorded, tmp_path)
    course = tmp_path / "course"

    def exported() -> bytes:
        run_module(course, "ds101", "export", "--by-question", "--output", "again.csv")
        return (course / "again.csv").read_bytes()

    assert files["course/marks.csv"] != files["course/first-marks.csv"]
    assert exported() == files["course/marks.csv"]

    first_answer = recorded.with_name(f"{SOLVED}.ipynb").read_text(encoding="utf-8")
    # Work that returns may be from a copy of an old archive, so the instructor has to confirm it.
    record.collect_from_moodle(course, ["ada"], first_answer, "3 January 2026, 11:00 AM", "--force")
    run_module(course, "ds101", "grade", "lab05", "--student", "ada", "--all-late")  # The whole class is late.
    expected = list(csv.DictReader(files["course/first-marks.csv"].decode().splitlines()))
    rows = list(csv.DictReader(exported().decode().splitlines()))
    version = json.loads(files["course/ds101-course.json"])["checks"]["lab05"]
    if version != VERSIONS["lab05"]:  # Only Ada has been graded with the current checks, and the export says so.
        assert [int(row.pop("lab05_checks_version")) for row in rows] == [VERSIONS["lab05"], version, version]
        assert [row.pop("lab05_older_checks") for row in rows] == ["no", "yes", "yes"]
    assert [list(row.items()) for row in rows] == [list(row.items()) for row in expected]


@pytest.mark.extended
@pytest.mark.grading
@pytest.mark.needs("linux")
@pytest.mark.parametrize("version", ["0.18.0", "1.4.0"])
def test_a_late_submission_waits_in_a_course_with_grades_from_older_checks(version: str, tmp_path):
    from course_folders import ds101

    unpack(record_of(version) / "course.tar.xz", tmp_path)
    course = tmp_path / "course"
    shutil.copytree(course / "submitted/ada", course / "submitted/cem")
    before = ds101(course, "export").stdout

    result = ds101(course, "grade", "lab05", status=1)
    assert "ds101 grade lab05 --force" in result.stdout + result.stderr
    assert not (course / "autograded/cem").exists()
    after = ds101(course, "export").stdout
    assert set(before.splitlines()) <= set(after.splitlines())


@for_each()
def test_no_sample_contains_a_path_from_the_machine_that_recorded_it(release):
    paths = (path for path in release.rglob("*") if path.is_file() and path.suffix != ".pyc")
    files = {str(path.relative_to(release)): path.read_bytes() for path in paths}
    for archive in release.glob("*.tar.xz"):
        files |= archived_files(archive)
    assert [name for name, content in files.items() if re.search(rb"/(tmp|home|root|Users)/", content)] == []


@pytest.mark.grading
@pytest.mark.needs("linux")
@for_each()
def test_an_old_course_keeps_its_grades_and_settings(release, tmp_path):
    from autograder.grading.course import open_course
    from autograder.grading.lms.export import export

    shutil.copy(ROOT / "nbgrader_config.py", tmp_path)
    shutil.copy(release / "deadlines.csv", tmp_path)
    shutil.copy(release / "my_course.txt", tmp_path / "my_course.py")
    lab = tmp_path / "solutions/lab01-framing/lab01-framing.ipynb"
    lab.parent.mkdir(parents=True)
    lab.touch()  # An earlier release's grades are exported even if their lab no longer loads.
    if version_of(release) == Version(__version__):  # Without an upgrade, that would mean an edit, which holds them.
        shutil.copy(ROOT / lab.relative_to(tmp_path), lab)
    with closing(sqlite3.connect(tmp_path / "gradebook.db")) as database:
        database.executescript((release / "gradebook.sql").read_text(encoding="utf-8"))
    course = open_course(tmp_path)
    assert export(course) == (release / "marks.csv").read_text(encoding="utf-8")
    assert (course.workers, course.isolation, course.secret) == (5, "container", b"kept")
    assert asdict(course.limits).items() >= dict(course.setting("limits", {})).items()


@pytest.mark.in_make_test(NEWEST)
@pytest.mark.in_ci("format1]", NEWEST)
@pytest.mark.grading
@pytest.mark.needs("linux")
@for_each()
def test_an_old_grade_is_held_by_the_instructors_new_points_but_not_by_the_upgrade(release, tmp_path):
    from autograder.grading.assignments.source import open_source
    from autograder.grading.course import open_course
    from autograder.grading.gradebook.database import open_gradebook
    from autograder.grading.submissions.staleness import stale_students

    def is_held() -> bool:
        course = open_course(tmp_path)
        with open_source(course, "lab01-framing") as source, open_gradebook(course) as book:
            return any(cause.holds for cause in stale_students(source, book))

    shutil.copy(ROOT / "nbgrader_config.py", tmp_path)
    shutil.copytree(ROOT / "solutions/lab01-framing", tmp_path / "solutions/lab01-framing")
    with closing(sqlite3.connect(tmp_path / "gradebook.db")) as database:
        database.executescript((release / "gradebook.sql").read_text(encoding="utf-8"))
    assert not is_held()
    (tmp_path / "my_course.py").write_text('c.Ds101.points = {"lab01": {"message size limit": 9}}', encoding="utf-8")
    assert is_held()


@pytest.mark.needs("linux")
@for_each("exam")
def test_the_record_of_an_exam_is_still_read(recorded: Path, tmp_path):
    from autograder.exam.folder import read_record

    seed = json.loads((recorded / "seed.json").read_bytes())
    current = read_record(shutil.copytree(recorded, tmp_path / "exam"), None, force=False)
    assert {name: getattr(current, name) for name in seed} == seed


@pytest.mark.in_make_test(NEWEST)
@pytest.mark.in_ci("0.9.0", "0.18.0", NEWEST)  # Each has a different edition of the questions.
@pytest.mark.needs("linux")
@for_each("exam")
def test_an_exam_folder_still_produces_the_same_exams(recorded: Path, tmp_path):
    from course_folders import ds101  # In one process, the releases share the searches behind the questions.

    seed = json.loads((recorded / "seed.json").read_bytes())
    shutil.copytree(recorded, tmp_path / "exam")
    ds101(tmp_path, "exam", "--count", str(len(seed["digests"])), "--output", "exam")
    assert (tmp_path / "exam/answer-key.html").is_file()
    assert json.loads((tmp_path / "exam/seed.json").read_bytes()).items() >= seed.items()


@pytest.mark.extended
@pytest.mark.in_ci(NEWEST)
@pytest.mark.subprocess
@pytest.mark.needs("linux")
@for_each("my-labs")
def test_an_instructors_own_lab_still_accepts_its_solution_and_catches_its_mutants(recorded: Path, tmp_path):
    clone = empty_clone(tmp_path)
    shutil.copytree(recorded, clone / "my-labs")
    for path in clone.glob("my-labs/**/*.py"):  # This is the changelog's upgrade step for a lab from 0.9.0.
        source = path.read_text(encoding="utf-8").replace("judge_in_worlds", "judge_in_stages")
        path.write_text(source.replace("worlds=", "stages="), encoding="utf-8")
    (solution,) = clone.glob("my-labs/solutions/lab50_*.py")
    assert "5 of 5 points" in run_module(clone, "ds101", "check", "lab50", solution).stdout
    run_module(clone, "autograder.mutants", "lab50")


@pytest.mark.in_ci("0.9.0")
@pytest.mark.extended
@for_each("*.ipynb")
def test_a_solved_notebook_still_gets_full_points(recorded: Path, tmp_path):
    cells = json.loads(recorded.read_bytes())["cells"]
    roles = [cell["metadata"].get("nbgrader", {}) for cell in cells if cell["cell_type"] == "code"]
    points = sum(role.get("points", 0) for role in roles)
    report = run_module(tmp_path, "ds101", "check", recorded.name[:5], shutil.copy(recorded, tmp_path)).stdout
    assert f" {points} of {points} points" in report
