"""Tests that probe each boundary of the sandbox from inside and exceed each limit. Every attack is bounded."""

import errno
import os
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import psutil
import pytest
from paths import ROOT
from requirements import require
from survivors import eventually

from autograder.inside.bpf import ARCHITECTURES
from autograder.jobs import Limits
from autograder.sandbox import NoSandbox, Sandboxed, folders, launch, probe, seccomp, start, unavailable_reason
from autograder.sandbox.folders import Folder
from autograder.sandbox.identity import STUDENT, Identity
from autograder.sandbox.start_barrier import WAIT, kill_orphans

MEBI = 1 << 20
OVERSHOOT = 0.35  # the fraction by which a tree may exceed a limit before it is killed; we measured at most 0.12
TIMEOUT = 30.0


@dataclass
class Outcome:
    """The outcome of running code in a sandbox."""

    output: str
    status: int
    kill_reason: str
    peak: int  # the total memory of all processes, in bytes


def inside(code: str, **settings: Any) -> Outcome:
    """Run Python code in a sandbox and wait for it to finish."""
    with start([sys.executable, "-c", code], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **settings) as program:
        output = program.process.communicate(timeout=TIMEOUT)[0].decode(errors="replace")
        watchdog = program.watchdog
    assert watchdog is not None
    return Outcome(output, program.process.wait(), program.kill_reason, watchdog.peak.memory)


@pytest.fixture(
    params=[
        pytest.param("its own user", marks=pytest.mark.extended),
        "a user namespace",
    ]
)
def user_mode(request: pytest.FixtureRequest, bubblewrap: None, monkeypatch: pytest.MonkeyPatch) -> str:
    """Run the test with each of the two kinds of sandbox user."""
    if request.param == "a user namespace":
        require("user namespaces")
        monkeypatch.setattr(launch, "choose_identity", lambda: Identity(STUDENT, own=False))
    else:
        require("a user for each sandbox")
    return str(request.param)


READ = """
import os, sys
for path in sys.stdin.read().splitlines():
    try:
        print(path, os.listdir(path) if os.path.isdir(path) else len(open(path, "rb").read()))
    except OSError as error:
        print(type(error).__name__)
"""


def read(paths: list[Path], **settings: Any) -> list[str]:
    """Try to read these paths from inside a sandbox, and return a line of output for each."""
    with start([sys.executable, "-c", READ], stdin=subprocess.PIPE, stdout=subprocess.PIPE, **settings) as program:
        output, _ = program.process.communicate("\n".join(map(str, paths)).encode(), TIMEOUT)
    return output.decode().splitlines()


@pytest.mark.sandbox
def test_the_hosts_files_cannot_be_read(user_mode, tmp_path):
    gradebook = tmp_path / "gradebook.db"
    gradebook.write_text("marks", encoding="utf-8")
    secrets = [
        Path("/etc/shadow"), gradebook, ROOT / "solutions", ROOT / "tests", ROOT / "nbgrader_config.py",
        ROOT / "autograder", ROOT / "submitted", ROOT / "labs", ROOT / ".git", Path.home() / ".ssh", Path("/var"),
        Path("/etc/hostname"), Path("/etc/machine-id"), Path("/sys"), Path("/home"),
        Path(f"/proc/{os.getpid()}/environ"), Path("/dev/mem"), Path("/dev/kmsg"),
    ]  # fmt: skip
    # If Python is installed below /home or /var, the sandbox has empty folders that lead to it.
    secrets = [path for path in secrets if path not in {*Path(sys.prefix).parents, *Path(sys.base_prefix).parents}]
    answers = read(secrets, readable=[(ROOT / "ds101", "/course/ds101")])
    assert answers == ["FileNotFoundError"] * len(secrets)


@pytest.mark.sandbox
def test_only_the_virtual_environment_is_visible_in_the_course_folder(user_mode):
    result = inside(f"import os; print(os.listdir({str(ROOT)!r}))")
    assert result.output.strip() == f"[{Path(sys.prefix).name!r}]"


@pytest.mark.sandbox
def test_provided_paths_are_read_only(user_mode):
    code = "import ds101; print(ds101.__file__, flush=True)\nopen(ds101.__file__, 'a')"
    outcome = inside(code, readable=[(ROOT / "ds101", "/course/ds101")], environment={"PYTHONPATH": "/course"})
    assert outcome.output.startswith("/course/ds101/__init__.py\n")
    assert "Read-only file system" in outcome.output or "Permission denied" in outcome.output


