"""The workbench also works in the oldest supported JupyterLab, although it is compiled against a newer one."""

import json
import os
import re
import runpy
import subprocess
import sys
from pathlib import Path

import pytest
from paths import ROOT

pytestmark = [pytest.mark.soak, pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]


@pytest.fixture(autouse=True)  # This makes it run before the server starts.
def oldest_version(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """Put the oldest JupyterLab that pyproject.toml allows in front of the installed one, and return its version."""
    (minor,) = re.findall(r'"jupyterlab>=4\.(\d+),', (ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    packages = [f"jupyterlab==4.{minor}.0", f"notebook==7.{minor}.0"]  # Notebook needs the matching JupyterLab.
    folder = tmp_path / "oldest"
    options = ["--quiet", "--no-deps", "--no-compile", "--target", folder]
    subprocess.run([sys.executable, "-m", "pip", "install", *options, *packages], check=True)
    monkeypatch.setenv("PYTHONPATH", str(folder), prepend=os.pathsep)
    monkeypatch.setenv("JUPYTER_PATH", str(folder / "share/jupyter"))
    monkeypatch.setenv("JUPYTERLAB_DIR", str(folder / "share/jupyter/lab"))
    return f"4.{minor}.0"


@pytest.mark.parametrize(
    "file",
    ["test_workbench.py", "test_workbench_chapter.py", "test_workbench_ordinary_cells.py", "test_first_session.py"],
)
def test_the_workbench_passes_its_test_in_the_oldest_jupyterlab(file, oldest_version, address, page, clone):
    names = runpy.run_path(str(Path(__file__).with_name(file)))
    test = next(value for name, value in names.items() if name.startswith("test_"))  # The main test comes first.
    test(address, page, clone)
    assert json.loads(page.locator("#jupyter-config-data").text_content())["appVersion"] == oldest_version
