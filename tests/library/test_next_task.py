"""The home page's button leads to the first unfinished task of a lab that the student has begun."""

import json
import re

import pytest
from lab_notebooks import checks_of, released, tasks_of

from ds101.labs.specification import find_lab
from ds101.reports.results import POINTS_KEY
from ds101.reports.standing import properties_by_task
from ds101.student_copy.home_page import home_page
from ds101.student_copy.progress import PLACE_KEY
from ds101.workbench.fingerprints import FINGERPRINT_KEY, fingerprint


def linked_text(folder, notebook):
    (folder / "lab05.ipynb").write_text(json.dumps(notebook), encoding="utf-8")
    address = re.search(r'<p><a href="(lab05.*?)"', home_page(folder, "my-chapters"))[1]
    return "".join(cell.source for cell in notebook.cells if address.endswith(f"#cell-id={cell.id}"))


def with_finished(*tasks):
    lab = find_lab("lab05")
    notebook = released("lab05")
    points = {prop.title: prop.points for prop in lab.properties if lab.task_number(lab.last_part_of(prop)) in tasks}
    checks_of(notebook)[0].update(execution_count=1, outputs=[{"metadata": {POINTS_KEY: {"lab05": points}}}])
    return notebook


@pytest.mark.parametrize(("finished", "expected"), [((), 1), ((1, 3), 2), ((1, 2), 3)])
def test_the_button_leads_to_the_first_task_without_full_points(tmp_path, finished, expected):
    assert linked_text(tmp_path, with_finished(*finished)).startswith(f"## Task {expected} ·")


def test_a_lab_opens_at_the_top_before_it_is_begun_and_after_its_last_task(tmp_path):
    assert linked_text(tmp_path, released("lab05")) == ""
    assert linked_text(tmp_path, with_finished(1, 2, 3, 4)) == ""


def test_a_task_without_a_number_is_found_by_its_answer(tmp_path):
    notebook = with_finished(1)
    text = notebook.cells[notebook.cells.index(tasks_of(notebook)[1]) - 1]
    text.source = '## Write "my" `vector_clock`\n\n```python\n# a comment\n```'
    assert linked_text(tmp_path, notebook) == text.source


def test_a_task_that_has_changed_loses_its_points_and_gets_the_button(tmp_path):
    lab, notebook = find_lab("lab05"), released("lab05")
    for check, properties in zip(checks_of(notebook), properties_by_task(lab).values(), strict=True):
        result = {POINTS_KEY: {"lab05": {prop.title: prop.points for prop in properties}}}
        result[FINGERPRINT_KEY] = fingerprint(notebook.cells, notebook.cells.index(check))
        check.update(execution_count=1, outputs=[{"metadata": result}])
    tasks_of(notebook)[-1].source += "\ntime.sleep(100)"
    notebook.metadata[PLACE_KEY] = [cell.id for cell in notebook.cells if "YOUR ANSWER" in cell.source][-1]
    assert linked_text(tmp_path, notebook).startswith("## Task 4 ·")
    assert re.search(r"\| Started \|.* 14 of 24 points", home_page(tmp_path, "my-chapters"))
