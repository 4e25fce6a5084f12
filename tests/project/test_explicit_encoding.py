"""The linter reports a text file that is opened with the system's default encoding."""

import runpy

import pytest
from paths import ROOT

calls_without_encoding = runpy.run_path(str(ROOT / ".ci/explicit_encoding.py"))["calls_without_encoding"]


@pytest.mark.parametrize(
    "call", ["(folder / name).read_text()", "path.write_text(text)", "path.open()", "path.open('a', newline='')"]
)
def test_a_missing_encoding_is_reported(call):
    assert len(list(calls_without_encoding(call))) == 1


@pytest.mark.parametrize(
    "call",
    [
        "path.read_text('utf-8')",
        "path.write_text(text, encoding='cp1252')",
        "path.open(mode='rb')",
        "archive.open(name)",
        "door.open()  # no encoding, because this is not a path",
    ],
)
def test_other_calls_are_accepted(call):
    assert list(calls_without_encoding(call)) == []
