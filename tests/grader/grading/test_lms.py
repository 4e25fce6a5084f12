"""Tables and archives are read as spreadsheets and LMSs save them, and exported files can be imported again."""

import csv
import io
import os
import subprocess
import sys
from pathlib import Path

import pytest
from grading_course import LAB, run, scores, submit
from grading_lms import collect_files
from nbgrader.api import Gradebook
from paths import SAMPLES

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.deadlines import read_deadlines
from autograder.grading.lms.archives import collect
from autograder.grading.lms.export import export
from autograder.grading.lms.roster import import_students
from autograder.grading.submissions.submission_files import submissions

pytestmark = pytest.mark.grading
HEAD = "lab,student,due,timezone,grace_minutes,percent_per_day,most_percent"
RULES = f"{HEAD}\nlab01,,2026-10-12 23:59,Europe/Berlin,15,10,50\n"
SEMICOLONS = RULES.replace(",", ";")


@pytest.mark.parametrize(
    "content",
    [
        RULES.encode(), RULES.replace("\n", "\r\n").encode("utf-8-sig"), SEMICOLONS.encode(),
        SEMICOLONS.replace(";", "\t").encode("utf-16"), f"Deadlines, autumn\n\n{RULES}".encode(),
        f"sep=;\n{SEMICOLONS}".encode(), SEMICOLONS.replace("2026-10-12", "12.10.2026").encode(),
        RULES.replace("lab,student", "Lab, Student ").replace("grace_minutes", "Grace minutes").encode(),
        RULES.replace("percent\n", "percent,notes\n").replace("50\n", "50,f\xfcr alle\n").encode("cp1252"),
        SEMICOLONS.replace(";10;50", ";10,0;50 %").encode() + b";;;;;;\n",
    ],
    ids=range(10),
)  # fmt: skip
def test_deadlines_are_read_in_every_spreadsheet_format(course: Course, content: bytes) -> None:
    (course.root / "deadlines.csv").write_bytes(content)
    rule = read_deadlines(course).rule(LAB, "ada")
    assert rule is not None
    assert (rule.due.isoformat(), rule.percent, rule.max_percent) == ("2026-10-12T21:59:00+00:00", 10, 50)


def test_a_german_class_list_is_read(course: Course) -> None:
    path = course.root / "students.csv"
    path.write_bytes("Klasse 10b\nID;Nachname;Vorname;E-Mail\nbob;Bärtschi;Bob;bob@example.org\n".encode("utf-8-sig"))
    assert import_students(course, path) == ["1 student, 1 new."]
    path.write_text("id,email\nbob,new@example.org\nada,\n", encoding="utf-8")
    assert import_students(course, path) == ["2 students, 1 new."]
    with Gradebook(course.db_url) as book:
        bob = book.find_student("bob")
        assert (bob.last_name, bob.email) == ("Bärtschi", "new@example.org")
    submit(course, "ada")
    (course.root / "submitted" / "cyd" / "holiday").mkdir(parents=True)
    _, output = run(course)
    assert "No submission from bob." in output
    assert "submitted/cyd contains holiday, but nothing named after a lab." in output


def test_a_moodle_archive_is_collected(course: Course) -> None:
    names = [
        f"Anna Lee_11_assignsubmission_file/{LAB}.ipynb", "Jörg Müller_12_assignsubmission_file_/lab1 (2).ipynb",
        f"Ben Kim_13_assignsubmission_file/deep/{LAB}.ipynb", f"Ben Kim_14_assignsubmission_file/{LAB}.ipynb",
        f"Participant_15_assignsubmission_file/{LAB}.ipynb", f"Jean-Luc O_Neil_16_assignsubmission_file_{LAB}.ipynb",
        "Emil Gau_17_assignsubmission_onlinetext/onlinetext.html", "readme.txt", "Eve_18_assignsubmission_file/../x",
    ]  # fmt: skip
    lines = collect_files(course, dict.fromkeys(names, b"{}"))
    assert submissions(course.root / "submitted", LAB) == [
        "Anna Lee", "Ben Kim 13", "Ben Kim 14", "Emil Gau", "Eve", "Jean-Luc O_Neil", "Jörg Müller", "Participant 15",
    ]  # fmt: skip
    assert "Emil Gau: onlinetext.html. There is no notebook, so the submission will be held for review" in lines
    assert lines[-1] == "readme.txt: not collected, because its name does not identify a student."
    assert not (course.root / "submitted" / "Eve" / "x").exists()


