"""The remaining ways to run a lab's notebook: partly solved, and as the instructor's solution notebook."""

import pytest
from lab_notebooks import LABS, SOURCES, WITH_HIDDEN_TESTS, WITH_TASKS, check_points, checks_of, released
from notebook_runs import check_with_nbval

pytestmark = [pytest.mark.soak, pytest.mark.notebook]


@pytest.mark.parametrize("lab", WITH_TASKS)
def test_each_check_passes_once_its_task_is_filled_in(lab, tmp_path):
    task_count = len(checks_of(released(lab)))
    last = task_count if lab in WITH_HIDDEN_TESTS else task_count - 1  # test_solved_labs.py has the other runs.
    for tasks in range(1, last + 1):
        check_points(lab, tmp_path, tasks=tasks, hidden_tests=False)


@pytest.mark.parametrize("lab", LABS)
def test_a_solution_notebook_runs_in_a_fresh_kernel_and_reproduces_its_outputs(lab):
    check_with_nbval(SOURCES[lab].notebook)
