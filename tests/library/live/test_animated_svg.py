"""The animated SVG shows the path of each message and the state of each node."""

import re
from xml.etree import ElementTree

import pytest

from ds101 import Mistake, Node, Simulation
from ds101.examples import Bully
from ds101.trace import Trace

SVG = "{http://www.w3.org/2000/svg}"


def election(seconds: float = 0.06) -> Trace:
    with Simulation(Bully, n=3, seed=2, watch=("leader",)) as world:
        world.wait(0.05)
        world.crash("n3")
        world.wait(seconds)
    return world.trace


def test_each_message_moves_once_and_a_lost_one_ends_in_a_cross() -> None:
    trace = election()
    root = ElementTree.fromstring(trace.svg(animated=True))
    ends = [event for event in trace if event.kind in ("deliver", "drop")]
    assert len(list(root.iter(f"{SVG}animateTransform"))) == len(ends)
    crosses = [element for element in root.iter(f"{SVG}text") if element.get("class") == "lost"]
    assert len(crosses) == sum(event.kind == "drop" for event in ends) > 0


def test_every_animation_is_valid_and_has_the_same_duration() -> None:
    """SMIL ignores an animation unless its key times start at 0, never decrease, and match its values in number."""
    svg = election().svg(animated=True)
    changes = re.findall(r'dur="([\d.]+)s" repeatCount="indefinite" values="([^"]+)" keyTimes="([^"]+)"', svg)
    assert len(changes) == svg.count("<animate") > 20
    assert len({length for length, _, _ in changes}) == 1
    for _, values, key_times in changes:
        times = [float(time) for time in key_times.split(";")]
        assert times[0] == 0
        assert times == sorted(times)
        assert times[-1] <= 1
        assert len(times) == len(values.split(";"))


def test_a_node_shows_its_leader_attribute_and_is_marked_when_it_crashes() -> None:
    svg = election().svg(animated=True)
    assert {"leader n3", "leader n2", "crashed"} <= set(re.findall(r">([^<>]+)</text>", svg))
    assert "leader" not in election().svg(animated=True, fields=())


def test_values_are_escaped_and_too_many_messages_are_rejected() -> None:
    with pytest.raises(Mistake, match="messages, but an animation can show at most 400"):
        election(5.0).svg(animated=True)

    class MarkupValue(Node):
        def start(self) -> None:
            self.value = "<b>&"

    with Simulation(MarkupValue, n=2, watch=True) as world:
        pass
    assert "value <b>&" in "".join(ElementTree.fromstring(world.trace.svg(animated=True)).itertext())


def test_only_used_links_are_drawn_and_leaders_and_sides_are_marked() -> None:
    with Simulation(Bully, n=3, seed=2, watch=("leader",)) as world:
        world.partition(["n1", "n2"], ["n3"])
        world.wait(0.06)
    root = ElementTree.fromstring(world.trace.svg(animated=True))
    assert ["".join(side.itertext()) for side in root.findall(f"{SVG}text[@class='side']")] == ["A", "A", "B"]
    groups = [[text.text for text in group.iter(f"{SVG}text")] for group in root.iter(f"{SVG}g")]
    assert {texts[0] for texts in groups if "★ leader" in texts} == {"n2", "n3"}
    assert len(root.findall(f"{SVG}line[@class='cut']")) == 2
    with Simulation(Bully, n=3, seed=2) as idle:
        pass
    assert "<line" not in idle.trace.svg(animated=True)
