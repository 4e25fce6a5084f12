"""Download the pinned npm packages and wheels that the site needs, and cache them in `build/site-cache`."""

from __future__ import annotations

import hashlib
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

HERE = Path(__file__).parent
CACHE = HERE.parents[1] / "build/site-cache"
NPM_FILES = ("package.json", "package-lock.json", ".npmrc")
# These must match the version of Pyodide in package.json.
WHEEL_TARGET = ("--platform", "pyemscripten_2026_0_wasm32", "--python-version", "3.14")


def node_modules() -> Path:
    """Return the folder of the locked npm packages. npm verifies their hashes."""

    def install(folder: Path) -> None:
        for name in NPM_FILES:
            shutil.copy(HERE / name, folder)
        run([program("npm"), "ci", "--ignore-scripts", "--no-audit", "--no-fund"], "download the npm packages", folder)

    return _cached("npm", NPM_FILES, install) / "node_modules"


def wheels() -> list[Path]:
    """Return the locked wheels for Pyodide. pip verifies their hashes."""

    def download(folder: Path) -> None:
        pip = [sys.executable, "-m", "pip", "download", "--no-deps", "--only-binary", ":all:", "--require-hashes"]
        run([*pip, *WHEEL_TARGET, "--requirement", HERE / "wheels.lock"], "download the wheels", folder)

    return sorted(_cached("wheels", ["wheels.lock"], download).glob("*.whl"))


def program(name: str) -> str:
    """Return the path of `npm` or `node`, or exit with instructions for installing them."""
    return shutil.which(name) or sys.exit(
        f"Building the site needs Node.js and npm, but `{name}` was not found. "
        "Install them, for example with `sudo apt-get install npm` or `brew install node`, and try again."
    )


def run(command: Sequence[str | Path], purpose: str, folder: Path) -> bytes:
    """Run a command in a folder and return its output, or exit with its error message."""
    result = subprocess.run(command, cwd=folder, capture_output=True)
    if result.returncode:
        sys.exit(f"Could not {purpose} for the site:\n{result.stderr.decode(errors='replace').strip()}")
    return result.stdout


def _cached(kind: str, pins: Sequence[str], fill: Callable[[Path], None]) -> Path:
    """Return the cache folder for these pins. It appears atomically, so an interrupted download is never used."""
    digest = hashlib.sha256(b"".join((HERE / name).read_bytes() for name in pins)).hexdigest()
    folder = CACHE / f"{kind}-{sys.platform}-{digest[:12]}"
    if not folder.is_dir():
        CACHE.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=CACHE) as temporary:
            partial = Path(temporary, kind)
            partial.mkdir()
            fill(partial)
            try:
                partial.rename(folder)
            except OSError:
                if not folder.is_dir():  # Otherwise a concurrent build finished first.
                    raise
    return folder
