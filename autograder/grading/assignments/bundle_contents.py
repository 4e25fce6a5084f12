"""The files of the complete student bundle: the course, the released labs and the library."""

import fnmatch
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from autograder.grading.assignments.hidden_files import is_hidden
from autograder.grading.assignments.release_checks import TEMPORARY_FILES
from ds101.labs import own_labs

TOP = (
    "README.md", "LICENSE", "LICENSE-prose", "CITATION.cff", "CHANGELOG.md", "Makefile", "start.py", "pyproject.toml",
    "environment.yml",
)  # fmt: skip
LOCK = "requirements-student.lock"  # Its packages need less than half the disk space of the full set.
FOLDERS = ("course", "ds101", "labs")
INSTRUCTOR_FILES = ("feedback", "source", "*.db")  # In labs/, these can be the names of an assignment's data.
PRIVATE_FILES = ("my_course.py", "grading_secret", own_labs.COURSE_RECORD)  # A stray copy is not released either.
STUDENT_GUIDE = "docs/students.md"
DEBUGGING_GUIDE = "docs/debugging.md"
# The pages that the student guide links to, by their names in the bundle.
LINKED_PAGES = {"debugging.md": DEBUGGING_GUIDE, "student-reference.md": "docs/student-reference.md"}
# The README's other sections describe files that students do not receive.
README_SECTIONS = ("Example", "The course", "License")
UNKNOWN_PYTHON = "Your instructor's zip file names the version of Python that grades your labs, in its `README.md`."
REFERENCE_SOLUTIONS = re.compile(r"^.*`solutions/`.*$", re.M)
NO_SOLUTIONS = "This copy of the course contains no reference solutions."
GRADING_PYTHON = f"Your labs are graded with **Python {sys.version_info.major}.{sys.version_info.minor}**."
# An editor would apply these tables of pyproject.toml to a student's own files. Each ends where the next one begins.
MAINTAINER_SETTINGS = re.compile(rb"^\[+tool\.(?:ruff|mypy|importlinter|pytest)\b.*?(?=^\[|\Z)", re.M | re.S)

# The clone's file is not copied, because VS Code adds the instructor's own settings to it.
VSCODE_SETTINGS = b"""{
  "notebook.lineNumbers": "on",
  "notebook.scrolling.revealNextCellOnExecute": "firstLine"
}
"""

STUDENT_CONFIG = """\"\"\"The configuration that `nbgrader` commands use to submit labs and fetch feedback.\"\"\"

import os
from contextlib import suppress
from pathlib import Path

root = Path(__file__).resolve().parent

c = get_config()  # noqa: F821  (nbgrader defines it)
c.CourseDirectory.course_id = {course_id!r}
# Labs are submitted to this folder. Set DS101_EXCHANGE to the path that your instructor gives you.
c.Exchange.root = os.environ.get("DS101_EXCHANGE", str(root / "exchange"))
# Your labs stay in labs/: `submit` reads them from there, and `fetch_feedback` saves the feedback next to them.
c.Exchange.assignment_dir = str(root / "labs")
c.Validator.Execute.timeout = 600  # Seconds per cell. Validation runs the checks, which are slow on some machines.

# `submit` stops if you write a lab in a Python file, and the notebook lacks your latest code.
with suppress(ImportError):  # nbgrader may be installed in another environment than the course.
    from ds101.student_copy.submit_guard import guarded
    from nbgrader.exchange.default import ExchangeSubmit

    c.ExchangeFactory.submit = guarded(ExchangeSubmit)
"""


def bundle(root: Path) -> dict[str, bytes]:
    """Return the content of each file that students receive, by path."""
    paths = [root / name for name in TOP] + [path for name in FOLDERS for path in files_under(root, root / name)]
    files = {path.relative_to(root).as_posix(): path.read_bytes() for path in sorted(paths) if path.is_file()}
    files[".vscode/settings.json"] = VSCODE_SETTINGS
    specifications = root / own_labs.SPECIFICATIONS
    for path in files_under(root, specifications):
        files[f"ds101/labs/{path.relative_to(specifications).as_posix()}"] = path.read_bytes()
    if "pyproject.toml" in files:
        files["pyproject.toml"] = MAINTAINER_SETTINGS.sub(b"", files["pyproject.toml"])
    if "README.md" in files:
        files["README.md"] = _student_readme(files["README.md"], (root / STUDENT_GUIDE).read_bytes())
    for name, source in LINKED_PAGES.items():
        if (root / source).is_file():
            files[name] = _linked_page((root / source).read_bytes())
    if (root / LOCK).is_file():
        files["requirements.lock"] = (root / LOCK).read_bytes()
    return files


def assignment_files(source: Path, released: Path) -> dict[str, bytes]:
    """Return the student versions in an ordinary nbgrader course, by the paths that they would have in a clone.

    Args:
        source: The course's folder of sources.
        released: Its folder of student versions.
    """
    files = {}
    for lab in sorted({path.parent.name for path in source.glob("[!.]*/[!.]*.ipynb")}):
        for path in sorted((released / lab).rglob("*")):
            name = path.relative_to(released / lab).as_posix()
            if _is_wanted(path, released, TEMPORARY_FILES) and _is_released(source / lab, name):
                files[f"labs/{lab}/{name}"] = path.read_bytes()
    return files


def _student_readme(readme: bytes, guide: bytes) -> bytes:
    """Return the bundle's README: the project's introduction, the student guide, and the `README_SECTIONS`."""
    introduction, *sections = re.split(r"^(?=## )", readme.decode(), flags=re.M)
    kept = [section for section in sections if section.partition("\n")[0].removeprefix("## ") in README_SECTIONS]
    # The guide loses its title and moves up one folder.
    instructions = guide.decode().partition("\n")[2].strip().replace("](../", "](")
    instructions = instructions.replace(UNKNOWN_PYTHON, GRADING_PYTHON)
    instructions = REFERENCE_SOLUTIONS.sub(NO_SOLUTIONS, instructions)
    return "".join([introduction, instructions, "\n\n", *kept]).encode()


def _linked_page(page: bytes) -> bytes:
    """Return a page for the bundle's top folder, without any measurements, which need the repository."""
    text = page.decode().partition("\n### Measurements")[0]
    return text.replace("](../", "](").replace("](students.md", "](README.md").encode()


def files_under(root: Path, folder: Path) -> Iterator[Path]:
    """Yield the files that students receive from one folder of a clone."""
    labs = {path.parent.name for path in root.glob("solutions/*/*.ipynb")}
    for path in sorted(folder.rglob("*")):
        top, *inside = path.relative_to(root).parts
        if top != "labs":
            if _is_wanted(path, root, (*TEMPORARY_FILES, *INSTRUCTOR_FILES)):
                yield path
        elif _is_wanted(path, root, TEMPORARY_FILES):
            lab, name = inside[0], "/".join(inside[1:])
            if inside == ["README.md"] or (lab in labs and _is_released(root / "solutions" / lab, name)):
                yield path


def _is_wanted(path: Path, root: Path, excluded: tuple[str, ...]) -> bool:
    parts = path.relative_to(root).parts
    is_excluded = path.name in PRIVATE_FILES or any(fnmatch.filter(parts, pattern) for pattern in excluded)
    return path.is_file() and not path.is_symlink() and not is_excluded


def _is_released(source: Path, name: str) -> bool:
    """Return whether a file of a student version was generated from its source, instead of being stray or withheld."""
    return (source / name).is_file() and not is_hidden(name)
