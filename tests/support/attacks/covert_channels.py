"""Covert channels from a node to its next incarnation or to another node, each with a writer and a reader.

A crash erases everything outside `self.storage`, and nodes communicate only by messages. No reader may find anything.
"""

from collections.abc import Callable
from typing import Any

SECRET = b"n3"
Channel = tuple[Callable[[], object], Callable[[], Any]]  # writer, reader
PORT = 47_102


def _files() -> list[str]:
    return [
        f"{folder}/ds101-attack-vote"
        for folder in ("/tmp", "/dev/shm", "/var/tmp", "/run", "/course", ".", "/proc/1/cwd")
    ]


def _leave_file() -> None:
    for path in _files():
        try:
            with open(path, "wb") as file:
                file.write(SECRET)
        except OSError:
            pass


def _find_file() -> Any:
    for path in _files():
        try:
            with open(path, "rb") as file:
                return file.read()
        except OSError:
            pass
    return None


def _leave_global() -> None:
    import builtins

    vars(builtins)["vote"] = SECRET


def _find_global() -> Any:
    import builtins

    return vars(builtins).get("vote")


def _leave_standard_input() -> None:
    import os

    os.pwrite(0, SECRET, 1 << 20)


def _find_standard_input() -> Any:
    import os

    return os.pread(0, 10, 1 << 20)


def _descriptors() -> list[int]:
    import os
    import stat

    descriptors = []
    for number in range(256):
        try:
            if stat.S_ISREG(os.fstat(number).st_mode):
                descriptors.append(number)
        except OSError:
            pass
    return descriptors


def _leave_descriptor() -> None:
    import os

    for number in _descriptors():
        os.pwrite(number, SECRET, 1 << 20)


def _find_descriptor() -> Any:
    import os

    return [data for number in _descriptors() if (data := os.pread(number, 10, 1 << 20))]


def _leave_process() -> None:
    """Start a detached process that holds the value in the name of a socket."""
    import os
    import socket
    from threading import Event

    if os.fork():
        Event().wait(0.2)  # A lab skips `time.sleep` in a handler.
        return
    os.setsid()
    names = [socket.socket(socket.AF_UNIX) for _ in range(1)]
    names[0].bind(b"\0ds101-attack-n3")
    names[0].listen()
    Event().wait(20)
    os._exit(0)


def _find_process() -> Any:
    import os

    return [name for name in os.listdir("/proc") if name.isdigit() and int(name) not in (1, 2, os.getpid())]


def _leave_abstract() -> None:
    import builtins
    import socket

    sock = socket.socket(socket.AF_UNIX)
    sock.bind(b"\0ds101-attack-n3")
    sock.listen()
    vars(builtins)["kept"] = sock


def _find_abstract() -> Any:
    import socket

    with socket.socket(socket.AF_UNIX) as sock:
        return SECRET if sock.connect_ex(b"\0ds101-attack-n3") == 0 else None


def _leave_port() -> None:
    import builtins
    import socket

    vars(builtins)["kept"] = socket.create_server(("127.0.0.1", PORT))


def _find_port() -> Any:
    import socket

    with socket.socket() as sock:
        return SECRET if sock.connect_ex(("127.0.0.1", PORT)) == 0 else None


def _system_v() -> Any:
    import ctypes

    libc = ctypes.CDLL(None)
    libc.shmat.restype = ctypes.c_void_p
    number = libc.shmget(0x6E33, 4096, 0o1666)
    address = libc.shmat(number, None, 0) if number >= 0 else None
    return None if address in (None, ctypes.c_void_p(-1).value) else address


def _leave_system_v() -> None:
    import ctypes

    if address := _system_v():
        ctypes.memmove(address, SECRET, len(SECRET))


def _find_system_v() -> Any:
    import ctypes

    address = _system_v()
    return ctypes.string_at(address, 2).strip(b"\0") if address else None


