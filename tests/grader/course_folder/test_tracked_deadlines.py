"""Git keeps the class's deadlines, but no student's extension, status or reason."""

import pytest
from course_folders import ds101, git, write

from autograder.course_folder.tracked_deadlines import OLD_RULE, RULE
from autograder.grading.course import CourseError, open_course
from autograder.grading.gradebook.deadlines import read_deadlines

pytestmark = [pytest.mark.grading, pytest.mark.needs("git")]
CLASS = "lab,student,due,timezone,status\nlab01,,2026-10-12 23:59,UTC,\n"
DEADLINES = (
    "lab,student,due,timezone,status,notes\n"
    "lab01,,2026-10-12 23:59,UTC,,moved after bkim's appeal\n"
    "lab01,bkim,,,withheld,misconduct case\n"
    "lab01,ivogl,2026-10-19,,,illness\n"
)


@pytest.fixture
def root(tmp_path):
    ds101(tmp_path, "init", "fall")
    git(tmp_path / "fall", "init")
    write(tmp_path / "fall" / "deadlines.csv", DEADLINES)
    return tmp_path / "fall"


def staged_text(root):
    git(root, "add", "-A")
    return git(root, "diff", "--cached", "4b825dc642cb6eb9a060e54bf8d69288fbee4904")  # This is git's empty tree.


def test_no_student_reaches_git_even_before_ds101_has_read_the_file(root):
    assert "bkim" not in staged_text(root)
    ds101(root, "status")
    text = staged_text(root)
    assert "2026-10-12 23:59" in text
    assert [word for word in ("bkim", "ivogl", "misconduct", "illness", "2026-10-19") if word in text] == []


def test_the_next_term_starts_with_the_deadlines_of_the_class(root, tmp_path):
    ds101(root, "status")
    git(root, "add", "-A")
    git(root, "checkout-index", "--all", f"--prefix={tmp_path}/spring/")
    spring = tmp_path / "spring"
    with pytest.raises(CourseError, match=r"In a new clone, run `ds101 init \.`"):
        read_deadlines(open_course(spring))
    ds101(spring, "init", ".")
    assert (spring / "deadlines.csv").read_text() == CLASS
    write(spring / "deadlines.csv", CLASS.replace("2026-10", "2027-03"))
    ds101(spring, "status")
    assert "2027-03-12" in (spring / "class-deadlines.csv").read_text()


def test_an_edit_of_the_copy_is_kept_and_reported(root):
    ds101(root, "status")
    write(root / "class-deadlines.csv", edited := CLASS.replace("10-12", "10-14"))
    assert "Make the same change in deadlines.csv" in ds101(root, "status").output
    assert (root / "class-deadlines.csv").read_text() == edited
    write(root / "deadlines.csv", DEADLINES.replace("10-12", "10-14"))
    assert "class-deadlines.csv" not in ds101(root, "status").output


def test_a_folder_of_an_earlier_release_stops_tracking_the_students(root):
    rules = (root / ".gitignore").read_text()
    write(root / ".gitignore", rules.replace(RULE, OLD_RULE))
    assert "misconduct" in staged_text(root)
    assert "Git now ignores deadlines.csv" in ds101(root, "status").output
    assert "misconduct" not in staged_text(root)
    assert (root / "deadlines.csv").read_text() == DEADLINES
    assert (root / ".gitignore").read_text() == rules
