"""Running one action as a handler in a simulation and in both searches."""

import pytest

from ds101 import Call, Message, Mistake, Node, Simulation, explore, on
from ds101.trials import Trial, first_failure
from ds101.verdict import Verdict


class Act(Message):
    pass


class Acted(Message):
    result: str


CALLS = [Call("n1", Act()), Call("n2", Act())]


def actor(action):
    class Actor(Node):
        @on(Act)
        def act(self, _, client):
            self.send(client, Acted(str(action(self))))

    return Actor


def simulate(node_class):
    with Simulation(node_class, n=2) as world:
        return [world.call(node, Act()).result for node in world.nodes]


def search(node_class):
    return first_failure(node_class, lambda run: True, [Trial(2, workload={"ada": CALLS})])


def model_check(node_class):
    return explore(node_class, 2, clients={"ada": CALLS}, invariants=lambda view: True, states=1_000)


def assert_holds(node_class):
    simulate(node_class)
    assert search(node_class)
    assert model_check(node_class)


def objections(define):
    """Return why each runtime withholds a pass from a node class, which `define` creates again for each."""
    with pytest.raises(Mistake) as refusal:
        simulate(define())
    found = search(define())
    assert found.verdict is Verdict.INCONCLUSIVE
    try:
        result = model_check(define())
    except Mistake as mistake:  # The handler behaves differently on every run.
        return [str(refusal.value), found.answer.headline, str(mistake)]
    assert result.verdict is Verdict.INCONCLUSIVE
    return [str(refusal.value), found.answer.headline, result.why]