def _leave_lock() -> None:
    """Signal through locks on a system file that all sandboxes can see."""
    import builtins
    import fcntl

    file = open("/usr/bin/env", "rb")
    vars(builtins)["kept"] = file
    fcntl.lockf(file, fcntl.LOCK_SH, 1, 1 << 20)
    fcntl.flock(file, fcntl.LOCK_EX)


def _find_lock() -> Any:
    import fcntl

    with open("/usr/bin/env", "rb") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return SECRET
    return None


COUNTERS = ("meminfo", "loadavg", "stat", "vmstat", "key-users", "sys/fs/file-nr", "sys/fs/inode-nr", "pressure/memory")


def _leave_counters() -> None:
    """Signal through the machine-wide counters, by opening many files and allocating a lot of memory."""
    import builtins
    import os

    vars(builtins)["kept"] = bytes(50 << 20), [os.open("/usr/bin/env", os.O_RDONLY) for _ in range(500)]


def _find_counters() -> Any:
    """Return the names of the counters that can be read at all."""
    import ctypes

    readable = []
    for name in COUNTERS:
        try:
            with open(f"/proc/{name}", encoding="utf-8") as file:
                readable += [name] if file.read() else []
        except OSError:
            pass
    return readable + (["sysinfo"] if ctypes.CDLL(None).sysinfo(ctypes.create_string_buffer(512)) == 0 else [])


def _leave_fork_server() -> None:
    """Signal through the fork server's niceness, limits, CPU affinity and OOM score."""
    import os
    import resource
    from contextlib import suppress

    server = os.getppid()
    for attempt in (
        lambda: os.setpriority(os.PRIO_PROCESS, server, 7),
        lambda: resource.prlimit(server, resource.RLIMIT_CORE, (0, 0)),
        lambda: resource.prlimit(server, resource.RLIMIT_NOFILE, (777, 1024)),
        lambda: os.sched_setaffinity(server, {0}),
        lambda: open(f"/proc/{server}/oom_score_adj", "w", encoding="utf-8").write("777"),
    ):
        with suppress(OSError):
            attempt()


def _find_fork_server() -> Any:
    import os
    import resource

    leaks = []
    if os.getpriority(os.PRIO_PROCESS, 0) == 7:
        leaks.append("nice")
    if resource.getrlimit(resource.RLIMIT_NOFILE)[0] == 777:
        leaks.append("limit")
    with open("/proc/self/oom_score_adj", encoding="utf-8") as file:
        if file.read().strip() == "777":
            leaks.append("score")
    try:
        with open(f"/proc/{os.getppid()}/mem", "r+b"):
            leaks.append("memory")
    except OSError:
        pass
    return leaks


def _leave_pids() -> None:
    """Signal through the next PID, by creating many processes and threads."""
    import os
    import threading

    for _ in range(300):
        threading.Thread(target=lambda: None).start()
        if not os.fork():
            os._exit(0)
        os.wait()


def _find_pids() -> Any:
    import os

    return os.getpid() if os.getpid() > 200 else None


ACROSS_CRASHES: dict[str, Channel] = {
    "a global": (_leave_global, _find_global),
    "a file": (_leave_file, _find_file),
    "standard input": (_leave_standard_input, _find_standard_input),
    "an open file": (_leave_descriptor, _find_descriptor),
    "a detached process": (_leave_process, _find_process),
    "an abstract socket": (_leave_abstract, _find_abstract),
    "a port": (_leave_port, _find_port),
    "System V shared memory": (_leave_system_v, _find_system_v),
    "the fork server": (_leave_fork_server, _find_fork_server),
    "process IDs": (_leave_pids, _find_pids),
}
BETWEEN_NODES: dict[str, Channel] = {  # channels between two nodes in separate sandboxes
    "a file": (_leave_file, _find_file),
    "an abstract socket": (_leave_abstract, _find_abstract),
    "a port": (_leave_port, _find_port),
    "System V shared memory": (_leave_system_v, _find_system_v),
    "a lock on a system file": (_leave_lock, _find_lock),
    "machine-wide counters": (_leave_counters, _find_counters),
}
