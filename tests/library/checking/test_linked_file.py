"""A lab is written in a Python file, and `ds101 check` copies its code to the notebook."""

import platform
import random
import shutil
import signal
import subprocess
import sys
from contextlib import chdir
from pathlib import Path

import nbformat
import psutil
import pytest
from lab_notebooks import WITH_TASKS, checks_of, released, tasks_of

from ds101.checking.editing import linked_file as linking
from ds101.checking.editing.linked_file import create_starter, linked_file, outdated_warning
from ds101.checking.loading.linked_solution import prepare
from ds101.errors import Mistake
from ds101.labs import check
from ds101.labs.saved_files import FOLDER
from ds101.student_copy.home_page import home_page

NOTEBOOK = Path("lab12-leader-election.ipynb")
FILE = NOTEBOOK.with_suffix(".py")


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def start(notebook=None):
    nbformat.write(notebook or released("lab12"), NOTEBOOK)
    create_starter(NOTEBOOK)
    return copy()


def copy(**options):
    prepare("lab12", FILE, **options)
    assert outdated_warning("lab12", NOTEBOOK) == ""
    notebook = nbformat.read(NOTEBOOK, as_version=4)
    nbformat.validate(notebook)
    return notebook


def text(path=FILE):
    return path.read_text(encoding="utf-8")


def edit(old, new, path=FILE):
    assert old in text(path)
    temporary = Path("saved.tmp")
    temporary.write_text(text(path).replace(old, new, 1), encoding="utf-8")
    temporary.replace(path)


@pytest.mark.parametrize("lab", WITH_TASKS)
def test_an_untouched_starter_changes_no_cell(lab):
    notebook = released(lab)
    copied = start(notebook)
    assert copied.cells == notebook.cells
    assert copied.metadata.ds101 == notebook.metadata.ds101
    assert "operate(" not in text()


def test_a_starter_overwrites_no_file():
    FILE.write_text("mine = 1", encoding="utf-8")
    nbformat.write(released("lab12"), NOTEBOOK)
    assert create_starter(NOTEBOOK) == linked_file(NOTEBOOK) != FILE
    assert text() == "mine = 1"


@pytest.mark.parametrize("seed", range(4))
def test_code_that_is_added_anywhere_arrives_once_and_in_order(seed):
    dice, original = random.Random(seed), released("lab12")
    if seed % 2:  # An instructor's lab may have read-only imports, and an old notebook has no IDs.
        imports = next(cell for cell in original.cells if "import NotYet" in cell.source)
        imports.metadata.nbgrader = {"grade_id": "imports", "locked": True}
        original.nbformat_minor = 4
        for cell in original.cells:
            del cell["id"]
    start(original)
    starter = text()
    for _ in range(3):
        lines = starter.split("\n")
        for number in range(8):
            places = [index for index, line in enumerate(lines) if line.startswith(("# ", "own"))]
            addition = dice.choice(["", "# %%\n", "#%% title\n\n"]) + f"own{number} = 'é'"
            lines.insert(dice.choice([*places, len(lines)]), addition)
        FILE.write_text("\n".join(lines), encoding="utf-8-sig", newline="\r\n")
        notebook = copy()
        lines = FILE.read_text(encoding="utf-8-sig").split("\n")
        copied = [line for cell in notebook.cells for line in cell.source.split("\n") if line.endswith("'é'")]
        assert copied == [line for line in lines if line.endswith("'é'")]
        for cell in prepare("lab12", FILE).cells:
            if cell.listing:
                assert all(line in ("", lines[index]) for index, line in enumerate(cell.source.split("\n")))
        assert copy() == notebook
    FILE.write_text(starter, encoding="utf-8")
    assert [cell.source for cell in copy().cells] == [cell.source for cell in original.cells]


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("# %% cell: raft", "", "lacks the line `# %% cell: raft`"),
        ("# %% cell: raft", "# %% cell: raft\n# %% cell: voter", "once each and in this order"),
        ("# %% cell: raft", "# %% cell: raft\n# %%", "has no code below"),
        ("class Raft", "class class", r"\.py:\d+: This is not valid Python"),
        ("# ds101: Code", "# Code", "lacks its first line"),
        (NOTEBOOK.name, "other.ipynb", "not in the same folder"),
    ],
)
def test_a_damaged_file_is_explained_and_not_copied(old, new, message):
    start()
    before = NOTEBOOK.read_bytes()
    edit(old, new)
    with pytest.raises(Mistake, match=message):
        prepare("lab12", FILE)
    assert NOTEBOOK.read_bytes() == before


