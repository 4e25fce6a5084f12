"""Where the grader, the library and the built-in material are, both in a clone and in an installed package.

This module imports only the library's version, because it must be able to refuse a library of any other release.

The ds101-instructor wheel has a copy of the chapters, labs and solutions in a subfolder named `material`, which mirrors
the repository's root. In a clone, the material is the root itself.
"""

import sys
from pathlib import Path

REINSTALL = "Install both with one pip command, from the same wheels or git URL. Neither is on PyPI."
MISSING = f"ds101-instructor needs the ds101 package, which is not installed. {REINSTALL}"

# An editable installation keeps its Python when the clone is upgraded, and the other modules use newer syntax.
if sys.version_info < (3, 15):
    raise SystemExit(
        f"The grader needs Python 3.15, but this is Python {sys.version_info[0]}.{sys.version_info[1]}. "
        "Install Python 3.15, and use it to run `start.py --install` or to install ds101 again."
    )

try:
    import ds101
except ModuleNotFoundError as error:
    if error.name != "ds101":
        raise
    raise SystemExit(MISSING) from None
if not hasattr(ds101, "__version__"):  # Python imports any folder called ds101 as an empty package.
    raise SystemExit(MISSING)

GRADER = Path(__file__).parent
LIBRARY = Path(ds101.__file__).parent
IS_INSTALLED = (GRADER / "material").is_dir()
# This folder has the layout of the repository's root: course/, labs/, solutions/, docs/ and the top-level files.
MATERIAL = GRADER / "material" if IS_INSTALLED else GRADER.parent
DECKS = GRADER / "slides" / "decks"
OWN_DECKS = "slides"  # A deck in this folder of a course takes the place of the built-in one.


def require_matching_versions() -> None:
    """Exit unless ds101 and ds101-instructor are from the same release.

    An ordinary exception would not do: nbgrader ignores a configuration file that raises one, and then runs
    submissions without the sandbox.
    """
    if not IS_INSTALLED:
        return
    version = (MATERIAL / "version.txt").read_text(encoding="utf-8")
    if version != ds101.__version__:
        raise SystemExit(
            f"ds101-instructor {version} cannot be used with ds101 {ds101.__version__}, because their versions must "
            f"match. {REINSTALL}"
        )


require_matching_versions()
