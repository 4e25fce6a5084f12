"""A lab that is not solved yet runs from top to bottom, and points to the first unsolved task."""

from collections.abc import Callable
from functools import cache

import pytest
from lab_notebooks import LABS, WITH_TASKS, checks_of, released, text_of
from nbformat import NotebookNode
from notebook_runs import execute

pytestmark = [pytest.mark.extended, pytest.mark.notebook]
# These are the lab without nodes, a typical lab, and the one that gives only an interface.
SAMPLE = ("lab01", "lab05", "lab14")


@pytest.fixture(scope="module")
def untouched(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], NotebookNode]:
    """Return a function that runs an unmodified released lab, and caches the result for all tests."""
    return cache(lambda lab: execute(released(lab), tmp_path_factory.mktemp(lab)))


@pytest.mark.in_ci("lab00", *SAMPLE)
@pytest.mark.sample(len(LABS))
@pytest.mark.parametrize("lab", LABS)
def test_a_released_lab_runs_from_top_to_bottom_in_a_fresh_kernel(lab, untouched):
    outputs = [output for cell in untouched(lab).cells for output in cell.get("outputs", [])]
    assert outputs
    assert not [output for output in outputs if output.get("name") == "stderr"]


@pytest.mark.in_ci(*SAMPLE)
@pytest.mark.sample(len(WITH_TASKS))
@pytest.mark.parametrize("lab", WITH_TASKS)
def test_every_check_in_an_unmodified_lab_names_the_next_task(lab, untouched):
    for cell in checks_of(untouched(lab)):
        text = text_of(cell)
        assert "Step 1: " in text, text
        assert "Begin by writing `" in text
        assert "Replace its `raise NotYet`" in text
        assert text.rstrip().endswith("\n0")
        assert "Traceback" not in text


def test_an_experiment_in_an_unmodified_lab_names_the_missing_part_in_one_line(untouched):
    (experiment,) = [cell for cell in untouched("lab01").cells if cell.source.startswith("SLICE")]
    # The message names `exchange` or `serve`, depending on which one is reported first.
    assert "NotYet: Next: write " in text_of(experiment)
    lines = filter(None, text_of(experiment).splitlines())
    assert [line.split()[0] for line in lines] == ["server", "proxy", "NotYet:"]
