"""An instructor's own assignments on Gradescope: one with only assert cells, and a new lab with an added exercise."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import nbformat
import pytest
from gradescope_container import Container
from grading_lms import zipped
from nbgrader_assignments import cell, write
from paths import ROOT

from autograder.gradescope.__main__ import grade_submission
from autograder.gradescope.archive import archive_files, write_archive
from autograder.gradescope.settings import Visibility
from autograder.grading.assignments.source import open_source
from autograder.grading.course import open_course

pytestmark = [pytest.mark.grading, pytest.mark.extended]
ASSIGNMENT, NOTEBOOK = "Problem Set 1", "Übung 1.ipynb"
CONFIGURATION = "c.IgnorePattern.enabled = True\nc.IgnorePattern.pattern = 'harmless'\nc.Ds101.secret = 'swordfish'"
# Each hidden test contains the word `confidential`. The submission is correct only for positive numbers.
HIDDEN_TESTS = {
    "data": "confidential = int(open('data/square.txt').read())\nassert square(7) == confidential",
    "positive": "def verify(x):\n    assert square(x) == x * x or not 'confidential'\nverify(2)",
    "negative": "assert square(-31) == 961 or not 'confidential', 'Try a negative number.'",
    "shared": "verify(-2)  # confidential",
    "group": "raise ExceptionGroup('Several checks failed.', [ValueError()])  # confidential",
    "magic": "%time assert square(-3) == 9 or not 'confidential'",
    "warning": "__import__('warnings').warn('harmless' or 'confidential')",
}
PASSED = {"data", "positive", "warning"}


@pytest.fixture(scope="module")
def built(tmp_path_factory: pytest.TempPathFactory) -> tuple[dict[str, bytes], bytes]:
    """Return the files of the assignment's archive, and a student's notebook."""
    root = tmp_path_factory.mktemp("course")
    shutil.copy(ROOT / "nbgrader_config.py", root)
    (root / "my_course.py").write_text(CONFIGURATION, encoding="utf-8")
    tests = [
        cell(name, f"### BEGIN HIDDEN TESTS\n{code}\n### END HIDDEN TESTS", grade=True, points=1.5)
        for name, code in HIDDEN_TESTS.items()
    ]
    folder = root / "solutions" / ASSIGNMENT
    write(folder / NOTEBOOK, [cell("square", "def square(x): return x**2", solution=True), *tests])
    (folder / "data").mkdir()
    (folder / "data" / "square.txt").write_text("49", encoding="utf-8")
    with open_source(open_course(root), ASSIGNMENT) as source:
        files, submitted = archive_files(source, 5, Visibility.VISIBLE), source.released
    submitted.cells[0].source = "def square(x): return x * abs(x)"
    return files, nbformat.writes(submitted).encode()


@pytest.mark.needs("root")
def test_assert_cells_get_one_entry_each_without_their_hidden_lines(
    bubblewrap: None, built: tuple[dict[str, bytes], bytes], tmp_path: Path
) -> None:
    files, notebook = built
    assert not any(b"return x**2" in content or b"swordfish" in content for content in files.values())
    write_archive(tmp_path / "autograder.zip", files)
    submission = {"my work.zip": zipped({"a/Untitled.ipynb": notebook, "__MACOSX/a/._Untitled.ipynb": b"\0\5"})}
    run = Container(tmp_path, tmp_path / "autograder.zip").run(submission | {"data/square.txt": b"0"})
    scores = {name: entry["score"] for name, entry in run.scored.items()}
    assert scores == {name: 1.5 * (name in PASSED) for name in HIDDEN_TESTS}, run
    assert "AssertionError: Try a negative number." in run.scored["negative"]["output"]
    assert run.scored["negative"]["output"].count("test raised AssertionError") == 1
    assert "confidential" not in json.dumps(run.results)


@pytest.mark.parametrize("name", ["", NOTEBOOK, "work.zip"])
def test_a_missing_or_truncated_submission_is_held(
    built: tuple[dict[str, bytes], bytes], tmp_path: Path, name: str
) -> None:
    files, notebook = built
    whole = zipped({NOTEBOOK: notebook}) if name.endswith(".zip") else notebook
    contents = {f"source/{path}": content for path, content in files.items() if not path.startswith("code/")}
    for path, content in (contents | ({f"submission/{name}": whole[:200]} if name else {})).items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_bytes(content)
    (results,) = grade_submission(tmp_path)
    status, *entries = results["tests"]
    assert (status["status"], results["score"], results["extra_data"]) == ("failed", 0, {"needs_manual_review": True})
    assert [entry["name"] for entry in entries] == [f"{test} (held for manual review)" for test in HIDDEN_TESTS]
    assert "confidential" not in json.dumps(results)


@pytest.mark.soak
@pytest.mark.needs("root")
def test_an_own_lab_with_the_guides_assert_exercise_is_graded(bubblewrap: None, tmp_path: Path) -> None:
    ignored = shutil.ignore_patterns(
        ".*", "tests", "build", "node_modules", "dist", "my-*", "my_course.py", "submitted", "*.db"
    )
    clone, lab = Path(shutil.copytree(ROOT, tmp_path / "clone", ignore=ignored)), "lab50-ticket-office"

    def ds101(*arguments: str) -> None:
        environment = os.environ | {"PYTHONPATH": str(clone)}
        subprocess.run([sys.executable, "-m", "ds101", *arguments], cwd=clone, env=environment, check=True)

    ds101("new-lab", lab)
    guide = (ROOT / "docs/instructors/assert-tests.md").read_text(encoding="utf-8")
    with (clone / "my-labs/solutions/lab50_ticket_office.py").open("a", encoding="utf-8") as source:
        source.write("\n\n" + re.findall(r"(# %% nbgrader=.*?)```", guide, re.S)[0])
    ds101("notebooks", "lab50")
    ds101("gradescope", "lab50")
    container = Container(tmp_path, clone / "dist" / f"{lab}-gradescope.zip")
    correct = (clone / "solutions" / lab / f"{lab}.ipynb").read_bytes()
    wrong = correct.replace(b"n // 2 + 1", b"(n + 1) // 2").replace(b"0) + 1", b"0) + 0")
    full_points = {"check-office: uniqueness": 5, "test-majority": 2}
    # The wrong office still issues a first ticket, which is one of the lab's steps.
    steps_only = dict.fromkeys(full_points, 0) | {"check-office: partial credit for steps": 1}
    for notebook, scores in ((correct, full_points), (wrong, steps_only)):
        run = container.run({"Copy of lab50.ipynb": notebook})
        assert {name: entry["score"] for name, entry in run.scored.items()} == scores, run
        assert run.results["extra_data"] == {"needs_manual_review": False}
        assert "majority(4)" not in json.dumps(run.results)
