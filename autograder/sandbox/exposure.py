"""Searching a real sandbox for solutions and course files, for `ds101 doctor`."""

import json
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

from autograder.installation import GRADER, MATERIAL
from autograder.sandbox.errors import NoSandbox
from autograder.sandbox.host_files import solution_mounts
from autograder.sandbox.launch import start

TIMEOUT = 300.0  # seconds for the search, which normally takes a few
SEARCH = r"""
import json, os, re, sys

COPY = re.compile(r"(utograder/mutants|/solutions/lab\d\d_\w+\.py|/ds101-course\.json|/grading_secret)$"
                  r"|/ds101_instructor-[^/]*\.whl$")
NAMES = ("mutants", "lab", "ds101", "grading_secret")

def is_readable(path):
    try:
        return bool(os.listdir(path) if os.path.isdir(path) else open(path, "rb").read(1))
    except OSError:
        return False

found = [path for path in sys.argv[1:] if is_readable(path)]
pending = [f"/{name}" for name in os.listdir("/") if name not in ("proc", "dev") and not os.path.islink(f"/{name}")]
while pending:
    try:
        for entry in os.scandir(pending.pop()):
            if entry.name.startswith(NAMES) and COPY.search(entry.path) and is_readable(entry.path):
                found.append(entry.path)
            elif entry.is_dir(follow_symlinks=False) and entry.name not in ("__pycache__", "node_modules"):
                pending.append(entry.path)
    except OSError:
        pass
print(json.dumps(sorted(set(found))))
"""


def readable_secrets(course_files: Iterable[Path]) -> list[str]:
    """Return the confidential paths that a sandbox can read: any of these, and any copy of the grader or of a course.

    Raises:
        NoSandbox: The search could not be completed.
    """
    secrets = [*course_files, MATERIAL / "solutions", GRADER / "mutants", GRADER / "exam", GRADER / "__pycache__"]
    command = [sys.executable, "-I", "-S", "-c", SEARCH, *(str(path.resolve()) for path in secrets)]
    with start(command, readable=solution_mounts(), stdout=subprocess.PIPE, stderr=subprocess.PIPE) as program:
        try:
            output, errors = program.process.communicate(timeout=TIMEOUT)
        except subprocess.TimeoutExpired:
            raise NoSandbox(f"The search did not finish within {TIMEOUT:g} s.") from None
    if program.process.returncode != 0:
        reason = errors.decode(errors="replace").strip().rpartition("\n")[2] or program.kill_reason
        raise NoSandbox(f"The search failed ({reason}).")
    return list(json.loads(output))
