"""The progress counts the latest result of a task or an exercise, and notices that its code has changed."""

import json

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_notebook, new_output

from ds101.labs.specification import find_lab
from ds101.reports import display
from ds101.reports.results import POINTS_KEY
from ds101.result_metadata import SOLVED_KEY, TIME_KEY
from ds101.student_copy.progress import lab_copies, progress
from ds101.workbench.fingerprints import FINGERPRINT_KEY, fingerprint
from ds101.workbench.kernel import current_fingerprints

FIRST = find_lab("lab01").properties[0]
SOURCES = [
    "from ds101.labs import check\nfrom struct import pack",
    "FORMAT = '>I'\nUNUSED = 1",
    "def header(size): return pack(FORMAT, size)",
    "def encode(text): return header(len(text))",
    "check('lab01', encode)",
    "class Decoder: pass",
]
CHECK = 4
SAVED = "6b61a38b2bb41ce9"


def progress_after(folder, old, new, metadata):
    cells = [new_code_cell(source.replace(old, new)) for source in SOURCES]
    points = {POINTS_KEY: {"lab01": {FIRST.title: FIRST.points}}}
    cells[CHECK].outputs = [new_output("display_data", metadata=points | metadata)]
    nbformat.write(new_notebook(cells=cells), folder / "lab01.ipynb")
    (part,) = lab_copies(folder, "lab01")
    assert part.achieved == (0 if part.note else FIRST.points)
    return part


def test_a_fingerprint_is_the_same_in_every_release_and_version_of_python():
    assert fingerprint([new_code_cell(source) for source in SOURCES], CHECK) == SAVED


def test_an_import_inside_a_function_has_the_fingerprint_that_python_3_11_saved():
    sources = ["def encode(text):\n    import json\n    from struct import pack", "check('lab01', encode)"]
    assert fingerprint([new_code_cell(source) for source in sources], 1) == "1fa2bf5dc6eae70a"


@pytest.mark.parametrize(
    ("old", "new"),
    [("len(text)", "0"), (">I", "<I"), (SOURCES[1], ""), ("from struct import pack", ""), ("(text):", "(text)")],
)
def test_a_change_in_needed_code_is_marked_unless_the_result_has_no_fingerprint(tmp_path, old, new):
    assert "Your code for Task 1 has changed" in str(progress_after(tmp_path, old, new, {FINGERPRINT_KEY: SAVED}))
    assert not progress_after(tmp_path, old, new, {}).note


@pytest.mark.parametrize(
    ("old", "new"),
    [(": return", ":  # A comment\n    return"), ("= 1", "= 2"), ("import pack", "import pack, unpack"), ("pass", "(")],
)
def test_comments_and_the_code_of_other_tasks_cause_no_warning(tmp_path, old, new):
    assert not progress_after(tmp_path, old, new, {FINGERPRINT_KEY: SAVED}).note


@pytest.mark.parametrize(("new", "expected"), [("0", 0), ("len(text)  # A comment", FIRST.points)])
def test_the_next_card_counts_an_earlier_task_only_if_the_page_still_has_its_code(monkeypatch, new, expected):
    monkeypatch.setattr(display, "_points", {"lab01": {FIRST.title: FIRST.points, "a cleared result": 1}})
    cells = [new_code_cell(source.replace("header(len(text))", f"header(\n{new}\n)")) for source in SOURCES]
    score = {"metadata": {POINTS_KEY: {"lab01": {FIRST.title: FIRST.points}}, FINGERPRINT_KEY: SAVED}}
    cells[CHECK]["scores"] = [score]
    cells[0]["scores"] = [{"metadata": {POINTS_KEY: "damaged"}}]
    current_fingerprints(json.dumps({"cells": cells, "checks": [CHECK]}))
    assert display._points == {"lab01": {FIRST.title: expected}}


def saved_check(source, count, metadata, text=""):
    output = new_output("display_data", data={"text/plain": text}, metadata=metadata)
    return new_code_cell(source, execution_count=count, outputs=[output])


def unsolved(folder, name, cells):
    (folder / name).parent.mkdir(exist_ok=True)
    nbformat.write(new_notebook(cells=cells), folder / name)
    (part,) = progress(folder, "course")
    return part.unsolved


@pytest.mark.parametrize("passes_last", [True, False])
def test_the_latest_result_in_time_counts_although_a_restart_has_reset_the_execution_counts(tmp_path, passes_last):
    def checks(source, result):
        before = saved_check(source, 30, result(not passes_last) | {TIME_KEY: 100})
        return [saved_check(source, 2, result(passes_last) | {TIME_KEY: 200}), before]

    lab = checks("check('lab00', Door)", lambda passes: {POINTS_KEY: {"lab00": {"admission": int(passes)}}})
    exercise = checks("check_exercise(Responder, answers)", lambda passes: {SOLVED_KEY: passes})
    for name, cells in {"lab00.ipynb": lab, "course/00-a.ipynb": exercise}.items():
        assert unsolved(tmp_path, name, cells) == (not passes_last)
        (tmp_path / name).unlink()


@pytest.mark.parametrize(
    ("metadata", "text", "expected"),
    [
        ({}, "Solved", 0),
        ({SOLVED_KEY: True}, "Another wording", 0),
        ({SOLVED_KEY: False}, "Solved", 1),
        ({SOLVED_KEY: True, FINGERPRINT_KEY: "of other code"}, "Solved", 1),
        ({}, "Checking", 1),
    ],
)
def test_an_exercise_is_solved_by_its_metadata_or_else_by_a_stored_label(tmp_path, metadata, text, expected):
    cells = [
        new_code_cell("class Responder: pass"),
        saved_check("check_exercise(Responder, answers)", 2, metadata, text),
    ]
    assert unsolved(tmp_path, "course/00-a.ipynb", cells) == expected
