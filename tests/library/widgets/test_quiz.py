"""A quiz grades itself, explains its answers, and is readable without JavaScript."""

from importlib import import_module
from pathlib import Path

import pytest

from ds101.errors import Mistake
from ds101.widgets import Quiz, quiz

TWO = """
[[question]]
asks = "Is 1 < 2?"
choices = ["<b>yes</b>", "no"]
right = "<b>yes</b>"
why = "One is less than two_questions."

[[question]]
asks = "Is 3 < 2?"
choices = ["yes", "no"]
right = "no"
why = "Three is greater."
"""


@pytest.fixture
def two_questions(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Quiz:
    monkeypatch.setattr(import_module("ds101.widgets.answers"), "_answers", {})  # Discard the choices of other tests.
    (tmp_path / "two_questions.toml").write_text(TWO, encoding="utf-8")
    return quiz(tmp_path / "two_questions.toml")


def test_answering_is_optional(two_questions):
    assert two_questions.result() == "0 of 2 correct."
    assert two_questions.questions[1].choice is None


def test_a_slice_is_a_quiz_with_only_those_questions(two_questions):
    second = two_questions[1:]
    second.choose(1, "no")
    assert second.questions == two_questions.questions[1:]
    assert second.result() == "1 of 1 correct."


def test_the_result_counts_the_correct_choices(two_questions):
    two_questions.choose(1, "<b>yes</b>")
    two_questions.choose(2, "yes")
    assert two_questions.result() == "1 of 2 correct."
    two_questions.choose(2, "no")
    assert two_questions.result() == "2 of 2 correct."
    with pytest.raises(Mistake, match="'maybe' is not one of the choices"):
        two_questions.choose(2, "maybe")


def test_without_javascript_the_answers_are_collapsed_and_text_is_escaped(two_questions):
    html = two_questions._repr_html_()
    assert html.count("<details><summary>Answer</summary>") == 2
    assert "○ &lt;b&gt;yes&lt;/b&gt;" in html
    assert "<b>no.</b> Three is greater." in html
    question, _, answer = html.partition("<details>")
    assert "One is less" not in question
    assert "One is less" in answer


def test_a_terminal_shows_the_answers_at_the_end(two_questions):
    assert repr(two_questions).splitlines()[-1] == "Answers: 1. <b>yes</b>  2. no"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (TWO.replace('why = "Three is greater."', ""), "must have exactly these keys: asks, choices, right, why"),
        (TWO.replace('right = "no"', 'right = "No"'), "`right` must be one of them"),
        (TWO.replace('["yes", "no"]', '["no"]'), "at least two choices"),
        (TWO.replace('["yes", "no"]', '["no", "no"]'), "no duplicates"),
    ],
)
def test_a_malformed_question_is_rejected(tmp_path, text, message):
    (tmp_path / "bad.toml").write_text(text, encoding="utf-8")
    with pytest.raises(Mistake, match=message):
        quiz(tmp_path / "bad.toml")


def test_a_missing_file_is_reported_with_advice(tmp_path):
    with pytest.raises(Mistake, match="Open the notebook in its own folder"):
        quiz(tmp_path / "none.toml")
