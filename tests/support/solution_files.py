"""Loading a solution from a file, as `ds101 check` does."""

from pathlib import Path
from typing import Any

from ds101.checking.loading.submission import loading


def parts_in(path: Path, lab: str) -> tuple[Any, ...]:
    """Return the parts of a lab that a notebook or a Python file defines."""
    with loading(path, lab) as loader:
        return loader.parts()
