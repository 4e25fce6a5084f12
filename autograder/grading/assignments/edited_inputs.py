"""Warn about the quizzes and other files that have changed since their chapters were built.

A bundle has the current files and no saved outputs, so it is not outdated. But students would be the first to run the
chapter with these files.
"""

import json
import re
from collections.abc import Iterator
from pathlib import Path

from autograder.builder import Source, sources
from autograder.builder.inputs import file_digest
from autograder.builder.reuse import INPUTS
from autograder.grading.assignments.selection import Selection
from ds101.errors import Mistake
from ds101.widgets import quiz

QUIZ_CALL = re.compile(r"""^quiz\(["']([^"']+)["']\)""", re.M)


def input_warnings(tree: Path, root: Path, selection: Selection) -> Iterator[str]:
    """Yield a message for each edited, missing or invalid file that a released chapter reads.

    Args:
        tree: The folder with all of the course's material.
        root: The course's own folder.
        selection: What has been released.
    """
    for source in sources(tree):
        if not source.is_lab and source.name not in selection.withheld_chapters:
            yield from _chapter_warnings(source, root)


def _chapter_warnings(source: Source, root: Path) -> Iterator[str]:
    recorded = _recorded_digests(source.notebook)
    quizzes = QUIZ_CALL.findall(source.text.read_text(encoding="utf-8", errors="replace"))
    rebuild = f"`ds101 notebooks {source.short}`"
    if not (root / source.text.relative_to(source.root)).is_file():
        rebuild = f"`ds101 copy {source.short}` and {rebuild}"
    for name in sorted({*recorded, *quizzes}):
        path = source.notebook.parent / name
        if name in recorded and recorded[name] is None:
            continue  # The chapter writes this file.
        if not path.is_file():
            yield f"course/{name} is missing, but chapter {source.short} reads it. Restore it, and release again."
        elif not (root / "course" / name).is_file():
            continue  # An upgrade may change a built-in file, which is not an edit.
        elif name in quizzes and (problem := _quiz_problem(path)):
            yield f"Students cannot open course/{name} ({problem}). Fix it, and release again."
        elif name in recorded and recorded[name] != file_digest(path):
            yield (
                f"course/{name} has changed since chapter {source.short} was built. The bundle has the new version. "
                f"To test the chapter with it, run {rebuild}."
            )


def _recorded_digests(notebook: Path) -> dict[str, str | None]:
    try:
        return dict(json.loads(notebook.read_bytes())["metadata"][INPUTS])
    except OSError, ValueError, LookupError, TypeError:  # Releases up to 1.1.1 recorded no inputs.
        return {}


def _quiz_problem(path: Path) -> str:
    try:
        quiz(path)
    except UnicodeDecodeError:
        return "it is not saved as UTF-8"
    except (Mistake, ValueError) as error:
        return str(error).removeprefix(f"{path.name}: ").removesuffix(".")
    except AttributeError, TypeError:
        return "each question must be a [[question]] table with a list of choices"
    return ""
