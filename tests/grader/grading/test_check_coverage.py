"""A property that is in no check cell, or in several, is refused with a message that names the call that works."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from course_folders import ds101, edit
from nbgrader_assignments import cell, write
from paths import ROOT

from autograder.grading.assignments.check_coverage import coverage_problems

SERVER, VOLATILE = 'check("lab02", Server)', 'check("lab02", Client, VolatileServer)'
CLIENT = 'check("lab02", Server, Client, only="Client")'
SECOND_PROPERTY = '''

@property_of("lab50", points=2, title="positive", hint="", needs=("Office", "Kiosk"), stages=STAGES)
def positive(run):
    """Every ticket has a positive number."""
    return holds()
'''


def problems_for(folder, *calls, code="class Client: ..."):
    cells = [cell(f"cell{number}", call, grade=True, points=1) for number, call in enumerate(calls, 1)]
    write(folder / "notebook.ipynb", [cell("tasks", code, solution=True), *cells])
    return coverage_problems(folder)


def test_no_built_in_lab_has_a_problem():
    folders = sorted(ROOT.glob("solutions/lab[01]*/"))
    assert len(folders) == 15
    assert [problem for folder in folders for problem in coverage_problems(folder)] == []


@pytest.mark.parametrize("calls", [[], ['check("lab02", Client)'], ["assert True"]])
def test_a_task_that_no_cell_covers_is_reported_with_its_call(tmp_path, calls):
    folder = tmp_path / "lab02-calls"
    (problem,) = problems_for(folder, SERVER, VOLATILE, *calls)
    assert problem.startswith("lab02-calls: No check cell covers the properties ")
    assert f"`{CLIENT}`" in problem
    assert problems_for(folder, SERVER, VOLATILE, CLIENT) == []


def test_a_copy_of_a_built_in_lab_may_leave_out_a_whole_task(tmp_path):
    assert problems_for(tmp_path / "lab02-calls", SERVER, VOLATILE, code="class Server: ...") == []


def test_properties_in_two_cells_are_reported_with_the_call_for_each_task(tmp_path):
    (problem,) = problems_for(tmp_path / "lab02-calls", SERVER, 'check("lab02", Server, Client)', VOLATILE)
    assert "The cells cell1 and cell2 each cover the properties " in problem
    assert problem.endswith(f"check Server with `{SERVER}` and Client with `{CLIENT}`.")


def test_the_notebooks_of_an_assignment_are_counted_together(tmp_path):
    folder = tmp_path / "lab02-calls"
    write(folder / "first.ipynb", [cell("server", SERVER, grade=True, points=1)])
    assert problems_for(folder, CLIENT, VOLATILE) == []
    (problem,) = problems_for(folder, CLIENT, VOLATILE, SERVER)
    assert "first/server and notebook/cell3" in problem


def test_another_assignment_may_borrow_some_checks_or_have_a_labs_number(tmp_path):
    assert problems_for(tmp_path / "ps1", SERVER) == []
    assert problems_for(tmp_path / "lab02-essay", "assert True") == []
    (problem,) = problems_for(tmp_path / "ps1", 'check("lab02", Client)')
    assert f"`{CLIENT}`" in problem


def test_a_cell_that_cannot_be_interpreted_is_reported(tmp_path):
    (problem,) = problems_for(tmp_path / "ps1", 'check("lab02", Server, only="typo")')
    assert "lab02 has no property 'typo'" in problem


@pytest.mark.extended
@pytest.mark.grading
@pytest.mark.notebook
@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
def test_the_build_and_the_doctor_fail_if_a_property_of_an_instructors_lab_is_unchecked(tmp_path):
    root = tmp_path / "course"

    def run(*arguments):
        # An instructor's specification stays imported, so a command that loads it needs a process of its own.
        path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
        command = [sys.executable, "-m", "ds101", *arguments]
        environment = os.environ | {"PATH": path}
        return subprocess.run(command, cwd=root, env=environment, capture_output=True, text=True, check=False)

    ds101(tmp_path, "init", root)
    ds101(root, "new-lab", "ticket-office")
    specification = root / "my-labs/specifications/lab50"
    edit(specification / "lab.py", '("Office",)', '("Office", "Kiosk")')
    with (specification / "properties.py").open("a", encoding="utf-8") as file:
        file.write(SECOND_PROPERTY)
    build = run("notebooks", "lab50")
    assert build.returncode == 1
    (problem,) = re.findall(r"lab50-ticket-office: No check cell.*", build.stderr)
    assert 'check("lab50", Office, Kiosk, only="Kiosk")' in problem
    assert f"FAIL  {problem}" in run("doctor").stdout.splitlines()
