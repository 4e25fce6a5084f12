"""Replace a file in one step, so that it is either the old version or the new one, even after an interruption."""

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path


@contextmanager
def atomic_write(path: Path, *, concurrent: bool = False, temporary: Path | None = None) -> Iterator[Path]:
    """Yield the path of a temporary file for the block to create, which replaces `path` if the block succeeds.

    The result has the permissions of the temporary file. A symbolic link at `path` is replaced, and not followed. The
    block must close the file, because Windows cannot rename an open one.

    Args:
        path: The file to create or replace.
        concurrent: Whether several processes may write this file at once. Each then gets its own temporary file.
            Otherwise the name is always the same, so that the next run removes what a killed one has left.
        temporary: The path to use instead of a hidden file next to `path`. It must be on the same file system.
    """
    suffix = f".{os.getpid()}.part" if concurrent else ".part"
    temporary = temporary or path.with_name(f".{path.name}{suffix}")
    temporary.unlink(missing_ok=True)  # A leftover would pass on its permissions, and might be a link.
    try:
        yield temporary
        temporary.replace(path)
    except BaseException:
        with suppress(OSError):
            temporary.unlink()
        raise


def write_file(path: Path, content: bytes) -> None:
    """Write a file with `atomic_write`, and create its folder if necessary."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with atomic_write(path) as temporary:
        temporary.write_bytes(content)


def write_if_changed(path: Path, content: bytes) -> None:
    """Write a file atomically, unless it already has this content."""
    if not path.is_file() or path.read_bytes() != content:
        write_file(path, content)


def save_file(path: str | Path, content: str | bytes) -> None:
    """Write a file that the user has named. It keeps its permissions, and a symbolic link to it is followed."""
    data = content.encode(errors="replace") if isinstance(content, str) else content  # It may have a lone surrogate.
    target = Path(os.path.realpath(path))
    is_replaceable = not os.path.exists(path) or (target.is_file() and os.access(target, os.W_OK))
    if is_replaceable and os.access(target.parent, os.W_OK):
        with atomic_write(target) as temporary, temporary.open("wb") as file:
            with suppress(OSError):  # The file may be new, and some file systems have no permissions.
                shutil.copymode(target, temporary)
            file.write(data)
            file.flush()
            os.fsync(file.fileno())  # Otherwise a power failure could leave neither version.
    else:  # This reaches a pipe or a file in a read-only folder, and raises the usual error for a read-only file.
        Path(path).write_bytes(data)
