"""The CPU cores and memory that this process may use. In a container, that is often less than the machine has.

>>> limits = capacity()
>>> limits.cores > 0 and 0 <= limits.free_memory <= limits.memory
True

Linux stores these limits in control groups (cgroups). A process is bound by the limits of its own group and of every
ancestor. Version 2 has a single hierarchy, version 1 has one per controller, and a machine may use both. Any of the
files may be missing, because other systems have no cgroups and the root of a hierarchy has no limits.
"""

import os
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from math import inf
from pathlib import Path, PurePosixPath

import psutil

EMPTY_PATH = PurePosixPath()


@dataclass(frozen=True)
class Capacity:
    """The resources available to this process. Memory is in bytes, and `cores` may be fractional in a container."""

    cores: float
    memory: int
    free_memory: int
    free_processes: float  # how many more processes and threads may be started; infinite if there is no limit


def capacity(root: Path = Path("/")) -> Capacity:
    """Return the resources that are available now. `root` is the directory that contains `proc` and `sys`."""
    groups = list(_groups(root))
    machine = psutil.virtual_memory()
    return Capacity(
        cores=min([_scheduled_cores(), *map(_cores, groups)]),
        memory=int(min([machine.total, *map(_memory, groups)])),
        free_memory=int(max(0, min([machine.available, *map(_free_memory, groups)]))),
        free_processes=max(0, min(map(_free_processes, groups), default=inf)),
    )


def _scheduled_cores() -> int:
    """Return the number of cores on which this process may be scheduled."""
    return os.process_cpu_count() or 1


def _groups(root: Path) -> Iterator[Path]:
    """Yield the directories of this process's control groups and all their visible ancestors."""
    own = [line.split(":", 2)[1:] for line in _lines(root / "proc/self/cgroup")]
    for line in _lines(root / "proc/self/mountinfo"):
        mount, _, system = line.partition(" - ")
        top, mounted_at = mount.split()[3:5]
        kind, _, options = system.split(" ", 2)
        for controllers, path in own:
            if kind == ("cgroup" if controllers else "cgroup2") and _includes(options, controllers):
                # A container may see only a subtree, which is mounted as if it were the whole hierarchy.
                inner = PurePosixPath(path).relative_to(top) if PurePosixPath(path).is_relative_to(top) else EMPTY_PATH
                yield from (root / mounted_at.lstrip("/") / group for group in (inner, *inner.parents))


def _includes(options: str, controllers: str) -> bool:
    return not controllers or set(controllers.split(",")) <= set(options.split(","))


def _cores(group: Path) -> float:
    """Return the group's CPU limit in cores, which is its quota divided by its period."""
    match _numbers(group / "cpu.max") or _numbers(group / "cpu.cfs_quota_us") + _numbers(group / "cpu.cfs_period_us"):
        case (quota, period) if quota > 0:  # Version 1 uses -1 for "no limit".
            return quota / period
    return inf


def _memory(group: Path) -> float:
    return min(_numbers(group / "memory.max") + _numbers(group / "memory.limit_in_bytes"), default=inf)


def _free_memory(group: Path) -> float:
    """Return the memory left under the group's limit. The page cache counts as free, because it can be reclaimed."""
    used = sum(_numbers(group / "memory.current") + _numbers(group / "memory.usage_in_bytes"))
    statistics = dict(line.split() for line in _lines(group / "memory.stat"))
    total = "total_" if "total_inactive_file" in statistics else ""  # In version 1, the totals include subgroups.
    cached = sum(int(statistics.get(f"{total}{name}", 0)) for name in ("active_file", "inactive_file"))
    return _memory(group) - max(0, used - cached)


def _free_processes(group: Path) -> float:
    return min(_numbers(group / "pids.max"), default=inf) - sum(_numbers(group / "pids.current"))


def _numbers(path: Path) -> tuple[float, ...]:
    """Return the numbers in a file, reading "max" as infinity. A missing file has no numbers."""
    return tuple(inf if field == "max" else float(field) for line in _lines(path) for field in line.split())


def _lines(path: Path) -> list[str]:
    with suppress(OSError):
        return path.read_text(encoding="utf-8").splitlines()
    return []
