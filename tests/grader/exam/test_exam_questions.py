"""Every question type is checked against a brute-force solver that sees only the printed page."""

import re
from collections import Counter
from functools import cache
from hashlib import sha256
from html import escape, unescape
from operator import ge, gt
from types import SimpleNamespace
from xml.etree.ElementTree import fromstring

import exam_oracles as oracles
import pytest

from autograder.exam.moodle import moodle_xml
from autograder.exam.pages import printable_page
from autograder.exam.questions import EDITIONS, TYPES
from autograder.exam.variants import draw_exam, numbered_students, select_types
from ds101 import explore
from ds101.practice.questions.protocols import PROTOCOLS
from ds101.practice.questions.schedules import _program

SCHEDULES = "breaking-schedule"  # Its tests are in this file so that only one worker searches for the schedules.


def pages(exam):
    return [printable_page(exam, is_key=is_key).decode() for is_key in (False, True)]


@cache
def pool(name, size):
    return draw_exam("Exam", "brute force", [kind for kind in TYPES if kind.name == name], numbered_students(size))


@pytest.mark.in_make_test("lamport-clock", "linearizability", "paxos-value", "quorums")
@pytest.mark.slow
@pytest.mark.parametrize("kind", TYPES, ids=lambda kind: kind.name)
def test_the_key_agrees_with_brute_force_and_no_answer_dominates(kind, count):
    students = numbered_students(count(40, 300))
    exam = pool(kind.name, len(students))
    paper, key = pages(exam)
    answers = re.findall(r"<td>(.*?)</td>", key)
    shown = oracles.questions_in(paper)
    assert len(answers) == len(students)
    assert [oracles.solve(question) for question in shown] == answers

    frequencies, options = Counter(answers), len(shown[0].options)
    assert len(frequencies) >= (options - 1 if options > 4 else options or 4)
    assert max(frequencies.values()) / len(students) <= 1 / min(len(frequencies), 8) + len(students) ** -0.5 * 1.3
    distinct = len(exam.pools()[0][1])
    if (kind.name, len(students)) == ("byzantine-quorums", 300):
        assert distinct == 236  # The guide states this limit. Only a new edition could add variants.
    else:
        assert distinct >= 0.9 * len(students)


@pytest.mark.extended
def test_the_sequences_in_worked_answers_are_valid(count):
    kinds = [kind for kind in TYPES if kind.name in ("linearizability", "possible-reads")]
    checked = 0
    for shown in oracles.questions_in(pages(draw_exam("Exam", "worked", kinds, numbered_students(count(20, 200))))[1]):
        pattern = r"(?:(\w+) is possible\. )?The sequence ([\d, ]+) respects (real time)?"
        for gate, numbers, real_time in re.findall(pattern, shown.worked):
            bars = {number: (*bar[:4], bar[4].replace("?", gate)) for number, bar in oracles.bars(shown).items()}
            sequence = [bars.pop(int(number)) for number in numbers.split(",")]
            assert not bars
            assert oracles.is_valid_sequence(sequence, bool(real_time))
            checked += 1
    assert checked >= 20


@pytest.mark.extended
@pytest.mark.parametrize(
    ("edition", "digest"), [(1, "e4f8554a30c29b36"), (2, "48a1b191988a1d36"), (3, "6ac2d89f3c978bf0")]
)
def test_a_seed_gives_the_same_exam_on_every_python(edition, digest):
    # Exam folders depend on these digests. To change a question of a released edition, add an edition.
    exam = draw_exam("Exam", "stable", EDITIONS[edition], numbered_students(3), edition)
    assert sha256(repr(list(exam.variants.values())).encode()).hexdigest()[:16] == digest


@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize("edition", [1, 2])
def test_the_key_of_an_earlier_edition_agrees_with_brute_force(edition, count):
    kinds = [kind for kind in EDITIONS[edition] if not kind.is_written]
    paper, key = pages(draw_exam("Exam", "brute force", kinds, numbered_students(count(8, 100)), edition))
    assert [oracles.solve(shown, edition) for shown in oracles.questions_in(paper)] == re.findall(
        r"<td>(.*?)</td>", key
    )


@pytest.mark.slow
@pytest.mark.parametrize("kind", TYPES, ids=lambda kind: kind.name)
def test_no_misconception_beats_chance_and_the_key_names_each_one(kind, count):
    exam = pool(kind.name, count(40, 300))
    questions = [question for (question,) in exam.variants.values()]
    sections = pages(exam)[1].split("<section")[1:]
    assert len(kind.misconceptions) >= 2
    for rule in kind.misconceptions:
        # A rule is right on at most one answer, and no answer dominates.
        right = {question.answer for question in questions if question.mistakes[rule.belief] == question.answer}
        assert right <= {rule.unavoidable}
        assert any(escape(rule.belief) in section for section in sections)
    for question, section in zip(questions, sections, strict=True):
        for label, belief in re.findall(r"<li><strong>(.*?)</strong> – “(.*?)”", section):
            wrong = question.mistakes[unescape(belief)]
            assert wrong != question.answer
            assert question.shorten(wrong) == (label[1] if question.choices else label)


def longest_log_wins(shown, rank=len, accepts=ge):
    logs = {node: [int(term) for term in terms if term] for node, *terms in shown.rows}
    return [
        1 + sum(accepts(rank(logs[node]), rank(logs[voter])) for voter in logs if voter != node)
        for node in re.findall(r"n\d", shown.find(r"Consider (.*) separately"))
    ]


def highest_last_term_wins(shown):
    return longest_log_wins(shown, lambda log: log[-1])


