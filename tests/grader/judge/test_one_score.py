"""Every route gives a solution the same score, whatever files and variables an earlier release has left behind."""

import subprocess
import sys

import pytest
from course_folders import write
from short_checks import limit_shrinking, limit_trials
from single_question import judge_part

from autograder.mutants import mutant_named
from ds101.labs import check

pytestmark = [pytest.mark.extended, pytest.mark.subprocess]
# Only a restart exposes this bug, and the checks of release 1.1 had none.
MUTANT = ("lab04", "built-in hash")
LEFTOVERS = {
    ".ds101-edition": "1.1\n",
    "my_course.py": 'c.Ds101.edition = "1.1"\n',
    "nbgrader_config.py": 'c.Ds101.edition = "1.1"\n',
    "gradebook.db": "",
}


@pytest.fixture(autouse=True)
def leftovers(tmp_path, monkeypatch):
    for name, text in LEFTOVERS.items():
        write(tmp_path / name, text)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("DS101_EDITION", "1.1")


@pytest.fixture
def sticky(monkeypatch):
    limit_trials(monkeypatch, 2)  # Every stage still runs.
    limit_shrinking(monkeypatch)
    return mutant_named(*MUTANT).parts()[-1]


def test_the_command_gets_the_full_checks(tmp_path):
    write(tmp_path / "solution.py", mutant_named(*MUTANT).source())
    command = [sys.executable, "-m", "ds101", "check", "lab04", "solution.py", "--only", "Sticky"]
    done = subprocess.run(command, capture_output=True, text=True)
    assert "lab04: 3 of 6 points" in done.stdout, done.stderr


def test_nbgrader_without_the_judge_gets_the_full_checks(sticky, monkeypatch):
    monkeypatch.setenv("NBGRADER_EXECUTION", "autograde")
    assert int(check("lab04", sticky)) == 3


@pytest.mark.sandbox
def test_the_grader_gets_the_full_checks(sticky, few_fresh_processes):
    assert judge_part("lab04", sticky, 6).points == 3
