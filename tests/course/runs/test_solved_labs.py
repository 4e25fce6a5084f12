"""Every lab's notebook accepts its solution."""

import pytest
from lab_notebooks import WITH_TASKS, check_reference_solution


@pytest.mark.in_ci("lab01", "lab05")  # lab01 runs with its hidden tests and has no nodes, unlike lab05.
@pytest.mark.extended
@pytest.mark.notebook
@pytest.mark.parametrize("lab", WITH_TASKS)
def test_every_check_passes_once_the_tasks_are_filled_in(lab, tmp_path):
    check_reference_solution(lab, tmp_path)
