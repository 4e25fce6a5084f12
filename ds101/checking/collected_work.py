"""Recognize a submission that an instructor has collected, whose code may run only in the autograder's sandbox."""

from collections.abc import Callable
from functools import partial
from pathlib import Path

# This takes the lab's name and `check_file` with its options, and returns the exit status.
SandboxedCheck = Callable[[str, partial[bool]], int]

# The library cannot import the autograder, so that adds a function here. Students' copies have none.
providers: set[Callable[[Path], SandboxedCheck | None]] = set()


def sandbox_for(path: Path) -> SandboxedCheck | None:
    """Return the function that checks a file in a sandbox, or None if the file is the user's own."""
    return next(filter(None, (provider(path) for provider in providers)), None)
