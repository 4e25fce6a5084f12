"""An exported file has the scale of the LMS, changes only final grades, and is the same on every route."""

import codecs
import csv
import io
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest
from course_folders import ds101
from grading_course import LAB, SavedCourses
from grading_lms import CANVAS_GRADEBOOK, MOODLE_GRADEBOOK, NOTEBOOK, WORKSHEET, collect_files, enroll, grade
from nbgrader.api import Gradebook, SubmittedAssignment
from typer.testing import CliRunner

from autograder.grading.course import Course, CourseError
from autograder.grading.lms.class_lists import read_class_list
from autograder.grading.lms.export import export
from autograder.grading.lms.nbgrader_export import FinalGradesPlugin
from autograder.grading.lms.placement import Outcome
from ds101.cli import app

pytestmark = pytest.mark.grading
# In each class, Ida has a final grade, Tom's is held, and Ben, who submits nothing, has 88 points in the LMS.
CANVAS = """Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (7)
Points Possible,,,,,72.00
"Vogl, Ida",1,,ida,A,
"Reyes, Tom",2,,tom,A,
"Kim, Ben",3,,ben,A,88
"""
BLACKBOARD = """"Last Name","First Name","Username","Availability","Lab 1 [Total Pts: 72 Score] |77"
"Vogl","Ida","ida","Yes",""
"Reyes","Tom","tom","Yes",""
"Kim","Ben","ben","Yes","88"
"""
BRIGHTSPACE = """Username,Last Name,First Name,Lab 1 Points Grade <Numeric MaxPoints:72>,End-of-Line Indicator
#ida,Vogl,Ida,,#
#tom,Reyes,Tom,,#
#ben,Kim,Ben,88,#
"""
MOODLE = """Identifier,Full name,Email address,Grade,Maximum grade,Last modified (submission)
Participant 1,Ida Vogl,ida@example.edu,,"72,00",-
Participant 2,Tom Reyes,tom@example.edu,,"72,00",-
Participant 3,Ben Kim,ben@example.edu,88,"72,00",-
"""


def grade_class(course: Course, table: str) -> None:
    """Import a class, give Ida a final 3 of 36 points, and leave Tom's submission ungraded."""
    enroll(course, table, LAB)
    collect_files(course, {f"ida/{NOTEBOOK}": 3})
    grade(course)
    with Gradebook(course.db_url) as book:
        for cell in book.find_submission(LAB, "ida").notebooks[0].grades:
            cell.needs_manual_grade = False
        book.db.commit()
    shutil.copytree(course.folder("submitted") / "ida", course.folder("submitted") / "tom")


def rows(text: str) -> list[list[str]]:
    return list(csv.reader(io.StringIO(text)))[1:]


@pytest.mark.parametrize(
    ("system", "table", "row"),
    [
        ("canvas", CANVAS, '"Vogl, Ida",1,,ida,,{}'),
        ("moodle", MOODLE, "Ida,Vogl,,ida@example.edu,{}"),
        ("moodle-worksheet", MOODLE, "Participant 1,Ida Vogl,{},"),
        ("blackboard", BLACKBOARD, '"Vogl","Ida","ida","{}"'),
        ("brightspace", BRIGHTSPACE, "#ida,{},#"),
    ],
    ids=["canvas", "moodle", "worksheet", "blackboard", "brightspace"],
)
def test_a_file_for_an_lms_has_only_final_grades_on_its_scale(
    saved_courses: SavedCourses, system: str, table: str, row: str
) -> None:
    course = saved_courses.restore(grade_class, table)
    assert export(course, "lab01", system, outcome := Outcome()).splitlines()[1:] == [row.format(6)]
    assert outcome.complete
    assert f"Held for review in {LAB}, and not exported: tom." in "".join(outcome)
    assert ("Allow updating records" in "".join(outcome)) == (system == "moodle-worksheet")
    for options, points in [({"scale": True}, 6), ({"scale": False}, 3), ({"out_of": 100}, 8.33)]:
        assert export(course, "lab01", system, **options).splitlines()[1:] == [row.format(points)]


