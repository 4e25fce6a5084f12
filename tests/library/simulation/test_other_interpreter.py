"""Calling a function in a new interpreter."""

import pytest

from ds101.errors import NodeError
from ds101.simulation.other_interpreter import call_with_hash_seed


@pytest.mark.subprocess
def test_an_error_is_quoted_without_colors_in_a_notebook(monkeypatch):
    monkeypatch.setenv("FORCE_COLOR", "1")  # A Jupyter kernel sets this.
    with pytest.raises(NodeError, match=r"another interpreter: ZeroDivisionError: division by zero$"):
        call_with_hash_seed(1, divmod, 1, 0)
