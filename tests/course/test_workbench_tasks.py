"""The workbench finds the tasks of every lab and chapter, and the route between them, from the notebook alone."""

import hashlib
import json
import re
import subprocess

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from paths import ROOT

from autograder.grading.reports.feedback_summary import task_titles
from ds101.labs.specification import find_lab
from ds101.reports.standing import properties_by_task
from ds101.student_copy.place import _task_heading
from tests.project.compatibility.archives import records

pytestmark = [pytest.mark.slow, pytest.mark.subprocess, pytest.mark.needs("posix", "npm")]


@pytest.fixture(scope="module")
def ask(tmp_path_factory):
    subprocess.run(["sh", ".ci/javascript", "--install"], cwd=ROOT, check=True)
    esbuild = max(ROOT.glob(".venv/biome-*/node_modules/.bin/esbuild"))
    script = tmp_path_factory.mktemp("workbench") / "tasks.cjs"
    source = ROOT / "tests/course/workbench_tasks.mjs"
    subprocess.run([esbuild, source, "--bundle", "--platform=node", f"--outfile={script}"], check=True)
    return lambda **request: json.loads(subprocess.check_output(["node", script], input=json.dumps(request).encode()))


def notebooks(pattern, folders=(ROOT,)):
    files = [json.loads(path.read_bytes()) for folder in folders for path in sorted(folder.glob(pattern))]
    assert files
    for file in files:
        for cell in file["cells"]:
            cell.update(source="".join(cell["source"]), outputs=[])
    return files


def test_the_hashes_agree_with_hashlib_around_every_block_boundary(ask):
    strings = [character * length for character in "aé→😀" for length in (*range(130), 5000)]
    assert ask(strings=strings) == [
        [hashlib.new(name, text.encode()).hexdigest() for name in ("md5", "sha256")] for text in strings
    ]


def recorded_labs(prefix):
    """Return the solved labs of the releases whose versions start with a prefix."""
    return notebooks("lab*.ipynb", [folder for version, folder in records().items() if str(version).startswith(prefix)])


@pytest.mark.parametrize("is_recorded", [False, True])
def test_every_task_is_found_with_its_hints(ask, is_recorded):
    labs = recorded_labs("1.1.") if is_recorded else notebooks("labs/*/*.ipynb")
    for lab, tasks in zip(labs, ask(notebooks=labs), strict=True):
        text = "\n".join(cell["source"] for cell in lab["cells"])
        assert tasks
        assert [task["title"] for task in tasks if task["hints"]] == re.findall(r"^## (Task .*)", text, re.MULTILINE)


@pytest.mark.parametrize("edit", ["", "\n# An edit"])
def test_an_answer_is_untouched_until_it_is_edited(ask, edit):
    labs = notebooks("labs/*/*.ipynb")
    for lab in labs:
        for cell in lab["cells"]:
            cell["source"] += edit
    assert {unedited for tasks in ask(notebooks=labs) for task in tasks for unedited in task["unedited"]} == {not edit}


def is_answer(source):
    """Return whether a cell holds an exercise, or the template of the final project."""
    return "# your turn" in source or "class ShoppingList(" in source


@pytest.mark.parametrize(("old", "new"), [("", ""), ("# your turn", "#"), ("\nclass ", "\nclas ")])
def test_every_exercise_is_found_even_without_its_marker_or_with_a_syntax_error(ask, old, new):
    chapters = notebooks("course/0*.ipynb") + notebooks("course/1[0-5]*.ipynb")
    counts = []
    for chapter in chapters:
        answers = [cell for cell in chapter["cells"] if cell["cell_type"] == "code" and is_answer(cell["source"])]
        counts.append(len(answers))
        for cell in answers:
            cell["source"] = f"\n{cell['source']}".replace(old, new) if old else cell["source"]
    for count, exercises in zip(counts, ask(notebooks=chapters), strict=True):
        assert [exercise["unedited"] for exercise in exercises] == [[not old]] * count


@pytest.mark.parametrize("answer_type", ["code", "markdown"])
def test_a_class_in_a_text_cell_is_an_answer_only_if_no_code_cell_has_it(ask, answer_type):
    (chapter,) = notebooks("course/00*.ipynb")
    (answer,) = [cell for cell in chapter["cells"] if cell["cell_type"] == "code" and is_answer(cell["source"])]
    expected = ask(notebooks=[chapter])
    answer["cell_type"] = answer_type
    if answer_type == "code":
        chapter["cells"][0]["source"] += f"\n{answer['source']}"
    assert ask(notebooks=[chapter])[0][0]["unedited"] == expected[0][0]["unedited"]


def test_the_exercise_on_real_servers_is_left_to_the_reader(ask):
    assert ask(notebooks=notebooks("course/16*.ipynb")) == [[]]


def role(cell):
    return cell["metadata"].get("nbgrader", {})


