"""The conda environment in `environment.yml` can be created and can run a chapter.

Conda's Python is built for old Linux systems, so it lacks some functions that other builds have.
"""

import os
import shutil
import subprocess
from pathlib import Path

import nbformat
import pytest
from paths import ROOT

IGNORED = shutil.ignore_patterns(".*", "build", "node_modules", "submitted", "__pycache__")


@pytest.mark.extended
@pytest.mark.needs("conda-forge")
@pytest.mark.timeout(900)
def test_a_chapter_runs_in_the_conda_environment(tmp_path: Path) -> None:
    course, environment = tmp_path / "course", tmp_path / "environment"
    shutil.copytree(ROOT, course, ignore=IGNORED)
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "VIRTUAL_ENV"))}

    def run(*command: str) -> None:
        result = subprocess.run(command, cwd=course, env=variables, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stdout + result.stderr

    # Most of the environment's modules are never imported, so compiling them in advance would waste time.
    run("micromamba", "create", "--yes", "--no-pyc", "--prefix", str(environment), "--file", "environment.yml")
    assert (environment / "share/jupyter/labextensions/ds101-workbench/package.json").is_file()
    variables["PATH"] = f"{environment / 'bin'}{os.pathsep}{variables['PATH']}"
    run("jupyter", "execute", "--timeout=120", "--output=executed", "course/00-start-here.ipynb")
    executed = nbformat.read(course / "course" / "executed.ipynb", as_version=4)
    assert all(cell.execution_count for cell in executed.cells if cell.cell_type == "code")
