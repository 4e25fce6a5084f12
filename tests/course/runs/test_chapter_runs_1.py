"""Every chapter runs under nbval. This is one of three files, so that several workers can share the chapters."""

import pytest
from notebook_runs import CHAPTERS, check_with_nbval


@pytest.mark.notebook
@pytest.mark.parametrize("chapter", CHAPTERS[0::3], ids=lambda path: path.stem)
def test_a_chapter_runs_in_a_fresh_kernel_and_reproduces_its_outputs(chapter):
    check_with_nbval(chapter)
