"""Find a suitable version of a server, or say in one message how to install everything that is missing."""

import os
import platform
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from ds101.errors import LaunchError
from ds101.output.missing_packages import full_installation_advice

CONDA_ENVIRONMENT = "ds101-servers"
CONDA_PACKAGES = "--override-channels -c conda-forge etcd valkey-server postgresql"
DEBIAN_PACKAGES = "etcd-server redis-server postgresql"
DEBIAN_POSTGRES = Path("/usr/lib/postgresql")  # Debian does not put the server on PATH.
CLIENT_LIBRARIES = ("pg8000>=1.31", "valkey>=6.2")
USE_RECORDINGS = "You can also skip this cell and continue with the chapter's recordings."
NOBODY = 65534  # The user and group without privileges.
VERSION_TIMEOUT = 20  # seconds


@dataclass(frozen=True)
class Program:
    """An installed server."""

    path: Path
    name: str
    version: tuple[int, ...]

    def __str__(self) -> str:
        return f"{self.name} {_dotted(self.version)}"


@dataclass(frozen=True)
class Product:
    """What an experiment needs to have installed.

    Attributes:
        names: The file name of each program that will do, and the name of its product.
        oldest: The oldest suitable version.
        library: The Python module that the clients use, if any.
        refuses_root: Whether root has to run the program as another user.
    """

    names: dict[str, str]
    oldest: tuple[int, ...]
    library: str = ""
    refuses_root: bool = False

    def find(self) -> Program:
        """Return the first suitable program, or raise a `LaunchError` that says how to install one."""
        needed = f"This cell needs {' or '.join(self.names.values())} {_dotted(self.oldest)} or later"
        if platform.system() != "Linux":
            raise LaunchError(f"{needed}, which ds101 can run only on Linux. {USE_RECORDINGS}")
        problems = []
        for path in self._candidates():
            try:
                program = self._inspect(path)
            except LaunchError as problem:
                problems.append(str(problem))
                continue
            if advice := self._library_advice():
                raise LaunchError("\n".join([f"This cell needs a client for {program}.", *advice, USE_RECORDINGS]))
            return program
        reason = problems[0] if problems else "it is not installed"
        lines = [f"{needed}, but {reason}.", *_server_advice(), *self._library_advice(), USE_RECORDINGS]
        raise LaunchError("\n".join(lines))

    def process_options(self) -> dict[str, Any]:
        """Return the arguments for `subprocess.Popen` that set the program's user and environment."""
        # Variables such as ETCD_LISTEN_METRICS_URLS would reconfigure a server. Ours identify its owner.
        environment = {name: value for name, value in os.environ.items() if name.startswith("DS101_")}
        if platform.machine() == "aarch64":
            environment["ETCD_UNSUPPORTED_ARCH"] = "arm64"  # Otherwise, etcd 3.4 refuses to start.
        options: dict[str, Any] = {"env": environment, "stdin": subprocess.DEVNULL}
        if self.refuses_root and os.geteuid() == 0:
            options |= {"user": NOBODY, "group": NOBODY, "extra_groups": []}
        return options

    def _candidates(self) -> list[Path]:
        paths = (folder.absolute() / name for folder in _search_folders() for name in self.names)
        return [path for path in dict.fromkeys(paths) if os.path.isfile(path)]

    def _inspect(self, path: Path) -> Program:
        """Ask a program for its version, and raise `LaunchError` if it is unsuitable."""
        options = self.process_options()
        try:
            output = subprocess.check_output(
                [path, "--version"], stderr=subprocess.DEVNULL, cwd="/", timeout=VERSION_TIMEOUT, **options
            )
        except (OSError, subprocess.SubprocessError) as error:
            if isinstance(error, PermissionError) and "user" in options:
                raise LaunchError(f'it refuses to run as root, and the user "nobody" may not run {path}') from None
            raise LaunchError(f"`{path} --version` failed") from None
        number = re.search(rb"\d+(\.\d+)+", output)
        if not number:
            raise LaunchError(f"{path} does not report its version")
        program = Program(path, self.names[path.name], tuple(map(int, number[0].split(b"."))))
        if program.version < self.oldest:
            raise LaunchError(f"{path} is {program}")
        return program

    def _library_advice(self) -> list[str]:
        if not self.library or find_spec(self.library):
            return []
        if advice := full_installation_advice():
            return [f"The Python clients are part of the full installation. {advice}"]
        command = shlex.join([sys.executable, "-m", "pip", "install", *CLIENT_LIBRARIES])
        return ["To install the Python clients, run this command in a terminal:", f"  {command}"]


def _server_advice() -> list[str]:
    # Root's own environments are usually in its home folder, which the user that runs PostgreSQL cannot read.
    location = f"-p /opt/{CONDA_ENVIRONMENT}" if os.geteuid() == 0 else f"-n {CONDA_ENVIRONMENT}"
    return [
        "To install the servers, run one of these commands in a terminal, and then run this cell again:",
        f"  conda create {location} {CONDA_PACKAGES}",
        f"  sudo apt-get install {DEBIAN_PACKAGES}",
        "The second is for Debian 12 or later, whose packages can also start system services.",
    ]


def _search_folders() -> Iterator[Path]:
    yield from map(Path, os.get_exec_path())
    # conda and mamba list their environments in this file, so the reader does not have to activate ours.
    with suppress(OSError):
        for line in (Path.home() / ".conda/environments.txt").read_bytes().splitlines():
            environment = Path(os.fsdecode(line))
            if environment.name == CONDA_ENVIRONMENT:
                yield environment / "bin"
    yield from sorted(DEBIAN_POSTGRES.glob("*/bin"), reverse=True)


def _dotted(version: tuple[int, ...]) -> str:
    return ".".join(map(str, version))
