"""Reporting which code opens an assignment's hidden files, from inside the kernel that runs a notebook.

The files cannot simply be absent while student code runs, because a test that reads them calls that code. So they are
watched instead. Files are recognized by their inodes, which makes the spelling of a path irrelevant. An audit hook sees
what Python opens, along with the stack, and inotify sees what other processes and C libraries open.

Every cell ends with a report of all reads so far, so a cell that clears or floods its output loses none. The judge
decides which code is the student's.

This file is run by its path, and imports only the standard library, because a submitted module may shadow any other.
"""

import ctypes
import inspect
import os
import struct
import sys
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from types import CodeType, FrameType
from typing import Any

FOLDER = "hidden"
MIME = "application/vnd.ds101.hidden-reads+json"
ORIGINALS = "DS101_GIVEN_FILES"  # This variable names the folder from which the working directory was copied.
PROCESS_EVENTS = frozenset({"subprocess.Popen", "os.system", "os.posix_spawn", "os.fork", "os.forkpty"})
# These open a module to quote a line of it, which the judge leaves out of the report.
QUOTING_MODULES = frozenset({"traceback", "warnings", "_py_warnings"})
IN_OPEN = 0x20
EVENT = struct.Struct("iIII")  # An inotify event starts with its watch and its kind. That of a file has no name.
ARGUMENT_DEPTH = 2  # A path may be passed in a list, or be an attribute of `self`.
MAX_ITEMS = 100  # of each container among the arguments


@dataclass(eq=False)
class _Cell:
    """A cell that has started. Its execution count is known once it has ended."""

    count: int = 0


# The cells and the modules that have code on the stack, innermost first, with the hidden paths in its arguments.
Frame = tuple[_Cell | str, tuple[str, ...]]
Stack = tuple[Frame, ...]


def watch(shell: Any) -> None:
    """Start watching the hidden files in the working directory of an IPython shell."""
    watcher = _Watcher(shell, Path.cwd(), Path(os.environ.pop(ORIGINALS)))
    shell.events.register("pre_run_cell", watcher.start_cell)
    shell.events.register("post_run_cell", watcher.end_cell)
    sys.addaudithook(watcher.audit)


class _Watcher:
    def __init__(self, shell: Any, folder: Path, originals: Path) -> None:
        self.shell, self.folder, self.pid = shell, folder, os.getpid()
        files = {
            path: path.relative_to(root).as_posix()
            for root in (folder, originals)
            for path in (root / FOLDER).rglob("*")
            if path.is_file()
        }
        self.names = {_inode(path): name for path, name in files.items()}
        libc = ctypes.CDLL(None)
        self.inotify = libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC)
        self.watches = {libc.inotify_add_watch(self.inotify, bytes(path), IN_OPEN): files[path] for path in files}
        self.cell = _Cell()
        self.cells_by_code: dict[int, tuple[_Cell, CodeType]] = {}  # Keeping the code keeps its ID from being reused.
        self.suspect: Stack = ()  # the code that is taken to have opened whatever inotify reports next
        self.reads: dict[tuple[str, _Cell, Stack], None] = {}

    def start_cell(self, info: Any) -> None:
        if info.store_history:  # Otherwise, a magic such as %%capture is running a part of the current cell.
            self.cell, self.suspect = _Cell(), ()

    def end_cell(self, result: Any) -> None:
        if result is None or not result.execution_count:
            return
        self.cell.count = result.execution_count
        self._record(self._opened())
        report = [
            [name, cell.count, [[_name(owner), paths] for owner, paths in stack]]
            for name, cell, stack in list(self.reads)
        ]
        self.shell.display_pub.publish({MIME: {"reads": report}})

    def audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event == "exec" and isinstance(arguments[0], CodeType):
            self._note_origin(arguments[0])
        elif event == "open":
            if name := self.names.get(_inode(arguments[0])):
                self._suspect_caller([name])
        elif event in PROCESS_EVENTS:
            # If the user's inotify watches are used up, any process may have read any of the files.
            self._suspect_caller(self.names.values() if -1 in self.watches else ())

    def _note_origin(self, code: CodeType) -> None:
        """Attribute code that comes from no file to the current cell. This includes that of %%time and of `exec`."""
        if not (code.co_filename.startswith("<frozen") or os.path.exists(code.co_filename)):
            self.cells_by_code.setdefault(id(code), (self.cell, code))
            for constant in code.co_consts:
                if isinstance(constant, CodeType):
                    self._note_origin(constant)

    def _suspect_caller(self, names: Iterable[str]) -> None:
        if os.getpid() == self.pid:  # A forked process must leave inotify's events for the kernel.
            self._record(self._opened())
            self.suspect = tuple(self._owners(inspect.currentframe()))
            self._record(names)

    def _record(self, names: Iterable[str]) -> None:
        for name in names:
            self.reads[name, self.cell, self.suspect] = None

    def _opened(self) -> Iterator[str]:
        """Yield the files that any process has opened since the last call."""
        with suppress(OSError):  # No event is left, or inotify is not available.
            while True:
                events = EVENT.iter_unpack(os.read(self.inotify, 1024 * EVENT.size))
                yield from (self.watches[watch] for watch, kind, *_ in events if kind & IN_OPEN)

    def _owners(self, frame: FrameType | None) -> Iterator[Frame]:
        while frame is not None and frame.f_globals.get("__name__") not in QUOTING_MODULES:
            path = self.folder / frame.f_code.co_filename
            if origin := self.cells_by_code.get(id(frame.f_code)):
                yield origin[0], _given_paths(frame)
            elif path.is_relative_to(self.folder) and os.path.exists(path):
                yield path.relative_to(self.folder).as_posix(), _given_paths(frame)
            frame = frame.f_back


def _given_paths(frame: FrameType) -> tuple[str, ...]:
    names, more, keywords, values = inspect.getargvalues(frame)
    arguments = [values.get(name) for name in (*names, more, keywords) if name]
    return tuple(path for argument in arguments for path in _hidden_paths(argument, ARGUMENT_DEPTH))


def _name(owner: _Cell | str) -> int | str:
    return owner.count if isinstance(owner, _Cell) else owner


def _hidden_paths(value: object, depth: int) -> Iterator[str]:
    """Yield the paths into the hidden folder that a value contains, each starting at that folder."""
    if isinstance(value, str | Path):
        if FOLDER in (parts := Path(value).parts):
            yield "/".join(parts[parts.index(FOLDER) :])
    elif depth:
        container = getattr(value, "__dict__", value)
        if isinstance(container, dict | list | tuple | set):
            items = container.values() if isinstance(container, dict) else container
            for item in list(islice(items, MAX_ITEMS)):
                yield from _hidden_paths(item, depth - 1)


def _inode(path: Any) -> tuple[int, int] | None:
    try:
        status = os.stat(path)
    except OSError, ValueError, TypeError:
        return None
    return status.st_dev, status.st_ino
