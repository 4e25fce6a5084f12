"""A grade depends on what graders entered, and not on the order or the repetition of their files."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from itertools import permutations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from autograder.grading.gradebook.grader_records import Entry, Import
from autograder.grading.reports.grade_files import GradedRow
from autograder.grading.reports.grade_merge import merge_rows
from autograder.grading.reports.written_answers import Answer, StoredGrade
from autograder.grading.rubrics import completion_comment

HELD = (None, "")
CREDIT = completion_comment([])


def at(minute):
    return None if minute is None else datetime(2026, 3, 2) + timedelta(minutes=minute)


def row(grader, points, minute, comment="", is_edited=None, points_entered=None):
    entry = Entry(grader, points, comment, "v-1", at(minute), f"{grader}.csv")
    return GradedRow(f"{grader}.csv, line 2", "a-1", entry, is_edited, at(points_entered))


@dataclass
class Book:
    """One answer's grade in a gradebook."""

    points: float | None = None
    comment: str = ""
    imports: list[Import] = field(default_factory=list)

    def load(self, *rows, overwrite=False):
        """Import the rows together, and return the resulting points and comment."""
        grade = StoredGrade("1", "ada", self.points, self.comment, self.points is None, "", list(self.imports))
        merge = merge_rows(list(rows), Answer("v-1", 0, "quiz", [], [grade]), {}, overwrite=overwrite)
        if merge.entries:
            self.points, self.comment = merge.points, merge.comment
            self.imports.append(Import(at(len(self.imports)), merge.entries))
        return self.points, self.comment


ENTRIES = st.tuples(st.sampled_from(["Ann", "Bob", "Cyd"]), st.sampled_from([0, 1]), st.sampled_from(["", "A", "B"]))


@given(st.lists(ENTRIES, min_size=1, max_size=6), st.data())
def test_the_result_depends_only_on_each_graders_newest_entry(entries, data):
    rows = [row(grader, points, minute, comment) for minute, (grader, points, comment) in enumerate(entries)]
    newest = {each.entry.grader: each for each in rows}
    book = Book()
    for files in data.draw(st.lists(st.lists(st.sampled_from(rows), min_size=1), max_size=5)):
        book.load(*files)
    for each in data.draw(st.permutations(rows)):
        result = book.load(each)
    assert result == Book().load(*newest.values())
    assert (result == HELD) == (len({each.entry.points for each in newest.values()}) > 1)


def test_graders_who_agree_both_reach_the_student():
    assert Book().load(row("Bob", 1, 0, "Short."), row("Ann", 1, 1, "Right.")) == (1, "Right.\n\nShort.")


@pytest.mark.parametrize("overwrite", [False, True])
@pytest.mark.parametrize("minute", [0, None])
def test_a_repeated_row_does_not_undo_a_correction_in_a_spreadsheet(minute, overwrite):
    book, original, corrected = Book(), row("Ann", 0.5, minute), row("Ann", 2, minute, "Fine.")
    book.load(original)
    assert book.load(original, corrected) == (2, "Fine.")
    assert book.load(original, overwrite=overwrite) == (2, "Fine.")
    assert book.load(row("Ann", 0.5, 5)) == (0.5, "")


def test_a_correction_counts_even_if_the_original_row_comes_later():
    rows = [row("Ann", 0.5, 0, is_edited=False, points_entered=0), row("Ann", 2, 0, is_edited=True)]
    for first, second in permutations(rows):
        book = Book()
        book.load(first)
        assert book.load(second) == Book().load(first, second) == (2, "")


def test_a_later_comment_on_the_page_keeps_the_corrected_points():
    book, commented = Book(), row("Ann", 0.5, 5, "Why?", is_edited=False, points_entered=0)
    book.load(row("Ann", 2, 0, is_edited=True))
    assert book.load(commented) == book.load(commented) == (2, "Why?")
    assert book.load(row("Ann", 0.5, 6, "Why?", is_edited=False, points_entered=6)) == (0.5, "Why?")


@pytest.mark.parametrize("correction", [(1.5, "Good."), (0.5, "Reworded."), (0.5, ""), (None, "")])
@pytest.mark.parametrize("overwrite", [False, True])
def test_a_repeated_row_does_not_undo_a_correction_in_formgrader(correction, overwrite):
    book, original = Book(), row("Ann", 0.5, 0, "Good.")
    book.load(original)
    book.points, book.comment = correction
    assert book.load(original, overwrite=overwrite) == correction


