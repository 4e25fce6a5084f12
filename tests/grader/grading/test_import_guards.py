"""A class list from another course or assignment is refused, and one that would undo a newer one is a question."""

import os
from unittest.mock import patch

import pytest
from grading_course import LAB
from grading_lms import enroll
from typer.testing import CliRunner

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.lms.import_guards import RepeatedImportError, imported_facts
from autograder.grading.lms.list_changes import missing_students
from autograder.grading.lms.roster import import_students
from ds101.cli import app

pytestmark = pytest.mark.grading


def canvas(students: str, cell: str = "", title: str = "Lab 1 (7)") -> str:
    rows = (f"{name},{ord(name)},,{name},A,{cell}" for name in students)
    return "\n".join([f"Student,ID,SIS User ID,SIS Login ID,Section,{title}", *rows])


def blackboard(students: str, number: int = 7) -> str:
    rows = (f"{name},Yes," for name in students)
    return "\n".join([f"Username,Availability,Lab 1 [Total Pts: 10 Score] |{number}", *rows])


def brightspace(students: str, maximum: int = 10) -> str:
    rows = (f"#{name},,,#" for name in students)
    columns = f"Lab 1 Points Grade <Numeric MaxPoints:{maximum}>,Exam Points Grade"
    return "\n".join([f"Username,{columns},End-of-Line Indicator", *rows])


def moodle(students: str, cell: str = "-", title: str = "Lab 1") -> str:
    rows = (f"{name}@example.edu,{cell},-" for name in students)
    return "\n".join([f"Email address,Assignment: {title} (Real),Course total (Real)", *rows])


def worksheet(students: str, first: int = 0) -> str:
    rows = (f"Participant {first + ord(name)},{name} Doe,{name}@example.edu,,10" for name in students)
    return "\n".join(["Identifier,Full name,Email address,Grade,Maximum grade", *rows])


def facts(course: Course) -> dict[str, object]:
    with open_directory(course) as directory:
        return imported_facts(directory)


def force(course: Course, lab: str = "") -> None:
    import_students(course, course.root / "class.csv", lab, force=True)


@pytest.mark.parametrize(
    ("right", "wrong"),
    [
        (canvas("ab"), canvas("ab", title="Lab 1 (8)")),
        (canvas("ab"), canvas("xy", title="Essay (8)")),
        (blackboard("ab"), blackboard("xy", 8)),
        (brightspace("ab"), brightspace("xy", 100)),
        (moodle("ab"), moodle("xy", title="Essay")),
        (moodle("ab"), moodle("xy", "7.00")),
        (moodle("ab"), worksheet("xy")),
        (worksheet("ab"), worksheet("ab", 100)),
    ],
    ids=["column ID", "other columns", "blackboard", "maximum", "titles", "graded", "strangers", "numbers"],
)
def test_a_file_from_elsewhere_changes_nothing(course: Course, right: str, wrong: str) -> None:
    enroll(course, right, LAB)
    before = facts(course)
    with pytest.raises(CourseError, match=r"another course or assignment.* --lab lab01 --force`"):
        enroll(course, wrong, LAB)
    assert facts(course) == before


@pytest.mark.parametrize("table", [canvas, blackboard, brightspace, moodle, worksheet])
def test_the_files_of_two_sections_can_be_imported_in_turn(course: Course, table) -> None:
    for students in ("ab", "xy", "ab", "xy"):
        assert enroll(course, table(students), LAB)[1:] == []


def test_a_download_may_have_only_the_column_of_another_assignment(course: Course) -> None:
    enroll(course, canvas("ab"))
    assert enroll(course, canvas("abc", title="Essay (8)")) == ["3 students, 1 new."]


def test_the_worksheet_of_another_lab_is_refused(course: Course) -> None:
    enroll(course, worksheet("ab"), "lab02-calls")
    with pytest.raises(CourseError, match="numbers are those of lab02-calls"):
        enroll(course, worksheet("ab"), LAB)
    assert enroll(course, worksheet("ab", 100), LAB).complete


def test_the_right_gradebook_can_replace_a_wrong_first_one(course: Course) -> None:
    enroll(course, blackboard("xy", 8))
    with pytest.raises(CourseError, match="has another ID"):
        enroll(course, blackboard("ab"))
    force(course)
    with open_directory(course) as directory:
        assert missing_students(directory) == {"x", "y"}
        assert directory.column_title("Blackboard", LAB).endswith("|7")
    assert enroll(course, blackboard("abc")) == ["3 students, 1 new."]
    with pytest.raises(CourseError, match="has another ID"):
        enroll(course, blackboard("xy", 8))


@pytest.mark.parametrize(
    ("wrong", "right"),
    [(canvas("xy", "EX", "Lab 1 (8)"), canvas("ab")), (moodle("xy"), moodle("ab"))],
    ids=["canvas", "moodle"],
)
def test_a_forced_gradebook_leaves_no_row_for_the_other_class(course: Course, wrong: str, right: str) -> None:
    enroll(course, wrong)
    (course.root / "class.csv").write_text(right, encoding="utf-8")
    force(course)
    with open_directory(course) as directory:
        assert (missing_students(directory), directory.excused(LAB)) == ({"x", "y"}, set())


def test_the_right_worksheet_can_replace_a_wrong_first_one(course: Course) -> None:
    enroll(course, worksheet("ab", 100), LAB)
    with pytest.raises(CourseError, match="other participant numbers"):
        enroll(course, worksheet("ab"), LAB)
    force(course, LAB)
    with open_directory(course) as directory:
        assert set(directory.participants()) == {(LAB, "97"), (LAB, "98")}


@pytest.mark.parametrize(
    ("newer", "change"),
    [(canvas("ab", "EX"), f"the Canvas grade of a in {LAB}"), (canvas("abc"), "the enrollment of c")],
    ids=["excusal", "enrollment"],
)
def test_an_earlier_file_does_not_undo_a_newer_one(course: Course, newer: str, change: str) -> None:
    for table in (canvas("ab"), newer, newer):
        enroll(course, table)
    before = facts(course)
    with pytest.raises(RepeatedImportError, match=change):
        enroll(course, canvas("ab"))
    assert facts(course) == before


def test_an_earlier_file_is_a_question_at_a_terminal(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(course.root)
    enroll(course, canvas("a"))
    enroll(course, canvas("a", "EX"))
    (course.root / "old.csv").write_text(canvas("a"), encoding="utf-8")
    assert CliRunner().invoke(app, "students old.csv", input="y\n").exit_code == 1
    with patch("autograder.commands.sys") as system:
        system.stdin.isatty.return_value = True
        assert CliRunner().invoke(app, "students old.csv", input="n\n").exit_code == 1
        assert "No longer excused" in CliRunner().invoke(app, "students old.csv", input="y\n").stdout


def test_an_older_download_that_was_never_imported_does_not_hide_a_correction(course: Course) -> None:
    enroll(course, canvas("ab", "9"), saved=2_000_000)
    enroll(course, canvas("cd", "5"), saved=1_000_000)  # Another section may have been downloaded first.
    before = facts(course)
    with pytest.raises(RepeatedImportError, match=r"has an earlier date.* the Canvas grade of a in"):
        enroll(course, canvas("ab", "5"), saved=1_000_000)
    assert facts(course) == before
    enroll(course, canvas("cd", "6"), saved=1_500_000)
    path = course.root / "class.csv"
    path.write_text(canvas("ab", "5"), encoding="utf-8")
    os.utime(path, (1_000_000, 1_000_000))
    import_students(course, path, force=True)
    import_students(course, path)  # The question is asked only once.
