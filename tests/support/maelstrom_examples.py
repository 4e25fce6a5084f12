"""Edited copies of the manual's example programs for Maelstrom."""

import shutil
import sys

from paths import ROOT

EXAMPLES = ROOT / "docs/examples/maelstrom"


def example_command(folder, workload, edits=None):
    """Copy a workload's example to a folder, replace some of its text, and return the command that runs it."""
    source = (EXAMPLES / f"{workload.replace('-', '_')}.py").read_text(encoding="utf-8")
    for old, new in (edits or {}).items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    (folder / "program.py").write_text(source, encoding="utf-8")
    shutil.copy(EXAMPLES / "node.py", folder)
    return sys.executable, "-S", str(folder / "program.py")
