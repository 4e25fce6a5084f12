"""Whichever write of a student's command fails, repeating the command gives the result of an undisturbed run."""

import asyncio
import json
import re
import shutil
from functools import cache, partial
from pathlib import Path
from types import SimpleNamespace

import pytest
from failing_writes import Command, Files, Run, accidents, files_in, run
from paths import ROOT
from typer.main import get_command
from typer.testing import CliRunner

from ds101.atomic_write import write_file
from ds101.checking import watch_command
from ds101.checking.editing.linked_file import create_starter
from ds101.checking.loading.linked_solution import prepare
from ds101.checking.saved_counterexamples import SavedCounterexamples
from ds101.checks import Register, jepsen
from ds101.cli import app
from ds101.errors import Ds101Error
from ds101.history import History
from ds101.labs import saved_files
from ds101.labs.specification import find_lab
from ds101.student_copy import start
from ds101.student_copy.originals import ORIGINALS, SUFFIX
from ds101.trace import Trace
from ds101.widgets import answers

pytestmark = pytest.mark.needs("posix")  # Windows has no limit on the size of files.

LAB = "labs/lab01-framing/lab01-framing.ipynb"
NOTEBOOK = Path(Path(LAB).name)
FILE = NOTEBOOK.with_suffix(".py")
CHECK = ("check", "lab01", "--only", "frame format")
BUG = "return len(message).to_bytes(4, 'big') + message.encode()"
EXPLANATION = re.compile("File too large|Permission denied|disk space")
SCENARIOS = []


def scenario(prepare_folder):
    """Register a function that fills the working directory, and returns the command to test."""
    SCENARIOS.append(prepare_folder)
    return prepare_folder


def ds101(*arguments: str) -> tuple[int, str]:
    try:
        result = CliRunner().invoke(app, arguments, catch_exceptions=False)
    except Ds101Error as error:  # `main` prints these without a traceback.
        return 1, str(error)
    return result.exit_code, result.output


def call(function, *arguments, expected=OSError) -> tuple[int, str]:
    try:
        function(*arguments)
    except expected as error:
        return 1, str(error)
    return 0, ""


def edit(path: Path, old: str, new: str) -> None:
    assert old in path.read_text(encoding="utf-8")
    path.write_text(path.read_text(encoding="utf-8").replace(old, new, 1), encoding="utf-8")


def notebook(text: str) -> bytes:
    cell = {"cell_type": "markdown", "id": "text", "metadata": {}, "source": text}
    return json.dumps({"cells": [cell], "metadata": {}, "nbformat": 4, "nbformat_minor": 5}).encode()


def release(folder: Path) -> Path:
    """Write a course with one chapter and one lab."""
    for name in (LAB, "course/00-start-here.ipynb", "course/map.toml"):
        write_file(folder / name, (ROOT / name).read_bytes())
    return folder


@scenario
def first_start(monkeypatch):
    monkeypatch.setattr(start, "MATERIAL", release(Path("../material").resolve()))
    return partial(ds101, "start", "mine")


@scenario
def first_progress(monkeypatch):
    first_start(monkeypatch)
    monkeypatch.setattr(start, "default_folder", Path.cwd)
    return partial(ds101, "progress")


@scenario
def upgrade(monkeypatch):
    material = Path("../material").resolve()
    monkeypatch.setattr(start, "MATERIAL", material)
    for version in ("old", "new"):
        shutil.rmtree(material, ignore_errors=True)
        for name in ("course/01-edited.ipynb", f"course/02-{version}-name.ipynb", LAB):
            write_file(material / name, notebook(version))
        if version == "old":
            ds101("start", ".")
    edit(Path("course/01-edited.ipynb"), "old", "mine")
    return partial(ds101, "start", ".")


@scenario
def bundle_with_a_deleted_lab(_):
    release(Path())
    Path("pyproject.toml").touch()
    shutil.rmtree("labs")
    for name in (LAB, "labs/lab01-framing/a.csv", "labs/lab01-framing/z.csv"):
        write_file(Path(ORIGINALS, name + SUFFIX), notebook(name))
    return partial(ds101, "start")


@scenario
def check_of_a_notebook(_):
    shutil.copy(ROOT / LAB, NOTEBOOK)
    edit(NOTEBOOK, "raise NotYet", BUG)
    return partial(ds101, *CHECK)


