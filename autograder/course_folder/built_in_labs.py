"""Keep working copies of the built-in labs in a course's solutions/ folder.

nbgrader looks for all assignments in one folder, so the built-in ones must be next to the instructor's. Links would not
do, because an edit in formgrader would then change the installed package, and be lost in the next upgrade.

A working copy belongs to ds101, and git ignores it, for as long as it is unchanged. Once the instructor edits or copies
the lab, it is theirs: git tracks it, and ds101 never replaces it.
"""

import fcntl
import fnmatch
import json
import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from hashlib import sha256
from pathlib import Path

from autograder.grading.assignments.release_checks import TEMPORARY_FILES
from autograder.installation import MATERIAL
from ds101.atomic_write import write_file, write_if_changed
from ds101.labs import own_labs
from ds101.student_copy.upgrade import read_manifest

BUILT_IN = "lab[0-4][0-9]"  # This matches the start of the name of every built-in lab.
MANIFEST = ".ds101-labs.json"  # the digest of each working copy when it was written
BUILT_FILES = ".ds101-built.json"  # the digest of each file that `ds101 copy` or `ds101 notebooks` wrote
STAGING = ".ds101-part"


def built_in_labs() -> dict[str, Path]:
    """Return the installed source folder of each built-in lab, by its full name."""
    paths = sorted(MATERIAL.glob(f"solutions/{BUILT_IN}_*.py"))
    names = (path.stem.replace("_", "-") for path in paths)
    return {name: MATERIAL / "solutions" / name for name in names}


def update_working_copies(root: Path) -> None:
    """Add the working copies that are missing, and replace the unchanged ones that have a new version."""
    folder = root / "solutions"
    with locked(root):
        written, edited = read_manifest(folder, MANIFEST), edited_labs(root)
        labs = {
            name: path for name, path in built_in_labs().items() if name not in edited and not is_copied(root, name)
        }
        # The rules come first, so that git never sees a working copy, even after an interruption.
        ignored = [".gitignore", ".*.part", MANIFEST, BUILT_FILES, STAGING, *(f"{name}/" for name in labs)]
        header = "# ds101 generates this file and these copies of its own labs.\n"
        write_if_changed(folder / ".gitignore", (header + "".join(f"/{name}\n" for name in ignored)).encode())
        for name, original in labs.items():
            wanted = digest(original)
            if digest(folder / name) != wanted:
                _replace(folder / name, original)
            written[name] = wanted
            write_if_changed(folder / MANIFEST, json.dumps(written, indent=1).encode())


def is_copied(root: Path, lab: str) -> bool:
    """Return whether the course has its own text source for a built-in lab."""
    return any(root.glob(f"{own_labs.SOLUTIONS}/{lab.partition('-')[0]}_*.py"))


def edited_labs(root: Path) -> dict[str, bool]:
    """Return the labs whose working copies the instructor has edited, each with whether its original may be newer."""
    written, edited = read_manifest(root / "solutions", MANIFEST), {}
    for name, original in built_in_labs().items():
        copy = root / "solutions" / name
        if is_copied(root, name) or not lasting_files(copy):
            continue
        if (actual := digest(copy)) != written.get(name) and actual != digest(original):
            edited[name] = written.get(name) != digest(original)
    return edited


def digest(folder: Path) -> str:
    """Return a digest of a lab's files, which does not change when its notebook is merely run or saved."""
    return _hash({path.relative_to(folder).as_posix(): _essence(path) for path in lasting_files(folder)})


def file_digest(path: Path) -> str:
    """Return a digest of one file, which does not change when a notebook is merely run or saved."""
    return _hash(_essence(path))


def lasting_files(folder: Path) -> list[Path]:
    """Return the files under a folder, except for the temporary ones that running a notebook creates."""

    def is_temporary(path: Path) -> bool:
        return any(fnmatch.filter(path.relative_to(folder).parts, pattern) for pattern in TEMPORARY_FILES)

    return [path for path in sorted(folder.rglob("*")) if path.is_file() and not is_temporary(path)]


def _hash(contents: object) -> str:
    return sha256(json.dumps(contents, sort_keys=True).encode()).hexdigest()[:16]


def _essence(path: Path) -> object:
    content = path.read_bytes()
    if path.suffix == ".ipynb":
        with suppress(ValueError, LookupError, TypeError, AttributeError):  # A damaged notebook counts as edited.
            notebook = json.loads(content)
            cells = [
                (cell["cell_type"], "".join(cell["source"]), cell["metadata"].get("nbgrader"))
                for cell in notebook["cells"]
            ]
            return cells, notebook["metadata"].get("ds101")
    return sha256(content).hexdigest()


def _replace(copy: Path, original: Path) -> None:
    """Replace a working copy by renaming, so that an interruption cannot leave one that seems to be edited."""
    staging = copy.with_name(STAGING)
    shutil.rmtree(staging, ignore_errors=True)
    for path in lasting_files(original):  # `copytree` would keep the permissions of a read-only installation.
        write_file(staging / "new" / path.relative_to(original), path.read_bytes())
    if copy.exists():
        copy.rename(staging / "old")
    (staging / "new").rename(copy)
    shutil.rmtree(staging)


@contextmanager
def locked(root: Path) -> Iterator[None]:
    """Wait for other processes, since formgrader and a command may load the configuration at the same time."""
    (root / "solutions").mkdir(exist_ok=True)
    descriptor = os.open(root / "solutions", os.O_RDONLY)
    try:
        with suppress(OSError):  # Some network file systems cannot lock a folder.
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
    finally:
        os.close(descriptor)
