"""A handler for a base class takes every subclass in every runtime, even if the node's code never names it."""

import json
import socket

import pytest

from ds101 import Call, Cluster, Message, Node, Simulation, explore, on
from ds101.model.type_discovery import discover_types

RUNTIMES = [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)]


class Command(Message):
    pass


class Lookup(Command):
    key: str


class CachedLookup(Lookup):
    pass


class Unrelated(Message):
    pass


class Seen(Message):
    name: str


class Server(Node):
    @on(Command)
    def take(self, command, sender):
        self.send(sender, Seen(type(command).__name__))


class CatchAll(Node):
    @on(Message)
    def take(self, message, sender):
        self.send(sender, Seen(repr(message)))


@pytest.mark.parametrize("runtime", RUNTIMES)
def test_a_handler_takes_the_subclasses_of_its_type(runtime):
    with runtime(Server, n=1) as world:
        assert world.call("n1", Lookup("a")) == Seen("Lookup")
        assert world.call("n1", CachedLookup("a")) == Seen("CachedLookup")


@pytest.mark.parametrize("runtime", RUNTIMES)
def test_a_type_that_is_defined_after_the_start_is_taken_also_after_a_restart(runtime):
    with runtime(CatchAll, n=2) as world:

        class Part(Message):
            number: int

        class Late(Message):
            part: Part

        assert world.call("n1", Unrelated()) == Seen("Unrelated()")
        world.crash("n2")
        assert world.call("n1", Late(Part(1))) == Seen(repr(Late(Part(1))))
        world.restart("n2")
        assert world.call("n2", Late(Part(2))) == Seen(repr(Late(Part(2))))


@pytest.mark.parametrize("runtime", RUNTIMES)
def test_a_subclass_that_was_never_sent_can_be_defined_again(runtime):
    def define():
        class Redefined(Command):
            pass

        return Redefined

    first = define()
    with runtime(Server, n=1) as world:
        assert world._engine.types["Redefined"] is first
        assert world.call("n1", define()()) == Seen("Redefined")


@pytest.mark.cluster
def test_a_plain_socket_can_send_a_subclass():
    with Cluster(Server, n=1) as world, socket.create_connection(world.address("n1")) as connection:
        connection.sendall(b'{"type": "Lookup", "body": {"key": "a"}}\n')
        with connection.makefile("rb") as replies:
            assert json.loads(replies.readline())["body"] == {"name": "Lookup"}


def test_the_model_checker_takes_a_subclass():
    result = explore(
        Server,
        1,
        clients={"ada": [Call("n1", CachedLookup("a"))]},
        network="multiset",
        invariants=lambda view: not view.sent(Seen, name="CachedLookup"),
    )
    assert result.violation.kind == "invariant"


def test_a_subclass_with_an_invalid_annotation_is_left_out():
    class Base(Message):
        pass

    class Abandoned(Base):
        field: "Undefined"  # noqa: F821

    class Working(Base):
        pass

    class Taker(Node):
        @on(Base)
        def take(self, message, sender):
            pass

    assert list(discover_types(Taker)) == ["Base", "Working"]
