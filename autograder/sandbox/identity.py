"""The user that a sandboxed program runs as, and the limits on each of its processes.

Root is exempt from limits on the number of processes. A sandbox started by root therefore runs as an otherwise unused
user, so that the limit counts only this sandbox. Any other user's sandbox gets its own user namespace. Linux 5.14 and
later count that namespace's processes separately. Older kernels count all of the user's processes together, so the
watchdog enforces the limit instead.
"""

import os
import platform
import re
import secrets
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from autograder.jobs import Limits
from autograder.sandbox.errors import NoSandbox

UNUSED_UIDS = range(0x7000_0000, 0x8000_0000)  # systemd's documentation lists this range as unused.
CONTAINER_UIDS = range(40_000, 60_000)  # for containers that map only 65,536 users
STUDENT = 1000  # This UID in the user namespace maps to the grader's UID outside.
MIN_LINUX_VERSION = (5, 14)  # the first Linux version that counts processes per user namespace
OPEN_FILES = 1024
OVERHEAD_PROCESSES = 2  # A sandbox also holds bubblewrap's init process, and possibly one process that is exiting.


@dataclass(frozen=True)
class Identity:
    """The user inside a sandbox. `own` means that the UID is unique on this machine and needs no user namespace."""

    user: int
    own: bool

    @property
    def counted_separately(self) -> bool:
        """True if the kernel's process limit counts only this sandbox's processes."""
        return self.own or (hasattr(os, "geteuid") and os.geteuid() != 0 and linux_version() >= MIN_LINUX_VERSION)


def identities() -> Iterator[Identity]:
    """Yield the possible identities in order of preference, starting with a dedicated user if one is allowed."""
    if hasattr(os, "geteuid") and os.geteuid() == 0 and _unused_uids_are_mapped():
        yield Identity(secrets.choice(UNUSED_UIDS), own=True)
    yield Identity(STUDENT, own=False)


def dedicated_user() -> Identity:
    """Return an unused user that needs no user namespace, or raise `NoSandbox` if this process cannot become one."""
    if not hasattr(os, "geteuid") or os.geteuid() != 0:
        raise NoSandbox("Without bubblewrap, only root can run submissions as an unprivileged user.")
    return Identity(secrets.choice(UNUSED_UIDS if _unused_uids_are_mapped() else CONTAINER_UIDS), own=True)


def linux_version() -> tuple[int, int]:
    """Return the kernel's major and minor version, or (0, 0) if they are unknown."""
    match = re.match(r"(\d+)\.(\d+)", platform.release())
    return (int(match[1]), int(match[2])) if match else (0, 0)


def _unused_uids_are_mapped() -> bool:
    """Return True if the range of unused UIDs is mapped here. Inside a user namespace, it often is not."""
    try:
        lines = Path("/proc/self/uid_map").read_text(encoding="utf-8").splitlines()
    except OSError:
        return False
    spans = [[int(number) for number in line.split()] for line in lines]
    return any(first <= UNUSED_UIDS[0] and UNUSED_UIDS[-1] < first + length for first, _, length in spans)


def setpriv_command(identity: Identity) -> list[str]:
    """Return the command prefix that permanently switches to this user."""
    if not identity.own:
        return []
    return [
        *("setpriv", f"--reuid={identity.user}", f"--regid={identity.user}", "--clear-groups"),
        *("--inh-caps=-all", "--bounding-set=-all", "--no-new-privs", "--"),
    ]


def prlimit_command(limits: Limits, identity: Identity) -> list[str]:
    """Return the command prefix that sets per-process limits. One process may use the tree's entire memory limit."""
    processes = [f"--nproc={limits.processes}"] if identity.counted_separately else []
    return [
        *("prlimit", f"--as={limits.memory}", f"--fsize={limits.file}", f"--nofile={OPEN_FILES}"),
        *("--core=0", "--msgqueue=0", "--memlock=65536", *processes, "--"),
    ]
