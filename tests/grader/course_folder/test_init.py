"""`ds101 init` creates a course that is safe to commit, and never overwrites anything."""

import pytest
from course_folders import ds101, files_in, git, grade_students, write

from autograder.grading.course import CourseError, open_course

pytestmark = pytest.mark.grading
TRACKED = [
    ".gitignore",
    "ds101-course.json",
    "my-labs/README.md",
    "my_course.py",
    "nbgrader_config.py",
]


@pytest.mark.extended
@pytest.mark.needs("git")
def test_git_sees_no_grades_or_built_in_solutions_in_a_used_course(tmp_path):
    root = tmp_path / "course"
    ds101(tmp_path, "init", "course")
    git(root, "init")
    grade_students(root, "ada")
    ds101(root, "export", "--output", "grades.csv")
    ds101(root, "report", "lab01")
    write(root / "gradebook.db-journal")
    assert all((root / name).exists() for name in ("grading_secret", "autograded/ada", "solutions/lab01-framing"))
    status = git(root, "status", "--porcelain", "--untracked-files=all", "--", ".", ":!calls")
    assert status.splitlines() == [f"?? {name}" for name in TRACKED]
    assert root.stat().st_mode & 0o077 == 0


@pytest.mark.needs("git")
def test_an_existing_repository_keeps_its_files_and_its_ignore_rules(tmp_path):
    git(tmp_path, "init")
    write(tmp_path / ".gitignore", "/private")
    write(tmp_path / "my_course.py", "c.Ds101.workers = 3")
    ds101(tmp_path, "init", ".")
    assert git(tmp_path, "check-ignore", "private", "grading_secret").split() == ["private", "grading_secret"]
    assert open_course(tmp_path).workers == 3


def test_running_it_again_restores_only_what_is_missing(tmp_path):
    ds101(tmp_path, "init", ".")
    write(tmp_path / "deadlines.csv", "lab,due\n")
    write(tmp_path / ".gitignore", "/my-own-rules\n")
    before = files_in(tmp_path)
    assert "already a course folder" in ds101(tmp_path, "init", ".").output
    assert files_in(tmp_path) == before
    (tmp_path / ".gitignore").unlink()
    (tmp_path / "nbgrader_config.py").unlink()
    assert ds101(tmp_path, "init", ".").output.splitlines()[:-1] == ["Wrote .gitignore", "Wrote nbgrader_config.py"]


@pytest.mark.parametrize(
    ("existing", "folder", "message"),
    [
        ("course", "course", "course must be a folder"),
        ("course/solutions", "course", "solutions must be a folder"),
        ("file", "file/course", "Cannot write file/course"),
        ("course/nbgrader_config.py", "course", "already has an nbgrader_config.py"),
        ("course/ds101-course.json", "course/a/b", "inside the course in"),
        ("c/nbgrader_config.py c/ds101/__init__.py c/solutions/a", "c/fall", "inside the clone"),
        ("c/nbgrader_config.py c/ds101/__init__.py c/solutions/a", "c", "ds101 init NEW_FOLDER --from c"),
        ("", "course [fall]", "as a glob pattern"),
    ],
)
def test_an_unsuitable_folder_is_refused_before_anything_is_written(tmp_path, existing, folder, message):
    for name in existing.split():
        write(tmp_path / name)
    before = set(tmp_path.rglob("*"))
    with pytest.raises(CourseError, match=message):
        ds101(tmp_path, "init", folder)
    assert set(tmp_path.rglob("*")) == before
