"""A task earns at least half of its points times the share of its steps that work."""

from dataclasses import replace

import pytest
from paths import SAMPLES
from solution_files import parts_in

from ds101 import Message, Node, __version__, on
from ds101.checking.check_command import check_file
from ds101.checks.result import broken, holds
from ds101.errors import NotYet
from ds101.labs import check, judge
from ds101.labs.ladders import Ladder
from ds101.labs.ladders.climb import Climb, climb
from ds101.labs.specification import Effort, find_lab
from ds101.reports.report import Report
from ds101.reports.step_credit import total_points

HALF_FINISHED = SAMPLES / "ladder/lab02_stage4.py"


def report_with(lab, task, working, holding=0):
    """Return a report in which the first steps of a task work and its first properties hold."""
    lab = find_lab(lab)
    ladder = lab.ladders[task - 1]
    asked = tuple(prop for prop in lab.properties if lab.task_number(lab.last_part_of(prop)) == task)
    findings = {prop.title: holds() if index < holding else broken("No.") for index, prop in enumerate(asked)}
    results = tuple(holds() if index < working else broken("No.") for index in range(len(ladder.steps)))
    return Report(lab, asked, findings, climbs=(Climb(ladder, results),))


def test_the_credit_grows_to_half_of_the_points_and_is_rounded_down():
    assert [report_with("lab02", 1, working).points for working in range(9)] == [0, 0, 1, 2, 3, 4, 5, 6, 7]


def test_the_credit_is_a_minimum_and_full_points_need_no_step():
    assert report_with("lab02", 1, working=8, holding=1).points == 7
    assert report_with("lab02", 1, working=0, holding=99).points == 14


def test_a_task_with_two_parts_has_one_minimum():
    report = report_with("lab05", 2, working=99, holding=1)
    (credit,) = report.step_credits
    assert credit.minimum == report.max_points // 2


def test_a_later_check_of_one_property_does_not_add_to_the_saved_credit():
    report = report_with("lab02", 1, working=8)
    fixed = report.asked[0]
    assert total_points(report.lab, report.lab.properties, report.points_to_save | {fixed.title: fixed.points}) == 7


@pytest.mark.slow
def test_check_the_command_and_judge_agree_on_a_half_finished_task(capsys):
    points = 4
    parts = parts_in(HALF_FINISHED, "lab02")
    assert judge("lab02", *parts).points == points
    assert check("lab02", *parts) == points
    assert not check_file("lab02", HALF_FINISHED, "Server", Effort())
    output = capsys.readouterr().out
    assert output.count(f"lab02: {points} of 14 points for Task 1 · ds101 {__version__}\n") == 2
    assert output.count("With 5 of 8 steps working, Task 1 earns 4 points as partial credit.") == 2


@pytest.mark.slow
def test_steps_earn_nothing_for_one_property_or_with_borrowed_code(monkeypatch):
    parts = parts_in(HALF_FINISHED, "lab02")
    assert judge("lab02", *parts, only=find_lab("lab02").properties[0].title).points == 0
    monkeypatch.setattr("ds101.checking.checker.notice_for", lambda *_: "This solution uses library code.")
    assert judge("lab02", *parts).points == 0


class Ask(Message):
    pass


class Untouched(Node):
    @on(Ask)
    def answer(self, request, sender):
        raise NotYet


def stays_silent(example):
    """Ignore the request."""
    example.expect("n1", Ask(), None)


def test_an_untouched_task_earns_nothing_for_a_step_that_expects_silence():
    ladder = Ladder("Server", nodes=lambda parts: {"n1": parts["Server"]})
    ladder.step(stays_silent)
    outcome = climb(find_lab("lab02"), ladder, {"Server": Untouched})
    assert outcome.is_complete
    assert replace(report_with("lab02", 1, working=0), climbs=(outcome,)).points == 0
