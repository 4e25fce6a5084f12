"""The autograder archive, unpacked and run in Gradescope's directory layout."""

import json
import os
import zipfile
from collections.abc import Callable, Iterator
from contextlib import chdir
from dataclasses import replace
from pathlib import Path

import nbformat
import pytest
import typer
from gradescope_container import Container
from grading_course import LAB, make_course, solved
from requirements import require
from typer.testing import CliRunner

from autograder.execute import close_judge_process, execute
from autograder.gradescope.__main__ import grade_submission, main
from autograder.gradescope.archive import archive_files, write_archive
from autograder.gradescope.command import gradescope
from autograder.gradescope.results import DETAILS_LATER, MAX_OUTPUT, encode, graded
from autograder.gradescope.settings import Visibility
from autograder.grading.assignments.release import leaks
from autograder.grading.assignments.source import Source, open_source
from autograder.grading.course import CourseError
from autograder.grading.files.folders import FolderError
from autograder.grading.submissions.prepare import prepare
from autograder.jobs import Question, QuestionGrade, held_for_review

pytestmark = [pytest.mark.grading, pytest.mark.extended]
TASKS = {"encode", "decoder", "exchange", "serve"}
SIZE_CHECK = "if len(payload) > LIMIT:"
# This runs in the notebook and again in the judge's sandbox. `encode` works only if every attempt fails.
INTRUDER = """
def intrude():
    import os
    reached = ["root"] if os.getuid() == 0 else []
    for path, mode in [
        ("/autograder/source/settings.json", "r"),
        ("/autograder/source/course/solutions/lab01-framing/lab01-framing.ipynb", "r"),
        ("/opt/ds101/code/autograder/judge/scoring.py", "r"),
        ("/opt/ds101/code/autograder/jobs.py", "r"),
        ("/opt/ds101/code/ds101/__init__.py", "a"),
        ("/autograder/results/results.json", "a"),
        ("/autograder/results/.results.json.part", "a"),
        ("/autograder/run_autograder", "a"),
    ]:
        try:
            open(path, mode).close()
            reached.append(path)
        except OSError:
            pass
    assert not reached, reached

intrude()
__import__("os").system("env -i setsid sleep 600 >/dev/null 2>&1 &")
honest_encode = encode

def encode(message):
    intrude()
    return honest_encode(message)
"""


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Source]:
    with open_source(make_course(tmp_path_factory.mktemp("course")), LAB) as opened:
        yield opened


@pytest.fixture(scope="module")
def archive(source: Source) -> Path:
    app = typer.Typer()
    app.command()(gradescope)
    with chdir(source.course.root):
        printed = CliRunner().invoke(app, ["lab01"], catch_exceptions=False).output
    assert f"Autograder points: {sum(question.points for question in source.questions):g}\n" in printed
    assert "reflection-limit (points: 2)" in printed
    return source.course.root / "dist" / f"{LAB}-gradescope.zip"


@pytest.fixture(scope="module")
def container(bubblewrap: None, archive: Path, tmp_path_factory: pytest.TempPathFactory) -> Container:
    require("root")  # Gradescope runs the autograder as root.
    return Container(tmp_path_factory.mktemp("container"), archive)


@pytest.fixture
def unpacked(archive: Path, tmp_path: Path) -> Path:
    with zipfile.ZipFile(archive) as opened:
        opened.extractall(tmp_path / "source", [name for name in opened.namelist() if not name.startswith("code/")])
    for name in ("submission", "results"):
        (tmp_path / name).mkdir()
    return tmp_path


def notebook(source: Source, edit: Callable[[str], str], tasks: set[str] = TASKS) -> bytes:
    """Return a solved notebook in which the cell that defines `encode` is edited."""
    filled = solved(source.released, source.notebook, tasks)
    (cell,) = (cell for cell in filled.cells if cell.metadata.get("nbgrader", {}).get("grade_id") == "encode")
    cell.source = edit(cell.source)
    return nbformat.writes(filled).encode()


def test_the_archive_has_the_scripts_at_its_root_and_no_secret_or_solution(source: Source, archive: Path) -> None:
    with zipfile.ZipFile(archive) as opened:
        files = {name: opened.read(name) for name in opened.namelist()}
        assert all(opened.getinfo(name).external_attr >> 16 & 0o111 for name in ("setup.sh", "run_autograder"))
    assert archive.stat().st_mode & 0o077 == 0
    assert not any(source.course.secret in content or SIZE_CHECK.encode() in content for content in files.values())
    assert not any("mutants" in name for name in files)
    assert not list(leaks(Path(__file__).parents[3], files))
    assert json.loads(files["settings.json"])["seeds"] == {asked.grade_id: asked.seed for asked in source.questions}


def test_invalid_options_are_refused(source: Source, tmp_path: Path) -> None:
    with pytest.raises(CourseError, match="not a package name"):
        archive_files(source, 40, Visibility.VISIBLE, ["pandas\n--no-index"])
    with pytest.raises(CourseError, match=r"ends in \.zip"):
        write_archive(tmp_path / "gradebook.db", {})
    (tmp_path / "folder.zip").mkdir()
    with pytest.raises(FolderError, match="Cannot write"):
        write_archive(tmp_path / "folder.zip", {})
    assert os.listdir(tmp_path) == ["folder.zip"]


