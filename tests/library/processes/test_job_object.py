"""The calls that `JobObject` makes to a stand-in for Windows, and a test of real processes that also runs there."""

import ctypes
import struct
import subprocess
import sys
import threading

import psutil
import pytest
from survivors import is_alive, wait_until

from ds101.processes import job_object, spawn
from ds101.processes.family import own_descendants
from ds101.processes.job_object import JobObject

JOB, PROCESS = 40, 44  # handles


class FakeKernel32:
    """Reads and writes the structures at the offsets that they have on 64-bit Windows."""

    def __init__(self):
        self.open, self.pids, self.flags, self.allows_assignment = set(), [], 0, True

    def __getattr__(self, name):
        return getattr(self, f"_{name.lower()}")

    def _createjobobjectw(self, attributes, name):
        self.open.add(JOB)
        return JOB

    def _setinformationjobobject(self, job, kind, limits, size):
        [self.flags] = struct.unpack_from("I", ctypes.string_at(limits, size), 16)
        return (job.value, kind, size) == (JOB, 9, 144)

    def _openprocess(self, rights, inherit, pid):
        self.open.add(PROCESS)
        self.pids.append(pid)
        return PROCESS

    def _assignprocesstojobobject(self, job, process):
        return (job.value, process.value) == (JOB, PROCESS) and self.allows_assignment

    def _queryinformationjobobject(self, job, kind, result, size, written):
        assert (job.value, kind) == (JOB, 3)
        data = struct.pack(f"II{len(self.pids)}Q", len(self.pids), len(self.pids), *self.pids)
        ctypes.memmove(result, data, len(data))

    def _closehandle(self, handle):
        self.open.remove(handle.value)

    def _getlasterror(self):
        return 5


@pytest.fixture
def windows(monkeypatch):
    monkeypatch.setattr(job_object, "kernel32", FakeKernel32())
    return job_object.kernel32


def test_a_job_lists_its_processes_and_kills_them_when_it_is_collected(windows):
    job = JobObject(1000)
    windows.pids.append(1004)
    assert job.pids() == [1000, 1004]
    assert (windows.flags, windows.open) == (0x2000, {JOB})
    del job
    assert windows.open == set()


def test_a_failure_names_the_call_and_the_error(windows):
    windows.allows_assignment = False
    with pytest.raises(OSError, match="AssignProcessToJobObject failed with Windows error 5"):
        JobObject(1000)
    assert PROCESS not in windows.open


@pytest.mark.cluster
def test_a_program_whose_wrapper_has_exited_is_paused_and_killed_on_every_system(tmp_path):
    file = tmp_path / "pid"
    wrapper = (
        "import subprocess, sys\n"
        "print(subprocess.Popen([sys.executable, '-S', '-c', 'import time; time.sleep(60)']).pid)"
    )

    def run():
        own_descendants()
        with file.open("w", encoding="utf-8") as output:
            subprocess.run([sys.executable, "-S", "-c", wrapper], stdout=output, check=True)
        threading.Event().wait()

    with spawn(run) as process:
        wait_until(lambda: file.exists() and file.read_text(encoding="utf-8").endswith("\n"))
        program = psutil.Process(int(file.read_text(encoding="utf-8")))
        process.pause()
        assert program.status() == psutil.STATUS_STOPPED
        process.resume()
        assert program.status() != psutil.STATUS_STOPPED
    assert not is_alive(program)
