"""`collect` accounts for every file, and no submission or submission time is lost on the way to the export."""

from contextlib import suppress
from pathlib import Path

import pytest
import typer
from grading_course import LAB, released
from grading_lms import NOTEBOOK, collect_files, column, exported, grade, moodle, placed, work, zipped
from nbformat import writes

from autograder import commands
from autograder.grading.course import Course, CourseError
from autograder.grading.lms import unpacking
from autograder.grading.lms.archives import collect
from autograder.grading.lms.placement import Outcome
from autograder.grading.submissions import submission_files
from ds101.checking.saved_counterexamples import FOLDER

pytestmark = pytest.mark.grading
DEADLINES = "lab,due,percent_per_day\nlab01,2020-10-12 12:00 UTC,50\n"
LATE, EARLY = "2020-10-13 10:00:00 UTC", "2020-10-01 10:00:00 UTC"


@pytest.mark.extended
def test_a_canvas_resubmission_replaces_the_first_upload(course: Course) -> None:
    first, second = {f"voglida_5001_70001_{NOTEBOOK}": 1}, {f"voglida_5001_70002_{LAB}-1.ipynb": 4}
    collect_files(course, first)
    grade(course)
    collect_files(course, second)
    assert exported(course, "canvas") == []  # The old grade is withheld until the new files are graded.
    grade(course)
    assert exported(course, "canvas")[0][LAB] == "4"
    assert (course.root / "submitted/.replaced/voglida" / f"{LAB}.1" / LAB / NOTEBOOK).read_bytes() == work(1)

    assert not collect_files(course, first).complete
    assert placed(course) == {"voglida": 4}
    assert collect_files(course, first, force=True).complete
    assert placed(course) == {"voglida": 1}
    assert "was uploaded later" in collect_files(course, first | second)[1]
    assert placed(course) == {"voglida": 4}


def test_collecting_the_same_files_again_keeps_the_instructors_changes(course: Course) -> None:
    files = {moodle("Ida Vogl", 1): b"{"}
    collect_files(course, files)
    (course.root / "submitted/Ida Vogl" / LAB / NOTEBOOK).write_bytes(work(3))
    collect_files(course, files)
    assert placed(course) == {"Ida Vogl": 3}


def test_every_file_in_an_archive_is_accounted_for(course: Course) -> None:
    files = ["a.py", "Timestamp.txt", "../../b.py", "c", "c/d.py", "x" * 300 + "e.py", "f\x1b.py"]
    outcome = collect_files(
        course,
        {moodle(". Suryani", 1, name): b"" for name in files}
        | {moodle(". Suryani", 1): 2, "notes.txt": b"", "lost.ipynb": 1, f"__MACOSX/{moodle('A', 2, '._g')}": b""},
    )
    for name in ("a.py", "Timestamp.txt", "b.py", ", c,", "d.py", "e.py", "f_.py", "notes.txt", "lost.ipynb", "._g"):
        assert name in "\n".join(outcome)
    assert not outcome.complete  # because of lost.ipynb
    assert placed(course) == {"Suryani": 2}
    assert [path.name for path in course.folder("submitted").glob("*/*")] == [LAB]


