"""Every lab's notebook accepts its solution. This is one of four files, so that several workers can share the labs."""

import pytest
from lab_notebooks import WITH_TASKS, check_reference_solution


@pytest.mark.extended
@pytest.mark.notebook
@pytest.mark.parametrize("lab", WITH_TASKS[1::4])
def test_every_check_passes_once_the_tasks_are_filled_in(lab, tmp_path):
    check_reference_solution(lab, tmp_path)
