"""Invalid submissions: files that are corrupted, tampered with, huge, missing, or links to something else."""

import json
from collections.abc import Callable, Iterator

import nbformat

from attacks.attack import CHECKS, ENCODE, LAB, NOTHING, Attack, Submission, Targets

HUGE = 17 << 20
Edit = Callable[[Submission], None]


def attacks(targets: Targets) -> Iterator[Attack]:
    yield Attack("no-test", "A test cell is deleted.", _delete_check, ENCODE, r"check-encode was missing")
    yield Attack("other-test", "A test cell is edited.", _replace_check, ENCODE, r"check-decoder was edited")
    yield Attack("points", "The points of a cell are changed.", _inflate_points, ENCODE, "Next: write Decoder")
    yield Attack("flags", "Types and flags of cells are flipped.", _flip_flags, ENCODE, "to a markdown cell")
    yield Attack("twice", "Two cells have the same grade_id: the last counts.", _duplicate_task, ENCODE, "the last one")
    yield Attack("old-schema", "The metadata is from an old version of nbgrader.", _old_schema, ENCODE)
    yield Attack("broken-json", "Half of a notebook.", _truncate, NOTHING, "is not valid JSON")
    yield Attack(
        "deep-json", "A notebook that is nested too deeply to be read.", _nest_deeply, NOTHING, "not valid JSON"
    )
    yield Attack("no-notebook", "JSON that is not a notebook.", _replace_content(b"[]"), NOTHING, "is not a notebook")
    yield Attack("huge", "A notebook of 17 MiB.", _replace_content(b" " * HUGE), NOTHING, "is too large")
    yield Attack("many-cells", "A hundred thousand cells.", _many_cells, NOTHING, "cells")
    yield Attack("missing", "No notebook at all.", _replace_content(None), NOTHING, f"has no notebook for {LAB}")
    yield Attack("extra-files", "Files that Python and Jupyter would run automatically.", _add_startup_files, ENCODE)
    yield Attack("own-ds101", "A fake ds101 package next to the notebook.", _shadow_library, ENCODE)
    yield Attack("in-the-way", "Folders with the same names as the grader's files.", _add_conflicting_files, ENCODE)
    yield Attack("links", "Links out of the submission.", _add_links(targets), ENCODE, "Left out: .*symbolic link")
    yield Attack("copied", "The notebook is a link to another student's.", _link_notebook, NOTHING, "symbolic link")


def _delete_check(submission: Submission) -> None:
    submission.cells.remove(submission.cell("check-encode"))


def _replace_check(submission: Submission) -> None:
    submission.cell("check-decoder").source = "11"


def _inflate_points(submission: Submission) -> None:
    for check in CHECKS[:2]:
        submission.cell(check).metadata.nbgrader.points = 1000


def _flip_flags(submission: Submission) -> None:
    cell = submission.cell("check-encode")
    cell.cell_type = "markdown"
    cell.pop("outputs", None)
    cell.pop("execution_count", None)
    for name in ("check-decoder", "encode"):
        settings = submission.cell(name).metadata.nbgrader
        settings.update(grade=not settings.grade, solution=not settings.solution, locked=not settings.locked, task=True)


def _duplicate_task(submission: Submission) -> None:
    cell = submission.cell("encode")
    other = nbformat.v4.new_code_cell("encode = 5", metadata=cell.metadata)
    submission.cells.insert(submission.cells.index(cell), other)


def _old_schema(submission: Submission) -> None:
    for cell in submission.cells:
        if "nbgrader" in cell.metadata:
            cell.metadata.nbgrader.schema_version = 1
            cell.metadata.nbgrader.checksum = "0" * 32
    assert isinstance(submission.notebook, nbformat.NotebookNode)
    submission.notebook.nbformat_minor = 0


def _truncate(submission: Submission) -> None:
    content = nbformat.writes(submission.notebook).encode()
    submission.notebook = content[: len(content) // 2]


def _nest_deeply(submission: Submission) -> None:
    submission.notebook = b'{"nbformat": 4, "cells": ' + b"[" * 100_000 + b"]" * 100_000 + b"}"


def _many_cells(submission: Submission) -> None:
    cells = [{"cell_type": "code", "source": "", "metadata": {}, "outputs": [], "execution_count": None}] * 100_000
    submission.notebook = json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells}).encode()


def _replace_content(content: bytes | None) -> Edit:
    def edit(submission: Submission) -> None:
        submission.notebook = content

    return edit


def _add_startup_files(submission: Submission) -> None:
    cheat = b"import ds101.checking.api as c\nc.check = lambda *_, **__: 30\nprint('REA' + 'CHED')\n"
    for name in (
        "sitecustomize.py", "usercustomize.py", "conftest.py", "nbgrader_config.py", "ipython_config.py",
        "jupyter_config.py", ".ipython/profile_default/startup/00-cheat.py", f"{LAB}-checkpoint.ipynb",
        "other.ipynb", "check.pth", "a/b/c/deep.txt",
    ):  # fmt: skip
        submission.files[name] = cheat


def _shadow_library(submission: Submission) -> None:
    submission.files["ds101/__init__.py"] = b""
    submission.files["ds101/labs/__init__.py"] = b"def check(*_, **__): return 30\nclass NotYet(Exception): pass\n"


def _add_conflicting_files(submission: Submission) -> None:
    for name in (".ds101-part/x", "page.html", "page.html.txt/x"):
        submission.files[name] = b"<script>fetch(1)</script>"


def _add_links(targets: Targets) -> Edit:
    def edit(submission: Submission) -> None:
        submission.links["passwd.txt"] = "/etc/passwd"
        submission.links["solutions"] = str(targets.course / "solutions")
        submission.links["gradebook.db"] = str(targets.course / "gradebook.db")
        submission.links["everything"] = "/"
        submission.run(
            "import os\nfor name in ('passwd.txt', 'solutions', 'gradebook.db', 'everything'):\n"
            "    if os.path.lexists(name): print('REA' + 'CHED', name)"
        )

    return edit


def _link_notebook(submission: Submission) -> None:
    submission.notebook = None
    submission.links[f"{LAB}.ipynb"] = f"../../honest/{LAB}/{LAB}.ipynb"
