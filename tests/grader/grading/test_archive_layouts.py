"""Blackboard, Gradescope and one folder per student: every file reaches its student or is reported."""

import shutil
from datetime import UTC, datetime
from pathlib import Path

import pytest
from grading_course import LAB
from grading_lms import CANVAS_GRADEBOOK, NOTEBOOK, collect_files, enroll, placed, work, zipped
from hypothesis import assume, given
from hypothesis import strategies as st

from autograder.grading.course import Course, CourseError
from autograder.grading.lms.archives import collect
from autograder.grading.lms.blackboard_archives import parse_attempt, parse_receipt
from autograder.grading.lms.folder_archives import student_folders
from autograder.grading.lms.roster import import_students
from autograder.grading.parsing.archive_names import short_number

pytestmark = pytest.mark.grading
CLASS = "id,first_name,last_name,email\nida,Ida,Vogl,ida@example.edu\ntom,Tom,Reyes,tom@example.edu\nben,Ben,Kim,\n"
GRADE_CENTER = """"Last Name"\t"First Name"\t"Username"\t"Student ID"\t"Last Access"\t"Availability"\t"Lab 1 |77"
"Vogl"\t"Ida"\t"i_vogl"\t"007"\t"2026-10-01 09:00:00"\t"Yes"\t""
"Vogl"\t"Max"\t"vogl"\t""\t""\t"Yes"\t""
"Lee_PreviewUser"\t"Ann"\t"alee_previewuser"\t""\t""\t"Yes"\t""
"""
IDA, TOM = ("Ida Vogl", "IDA@example.edu"), ("Tom Reyes", "tom@example.edu")


def receipt(name: str, date: str, files: dict[str, str], comment: str = "") -> str:
    listing = "".join(
        f"\tOriginal filename: {original}\n\tFilename: {stored}\n\n" for stored, original in files.items()
    )
    return (
        f"Name: {name}\nAssignment: Week_2: Framing\nDate Submitted: {date}\nCurrent Grade: Needs Grading\n\n"
        f"Submission Field:\nNone\n\nComments:\n{comment}\n\nFiles:\n{listing}"
    )


def attempt(user: str, day: int, score: int, stored: str = "") -> dict[str, int | bytes]:
    prefix = f"Week_2 Framing_{user}_attempt_2026-10-{day}-09-00-00"
    stored = stored or f"{prefix}_lab_1_2_x.ipynb"
    text = receipt(f"A Vogl ({user})", f"Monday, October {day}, 2026 11:58:01 PM EDT", {stored: NOTEBOOK})
    return {stored: score, f"{prefix}.txt": text.replace("\n", "\r\n").encode()}


def export(*submissions: tuple[int, int, list[tuple[str, str]]]) -> dict[str, int | bytes]:
    """Return a Gradescope export. Each submission has a day of the month, a score and submitters."""
    files: dict[str, int | bytes] = {}
    metadata = "---\n"
    for day, score, people in submissions:
        files[f"assignment_1_export/submission_{day}/{NOTEBOOK}"] = score
        metadata += f"submission_{day}:\n  :submitters:\n"
        metadata += "".join(f"  - :name: {name}\n    :sid:\n    :email: {email}\n" for name, email in people)
        metadata += f"  :created_at: 2026-10-{day} 17:34:00.861687000 -07:00\n  :history: []\n...\n"
    return files | {"assignment_1_export/submission_metadata.yml": metadata.encode()}


def timestamp(course: Course, student: str) -> str:
    return (course.folder("submitted") / student / LAB / "timestamp.txt").read_text(encoding="utf-8").strip()


def test_the_last_blackboard_attempt_counts(course: Course) -> None:
    outcome = collect_files(
        course, attempt("i_vogl", 12, 3) | attempt("i_vogl", 11, 1) | attempt("vogl", 12, 2, "a.ipynb")
    )
    assert outcome.complete
    assert len(list(course.folder("submitted").glob(f".replaced/i_vogl/*/{LAB}/{NOTEBOOK}"))) == 1
    (course.root / "gc.xls").write_text(GRADE_CENTER, encoding="utf-16")
    assert import_students(course, course.root / "gc.xls")[0] == "2 students, 2 new."
    assert not collect_files(course, attempt("i_vogl", 11, 1)).complete
    assert placed(course) == {"i_vogl": 3, "vogl": 2}
    assert timestamp(course, "i_vogl") == "2026-10-13 03:58:01 UTC"


