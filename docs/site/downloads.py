"""Download the pinned npm packages and wheels that the site needs, and cache them in `build/site-cache`."""

import hashlib
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

HERE = Path(__file__).parent
ROOT = HERE.parents[1]
CACHE = ROOT / "build/site-cache"
WHEELS = ("cloudpickle", "msgspec")
NPM_FILES = ("package.json", "package-lock.json", ".npmrc")
# These must match the version of Pyodide in package.json.
WHEEL_TARGET = ("--platform", "pyemscripten_2026_0_wasm32", "--python-version", "3.14")


def node_modules() -> Path:
    """Return the folder of the locked npm packages. npm verifies their hashes."""

    def install(folder: Path) -> None:
        for name in NPM_FILES:
            shutil.copy(HERE / name, folder)
        options = ["--include=dev", "--ignore-scripts", "--no-audit", "--no-fund"]
        run([program("npm"), "ci", *options], "download the npm packages", folder)

    return cached("npm", b"".join((HERE / name).read_bytes() for name in NPM_FILES), install) / "node_modules"


def wheels() -> list[Path]:
    """Return the wheels for Pyodide, in the versions of `requirements.lock`. pip verifies their hashes."""
    entries = re.split(r"^(?=\S)", (ROOT / "requirements.lock").read_text(encoding="utf-8"), flags=re.M)
    pins = "".join(entry for entry in entries if entry.partition("==")[0] in WHEELS).encode()

    def download(folder: Path) -> None:
        (folder / "pins.txt").write_bytes(pins)
        pip = [sys.executable, "-m", "pip", "download", "--no-deps", "--only-binary", ":all:", "--require-hashes"]
        run([*pip, *WHEEL_TARGET, "--requirement", "pins.txt"], "download the wheels", folder)

    return sorted(cached("wheels", pins, download).glob("*.whl"))


def program(name: str) -> str:
    """Return the path of `npm` or `node`, or exit with instructions for installing them."""
    return shutil.which(name) or sys.exit(
        f"Building the site needs Node.js and npm, but `{name}` was not found. "
        "Install Node.js 26 or newer from https://nodejs.org, and try again."
    )


def run(command: Sequence[str | Path], purpose: str, folder: Path) -> bytes:
    """Run a command in a folder and return its output, or exit with its error message."""
    result = subprocess.run(command, cwd=folder, capture_output=True)
    if result.returncode:
        sys.exit(f"Could not {purpose} for the site:\n{result.stderr.decode(errors='replace').strip()}")
    return result.stdout


def cached(kind: str, pins: bytes, fill: Callable[[Path], None]) -> Path:
    """Return the cache folder for these pins. It appears atomically, so an interrupted download is never used."""
    folder = CACHE / f"{kind}-{sys.platform}-{hashlib.sha256(pins).hexdigest()[:12]}"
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
