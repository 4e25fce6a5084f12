"""The command-line options that make bubblewrap build a sandbox.

A sandbox contains a read-only system and this environment's Python (see host_files.py), the few files in `/etc` that
Python needs, and the paths that the caller provides. Its temporary directory and home directory share one tmpfs, so
that a single size limit covers both. It has no capabilities, no view of other processes or their memory, and only its
own loopback network.
"""

import os
import site
import sys
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path, PurePosixPath

from autograder.jobs import Limits
from autograder.sandbox import host_files
from autograder.sandbox.identity import Identity

HOME = "/tmp/home"
SHM_BYTES = 16 << 20  # the size of /dev/shm, which is needed for semaphores
DEVICES = ("null", "full", "random", "urandom")
# Mapping /dev/zero allocates memory that is charged to no process. /dev/full also reads as zeros but cannot be mapped.
ZERO = ("--dev-bind", "/dev/full", "/dev/zero")
NAMESPACES = ("--unshare-pid", "--unshare-ipc", "--unshare-uts", "--unshare-cgroup-try")
SESSION_OPTIONS = ("--die-with-parent", "--new-session", "--hostname", "sandbox")  # --hostname requires --unshare-uts.
# These machine-wide counters in /proc are covert channels: one sandbox could signal another through its resource use.
COUNTERS = (
    "buddyinfo", "diskstats", "interrupts", "key-users", "loadavg", "meminfo", "pagetypeinfo", "schedstat", "softirqs",
    "stat", "vmstat", "zoneinfo",
)  # fmt: skip
COUNTER_FOLDERS = ("pressure", "sys/fs")
ETC = ("ld.so.cache", "ld.so.conf", "ld.so.conf.d", "localtime", "timezone", "fonts", "alternatives", "mime.types")


def bwrap_options(
    identity: Identity,
    *,
    folder: Path | None,
    readable: Sequence[tuple[Path, str]],
    limits: Limits,
    share_network: bool,
    writable_tmp: bool,
    stubs: Mapping[str, int],
) -> Iterator[str]:
    """Yield the options that precede the command. `stubs` maps paths in the sandbox to descriptors of their content."""
    yield from NAMESPACES
    yield from SESSION_OPTIONS
    yield from () if share_network else ("--unshare-net",)
    yield from drop_capabilities(identity)
    yield from ("--proc", "/proc", "--remount-ro", "/proc")  # A user who is root outside could write to /proc/sys.
    yield from writable(limits) if writable_tmp else unwritable()
    yield from system()  # This comes later, because Python may be installed under /tmp.
    for path, descriptor in stubs.items():
        yield from ("--perms", "0444", "--ro-bind-data", str(descriptor), path)
    for source, inside in readable:
        yield from bind(inside, "--ro-bind", str(source), inside)
    if folder is not None:
        yield from bind(str(folder), "--bind", str(folder), str(folder))
    yield from ("--remount-ro", "/")
    default_folder = HOME if writable_tmp else "/"
    yield from ("--chdir", str(folder) if folder else default_folder)


def drop_capabilities(identity: Identity) -> Iterator[str]:
    """Yield options that drop all capabilities, except the three that `setpriv` needs and then drops itself."""
    yield from ("--cap-drop", "ALL")
    if not identity.own:
        yield from ("--unshare-user", "--uid", str(identity.user), "--gid", str(identity.user))
        return
    for name in ("CAP_SETUID", "CAP_SETGID", "CAP_SETPCAP"):
        yield from ("--cap-add", name)


def system() -> Iterator[str]:
    """Yield options that mount the system and Python read-only, and cover the confidential files among them."""
    layout = host_files.layout()
    empty_folders = []
    for path, is_visible in layout.mounts.items():
        if is_visible:
            yield from bind(path, "--ro-bind", path, path)
        elif os.path.isdir(path):
            yield from ("--perms", "0755", "--size", "4096", "--tmpfs", path)
            empty_folders.append(path)
        else:
            yield from ("--ro-bind", "/dev/null", path)
    for link, target in layout.symlinks.items():
        yield from bind(link, "--symlink", target, link)
    for path in empty_folders:  # They had to be writable until now, because they may contain mount points.
        yield from ("--remount-ro", path)
    for name in ETC:
        if os.path.exists(path := f"/etc/{name}"):
            yield from bind(path, "--ro-bind", os.path.realpath(path), path)


def writable(limits: Limits) -> Iterator[str]:
    """Yield options for the size-limited writable areas: temporary files, and shared memory for semaphores."""
    yield from ("--dev", "/dev", *ZERO, "--remount-ro", "/dev")
    yield from ("--size", str(SHM_BYTES), "--perms", "1777", "--tmpfs", "/dev/shm")
    yield from ("--size", str(limits.disk), "--perms", "1777", "--tmpfs", "/tmp", "--perms", "0777", "--dir", HOME)


def unwritable() -> Iterator[str]:
    """Yield options for a sandbox with no writable temporary storage and only the essential devices."""
    yield from ("--perms", "0755", "--dir", "/dev")
    for name in DEVICES:
        yield from ("--dev-bind", f"/dev/{name}", f"/dev/{name}")
    yield from ZERO
    yield from ("--perms", "0755", "--dir", "/tmp")
    yield from hide_counters()


def hide_counters() -> Iterator[str]:
    """Yield options that hide the machine-wide counters in `/proc`."""
    for name in COUNTERS:
        if os.path.exists(path := f"/proc/{name}"):
            yield from ("--ro-bind", "/dev/null", path)
    for name in COUNTER_FOLDERS:
        if os.path.isdir(path := f"/proc/{name}"):
            yield from ("--perms", "0555", "--size", "4096", "--tmpfs", path)


def bind(path: str, *options: str) -> Iterator[str]:
    """Yield the given mount options, preceded by options that create world-searchable parents for the path."""
    for parent in reversed(PurePosixPath(path).parents):
        if str(parent) not in ("/", "/tmp", "/dev"):
            yield from ("--perms", "0755", "--dir", str(parent))
    yield from options


def stubs(identity: Identity) -> dict[str, str]:
    """Return minimal replacements for the files in `/etc` that list users and hosts."""
    user = identity.user
    return {
        "/etc/passwd": f"root:x:0:0::/:/bin/false\nstudent:x:{user}:{user}::{HOME}:/bin/sh\n",
        "/etc/group": f"root:x:0:\nstudent:x:{user}:\n",
        "/etc/hosts": "127.0.0.1 localhost sandbox\n",
        "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files\n",
    }


def environment(extra: Mapping[str, str], home: str = HOME) -> dict[str, str]:
    """Return a clean environment that also stops libraries from allocating a thread per core or an arena per thread."""
    return {
        "PATH": os.pathsep.join((os.path.dirname(sys.executable), "/usr/local/bin", "/usr/bin", "/bin")),
        "HOME": home,
        "TMPDIR": os.path.dirname(home),
        "USER": "student",
        "LANG": "C.UTF-8",
        "PYTHONDONTWRITEBYTECODE": "1",
        "MALLOC_ARENA_MAX": "2",
        **{f"{name}_NUM_THREADS": "1" for name in ("OMP", "OPENBLAS", "MKL", "NUMEXPR")},
        **({"PYTHONUSERBASE": site.getuserbase()} if host_files.user_site() else {}),
        **extra,
    }
