"""The file server: the one place that all workers read from and write to, as GFS is for the paper's."""

from __future__ import annotations

import json
from collections.abc import Sequence
from pathlib import Path
from typing import TextIO
from urllib.parse import quote

from ds101.labs.lab07.given import Append, Contents, Member, Pair, Read, Rename, Renamed
from ds101.model.node import on


class Memory:
    """Files in memory: for simulations, and for checks, whose verdicts no file system should decide."""

    def __init__(self) -> None:
        self.files: dict[str, list[Pair]] = {}

    def append(self, file: str, key: str, value: str) -> None:
        self.files.setdefault(file, []).append((key, value))

    def rename(self, old: str, new: str) -> None:
        self.files[new] = self.files.pop(old, [])

    def read(self, file: str) -> Sequence[Pair]:
        return self.files.get(file, ())


class Folder:
    """The same as real files, with a line of JSON for each pair. None gets out of the folder, whatever its name is."""

    def __init__(self, path: str) -> None:
        self.path = path

    def append(self, file: str, key: str, value: str) -> None:
        with self._open(file) as there:
            there.write(json.dumps([key, value], ensure_ascii=False) + "\n")

    def rename(self, old: str, new: str) -> None:
        self._open(old).close()  # now it exists
        self._place(old).replace(self._place(new))

    def read(self, file: str) -> Sequence[Pair]:
        if not self._place(file).exists():
            return ()
        with self._place(file).open(encoding="utf-8") as there:
            return [(key, value) for key, value in map(json.loads, there)]

    def _place(self, file: str) -> Path:
        return Path(self.path, quote(file, safe=" ,") + ".txt")

    def _open(self, file: str) -> TextIO:
        return self._place(file).open("a", encoding="utf-8")


class FileServer(Member):
    """Keeps all files, in a folder if it has one. It never fails."""

    INPUT: tuple[tuple[Pair, ...], ...] = ()  # the splits
    FOLDER = ""

    def start(self) -> None:
        self.disk = Folder(self.FOLDER) if self.FOLDER else Memory()
        for number, split in enumerate(self.INPUT):
            for key, value in split:
                self.disk.append(f"split-{number}", key, value)

    @on(Append)
    def append(self, pair: Append, _: str) -> None:
        self.disk.append(pair.file, pair.key, pair.value)

    @on(Rename)
    def rename(self, request: Rename, worker: str) -> None:
        for old, new in request.names.items():
            self.disk.rename(old, new)
        self.send(worker, Renamed(request.task))

    @on(Read)
    def read(self, request: Read, reader: str) -> None:
        pairs = [pair for file in request.files for pair in self.disk.read(file)]
        self.send(reader, Contents(pairs, request.task))
