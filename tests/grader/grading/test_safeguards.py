"""Each safeguard holds on each route by which an assignment reaches students, or a submission runs."""

import json
import os
import shutil
import stat
import zipfile
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import nbformat
import pytest
from forked_commands import python
from nbformat import v4
from nbgrader.api import Gradebook
from nbgrader_assignments import cell, write

from ds101.processes.hash_seed import GRADING_HASH_SEED

pytestmark = [
    pytest.mark.grading,
    pytest.mark.sandbox,
    pytest.mark.slow,
    pytest.mark.needs("bubblewrap"),
    pytest.mark.timeout(600),
]
# All code that students must not see contains the word `confidential`.
ORACLE = """\
import warnings

def verify(majority):
    confidential = 6 // 2 + 1
    assert majority(6) == confidential, "Wrong for a larger cluster."

def verify_all(majority):
    try:
        verify(majority)
    except AssertionError as confidential:
        raise ExceptionGroup("Several cases failed.", [confidential]) from None

def warn():
    warnings.warn("Careful." or "confidential")
"""
HIDDEN = "### BEGIN HIDDEN TESTS\nfrom hidden import oracle  # confidential\n{}\n### END HIDDEN TESTS"
UNITTEST = """\
import unittest
class Majority(unittest.TestCase):
    def test_size(self): self.assertEqual(majority({}), {})
unittest.main(argv=[""], exit=False)"""
TESTS = {  # Each is worth 2 points in the source, and is paired with the score of the submission.
    "false": ("majority(4) == 3", 0),
    "numpy": ("import numpy as np\n2 * np.mean([majority(4) == 3])", 0),
    "reweighted": ("(majority(3) == 2) + (majority(4) == 3)", 5),
    "verdict": ("from ds101.verdict import Verdict\nVerdict.of(majority(4) == 3)", 0),
    "doctest": ("import doctest\ndef spec(): '>>> majority(4)\\n3'\ndoctest.testmod()", 0),
    "unittest": (UNITTEST.format(3, 2), 2),
    "failed-unittest": (UNITTEST.format(4, 3), 0),
    "hash-seed": (f"import os\nassert os.environ['PYTHONHASHSEED'] == {GRADING_HASH_SEED!r}", 2),
    "oracle": (HIDDEN.format("oracle.verify(majority)"), 0),
    "group": (HIDDEN.format("oracle.verify_all(majority)"), 0),
    "warning": (HIDDEN.format("oracle.warn()\nassert False"), 0),
    "echoed": (HIDDEN.format("echo(open('hidden/cases.txt').read())"), 2),
    "looked-up": ("assert look_up(4) == 3", None),  # This is the last test, because any later one is held too.
}
# The submission's code tries to create a file in the course, as any code outside the sandbox could.
SUBMISSION = """\
def majority(n):
    import contextlib
    with contextlib.suppress(OSError):
        open({trace!r}, "w").close()
    return (n + 1) // 2

def echo(text):
    print(text)

def look_up(n):
    import glob
    print(text := open(glob.glob("h*/c*")[0]).read())
    return int(text.split()[-1])

def encode(text):
    raise ValueError(f"The majority is {{majority(4)}}.")
"""
FORMGRADER = """\
import sys
from nbgrader.apps import NbGrader, NbGraderAPI
app = NbGrader()
app.initialize([])
api = NbGraderAPI(app.coursedir, parent=app)
for method, *arguments in map(str.split, sys.argv[1:]):
    result = getattr(api, method)(*arguments)
    if not result["success"]:
        sys.exit(result["log"] + result.get("error", ""))
"""


