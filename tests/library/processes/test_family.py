"""The programs that a process starts after `own_descendants` are paused, resumed and killed together with it."""

import gc
import os
import signal
import subprocess
import sys
import threading
from contextlib import contextmanager, suppress
from pathlib import Path

import psutil
import pytest
from survivors import TIMEOUT, is_alive, survivors, wait_until

from ds101 import Cluster, Message, Node, on
from ds101.errors import LaunchError, Mistake
from ds101.processes import descendants, spawn
from ds101.processes.family import own_descendants

pytestmark = [pytest.mark.cluster, pytest.mark.needs("posix")]  # test_job_object.py covers Windows.

# The program reports its process ID, and survives both the end of its input and a hangup.
PROGRAM = """sh -c 'trap "" HUP; echo $$ >> pids; exec sleep 600'"""
IN_THE_GROUP = [f"exec {PROGRAM}", f"{PROGRAM}; true", f"{PROGRAM} &", f"env -i {PROGRAM} &"]
OUTSIDE_THE_GROUP = [f"timeout 600 {PROGRAM}; true", f"timeout 600 env -i {PROGRAM} &", f"setsid {PROGRAM} &"]
WRAPPERS = IN_THE_GROUP + (OUTSIDE_THE_GROUP if sys.platform == "linux" else [])


def start_wrappers(folder, wrappers):
    own_descendants()
    return [subprocess.Popen(["sh", "-c", wrapper], cwd=folder) for wrapper in wrappers]


def run_wrappers(folder, wrappers):
    _started = start_wrappers(folder, wrappers)
    threading.Event().wait()


@contextmanager
def programs_in(folder, count=None):
    """Wait for the programs to start, and kill any that a failing test leaves behind."""
    file = folder / "pids"
    wait_until(lambda: file.exists() and file.read_text(encoding="utf-8").count("\n") == (count or len(WRAPPERS)))
    programs = [psutil.Process(int(pid)) for pid in file.read_text(encoding="utf-8").split()]
    file.unlink()
    try:
        yield programs
    finally:
        for program in programs:
            with suppress(psutil.NoSuchProcess):
                program.kill()


def stopped(processes):
    return [process for process in processes if process.status() == psutil.STATUS_STOPPED]


def remaining(processes):
    """Return the processes that exist right now. On Linux, where the supervisor reaps them, zombies count too."""
    return list(filter(psutil.Process.is_running if sys.platform == "linux" else is_alive, processes))


def test_pause_resume_and_kill_reach_the_programs_of_one_process_and_no_others(tmp_path):
    with (
        spawn(run_wrappers, tmp_path, WRAPPERS) as process,
        programs_in(tmp_path) as programs,
        spawn(run_wrappers, tmp_path, WRAPPERS),
        programs_in(tmp_path) as others,
    ):
        for _ in range(2):
            process.pause()
            assert stopped(programs + others) == programs
            process.resume()
            assert stopped(programs) == []
        process.kill()
        assert remaining(programs + others) == others
        assert process.exit_code == -9


@pytest.mark.parametrize("is_paused", [False, True], ids=["running", "paused"])
@pytest.mark.parametrize("end", ["kill", "signal", "garbage collection"])
def test_the_programs_end_with_their_process(end, is_paused, tmp_path):
    process = spawn(run_wrappers, tmp_path, WRAPPERS)
    with programs_in(tmp_path) as programs:
        if is_paused:
            process.pause()
        if end == "kill":
            process.kill()
        elif end == "signal":
            psutil.Process(process.pid).kill()
            process.wait(TIMEOUT)
        else:
            del process
            wait_until(lambda: not remaining(programs))
        assert remaining(programs) == []


def test_the_owner_is_killed_only_after_its_programs_have_exited(tmp_path, monkeypatch):
    kill = psutil.Process.kill
    alive_with_owner = []

    def kill_slowly(victim):
        if victim.pid == process.pid:
            alive_with_owner.extend(filter(is_alive, programs))
            kill(victim)
        else:  # On a busy machine, a killed program can take a while to exit.
            threading.Timer(0.1, descendants._send, (kill, victim)).start()

    with spawn(run_wrappers, tmp_path, WRAPPERS) as process, programs_in(tmp_path) as programs:
        with monkeypatch.context() as patch:
            patch.setattr(psutil.Process, "kill", kill_slowly)
            process.kill()
        assert alive_with_owner == []
        assert remaining(programs) == []


