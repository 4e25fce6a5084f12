"""Files that match nobody are errors, and a newer class list reports missing students and keeps excused grades."""

import pytest
from grading_course import LAB
from grading_lms import NOTEBOOK, collect_files, column, enroll, exported, grade, moodle, placed

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.lms.placement import Outcome

pytestmark = pytest.mark.grading
CANVAS = "Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (71)\n    Points Possible,,,,,36\n"
IDA, TOM, BEN = '"Vogl, Ida",5001,,ivogl,A,', '"Reyes, Tom",5002,,treyes,A,', '"Kim, Ben",5003,,bkim,B,'


def canvas(*rows: str) -> str:
    return CANVAS + "\n".join(rows)


def section(students: str) -> str:
    return "\n".join(["id", *students])


@pytest.mark.parametrize(
    "table", ["id,email\n", "id,email\n#ida,ida@example.edu\n", CANVAS, "identifier,github_username\n,ida\n"]
)
def test_a_class_list_without_students_is_an_error(course: Course, table: str) -> None:
    with pytest.raises(CourseError, match="No student was imported from class"):
        enroll(course, table)


@pytest.mark.parametrize(
    "path",
    [
        moodle("Eve Ng", 7), f"ngeve_6001_70_{NOTEBOOK}", f"eve/{NOTEBOOK}",
        f"Lab 1_eve_attempt_2026-10-12-09-00-00_{NOTEBOOK}", f"1-2 - Eve Ng - Oct 12, 2026 900 AM/{NOTEBOOK}",
    ],
)  # fmt: skip
def test_an_archive_that_matches_nobody_adds_students_only_on_request(course: Course, path: str) -> None:
    enroll(course, canvas(IDA))
    with pytest.raises(CourseError, match="no name in this archive matches the class list"):
        collect_files(course, {path: 1})
    with open_directory(course) as directory:
        assert (list(directory.students), directory.uploads, placed(course)) == (["ivogl"], [], {})
    collect_files(course, {path: 1}, force=True)
    assert list(placed(course).values()) == [1]


@pytest.mark.extended
def test_a_student_who_dropped_is_reported_and_loses_no_grade(course: Course) -> None:
    enroll(course, canvas(IDA, TOM, BEN, '"Li, Wei",5004,,wli,B,'))
    collect_files(course, {f"kimben_5003_70_{NOTEBOOK}": 3})
    grade(course)
    assert enroll(course, canvas(IDA, TOM))[1].startswith("Missing from class.csv: bkim (Ben Kim), wli (Wei Li).")
    rows = exported(course, "canvas", outcome := Outcome())
    assert column(rows, "ID", "Lab 1 (71)") == {"5003": "3"}
    assert "no grade is lost: bkim" in "".join(outcome)
    assert [row["student"] for row in exported(course)] == ["bkim", "ivogl", "treyes"]
    assert enroll(course, canvas('"Li, Wei",5004,,wli,B,'))[1:] == ["Back on the class list: wli (Wei Li)."]
    assert len(exported(course)) == 4


def test_each_section_is_compared_with_its_own_earlier_list(course: Course) -> None:
    for students in ("abcd", "wxyz", "abcd", "wxyza"):
        assert "Missing" not in "".join(enroll(course, section(students)))
    assert enroll(course, section("bc"))[1].startswith("Missing from class.csv: d.")
    assert enroll(course, section("w"))[1].startswith("Not in class.csv: a, x, y, z.")
    assert enroll(course, section("xyza"))[1].startswith("Missing from class.csv: w.")


@pytest.mark.extended
def test_an_excused_grade_is_kept_until_a_newer_gradebook_removes_it(course: Course) -> None:
    assert f"Excused from {LAB}: ivogl, treyes." in enroll(course, canvas(f"{IDA}EX", f"{TOM}ex"))
    enroll(course, canvas(BEN))
    enroll(course, "id,lms_user_id\ntom,5002\nivogl,5001\n")
    collect_files(course, {f"voglida_5001_70_{NOTEBOOK}": 3})
    grade(course)
    assert column(exported(course, "canvas"), "ID", "Lab 1 (71)") == {"5001": "EX", "5002": "EX"}
    full_table = exported(course)
    assert column(full_table, "student", "lab01_excused") == {"ivogl": "yes", "tom": "yes", "bkim": "no"}
    assert column(full_table, "student", "lab01_final")["ivogl"] == "3"
    enroll(course, canvas(IDA, f"{TOM}EX"))
    assert column(exported(course, "canvas"), "ID", "Lab 1 (71)") == {"5001": "3", "5002": "EX"}
