"""Every question type is checked against a brute-force solver that sees only the printed page."""

import re
from collections import Counter
from hashlib import sha256

import exam_oracles as oracles
import pytest

from autograder.exam.pages import printable_page
from autograder.exam.questions import TYPES
from autograder.exam.variants import draw_exam, numbered_students


def pages(exam):
    return [printable_page(exam, is_key=is_key).decode() for is_key in (False, True)]


@pytest.mark.slow
@pytest.mark.parametrize("kind", TYPES, ids=lambda kind: kind.name)
def test_the_key_agrees_with_brute_force_and_no_answer_dominates(kind, count):
    students = numbered_students(count(40, 300))
    exam = draw_exam("Exam", "brute force", [kind], students)
    paper, key = pages(exam)
    answers = re.findall(r"<td>(.*?)</td>", key)
    shown = oracles.questions_in(paper)
    assert len(answers) == len(students)
    assert [oracles.solve(question) for question in shown] == answers

    frequencies, options = Counter(answers), len(shown[0].options)
    assert len(frequencies) >= (options - 1 if options > 4 else options or 4)
    assert max(frequencies.values()) / len(students) <= 1 / min(len(frequencies), 8) + len(students) ** -0.5 * 1.3
    assert len(exam.pools()[0][1]) >= 0.9 * len(students)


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


def test_a_seed_gives_the_same_exam_on_every_python():
    # If you change a question on purpose, update the digest and say in the changelog that the variants have changed.
    exam = draw_exam("Exam", "stable", TYPES, numbered_students(3))
    assert sha256(repr(list(exam.variants.values())).encode()).hexdigest()[:16] == "e4f8554a30c29b36"
