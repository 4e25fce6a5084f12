"""Starting a program in a sandbox, and killing it together with all of its descendants."""

import json
import os
import secrets
import shutil
import subprocess
import tempfile
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import IO, Any

from autograder.jobs import Isolation, Limits
from autograder.sandbox import bubblewrap, cgroups, seccomp, unprivileged, unsandboxed
from autograder.sandbox.errors import NoSandbox
from autograder.sandbox.identity import Identity, dedicated_user, prlimit_command, setpriv_command
from autograder.sandbox.popen import popen
from autograder.sandbox.probe import choose_identity
from autograder.sandbox.process_tree import PidNamespace, ProcessTree
from autograder.sandbox.start_barrier import StartBarrier
from autograder.sandbox.watchdog import POLL_INTERVAL, Watchdog, format_size

TIMEOUT = 10.0  # seconds to wait for killed processes to exit, which normally takes milliseconds
Stream = int | IO[Any] | None


class Sandboxed:
    """A running program and all of its processes. As a context manager, it kills them on exit."""

    def __init__(
        self,
        process: subprocess.Popen[bytes],
        tree: ProcessTree,
        cleanup: Callable[[], None] = lambda: None,
        begin: Callable[[], None] = lambda: None,
        group: cgroups.Group | None = None,
    ) -> None:
        self.process = process
        self.tree = tree
        self.group = group
        self._reason = ""
        self.watchdog: Watchdog | None = None
        self._cleanup, self._begin = cleanup, begin
        self._kill_lock = threading.Lock()

    @property
    def kill_reason(self) -> str:
        """The reason for killing the program, as a phrase such as "used more than 2 GiB of memory", or "" if none."""
        if not self._reason and self.group is not None and self.group.ran_out_of_memory():
            self._reason = self._memory_reason
        return self._reason

    def watch(self, limits: Limits, folder: Path | None, poll_interval: float) -> None:
        """Let the program start, and enforce the limits on its process tree from now on."""
        self._memory_reason = f"used more than {format_size(limits.memory)} of memory"
        folder_name = str(folder) if folder else None
        self.watchdog = Watchdog(self.tree.folders, limits, self.end, folder_name, self._begin, poll_interval)

    def end(self, reason: str) -> None:
        """Kill the program and record the reason, unless one is already recorded. Cleanup is left to `kill`."""
        self._reason = self._reason or reason
        self.tree.kill()

    def kill(self) -> None:
        """Kill the whole process tree and release its resources.

        No process is left when this returns. Calling it again does nothing.
        """
        with self._kill_lock:
            if self.watchdog is not None:
                self.watchdog.stop()
            self.tree.kill()
            with suppress(subprocess.TimeoutExpired):
                self.process.wait(TIMEOUT)
            self.tree.await_end(TIMEOUT)
            self._cleanup()
            if self.group is not None:
                _ = self.kill_reason  # Record an out-of-memory kill before the cgroup disappears.
                self.group.remove()
                self.group = None

    def __enter__(self) -> Sandboxed:
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()
        for stream in (self.process.stdin, self.process.stdout, self.process.stderr):
            if stream is not None:
                with suppress(OSError):
                    stream.close()


def start(
    command: Sequence[str],
    *,
    folder: Path | None = None,
    readable: Sequence[tuple[Path, str]] = (),
    environment: Mapping[str, str] | None = None,
    pass_fds: Sequence[int] = (),
    limits: Limits | None = None,
    share_network: bool = False,
    writable_tmp: bool = True,
    isolation: Isolation = "bubblewrap",
    poll_interval: float = POLL_INTERVAL,
    stdin: Stream = subprocess.DEVNULL,
    stdout: Stream = subprocess.DEVNULL,
    stderr: Stream = subprocess.DEVNULL,
) -> Sandboxed:
    """Start a program in a sandbox that contains this environment's Python and only the paths given here.

    Args:
        command: The program and its arguments.
        folder: A writable working directory, mounted at the same path inside. It is on the host's disk, so the watchdog
            limits its total size. When root starts the sandbox, the sandbox's user becomes the folder's owner.
        readable: Read-only mounts, as pairs of the path outside and the path inside.
        environment: Variables to add to a clean environment.
        pass_fds: File descriptors for the program to inherit.
        limits: The resource limits. Defaults to `Limits()`.
        share_network: Share the caller's network instead of creating a private loopback interface.
        writable_tmp: Provide temporary storage and shared memory. Without them, only `folder` is writable.
        isolation: The kind of sandbox to use.
        poll_interval: The seconds between the watchdog's measurements.
        stdin: The program's standard input, as for `subprocess.Popen`.
        stdout: Its standard output.
        stderr: Its standard error.

    Returns:
        The running program.

    Raises:
        NoSandbox: This machine cannot provide that isolation. The message explains how to fix it.
    """
    limits = limits or Limits()
    streams: dict[str, Any] = {"stdin": stdin, "stdout": stdout, "stderr": stderr}
    if isolation == "bubblewrap":
        user = choose_identity()
        program = _start_in_bubblewrap(
            [*setpriv_command(user), *prlimit_command(limits, user), *command],
            user,
            dict(environment or {}),
            {"folder": folder, "readable": readable, "limits": limits, "share_network": share_network,
             "writable_tmp": writable_tmp},
            pass_fds,
            streams,
        )  # fmt: skip
    elif isolation == "user":
        program = _start_unprivileged(
            command, folder, readable, environment or {}, limits, pass_fds, streams, writable_tmp
        )
    else:
        program = _start_unsandboxed(command, folder, readable, environment or {}, limits, pass_fds, streams)
    program.watch(limits, folder, poll_interval)
    return program


