"""`ds101 copy`, `ds101 notebooks` and `ds101 slides` in a course folder."""

import json
import shlex
import shutil
from pathlib import Path

import course_folders
import pytest
from course_folders import write
from nbgrader_assignments import generate
from paths import ROOT

from autograder.builder import chosen
from autograder.course_folder import backups, building, built_in_labs, originals
from autograder.course_folder.copies import outdated_copies
from autograder.course_folder.creation import create_course
from autograder.course_folder.merged import merged
from autograder.grading.assignments.selection import read_selection
from autograder.grading.course import open_course
from ds101.course_map import course_map
from ds101.errors import Ds101Error

CHAPTER, CHAPTER_NOTEBOOK = "course/source/07-the-cap-theorem.md", "course/07-the-cap-theorem.ipynb"
LAB, LAB_NOTEBOOK = "my-labs/solutions/lab01_framing.py", "solutions/lab01-framing/lab01-framing.ipynb"
RELEASED = "labs/lab01-framing/lab01-framing.ipynb"
DECK = "slides/07-the-cap-theorem.md"
SHORT_LAB = """\
# %% nbgrader={"grade": false, "grade_id": "answer", "locked": false, "schema_version": 3, "solution": true}
### BEGIN SOLUTION
answer = "a secret"
### END SOLUTION
print("Our own words")
"""


@pytest.fixture
def root(tmp_path, monkeypatch):
    list(create_course(tmp_path / "ours"))
    monkeypatch.chdir(tmp_path / "ours")
    monkeypatch.setattr("autograder.builder.release._generate", generate)
    return Path.cwd()


@pytest.fixture
def material(tmp_path, monkeypatch):
    """Return installed material that a test can change, as an upgrade would."""
    folder = tmp_path / "installed material"
    shutil.copytree(ROOT / "solutions", folder / "solutions")
    shutil.copytree(ROOT / "course", folder / "course")
    for module in (backups, building, built_in_labs, originals):
        monkeypatch.setattr(module, "MATERIAL", folder)
    return folder


def ds101(command: str, status: int = 0) -> str:
    return course_folders.ds101(Path.cwd(), *command.split(), status=status).output


def refusal(command: str) -> str:
    with pytest.raises(Ds101Error) as raised:
        ds101(command)
    return str(raised.value)


def edit(path: Path, old: str = "the", new: str = "OUR") -> str:
    text = path.read_text("utf-8")
    assert old in text
    path.write_text(text.replace(old, new), "utf-8")
    return path.read_text("utf-8")


def saved(root: Path) -> dict[str, str]:
    return {path.name: path.read_text("utf-8") for path in root.glob("backups/**/*.*")}


@pytest.mark.extended
@pytest.mark.parametrize(
    ("name", "text", "companion", "next_command"),
    [
        ("7", CHAPTER, "course/quizzes/07.toml", "notebooks 07"),
        ("07-the-cap-theorem", CHAPTER, "course/images/07-proof.svg", "notebooks 07"),
        ("lab1", LAB, "my-labs/solutions/lab01_notes.md", "notebooks lab01"),
        ("lab01-framing", LAB, RELEASED, "notebooks lab01"),
        ("07 --deck", DECK, "slides/images/07-airport.svg", "slides 07"),
    ],
)
def test_copying_says_what_to_edit_and_happens_only_once(root, name, text, companion, next_command):
    assert f"Edit {text}, and then run `ds101 {next_command}`." in ds101(f"copy {name}")
    assert (root / companion).is_file()
    assert not list(root.glob("*/images/08-*"))
    ours = edit(root / text)
    assert f"already has {text}" in refusal(f"copy {name}")
    assert (root / text).read_text("utf-8") == ours


@pytest.mark.parametrize(
    ("command", "message"),
    [
        ("copy 42", "no built-in chapter or lab named '42'. Choose from 00, 01,"),
        ("copy lab01 --deck", "no built-in deck named 'lab01'"),
        ("copy 07 --reviewed", "To copy it, run `ds101 copy 07`."),
        ("notebooks 7", "07-the-cap-theorem is built in, so there is nothing to build"),
        ("notebooks lab77", "no notebook named 'lab77'"),
    ],
)
def test_a_wrong_name_is_explained(root, command, message):
    assert message in refusal(command)


def test_copying_needs_a_course_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert "is not inside a course" in refusal("copy 07")
    (tmp_path / "nbgrader_config.py").touch()
    assert "edit its files where they are" in refusal("copy 07")


