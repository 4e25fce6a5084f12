"""A Windows build of CPython under Wine, with a copy of the library that `start.py` can install without a network.

Wine comes from Debian, Python from conda-forge, and the locked Windows wheels from PyPI.
"""

import os
import re
import shutil
import subprocess
import sys
import tomllib
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name
from paths import ROOT

VERSION = "3.14"  # This is conda-forge's newest build for Windows, so the copy of the course is made to accept it.
# Code page 1252 has the first accent but not the second, whose UTF-8 bytes it cannot even decode.
COURSE = "users/José Łukasz/my course"
FILES = ("start.py", "pyproject.toml", "README.md", "LICENSE", "LICENSE-prose")
MARKERS = {"sys_platform": "win32", "platform_system": "Windows", "os_name": "nt", "python_version": VERSION}
LOCK_ENTRY = re.compile(r"^([\w.-]+)==.*?(?=^\S|\Z)", re.MULTILINE | re.DOTALL)
# Wine suspends a process, but never reports it as suspended. `pause` would wait for that in vain.
REPORT_SUSPENDED = """
class Process(Process):
    _suspended = set()

    def suspend(self):
        super().suspend()
        self._suspended.add(self.pid)

    def resume(self):
        super().resume()
        self._suspended.discard(self.pid)

    def status(self):
        return STATUS_STOPPED if self.pid in self._suspended else super().status()
"""
# Debian's Wine aborts a program that calls CopyFile2, which Python can do without.
# ensurepip imports pip from a zip file, and would compile each of its modules more than once.
SITE_CUSTOMIZE = """
import _winapi, functools, zipimport
del _winapi.CopyFile2
zipimport._compile_source = functools.cache(zipimport._compile_source)
"""
# Compiling every module in advance is slow under Wine, and most are never imported. A few still exercise that step.
COMPILE_FEW_FILES = """
def compile_file(name, *arguments, _original=compile_file, **options):
    return str(name).endswith("__main__.py") and _original(name, *arguments, **options)
"""


@dataclass(frozen=True)
class Windows:
    """A Wine prefix in `folder`, whose drive C: has Python and the course's folder."""

    folder: Path

    @property
    def drive(self) -> Path:
        return self.folder / "prefix/drive_c"

    @property
    def course(self) -> Path:
        return self.drive / COURSE

    @property
    def python(self) -> Path:
        return self.drive / "Python/python.exe"

    @property
    def variables(self) -> dict[str, str]:
        return {
            "PATH": os.environ["PATH"],
            "HOME": str(self.folder),
            "LC_ALL": "C.UTF-8",
            "PYTHONUTF8": "1",  # This is the default from Python 3.15 on.
            "WINEPREFIX": str(self.folder / "prefix"),
            "WINEDEBUG": "-all",
            "WINEDLLOVERRIDES": "mscoree,mshtml,winemenubuilder.exe,winedbg.exe=",  # These would open dialogs.
            "PIP_NO_INDEX": "1",
            "PIP_FIND_LINKS": r"C:\wheels",
        }

    def run(self, *command: str | Path, cwd: Path | None = None) -> str:
        """Run a Windows program, which must succeed, and return its output."""
        # Python fails to start unless all three streams are pipes.
        completed = subprocess.run(
            ["wine", *command],
            cwd=cwd or self.drive,
            env=self.variables,
            input=b"",
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            check=False,
        )
        output = completed.stdout.decode(errors="replace").replace("\r\n", "\n")
        assert completed.returncode == 0, output
        return output

    def boot(self) -> None:
        """Create the prefix, and keep Wine's server running. Otherwise, every command would wait for it to start."""
        (self.folder / "prefix").mkdir(exist_ok=True)
        # The server and its services outlive these commands, so they must not inherit a pipe.
        options = {"env": self.variables, "stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "check": True}
        for command in (["wineserver", "--persistent"], ["wine", "winecfg", "-v", "win10"]):
            subprocess.run(command, stderr=subprocess.DEVNULL, **options)

    def shut_down(self) -> None:
        for option in ("--kill", "--wait"):
            subprocess.run(["wineserver", option], env=self.variables, check=False)

    def install_python(self) -> None:
        home = self.python.parent
        channel = ["--override-channels", "--channel", "conda-forge"]
        create = ["micromamba", "create", "--yes", "--quiet", "--prefix", home, "--platform", "win-64", *channel]
        subprocess.run([*create, "--always-copy", f"python={VERSION}"], check=True)
        for name in ("lib", "bin"):  # micromamba puts pip there in Linux's layout, and `lib` would hide `Lib`.
            shutil.rmtree(home / name, ignore_errors=True)
        for library in (home / "Library/bin").glob("*.dll"):  # Only an activated environment would find them there.
            shutil.copy(library, home / "DLLs")
        (home / "DLLs/_wmi.pyd").unlink()  # Debian's Wine aborts a program that queries WMI.
        (home / "Lib/sitecustomize.py").write_text(SITE_CUSTOMIZE, encoding="utf-8")
        _append(home / "Lib/compileall.py", COMPILE_FEW_FILES)

    def copy_course(self) -> None:
        """Copy the library, with a lock file that leaves out Jupyter, which would take pip many minutes here."""
        shutil.copytree(ROOT / "ds101", self.course / "ds101", ignore=shutil.ignore_patterns("__pycache__"))
        for name in FILES:
            shutil.copy(ROOT / name, self.course)
        script = self.course / "start.py"
        script.write_bytes(script.read_bytes().replace(b'VERSION = "3.15"', f'VERSION = "{VERSION}"'.encode()))
        project = self.course / "pyproject.toml"
        project.write_bytes(project.read_bytes().replace(b'python = ">=3.15', f'python = ">={VERSION}'.encode()))
        names = _needed_on_windows()
        entries = LOCK_ENTRY.finditer((ROOT / "requirements-student.lock").read_text(encoding="utf-8"))
        lock = "".join(entry[0] for entry in entries if entry[1] in names)
        (self.course / "requirements.lock").write_text(lock, encoding="utf-8")
        # pip evaluates markers for the system on which it runs.
        unconditional = self.folder / "download.lock"
        unconditional.write_text(re.sub(r" ; [^\\]*", " ", lock), encoding="utf-8")
        target = ["--platform", "win_amd64", "--python-version", VERSION, "--only-binary", ":all:"]
        download = [sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--dest", self.drive / "wheels"]
        subprocess.run([*download, *target, "--requirement", unconditional], check=True)

    def patch_psutil(self) -> None:
        _append(self.course / ".venv/Lib/site-packages/psutil/__init__.py", REPORT_SUSPENDED)


def _append(module: Path, code: str) -> None:
    module.write_bytes(module.read_bytes() + code.encode())


def _needed_on_windows() -> set[str]:
    """Return the packages that the library and its editable installation need."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    pending = [*project["project"]["dependencies"], *project["build-system"]["requires"]]
    installed = {canonicalize_name(distribution.name) for distribution in metadata.distributions()}
    names = set()
    while pending:
        requirement = Requirement(pending.pop())
        name = canonicalize_name(requirement.name)
        if name not in names and (not requirement.marker or requirement.marker.evaluate({**MARKERS, "extra": ""})):
            names.add(name)
            if name in installed:  # The others are only for Windows, and have no requirements of their own.
                pending += metadata.requires(name) or ()
    return names