def test_a_file_of_several_labs_has_no_empty_grade_and_reports_what_it_lacks(saved_courses: SavedCourses) -> None:
    course = saved_courses.restore(grade_class, CANVAS)
    other = course.folder("source") / "quiz/quiz.ipynb"
    other.parent.mkdir()
    other.touch()
    with Gradebook(course.db_url) as book:
        book.add_assignment("quiz")
    assert rows(export(course, "", "canvas")) == [["Vogl, Ida", "1", "", "ida", "", "6"]]

    with Gradebook(course.db_url) as book:
        for student in ("ida", "ben"):
            book.db.add(SubmittedAssignment(assignment_id=book.find_assignment("quiz").id, student_id=student))
        book.db.commit()
    assert rows(export(course, "", "canvas", outcome := Outcome())) == [["Vogl, Ida", "1", "", "ida", "", "6", "0"]]
    assert not outcome.complete
    assert any("Left out of quiz: ben." in message and "`ds101 export quiz`" in message for message in outcome)
    assert [row[3] for row in rows(export(course, "quiz", "canvas"))] == ["ben", "ida"]


def test_the_newest_stated_maximum_counts(saved_courses: SavedCourses) -> None:
    course = saved_courses.restore(grade_class, MOODLE)
    enroll(course, MOODLE.replace("72,00", "12,00").rpartition("Participant 3")[0], LAB)
    assert rows(export(course, "lab01", "moodle"))[0][-1] == "1"
    enroll(course, CANVAS)
    enroll(course, CANVAS.replace("Points Possible,,,,,72.00\n", ""))
    assert rows(export(course, "lab01", "canvas"))[0][-1] == "6"


@pytest.mark.parametrize(
    ("system", "table", "remedy"),
    [
        ("moodle", MOODLE_GRADEBOOK, "Offline grading worksheet"),
        ("canvas", CANVAS.replace("72.00", "0.00"), "column named after the lab"),
    ],
    ids=["moodle", "canvas"],
)
def test_a_file_for_an_lms_is_refused_until_its_scale_is_known(
    saved_courses: SavedCourses, system: str, table: str, remedy: str
) -> None:
    course = saved_courses.restore(grade_class, table)
    with pytest.raises(CourseError, match=f"No maximum grade is known.*{remedy}.*--out-of POINTS or --no-scale"):
        export(course, "lab01", system)
    assert "3" in rows(export(course, "lab01", system, scale=False))[0]
    assert "6" in rows(export(course, "lab01", system, out_of=72))[0]


@pytest.mark.parametrize(
    ("system", "table", "options", "points", "note"),
    [
        ("moodle", MOODLE, {}, "72", "Above the maximum of 72 in lab01-framing: ida (74). Moodle rejects"),
        ("moodle-worksheet", MOODLE, {}, "72", "ida (74). Moodle rejects"),
        ("moodle", MOODLE, {"out_of": 144}, "144", "ida (148). Moodle rejects"),
        ("moodle", MOODLE, {"scale": False}, "37", ""),
        ("moodle", MOODLE_GRADEBOOK, {"scale": False}, "36", "ida (37). Moodle rejects"),
        ("brightspace", BRIGHTSPACE, {}, "74", 'ida (74). Brightspace lowers such grades unless you select "Can'),
        ("canvas", CANVAS, {}, "74", ""),
        ("blackboard", BLACKBOARD, {}, "74", ""),
    ],
    ids=range(8),
)
def test_extra_credit_above_the_maximum_is_named_unless_the_lms_accepts_it(
    saved_courses: SavedCourses, system: str, table: str, options: dict[str, Any], points: str, note: str
) -> None:
    course = saved_courses.restore(grade_class, table)
    with Gradebook(course.db_url) as book:
        book.find_grade("check-encode", LAB, LAB, "ida").extra_credit = 34
        book.db.commit()
    outcome = Outcome()
    assert points in rows(export(course, "lab01", system, outcome, **options))[0]
    notes = [message for message in outcome if message.startswith("Above the maximum")]
    assert [note in message for message in notes] == [True] * bool(note)
    assert ",37,0,37,36,no" in export(course, "lab01")


@pytest.mark.parametrize(("system", "table"), [("canvas", CANVAS), ("brightspace", BRIGHTSPACE)], ids=range(2))
def test_a_lab_without_a_column_keeps_its_points_and_says_which_column_to_create(
    saved_courses: SavedCourses, system: str, table: str
) -> None:
    course = saved_courses.restore(grade_class, table.replace("Lab 1", "Essay").replace(LAB, "Essay"))
    assert "3" in rows(export(course, "lab01", system, outcome := Outcome()))[0]
    assert outcome[0] == (
        f"No column is known for {LAB}. If it has one, rename that to lab01 and import the gradebook again. "
        "Otherwise, create one out of 36 points, or use --out-of."
    )


