"""Which of this machine's files a sandbox can see.

A sandbox gets an allowlist: the programs and libraries of the system and of Python, but never a whole prefix. A prefix
may also hold a course, pip's `src/`, or conda's `envs/` and `pkgs/`, all of which can contain solutions.

Installed copies of the grader lie among the allowed libraries, so they are covered with empty folders. Every folder is
mounted only at its real path, and the symlinks that lead to it are recreated, so that no alias such as `lib64` can
bypass a cover. Only the usual places are searched for copies. `ds101 doctor` searches everything (see exposure.py).
"""

import functools
import os
import re
import site
import stat
import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from autograder.installation import GRADER, LIBRARY, MATERIAL
from ds101.labs import own_labs

COURSE = "/course"  # the directory that contains the library inside a sandbox
PROGRAM_FOLDERS = ("bin", "sbin", "lib", "lib32", "lib64", "libx32", "libexec", "include")
# The rest of share/ and etc/ may hold nbgrader's exchange, Jupyter's tokens or the grading secret.
DATA_FOLDERS = (
    "etc/fonts", "fonts", "share/fonts", "share/gdal", "share/nltk_data", "share/proj", "share/terminfo",
    "share/zoneinfo",
)  # fmt: skip
# These files identify a course, a clone, or a Python environment, which may have its own copy of the grader.
COURSE_MARKERS = ("nbgrader_config.py", "gradebook.db")
MARKERS = (*COURSE_MARKERS, "pyvenv.cfg", "conda-meta")
# During an upgrade, pip renames the old package to ~utograder, and an interruption leaves that behind.
GRADER_NAME = re.compile(r"(a|~.?)utograder$|ds101[-_]instructor.*(?<!\.dist-info)$")
MAX_AGE = 10.0  # seconds for which a search for copies is reused, since one submission starts many sandboxes
MAX_SYMLINKS = 40  # Linux has the same limit.


@dataclass(frozen=True)
class Layout:
    """The host's files as a sandbox sees them.

    Attributes:
        mounts: Real paths, parents first, each with True if it is mounted and False if it is covered.
        symlinks: The target of each symlink that is needed but is not in a mounted folder.
    """

    mounts: dict[str, bool]
    symlinks: dict[str, str]


def library_mounts() -> list[tuple[Path, str]]:
    """Return the mounts that put the library in `/course`, with the specifications of the instructor's own labs."""
    sources = {"ds101": LIBRARY, own_labs.SPECIFICATIONS: own_labs.ROOT / own_labs.SPECIFICATIONS}
    return [(source, f"{COURSE}/{name}") for name, source in sources.items() if source.is_dir()]


def solution_mounts() -> list[tuple[Path, str]]:
    """Return the mounts of a sandbox that serves the judge. They include the only part of the grader that is public."""
    return [*library_mounts(), (GRADER / "inside", f"{COURSE}/autograder/inside")]


def user_site() -> str | None:
    """Return the folder of `pip install --user`, if this process imports from it."""
    return site.USER_SITE if site.ENABLE_USER_SITE and site.USER_SITE in sys.path else None


def layout() -> Layout:
    """Return what a sandbox that starts now may see."""
    wanted = frozenset((*_system_paths(), *_python_paths()))
    return _layout(wanted, tuple(_known_secrets()), int(time.monotonic() / MAX_AGE))


@functools.lru_cache(maxsize=1)
def _layout(wanted: frozenset[str], secrets: tuple[str | Path, ...], period: int) -> Layout:
    """Compute a layout. The `period` argument is a cache key that makes the result expire."""
    symlinks: dict[str, str] = {}
    allowed = {_resolve(path, symlinks) for path in wanted if os.path.exists(path)}
    confidential = [*secrets, *(copy for folder in allowed for copy in _copies_in(folder))]
    covered = {os.path.realpath(path) for path in confidential if os.path.exists(path)}
    mounts: dict[str, bool] = {}
    for path in sorted(allowed | covered):
        if (path in allowed) != _is_visible(path, mounts):
            mounts[path] = path in allowed
    return Layout(mounts, {link: target for link, target in symlinks.items() if not _is_visible(link, mounts)})


def _system_paths() -> Iterator[str]:
    yield from (f"{prefix}/{name}" for prefix in ("", "/usr", "/usr/local") for name in PROGRAM_FOLDERS)
    yield from (f"/usr/local/{name}" for name in DATA_FOLDERS)
    yield "/usr/share"


def _python_paths() -> Iterator[str]:
    yield from (sys.executable, os.path.dirname(os.__file__), os.path.join(sys.prefix, "pyvenv.cfg"))
    yield from site.getsitepackages()
    yield from filter(None, [user_site()])
    prefixes = {sys.base_prefix, sys.base_exec_prefix}
    if not _has_any(sys.prefix, COURSE_MARKERS):  # After `python -m venv .`, bin/ and lib/ may hold a course's files.
        prefixes |= {sys.prefix, sys.exec_prefix}
    yield from (os.path.join(prefix, name) for prefix in prefixes for name in (*PROGRAM_FOLDERS, *DATA_FOLDERS))


def _known_secrets() -> Iterator[str | Path]:
    yield from (GRADER, MATERIAL, own_labs.ROOT, os.environ.get("DS101_EXCHANGE", ""))
    with suppress(OSError):  # The working directory may have been deleted.
        here = Path.cwd()
        yield from (folder for folder in (here, *here.parents) if _has_any(str(folder), COURSE_MARKERS))


def _copies_in(folder: str) -> Iterator[str]:
    """Yield the graders, courses and environments directly in a folder, and the graders of every Python in it."""
    has_packages = folder.endswith("-packages")  # Searching each of several hundred packages would be slow.
    with suppress(OSError), os.scandir(folder) as entries:
        for entry in entries:
            if GRADER_NAME.match(entry.name):
                yield entry.path
            elif not has_packages and entry.is_dir(follow_symlinks=False):
                if _has_any(entry.path, MARKERS):
                    yield entry.path
                elif entry.name.startswith(("python", "pypy")):
                    yield from _copies_in(f"{entry.path}/site-packages")
                    yield from _copies_in(f"{entry.path}/dist-packages")


def _has_any(folder: str, names: Iterable[str]) -> bool:
    return any(os.access(f"{folder}/{name}", os.F_OK) for name in names)


def _resolve(path: str, symlinks: dict[str, str]) -> str:
    """Return the real path, and add the symlinks on the way to `symlinks`."""
    real, remaining, followed = "/", path.split("/"), 0
    while remaining:
        step = os.path.normpath(os.path.join(real, remaining.pop(0)))
        if followed < MAX_SYMLINKS and os.path.islink(step):
            target = symlinks[step] = os.readlink(step)
            real = "/" if os.path.isabs(target) else real
            remaining[:0] = target.split("/")
            followed += 1
        else:
            real = step
    return real


def _is_visible(path: str, mounts: dict[str, bool]) -> bool:
    while path and path not in mounts:
        path = path.rpartition("/")[0]
    return mounts.get(path, False)


def first_private_file(folders: Iterable[Path]) -> str | None:
    """Return a path in these folders that other users cannot read, as happens with a restrictive umask."""
    for folder in folders:
        for parent, subfolders, files in os.walk(folder):
            subfolders[:] = [name for name in subfolders if name.isidentifier() and name != "__pycache__"]
            for path in (parent, *(f"{parent}/{name}" for name in files if name.endswith(".py"))):
                with suppress(OSError):
                    if not os.stat(path).st_mode & stat.S_IROTH:
                        return path
    return None
