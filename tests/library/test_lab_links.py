"""In a clone or a bundle, a lab's links lead to the student's copy of a chapter, and that copy keeps its folds."""

import asyncio
import inspect
import json
import os
import posixpath
import re
import sys
from types import SimpleNamespace

import nbformat
import pytest
from jupyter_server.services.contents.largefilemanager import AsyncLargeFileManager
from jupyterlab_server.config import get_static_page_config
from nbformat.sign import MemorySignatureStore, NotebookNotary
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook

from ds101.student_copy import start
from ds101.student_copy.lab_links import OwnChapterLinks
from ds101.student_copy.server import CourseFiles
from ds101.student_copy.upgrade import without_outputs

LAB = "labs/lab02-calls/lab02-calls.ipynb"
TEXT = "[a](../../course/04-calls.ipynb#retries) [b](../../my-chapters/05-time.ipynb) ![c](../../course/images/c.svg)"


def test_a_lab_opens_with_links_to_the_copy_and_is_saved_with_its_original_links(tmp_path):
    (tmp_path / "pyproject.toml").touch()
    (tmp_path / "my-chapters").mkdir()
    (tmp_path / LAB).parent.mkdir(parents=True)
    with (tmp_path / LAB).open("w", encoding="utf-8", newline="\n") as file:  # Git and Jupyter use LF on Windows too.
        nbformat.write(new_notebook(cells=[new_markdown_cell(TEXT)]), file)
    original = (tmp_path / LAB).read_bytes()
    notary = NotebookNotary(secret=b"test", store_factory=MemorySignatureStore)
    manager = OwnChapterLinks(root_dir=str(tmp_path), notary=notary)

    async def open_and_save():
        model = await manager.get(LAB)
        shown = model["content"]["cells"][0]["source"]
        await manager.save(model, LAB)
        return shown

    links = re.findall(r"\((.*?)\)", asyncio.run(open_and_save()))
    assert [posixpath.normpath(f"{LAB}/../{link}") for link in links] == [
        "my-chapters/04-calls.ipynb#retries", "my-chapters/05-time.ipynb", "course/images/c.svg",
    ]  # fmt: skip
    assert (tmp_path / LAB).read_bytes() == original
    (tmp_path / "pyproject.toml").unlink()  # In an installation and on a hub, the copy is in `course`.
    assert asyncio.run(open_and_save()) == TEXT


def test_the_file_manager_has_the_parameters_that_jupytext_looks_for():
    ours, usual = (inspect.signature(manager.get).parameters for manager in (CourseFiles, AsyncLargeFileManager))
    assert list(ours) == list(usual)


def launch_options(tmp_path, monkeypatch, chapters):
    options = []
    application = SimpleNamespace(LabApp=SimpleNamespace(launch_instance=options.extend))
    monkeypatch.setitem(sys.modules, "jupyterlab.labapp", application)
    monkeypatch.chdir(tmp_path)
    for variable in ("PATH", "JUPYTER_CONFIG_PATH", "JUPYTER_PATH", "JUPYTER_PREFER_ENV_PATH"):
        monkeypatch.setenv(variable, "")  # This makes pytest restore the variables that `open_jupyterlab` sets.
    start.open_jupyterlab(tmp_path, chapters, ["--KernelManager.transport_encryption=disabled"])
    return options


@pytest.mark.parametrize(
    ("chapters", "files", "has_formgrader"),
    [
        ("course", [], False),
        ("my-chapters", ["solutions"], False),
        ("my-chapters", ["solutions", "gradebook.db"], True),
        (None, [], True),
    ],
    ids=["package", "student's clone", "instructor's clone", "instructor's folder"],
)
def test_students_get_the_home_page_and_instructors_formgrader(tmp_path, monkeypatch, chapters, files, has_formgrader):
    for name in files:
        (tmp_path / name).mkdir()
    options = launch_options(tmp_path, monkeypatch, chapters)
    assert any(option.endswith(f"{CourseFiles.__module__}.CourseFiles") for option in options) == bool(chapters)
    assert ("--LabApp.default_url=/lab/tree/Home.md" in options) == bool(chapters)
    assert (str(start.PACKAGE / "jupyter/student") not in os.environ["JUPYTER_CONFIG_PATH"]) == has_formgrader


@pytest.mark.parametrize("has_debugpy", [True, False])
def test_jupyterlabs_debugger_is_hidden_if_it_cannot_work(tmp_path, monkeypatch, has_debugpy):
    if not has_debugpy:
        monkeypatch.setitem(sys.modules, "debugpy", None)
    launch_options(tmp_path, monkeypatch, "course")
    disabled = get_static_page_config(level="all")["disabledExtensions"]
    assert ("@jupyterlab/debugger-extension" in disabled) != has_debugpy


def test_a_copy_without_outputs_keeps_its_code_folded():
    metadata = {"tags": ["hide-input"], "jupyter": {"source_hidden": True}}
    notebook = nbformat.writes(new_notebook(cells=[new_code_cell("# Plot it.", metadata=metadata)]))
    assert json.loads(without_outputs(notebook.encode()))["cells"][0]["metadata"] == metadata
