"""The constants that a cluster sends to its processes."""

from enum import StrEnum

import msgspec
import pytest

from ds101 import Cluster, Node


@pytest.mark.cluster
def test_a_cache_that_a_library_adds_to_an_enum_is_not_sent():
    class Color(StrEnum):
        RED = "red"

    class Painter(Node):
        def start(self):
            self.color = Color.RED

    msgspec.json.decode('"red"', type=Color)
    assert "__msgspec_cache__" in vars(Color)
    with Cluster(Painter, 1) as world:
        assert world.state("n1")["color"] is Color.RED