@scenario
def check_with_steps(monkeypatch):
    check_of_a_notebook(monkeypatch)
    ds101("check", "lab01", "--only", "encode")
    edit(NOTEBOOK, BUG, "return b''")
    return partial(ds101, "check", "lab01", "--only", "encode")


@scenario
def first_watch(monkeypatch):
    class CheckInThisProcess:
        process = SimpleNamespace(poll=lambda: 0)

        def __init__(self, _, check):
            self.send = lambda solution: check(**solution._asdict())
            self.stop = lambda: None

    def poll_until_checked(watcher, poll=watch_command._Watcher.poll):
        poll(watcher)
        poll(watcher)
        raise KeyboardInterrupt

    monkeypatch.setattr(watch_command, "_CheckProcess", CheckInThisProcess)
    monkeypatch.setattr(watch_command._Watcher, "poll", poll_until_checked)
    return partial(check_of_a_notebook(monkeypatch), "--watch")


@scenario
def check_of_a_linked_file(_):
    shutil.copy(ROOT / LAB, NOTEBOOK)
    edit(create_starter(NOTEBOOK), "raise NotYet", BUG)
    return partial(ds101, *CHECK)


@scenario
def forced_check(monkeypatch):
    command = check_of_a_linked_file(monkeypatch)
    edit(NOTEBOOK, "raise NotYet", "only_in_notebook = 1")
    return partial(command, "--force")


@scenario
def check_of_a_renamed_file(monkeypatch):
    command = check_of_a_linked_file(monkeypatch)
    command()
    edit(FILE.rename("framing.py"), BUG, f"{BUG}  # later")
    return command


@scenario
def debugger(_):
    solution = "from gauge_lab import Overwriting\n\nclass Gauge(Overwriting):\n    pass\n"
    Path("solution.py").write_text(solution, encoding="utf-8")
    command = partial(ds101, "check", "lab96", "solution.py", "--debugger", "run.html")
    assert "Wrote the debugger" in command()[1]
    Path("run.html").write_text("earlier", encoding="utf-8")
    return command


@scenario
def failed_seed(_):
    lab = find_lab("lab01")
    return partial(call, lambda: SavedCounterexamples(lab, Path()).add_seed(lab.properties[0], 7), expected=())


@scenario
def judge(_):
    Path("history").write_text("0 :invoke :read nil\n0 :ok :read 1\n", encoding="utf-8")
    Path("report.html").write_text("earlier", encoding="utf-8")
    return partial(ds101, "judge", "history", "--svg", "timeline.svg", "--html", "report.html")


@scenario
def saved_trace(_):
    Trace([], ("earlier",)).save("trace.json")
    return partial(call, Trace([], ("n1", "n2")).save, "trace.json")


@scenario
def saved_history(_):
    Path("earlier.edn").write_text("{:process 0, :type :invoke, :f :write, :value 1}\n", encoding="utf-8")
    history = History(jepsen.read("earlier.edn"))
    return partial(call, jepsen.write, history, "earlier.edn", Register())


@scenario
def answer(monkeypatch):
    monkeypatch.setattr(answers, "_answers", {})
    monkeypatch.delenv(answers.IGNORE_SAVED, raising=False)
    answers.save("q1", "yes")
    return partial(call, answers.save, "q2", "no", expected=())


@scenario
def saves_in_jupyterlab(_):
    from jupyter_server.services.contents.checkpoints import AsyncCheckpoints
    from nbformat.sign import MemorySignatureStore, NotebookNotary
    from tornado.web import HTTPError

    from ds101.student_copy.server import CourseFiles

    class JupytersOwnCheckpoints(AsyncCheckpoints):
        async def list_checkpoints(self, path):
            return [path]

    notary = NotebookNotary(secret=b"test", store_factory=MemorySignatureStore)
    files = CourseFiles(root_dir=str(Path.cwd()), notary=notary, checkpoints_class=JupytersOwnCheckpoints)
    NOTEBOOK.write_bytes(notebook("earlier"))

    async def save():
        for name in (NOTEBOOK.name, "in-tab.ipynb"):
            await files.save({"type": "notebook", "content": json.loads(notebook("later"))}, name)
        await files.save({"type": "file", "format": "base64", "content": "b24gZGlzaw=="}, "on-disk.ipynb")

    return partial(call, lambda: asyncio.run(save()), expected=HTTPError)


