"""The judge names a beginner's mistake as a notebook does, although the code is in a sandbox."""

import beginner_mistakes as edits
import pytest
from single_question import judge_part

from autograder.mutants import parts_of

pytestmark = [pytest.mark.sandbox, pytest.mark.cluster, pytest.mark.needs("bubblewrap")]


@pytest.mark.in_ci("no_decorator", "keyboard_input", "redefined_message", "uncalled_method")
@pytest.mark.extended
@pytest.mark.usefixtures("few_fresh_processes")
@pytest.mark.parametrize(
    "mistake",
    [
        edits.no_decorator,
        edits.returned_message,
        edits.frequent_sleep,
        edits.keyboard_input,
        edits.redefined_message,
        edits.uncalled_method,
    ],
)
def test_the_feedback_names_the_mistake_and_its_line(mistake):
    edited = mistake(edits.Reference("lab12", "Voter", "consider"))
    (voter,) = parts_of("lab12", edited.source, mistake.__name__)
    grade = judge_part("lab12", voter, 6)
    assert grade.points is not None, grade.reason
    assert grade.points < grade.max_points
    assert edited.says in grade.text
    assert edited.line in grade.text