def test_copying_keeps_an_existing_quiz_and_refuses_an_edited_working_copy(root):
    write(root / "course/quizzes/07.toml", "# ours")
    assert "Kept course/quizzes/07.toml" in ds101("copy 07")
    assert (root / "course/quizzes/07.toml").read_text(encoding="utf-8") == "# ours"
    ours = edit(root / LAB_NOTEBOOK, "Mara", "Nora")
    assert "You have edited solutions/lab01-framing" in refusal("copy lab01")
    assert "lab01-framing is built in" in refusal("notebooks lab01")
    assert (root / LAB_NOTEBOOK).read_text("utf-8") == ours


def test_a_copy_with_a_newer_original_is_reported_until_it_is_reviewed(root, material):
    ds101("copy 07")
    ds101("copy lab01")
    edit(root / CHAPTER)
    edit(material / CHAPTER_NOTEBOOK)  # A release may rebuild a notebook without changing its sources.
    assert outdated_copies(root) == []
    edit(material / "course/quizzes/07.toml")
    (message,) = outdated_copies(root)
    problem, *diffs, advice = message.splitlines()
    assert problem.startswith(f"{CHAPTER} has a newer original.")
    assert [shlex.split(diff) for diff in diffs] == [
        ["diff", "-u", str(root / name), str(material / name)] for name in (CHAPTER, "course/quizzes/07.toml")
    ]
    assert "`ds101 copy 07 --reviewed`" in advice
    ds101("copy 07 --reviewed")
    assert outdated_copies(root) == []


def test_a_copied_deck_still_builds_after_an_upgrade_has_changed_its_chapter(root):
    ds101("copy 07 --deck")
    write(root / DECK, "## Ours\n\n```{output} a_cell_of_an_earlier_release\n```\n\n## Kept\n\nOur text\n")
    assert "must occur in exactly one code cell" in refusal("slides 07")

    record = root / "ds101-course.json"
    edit(record, json.loads(record.read_text(encoding="utf-8"))["copies"][DECK], "an earlier digest")
    output = ds101("slides 07")
    assert "line 3" in output
    assert "has a newer original" in output
    assert "Our text" in (root / "build/slides/07-the-cap-theorem.html").read_text("utf-8")


@pytest.mark.slow
def test_an_edited_working_copy_is_reported_after_each_change_of_its_original(root, material):
    open_course(root)
    edit(root / LAB_NOTEBOOK, "Mara", "Nora")
    for word in ("robots", "warehouse"):
        assert outdated_copies(root) == []
        edit(material / LAB_NOTEBOOK, word, "things")
        (message,) = outdated_copies(root)
        assert shlex.quote(str(material / "solutions/lab01-framing")) in message
        assert "`ds101 copy lab01 --reviewed`" in message
        ds101("copy lab01 --reviewed")


@pytest.mark.extended
@pytest.mark.notebook
def test_a_copied_lab_is_rebuilt_and_deleting_it_restores_the_built_in_one(root):
    ds101("copy lab01")
    assert (root / LAB_NOTEBOOK).read_bytes() == (ROOT / LAB_NOTEBOOK).read_bytes()
    (root / LAB).write_text(SHORT_LAB, encoding="utf-8")
    assert ds101("notebooks").splitlines() == [f"wrote {LAB_NOTEBOOK}", f"wrote {RELEASED}"]
    assert "Our own words" in (root / RELEASED).read_text("utf-8")
    assert "a secret" not in (root / RELEASED).read_text("utf-8")
    (root / "solutions/lab01-framing/data.csv").write_text("1,2", encoding="utf-8")

    (root / LAB).unlink()
    open_course(root)
    assert (root / LAB_NOTEBOOK).read_bytes() == (ROOT / LAB_NOTEBOOK).read_bytes()
    assert not (root / RELEASED).exists()
    assert saved(root) == {"data.csv": "1,2"}
    assert "Wrote " + LAB in ds101("copy lab01")


@pytest.mark.extended
@pytest.mark.notebook
def test_a_copied_chapter_is_rebuilt_and_deleting_it_restores_the_built_in_one(root):
    ds101("copy 07")
    assert ds101("notebooks --check") == ""
    by_hand = edit(root / CHAPTER_NOTEBOOK, "partition", "split")
    write(root / CHAPTER, "Ours [@Lamport1978].\n\n```{bibliography}\n```\n\n```{code-cell}\n6 * 7\n```\n")
    assert "a build keeps it" in ds101("notebooks --check", status=1)
    for command in ("notebooks 7", "notebooks --force"):
        assert f"were built:\n  {CHAPTER_NOTEBOOK}\n" in refusal(command)
    assert (root / CHAPTER_NOTEBOOK).read_text("utf-8") == by_hand
    (root / CHAPTER_NOTEBOOK).rename(root / "mine.ipynb")
    assert ds101("notebooks --check", status=1).endswith("). Run `ds101 notebooks`.\n")
    assert ds101("notebooks 7") == f"wrote {CHAPTER_NOTEBOOK}\n"
    assert "Lamport 1978" in (root / CHAPTER_NOTEBOOK).read_text("utf-8")
    assert "run `ds101 copy 07 --deck`" in refusal("slides 07")

    quiz = edit(root / "course/quizzes/07.toml")
    (root / CHAPTER).unlink()
    open_course(root)
    with merged(root) as tree:
        for name in (CHAPTER_NOTEBOOK, "course/quizzes/07.toml"):
            assert (tree / name).read_bytes() == (ROOT / name).read_bytes()
    assert saved(root) == {"07.toml": quiz}


