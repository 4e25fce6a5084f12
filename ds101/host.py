"""The environment in which the library runs: a terminal, a Jupyter kernel, or a browser (see `ds101.browser`)."""

import sys
from collections.abc import Callable
from typing import Any

from ds101.errors import Mistake

IN_BROWSER = sys.platform == "emscripten"  # Pyodide has no processes, threads or sockets.

Display = Callable[..., Any]  # A function like `IPython.display.display`.
_display: Display | None = None


def use_display(display: Display | None) -> None:
    """Show rich output with `display`, or with IPython if it is None."""
    global _display
    _display = display


def notebook_display() -> Display | None:
    """Return the function that shows rich output under the running cell, or None if the output is plain text."""
    if _display is not None:
        return _display
    if "ipykernel" not in sys.modules or "IPython" not in sys.modules or sys.modules["IPython"].get_ipython() is None:
        return None
    from IPython.display import display

    return display


def unavailable_in_browser(feature: str, needs: str) -> Mistake:
    """Return the error for a feature that needs something that a browser does not have."""
    return Mistake(
        f"{feature} needs {needs}, which a browser does not provide. Use Simulation to run nodes here, "
        "or install ds101 and run this code on your own computer."
    )
