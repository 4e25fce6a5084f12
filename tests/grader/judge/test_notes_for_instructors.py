"""The judge tells the instructor about a missed aim or a ruled-out technique, without changing or holding the grade."""

import pytest
from aimed_stage import LAB, PART, SITUATION, aiming
from lab_techniques import BLOCKED
from short_checks import limit_shrinking, limit_trials
from single_question import judge_part

from autograder.mutants import reference
from ds101.labs.specification import find_lab

pytestmark = [pytest.mark.sandbox, pytest.mark.cluster, pytest.mark.needs("bubblewrap")]


@pytest.fixture(autouse=True)
def short_search(monkeypatch, few_fresh_processes):
    limit_trials(monkeypatch, 4)
    limit_shrinking(monkeypatch)


@pytest.mark.extended
def test_a_missed_aim_is_noted_and_costs_nothing():
    with aiming(lambda _: False):
        grade = judge_part(LAB, find_lab(LAB).parts_among(reference(LAB))[PART], 4)
    assert (grade.points, grade.reason) == (4, "")
    (note,) = grade.notes
    assert SITUATION in note
    assert grade.text.count(SITUATION) == grade.html.count(SITUATION) == 1


@pytest.mark.extended
def test_a_ruled_out_technique_is_noted_and_explained_once():
    (technique,) = (technique for technique in BLOCKED if technique.name == "hedging after a delay")
    grade = judge_part("lab04", technique.parts()[0], 8)
    assert (grade.points - grade.step_points, grade.reason) == (3, "")
    for strings in ([grade.text], [grade.html], grade.notes, dict(grade.explanations).values()):
        assert "".join(strings).count(technique.rule) == 1
