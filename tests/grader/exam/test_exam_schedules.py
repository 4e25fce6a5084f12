"""The question that asks which schedules break a protocol. test_exam_questions.py checks its answers."""

import re
from collections import Counter
from html import unescape
from xml.etree.ElementTree import fromstring

import exam_oracles as oracles
import pytest

from autograder.exam.moodle import moodle_xml
from autograder.exam.pages import printable_page
from autograder.exam.questions import EDITIONS
from autograder.exam.variants import draw_exam, numbered_students, select_types
from ds101 import explore
from ds101.practice.questions.protocols import PROTOCOLS
from ds101.practice.questions.schedules import _program

pytestmark = pytest.mark.slow
NAME = "breaking-schedule"


@pytest.fixture(scope="module")
def exam():
    return draw_exam("Exam", "schedules", select_types([NAME], [], 3, written=False), numbered_students(120))


@pytest.fixture(scope="module")
def key(exam):
    return oracles.questions_in(printable_page(exam, is_key=True).decode())


def test_only_the_third_edition_has_the_question():
    assert [edition for edition, kinds in EDITIONS.items() if NAME in (kind.name for kind in kinds)] == [3]


@pytest.mark.extended
@pytest.mark.parametrize("protocol", PROTOCOLS, ids=lambda protocol: "-".join(protocol.nodes))
def test_only_the_marked_bugs_break_a_protocol(protocol):
    # Finding the schedules of a program takes seconds, so this test shares them with the exam.
    correct, *buggy = (_program(protocol, code) for code in protocol.versions())

    def holds_while_all_run(view):
        return view.up != view.nodes or protocol.holds(view)

    def violation(program):
        # The correct code does not have to survive a reboot of a node outside `rebooting`.
        def has_other_crash(view):
            return not set(view.nodes) - set(view.up) <= set(protocol.rebooting)

        return explore(
            program.nodes, invariants=holds_while_all_run, prunes=has_other_crash, crashes=1, depth=10
        ).violation

    assert not violation(correct)
    assert all(violation(program) and program.groups for program in buggy)


def test_every_buggy_version_is_drawn_and_fits_on_paper(key):
    assert {shown.code for shown in key} == {code for protocol in PROTOCOLS for code in protocol.versions()[1:]}
    for shown in key:
        lines = shown.code.splitlines()
        assert len(lines) <= 40
        assert max(map(len, lines)) <= 80
        assert not re.search(r"[:@!>]", str(shown.rows))


def test_the_worked_answer_names_the_first_violating_step(key):
    for shown in key:
        steps = {case: oracles.violating_steps(shown, steps) for case, steps in oracles.schedules(shown).items()}
        stated = re.findall(r"(\w) breaks the property at step (\d)", shown.worked)
        assert stated == [(case, str(numbers[0])) for case, numbers in steps.items() if numbers]


def test_counting_steps_does_not_tell_the_schedules_apart(key):
    for shown in key:
        schedules = oracles.schedules(shown).values()
        assert len(set(schedules)) == 3
        kinds = [Counter(re.findall(r"reboots|\b[A-Z]\w+", " ".join(steps))) for steps in schedules]
        deliveries = [{words for words in steps if " from " in words} for steps in schedules]
        assert kinds[0] == kinds[1] == kinds[2]
        assert len(set(map(len, deliveries))) == 1


def test_an_lms_receives_the_code_with_its_indentation(exam):
    descriptions = [text.text for text in fromstring(moodle_xml(exam)).iterfind("question/questiontext/text")]
    codes = [unescape(re.search(r"<pre.*?>(.*)</pre>", text, re.DOTALL)[1]) for text in descriptions]
    assert codes == [question.code for question in exam.pools()[0][1]]
