"""`ds101 collect` imports the gradebook and the worksheet that were downloaded with an archive."""

import os
from datetime import UTC, datetime
from pathlib import Path

import pytest
from course_folders import ds101
from grading_course import LAB
from grading_lms import CANVAS_GRADEBOOK, NOTEBOOK, exported, grade, moodle, placed, work, zipped

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.lms.import_guards import RepeatedImportError, imported_facts
from autograder.grading.submissions.time_record import stated_time

pytestmark = pytest.mark.grading
CANVAS_UPLOAD = f"voglida_5001_70_{NOTEBOOK}"


def save(course: Course, name: str, content: str | bytes, day: int = 0) -> Path:
    """Write a file that was downloaded now, or at noon on a day in October 2020."""
    path = course.root / name
    path.write_bytes(content.encode() if isinstance(content, str) else content)
    if day:
        os.utime(path, (datetime(2020, 10, day, 12, tzinfo=UTC).timestamp(),) * 2)
    return path


def archive(course: Course, score: int, saved: int = 0) -> Path:
    return save(course, "work.zip", zipped({moodle("Ida Vogl", 803): work(score)}), saved)


def worksheet(course: Course, day: int, saved: int = 0, number: int = 803, cell: str = "") -> Path:
    table = (
        "Identifier,Full name,Email address,Grade,Maximum grade,Last modified (submission)\n"
        f'Participant {number},Ida Vogl,ida@example.edu,{cell},36.00,"{day} October 2020, 9:07 PM"\n'
    )
    return save(course, "worksheet.csv", table, saved)


def collect(course: Course, *files: Path) -> str:
    return ds101(course.root, "collect", "lab01", *files).stdout


def time_of(course: Course) -> str:
    return stated_time(course.folder("submitted") / "ida" / LAB)[:10]


def state(course: Course) -> object:
    with open_directory(course) as directory:
        return imported_facts(directory), len(directory.students), len(directory.uploads), placed(course)


@pytest.mark.parametrize("step", [1, -1])
def test_a_gradebook_identifies_the_uploads_of_its_archive_in_either_order(course: Course, step: int) -> None:
    files = [save(course, "work.zip", zipped({CANVAS_UPLOAD: work(3)})), save(course, "grades.CSV", CANVAS_GRADEBOOK)]
    assert "5 students, 5 new." in collect(course, *files[::step])
    assert placed(course) == {"ivogl": 3}


def test_a_gradebook_alone_is_imported_with_its_guards(course: Course) -> None:
    old = save(course, "old.csv", CANVAS_GRADEBOOK)
    collect(course, old)
    collect(course, save(course, "new.csv", CANVAS_GRADEBOOK.replace("ivogl,A,,", "ivogl,A,,9")))
    before = state(course)
    with pytest.raises(RepeatedImportError, match=r"`ds101 collect lab01 \S+work.zip \S+old.csv --force`"):
        collect(course, old, save(course, "work.zip", zipped({CANVAS_UPLOAD: work(3)})))
    assert state(course) == before


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"damaged", "cannot be read"),
        (zipped({"notes.txt": b""}), "Nothing was collected"),
        (zipped({f"doejo_77_70_{NOTEBOOK}": b""}), "no name in this archive"),
    ],
    ids=["damaged", "empty", "another class"],
)
def test_a_refused_archive_keeps_its_gradebook_out(course: Course, content: bytes, message: str) -> None:
    before = state(course)
    with pytest.raises(CourseError, match=message):
        collect(course, save(course, "grades.csv", CANVAS_GRADEBOOK), save(course, "work.zip", content))
    assert state(course) == before


def test_the_worksheet_of_another_assignment_is_refused_with_the_first_archive(course: Course) -> None:
    before = state(course)
    with pytest.raises(CourseError, match="from different assignments"):
        collect(course, archive(course, 3), worksheet(course, 10, number=903))
    assert state(course) == before


def test_two_archives_are_refused(course: Course) -> None:
    with pytest.raises(CourseError, match="one archive at a time"):
        collect(course, archive(course, 3), save(course, "other.zip", b""))


def test_a_worksheet_does_not_hide_the_gradebook_s_override_and_both_can_be_repeated(course: Course) -> None:
    gradebook = save(course, "grades.csv", "Username,Email address,Assignment: lab01 (Real)\niv,ida@example.edu,9.00\n")
    files = worksheet(course, 10, cell="3.00"), archive(course, 3), gradebook
    collect(course, *files)
    before = state(course)
    assert (before[0][f"the Moodle grade of iv in {LAB}"], placed(course)) == ("9.00", {"iv": 3})
    collect(course, *files)
    assert state(course) == before


@pytest.mark.parametrize(("archive_day", "worksheet_day"), [(15, 20), (20, 15), (0, 15)])
def test_the_dates_of_the_two_downloads_do_not_matter(course: Course, archive_day: int, worksheet_day: int) -> None:
    collect(course, archive(course, 3, archive_day), worksheet(course, 14, worksheet_day))
    assert time_of(course) == "2020-10-14"


def test_changed_work_with_an_unchanged_time_is_held_until_the_next_download(course: Course) -> None:
    save(course, "deadlines.csv", "lab,student,due,timezone,percent_per_day\nlab01,,2020-10-12 23:59,UTC,10\n")
    collect(course, archive(course, 1), worksheet(course, 10))
    for _ in range(2):
        collect(course, archive(course, 4), worksheet(course, 10))
    grade(course)
    assert exported(course)[0]["lab01_needs_person"] == "yes"
    collect(course, archive(course, 4), worksheet(course, 15))
    grade(course)
    assert exported(course)[0]["lab01_final"] == "2.8"


@pytest.mark.parametrize("has_earlier_download", [False, True])
def test_an_archive_that_missed_an_upload_does_not_get_its_time(course: Course, has_earlier_download: bool) -> None:
    if has_earlier_download:
        collect(course, archive(course, 1, saved=11), worksheet(course, 10, saved=11))
    collect(course, archive(course, 1, saved=15), worksheet(course, 15, saved=16))
    assert time_of(course) == ""
    collect(course, archive(course, 4, saved=17), worksheet(course, 15, saved=18))
    assert time_of(course) == "2020-10-15"


def test_the_next_download_corrects_a_worksheet_that_missed_an_upload(course: Course) -> None:
    collect(course, worksheet(course, 10, saved=15), archive(course, 4, saved=16))
    collect(course, worksheet(course, 15, saved=17), archive(course, 4, saved=18))
    assert time_of(course) == "2020-10-15"


def test_an_identical_upload_keeps_its_time_and_leaves_the_new_one_to_other_work(course: Course) -> None:
    collect(course, archive(course, 1), worksheet(course, 10))
    collect(course, archive(course, 1), worksheet(course, 15))
    assert time_of(course) == "2020-10-10"
    collect(course, archive(course, 4), worksheet(course, 15))
    assert time_of(course) == "2020-10-15"


def test_a_class_without_problems_gets_a_short_report_and_no_placeholders(course: Course) -> None:
    students = [f"s{number}" for number in range(21)]
    files = {f"{student}/{NOTEBOOK}": work(1) for student in students} | {"s0/timestamp.txt": b""}
    output = collect(
        course, save(course, "work.zip", zipped(files)), save(course, "class.csv", "\n".join(["id", *students]))
    )
    assert "Collected 21 submissions." in output
    assert [student for student in students if f"{student}:" in output] == ["s0"]
