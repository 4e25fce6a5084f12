"""How handler failures, the depth limit and prunes interact with the order in which states are searched."""

from ds101 import Node, Timer, explore, on
from ds101.explorer import driver


class Tick(Timer):
    pass


class Counter(Node):
    def start(self):
        self.count = 0
        self.set_timer(Tick(), after=1)

    @on(Tick)
    def tick(self, _):
        self.count += 1
        self.set_timer(Tick(), after=1)


class FailsAtTwo(Counter):
    @on(Tick)
    def tick(self, timer):
        super().tick(timer)
        assert self.count < 2


def counts(view):
    return [view.state(node)["count"] for node in view.nodes]


def test_a_handler_that_fails_just_past_the_depth_limit_leaves_the_search_incomplete():
    assert not explore(FailsAtTwo, 1, depth=1).exhausted


def test_a_failing_handler_does_not_hide_a_shorter_violation():
    result = explore(FailsAtTwo, 2, invariants=lambda view: counts(view) != [0, 1])
    assert result.violation.schedule == "n2!Tick"


def test_a_pruned_state_at_the_depth_limit_leaves_nothing_to_search():
    assert explore(Counter, 1, depth=2, prunes=lambda view: counts(view) == [2]).exhausted


def test_a_random_walk_is_not_shrunk_into_a_pruned_state(monkeypatch):
    monkeypatch.setattr(driver, "STATES_BEFORE_WALKS", 1)
    result = explore(
        Counter, 2, invariants=lambda view: counts(view)[0] < 3, prunes=lambda view: counts(view) == [1, 0]
    )
    assert result.violation.schedule == "n2!Tick n1!Tick n1!Tick n1!Tick"


def test_pruned_states_count_once_when_the_search_resumes(monkeypatch):
    monkeypatch.setattr(driver, "STATES_BEFORE_WALKS", 4)
    assert explore(Counter, 2, prunes=lambda view: sum(counts(view)) == 2).pruned == 3