@pytest.mark.parametrize(("mark", "encoding"), [("\ufeff", "utf-16-le"), ("\ufeff", "utf-16-be"), ("", "cp1252")])
def test_a_file_that_python_cannot_decode_is_not_overlooked(mark, encoding):
    start()
    renamed = FILE.rename("raft.py")
    content = f"{mark}{text(renamed)}mine = 'Núñez'"
    renamed.write_text(content, encoding=encoding, errors="replace", newline="\r\n")
    before = renamed.read_bytes(), NOTEBOOK.read_bytes()
    assert linked_file(NOTEBOOK) == renamed
    assert "raft.py" in outdated_warning("lab12", NOTEBOOK)
    with pytest.raises(Mistake, match="Save it with the UTF-8 encoding"):
        prepare("lab12", renamed)
    assert (renamed.read_bytes(), NOTEBOOK.read_bytes()) == before


def test_a_file_that_declares_its_encoding_is_current_once_it_is_copied():
    start()
    FILE.write_text(f"# coding: cp1252\n{text()}mine = 'é'", encoding="cp1252")
    assert any("mine = 'é'" in cell.source for cell in copy().cells)


def test_a_file_can_be_renamed_but_not_duplicated():
    start()
    shutil.copy(FILE, "raft.py")
    with pytest.raises(Mistake, match="Keep one"):
        copy()
    FILE.unlink()
    assert linked_file(NOTEBOOK) == Path("raft.py")


def test_code_that_changed_in_the_notebook_is_replaced_only_by_force():
    start()
    edit("raise NotYet  #", "in_notebook = 1  #", NOTEBOOK)
    with pytest.raises(Mistake, match="but not in"):
        copy()
    edit("raise NotYet", "in_file = 1")
    with pytest.raises(Mistake, match="changed in both"):
        copy()
    assert "in_file" in tasks_of(copy(force=True))[0].source
    assert "in_notebook" in text(NOTEBOOK.with_suffix(".replaced.txt"))


def test_an_editor_can_save_answers_together_with_old_code():
    start()
    edit("raise NotYet", "first = 1")
    for stale in (copy(), released("lab12")):
        edit("raise NotYet", "later = 1")
        current = copy()
        checks_of(stale)[0].outputs = [nbformat.v4.new_output("stream", text="6 of 6")]
        nbformat.write(stale, NOTEBOOK)
        edit("YOUR ANSWER HERE", "My answer", NOTEBOOK)
        notebook = copy()
        assert tasks_of(notebook) == tasks_of(current)
        assert not checks_of(notebook)[0].outputs
        assert "My answer" in text(NOTEBOOK)


def receive_from_partner(path):
    Path("partner").mkdir()
    with chdir("partner"):
        start()
        edit("raise NotYet", "from_partner = 1")
        copy()
    shutil.copy("partner" / path, path)


@pytest.mark.parametrize(("is_edited", "has_history"), [(False, False), (False, True), (True, True)])
def test_a_notebook_from_another_folder_is_replaced_only_by_force(is_edited, has_history):
    start()
    receive_from_partner(NOTEBOOK)
    if is_edited:
        edit("raise NotYet", "mine = 1")
    if not has_history:
        shutil.rmtree(FOLDER)
    for _ in range(2):
        with pytest.raises(Mistake, match="from another file, folder or computer"):
            copy()
    assert "from_partner" in text(NOTEBOOK)
    copy(force=True)
    assert "from_partner" in text(NOTEBOOK.with_suffix(".replaced.txt"))


