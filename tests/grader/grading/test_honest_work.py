"""Correct work is graded or held for review, even under another name, in other cells or next to a failing import."""

import copy
import json
from collections.abc import Callable, Iterator
from zipfile import ZipFile

import nbformat
import pytest
from grading_course import LAB, ROOT, make_course, released
from grading_course import solved as filled_in
from nbformat import NotebookNode, v4
from paths import SAMPLES

from autograder.execute import execute
from autograder.grading.assignments.source import Source, open_source
from autograder.grading.course import Course
from autograder.grading.submissions import submission_files
from autograder.grading.submissions.prepare import Prepared, prepare
from autograder.grading.submissions.recovery import name_of
from autograder.jobs import Result

pytestmark = pytest.mark.grading
TASKS = ("encode", "decoder", "exchange", "serve")
ANSWERS = ("reflection-patience", "reflection-silence", "reflection-limit")


@pytest.fixture(scope="module")
def course(tmp_path_factory: pytest.TempPathFactory) -> Course:
    return make_course(tmp_path_factory.mktemp("honest"))


@pytest.fixture(scope="module")
def source(course: Course) -> Iterator[Source]:
    with open_source(course, LAB) as source:
        yield source


def solved() -> NotebookNode:
    """Return the lab with every task and question completed."""
    reference = nbformat.read(ROOT / "solutions" / LAB / f"{LAB}.ipynb", as_version=4)
    return filled_in(released(), reference, {*TASKS, *ANSWERS})


def submit_files(course: Course, source: Source, files: dict[str, NotebookNode]) -> Prepared:
    """Submit these files as a new student, and return the prepared submission."""
    student = f"student{len(list((course.root / 'submitted').glob('*')))}"
    for name, notebook in files.items():
        path = course.root / "submitted" / student / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(nbformat.writes(notebook), encoding="utf-8")
    assert submission_files.submissions(course.root / "submitted", LAB).count(student) == 1
    submission = prepare(source, student)
    assert isinstance(submission, Prepared), submission.reason
    return submission


def is_complete(prepared: Prepared) -> bool:
    """Return whether every task and answer has the student's text. Also assert that each check follows its task."""
    cells = nbformat.reads(prepared.job.notebook.decode(), as_version=4).cells
    names = [name_of(cell) for cell in cells]
    wanted = {name_of(cell): cell.source for cell in solved().cells if name_of(cell) in (*TASKS, *ANSWERS)}
    assert all(names.index(task) < names.index(f"check-{task}") for task in TASKS)
    assert len(set(names)) == len([name for name in names if name]) + 1
    return all(cells[names.index(name)].source == text for name, text in wanted.items())


@pytest.mark.parametrize(
    "name",
    [
        f"{LAB}/{LAB} (1).ipynb", f"{LAB}/Lab01-Framing.ipynb", f"{LAB}/mine.IPYNB", f"{LAB}/{LAB}/{LAB}.ipynb",
        f"lab01/{LAB}.ipynb", f"Lab01-framing/{LAB}-Copy1.ipynb", "lab_1/x.ipynb", f"{LAB}.ipynb", "lab1_ada.ipynb",
        f"{LAB}/{LAB}.ipynb.txt",
    ],
)  # fmt: skip
def test_a_notebook_is_found_regardless_of_its_name(course: Course, source: Source, name: str) -> None:
    submission = submit_files(course, source, {name: solved()})
    assert is_complete(submission)
    assert submission.notes == (f"{name.removeprefix(f'{LAB}/')} was graded.",)


def test_an_edited_copy_is_preferred_to_the_untouched_original(course: Course, source: Source) -> None:
    submission = submit_files(course, source, {f"{LAB}/{LAB}.ipynb": released(), f"{LAB}/{LAB}-Copy1.ipynb": solved()})
    assert is_complete(submission)
    assert submission.notes == (f"{LAB}-Copy1.ipynb was graded: nothing was written in {LAB}.ipynb.",)
    draft = released()
    draft.cells[-1].source = "a draft"
    submission = submit_files(course, source, {f"{LAB}/{LAB}.ipynb": solved(), f"{LAB}/draft.ipynb": draft})
    assert is_complete(submission)
    assert submission.notes == ("draft.ipynb also contains work and was not graded.",)


def without_names(notebook: NotebookNode) -> None:
    for cell in notebook.cells:
        cell.metadata.clear()


def answers_below(notebook: NotebookNode) -> None:
    for name in ANSWERS:
        position = next(position for position, cell in enumerate(notebook.cells) if name_of(cell) == name)
        written = notebook.cells[position].source
        notebook.cells[position].source = "YOUR ANSWER HERE"
        notebook.cells[position + 1 : position + 1] = [v4.new_markdown_cell(part) for part in written.split("\n\n")]


def tasks_at_the_end(notebook: NotebookNode) -> None:
    """Move the solutions to new cells at the end, and reset the task cells."""
    skeletons = {name_of(cell): cell.source for cell in released().cells}
    for cell in [cell for cell in notebook.cells if name_of(cell) in TASKS]:
        notebook.cells.append(v4.new_code_cell(cell.source))
        cell.source = skeletons[name_of(cell)]


def tasks_in_copies_above(notebook: NotebookNode) -> None:
    skeletons = {name_of(cell): cell.source for cell in released().cells}
    for cell in [cell for cell in notebook.cells if name_of(cell) in TASKS]:
        above = copy.deepcopy(cell)
        above.id = f"{above.id[:8]}-above"
        notebook.cells.insert(next(position for position, other in enumerate(notebook.cells) if other is cell), above)
        cell.source = skeletons[name_of(cell)]