def _start_in_bubblewrap(
    command: list[str],
    user: Identity,
    environment: dict[str, str],
    settings: dict[str, Any],
    pass_fds: Sequence[int],
    streams: dict[str, Any],
) -> Sandboxed:
    folder = settings["folder"]
    if folder is not None and user.own:
        _chown_tree(folder, user.user)
    with ExitStack() as stack:
        stubs = {path: stack.enter_context(_file(text.encode())) for path, text in bubblewrap.stubs(user).items()}
        options = [*bubblewrap.bwrap_options(user, stubs=stubs, **settings)]
        inherited_fds = [*pass_fds, *stubs.values()]
        if seccomp_filter := seccomp.program():
            inherited_fds.append(stack.enter_context(_file(seccomp_filter)))
            options += ["--seccomp", str(inherited_fds[-1])]
        barrier, group = StartBarrier(), cgroups.group(settings["limits"])
        stack.callback(barrier.close_reader)
        info_reader, info_writer = os.pipe()
        stack.callback(os.close, info_reader)
        try:
            try:
                full_command = [_bwrap(), *options, "--info-fd", str(info_writer), "--", *barrier.wrap(command)]
                process = popen(
                    group.wrap(full_command) if group else full_command,
                    env=bubblewrap.environment(environment, bubblewrap.HOME if settings["writable_tmp"] else "/"),
                    pass_fds=(*inherited_fds, info_writer, barrier.reader),
                    **streams,
                )
            finally:
                os.close(info_writer)
            tree = _namespace(info_reader, process)
        except BaseException:
            barrier.close()
            if group is not None:
                group.remove()
            raise
        return Sandboxed(process, tree, cleanup=barrier.close, begin=lambda: barrier.open(tree.first), group=group)


def _namespace(info_reader: int, process: subprocess.Popen[bytes]) -> PidNamespace:
    """Return the sandbox's PID namespace, as reported by bubblewrap. Raise `NoSandbox` if bubblewrap exited instead."""
    info = b""
    while chunk := os.read(info_reader, 4096):
        info += chunk
    try:
        return PidNamespace(int(json.loads(info)["child-pid"]))
    except ValueError:
        process.kill()
        process.wait(TIMEOUT)
        raise NoSandbox(
            "bubblewrap exited before it had built the sandbox. Run `ds101 doctor` to find out what is missing."
        ) from None


def _start_unsandboxed(
    command: Sequence[str],
    folder: Path | None,
    readable: Sequence[tuple[Path, str]],
    environment: Mapping[str, str],
    limits: Limits,
    pass_fds: Sequence[int],
    streams: dict[str, Any],
) -> Sandboxed:
    root, marker = unsandboxed.PrivateRoot(readable), secrets.token_hex(8)
    try:
        process = popen(
            [*unsandboxed.ulimit_command(limits), *(root.translate(argument) for argument in command)],
            cwd=folder or root.home,
            env=unsandboxed.environment(bubblewrap.environment(environment, str(root.home)), root, marker),
            pass_fds=pass_fds,
            start_new_session=True,
            **streams,
        )
    except BaseException:
        root.remove()
        raise
    return Sandboxed(process, unsandboxed.MarkedProcessTree(process.pid, marker), root.remove)


def _start_unprivileged(
    command: Sequence[str],
    folder: Path | None,
    readable: Sequence[tuple[Path, str]],
    environment: Mapping[str, str],
    limits: Limits,
    pass_fds: Sequence[int],
    streams: dict[str, Any],
    writable_tmp: bool,
) -> Sandboxed:
    user, root = dedicated_user(), unsandboxed.PrivateRoot(readable)
    try:
        root.root.chmod(0o711)
        for writable in filter(None, (folder, root.home.parent if writable_tmp else None)):
            _chown_tree(writable, user.user)
            writable.chmod(0o700)
        variables = bubblewrap.environment(environment, str(root.home))
        process = popen(
            unprivileged.supervised([root.translate(argument) for argument in command], user, limits),
            cwd=folder or root.home,
            env={name: root.translate(value) for name, value in variables.items()},
            pass_fds=pass_fds,
            start_new_session=True,
            **streams,
        )
    except BaseException:
        root.remove()
        raise
    return Sandboxed(process, unprivileged.SupervisedTree(process), root.remove)


@contextmanager
def _file(content: bytes) -> Iterator[int]:
    """Yield the descriptor of an anonymous file with this content, positioned at its start."""
    with tempfile.TemporaryFile(buffering=0) as file:
        file.write(content)
        file.seek(0)
        yield file.fileno()


def _chown_tree(folder: Path, user: int) -> None:
    """Make the sandbox's user the owner of a folder and its contents, without following symbolic links."""
    os.lchown(folder, user, user)
    for parent, folders, files in os.walk(folder):
        for name in (*folders, *files):
            os.lchown(os.path.join(parent, name), user, user)


def _bwrap() -> str:
    return shutil.which("bwrap") or "bwrap"