def test_a_process_that_exits_by_itself_keeps_its_exit_code(tmp_path):
    def exit_on_request():
        _started = start_wrappers(tmp_path, WRAPPERS)
        own_descendants()  # A second call must not forget the first programs.
        wait_until((tmp_path / "exit").exists)
        sys.exit(3)

    with spawn(exit_on_request) as process, programs_in(tmp_path) as programs:
        (tmp_path / "exit").touch()
        assert process.wait(TIMEOUT) == 3
        assert remaining(programs) == []


@pytest.mark.needs("linux")
def test_a_killed_program_has_no_chance_to_shut_down_cleanly(tmp_path, count):
    def run():
        own_descendants()
        script = "echo $$ >> pids; read line; echo > saved"
        with subprocess.Popen(["setsid", "sh", "-c", script], cwd=tmp_path, stdin=subprocess.PIPE):
            threading.Event().wait()

    for _ in range(count(2, 50)):
        with spawn(run) as process, programs_in(tmp_path, 1):
            process.kill()
        assert not (tmp_path / "saved").exists()


@pytest.mark.needs("linux")
def test_a_program_that_keeps_starting_others_is_paused_and_killed_completely(tmp_path, count):
    def in_folder():
        return [process for process in psutil.process_iter(["cwd"]) if process.info["cwd"] == str(tmp_path)]

    script = "echo $$ >> pids; for i in $(seq 100); do setsid sleep 60 & /bin/true; done; exec sleep 60"
    for _ in range(count(2, 100)):
        with spawn(run_wrappers, tmp_path, [script]) as process, programs_in(tmp_path, 1):
            process.pause()
            assert stopped(in_folder()) == in_folder() != []
            process.resume()
            process.kill(wait=False)
            process.wait(TIMEOUT)
            assert in_folder() == []


@pytest.mark.needs("linux")
def test_an_orphan_is_adopted_and_reaped_while_its_owner_runs(tmp_path):
    with spawn(run_wrappers, tmp_path, [f"{PROGRAM} &"]) as process, programs_in(tmp_path, 1) as [orphan]:
        wait_until(lambda: orphan.ppid() == psutil.Process(process.pid).ppid())
        orphan.kill()
        wait_until(lambda: not orphan.is_running())


def test_a_pause_that_times_out_leaves_everything_running(tmp_path, monkeypatch):
    with spawn(run_wrappers, tmp_path, WRAPPERS) as process, programs_in(tmp_path) as programs:
        pause = descendants.Descendants.pause
        with monkeypatch.context() as patch:
            patch.setattr(descendants.Descendants, "pause", lambda *arguments: not pause(*arguments))
            with pytest.raises(LaunchError, match="did not pause"):
                process.pause()
        assert stopped([psutil.Process(process.pid), *programs]) == []


def test_a_group_whose_leader_has_reused_the_owners_id_is_left_alone(monkeypatch):
    with subprocess.Popen(["sleep", "600"], start_new_session=True) as unrelated:
        try:
            former = descendants.Descendants(unrelated.pid, "DS101_FAMILY_0")
            monkeypatch.setattr(former._owner, "is_running", lambda: False)
            former.kill()
            assert unrelated.poll() is None
        finally:
            unrelated.kill()


@pytest.mark.needs("linux")
def test_a_program_inherits_no_ignored_signals_and_no_descriptors(tmp_path):
    with spawn(run_wrappers, tmp_path, ["echo $$ >> pids; exec sleep 600"]), programs_in(tmp_path, 1) as [program]:
        wait_until(lambda: program.name() == "sleep" and program.status() == psutil.STATUS_SLEEPING)
        wait_until(lambda: program.num_fds() == 3)
        status = dict(
            line.split(":", 1) for line in Path(f"/proc/{program.pid}/status").read_text(encoding="utf-8").splitlines()
        )
        unusable = int(status["SigIgn"], 16) | int(status["SigBlk"], 16)
        for number in (signal.SIGINT, signal.SIGQUIT, signal.SIGHUP, signal.SIGTERM, signal.SIGPIPE):
            assert not unusable >> (number - 1) & 1, number


