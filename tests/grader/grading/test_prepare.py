"""Every submission becomes either a job with the instructor's locked cells, or a refusal with a reason."""

import copy
import json
import os
import random
import resource
import socket
import string
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

import nbformat
import pytest
from grading_course import LAB, make_course, released, submit
from nbformat import NotebookNode
from nbgrader.utils import compute_checksum

from autograder.grading.assignments.edits import cells_by_name
from autograder.grading.assignments.questions import questions_of, seed_for
from autograder.grading.assignments.source import Source, open_source
from autograder.grading.course import Course, CourseError, open_course
from autograder.grading.submissions import submission_files
from autograder.grading.submissions.prepare import Prepared, Refused, prepare

pytestmark = pytest.mark.grading
MANY_CELLS = b'{"nbformat": 4, "cells": [' + b"{}," * 1500 + b"{}]}"
OVERSIZED = b" " * (submission_files.MAX_NOTEBOOK_BYTES + 1)


@pytest.fixture(scope="module")
def course(tmp_path_factory: pytest.TempPathFactory) -> Course:
    return make_course(tmp_path_factory.mktemp("prepare"))


@pytest.fixture(scope="module")
def source(course: Course) -> Iterator[Source]:
    with open_source(course, LAB) as source:
        yield source


@pytest.fixture
def student(request: pytest.FixtureRequest) -> str:
    """Return a student ID that is unique to the test."""
    return "".join(letter for letter in request.node.name if letter in string.ascii_letters)[:100]


def prepared(source: Source, student: str, work: NotebookNode | dict | None = None) -> tuple[NotebookNode, Prepared]:
    """Submit any `work` and prepare it, assert that the notebook is valid with intact locked cells, and return both."""
    if work:
        submit(source.course, student, notebook=json.dumps(work).encode())
    result = prepare(source, student)
    assert isinstance(result, Prepared), result.reason
    notebook = nbformat.reads(result.job.notebook.decode(), as_version=4)
    nbformat.validate(notebook)
    cells = cells_by_name(notebook)
    for name, cell in source.released_cells.items():
        if cell.metadata.nbgrader.locked:
            assert cells[name].source == cell.source
            assert cells[name].metadata.nbgrader.points == cell.metadata.nbgrader.points
    return notebook, result


def refused(source: Source, student: str) -> str:
    result = prepare(source, student)
    assert isinstance(result, Refused)
    return result.reason


def cell_of(notebook: NotebookNode, name: str) -> NotebookNode:
    return next(cell for cell in notebook.cells if cell.metadata.get("nbgrader", {}).get("grade_id") == name)


def test_an_unchanged_release_becomes_a_job_without_hidden_tests(source: Source, student: str) -> None:
    notebook, result = prepared(source, student, released())
    assert result.notes == ()
    assert [cell.source for cell in notebook.cells] == [cell.source for cell in released().cells]
    assert b"2081, 1" not in result.job.notebook
    assert b"HIDDEN" not in result.job.notebook


def test_a_deleted_test_cell_is_restored_after_its_task(source: Source, student: str) -> None:
    notebook = released()
    notebook.cells.remove(cell_of(notebook, "check-decoder"))
    restored, result = prepared(source, student, notebook)
    names = [cell.metadata.get("nbgrader", {}).get("grade_id") for cell in restored.cells]
    assert names.index("check-decoder") == names.index("decoder") + 1
    assert result.notes == ("The cell check-decoder was missing and has been restored.",)


def test_a_locked_cell_of_an_earlier_release_is_not_an_edit(course: Course, source: Source, student: str) -> None:
    notebook = released()
    for cell in notebook.cells:
        if cell.metadata.get("nbgrader", {}).get("locked"):
            cell.source = f"# An earlier release had another comment above this check.\n{cell.source}"
            cell.metadata.nbgrader.checksum = compute_checksum(cell)
    submit(course, student, notebook=notebook)
    prepared = prepare(source, student)
    assert (prepared.notes, prepared.review_reasons) == ((), {})
    assert b"An earlier release" not in prepared.job.notebook


