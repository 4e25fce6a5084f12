"""The linter notices an outdated build of the JupyterLab extension, without Node.js."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from paths import ROOT

pytestmark = pytest.mark.subprocess
EXTENSION = "ds101/jupyter/labextensions/ds101-workbench"


@pytest.fixture
def project(tmp_path: Path) -> Path:
    ignored = shutil.ignore_patterns(".*", "__pycache__", "build", "node_modules")
    for name in (".ci", "workbench", EXTENSION):
        shutil.copytree(ROOT / name, tmp_path / name, ignore=ignored)
    return tmp_path


def check(project: Path) -> tuple[int, str]:
    result = subprocess.run([sys.executable, project / ".ci/workbench.py"], capture_output=True, encoding="utf-8")
    return result.returncode, result.stderr


def test_the_build_is_current_with_windows_line_endings_and_hidden_files(project):
    for path in filter(Path.is_file, project.rglob("*")):
        path.write_text(path.read_text(encoding="utf-8"), encoding="utf-8", newline="\r\n")
    (project / EXTENSION / ".DS_Store").write_bytes(b"\xff")
    assert check(project) == (0, "")


@pytest.mark.parametrize(
    "name",
    [
        "workbench/src/index.ts",
        "workbench/style/new.css",
        "workbench/schema/plugin.json",
        "workbench/package-lock.json",
        f"{EXTENSION}/static/leftover.js",
    ],
)
def test_a_change_to_a_source_or_to_the_build_fails_the_check(project, name):
    (project / name).write_text("changed", encoding="utf-8")
    assert check(project) == (1, f"{EXTENSION} is out of date. Run: make workbench\n")


def test_neither_the_build_nor_the_lock_file_depends_on_the_computer_that_made_it():
    assert b'"resolved"' not in (ROOT / "workbench/package-lock.json").read_bytes()
    for path in filter(Path.is_file, (ROOT / EXTENSION).rglob("*")):
        assert b"node_modules" not in path.read_bytes()
        assert b"/workbench/build/" not in path.read_bytes()