@pytest.mark.parametrize("files", [{}, {"readme.txt": b""}])
def test_the_command_fails_if_it_collects_nothing(
    course: Course, files: dict[str, bytes], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(course.root)
    Path("all.zip").write_bytes(zipped(files))
    with pytest.raises(typer.Exit) as exit_info:
        commands.collect("lab01", [Path("all.zip")])
    assert exit_info.value.exit_code == 1
    assert "Nothing was collected" in capsys.readouterr().out


def test_the_archive_of_another_lab_is_refused(course: Course) -> None:
    other = course.folder("source") / "lab02-calls/lab02-calls.ipynb"
    other.parent.mkdir()
    other.touch()
    with pytest.raises(CourseError, match="is for lab02-calls"):
        collect_files(course, {moodle(name, ord(name), other.name): 1 for name in "AB"})
    assert placed(course) == {}


@pytest.mark.extended
def test_a_submission_that_cannot_be_graded_is_held_with_the_reason(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(unpacking, "MAX_RAW_NOTEBOOK_BYTES", 100_000)
    untouched, large = writes(released()).encode(), work(4) + b" " * 100_000
    files = {
        moodle("large", 1): large,
        moodle("large copy", 2): untouched,
        moodle("large copy", 2, "mine.ipynb"): large,
        moodle("damaged", 3): b"to be damaged",
        moodle("truncated copy", 4): untouched,
        moodle("truncated copy", 4, "mine.ipynb"): work(4)[:-50],
        "text_5_assignsubmission_onlinetext/onlinetext.html": b"see my email",
        moodle("zip", 6, "work.zip"): b"PK",
        moodle("fine", 7): untouched,
        moodle("fine", 7, "work.zip"): zipped({NOTEBOOK: work(2), f"__MACOSX/._{NOTEBOOK}": b"\0"}),
    }
    (course.root / "all.zip").write_bytes(zipped(files).replace(b"to be damaged", b"it is damaged"))
    collect(course, LAB, course.root / "all.zip")
    table = grade(course)
    rows = {row["student"]: row for row in exported(course)}
    assert (rows["fine"]["lab01_final"], rows.pop("fine")["lab01_needs_person"]) == ("2", "no")
    reasons = {
        "large": "too large", "large copy": "too large", "damaged": "damaged", "truncated copy": "not valid JSON",
        "text": "no notebook", "zip": "damaged",
    }  # fmt: skip
    assert rows.keys() == reasons.keys()
    for student, reason in reasons.items():
        assert student in table
        assert rows[student]["lab01_needs_person"] == "yes"
        assert reason in rows[student]["lab01_open"]


def test_an_ungraded_or_hidden_submission_is_not_missing_from_the_export(course: Course) -> None:
    collect_files(course, {moodle("Ida", 1): 1})
    grade(course)
    for student in ("new", ".hidden"):
        (course.folder("submitted") / student / LAB).mkdir(parents=True)
    outcome = Outcome()
    assert "has not been graded" in column(exported(course, "", outcome), "student", "lab01_open")["new"]
    assert "'.hidden'" in outcome[0]


def test_a_students_own_timestamp_is_ignored_and_reported(course: Course) -> None:
    earlier = course.folder("submitted") / "Tom" / LAB  # As earlier versions of ds101 extracted it.
    earlier.mkdir(parents=True)
    (earlier / NOTEBOOK).write_bytes(work(1))
    (earlier / "timestamp.txt").write_text(EARLY, encoding="utf-8")
    outcome = collect_files(
        course,
        {moodle("Tom", 1): 1, "ida_5001_1_timestamp.txt": EARLY.encode(), f"ida_5001_2_{NOTEBOOK}": 1}
        | {moodle("Tom", 1, name): EARLY.encode() for name in ("timestamp.txt", "../timestamp.txt", "a/timestamp.txt")},
    )
    assert sum("timestamp.txt was ignored" in line for line in outcome) == 4
    assert not list(course.folder("submitted").rglob("timestamp.txt"))


@pytest.mark.parametrize(
    ("notebook", "timestamps", "expected"),
    [
        ("Lab01-framing (1).ipynb", {"": LATE}, LATE),
        ("lab01.zip", {"": LATE}, LATE),
        (f"{LAB}/{NOTEBOOK}", {"": LATE}, LATE),
        (f"{LAB}/{NOTEBOOK}", {"": EARLY, LAB: LATE}, LATE),
        (f"{LAB}/inner/{NOTEBOOK}", {f"{LAB}/inner": LATE}, LATE),
        (f"{LAB}/inner/{NOTEBOOK}", {f"{LAB}/inner": EARLY, LAB: LATE}, LATE),
        (f"lab1/{NOTEBOOK}", {LAB: EARLY, "lab1": LATE}, LATE),
        (NOTEBOOK, {LAB: LATE}, LATE),
        (f"{LAB}/{NOTEBOOK}", {"lab02": LATE}, ""),
    ],
)
def test_the_timestamp_is_found_wherever_the_notebook_is(
    tmp_path: Path, notebook: str, timestamps: dict[str, str], expected: str
) -> None:
    files = {notebook: zipped({NOTEBOOK: b"{}"}) if notebook.endswith(".zip") else b"{}", "lab01.pdf": b""}
    files |= {f"./{folder}/timestamp.txt": text.encode() for folder, text in timestamps.items()}
    files |= {
        f"{LAB}/{number}.py": b"" for number in range(submission_files.MAX_FILES + 1) if notebook.startswith(f"{LAB}/")
    }
    for name, content in files.items():
        (tmp_path / "x" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "x" / name).write_bytes(content)
    submitted = submission_files.read_submission(tmp_path, "x", LAB, [])
    assert (submitted.notebook, submitted.timestamp) == (b"{}", expected)


@pytest.mark.in_ci("feedback", "export-]")  # One command names a lab, and the other covers all labs.
@pytest.mark.extended
@pytest.mark.parametrize(
    ("command", "lab"), [("grade", LAB), ("feedback", "lab01"), ("export", "lab01"), ("export", "")]
)
def test_commands_warn_while_a_late_penalty_cannot_be_computed(
    course: Course, command: str, lab: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def warnings() -> str:
        with suppress(typer.Exit):
            getattr(commands, command)(lab)
        return "".join(capsys.readouterr())

    monkeypatch.chdir(course.root)
    collect_files(course, {f"voglida_LATE_5001_1_{NOTEBOOK}": 4, f"reyestom_5002_2_{NOTEBOOK}": 4})
    grade(course)
    assert "is held" not in warnings()
    Path("deadlines.csv").write_text(DEADLINES, encoding="utf-8")
    assert f"The grade of voglida in {LAB} is held. Canvas marked the submission late" in warnings()
    Path("submitted/voglida", LAB, "timestamp.txt").write_text("2026-10-13 10:00 UTC", encoding="utf-8")
    grade(course)
    assert "is held" not in warnings()


def test_saved_counterexamples_are_not_part_of_a_submission(course: Course) -> None:
    saved = f"{FOLDER}/lab01-0123456789abcdef.json"
    outcome = collect_files(course, {moodle("Ida Vogl", 1): 2, moodle("Ida Vogl", 1, saved): b"{}"})
    assert outcome.complete
    assert FOLDER not in "\n".join(outcome)

    def digest() -> str:
        return submission_files.read_submission(course.folder("submitted"), "Ida Vogl", LAB, []).digest

    before, path = digest(), course.folder("submitted") / "Ida Vogl" / LAB / saved
    path.parent.mkdir()
    path.write_bytes(b"{}")
    assert digest() == before


def test_the_file_limit_takes_one_line_and_does_not_bury_a_large_notebook(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("autograder.grading.lms.unpacking.MAX_FILES", 30)
    monkeypatch.setattr("autograder.grading.lms.unpacking.MAX_RAW_NOTEBOOK_BYTES", 10)
    outcome = collect_files(course, {f"ida/{number}.txt": b"" for number in range(60)} | {f"ida/{NOTEBOOK}": 1})
    assert "19.txt and 10 more files" in outcome[0]
    assert outcome[1].startswith(f"  {NOTEBOOK} is too large")
    assert outcome[2:] == ["  Not collected, because of the limit of 30 files: 30.txt and 29 more."]
