"""`ds101 grade` estimates its remaining time."""

from types import SimpleNamespace

import pytest

from autograder.grading import progress
from autograder.grading.progress import showing_progress, time_left
from autograder.grading.run import Tally


@pytest.mark.parametrize(
    ("graded", "waiting", "expected"),
    [
        (0, 100, ""),
        (3, 100, ""),
        (4, 0, ""),
        (60, 1, "less than a minute left"),
        (4, 2, "about 1 minute left"),
        (4, 120, "about 1 hour left"),
        (4, 296, "about 2 hours 28 minutes left"),
    ],
)
def test_the_estimate_begins_after_the_first_round(graded, waiting, expected):
    assert time_left(120, graded, waiting, workers=4) == expected


def test_submissions_that_were_already_graded_do_not_shorten_the_estimate(capsys, monkeypatch):
    monkeypatch.setattr(progress, "time", SimpleNamespace(monotonic=iter([0, 120, 700]).__next__))
    with showing_progress("lab11", 100, workers=2) as update:
        update(Tally(already_graded=["ada"] * 88, graded=2))
        update(Tally(already_graded=["ada"] * 88, graded=12))
    assert capsys.readouterr().err.splitlines() == ["lab11: 90 of 100, about 10 minutes left", "lab11: 100 of 100"]
