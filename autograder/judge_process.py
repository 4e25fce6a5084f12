"""The judge's process, which has its own network and PID namespaces and forks once for each job.

>>> with JudgeProcess("none") as judge:  # or "bubblewrap"
...     judge.run("math:hypot", 3, 4, timeout=60.0)
5.0

The process imports the grading code only once. Anything that a job leaves running is in the PID namespace and is killed
when the job ends, and the whole namespace ends with the program that created it. Both sides of the pipe are trusted, so
messages are pickled. In bubblewrap, the process first sends a plain string that says why it cannot start sandboxes,
which is empty if it can.
"""

import gc
import importlib
import os
import pickle
import select
import signal
import struct
import subprocess
import sys
import time
from contextlib import suppress
from typing import IO, Any, Self

from autograder.installation import GRADER, IS_INSTALLED
from autograder.jobs import Isolation
from autograder.sandbox.errors import JobLost as JobLost
from autograder.sandbox.errors import NoSandbox
from autograder.sandbox.popen import popen
from autograder.sandbox.probe import explain_failure, unavailable_reason
from ds101.errors import Ds101Error
from ds101.labs import own_labs

GC_THRESHOLD = 20_000  # Frequent garbage collection is wasteful: most events live until their run is checked.
HEADER = struct.Struct(">Q")
READ_SIZE = 1 << 20
EXIT_TIMEOUT = 10.0  # seconds
SIGNAL_STATUS = 128  # If a signal kills its command, bubblewrap exits with this plus the number of the signal.


class JudgeProcess:
    """A handle to the judge's process, which starts with the first job and restarts if it is lost. Not thread-safe."""

    def __init__(self, isolation: Isolation = "bubblewrap") -> None:
        self.isolation: Isolation = isolation
        self.process: subprocess.Popen[bytes] | None = None
        self._course = own_labs.ROOT

    def run(self, function: str, *arguments: Any, timeout: float, lab: str = "") -> Any:
        """Call a function in a fork of the judge's process. A `Ds101Error` that it raises is re-raised here.

        Args:
            function: The function's name, in the form "module:function".
            *arguments: The arguments to pass to it.
            timeout: The number of seconds to wait for the result.
            lab: A lab whose checks are imported first and stay loaded for later jobs.

        Returns:
            The function's return value.

        Raises:
            JobLost: The call timed out, its process died, or it raised an unexpected exception.
            NoSandbox: This machine cannot provide the requested isolation.
        """
        if self._course != own_labs.ROOT:  # The process would import and mount the labs of the previous course.
            self.close()
            self._course = own_labs.ROOT
        is_new = self.process is None or self.process.poll() is not None
        if is_new:
            self._start()
        assert self.process is not None
        assert self.process.stdin is not None
        assert self.process.stdout is not None
        try:
            if is_new and self.isolation == "bubblewrap" and (reason := _startup_problem(self.process, timeout)):
                self.close()
                raise NoSandbox(reason)
            _write(self.process.stdin, pickle.dumps((lab, pickle.dumps((function, arguments)))))
            reply = _read(self.process.stdout, timeout)
        except TimeoutError:
            self.close()
            raise JobLost(f"Grading did not finish within {timeout:g} s and was stopped.") from None
        except EOFError, OSError:
            self.close()
            raise JobLost("The grading process was killed. The machine may have run out of memory.") from None
        returned, value = pickle.loads(reply)
        if not returned:
            raise value
        return value

    def _start(self) -> None:
        command = [sys.executable, "-P", "-m", "autograder.judge_process"]  # A course's files must not shadow modules.
        if self.isolation == "bubblewrap":
            if reason := unavailable_reason():
                raise NoSandbox(reason)
            command = ["bwrap", *_bwrap_options(), "--", *command, "alone"]
        clone = "" if IS_INSTALLED else str(GRADER.parent)  # site-packages must stay behind the standard library.
        path = os.pathsep.join(filter(None, (clone, os.environ.get("PYTHONPATH"))))
        self.process = popen(
            command,
            env=os.environ | {"PYTHONPATH": path},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            start_new_session=True,
        )

    def close(self) -> None:
        """Kill the process and everything that it started. Do nothing if it is not running."""
        if self.process is None:
            return
        process, self.process = self.process, None
        for pipe in (process.stdin, process.stdout):
            with suppress(OSError):
                if pipe is not None:
                    pipe.close()
        with suppress(ProcessLookupError):
            process.kill() if self.isolation == "bubblewrap" else os.killpg(process.pid, signal.SIGKILL)
        process.wait(EXIT_TIMEOUT)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _startup_problem(process: subprocess.Popen[bytes], timeout: float) -> str:
    """Wait until a new judge's process is ready, and return the reason if either level of bubblewrap does not work."""
    assert process.stdout is not None
    try:
        return _read(process.stdout, timeout).decode()
    except EOFError:
        with suppress(subprocess.TimeoutExpired):
            if 0 <= (status := process.wait(EXIT_TIMEOUT)) < SIGNAL_STATUS:
                return explain_failure(f"the judge's process exited with status {status} before it was ready")
        raise  # The process was killed, so another attempt may succeed.