def test_a_canvas_archive_is_collected_under_the_gradebooks_student_ids(course: Course) -> None:
    (course.root / "students.csv").write_text("id,last_name,first_name\nada7,Lee,Ada\n", encoding="utf-8")
    import_students(course, course.root / "students.csv")
    names = [f"leeada_LATE_4711_99_{LAB}.ipynb", f"kimben_4712_98_{LAB}-1.ipynb", f"kimben_4713_97_{LAB}.ipynb"]
    lines = collect_files(course, dict.fromkeys(names, b"{}"))
    assert submissions(course.root / "submitted", LAB) == ["ada7", "kimben 4712", "kimben 4713"]
    assert lines[0] == f"ada7: {LAB}.ipynb. Canvas marked it LATE"
    for path in (course.root / "submitted").rglob("*.ipynb"):
        submit(course, path.parents[1].name)
    run(course)
    rows = list(csv.DictReader(io.StringIO(export(course, "lab01", "canvas", scale=False))))
    assert (rows[0]["Student"], rows[0]["ID"], rows[0]["SIS Login ID"]) == ("Lee, Ada", "4711", "ada7")
    total = sum(auto or 0.0 for (student, _), (auto, _, _) in scores(course).items() if student == "ada7")
    assert float(rows[0][LAB]) == total
    with pytest.raises(CourseError, match="Set --format to one of: canvas, moodle"):
        export(course, "lab01", "sakai")


def test_collect_does_not_ask_to_replace_the_time_of_the_same_work(course: Course) -> None:
    collect_files(course, {f"ada_LATE_4711_97_{LAB}.ipynb": 3})
    (course.folder("submitted") / "ada" / LAB / "timestamp.txt").write_text("2020-01-02 10:00 UTC", encoding="utf-8")
    [line] = collect_files(course, {f"ada_LATE_4711_98_{LAB}.ipynb": 3})
    assert line.endswith("Canvas marked it LATE, and its time has been entered")
    [line] = collect_files(course, {f"ada_LATE_4711_99_{LAB}.ipynb": 4})
    assert line.endswith("Canvas marked it LATE")


def test_collect_says_that_an_extension_in_canvas_does_not_lift_a_penalty(course: Course) -> None:
    collect_files(course, {f"ada_LATE_4711_97_{LAB}.ipynb": 3})
    (course.folder("submitted") / "ada" / LAB / "timestamp.txt").write_text("2020-01-02 10:00 UTC", encoding="utf-8")
    [line] = collect_files(course, {f"ada_4711_97_{LAB}.ipynb": 3})
    assert line.endswith("but timestamp.txt still counts, so add any extension to deadlines.csv")


def test_a_realistic_archive_is_read(course: Course) -> None:
    lines = list(collect(course, LAB, SAMPLES / "submissions/moodle.zip"))
    assert len(lines) == 11
    assert len(submissions(course.root / "submitted", LAB)) == 11


def test_only_a_check_can_be_regraded_alone(course: Course) -> None:
    submit(course, "ada")
    with pytest.raises(CourseError, match="must be one of: check-"):
        run(course, force=True, questions=("encode",))


@pytest.mark.extended
def test_feedback_is_released_only_to_students_who_used_the_exchange(course: Course, tmp_path: Path) -> None:
    exchange = tmp_path / "exchange"
    exchange.mkdir()
    exchange.chmod(0o777)
    from_exchange = submit(course, "ada")
    submit(course, "bob")
    (from_exchange / "timestamp.txt").write_text("2026-10-12 10:00:00 UTC", encoding="utf-8")
    (from_exchange / "submission_secret.txt").write_text("secret", encoding="utf-8")
    run(course)
    process = subprocess.run(
        [sys.executable, "-m", "nbgrader", "release_feedback", LAB],
        cwd=course.root,
        env=os.environ | {"DS101_EXCHANGE": str(exchange)},
        capture_output=True,
        text=True,
    )
    assert process.returncode == 0, process.stderr
    assert "bob did not submit through the exchange" in process.stderr
    (page,) = (exchange / "ds101" / "feedback").glob("*.html")
    assert page.read_bytes() == (course.root / "feedback" / "ada" / LAB / f"{LAB}.html").read_bytes()
