"""Work in the wrong cell, or after a cell that failed, is graded or held for review. It never just scores zero."""

import copy
from collections.abc import Callable, Iterator
from dataclasses import replace

import nbformat
import pytest
from grading_course import LAB, ROOT, make_course, recorded, released, run, scores, solved, submit
from grading_fake import fake_grade
from lab_notebooks import released as released_lab
from nbformat import NotebookNode, v4

from autograder.builder.convert import name_cells
from autograder.execute import execute
from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.source import Source, open_source
from autograder.grading.course import Course
from autograder.grading.submissions.prepare import Prepared, prepare
from autograder.grading.submissions.written import gather_answers
from autograder.jobs import Question
from autograder.judge.interruptions import hold_interrupted
from tests.project.compatibility.archives import record_of

pytestmark = pytest.mark.grading
ANSWERS = ("reflection-patience", "reflection-silence", "reflection-limit")
TEXT = "Either the request or the reply was lost on the way."
CODE = "def encode(message):\n    return b''"
Change = Callable[[list[NotebookNode], int], object]  # takes the cells and the index of the intended cell


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Source]:
    with open_source(make_course(tmp_path_factory.mktemp("misplaced")), LAB) as source:
        yield source


def index_of(notebook: NotebookNode, name: str) -> int:
    return [name_of(cell) for cell in notebook.cells].index(name)


def prepared(source: Source, notebook: NotebookNode) -> tuple[Prepared, dict[str, str]]:
    submit(source.course, "ada", notebook=notebook)
    result = prepare(source, "ada")
    assert isinstance(result, Prepared), result.reason
    cells = nbformat.reads(result.job.notebook.decode(), as_version=4).cells
    return result, {name_of(cell): cell.source for cell in cells}


def edit(offset: int, template: str) -> Change:
    return lambda cells, index: cells[index + offset].update(source=template.format(cells[index + offset].source))


def insert(offset: int, cell: NotebookNode) -> Change:
    return lambda cells, index: cells.insert(index + offset, copy.deepcopy(cell))


def retyped_question(cells: list[NotebookNode], index: int) -> None:
    cells[index - 1] = v4.new_raw_cell(cells[index - 1].source.replace("Describe", f"{TEXT} Describe"))


PLACES = {
    "after the question": edit(-1, "{}\n\n" + TEXT),
    "after the question, at length": edit(-1, "{}\n\n" + TEXT + "".join(f" word{n}" for n in range(300))),
    "instead of the question": edit(-1, TEXT),
    "inside a question of another type": retyped_question,
    "at the top of the next question": edit(1, TEXT + "\n\n{}"),
    "above the answer cell": insert(0, v4.new_markdown_cell(TEXT)),
    "in a raw cell": insert(1, v4.new_raw_cell(TEXT)),
    "in a code cell": insert(1, v4.new_code_cell(f"# {TEXT}")),
    "in the summary": edit(3, "{}\n" + TEXT),
    "in a cell at the end": insert(9, v4.new_markdown_cell(TEXT)),
    "in a comment at the end": insert(9, v4.new_code_cell(f"# {TEXT}")),
    "in a locked cell": edit(-8, "{}\n# " + TEXT),
}


@pytest.mark.parametrize("keep_ids", [True, False])
@pytest.mark.parametrize("place", PLACES)
def test_an_answer_is_found_wherever_it_was_typed(source: Source, place: str, keep_ids: bool) -> None:
    notebook = released()
    PLACES[place](notebook.cells, index_of(notebook, "reflection-silence"))
    for number, cell in enumerate(notebook.cells):
        cell.id = cell.id if keep_ids else f"cell{number}"
    result, cells = prepared(source, notebook)
    assert TEXT in cells["reflection-silence"]
    assert "look\nthe same to the client" not in cells["reflection-silence"]
    assert "reflection-silence" in result.review_reasons


def test_both_halves_of_a_split_answer_cell_are_kept(source: Source) -> None:
    notebook = released()
    index = index_of(notebook, "reflection-limit")
    notebook.cells[index].source = "First half."
    notebook.cells.insert(index + 1, v4.new_markdown_cell("Second half.", metadata=notebook.cells[index].metadata))
    assert prepared(source, notebook)[1]["reflection-limit"] == "First half.\n\nSecond half."


def test_the_prose_of_an_earlier_release_and_a_changed_experiment_are_not_answers(source: Source) -> None:
    notebook = released()
    notebook.cells[index_of(notebook, "reflection-silence") - 1].source = "An earlier wording of this question?"
    name_cells(notebook)
    experiment = next(cell for cell in notebook.cells if cell.source.startswith("SLICE = 1"))
    experiment.source = experiment.source.replace("SLICE = 1", "SLICE = 3")
    result, cells = prepared(source, notebook)
    assert (result.review_reasons, {cells[name] for name in ANSWERS}) == ({}, {"YOUR ANSWER HERE"})


