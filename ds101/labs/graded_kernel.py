"""The kernel in which a submission runs: IPython's, which starts sooner without what grading has no use for.

It is run by its path: with `-m`, a submitted `ds101.py` or `random.py` would be imported in place of the real one.
"""

from __future__ import annotations

import gc
import runpy
import sys
from typing import Any

SELDOM = 50_000  # new objects between two collections of garbage: most of a graded run is importing, which makes none


def main() -> None:
    """Run it, with the arguments of `ipykernel_launcher`."""
    del sys.path[0]  # the folder of this file
    gc.set_threshold(SELDOM)
    modules: dict[str, Any] = sys.modules
    modules["debugpy.server"] = None  # so it can't be imported, and the kernel does without a debugger
    runpy.run_module("ipykernel_launcher", run_name="__main__", alter_sys=True)


if __name__ == "__main__":
    main()
