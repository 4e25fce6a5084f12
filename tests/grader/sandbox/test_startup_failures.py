"""The doctor agrees with grading, and a sandbox that cannot start leads to advice instead of a traceback."""

import logging
import os
import shutil
from pathlib import Path

import pytest
from nbformat import v4, writes
from traitlets.config import Config

from autograder.gradescope import __main__ as gradescope
from autograder.grading.course import Course
from autograder.grading.doctor import examine
from autograder.installation import GRADER
from autograder.jobs import Limits
from autograder.judge_process import JobLost, JudgeProcess
from autograder.sandbox import NoSandbox, probe
from autograder.sandbox.notebook_runner import run_notebook
from autograder.sandbox.provisioner import _omit_traceback

REFUSAL = "echo 'bwrap: No permissions to create a new namespace' >&2; exit 1"
IS_JUDGE = 'echo "$*" | grep -q autograder.judge_process'


@pytest.fixture
def break_bubblewrap(bubblewrap, tmp_path, monkeypatch):
    """Return a function that makes bubblewrap fail whenever a shell condition holds."""

    def install(condition: str, failure: str = REFUSAL) -> None:
        script = f'#!/bin/sh\nif {condition}; then {failure}; fi\nexec {shutil.which("bwrap")} "$@"\n'
        (tmp_path / "bwrap").write_text(script, encoding="utf-8")
        (tmp_path / "bwrap").chmod(0o755)
        monkeypatch.setenv("PATH", str(tmp_path), prepend=":")

    return install


def first_finding(root: Path) -> tuple[bool, str]:
    return next(examine(Course(root, Config())))


@pytest.mark.sandbox
def test_the_doctor_grades_a_sample_without_touching_the_course(bubblewrap, tmp_path):
    assert first_finding(tmp_path) == (
        True,
        "A sample submission was graded in a temporary folder, and got full points.",
    )
    assert not list(tmp_path.iterdir())


@pytest.mark.sandbox
def test_the_doctor_fails_if_bubblewrap_cannot_be_nested(break_bubblewrap, tmp_path, capfd):
    break_bubblewrap(f'[ "$(readlink /proc/self/ns/pid)" != "{os.readlink("/proc/self/ns/pid")}" ]')
    works, message = first_finding(tmp_path)
    assert not works
    assert "No permissions" in message
    assert probe.UBUNTU_RECIPE in message
    assert "Traceback" not in capfd.readouterr().err


@pytest.mark.extended
@pytest.mark.sandbox
def test_the_doctor_fails_if_only_the_sandboxes_of_the_checks_cannot_start(break_bubblewrap, tmp_path):
    break_bubblewrap('echo "$*" | grep -qF " -m autograder.inside "')
    works, message = first_finding(tmp_path)
    assert not works
    assert "Could not connect to a sandbox" in message
    assert "Run `ds101 doctor`" not in message


@pytest.mark.subprocess
def test_the_doctor_explains_how_to_install_a_missing_bubblewrap(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", "/nowhere")
    works, message = first_finding(tmp_path)
    assert not works
    assert "bubblewrap is not installed" in message or "requires Linux" in message


@pytest.mark.sandbox
@pytest.mark.parametrize(("failure", "expected"), [(REFUSAL, NoSandbox), ("kill -9 $$", JobLost)], ids=["exit", "kill"])
def test_a_judge_that_cannot_start_is_distinguished_from_one_that_is_killed(break_bubblewrap, failure, expected):
    break_bubblewrap(IS_JUDGE, failure)
    with JudgeProcess() as judge, pytest.raises(expected):
        judge.run("math:hypot", 3, 4, timeout=60.0)


@pytest.mark.sandbox
def test_a_kernel_without_a_sandbox_logs_no_traceback(break_bubblewrap, caplog):
    break_bubblewrap('echo "$*" | grep -q -e --info-fd')
    notebook = v4.new_notebook(cells=[v4.new_code_cell("1")])
    with pytest.raises(NoSandbox, match="ds101 doctor"):
        run_notebook(writes(notebook).encode(), [], Limits())
    assert "Traceback" not in caplog.text


@pytest.mark.parametrize(("error", "logged"), [(NoSandbox("Install it."), "Install it."), (KeyError(), "Traceback")])
def test_only_the_traceback_of_a_missing_sandbox_is_replaced_in_nbgraders_log(error, logged):
    record = logging.makeLogRecord({"msg": "Traceback"})
    try:
        raise error
    except type(error):
        assert _omit_traceback(record)
    assert record.getMessage() == logged


def test_the_advice_the_guide_and_ci_use_the_same_recipe():
    assert probe.APPARMOR_COMMANDS in (GRADER.parent / "docs/instructors/setup.md").read_text(encoding="utf-8")
    as_root = probe.APPARMOR_COMMANDS.replace("sudo ", "").replace("$(id -g)", "$SUDO_GID")
    assert as_root in (GRADER.parent / ".ci/ubuntu").read_text(encoding="utf-8")


def test_gradescope_logs_the_advice_without_a_traceback(tmp_path, monkeypatch, capsys):
    def refuse(_root):
        raise NoSandbox("Allow nesting.")

    monkeypatch.setattr(gradescope, "grade_submission", refuse)
    (tmp_path / "results").mkdir()
    gradescope.main(tmp_path)
    assert capsys.readouterr().err == "Allow nesting.\n"
    assert "could not start its sandbox" in (tmp_path / "results/results.json").read_text(encoding="utf-8")
