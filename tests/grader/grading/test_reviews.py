"""The table of grades and the export say what a grader has decided, and what still needs one."""

from dataclasses import replace

import pytest
from grading_course import LAB, make_course, released, run, submit, use_formgrader
from grading_fake import execute

from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.source import open_source
from autograder.grading.lms.export import export
from autograder.grading.reports.grading_page import waiting_parts
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.prepare import HAS_CODE, prepare

pytestmark = pytest.mark.grading


def test_a_held_check_is_shown_as_reviewed_until_the_student_submits_again(course):
    submit(course, "ada", notebook=b"{")
    run(course)
    assert waiting_parts(Term(course), LAB) == "3 written answers and 4 held checks"
    assert "not valid JSON" in export(course)

    for task in ("encode", "decoder", "exchange", "serve"):
        use_formgrader(course, "ada", f"check-{task}", 1.25)
    output = run(course)[1]
    assert output.count("1.25") == 4
    assert "Reviewed" in output
    assert "?" not in output
    assert waiting_parts(Term(course), LAB) == "3 written answers"
    assert "not valid JSON" not in export(course)

    submit(course, "ada")
    output = run(course)[1]
    assert "1.25" not in output
    assert "Reviewed" not in output
    assert waiting_parts(Term(course), LAB) == "4 held checks"


def test_a_task_that_is_still_to_do_gets_a_note_only_if_it_has_code(tmp_path):
    course, notebook = make_course(tmp_path), released()
    cells = {name_of(cell): cell for cell in notebook.cells}
    cells["decoder"].source = cells["decoder"].source.replace("raise NotYet", "self.done = True; raise NotYet")
    cells["exchange"].source += "\n# I ran out of time."
    submit(course, "ada", notebook=notebook)
    with open_source(course, LAB) as source:
        prepared = prepare(source, "ada")
    result = execute(prepared.job)
    assert not any(grade.notes for grade in prepared.grades(result))

    unfinished = [replace(grade, points=0, verdicts=(("a property", "to do"),)) for grade in result.grades]
    grades = prepared.grades(replace(result, grades=tuple(unfinished)))
    assert [(grade.grade_id, grade.points) for grade in grades if HAS_CODE in grade.notes] == [("check-decoder", 0)]
