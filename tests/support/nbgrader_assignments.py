"""Helpers that write ordinary nbgrader assignments and run nbgrader's own commands."""

import os
import subprocess
import sys
from pathlib import Path

import nbformat
from nbformat import v4
from nbgrader.converters import GenerateAssignment
from nbgrader.coursedir import CourseDirectory

from autograder.grading.course import open_course

KERNEL = {"kernelspec": {"name": "python3", "display_name": "Python 3", "language": "python"}}


def cell(name, source, *, new=v4.new_code_cell, **settings):
    defaults = {"grade": False, "solution": False, "locked": False, "task": False, "schema_version": 3}
    return new(source, metadata={"nbgrader": {**defaults, "grade_id": name, **settings}})


def write(path, cells):
    path.parent.mkdir(parents=True, exist_ok=True)
    nbformat.write(v4.new_notebook(cells=cells, metadata=KERNEL), path)


def nbgrader(root, *arguments):
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    environment = os.environ | {"PATH": path, "JUPYTER_CONFIG_DIR": str(root / "jupyter")}
    command = [sys.executable, "-m", "nbgrader", *arguments]
    process = subprocess.run(command, cwd=root, env=environment, capture_output=True, text=True, check=False)
    assert process.returncode == 0, process.stderr


def generate(root, assignment="*", *, no_database=True):
    """Do the work of `nbgrader generate_assignment --force` in this process, which saves nbgrader's startup."""
    config = open_course(root).config
    config.CourseDirectory.assignment_id = assignment
    config.SaveCells.enabled = not no_database
    converter = GenerateAssignment(coursedir=CourseDirectory(config=config), config=config)
    converter.force, converter.no_database = True, no_database
    converter.start()
