"""`ds101 check`, `ds101 progress` and the home page give the same cause and remedy for a damaged file."""

import html
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest
from paths import ROOT

from ds101.checking.damaged_files import damage_report
from ds101.checking.editing.linked_file import create_starter
from ds101.checking.loading.linked_solution import prepare
from ds101.checking.loading.source_cells import read_cells
from ds101.cli import _find_solution
from ds101.errors import Mistake
from ds101.student_copy import start
from ds101.student_copy.home_page import home_page

LAB = "labs/lab12-leader-election/lab12-leader-election.ipynb"
MARKERS = b"\r\n<<<<<<< Updated upstream\r\n=======\r\n>>>>>>> Stashed changes\r\n"
DAMAGE = [
    ("is empty", lambda data: b""),
    ("is empty", lambda data: bytes(4096)),
    ("is cut off", lambda data: data[: len(data) // 3]),
    ("is cut off", lambda data: data + "é".encode()[:1]),
    ("conflict markers", lambda data: data.replace(b"\n", MARKERS, 1)),
    ("not UTF-8", lambda data: data.decode().encode("utf-16")),
]


@pytest.fixture
def notebook(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name in (LAB, "course/map.toml", "course/00-start-here.ipynb"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, tmp_path / name)
    return tmp_path / LAB


def check():
    solution = prepare("lab12", _find_solution("lab12", create=False).absolute())
    return solution.cells or read_cells(solution.path)


def report(capsys):
    """Return the message of `ds101 check`, which the home page and `ds101 progress` must repeat."""
    with pytest.raises(Mistake) as caught:
        check()
    message = str(caught.value).splitlines()[0]
    start.show_progress()
    assert message in capsys.readouterr().out
    page = html.unescape(re.sub(r"</?span>", "", re.sub(r"</?code>", "`", home_page(Path.cwd(), "course"))))
    assert message in page.partition("<p><a")[0]
    assert re.search(r"^\| Damaged \|.*\(lab12\)", page, re.M)
    return message


def copy_in(message):
    return Path(shlex.split(re.search(r"`cp (.*?)`", message)[1], posix=os.name != "nt")[0].strip('"'))


@pytest.mark.parametrize(("cause", "damage"), [*DAMAGE, ("not a valid Jupyter", lambda data: b'{"cells": []}')])
def test_a_damaged_notebook_names_its_checkpoint(notebook, capsys, cause, damage):
    checkpoint = notebook.parent / ".ipynb_checkpoints" / f"{notebook.stem}-checkpoint.ipynb"
    checkpoint.parent.mkdir()
    shutil.copy(notebook, checkpoint)
    notebook.write_bytes(damage(notebook.read_bytes()))
    message = report(capsys)
    assert cause in message
    assert copy_in(message) == checkpoint


@pytest.mark.parametrize(("cause", "damage"), DAMAGE)
def test_a_damaged_python_file_names_the_version_that_was_checked_last(notebook, capsys, cause, damage):
    file = create_starter(notebook)
    starter = file.read_text(encoding="utf-8")
    for version in ("first", "second", "first"):
        file.write_text(starter.replace("raise NotYet", f"{version} = 1", 1), encoding="utf-8")
        check()
    file.write_bytes(damage(file.read_bytes()))
    message = report(capsys)
    assert cause in message
    shutil.copy(copy_in(message), file)
    assert any("first = 1" in cell.source for cell in prepare("lab12", file, force=True).cells)
    assert "Damaged" not in home_page(Path.cwd(), "course")


def test_a_file_that_cannot_be_read_is_reported(notebook, capsys):
    notebook.unlink()
    notebook.mkdir()  # The superuser could read a file without permissions.
    assert "cannot be read" in report(capsys)


def test_a_notebook_is_cut_off_wherever_it_ends(tmp_path):
    data, file = '{\n "cells": [\n  {"source": "é\\u00e9", "a": null, "b": {}}\n ]\n}'.encode(), tmp_path / "a.ipynb"
    for length in range(1, len(data)):
        file.write_bytes(data[:length])
        with pytest.raises(Mistake, match="is cut off"):
            read_cells(file)


def test_a_second_python_file_is_a_warning_but_no_damage(notebook):
    shutil.copy(create_starter(notebook), notebook.with_name("backup.py"))
    assert re.search(r"\| Started \|.*each have code", home_page(Path.cwd(), "course"))


def test_an_empty_module_is_not_damaged(tmp_path):
    (tmp_path / "helpers.py").touch()
    assert read_cells(tmp_path / "helpers.py")[0].source == ""


def test_a_damaged_lab_is_reported_although_a_copy_counts(notebook, capsys):
    copy = notebook.with_stem(f"{notebook.stem}-Copy1")
    copy.write_bytes(notebook.read_bytes().replace(b"raise NotYet", b"pass"))
    notebook.write_bytes(b"")
    assert _find_solution("lab12", create=False) == copy
    assert copy_in(capsys.readouterr().err) == copy
    assert "is damaged" in home_page(Path.cwd(), "course")


@pytest.mark.needs("git")
@pytest.mark.parametrize(
    "update", [("stash", "merge new", "stash pop"), ("commit -am mine", "merge new"), ("commit -am mine", "rebase new")]
)
def test_the_advice_after_a_conflict_restores_the_students_side(notebook, capsys, update):
    def git(*commands):
        for command in commands:
            identity = ["-c", "user.name=a", "-c", "user.email=a@b", "-c", "commit.gpgsign=false"]
            subprocess.run(["git", *identity, *command.split()], cwd=notebook.parent, capture_output=True, check=False)

    original = notebook.read_bytes()
    git("init -b old", "add .", "commit -m old", "switch -c new")
    notebook.write_bytes(original.replace(b"raise NotYet", b"upgraded"))
    git("commit -am new", "switch old")
    notebook.write_bytes(original.replace(b"raise NotYet", b"my_answer"))
    git(*update)
    git(*(command.replace('"', "") for command in re.findall(r"`git (.*?)`", report(capsys))))
    assert any("my_answer" in cell.source for cell in check())


@pytest.mark.skipif(os.name == "nt", reason="The test needs a POSIX shell.")
def test_the_suggested_copy_works_in_a_folder_whose_name_a_shell_would_expand(tmp_path):
    path = tmp_path / "$tudies" / "ada's lab.py"
    path.parent.mkdir()
    path.with_stem("ada's lab-copy").write_text("answer = 42\n", encoding="utf-8")
    subprocess.run(re.search(r"`(cp .*?)`", damage_report(path, "is damaged."))[1], shell=True, check=True)
    assert path.read_text(encoding="utf-8") == "answer = 42\n"