def test_an_edited_test_cell_is_restored(source: Source, student: str) -> None:
    notebook = released()
    cell_of(notebook, "check-decoder").source = "30"
    _, result = prepared(source, student, notebook)
    assert result.notes == ("The locked cell check-decoder was edited and has been restored.",)


@pytest.mark.parametrize(
    "settings",
    [
        {"points": 1000}, {"grade": False}, {"locked": False}, {"solution": True}, {"schema_version": 1},
        {"schema_version": 99}, {"schema_version": "x"}, {"task": True}, {"checksum": "0"}, {"cell_type": "markdown"},
        {"points": "many"}, {"points": None}, {"more": {"of": "it"}},
    ],
    ids=str,
)  # fmt: skip
def test_changed_cell_metadata_is_restored(source: Source, student: str, settings: dict[str, object]) -> None:
    notebook = released()
    for name in ("check-decoder", "decoder", "reflection-limit"):
        cell_of(notebook, name).metadata.nbgrader.update(settings)
    prepared(source, student, notebook)


def test_a_changed_cell_type_is_restored(source: Source, student: str) -> None:
    notebook = released()
    for name, kind in (("check-decoder", "markdown"), ("reflection-limit", "code"), ("encode", "raw")):
        cell_of(notebook, name)["cell_type"] = kind
    repaired, result = prepared(source, student, notebook)
    assert cell_of(repaired, "check-decoder").cell_type == "code"
    assert cell_of(repaired, "reflection-limit").cell_type == "markdown"
    assert cell_of(repaired, "encode").source == cell_of(released(), "encode").source
    assert len(result.notes) == 3


def test_the_last_of_several_cells_with_the_same_name_counts(source: Source, student: str) -> None:
    notebook = released()
    duplicate = copy.deepcopy(cell_of(notebook, "encode"))
    duplicate.source, duplicate.id = "def encode(message): return b''", "another"
    notebook.cells.append(duplicate)
    single, result = prepared(source, student, notebook)
    assert cell_of(single, "encode").source == duplicate.source
    assert result.notes == ("Several cells are named encode, so the last one that contains work counts.",)


def test_a_cell_with_an_unknown_name_becomes_a_plain_cell(source: Source, student: str) -> None:
    notebook = released()
    extra = nbformat.v4.new_code_cell("1 / 0")
    extra.metadata.nbgrader = cell_of(notebook, "check-serve").metadata.nbgrader | {"grade_id": "my-own", "points": 99}
    notebook.cells.append(extra)
    plain, _ = prepared(source, student, notebook)
    assert "nbgrader" not in plain.cells[-1].metadata


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (b"", "The notebook is not valid JSON: it is truncated or corrupted at line 1."),
        (b'{"cells": [', "The notebook is not valid JSON: it is truncated or corrupted at line 1."),
        (b"\xff\xfe\x00", "The notebook is corrupted: it is not valid UTF-8 text."),
        (b"[]", "The file is not a notebook: it contains some other kind of JSON."),
        (b"[" * 100_000, "The notebook is not valid JSON, or is too complex to parse."),
        (b'{"cells": ' + b"9" * 5000 + b"}", "The notebook is not valid JSON, or is too complex to parse."),
        (b'{"nbformat": 4}', "The notebook is corrupted: it has no list of cells. Save it again in JupyterLab."),
        (b'{"nbformat": "x"}', "The notebook has format version x, but version 4 is required."),
        (b'{"nbformat": 7, "cells": []}', "The notebook has format version 7, but version 4 is required."),
        (MANY_CELLS, "The notebook has 1,501 cells, but the limit is 1,000."),
        (OVERSIZED, f"{LAB}.ipynb is too large: the limit is 16,777,216 bytes."),
    ],
    ids=range(11),
)  # fmt: skip
def test_an_invalid_notebook_is_refused_with_a_reason(
    course: Course, source: Source, student: str, content: bytes, reason: str
) -> None:
    submit(course, student, notebook=content)
    assert refused(source, student) == reason


