"""No process, listening socket or temporary file is left behind, no matter which process dies or how.

A separate program plays the role of a notebook's kernel. It has five processes: one is idle, one is stopped, one is in
an infinite loop, one listens on a port, and one has a disk.
"""

import json
import os
import signal
import subprocess
import sys
from contextlib import contextmanager

import psutil
import pytest
from survivors import TIMEOUT, eventually, refuses, survivors

pytestmark = [pytest.mark.cluster, pytest.mark.needs("posix")]

KERNEL = """
import json, socket, sys, threading
from ds101.processes import Process, spawn
from ds101.processes.launcher import Launcher, start_all
from ds101.introspection.code_transfer import pickle_call

def nap():
    threading.Event().wait()

def loop():
    while True:
        pass

def write(disk):
    nap()

def listen(port):
    with socket.create_server(("127.0.0.1", 0)) as server:
        with socket.create_connection(("127.0.0.1", port)) as link:
            link.sendall(str(server.getsockname()[1]).encode())
        nap()

with socket.create_server(("127.0.0.1", 0)) as rendezvous:
    running, stopped, looping = spawn(nap), spawn(nap), spawn(loop)
    listening = spawn(listen, rendezvous.getsockname()[1])
    port = int(rendezvous.accept()[0].recv(10))
writing = Process("writer")
start_all([(writing, "writer", pickle_call(write), "disk of the writer")])
stopped.pause()
processes = [running, stopped, looping, listening, writing]
pids = [process.pid for process in processes]
print(json.dumps({"pids": pids, "port": port, "supervisor": Launcher.current().supervisor.pid}), flush=True)
END
"""

WAIT = "sys.stdin.read()"
RECOVER = """
sys.stdin.readline()
codes = [process.wait(20) for process in processes]
with spawn(nap) as another:
    print(json.dumps({"codes": codes, "alive": another.alive}), flush=True)
"""


class Kernel:
    """The running program and all its descendants."""

    def __init__(self, process):
        self.process = process
        self.report = json.loads(process.stdout.readline())
        self.started = psutil.Process(process.pid).children(recursive=True)

    def kill(self, *victims):
        for victim in victims:
            os.kill(self.process.pid if victim == "kernel" else self.report["supervisor"], signal.SIGKILL)

    def assert_cleaned_up(self, directory):
        assert {process.pid for process in self.started} >= {*self.report["pids"], self.report["supervisor"]}
        self.process.wait(TIMEOUT)
        assert survivors(self.started) == []
        assert eventually(lambda: refuses(self.report["port"]))  # A zombie's last thread may still be closing the port.
        assert os.listdir(directory) == []


@contextmanager
def kernel(directory, end=WAIT, start_method="fork"):
    environment = os.environ | {"TMPDIR": str(directory), "DS101_START_METHOD": start_method}
    command = [sys.executable, "-c", KERNEL.replace("END", end)]
    with subprocess.Popen(
        command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as process:
        try:
            yield Kernel(process)
        finally:
            process.kill()


@pytest.mark.in_ci("fork", "kernel then supervisor-spawn")
@pytest.mark.parametrize("start_method", ["fork", "spawn"])
@pytest.mark.parametrize("victims", [["kernel"], ["kernel", "supervisor"], ["supervisor", "kernel"]], ids=" then ".join)
def test_nothing_survives_a_kill(victims, start_method, tmp_path, count):
    for _ in range(count(1, 20)):
        with kernel(tmp_path, start_method=start_method) as program:
            program.kill(*victims)
            program.assert_cleaned_up(tmp_path)


def test_killing_the_supervisor_kills_its_children_and_the_kernel_recovers(tmp_path, count):
    for _ in range(count(1, 20)):
        with kernel(tmp_path, end=RECOVER) as program:
            program.kill("supervisor")
            assert survivors(program.started) == []
            stdout, stderr = program.process.communicate("\n", TIMEOUT)
            assert json.loads(stdout) == {"codes": [-signal.SIGKILL] * 5, "alive": True}
            assert stderr == ""
            program.assert_cleaned_up(tmp_path)


WITHOUT_DEATH_SIGNAL = """
import multiprocessing, os, signal
from ds101.processes import child

def stay():
    child.prctl = lambda *_: -1
    child.kill_on_parent_exit(multiprocessing.parent_process())
    print(os.getpid(), os.getppid(), flush=True)
    signal.pause()

def supervise():
    os.setsid()
    process = context.Process(target=stay)
    process.start()
    process.join()

context = multiprocessing.get_context("fork")
supervisor = context.Process(target=supervise)
supervisor.start()
supervisor.join()
"""


@pytest.mark.needs("linux")  # The test disables a feature that only Linux has.
def test_a_stopped_process_dies_with_its_parent_even_without_the_parent_death_signal():
    with subprocess.Popen([sys.executable, "-c", WITHOUT_DEATH_SIGNAL], stdout=subprocess.PIPE, text=True) as program:
        stopped, supervisor = map(psutil.Process, map(int, program.stdout.readline().split()))
        stopped.suspend()
        # The status of a process is that of its main thread, but Linux wakes an orphan only if all its threads stopped.
        threads = [psutil.Process(thread.id) for thread in stopped.threads()]
        has_stopped = eventually(lambda: all(thread.status() == psutil.STATUS_STOPPED for thread in threads))
        supervisor.kill()
        left_behind = survivors([stopped])
        for process in left_behind:
            process.kill()
    assert has_stopped
    assert left_behind == []


ENDS = ["", "sys.exit(1)", "1 / 0", "raise KeyboardInterrupt", "import os; os._exit(0)"]


@pytest.mark.in_ci("1 / 0", "os._exit", "spawn")
@pytest.mark.extended
@pytest.mark.parametrize(("end", "start_method"), [*((end, "fork") for end in ENDS), ("", "spawn")])
def test_no_process_survives_when_the_program_exits(end, start_method, tmp_path):
    with kernel(tmp_path, end=f"sys.stdin.readline()\n{end}", start_method=start_method) as program:
        program.process.stdin.write("\n")
        program.process.stdin.flush()
        program.assert_cleaned_up(tmp_path)


@pytest.mark.parametrize("name", ["SIGTERM", "SIGINT", "SIGHUP"])
def test_nothing_survives_a_signal_that_ends_the_program(name, tmp_path):
    with kernel(tmp_path) as program:
        program.process.send_signal(getattr(signal, name))
        program.assert_cleaned_up(tmp_path)
