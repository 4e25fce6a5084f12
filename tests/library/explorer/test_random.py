"""The model checker tries every outcome of a small random draw."""

from random import Random

import pytest

from ds101 import Node, Verdict, explore, replay


def shuffled(random):
    items = [1, 2, 3]
    random.shuffle(items)
    return items


def drawing(draw):
    class Draws(Node):
        def start(self):
            self.value = repr(draw(self.random))

    return Draws


@pytest.mark.parametrize(
    "draw",
    [
        lambda random: random.randrange(2),
        lambda random: random.randrange(10, 0, -3),
        lambda random: random.randint(5, 5),
        lambda random: (random.randint(-1, 1), random.choice("ab")),
        lambda random: random.getrandbits(3),
        lambda random: random.getrandbits(0),
        shuffled,
        lambda random: random.sample("abc", 2),
        lambda random: random.sample(range(30), 1),
        lambda random: random.sample("ab", 2, counts=[2, 1]),
        lambda random: random.choices("ab", k=2),
        lambda random: random.choices("abc", [1, 0, 2]),
        lambda random: random.choices("abc", cum_weights=[0, 1, 2]),
    ],
)
def test_the_search_finds_exactly_the_outcomes_that_real_draws_give(draw):
    outcomes = set()
    assert explore(drawing(draw), invariants=lambda view: outcomes.add(view.state("n1")["value"]) is None)
    random = Random(1)
    assert outcomes == {repr(draw(random)) for _ in range(1_000)}


def test_a_counterexample_replays_its_draws():
    node = drawing(shuffled)
    violation = explore(node, invariants=lambda view: view.state("n1")["value"] != "[3, 1, 2]").violation
    assert replay(node, violation.schedule).view.state("n1")["value"] == "[3, 1, 2]"


def redraw_until_success(random):
    while random.randrange(2) == 0:
        pass


@pytest.mark.parametrize(
    "draw",
    [
        redraw_until_success,
        lambda random: random.getrandbits(64),
        lambda random: random.sample(range(10**12), 2),
        lambda random: random.uniform(0, 1),
    ],
)
def test_a_large_or_unbounded_draw_is_inconclusive(draw):
    assert explore(drawing(draw), invariants=lambda view: True).verdict is Verdict.INCONCLUSIVE


@pytest.mark.parametrize("draw", [lambda r: r.randrange(0), lambda r: r.sample("a", 2), lambda r: r.choices("a", [0])])
def test_an_invalid_draw_crashes_the_node_as_it_does_elsewhere(draw):
    assert "crashed with ValueError" in explore(drawing(draw)).violation.why


def test_too_many_initial_states_are_inconclusive(monkeypatch):
    monkeypatch.setattr("ds101.explorer.spaces.initial_states.MAX_INITIAL_STATES", 200)
    result = explore(drawing(lambda random: random.randrange(100)), 5, invariants=lambda view: True)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "initial states" in result.why