@pytest.mark.parametrize("is_writable", [True, False])
def test_an_edited_file_without_a_history_keeps_a_copy_of_the_notebooks_code(is_writable):
    start()
    receive_from_partner(NOTEBOOK)
    shutil.rmtree(FOLDER)
    if not is_writable:
        Path(FOLDER).touch()
    edit("raise NotYet", "mine = 1")
    assert ".replaced.txt" in prepare("lab12", FILE).notes[-1]
    assert "from_partner" in text(NOTEBOOK.with_suffix(".replaced.txt"))


def test_code_can_be_restored_after_the_file_itself_was_overwritten():
    start()
    edit("raise NotYet", "mine = 1")
    finished = copy()
    receive_from_partner(FILE)
    note = prepare("lab12", FILE).notes[-1]
    shutil.copy(note.removeprefix("Its previous code is in ").removesuffix("."), FILE)
    assert copy(force=True).cells == finished.cells


@pytest.mark.parametrize("size", [0, 100])
def test_a_partial_backup_from_an_earlier_release_is_completed_before_it_is_needed(size):
    start()
    starter = text()
    (backup,) = Path(FOLDER).glob("*.txt")
    backup.write_bytes(backup.read_bytes()[:size])
    edit("raise NotYet", "mine = 1")
    copy()
    assert text(backup) == starter


@pytest.mark.parametrize("newline", [b"\n", b"\r\n"])
def test_a_partial_starter_from_an_earlier_release_is_completed_and_changes_no_cell(newline):
    notebook = released("lab12")
    tasks_of(notebook)[-1].source += "\nmine = 1\nname = 'é'"
    nbformat.write(notebook, NOTEBOOK)
    starter = text(create_starter(NOTEBOOK))
    content = starter.encode().replace(b"\n", newline)
    for size in (0, 10, 60, 2048, content.rindex(b"name = "), content.rindex("é".encode()) + 1):
        shutil.rmtree(FOLDER, ignore_errors=True)
        nbformat.write(notebook, NOTEBOOK)
        FILE.write_bytes(content[:size])
        assert (linked_file(NOTEBOOK) or create_starter(NOTEBOOK)) == FILE
        assert copy().cells == notebook.cells
        assert text() == starter
    FILE.write_bytes(content[: content.rindex(b"name = ")])  # After a check, this is an edit.
    assert tasks_of(copy())[-1].source.endswith("mine = 1")


def test_an_old_file_that_brings_back_stubs_gets_a_warning():
    start()
    edit("raise NotYet", "mine = 1")
    copy()
    edit("mine = 1", "raise NotYet")
    assert "has more stubs than before" in prepare("lab12", FILE).notes[-1]


def test_an_answer_that_is_saved_during_the_copy_is_not_overwritten(monkeypatch):
    start()
    edit("raise NotYet", "mine = 1")
    monkeypatch.setattr(shutil, "copymode", lambda *_: edit("YOUR ANSWER HERE", "My answer", NOTEBOOK))
    with pytest.raises(Mistake, match="Another program has just saved"):
        copy()
    assert "My answer" in text(NOTEBOOK)
    assert not list(Path().glob(".*.part"))


@pytest.mark.parametrize("kernel", [None, "3.9.1", "3.99.0"])
def test_copying_records_the_version_of_python_and_keeps_a_newer_one(kernel):
    notebook = released("lab12")
    notebook.metadata.language_info.version = kernel
    metadata = start(notebook).metadata
    assert metadata.ds101_file.python == platform.python_version()
    assert metadata.language_info.version == (kernel if kernel == "3.99.0" else platform.python_version())


def test_the_warm_up_stays_in_the_notebook():
    start(released("lab02"))
    assert "WarmUp" not in text()
    edit("self.totals = {}", "self.totals = dict()", NOTEBOOK)
    edit("raise NotYet", "mine = 1")
    assert "mine = 1" in tasks_of(copy())[0].source
    assert "self.totals = dict()" in text(NOTEBOOK)


def test_an_older_file_still_copies_its_warm_up(monkeypatch):
    with monkeypatch.context() as older:
        older.setattr(linking, "end_of_warm_up", lambda _: 0)
        before = start(released("lab02"))
    edit("self.totals = {}", "self.totals = dict()")
    assert "does not check the warm-up" in prepare("lab02", FILE).notes[-1]
    assert "self.totals = dict()" in text(NOTEBOOK)
    assert len(copy().cells) == len(before.cells)


