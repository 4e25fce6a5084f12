"""`ds101 init --from` copies a course out of a clone with every grade, and leaves the clone as it was."""

import errno
import os
import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest
from course_folders import ds101, edit, files_in, git, write
from grading_course import LAB, calls, make_course, run, scores, submit
from nbgrader.api import Gradebook
from paths import ROOT

from autograder.course_folder import moving
from autograder.course_folder.record import read_record
from autograder.grading.assignments.source import open_source
from autograder.grading.course import CourseError, open_course
from autograder.grading.locking import lock_course
from ds101.labs.checks_version import VERSIONS
from tests.project.compatibility.record import records

pytestmark = pytest.mark.grading
PROPERTY = "ds101/labs/lab01/properties/task2_decoder.py"
CHAPTER, DECK = "course/source/07-the-cap-theorem.md", "autograder/slides/decks/07-the-cap-theorem.md"
SOURCE = "solutions/lab01_framing.py"
SUPPLIED = ("nbgrader_config.py", "ds101/__init__.py", "ds101/labs/checks_version.py", SOURCE, PROPERTY, CHAPTER, DECK)
RELEASES = list(records().values())
OWN = (
    "class.csv", "downloaded/lab01-framing/archive/all.zip", "exams/midterm/seed.json", "exchange/ds101/inbound/ada",
    "feedback/ada/page.html", "labs/ps1/data.txt", "my-labs/solutions/lab50_x.py", "notes/week1.md",
    "solutions/lab20-own/data.txt", "solutions/ps1/hidden/data.txt", "submitted/.replaced/ada/old.ipynb",
)  # fmt: skip


def add_supplied_files(clone: Path) -> Path:
    for name in SUPPLIED:
        write(clone / name, (ROOT / name).read_text(encoding="utf-8"))
    return clone


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    return add_supplied_files(tmp_path / "clone")


def move(clone: Path) -> str:
    """Move the course to the folder `course` next to the clone, and check that the clone has not changed."""
    before = files_in(clone)
    output = ds101(clone.parent, "init", "course", "--from", clone.name).output
    assert files_in(clone) == before
    return output


def dump(gradebook: Path) -> list[str]:
    with closing(sqlite3.connect(gradebook)) as database:
        return list(database.iterdump())


@pytest.mark.extended
def test_every_grade_survives_and_nothing_is_graded_again(tmp_path):
    old = make_course(clone := tmp_path / "clone")
    add_supplied_files(clone)
    write(clone / "deadlines.csv", "lab,due,percent_per_day\nlab01,2026-01-01 23:59 UTC,10\n")
    write(submit(old, "ada") / "timestamp.txt", "2026-01-03 12:00:00 UTC")
    submit(old, "bob")
    ds101(clone, "students", write(clone / "class.csv", "id\nada\nbob\ncy\n"))
    ds101(clone, "groups", write(clone / "groups.csv", "group,student\nRed,bob\nRed,cy\n"), "--lab", "lab01")
    assert run(old)[0]
    with Gradebook(old.db_url) as book:
        written = book.find_grade("reflection-limit", LAB, LAB, "ada")
        written.manual_score, written.extra_credit = 1.5, 3
        book.find_comment("reflection-limit", LAB, LAB, "ada").manual_comment = "Well argued."
        book.db.commit()
        assert book.find_submission(LAB, "ada").late_submission_penalty > 0
    exported, graded = ds101(clone, "export", "--by-question").stdout, calls(old)

    assert "Warning" not in move(clone)
    new = open_course(tmp_path / "course")
    assert dump(new.root / "gradebook.db") == dump(clone / "gradebook.db")
    assert files_in(new.root)["grading_secret"] == files_in(clone)["grading_secret"]
    assert run(new)[0]
    assert calls(old) == graded  # The fake judge logs to the folder that the submission names.
    assert ds101(new.root, "export", "--by-question").stdout == exported
    assert scores(new) == scores(old)
    assert {student for student, _ in scores(new)} == {"ada", "bob", "cy"}
    with Gradebook(new.db_url) as book:
        assert book.find_comment("reflection-limit", LAB, LAB, "ada").comment == "Well argued."
    assert "stale" not in ds101(new.root, "status").stdout.lower()