def length_before_last_term(shown):
    return longest_log_wins(shown, lambda log: (len(log), log[-1]))


def refuse_an_equal_log(shown):
    return longest_log_wins(shown, lambda log: (log[-1], len(log)), gt)


def highest_ballot_in_the_table(shown):
    accepted = [(int(ballot), int(value)) for ballot, value in zip(*shown.rows, strict=True) if ballot.isdigit()]
    return [max(accepted)[1]] * 3


def largest_value_wins(shown, pick=max):
    cases = [re.findall(r"n(\d)", shown.find(rf"In case {case},(.*?)\.")) for case in "XYZ"]
    cells = [[shown.rows[1][int(number)] for number in case] for case in cases]
    reports = [[int(cell) for cell in case if cell != "none"] for case in cells]
    return [pick(values) if values else int(shown.find(r"own value is (\d+)")) for values in reports]


def first_promise_wins(shown):
    return largest_value_wins(shown, lambda values: values[0])


def wait_for_a_missing_vote(shown):
    rows = [["voted yes" if cell == "has not voted" else cell for cell in row] for row in shown.rows]
    return oracles.two_phase_commit(SimpleNamespace(rows=rows, find=shown.find))


def any_quorum_of_2f_plus_1(shown):
    n, f = (int(shown.find(rf"{name} = (\d+)")) for name in "nf")
    return [2 * f + 1, n - f]


def ignore_the_reads(shown):
    runs = [" ".join(column) for column in zip(*shown.rows, strict=True)][1:]
    return [1 if "abort" in run else 1 + len(set(re.findall(r"write (\w)", run))) for run in runs]


def ignore_who_replied(shown):
    return [1 if "committed" in " ".join(column) else 2 for column in zip(*shown.rows, strict=True)][1:]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "rule"),
    [
        ("raft-election", longest_log_wins),
        ("raft-election", highest_last_term_wins),
        ("raft-election", length_before_last_term),
        ("raft-election", refuse_an_equal_log),
        ("paxos-value", highest_ballot_in_the_table),
        ("paxos-value", largest_value_wins),
        ("paxos-value", first_promise_wins),
        ("byzantine-quorums", any_quorum_of_2f_plus_1),
        ("anomaly", ignore_the_reads),
        ("two-phase-commit", ignore_who_replied),
        ("two-phase-commit", wait_for_a_missing_vote),
    ],
)
def test_a_wrong_rule_applied_to_the_printed_page_earns_no_points(name, rule, count):
    paper, key = pages(pool(name, count(40, 300)))
    pairs = zip(oracles.questions_in(paper), re.findall(r"<td>(.*?)</td>", key), strict=True)
    assert not {answer for shown, answer in pairs if str(rule(shown)) == answer}


def test_a_paxos_answer_is_not_a_permutation_of_the_given_values(count):
    questions = [question for (question,) in pool("paxos-value", count(40, 300)).variants.values()]
    assert {len(set(question.answer)) for question in questions} >= {2, 3}
    for question in questions:
        _, *accepted = question.table[2]
        assert len(set(accepted) - {"none"}) == 3  # The proposer's own value is a fourth one.


@pytest.fixture(scope="module")
def schedule_exam():
    return draw_exam("Exam", "schedules", select_types([SCHEDULES], [], 3, written=False), numbered_students(120))


@pytest.fixture(scope="module")
def schedule_key(schedule_exam):
    return oracles.questions_in(printable_page(schedule_exam, is_key=True).decode())


@pytest.mark.slow
def test_only_the_third_edition_asks_about_schedules():
    assert [edition for edition, kinds in EDITIONS.items() if SCHEDULES in (kind.name for kind in kinds)] == [3]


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


@pytest.mark.slow
def test_every_buggy_version_is_drawn_and_fits_on_paper(schedule_key):
    assert {shown.code for shown in schedule_key} == {
        code for protocol in PROTOCOLS for code in protocol.versions()[1:]
    }
    for shown in schedule_key:
        lines = shown.code.splitlines()
        assert len(lines) <= 40
        assert max(map(len, lines)) <= 80
        assert not re.search(r"[:@!>]", str(shown.rows))


@pytest.mark.slow
def test_the_worked_answer_names_the_first_violating_step(schedule_key):
    for shown in schedule_key:
        steps = {case: oracles.violating_steps(shown, steps) for case, steps in oracles.schedules(shown).items()}
        stated = re.findall(r"(\w) breaks the property at step (\d)", shown.worked)
        assert stated == [(case, str(numbers[0])) for case, numbers in steps.items() if numbers]


@pytest.mark.slow
def test_counting_steps_does_not_tell_the_schedules_apart(schedule_key):
    for shown in schedule_key:
        schedules = oracles.schedules(shown).values()
        assert len(set(schedules)) == 3
        kinds = [Counter(re.findall(r"reboots|\b[A-Z]\w+", " ".join(steps))) for steps in schedules]
        deliveries = [{words for words in steps if " from " in words} for steps in schedules]
        assert kinds[0] == kinds[1] == kinds[2]
        assert len(set(map(len, deliveries))) == 1


@pytest.mark.slow
def test_an_lms_receives_the_code_with_its_indentation(schedule_exam):
    descriptions = [text.text for text in fromstring(moodle_xml(schedule_exam)).iterfind("question/questiontext/text")]
    codes = [unescape(re.search(r"<pre.*?>(.*)</pre>", text, re.DOTALL)[1]) for text in descriptions]
    assert codes == [question.code for question in schedule_exam.pools()[0][1]]
