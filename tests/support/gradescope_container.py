"""A stand-in for Gradescope's container: its directory layout, in private mount, PID and network namespaces."""

import json
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from autograder.sandbox import bubblewrap

# Afterward, list the users that still have a process. The namespace would hide survivors by killing them.
RUN = "/autograder/run_autograder; cat /proc/[0-9]*/status | grep '^Uid:' | cut -f2 > /autograder/results/users"


@dataclass(frozen=True)
class Run:
    results: dict[str, Any]
    log: str
    surviving_users: set[str]

    @property
    def scored(self) -> dict[str, dict[str, Any]]:
        return {entry["name"]: entry for entry in self.results["tests"] if "score" in entry}


class Container:
    """An unpacked archive, installed by its own script. This Python environment replaces the one from setup.sh."""

    def __init__(self, root: Path, archive: Path) -> None:
        self.root, self.autograder = root, root / "autograder"
        with zipfile.ZipFile(archive) as opened:
            opened.extractall(self.autograder / "source")
        shutil.copy(self.autograder / "source" / "run_autograder", self.autograder)
        (self.autograder / "run_autograder").chmod(0o755)
        (root / "ds101" / "venv").mkdir(parents=True)
        self.shell("bash /autograder/source/install_code.sh")

    def run(self, files: Mapping[str, bytes], *, with_bubblewrap: bool = False) -> Run:
        """Submit these files, and run the autograder."""
        for name in ("submission", "results"):
            shutil.rmtree(self.autograder / name, ignore_errors=True)
            (self.autograder / name).mkdir()
        for name, content in files.items():
            path = self.autograder / "submission" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)
        log = self.shell(RUN, with_bubblewrap=with_bubblewrap)
        results = self.autograder / "results"
        users = set((results / "users").read_text(encoding="utf-8").split()) - {"0"}
        return Run(json.loads((results / "results.json").read_bytes()), log, users)

    def shell(self, script: str, *, with_bubblewrap: bool = True) -> str:
        options = [
            *("--cap-add", "ALL", "--unshare-pid", "--unshare-net", "--die-with-parent", "--proc", "/proc"),
            *("--dev", "/dev", "--chmod", "1777", "/dev/shm", "--perms", "1777", "--tmpfs", "/tmp"),
            *bubblewrap.system(),
            *bubblewrap.bind("/etc/passwd", "--ro-bind", "/etc/passwd", "/etc/passwd"),
            *bubblewrap.bind("/etc/hosts", "--ro-bind", "/etc/hosts", "/etc/hosts"),
            *bubblewrap.bind("/opt/ds101", "--bind", str(self.root / "ds101"), "/opt/ds101"),
            *("--ro-bind", sys.prefix, "/opt/ds101/venv", "--bind", str(self.autograder), "/autograder"),
            *(() if with_bubblewrap else ("--ro-bind", "/dev/null", str(shutil.which("bwrap")))),
        ]
        completed = subprocess.run(
            [str(shutil.which("bwrap")), *options, "--chdir", "/autograder", "--", "bash", "-c", script],
            env={"PATH": "/usr/bin:/bin", "HOME": "/tmp/root"}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, check=False,
        )  # fmt: skip
        assert completed.returncode == 0, completed.stdout
        return completed.stdout