def _bwrap_options() -> list[str]:
    """Return options for new network and PID namespaces. The judge is trusted, so it sees the whole file system."""
    privileges = ["--cap-add", "ALL"] if os.geteuid() == 0 else ["--unshare-user"]
    return [
        *privileges,
        "--unshare-net",
        "--unshare-pid",
        "--die-with-parent",
        "--dev-bind",
        "/",
        "/",
        "--proc",
        "/proc",
    ]


def _write(pipe: IO[bytes], data: bytes) -> None:
    pipe.write(HEADER.pack(len(data)) + data)
    pipe.flush()


def _read(pipe: IO[bytes], timeout: float | None = None) -> bytes:
    """Return the next message. Raise `EOFError` if the pipe is closed, or `TimeoutError` if none arrives in time."""
    deadline = None if timeout is None else time.monotonic() + timeout
    size: int = HEADER.unpack(_read_exactly(pipe, HEADER.size, deadline))[0]
    return _read_exactly(pipe, size, deadline)


def _read_exactly(pipe: IO[bytes], size: int, deadline: float | None) -> bytes:
    data = bytearray()
    while len(data) < size:
        remaining = None if deadline is None else max(0.0, deadline - time.monotonic())
        if not select.select([pipe], [], [], remaining)[0]:
            raise TimeoutError
        chunk = os.read(pipe.fileno(), min(READ_SIZE, size - len(data)))
        if not chunk:
            raise EOFError
        data += chunk
    return bytes(data)


# The rest of this module runs in the judge's process.


def serve(own_namespace: bool) -> None:
    """Run jobs until the caller closes the pipe. `own_namespace` is True in a private PID namespace."""
    jobs, replies = os.fdopen(os.dup(0), "rb", 0), os.fdopen(os.dup(1), "wb", 0)
    os.dup2(os.open(os.devnull, os.O_RDWR), 0)
    os.dup2(2, 1)  # Stray prints must not corrupt the replies.
    gc.set_threshold(GC_THRESHOLD)
    if own_namespace:
        reason = unavailable_reason()  # The result is cached, so all jobs share one probe.
        with suppress(BrokenPipeError):  # The caller may have given up, after another worker reported the same.
            _write(replies, reason.encode(errors="replace"))
    from autograder.judge.notebook import warm_up  # Only this process needs the slow import.
    from ds101.labs.functions.cases import judge_by_cases
    from ds101.labs.specification import find_lab
    from ds101.processes.forked_launcher import fork_supervisor
    from ds101.processes.other_users import admit_all_users

    admit_all_users()  # Under root, each sandbox is another user, and may connect to a proxy that a check starts.
    while True:
        try:
            lab, request = pickle.loads(_read(jobs))
        except EOFError:
            return
        by_cases = False
        with suppress(Exception):  # A job that needs the lab will hit the same error and report it.
            warm_up(lab)
            by_cases = find_lab(lab).judging is judge_by_cases
        gc.freeze()  # Otherwise, a collection in the fork would copy all of this process's memory.
        reader, writer = os.pipe()
        pid = os.fork()
        if not pid:
            os.close(reader)
            jobs.close()
            replies.close()
            if by_cases:  # Such a lab starts only small helpers, such as proxies, so a large parent does no harm.
                with suppress(OSError):  # The job then starts an ordinary supervisor.
                    fork_supervisor()
            _run_job(request, writer)
        os.close(writer)
        with os.fdopen(reader, "rb", 0) as pipe:
            try:
                data = _read(pipe)
            except EOFError:
                data = pickle.dumps((False, JobLost("The grading process crashed.")))
        _kill_job(pid, own_namespace)
        _write(replies, data)


def _run_job(request: bytes, writer: int) -> None:
    """Run one job in the forked process, write its result to the pipe, and exit."""
    try:
        function, arguments = pickle.loads(request)
        module, _, name = function.partition(":")
        reply = pickle.dumps((True, getattr(importlib.import_module(module), name)(*arguments)))
    except BaseException as error:
        reported = error if isinstance(error, Ds101Error) else JobLost(f"{type(error).__name__}: {error}")
        reply = pickle.dumps((False, reported))
    with suppress(OSError), os.fdopen(writer, "wb", 0) as pipe:
        _write(pipe, reply)
    os._exit(0)


def _kill_job(pid: int, own_namespace: bool) -> None:
    """Kill the job's process and, in a private PID namespace, everything that it left running."""
    with suppress(ProcessLookupError):
        if own_namespace and os.getppid() == 1:  # The parent is bubblewrap, so every other process belongs to the job.
            os.kill(-1, signal.SIGKILL)
        else:
            os.kill(pid, signal.SIGKILL)
    with suppress(ChildProcessError):
        os.waitpid(pid, 0)


if __name__ == "__main__":
    serve("alone" in sys.argv[1:])
