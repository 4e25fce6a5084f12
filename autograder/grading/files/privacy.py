"""Keep the machine's other accounts out of a course. One closed folder protects everything below it."""

import os
import site
import stat
import sys
from contextlib import suppress
from pathlib import Path

from traitlets.config import Config

from autograder.installation import IS_INSTALLED, MATERIAL


def is_group_shared(config: Config) -> bool:
    """Return whether the course has nbgrader's setting for graders who share its folder through a Unix group."""
    return bool(config.get("CourseDirectory", {}).get("groupshared"))


def make_course_private(root: Path, config: Config) -> None:
    """Close a course's folder to everyone but its graders."""
    make_private(root, with_group=is_group_shared(config))


def make_private(folder: Path, *, with_group: bool = False) -> None:
    """Close a folder to other accounts. If that is not possible, `ds101 doctor` reports it."""
    closed = stat.S_IRWXO if with_group else stat.S_IRWXO | stat.S_IRWXG
    with suppress(OSError):
        mode = stat.S_IMODE(folder.stat().st_mode)
        is_needed_by_all = mode & stat.S_ISVTX or not folder.resolve().name  # such as /tmp or /
        if mode & closed and not is_needed_by_all:
            folder.chmod(mode & ~closed)


def is_exposed(folder: Path, *, with_group: bool = False) -> bool:
    """Return whether other accounts can reach the files in a folder. With `with_group`, groups are trusted."""
    if os.name != "posix" or not folder.is_dir():
        return False
    real = folder.resolve()
    return all(
        status.st_mode & stat.S_IXOTH or (status.st_mode & stat.S_IXGRP and not with_group and _is_shared(status))
        for status in map(os.stat, (real, *real.parents))
    )


def installation_folder() -> Path:
    """Return the folder to close in order to protect the built-in solutions, even after an upgrade."""
    prefixes = [Path(prefix) for prefix in (site.getuserbase(), sys.prefix) if prefix not in ("/usr", "/usr/local")]
    if not IS_INSTALLED:
        return MATERIAL
    return next((prefix for prefix in prefixes if MATERIAL.is_relative_to(prefix)), MATERIAL.parent)


def _is_shared(status: os.stat_result) -> bool:
    """Return whether a file's group is more than the personal group that many systems give to its owner."""
    import grp  # Windows has neither module, and students who work in a clone load this one.
    import pwd

    try:
        group, owner = grp.getgrgid(status.st_gid), pwd.getpwuid(status.st_uid).pw_name
    except KeyError:
        return True
    return {group.gr_name, *group.gr_mem} != {owner}
