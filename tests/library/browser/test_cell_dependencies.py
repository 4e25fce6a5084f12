"""A cell needs exactly the earlier cells that bind the names it uses."""

import pytest

from ds101.browser.dependencies import plan


@pytest.mark.parametrize(
    ("cells", "expected"),
    [
        (["a = 1", "a = 2", "a"], [1, 2]),
        (["a = 1", "a += 1", "a"], [0, 1, 2]),
        (["world = 1", "with open('f') as world:\n    world.read()"], [1]),
        (["node = 1", "nodes = []", "[node for node in nodes]"], [1, 2]),
        (["item = 1", "def f(item):\n    return item"], [1]),
        (["import os.path", "class A:\n    def f(self):\n        return os.sep", "A()"], [0, 1, 2]),
        (["class Entry: pass", "class Append:\n    entry: Entry"], [0, 1]),
        (["def f():\n    return later", "later = 1", "other = 2", "f()"], [0, 1, 3]),
        (["a = 1", "print('a')  # a"], [1]),
        (["a = 1", "a +"], [1]),
    ],
)
def test_the_plan_has_only_the_cells_that_are_needed(cells, expected):
    assert [step["index"] for step in plan(cells)] == expected


@pytest.mark.parametrize(
    ("edit", "is_needed"),
    [
        ("fees = [2]", True),
        ("fees[0] = 2", True),
        ("for fee in 2, 3:\n    fees.append(fee)", True),
        ("total.cache = {}", True),
        ("print(fees, total())", False),
        ("fees.count(1)", False),
        ("other = [2]", False),
    ],
)
def test_an_edit_is_needed_if_it_changes_what_an_earlier_function_uses(edit, is_needed):
    definitions = "fees = [1]\ndef total():\n    return sum(fees)"
    steps = plan([definitions, edit, "total()"], originals=[definitions, "pass", "total()"])
    assert [step["index"] for step in steps] == ([0, 1, 2] if is_needed else [0, 2])


def test_a_cell_is_still_needed_after_an_edit_breaks_its_syntax():
    steps = plan(["class A(:", "A()"], originals=["class A: pass", "A()"])
    assert steps == [{"index": 0, "needs": [], "binds": ["A"]}, {"index": 1, "needs": [0], "binds": []}]
