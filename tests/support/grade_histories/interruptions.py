"""Stop a command at one of its writes.

The command runs in a fork, because a killed process runs no `finally` block, and an audit hook cannot be removed.
"""

import errno
import os
import pickle
import warnings
from contextlib import suppress
from itertools import count

from faulty_commands import watch_writes


def count_writes(command):
    """Run a command to its end, and return its result and the number of its writes."""
    writes = []

    def run():
        watch_writes(os.getcwd(), writes.append)
        return command(), len(writes)

    return _in_fork(run)


def interrupt(command, fault, point):
    """Run a command until just before a write. The fault "kill" ends the process, and "fail" makes that write fail."""
    numbers = count()

    def before_write(_):
        if next(numbers) != point:
            return
        if fault == "kill":
            os._exit(0)
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    def run():
        watch_writes(os.getcwd(), before_write)
        command()

    with suppress(Exception):  # Other tests cover what an interrupted command says.
        _in_fork(run)


def _in_fork(function):
    reader, writer = os.pipe()
    # The warning is about threads. Those of pytest hold no lock that a command needs.
    with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
        child = os.fork()
    if not child:
        try:
            with open(writer, "wb") as pipe:
                pickle.dump(_outcome(function), pipe)
        finally:
            os._exit(0)
    os.close(writer)
    with open(reader, "rb") as pipe:
        data = pipe.read()
    os.waitpid(child, 0)
    result, error = pickle.loads(data)
    if error:
        raise RuntimeError(error)
    return result


def _outcome(function):
    try:
        return function(), ""
    except Exception as error:
        return None, repr(error)
