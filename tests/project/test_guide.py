"""The examples in the library tutorials produce the output that they show."""

import doctest

import pytest
from paths import ROOT

GUIDE = ROOT / "docs/guide.md"


@pytest.mark.cluster
def test_the_examples_in_the_guide_pass_as_doctests():
    failed, attempted = doctest.testfile(str(GUIDE), module_relative=False, optionflags=doctest.NORMALIZE_WHITESPACE)
    assert failed == 0
    assert attempted > 15


@pytest.mark.extended
def test_the_examples_of_randomized_testing_pass_as_doctests():
    failed, attempted = doctest.testfile(str(ROOT / "docs/trials.md"), module_relative=False, encoding="utf-8")
    assert failed == 0
    assert attempted > 10


def test_the_example_of_a_puzzle_passes_as_a_doctest():
    failed, attempted = doctest.testfile(str(ROOT / "docs/puzzles.md"), module_relative=False, encoding="utf-8")
    assert failed == 0
    assert attempted > 5
