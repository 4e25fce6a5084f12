"""A node's disk: an anonymous file that survives the process that writes to it.

The supervisor keeps the file open and passes it to each incarnation of the node. The operating system deletes it when
the last process closes it, so it is never left behind. A named file would remain if the supervisor were killed.
"""

import os
import sys
import tempfile
from multiprocessing.context import get_spawning_popen
from typing import IO, Any

from ds101.errors import LaunchError

if sys.platform == "win32":
    import msvcrt


class Disk:
    """An open file that can be passed to a new process, even one that is not forked."""

    def __init__(self, file: IO[bytes]) -> None:
        self._file = file

    @classmethod
    def new(cls) -> Disk:
        """Create an empty disk.

        Raises:
            LaunchError: No temporary file could be created.
        """
        try:
            return cls(tempfile.TemporaryFile())  # The file stays open for as long as its node may be restarted.
        except OSError as error:
            raise LaunchError(
                f"A node's storage needs a temporary file, but none could be created ({error.strerror or error}). "
                "Free some disk space and try again. Or set TMPDIR (TEMP on Windows) to a writable folder, "
                "and restart the notebook's kernel."
            ) from None

    def fileno(self) -> int:
        """Return the file's descriptor in this process."""
        return self._file.fileno()

    def close(self) -> None:
        self._file.close()

    def __reduce__(self) -> Any:
        """Share the open file with the process that is being started. A disk cannot be pickled at any other time."""
        process: Any = get_spawning_popen()
        number = self.fileno()
        if sys.platform == "win32":
            number = msvcrt.get_osfhandle(number)
        return _from_inherited, (process.duplicate_for_child(number),)


def _from_inherited(number: int) -> Disk:
    """Rebuild a disk from an inherited file descriptor or, on Windows, a handle."""
    if sys.platform == "win32":
        number = msvcrt.open_osfhandle(number, os.O_RDWR | os.O_BINARY)
    return Disk(open(number, "r+b", buffering=0))