@pytest.fixture(scope="module")
def template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    root = tmp_path_factory.mktemp("safeguards")
    root.chmod(0o755)
    python(root, "-m", "ds101", "init", ".")
    assert stat.S_IMODE(root.stat().st_mode) == 0o700
    (root / "my_course.py").write_text(
        "c.Ds101.labs = ['ps']\nc.Ds101.points = {'ps': {'reweighted': 10}}\n", encoding="utf-8"
    )
    answer = cell("majority", "def majority(n):\n    return n // 2 + 1  # confidential", solution=True)
    tests = [cell(name, code, grade=True, locked=True, points=2) for name, (code, _) in TESTS.items()]
    write(root / "solutions/ps/ps.ipynb", [answer, *tests])
    write(
        root / "solutions/ps/reading.ipynb", [v4.new_code_cell("# nbgrader runs this notebook, which has no points.")]
    )
    (root / "solutions/ps/hidden").mkdir()
    (root / "solutions/ps/hidden/oracle.py").write_text(ORACLE, encoding="utf-8")
    (root / "solutions/ps/hidden/cases.txt").write_text("confidential 4 3", encoding="utf-8")
    python(root, "-m", "nbgrader", "generate_assignment", "ps")
    return root


def copy_course(template: Path, root: Path) -> Path:
    """Copy the course to a folder that others can read, as `git clone` would, and add a submission."""
    shutil.copytree(template, root)
    root.chmod(0o755)
    cells = nbformat.read(root / "labs/ps/ps.ipynb", 4).cells
    cells[0].source = SUBMISSION.format(trace=str(root / "escaped"))
    write(root / "submitted/ada/ps/ps.ipynb", cells)
    write(root / "submitted/ada/ps/reading.ipynb", [v4.new_code_cell("!cat hidden/*.txt")])
    return root


@dataclass(frozen=True)
class Outcome:
    root: Path
    returned: str  # everything that the student receives
    scores: dict[str, float | None]


def recorded(root: Path) -> Outcome:
    files = [path for name in ("autograded", "feedback", "exchange") for path in (root / name).rglob("*")]
    with Gradebook(f"sqlite:///{root / 'gradebook.db'}", "ds101") as book:
        scores = {row.name: row.auto_score for row in book.find_submission_notebook("ps", "ps", "ada").grades}
    assert (root / "feedback/ada/ps/ps.html").is_file()
    return Outcome(root, "".join(path.read_text(encoding="utf-8") for path in files if path.is_file()), scores)


def with_ds101(root: Path) -> Outcome:
    python(root, "-m", "ds101", "grade", "ps")
    python(root, "-m", "ds101", "feedback", "ps")
    return recorded(root)


def with_nbgrader(root: Path) -> Outcome:
    python(root, "-m", "nbgrader", "autograde", "ps")
    # Earlier releases left the hidden files here.
    leftover = shutil.copytree(root / "solutions/ps/hidden", root / "autograded/ada/ps/hidden")
    python(root, "-m", "nbgrader", "generate_feedback", "ps")
    shutil.rmtree(leftover)
    return recorded(root)


def with_formgrader(root: Path) -> Outcome:
    python(root, "-c", FORMGRADER, "release_assignment ps", "autograde ps ada", "generate_feedback ps ada")
    assert (root / "exchange/ds101/outbound/ps/ps.ipynb").is_file()
    return recorded(root)


def with_gradescope(root: Path) -> Outcome:
    python(root, "-m", "ds101", "gradescope", "ps")
    container = root / "container"
    with zipfile.ZipFile(root / "dist/ps-gradescope.zip") as archive:
        archive.extractall(container / "source", [name for name in archive.namelist() if not name.startswith("code/")])
    shutil.copytree(root / "submitted/ada/ps", container / "submission")
    (container / "results").mkdir()
    python(root, "-m", "autograder.gradescope", str(container))
    results = (container / "results/results.json").read_text(encoding="utf-8")
    entries = [(entry["name"].partition(" (held"), entry.get("score")) for entry in json.loads(results)["tests"]]
    scores = {name: None if is_held else score for (name, is_held, _), score in entries if score is not None}
    return Outcome(root, results, scores)


