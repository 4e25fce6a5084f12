"""The resources available to a process, read from fake cgroup files and from the real system.

The fake files follow the kernel's documentation: admin-guide/cgroup-v2.rst, admin-guide/cgroup-v1 and
scheduler/sched-bwc.rst. The format of `mountinfo` is described in proc(5).
"""

import subprocess
import sys
from collections.abc import Callable
from math import inf
from pathlib import Path

import psutil
import pytest

from ds101.explorer.limits import RESERVED_MEMORY, Limits
from ds101.processes.capacity import capacity

GIB = 1 << 30
V2 = "30 23 0:26 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate\n"
V1 = (
    "33 32 0:30 {top} /sys/fs/cgroup/cpu,cpuacct rw - cgroup cgroup rw,cpu,cpuacct\n"
    "36 32 0:33 {top} /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n"
    "40 32 0:37 {top} /sys/fs/cgroup/pids rw - cgroup cgroup rw,pids\n"
)

Tree = Callable[[dict[str, str]], Path]


@pytest.fixture
def tree(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Tree:
    """Provide a function that writes the fake root of a machine with 8 cores and 16 GiB, half of which is free."""
    monkeypatch.setattr("ds101.processes.capacity._scheduled_cores", lambda: 8)
    machine = psutil.virtual_memory()._replace(total=16 * GIB, available=8 * GIB)
    monkeypatch.setattr("psutil.virtual_memory", lambda: machine)

    def write(files: dict[str, str]) -> Path:
        for name, text in files.items():
            path = tmp_path / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
        return tmp_path

    return write


def test_without_control_groups_the_whole_machine_is_available(tree):
    available = capacity(tree({}))
    assert (available.cores, available.memory, available.free_memory, available.free_processes) == (
        8,
        16 * GIB,
        8 * GIB,
        inf,
    )


def test_a_container_sees_its_limits_at_the_root_of_its_tree(tree):
    available = capacity(
        tree(
            {
                "proc/self/cgroup": "0::/\n",
                "proc/self/mountinfo": V2,
                "sys/fs/cgroup/cpu.max": "150000 100000\n",
                "sys/fs/cgroup/memory.max": f"{4 * GIB}\n",
                "sys/fs/cgroup/memory.current": f"{3 * GIB}\n",
                "sys/fs/cgroup/memory.stat": f"anon {GIB}\nfile {2 * GIB}\nactive_file {GIB}\ninactive_file {GIB}\n",
                "sys/fs/cgroup/pids.max": "512\n",
                "sys/fs/cgroup/pids.current": "12\n",
            }
        )
    )
    assert (available.cores, available.memory, available.free_memory, available.free_processes) == (
        1.5,
        4 * GIB,
        3 * GIB,
        500,
    )


def test_the_limits_of_ancestor_groups_apply_and_max_means_unlimited(tree):
    slice_, scope = "sys/fs/cgroup/user.slice", "sys/fs/cgroup/user.slice/lab.scope"
    available = capacity(
        tree(
            {
                "proc/self/cgroup": "0::/user.slice/lab.scope\n",
                "proc/self/mountinfo": V2,
                f"{scope}/cpu.max": "max 100000\n",
                f"{scope}/memory.max": f"{6 * GIB}\n",
                f"{scope}/memory.current": "0\n",
                f"{scope}/pids.max": "max\n",
                f"{scope}/pids.current": "3\n",
                f"{slice_}/cpu.max": "200000 100000\n",
                f"{slice_}/memory.max": f"{5 * GIB}\n",
                f"{slice_}/memory.current": f"{4 * GIB}\n",
                "sys/fs/cgroup/other.slice/cpu.max": "100000 100000\n",
            }
        )
    )
    assert (available.cores, available.memory, available.free_memory, available.free_processes) == (
        2,
        5 * GIB,
        GIB,
        inf,
    )


@pytest.mark.parametrize(
    ("top", "below"),
    [("/", "docker/abc/"), ("/docker/abc", "")],
    ids=["the whole tree is mounted", "only the container's part is mounted"],
)
def test_cgroup_v1_has_a_hierarchy_for_each_controller(tree, top, below):
    available = capacity(
        tree(
            {
                "proc/self/cgroup": "8:pids:/docker/abc\n4:memory:/docker/abc\n1:cpu,cpuacct:/docker/abc\n0::/\n",
                "proc/self/mountinfo": V1.format(top=top),
                f"sys/fs/cgroup/cpu,cpuacct/{below}cpu.cfs_quota_us": "50000\n",
                f"sys/fs/cgroup/cpu,cpuacct/{below}cpu.cfs_period_us": "100000\n",
                f"sys/fs/cgroup/memory/{below}memory.limit_in_bytes": f"{2 * GIB}\n",
                f"sys/fs/cgroup/memory/{below}memory.usage_in_bytes": f"{GIB}\n",
                f"sys/fs/cgroup/memory/{below}memory.stat": f"inactive_file 0\ntotal_inactive_file {GIB}\n",
                f"sys/fs/cgroup/pids/{below}pids.max": "100\n",
                f"sys/fs/cgroup/pids/{below}pids.current": "130\n",  # A limit can be lowered below the current usage.
            }
        )
    )
    assert (available.cores, available.memory, available.free_memory, available.free_processes) == (
        0.5,
        2 * GIB,
        2 * GIB,
        0,
    )


def test_cgroup_v1_represents_unlimited_as_a_number(tree):
    available = capacity(
        tree(
            {
                "proc/self/cgroup": "4:memory:/\n1:cpu,cpuacct:/\n",
                "proc/self/mountinfo": V1.format(top="/"),
                "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us": "-1\n",
                "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "100000\n",
                "sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
                "sys/fs/cgroup/memory/memory.usage_in_bytes": f"{GIB}\n",
            }
        )
    )
    assert (available.cores, available.memory, available.free_memory) == (8, 16 * GIB, 8 * GIB)


def test_a_search_stops_before_it_exceeds_a_containers_memory_limit(monkeypatch):
    room = {"states": 10**9, "depth": None, "seconds": None, "memory": 1 << 50}
    used = psutil.Process().memory_info().rss
    for spare, reason in ((4 * RESERVED_MEMORY, ""), (RESERVED_MEMORY // 2, "the machine's memory is nearly full")):
        monkeypatch.setattr("ds101.explorer.limits._allowed_memory", lambda spare=spare: used + spare)
        assert Limits(**room).reached({}, depth=1, runs=100) == reason


@pytest.mark.subprocess
@pytest.mark.needs("linux")
def test_cpu_affinity_limits_the_number_of_cores():
    bound = "import os; os.sched_setaffinity(0, {min(os.sched_getaffinity(0))}); "
    ask = "from ds101.processes.capacity import capacity; print(capacity().cores <= 1)"
    assert subprocess.run([sys.executable, "-c", bound + ask], capture_output=True, text=True).stdout == "True\n"