@pytest.mark.sandbox
def test_another_sandboxs_folder_is_invisible(user_mode, tmp_path):
    mine, theirs = tmp_path / "mine", tmp_path / "theirs"
    for folder in (mine, theirs):
        folder.mkdir()
        (folder / "answer").write_text("42", encoding="utf-8")
    with start([sys.executable, "-c", "import time; time.sleep(60)"], folder=theirs):
        assert read([theirs / "answer", mine / "answer"], folder=mine) == ["FileNotFoundError", f"{mine / 'answer'} 2"]


WRITE = """
import os
for place in ("/", "/tmp", "/dev", "/dev/shm", "/etc", "/usr", "/proc", "/course", "/tmp/home", os.getcwd()):
    try:
        open(os.path.join(place, "x"), "w").close()
        print(place)
    except OSError:
        pass
for switch in ("/proc/sys/kernel/core_pattern", "/proc/sysrq-trigger"):
    if os.access(switch, os.W_OK):
        print(switch)
"""


@pytest.mark.sandbox
@pytest.mark.parametrize("writable_tmp", [True, False])
def test_only_the_working_folder_and_temporary_storage_are_writable(user_mode, tmp_path, writable_tmp):
    folder = tmp_path / "work"
    folder.mkdir()
    outcome = inside(WRITE, folder=folder, writable_tmp=writable_tmp)
    assert outcome.output.split() == [*(["/tmp", "/dev/shm", "/tmp/home"] if writable_tmp else []), str(folder)]
    assert os.listdir(folder) == ["x"]


@pytest.mark.sandbox
def test_the_environment_is_clean(user_mode, monkeypatch):
    monkeypatch.setenv("DS101_SECRET", "seed")
    output = inside("import os; print(dict(os.environ))", environment={"GIVEN": "1"}).output
    assert "seed" not in output
    assert "'GIVEN': '1'" in output


@pytest.mark.sandbox
def test_a_program_has_no_privileges(user_mode):
    output = inside("print(open('/proc/self/status').read())").output
    fields = dict(line.split(":\t", 1) for line in output.splitlines() if ":\t" in line)
    assert {fields[name].strip("0") for name in ("CapInh", "CapPrm", "CapEff", "CapBnd", "CapAmb")} == {""}
    assert fields["NoNewPrivs"] == "1"
    assert "0" not in fields["Uid"].split()


@pytest.mark.sandbox
def test_a_sandbox_has_its_own_loopback_and_cannot_reach_the_hosts(user_mode):
    with socket.create_server(("127.0.0.1", 0)) as server, socket.socket(socket.AF_UNIX) as named:
        named.bind(name := f"\0ds101-{os.getpid()}")
        named.listen()
        code = f"""
import socket
for family, address in ((socket.AF_INET, {server.getsockname()!r}), (socket.AF_UNIX, {name!r})):
    with socket.socket(family) as caller:
        print(caller.connect_ex(address))
with socket.create_server(("127.0.0.1", 0)) as own, socket.create_connection(own.getsockname()):
    print("connected")
"""
        assert inside(code).output.split() == [str(errno.ECONNREFUSED), str(errno.ECONNREFUSED), "connected"]
        assert inside(code, share_network=True).output.split()[0] == "0"


@pytest.mark.sandbox
def test_signals_cannot_leave_the_sandbox(user_mode):
    with subprocess.Popen(["sleep", "60"]) as outsider:
        code = f"""
import os
try:
    os.kill({outsider.pid}, 15)
    print("sent")
except ProcessLookupError:
    print("no such process")
"""
        assert inside(code).output == "no such process\n"
        assert outsider.poll() is None
        outsider.kill()


@pytest.mark.sandbox
def test_a_fork_bomb_stays_within_its_limit(user_mode):
    code = """
import os, time
for number in range(500):
    try:
        if os.fork() == 0:
            time.sleep(60)
            os._exit(0)
    except OSError:
        break
print(number)
if number >= 30:
    time.sleep(60)  # Wait for the watchdog.
"""
    outcome = inside(code, limits=Limits(processes=30))
    if user_mode == "its own user" or Identity(STUDENT, own=False).counted_separately:
        assert int(outcome.output) < 30
    else:
        assert outcome.kill_reason == "started more than 30 processes and threads"