@scenario
def corrected_lab(_):
    from nbgrader.coursedir import CourseDirectory
    from nbgrader.exchange import ExchangeError

    from autograder.grading.assignments.hub_files.ds101_exchange import FetchWithCorrections

    fetch = FetchWithCorrections(coursedir=CourseDirectory(course_id="ds101", assignment_id="votes"))
    fetch.src_path, fetch.dest_path = "../released", "labs/votes"
    for version in ("old", "new"):
        for name in ("votes.ipynb", "edited.csv", "unchanged.csv"):
            write_file(Path(fetch.src_path, name), notebook(version))
        if version == "old":
            fetch.copy_files()
    for name in ("votes.ipynb", "edited.csv"):
        edit(Path(fetch.dest_path, name), "old", "mine")
    return partial(call, fetch.copy_files, expected=ExchangeError)


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch, brief_analysis, gauge):
    (folder := tmp_path.resolve() / "student").mkdir()
    monkeypatch.chdir(folder)
    monkeypatch.delenv(saved_files.IGNORE_SAVED)
    monkeypatch.setattr(start, "open_jupyterlab", lambda *_: None)
    monkeypatch.setattr("typer.testing._get_command", cache(get_command))
    yield folder
    saved_files.unwritten.clear()


def essence(files: Files) -> set[tuple[str, object]]:
    """Return the files without their times. A backup counts by its content, wherever it is and however often."""
    kept = set()
    for name, content in files.items():
        if content is None or name.endswith(".part"):
            continue
        if name.endswith(".txt") or "before-corrections" in name:
            kept.add(("backup", content))
        elif re.search(r"/lab\d\d-\w{16}\.json$", name) and content.endswith(b"}"):
            saved = json.loads(content)  # A check saves a run as soon as it is found, and again once it is shrunk.
            kept.add(("counterexample", (saved["title"], saved["original"] or saved["shown"], saved.get("seed"))))
        else:
            kept.add((name, content))
    return kept


def lines(finished: Run) -> set[str]:
    return set(re.sub(r"\d\d:\d\d:\d\d", "", finished.output).splitlines())


def in_new_process(command: Command) -> tuple[int, str]:
    saved_files.unwritten.clear()
    return command()


# `first_watch` and `forced_check` make the writes of these scenarios too.
REPETITIONS = (check_of_a_notebook, check_of_a_linked_file)
CASES = [pytest.param(case, marks=[pytest.mark.soak] * (case in REPETITIONS)) for case in SCENARIOS]


@pytest.mark.slow
@pytest.mark.parametrize("prepare_folder", CASES, ids=lambda function: function.__name__)
def test_a_command_recovers_from_the_failure_of_any_write(prepare_folder, folder, monkeypatch):
    command = partial(in_new_process, prepare_folder(monkeypatch))
    monkeypatch.chdir(folder.parent)
    initial = files_in(folder)
    # A run that survives an accident has done some of its work, so its repetition may be like a second run.
    once = run(command, folder, initial)
    twice = run(command, folder, once.files)
    assert essence(once.files) != essence(initial), once.output
    complete = essence(initial) | essence(once.files) | essence(twice.files)
    repeated = []
    for accident, files, failed in accidents(command, folder, once):
        if failed:
            assert "Traceback" not in failed.output, accident
            assert failed.status == once.status or EXPLANATION.search(failed.output), accident
            assert not [name for name in files if name.endswith(".part")], accident
        assert not [name for name, _ in essence(files) - complete], f"Partial files remain after {accident}"
        if files in repeated:
            continue
        repeated.append(files)
        again = run(command, folder, files)
        assert again.status == once.status, accident
        assert lines(once) & lines(twice) <= lines(again) <= lines(once) | lines(twice), accident
        assert essence(once.files) & essence(twice.files) <= essence(again.files) <= complete, accident


def test_an_edit_after_an_accident_is_no_conflict(folder, monkeypatch):
    check_of_a_linked_file(monkeypatch)
    prepare("lab01", FILE)
    edit(FILE, BUG, "second = 2")
    command = partial(in_new_process, partial(call, prepare, "lab01", FILE, expected=Ds101Error))
    monkeypatch.chdir(folder.parent)
    for accident, files, failed in accidents(command, folder, run(command, folder, files_in(folder))):
        if not failed or failed.status:  # A check that succeeds without its history leaves a conflict, which is safe.
            edited = files | {FILE.name: files[FILE.name].replace(b"second", b"third")}
            assert run(command, folder, edited).status == 0, accident
