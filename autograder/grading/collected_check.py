"""`ds101 check` on a collected submission, which runs in the sandbox on a copy of the submission's folder."""

import os
import pickle
import shutil
import subprocess
import sys
from contextlib import suppress
from functools import partial
from pathlib import Path

from traitlets.config import Config

from autograder.grading.course import Course, CourseError, open_course
from autograder.grading.discovery import possible_roots
from autograder.sandbox.folders import temporary
from autograder.sandbox.host_files import COURSE, solution_mounts
from autograder.sandbox.launch import start
from autograder.sandbox.provisioner import copy_files
from ds101.errors import Mistake
from ds101.labs.course_points import configured_points
from ds101.processes.hash_seed import GRADING_HASH_SEED

TERMINAL_VARIABLES = ("TERM", "COLORTERM", "COLUMNS", "NO_COLOR")


def check_in_sandbox(path: Path, lab: str, check: partial[bool]) -> int:
    """Check a file without changing its folder, and return the exit status.

    Raises:
        Ds101Error: The file cannot be read, the course's settings are invalid, or there is no sandbox.
    """
    course = _course_of(path)
    environment = {name: os.environ[name] for name in TERMINAL_VARIABLES if name in os.environ}
    with temporary() as private:
        folder = private / "work"
        folder.mkdir()
        folder.chmod(0o755)  # bubblewrap enters it before it switches to the sandbox's user.
        copy_files(path.parent, folder, course.limits.disk)
        _copy(path, folder / path.name)
        request = folder / ".ds101-check"
        request.write_bytes(pickle.dumps((lab, path.name, configured_points(lab), check)))
        with start(
            [sys.executable, "-P", "-m", "autograder.inside.collected_check", request.name],
            folder=folder,
            readable=solution_mounts(),
            environment=environment | {"PYTHONPATH": COURSE, "PYTHONHASHSEED": GRADING_HASH_SEED},
            limits=course.limits,
            isolation=course.isolation,
            stdin=subprocess.DEVNULL if check.keywords["pdb"] is None else None,
            stdout=None,
            stderr=None,
        ) as program:
            status = program.process.wait()
    if program.kill_reason:
        raise Mistake(f"The check was stopped, because it {program.kill_reason}.")
    return 0 if status == 0 else 1


def _course_of(path: Path) -> Course:
    """Return the course whose limits and isolation apply. Outside a course, those are the defaults."""
    for folder in (path.absolute().parent, Path.cwd()):
        if possible_roots(folder.resolve()):
            return open_course(folder)
    with suppress(CourseError):  # The user's own configuration may name a course.
        return open_course()
    return Course(path.parent, Config())


def _copy(path: Path, target: Path) -> None:
    if path.is_symlink():  # It could lead to the grading secret, which an error message would then quote.
        raise Mistake(f"{path} is a symbolic link, so it was not checked. Specify the file itself.")
    try:
        shutil.copyfile(path, target)
    except OSError as error:
        raise Mistake(f"Cannot read {path} ({error.strerror or error}).") from None
