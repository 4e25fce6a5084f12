"""Annotations may use forward references, undefined names and calls, with or without the `__future__` import."""

import subprocess
import sys
from typing import Annotated

import pytest

from ds101 import Cluster, Message, Node, Simulation, on
from ds101.introspection.annotations import signature_of
from ds101.introspection.shared_variables import Reach
from ds101.model.arguments import accepts_arguments

PROGRAM = """
from dataclasses import dataclass
from typing import Annotated

from ds101 import Cluster, Message, Node, NodeError, Simulation, on, spawn

KINDS = ("fern", "moss")

class Plant(Message):
    height: int = 1
    leaf: Leaf | None = None
    smaller: list[Plant] | None = None

@dataclass
class Leaf:
    width: int
    next: Leaf | None = None

class Gardener(Node):
    FAVORITE: Nothing = "fern"
    RAREST: Annotated[str, " or ".join(KINDS)] = "moss"

    def start(self) -> Nothing:
        self.storage["leaf"] = Leaf(1)

    @on(Plant)
    def grow(self, plant: Annotated[Plant, " or ".join(KINDS)], client: Nothing) -> list[Nothing] | None:
        self.send(client, Plant(plant.height + 1, Leaf(2, self.storage["leaf"]), [plant]))

def water(liters: Nothing) -> Nothing:
    print(liters, Plant(3, Leaf(4)))
    Plant("high")

if __name__ == "__main__":
    try:
        spawn(water, 7).wait()
    except NodeError as error:
        print(error)
    for world in Simulation, Cluster:
        with world(Gardener, n=2) as running:
            print(running.call("n1", Plant(leaf=Leaf(5))))
"""
GROWN = (
    "Plant(height=2, leaf=Leaf(width=2, next=Leaf(width=1, next=None)), "
    "smaller=[Plant(height=1, leaf=Leaf(width=5, next=None), smaller=None)])"
)
WATERED = "water | 7 Plant(height=3, leaf=Leaf(width=4, next=None), smaller=None)"
REJECTED = "water crashed with Mistake: Plant.height must be an int, but it is 'high' (a str). "


@pytest.mark.cluster
@pytest.mark.parametrize("header", ["from __future__ import annotations", ""])
def test_annotations_may_use_undefined_names_in_every_runtime(header, tmp_path):
    program = tmp_path / "plants.py"
    program.write_text(header + PROGRAM, encoding="utf-8")
    result = subprocess.run([sys.executable, program], capture_output=True, text=True)
    assert result.returncode == 0, result.stderr
    watered, rejected, *grown = result.stdout.splitlines()
    assert (watered, rejected.startswith(REJECTED), grown, result.stderr) == (WATERED, True, [GROWN, GROWN], "")


KINDS = ("fern", "moss")


@pytest.mark.cluster
@pytest.mark.parametrize("runtime", [Simulation, Cluster])
def test_an_annotation_may_pass_a_variable_to_a_method_of_a_literal(runtime):
    class Plant(Message):
        kind: Annotated[str, " or ".join(KINDS)]

    class Gardener(Node):
        def start(self) -> Annotated[None, " or ".join(KINDS)]:
            self.favorite = "moss"

        @on(Plant)
        def grow(self, _: Annotated[Plant, " or ".join(KINDS)], client: str):
            self.send(client, Plant(self.favorite))

    with runtime(Gardener, n=1) as world:
        assert world.call("n1", Plant("fern")) == Plant("moss")


def test_such_an_annotation_does_not_change_which_arguments_a_function_accepts():
    def water(kind: Annotated[str, " or ".join(KINDS)], liters: Nothing = 1): ...  # noqa: F821

    assert list(signature_of(water).parameters) == ["kind", "liters"]
    assert [accepts_arguments(water, count) for count in range(4)] == [False, True, True, False]


def test_restoring_shared_variables_does_not_refill_the_dict_of_an_annotated_class():
    namespace = {"__name__": "__main__"}
    exec("class Plant:\n    height: int = 1", namespace)
    plant = namespace["Plant"]
    snapshot = {variable: variable.read() for variable in Reach(plant).variables}
    plant.height = 2
    plant.__cache__ = "kept"  # Only a direct write to the dict removes a special name, and that can crash Python.

    for variable, contents in snapshot.items():
        variable.write(contents)

    assert plant.height == 1
    assert vars(plant).get("__cache__") == "kept"
