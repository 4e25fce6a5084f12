"""Read and write the records of the releases. Each is one archive, so searches and linters do not see its files."""

import io
import tarfile
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

from packaging.version import Version

RECORDS = Path(__file__).parent
SUFFIX = ".tar.xz"


def archives() -> dict[Version, Path]:
    """Return the archive of each recorded release, starting with the oldest. The first one's name has no version."""
    paths = RECORDS.glob(f"format*{SUFFIX}")
    return dict(sorted((Version(path.name.removesuffix(SUFFIX).partition("-")[2] or "0.1.0"), path) for path in paths))


def records() -> dict[Version, Path]:
    """Return the unpacked record of each release, starting with the oldest."""
    return {version: record_of(str(version)) for version in archives()}


@cache
def record_of(version: str) -> Path:
    """Return a folder with the record of a release. The tests of a process share it, so they must not change it."""
    archive = archives()[Version(version)]
    folder = Path(_scratch().name, archive.name.removesuffix(SUFFIX))
    unpack(archive, folder)
    return folder


@cache  # The folder is deleted when the process exits.
def _scratch() -> TemporaryDirectory[str]:
    return TemporaryDirectory(prefix="ds101-records-")


def archived_files(path: Path) -> dict[str, bytes]:
    """Return the contents of an archive's files, by name."""
    with tarfile.open(path) as archive:
        return {member.name: archive.extractfile(member).read() for member in archive if member.isfile()}


def unpack(archive: Path, folder: Path) -> dict[str, bytes]:
    """Write an archive's files to a folder, and return them."""
    files = archived_files(archive)
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    return files


def pack(folder: Path, target: Path) -> None:
    """Write a folder's files to a new archive, without their owners and times, and without Python's caches."""
    with tarfile.open(target, "x:xz") as archive:
        for path in sorted(folder.rglob("*")):
            if path.is_file() and path.parent.name != "__pycache__":
                member = tarfile.TarInfo(path.relative_to(folder).as_posix())
                member.size = path.stat().st_size
                archive.addfile(member, io.BytesIO(path.read_bytes()))
