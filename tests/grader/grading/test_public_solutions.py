"""The class report flags copies of known solutions, and the feedback's summary names the tasks."""

import ast
import re
import shutil

import nbformat
import pytest
from grading_course import LAB, ROOT, feedback_page, released, run, solved, submit

from autograder.grading.course import Course
from autograder.grading.reports.public_solutions import find_copies
from autograder.grading.reports.report import write_report
from autograder.mutants import designs

pytestmark = pytest.mark.grading


def disguised(source: str) -> str:
    """Rename the variables, reorder the methods, drop the annotations, and add statements without an effect."""
    tree = ast.parse(source)
    noise = ast.parse("print('here')\nunused = 0").body
    for node in list(ast.walk(tree)):
        if isinstance(node, ast.Name):
            node.id = f"my_{node.id}"
        elif isinstance(node, ast.arg):
            node.annotation = None
        elif isinstance(node, ast.ClassDef):
            node.body.reverse()
        elif isinstance(node, ast.FunctionDef):
            node.body = [line for statement in node.body for line in (*noise, statement)]
    return ast.unparse(tree)


def test_a_disguised_copy_is_flagged_and_another_design_is_not() -> None:
    solutions = designs("lab01")
    students = {name: [disguised(source), "def broken("] for name, source in solutions.items()}
    for name, source in solutions.items():
        assert [copy.student for copy in find_copies(students, {name: [source]}, [])] == [name]


def test_identical_solutions_of_short_tasks_are_not_flagged() -> None:
    tasks = [f"def f(votes, n):\n    return sum(vote {'+ n ' * size}for vote in votes) > n // 2" for size in range(30)]
    assert not list(find_copies({"ada": tasks}, {"reference": tasks}, []))


@pytest.mark.extended
def test_the_report_lists_copies_and_the_feedback_names_the_tasks(course: Course) -> None:
    source = nbformat.read(ROOT / "solutions" / LAB / f"{LAB}.ipynb", as_version=4)
    submit(course, "ada", notebook=solved(released(), source, {"encode", "decoder", "exchange", "serve"}))
    notebook = released()
    notebook.cells.append(nbformat.v4.new_code_cell(designs("lab01")["alternative 2"]))
    submit(course, "bob", notebook=notebook)
    submit(course, "cyd")
    run(course)
    # The instructor has tried the lab, in the notebook that students receive.
    shutil.copy(course.folder("submitted") / "ada" / LAB / f"{LAB}.ipynb", course.folder("release") / LAB)
    report = write_report(course, "lab01", None).read_text(encoding="utf-8")
    assert re.findall(r'"name">(\w+)</td>\s*<td>100% of ([^<]+)', report) == [
        ("ada", "the reference solution"),
        ("bob", "mutants/lab01/alternative_2.py"),
    ]
    assert '"name">cyd' not in report

    page = feedback_page(course, "cyd")
    assert '<a href="#task-check-encode">Task 1 · Encode a message</a>' in page
    assert '<a href="#task-reflection-limit">Reflection: 3. The size limit</a>' in page
    assert ">Test cell<" not in page
