"""The last exercise of chapter 11 shows progress after each handler."""

import re

import pytest
from paths import ROOT

import ds101
from ds101.examples import board
from ds101.examples.partition_drill import survives_a_partition


@pytest.mark.parametrize("written", [0, 1, 2])
def test_each_correct_handler_shows_progress(written):
    text = (ROOT / "course/source/11-should-you-distribute.md").read_text(encoding="utf-8")
    blocks = re.findall(r"^```\S+\n(?::[^\n]*\n)*(.*?)^```", text, re.S | re.M)  # A cell's options start with a colon.
    code = [block for block in blocks if re.search(r"class (Forward|Replica|MyStore)\(", block)]
    handlers = next(block for block in blocks if block.startswith("    @on(Read, Write)")).split("\n\n")
    names = {**vars(board), "Message": ds101.Message, "Node": ds101.Node, "on": ds101.on, "__name__": "chapter"}
    exec("\n".join([*code, "class Mine(MyStore):\n    pass", *handlers[:written]]), names)
    output = survives_a_partition(names["Mine"]).result.headline
    assert output.count("✓ Handler") == written
    assert f"Next is handler {written + 1}" in output
