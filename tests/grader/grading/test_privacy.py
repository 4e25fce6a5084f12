"""Which folders other accounts can reach, and which files count as collected work."""

import os
import stat
import tempfile
from pathlib import Path

import pytest
from grading_course import make_course
from traitlets.config import Config

from autograder.grading.course import open_course
from autograder.grading.discovery import is_collected
from autograder.grading.doctor import examine_setup
from autograder.grading.files.privacy import make_course_private

pytestmark = pytest.mark.grading


@pytest.mark.parametrize(
    ("before", "is_shared", "after"), [(0o755, False, 0o700), (0o2775, True, 0o2770), (0o1777, False, 0o1777)]
)
def test_a_course_is_closed_except_to_its_graders(tmp_path, before, is_shared, after):
    tmp_path.chmod(before)
    make_course_private(tmp_path, Config({"CourseDirectory": {"groupshared": is_shared}}))
    assert stat.S_IMODE(tmp_path.stat().st_mode) == after


def test_the_doctor_fails_until_the_course_and_the_solutions_are_closed(monkeypatch):
    with tempfile.TemporaryDirectory(dir="/tmp") as name:  # Other accounts cannot reach pytest's own folders.
        folder = Path(name)
        course = make_course(folder / "course")
        monkeypatch.setattr("autograder.grading.doctor.MATERIAL", course.root)
        for path in (course.root, course.root / "solutions"):
            path.chmod(0o755)
        for mode, passes in ((0o755, False), (0o700, True)):
            folder.chmod(mode)
            assert [passed for passed, text in examine_setup(course) if "Other accounts" in text] == [passes] * 2


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("course/submitted/ada/lab01/deep/work.py", True),
        ("course/autograded/ada/lab01/work.ipynb", True),
        ("course/downloaded/lab01/work.ipynb", True),
        ("course/inbox/ada/lab01/work.ipynb", True),
        ("elsewhere/submitted/ada/lab01/work.ipynb", True),
        ("course/labs/lab01/work.ipynb", False),
        ("course/solutions/lab01/work.ipynb", False),
        ("feedback/work.ipynb", False),
    ],
)
def test_collected_work_is_recognized_by_its_folder(tmp_path, name, expected):
    (tmp_path / "course").mkdir()
    (tmp_path / "course/nbgrader_config.py").write_text(
        "c.CourseDirectory.submitted_directory = 'inbox'", encoding="utf-8"
    )
    (tmp_path / "link.ipynb").symlink_to(tmp_path / name)
    assert is_collected(tmp_path / name) == is_collected(tmp_path / "link.ipynb") == expected


def test_loading_the_configuration_again_does_not_lengthen_the_jupyter_path(tmp_path):
    make_course(tmp_path)
    before = os.environ["JUPYTER_PATH"]
    open_course(tmp_path)
    assert os.environ["JUPYTER_PATH"] == before