def test_the_notebook_keeps_its_imports_and_does_not_run_a_main_block():
    start()
    edit("NotYet, check", "NotYet\nif __name__ == '__main__':\n    raise SystemExit")
    names = {}
    exec(next(cell.source for cell in copy().cells if "SystemExit" in cell.source), {"__name__": "__main__"}, names)
    assert names["check"] is check


@pytest.mark.parametrize("definition", ["LIMIT = 1", "LOW, LIMIT = 0, 1", "HIGH = LIMIT = 1", "if True: LIMIT = 1"])
def test_a_helper_below_a_later_task_gets_a_note(definition):
    start()
    edit("raise NotYet", "print(LIMIT)")
    edit("class Raft", f"{definition}\nclass Raft")
    assert "Move it above the line `# %% cell: voter`" in prepare("lab12", FILE).notes[-1]


def test_an_outdated_notebook_is_reported_wherever_the_student_looks(tmp_path, capsys):
    def encode(message):
        return b""

    notebook = Path("lab01-framing.ipynb")
    nbformat.write(released("lab01"), notebook)
    edit("raise NotYet", "pass", create_starter(notebook))
    check("lab01", encode, only="message size limit")
    for output in (capsys.readouterr().out, *prepare("lab01", notebook).notes, home_page(tmp_path, "course")):
        assert "does not have the code" in output


@pytest.mark.needs("posix")  # nbgrader's exchange does not support Windows.
def test_nbgrader_submits_only_a_current_notebook(tmp_path, monkeypatch):
    from nbgrader.coursedir import CourseDirectory
    from nbgrader.exchange import ExchangeError, ExchangeFactory
    from traitlets.config.loader import PyFileConfigLoader

    from autograder.grading.assignments.bundle_contents import STUDENT_CONFIG

    Path("config.py").write_text(STUDENT_CONFIG.format(course_id="ds101"), encoding="utf-8")
    config = PyFileConfigLoader("config.py", str(tmp_path)).load_config()
    course = CourseDirectory(config=config, assignment_id=NOTEBOOK.stem)
    submit = ExchangeFactory(config=config).Submit(config=config, coursedir=course)
    folder = tmp_path / "labs" / NOTEBOOK.stem
    folder.mkdir(parents=True)
    monkeypatch.chdir(folder)
    start()
    edit("raise NotYet", "pass")
    with pytest.raises(ExchangeError, match="Nothing was submitted"):
        submit.init_src()
    copy()
    submit.init_src()
    (folder / "notebook-versions").mkdir()
    submit.do_copy(folder, tmp_path / "submission")
    assert [path.name for path in (tmp_path / "submission").glob("[ln]*") if path.suffix != ".py"] == [NOTEBOOK.name]


@pytest.mark.subprocess
@pytest.mark.needs("posix")  # The test sends SIGINT.
def test_a_save_restarts_an_endless_check_and_stopping_updates_the_notebook():
    nbformat.write(released("lab12"), NOTEBOOK)
    helper = Path("helper.py")
    helper.write_text("import os, threading\nos.write(1, b'first run\\n')\nthreading.Event().wait()", encoding="utf-8")
    edit("class Voter(", "import helper\\nclass Voter(", NOTEBOOK)
    # A test run in the background inherits an ignored SIGINT.
    code = "import signal, ds101.cli; signal.signal(signal.SIGINT, signal.default_int_handler); ds101.cli.main()"
    command = [sys.executable, "-c", code, "check", "lab12", "--watch"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8") as watcher:
        try:
            assert "first run\n" in watcher.stdout
            edit("first", "second", helper)
            assert "second run\n" in watcher.stdout
            children = psutil.Process(watcher.pid).children()
            edit("raise NotYet", "last_edit = 1")
            watcher.send_signal(signal.SIGINT)
            assert "Traceback" not in watcher.stdout.read()
            assert watcher.wait() == 0
        finally:
            watcher.kill()
    assert "last_edit" in text(NOTEBOOK)
    assert not any(child.is_running() and child.status() != psutil.STATUS_ZOMBIE for child in children)
