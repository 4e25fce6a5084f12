"""Examine a clone of any release: its settings, and which of its files are the instructor's. Nothing is changed."""

import os
import re
from collections.abc import Iterator
from contextlib import chdir, suppress
from fnmatch import fnmatch
from pathlib import Path

from traitlets.config.loader import Config, PyFileConfigLoader

from autograder.course_folder.built_in_labs import built_in_labs
from autograder.course_folder.last_used import Release
from autograder.grading.course import CourseError, mistake
from autograder.grading.locking import LOCK
from ds101.labs.checks_version import FIRST_VERSION, is_built_in
from ds101.labs.own_labs import LATER_LABS

# The top-level files and folders of all releases, apart from solutions/ and labs/, which also hold assignments.
SUPPLIED = (
    ".ci", ".devcontainer", ".git-blame-ignore-revs", ".gitattributes", ".github", ".gitignore", ".jupyter",
    ".python-version", ".vscode",
    "CHANGELOG.md", "CITATION.cff", "CONTRIBUTING.md", "LICENSE", "LICENSE-prose", "Makefile", "README.md",
    "autograder", "benchmarks", "biome.json", "course", "docs", "ds101", "environment.yml", "maintain.mk",
    "nbgrader_config.py", "notebooks.sum", "pyproject.toml", "requirements-hub.lock", "requirements-student.lock",
    "requirements.lock", "start.py", "tests", "workbench",
)  # fmt: skip
GENERATED = (
    ".git", ".venv", ".venv-*", ".*_cache", ".hypothesis", "*.egg-info", "build", "__pycache__",
    ".ipynb_checkpoints", ".virtual_documents", LOCK,
)  # fmt: skip
ASSIGNMENT_FOLDERS = ("solutions", "labs")


def is_clone(folder: Path) -> bool:
    """Return whether a folder is a clone of ds101."""
    return all((folder / name).exists() for name in ("nbgrader_config.py", "ds101/__init__.py", "solutions"))


def is_supplied(name: Path) -> bool:
    """Return whether a relative path is among ds101's own files and folders."""
    top, *inside = name.parts
    if top in ASSIGNMENT_FOLDERS and inside:
        return inside == ["README.md"] or any(_belongs_to(inside[0], lab) for lab in built_in_labs())
    return top in SUPPLIED


def _belongs_to(entry: str, lab: str) -> bool:
    """Return whether an entry of solutions/ or labs/ is part of a built-in lab."""
    prefix = f"{lab.partition('-')[0]}_"
    if lab in LATER_LABS:  # The instructor may have a lab with the same number.
        return entry in (lab, f"{lab.replace('-', '_')}.py", f"{prefix}notes.md")
    return entry == lab or entry.startswith(prefix)


def instructor_entries(clone: Path) -> Iterator[Path]:
    """Yield the relative paths of the outermost files and folders that belong to the instructor.

    This is everything that ds101 neither supplies nor generates, because class lists, archives and exams can have
    any name.
    """
    for path in sorted(clone.iterdir()):
        entries = sorted(path.iterdir()) if path.name in ASSIGNMENT_FOLDERS else [path]
        for entry in entries:
            is_environment = (entry / "pyvenv.cfg").is_file() or (entry / "conda-meta").is_dir()
            is_generated = is_environment or any(fnmatch(entry.name, pattern) for pattern in GENERATED)
            if not is_generated and not is_supplied(entry.relative_to(clone)):
                yield entry.relative_to(clone)


def walk(root: Path, name: Path) -> Iterator[Path]:
    """Yield a relative path and then everything below it. Links are not followed, since students may submit them."""
    yield name
    if (root / name).is_dir() and not (root / name).is_symlink():
        for child in sorted(os.listdir(root / name)):
            yield from walk(root, name / child)


def release_of(clone: Path) -> Release:
    """Return the release of a clone, without importing its library."""
    version = re.search(r'^__version__ = "(.+?)"', read_text(clone / "ds101/__init__.py"), re.MULTILINE)
    labs = [path.name[: len("lab00")] for path in sorted(clone.glob("solutions/lab[0-9][0-9]_*.py"))]
    checks = dict.fromkeys(filter(is_built_in, labs), FIRST_VERSION)  # The first releases had no table of versions.
    first_table = read_text(clone / "ds101/labs/checks_version.py").partition("}")[0]
    table = re.findall(r'"(lab\d\d)": (\d+)', first_table)
    return Release(version[1] if version else "0", checks | {lab: int(number) for lab, number in table})


def load_settings(clone: Path, name: str) -> Config:
    """Load one of a clone's configuration files, if it exists.

    nbgrader's own loader would add the clone to the import path, and its library may be from another release.

    Raises:
        CourseError: The file has an error.
    """
    if not (clone / name).is_file():
        return Config()
    try:
        with chdir(clone):
            config = PyFileConfigLoader(name, path=str(clone)).load_config()
    except Exception as error:
        raise CourseError(mistake(error)) from error
    if problem := config.Ds101.get("mistake"):
        raise CourseError(problem)
    return config


def read_text(path: Path) -> str:
    """Return the text of a file, or an empty string if there is no such file."""
    with suppress(FileNotFoundError, NotADirectoryError, IsADirectoryError):
        return path.read_text(encoding="utf-8", errors="replace")
    return ""
