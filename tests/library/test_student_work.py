"""The home page and the commands find a student's work, wherever it is, and describe it truthfully."""

import asyncio
import json
import shutil
import subprocess

import pytest
from nbformat.sign import MemorySignatureStore, NotebookNotary
from paths import ROOT
from typer.testing import CliRunner

from autograder.grading.assignments.bundle_navigation import with_navigation
from autograder.grading.assignments.selection import Selection
from ds101.atomic_write import write_file
from ds101.checking.loading.released_cells import opening_picture
from ds101.checking.loading.submission import loading
from ds101.cli import _find_notebook, app
from ds101.labs.specification import find_lab
from ds101.reports.results import POINTS_KEY
from ds101.student_copy import start
from ds101.student_copy.home_page import home_page
from ds101.student_copy.originals import ORIGINALS, SUFFIX, restore_labs
from ds101.student_copy.server import CourseFiles
from ds101.student_copy.upgrade import fingerprint, without_outputs

LAB = "labs/lab01-framing/lab01-framing.ipynb"
CHAPTER = "course/00-start-here.ipynb"


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name in (LAB, "pyproject.toml", *(f"course/{path.name}" for path in ROOT.glob("course/[a-z]*.*"))):
        write_file(tmp_path / name, (ROOT / name).read_bytes())
    write_file(tmp_path / CHAPTER, without_outputs((ROOT / CHAPTER).read_bytes()))
    start.student_chapters_folder(tmp_path)
    return tmp_path


@pytest.fixture
def files(folder):
    return CourseFiles(root_dir=str(folder), notary=NotebookNotary(secret=b"test", store_factory=MemorySignatureStore))


def solve(path, answer="Because."):
    text = (ROOT / LAB).read_text(encoding="utf-8")
    notebook = json.loads(text.replace("raise NotYet", "pass").replace("YOUR ANSWER HERE", answer))
    points = {prop.title: prop.points for prop in find_lab("lab01").properties}
    notebook["cells"][2]["outputs"] = [{"metadata": {POINTS_KEY: {"lab01": points}}}]
    write_file(path, json.dumps(notebook).encode())


def row(folder, label="(lab01)"):
    lines = home_page(folder, "my-chapters").replace("&#40;", "(").replace("&#41;", ")").splitlines()
    return next(line for line in lines if line.startswith("|") and label in line)


@pytest.mark.parametrize("answer", ["YOUR ANSWER HERE", " ", "*YOUR ANSWER HERE* "])
def test_a_lab_without_written_answers_is_not_complete(folder, answer):
    solve(folder / LAB, answer)
    assert row(folder).startswith("| Started")
    assert "3 questions unanswered" in row(folder)


@pytest.mark.parametrize("name", ["labs/lab01-framing/lab01-framing-Copy1.ipynb", "labs/mine/old.ipynb", "old.ipynb"])
def test_the_page_and_the_check_use_the_copy_that_has_the_work(folder, name):
    solve(folder / name)
    assert "✓ Complete" in row(folder)
    assert f"File to submit: `{name}`" in row(folder)
    assert _find_notebook("lab01") == folder / name
    solve(folder / LAB, "")
    assert _find_notebook("lab01") == folder / LAB


@pytest.mark.parametrize("origin", ["bundle", pytest.param("clone", marks=pytest.mark.needs("git"))])
def test_a_deleted_lab_stays_listed_and_is_restored_without_overwriting(folder, origin):
    if origin == "bundle":
        write_file(folder / ORIGINALS / (LAB + SUFFIX), (ROOT / LAB).read_bytes())
    else:
        for command in ("init", "add labs", "-c user.name=a -c user.email=a@b commit --no-gpg-sign -m labs"):
            subprocess.run(["git", *command.split()], check=True, capture_output=True)
    shutil.rmtree(folder / "labs")
    assert "Restart the course to restore it" in row(folder)
    assert next(restore_labs(folder, [LAB])).startswith("Restored")
    assert json.loads((folder / LAB).read_bytes()) == json.loads((ROOT / LAB).read_bytes())
    solve(folder / LAB)
    (message,) = restore_labs(folder, [LAB, "labs/other/other.ipynb"])
    assert message.startswith("Cannot restore labs/other")
    assert "✓ Complete" in row(folder)


def test_the_second_copy_of_the_chapters_is_hidden_unless_it_has_work_which_then_counts(folder, files):
    assert "course" not in [item["name"] for item in asyncio.run(files.get(""))["content"]]
    path = folder / CHAPTER
    path.write_bytes(path.read_bytes().replace(b'"execution_count": null', b'"execution_count": 1', 2))
    assert "course" in [item["name"] for item in asyncio.run(files.get(""))["content"]]
    assert f"({CHAPTER}#" in row(folder, "| 2 of ")


@pytest.mark.parametrize("extra", ["", '<img src="x" onerror="alert(1)">'])
def test_only_a_plain_opening_picture_is_trusted_without_being_run(files, extra):
    model = asyncio.run(files.get(LAB))
    cell, _ = opening_picture(model["content"]["cells"])
    cell["outputs"][0]["data"]["text/html"] += extra
    asyncio.run(files.save(model, LAB))
    cell, _ = opening_picture(asyncio.run(files.get(LAB))["content"]["cells"])
    assert cell["metadata"]["trusted"] == (not extra)


def test_a_lab_that_is_saved_without_being_run_is_unchanged_and_keeps_the_count_that_nbval_needs(files):
    model = asyncio.run(files.get(LAB))
    released = fingerprint(LAB, json.dumps(model["content"]).encode())
    opening_picture(model["content"]["cells"])[0]["execution_count"] = None  # as JupyterLab saves it
    assert fingerprint(LAB, json.dumps(model["content"]).encode()) == released
    asyncio.run(files.save(model, LAB))
    cell, _ = opening_picture(asyncio.run(files.get(LAB))["content"]["cells"])
    assert cell["execution_count"] == 0


def test_a_lab_with_a_deadline_is_not_called_optional():
    files = {name: (ROOT / name).read_bytes() for name in (LAB, "labs/README.md")}
    for due in ((), ("lab01",)):
        released = with_navigation(ROOT, files, Selection(), due)
        assert (b"*Optional" in released[LAB]) == (b"sockets (optional)" in released["labs/README.md"]) == (not due)


def test_only_the_students_own_code_is_reported_as_skipped(folder):
    path = folder / LAB
    for expected in (0, 1):
        with loading(path, "lab01") as loader:
            loader.parts()
        assert len(loader.skipped) == expected
        path.write_bytes(path.read_bytes().replace(b"two_readers()", b"%pwd"))


@pytest.mark.slow
@pytest.mark.cluster
def test_a_repeated_only_checks_every_name(folder):
    result = CliRunner().invoke(app, ["check", "lab01", "--only", "encode", "--only", "Decoder", "--verbose"])
    lab = find_lab("lab01")
    shown = {lab.last_part_of(prop) for prop in lab.properties if prop.display_name in result.output}
    assert shown == {"encode", "Decoder"}


def test_the_page_names_every_file_to_submit(folder):
    lab = (folder / LAB).parent
    write_file(lab / "own_framing.py", b"def encode(message):\n    from own_wire import header\n    return b''")
    write_file(lab / "own_wire/header.py", b"")
    cell = {"cell_type": "code", "source": "from own_framing import *", "execution_count": 1}
    write_file(folder / LAB, json.dumps({"cells": [cell]}).encode())
    assert "`labs/lab01-framing/own_framing.py`, `labs/lab01-framing/own_wire/header.py`. Keep" in row(folder)
