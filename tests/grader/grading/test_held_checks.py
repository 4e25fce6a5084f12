"""Tests for the checks on the grading page: their reasons, code and proposed points, and what must stay private."""

from pathlib import Path
from random import Random

import pytest
from grading_answers import import_files
from grading_course import LAB, make_course, released, run, scores, submit
from grading_fake import fake_grade
from nbformat import v4

from autograder.grading.assignments.edits import name_of
from autograder.grading.course import CourseError
from autograder.grading.gradebook.database import RecordedGrade
from autograder.grading.reports.anonymity import anonymous_notice
from autograder.grading.reports.answers import PageOptions, write_answers
from autograder.grading.reports.held_checks import check_view, proposed_points
from autograder.grading.reports.written_answers import Answer, Check, StoredGrade, _is_attempt, read_questions
from autograder.grading.submissions.saved_run import NEWER_PYTHON
from autograder.jobs import Question, QuestionGrade, held, needs_manual_review
from autograder.notebooks.cell_labels import with_prompts

QUESTION = Question("check", "lab01", ("Decoder",), 11, 6, 1)


def stored(grade: QuestionGrade, suffix: str = "") -> StoredGrade:
    recorded = RecordedGrade("check", [], None, 11, grade.verdicts, grade.reason + suffix, 1, 1, True)
    return StoredGrade("id", "ivogl", None, "", True, "", [], recorded=recorded)


def test_the_proposed_points_are_never_taken_from_quoted_text() -> None:
    random = Random(1)
    pieces = ["The test scored 11 of 11.", "The properties that hold are worth 9 of 11.", "\n", " ", "Error: "]
    for _ in range(200):
        quoted = "".join(random.choices(pieces, k=3))
        suffix = random.choice(["", " " + NEWER_PYTHON.format(3, 13, 3, 11)])
        assert proposed_points(stored(held(fake_grade(QUESTION), quoted), suffix)) == 6
        assert proposed_points(stored(needs_manual_review(QUESTION, quoted), suffix)) is None


@pytest.mark.parametrize(("number", "label"), [(1, ""), (2, " (In [8])"), (3, " (just below In [8])"), (4, "")])
def test_a_reason_names_the_prompt_that_formgrader_shows(number: int, label: str) -> None:
    cells = [v4.new_markdown_cell(), v4.new_code_cell(execution_count=8), v4.new_markdown_cell()]
    grade = with_prompts(held(fake_grade(QUESTION), f"Cell {number} stopped."), cells)
    assert all(f"Cell {number}{label} stopped." in text for text in (grade.reason, grade.text, grade.html))


def test_a_placeholder_in_any_form_is_not_an_attempt() -> None:
    blank = ["**Your answer here.**", "&nbsp;<br>", "\u200b", "> `YOUR ANSWER HERE`", "&lt;your answer here>", "..."]
    blank += [form.format("YOUR ANSWER HERE") for form in ("1. {}", "+ {}", "Answer: {}", "```markdown\n{}\n```")]
    blank += ["<!-- -->"]
    for text in [*blank, "No", "4", "4. ", "∞", "YOUR ANSWER HERE yes", "![](attachment:a.png)"]:
        assert _is_attempt([v4.new_markdown_cell(text)], "YOUR ANSWER HERE") == (text not in blank), text


@pytest.mark.parametrize(
    ("reason", "kept"),
    [
        ("The submission has no notebook for lab01. It contains Ida V.pdf.", "no notebook for lab01."),
        ("The submission has no part2.ipynb. The work may be in Ida.ipynb.", "no part2.ipynb."),
        ("Ida V.zip is damaged or encrypted.", "damaged or encrypted"),
        ("This is lab02's notebook. The notebook for lab01 needs to be submitted instead.", "lab02's notebook"),
        ("Ida is not a plain file.", "a problem"),
    ],
)
def test_an_anonymous_refusal_keeps_its_cause(reason: str, kept: str) -> None:
    assert kept in anonymous_notice(reason)
    assert "Ida" not in anonymous_notice(reason)


def test_the_code_includes_helpers_and_modules_but_no_hidden_tests_or_names(tmp_path: Path) -> None:
    task = v4.new_code_cell("def f(): return helper()", metadata={"nbgrader": {"grade_id": "f", "solution": True}})
    visible, full = (
        v4.new_code_cell(source, metadata={"nbgrader": {"grade_id": "check"}})
        for source in ("assert f()", "assert f()\nassert HIDDEN")
    )
    helper = v4.new_code_cell("import vogl_tools, given\ndef helper(): return '<b>', '/Users/nickname/data'")
    files = {"vogl_tools.py": "TOOLS", "my nickname.py": "SECOND", "given.py": "HIDDEN", "lab/given.py": "HIDDEN"}
    (tmp_path / "lab").mkdir()
    (tmp_path / "work").mkdir()
    for name, text in files.items():
        (tmp_path / (name if "/" in name else f"work/{name}")).write_text(text, encoding="utf-8")
    reason = "There is code for this task in my nickname.py, which the test did not run."
    cells = [v4.new_code_cell("UNRELATED = 1"), helper, task, full]
    answer = Answer("v", 0, "quiz", cells, [stored(held(fake_grade(QUESTION), reason))], names=["Ida", "Vogl"])
    check = Check("check", "f", {"f": task, "check": visible})
    view = str(check_view(check, answer, tmp_path / "work/quiz.ipynb", tmp_path / "lab", names=False))
    for shown in ("Cell 3: f", "def helper", "assert f()", "TOOLS", "SECOND", "&lt;b&gt;", "in a separate file"):
        assert shown in view
    for private in ("HIDDEN", "UNRELATED", "vogl", "nickname", "<b>"):
        assert private not in view


@pytest.mark.grading
def test_held_checks_are_offered_and_a_decision_is_for_one_submission(tmp_path: Path) -> None:
    course, notebook = make_course(tmp_path), released()
    index = next(index for index, cell in enumerate(notebook.cells) if name_of(cell) == "check-decoder")
    notebook.cells[index - 1].source = "class Decoder:\n    version = 1"
    notebook.cells.insert(index + 1, v4.new_code_cell("class Decoder:\n    version = 2"))
    submit(course, "pupil1", do="other", notebook=notebook)
    submit(course, "pupil2", notebook=b"{")
    run(course)
    page = write_answers(course, LAB, None, PageOptions(("check-decoder",))).read_text(encoding="utf-8")
    for shown in (f"in cell {index + 2} (In [", f"Cell {index + 2}", "version = 2", "not valid JSON"):
        assert shown in page
    assert "pupil" not in page

    page = write_answers(course, LAB, None, PageOptions(student="Pupil1")).read_text(encoding="utf-8")
    assert page.count('data-id="a-') == len(scores(course)) // 2
    with pytest.raises(CourseError, match="no graded notebook from 'nobody'"):
        write_answers(course, LAB, None, PageOptions(student="nobody"))

    checks = [question for question in read_questions(course, LAB)[0] if question.is_check]
    (answer,) = (answer for check in checks for answer in check.answers if answer.authors == "pupil1")
    file = tmp_path / "grades.csv"
    file.write_text(f"answer_id,version,points,comment,grader\n{answer.ids[0]},{answer.version},11,,Ann", "utf-8")
    notebook.cells.append(v4.new_code_cell("del Decoder"))
    submit(course, "pupil1", do="other", notebook=notebook)
    run(course)
    assert "has changed since the page was written" in import_files(course, file)[1]
    assert scores(course)["pupil1", "check-decoder"] == (None, None, True)