def questions_left_out(notebook: NotebookNode) -> None:
    """Copy the code and one answer into an empty notebook."""
    kept = {*TASKS, ANSWERS[0]}
    notebook.cells = [v4.new_code_cell(cell.source) if cell.cell_type == "code" else v4.new_markdown_cell(cell.source)
                      for cell in notebook.cells if name_of(cell) in kept]  # fmt: skip


@pytest.mark.parametrize("move", [without_names, answers_below, tasks_at_the_end, tasks_in_copies_above])
def test_work_in_the_wrong_cells_is_recovered(
    course: Course, source: Source, move: Callable[[NotebookNode], None]
) -> None:
    notebook = solved()
    move(notebook)
    submission = submit_files(course, source, {f"{LAB}/{LAB}.ipynb": notebook})
    assert is_complete(submission)
    assert submission.notes


def test_an_answer_is_kept_even_if_the_questions_were_deleted(course: Course, source: Source) -> None:
    notebook = solved()
    questions_left_out(notebook)
    submission = submit_files(course, source, {f"{LAB}/{LAB}.ipynb": notebook})
    cells = nbformat.reads(submission.job.notebook.decode(), as_version=4).cells
    (answer,) = (cell.source for cell in solved().cells if name_of(cell) == ANSWERS[0])
    assert [cell.source for cell in cells if name_of(cell) == ANSWERS[0]] == [answer]


def test_a_notebook_in_a_zip_file_is_found(course: Course, source: Source) -> None:
    folder = course.root / "submitted" / "zipped" / LAB
    folder.mkdir(parents=True)
    with ZipFile(folder / "work.zip", "w") as file:
        file.writestr(f"my folder/{LAB}.ipynb", nbformat.writes(solved()))
        file.writestr("notes.txt", "")
    (folder / "broken.zip").write_text("PK", encoding="utf-8")
    submission = prepare(source, "zipped")
    assert isinstance(submission, Prepared)
    assert is_complete(submission)


def test_outputs_do_not_count_toward_the_size_limit(course: Course, source: Source) -> None:
    notebook = solved()
    picture = {"image/png": "A" * (submission_files.MAX_NOTEBOOK_BYTES + 1)}
    next(cell for cell in notebook.cells if cell.cell_type == "code").outputs = [v4.new_output("display_data", picture)]
    assert is_complete(submit_files(course, source, {f"{LAB}/{LAB}.ipynb": notebook}))


@pytest.mark.extended
@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
def test_a_missing_package_affects_only_the_tasks_that_use_it(course: Course, source: Source) -> None:
    notebook = solved()
    imports = next(cell for cell in notebook.cells if cell.source.startswith("import socket"))
    imports.source = (
        "%matplotlib no_such_way\nimport zlib, no_such_package as np\nfrom no_such_package.io import read\n"
        "from time import no_such_name\nimport struct"
    )
    (serve,) = (cell for cell in notebook.cells if name_of(cell) == "serve")
    serve.source = serve.source.replace("while True:", "np.arange(3)\n    while True:", 1)
    (encode,) = (cell for cell in notebook.cells if name_of(cell) == "encode")
    original = 'len(payload).to_bytes(4, "big")'
    assert original in encode.source
    encode.source = encode.source.replace(original, "struct.pack('!I', len(zlib.decompress(zlib.compress(payload))))")
    result = execute(submit_files(course, source, {f"{LAB}/{LAB}.ipynb": notebook}).job)
    assert points(result) == {"check-encode": 4, "check-decoder": 11, "check-exchange": 7, "check-serve": None}
    assert "needs no_such_package, which is neither next to the notebook nor installed" in result.grades[-1].reason
    assert any(note.startswith("no_such_package is neither in the submission") for note in result.notes)


@pytest.mark.extended
@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
def test_a_task_that_did_not_run_is_held_for_review(course: Course, source: Source) -> None:
    notebook = solved()
    notebook.cells = [cell for cell in notebook.cells if not cell.source.startswith("import socket")]
    (decoder,) = (cell for cell in notebook.cells if name_of(cell) == "decoder")
    decoder.source += "\n    def half("
    result = execute(submit_files(course, source, {f"{LAB}/{LAB}.ipynb": notebook}).job)
    assert points(result)["check-encode"] == 4
    assert points(result)["check-decoder"] is None
    assert "The check could not start: NameError" in next(
        grade.reason for grade in result.grades if grade.grade_id == "check-decoder"
    )


def points(result: Result) -> dict[str, float | None]:
    return {grade.grade_id: grade.points for grade in result.grades}


@pytest.mark.parametrize("name", ["import-on-top", "metadata-lost", "answer-in-cell-below"])
def test_realistic_notebooks_keep_all_their_work(course: Course, source: Source, name: str) -> None:
    path = SAMPLES / "submissions" / f"{name}.ipynb"
    notebook_from_file = nbformat.from_dict(json.loads(path.read_text(encoding="utf-8")))
    submission = submit_files(course, source, {f"{LAB}/{LAB}.ipynb": notebook_from_file})
    cells = {
        name_of(cell): cell.source for cell in nbformat.reads(submission.job.notebook.decode(), as_version=4).cells
    }
    assert all(len(cells[name]) > 100 for name in (*TASKS, *ANSWERS))
