"""A check stops a solution whose data keeps growing, and names the value. Every slip here ends by itself."""

import logging
from functools import partial
from operator import imul, mul
from sys import getsizeof

import pytest

from ds101 import Cluster, Message, Node, NodeError, Simulation, Timer, explore, on
from ds101.errors import CrashKind
from ds101.examples.exercise import simulate
from ds101.history import Call
from ds101.labs import check_exercise
from ds101.labs.functions.isolated_call import STARTUP_TIMEOUT, IsolatedWorker
from ds101.labs.stages.limits.event_limits import LabSimulation
from ds101.model.mode import CHECK_MODE, LAB_MODE
from ds101.model.size_limits import MAX_ENCODED_BYTES, MAX_FORESEEN_BYTES, MAX_NODE_BYTES, size_of
from ds101.world.watchdog import MAX_RUNNING_BYTES

DOUBLINGS = 24  # A list of this many doublings takes 134 MB.
LONG_TEXT = MAX_ENCODED_BYTES + 1


class Grow(Message):
    pass


class Done(Message):
    name: str = ""
    text: str = ""


class Later(Timer):
    text: str


class Book:
    def __init__(self):
        self.lines = [0]


def hold_a_local_variable():
    text = "x" * MAX_RUNNING_BYTES
    while text:  # The timeout would end this loop too, but with another error.
        pass


SLIPS = {
    "self.items": lambda node: setattr(node, "items", node.items + node.items),
    "self.table": lambda node: node.table["a"].extend(node.table["a"]),
    "self.book.lines": lambda node: node.book.lines.extend(node.book.lines),
    "self.text": lambda node: setattr(node, "text", node.text * 2),
    "self.storage['text']": lambda node: node.storage.update(text=node.storage.get("text", "x") * 2),
    "Done.text": lambda node: node.send(node.id, Done("a", "x" * LONG_TEXT)),
    "Later.text": lambda node: node.set_timer(Later("x" * LONG_TEXT), after=1),
    "print(...)": lambda node: print("x" * LONG_TEXT),
    "self.log(...)": lambda node: node.log("x" * LONG_TEXT),
    "text": lambda node: hold_a_local_variable(),
}


def node_with(slip):
    class Growing(Node):
        def start(self):
            self.items, self.table, self.book, self.text = [0], {"a": [0]}, Book(), "12345678"

        @on(Grow)
        def grow(self, request, sender):
            slip(self)
            self.send(sender, Done())

        @on(Done, Later)
        def ignore(self, *_):
            pass

    return Growing


def grow(world):
    for _ in range(DOUBLINGS):
        world.call("n1", Grow(), timeout=STARTUP_TIMEOUT)


def assert_names(crash, name):
    assert crash.kind is CrashKind.TOO_MUCH_DATA
    assert crash.message.startswith(f"`{name}` has grown too large")


@pytest.mark.parametrize("name", SLIPS)
def test_a_simulated_node_that_grows_is_stopped(name):
    with pytest.raises(NodeError) as raised, LAB_MODE.applied(), Simulation(node_with(SLIPS[name]), n=1) as world:
        grow(world)
    assert_names(raised.value.crash, name)


@pytest.mark.parametrize("name", ["self.book.lines", "self.text", "print(...)"])
def test_the_model_checker_stops_a_node_that_grows(name):
    clients = {"ada": DOUBLINGS * [Call("n1", Grow())]}
    with LAB_MODE.applied():
        exploration = explore(node_with(SLIPS[name]), 1, clients=clients, network="fifo")
    assert_names(exploration.violation.crash, name)


@pytest.mark.parametrize("name", ["self.table", "text"])
def test_a_real_process_that_grows_is_stopped(name):
    with pytest.raises(NodeError) as raised, CHECK_MODE.applied(), Cluster(node_with(SLIPS[name]), n=1) as world:
        grow(world)
    assert_names(raised.value.crash, name)


def test_a_worker_that_grows_is_stopped():
    with IsolatedWorker(hold_a_local_variable) as worker:
        assert_names(worker.ask(timeout=STARTUP_TIMEOUT).crash, "text")


def test_an_exercise_names_the_attribute(capsys):
    check_exercise(node_with(SLIPS["self.text"]), lambda answer: simulate(partial(Simulation, answer, n=1), grow))
    assert "`self.text`" in capsys.readouterr().out


@pytest.mark.parametrize(("multiply", "factor"), [(mul, 8), (mul, 32), (mul, 100), (mul, 1_000), (imul, 32)])
def test_an_attribute_that_multiplies_is_stopped_before_it_fills_the_memory(multiply, factor):
    def slip(node):
        assert getsizeof(node.items) * factor <= MAX_FORESEEN_BYTES
        node.items = multiply(node.items, factor)

    with pytest.raises(NodeError) as raised, LAB_MODE.applied(), Simulation(node_with(slip), n=1) as world:
        grow(world)
    assert_names(raised.value.crash, "self.items")


def test_an_attribute_may_jump_to_any_size_within_the_limit():
    def jump(node):
        for length in (100_000, 200_000, 25_000_000, 10, 25_000_000):
            node.text = "x" * length

    with LAB_MODE.applied(), Simulation(node_with(jump), n=1) as world:
        assert world.call("n1", Grow()) == Done()


def test_the_library_has_no_limit():
    def keep_a_lot(node):
        node.text = node.storage["text"] = "x" * (MAX_NODE_BYTES + 1)

    with Simulation(node_with(keep_a_lot), n=1) as world:
        assert world.call("n1", Grow()) == Done()


def test_a_finished_trial_releases_the_data_of_its_nodes():
    with LabSimulation(node_with(SLIPS["self.storage['text']"]), 1, most_events=1_000, most_bytes=1_000) as world:
        world.call("n1", Grow())
    machine = world._simulated.network.machines["n1"]
    assert not vars(machine.node)
    assert not machine.disk


def test_shared_values_and_the_objects_of_libraries_do_not_add_up():
    ring = [Book() for _ in range(100)]
    for book in ring:
        book.lines, book.logger = ring, logging.getLogger()
    assert size_of(ring) < 20_000


def test_a_large_value_is_found_beside_many_small_ones():
    assert size_of({"small": list(range(100_000)), "book": {"text": "x" * MAX_NODE_BYTES}}) > MAX_NODE_BYTES
