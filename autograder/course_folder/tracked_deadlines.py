"""Keep the class's deadlines in git, and the students' rows out of it.

Instructors write both kinds of rows into `deadlines.csv`, and may commit before ds101 has seen a new one. Git therefore
ignores that file, and tracks a copy of the class's rows, from which `ds101 init` starts the next term's file.
"""

import csv
import io
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from autograder.grading.course import CourseError
from autograder.grading.files.written_files import WrittenFiles
from autograder.grading.gradebook.deadlines import ALIASES, CLASS_FILE, COLUMNS, FILE
from autograder.grading.parsing.spreadsheet import read_table
from ds101.atomic_write import save_file

# The ignore rules of a folder that a release up to 2.1 created
OLD_RULE = f"# Remove the next line if extensions in the deadlines must stay out of this repository.\n!/{FILE}\n"
RULE = f"# {FILE} names students, so git gets this copy of the class's rows instead.\n!/{CLASS_FILE}\n"


def track_class_deadlines(root: Path) -> list[str]:
    """Bring the tracked copy up to date, and return the messages for the instructor."""
    messages: list[str] = []
    with suppress(OSError, CourseError):  # The commands that need the deadlines report a file that cannot be read.
        messages += _untrack_students(root)
        messages += _update_copy(root)
    return messages


def _untrack_students(root: Path) -> Iterator[str]:
    path = root / ".gitignore"
    rules = path.read_text(encoding="utf-8", errors="replace") if path.exists() else ""
    if OLD_RULE not in rules:
        return
    with suppress(FileNotFoundError):  # Git need not be installed.
        # An ignore rule has no effect on a file that is tracked already. This leaves the file itself alone.
        command = ["git", "update-index", "--force-remove", FILE]
        subprocess.run(command, cwd=root, capture_output=True, check=False)
    save_file(path, rules.replace(OLD_RULE, RULE))
    yield (
        f"Git now ignores {FILE}, because it can name students, and tracks the class's rows in {CLASS_FILE}. "
        f"Earlier commits are unchanged. Another clone loses its {FILE} when it pulls this change, so copy yours there."
    )


def _update_copy(root: Path) -> Iterator[str]:
    table = read_table(root / FILE, COLUMNS, ALIASES, may_guess=True)
    rows = [row.cells for row in table.rows if not (row.cells["student"] or row.cells["status"])]
    copy, written = root / CLASS_FILE, WrittenFiles(root)
    if not (rows or copy.exists()):
        return
    text = io.StringIO()
    columns = [column for column in COLUMNS if column in table.columns]
    writer = csv.DictWriter(text, columns, extrasaction="ignore", lineterminator="\n")
    writer.writeheader()
    writer.writerows(rows)
    content = text.getvalue().encode()
    if not copy.exists() or (copy in written and copy.read_bytes() != content):
        save_file(copy, content)
    if copy.read_bytes() == content:
        written.add(copy)
    else:
        yield (
            f"Warning: {CLASS_FILE} was edited or pulled, but it is only a copy for git. Make the same change in "
            f"{FILE}, or delete {CLASS_FILE} to have it written again."
        )
