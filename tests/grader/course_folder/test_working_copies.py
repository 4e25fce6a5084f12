"""The working copies of the built-in labs in a course folder's solutions/."""

import json
import shutil
from concurrent.futures import ThreadPoolExecutor
from itertools import count
from pathlib import Path

import pytest
from course_folders import git

from autograder.course_folder import built_in_labs
from autograder.course_folder.built_in_labs import MANIFEST, edited_labs, update_working_copies

LABS = ("lab01-one", "lab02-two")


def write_lab(root: Path, lab: str, text: str, outputs: tuple[str, ...] = ()) -> None:
    folder = root / "solutions" / lab
    folder.mkdir(parents=True, exist_ok=True)
    cell = {"cell_type": "code", "source": text, "metadata": {}, "outputs": outputs}
    (folder / f"{lab}.ipynb").write_text(json.dumps({"cells": [cell], "metadata": {}}), encoding="utf-8")


def contents(root: Path) -> list[str]:
    notebooks = (root / "solutions" / lab / f"{lab}.ipynb" for lab in LABS)
    return [json.loads(path.read_text(encoding="utf-8"))["cells"][0]["source"] for path in notebooks]


@pytest.fixture
def install(tmp_path, monkeypatch):
    """Return a function that installs a release in which each lab has this text."""
    material = tmp_path / "material"
    monkeypatch.setattr(built_in_labs, "MATERIAL", material)

    def install(text: str) -> None:
        for lab in LABS:
            write_lab(material, lab, text)
            (material / "solutions" / lab / "data.txt").write_text(text, encoding="utf-8")
            (material / "solutions" / f"{lab.replace('-', '_')}.py").touch()

    return install


@pytest.fixture
def root(tmp_path, install):
    (tmp_path / "course").mkdir()
    install("old")
    update_working_copies(tmp_path / "course")
    return tmp_path / "course"


def test_an_upgrade_replaces_a_working_copy_that_was_only_run(root, install):
    assert contents(root) == ["old", "old"]
    write_lab(root, LABS[0], "old", outputs=("a result",))
    (root / "solutions" / LABS[0] / ".ds101-answers.json").touch()
    install("new")
    update_working_copies(root)
    assert contents(root) == ["new", "new"]
    assert edited_labs(root) == {}


def test_an_edited_working_copy_survives_an_upgrade(root, install):
    write_lab(root, LABS[0], "mine")
    (root / "solutions" / LABS[1] / "mine.csv").touch()
    assert edited_labs(root) == dict.fromkeys(LABS, False)
    install("new")
    update_working_copies(root)
    assert contents(root) == ["mine", "old"]
    assert edited_labs(root) == dict.fromkeys(LABS, True)


def test_a_damaged_manifest_does_not_endanger_an_edit(root):
    write_lab(root, LABS[0], "mine")
    (root / "solutions" / MANIFEST).write_text("[1", encoding="utf-8")
    update_working_copies(root)
    assert contents(root) == ["mine", "old"]


def test_a_working_copy_whose_files_were_deleted_is_restored(root):
    shutil.rmtree(root / "solutions" / LABS[0])
    for path in (root / "solutions" / LABS[1]).iterdir():
        path.unlink()
    update_working_copies(root)
    assert contents(root) == ["old", "old"]


@pytest.mark.subprocess
@pytest.mark.needs("git")
def test_git_sees_a_working_copy_only_after_it_is_edited(root):
    def untracked() -> list[str]:
        return git(root, "ls-files", "--others", "--exclude-standard").split()

    git(root, "init")
    assert untracked() == []
    write_lab(root, LABS[0], "mine")
    update_working_copies(root)
    assert untracked() == ["solutions/lab01-one/data.txt", "solutions/lab01-one/lab01-one.ipynb"]


def test_simultaneous_loads_of_the_configuration_do_not_disturb_each_other(root, install):
    for release in "abcde":
        install(release)
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(update_working_copies, [root] * 8))
        assert contents(root) == [release, release]
        assert edited_labs(root) == {}


def test_an_upgrade_can_be_interrupted_at_any_step(root, install, monkeypatch):
    def interrupting(method):
        def step(*arguments):
            if next(steps) == last_step:
                raise KeyboardInterrupt
            return method(*arguments)

        return step

    for last_step in count():
        release, steps = str(last_step), count()
        install(release)
        with monkeypatch.context() as patch:
            for name in ("write_bytes", "rename", "replace"):
                patch.setattr(Path, name, interrupting(getattr(Path, name)))
            try:
                update_working_copies(root)
                break
            except KeyboardInterrupt:
                pass
        assert edited_labs(root) == {}
        update_working_copies(root)
        assert contents(root) == [release, release]
    assert last_step > 2 * len(LABS)