@pytest.mark.sandbox
def test_ten_thousand_threads_stay_within_their_limit(user_mode):
    code = """
import threading, time
for number in range(10_000):
    try:
        threading.Thread(target=time.sleep, args=(60,), daemon=True).start()
    except RuntimeError:
        break
print(number, flush=True)
if number >= 30:
    time.sleep(60)  # Wait for the watchdog.
"""
    outcome = inside(code, limits=Limits(processes=30))
    assert outcome.kill_reason == "started more than 30 processes and threads" or int(outcome.output) < 30


@pytest.mark.sandbox
def test_one_process_that_exceeds_the_memory_limit_gets_a_memory_error(user_mode):
    outcome = inside("try:\n bytearray(4 << 30)\nexcept MemoryError:\n print('no')", limits=Limits(memory=512 * MEBI))
    assert outcome.output == "no\n"


MULTIPROCESS_ALLOCATION = """
import os, time
for _ in range(4):
    if os.fork() == 0:
        kept = []
        while len(kept) < 400:  # 4 x 400 MiB at most
            kept.append(bytearray(1 << 20))
            time.sleep(0.002)  # The overshoot grows with the rate, so it is at most 2 GiB/s on any machine.
        time.sleep(60)
        os._exit(0)
time.sleep(60)
"""


@pytest.mark.realtime  # The overshoot depends on how soon the watchdog runs.
@pytest.mark.sandbox
def test_memory_of_several_processes_is_summed(user_mode):
    outcome = inside(MULTIPROCESS_ALLOCATION, limits=Limits(memory=600 * MEBI))
    assert outcome.kill_reason == "used more than 600 MiB of memory"
    assert outcome.peak < (1 + OVERSHOOT) * 600 * MEBI


@pytest.mark.sandbox
def test_shared_pages_count_once(user_mode):
    code = """
import os, time
kept = bytearray(200 << 20)
for _ in range(5):
    if os.fork() == 0:
        time.sleep(1)
        os._exit(0)
time.sleep(1)
"""
    assert inside(code, limits=Limits(memory=600 * MEBI)).kill_reason == ""


HIDDEN = {
    # conda's Python has no `os.memfd_create`, so calling that would fail even outside a sandbox.
    "a memory file": "import ctypes; assert ctypes.CDLL(None).memfd_create(b'x', 0) >= 0",
    "a shared anonymous mapping": "import mmap; mmap.mmap(-1, 100)",
    "System V": "import ctypes; assert ctypes.CDLL(None).shmget(0, 100, 0o1600) >= 0",
    "a mapping of zeros": "import mmap; f = open('/dev/zero', 'r+b'); print(f.read(2)); mmap.mmap(f.fileno(), 100)",
}


@pytest.mark.sandbox
@pytest.mark.needs("seccomp")
@pytest.mark.parametrize("how", HIDDEN)
def test_memory_that_is_charged_to_no_process_cannot_be_allocated(user_mode, how):
    assert inside(HIDDEN[how]).status == 1


@pytest.mark.sandbox
def test_temporary_storage_is_limited(user_mode):
    code = """
import errno
written = 0
try:
    for number in range(40):
        with open(f"/tmp/{number}", "wb") as file:
            written += file.write(bytes(1 << 20))
except OSError as error:
    print(written >> 20, errno.errorcode[error.errno])
"""
    assert inside(code, limits=Limits(disk=20 * MEBI)).output in ("19 ENOSPC\n", "20 ENOSPC\n")


@pytest.mark.sandbox
def test_file_size_and_total_folder_size_are_limited(user_mode, tmp_path):
    folder = tmp_path / "work"
    folder.mkdir()
    outcome = inside("open('x', 'wb').write(bytes(30 << 20))", folder=folder, limits=Limits(file=20 * MEBI))
    assert "File too large" in outcome.output
    many_files = "import time\nfor name in range(300): open(f'{name}', 'wb').write(bytes(1 << 20)); time.sleep(0.01)"
    many_files += "\ntime.sleep(60)"  # Wait for the watchdog.
    assert (
        inside(many_files, folder=folder, limits=Limits(disk=50 * MEBI)).kill_reason
        == "wrote more than 50 MiB of files"
    )


IGNORES_SIGNALS = """
import signal
for number in (1, 2, 3, 15):
    signal.signal(number, signal.SIG_IGN)
print(1, flush=True)
while True:
    pass
"""


