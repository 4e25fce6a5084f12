"""The class report groups students by failing step, broken property and missed rubric item."""

from dataclasses import replace

import pytest
from grading_course import LAB, make_course, released, run, submit
from nbgrader.api import Gradebook

from autograder.grading.assignments.edits import name_of
from autograder.grading.gradebook.database import GRADES, STEPS, RecordedGrade, open_gradebook
from autograder.grading.reports.lost_points import HELD, UNEXPLAINED, UNWRITTEN, losses_by_task
from autograder.grading.reports.report import write_report
from autograder.grading.rubrics import completion_comment, deduction
from ds101.labs.specification import find_lab

pytestmark = pytest.mark.grading
RPC = find_lab("lab02")


def grade(part, verdict="broken", step=0, points=0):
    (ladder,) = (ladder for ladder in RPC.ladders if ladder.part == part)
    verdicts = tuple((prop.title, verdict) for prop in RPC.properties_of_task(part) if verdict)
    steps = ((part, ladder.steps[step - 1].title),) if step else ()
    return RecordedGrade(part, ["lab02", [part], "", 9], points, 9, verdicts, "", 1, 1, False, failing_steps=steps)


def test_the_largest_group_comes_first_and_unclear_causes_are_listed_apart():
    server, client = losses_by_task(
        {
            "ada": [grade("Server", step=2), grade("Client", step=1)],
            "bob": [grade("Server", step=2)],
            "cyd": [grade("Server")],
            "dan": [grade("Server", "to do")],
            "eve": [grade("Server", step=2, points=None)],
            "fay": [grade("Server", step=2, points=9), grade("Client", step=1)],
            "gus": [grade("Server", "")],
        }
    )
    topics = [(cause.title.partition(":")[0], students) for cause, students in server.topics]
    assert topics == [("Step 2", ["ada", "bob"]), ("Broken property", ["cyd"])]
    assert dict(server.others) == {UNWRITTEN: ["dan"], HELD: ["eve"], UNEXPLAINED: ["gus"]}
    assert [students for _, students in client.topics] == [["fay"]]
    ((inherited, students),) = client.others
    assert "may be in Task 1 (Server)" in inherited.title
    assert students == ["ada"]


def test_an_assert_cell_is_a_task_of_its_own():
    test = RecordedGrade("sum", ["", [], "", 1], 0, 1, (("sum (nbgrader test)", "broken"),), "", 0, 0, False)
    (task,) = losses_by_task({"ada": [test], "bob": [replace(test, reason="The test raised NotImplementedError.")]})
    assert [(cause.title, students) for cause, students in task.topics] == [("sum (nbgrader test)", ["ada"])]
    assert task.others == [(UNWRITTEN, ["bob"])]


def test_the_report_counts_only_what_graders_decided_about_the_current_submissions(tmp_path):
    course, notebook = make_course(tmp_path / "course"), released()
    item = "Proposes splitting large data into chunks that are each within the limit."
    step = "Return every message that a piece completes"
    next(cell for cell in notebook.cells if name_of(cell) == "reflection-limit").source = "It needs memory."
    entries = {"ada": (1, deduction(item)), "bob": (2, ""), "cyd": (2, completion_comment([item]))}
    entries["resubmitted"] = entries["ada"]
    for student in entries:
        submit(course, student, notebook=notebook)
    run(course)
    with open_gradebook(course) as book, book.transaction() as session:
        decoder = GRADES.update().where(GRADES.c.grade_id == "check-decoder")
        session.execute(decoder.values(points=6, verdicts=[["joined frames", "broken"]]))
        session.execute(STEPS.update().values(steps=[["Decoder", step]]))
    with Gradebook(course.db_url) as book:
        for student, (points, comment) in entries.items():
            row = book.find_grade("reflection-limit", LAB, LAB, student)
            row.manual_score, row.needs_manual_grade = points, student == "resubmitted"
            book.find_comment("reflection-limit", LAB, LAB, student).manual_comment = comment
        book.find_grade("check-decoder", LAB, LAB, "bob").manual_score = 11
        book.db.commit()
    rows = write_report(course, "lab01", None).read_text(encoding="utf-8").split("</tr>")
    assert ">ada, cyd, resubmitted<" in next(row for row in rows if step in row)
    assert ">1 of 2<" in next(row for row in rows if item in row)


def test_a_notebook_that_did_not_run_is_counted_apart_even_if_no_other_ran(tmp_path):
    course = make_course(tmp_path / "course")
    submit(course, "ada")
    (course.folder("submitted") / "ada" / LAB / f"{LAB}.ipynb").write_text("{", encoding="utf-8")
    run(course)
    with Gradebook(course.db_url) as book:
        for row in book.find_submission_notebook(LAB, LAB, "ada").grades:
            row.manual_score, row.needs_manual_grade = 0, False
        book.db.commit()
    page = write_report(course, "lab01", None).read_text(encoding="utf-8")
    assert "Notebooks that did not run: 1 (ada)" in page
    assert "No answers have been read" in page
    assert "Lost points without" not in page
    assert "Hardest properties" not in page