@pytest.mark.extended
@pytest.mark.notebook
def test_an_own_chapter_gets_its_header_from_the_course_map_and_its_deck_from_slides(root):
    ds101("copy map")
    with (root / "course/map.toml").open("a", encoding="utf-8") as file:
        file.write('[16-ours]\ntitle = "Our topic"\ntopic = "x"\nminutes = 5\nprerequisites = []\nobjectives = []\n')
    (root / "course/source").mkdir()
    (root / "course/source/16-ours.md").write_bytes(b"\xff")
    assert refusal("notebooks").startswith(f"{root}/course/source/16-ours.md is not UTF-8")
    (root / "course/source/16-ours.md").write_text("```{code-cell}\nprint(111 * 111)\n```\n", encoding="utf-8")
    assert ds101("notebooks") == "wrote course/16-ours.ipynb\n"
    assert "Our topic" in (root / "course/16-ours.ipynb").read_text("utf-8")

    assert f"Write one in {root}/slides/16-ours.md." in refusal("slides 16")
    write(root / "slides/16-ours.md", "## A result\n\n```{output} 111\n```\n")
    (root / "slides/16-typo.md").touch()
    assert "16-typo.md is not used" in ds101("slides 16")
    assert "12321" in (root / "build/slides/16-ours.html").read_text("utf-8")


@pytest.mark.extended
@pytest.mark.slow
def test_a_copied_deck_takes_the_place_of_the_built_in_one(root):
    page = root / "build/slides/07-the-cap-theorem.html"
    ds101("slides 7")
    assert "Chapter 07" in page.read_text("utf-8")
    ds101("copy 07 --deck")
    (root / DECK).write_text("## Our slide\n\n![A picture](images/none.svg)\n", encoding="utf-8")
    assert f"is not a file in {root}/slides or {root}/course." in refusal("slides 7")
    edit(root / DECK, "none", "07-proof")
    ds101("slides 7")
    assert "Our slide" in page.read_text("utf-8")


@pytest.mark.slow
@pytest.mark.parametrize("own", ["16-ours", "16-streams"])  # These sort before and after the built-in chapter.
def test_an_own_chapter_16_takes_the_place_of_the_built_in_one(root, own):
    write(root / f"course/source/{own}.md", "# Our title\n")
    (root / "my_course.py").write_text("c.Ds101.chapters = range(17)", encoding="utf-8")
    assert outdated_copies(root) == []
    with merged(root) as tree:
        assert [source.name for source in chosen(tree, ["16"])] == [own]
        assert "16" not in course_map(tree)
        assert read_selection(open_course(root), tree).withheld_chapters == {"16-real-systems"}


def test_a_clone_can_have_a_chapter_outside_the_map_with_a_deck_in_slides(tmp_path, monkeypatch):
    files = {
        "nbgrader_config.py": "",
        "course/source/16-ours.md": "# Our title\n",
        "course/16-ours.ipynb": '{"cells": [{"cell_type": "markdown", "source": "# Our title"}]}',
        "slides/16-ours.md": "## Our slide\n",
    }
    for name, text in files.items():
        write(tmp_path / name, text)
    monkeypatch.chdir(tmp_path)
    assert "(2 slides)" in ds101("slides")
    assert "<title>Chapter 16: Our title</title>" in (tmp_path / "build/slides/16-ours.html").read_text("utf-8")


@pytest.mark.extended
@pytest.mark.notebook
def test_a_build_leaves_the_work_in_a_released_lab_where_it_is(root):
    ds101("copy lab01")
    (root / LAB).write_text(SHORT_LAB, encoding="utf-8")
    ds101("notebooks")
    (root / "solutions" / built_in_labs.BUILT_FILES).unlink()  # git ignores it, so another computer lacks it.
    by_hand = edit(root / RELEASED, "Our own", "My own")
    script = write((root / RELEASED).with_name("mine.py"), "answer = 42")
    edit(root / LAB, "Our own", "Better")
    assert f"were built:\n  {RELEASED}\n" in refusal("notebooks --force")
    assert (root / RELEASED).read_text("utf-8") == by_hand
    assert script.read_text("utf-8") == "answer = 42"
    assert "Better" in (root / LAB_NOTEBOOK).read_text("utf-8")