# These are the oldest gradebook and the newest. test_compatibility.py reads those of all releases.
@pytest.mark.in_ci("format1]", RELEASES[-1].name)
@pytest.mark.extended
@pytest.mark.parametrize("release", RELEASES, ids=lambda path: path.name)
def test_the_gradebook_of_an_earlier_release_survives(clone, release, monkeypatch):
    monkeypatch.setitem(VERSIONS, "lab01", VERSIONS["lab01"] + 1)  # The newest sample may have the current checks.
    write(clone / "ds101/__init__.py", '__version__ = "0.1.0"\nraise ImportError("The clone must not be imported.")')
    (clone / "ds101/labs/checks_version.py").unlink()
    shutil.copy(release / "deadlines.csv", clone)
    shutil.copy(release / "my_course.txt", clone / "my_course.py")
    with closing(sqlite3.connect(clone / "gradebook.db")) as database:
        database.executescript((release / "gradebook.sql").read_text(encoding="utf-8"))
    assert "my_course.py contains the grading secret" in move(clone)
    result = ds101(clone.with_name("course"), "export")
    assert result.stdout == (release / "marks.csv").read_text(encoding="utf-8")
    assert "upgraded from 0.1.0" in result.stderr
    assert f"lab01: from version 1 to version {VERSIONS['lab01']}" in result.stderr
    assert "grades of 2 students (ada, bob)" in result.stderr


def test_the_instructors_files_keep_their_modes_and_times_and_links_are_not_followed(clone, tmp_path):
    for name in (*OWN, ".venv/bin/python", "env/pyvenv.cfg", "build/site/index.html"):
        os.utime(write(clone / name, name), (1e9, 1e9))
    (clone / "exchange/ds101/inbound").chmod(0o2733)
    (clone / "submitted/link").symlink_to(write(tmp_path / "private.txt"))
    os.mkfifo(clone / "submitted/pipe")
    (clone / "autograded").symlink_to("../disk")
    output, root = move(clone), tmp_path / "course"
    old, new = files_in(clone), files_in(root)
    assert {name for name in old if new.get(name) == old[name]} == set(OWN)
    assert (root / "exchange/ds101/inbound").stat().st_mode & 0o7777 == 0o2733
    assert (root / "submitted/link").is_symlink()
    assert (root / "autograded").readlink() == tmp_path / "disk"
    assert "autograded is a link to" in output
    assert "submitted/pipe was left out" in output


@pytest.mark.needs("git")
def test_edits_to_supplied_files_are_saved_and_listed_with_their_replacements(tmp_path):
    upstream, clone, root = add_supplied_files(tmp_path / "upstream"), tmp_path / "clone", tmp_path / "course"
    git(upstream, "init")
    git(upstream, "add", ".")
    git(upstream, "commit", "--message", "Release", author="maintainer")
    edit(upstream / "ds101/labs/checks_version.py", "The version", "A version")
    git(upstream, "commit", "--all", "--message", "Reword a comment", author="maintainer")
    edit(upstream / DECK, "CAP", "Brewer's")
    git(upstream, "commit", "--all", "--message", "Edit a deck in the instructor's fork")
    git(tmp_path, "clone", upstream, clone)
    edit(clone / PROPERTY, "points=1,", "points=7,")
    git(clone, "commit", "--all", "--message", "Change the points")
    edit(clone / SOURCE, '"reflection-limit", "locked": false, "points": 2', '"reflection-limit", "points": 5')
    edit(clone / "nbgrader_config.py", "try:", "c.Ds101.workers = 2\ntry:")
    write(clone / "ds101/my_helper.py")
    (clone / CHAPTER).unlink()

    output = move(clone)
    saved = {DECK, PROPERTY, SOURCE, "nbgrader_config.py", "ds101/my_helper.py"}
    assert set(files_in(root / "edits-from-clone")) == {*saved, "README.txt"}
    assert (root / "edits-from-clone/README.txt").read_text(encoding="utf-8") in output
    for advice in ("`ds101 copy 07 --deck`", "`ds101 copy lab01`", f"{CHAPTER} (deleted)", "no replacement"):
        assert advice in output
    (setting,) = (line.strip() for line in output.splitlines() if "c.Ds101.points =" in line)
    assert setting == 'c.Ds101.points = {"lab01": {"length validation": 7, "reflection-limit": 5}}'
    write(root / "my_course.py", setting)
    with open_source(open_course(root), LAB) as source:
        assert source.released_cells["reflection-limit"].metadata.nbgrader.points == 5
        assert 7 in [weights.get("hostile lengths") for weights in source.weights.values()]


