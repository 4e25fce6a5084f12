"""The hash seed under which solutions are checked, so that a set of strings has the same order as in the grader."""

import os
import signal
import subprocess
import sys

VARIABLE = "PYTHONHASHSEED"
GRADING_HASH_SEED = "0"


def pass_on_grading_hash_seed() -> None:
    """Give the grader's hash seed to the processes that this one starts, unless the user has chosen a seed."""
    os.environ.setdefault(VARIABLE, GRADING_HASH_SEED)


def restart_with_grading_hash_seed() -> None:
    """Run this program again under that seed, because a running interpreter cannot change its own."""
    if VARIABLE in os.environ:
        return
    pass_on_grading_hash_seed()
    command = [sys.executable, *sys.orig_argv[1:]]
    if sys.platform == "win32":
        # There, `execv` would return to the shell at once. Ctrl+C reaches both processes, and the new one answers it.
        with subprocess.Popen(command) as restarted:
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            sys.exit(restarted.wait())
    os.execv(sys.executable, command)
