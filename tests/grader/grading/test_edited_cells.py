"""An export replaces no value that a person has entered in the LMS, until the instructor says so."""

import csv
import io
import shlex
from dataclasses import dataclass
from pathlib import Path

import pytest
from grading_course import LAB, SavedCourses
from grading_lms import NOTEBOOK, collect_files, enroll, grade, moodle
from nbgrader.api import Gradebook, SubmittedAssignment
from typer.testing import CliRunner

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.database import EXPORTED, MISSING_WORK, RELEASES, open_gradebook, upsert
from autograder.grading.lms.export import export
from autograder.grading.lms.missing_work import give_zeros
from autograder.grading.lms.placement import Outcome
from ds101.cli import app

pytestmark = pytest.mark.grading
STUDENTS = ("ida", "ben")
# The header and a row of each format's download. The lab's 36 points are 72 in the LMS.
DOWNLOADS = {
    "canvas": (
        "Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (7)\nPoints Possible,,,,,72.00",
        '"Doe, {name}",{number},,{name},A,"{cell}"',
    ),
    "moodle": (
        "First name,Last name,Email address,Assignment: Lab 1 (Real),Assignment: Lab 1 (Letter),Course total (Real)",
        '{name},Doe,{name}@example.edu,"{cell}",F,1.00',
    ),
    "moodle-worksheet": (
        "Identifier,Full name,Email address,Grade,Maximum grade",
        'Participant {number},{name} Doe,{name}@example.edu,"{cell}",72.00',
    ),
    "blackboard": (
        "Last Name,First Name,Username,Availability,Lab 1 [Total Pts: 72 Score] |77",
        'Doe,{name},{name},Yes,"{cell}"',
    ),
    "brightspace": (
        "Username,Last Name,First Name,Lab 1 Points Grade <Numeric MaxPoints:72>,End-of-Line Indicator",
        '#{name},Doe,{name},"{cell}",#',
    ),
}


@dataclass
class Lms:
    course: Course
    format: str

    def table(self, cells: dict[str, str]) -> str:
        header, row = DOWNLOADS[self.format]
        rows = [row.format(name=name, number=STUDENTS.index(name) + 1, cell=cell) for name, cell in cells.items()]
        return "\n".join([header, *rows])

    def show(self, **cells: str) -> None:
        enroll(self.course, self.table(cells), LAB)

    def export(self, *replace: str) -> tuple[dict[str, str], list[str]]:
        """Return the exported grades, and the messages about skipped students."""
        text = export(self.course, "lab01", self.format, outcome := Outcome(), out_of=72, replace=replace)
        assert outcome.complete
        position = -2 if self.format in ("moodle-worksheet", "brightspace") else -1
        rows = csv.reader(io.StringIO(text))
        grades = {name: row[position] for row in rows for name in STUDENTS if name in "".join(row)}
        return grades, [message for message in outcome if message.startswith("Skipped")]

    def regrade(self, points: float) -> None:
        """Give Ida this many of the LMS's points."""
        with Gradebook(self.course.db_url) as book:
            book.find_grade("check-encode", LAB, LAB, "ida").extra_credit = points / 2 - 3
            book.db.commit()


def finish_grading(course: Course, student: str) -> None:
    grade(course)
    with Gradebook(course.db_url) as book:
        for cell in book.find_submission(LAB, student).notebooks[0].grades:
            cell.needs_manual_grade = False
        book.db.commit()


def grade_ida(course: Course) -> None:
    """Give Ida a final 3 of 36 points. Ben submits nothing."""
    enroll(course, "id,email\nida,ida@example.edu\nben,ben@example.edu\n")
    collect_files(course, {f"ida/{NOTEBOOK}": 3})
    finish_grading(course, "ida")


@pytest.fixture
def canvas(saved_courses: SavedCourses) -> Lms:
    return Lms(saved_courses.restore(grade_ida), "canvas")


@pytest.mark.parametrize("name", DOWNLOADS)
def test_an_edit_stays_until_the_instructor_replaces_that_value(saved_courses: SavedCourses, name: str) -> None:
    lms = Lms(saved_courses.restore(grade_ida), name)
    give_zeros(lms.course, LAB)
    lms.show(ida="9.00", ben="B+")
    grades, (ben, ida) = lms.export()
    assert grades == {}
    assert "ben has B+ in" in ben
    assert "but 0 in ds101" in ben
    assert f"ds101 export lab01 --format {name} --out-of 72 --replace ida`" in ida
    assert lms.export("IDA") == lms.export() == ({"ida": "6"}, [ben])
    lms.show(ida="10.00", ben="B+")
    assert lms.export() == ({}, [ben, ida.replace("9.00", "10.00")])


def test_an_earlier_export_is_no_edit_until_the_lms_has_shown_a_later_one(canvas: Lms) -> None:
    canvas.show(ida="")
    for points in (6, 7, 8):
        canvas.regrade(points)
        assert canvas.export() == ({"ida": str(points)}, [])
    canvas.regrade(9)
    for cell in ("6.00", "8.00"):
        canvas.show(ida=cell)
        assert canvas.export() == ({"ida": "9"}, [])
    canvas.show(ida="7.00")
    assert canvas.export()[0] == {}


