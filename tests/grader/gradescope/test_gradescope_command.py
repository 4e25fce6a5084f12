"""Where `ds101 gradescope` writes its archive, and what it warns about."""

from __future__ import annotations

from pathlib import Path

import pytest
from nbgrader_assignments import cell, write

from autograder.gradescope.command import gradescope
from autograder.grading.course import CourseError

pytestmark = pytest.mark.grading
SETTINGS = "c.CourseDirectory.release_directory = 'handouts'\nc.Execute.execute_retries = 2\n"


@pytest.fixture(autouse=True)
def course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    write(tmp_path / "source/ps1/problem.ipynb", [cell("test", "assert True", grade=True, points=1)])
    (tmp_path / "nbgrader_config.py").write_text(SETTINGS)
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(
    "folder", ["source/ps1", "handouts/ps1", "course", "dist/assignments", "dist/ds101-1.0.0/labs", "dist/../feedback"]
)
def test_the_archive_is_not_written_where_students_would_receive_it(folder: str) -> None:
    with pytest.raises(CourseError, match="Students can receive"):
        gradescope("ps1", Path(folder, "autograder.zip"))
    assert not list(Path().rglob("*.zip"))


@pytest.mark.slow
@pytest.mark.parametrize("folder", [".", "dist", "dist/gradescope"])
def test_a_setting_that_is_not_applied_gets_a_warning(folder: str, capsys: pytest.CaptureFixture[str]) -> None:
    gradescope("ps1", Path(folder, "autograder.zip"))
    assert Path(folder, "autograder.zip").is_file()
    assert "does not apply c.Execute.execute_retries" in capsys.readouterr().err
