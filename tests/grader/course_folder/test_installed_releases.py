"""The instructor's wheel, an upgrade to a second release with pip, and installations whose two packages differ."""

import os
import shutil
from pathlib import Path
from zipfile import ZipFile

import pytest
from course_folders import ds101, edit, files_in, git, grade_students, write
from installed import build_wheels, copy_working_tree, create_environment
from paths import ROOT

from ds101 import __version__
from ds101.labs.checks_version import VERSIONS

pytestmark = [pytest.mark.extended, pytest.mark.needs("git")]
CHECKS = VERSIONS["lab01"]
INSTRUCTOR_DATA = (
    "autograder/__pycache__/jobs.pyc", "autograder/dist/notes.txt", "autograder/grades.csv", "autograder/jobs.py~",
    "course/.ipynb_checkpoints/00.ipynb", "course/Untitled.ipynb", "course/gradebook.db", "gradebook.db",
    "grading_secret", "labs/lab01-framing/feedback/ada.html", "my-labs/solutions/lab50_x.py", "my_course.py",
    "solutions/lab01-framing/.ds101-answers.json", "solutions/lab20-own/exam.ipynb", "solutions/ps1/ps1.ipynb",
    "submitted/ada/lab01-framing/lab01-framing.ipynb",
)  # fmt: skip


@pytest.fixture(scope="module")
def second_release(tmp_path_factory) -> list[Path]:
    """Return the wheels of a release with other checks, chapter and lab. They are built in a clone that was used."""
    tree = tmp_path_factory.mktemp("second-release")
    copy_working_tree(tree)
    edit(tree / "ds101/__init__.py", f'"{__version__}"', '"90.0.0"')
    edit(tree / "ds101/labs/checks_version.py", f'"lab01": {CHECKS}', f'"lab01": {CHECKS + 1}')
    edit(tree / "course/source/07-the-cap-theorem.md", "partition", "network split")
    for name in (
        "solutions/lab02_exactly_once_calls.py",
        "solutions/lab02-exactly-once-calls/lab02-exactly-once-calls.ipynb",
    ):
        edit(tree / name, " the ", " this ")
    for name in INSTRUCTOR_DATA:
        write(tree / name, "private")
    build_wheels(tree / "dist", tree)
    return sorted((tree / "dist").glob("*.whl"))


def test_the_wheel_has_everything_that_is_needed_and_none_of_the_instructors_data(second_release):
    with ZipFile(second_release[1]) as wheel:
        names = set(wheel.namelist())
        assert [entry.filename for entry in wheel.infolist() if entry.file_size == len("private")] == []
    code = set(git(ROOT, "ls-files", "autograder").split()) - {"autograder/pyproject.toml", "autograder/wheel_hooks.py"}
    material = git(ROOT, "ls-files", "course", "labs", "solutions", "LICENSE*", "*.lock", "docs/students.md").split()
    licenses = {f"ds101_instructor-90.0.0.dist-info/licenses/{name}" for name in ("LICENSE", "LICENSE-prose")}
    assert (code | licenses | {f"autograder/material/{name}" for name in material}) - names == set()
    assert {name.partition("/")[0] for name in names} == {"autograder", "ds101_instructor-90.0.0.dist-info"}


def test_an_upgrade_with_pip_is_reported_and_changes_no_file_or_grade(wheels, second_release, tmp_path):
    environment, root = create_environment("venv", tmp_path / "python"), tmp_path / "course"
    ds101(tmp_path, "init", root)  # This checkout serves as the first release, which saves an installation.
    for name in ("07", "lab02"):
        ds101(root, "copy", name)
    edit(root / "course/source/07-the-cap-theorem.md", "CAP", "Brewer's")
    grade_students(root, "ada")
    ds101(root, "export", "--output", tmp_path / "before.csv")
    before = files_in(root)

    environment.pip_install("--no-deps", *second_release)
    report = environment.run("sh", "-c", "ds101 export > ../after.csv", cwd=root).stdout
    assert f"upgraded from {__version__} to 90.0.0" in report
    assert f"Changed checks:\n  lab01: from version {CHECKS} to version {CHECKS + 1}\nCopies with" in report
    assert "Stale grades:\n  lab01-framing, grades of 1 student (ada)" in report
    assert "course/source/07-the-cap-theorem.md has a newer original" in report
    assert "my-labs/solutions/lab02_exactly_once_calls.py has a newer original" in report
    exported_before = (tmp_path / "before.csv").read_text(encoding="utf-8-sig")
    assert (tmp_path / "after.csv").read_text(encoding="utf-8") == exported_before
    after = files_in(root)
    changed = {name for name in before.keys() | after.keys() if before.get(name) != after.get(name)}
    assert changed == {"ds101-course.json", f".ds101-last-used-{os.getuid()}.json"}

    environment.pip_install("--no-deps", wheels[0])
    for command in (["ds101", "grade", "lab01"], ["nbgrader", "autograde", "lab01-framing"]):
        refused = environment.run(*command, cwd=root, check=False)
        assert refused.returncode == 1
        assert f"ds101-instructor 90.0.0 cannot be used with ds101 {__version__}" in refused.stdout
        assert "Traceback" not in refused.stdout

    # Without the library, there is no `ds101` command. A folder of that name must not be mistaken for the library.
    shutil.rmtree(environment.site_packages / "ds101")
    assert "needs the ds101 package" in environment.run("python", "-c", "import autograder", check=False).stdout
    (root / "ds101").mkdir()
    refused = environment.run("nbgrader", "autograde", "lab01-framing", cwd=root, check=False)
    assert refused.returncode == 1
    assert "needs the ds101 package" in refused.stdout
    assert "Traceback" not in refused.stdout
