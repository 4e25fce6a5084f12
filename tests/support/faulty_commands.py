"""Run real ds101 commands, and interrupt one at a chosen write.

A write is a commit to the gradebook, or a file or folder in the course that is created, opened for writing, renamed or
removed.
"""

import os
import re
import resource
import signal
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

from forked_commands import python

FAULTS = ("ctrl-c", "kill", "full-disk")
FULL_DISK_BYTES = 8  # A new file is cut off after this many bytes, and every write to the gradebook fails.
WRITE = re.compile("\0(.*?)\0")  # Each write is reported on standard error, where even a kill cannot lose it.


class Run(NamedTuple):
    status: int
    output: str
    writes: list[str]


def run_command(folder: Path, command: str, fault: str = "", point: int = 0, pattern: str = "") -> Run:
    """Run a command in a folder. The fault happens just before write number `point` of those that match."""
    script = f"import faulty_commands; faulty_commands.main({fault!r}, {point}, {pattern!r})"
    finished = python(folder, "-c", script, *command.split(), status=None)
    return Run(finished.status, WRITE.sub("", finished.output), WRITE.findall(finished.stderr))


def main(fault: str, point: int, pattern: str) -> None:
    import ds101.cli

    process, writes = os.getpid(), []

    def before_write(description: str) -> None:
        if os.getpid() == process and re.search(pattern, description):
            writes.append(description)
            os.write(2, f"\0{description}\0".encode())
            if fault and len(writes) - 1 == point:
                _inject(fault)

    watch_writes(os.getcwd(), before_write)
    ds101.cli.main()


def watch_writes(folder: str, before_write: Callable[[str], None]) -> None:
    """Call a function with a description of each write to a course, for the rest of this process."""
    import sqlalchemy

    def audit(event: str, arguments: tuple[Any, ...]) -> None:
        if event == "open":
            is_write = arguments[2] & (os.O_WRONLY | os.O_RDWR) and not isinstance(arguments[0], int)
        elif event in ("os.remove", "os.rmdir"):  # One that fails, or is a part of rmtree, is not a separate point.
            is_write = arguments[1] == -1 and os.path.lexists(arguments[0])
        elif event == "os.mkdir":
            is_write = not os.path.lexists(arguments[0])
        else:
            is_write = event in ("os.rename", "shutil.rmtree")
        if is_write and (path := Path(os.fsdecode(arguments[0])).absolute()).is_relative_to(folder):
            before_write(f"{event} {path.relative_to(folder)}")

    def before_commit(connection: Any) -> None:
        changes = connection.connection.dbapi_connection.total_changes
        if changes != connection.info.get("changes", 0):  # Most transactions only read.
            connection.info["changes"] = changes
            before_write("commit")

    sqlalchemy.event.listen(sqlalchemy.Engine, "commit", before_commit)
    sys.addaudithook(audit)


def _inject(fault: str) -> None:
    if fault == "ctrl-c":
        os.killpg(0, signal.SIGINT)  # A terminal signals the workers too. The group is the command's own session.
    elif fault == "kill":
        os.kill(os.getpid(), signal.SIGKILL)
    else:
        sys.dont_write_bytecode = True  # Python would leave truncated .pyc files in the repository.
        os.environ["PYTHONDONTWRITEBYTECODE"] = "1"
        resource.setrlimit(resource.RLIMIT_FSIZE, (FULL_DISK_BYTES, FULL_DISK_BYTES))
