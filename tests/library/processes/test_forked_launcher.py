"""A supervisor that is forked from its caller."""

import subprocess
import sys

import psutil
import pytest
from survivors import survivors

PROGRAM = """
import os, sys, time
import psutil
from ds101.processes import spawn
from ds101.processes.forked_launcher import fork_supervisor
fork_supervisor()
process = spawn(time.sleep, 600)  # It would be killed if it were garbage collected.
sleeper = psutil.Process(process.pid)
assert sleeper.parent().cmdline() == psutil.Process().cmdline()
print(sleeper.pid, sleeper.ppid(), flush=True)
sys.stdin.read()
"""


@pytest.mark.cluster
@pytest.mark.needs("pidfds")
@pytest.mark.parametrize("killed", [False, True])
def test_a_forked_supervisor_and_its_processes_end_with_the_caller(killed):
    with subprocess.Popen([sys.executable, "-c", PROGRAM], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as caller:
        started = [psutil.Process(int(pid)) for pid in caller.stdout.readline().split()]
        if killed:
            caller.kill()
    assert len(started) == 2
    assert not survivors(started)
