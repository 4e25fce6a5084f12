"""The times in a course that ds101 2.0.0 collected and graded stay as they are, until a new fact changes them."""

import tarfile
from datetime import UTC, datetime
from pathlib import Path

import pytest
from grading_course import LAB, ROOT, make_course
from grading_lms import NOTEBOOK, collect_files, enroll, exported, grade, moodle

from autograder.grading.course import Course
from autograder.grading.submissions.missing_attempts import attempt_warnings
from ds101.labs.checks_version import LAST_STRICTER_VERSIONS, VERSIONS

pytestmark = pytest.mark.grading
# What 2.0.0 exported. The lab is due on October 12 in Berlin, and a late day costs 10%.
GRADES = {
    "ann": "4",  # Moodle, an hour before the deadline
    "ben": "3.2",  # other work on the 14th
    "cy": "4",  # the same work again on the 15th
    "dee": "2.4",  # the time of an upload that was not collected
    "eve": "3.6",  # a time that the instructor wrote
    "fay": "held",  # not in the worksheet
    "gus": "1.8",  # Brightspace, with a better attempt that was not stored
    "hal": "held",  # late in Canvas
}
WORKSHEET = 'Identifier,Full name,Last modified (submission)\nParticipant 801,Ann Test,"{} October 2020, 11:00 PM"\n'


@pytest.fixture
def course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Course:
    # Grades from older checks would hold all new work, whatever its time.
    for versions in (VERSIONS, LAST_STRICTER_VERSIONS):
        monkeypatch.setitem(versions, "lab01", 6)
    course = make_course(tmp_path / "course")
    with tarfile.open(ROOT / "tests/samples/submissions/course_2.0.0.tar.xz") as archive:
        archive.extractall(course.root, filter="data")
    return course


def finals(course: Course) -> dict[str, str]:
    return {
        row["student"]: row["lab01_final"] if row["lab01_needs_person"] == "no" else "held" for row in exported(course)
    }


def timestamps(course: Course) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in course.folder("submitted").rglob("timestamp.txt")}


def test_no_command_changes_a_grade_or_a_time(course: Course) -> None:
    before = timestamps(course)
    assert finals(course) == GRADES
    grade(course)
    same_work = (course.folder("submitted") / "ann" / LAB / NOTEBOOK).read_bytes()  # Today's lab has another text.
    collect_files(course, {moodle("Ann Test", 801): same_work, moodle("Cy Test", 803): same_work})
    enroll(course, WORKSHEET.format(12), LAB)
    assert (finals(course), timestamps(course)) == (GRADES, before)


@pytest.mark.parametrize("commands", ["current", "old", "sheet", "old sheet", "sheet old", "current sheet old current"])
def test_earlier_downloads_change_nothing_even_as_the_first_command(course: Course, commands: str) -> None:
    submitted, before = course.folder("submitted"), timestamps(course)
    current = {
        moodle(f"{name} Test", number): (submitted / name.lower() / LAB / NOTEBOOK).read_bytes()
        for name, number in (("Ben", 802), ("Cy", 803))
    }
    replaced = (submitted / ".replaced/ben" / f"{LAB}.1" / LAB / NOTEBOOK).read_bytes()
    saved = datetime(2020, 10, 13, 8, tzinfo=UTC).timestamp()  # before Ben's second upload
    for command in commands.split():
        if command == "current":
            collect_files(course, current)
        elif command == "old":
            collect_files(course, {moodle("Ben Test", 802): replaced}, saved=saved)
        else:
            enroll(course, WORKSHEET.format(12).replace("801,Ann", "802,Ben"), LAB, saved=saved)
    assert (finals(course), timestamps(course)) == (GRADES, before)


def test_new_work_does_not_get_the_inherited_time(course: Course) -> None:
    collect_files(course, {moodle("Ann Test", 801): 3})
    enroll(course, WORKSHEET.format(12), LAB)
    grade(course)
    assert finals(course)["ann"] == "held"


@pytest.mark.parametrize("is_first_command", [False, True])
def test_a_new_time_zone_never_leaves_a_wrong_penalty(course: Course, is_first_command: bool) -> None:
    if not is_first_command:
        exported(course)
    path = course.root / "deadlines.csv"
    path.write_text(path.read_text(encoding="utf-8").replace("Europe/Berlin", "Asia/Tokyo"), encoding="utf-8")
    assert finals(course)["ann"] == "held"
    grade(course)
    assert finals(course)["ann"] == ("held" if is_first_command else "4")


def test_a_settled_choice_of_the_best_version_does_not_wait_for_a_regrade(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    def is_waiting() -> bool:
        with monkeypatch.context() as stricter:
            for versions in (VERSIONS, LAST_STRICTER_VERSIONS):
                stricter.setitem(versions, "lab01", 7)
            return "Not graded: ben" in grade(course)

    course.config.Ds101.submission = "best"
    assert is_waiting()
    grade(course)
    assert not is_waiting()


def test_attempts_that_may_not_have_been_stored_are_reported_until_they_are_collected(course: Course) -> None:
    def is_reported() -> bool:
        return f"a better attempt of gus in {LAB} may be missing" in "".join(attempt_warnings(course, LAB))

    assert not is_reported()
    course.config.Ds101.submission = "best"
    assert is_reported()
    attempts = {
        f"41001-77120 - Gus Test - Oct {day}, 2020 912 AM/{NOTEBOOK}": score for day, score in ((10, 4), (13, 2))
    }
    collect_files(course, attempts)
    grade(course)
    assert (is_reported(), finals(course)["gus"]) == (False, "4")
