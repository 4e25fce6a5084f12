"""A command replaces only the files that ds101 wrote and that nobody has changed since, and renames any others."""

import os
import zipfile
from pathlib import Path

import pytest
from grading_course import LAB, make_course

from autograder.bundle_folders import MARKER
from autograder.grading.assignments.bundle_output import write_bundle
from autograder.grading.course import Course, CourseError
from autograder.grading.files.folders import FolderError, replacing


@pytest.fixture
def course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Course:
    monkeypatch.chdir(tmp_path)
    return make_course(tmp_path)


def release(course: Course, folder: str = "week1", text: bytes = b"old") -> None:
    files = {"ds101/__init__.py": b"", "nbgrader_config.py": b"", "labs/task.txt": text}
    write_bundle(course, Path(folder), files, [Path(__file__)])


def write(path: Path, text: str) -> None:
    with replacing(path) as temporary:
        temporary.write_text(text, encoding="utf-8")


def test_an_output_never_takes_the_place_of_the_gradebook(course: Course) -> None:
    with pytest.raises(FolderError, match="it is one of the course's own files"):
        write(Path("gradebook.db"), "grades")
    assert [path.name for path in Path().glob("gradebook*")] == ["gradebook.db"]


@pytest.mark.parametrize("name", ["lab01", LAB])
def test_the_name_of_a_lab_is_not_a_folder_for_the_bundle(course: Course, name: str) -> None:
    with pytest.raises(CourseError, match="is the name of a lab"):
        release(course, name)
    assert not Path(name).exists()
    release(course, f"dist/{name}")


@pytest.mark.parametrize("is_bundle", [False, True], ids=["download", "extended bundle"])
def test_a_zip_file_from_someone_else_is_set_aside(course: Course, is_bundle: bool) -> None:
    if is_bundle:
        release(course)
    with zipfile.ZipFile("week1.zip", "a") as archive:
        archive.writestr("week1/ada.ipynb", "work")
    before = Path("week1.zip").read_bytes()
    release(course)
    assert [path.read_bytes() for path in Path().glob("week1-old*")] == [before]


@pytest.mark.parametrize("name", ["notes.txt", "labs/task.txt", "labs/.notes"])
def test_a_bundle_with_an_added_or_changed_file_is_set_aside(course: Course, name: str) -> None:
    release(course, "ds101-2.0")
    Path("ds101-2.0", name).write_bytes(b"mine")
    release(course, "ds101-2.0", b"new")
    assert Path("ds101-2.0-old1", name).read_bytes() == b"mine"
    assert Path("ds101-2.0/labs/task.txt").read_bytes() == b"new"


@pytest.mark.parametrize("missing", ["week1.zip", f"week1/{MARKER}", "week1/labs/task.txt"])
def test_a_bundle_that_has_only_lost_files_or_gained_caches_is_replaced(course: Course, missing: str) -> None:
    release(course)
    Path(missing).unlink()
    Path("week1/ds101/__pycache__").mkdir()
    Path("week1/ds101/__pycache__/__init__.pyc").touch()
    release(course, text=b"new")
    assert Path("week1/labs/task.txt").read_bytes() == b"new"
    assert not list(Path().glob("week1-old*"))


def test_an_output_is_replaced_until_someone_changes_it(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / "upload.csv"
    path.touch(0o600)
    write(path, "first")
    write(path, "second")
    assert (path.read_bytes(), path.stat().st_mode & 0o777) == (b"second", 0o600)
    path.write_bytes(b"mine")
    assert not capsys.readouterr().err
    write(path, "third")
    kept = tmp_path / "upload-old1.csv"
    assert (path.read_bytes(), kept.read_bytes()) == (b"third", b"mine")
    assert capsys.readouterr().err == f"Renamed {path} to {kept}, because it may contain your changes.\n"


def test_no_file_that_was_set_aside_is_replaced(tmp_path: Path) -> None:
    for content in (b"from 1.5.0", b"from Excel"):
        (tmp_path / "grades.csv").write_bytes(content)
        write(tmp_path / "grades.csv", "new")
    files = {path.name: path.read_bytes() for path in tmp_path.glob("*.csv")}
    assert files == {"grades.csv": b"new", "grades-old1.csv": b"from 1.5.0", "grades-old2.csv": b"from Excel"}


def test_an_output_is_written_through_a_link_or_into_a_pipe(tmp_path: Path) -> None:
    (tmp_path / "link.csv").symlink_to("target.csv")
    write(tmp_path / "link.csv", "text")
    assert (tmp_path / "target.csv").read_bytes() == b"text"
    reader, writer = os.pipe()
    with open(reader, "rb", 0) as pipe, open(writer, "wb"):
        write(Path(f"/dev/fd/{writer}"), "text")
        assert pipe.read(100) == b"text"
