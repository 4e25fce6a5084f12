"""Find the folders that may be the root of a course, without running any configuration file.

A configuration file is Python code, and a student can submit one. It must not run just because the instructor has
changed to that submission's folder, so the names of the course's folders are read from the text of the other files.
"""

import os
import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from jupyter_core.paths import jupyter_config_path

CONFIGURATION_FILE = "nbgrader_config.py"
SETTINGS_FILE = "my_course.py"
STUDENT_STEPS = ("submitted", "autograded", "feedback")
ASSIGNMENT = re.compile(r"""^[^#\n]*\.(\w+)_directory\s*=.*["']([^"'\n]+)["']""", re.MULTILINE)


def possible_roots(directory: Path) -> list[Path]:
    """Return the folders at or above a directory that have a configuration or assignments, nearest first."""
    files = [Path(folder, CONFIGURATION_FILE) for folder in jupyter_config_path()]
    sources = [name for name in _folder_names(files, ["source"]) if not os.path.isabs(name)]
    roots: list[Path] = []
    for folder in (*reversed(directory.parents), directory):
        # The course's own configuration may be elsewhere, so the usual place of a submission is never a root.
        if (roots and _holds_student_files(folder, files)) or folder.parent.parent.name == "submitted":
            break
        if os.path.isfile(folder / CONFIGURATION_FILE) or any(has_assignments(folder / name) for name in sources):
            roots.insert(0, folder)
            files += [folder / CONFIGURATION_FILE, folder / SETTINGS_FILE]
    return roots


def is_collected(file: Path) -> bool:
    """Return whether a file is in one of the folders in which a course keeps its students' work."""
    return any(map(_is_in_student_folder, (Path(os.path.abspath(file)), Path(os.path.realpath(file)))))


def _is_in_student_folder(file: Path) -> bool:
    roots = possible_roots(file.parent)
    files = [Path(folder, CONFIGURATION_FILE) for folder in jupyter_config_path()]
    files += [
        root / name for root in (*roots, *possible_roots(Path.cwd())) for name in (CONFIGURATION_FILE, SETTINGS_FILE)
    ]
    inside_course = [folder for folder in file.parents if roots and roots[-1] in folder.parents]
    if any(folder.name == "downloaded" or _holds_student_files(folder, files) for folder in inside_course):
        return True
    # Submissions may also be kept outside the course, as in an exchange.
    submitted = {Path(name).name for name in _folder_names(files, ["submitted"])}
    has_timestamp = os.path.isfile(file.parent / "timestamp.txt")
    return has_timestamp or any(folder.parent.parent.name in submitted for folder in file.parents)


def has_assignments(source: Path) -> bool:
    """Return whether a folder has nbgrader assignments. Many projects have other notebooks in a folder named source."""
    with suppress(OSError):
        return any(b'"nbgrader"' in path.read_bytes() for path in source.glob("[!.]*/[!.]*.ipynb"))
    return False


def _holds_student_files(folder: Path, files: Iterable[Path]) -> bool:
    names = {"exchange", *(Path(name).name for name in _folder_names(files, STUDENT_STEPS))}
    # A name that the configuration computes is unknown, but a collected submission also has a timestamp.
    return folder.name in names or os.path.isfile(folder / "timestamp.txt")


def _folder_names(files: Iterable[Path], steps: Iterable[str]) -> set[str]:
    """Return the default folder names of these steps, and those that the files assign as string literals."""
    defaults = set(steps)
    names = set(defaults)
    for file in files:
        with suppress(OSError):
            text = file.read_text(encoding="utf-8", errors="replace")
            names |= {name for step, name in ASSIGNMENT.findall(text) if step in defaults}
    return names
