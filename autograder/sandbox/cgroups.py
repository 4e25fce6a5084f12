"""Kernel-enforced limits on a process tree, using a delegated cgroup v2 subtree.

With systemd, `systemd-run --user --scope -p Delegate=yes ds101 grade lab01` provides such a subtree. Elsewhere, set
`DS101_CGROUP` to a writable folder under /sys/fs/cgroup. The watchdog runs in either case, so a failure here only makes
the limits less precise.
"""

import os
import re
import secrets
import subprocess
import time
from contextlib import suppress
from functools import cache
from pathlib import Path

from autograder.jobs import Limits
from autograder.sandbox.identity import OVERHEAD_PROCESSES

MOUNT = Path("/sys/fs/cgroup")
SELF = "ds101-self"  # The grader's processes move here, because a cgroup with processes cannot delegate controllers.
REQUIRED_CONTROLLERS = {"memory", "pids"}
JOIN = '{ echo $$ > "$0/cgroup.procs"; } 2>/dev/null; exec "$@"'
TIMEOUT = 5.0
OWN_CGROUP = Path("/proc/self/cgroup")


class Group:
    """The cgroup of one sandbox."""

    def __init__(self, parent: Path, limits: Limits) -> None:
        """Create the cgroup and set its limits. Raise `OSError` if the kernel refuses."""
        self.path = parent / f"ds101-{secrets.token_hex(8)}"
        self.path.mkdir()
        try:
            self._write("memory.max", limits.memory + limits.disk)  # Files on a tmpfs count as memory.
            self._write("pids.max", limits.processes + OVERHEAD_PROCESSES + 1)  # bubblewrap itself takes one more.
            with suppress(OSError):  # The system may have no swap.
                self._write("memory.swap.max", 0)
            self._write("memory.oom.group", 1)
        except OSError:
            self.path.rmdir()
            raise

    def _write(self, name: str, value: int) -> None:
        (self.path / name).write_text(str(value), encoding="utf-8")

    def wrap(self, command: list[str]) -> list[str]:
        """Wrap a command so that it joins this cgroup before it runs."""
        return ["/bin/sh", "-c", JOIN, str(self.path), *command]

    def ran_out_of_memory(self) -> bool:
        """Return True if the kernel killed the group for exceeding its memory limit."""
        with suppress(OSError):
            return bool(
                re.search(r"^oom_kill [1-9]", (self.path / "memory.events").read_text(encoding="utf-8"), re.MULTILINE)
            )
        return False

    def remove(self) -> None:
        """Kill the group's processes and remove it once they are gone. This is idempotent."""
        with suppress(OSError):
            (self.path / "cgroup.kill").write_text("1", encoding="utf-8")
        deadline = time.monotonic() + TIMEOUT
        while self.path.exists() and time.monotonic() < deadline:
            with suppress(OSError):
                self.path.rmdir()
                return
            time.sleep(0.01)


def group(limits: Limits) -> Group | None:
    """Create a cgroup with these limits, or return None if that is not possible on this machine."""
    with suppress(OSError):
        if parent := delegated_group():
            return Group(parent, limits)
    return None


def delegated_group() -> Path | None:
    """Return the delegated cgroup, with the memory and pids controllers enabled, or None if there is none."""
    configured = os.environ.get("DS101_CGROUP")
    cgroup = Path(configured) if configured else _delegated()
    if cgroup is None or not os.access(cgroup / "cgroup.subtree_control", os.W_OK):
        return None
    if not set((cgroup / "cgroup.controllers").read_text(encoding="utf-8").split()) >= REQUIRED_CONTROLLERS:
        return None
    if not set((cgroup / "cgroup.subtree_control").read_text(encoding="utf-8").split()) >= REQUIRED_CONTROLLERS:
        _move_processes_to_leaf(cgroup)
        (cgroup / "cgroup.subtree_control").write_text("+memory +pids", encoding="utf-8")
    return cgroup


def _delegated() -> Path | None:
    """Return the cgroup of this process's systemd unit, if systemd has delegated it."""
    with suppress(OSError):
        if match := re.search(r"^0::(/.*)$", OWN_CGROUP.read_text(encoding="utf-8"), re.MULTILINE):
            cgroup = MOUNT / match[1].lstrip("/")
            cgroup = cgroup.parent if cgroup.name == SELF else cgroup
            marked = any(_has_flag(cgroup, name) for name in ("user.delegate", "trusted.delegate"))
            if marked or _user_manager_delegates(cgroup):
                return cgroup
    return None


@cache
def _user_manager_delegates(cgroup: Path) -> bool:
    """Ask the user's systemd, which, unlike the system manager, does not mark delegated cgroups with an attribute.

    Write access is not enough to tell: the user owns the cgroups of all their units, including that of the terminal.
    """
    if f"user@{os.getuid()}.service" not in cgroup.parent.parts or cgroup.suffix not in (".scope", ".service"):
        return False
    with suppress(OSError, subprocess.SubprocessError):
        command = ["systemctl", "--user", "show", "--property=Delegate", "--", cgroup.name]
        return (
            subprocess.run(command, capture_output=True, timeout=TIMEOUT, check=True).stdout.strip() == b"Delegate=yes"
        )
    return False


def _has_flag(cgroup: Path, name: str) -> bool:
    with suppress(OSError):
        return os.getxattr(cgroup, name) == b"1"
    return False


def _move_processes_to_leaf(cgroup: Path) -> None:
    leaf = cgroup / SELF
    leaf.mkdir(exist_ok=True)
    for process in (cgroup / "cgroup.procs").read_text(encoding="utf-8").split():
        with suppress(OSError):  # The process may have just exited.
            (leaf / "cgroup.procs").write_text(process, encoding="utf-8")
