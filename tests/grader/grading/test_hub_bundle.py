"""The bundle for a JupyterHub has locked packages and no labs. test_jupyterhub.py runs it on a real hub."""

import os
import pwd
import re
import runpy
import sys
from pathlib import Path

import pytest
from paths import ROOT
from traitlets.config import Config

from autograder.grading.assignments.hub_bundle import HUB_FILES, for_hub
from autograder.grading.course import Course, CourseError


def hub_files(folder, exchange):
    course = Course(folder, Config({"Exchange": {"root": exchange}}))
    return for_hub(course, ROOT, {"labs/votes/votes.ipynb": b"{}", "requirements.lock": b""})


def pins(lock):
    return set(re.findall(rb"(?m)^([\w.-]+)(?:\[.*\])?==(\S+)", lock))


def test_the_hub_gets_the_students_versions_with_nbgrader_and_jupyterhub(tmp_path):
    files = hub_files(tmp_path, "/srv/exchange")
    hub = pins(files["requirements.lock"])
    assert (
        pins((ROOT / "requirements-student.lock").read_bytes()) < hub < pins((ROOT / "requirements.lock").read_bytes())
    )
    assert b"nbgrader" in dict(hub)
    assert pins(files["hub/instructor-requirements.txt"]) == {(b"jupyterhub", dict(hub)[b"jupyterhub"])}
    assert not [name for name in files if name.startswith("labs/")]


@pytest.mark.parametrize("exchange", ["{}/exchange", "exchange", "~/exchange"])
def test_an_exchange_that_students_cannot_reach_is_refused(tmp_path, exchange):
    with pytest.raises(CourseError, match=r'Add c\.Exchange\.root = "/srv/exchange" to my_course\.py'):
        hub_files(tmp_path, exchange.format(tmp_path))


def exchange_problems(exchange, instructor=None):
    instructor = instructor or pwd.getpwuid(os.getuid()).pw_name
    settings = {"exchange": str(exchange), "course_id": "ds101", "instructor": instructor}
    return "\n".join(runpy.run_path(str(HUB_FILES / "install.py"))["find_exchange_problems"](settings))


def test_the_installer_does_not_make_a_folder_with_other_files_writable_by_everyone(tmp_path):
    assert "other files" not in exchange_problems(tmp_path)
    (tmp_path / "my-course").mkdir()
    assert "other files" in exchange_problems(tmp_path)
    tmp_path.chmod(0o1777)
    assert "other files" not in exchange_problems(tmp_path)


def test_the_installer_refuses_a_course_in_the_exchange_that_another_user_owns(tmp_path):
    (tmp_path / "ds101").mkdir()
    assert "does not belong to" not in exchange_problems(tmp_path)
    assert "does not belong to eva" in exchange_problems(tmp_path, instructor="eva")


def test_the_installer_refuses_another_python_before_it_changes_anything(monkeypatch):
    installer = runpy.run_path(str(HUB_FILES / "install.py"))
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(sys, "version_info", (3, 11, 7))
    settings = dict.fromkeys(("exchange", "course_folder", "instructor_package"), "/nowhere")
    problems = installer["find_problems"]({**settings, "course_id": "ds101", "instructor": "root"})
    assert "Install Python 3.15" in problems[0]


def test_a_public_python_is_out_of_reach_through_a_link_in_a_private_folder(tmp_path):
    is_public = runpy.run_path(str(HUB_FILES / "install.py"))["is_public"]
    tmp_path.chmod(0o700)
    (tmp_path / "link").symlink_to("/usr")
    assert is_public(Path("/usr"))
    assert not is_public(tmp_path / "link")