@pytest.mark.parametrize(("system", "table"), [("canvas", CANVAS), ("blackboard", BLACKBOARD)], ids=range(2))
def test_a_renamed_column_still_provides_its_maximum(saved_courses: SavedCourses, system: str, table: str) -> None:
    course = saved_courses.restore(grade_class, table)
    enroll(course, table.replace("Lab 1", "Week 2: TCP").replace("72", "144"))
    text = export(course, "lab01", system)
    assert "Week 2: TCP" in text
    assert rows(text)[0][-1] == "12"


@pytest.mark.parametrize(
    ("titles", "title", "cell"),
    [
        ("Week 2 (7),Essay (8)", "Week 2 (7)", "EX"),
        ("Lab 1 (7),Lab 1 (8)", "Lab 1 (7)", "EX"),
        ("Old lab (7),Lab 1 (8)", "Lab 1 (8)", "12"),
        ("Essay (17),Quiz (8)", "Lab 1 (7)", "6"),
        ("Lab 2 (7),Quiz (8)", LAB, "3"),
    ],
    ids=["renamed", "duplicated", "replaced", "filtered out", "given to another lab"],
)
def test_a_lab_follows_its_column_until_a_name_says_otherwise(
    saved_courses: SavedCourses, titles: str, title: str, cell: str
) -> None:
    course = saved_courses.restore(grade_class, CANVAS)
    table = CANVAS.replace("Lab 1 (7)", titles).replace("72.00", "72.00,144.00").replace("ida,A,", "ida,A,EX,")
    with patch.object(Course, "labs", return_value=[LAB, "lab02-calls"]):
        enroll(course, table)
    header, ida = csv.reader(io.StringIO(export(course, "lab01", "canvas")))
    assert (header[-1], ida[-1]) == (title, cell)


def test_unscaled_points_are_not_capped_to_a_smaller_maximum(saved_courses: SavedCourses) -> None:
    course = saved_courses.restore(grade_class, MOODLE.replace("72,00", "2,00"))
    with pytest.raises(CourseError, match=r"more points than its maximum of 2 in Moodle\. Omit --no-scale"):
        export(course, "lab01", "moodle", scale=False)


def test_an_unreadable_maximum_and_contradictory_options_are_refused(saved_courses: SavedCourses) -> None:
    course = saved_courses.restore(grade_class, CANVAS)
    enroll(course, CANVAS.replace("72.00", "many"))
    with pytest.raises(CourseError, match="'many', which cannot be read"):
        export(course, "lab01", "canvas")
    assert rows(export(course, "lab01", "canvas", out_of=12))[0][-1] == "1"
    for options, message in [
        ({"out_of": 0}, "positive number"),
        ({"out_of": 10, "scale": False}, "either"),
        ({"out_of": 10, "by_question": True}, "cannot be scaled"),
    ]:
        with pytest.raises(CourseError, match=message):
            export(course, "lab01", **options)


def test_blackboard_gets_its_own_column_whatever_the_grading_schema(saved_courses: SavedCourses) -> None:
    course = saved_courses.restore(grade_class, BLACKBOARD.replace("Lab 1", "Essay"))
    with pytest.raises(CourseError, match="needs the ID of the column"):
        export(course, "lab01", "blackboard", scale=False)
    for schema in ("Letter", "Percentage", "Complete/Incomplete", "UCD Scale 2"):
        enroll(course, BLACKBOARD.replace("72 Score", f"100 {schema}"))
        assert export(course, "lab01", "blackboard") == (
            f'"Last Name","First Name","Username","Lab 1 [Total Pts: 100 {schema}] |77"\n"Vogl","Ida","ida","8.33"\n'
        )
    assert ",3,0,3,36," in export(course, "lab01", "", outcome := Outcome())
    assert "--format blackboard for 100" in outcome[0]
    assert ",8.33,0,8.33,100," in export(course, "lab01", scale=True)
    enroll(course, BLACKBOARD.replace("Score", "Percentage"))
    with pytest.raises(CourseError, match="as a percentage of 72 points"):
        export(course, "lab01", "blackboard")


