"""`ds101 progress` reflects the student's saved notebooks."""

import json
from pathlib import Path

import pytest
from paths import ROOT

from ds101.labs.specification import find_lab
from ds101.student_copy.progress import progress

FIRST, SECOND, *_ = find_lab("lab01").properties


def report(prop, earned, label=None):
    return f"lab01: {earned} of {prop.points} points\n  ✓ {label or prop.display_name}  ({earned}/{prop.points})"


def notebook(path, title, cells):
    """Write a notebook whose code cells are given as pairs of an execution count and the printed output."""
    path.parent.mkdir(parents=True, exist_ok=True)
    code = [
        {"cell_type": "code", "source": "1", "execution_count": count, "outputs": [{"text": text}]}
        for count, text in cells
    ]
    path.write_text(
        json.dumps({"cells": [{"cell_type": "markdown", "source": [f"# {title}\n", "More."]}, *code]}), encoding="utf-8"
    )


@pytest.fixture
def folder(tmp_path):
    notebook(tmp_path / "course/00-start-here.ipynb", "Start here", [(1, ""), (2, "")])
    notebook(tmp_path / "course/01-the-next.ipynb", "The next", [(1, ""), (None, "")])
    (tmp_path / "course/02-broken.ipynb").write_text("{", encoding="utf-8")
    checks = [report(prop, prop.points) for prop in (FIRST, SECOND)]
    notebook(tmp_path / "labs/lab01-framing/lab01-framing.ipynb", "Lab 1 · Framing", [(5, text) for text in checks])
    return tmp_path


def test_chapter_progress_counts_executed_cells_and_lab_progress_counts_points(folder):
    first, second, broken, lab = progress(folder, "course")
    assert str(first).split() == ["✓", "00", "Start", "here", "2", "of", "2", "cells"]
    assert str(second).split() == ["·", "01", "The", "next", "1", "of", "2", "cells"]
    assert not broken.is_done
    assert (lab.title, lab.achieved, lab.unit) == ("Framing", FIRST.points + SECOND.points, "points")


def test_only_the_latest_result_of_a_repeated_check_counts(tmp_path):
    cells = [
        (9, report(FIRST, 0)),
        (3, report(FIRST, FIRST.points, label=FIRST.title)),
        (4, report(SECOND, SECOND.points, label=SECOND.title)),
        (5, report(SECOND, SECOND.points)),
    ]
    notebook(tmp_path / "labs/lab01-framing/lab01-framing.ipynb", "lab01 · Framing", cells)
    (lab,) = progress(tmp_path, "course")
    assert lab.achieved == SECOND.points


@pytest.mark.parametrize(("scores", "is_done"), [([], False), ([0], False), ([0, 1], True), ([1, 0], False)])
def test_lab00_is_complete_only_if_its_latest_check_has_passed(tmp_path, scores, is_done):
    checks = [f"lab00: {score} of 1 points\n  · admission  ({score}/1)" for score in scores]
    notebook(tmp_path / "labs/lab00-break-it/lab00-break-it.ipynb", "Break it", enumerate(["", *checks], 1))
    (lab,) = progress(tmp_path, "course")
    assert (lab.achieved, lab.unit, lab.is_done) == (lab.total, "cells", is_done)


def test_an_instructors_other_assignments_are_listed(tmp_path):
    notebook(tmp_path / "labs/votes/votes.ipynb", "Majorities", [(1, "")])
    assert [(part.name, part.title) for part in progress(tmp_path, "course")] == [("votes", "Majorities")]


@pytest.mark.parametrize(
    ("outputs", "is_done"),
    [
        (["✗ Not yet"], False),
        (["Exploration(broken)", "Exploration(holds)"], False),
        (["✓ Solved."], True),
        (["Exploration(holds)"], True),
    ],
)
def test_running_every_cell_does_not_complete_a_chapter_with_an_unsolved_exercise(tmp_path, outputs, is_done):
    path = tmp_path / "course/04-calls.ipynb"
    notebook(path, "Calls", [(1, text) for text in ("", *outputs)])
    content = json.loads(path.read_text(encoding="utf-8"))
    content["cells"][1]["source"], content["cells"][2]["source"] = "pass  # your turn", "check_bank(MyBank)"
    path.write_text(json.dumps(content), encoding="utf-8")
    (part,) = progress(tmp_path, "course")
    assert part.is_done == is_done
    assert str(part).endswith("cells" if is_done else "1 exercise to solve")


