"""Recordings of a chapter's live simulations.

A live view is saved before its first step, because the kernel computes the run as it plays. To get something that
plays offline, a separate process runs the chapter's cells up to that view and records the simulation without faults.
"""

import contextlib
import json
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from unittest.mock import patch

from ds101.errors import NotebookError

STEPS = 120  # Some protocols never stop sending messages.
TIMEOUT = 300


def record(cells: list[str], folder: Path) -> str:
    """Run the cells in `folder`, and return the player for the live view in the last one, as HTML.

    Raises:
        NotebookError: If a cell fails or takes too long.
    """
    command = [sys.executable, "-m", __name__]
    try:
        process = subprocess.run(
            command,
            input=json.dumps(cells),
            cwd=folder,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=TIMEOUT,
        )
    except subprocess.TimeoutExpired:
        raise NotebookError(f"Recording a live simulation took more than {TIMEOUT} seconds.") from None
    if process.returncode:
        raise NotebookError(f"A live simulation could not be recorded:\n{process.stderr[-2000:]}")
    return str(json.loads(process.stdout))


def _main() -> None:
    from ds101 import Simulation

    players = []

    def live(world: Simulation, fields: Sequence[str] | None = None, slow: float | None = None) -> None:
        world.step(STEPS)
        players.append(world.trace.play(fields=fields, slow=slow).html())

    namespace = {"__name__": "__main__"}
    with patch.object(Simulation, "live", live), contextlib.redirect_stdout(sys.stderr):
        for cell in json.load(sys.stdin):
            exec(compile(cell, "<cell>", "exec", dont_inherit=True), namespace)
    json.dump(players[-1], sys.stdout)


if __name__ == "__main__":
    _main()