@given(st.lists(st.tuples(ENTRIES, st.booleans()), min_size=1, max_size=5))
def test_a_repeated_row_changes_only_a_held_grade(imports):
    book, rows = Book(), []
    for minute, ((grader, points, comment), overwrite) in enumerate(imports):
        rows.append(row(grader, points, minute, comment))
        result = book.load(rows[-1], overwrite=overwrite)
    for repeated in rows:
        assert book.load(repeated, overwrite=result != HELD) == result


@pytest.mark.parametrize("overwrite", [False, True])
@pytest.mark.parametrize(("name", "minute", "comment"), [("Ann", 0, ""), ("Ann", 5, "Why?"), ("Ann Lee", 0, "")])
def test_only_points_that_are_entered_again_replace_another_graders_correction(name, minute, comment, overwrite):
    book = Book()
    book.load(row("Ann", 1, 0, points_entered=0))
    book.load(row("Bob", 2, 1, "Fine."), overwrite=True)
    assert book.load(row(name, 1, minute, comment, points_entered=0), overwrite=overwrite) == (2, "Fine.")
    assert book.load(row(name, 1, 6, points_entered=6), overwrite=True) == (1, "")


def test_repeated_credit_does_not_return_after_formgrader_has_removed_it():
    book, credit = Book(), row("Ann", 2, 0, CREDIT)
    book.load(credit)
    book.points, book.comment = HELD
    assert book.load(credit, overwrite=True) == HELD


def test_a_choice_survives_the_files_that_disagreed():
    rows = ann, bob = row("Ann", 1.5, 0, "Good."), row("Bob", 0, 1)
    by_flag, by_formgrader, by_grader = books = Book(), Book(), Book()
    assert [book.load(*rows) for book in books] == [HELD] * 3
    assert by_flag.load(*rows, overwrite=True) == HELD
    by_flag.load(ann, overwrite=True)
    by_formgrader.points = 1
    by_grader.load(row("Bob", 1.5, 2))
    assert [book.load(bob, ann) for book in books] == [(1.5, "Good."), (1, ""), (1.5, "Good.")]


def test_a_reason_that_two_graders_give_appears_once():
    assert Book().load(row("Ann", 1, 0, "Why?\n\nA"), row("Bob", 1, 1, "Why?\n\nB")) == (1, "Why?\n\nA\n\nB")


@pytest.mark.parametrize("overwrite", [False, True])
@pytest.mark.parametrize("points", [0, 2])
@pytest.mark.parametrize("grader", ["Ann", "Bob"])
@pytest.mark.parametrize("remark", ["", "See me."])
def test_completion_credit_yields_to_a_grade_and_keeps_comments_in_any_order(remark, grader, points, overwrite):
    rows = [row("Ann", points, 0, "Read."), row(grader, 2, 1, f"{remark}\n\n{CREDIT}".strip())]
    expected = (points, f"Read.\n\n{remark}".strip())
    for first, second in permutations(rows):
        book = Book()
        book.load(first, overwrite=overwrite)
        assert [book.load(each, overwrite=overwrite) for each in (second, first, second)] == [expected] * 3
        assert Book().load(first, second, overwrite=overwrite) == expected


@pytest.mark.parametrize("overwrite", [False, True])
def test_completion_credit_respects_formgrader_and_settles_no_disagreement(overwrite):
    credit = row("Cyd", 2, 5, CREDIT)
    assert Book(0, "No.").load(credit, overwrite=overwrite) == (0, "No.")
    book = Book(None, "See me.")
    assert book.load(credit, overwrite=overwrite) == (2, f"See me.\n\n{CREDIT}")
    assert book.load(row("Ann", 1, 0)) == (1, "See me.")
    book.load(row("Bob", 2, 0))
    assert book.load(row("Ann", 2, 6, CREDIT), overwrite=overwrite)[0] is None


def test_credit_from_two_graders_is_explained_once():
    with_rubric = completion_comment(["One.", "Two."])
    for first, second in permutations([row("Ann", 2, 0, CREDIT), row("Bob", 2, 1, with_rubric)]):
        book = Book()
        book.load(first)
        assert book.load(second) == (2, with_rubric)
