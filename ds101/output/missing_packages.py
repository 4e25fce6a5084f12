"""Say how to install what a command lacks.

ds101 and ds101-instructor are not on PyPI, where anyone could publish a package under either name. No message may
therefore suggest a command that looks them up, or that looks up a name that was only guessed from a module's.
"""

import os
import re
import sys
from contextlib import suppress
from importlib.metadata import PackageNotFoundError, requires
from pathlib import Path

ROOT = Path(__file__).parents[2]
NO_INSTRUCTOR_PACKAGE = (
    "This is an instructor command, which needs the ds101-instructor package. It is not on PyPI. Install it together "
    "with ds101, from their two wheel files or from the git repository at URL:\n"
    '  python -m pip install "ds101 @ git+URL" "ds101-instructor @ git+URL#subdirectory=autograder"'
)
PACKAGE_OF_MODULE = {"PIL": "pillow", "markdown_it": "markdown-it-py", "yaml": "pyyaml", "zmq": "pyzmq"}


def full_installation_advice() -> str:
    """Return how to add all packages to the environment that a clone's start.py made, or an empty string elsewhere."""
    if (ROOT / "solutions").is_dir() and Path(sys.prefix).resolve() == ROOT.resolve() / ".venv":
        python = "py" if os.name == "nt" else "python3"
        return f"Run `{python} start.py --install` in {ROOT}."
    return ""


def missing_module_message(module: str, *, in_clone: bool = False) -> str:
    """Return the message for a command that could not import a module."""
    top_level = module.partition(".")[0]
    if module == "autograder":
        return NO_INSTRUCTOR_PACKAGE
    problem = f"This command needs {module}, which is not installed."
    if in_clone:
        advice = full_installation_advice() or f'Run `python -m pip install -e ".[student,instructor,dev]"` in {ROOT}.'
        return f"{problem} {advice}"
    if requirement := _requirement(PACKAGE_OF_MODULE.get(top_level, top_level.replace("_", "-").lower())):
        return f'{problem} Run `python -m pip install "{requirement}"`.'
    return f"{problem} Install the package that provides it, or repeat the command with which you installed ds101."


def _requirement(package: str) -> str:
    """Return a package's name with the versions that ds101 supports, or an empty string if ds101 does not use it."""
    with suppress(PackageNotFoundError):
        for requirement in requires("ds101") or ():
            if re.split(r"[^\w-]", requirement)[0] == package != "ds101":
                return requirement.partition(";")[0].strip()
    return ""