def is_needed(cell):
    """Return whether a student must meet a cell. Only hints and lab00's lesson on an unfixed bug are optional."""
    if cell["cell_type"] == "code":
        return not cell["source"].startswith(('check("lab00"', "class WarmUpServer"))
    is_lesson = cell["source"].startswith(("### Read the card", "Use the card to answer", "The outcome changes"))
    text = re.sub(r"<details><summary>Hint.*?</details>", "", cell["source"], flags=re.DOTALL)
    return bool(text.strip()) and not is_lesson


def assert_is_complete(notebook, steps):
    visited = [step["index"] for step in steps]
    assert visited == sorted(set(visited))
    met = {*visited, *(step.get("check") for step in steps)}
    missed = [cell["source"] for index, cell in enumerate(notebook["cells"]) if index not in met and is_needed(cell)]
    assert not missed


# A notebook that was begun under release 1.4.0 has level 3 for some sections, and an instructor may use any or none.
@pytest.mark.parametrize("marker", ["## ", "### ", ""])
def test_the_key_leads_through_every_lab_whose_tasks_the_home_page_and_the_feedback_also_find(ask, marker):
    labs = notebooks("labs/*/*.ipynb")
    assert len(labs) == 15
    for lab in labs:
        for cell in lab["cells"]:
            if cell["cell_type"] == "markdown":
                cell["source"] = re.sub(r"^###? (?=Operate|Experiment|Watch)", marker, cell["source"], flags=re.M)
    for lab, tasks, steps in zip(labs, ask(notebooks=labs), ask(walks=labs), strict=True):
        assert_is_complete(lab, steps)
        cells = lab["cells"]
        specification = find_lab(re.search(r"lab\d+", cells[0]["source"])[0])
        graded = [task for task in tasks if role(cells[task["check"]]).get("grade")]
        numbers = list(properties_by_task(specification)) if specification.graded else []
        assert [task["title"].split(" · ")[0] for task in graded] == [f"Task {number}" for number in numbers]

        titles = task_titles(nbformat.from_dict(lab))
        tests = [cell for cell in cells if cell["cell_type"] == "code" and role(cell).get("grade")]
        assert [task["title"] for task in graded] == [titles[role(test)["grade_id"]] for test in tests]

        links = [_task_heading(cells, specification.name, number) for number in numbers]
        assert [task["text"] for task in graded] == links


def test_the_key_leads_through_a_lab_of_every_earlier_release(ask):
    labs = recorded_labs("1.")
    for lab, steps in zip(labs, ask(walks=labs), strict=True):
        assert_is_complete(lab, steps)


def test_the_key_runs_every_code_cell_of_every_chapter(ask):
    chapters = notebooks("course/[01]*.ipynb")
    for chapter, steps in zip(chapters, ask(walks=chapters), strict=True):
        code = [index for index, cell in enumerate(chapter["cells"]) if cell["cell_type"] == "code"]
        met = [index for step in steps for index in (step["index"], step.get("check"))]
        assert [index for index in met if index in code] == code


def answer(name):
    return new_code_cell(f"class {name}: pass", metadata={"nbgrader": {"solution": True, "grade_id": name}})


def check(name):
    return new_code_cell(f'check("lab50", {name})', metadata={"nbgrader": {"grade": True, "grade_id": f"test-{name}"}})


WRITTEN = new_markdown_cell("YOUR ANSWER HERE", metadata={"nbgrader": {"solution": True, "grade": True}})
HINT = "<details><summary>Hint 1</summary>Think.</details>"
PANEL = new_code_cell('operate("lab50", A)')
QUESTION = ("Next: questions", "a written question")


@pytest.mark.parametrize(
    ("cells", "directions"),
    [
        ([check("A"), HINT, "#### Try `A`", PANEL], [("Next: live panel", "“Try A”")]),
        ([check("A"), PANEL, check("A")], [("Next: live panel", "a live panel")]),
        ([check("A"), HINT, check("A")], [("Next check", "the next check")]),
        ([check("A"), f"{HINT}\n\nWhy does it work?", WRITTEN], [QUESTION]),
        (["Predict the result.", WRITTEN, check("A")], [QUESTION]),
        (
            ["## Experiment: crash", new_code_cell("crash(A)"), check("A")],
            [("Next: experiment", "“Experiment: crash”")],
        ),
        ([check("A"), "### Question 2", answer("B"), check("B")], [("Next task", "“Question 2”"), (None, None)]),
        ([answer("B"), check("A"), check("B")], [("Next task", "the next task"), (None, None)]),
        ([check("A"), HINT, new_code_cell("")], [(None, None)]),
    ],
)
def test_the_directions_name_the_next_thing_in_an_instructors_lab(ask, cells, directions):
    cells = ["# lab50 · Ours", new_code_cell("import ds101"), "## Task 1", answer("A"), *cells]
    lab = new_notebook()
    lab.cells = [new_markdown_cell(cell) if isinstance(cell, str) else cell for cell in cells]
    (steps,) = ask(walks=[lab])
    assert [(step.get("label"), step.get("name")) for step in steps if step.get("check")] == directions
    assert_is_complete({"cells": [cell for cell in lab.cells if cell.source]}, steps)