def test_the_programs_of_an_ordinary_process_are_left_alone(tmp_path):
    def run():
        subprocess.run(["sh", "-c", PROGRAM], cwd=tmp_path, check=False)

    with spawn(run) as process, programs_in(tmp_path, 1) as programs:
        process.pause()
        assert stopped(programs) == []
        process.kill()
        assert all(map(is_alive, programs))


def test_only_a_spawned_process_can_own_its_descendants():
    with pytest.raises(Mistake, match="only in a process that spawn"):
        own_descendants()


class Ping(Message):
    pass


def test_a_cluster_pauses_crashes_and_closes_the_programs_of_its_nodes(tmp_path):
    folder = str(tmp_path)

    class Launcher(Node):
        def start(self):
            start_wrappers(folder, WRAPPERS)

        @on(Ping)
        def ping(self, message, sender):
            pass

    with Cluster(Launcher, n=1) as world:
        with programs_in(tmp_path) as programs:
            world.pause("n1")
            assert stopped(programs) == programs
            world.resume("n1")
            assert stopped(programs) == []
            world.crash("n1")
            assert remaining(programs) == []
        world.restart("n1")
        with programs_in(tmp_path) as programs:
            world.crash("n1", before=Ping)  # The node kills itself.
            world.send("n1", Ping())
            wait_until(lambda: not remaining(programs))
        world.restart("n1")
        with programs_in(tmp_path) as programs:
            world.pause("n1")
            world.close()
            assert remaining(programs) == []
    world = Cluster(Launcher, n=1)
    with programs_in(tmp_path) as programs:
        del world
        gc.collect()
        assert survivors(programs) == []


COMMAND = """
import multiprocessing, os, select, signal, subprocess, sys, threading
from ds101.processes import child, family, spawn

def run(wrappers):
    if os.path.exists("like macOS"):
        child.prctl(child.PR_SET_PDEATHSIG, 0)
        child.prctl, family._kill_group_on_exit = lambda *_: -1, lambda: None
        child.kill_on_parent_exit(multiprocessing.parent_process())
    family.own_descendants()
    started = [subprocess.Popen(["sh", "-c", wrapper]) for wrapper in wrappers]
    threading.Event().wait()

signal.signal(signal.SIGINT, signal.default_int_handler)
signal.signal(signal.SIGHUP, signal.SIG_DFL)
running, paused = spawn(run, sys.argv[1:]), spawn(run, sys.argv[1:])
input()
paused.pause()
print("paused", flush=True)
# Python overlooks a signal that arrives just before a blocking call until that call returns, so each wait is short.
while not select.select([sys.stdin], [], [], 0.05)[0]:
    pass
"""


@contextmanager
def command(folder, wrappers, start_method="fork"):
    """Run a command with a running and a paused process, and yield it, its supervisor and the programs."""
    environment = os.environ | ({"DS101_START_METHOD": start_method} if sys.platform == "linux" else {})
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    with subprocess.Popen([sys.executable, "-c", COMMAND, *wrappers], cwd=folder, env=environment, **pipes) as popen:
        try:
            with programs_in(folder, 2 * len(wrappers)) as programs:
                popen.stdin.write(b"\n")
                popen.stdin.flush()
                assert popen.stdout.readline() == b"paused\n"
                caller = psutil.Process(popen.pid)
                yield caller, caller.children()[0], programs
        finally:
            popen.kill()


@pytest.mark.extended
@pytest.mark.parametrize(
    ("name", "start_method"), [("INT", "fork"), ("TERM", "fork"), ("HUP", "fork"), ("KILL", "spawn")]
)
def test_no_program_survives_a_signal_that_ends_the_command(name, start_method, tmp_path):
    with command(tmp_path, WRAPPERS, start_method) as (caller, _, programs):
        caller.send_signal(signal.Signals[f"SIG{name}"])
        assert survivors(programs) == []


def test_no_program_survives_the_supervisor(tmp_path):
    with command(tmp_path, WRAPPERS) as (_, supervisor, programs):
        supervisor.kill()
        assert survivors(programs) == []


@pytest.mark.needs("linux")
@pytest.mark.parametrize("system", ["Linux", "macOS"])
def test_the_process_group_dies_even_if_nothing_is_left_to_kill_it(system, tmp_path):
    (tmp_path / f"like {system}").touch()
    with command(tmp_path, IN_THE_GROUP) as (caller, supervisor, programs):
        caller.suspend()
        supervisor.kill()
        caller.kill()
        assert survivors(programs) == []
