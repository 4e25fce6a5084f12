"""Every chapter runs under nbval."""

import pytest
from notebook_runs import CHAPTERS, check_with_nbval


@pytest.mark.in_make_test("00-start-here")
@pytest.mark.notebook
@pytest.mark.parametrize("chapter", CHAPTERS, ids=lambda path: path.stem)
def test_a_chapter_runs_in_a_fresh_kernel_and_reproduces_its_outputs(chapter):
    check_with_nbval(chapter)