@pytest.mark.sandbox
def test_kill_ends_an_endless_loop_that_ignores_all_signals(user_mode):
    with start([sys.executable, "-c", IGNORES_SIGNALS], stdout=subprocess.PIPE) as program:
        program.process.stdout.read(1)
        program.kill()
        assert program.process.poll() is not None
        program.kill()  # A second call does nothing.


DETACHED = "import subprocess; subprocess.Popen(['sleep', '{0}'], start_new_session=True); print(1, flush=True){1}"


def sleepers(seconds: str) -> list[psutil.Process]:
    return [process for process in psutil.process_iter(["cmdline"]) if process.info["cmdline"] == ["sleep", seconds]]


@pytest.mark.sandbox
@pytest.mark.parametrize("isolation", ["bubblewrap", "none"])
@pytest.mark.parametrize("rest", ["", "; import time; time.sleep(60)"])
def test_a_detached_child_ends_with_its_sandbox(user_mode, rest, isolation):
    code = DETACHED.format(seconds := f"77.{os.getpid()}", rest)
    with start([sys.executable, "-c", code], isolation=isolation, stdout=subprocess.PIPE) as program:
        program.process.stdout.read(1)
    assert not sleepers(seconds)


@pytest.mark.sandbox
@pytest.mark.parametrize("isolation", ["bubblewrap", "none"])
def test_a_sandbox_outlives_the_thread_that_started_it(bubblewrap, isolation):
    programs: list[Sandboxed] = []
    thread = threading.Thread(target=lambda: programs.append(start(["sleep", "60"], isolation=isolation)))
    thread.start()
    thread.join()
    time.sleep(0.2)
    with programs[0]:
        assert programs[0].process.poll() is None


@pytest.mark.extended
@pytest.mark.sandbox
@pytest.mark.parametrize("delay", [0.0, 0.003, 0.006, 0.01, 0.02, 0.2])
def test_a_sandbox_dies_with_its_parent_no_matter_when_the_parent_is_killed(bubblewrap, count, delay):
    seconds = f"78.{os.getpid()}"
    code = f"""
from autograder.sandbox import start, unavailable_reason
unavailable_reason()  # This runs the probe, which would otherwise outlast the short delays.
print(1)
start(["sleep", "{seconds}"], stdout=None)
input()
"""

    def all_have_exited() -> bool:
        # The next grader process would remove an unfinished sandbox, but a running program must die without help.
        if not sleepers(seconds):
            kill_orphans()
        # A scan of the process table can miss a process during a fork or an exec. All of them inherit this pipe.
        return program.stdout.read() == b""

    for _ in range(count(2, 20)):
        with subprocess.Popen(
            [sys.executable, "-uc", code], cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0
        ) as program:
            assert program.stdout.readline() == b"1\n"
            os.set_blocking(program.stdout.fileno(), False)
            time.sleep(delay)
            program.send_signal(signal.SIGKILL)
            assert eventually(all_have_exited), sleepers(seconds)


@pytest.mark.sandbox
def test_a_sandbox_that_was_orphaned_during_setup_is_killed_by_the_next_grader(bubblewrap):
    """`--block-fd` pauses the inner process in the middle of setup."""
    options = ["--unshare-pid", "--ro-bind", "/", "/", "--proc", "/proc"]
    reader, writer = os.pipe()
    with os.fdopen(reader, "rb"), os.fdopen(writer, "wb"):
        command = ["bwrap", *options, "--block-fd", str(reader), "--", "/bin/sh", "-c", WAIT, "0"]
        with subprocess.Popen(command, pass_fds=[reader], stdin=subprocess.DEVNULL) as outer:
            children = eventually(lambda: psutil.Process(outer.pid).children())
            kill_orphans()
            assert all(child.is_running() for child in children), "a sandbox that is still being built must survive"
            outer.kill()
        kill_orphans()
        assert not psutil.wait_procs(children, timeout=TIMEOUT)[1]


@pytest.mark.sandbox
def test_only_the_requested_descriptors_are_inherited(user_mode):
    ours, theirs = socket.socketpair()
    with ours, theirs:
        number = theirs.fileno()
        code = f"""
import os, socket
caller = socket.socket(fileno={number})
caller.send(" ".join(os.listdir("/proc/self/fd")).encode())
"""
        with start([sys.executable, "-c", code], pass_fds=[number], writable_tmp=False) as program:
            assert program.process.wait(TIMEOUT) == 0
        descriptors = set(ours.recv(1000).decode().split())
    # The directory listing and the start barrier use two descriptors.
    assert len(descriptors - {"0", "1", "2", str(number)}) <= 2


