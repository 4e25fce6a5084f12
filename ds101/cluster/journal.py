"""A node's durable storage: a file to which every storage assignment appends a record before it returns.

The operating system keeps the data that a process has written even if the process is killed. Surviving a power failure
would also require an fsync, which this module omits. A record is normally written with a single system call. A kill
during that call can leave a truncated record at the end, which is ignored because its assignment never returned.

When most records are obsolete, the file is *compacted*. The usual way is to write a new file and rename it, but this
file has no name (`ds101.processes.disk`). So the current records move in place, and every step leaves a complete log:

```text
1. old records ....................... copy     The copy only repeats the current values.
2. JUMP ------------------------------>copy     The log now begins at the copy, so the old records are unused.
3. JUMP records STOP ----------------->copy     The records are written again, except for their first bytes.
4. records .... STOP ................. copy     Those bytes replace the jump.
5. records ....                                 The rest of the file is removed.
```
"""

import os
from contextlib import suppress

import msgspec

LENGTH = 4  # size of a record's length prefix, in bytes
JUMP = bytes(LENGTH)  # No record is empty. At the start of the file, this precedes the offset of the first record.
HEAD = LENGTH + 8  # size of a jump with its offset. A kill cannot split so short a write within one page.
STOP = b"\xff" * LENGTH  # This ends the log.
OVERHEAD = 16  # the most bytes that a record needs besides its key and its value
SLACK = 1 << 20  # A file may be this many bytes larger than twice its current records.


class Journal:
    """A log of (key, value) records in a file, given as a descriptor or a path. Read it before you add to it."""

    def __init__(self, disk: int | str) -> None:
        self._file = disk if isinstance(disk, int) else os.open(disk, os.O_RDWR | getattr(os, "O_BINARY", 0))
        self.values: dict[str, bytes] = {}  # the latest value of each key
        self._needed = 0  # an upper bound on the size of their records
        self._end = 0
        self._has_leftovers = False  # whether the file may continue after `_end`
        self._postponed_until = 0  # After a failed compaction, the next one waits until the log has this size.

    @property
    def size(self) -> int:
        """The length of the file in bytes."""
        return self._end

    def read(self) -> dict[str, bytes]:
        """Replay the log, and return the latest value of each key."""
        content = self._read_all()
        self._end = int.from_bytes(content[LENGTH:HEAD], "big") if content.startswith(JUMP) else 0
        while len(content) - self._end >= LENGTH and not content.startswith(STOP, self._end):
            begin = self._end + LENGTH
            end = begin + int.from_bytes(content[self._end : begin], "big")
            if end > len(content):
                break
            self._remember(*msgspec.msgpack.decode(content[begin:end], type=tuple[str, bytes | None]))
            self._end = end
        self._truncate()
        self._compact_if_wasteful()  # Otherwise, each kill during a compaction could leave another copy behind.
        return dict(self.values)

    def save(self, key: str, value: bytes | None) -> None:
        """Append a record. Once this returns, the record survives a SIGKILL."""
        self._append(_record(key, value))
        self._remember(key, value)
        self._compact_if_wasteful()

    def _remember(self, key: str, value: bytes | None) -> None:
        self._needed += _max_size(key, value) - _max_size(key, self.values.get(key))
        if value is None:
            self.values.pop(key, None)
        else:
            self.values[key] = value

    def _compact_if_wasteful(self) -> None:
        if self._end <= 2 * self._needed + SLACK or self._end < self._postponed_until:
            return
        self._postponed_until = self._end + self._needed
        with suppress(OSError):  # The disk may have no room for the copy, but the log is complete without it.
            self._compact()

    def _compact(self) -> None:
        """Move the current records to the start of the file, in the five steps that the module describes."""
        records = b"".join(_record(key, value) for key, value in self.values.items())
        copy = self._end
        self._append(records)
        self._write(0, JUMP + copy.to_bytes(HEAD - LENGTH, "big"))
        front = records + STOP
        self._write(HEAD, front[HEAD:])
        self._write(0, front[:HEAD])
        self._end = len(records)
        self._postponed_until = 0
        self._truncate()

    def _append(self, data: bytes) -> None:
        if self._has_leftovers:
            self._truncate()
        try:
            self._write(self._end, data)
        except OSError:  # The disk may be full. The assignment raises, so it must have no effect.
            self._truncate()
            raise
        self._end += len(data)

    def _truncate(self) -> None:
        """Remove whatever follows the log, so that none of it can be mistaken for a record after the next one."""
        self._has_leftovers = True
        os.ftruncate(self._file, self._end)
        self._has_leftovers = False

    def _write(self, offset: int, data: bytes) -> None:
        os.lseek(self._file, offset, os.SEEK_SET)  # Windows has no `pwrite`.
        while data:
            data = data[os.write(self._file, data) :]

    def _read_all(self) -> bytes:
        os.lseek(self._file, 0, os.SEEK_SET)
        parts = []
        while part := os.read(self._file, 1 << 20):
            parts.append(part)
        return b"".join(parts)


def _record(key: str, value: bytes | None) -> bytes:
    body = msgspec.msgpack.encode((key, value))
    return len(body).to_bytes(LENGTH, "big") + body


def _max_size(key: str, value: bytes | None) -> int:
    return 0 if value is None else len(key.encode()) + len(value) + OVERHEAD