def test_without_a_history_edits_are_found_by_comparing_with_the_installed_release(clone):
    edit(clone / CHAPTER, "CAP", "Brewer's")
    output = move(clone)
    assert "no git history" in output
    assert [line for line in output.splitlines() if line.startswith("  ")] == [
        f"  {CHAPTER}",
        "    Run `ds101 copy 07`, and repeat your edits in the copy.",
    ]


@pytest.mark.parametrize("file", ["my_course.py", "nbgrader_config.py"])
def test_a_postgresql_gradebook_moves_as_a_setting(clone, file):
    url = "postgresql://grader:hunter2@/grades?host=/nonexistent"
    with (clone / file).open("a", encoding="utf-8") as settings:
        settings.write(f"c.CourseDirectory.db_url = {url!r}\nc.Ds101.secret = 'kept'\n")
    output = move(clone)
    assert "The gradebook stays in postgresql://grader:***@" in output
    assert "database password" in output
    assert "hunter2" not in output
    course = open_course(clone.with_name("course"))
    assert (course.db_url, course.secret) == (url, b"kept")


def test_paths_into_the_clone_are_reported(clone):
    paths = [f"{clone}/exchange", f"{clone}-2/exchange", "~/clone/exchange", "../clone"]
    write(clone / "my_course.py", "".join(f"c.Exchange.root = {path!r}\n" for path in paths))
    assert [line.split()[2] for line in move(clone).splitlines() if "path into the clone" in line] == ["1", "3", "4"]


def test_an_unfinished_transaction_is_not_copied(clone):
    with closing(sqlite3.connect(clone / "gradebook.db")) as database:
        database.executescript("CREATE TABLE grades (score); INSERT INTO grades VALUES (1);")
        committed = dump(clone / "gradebook.db")
        database.execute("UPDATE grades SET score = 2")
        assert "journal" not in move(clone)
    assert dump(clone.with_name("course") / "gradebook.db") == committed


def test_an_interrupted_move_is_not_a_course_and_can_be_run_again(clone, monkeypatch):
    for name in OWN:
        write(clone / name)
    with closing(sqlite3.connect(clone / "gradebook.db")) as database:
        database.execute("CREATE TABLE grades (score)")
    copy, root = shutil.copy2, clone.with_name("course")

    def fill_disk(source, target, **options):
        if source.name == "old.ipynb":
            write(target, "te")
            raise OSError(errno.ENOSPC, "No space left on device")
        return copy(source, target, **options)

    with monkeypatch.context() as patch:
        patch.setattr(moving.shutil, "copy2", fill_disk)
        with pytest.raises(CourseError, match=r"No space left on device.*run the same command again"):
            move(clone)
    assert not (root / "nbgrader_config.py").exists()
    move(clone)
    complete = files_in(root)
    assert all(complete[name] == files_in(clone)[name] for name in OWN)
    assert moving.PARTIAL not in complete
    move(clone)
    assert files_in(root) == complete


def test_only_unchanged_templates_are_replaced(clone, tmp_path):
    write(clone / "my_course.py", "c.Ds101.workers = 3\nc.Ds101.points = {'lab01': {'frame format': 5}}")
    write(clone / "grading_secret", "old")
    ds101(tmp_path, "init", "course")
    secret = write(tmp_path / "course/grading_secret", "new")
    before = files_in(tmp_path)
    with pytest.raises(CourseError, match=r"Nothing was copied.*versions of grading_secret\. "):
        move(clone)
    assert files_in(tmp_path) == before
    secret.unlink()
    move(clone)
    assert open_course(secret.parent).workers == 3
    assert read_record(secret.parent).checks == VERSIONS


def test_a_clone_that_is_being_graded_is_refused(clone):
    with lock_course(open_course(clone)), pytest.raises(CourseError, match="Wait for it to finish"):
        move(clone)


@pytest.mark.parametrize(
    ("folder", "source", "message"),
    [("course", "typo", "not a clone"), ("clone/fall", "clone", "inside the clone"), (".", "clone", "would contain")],
)
def test_wrong_folders_are_refused(clone, folder, source, message):
    with pytest.raises(CourseError, match=message):
        ds101(clone.parent, "init", folder, "--from", source)
