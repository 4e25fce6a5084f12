"""The user's answers to predictions and quiz questions, which survive a restart of the kernel.

A click in a notebook saves the answer in a hidden file in the notebook's folder, so that a new kernel knows it at once,
even during Run All. The page also keeps a copy in the browser (see widgets.js), because the saved output of a cell does
not include the clicks that were made after the cell ran. That copy overrules the file only until a kernel confirms it.
"""

import json
import os
import zlib
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from ds101.atomic_write import atomic_write

FILE = Path(".ds101-answers.json")
# The notebook build sets this environment variable, so that an author's answers don't end up in the saved outputs.
IGNORE_SAVED = "DS101_IGNORE_SAVED_ANSWERS"

_answers: dict[str, str] = {}  # The answers given in this kernel, by key.


def key_of(question: str) -> str:
    """Return the name under which the page and the file keep the answer to a question."""
    return f"q{zlib.crc32(question.encode()):x}"


def answer_to(question: str, choices: Sequence[str]) -> str | None:
    """Return the user's answer, or None if there is none or it is no longer one of the choices."""
    answers = _saved() | _answers
    answer = answers.get(key_of(question), answers.get(question))  # The key was once the question itself.
    return next((choice for choice in choices if choice == answer), None)


def remember(question: str, answer: str) -> None:
    """Remember an answer for the lifetime of this kernel."""
    _answers[key_of(question)] = answer


def save(key: str, answer: str) -> None:
    """Remember a clicked answer, and add it to the file unless that is read-only. The workbench calls this too."""
    _answers[key] = answer
    with suppress(OSError), atomic_write(FILE, concurrent=True) as temporary:
        temporary.write_text(json.dumps(_saved() | {key: answer}, indent=1), encoding="utf-8")


def _saved() -> dict[str, object]:
    if IGNORE_SAVED in os.environ:
        return {}
    try:
        content = json.loads(FILE.read_text(encoding="utf-8-sig"))
    except OSError, ValueError:
        return {}
    return content if isinstance(content, dict) else {}