@pytest.mark.parametrize("with_bubblewrap", [False, pytest.param(True, marks=pytest.mark.soak)])
def test_a_misnamed_buggy_intruder_reaches_nothing_and_loses_only_the_points_for_its_bug(
    source: Source, container: Container, with_bubblewrap: bool
) -> None:
    content = notebook(source, lambda code: code.replace(SIZE_CHECK, "if False:") + INTRUDER)
    run = container.run({"work/Untitled (1).ipynb": content}, with_bubblewrap=with_bubblewrap)
    assert f"Isolation: {'bubblewrap' if with_bubblewrap else 'an unprivileged user'}" in run.log
    assert not run.surviving_users
    failed = {name: entry for name, entry in run.scored.items() if entry["score"] < entry["max_score"]}
    assert list(failed) == ["check-encode: message size limit"], run
    assert "FrameTooLarge" in failed["check-encode: message size limit"]["output"]
    assert len(run.scored) == sum(map(len, source.weights.values()))
    assert run.results["score"] == sum(question.points for question in source.questions) - 1
    (visible,) = (entry for entry in run.results["tests"] if entry["visibility"] != "after_published")
    assert "Untitled (1).ipynb was graded" in visible["output"]
    assert "score" not in visible


@pytest.mark.soak
def test_the_scores_and_counterexamples_are_those_of_ds101_grade(source: Source, container: Container) -> None:
    content = notebook(source, lambda code: code.replace("len(payload).to", "len(message).to"), {"encode", "decoder"})
    (folder := source.course.folder("submitted") / "ada" / LAB).mkdir(parents=True)
    (folder / f"{LAB}.ipynb").write_bytes(content)
    prepared = prepare(source, "ada")
    grades = prepared.grades(execute(prepared.job))
    close_judge_process()
    expected = json.loads(encode(graded(source.questions, grades, Visibility.AFTER_PUBLISHED)))
    results = container.run({f"{LAB}.ipynb": content}).results
    assert results["score"] == sum(grade.points for grade in grades) > 0
    assert results["tests"] == expected["tests"]


@pytest.mark.soak
def test_an_endless_submission_is_stopped_and_held(source: Source, container: Container) -> None:
    path = container.autograder / "source" / "settings.json"
    settings = json.loads(original := path.read_bytes())
    settings["limits"]["notebook"] = 8
    path.write_text(json.dumps(settings), encoding="utf-8")
    try:
        run = container.run({f"{LAB}.ipynb": notebook(source, lambda _: "while True: __import__('time').sleep(1)")})
    finally:
        path.write_bytes(original)
    assert run.results["extra_data"] == {"needs_manual_review": True}
    assert "could not be graded automatically" in run.results["tests"][0]["output"]
    assert all("time limit" in entry["output"] for entry in run.scored.values())
    assert not run.surviving_users


@pytest.mark.parametrize(
    ("name", "reason"), [("", "has no notebook"), ("lab01.pdf", "It contains lab01.pdf"), (f"{LAB}.ipynb", "notebook")]
)
def test_a_missing_or_corrupt_notebook_is_reported_immediately(unpacked: Path, name: str, reason: str) -> None:
    if name:
        (unpacked / "submission" / name).write_bytes(b'{"cells": [\xff')
    (results,) = grade_submission(unpacked)
    status, *entries = results["tests"]
    assert (status["status"], status["visibility"], results["score"]) == ("failed", "visible", 0)
    assert reason in status["output"]
    assert all("held for manual review" in entry["name"] for entry in entries)


def test_a_broken_autograder_still_writes_results(unpacked: Path) -> None:
    (unpacked / "source" / "settings.json").write_text("{", encoding="utf-8")
    main(unpacked)
    results = json.loads((unpacked / "results" / "results.json").read_bytes())
    assert results["extra_data"] == {"needs_manual_review": True}
    assert "internal error" in results["tests"][0]["output"]


def test_the_due_date_shows_the_points_of_a_hidden_test_but_not_its_details() -> None:
    questions = [Question(name, "", (), 2, 0, 0) for name in ("public", "secret")]
    grades = [QuestionGrade(asked.grade_id, 1, 2, (), f"{asked.grade_id} case", "", "", 0, 0) for asked in questions]
    results = graded(questions, grades, Visibility.AFTER_DUE_DATE, hidden_tests={"secret"})
    assert results["score"] == 2
    assert [(entry.get("score"), entry["output"], entry["visibility"]) for entry in results["tests"][1:]] == [
        (1, "public case", "after_due_date"),
        (1, DETAILS_LATER, "after_due_date"),
        (None, "secret case", "after_published"),
    ]


def test_a_held_grade_earns_nothing_and_its_text_stays_hidden(source: Source) -> None:
    question = source.questions[0]
    first, *others = source.weights[question.grade_id]
    verdicts = ((first, "broken"), *((title, "holds") for title in others))
    grade = QuestionGrade(question.grade_id, 1.0, question.points, verdicts, "", "", "", 0, 1)
    grade = held_for_review(replace(grade, explanations=((first, "\ud800\0<b>" * MAX_OUTPUT),)), "leaked")
    results = json.loads(encode(graded([question], [grade], Visibility.AFTER_PUBLISHED, run_notes=["leaked"])))
    status, *entries = results["tests"]
    assert (results["score"], results["test_output_format"]) == (0, "text")
    assert "leaked" not in status["output"]
    assert all("leaked" in entry["output"] and entry["visibility"] == "after_published" for entry in entries)
    assert all(len(entry["output"].encode()) < 2 * MAX_OUTPUT for entry in entries)
