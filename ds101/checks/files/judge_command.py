"""The output of `ds101 judge`: the report, the optional files, and the exit code.

CI scripts read exit code 1 as "the history is broken", so no other failure may produce it.
"""

import os
import sys
from collections.abc import Callable
from contextlib import suppress
from html import escape
from pathlib import Path

from ds101.atomic_write import save_file
from ds101.checks.files.history_file import witness_lines
from ds101.checks.files.recording import TRANSACTION
from ds101.checks.render import html_of
from ds101.checks.result import CheckResult
from ds101.errors import Mistake
from ds101.output.console import printable
from ds101.text import plain, truncate
from ds101.verdict import Verdict

EXIT_CODES = {Verdict.HOLDS: 0, Verdict.BROKEN: 1, Verdict.INCONCLUSIVE: 2}
BAD_INPUT = 3
MAX_ERROR_LENGTH = 300
MAX_LINE_LENGTH = 1000


def run(
    check: Callable[[], CheckResult], file: Path, model: str, *, show: bool, picture: Path | None, page: Path | None
) -> int:
    """Run a check of a file, report its result, and return the exit code."""
    try:
        if picture and model == TRANSACTION:
            raise Mistake(f"--svg does not apply to --model {TRANSACTION}, which has no timeline. Use --html.")
        _check_destinations(file, picture, page)
        result = check()
        notes = result.note.splitlines()
        if picture and (svg := result.svg()):
            write_output(picture, svg)
        elif picture:
            notes.append(f"There is no timeline for this result, so {picture} was not written.")
        if page:
            write_output(page, _page(result, file))
        blocks = [result.text().split("\n")]
        if show and result.verdict is Verdict.HOLDS:
            blocks.append([f"  {line}" for line in witness_lines(result, model)])
        blocks += [[f"  {note}"] for note in notes]
        paragraphs = ("\n".join(plain(truncate(line, MAX_LINE_LENGTH)) for line in block) for block in blocks)
        print_report("\n\n".join(paragraphs))
    except Mistake as error:
        print_error(str(error))
        return BAD_INPUT
    except Exception as error:  # A bug in ds101, or a lack of memory, says nothing about the history.
        print_error(f"Inconclusive: ds101 itself failed. Please report this with the history. {error!r}")
        return EXIT_CODES[Verdict.INCONCLUSIVE]
    return EXIT_CODES[result.verdict]


def _check_destinations(file: Path, picture: Path | None, page: Path | None) -> None:
    """Refuse a bad output path before the search, which may take minutes."""
    taken = {os.path.realpath(file)}
    for path in filter(None, (picture, page)):
        if not os.path.isdir(path.parent):
            raise Mistake(f"Cannot write {path}: its directory does not exist.")
        if os.path.isdir(path):
            raise Mistake(f"Cannot write {path}: it is a directory. Give a file name.")
        if os.path.realpath(path) in taken:
            raise Mistake(f"Cannot write {path}: it is the history or the other output file. Give another name.")
        taken.add(os.path.realpath(path))


def write_output(path: Path, text: str) -> None:
    """Write an output file of a command, or raise `Mistake`."""
    try:
        save_file(path, text)
    except OSError as error:
        raise Mistake(f"Cannot write {path}: {error.strerror}.") from None


def _page(result: CheckResult, file: Path) -> str:
    head = f'<!DOCTYPE html><html lang="en"><meta charset="utf-8"><title>{escape(file.name)}</title>'
    notes = "".join(f"<p>{escape(note)}</p>" for note in result.note.splitlines())
    return f"{head}{html_of(result)}{notes}</html>"


def print_report(report: str) -> None:
    """Print to standard output. A reader that has stopped reading is not an error."""
    try:
        print(printable(report), flush=True)
    except OSError as error:
        # Python flushes standard output again at exit, and a second failure would change the exit code.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        if not isinstance(error, BrokenPipeError):  # A reader such as `head` may stop early. The verdict stands.
            raise Mistake(f"Cannot write the report: {error.strerror}.") from None


def print_error(message: str) -> None:
    """Print a shortened message to standard error, if that is possible."""
    with suppress(OSError):
        print(plain(truncate(message, MAX_ERROR_LENGTH)), file=sys.stderr, flush=True)
