"""The notebooks avoid Markdown that JupyterLab renders differently from what the author meant."""

import re

import nbformat
import pytest
from paths import ROOT

NOTEBOOKS = sorted([*ROOT.glob("course/*.ipynb"), *ROOT.glob("solutions/lab*/*.ipynb")])


@pytest.mark.parametrize("path", NOTEBOOKS, ids=lambda path: path.stem)
def test_no_wrapped_list_item_continues_with_a_number_that_starts_a_nested_list(path):
    cells = nbformat.read(path, as_version=4).cells
    prose = "\n".join(cell.source for cell in cells if cell.cell_type == "markdown")
    assert re.findall(r"^ +\d{2,}[.)](?: .*)?$", prose, re.MULTILINE) == []
