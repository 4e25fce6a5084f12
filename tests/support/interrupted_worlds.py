"""A program that is interrupted while it starts and closes clusters. It reports to its test in JSON.

`interrupted_worlds.py moments` reads a phase, reports its typical duration, and receives SIGINT at some point in it.
`interrupted_worlds.py steps` reads a number, and interrupts itself at that step of starting and closing a cluster.
In both modes, it then reports whether the interrupt was raised and which processes were left behind.
The test sends SIGTERM if it gets no answer, and the program then prints its stacks and exits.
"""

import faulthandler
import itertools
import json
import os
import signal
import statistics
import sys
import time
from contextlib import suppress

import psutil

from ds101 import Cluster, Message, Node, on
from ds101.processes.launcher import Launcher

TIMEOUT = 20.0  # seconds after which an interrupt counts as lost, and a running process counts as leaked
IDLE = 0.002  # seconds to idle before closing, so that an interrupt can arrive at the very start of the shutdown
STEPS = ("call", "c_return")  # the profiler events at which Python checks for interrupts

interruptions = []  # Their tracebacks keep the clusters alive, so garbage collection cannot hide a leak.


class Ping(Message):
    pass


class Pong(Message):
    pass


class Ponger(Node):
    @on(Ping)
    def pong(self, _, client):
        self.send(client, Pong())


def report(value):
    os.write(1, json.dumps(value).encode() + b"\n")


def is_long_lived(process):
    """Return whether a process is the supervisor or the resource tracker, which run until the program exits."""
    if Launcher._current and process.pid == Launcher._current.supervisor.pid:
        return True
    with suppress(psutil.NoSuchProcess):
        return any("multiprocessing.resource_tracker" in argument for argument in process.cmdline())
    return False


def leaked_processes():
    """Return the PIDs of the descendants that should have exited but have not done so in time."""
    deadline = time.monotonic() + TIMEOUT
    while True:
        pids = [child.pid for child in psutil.Process().children(recursive=True) if not is_long_lived(child)]
        if not pids or time.monotonic() > deadline:
            return pids
        time.sleep(0.001)


def stop_supervisor():
    if Launcher._current is not None:
        Launcher._current.close()


def interrupted(run):
    """Call `run`, and return whether the interrupt was raised and which processes leaked."""
    try:
        run()
        time.sleep(TIMEOUT)
        return ["not raised", leaked_processes()]
    except KeyboardInterrupt as interruption:
        interruptions.append(interruption)
    return ["raised", leaked_processes()]


def interrupt_by_time():
    durations = {"first start": [], "start": [], "end": []}

    def start_and_end(phase, before=lambda: None):
        began = time.monotonic()
        if phase != "end":
            before()
        with Cluster(Ponger, n=3) as world:
            durations[phase].append(time.monotonic() - began)
            world.call("n1", Ping())
            began = time.monotonic()
            if phase == "end":
                before()
            time.sleep(IDLE)
        durations["end"].append(time.monotonic() - began)

    for phase in ["first start", "start", "start", "start"]:
        start_and_end(phase)
    typical = {phase: statistics.median(seconds) for phase, seconds in durations.items()}
    while (phase := sys.stdin.readline().strip()) != "stop":
        if phase == "first start":
            stop_supervisor()
        report(interrupted(lambda phase=phase: start_and_end(phase, lambda: report(typical[phase]))))


def interrupt_by_step():
    def start_and_end(last=None):
        steps = itertools.count()

        def count_step(_, event, __):
            if event in STEPS and next(steps) == last:
                signal.raise_signal(signal.SIGINT)

        sys.setprofile(count_step)
        try:
            with Cluster(Ponger, n=3) as world:
                world.call("n1", Ping())
        finally:
            sys.setprofile(None)
        taken = next(steps)
        if last is not None and taken <= last:  # The run had fewer steps, because the amount of polling varies.
            signal.raise_signal(signal.SIGINT)
        return taken

    start_and_end()
    sys.stdin.readline()
    report(start_and_end())
    while (command := sys.stdin.readline().strip()) != "stop":
        report(interrupted(lambda last=int(command): start_and_end(last)))


if __name__ == "__main__":
    # A handler in Python would count as steps, and could be interrupted itself.
    faulthandler.register(signal.SIGTERM, chain=True)
    {"moments": interrupt_by_time, "steps": interrupt_by_step}[sys.argv[1]]()
    with Cluster(Ponger, n=3) as world:
        report([type(world.call(node, Ping())).__name__ for node in world.nodes])