@pytest.mark.parametrize("keep_ids", [True, False])
@pytest.mark.parametrize("release", ["1.0.0", "1.1.0", "1.1.1"])
def test_only_the_students_own_text_in_a_recorded_notebook_can_be_an_answer(release: str, keep_ids: bool) -> None:
    path = record_of(release) / "lab05-logical-clocks.ipynb"
    notebook, current = nbformat.read(path, as_version=4), released_lab("lab05")
    for number, cell in enumerate(notebook.cells):
        cell.id = cell.id if keep_ids else f"cell{number}"
    assert gather_answers(notebook, current, ()) == {}

    notebook.cells[0].source += f"\n\n{TEXT}"
    name, *_ = gather_answers(notebook, current, ())
    assert TEXT in notebook.cells[index_of(notebook, name)].source


CODE_PLACES = {
    "in the locked check": edit(1, CODE + "\n{}"),
    "in the task's description": edit(-1, "{}\n```python\n" + CODE + "\n```"),
    "in a text cell": insert(1, v4.new_markdown_cell(CODE)),
    "under another name": insert(1, v4.new_code_cell(CODE.replace("encode", "my_encode"))),
    "in a second version after the check": lambda cells, index: (
        edit(0, "def encode(message): pass")(cells, index),
        cells.append(v4.new_code_cell(CODE)),
    ),
}


@pytest.mark.parametrize("place", CODE_PLACES)
def test_code_that_the_check_cannot_see_is_a_reason_for_review(source: Source, place: str) -> None:
    notebook = released()
    CODE_PLACES[place](notebook.cells, index_of(notebook, "encode"))
    result, _ = prepared(source, notebook)
    assert [name for name in result.review_reasons if name.startswith("check")] == ["check-encode"]
    assert b"return b''" in result.job.notebook


def test_review_reasons_are_recorded_and_an_untouched_lab_scores_zero_without_review(course: Course) -> None:
    submit(course, "untouched", do="other")
    (submit(course, "document", do="other") / "answers.pdf").touch()
    notebook = released()
    edit(0, "1. A slow client. 2. Unknown.\n3. Chunks.")(notebook.cells, index_of(notebook, ANSWERS[0]))
    CODE_PLACES["in the locked check"](notebook.cells, index_of(notebook, "encode"))
    submit(course, "misplaced", notebook=notebook, do="other")
    run(course)
    held = {key for key, (_, _, needs_review) in scores(course).items() if needs_review}
    assert held >= {("document", name) for name in ANSWERS} | {("misplaced", name) for name in ANSWERS}
    assert {key for key in held if key[1] not in ANSWERS or key[0] == "untouched"} == {("misplaced", "check-encode")}
    assert "which the check did not test" in recorded(course)["misplaced"].grades["check-encode"].reason


@pytest.mark.parametrize(
    ("earlier", "error", "undefined", "held"),
    [
        ("1 / 0\ndef helper(): pass", "ZeroDivisionError", "", True),
        ("while True: pass\nhelper = 1", "KeyboardInterrupt", "", True),
        ("def helper(:", "SyntaxError", "", True),
        ("helper = input()", "", "", True),
        ("def helper(): breakpoint()", "", "", True),
        ("%%timeit\nelsewhere = 1", "", "elsewhere", True),
        ("def helper(): pass", "", "typo", False),
        ("message = 'scratch'\nassert False", "AssertionError", "", False),
    ],
)
def test_lost_points_are_held_only_if_the_solution_depends_on_a_cell_that_failed(
    earlier: str, error: str, undefined: str, held: bool
) -> None:
    outputs = [v4.new_output("error", ename=error, evalue="", traceback=[])] if error else []
    cells = [v4.new_code_cell(earlier, outputs=outputs), v4.new_code_cell("def encode(message): helper(message)")]
    cells.append(v4.new_code_cell("check()", metadata={"nbgrader": {"grade_id": "check"}}))
    question = Question("check", "lab01", ("encode",), 4.0, 0, 1)
    grades = [replace(fake_grade(question), points=points, undefined_names=(undefined,)) for points in (1.0, 4.0)]
    reviewed = hold_interrupted(v4.new_notebook(cells=cells), [question] * 2, grades, {})
    assert [grade.points for grade in reviewed] == [None if held else 1.0, 4.0]


@pytest.mark.in_ci("getpass", "only_at_home")
@pytest.mark.extended
@pytest.mark.sandbox
@pytest.mark.usefixtures("bubblewrap")
@pytest.mark.parametrize(
    ("prefix", "expected"),
    [
        ("import getpass, pdb\ninput('Name?'), getpass.getpass()\nbreakpoint()\npdb.set_trace()\nexit()", [4, 7]),
        ("open('only_at_home.txt')", [None, None]),
        ("import os; os._exit(1)", [None, None]),
    ],
)
def test_later_tasks_do_not_score_zero_because_a_cell_failed(
    source: Source, prefix: str, expected: list[int | None]
) -> None:
    reference = nbformat.read(ROOT / "solutions" / LAB / f"{LAB}.ipynb", as_version=4)
    notebook = solved(released(), reference, {"encode", "decoder", "exchange"})
    edit(0, prefix + "\n{}")(notebook.cells, index_of(notebook, "encode"))
    submission, _ = prepared(source, notebook)
    submission = submission.with_questions(tuple(replace(question, size=1) for question in source.questions[::2]))
    grades = submission.grades(execute(submission.job))
    assert [grade.points for grade in grades] == expected, [grade.text for grade in grades]
    assert all(grade.reason for grade in grades if grade.points is None)
