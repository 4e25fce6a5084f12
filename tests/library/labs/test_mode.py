"""A lab's stage differs from the library only in the fields of its `Mode`, which the manual lists."""

import re
from dataclasses import fields

import pytest
from paths import ROOT

from ds101 import Call, Message, Node, Verdict, explore, on
from ds101.checks.result import broken, holds
from ds101.labs.specification import Effort, Property
from ds101.labs.stages import ModelCheckStage
from ds101.model.mode import LAB_MODE, LIBRARY_MODE, NARROW_LAB_MODE, Mode, current_mode


class Join(Message):
    name: str
    priority: int


class Queue(Node):
    def start(self):
        self.waiting = {}

    @on(Join)
    def join(self, request, sender):
        self.waiting[request.name] = request.priority
        self.send(sender, request)


class SortedQueue(Queue):
    def join(self, request, sender):
        super().join(request, sender)
        self.waiting = dict(sorted(self.waiting.items(), key=lambda item: item[1]))


def is_in_order(view):
    priorities = list(view.state("n1")["waiting"].values())
    return holds() if priorities == sorted(priorities) else broken("The queue is not sorted.")


def outcome_in(stage, node, check):
    prop = Property("lab98", "order", "The queue is sorted.", 1, "", ("Queue",), check, {"stages": (stage,)})
    runner = stage.begin({"Queue": node}, [prop], Effort())
    list(runner.search(prop))
    return runner.outcomes["order"]


def stage_for(clients, states=60_000, **options):
    return ModelCheckStage("search", lambda parts: parts["Queue"], 1, clients, states, options)


@pytest.mark.parametrize("priorities", [(1, 2), (2, 1)])
@pytest.mark.parametrize(("node", "verdict"), [(Queue, Verdict.BROKEN), (SortedQueue, Verdict.HOLDS)])
def test_a_property_sees_the_order_of_a_dict_in_a_stage(node, verdict, priorities):
    clients = {name: [Call("n1", Join(name, priority))] for name, priority in zip("ab", priorities, strict=True)}
    assert explore(node, 1, clients=clients, invariants=is_in_order).verdict is verdict
    assert (outcome_in(stage_for(clients), node, is_in_order).failure is None) == (verdict is Verdict.HOLDS)


def test_a_mode_ends_with_its_block():
    with LAB_MODE.applied():
        with NARROW_LAB_MODE.applied():
            assert current_mode() is NARROW_LAB_MODE
        assert current_mode() is LAB_MODE
    assert current_mode() is LIBRARY_MODE


def test_the_manual_lists_every_field():
    manual = (ROOT / "docs/writing-a-lab.md").read_text(encoding="utf-8")
    section = manual.partition("## How a lab differs from the library")[2].partition("\n## ")[0]
    names = [field.name for field in fields(Mode)]
    assert re.findall(r"^\| `(\w+)`", section, re.MULTILINE) == [name for name in names if not getattr(LAB_MODE, name)]
    assert [name for name in names if f"`{name}`" not in section or getattr(NARROW_LAB_MODE, name)] == []


def test_a_missed_goal_fails_a_stage_as_it_fails_a_search():
    goals = {"a long queue": lambda view: len(view.state("n1")["waiting"]) > 1}
    outcome = outcome_in(stage_for({"a": [Call("n1", Join("a", 1))]}, goals=goals), Queue, is_in_order)
    assert outcome.failure.result.headline == "No run reaches a long queue."


def test_a_stage_that_tested_nothing_warns_its_author():
    assert "no handler ran" in outcome_in(stage_for({}), Queue, is_in_order).warning
