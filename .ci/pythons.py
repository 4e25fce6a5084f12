"""Create a virtual environment, such as `.venv-3.12`, for every other supported Python version on this machine.

If micromamba is installed, missing versions are downloaded from conda-forge into `.pythons`. The test suite uses these
environments to check that a seed produces the same run on every version, and to run a sample of the tests. Each one
contains only the locked packages that the library and those tests need.
"""

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from importlib.metadata import PackageNotFoundError, requires
from pathlib import Path

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

ROOT = Path(__file__).parents[1]
LOCK = ROOT / "requirements.lock"
VERSIONS = ("3.11", "3.12", "3.13", "3.14", "3.15")
NEEDED = ("ds101", "hypothesis", "pytest", "pytest-timeout")
INSTALL_LOCATIONS = (".pyenv/versions/{}.*", ".local/share/uv/python/cpython-{}.*")  # relative to the home directory


def main() -> None:
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        builds = []
        for version in filter(is_outdated, VERSIONS):
            python = next(interpreters(version), None) or from_conda(version)
            if python is None:
                print(f"Skipping the tests with Python {version}, which is not installed.")
            else:
                builds.append(pool.submit(create_environment, python, ready_file(version)))
        for build in builds:
            build.result()


def ready_file(version: str) -> Path:
    """Return the file that marks the environment of a version as complete."""
    return ROOT / f".venv-{version}" / "ready"


def is_outdated(version: str) -> bool:
    """Return whether the environment of a version has to be created."""
    if version == f"{sys.version_info[0]}.{sys.version_info[1]}":
        return False  # `.venv` has this version.
    ready = ready_file(version)
    return not ready.exists() or ready.stat().st_mtime <= max(LOCK.stat().st_mtime, Path(__file__).stat().st_mtime)


def interpreters(version: str) -> Iterator[str]:
    """Yield the interpreters of this version that can create a virtual environment."""
    candidates = [shutil.which(f"python{version}")]
    for place in INSTALL_LOCATIONS:
        candidates += sorted(str(folder / "bin" / "python") for folder in Path.home().glob(place.format(version)))
    probe = "import sys, venv, ensurepip; print('%d.%d' % sys.version_info[:2])"
    for python in filter(None, candidates):
        if subprocess.run([python, "-c", probe], capture_output=True, text=True).stdout.strip() == version:
            yield python


def from_conda(version: str) -> str | None:
    """Install a Python version with micromamba, and return its path, or None if that is not possible."""
    if not (micromamba := shutil.which("micromamba")):
        return None
    folder = ROOT / ".pythons" / version
    command = [micromamba, "create", "--yes", "--quiet", "--prefix", folder, "--channel", "conda-forge"]
    result = subprocess.run([*command, f"python={version}", "pip"], capture_output=True, text=True)
    return str(folder / "bin" / "python") if result.returncode == 0 else None


def create_environment(python: str, ready: Path) -> None:
    """Create an environment, and touch the file `ready` once it is complete."""
    folder = ready.parent
    subprocess.run([python, "-m", "venv", "--clear", "--without-pip", folder], check=True)
    (folder / "requirements.lock").write_text("".join(locked(needed(*NEEDED))), encoding="utf-8")
    options = ["--quiet", "--require-hashes", "--no-deps", "-r", folder / "requirements.lock"]
    new_python = folder / "bin" / "python"
    uv = [sys.executable, "-m", "uv", "pip", "install", "--python", new_python, "--link-mode", "copy"]
    if subprocess.run([*uv, *options]).returncode:  # uv is much faster, but only pip may be configured for an index.
        subprocess.run([new_python, "-m", "ensurepip"], check=True)
        subprocess.run([new_python, "-m", "pip", "install", "--no-compile", *options], check=True)
    ready.touch()


def needed(*names: str) -> set[str]:
    """Return the canonical names of these packages and their dependencies on any platform, without extras."""
    seen: set[str] = set()
    waiting: list[str] = [*names]
    while waiting:
        name = canonicalize_name(waiting.pop())
        if name not in seen:
            seen.add(name)
            waiting += [requirement.name for requirement in dependencies(name)]
    return seen


def dependencies(name: str) -> Iterator[Requirement]:
    try:
        lines = requires(name) or ()
    except PackageNotFoundError:  # it is needed only on another platform
        return
    for line in lines:
        requirement = Requirement(line)
        if "extra" not in str(requirement.marker or ""):
            yield requirement


def locked(names: Iterable[str]) -> list[str]:
    """Return the lock file's entries for these packages, each with its version and hashes."""
    entries = re.split(r"^(?=\S)", LOCK.read_text(encoding="utf-8"), flags=re.MULTILINE)
    wanted = set(names)
    return [entry for entry in entries if canonicalize_name(re.split(r"[=\[; ]", entry)[0]) in wanted]


if __name__ == "__main__":
    main()