def test_a_missing_notebook_is_reported_with_the_files_that_were_submitted(
    course: Course, source: Source, student: str
) -> None:
    folder = submit(course, student)
    (folder / f"{LAB}.ipynb").rename(folder / "lab01.txt")
    assert refused(source, student) == f"The submission has no notebook for {LAB}. It contains do.txt, lab01.txt."


def test_a_version_3_notebook_is_read(source: Source, student: str) -> None:
    old = nbformat.convert(released(), 3)
    prepared(source, student, old)


@pytest.mark.parametrize(
    "cell",
    [
        None, 7, {}, {"cell_type": "heading"}, {"cell_type": "code"}, {"cell_type": "code", "source": 5},
        {"cell_type": "code", "source": ["a", None]}, {"cell_type": "code", "source": "x", "metadata": []},
        {"cell_type": "code", "source": "\ud800\x00", "outputs": "none", "execution_count": "x"},
        {"cell_type": "markdown", "source": "x", "metadata": {"nbgrader": []}},
        {"cell_type": "markdown", "source": "x", "metadata": {"nbgrader": {"grade_id": ["encode"]}}},
        {"cell_type": "markdown", "source": "x", "attachments": {"a.png": {"text/html": "<script>"}}},
        {"cell_type": "raw", "source": "<p>", "metadata": {"raw_mimetype": "text/html", "tags": ["a\"b", "c", "c"]}},
        {"cell_type": "code", "source": "x", "id": "not an id!"}, {"cell_type": "code", "source": "x", "id": 9},
    ],
    ids=range(15),
)  # fmt: skip
def test_a_malformed_cell_does_not_prevent_grading(source: Source, student: str, cell: object) -> None:
    raw = json.loads(nbformat.writes(released()))
    raw["cells"].insert(3, cell)
    raw["metadata"] = {"kernelspec": {"name": "bash"}, "language_info": 3}
    notebook, result = prepared(source, student, raw)
    assert notebook.metadata.kernelspec.name == "python3"
    assert b"text/html" not in result.job.notebook


def test_a_randomly_corrupted_notebook_never_raises(
    course: Course, source: Source, student: str, count: Callable[[int, int], int]
) -> None:
    intact = json.loads(nbformat.writes(released()))
    for seed in range(count(25, 500)):
        rng = random.Random(seed)
        raw = copy.deepcopy(intact)
        for _ in range(rng.randint(1, 6)):
            _corrupt(rng, raw)
        submit(course, student, notebook=json.dumps(raw).encode())
        result = prepare(source, student)
        if isinstance(result, Refused):
            assert "could not be prepared" not in result.reason, f"seed {seed}"
        else:
            prepared(source, student)


def _corrupt(rng: random.Random, raw: object) -> None:
    """Replace a randomly chosen value in a notebook's JSON."""
    while isinstance(raw, dict | list) and raw:
        key = rng.choice(list(raw) if isinstance(raw, dict) else range(len(raw)))
        inside = raw[key]
        if not isinstance(inside, dict | list) or rng.random() < 0.2:
            raw[key] = rng.choice([None, 3, -1.5, "x", [], {}, ["y"], {"nbgrader": {}}, True, "encode", "code"])
            return
        raw = inside


def test_the_students_files_are_kept_and_the_labs_files_are_restored(course: Course, student: str) -> None:
    (course.root / "solutions" / LAB / "given.txt").write_text("as it was", encoding="utf-8")
    try:
        with open_source(course, LAB) as source:
            folder = submit(course, student)
            (folder / "given.txt").write_text("as it should not be", encoding="utf-8")
            (folder / "data").mkdir()
            (folder / "data" / "ünï code.csv").write_text("1,2", encoding="utf-8")
            (folder / "timestamp.txt").write_text("2026-10-12 10:00:00 UTC", encoding="utf-8")
            _, result = prepared(source, student)
    finally:
        (course.root / "solutions" / LAB / "given.txt").unlink()
    files = dict(result.job.files)
    assert files["given.txt"] == b"as it was"
    assert files["data/ünï code.csv"] == b"1,2"
    assert result.timestamp == "2026-10-12 10:00:00 UTC"
    assert not [name for name in files if name.endswith(".ipynb") or name == "timestamp.txt"]