def unsolved(folder: Path, *cells: tuple[str, str]) -> int:
    """Count the unsolved exercises of a chapter whose code cells are given as pairs of a source and its output."""
    code = [{"cell_type": "code", "source": source, "outputs": [{"text": text}]} for source, text in cells]
    (folder / "course").mkdir(exist_ok=True)
    (folder / "course/01-shop.ipynb").write_text(json.dumps({"cells": code}), encoding="utf-8")
    return progress(folder, "course")[0].unsolved


@pytest.mark.parametrize(
    "check",
    [
        "check_exercise(MyShop, acts_as_one_shop)",
        "show_mistakes(MySeller)\ncheck_seller(MySeller)",
        "print(printing.check_batching(MyDesk))",
        'print("Solved!" if reply == Pong() else "Not solved yet.")',
        'def check_bank():\n    return "✓ Solved." if search else "✗ Not solved yet.", search',
    ],
)
def test_a_check_of_any_release_is_recognized_without_a_marker_and_counts_once(tmp_path: Path, check: str) -> None:
    assert unsolved(tmp_path, (check, "Not yet"), (check, "")) == 1
    assert unsolved(tmp_path, (check, "Solved"), (check, "")) == 0


@pytest.mark.parametrize("check", ["my_check", "lambda node: explore(node)"])
def test_a_project_with_its_own_check_is_an_exercise_only_if_it_is_marked(tmp_path: Path, check: str) -> None:
    definition = ("def my_check(node):\n    return explore(node)", "")
    call = (f"check_exercise(Chat, {check})", "Not yet")
    assert unsolved(tmp_path, definition, call) == 0
    assert unsolved(tmp_path, definition, ("class Chat(Node): pass  # your turn", ""), call) == 1


def test_experiments_and_comments_are_not_checks(tmp_path: Path) -> None:
    sources = ("check_isolation(history)", "show_mistakes(MyShop)", "# check_store(MyStore)", 'x = 1  # "Solved"')
    assert unsolved(tmp_path, *((source, "") for source in sources)) == 0


@pytest.mark.parametrize("card", ["Not yet\n✗ n1 replied\nSolved", "Checking\nPrinted  n1: Solved"])
def test_a_card_that_only_quotes_the_word_solved_does_not_count(tmp_path: Path, card: str) -> None:
    assert unsolved(tmp_path, ("check_exercise(MyShop, acts_as_one_shop)", f"Your turn · MyShop\n{card}")) == 1


@pytest.mark.parametrize("edit", ["remove the marker", "insert a cell"])
def test_an_edited_exercise_is_unsolved_until_its_check_approves(tmp_path: Path, edit: str) -> None:
    (tmp_path / "course").mkdir()
    notebooks, counts = {}, {}
    for original in ROOT.glob("course/*.ipynb"):
        cells = json.loads(original.read_bytes())["cells"]
        exercises = [cell for cell in cells if cell["cell_type"] == "code" and "# your turn" in "".join(cell["source"])]
        for exercise in exercises:
            if edit == "remove the marker":
                exercise["source"] = "a_wrong_answer()"
            else:
                cells.insert(cells.index(exercise) + 1, {"cell_type": "code", "source": "1", "execution_count": 1})
        path = tmp_path / "course" / original.name
        path.write_text(json.dumps({"cells": cells}), encoding="utf-8")
        notebooks[path], counts[path.name[:2]] = cells, len(exercises)
    assert {part.name: part.unsolved for part in progress(tmp_path, "course")} == counts

    for path, cells in notebooks.items():
        path.write_text(
            json.dumps({"cells": [cell | {"outputs": [{"text": "Solved"}]} for cell in cells]}), encoding="utf-8"
        )
    assert all(part.is_done for part in progress(tmp_path, "course"))
