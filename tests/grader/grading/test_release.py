"""The student bundle is complete and reproducible, and contains none of the instructor's files."""

import json
import os
import re
import shutil
import subprocess
import sys
import textwrap
import tomllib
import zipfile
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from forked_commands import nbgrader
from paths import ROOT

from autograder.grading.assignments.bundle_contents import README_SECTIONS
from autograder.grading.assignments.release import bundle, leaks, release
from autograder.grading.course import CourseError
from ds101.output.missing_packages import NO_INSTRUCTOR_PACKAGE
from ds101.student_copy.start import HUB_FILES
from ds101.student_copy.upgrade import update_copy

pytestmark = pytest.mark.slow
REGION = re.compile(r"### BEGIN (?:SOLUTION|HIDDEN TESTS)[^\n]*\n(.*?)### END (?:SOLUTION|HIDDEN TESTS)", re.DOTALL)


@pytest.fixture(scope="module")
def released(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder, _ = release(ROOT, tmp_path_factory.mktemp("release") / "ds101")
    return folder


def read_files(folder: Path) -> dict[str, str]:
    """Return the text of every file by path. For a notebook, this is the source of its cells."""
    contents = {}
    for path in folder.rglob("*"):
        if path.is_file():
            text = path.read_text(encoding="utf-8", errors="replace")
            if path.suffix == ".ipynb":
                text = "\n".join("".join(cell["source"]) for cell in json.loads(text)["cells"])
            contents[path.relative_to(folder).as_posix()] = text
    return contents


def test_the_bundle_has_the_student_files_and_none_of_the_instructors(released: Path) -> None:
    top = {path.name for path in released.iterdir()}
    assert {"course", "labs", "ds101", "README.md", "pyproject.toml", "requirements.lock", "start.py", "LICENSE"} <= top
    assert not top & {"autograder", "solutions", "tests", "my_course.py", "benchmarks", ".git", "grading_secret"}
    labs = {path.name for path in (released / "labs").iterdir()}
    assert labs == {path.name for path in (ROOT / "labs").iterdir()}
    settings = json.loads((released / ".vscode/settings.json").read_bytes())
    assert settings["notebook.lineNumbers"] == "on"
    assert settings.items() <= json.loads((ROOT / ".vscode/settings.json").read_bytes()).items()


def test_the_bundle_keeps_only_the_settings_of_the_tools_that_install_it(released: Path) -> None:
    bundled, original = (tomllib.loads((top / "pyproject.toml").read_bytes().decode()) for top in (released, ROOT))
    assert bundled == original | {"tool": {name: original["tool"][name] for name in ("hatch", "uv")}}


@pytest.mark.extended
@pytest.mark.grading
def test_a_lab_can_be_submitted_from_the_bundle_with_nbgrader(released: Path, tmp_path: Path) -> None:
    copy, exchange = tmp_path / "ds101", tmp_path / "exchange"
    shutil.copytree(released, copy)
    for folder in ("outbound/lab01-framing", "inbound"):
        (exchange / "ds101" / folder).mkdir(parents=True)
        (exchange / "ds101" / folder).chmod(0o777)
    shutil.copytree(released / "labs/lab01-framing", exchange / "ds101/outbound/lab01-framing", dirs_exist_ok=True)
    nbgrader(copy, "submit", "lab01-framing", DS101_EXCHANGE=str(exchange))
    (submission,) = (exchange / "ds101" / "inbound").iterdir()
    assert (submission / "lab01-framing.ipynb").is_file()


@pytest.mark.parametrize(
    "name", ["README.md", "debugging.md", "student-reference.md", "course/README.md", "labs/README.md"]
)
def test_the_bundles_guides_have_no_broken_links(released: Path, name: str) -> None:
    text = (released / name).read_text(encoding="utf-8")
    targets = re.findall(r"\]\(([^)\s]+)\)", text) + re.findall(r'src="([^"]+)"', text)
    folder = (released / name).parent
    assert [target for target in targets if "://" not in target and not (folder / target.split("#")[0]).exists()] == []


def test_a_hubs_students_receive_the_guides_with_the_pages_that_they_link_to(released: Path, tmp_path: Path) -> None:
    update_copy(released, tmp_path, HUB_FILES)
    for name in ("debugging.md", "student-reference.md"):
        pages = re.findall(r"\]\(([\w./-]+\.md)", (tmp_path / name).read_text(encoding="utf-8"))
        assert [page for page in pages if not (tmp_path / page).is_file()] == []


def test_the_bundles_readme_is_written_for_students(released: Path) -> None:
    text = (released / "README.md").read_text(encoding="utf-8")
    assert f"graded with **Python 3.{sys.version_info.minor}**" in text
    assert {"Starting the course", "Submitting a lab", *README_SECTIONS} <= set(re.findall(r"^## (.*)", text, re.M))
    assert "nbgrader submit lab01-framing" in text
    assert "solutions/" not in text
    assert "make test" not in text
    assert ".devcontainer" not in text
    assert "clone" not in text


def test_the_bundles_lock_file_has_only_the_student_packages(released: Path) -> None:
    locks = [(folder / "requirements.lock").read_text(encoding="utf-8") for folder in (released, ROOT)]
    students, full = (set(re.findall(r"^[\w-]+(?:\[.*\])?==[\w.]+", lock, re.M)) for lock in locks)
    assert students < full, "The two lock files must pin the same versions. Run `make lock`."
    names = {pin.split("==")[0] for pin in students}
    assert {"jupyterlab", "hatchling"} <= names  # The last one installs the bundle.
    assert not names & {"nbgrader", "distributed", "pytest", "playwright", "uv"}
    assert not names & {"matplotlib", "numpy", "pillow", "debugpy", "widgetsnbextension"}  # These double the size.


@pytest.mark.subprocess
@pytest.mark.needs("make")
def test_the_bundles_makefile_offers_only_student_targets(released: Path) -> None:
    result = subprocess.run(["make", "help"], cwd=released, capture_output=True, text=True, check=True).stdout
    assert re.findall(r"^  make (\w+)", result, re.M) == ["help", "start", "install", "clean"]


@pytest.mark.extended
def test_the_bundle_contains_no_solutions_or_hidden_tests(released: Path) -> None:
    everything = read_files(released)
    dedented = {name: textwrap.dedent(content) for name, content in everything.items()}
    regions = 0
    for source in sorted((ROOT / "solutions").glob("lab*.py")):
        text = source.read_text(encoding="utf-8")
        visible = {line.strip() for line in REGION.sub("", text).splitlines()}
        lab = f"labs/{source.stem.replace('_', '-')}/"
        for region in REGION.findall(text):
            regions += 1
            lines = {line.strip() for line in region.splitlines() if len(line.strip()) > 12} - visible
            block = textwrap.dedent(region).strip()
            for name, content in everything.items():
                if name.startswith(lab):
                    assert not lines & {line.strip() for line in content.splitlines()}, name
                elif len(block.splitlines()) > 2:
                    assert block not in dedented[name], name
    assert regions > 20


def test_a_leaked_solution_stops_the_release(tmp_path: Path) -> None:
    clone = tmp_path / "clone"
    shutil.copytree(ROOT / "solutions", clone / "solutions")
    shutil.copytree(ROOT / "labs", clone / "labs")
    shutil.copy(ROOT / "nbgrader_config.py", clone)
    (clone / "ds101").mkdir()  # Without the library, it would be an ordinary nbgrader course.
    (clone / "ds101/__init__.py").touch()
    assert list(leaks(clone, bundle(clone))) == []
    shutil.copy(clone / "solutions/lab01-framing/lab01-framing.ipynb", clone / "labs/lab01-framing/lab01-framing.ipynb")
    with pytest.raises(CourseError, match=r"would reveal a solution or a hidden test: labs/lab01-framing/"):
        release(clone, tmp_path / "out")
    assert not (tmp_path / "out").exists()


def test_a_stray_file_is_not_released(tmp_path: Path) -> None:
    clone = tmp_path / "clone"
    for name in ("solutions", "labs"):
        shutil.copytree(ROOT / name, clone / name)
    (clone / "labs/lab01-framing/solution.txt").write_text("here it is", encoding="utf-8")
    (clone / "labs/mine").mkdir()
    (clone / "labs/mine/mine.ipynb").write_text("{}", encoding="utf-8")
    assert not {name for name in bundle(clone) if "solution.txt" in name or "mine" in name}


@pytest.mark.extended
def test_the_same_content_gives_the_same_bytes(released: Path, tmp_path: Path) -> None:
    _, second = release(ROOT, tmp_path / "ds101")
    assert second.read_bytes() == released.with_name("ds101.zip").read_bytes()


def test_zip_entries_are_dated_the_day_before_the_newest_file(released: Path) -> None:
    with zipfile.ZipFile(released.with_name("ds101.zip")) as archive:
        (day,) = {datetime(*entry.date_time, tzinfo=UTC) for entry in archive.infolist()}
    newest = max((ROOT / name).stat().st_mtime for name in bundle(ROOT) if (ROOT / name).is_file())
    assert 24 <= (datetime.fromtimestamp(newest, UTC) - day) / timedelta(hours=1) < 48


def test_the_folder_and_the_zip_file_have_the_same_content(released: Path) -> None:
    with zipfile.ZipFile(released.with_name("ds101.zip")) as archive:
        inside = {name.removeprefix("ds101/"): archive.read(name) for name in archive.namelist()}
    assert inside == {
        path.relative_to(released).as_posix(): path.read_bytes() for path in released.rglob("*") if path.is_file()
    }


@pytest.mark.in_ci("grade", "release")
@pytest.mark.extended
@pytest.mark.subprocess
@pytest.mark.parametrize("command", ["grade", "export", "feedback", "release", "doctor"])
def test_the_bundle_has_no_instructor_commands(released: Path, command: str) -> None:
    # This environment sees the repository through an editable install, which -S disables.
    site = next(path for path in sys.path if path.endswith("site-packages"))
    script = f"import sys; sys.path[:] = [p for p in sys.path if p] + [{str(released)!r}, {site!r}]\n" + (
        f"sys.argv = ['ds101', {command!r}, 'lab01', '--student', 'ada']\nfrom ds101.cli import main; main()"
    )
    result = subprocess.run(
        [sys.executable, "-S", "-c", script], cwd=released, capture_output=True, text=True, check=False,
        env={"PATH": os.environ["PATH"], "HOME": str(released)},
    )  # fmt: skip
    assert result.returncode == 1
    assert result.stderr == f"{NO_INSTRUCTOR_PACKAGE}\n"
