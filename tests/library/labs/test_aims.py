"""An aimed stage verifies that its trials reach their situation, and a report says so if most of them do not."""

from random import Random

import pytest
from aimed_stage import LAB, PART, SITUATION, STAGE, TRIALS, aiming
from cards import terminal_text
from paths import SAMPLES

from autograder.mutants import correct_solutions, labs, reference
from autograder.mutants.__main__ import main
from autograder.mutants.aims import aimed_stages, reaches
from ds101.labs import judge
from ds101.labs.specification import Effort, find_lab
from ds101.labs.stages import stage_workers
from ds101.labs.stages.aim import Reach
from ds101.reports import html_layout

SIMULATION = frozenset({"simulation"})
WARNING = f"None of the {TRIALS} trials reached their situation: {SITUATION}"


def solution():
    return next(part for part in reference(LAB) if part.__name__ == PART)


def check(is_reached):
    with aiming(is_reached):
        return judge(LAB, solution(), worlds=SIMULATION)


def test_every_form_of_a_passing_report_says_once_that_most_trials_missed():
    report = check(lambda _: False)
    assert report.points == report.max_points
    assert sum(bool(finding.missed_aims) for finding in report.findings.values()) > 1
    for text in (report.text(), terminal_text(report), html_layout.for_feedback(report)):
        assert text.count(WARNING) == text.count("This costs no points.") == 1


def test_a_report_says_nothing_if_the_trials_reach_their_situation():
    assert "situation" not in check(lambda _: True).text()


@pytest.mark.parametrize(("reached", "trials", "is_missed"), [(2, 4, False), (2, 5, True), (0, 1, True), (0, 0, False)])
def test_half_of_the_trials_are_enough(reached, trials, is_missed):
    assert Reach("stage", "it happened", reached, trials).is_missed == is_missed


def test_a_single_trial_is_described_in_the_singular():
    assert str(Reach("stage", "it happened", 0, 1)).startswith("The only trial did not reach its situation")


def test_an_exception_in_the_predicate_costs_no_points():
    report = check(lambda run: run.settings["a student's text"])
    assert report.points == report.max_points
    assert WARNING in report.text()
    assert "raised KeyError" in report.text()
    assert "a student's text" not in report.text()


def test_a_worker_passes_the_warning_on():
    titles = [prop.title for prop in find_lab(LAB).properties if STAGE in prop.stages]
    with aiming(lambda _: False):
        passed = stage_workers._decode(*stage_workers.run_stage(LAB, {PART: solution()}, titles, Effort(), STAGE.name))
    assert all(WARNING in passed.outcomes[title].missed_aim for title in titles)


@pytest.mark.parametrize(("is_reached", "status"), [(True, 0), (False, 1)])
def test_the_command_fails_if_a_file_misses_a_situation(is_reached, status, tmp_path, monkeypatch, capsys):
    path = tmp_path / "clock.py"
    path.write_text(correct_solutions(LAB)["reference"].partition("class VectorClock")[0], encoding="utf-8")
    monkeypatch.setattr("sys.argv", ["mutants", "--aims", LAB, str(path)])
    with aiming(lambda _: is_reached):
        assert main() == status
    count = f"{TRIALS} of" if is_reached else "None of the"
    assert f"{count} {TRIALS} trials" in capsys.readouterr().out


@pytest.mark.in_make_test("lab06")
@pytest.mark.in_ci("lab06", "lab08", "lab10", "lab12")
@pytest.mark.slow
@pytest.mark.parametrize("lab", labs())
def test_every_aimed_stage_reaches_its_situation_with_every_correct_solution(lab, count):
    samples = {path.name: path.read_text(encoding="utf-8") for path in sorted(SAMPLES.glob(f"correct/{lab}_*.py"))}
    solutions = correct_solutions(lab) | samples
    pairs = [(name, stage) for name in solutions for stage in aimed_stages(lab)]
    Random(lab).shuffle(pairs)
    for name, stage in pairs[: count(1, len(pairs))]:
        for reach in reaches(lab, name, solutions[name], Effort(), only=stage):
            assert reach.trials, name
            assert not reach.error, f"{name}: {reach}"
            assert not reach.is_missed, f"{name}: {reach}"
