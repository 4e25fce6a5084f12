"""A feedback page shows the exported grade, whether it comes from nbgrader, from formgrader or from ds101."""

import re

import pytest
from course_folders import ds101, edit
from forked_commands import nbgrader
from grading_course import LAB, make_course, run, submit, use_formgrader
from grading_lms import NOTEBOOK, collect_files, enroll, exported, grade
from nbgrader.apps.api import NbGraderAPI
from nbgrader.coursedir import CourseDirectory

from autograder.grading.course import open_course

pytestmark = [pytest.mark.grading, pytest.mark.timeout(300)]
DEADLINES = "lab,student,due,timezone,grace_minutes,percent_per_day,most_percent\nlab01,,2026-10-12 12:00,UTC,0,10,50\n"


def grade_late_work(course):
    (course.root / "deadlines.csv").write_text(DEADLINES, encoding="utf-8")
    (submit(course, "ada") / "timestamp.txt").write_text("2026-10-14 09:00:00 UTC", encoding="utf-8")
    run(course)
    use_formgrader(course, "ada", "reflection-limit", 2.0)


@pytest.fixture
def course(saved_courses):
    """Return a course in which a late submission has got manual points since its penalty was stored."""
    return saved_courses.restore(grade_late_work)


def press_button(course, *student):
    api = NbGraderAPI(CourseDirectory(config=course.config), config=course.config)
    result = api.generate_feedback(LAB, *student)
    assert result["success"], result
    return result["log"]


def assert_page_matches_export(course):
    page = (course.folder("feedback") / "ada" / LAB / f"{LAB}.html").read_text(encoding="utf-8")
    (row,) = exported(course)
    assert float(row["lab01_penalty"]) > 0
    assert float(re.search(r"\N{MINUS SIGN}([\d.]+)</td>", page)[1]) == float(row["lab01_penalty"])
    assert float(re.search(r"Your grade: ([\d.]+)", page)[1]) == float(row["lab01_final"])


def test_formgrader_shows_the_current_penalty_and_still_runs_the_instructors_hook(course):
    hook = "c.GenerateFeedback.pre_convert_hook = lambda **_: open('hook-ran', 'w').close()"
    (course.root / "my_course.py").write_text(hook, encoding="utf-8")
    press_button(open_course(course.root), "ada")
    assert_page_matches_export(course)
    assert (course.root / "hook-ran").exists()

    edit(course.root / "deadlines.csv", "2026-10-12", "2026-10-13")
    press_button(course)
    assert_page_matches_export(course)

    edit(course.root / "deadlines.csv", "2026-10-13", "someday")
    assert "is not final, so its page has no score." in press_button(course)


@pytest.mark.slow
def test_an_edited_page_is_set_aside_on_every_route(course):
    def run_command(course):
        ds101(course.root, "feedback", "lab01")

    student = course.folder("feedback") / "ada"
    page = student / LAB / f"{LAB}.html"
    press_button(course)
    # Each route must recognize the other's pages, although the penalty has changed them.
    for generate, days in [(run_command, ("10-12", "10-13")), (press_button, ("10-13", "10-11"))]:
        edit(course.root / "deadlines.csv", *days)
        generate(course)
    assert [path.name for path in student.iterdir()] == [LAB]
    for number, generate in enumerate([run_command, press_button], 1):
        edited = page.read_bytes() + b"<p>See me after class.</p>"
        page.write_bytes(edited)
        generate(course)
        assert (student / f"{LAB}-old{number}.html").read_bytes() == edited
        assert list(page.parent.glob("*.html")) == [page]
        assert b"See me" not in page.read_bytes()


@pytest.mark.extended
@pytest.mark.subprocess
def test_the_command_shows_the_current_penalty(course):
    nbgrader(course.root, "generate_feedback", "lab01-*")
    assert_page_matches_export(course)


@pytest.mark.slow
@pytest.mark.parametrize("generate", [press_button, lambda course: ds101(course.root, "feedback", "lab01")])
def test_a_corrected_time_zone_reaches_the_page(tmp_path, generate):
    course = make_course(tmp_path / "course")
    (course.root / "deadlines.csv").write_text(DEADLINES, encoding="utf-8")
    enroll(course, "student,first_name,last_name\nada,Ada,Vogl\n")
    collect_files(course, {f"101-202 - Ada Vogl - Oct 13, 2026 1100 AM/{NOTEBOOK}": 4})
    grade(course)
    # Brightspace's times have no zone, so the submission moves with the deadline and is still one day late.
    edit(course.root / "deadlines.csv", "UTC", "Europe/Berlin")
    assert "time zone has changed since grading" in exported(course)[0]["lab01_open"]
    grade(course)
    generate(course)
    assert_page_matches_export(course)
