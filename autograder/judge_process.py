"""A process that judges: alone on a network and among processes of its own, and for each job in a fork of its own.

>>> with JudgeProcess("none") as judge:  # or "bubblewrap"
...     judge.run("math:hypot", 3, 4, deadline=60.0)
5.0

It imports what judging needs once. Whatever a job leaves running ends with it, since it is all in this namespace; and
all of it ends when the program that made it does. Both sides are ours, so what travels is pickled.
"""

from __future__ import annotations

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
from pathlib import Path
from typing import IO, Any, Self

from autograder.jobs import Isolation
from autograder.sandbox.errors import JobLost as JobLost
from autograder.sandbox.errors import NoSandbox
from autograder.sandbox.popen import popen
from autograder.sandbox.probe import why_not
from ds101.errors import Ds101Error

ROOT = Path(__file__).parents[1]
SELDOM = 20_000  # new objects between two collections of garbage: most are events, and stay until their run is judged
HEAD = struct.Struct(">Q")
READ = 1 << 20
TIMEOUT = 10.0  # seconds for it to end by itself


class JudgeProcess:
    """The caller's side. It starts at the first job, and again after it was lost; not for several threads at once."""

    def __init__(self, isolation: Isolation = "bubblewrap") -> None:
        self.isolation: Isolation = isolation
        self.process: subprocess.Popen[bytes] | None = None

    def run(self, function: str, *arguments: Any, deadline: float, lab: str = "") -> Any:
        """What `module:function` returns there. Raises what it raises, and `JobLost` after `deadline` seconds.

        The checks of `lab` are loaded first, and stay for the next jobs.
        """
        if self.process is None or self.process.poll() is not None:
            self._start()
        assert self.process is not None
        assert self.process.stdin is not None
        assert self.process.stdout is not None
        try:
            _write(self.process.stdin, pickle.dumps((lab, pickle.dumps((function, arguments)))))
            answer = _read(self.process.stdout, deadline)
        except TimeoutError:
            self.close()
            raise JobLost(f"It had come to no end after {deadline:g} s, and was ended.") from None
        except (EOFError, OSError):
            self.close()
            raise JobLost("The process that judged it was ended from outside: was there memory enough?") from None
        returned, value = pickle.loads(answer)
        if not returned:
            raise value
        return value

    def _start(self) -> None:
        command = [sys.executable, "-m", "autograder.judge_process"]
        if self.isolation == "bubblewrap":
            if reason := why_not():
                raise NoSandbox(reason)
            command = ["bwrap", *_bwrap_options(), "--", *command, "alone"]
        path = os.pathsep.join(filter(None, (str(ROOT), os.environ.get("PYTHONPATH"))))
        self.process = popen(
            command,
            env=os.environ | {"PYTHONPATH": path},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            start_new_session=True,
        )

    def close(self) -> None:
        """End it, and all that it started. Does nothing if it doesn't run."""
        if self.process is None:
            return
        process, self.process = self.process, None
        for pipe in (process.stdin, process.stdout):
            with suppress(OSError):
                if pipe is not None:
                    pipe.close()
        with suppress(ProcessLookupError):
            process.kill() if self.isolation == "bubblewrap" else os.killpg(process.pid, signal.SIGKILL)
        process.wait(TIMEOUT)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _bwrap_options() -> list[str]:
    """A network and processes of its own; all else is the instructor's, since what runs there is ours."""
    own = ["--cap-add", "ALL"] if os.geteuid() == 0 else ["--unshare-user"]
    return [*own, "--unshare-net", "--unshare-pid", "--die-with-parent", "--dev-bind", "/", "/", "--proc", "/proc"]


def _write(pipe: IO[bytes], data: bytes) -> None:
    pipe.write(HEAD.pack(len(data)) + data)
    pipe.flush()


def _read(pipe: IO[bytes], timeout: float | None = None) -> bytes:
    """The next message. Raises `EOFError`, and `TimeoutError` where it is not there in time."""
    deadline = None if timeout is None else time.monotonic() + timeout
    size: int = HEAD.unpack(_exactly(pipe, HEAD.size, deadline))[0]
    return _exactly(pipe, size, deadline)


def _exactly(pipe: IO[bytes], size: int, deadline: float | None) -> bytes:
    data = bytearray()
    while len(data) < size:
        left = None if deadline is None else max(0.0, deadline - time.monotonic())
        if not select.select([pipe], [], [], left)[0]:
            raise TimeoutError
        piece = os.read(pipe.fileno(), min(READ, size - len(data)))
        if not piece:
            raise EOFError
        data += piece
    return bytes(data)


# In the process itself


def serve(alone: bool) -> None:
    """Do job after job, until the other side hangs up."""
    jobs, answers = os.fdopen(os.dup(0), "rb", 0), os.fdopen(os.dup(1), "wb", 0)
    os.dup2(os.open(os.devnull, os.O_RDWR), 0)
    os.dup2(2, 1)  # what anybody prints is no answer
    gc.set_threshold(SELDOM)
    from autograder.judge.notebook import warm_up  # not for the caller's side

    if alone:
        why_not()  # tried once for all jobs
    while True:
        try:
            lab, request = pickle.loads(_read(jobs))
        except EOFError:
            return
        with suppress(Exception):  # a job that needs it meets the same error, and tells it
            warm_up(lab)
        gc.freeze()  # a collection in the fork would copy all of this process's memory
        reader, writer = os.pipe()
        pid = os.fork()
        if not pid:
            os.close(reader)
            jobs.close()
            answers.close()
            _run_job(request, writer)
        os.close(writer)
        with os.fdopen(reader, "rb", 0) as answer:
            try:
                data = _read(answer)
            except EOFError:
                data = pickle.dumps((False, JobLost("The process that judged it died.")))
        _clear(pid, alone)
        _write(answers, data)


def _run_job(request: bytes, writer: int) -> None:
    """One job, in a process of its own."""
    try:
        function, arguments = pickle.loads(request)
        module, _, name = function.partition(":")
        answer = pickle.dumps((True, getattr(importlib.import_module(module), name)(*arguments)))
    except BaseException as error:
        foreseen = error if isinstance(error, Ds101Error) else JobLost(f"{type(error).__name__}: {error}")
        answer = pickle.dumps((False, foreseen))
    with suppress(OSError), os.fdopen(writer, "wb", 0) as pipe:
        _write(pipe, answer)
    os._exit(0)


def _clear(pid: int, alone: bool) -> None:
    """Nothing of the job goes on."""
    with suppress(ProcessLookupError):
        if alone and os.getppid() == 1:  # bubblewrap: all others in this namespace are the job's
            os.kill(-1, signal.SIGKILL)
        else:
            os.kill(pid, signal.SIGKILL)
    with suppress(ChildProcessError):
        os.waitpid(pid, 0)


if __name__ == "__main__":
    serve("alone" in sys.argv[1:])
