"""The counterexamples that `check` saves next to a notebook, and tries first the next time.

Each counterexample is one file, named after the digest of its content. So concurrent checks never write to the same
file, and a file that was damaged, edited or merged is recognized. Such a file is neither used nor deleted: an edited
run might lie outside the lab's system model, and fail a correct solution.

A file holds both the run as it was found and its shrunk form. The first decides the verdict, because every correct
solution passes a run that the stage generated. The second explains the failure.

An edit can shift a saved run so that it passes while the bug remains. So if a search with more seeds finds a violation,
a second file holds only its seed, and every check of that property adds the seed's trials until they pass.
"""

import hashlib
import importlib
import os
import time
from collections.abc import Collection
from contextlib import suppress
from pathlib import Path

import msgspec

from ds101.errors import Mistake
from ds101.labs.checks_version import FIRST_VERSION, SAVED_RUN_VERSIONS, is_built_in
from ds101.labs.saved_files import FOLDER as FOLDER
from ds101.labs.saved_files import IGNORE_SAVED as IGNORE_SAVED
from ds101.labs.saved_files import MAX_FILE_SIZE, read_saved_file, unwritten, write_saved_file
from ds101.labs.specification import Lab, Property
from ds101.reports.step_credit import TaskPoints

MAX_PER_PROPERTY = 3


class Saved(msgspec.Struct, frozen=True, omit_defaults=True):
    """A saved counterexample.

    Attributes:
        title: The title of the property that it broke.
        shown: The replay line that the report showed, which is the shrunk run if there is one.
        original: The replay line of the run before shrinking, or an empty string if it is too slow to retry.
        explained: Whether the report explained this failure in full.
        time: When the check began, in nanoseconds since the epoch.
        version: The version of the lab's checks.
        seed: The seed that failed, in an entry that has no run.
    """

    title: str
    shown: str
    original: str
    explained: bool
    time: int
    version: str
    seed: int | None = None


class SavedCounterexamples:
    """The saved counterexamples of one lab in one folder, as one check sees them. File errors are never raised."""

    def __init__(self, lab: Lab | TaskPoints, folder: Path) -> None:
        self._lab, self._folder = lab, folder / FOLDER
        self._version, self._enabled = _version_of(lab), not os.environ.get(IGNORE_SAVED)
        self._entries = self._read()
        # The clock may be coarse, or behind that of the computer on which a file was saved.
        self._time = max([time.time_ns(), *(entry.time + 1 for entry in self._entries.values())])

    def to_retry(self, properties: Collection[Property]) -> list[Saved]:
        """Return the counterexamples to try before the normal trials, starting with the last one that was explained."""
        entries = [self._entries[path] for path in self._of(properties)] if self._enabled else []
        return [entry for entry in entries if entry.original and self._is_valid(entry)]

    def last_line(self, properties: Collection[Property]) -> str:
        """Return the replay line of the most recent failure among these properties.

        Raises:
            Mistake: If there is none.
        """
        for path in self._of(properties):
            return self._entries[path].shown
        raise Mistake(
            f"There is no saved counterexample of {self._lab.name} to replay. Run the whole check first. "
            "A counterexample is deleted once its property holds."
        )

    def add(self, prop: Property, shown: str, original: str, *, explained: bool) -> None:
        """Save a counterexample in place of any earlier copy, and delete the property's oldest ones."""
        entry = Saved(prop.title, shown, original, explained, self._time, self._version)
        content = msgspec.json.encode(entry)
        path = self._path_of(content)
        if not shown or len(content) > MAX_FILE_SIZE or path in self._entries:
            return
        earlier = self._of([prop])
        copies = [old for old in earlier if _run_of(self._entries[old]) == _run_of(entry)]
        others = [old for old in earlier if old not in copies]
        self._write(path, content)
        self._entries[path] = entry
        for old in (*copies, *others[MAX_PER_PROPERTY - 1 :]):
            if path not in unwritten or old in unwritten:  # A copy in memory cannot take the place of a file.
                self._delete(old)

    def discard(self, properties: Collection[Property], *, with_seeds: bool = True) -> None:
        """Delete the counterexamples of these properties, and by default their failed seeds."""
        for path in self._of(properties) + (self._of(properties, seeds=True) if with_seeds else []):
            self._delete(path)

    def add_seed(self, prop: Property, seed: int) -> None:
        """Save a seed with which a property is broken."""
        entry = Saved(prop.title, "", "", False, self._time, self._version, seed)
        content = msgspec.json.encode(entry)
        self._write(self._path_of(content), content)
        self._entries[self._path_of(content)] = entry

    def failed_seeds(self, properties: Collection[Property]) -> tuple[int, ...]:
        """Return the saved seeds of these properties."""
        entries = (self._entries[path] for path in self._of(properties, seeds=True))
        return tuple({entry.seed: None for entry in entries if entry.seed is not None and self._is_valid(entry)})

    @property
    def lost_points(self) -> dict[str, int]:
        """A zero for each property with a failed seed, which overrides the points of its last check."""
        return {entry.title: 0 for entry in self._entries.values() if entry.seed is not None and self._is_valid(entry)}

    def _is_valid(self, entry: Saved) -> bool:
        # A run from another version of the checks can be replayed on request, but it must not affect a score.
        return entry.version == self._version

    def _of(self, properties: Collection[Property], *, seeds: bool = False) -> list[Path]:
        """Return the files with the runs or else the seeds of these properties, with the most recent first."""
        titles, entries = {prop.title for prop in properties}, self._entries
        paths = (path for path, entry in entries.items() if entry.title in titles and (entry.seed is not None) == seeds)
        return sorted(paths, key=lambda path: (entries[path].time, entries[path].explained), reverse=True)

    def _path_of(self, content: bytes) -> Path:
        return self._folder / f"{self._lab.name}-{hashlib.sha256(content).hexdigest()[:16]}.json"

    def _read(self) -> dict[Path, Saved]:
        in_memory = unwritten.copy()  # A search with more seeds writes from another thread.
        files = {path: content for path, content in in_memory.items() if path.parent == self._folder}
        if self._enabled:
            with suppress(OSError):
                for path in sorted(self._folder.glob(f"{self._lab.name}-*.json")):
                    files[path] = read_saved_file(path)
        entries = {}
        for path in (path for path, content in files.items() if path == self._path_of(content)):
            with suppress(msgspec.DecodeError, ValueError):
                entries[path] = msgspec.json.decode(files[path], type=Saved)
        return entries

    def _write(self, path: Path, content: bytes) -> None:
        if self._enabled:
            write_saved_file(path, content)
        else:
            unwritten[path] = content

    def _delete(self, path: Path) -> None:
        del self._entries[path]
        if unwritten.pop(path, None) is None and self._enabled:
            with suppress(OSError):
                path.unlink()


def _run_of(entry: Saved) -> str:
    return entry.original or entry.shown


def _version_of(lab: Lab | TaskPoints) -> str:
    """Return the version of a lab's checks. An instructor's own lab has no number, so its code is hashed instead."""
    if is_built_in(lab.name):
        return str(SAVED_RUN_VERSIONS.get(lab.name, FIRST_VERSION))
    digest = hashlib.sha256()
    for folder in getattr(importlib.import_module(f"ds101.labs.{lab.name}"), "__path__", ()):
        for path in sorted(Path(folder).rglob("*.py")):
            with suppress(OSError):
                digest.update(path.read_bytes())
    return digest.hexdigest()[:16]
