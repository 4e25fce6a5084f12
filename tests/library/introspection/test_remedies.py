"""The advice for a node that uses a method of a world."""

import pytest

from ds101 import Call, Cluster, Message, Node, NodeError, Simulation, explore, on
from ds101.introspection.remedies import remedy_for

ADVICE = "A node cannot wait for a reply. Send the request with `self.send`"


class Relay(Message):
    pass


class Caller(Node):
    @on(Relay)
    def relay(self, request, sender):
        self.call("n1", request, timeout=1)


def remedy_of(expression):
    with pytest.raises(AttributeError) as raised:
        eval(expression, {"self": object.__new__(Caller)})
    return remedy_for(raised.value)


@pytest.mark.parametrize("runtime", [Simulation, Cluster])
def test_every_method_of_a_world_has_advice_but_an_attribute_with_its_name_is_only_unassigned(runtime):
    for name in set(dir(runtime)) - set(dir(Node)):
        if not name.startswith("_") and callable(getattr(runtime, name)):
            assert remedy_of(f"self.{name}(1)").startswith(f"`{name}` is a method of `world`. A node")
            assert "assign it in `start`" in remedy_of(f"self.{name}.get(1)")


@pytest.mark.parametrize("runtime", [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
def test_a_node_that_calls_gets_the_advice_to_send(runtime):
    with runtime(Caller, n=1) as world, pytest.raises(NodeError) as raised:
        world.call("n1", Relay())
    assert ADVICE in raised.value.crash.remedy


def test_the_model_checker_gives_the_same_advice():
    search = explore(Caller, n=1, clients={"ada": [Call("n1", Relay())]})
    assert ADVICE in search.violation.crash.remedy
