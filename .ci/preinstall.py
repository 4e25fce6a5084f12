"""Create `.venv` for the tests, and fill it with uv, which takes less than half as long as pip.

`start.py` runs afterward and installs whatever is missing. A failure here is therefore not an error. It is expected if
only pip is configured to reach a package index, because uv does not read pip's settings.
"""

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
LOCK = ROOT / "requirements.lock"
VENV = ROOT / ".venv"
PYTHON = VENV / ("Scripts/python.exe" if os.name == "nt" else "bin/python")
UV_ENTRY = re.compile(r"^uv==.*?(?=^\S|\Z)", re.MULTILINE | re.DOTALL)
LOCKED = ("--quiet", "--require-hashes", "--no-deps", "--requirement")
# Some tests link to these files, which must not be links into a cache that other projects use.
UV_OPTIONS = ("--no-cache", "--link-mode", "copy", "--compile-bytecode")


def preinstall() -> None:
    """Install the locked version of uv with pip, and the rest of the lock file with uv."""
    subprocess.run([sys.executable, "-m", "venv", str(VENV)], check=True)
    with tempfile.TemporaryDirectory() as folder:
        only_uv = Path(folder, "uv.lock")
        only_uv.write_text("".join(UV_ENTRY.findall(LOCK.read_text(encoding="utf-8"))), encoding="utf-8")
        subprocess.run([PYTHON, "-m", "pip", "install", "--disable-pip-version-check", *LOCKED, only_uv], check=True)
    subprocess.run([PYTHON, "-m", "uv", "pip", "install", "--python", PYTHON, *UV_OPTIONS, *LOCKED, LOCK], check=True)


def main() -> None:
    """Create the environment, unless `start.py` is going to refuse this version of Python."""
    sys.path.insert(0, str(ROOT))
    from start import MEGABYTES, NEWEST, OLDEST

    if OLDEST <= sys.version_info[:2] <= NEWEST:
        print(f"Installing the packages for the tests into .venv: about {MEGABYTES} MB.", flush=True)
        try:
            preinstall()
        except subprocess.CalledProcessError:
            print("uv could not install the packages, so pip will install them instead.", flush=True)


if __name__ == "__main__":
    main()
