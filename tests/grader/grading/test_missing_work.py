"""`ds101 zero-missing` gives a zero only for work that is certainly missing."""

from pathlib import Path

import pytest
from course_folders import ds101
from grading_course import LAB, make_course, submit
from grading_lms import NOTEBOOK, collect_files, column, enroll, exported, grade, moodle, work

from autograder.grading.course import Course, CourseError
from autograder.grading.lms.group_lists import import_groups
from autograder.grading.lms.missing_work import give_zeros

pytestmark = pytest.mark.grading
NAMES = ("ida", "ben", "cy", "di")


def gradebook(**grades: str) -> str:
    rows = (f'"Doe, {name}",{5001 + row},,{name},A,{grades.get(name, "")}\n' for row, name in enumerate(NAMES))
    return f"Student,ID,SIS User ID,SIS Login ID,Section,{LAB} (88)\n{''.join(rows)}"


def set_rules(course: Course, *rows: str) -> None:
    (course.root / "deadlines.csv").write_text("\n".join(["lab,student,due,timezone", *rows]), encoding="utf-8")


def zeros(course: Course) -> set[str]:
    return {row["student"] for row in exported(course) if row["lab01_final"] == "0"}


def grade_ida(course: Course) -> None:
    set_rules(course, "lab01,,2020-10-12,UTC")
    enroll(course, gradebook())
    collect_files(course, {f"doeida_5001_1_{NOTEBOOK}": 4})
    grade(course)


@pytest.fixture
def course(saved_courses) -> Course:
    return saved_courses.restore(grade_ida)


@pytest.mark.slow
def test_a_zero_is_exported_until_work_arrives_or_it_is_withdrawn(course: Course) -> None:
    assert zeros(course) == set()
    for _ in range(2):
        assert f"{LAB}: ben, cy, di." in ds101(course.root, "zero-missing", "lab01").output
    expected = {"ida": "4", "ben": "0", "cy": "0", "di": "0"}
    assert column(exported(course, "canvas"), "SIS Login ID", f"{LAB} (88)") == expected
    assert "with 1 page." in ds101(course.root, "feedback", "lab01", "--format", "canvas").output

    collect_files(course, {f"doeben_5002_2_{NOTEBOOK}": 3})
    assert zeros(course) == {"cy", "di"}
    grade(course)
    assert column(exported(course), "student", "lab01_final") == expected | {"ben": "3"}
    ds101(course.root, "zero-missing", "lab01", "--undo")
    assert zeros(course) == set()


def test_a_zero_waits_for_the_students_own_deadline(course: Course) -> None:
    set_rules(course, "lab01,,2999-10-12,UTC")
    give_zeros(course, LAB)
    set_rules(course, "lab01,,2020-10-12,UTC", "lab01,Doe Unknown,2999-10-12,")
    give_zeros(course, LAB)
    set_rules(course, "lab01,,2020-10-12,UTC", "lab01,ben,2999-10-12,")
    assert zeros(course) == set()
    assert "No zero for ben: The student has until 2999-10-12 23:59 UTC." in give_zeros(course, LAB)
    assert zeros(course) == {"cy", "di"}
    set_rules(course, "lab01,,2020-10-12,UTC", "lab01,cy,2999-10-12,")
    assert zeros(course) == {"di"}


def test_a_group_shares_its_work_and_its_extension(course: Course) -> None:
    (course.root / "groups.csv").write_text("group,members\nowls,ida;ben\nbats,cy;di\n", encoding="utf-8")
    import_groups(course, course.root / "groups.csv", LAB)
    set_rules(course, "lab01,,2020-10-12,UTC", "lab01,cy,2999-10-12,")
    give_zeros(course, LAB)
    assert zeros(course) == set()


def test_excused_students_and_unreadable_or_misnamed_work_get_no_zero(course: Course) -> None:
    enroll(course, gradebook(ben="EX"))
    submit(course, "cy", notebook=b"not a notebook")
    (course.folder("submitted") / "di").mkdir()
    (course.folder("submitted") / "di/homework.ipynb").write_bytes(work(4))
    assert give_zeros(course, LAB)[-1] == f"No zero was given in {LAB}."


def test_unmatched_work_rules_out_every_zero(course: Course) -> None:
    give_zeros(course, LAB)
    collect_files(course, {moodle("Benny", 802): 4}, force=True)
    assert zeros(course) == set()
    with pytest.raises(CourseError, match="Benny is not matched to the class list"):
        give_zeros(course, LAB)


@pytest.mark.parametrize("prefix", ["studenttest_5099_7", "Lab 1_alee_previewuser_attempt_2020-10-12-09-00-00"])
def test_work_from_the_instructors_test_account_is_no_students(course: Course, prefix: str) -> None:
    collect_files(course, {f"{prefix}_{NOTEBOOK}": 4}, force=True)
    give_zeros(course, LAB)
    assert zeros(course) == {"ben", "cy", "di"}


def test_a_lab_must_have_been_graded(tmp_path: Path) -> None:
    course = make_course(tmp_path)
    enroll(course, gradebook())
    with pytest.raises(CourseError, match="has no grades"):
        give_zeros(course, LAB)
