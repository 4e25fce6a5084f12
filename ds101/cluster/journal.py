"""A node's durable storage: a file to which every storage assignment appends a record before it returns.

The operating system keeps the data that a process has written even if the process is killed. Surviving a power failure
would also require an fsync, which this module omits. A record is normally written with a single system call. A kill
during that call can leave a truncated record at the end, which is ignored because its assignment never returned.
"""

from __future__ import annotations

import os

import msgspec

LENGTH = 4  # size of a record's length prefix, in bytes


class Journal:
    """An append-only log of (key, value) records in a file, given as a descriptor or a path."""

    def __init__(self, disk: int | str) -> None:
        self._file = disk if isinstance(disk, int) else os.open(disk, os.O_RDWR | getattr(os, "O_BINARY", 0))
        self._end = 0

    @property
    def size(self) -> int:
        """The length of the file in bytes."""
        return self._end

    def read(self) -> dict[str, bytes]:
        """Replay the log, and return the latest value of each key."""
        saved: dict[str, bytes] = {}
        content = self._read_all()
        while len(content) - self._end >= LENGTH:
            begin = self._end + LENGTH
            end = begin + int.from_bytes(content[self._end : begin], "big")
            if end > len(content):
                break
            key, value = msgspec.msgpack.decode(content[begin:end], type=tuple[str, bytes | None])
            if value is None:
                saved.pop(key, None)
            else:
                saved[key] = value
            self._end = end
        os.ftruncate(self._file, self._end)  # Remove a truncated record, so that none of it follows the next one.
        return saved

    def save(self, key: str, value: bytes | None) -> None:
        """Append a record. Once this returns, the record survives a SIGKILL."""
        body = msgspec.msgpack.encode((key, value))
        record = len(body).to_bytes(LENGTH, "big") + body
        os.lseek(self._file, self._end, os.SEEK_SET)
        rest = record
        try:
            while rest:
                rest = rest[os.write(self._file, rest) :]
        except OSError:  # The disk may be full. The assignment raises, so it must have no effect.
            os.ftruncate(self._file, self._end)
            raise
        self._end += len(record)

    def _read_all(self) -> bytes:
        os.lseek(self._file, 0, os.SEEK_SET)
        parts = []
        while part := os.read(self._file, 1 << 20):
            parts.append(part)
        return b"".join(parts)
