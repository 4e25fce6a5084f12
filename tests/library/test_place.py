"""Every link on the home page leads to the cell at which the student stopped."""

import json
import os
import re
import shutil

import pytest
from lab_notebooks import released, tasks_of
from paths import ROOT

from ds101.course_map import course_map
from ds101.student_copy.home_page import home_page
from ds101.student_copy.paths import AFTERNOON, FULL, WEEKEND, choose_path
from ds101.student_copy.progress import PLACE_KEY


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "course").mkdir()
    shutil.copy(ROOT / "course/map.toml", tmp_path / "course")
    choose_path(tmp_path, "course", FULL)
    return tmp_path


def fragment(folder):
    return re.search(r'<p><a href="[^"#]*#?(.*?)"', home_page(folder, "course"))[1]


def save_chapter(folder, *, last_run, cursor):
    """Save chapter 07 with its code run up to a text, and return a function that gives the fragment of a cell."""
    (source,) = ROOT.glob("course/07-*.ipynb")
    cells = json.loads(source.read_bytes())["cells"]

    def index(text):
        return next(number for number, cell in enumerate(cells) if text in "".join(cell["source"]))

    for number, cell in enumerate(cells):
        if cell["cell_type"] == "code":
            is_run = number <= index(last_run)
            cell |= {"execution_count": 1 if is_run else None, "outputs": []}
    metadata = {PLACE_KEY: cells[index(cursor)]["id"]} if cursor else {}
    (folder / "course" / source.name).write_text(json.dumps({"cells": cells, "metadata": metadata}), encoding="utf-8")
    return lambda text: f"cell-id={cells[index(text)]['id']}"


@pytest.mark.parametrize(
    ("last_run", "cursor", "expected"),
    [
        ("class Terminal", "## Choosing what to give up", "## Choosing what to give up"),
        ("read_size_guess = ", "class Terminal", "class Terminal"),  # The student went back.
        ("class Terminal", None, "## Two runs"),  # An earlier release or another editor records no cursor.
        ("practice(chapter", "## Next", "class MyOnePrimary"),  # After Run All, only the exercise remains.
    ],
)
def test_a_chapter_continues_at_the_cursor_or_else_at_its_unfinished_work(folder, last_run, cursor, expected):
    link_to = save_chapter(folder, last_run=last_run, cursor=cursor)
    assert fragment(folder) == link_to(expected)


def test_the_end_of_a_completed_stop_is_the_place_only_until_the_student_works_elsewhere(folder):
    link_to = save_chapter(folder, last_run="for partition in", cursor="## Three common misreadings")
    (file,) = folder.glob("course/07-*.ipynb")
    notebook = json.loads(file.read_bytes())
    for cell in notebook["cells"]:
        if "check_exercise(" in "".join(cell["source"]):
            cell["outputs"] = [{"text": "Solved"}]
    file.write_text(json.dumps(notebook), encoding="utf-8")
    assert fragment(folder) == link_to("## Three common misreadings")

    os.utime(file, (1, 1))
    other = folder / "course/01-finished.ipynb"
    other.write_text(json.dumps({"cells": [{"cell_type": "code", "source": "1", "execution_count": 1}]}), "utf-8")
    assert fragment(folder) == "Doing-without-a-leader"


def test_a_lab_continues_at_the_cursor_unless_that_is_below_all_work(folder):
    notebook = released("lab05")
    answer = tasks_of(notebook)[1]
    answer.source += "\n# begun"
    first_task = next(cell for cell in notebook.cells if cell.source.startswith("## Task 1 ·"))
    for cursor, expected in [(answer.id, answer), (notebook.cells[-1].id, first_task), (["deleted"], first_task)]:
        notebook.metadata[PLACE_KEY] = cursor
        (folder / "lab05.ipynb").write_text(json.dumps(notebook), encoding="utf-8")
        assert fragment(folder) == f"cell-id={expected.id}"


def save_begun(folder, short, saved_at):
    """Save a notebook with two thirds of its code run, and return the address of its cursor."""
    unit = course_map(folder)[short]
    cells = json.loads((ROOT / unit.path).read_bytes())["cells"]
    code = [cell for cell in cells if cell["cell_type"] == "code"]
    executed = len(code) * 2 // 3
    for number, cell in enumerate(code):
        cell |= {"execution_count": 1 if number < executed else None, "outputs": []}
    place = code[executed]["id"]
    file = folder / unit.path
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps({"cells": cells, "metadata": {PLACE_KEY: place}}), encoding="utf-8")
    os.utime(file, (saved_at, saved_at))
    return f"{unit.path}#cell-id={place}"


@pytest.mark.parametrize("path", [AFTERNOON, WEEKEND, FULL])
def test_on_every_path_each_link_leads_to_its_place_and_the_button_to_the_last_one(folder, path):
    choose_path(folder, "course", path)
    addresses = set()
    # Chapter 07 is left beyond its stop, whose own link leads to the exercise that was skipped.
    exercise = save_chapter(folder, last_run="class Terminal", cursor=None)("class MyOnePrimary")
    unfinished_stops = [f"course/07-the-cap-theorem.ipynb#{exercise}"] if path == AFTERNOON else []
    for saved_at, short in enumerate(["07", "lab03", "06", "00", "08", "lab00"], start=1):
        address = save_begun(folder, short, saved_at)
        addresses.add(address)
        page = home_page(folder, "course")
        assert f'<p><a href="{address}"' in page
        assert set(re.findall(r"\]\(([^)]*\.ipynb[^)]*)\)", page)) - addresses == set(unfinished_stops)