def test_links_devices_and_pipes_are_skipped(course: Course, source: Source, student: str, tmp_path: Path) -> None:
    secret = tmp_path / "secret.txt"
    secret.write_text("the solution", encoding="utf-8")
    folder = submit(course, student)
    (folder / "link.txt").symlink_to(secret)
    (folder / "folder").symlink_to(tmp_path)
    (folder / "null").symlink_to("/dev/null")
    os.mkfifo(folder / "pipe")
    with socket.socket(socket.AF_UNIX) as listener:
        os.chdir(folder)
        listener.bind("socket")
        os.chdir("/")
        _, result = prepared(source, student)
    assert not {"link.txt", "folder/secret.txt", "null", "pipe", "socket"} & dict(result.job.files).keys()
    assert "Left out: link.txt is a symbolic link, and those are not followed." in result.notes
    assert "Left out: pipe is not a plain file." in result.notes


@pytest.mark.parametrize("what", ["notebook", "lab", "student"])
def test_a_link_in_place_of_a_submission_is_not_followed(
    course: Course, source: Source, student: str, tmp_path: Path, what: str
) -> None:
    folder = submit(course, f"{student}-honest")
    student_folder = course.root / "submitted" / student
    if what == "student":
        student_folder.symlink_to(folder.parent)
    elif what == "lab":
        student_folder.mkdir()
        (student_folder / LAB).symlink_to(folder)
    else:
        (student_folder / LAB).mkdir(parents=True)
        (student_folder / LAB / f"{LAB}.ipynb").symlink_to(folder / f"{LAB}.ipynb")
    assert "not followed" in refused(source, student)


@pytest.fixture
def closed() -> Iterator[Path]:
    """Yield a folder in which permissions are enforced. Root ignores them, so root switches to another user."""
    user = os.geteuid()
    if user == 0:
        os.seteuid(65534)
    try:
        with tempfile.TemporaryDirectory(dir="/tmp") as folder:
            yield Path(folder)
    finally:
        os.seteuid(user)


@pytest.mark.parametrize("mode", [0o644, 0o444, 0o311, 0])
def test_an_inaccessible_folder_is_reported_and_never_skipped(closed: Path, mode: int) -> None:
    for student in ("ada", "bob", "cyd"):
        (closed / student / LAB / "data").mkdir(parents=True)
        (closed / student / LAB / "data" / "1.csv").touch()
        (closed / student / LAB / f"{LAB}.ipynb").write_text("{}", encoding="utf-8")
    for folder in ("ada", f"bob/{LAB}", f"cyd/{LAB}/data"):
        (closed / folder).chmod(mode)
    assert submission_files.submissions(closed, LAB) == ["ada", "bob", "cyd"]
    ada, bob, cyd = (submission_files.read_submission(closed, student, LAB, []) for student in ("ada", "bob", "cyd"))
    assert "permissions" in ada.reason
    assert "permissions" in bob.reason
    assert (cyd.reason, cyd.notebook, len(cyd.notes)) == ("", b"{}", 1)
    assert "permissions" in cyd.notes[0]
    if mode & 0o400:
        assert submission_files.submissions(closed, "another-lab") == []


def test_a_machine_fault_is_not_blamed_on_the_student(course: Course, source: Source, student: str) -> None:
    submit(course, student)
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (3, hard))
    try:
        result = prepare(source, student)
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))
    assert isinstance(result, Refused)
    assert (result.grader_fault, result.reason) == (
        True, "The submission could not be read (Too many open files), so it needs manual review."
    )  # fmt: skip
    prepared(source, student)


def test_files_beyond_the_count_or_size_limit_are_skipped_with_a_note(
    course: Course, source: Source, student: str
) -> None:
    folder = submit(course, student)
    (folder / "large").write_bytes(b"0" * (submission_files.MAX_FILE_BYTES + 1))
    for number in range(submission_files.MAX_FILES + 50):
        (folder / f"many{number:04}").touch()
    _, result = prepared(source, student)
    assert len(result.job.files) == submission_files.MAX_FILES
    assert "Left out: large is too large: the limit is 10,485,760 bytes." in result.notes
    assert result.notes[-1].startswith("Left out: everything from many0")


