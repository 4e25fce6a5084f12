"""The kernel that runs a submission: IPython's kernel, tuned to start faster by leaving out what grading does not need.

This file is run by its path. With `-m`, a submitted `ds101.py` or `random.py` would shadow the real module.
"""

import gc
import runpy
import sys
from contextlib import suppress
from importlib import import_module
from typing import Any

GC_THRESHOLD = 50_000  # Collect rarely, because a graded run consists mostly of imports, which create no garbage.
FORK_SUPERVISOR = "--fork-supervisor"


def main() -> None:
    """Start the kernel, which accepts the command-line arguments of `ipykernel_launcher`."""
    del sys.path[0]  # Python added this file's folder, whose modules must not shadow others.
    gc.set_threshold(GC_THRESHOLD)
    if FORK_SUPERVISOR in sys.argv:
        sys.argv.remove(FORK_SUPERVISOR)
        fork_supervisor_early()
    modules: dict[str, Any] = sys.modules
    modules["debugpy.server"] = None  # This makes the import fail, so the kernel starts without a debugger.
    runpy.run_module("ipykernel_launcher", run_name="__main__", alter_sys=True)


def fork_supervisor_early() -> None:
    """Start the supervisor for a lab's experiments while it can still be forked: before any thread or student code."""
    for module in ("asyncio", "msgspec"):  # Both processes need these, so they are imported once.
        import_module(module)
    from ds101.processes.forked_launcher import fork_supervisor

    with suppress(OSError):  # The first experiment then starts an ordinary supervisor.
        fork_supervisor()


if __name__ == "__main__":
    main()
