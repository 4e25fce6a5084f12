"""The bugs that the benchmark of leads uses stay in step with the reference solutions."""

import importlib

import pytest

from autograder.mutants import reference_source


@pytest.mark.parametrize("lab", [f"lab{number:02}" for number in range(2, 14)])
def test_every_held_out_bug_still_applies_to_its_reference_solution(lab):
    bugs = importlib.import_module(f"benchmarks.leads.second_set.{lab}").BUGS
    assert bugs
    for bug in bugs:
        assert bug.lab == lab
        assert bug.source() != reference_source(lab), bug.name
