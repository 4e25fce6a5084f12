"""Generation of the student versions of the labs with `nbgrader generate_assignment` and our configuration.

nbgrader runs on a copy in a temporary folder, without a gradebook. The result must not depend on anything else in an
instructor's clone, and building it must not modify the clone.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import nbformat

from autograder.builder.convert import as_text
from ds101.errors import NotebookError

CONFIG = "nbgrader_config.py"
TEMPORARY_FILES = shutil.ignore_patterns(".ipynb_checkpoints", "__pycache__", ".ds101-counterexamples")


def release_labs(root: Path, labs: dict[str, str]) -> dict[str, dict[str, bytes]]:
    """Generate the files that students receive for each lab.

    Args:
        root: The root folder of the project.
        labs: The serialized solution notebook of each lab, by name. Other files in a lab's folder are released as is.

    Returns:
        For each lab, the content of each file by its path in the lab's folder.

    Raises:
        NotebookError: If nbgrader fails. The message includes nbgrader's output.
    """
    if not labs:
        return {}
    with tempfile.TemporaryDirectory(prefix="ds101-release-") as name:
        course = Path(name).resolve()
        shutil.copy(root / CONFIG, course)
        for lab, notebook in labs.items():
            _copy_lab(root / "solutions" / lab, course / "solutions" / lab, notebook)
        _generate(course)
        return {lab: _files(course / "labs" / lab) for lab in labs}


def _copy_lab(source: Path, copy: Path, notebook: str) -> None:
    if source.is_dir():
        shutil.copytree(source, copy, ignore=TEMPORARY_FILES)
    copy.mkdir(parents=True, exist_ok=True)
    (copy / f"{copy.name}.ipynb").write_text(notebook, encoding="utf-8")


def _generate(course: Path) -> None:
    command = [sys.executable, "-m", "nbgrader", "generate_assignment", "*", "--no-db"]
    # Ignore the user's own Jupyter configuration too.
    environment = os.environ | {"JUPYTER_CONFIG_DIR": str(course / "config")}
    process = subprocess.run(command, cwd=course, env=environment, capture_output=True, text=True, check=False)
    if process.returncode != 0:
        output = process.stderr.strip().replace(f"{course}{os.sep}", "").replace("/./", "/")
        raise NotebookError(f"nbgrader could not generate the student versions of the labs:\n\n{output}")


def _files(folder: Path) -> dict[str, bytes]:
    """Read every file of a released lab, converting notebooks to the canonical form."""
    files = {}
    for path in sorted(path for path in folder.rglob("*") if path.is_file()):
        content = path.read_bytes()
        if path.suffix == ".ipynb":
            notebook = nbformat.read(path, as_version=nbformat.NO_CONVERT)
            content = as_text(notebook).encode()
        files[path.relative_to(folder).as_posix()] = content
    return files
