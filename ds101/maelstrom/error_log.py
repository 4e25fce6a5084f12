"""The file that keeps the end of a program's standard error, across crashes and restarts."""

from contextlib import suppress
from pathlib import Path

from ds101.atomic_write import atomic_write
from ds101.maelstrom.protocol import quoted

MAX_LOG_BYTES = 2 * 1024 * 1024  # When a log would exceed this size, only the last half of the limit is kept.
OMITTED = b"[ds101: earlier output was discarded]\n"
QUOTED_LINES = 12


def log_path(folder: Path, node: str) -> Path:
    """Return the path of a node's log. It is beside the node's own folder, which belongs to the program."""
    return folder / f"{node}.log"


def append_to_log(path: Path, data: bytes) -> None:
    """Append to a log, and discard its beginning if necessary. A full disk loses output but does not stop the node."""
    with suppress(OSError):
        with path.open("ab", buffering=0) as log:
            if log.tell() + len(data) <= MAX_LOG_BYTES:
                log.write(data)
                return
        with atomic_write(path) as shortened:  # The node may be killed at any moment.
            shortened.write_bytes(OMITTED + (path.read_bytes() + data)[-MAX_LOG_BYTES // 2 :])


def read_log(path: Path) -> bytes:
    """Return the content of a log, which is empty if the file does not exist."""
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return b""


def describe_log(path: Path) -> str:
    """Return the last lines of a log, for an error message."""
    lines = read_log(path).rstrip().splitlines()[-QUOTED_LINES:]
    if not lines:
        return "Its standard error is empty."
    return "\n    ".join(["Its standard error ends with:", *(quoted(line.expandtabs(4)) for line in lines)])
