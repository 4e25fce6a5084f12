"""Give a remote worker the instructor's own labs with each job, so that it needs no copy of the course."""

import atexit
import shutil
import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from autograder.execute import close_judge_process
from autograder.grading.workers.interface import ClusterError, Execute
from autograder.jobs import Job, Result
from ds101.labs import own_labs
from ds101.labs.checks_version import VERSIONS

Files = tuple[tuple[str, bytes], ...]


@dataclass(frozen=True)
class ExecuteInCourse:
    """A function that runs a job on a worker with the same checks as on the coordinator.

    Attributes:
        execute: The function that runs the job.
        checks: The coordinator's version of each built-in lab's checks. Two commits can share a release number.
        specifications: The path and content of each file that specifies the course's own labs.
    """

    execute: Execute
    checks: dict[str, int]
    specifications: Files

    def __call__(self, job: Job) -> Result:
        if different := sorted({lab for lab, _ in self.checks.items() ^ VERSIONS.items()}):
            raise ClusterError(f"It has other versions of the checks of {', '.join(different)}. Reinstall ds101 there.")
        folder = _unpack(self.specifications) / own_labs.SPECIFICATIONS
        if not all((folder / name).is_file() for name, _ in self.specifications):  # Systems delete old temporary files.
            _unpack.cache_clear()
        root = _unpack(self.specifications)
        if root != own_labs.ROOT:
            close_judge_process()  # It keeps the labs of earlier jobs loaded.
            own_labs.use_course(root)
        return self.execute(job)


@cache
def _unpack(specifications: Files) -> Path:
    """Write the files to a temporary course, which is deleted when the worker exits, and return its root."""
    root = Path(tempfile.mkdtemp(prefix="ds101-labs-"))
    atexit.register(shutil.rmtree, root, ignore_errors=True)
    for name, content in specifications:
        path = root / own_labs.SPECIFICATIONS / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    for path in (root, *root.rglob("*")):  # A sandbox may run as another user. Students receive these files anyway.
        path.chmod(0o755 if path.is_dir() else 0o644)
    return root
