"""A feedback page works out the grade so that a student can check it, and shows their text as they typed it."""

import re
from html import unescape

import pytest
from course_folders import ds101
from grading_course import LAB, feedback_page, released, run, submit, use_formgrader
from grading_lms import exported
from nbformat import v4
from nbgrader.api import Gradebook
from nbgrader.apps.api import NbGraderAPI
from nbgrader.coursedir import CourseDirectory

from autograder.grading.assignments.edits import cells_by_name
from autograder.grading.course import open_course
from autograder.grading.reports.feedback_files import group_pages
from autograder.grading.rubrics import COMPLETION, deduction
from autograder.grading.submissions.finality import Term

pytestmark = [pytest.mark.grading, pytest.mark.filterwarnings("ignore::ResourceWarning", "ignore:.*authentictor")]
ANSWER = "It is late. The test scored 3 of 4. It sends <s> and <h1>, <table> or <details>. Really."
FIRST_ITEM = "Explains why the receiver cannot trust the header"
SECOND_ITEM = "Proposes splitting large data into chunks that are each within the limit."
RULE = "lab01,,2020-10-12 23:59,America/New_York,15,10,50,"


def set_rules(course, *rows):
    header = "lab,student,due,timezone,grace_minutes,percent_per_day,max_percent,status"
    (course.root / "deadlines.csv").write_text("\n".join([header, *rows]), encoding="utf-8")


def configure(course, *lines):
    (course.root / "my_course.py").write_text("\n".join(["c = get_config()", *lines]), encoding="utf-8")
    return open_course(course.root)


def grade_late_work(course):
    set_rules(course, RULE)
    notebook = released()
    cells_by_name(notebook)["reflection-limit"].source = ANSWER
    notebook.cells.insert(3, v4.new_code_cell("my_own_helper = 1"))
    for student in ("ada", "ben"):
        folder = submit(course, student, notebook=notebook)
        (folder / "timestamp.txt").write_text("2020-10-17 15:20:00 UTC", encoding="utf-8")
    (submit(course, "cyd") / "timestamp.txt").write_text("2020-10-01", encoding="utf-8")  # Or all would be held.
    run(course)
    for student in ("ada", "ben"):
        use_formgrader(course, student, "reflection-limit", 1, f"{deduction(SECOND_ITEM)}\n\nSee me.")


@pytest.fixture
def course(saved_courses):
    return saved_courses.restore(grade_late_work)


def text_of(page):
    return " ".join(unescape(re.sub(r"<[^>]*>", " ", page.partition("<body>")[2])).split())


def test_the_page_opens_with_arithmetic_that_ends_in_the_exported_grade(course):
    course = configure(course, "c.Ds101.late_days = 1")
    set_rules(course, RULE, "lab01,ada,2020-10-14 23:59,,,,,")
    use_formgrader(course, "ada", "check-encode", 3.5)
    with Gradebook(course.db_url) as book:
        book.find_grade("reflection-limit", LAB, LAB, "ada").extra_credit = 0.5
        book.db.commit()
    page, row = feedback_page(course), exported(course)[0]
    raw, penalty, final = (row[f"lab01_{column}"] for column in ("raw", "penalty", "final"))
    for expected in (
        f"Your grade: {final} of 36",
        "Task 1 · Encode a message A grader changed this from",
        "Reflection: 3. The size limit 1 2 Extra credit Reflection: 3. The size limit +0.5",
        f"Points earned {raw} 36 Late penalty: 20% of {raw} \N{MINUS SIGN}{penalty} Total This is ",
        f"out of another maximum. {final} 36",
        "Submitted Saturday, October 17, 2020, at 11:20 EDT",
        "Deadline Wednesday, October 14, 2020, at 23:59 EDT This includes your extension of 2 days.",
        "A grace period of 15 minutes follows. Days late 3 You submitted 2 days, 11 hours, 6 minutes after",
        "Free days used 1 This lab used 1 free late day, which leaves 0",
        "Charged days 2 2 days \N{MULTIPLICATION SIGN} 10% = 20%",
    ):
        assert expected in text_of(page)
    assert sum(map(float, re.findall(r"</th>\s*<td[^>]*>([+\d.]+)<", page)[:-2])) == float(raw)


