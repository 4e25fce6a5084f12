"""Stops a program whenever it writes a message, so that it can be killed before the instruction after a reply.

A compiled program needs only microseconds to get from a reply to its next write, and the adapter needs longer just to
wake up. So the kernel has to act: Linux can send a signal of our choice whenever a pipe receives data, and it does so
before the writer's system call returns. The signal is SIGSTOP instead of SIGKILL, because the output may turn out to be
another message or only part of a line. On other systems, the program runs until the adapter has read the reply.
"""

import asyncio
import os
import select
import signal
import struct
import sys
from contextlib import suppress

import psutil

from ds101.maelstrom.pipes import PipedProgram

F_SETOWN_EX, F_OWNER_TID, F_OWNER_PID = 15, 0, 1  # from Linux's fcntl.h
MAX_OWNERS = 100  # Each needs a file descriptor.
RELEASE_INTERVAL = 0.002  # seconds


class Tripwire:
    """A watch on the output of a program. It cannot be removed, so the program must be killed in the end."""

    def __init__(self, program: PipedProgram) -> None:
        assert program.process.stdout is not None
        self._output = program.process.stdout
        self._processes = psutil.Process().children(recursive=True)  # The program may run behind a wrapper script.
        self._stops_program = False
        for kind, owner in self._owners()[:MAX_OWNERS]:
            with suppress(OSError, ValueError):  # The thread may have ended, or the program has closed its output.
                self._stop_on_output(kind, owner)
        if self._stops_program:
            self._keep_releasing()

    def _owners(self) -> list[tuple[int, int]]:
        # A signal to a process goes to its main thread, and the others run on until that has woken up. So each thread
        # gets its own signal, and the one to the process only covers the threads that start later.
        owners = [(F_OWNER_PID, process.pid) for process in self._processes]
        for process in self._processes:
            with suppress(psutil.Error):
                owners += [(F_OWNER_TID, thread.id) for thread in process.threads()]
        return owners

    def _stop_on_output(self, kind: int, owner: int) -> None:
        if sys.platform == "linux":
            import fcntl

            # An open file has only one owner, so the pipe is opened again for each.
            reader = os.open(f"/proc/self/fd/{self._output.fileno()}", os.O_RDONLY | os.O_NONBLOCK)
            fcntl.fcntl(reader, F_SETOWN_EX, struct.pack("ii", kind, owner))
            fcntl.fcntl(reader, fcntl.F_SETSIG, signal.SIGSTOP)
            fcntl.fcntl(reader, fcntl.F_SETFL, os.O_ASYNC | os.O_NONBLOCK)
            self._stops_program = True

    def _keep_releasing(self) -> None:
        # The adapter can read a message before the kernel sends the signal, so releasing after each read is not enough.
        self.release()
        asyncio.get_running_loop().call_later(RELEASE_INTERVAL, self._keep_releasing)

    def release(self) -> None:
        """Let the program continue, unless it has written more output, which may be the awaited reply."""
        if not self._stops_program or self._output.closed:
            return
        for process in self._processes:
            with suppress(psutil.Error):
                # The output is checked last. A program that is stopped cannot write between the check and the signal.
                if process.status() == psutil.STATUS_STOPPED and not select.select([self._output], [], [], 0)[0]:
                    process.resume()

    def kill(self) -> None:
        """Kill the program and the processes that it had started when the watch began."""
        for process in reversed(self._processes):
            with suppress(psutil.Error):
                process.kill()
