"""Remember which release each user last ran in a course folder, in order to notice an upgrade.

`ds101-course.json` cannot do that alone: the first colleague to upgrade would update it, and nobody else would see the
report. So each user has a small file that git ignores. Every instructor command reads it, so this module is kept light.
"""

import os
import re
from pathlib import Path
from typing import Self

import msgspec

from ds101 import __version__
from ds101.atomic_write import atomic_write
from ds101.labs.checks_version import VERSIONS

PHASES = ("dev", "a", "b", "rc")  # The kinds of version that precede a release, in order, as in 1.0.0.dev0 or 1.0.0rc1.
PRERELEASE = re.compile(rf"\d\.?({'|'.join(PHASES)})(\d+)")


class Release(msgspec.Struct):
    """A release of ds101, with the version of each built-in lab's checks."""

    version: str
    checks: dict[str, int]

    @classmethod
    def installed(cls) -> Self:
        return cls(__version__, dict(VERSIONS))

    def is_older_than(self, other: Release) -> bool:
        """Compare the release numbers. Between releases, a git URL can give newer checks under the same number.

        >>> Release("0.9.0", {}).is_older_than(Release("0.10.0", {}))
        True
        >>> Release("1.0.0.dev0", {}).is_older_than(Release("1.0.0", {}))
        True
        """
        return self._order() < other._order()

    def _order(self) -> tuple[list[int], tuple[int, int], int]:
        numbers = [int(number) for number in re.findall(r"\d+", self.version)[:3]]
        prerelease = PRERELEASE.search(self.version)
        phase = (PHASES.index(prerelease[1]), int(prerelease[2])) if prerelease else (len(PHASES), 0)
        return numbers, phase, sum(self.checks.values())


class LastUsed(msgspec.Struct):
    """The release that a user last ran in a course, and the one before it."""

    release: Release
    previous: Release | None = None


def read_last_used(root: Path) -> LastUsed | None:
    """Return what this user last ran in a course, or None if that is not known."""
    try:
        return msgspec.json.decode(_path(root).read_bytes(), type=LastUsed)
    except OSError, ValueError, msgspec.DecodeError:
        return None


def write_last_used(root: Path, last_used: LastUsed) -> None:
    """Record what this user last ran in a course."""
    write_json(_path(root), last_used)


def write_json(path: Path, content: object) -> None:
    """Replace a JSON file atomically, even if several commands do so at once."""
    with atomic_write(path, concurrent=True) as temporary:
        temporary.write_bytes(msgspec.json.format(msgspec.json.encode(content)) + b"\n")


def _path(root: Path) -> Path:
    return root / f".ds101-last-used-{os.getuid()}.json"
