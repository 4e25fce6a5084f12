"""A comment records rubric decisions, and only a plain list of equal items becomes a rubric."""

import tomllib

import pytest
from hypothesis import given
from hypothesis import strategies as st

from autograder.grading import rubrics
from autograder.grading.reports.written_answers import RUBRICS

ITEMS = st.lists(st.text("xyz<&*é", min_size=1), min_size=2, max_size=5, unique=True)


@given(ITEMS, st.sampled_from(["- ", "* ", "1. "]), st.sampled_from(["\n", "\r\n", "\n\n"]))
def test_the_items_of_a_list_are_found_again_in_a_comment(items, bullet, line_break):
    assert rubrics.mark_scheme_items(line_break.join(bullet + item for item in items), 2) == items
    assert rubrics.missed_items(line_break.join(map(rubrics.deduction, items[1:])), items) == items[1:]
    credit = rubrics.completion_comment(items)
    assert rubrics.missed_items(credit, items) == []
    assert rubrics.without_completion(f"Before\n\n{credit}\n\n- After") == "Before\n\n- After"


@pytest.mark.parametrize(
    "mark_scheme",
    [
        "Any one of:\n- Loss\n- Delay",
        "- Loss\n  - Delay",
        "- Loss (1.5 points)\n- Delay (0.5 points)",
        "- Loss (1.5)\n- Delay (0.5)",
        "- Loss (2 points)\n- Delay (2 points)",
        "- Loss (1 point)\n- Delay",
        "- -1 point for a typo\n- -1 point for no example",
        "- Full credit: both\n- No credit: neither",
        "- Full: both\n- Partial: only one",
        "- Loss\n- Accept any example",
        "- Loss\n- Up to two examples",
    ],
)
def test_an_ambiguous_mark_scheme_has_no_items(mark_scheme):
    assert rubrics.mark_scheme_items(mark_scheme, 2) == []


@pytest.mark.parametrize("item", ["Explains at most once", "Names the accept phase", "Partial failure is named"])
def test_an_item_may_use_the_terms_of_the_course(item):
    assert rubrics.mark_scheme_items(f"- {item}\n- Proposes a fix", 2) == [item, "Proposes a fix"]


@pytest.mark.parametrize(("earlier", "current"), rubrics.REWORDED.items(), ids=range(len(rubrics.REWORDED)))
def test_a_comment_from_an_earlier_release_still_names_its_reworded_item(earlier, current):
    (rubric,) = (items for items in tomllib.loads(RUBRICS.read_text(encoding="utf-8")).values() if current in items)
    for wording in (earlier, current):
        assert rubrics.missed_items(rubrics.deduction(wording), rubric) == [current]
