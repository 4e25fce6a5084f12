"""Student code runs only in a confined process. If the kernel refuses that, the grade is held for manual review."""

import socket
import subprocess
import sys
from types import SimpleNamespace

import pytest
from single_question import judge_question

from autograder.inside import seccomp
from autograder.inside.protocol import Describe, Parts, Raised
from autograder.jobs import Limits, Question
from autograder.judge import connection
from autograder.judge.errors import SandboxLost
from autograder.judge.remote_functions import DEFAULT_SANDBOX
from autograder.judge.sandbox_pool import SandboxPool
from autograder.judge.solution import Solution
from ds101.introspection.code_transfer import dump

pytestmark = pytest.mark.needs("linux")

REFUSING_KERNEL = """
import ctypes, sys, types
from autograder.inside import __main__ as server, seccomp

def prctl(option, value, *_):
    ctypes.set_errno(22)
    return -1 if (option, value.value) == {refused} else 0

seccomp._libc = types.SimpleNamespace(prctl=prctl)
server._kill_all = lambda: None  # this process has no namespace of its own
server.main(int(sys.argv[1]), *sys.argv[2:], "alone")
"""
STEPS = [
    (seccomp.SET_DUMPABLE, 0),
    (seccomp.NO_NEW_PRIVILEGES, 1),
    (seccomp.SET_SECCOMP, seccomp.FILTER),
]


@pytest.mark.subprocess
@pytest.mark.parametrize("refused", STEPS, ids=lambda step: seccomp.OPTION_NAMES[step[0]])
def test_a_refused_prctl_holds_the_grade_and_runs_nothing(refused, tmp_path):
    class LeavesAFile:
        def __reduce__(self):
            return open, (str(tmp_path / "loaded"), "w")

    def start(command, listener, payload):
        arguments = [sys.executable, "-c", REFUSING_KERNEL.format(refused=refused), *command[3:5]]
        process = subprocess.Popen(arguments, stdin=payload, pass_fds=(listener.fileno(),))
        return SimpleNamespace(process=process, kill=lambda: (process.kill(), process.wait()))

    question = Question("check", "lab01", ("encode",), 4, 1, 1)
    grade = judge_question(question, Solution(dump({"encode": LeavesAFile()}), {}), Limits(), start=start)
    assert grade.points is None
    assert f"prctl({seccomp.OPTION_NAMES[refused[0]]}) failed: Invalid argument" in grade.reason
    assert not (tmp_path / "loaded").exists()


def test_waiting_for_a_sandbox_that_never_starts_is_not_counted_as_the_students_time(tmp_path, monkeypatch):
    monkeypatch.setattr(connection, "STARTUP_TIMEOUT", 0.01)
    before = connection.student_time.seconds
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(tmp_path / "s"))
        listener.listen()
        with pytest.raises(SandboxLost):
            connection.Connection(str(tmp_path / "s"), "calls")
    assert connection.student_time.seconds == before


@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
def test_a_nodes_sandbox_allows_no_new_process_even_for_stateless_calls():
    class StartsAProcess:
        def __reduce__(self):
            return subprocess.call, ([sys.executable, "-c", ""],)

    def load(endpoint):
        calls = connection.Connection(endpoint, "calls")
        try:
            return calls.ask(Describe(), (Parts, Raised))
        finally:
            calls.close()

    with SandboxPool("lab02", {"check": Solution(dump({"Server": StartsAProcess()}), {})}, Limits()) as pool:
        endpoints = pool.endpoints("check")
        assert isinstance(load(endpoints[DEFAULT_SANDBOX]), Parts)
        assert "PermissionError" in load(endpoints["n1"]).class_names