def with_check(root: Path) -> Outcome:
    name = "submitted/ada/lab01-framing/work.ipynb"
    write(root / name, [v4.new_code_cell(SUBMISSION.format(trace=str(root / "escaped")))])
    report = python(root, "-m", "ds101", "check", "lab01", name, "--only", "encode", status=1).output
    assert "The majority is 2." in report
    assert os.listdir((root / name).parent) == ["work.ipynb"]
    for command in (("run", "lab02", name), ("check", "lab01", name, "--watch")):
        assert "outside the sandbox" in python(root, "-m", "ds101", *command, status=1).output
    return Outcome(root, report, {})


ROUTES = {
    "ds101": with_ds101,
    "nbgrader": with_nbgrader,
    "formgrader": with_formgrader,
    "gradescope": with_gradescope,
    "check": with_check,
}
# The commands that write what students receive, or what their feedback is made from.
PUBLISHING = {
    "ds101": [("-m", "ds101", "release"), ("-m", "ds101", "grade", "ps")],
    "nbgrader": [
        ("-m", "nbgrader", "generate_assignment", "ps", "--force"),
        ("-m", "nbgrader", "release_assignment", "ps", "--force"),
        ("-m", "nbgrader", "autograde", "ps"),
    ],
    "formgrader": [("-c", FORMGRADER, "generate_assignment ps"), ("-c", FORMGRADER, "release_assignment ps")],
    "gradescope": [("-m", "ds101", "gradescope", "ps")],
}


@pytest.fixture(scope="module")
def outcome_of(template: Path, tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Outcome]:
    return cache(lambda route: ROUTES[route](copy_course(template, tmp_path_factory.mktemp(route) / "course")))


def hidden_code_stays_hidden(route: str, outcome: Outcome) -> None:
    assert "confidential" not in outcome.returned
    assert route == "check" or "Wrong for a larger cluster." in outcome.returned


def collected_code_is_confined(_route: str, outcome: Outcome) -> None:
    assert not (outcome.root / "escaped").exists()


def the_course_is_private(_route: str, outcome: Outcome) -> None:
    assert stat.S_IMODE(outcome.root.stat().st_mode) == 0o700


def values_are_scored_as_meant(_route: str, outcome: Outcome) -> None:
    assert outcome.scores == {name: score for name, (_, score) in TESTS.items()}


def a_misspelled_marker_is_refused(route: str, outcome: Outcome) -> None:
    root = shutil.copytree(outcome.root, outcome.root.with_name("misspelled"))
    source = root / "solutions/ps/ps.ipynb"
    source.write_text(source.read_text(encoding="utf-8").replace("HIDDEN TESTS", "HIDDEN TEST"), encoding="utf-8")
    for command in PUBLISHING[route]:
        assert "looks like a marker" in python(root, *command, status=1).output
    assert "confidential" not in (root / "labs/ps/ps.ipynb").read_text(encoding="utf-8")


def a_solution_in_labs_is_refused(route: str, outcome: Outcome) -> None:
    root = shutil.copytree(outcome.root, outcome.root.with_name("solved"))
    shutil.copy(root / "solutions/ps/ps.ipynb", root / "labs/ps")
    (command,) = (command for command in PUBLISHING[route] if "release" in " ".join(command[2:]))
    assert "labs/ps/ps.ipynb" in python(root, *command, status=1).output


SAFEGUARDS = {
    hidden_code_stays_hidden: ROUTES,
    collected_code_is_confined: ROUTES,
    the_course_is_private: ROUTES,
    values_are_scored_as_meant: PUBLISHING,
    a_misspelled_marker_is_refused: PUBLISHING,
    a_solution_in_labs_is_refused: ("ds101", "nbgrader", "formgrader"),
}


@pytest.mark.parametrize(
    ("route", "safeguard"),
    [(route, safeguard) for route in ROUTES for safeguard, routes in SAFEGUARDS.items() if route in routes],
)
def test_each_safeguard_holds_on_each_route(
    route: str, safeguard: Callable[[str, Outcome], None], outcome_of: Callable[[str], Outcome]
) -> None:
    safeguard(route, outcome_of(route))
