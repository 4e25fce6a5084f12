"""Reading a whole text of EDN at once."""

from typing import Any

from ds101.checks.files.edn import read_values


def read_edn(text: str) -> list[Any]:
    """Return all top-level values in a text."""
    return [value for _, _, value in read_values(text)]
