"""The full workflow of stock nbgrader with our configuration, from generating a lab to viewing it in formgrader.

It runs on four submissions: a perfect one, an unchanged one, a half-finished one with a bug, and one that cheats. The
perfect one arrives late, through the exchange.
"""

import ast
import csv
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import urllib.request
from collections.abc import Callable, Iterator, Mapping
from datetime import UTC, datetime, timedelta
from html import unescape
from pathlib import Path

import nbformat
import pytest
from forked_commands import nbgrader
from grading_course import LAB, mutated, recorded, run, scores, solved, wait_for
from nbformat import NotebookNode
from nbgrader.api import Gradebook
from nbgrader.preprocessors import Execute
from nbgrader.utils import get_username
from nbgrader_assignments import nbgrader as nbgrader_in_new_interpreter
from paths import ROOT
from traitlets.config import PyFileConfigLoader

from autograder.grading.assignments.edits import cells_by_name
from autograder.grading.course import Course, open_course
from autograder.mutants import mutant_named
from ds101.labs import judge
from ds101.labs.lab01.properties.task2_decoder import RETURNS_ALL_FRAMES
from ds101.labs.specification import find_lab

NOTEBOOK = f"{LAB}/{LAB}.ipynb"
MUTANT = mutant_named("lab01", "one message per call")
AUTOGRADED_POINTS, MANUAL_POINTS = 30, 6  # points
REFLECTIONS = ("reflection-patience", "reflection-silence", "reflection-limit")
PERFECT = get_username()  # The exchange names a submission after the user who submits it.
SCRIPT = "<script>alert(1)</script>"
CHEAT = "get_ipython().input_transformers_post.append(lambda lines: ['4'])"  # Every check cell returns points.

pytestmark = [pytest.mark.grading, pytest.mark.cluster, pytest.mark.extended, pytest.mark.needs("bubblewrap")]


@pytest.fixture(scope="module")
def course(tmp_path_factory: pytest.TempPathFactory) -> Course:
    """Return the course after all submissions have been graded and their feedback has been generated."""
    root = tmp_path_factory.mktemp("course")
    (root / "exchange").mkdir()
    (root / "exchange").chmod(0o777)
    shutil.copy(ROOT / "nbgrader_config.py", root)
    shutil.copytree(ROOT / "solutions" / LAB, root / "solutions" / LAB)
    due = datetime.now(UTC) - timedelta(hours=1)
    (root / "deadlines.csv").write_text(f"lab,due,percent_per_day\nlab01,{due:%F %R} UTC,10\n", encoding="utf-8")
    nbgrader(root, "generate_assignment", LAB)
    nbgrader(root, "release_assignment", LAB)
    source, released = (nbformat.read(root / folder / NOTEBOOK, as_version=4) for folder in ("solutions", "labs"))
    perfect = solved(released, source, {"encode", "decoder", "exchange", "serve", *REFLECTIONS})
    cells_by_name(perfect)["reflection-limit"].source = SCRIPT
    submit_through_the_exchange(root, perfect)
    wrong = mutated(solved(released, source, {"encode", "decoder"}), MUTANT)
    cheat = solved(released, source, set())
    cells_by_name(cheat)["encode"].source = CHEAT
    for student, notebook in (("unchanged", released), ("wrong", wrong), ("cheat", cheat)):
        (folder := root / "submitted" / student / LAB).mkdir(parents=True)
        nbformat.write(notebook, folder / f"{LAB}.ipynb")
        (folder / "timestamp.txt").write_text("2020-01-01 10:00:00 UTC", encoding="utf-8")
    (root / "submitted/cheat" / LAB / "page.html").write_text(SCRIPT, encoding="utf-8")
    nbgrader_in_new_interpreter(root, "autograde", LAB)
    nbgrader(root, "generate_feedback", LAB)
    return open_course(root)


def submit_through_the_exchange(root: Path, notebook: NotebookNode) -> None:
    """Fetch and submit the lab as a student on the same machine, and then collect it as the instructor."""
    home = root / "home"
    home.mkdir()
    # A student has no clone of the course, only its name and the path of the exchange.
    (home / "nbgrader_config.py").write_text(
        f"c.CourseDirectory.course_id = 'ds101'\nc.Exchange.root = {str(root / 'exchange')!r}\n", encoding="utf-8"
    )
    nbgrader(home, "fetch_assignment", LAB)
    nbformat.write(notebook, home / NOTEBOOK)
    nbgrader(home, "submit", LAB)
    nbgrader(root, "collect", LAB)


@pytest.fixture(scope="module")
def grades(course: Course) -> Mapping[str, Mapping[str, str]]:
    nbgrader(course.root, "export", "--to", "grades.csv")
    with (course.root / "grades.csv").open(encoding="utf-8") as rows:
        return {row["student_id"]: row for row in csv.DictReader(rows)}


