"""A location names its cell in every version of IPython."""

import sys
from types import SimpleNamespace

from ds101.introspection.source_location import cell_of, format_location


def test_ipython_7_names_a_cell_from_its_history(tmp_path, monkeypatch):
    cell = tmp_path / "3141592.py"
    cell.write_text("1 / 0\n", encoding="utf-8")
    history = SimpleNamespace(input_hist_parsed=["", "1 / 0", "1 / 0", "pass"])
    shell = SimpleNamespace(compile=object(), history_manager=history)
    monkeypatch.setitem(sys.modules, "IPython", SimpleNamespace(get_ipython=lambda: shell))
    assert format_location((str(cell), 1, "<cell line: 1>")) == "cell [2], line 1:  1 / 0"
    assert cell_of("missing/framing.py") == "framing.py"
