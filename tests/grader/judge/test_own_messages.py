"""The judge treats a student's own message types as a notebook does."""

import sys
from types import ModuleType
from typing import Any

import pytest
from full_points import assert_loses_no_point
from lab_techniques import Technique

from autograder.jobs import Limits
from autograder.judge.sandbox_pool import SandboxPool
from autograder.judge.solution import make_stubs, read_solution
from ds101 import Message, Mistake, Node, Simulation, Timer, on
from ds101.checking.export_solution import export_solution
from ds101.labs import lab10, lab14
from ds101.labs.lab10 import Read, Value
from ds101.labs.specification import find_lab

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]


# `Served` is also the name of a timer of the course's backends.
TALKATIVE_BALANCER = """
class Served(Message):
    pass
class TimedResponse(Response):
    seconds: float
class Balancer(Balancer):
    def reply(self, request_id, message):
        self.send(self.requests[request_id][0], Served())
        self.send(self.peers[0], Served())
        self.send(self.peers[0], Pong())
        super().reply(request_id, TimedResponse(message.value, 0.1) if isinstance(message, Response) else message)
"""


@pytest.mark.cluster
@pytest.mark.extended
def test_a_solution_with_extra_messages_gets_full_points_from_the_judge(grade_parts):
    balancer, *_ = Technique("lab04", "talkative", "", TALKATIVE_BALANCER).parts()
    grade = grade_parts("lab04", *find_lab("lab04").parts_among((balancer,)).values(), few_trials=True)
    assert grade.max_points == 8
    assert_loses_no_point(grade)


ANNOTATED = """
from __future__ import annotations
from dataclasses import dataclass
from enum import Enum
from ds101 import Message, Node, on
from ds101.labs.lab10 import Read, Value

class Ask(Message):
    client: str
    about: Topic | None = None

@dataclass(frozen=True)
class Topic:
    color: Color
    inside: Topic | None = None

class Color(Enum):
    RED = "red"

class ConsistentStore(Node):
    @on(Read)
    def read(self, _, client):
        self.send(self.id, Ask(client, Topic(Color.RED, Topic(Color.RED))))

    @on(Ask)
    def answer(self, ask, _):
        self.send(ask.client, Value(ask.about.inside.color.value))
"""


def test_annotations_may_contain_forward_references(monkeypatch: pytest.MonkeyPatch) -> None:
    notebook, outputs = ModuleType("__main__"), []
    monkeypatch.setitem(sys.modules, "__main__", notebook)
    monkeypatch.setattr("IPython.display.display", lambda output, **_: outputs.append(output))
    exec(ANNOTATED, vars(notebook))
    export_solution(find_lab("lab10"), {"ConsistentStore": notebook.ConsistentStore})
    solution = read_solution(outputs[0])
    assert solution is not None
    with SandboxPool("lab10", {"check": solution}, Limits()) as sandboxes:
        store = make_stubs("lab10", sandboxes.endpoints("check"), ("ConsistentStore",))["ConsistentStore"]
        with Simulation(store, n=1, seed=5) as world:
            assert world.call("n1", Read("x")) == Value("red")


UNNAMED_TYPES = """
from ds101 import Message, Node, on
from ds101.labs.lab14 import Reply, Request

class Store(Node):
    @on({base})
    def take(self, request, client):
        self.send(client, Reply(type(request).__name__))
"""


@pytest.mark.parametrize("base", ["Request", "Message"])
def test_a_handler_takes_the_subclasses_that_the_solution_never_names(base, monkeypatch):
    notebook, outputs = ModuleType("__main__"), []
    monkeypatch.setitem(sys.modules, "__main__", notebook)
    monkeypatch.setattr("IPython.display.display", lambda output, **_: outputs.append(output))
    exec(UNNAMED_TYPES.format(base=base), vars(notebook))
    export_solution(find_lab("lab14"), {"Store": notebook.Store})
    with SandboxPool("lab14", {"check": read_solution(outputs[0])}, Limits()) as sandboxes:
        store = make_stubs("lab14", sandboxes.endpoints("check"), ("Store",))["Store"]
        with Simulation(store, n=1) as world:
            assert world.call("n1", lab14.Get("ada", 1, "seat")) == lab14.Reply("Get")


class Put(Message):
    """A student's message that has the same name as one of the lab's."""

    number: int


class _Late(Timer):
    pass


class Precise(Value):
    _copies: int = 0


class ConsistentStore(Node):
    """A node with its own messages and timers, whose names may collide with the lab's."""

    def start(self) -> None:
        self.client = ""

    @on(Read)
    def ask(self, _: Read, client: str) -> None:
        self.client = client
        self.broadcast(Put(1))

    @on(Put)
    def count(self, put: Put, sender: str) -> None:
        if put.number < 3:
            self.send(sender, Put(put.number + 1))
        else:
            self.set_timer(_Late(), after=0.01)

    @on(_Late)
    def answer(self, _: _Late) -> None:
        if self.client:
            self.send(self.client, Precise("x", 2))
        else:
            self.broadcast(Put(1))


for own in (Put, _Late, Precise, ConsistentStore):
    own.__module__ = "__main__"


def test_a_students_message_may_have_the_same_name_as_one_of_the_labs(pool: Any) -> None:
    def answered(store: type[Node]) -> tuple[bool, str]:
        with Simulation(store, n=2, seed=5) as world:
            with pytest.raises(Mistake, match="Put"):
                world.call("n1", lab10.Put("x", "1", {}))
            reply = world.call("n1", Read("x"))
        return isinstance(reply, Value), world.trace.text()

    expected = answered(ConsistentStore)
    assert expected[0]
    assert answered(pool("lab10", ConsistentStore)["ConsistentStore"]) == expected