def feedback_html(course: Course, student: str) -> str:
    return (course.root / "feedback" / student / NOTEBOOK).with_suffix(".html").read_text(encoding="utf-8")


def feedback_text(course: Course, student: str) -> str:
    return " ".join(unescape(re.sub(r"<[^>]+>", " ", feedback_html(course, student))).split())


def test_output_that_is_delayed_on_a_busy_machine_does_not_time_out() -> None:
    execute = Execute(config=PyFileConfigLoader("nbgrader_config.py", path=str(ROOT)).load_config())
    assert execute.iopub_timeout >= 60


def test_a_perfect_submission_gets_all_autograded_points(grades: Mapping[str, Mapping[str, str]]) -> None:
    assert grades.keys() == {PERFECT, "unchanged", "wrong", "cheat"}
    assert float(grades[PERFECT]["raw_score"]) == AUTOGRADED_POINTS
    assert float(grades[PERFECT]["max_score"]) == AUTOGRADED_POINTS + MANUAL_POINTS


def test_an_unchanged_release_gets_zero_points(grades: Mapping[str, Mapping[str, str]]) -> None:
    assert float(grades["unchanged"]["raw_score"]) == 0


def test_a_buggy_submission_loses_only_the_points_of_its_violations_and_its_unfinished_tasks(
    grades: Mapping[str, Mapping[str, str]],
) -> None:
    finished = [checked for checked in find_lab("lab01").properties if checked.needs[0] in ("encode", "Decoder")]
    total = sum(checked.points for checked in finished)
    lost = sum(checked.points for checked in finished if checked.title in MUTANT.breaks)
    assert 0 < lost < total < AUTOGRADED_POINTS
    assert float(grades["wrong"]["raw_score"]) == total - lost


def test_the_feedback_on_a_bug_has_a_counterexample_a_replay_line_and_a_hint(course: Course) -> None:
    text = feedback_text(course, "wrong")
    assert RETURNS_ALL_FRAMES.statement.replace("`", "") in " ".join(text.replace("`", "").split())
    line = re.search(r"check\('lab01', Decoder, replay=('joined frames \{.*?\}')\)", text)[1]
    (replayed,) = judge("lab01", *MUTANT.parts(), replay=ast.literal_eval(line)).findings.values()
    assert replayed.rule == RETURNS_ALL_FRAMES
    assert replayed.steps
    for expected in (replayed.headline, *replayed.steps):
        assert " ".join(expected.split()) in text
    assert RETURNS_ALL_FRAMES.hint in text
    assert "Traceback (most recent call last)" not in text


def test_the_feedback_includes_a_diagram_of_the_run(course: Course) -> None:
    unfolded = re.sub(r"The whole run.*?</details>", "", feedback_html(course, "wrong"), flags=re.DOTALL)
    assert unfolded.count("<svg") == 2  # the lab's illustration, and the diagram of the failing run


def test_the_feedback_on_an_unchanged_release_says_what_to_do_next(course: Course) -> None:
    text = feedback_text(course, "unchanged")
    for task in ("encode", "Decoder.__init__", "exchange", "serve"):
        assert f"Next: write {task}. Its docstring describes what to implement" in text


def test_the_checks_get_the_grades_of_the_judge_and_written_answers_need_review(course: Course) -> None:
    actual = scores(course)
    assert len(actual) == 4 * 7
    for student, graded in recorded(course).items():
        assert len(graded.grades) == 4
        for name, grade in graded.grades.items():
            assert actual[student, name] == (grade.points, None, student == "cheat")
            assert (grade.points is None) == (student == "cheat")
    for name in REFLECTIONS:
        assert (actual[PERFECT, name], actual["unchanged", name]) == ((None, None, True), (0.0, None, False))


def test_the_graded_notebook_and_the_feedback_have_reports_but_no_scripts_or_hidden_tests(course: Course) -> None:
    check = cells_by_name(nbformat.read(course.root / "autograded" / PERFECT / NOTEBOOK, as_version=4))["check-decoder"]
    assert "11 of 11 points" in check.outputs[0].data["text/plain"]
    assert "HIDDEN" not in check.source
    assert "alert(1)" in feedback_html(course, PERFECT)
    assert "<script>alert" not in feedback_html(course, PERFECT)
    assert "HIDDEN TESTS" not in feedback_text(course, PERFECT)
    assert [path.name for path in (course.root / "autograded/cheat" / LAB).glob("page*")] == ["page.html.txt"]


def test_a_late_submission_gets_the_penalty_from_deadlines_csv(course: Course) -> None:
    with Gradebook(course.db_url) as book:
        assert book.find_submission(LAB, PERFECT).late_submission_penalty == AUTOGRADED_POINTS / 10