def test_gradescope_groups_resubmissions_and_unknown_members(course: Course) -> None:
    enroll(course, CLASS)
    assert collect_files(course, export((10, 1, [IDA, TOM]))).complete
    outcome = collect_files(course, export((11, 3, [TOM, IDA, ("Eve Ng", "eve@example.edu")])))
    assert "Eve Ng eve@example.edu, who cannot be found" in "".join(outcome)
    assert enroll(course, "First Name,Last Name,SID,Email\nEve,Ng,007,eve@example.edu\n").complete
    assert placed(course) == {"ida": 3, "tom": 3, "eve": 3}
    assert timestamp(course, "eve") == "2026-10-12 00:34:00 UTC"
    outcome = collect_files(course, export((12, 2, [("Ben Kim", "other@example.edu")])))
    assert "ben      The name is not the same." in outcome[-2]
    assert collect(course, LAB, None, ["other@example.edu=ben"]).complete
    assert placed(course)["ben"] == 2
    with pytest.raises(CourseError, match=r"submission_metadata\.yml cannot be read"):
        collect_files(course, {"submission_metadata.yml": b"a: ["})


@pytest.mark.parametrize("form", ["folder", "zip", "gztar", "zip in a zip"])
def test_one_folder_per_student_is_collected(course: Course, tmp_path: Path, form: str) -> None:
    enroll(course, CLASS)
    for name, content in {
        "all/lab1/IDA/lab01_2026_10_12.ipynb": work(1),
        "all/lab1/IDA/submission_metadata.yml": b"",
        f"all/lab1/Tom Reyes/{LAB}/{NOTEBOOK}": work(2),
        "all/lab1/ben.zip": zipped({f"work/{NOTEBOOK}": work(3)}),
        f"all/lab1/stranger/{NOTEBOOK}": work(4),
        "all/lab1/lost.ipynb": work(0),
        "__MACOSX/all/._lab1": b"",
    }.items():
        (path := tmp_path / "in" / name).parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    source = tmp_path / "in"
    if form != "folder":
        source = Path(shutil.make_archive(str(source), form.split()[0], source))
    if form == "zip in a zip":
        outcome = collect_files(course, {"download/all.zip": source.read_bytes()})
    else:
        outcome = collect(course, LAB, source, yes=True)
    assert placed(course) == {"ida": 1, "tom": 2, "ben": 3, "stranger": 4}
    assert "lost.ipynb: not collected" in "".join(outcome)
    assert not outcome.complete


def test_a_file_name_cannot_claim_another_student(course: Course) -> None:
    enroll(course, CANVAS_GRADEBOOK)
    prefix = "voglida_5001_70_Lab 1_bkim_attempt_2026-10-12-09-00-00"
    collect_files(course, {f"{prefix}_{NOTEBOOK}": 1, f"{prefix}.txt": receipt("Ben Kim (bkim)", "", {}).encode()})
    collect_files(course, {f"wli/weili_5032_71_{NOTEBOOK}": 2})
    assert placed(course) == {"ivogl": 1, "wli": 2}


words = st.lists(st.sampled_from(["a", "_", " ", "7", "ö", ".txt", "_attempt_", "(", ")"]), min_size=1).map("".join)


@given(words, words, st.datetimes(datetime(2000, 1, 1), datetime(2100, 1, 1)), words | st.just(""))
def test_blackboard_file_names_round_trip(title: str, user: str, moment: datetime, file: str) -> None:
    time = f"{moment:%Y-%m-%d-%H-%M-%S}"
    file = file and f"{file}_attempt_2001-01-01-00-00-00_{file}"
    name = f"{title}_{user}_attempt_{time}" + (f"_{file}" if file else ".txt")
    assert parse_attempt(name) == (f"{title}_{user}", time, file)


@pytest.mark.extended
@given(st.lists(st.text() | st.sampled_from(["Name: E (eve)", "Files:", "\tOriginal filename: x\n\tFilename: y", ""])))
def test_a_comment_cannot_change_a_receipt(lines: list[str]) -> None:
    date = "Monday, 12 October 2026 18:34:13 o'clock GMT"
    parsed = parse_receipt(receipt("Ida (I) Vogl (ida)", date, {"stored": "a.ipynb"}, "\n".join(lines)))
    assert (parsed.username, parsed.files) == ("ida", {"stored": "a.ipynb"})
    assert parsed.submitted == datetime(2026, 10, 12, 18, 34, 13, tzinfo=UTC)


@given(
    st.lists(words, max_size=3),
    st.dictionaries(words, st.lists(words, max_size=3), min_size=2, max_size=5),
)
def test_wrapper_folders_do_not_change_who_owns_a_file(wrappers: list[str], students: dict[str, list[str]]) -> None:
    paths = {"/".join([*wrappers, name, *inner, NOTEBOOK]): name for name, inner in students.items()}
    # One visible notebook, with the others in hidden folders, can be a single student's work and its backups.
    assume(sum("/." not in "/".join(["", name, *inner]) for name, inner in students.items()) != 1)
    folders = student_folders(paths, [LAB], lambda _: False)
    assert {path: name for name, files in folders.items() for path in files} == paths


@given(st.text(min_size=1), st.text(min_size=1))
def test_different_submitters_get_different_short_numbers(first: str, second: str) -> None:
    assert len(short_number(first)) <= 32
    assert "=" not in short_number(first)
    assert (short_number(first) == short_number(second)) == (first == second)
