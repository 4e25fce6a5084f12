"""`ds101 new-lab`, and the tutorial in docs/writing-a-lab.md, which is run in a copy of the repository."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from course_folders import write
from paths import ROOT

from autograder.new_lab import create_lab
from ds101.errors import Mistake

TUTORIAL = (ROOT / "docs/writing-a-lab.md").read_text(encoding="utf-8")
BLOCK = re.compile(r"(?:`(?P<path>[^`\n]+)` with:\n\n)?```(?P<language>\w+)\n(?P<text>.*?)```", re.S)
NOT_COPIED = shutil.ignore_patterns(
    ".*", "tests", "build", "node_modules", "dist", "my-*", "submitted", "autograded", "*.db"
)


def shell(command, folder):
    path = os.pathsep.join((str(Path(sys.executable).parent), os.environ["PATH"]))
    environment = os.environ | {"PYTHONPATH": str(folder), "PATH": path, "COLUMNS": "200"}
    return subprocess.run(command, shell=True, cwd=folder, env=environment, capture_output=True, text=True, check=False)


def submit_a_bug(clone):
    (notebook,) = shutil.copytree(clone / "submitted/test", clone / "submitted/buggy").glob("*/*.ipynb")
    notebook.write_bytes(notebook.read_bytes().replace(b"Ticket(number))", b"Ticket(1))"))


@pytest.mark.extended
@pytest.mark.grading
@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
@pytest.mark.notebook
def test_the_tutorial_leads_to_a_graded_lab_that_students_can_check(tmp_path):
    clone, outputs = Path(shutil.copytree(ROOT, tmp_path / "clone", ignore=NOT_COPIED)), {}
    write(clone / "my_course.py", "c.Ds101.chapters = ['00']\nc.Ds101.labs = ['lab50']")  # A small release is faster.
    for block in BLOCK.finditer(TUTORIAL):
        if block["language"] == "python":
            assert (clone / block["path"]).is_file()
            write(clone / block["path"], block["text"])
            continue
        for command in block["text"].splitlines():
            if command == "ds101 grade lab50":
                submit_a_bug(clone)
            result = shell(command, clone)
            assert result.returncode == command.endswith("# fails"), f"{command}\n{result.stdout}{result.stderr}"
            outputs[command] = result.stdout
    assert re.search(r"volatile counter.*survived", outputs["python -m autograder.mutants lab50  # fails"])
    assert re.search(r"test\b.*\b7\b.*\b7\b", table := outputs["ds101 grade lab50"]), table
    # The grader confirms a counterexample with the lab's own message types, so it does not hold this grade.
    assert re.search(r"buggy\W+2\W+2\b", table), table
    assert sum(len(path.read_text(encoding="utf-8").splitlines()) for path in clone.glob("my-labs/**/*.py")) < 175

    (bundle,) = clone.glob("dist/*/")
    assert not [path for path in bundle.rglob("*") if path.is_file() and b'storage["issued"]' in path.read_bytes()]
    assert "0 of 7 points" in shell("ds101 check lab50", bundle).stdout
    assert "7 of 7 points" in shell(f"ds101 check lab50 {clone}/solutions/lab50-*/*.ipynb", bundle).stdout


@pytest.mark.parametrize(
    ("name", "problem"),
    [
        ("", "not a valid name"),
        ("../escape", "not a valid name"),
        ("2pc", "not a valid name"),
        ("x" * 41, "not a valid name"),
        ("lab03-detector", "not one of the numbers 50 to 99"),
        ("lab50-queue", "already in use. The next free number for your own labs is lab51"),
        ("Ticket Office", "lab50-ticket-office already exists"),
    ],
)
def test_a_bad_name_is_refused_and_nothing_is_written(tmp_path, name, problem):
    write(tmp_path / "my-labs/solutions/lab50_ticket_office.py", "mine")
    with pytest.raises(Mistake, match=problem):
        list(create_lab(tmp_path, name))
    assert [path.read_text(encoding="utf-8") for path in tmp_path.rglob("*") if path.is_file()] == ["mine"]
