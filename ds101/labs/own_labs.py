"""The folders of an instructor's own labs, relative to the root of a course. Upgrades never touch them.

`ROOT` is the course whose labs this process can import. That is the one that `DS101_COURSE` names, or else the course
folder that contains the working directory, or else the folder that contains the library, such as a clone.

The variable comes first because it is how a child process learns its parent's course. The child's working directory may
be in another course: the supervisor runs in site-packages, and a Dask worker runs wherever it was started.
"""

import os
import sys
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

SPECIFICATIONS = "my-labs/specifications"  # These packages appear in `ds101.labs`, and students receive them.
SOLUTIONS = "my-labs/solutions"
MUTANTS = "my-labs/mutants"
NUMBERS = range(50, 100)  # No release of ds101 will use these lab numbers.
# The built-in labs that came after the first course folders. An instructor may have given one of these numbers to a lab
# by hand, and that lab then keeps the number.
LATER_LABS = ("lab14-own-design",)
COURSE_RECORD = "ds101-course.json"  # This file marks a folder that `ds101 init` has created.
VARIABLE = "DS101_COURSE"
STUDENT_FOLDERS = ("autograded", "downloaded", "exchange", "feedback", "submitted")

DEFAULT_ROOT = Path(__file__).parents[2]
ROOT = DEFAULT_ROOT


def use_course(root: Path) -> None:
    """Make the labs of a course importable, in this process and in those that it starts from now on."""
    global ROOT
    search_path = sys.modules["ds101.labs"].__path__
    search_path[:] = [str(Path(__file__).parent), str(root / SPECIFICATIONS)]
    ROOT = root
    if any(map(is_replaced, LATER_LABS)):
        search_path.reverse()
    if root == DEFAULT_ROOT:
        os.environ.pop(VARIABLE, None)
    else:
        os.environ[VARIABLE] = str(root)


def is_replaced(lab: str) -> bool:
    """Return whether the course has its own checks under the number of one of `LATER_LABS`."""
    short = lab.split("-")[0]
    is_later = any(later.startswith(f"{short}-") for later in LATER_LABS)
    return is_later and os.path.isfile(ROOT / SPECIFICATIONS / short / "__init__.py")


def labs_called(short: str, labs: Iterable[str]) -> list[str]:
    """Return the full names that a short name can mean. The instructor's labs take precedence over `LATER_LABS`.

    >>> labs_called("lab14", ["lab14-own-design", "lab14-essay"]), labs_called("lab14", ["lab14-own-design"])
    (['lab14-essay'], ['lab14-own-design'])
    """
    matches = sorted(lab for lab in labs if lab.split("-")[0] == short)
    return [lab for lab in matches if lab not in LATER_LABS] or matches


def initial_course() -> Path:
    """Return the course with which a new process starts."""
    if inherited := os.environ.get(VARIABLE):
        return Path(inherited).absolute()
    return enclosing_course() or DEFAULT_ROOT


def use_enclosing_course() -> None:
    """Prefer the course around the working directory, since a terminal in JupyterLab inherits the server's course."""
    use_course(enclosing_course() or ROOT)


def enclosing_course() -> Path | None:
    """Return the course folder that contains the working directory, if there is one.

    A submission is never taken for a course, whatever files it has, because its code would run outside the sandbox.
    """
    root = None
    with suppress(OSError):  # The working directory may have been deleted.
        here = Path.cwd()
        for folder in (*reversed(here.parents), here):
            if root and (folder.name in STUDENT_FOLDERS or os.path.isfile(folder / "timestamp.txt")):
                break
            if any(os.path.isfile(folder / name) for name in (COURSE_RECORD, "nbgrader_config.py")):
                root = folder
    # The nearest course may be of another kind, such as a student bundle in dist/.
    return root if root and os.path.isfile(root / COURSE_RECORD) else None