@pytest.mark.slow
def test_nbgrader_export_has_the_values_and_the_escaping_of_ds101_export(saved_courses: SavedCourses) -> None:
    course = saved_courses.restore(grade_class, 'id,last_name\nida,=1+1\ntom,"Reyes, Jr."\nben,Kim\n')
    path = course.root / "grades.csv"

    def exported() -> list[tuple[str, ...]]:
        with path.open(encoding="utf-8") as file:
            columns = ("student_id", "last_name", "score", "max_score", "needs_person")
            return [tuple(row[column] for column in columns) for row in csv.DictReader(file)]

    ida = ("ida", "'=1+1", "3.0", "36.0", "no")
    FinalGradesPlugin(config=course.config, to=str(path)).export(None)
    assert exported() == [("ben", "Kim", "", "36.0", "no"), ida, ("tom", "Reyes, Jr.", "", "36.0", "yes")]
    command = [sys.executable, "-m", "nbgrader", "export", "--student", "ida", "--assignment", LAB]
    subprocess.run(command, cwd=course.root, check=True)
    assert exported() == [ida]


def test_only_the_full_table_in_a_file_has_a_byte_order_mark(
    saved_courses: SavedCourses, monkeypatch: pytest.MonkeyPatch
) -> None:
    course = saved_courses.restore(grade_class, CANVAS)
    monkeypatch.chdir(course.root)
    assert CliRunner().invoke(app, "export lab01").stdout.startswith("student,")
    CliRunner().invoke(app, "export lab01 --output full.csv")
    assert Path("full.csv").read_bytes().startswith(codecs.BOM_UTF8 + b"student,")
    CliRunner().invoke(app, "export lab01 --format canvas --no-scale --output canvas.csv")
    assert Path("canvas.csv").read_bytes().startswith(b"Student,")
    assert Path("canvas.csv").read_bytes().endswith(b",3\n")


@pytest.mark.slow
@pytest.mark.needs("linux")
def test_a_failed_write_keeps_the_earlier_file(saved_courses: SavedCourses) -> None:
    import resource

    course = saved_courses.restore(grade_class, "id,last_name\nida,Vogl\ntom,Reyes\n")
    ds101(course.root, "export", "--output", "grades.csv")
    before = (course.root / "grades.csv").read_bytes()

    def limit_file_size() -> None:
        resource.setrlimit(resource.RLIMIT_FSIZE, (len(before) // 2,) * 2)

    command = [sys.executable, "-m", "ds101", "export", "--output", "grades.csv"]
    environment = os.environ | {"PYTHONDONTWRITEBYTECODE": "1"}
    result = subprocess.run(
        command, cwd=course.root, env=environment, preexec_fn=limit_file_size, capture_output=True, text=True
    )
    assert "Cannot write grades.csv" in result.stderr
    assert (course.root / "grades.csv").read_bytes() == before


@pytest.mark.parametrize(
    ("table", "row"),
    [
        (MOODLE_GRADEBOOK, "Total,,,,,120"),
        (MOODLE_GRADEBOOK, "Total,,4,,,120"),
        (MOODLE_GRADEBOOK, ",,Total,,,120"),
        (MOODLE_GRADEBOOK, "Overall average,-,-,-,-,30.00"),
        (MOODLE_GRADEBOOK, "Total,Total,Total,,Total,120"),
        (WORKSHEET, "Total,,,120,,"),
        (CANVAS_GRADEBOOK, "Average,,,,,,,"),
        ("id,last_name\nida,Vogl\n", "TOTAL:,1"),
    ],
    ids=range(8),
)
def test_a_summary_row_is_not_a_student(tmp_path: Path, table: str, row: str) -> None:
    path = tmp_path / "class.csv"
    path.write_text(table, encoding="utf-8")
    students = read_class_list(path).people
    path.write_text(f"{table}{row}\n", encoding="utf-8")
    class_list = read_class_list(path)
    assert class_list.people == students
    assert "which is not a student" in class_list.warnings[-1]


def test_a_student_may_have_the_name_of_a_summary(tmp_path: Path) -> None:
    path = tmp_path / "class.csv"
    path.write_text("id,first_name,last_name\ntotal,,\n17,,Sum\nMean,Dara,Mean\n", encoding="utf-8")
    assert [person.id for person in read_class_list(path).people] == ["total", "17", "Mean"]
