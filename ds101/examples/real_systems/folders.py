"""The servers' temporary folders, and the removal of the folders and shared memory that a killed kernel leaves behind.

Two file locks say whether a folder is in use. Its owner locks the folder itself, and every program that works in it
inherits a shared lock on its marker file. Linux releases a lock however its holders end. Process IDs would not do,
because they are reused, and they mean nothing in another container that shares the temporary folder.
"""

import ctypes
import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

with suppress(ModuleNotFoundError):  # Windows has no such module, but it must be able to load the recordings.
    import fcntl

PREFIX = "ds101-real-systems-"
MARKER = "created-by-ds101"
EXIT_TIMEOUT = 30  # seconds to wait for the programs of an owner that has ended
POLL_INTERVAL = 0.02  # seconds
SEGMENT_LINE = 6  # The line of PostgreSQL's postmaster.pid that has the key of its shared memory.


@contextmanager
def temporary_folder() -> Iterator[Path]:
    """Remove this user's abandoned folders, and provide a new one until the block ends."""
    _remove_abandoned_folders()
    folder = Path(tempfile.mkdtemp(prefix=PREFIX))
    with _locked(folder, fcntl.LOCK_EX):
        (folder / MARKER).touch(0o600)  # This follows the lock, so that a new folder never looks abandoned.
        try:
            yield folder
        finally:
            with suppress(OSError):  # The next start will try again.
                _remove(folder)


@contextmanager
def in_use(folder: Path) -> Iterator[int]:
    """Provide a file descriptor that delays the folder's removal until every program that inherits it has exited."""
    with _locked(folder / MARKER, fcntl.LOCK_SH) as descriptor:
        yield descriptor


@contextmanager
def _locked(path: Path, mode: int, timeout: float = 0) -> Iterator[int]:
    """Lock a file or folder, or raise `OSError` if it is a symbolic link or stays locked for `timeout` seconds."""
    deadline = time.monotonic() + timeout
    descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW)
    try:
        while True:
            try:
                fcntl.flock(descriptor, mode | fcntl.LOCK_NB)
                break
            except BlockingIOError:
                if time.monotonic() >= deadline:
                    raise
                time.sleep(POLL_INTERVAL)
        yield descriptor
    finally:
        os.close(descriptor)


def _remove_abandoned_folders() -> None:
    for folder in Path(tempfile.gettempdir()).glob(f"{PREFIX}*"):
        with suppress(OSError):  # Its owner is still running, or another kernel has just removed it.
            if folder.lstat().st_uid == os.geteuid() and (folder / MARKER).is_file():
                with _locked(folder, fcntl.LOCK_EX):
                    _remove(folder)


def _remove(folder: Path) -> None:
    with _locked(folder / MARKER, fcntl.LOCK_EX, EXIT_TIMEOUT):
        for pid_file in folder.glob("*/data/postmaster.pid"):
            _remove_shared_memory(pid_file)
        # The data goes before the marker, so that the next start can finish an interrupted removal.
        for node_folder in filter(Path.is_dir, folder.iterdir()):
            shutil.rmtree(node_folder)
        shutil.rmtree(folder)


def _remove_shared_memory(pid_file: Path) -> None:
    """Remove the System V segment of the killed PostgreSQL server that wrote this file."""
    lines = dict(enumerate(pid_file.read_text(encoding="utf-8", errors="replace").splitlines()))
    creator = lines.get(0, "").removeprefix("-")  # The process ID is negative during initdb.
    # If the server was killed before it could write its key, it was trying the inode number of its data folder.
    written_key = lines.get(SEGMENT_LINE, "").strip().partition(" ")[0]
    key = int(written_key) if written_key.isdecimal() else pid_file.parent.stat().st_ino
    expected = {
        "key": str(ctypes.c_int32(key).value),
        "cpid": creator,
        "cuid": str(pid_file.lstat().st_uid),
        "nattch": "0",
    }
    header, *rows = Path("/proc/sysvipc/shm").read_text(encoding="utf-8").splitlines()
    for row in rows:
        segment = dict(zip(header.split(), row.split(), strict=True))
        if expected.items() <= segment.items():
            _remove_segment(int(segment["shmid"]), int(segment["cuid"]))


def _remove_segment(identifier: int, user: int) -> None:
    # In a container, root usually lacks the capability to remove another user's segment, so act as that user.
    command = [shutil.which("ipcrm", path=os.defpath) or "ipcrm", "--shmem-id", str(identifier)]
    subprocess.run(command, user=user, capture_output=True)
