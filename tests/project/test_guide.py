"""The examples in the library tutorials produce the output that they show."""

import doctest

import pytest
from paths import ROOT


@pytest.mark.parametrize(
    ("page", "flags", "minimum"),
    [
        pytest.param("guide.md", doctest.NORMALIZE_WHITESPACE, 15, marks=pytest.mark.cluster),
        pytest.param("trials.md", 0, 10, marks=pytest.mark.extended),
        ("puzzles.md", 0, 5),
    ],
)
def test_the_examples_of_a_tutorial_pass_as_doctests(page, flags, minimum):
    path = str(ROOT / "docs" / page)
    failed, attempted = doctest.testfile(path, module_relative=False, optionflags=flags, encoding="utf-8")
    assert failed == 0
    assert attempted > minimum
