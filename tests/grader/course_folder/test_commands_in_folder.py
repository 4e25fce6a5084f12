"""The commands that must find a course folder's own labs, and must not add anything else to the folder."""

import os
import subprocess
import sys
from string import Template

import pytest
from course_folders import write
from paths import ROOT

import ds101.student_copy.start
from autograder.course_folder.creation import create_course
from autograder.exam.folder import read_record
from autograder.exam.variants import ExamError
from autograder.gradescope.archive import archive_files
from autograder.gradescope.settings import Visibility
from autograder.grading.assignments.source import open_source
from autograder.grading.course import open_course
from autograder.grading.workers.interface import ClusterError
from autograder.grading.workers.remote_course import ExecuteInCourse
from autograder.mutants import labs, reference_source
from autograder.new_lab import TEMPLATES
from ds101.errors import Mistake
from ds101.labs import own_labs
from ds101.labs.checks_version import VERSIONS

pytestmark = pytest.mark.grading


@pytest.fixture
def course(tmp_path, monkeypatch):
    root = tmp_path / "course"
    list(create_course(root))
    monkeypatch.chdir(root / "my-labs")
    return root


def test_a_child_process_keeps_its_parents_course_but_a_command_uses_the_one_around_it(course, tmp_path):
    script = "from ds101.labs import own_labs as o; print(o.ROOT); o.use_enclosing_course(); print(o.ROOT)"
    own_labs.use_course(tmp_path / "other")
    environment = os.environ | {"PYTHONPATH": str(ROOT)}
    printed = subprocess.check_output([sys.executable, "-c", script], env=environment, text=True)
    assert printed.splitlines() == [str(tmp_path / "other"), str(course)]


def test_a_submission_is_not_taken_for_a_course_folder(course, monkeypatch):
    write(course / "submitted/eve/lab50-office" / own_labs.COURSE_RECORD, "{}")
    monkeypatch.chdir(course / "submitted/eve/lab50-office")
    assert own_labs.enclosing_course() == course


def test_mutants_use_the_own_labs_and_the_copies_of_the_current_course(course):
    write(course / own_labs.MUTANTS / "lab50/__init__.py", "")
    write(course / own_labs.SOLUTIONS / "lab02_copy.py", "edited")
    own_labs.use_enclosing_course()
    assert labs(own=True) == [*labs(), "lab50"]
    assert reference_source("lab02") == "edited"
    assert "def encode" in reference_source("lab01")
    with pytest.raises(Mistake, match=r"exactly one file named lab50_\*\.py"):
        reference_source("lab50")


def test_the_gradescope_archive_has_the_own_specifications_but_no_material(course):
    specification = Template((TEMPLATES / "given.py.txt").read_text(encoding="utf-8")).substitute(
        lab="lab50", title="Office"
    )
    write(course / own_labs.SPECIFICATIONS / "lab50/__init__.py", specification)
    write(course / own_labs.SOLUTIONS / "lab50_office.py", "the answer is 1234567")
    (course / own_labs.SPECIFICATIONS / "lab50/link.py").symlink_to(course / own_labs.SOLUTIONS / "lab50_office.py")
    with open_source(open_course(), "lab01-framing") as source:
        files = archive_files(source, 40, Visibility.VISIBLE)
    assert files["code/ds101/labs/lab50/__init__.py"] == specification.encode()
    assert not [name for name, content in files.items() if b"the answer is 1234567" in content]
    assert not [name for name in files if any(word in name for word in ("material/", "wheel_hooks", "mutants"))]


def test_a_remote_worker_uses_the_labs_that_come_with_each_job():
    def read(name):
        return (own_labs.ROOT / own_labs.SPECIFICATIONS / name).read_bytes()

    for content in (b"first", b"edited"):
        assert ExecuteInCourse(read, VERSIONS, (("lab50/lab.py", content),))("lab50/lab.py") == content
    with pytest.raises(ClusterError, match="other versions of the checks of lab03"):
        ExecuteInCourse(read, VERSIONS | {"lab03": 0}, ())("lab50/lab.py")


@pytest.mark.parametrize("name", ["course", "labs/ps1", "solutions/ps1", "my-labs/specifications", "handouts"])
def test_an_exam_is_refused_in_a_folder_that_students_receive(course, name):
    write(course / "my_course.py", "c.CourseDirectory.feedback_directory = 'handouts'")
    with pytest.raises(ExamError, match="must not hold an answer key"):
        read_record(course / name / "exam", None, force=True)
    assert read_record(course / "exams", None, force=False) is None


def test_start_and_progress_add_nothing_to_a_course_folder(course, tmp_path, monkeypatch):
    write(tmp_path / "material/course/00-start-here.ipynb", "{}")
    monkeypatch.setattr(ds101.student_copy.start, "MATERIAL", tmp_path / "material")
    opened, before = [], sorted(course.rglob("*"))
    monkeypatch.setattr(ds101.student_copy.start, "open_jupyterlab", lambda *arguments: opened.append(arguments))
    ds101.student_copy.start.start(None, [])
    with pytest.raises(Mistake, match="no progress to show"):
        ds101.student_copy.start.show_progress()
    assert opened == [(course, None, [])]
    assert sorted(course.rglob("*")) == before
