"""Notebooks are built reproducibly from text, and outdated ones are reported."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import nbformat
import pytest
from nbgrader_assignments import generate
from paths import ROOT

from autograder.builder import build, chosen, project, stale
from autograder.builder.built_files import RECORD, BuiltFiles
from ds101.errors import NotebookError

CHAPTER = """
# Adding

```{code-cell}
# NBVAL_CHECK_OUTPUT
1 + 1
```

```{code-cell}
2 + 2
```

```{code-cell}
2 + 2
```
"""

LAB = '''\
# %% [markdown]
# # Adding

# %% nbgrader={"grade": false, "grade_id": "add", "locked": false, "schema_version": 3, "solution": true}
def add(a, b):
    """Return the sum of a and b."""
    ### BEGIN SOLUTION
    return a + b
    ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "t", "locked": true, "points": 2, "schema_version": 3, "solution": false}
assert add(1, 2) == 3
### BEGIN HIDDEN TESTS
assert add(20, 2) == 22
### END HIDDEN TESTS
'''


@pytest.mark.extended
@pytest.mark.subprocess
@pytest.mark.usefixtures("fast_release")
def test_a_check_cells_points_must_equal_the_points_of_its_properties(root):
    settings = '"grade": true, "grade_id": "c", "locked": true, "schema_version": 3, "solution": false'
    code = 'if False:\n    check("lab01", encode)\n'
    source = root / "solutions/lab01_encoding.py"
    source.write_text(f"# %% nbgrader={{{settings}}}\n{code}", encoding="utf-8")
    list(build(root))
    (cell,) = nbformat.read(root / "labs/lab01-encoding/lab01-encoding.ipynb", as_version=4).cells
    assert cell.metadata.nbgrader.points == 4
    source.write_text(f'# %% nbgrader={{{settings}, "points": 6}}\n{code}', encoding="utf-8")
    with pytest.raises(NotebookError, match=r'sets "points": 6, but its properties add up to 4.*c.Ds101.points'):
        list(build(root))


@pytest.mark.subprocess
@pytest.mark.parametrize(("page", "link"), [("course/README.md", "00-a.ipynb"), ("README.md", "course/00-a.ipynb")])
def test_the_course_table_is_kept_up_to_date_in_either_readme(tmp_path, page, link):
    (tmp_path / "course/source").mkdir(parents=True)
    (tmp_path / "course/source/00-a.md").write_text("Text.", encoding="utf-8")
    unit = '[00-a]\ntitle = "A"\ntopic = "B"\nminutes = 30\nprerequisites = []\nobjectives = ["C"]\n'
    (tmp_path / "course/map.toml").write_text(unit, encoding="utf-8")
    (tmp_path / page).write_text("<!-- course map -->\n<!-- end of course map -->\n", encoding="utf-8")
    assert f"The table in {page} does not match course/map.toml. Run `make notebooks`." in stale(tmp_path)
    assert list(build(tmp_path)) == [tmp_path / page, tmp_path / "course/00-a.ipynb"]
    assert f"| [00]({link}) | A |" in (tmp_path / page).read_text(encoding="utf-8")
    assert list(stale(tmp_path)) == []


@pytest.mark.subprocess
def test_a_notebook_with_older_widgets_is_out_of_date(root):
    text = "# Asked\n\n```{code-cell}\nfrom ds101.widgets import predict\npredict('Which?', 1, 2)\n```\n"
    (root / "course/source/00-asked.md").write_text(text, encoding="utf-8")
    list(build(root))
    notebook = root / "course/00-asked.ipynb"
    assert list(stale(root)) == []
    current = notebook.read_bytes()
    notebook.write_bytes(current.replace(b"<script>", b"<script>older();"))
    BuiltFiles(root).record("course/00-asked.ipynb")  # An earlier release built it like this.
    assert [line.partition("(")[2] for line in stale(root)] == [
        "cell 2 shows an older version of the widgets). Run `make notebooks`."
    ]
    assert list(build(root)) == [notebook]
    assert notebook.read_bytes() == current


@pytest.fixture
def root(tmp_path: Path) -> Path:
    """Create an empty project."""
    shutil.copy(ROOT / "nbgrader_config.py", tmp_path)
    (tmp_path / "course" / "source").mkdir(parents=True)
    (tmp_path / "solutions").mkdir()
    return tmp_path


@pytest.fixture
def fast_release(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("autograder.builder.release._generate", generate)


def write_chapter(root: Path, text: str = CHAPTER) -> Path:
    (root / "course/source/00-adding.md").write_text(text, encoding="utf-8")
    return root / "course/00-adding.ipynb"


def write_lab(root: Path, text: str = LAB) -> Path:
    (root / "solutions/lab07_adding.py").write_text(text, encoding="utf-8")
    return root / "labs/lab07-adding/lab07-adding.ipynb"


def cells(notebook: Path) -> list[dict]:
    return json.loads(notebook.read_text(encoding="utf-8"))["cells"]


def contents(root: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in root.rglob("*") if path.is_file()}


@pytest.mark.notebook
def test_a_chapter_is_built_with_its_outputs_and_building_again_gives_the_same_bytes_and_record(root):
    notebook = write_chapter(root)
    assert list(build(root)) == [notebook]
    prose, first, *_ = cells(notebook)
    assert prose["source"] == ["# Adding"]
    assert first["outputs"][0]["data"] == {"text/plain": ["2"]}
    before = contents(root)
    assert list(build(root)) == []
    list(build(root, force=True))
    assert contents(root) == before
    identifiers = [cell["id"] for cell in cells(notebook)]
    assert len(set(identifiers)) == 4, "identical cells must have different IDs"

    (root / RECORD).unlink()
    assert list(stale(root)) == ["notebooks.sum does not match course/00-adding.ipynb. Run `make notebooks`."]
    assert list(build(root)) == []
    assert contents(root) == before


@pytest.mark.extended
@pytest.mark.notebook
def test_a_lab_is_released_without_its_solution_and_hidden_tests(root, request):
    released = write_lab(root)
    picture = root / "solutions/lab07-adding/bad-run.svg"
    picture.parent.mkdir()
    picture.write_text("<svg/>", encoding="utf-8")
    list(build(root, ["lab07"]))
    _, answer, check = ("".join(cell["source"]) for cell in cells(released))
    assert "return a + b" not in answer
    assert answer.endswith("raise NotImplementedError()")  # This lab does not import NotYet.
    assert check == "assert add(1, 2) == 3"
    assert (released.parent / "bad-run.svg").read_text(encoding="utf-8") == "<svg/>"
    request.getfixturevalue("fast_release")  # The shortcut of the other tests must give the same files.
    assert list(stale(root)) == []
    left = {path.name for path in root.rglob("*") if path.suffix == ".db"}
    assert left == set(), "the build must not leave a gradebook behind"


@pytest.mark.extended
@pytest.mark.notebook
@pytest.mark.usefixtures("fast_release")
def test_each_kind_of_outdated_file_gets_a_message_and_a_stray_one_is_removed(root):
    chapter, released = write_chapter(root), write_lab(root)
    assert [message.split(" (")[0] for message in stale(root)] == [
        "course/00-adding.ipynb does not match course/source/00-adding.md",
        "solutions/lab07-adding/lab07-adding.ipynb does not match solutions/lab07_adding.py",
        "labs/lab07-adding/lab07-adding.ipynb does not match solutions/lab07-adding. Run `make notebooks`.",
    ]
    list(build(root))
    assert list(stale(root)) == []

    stray = released.parent / "old.svg"
    stray.write_text("<svg/>", encoding="utf-8")
    BuiltFiles(root).record("labs/lab07-adding/old.svg")
    assert [message for message in stale(root) if "old.svg" in message]
    assert list(build(root)) == [stray]
    assert not stray.exists()

    write_chapter(root, CHAPTER.replace("# Adding", "# Sums"))
    released.write_text(released.read_text(encoding="utf-8").replace("== 3", "== 4"), encoding="utf-8")
    BuiltFiles(root).record("labs/lab07-adding/lab07-adding.ipynb")
    shutil.copy(chapter, root / "course/01-nobody.ipynb")
    assert list(stale(root)) == [
        "course/00-adding.ipynb does not match course/source/00-adding.md (cell 1 differs). Run `make notebooks`.",
        "labs/lab07-adding/lab07-adding.ipynb does not match solutions/lab07-adding. Run `make notebooks`.",
        "course/01-nobody.ipynb has no text source. Move it elsewhere, or add a source.",
    ]


def edit_cell(notebook: Path, **changes: object) -> None:
    content = nbformat.read(notebook, as_version=4)
    content.cells[1].update(changes)
    nbformat.write(content, notebook)


def git(root: Path, *arguments: str) -> None:
    identity = ["-c", "user.name=Ada", "-c", "user.email=ada@example.org", "-c", "commit.gpgsign=false"]
    subprocess.run(["git", *identity, *arguments], cwd=root, check=True, capture_output=True)


def commit(root: Path) -> None:
    git(root, "add", "--all")
    git(root, "commit", "--message", "Save")


@pytest.mark.extended
@pytest.mark.notebook
@pytest.mark.usefixtures("fast_release")
def test_a_build_keeps_a_students_work_even_if_it_is_committed(root):
    chapter, released = write_chapter(root), write_lab(root)
    list(build(root))
    solution = root / "solutions/lab07-adding/lab07-adding.ipynb"
    edit_cell(released, source="def add(a, b): return b + a")
    edit_cell(chapter, outputs=[nbformat.v4.new_output("stream", text="my measurement")])
    solution.write_text("<<<<<<< my side of a conflict", encoding="utf-8")
    for name in ("lab07.py", "feedback/a.html", ".ds101-counterexamples/a.json", ".ipynb_checkpoints/a.ipynb"):
        (released.parent / name).parent.mkdir(exist_ok=True)
        (released.parent / name).write_text("mine", encoding="utf-8")
    git(root, "init")
    commit(root)
    write_chapter(root, CHAPTER.replace("# Adding", "# Sums"))
    before = contents(root)
    messages = list(stale(root))
    assert len(messages) == 3
    assert all("a build keeps it" in message and "make notebooks" not in message for message in messages)
    for force in (False, True):
        with pytest.raises(NotebookError, match="move the file out of its folder") as error:
            list(build(root, force=force))
        assert all(path.relative_to(root).as_posix() in str(error.value) for path in (chapter, solution, released))
        assert contents(root) == before

    chapter.rename(root / "mine.ipynb")
    with pytest.raises(NotebookError):
        list(build(root))
    assert cells(chapter)[0]["source"] == ["# Sums"], "a kept file must not stop the others from being built"


@pytest.mark.extended
@pytest.mark.notebook
def test_a_maintainer_can_rebuild_in_a_fresh_clone_and_after_any_use_of_git(root, tmp_path_factory):
    write_chapter(root)
    list(build(root))
    git(root, "init", "--initial-branch", "main")
    commit(root)
    clone = tmp_path_factory.mktemp("clone")
    git(root, "clone", ".", str(clone))

    def rebuild(title: str) -> None:
        notebook = write_chapter(clone, CHAPTER.replace("Adding", title))
        assert list(build(clone)) == [notebook]
        assert cells(notebook)[0]["source"] == [f"# {title}"]

    git(clone, "switch", "--create", "topic")
    rebuild("One")
    rebuild("Two")
    commit(clone)
    git(clone, "switch", "main")
    rebuild("Three")
    git(clone, "restore", "course")  # This leaves the record as the last build wrote it.
    rebuild("Four")
    notebook = clone / "course/00-adding.ipynb"
    content = json.loads(notebook.read_bytes())
    content["metadata"]["language_info"]["version"] = "3.12.1"  # JupyterLab adds this to a notebook that it opens.
    notebook.write_text(json.dumps(content), encoding="utf-8")
    rebuild("Five")


@pytest.mark.extended
@pytest.mark.notebook
@pytest.mark.parametrize(
    ("code", "message"),
    [
        ("1 / 0", "course/00-adding.ipynb could not be built: a cell raised"),
        ("import sys; print('oh', file=sys.stderr)", "course/00-adding.ipynb: cell 1 writes to standard error: 'oh'."),
        ("import os; os._exit(1)", "course/00-adding.ipynb could not be built: its kernel died."),
    ],
)
def test_a_cell_that_fails_stops_the_build(root, code, message):
    notebook = write_chapter(root, f"```{{code-cell}}\n{code}\n```\n")
    with pytest.raises(NotebookError) as error:
        list(build(root))
    assert str(error.value).startswith(message)
    assert not notebook.exists()


@pytest.mark.extended
@pytest.mark.notebook
@pytest.mark.needs("posix")
def test_the_kernel_of_a_build_needs_no_port_that_another_process_could_take(root):
    notebook = write_chapter(root, "```{code-cell}\nprint(get_ipython().kernel.parent.transport)\n```\n")
    list(build(root))
    (cell,) = (cell for cell in nbformat.read(notebook, as_version=4).cells if cell.cell_type == "code")
    assert cell.outputs[0].text == "ipc\n"


@pytest.fixture(scope="module")
def outputs(tmp_path_factory: pytest.TempPathFactory) -> dict[str, list[dict]]:
    """Build one chapter with a cell for each kind of output, and return the outputs by kind."""
    sources = {
        "paths": ":tags: [raises-exception]\nimport os, json\nprint(os.getcwd())\njson.loads('x')",
        "widget": "from ds101.widgets import predict\npredict('Which?', 'this', 'that')",
        "picture": "from ds101 import Trace\nfrom ds101.trace import Event\n"
        "Trace([Event('n1.1', 'crash', 0.1, 'n1', 1, detail='a \"quoted\" <reason>')])",
    }
    root = tmp_path_factory.mktemp("outputs")
    (root / "course/source").mkdir(parents=True)
    notebook = write_chapter(root, "\n".join(f"```{{code-cell}}\n{code}\n```\n" for code in sources.values()))
    list(build(root))
    return {kind: cell["outputs"] for kind, cell in zip(sources, cells(notebook), strict=True)}


@pytest.mark.notebook
def test_outputs_do_not_contain_local_paths(outputs):
    printed, raised = outputs["paths"]
    assert printed["text"] == ["course\n"]
    assert raised["ename"] == "JSONDecodeError"
    assert not [line for line in raised["traceback"] if str(Path(json.__file__).parent) in line]


@pytest.mark.notebook
def test_a_widget_is_saved_in_a_form_that_displays_without_a_kernel(outputs):
    (output,) = outputs["widget"]
    assert set(output["data"]) == {"text/html", "text/plain"}
    assert output["data"]["text/plain"] == ["Predict: Which?  ( ) this  ( ) that"]


@pytest.mark.notebook
def test_a_picture_is_saved_as_an_image_with_alternative_text(outputs):
    (output,) = outputs["picture"]
    html = "".join(output["data"]["text/html"])
    assert "<svg" not in html
    assert re.search(r'<img src="data:image/svg\+xml;base64,[\w+/=]+" alt="Space-time diagram of n1\. .*crash', html)
    assert "<details" in html, "the text version below the picture must remain"


def test_sources_can_be_selected_by_full_or_short_name(root):
    write_chapter(root)
    write_lab(root)
    for names in (["00"], ["00-adding"]):
        assert [source.name for source in chosen(root, names)] == ["00-adding"]
    for names in (["lab07"], ["lab07-adding"]):
        assert [source.name for source in chosen(root, names)] == ["lab07-adding"]
    assert [source.short for source in chosen(root, [])] == ["00", "lab07"]
    with pytest.raises(NotebookError) as error:
        chosen(root, ["lab08"])
    assert str(error.value) == "There is no notebook named 'lab08'. Available notebooks: 00, lab07."


def test_the_project_is_found_from_any_folder_in_it(root, tmp_path_factory):
    assert project(root / "course" / "source") == root.resolve()
    elsewhere = tmp_path_factory.mktemp("elsewhere")
    with pytest.raises(NotebookError, match="is not inside a course"):
        project(elsewhere)