def test_a_penalty_at_its_maximum_says_why_no_free_day_was_spent(course):
    set_rules(course, RULE.replace("10-12", "10-04"))
    text = text_of(feedback_page(configure(course, "c.Ds101.late_days = 1")))
    assert "= 130% of the points earned, limited to the maximum of 50%." in text
    assert "Free days are spent only if they lower the penalty." in text


def test_a_rubric_is_marked_only_as_far_as_is_known_and_waits_while_anyone_has_time(course):
    page = feedback_page(course)
    assert f'"earned">{FIRST_ITEM}' in page
    assert f'"missed">{deduction(SECOND_ITEM)}' in page
    assert page.count(SECOND_ITEM) == page.count("See me.") == 1
    use_formgrader(course, "ada", "reflection-limit", 0.5)
    use_formgrader(course, "ben", "reflection-limit", 2, COMPLETION)
    assert f'"unmarked">{FIRST_ITEM}' in feedback_page(course)
    assert FIRST_ITEM not in feedback_page(course, "ben")
    set_rules(course, RULE, "lab01,ben,2999-01-01,,,,,")
    page = feedback_page(course)
    assert (FIRST_ITEM in page, SECOND_ITEM in page) == (False, True)


def test_a_courses_template_is_used_only_for_a_grade_that_may_be_shown(course):
    folder = course.root / "templates" / "mine"
    folder.mkdir(parents=True)
    (folder / "conf.json").write_text('{"mimetypes": {"text/html": true}}', encoding="utf-8")
    (folder / "index.html.j2").write_text("Our result: {{ resources.nbgrader.score }}", encoding="utf-8")
    settings = "c.HTMLExporter.template_name = 'mine'", f"c.HTMLExporter.extra_template_basedirs = [r'{folder.parent}']"
    course = configure(course, *settings)
    assert float(feedback_page(course).removeprefix("Our result: ")) == float(exported(course)[0]["lab01_final"])
    use_formgrader(course, "ada", "reflection-limit", None)
    set_rules(course, RULE, "lab01,ben,,,,,,excused")
    for student, status in (("ada", "not final yet"), ("ben", "You are excused")):
        text = text_of(feedback_page(course, student))
        assert status in text
        assert ANSWER in text
        assert not re.search(r"Our result: \d|Your grade:|\d of (36|2)\b|report on", text)


def test_every_route_writes_the_same_bytes_with_the_students_text_and_code(course):
    page = feedback_page(course)
    assert ANSWER in text_of(page)
    assert "my_own_helper = 1" in page
    assert not re.search(r"<script|<link|src=\"http", page)
    ds101(course.root, "feedback", "lab01", "--student", "ada")
    path = course.folder("feedback") / "ada" / LAB / f"{LAB}.html"
    assert path.read_text(encoding="utf-8") == page
    path.unlink()
    assert NbGraderAPI(CourseDirectory(config=course.config), config=course.config).generate_feedback(LAB)["success"]
    assert path.read_text(encoding="utf-8") == page


@pytest.mark.parametrize("row", ["lab01,ada,2020-10-12 23:59,,30,,,", "lab01,ada,,,,,,excused"])
def test_a_groups_page_has_no_members_own_deadline_status_or_free_days(course, row):
    course = configure(course, "c.Ds101.late_days = 1")
    set_rules(course, RULE, row)
    [page] = group_pages(Term(course), LAB, [["ada", "ben"]]).values()
    text = text_of(page.decode())
    assert "Your grade:" in text
    assert not re.search(r"30 minutes|excused|Free days|late day", text)


def test_an_unknown_time_that_does_not_matter_is_on_time(course):
    set_rules(course, RULE.replace("2020", "2999"))
    submit(course, "dan")
    run(course)
    assert "Submitted On time The exact time is not known" in text_of(feedback_page(course, "dan"))