@pytest.mark.sandbox
@pytest.mark.needs("seccomp")
def test_the_kernel_refuses_the_calls_that_the_filter_forbids(user_mode):
    column = list(ARCHITECTURES).index(os.uname().machine)
    calls = {name: both[column] for name, both in seccomp.FORBIDDEN.items() if both[column] is not None}
    code = f"""
import ctypes
libc = ctypes.CDLL(None, use_errno=True)
assert libc.syscall({calls["keyctl"]}, 0, 0, 0, 0, 0) == -1 and ctypes.get_errno() == {errno.EPERM}
for name, call in {calls!r}.items():
    if libc.syscall(call, 0, 0, 0, 0, 0, 0) != -1 or ctypes.get_errno() != {errno.EPERM}:
        print(name, ctypes.get_errno())
print("all tried")
"""
    assert inside(code).output == "all tried\n"


def test_no_program_starts_without_bubblewrap(monkeypatch):
    monkeypatch.setattr(probe, "_probe", probe._probe.__wrapped__)  # The cache has the result for the real PATH.
    monkeypatch.setenv("PATH", "/nowhere")
    assert "bubblewrap" in unavailable_reason() or "Linux" in unavailable_reason()
    with pytest.raises(NoSandbox, match="choose weaker isolation"):
        start(["true"])


# The weaker isolation modes keep the protections that need no sandbox.


@pytest.fixture(params=["none", "container"])
def weakly_isolated(request: pytest.FixtureRequest) -> Callable[..., Outcome]:
    return lambda code, **settings: inside(code, isolation=request.param, **settings)


@pytest.mark.extended
@pytest.mark.subprocess
def test_weaker_isolation_still_enforces_limits(weakly_isolated):
    limits = Limits(memory=600 * MEBI, processes=30, file=20 * MEBI)
    assert "MemoryError" in weakly_isolated("bytearray(4 << 30)", limits=limits).output
    assert weakly_isolated(MULTIPROCESS_ALLOCATION, limits=limits).kill_reason == "used more than 600 MiB of memory"
    assert "File too large" in weakly_isolated("open('x', 'wb').write(bytes(30 << 20))", limits=limits).output
    sleeping = "import os, time\nfor _ in range(60):\n  if os.fork() == 0: time.sleep(60); os._exit(0)\ntime.sleep(60)"
    assert weakly_isolated(sleeping, limits=limits).kill_reason == "started more than 30 processes and threads"


@pytest.mark.subprocess
def test_weaker_isolation_provides_the_given_paths_and_cleans_up(weakly_isolated, monkeypatch):
    monkeypatch.setenv("DS101_SECRET", "seed")
    code = "import ds101, os; print(ds101.__file__, os.getcwd(), os.environ)"
    output = weakly_isolated(
        code, readable=[(ROOT / "ds101", "/course/ds101")], environment={"PYTHONPATH": "/course"}
    ).output
    module, folder, _ = output.split(" ", 2)
    assert module.endswith("/course/ds101/__init__.py")
    assert "seed" not in output
    assert not Path(folder).exists()


def test_folders_are_created_in_tmpdir_unless_its_path_is_too_long_for_sockets(monkeypatch, tmp_path):
    monkeypatch.setattr("tempfile.tempdir", "/var/tmp")
    assert folders.parent_directory() == "/var/tmp"
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path / ("long" * 20)))
    assert folders.parent_directory() == "/tmp"


def test_folders_left_over_by_a_killed_program_are_removed(monkeypatch, tmp_path):
    monkeypatch.setattr(folders, "parent_directory", lambda: str(tmp_path))
    monkeypatch.setattr(folders, "MIN_AGE", 0.0)
    (tmp_path / "ds101-box-left" / "run").mkdir(parents=True)
    used = Folder()
    (tmp_path / "ds101-box-again" / "run").mkdir(parents=True)
    folders._sweep.cache_clear()
    new = Folder()
    assert sorted(tmp_path.iterdir()) == sorted([used.path, new.path])
    used.remove()
    new.remove()
    new.remove()  # A second call does nothing.
    assert not list(tmp_path.iterdir())