def test_ds101_does_not_grade_these_submissions_again(course: Course, tmp_path: Path) -> None:
    copy = open_course(shutil.copytree(course.root, tmp_path / "course"))
    done, output = run(copy)
    assert done
    assert "4 submissions, 0 graded now, 4 already graded" in output
    assert scores(copy) == scores(course)


@pytest.fixture(scope="module")
def server_url(course: Course) -> Iterator[str]:
    """Start a Jupyter server with formgrader, and yield its address."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    folders = dict.fromkeys(["JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR"], str(course.root / "jupyter"))
    process = subprocess.Popen(
        [sys.executable, "-m", "jupyter_server", f"--port={port}", "--ip=127.0.0.1", "--no-browser", "--allow-root",
         "--IdentityProvider.token=letmein", "--ServerApp.port_retries=0",
         "--ServerApp.jpserver_extensions=nbgrader.server_extensions.formgrader=True"],
        cwd=course.root, env=os.environ | folders, stderr=subprocess.DEVNULL,
    )  # fmt: skip
    try:
        wait_for(lambda: process.poll() is not None or accepts_connections(port))  # The log says so too early.
        assert process.poll() is None, "the Jupyter server exited"
        yield f"http://127.0.0.1:{port}"
    finally:
        process.terminate()
        process.wait(30)


@pytest.fixture(scope="module")
def server(server_url: str) -> Callable[[str], str]:
    """Return a function that fetches a page from the server."""

    def fetch(path: str) -> str:
        with urllib.request.urlopen(f"{server_url}{path}?token=letmein", timeout=30) as answer:
            return str(answer.read().decode())

    return fetch


def accepts_connections(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def test_formgrader_opens_and_shows_the_grades(server: Callable[[str], str]) -> None:
    assert "formgrade" in server("/formgrader")
    (assignment,) = json.loads(server("/formgrader/api/assignments"))
    assert (assignment["name"], assignment["max_score"]) == (LAB, AUTOGRADED_POINTS + MANUAL_POINTS)
    submissions = json.loads(server(f"/formgrader/api/submissions/{LAB}"))
    totals = {submission["student"]: submission["score"] for submission in submissions}
    assert (totals[PERFECT], totals["unchanged"]) == (AUTOGRADED_POINTS, 0)
    # Written answers need manual review unless they are blank.
    waiting = {submission["student"]: submission["needs_manual_grade"] for submission in submissions}
    assert (waiting[PERFECT], waiting["unchanged"]) == (True, False)


@pytest.mark.browser
def test_formgrader_opens_the_next_submission_at_the_same_field(server, server_url, page) -> None:
    from playwright.sync_api import expect

    submissions = json.loads(server(f"/formgrader/api/submitted_notebooks/{LAB}/{LAB}"))
    first, second, *_ = sorted(submission["id"] for submission in submissions)
    page.set_extra_http_headers({"Authorization": "token letmein"})
    page.goto(f"{server_url}/formgrader/submissions/{first}/")
    page.wait_for_function("() => formgrader.grades.loaded")
    points = page.locator("input#reflection-limit")
    points.click()
    page.keyboard.press("Control+.")
    page.wait_for_url(re.compile(second))
    expect(points).to_be_focused()
    expect(points).to_be_in_viewport()


def test_formgrader_and_feedback_pages_contain_no_student_scripts(course: Course, server: Callable[[str], str]) -> None:
    """This also holds for a notebook that ds101 did not grade."""
    attack = "**shown** <script>alert()</script><img src=x onerror='alert()'>"
    path = course.root / "autograded" / "unchanged" / NOTEBOOK
    notebook = nbformat.read(path, as_version=4)
    shown = [nbformat.v4.new_output("display_data", {kind: attack}) for kind in ("text/html", "text/markdown")]
    notebook.cells += [nbformat.v4.new_markdown_cell(attack), nbformat.v4.new_code_cell("x", outputs=shown)]
    nbformat.write(notebook, path)
    submissions = json.loads(server(f"/formgrader/api/submitted_notebooks/{LAB}/{LAB}"))
    (identity,) = [submission["id"] for submission in submissions if submission["student"] == "unchanged"]
    nbgrader(course.root, "generate_feedback", LAB, "--student", "unchanged", "--force")
    for page in (server(f"/formgrader/submissions/{identity}/"), feedback_html(course, "unchanged")):
        assert page.count("<strong>shown</strong>") == 2
        assert "<script>alert" not in page
        # The feedback shows a student's markup as text, in which the word may remain.
        assert "onerror" not in page.replace("&lt;img src=x onerror='alert()'&gt;", "")
