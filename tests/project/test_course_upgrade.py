"""An upgrade replaces the files that a student has not changed, and keeps everything else."""

import json
import os
import shutil
import tarfile
from pathlib import Path

import pytest
from paths import ROOT

import ds101.student_copy.start
from ds101.course_map import course_map
from ds101.student_copy.progress import progress
from ds101.student_copy.upgrade import update_copy

# The folder that `ds101 start` created in version 0.1.0 (commit e354dda), which wrote no manifest. Never replace it.
ORIGINAL_FOLDER = ROOT / "tests/project/compatibility/course_folder_0.1.0.tar.xz"
NOT_IN_PACKAGE = shutil.ignore_patterns("source", "coverage.toml", "glossary.toml", "references.bib")


@pytest.fixture(scope="module")
def material(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Arrange the current notebooks as they are in an installed package."""
    material = tmp_path_factory.mktemp("material")
    shutil.copytree(ROOT / "course", material / "course", ignore=NOT_IN_PACKAGE)
    shutil.copytree(ROOT / "labs", material / "labs")
    return material


@pytest.fixture
def folder(material, tmp_path, monkeypatch) -> Path:
    """Unpack the earlier release's course folder, with the modification times that mark its unsaved chapters."""
    monkeypatch.setattr(ds101.student_copy.start, "MATERIAL", material)
    with tarfile.open(ORIGINAL_FOLDER) as archive:
        archive.extractall(tmp_path / "mine")
    return tmp_path / "mine"


def save(notebook: Path, run: bool = False) -> bytes:
    """Save a notebook as JupyterLab would, optionally after running it."""
    content = json.loads(notebook.read_bytes())
    content["metadata"]["language_info"]["version"] = "3.12.1"
    for cell in content["cells"]:
        if run and cell["cell_type"] == "code":
            cell["execution_count"] = 1
    notebook.write_text(json.dumps(content), encoding="utf-8")
    return notebook.read_bytes()


def sources(notebook: Path) -> list[str]:
    return ["".join(cell["source"]) for cell in json.loads(notebook.read_bytes())["cells"]]


@pytest.mark.slow
def test_unchanged_files_are_replaced_even_if_they_were_saved_or_copied(folder, capsys):
    save(folder / "course/04-when-calls-fail.ipynb")
    save(folder / "labs/lab11-gossip/lab11-gossip.ipynb")
    quiz = folder / "course/quizzes/11.toml"
    quiz.write_bytes(quiz.read_bytes().replace(b"\n", b"\r\n"))
    for chapter in folder.glob("course/*.ipynb"):
        os.utime(chapter)
    ds101.student_copy.start.course_folder(folder)
    assert capsys.readouterr().out == ""
    for unit in course_map(ROOT).values():
        assert sources(folder / unit.path) == sources(ROOT / unit.path)
    for current in ROOT.glob("course/quizzes/*"):
        assert (folder / current.relative_to(ROOT)).read_bytes() == current.read_bytes()
    assert "(08-consensus.ipynb)" in sources(folder / "course/08-agreement.ipynb")[0]
    assert [part.name for part in progress(folder, "course")] == list(course_map(ROOT))


@pytest.mark.slow
def test_the_students_work_is_kept_and_reported_once(folder, capsys):
    work = {folder / name: save(folder / name, run=True) for name in (
        "course/04-when-calls-fail.ipynb", "course/08-agreement.ipynb", "labs/lab11-gossip/lab11-gossip.ipynb",
    )}  # fmt: skip
    for name in ("course/quizzes/08.toml", "course/04-notes.ipynb", "labs/lab01-framing/lab01-framing.ipynb"):
        work[folder / name] = b"my own \xff notes"
        (folder / name).write_bytes(work[folder / name])
    before = set(folder.rglob("*"))
    ds101.student_copy.start.course_folder(folder)
    assert "\n  course/04-when-calls-fail.ipynb\n" in capsys.readouterr().out
    ds101.student_copy.start.course_folder(folder)
    assert capsys.readouterr().out == ""
    assert {path: path.read_bytes() for path in work} == work
    assert before <= set(folder.rglob("*"))
    assert (folder / "course/08-consensus.ipynb").is_file()
    (renamed,) = [part for part in progress(folder, "course") if part.name == "08"]
    assert (renamed.title, renamed.is_done) == ("Consensus", True)


@pytest.mark.slow
def test_the_chapters_in_a_clone_are_upgraded_too(folder):
    (folder / "course").rename(folder / "my-chapters")
    shutil.copytree(ROOT / "course", folder / "course")
    (folder / "pyproject.toml").touch()
    ds101.student_copy.start.student_chapters_folder(folder)
    assert (folder / "my-chapters/quizzes/08.toml").read_bytes() == (ROOT / "course/quizzes/08.toml").read_bytes()
    assert {path.name for path in folder.glob("my-chapters/recordings/*")} == set(
        os.listdir(ROOT / "course/recordings")
    )


def test_later_versions_are_recognized_by_the_manifest(tmp_path):
    origin, copy = tmp_path / "origin", tmp_path / "copy"
    origin.mkdir()
    for version in ("first", "second", "third"):
        for name in ("edited", "untouched"):
            (origin / name).write_text(version, encoding="utf-8")
        assert update_copy(origin, copy, ["*"]) == ([] if version == "first" else ["edited"])
        assert (copy / "untouched").read_text(encoding="utf-8") == version
        if version == "first":
            (copy / "edited").write_text("mine", encoding="utf-8")
    assert (copy / "edited").read_text(encoding="utf-8") == "mine"