@pytest.mark.parametrize("in_between", ["6.00", "8.00", ""])
def test_a_replaced_value_is_protected_if_a_person_enters_it_again(canvas: Lms, in_between: str) -> None:
    canvas.show(ida="9.00", ben="")
    assert canvas.export("all")[0] == {"ida": "6"}
    canvas.show(ida=in_between)
    canvas.show(ida="9.00")
    assert canvas.export()[0] == {}


@pytest.mark.parametrize(
    ("name", "cell", "is_edit"),
    [
        ("canvas", "8,7", False),
        ("canvas", "9", True),
        ("moodle", "9", False),
        ("moodle", "-", False),
        ("blackboard", "Needs Grading", False),
        ("blackboard", "Needs Grading(20.00)", True),
    ],
)
def test_rounding_and_placeholders_are_no_edits(canvas: Lms, name: str, cell: str, is_edit: bool) -> None:
    lms = Lms(canvas.course, name)
    lms.regrade(8.66)
    lms.show(ida=cell)
    assert lms.export()[0] == ({} if is_edit else {"ida": "8.66"})


def test_an_excusal_does_not_replace_a_zero_that_may_be_automatic(canvas: Lms) -> None:
    canvas.show(ida="", ben="0.00")
    (canvas.course.root / "deadlines.csv").write_text("lab,student,due,status\nlab01,ben,,excused\n", encoding="utf-8")
    grades, (message,) = canvas.export()
    assert grades == {"ida": "6"}
    assert "ben has 0.00 in Canvas, but EX in ds101. The zero may be Canvas's automatic grade" in message


def test_the_grades_that_release_2_1_recorded_as_exported_are_no_edits(canvas: Lms) -> None:
    with open_gradebook(canvas.course) as book, book.transaction() as session:
        upsert(session, EXPORTED, {"lab": LAB, "student": "ida", "is_in_lms": True, "final": 2, "late_days": ""})
    canvas.show(ida="4.00")
    assert canvas.export() == ({"ida": "6"}, [])


def test_a_grade_of_release_2_1_counts_as_sent_if_the_import_precedes_the_regrade(canvas: Lms) -> None:
    with open_gradebook(canvas.course) as book, book.transaction() as session:
        session.execute(RELEASES.update().values(ds101_version="2.1.0"))
    canvas.show(ida="6.00")
    canvas.regrade(8)
    assert canvas.export() == ({"ida": "8"}, [])


def test_a_zero_that_was_never_exported_is_not_taken_for_the_one_in_the_lms(canvas: Lms) -> None:
    with open_gradebook(canvas.course) as book, book.transaction() as session:
        upsert(session, MISSING_WORK, {"lab": LAB, "student": "ida"})
    canvas.show(ida="0.00")
    assert canvas.export()[0] == {}


def test_a_file_of_several_labs_has_no_row_for_a_skipped_student(canvas: Lms) -> None:
    course = canvas.course
    (course.folder("source") / "quiz").mkdir()
    (course.folder("source") / "quiz/quiz.ipynb").touch()
    with Gradebook(course.db_url) as book:
        quiz = book.add_assignment("quiz")
        book.db.add_all(SubmittedAssignment(assignment_id=quiz.id, student_id=name) for name in STUDENTS)
        book.db.commit()
    give_zeros(course, LAB)
    canvas.show(ida="9.00", ben="")
    assert export(course, "", "canvas", outcome := Outcome()).splitlines()[1:] == ['"Doe, ben",2,,ben,,0,0']
    assert "Left out of quiz: ida." in "".join(outcome)


def test_an_anonymous_participant_keeps_an_edit_from_a_worksheet_whose_lab_was_unknown(course: Course) -> None:
    enroll(course, "Identifier,Grade,Maximum grade\nParticipant 811,9.00,36.00\n")
    collect_files(course, {moodle("Participant", 811): 3})
    finish_grading(course, "Participant 811")
    assert len(export(course, "lab01", "moodle-worksheet", outcome := Outcome()).splitlines()) == 1
    assert "--replace 'Participant 811'`" in outcome[0]


def test_the_command_in_the_message_replaces_the_value(canvas: Lms, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(canvas.course.root)
    canvas.show(ida="9.00")
    result = CliRunner().invoke(app, "export lab01 --format canvas --output grades.csv")
    assert result.exit_code == 0
    command = shlex.split(result.stderr.split("`")[1])
    assert CliRunner().invoke(app, command[1:]).exit_code == 0
    assert Path("grades.csv").read_text(encoding="utf-8").endswith(",ida,,6\n")
    with pytest.raises(CourseError, match="'eve' is not the ID of a student"):
        canvas.export("eve")
    with pytest.raises(CourseError, match="requires --format"):
        export(canvas.course, replace=["ida"])
