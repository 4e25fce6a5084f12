"""Run a student's command in this process, observe its writes, and make one of them fail.

An audit hook sees every write, whichever function makes it. A kill needs no run of its own, because it leaves the files
as they were at that moment of the undisturbed run.
"""

import errno
import os
import shutil
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, chdir, contextmanager
from functools import cache
from itertools import pairwise
from pathlib import Path
from typing import Any, NamedTuple
from unittest.mock import patch

Files = dict[str, bytes | None]  # A folder has no content.
Command = Callable[[], tuple[int, str]]  # It returns the exit status and the output.
OPEN, RENAME, REMOVE, MKDIR = "open", "os.rename", "os.remove", "os.mkdir"

_listeners: list[Callable[[str, Path], None]] = []


class Write(NamedTuple):
    kind: str
    name: str
    before: Files


class Run(NamedTuple):
    status: int
    output: str
    files: Files
    writes: list[Write]


def files_in(folder: Path) -> Files:
    paths = sorted(folder.rglob("*"))
    return {path.relative_to(folder).as_posix(): path.read_bytes() if path.is_file() else None for path in paths}


def run(command: Command, folder: Path, files: Files, point: int = -1, room: int = 0) -> Run:
    """Run a command in a folder that has these files, and fail the write whose index is `point`.

    If that write opens a file, no file can grow beyond `room` bytes from then on. Any other kind is refused once.
    """
    shutil.rmtree(folder)
    folder.mkdir()
    for name, content in files.items():
        (folder / name).mkdir() if content is None else (folder / name).write_bytes(content)
    writes: list[Write] = []

    def before_write(kind: str, path: Path) -> None:
        if not path.is_relative_to(folder):
            return
        writes.append(Write(kind, path.relative_to(folder).as_posix(), files_in(folder)))
        if len(writes) - 1 == point:
            if kind != OPEN:
                raise PermissionError(errno.EACCES, os.strerror(errno.EACCES), str(path))
            stack.enter_context(_full_disk(room))

    _install_hook()
    with ExitStack() as stack, chdir(folder):
        _listeners.append(before_write)
        stack.callback(_listeners.clear)
        status, output = command()
    return Run(status, output, files_in(folder), writes)


def accidents(command: Command, folder: Path, undisturbed: Run) -> Iterator[tuple[str, Files, Run | None]]:
    """Yield the name of each possible accident, the files that it leaves, and the run unless it was killed."""
    initial = undisturbed.writes[0].before
    for point, (write, following) in enumerate(pairwise([*undisturbed.writes, Write("", "", undisturbed.files)])):
        name = f"{write.kind} {write.name} (write {point})"
        yield f"a kill before {name}", write.before, None
        half = b""
        if write.kind == OPEN:
            content = following.before.get(write.name) or b""
            half = content[: len(content) // 2]
            yield f"a kill during {name}", write.before | {write.name: half}, None
        failed = run(command, folder, initial, point, room=len(half))
        yield f"a failure of {name}", failed.files, failed


@contextmanager
def _full_disk(room: int) -> Iterator[None]:
    import resource

    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (room, limits[1]))
    try:
        with patch.object(sys, "dont_write_bytecode", True):
            yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)


@cache  # A hook cannot be removed, so there is only one.
def _install_hook() -> None:
    sys.addaudithook(_audit)


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    if not _listeners or event not in (OPEN, RENAME, REMOVE, MKDIR) or isinstance(arguments[0], int):
        return
    path = Path(os.path.abspath(os.fsdecode(arguments[0])))
    is_write = arguments[2] & (os.O_WRONLY | os.O_RDWR) if event == OPEN else os.path.lexists(path) != (event == MKDIR)
    if is_write and path.parent.is_dir():
        _listeners[0](event, path)
