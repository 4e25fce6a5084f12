"""Every chapter runs under nbval. `test_real_systems.py` runs the one that needs database servers."""

import pytest
from notebook_runs import CHAPTERS, check_with_nbval

SELF_CONTAINED = [chapter for chapter in CHAPTERS if chapter.stem != "16-real-systems"]


@pytest.mark.in_make_test("00-start-here")
@pytest.mark.notebook
@pytest.mark.parametrize("chapter", SELF_CONTAINED, ids=lambda path: path.stem)
def test_a_chapter_runs_in_a_fresh_kernel_and_reproduces_its_outputs(chapter):
    check_with_nbval(chapter)
