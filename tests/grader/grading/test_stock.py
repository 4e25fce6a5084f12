"""Stock nbgrader with our configuration collects LMS archives, and refuses to run without the autograder."""

import subprocess
import sys
from pathlib import Path

import pytest
from forked_commands import nbgrader
from grading_course import LAB, ROOT
from grading_lms import zipped

from autograder.grading.course import Course

pytestmark = [pytest.mark.grading, pytest.mark.extended]


def test_an_lms_archive_is_collected_by_name(course: Course) -> None:
    """The files are named as Moodle and Canvas name them. Eve's own zip file has a folder that imitates Ada's."""
    downloads = course.root / "downloaded" / LAB / "archive"
    downloads.mkdir(parents=True)
    files = {
        f"Ada Lovelace_4711_assignsubmission_file/{LAB}.ipynb": b"ada's",
        "Eve_4712_assignsubmission_file/mine.zip": zipped({f"extracted/mine/Ada Lovelace_1_x/{LAB}.ipynb": b"eve's"}),
        f"hopperbob_LATE_4713_99_{LAB}-1.ipynb": b"bob's",
    }
    (downloads / "DS_101-lab01-99.zip").write_bytes(zipped(files))
    for name in ("Ann Lee_4714", "Ann Lee B_4715"):  # Two namesakes, renamed manually in an unpacked archive.
        folder = downloads / "unpacked" / f"{name}_assignsubmission_file"
        folder.mkdir(parents=True)
        (folder / f"{LAB}.ipynb").write_text(name, encoding="utf-8")
    nbgrader(course.root, "zip_collect", LAB, "--force")
    collected = {
        path.parts[-3]: path.read_text(encoding="utf-8") for path in course.root.glob(f"submitted/*/{LAB}/{LAB}.ipynb")
    }
    both = {"Ann Lee": "Ann Lee_4714", "Ann Lee B": "Ann Lee B_4715"}
    assert collected == both | {"Ada Lovelace": "ada's", "Eve": "eve's", "hopperbob": "bob's"}


def test_nbgrader_stops_instead_of_grading_without_the_sandbox_if_the_autograder_is_missing(tmp_path: Path) -> None:
    (tmp_path / "nbgrader_config.py").write_text(
        "import sys\nsys.modules['autograder'] = None\n" + (ROOT / "nbgrader_config.py").read_text(encoding="utf-8"),
        encoding="utf-8",
    )
    command = [sys.executable, "-m", "nbgrader", "autograde", LAB]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert result.returncode == 1
    assert "ds101 cannot be loaded" in result.stderr
    assert not (tmp_path / "gradebook.db").exists()