def test_a_file_with_an_unprintable_name_is_left_out(course: Course, source: Source, student: str) -> None:
    folder = submit(course, student)
    Path(os.fsdecode(os.fsencode(folder) + b"/\xff\xfe")).touch()
    (folder / "terminal\x1b[31m").touch()
    _, result = prepared(source, student)
    assert dict(result.job.files).keys() == {"do.txt"}
    assert len(result.notes) == 2


def test_a_student_folder_with_an_unprintable_name_is_listed_separately(tmp_path: Path) -> None:
    for name in (b"ada", b"\xff", b"red\x1b[31m"):
        Path(os.fsdecode(os.fsencode(tmp_path) + b"/" + name), LAB).mkdir(parents=True)
    assert submission_files.submissions(tmp_path, LAB) == ["ada"]
    assert len(submission_files.invalid_folders(tmp_path, LAB)) == 2


def test_the_digest_depends_on_the_content_and_not_on_the_timestamp(course: Course, student: str) -> None:
    folder = submit(course, student)
    first = submission_files.read_submission(course.root / "submitted", student, LAB, []).digest
    (folder / "timestamp.txt").write_text("2026-10-12 10:00:00 UTC", encoding="utf-8")
    assert submission_files.read_submission(course.root / "submitted", student, LAB, []).digest == first
    (folder / "do.txt").write_text("something else", encoding="utf-8")
    assert submission_files.read_submission(course.root / "submitted", student, LAB, []).digest != first


def test_the_questions_come_from_the_instructors_source(source: Source) -> None:
    assert [(item.grade_id, item.lab, item.parts, item.points, item.size) for item in source.questions] == [
        ("check-encode", "lab01", ("encode",), 4.0, 1),
        ("check-decoder", "lab01", ("Decoder",), 11.0, 1),
        ("check-exchange", "lab01", ("exchange",), 7.0, 1),
        ("check-serve", "lab01", ("serve",), 8.0, 1),
    ]


def test_a_question_can_select_one_of_several_parts() -> None:
    cell = nbformat.v4.new_code_cell('check("lab02", Server, Client, only="Client", seed=seed, size=size)')
    cell.metadata.nbgrader = {"grade": True, "solution": False, "grade_id": "check-client", "points": 16}
    (question,) = questions_of([nbformat.from_dict(cell)], "lab02-exactly-once-calls", b"secret")
    assert (question.parts, question.only, question.size) == (("Server", "Client"), "Client", 1)


def test_a_graded_cell_without_a_check_is_an_ordinary_test() -> None:
    cell = nbformat.v4.new_code_cell("assert encode('a')")
    cell.metadata.nbgrader = {"grade": True, "solution": False, "grade_id": "old-style", "points": 1}
    assert [question.is_test for question in questions_of([nbformat.from_dict(cell)], LAB, b"secret")] == [True]
    cell.source = 'check("lab01", encode)\ncheck("lab01", Decoder)'
    with pytest.raises(CourseError, match="the graded cell 'old-style' has 2 calls of check"):
        questions_of([nbformat.from_dict(cell)], LAB, b"secret")


def test_seeds_depend_on_the_secret_the_lab_and_the_cell() -> None:
    seeds = {seed_for(lab, cell, secret) for lab in "ab" for cell in "cd" for secret in (b"e", b"f")}
    assert len(seeds) == 8
    assert all(0 <= seed < 2**31 for seed in seeds)


def test_the_secret_is_generated_once_and_only_its_owner_can_read_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("DS101_SECRET", raising=False)
    make_course(tmp_path / "course")
    first, second = open_course(tmp_path / "course").secret, open_course(tmp_path / "course" / "labs").secret
    assert first == second
    assert len(first) == 64
    assert (tmp_path / "course" / "grading_secret").stat().st_mode & 0o777 == 0o600
    monkeypatch.setenv("DS101_SECRET", "of my own")
    assert open_course(tmp_path / "course").secret == b"of my own"
