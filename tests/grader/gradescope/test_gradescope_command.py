"""Where `ds101 gradescope` writes its archive, and what it warns about."""

import zipfile
from pathlib import Path

import pytest
from nbgrader_assignments import cell, write

from autograder.gradescope.command import gradescope
from autograder.grading.assignments.bundle_output import write_bundle
from autograder.grading.course import CourseError, open_course

pytestmark = pytest.mark.grading
SETTINGS = "c.CourseDirectory.release_directory = 'handouts'\nc.Execute.execute_retries = 2\n"


@pytest.fixture(autouse=True)
def course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    write(tmp_path / "source/ps1/problem.ipynb", [cell("test", "assert True", grade=True, points=1)])
    (tmp_path / "nbgrader_config.py").write_text(SETTINGS, encoding="utf-8")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("autograder.gradescope.archive._code", lambda *_: {})  # Compressing the library takes a second.


@pytest.mark.parametrize(
    "folder", ["source/ps1", "handouts/ps1", "course", "dist/assignments", "dist/ds101-1.0.0/labs", "dist/../feedback"]
)
def test_the_archive_is_not_written_where_students_would_receive_it(folder: str) -> None:
    with pytest.raises(CourseError, match="Students can receive"):
        gradescope("ps1", Path(folder, "autograder.zip"))
    assert not list(Path().rglob("*.zip"))


@pytest.mark.parametrize("bundle", ["dist/week2", "dist/jupyterhub", "week2"])
@pytest.mark.parametrize("names", [[".ds101-bundle"], ["ds101/__init__.py", "nbgrader_config.py"]])
@pytest.mark.parametrize("subfolder", [".", "new/folder"])
def test_the_archive_is_not_written_into_a_bundle_of_any_name(bundle: str, names: list[str], subfolder: str) -> None:
    write_bundle(open_course(), Path(bundle), dict.fromkeys(names, b""), [Path("nbgrader_config.py")])
    with pytest.raises(CourseError, match="Students can receive"):
        gradescope("ps1", Path(bundle, subfolder, "autograder.zip"))


@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize("folder", [".", "dist", "dist/gradescope"])
def test_a_setting_that_is_not_applied_gets_a_warning(folder: str, capsys: pytest.CaptureFixture[str]) -> None:
    gradescope("ps1", Path(folder, "autograder.zip"))
    assert Path(folder, "autograder.zip").is_file()
    assert "does not apply c.Execute.execute_retries" in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize(("lab", "is_warned"), [("ps1", True), ("ps2", False)])
def test_only_the_deadlines_of_this_lab_get_a_warning(
    lab: str, is_warned: bool, capsys: pytest.CaptureFixture[str]
) -> None:
    write(Path("source/ps2/problem.ipynb"), [cell("test", "assert True", grade=True, points=1)])
    Path("deadlines.csv").write_text(f"lab,due,percent_per_day\n{lab},2026-10-12 23:59 UTC,10\n", encoding="utf-8")
    gradescope("ps1")
    assert ("Gradescope does not apply the rules for ps1" in capsys.readouterr().err) == is_warned


@pytest.mark.slow
def test_the_archive_ignores_the_same_files_as_the_course() -> None:
    Path("nbgrader_config.py").write_text("c.CourseDirectory.ignore = ['*.bak', 'draft*']\n", encoding="utf-8")
    gradescope("ps1")
    with zipfile.ZipFile("dist/ps1-gradescope.zip") as archive:
        archive.extractall("unpacked", [name for name in archive.namelist() if name.startswith("course/")])
    assert open_course(Path("unpacked/course").resolve()).directory.ignore == ["*.bak", "draft*"]
