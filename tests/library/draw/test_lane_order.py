"""No message that arrives seems to pass through a partition's wall, if any order of the lanes can avoid that."""

import random
import xml.etree.ElementTree as ET
from itertools import permutations

import pytest

from ds101.draw.sketch import sketch
from ds101.draw.spacetime import arrange
from ds101.live.trace_columns import tape
from ds101.trace import Trace
from tests.support.draw_samples import Run


def run_with(lanes, *phases, one_way=False):
    """Build a run from phases such as `("n1 | n2", "ada>n1 cem>n2")`, each a partition and the messages during it."""
    run = Run(*lanes.split())
    for number, (sides, messages) in enumerate(phases):
        groups = [side.split() for side in sides.split("|")]
        run.event("partition", "", body={"sides": groups, "one_way": one_way, "fault": f"p{number}"})
        for message in messages.split():
            sender, receiver = message.split(">")
            if sender.startswith("n"):
                run.message(sender, receiver, "Ping")
            else:
                run.message(f"{sender}.1", receiver, "Read", run.invoke(f"{sender}.1", "Read"))
        run.wait(0.01)
        run.event("heal", "", body={"fault": f"p{number}"})
    return run.trace()


def lanes(trace, **options):
    return " ".join(arrange(trace, **options).layout.lanes)


def crossings(trace):
    """Count the drawn arrows that reach their receivers through a drawn wall."""
    diagram = arrange(trace, fold=False, at_most=None)
    return sum(
        min(arrow.x0, arrow.x1) < wall.x < max(arrow.x0, arrow.x1) and wall.top < arrow.y_at(wall.x) < wall.bottom
        for arrow in diagram.arrows
        for wall in diagram.spans.walls
        if arrow.ends == "head"
    )


CAP = run_with("n1 n2 ada cem", ("n1 | n2", "ada>n1 cem>n2"))


@pytest.mark.parametrize(
    ("names", "phases", "expected"),
    [
        ("n1 n2 ada cem", [("n1 | n2", "ada>n1 cem>n2")], "ada n1 n2 cem"),
        ("n1 n2 ada cem", [("n2 | n1", "ada>n2 cem>n1")], "cem n1 n2 ada"),
        ("n1 n2 n3", [("n1 n3 | n2", "n1>n3")], "n1 n3 n2"),
        ("n1 n2 n3", [("n1 n3 | n2", "")], "n1 n3 n2"),
        ("n1 n2 n3 ada bob cem", [("n1 | n2 | n3", "ada>n1 bob>n2 cem>n3")], "ada n1 n2 bob n3 cem"),
        ("n1 n2 n3", [("n1 | n2 n3", "n2>n3"), ("n2 | n1 n3", "n1>n3")], "n1 n3 n2"),
        ("n1 n2 ada", [("n1 | n2", "ada>n1"), ("n1 | n2", "ada>n2")], "n1 ada n2"),
        ("n1 n2 ada", [("n1 | n2 ada", "ada>n2")], "n1 n2 ada"),
    ],
)
def test_each_side_is_together_with_its_clients(names, phases, expected):
    trace = run_with(names, *phases)
    assert lanes(trace) == expected
    assert crossings(trace) == 0


def test_a_client_of_both_sides_is_on_the_side_that_it_talks_to_most():
    assert crossings(run_with("n1 n2 ada", ("n1 | n2", "ada>n1 ada>n2 ada>n2"))) == 1


def test_only_the_open_direction_of_a_one_way_partition_crosses_its_wall():
    trace = run_with("n1 n2 n3 ada", ("n1 n3 | n2", "n2>n1 n1>n3 ada>n2"), one_way=True)
    assert crossings(trace) == 1


def test_a_partition_outside_the_window_does_not_affect_the_order():
    trace = run_with("n1 n2 n3", ("n1 n3 | n2", "n1>n3"), ("n1 n2 | n3", "n1>n2 n2>n1"))
    assert lanes(trace, last=1) == "n1 n2 n3"


@pytest.mark.parametrize("order", ["ada cem n1 n2", "n1 n2 ada cem", "cem n2 n1 ada"])
def test_an_explicit_order_is_honored_and_survives_a_filter(order):
    trace = CAP.with_events(CAP, nodes=order.split())
    assert lanes(trace) == lanes(trace.filter(kinds=["send", "deliver", "partition"])) == order
    encoded = tape(trace, ())
    assert encoded.get("lanes", {"order": encoded["nodes"]})["order"] == order.split()


def test_a_new_trace_can_put_a_client_between_its_nodes():
    assert lanes(Trace(CAP, nodes=["n2", "cem", "ada", "n1"])) == "n2 cem ada n1"


def test_a_filter_only_selects_lanes():
    assert lanes(CAP.filter(nodes=["n1", "n2", "ada", "cem"])) == "ada n1 n2 cem"


def test_the_sketch_and_the_animation_use_the_same_order():
    requests = [event.id for event in CAP if event.kind == "deliver"]
    labels = ET.fromstring(sketch(CAP, about=requests).svg).findall(".//{*}text")
    places = {"".join(text.itertext()): float(text.get("x")) for text in labels}
    assert sorted(CAP.nodes, key=places.get) == ["ada", "n1", "n2", "cem"]
    assert tape(CAP, ())["lanes"]["order"] == ["ada", "n1", "n2", "cem"]


def test_a_wide_run_has_one_wall():
    names = [f"n{number}" for number in range(1, 61)]
    trace = run_with(" ".join(names), (f"{' '.join(names[::2])} | {' '.join(names[1::2])}", "n1>n59 n2>n60"))
    assert len(arrange(trace).spans.walls) == 1


def random_phase(chance, nodes, clients):
    """Return a partition into two or three sides, and messages that stay on their sides."""
    shuffled = chance.sample(nodes, len(nodes))
    count = chance.choice((2, 2, 3))
    sides = [shuffled[start::count] for start in range(count)]
    messages = [">".join(chance.sample(side, 2)) for side in sides if len(side) > 1]
    messages += [f"{client}>{chance.choice(nodes)}" for client in clients]
    return " | ".join(map(" ".join, sides)), " ".join(messages)


@pytest.mark.parametrize("seed", range(25))
def test_a_message_crosses_a_wall_only_if_no_order_avoids_that(seed):
    chance = random.Random(seed)
    nodes = ["n1", "n2", "n3", "n4"][: chance.randint(3, 4)]
    clients = ["ada", "bob"][: 5 - len(nodes)]
    phases = [random_phase(chance, nodes, clients) for _ in range(chance.randint(1, 3))]
    trace = run_with(" ".join([*nodes, *clients]), *phases)
    if crossings(trace):
        orders = (order for order in permutations(trace.nodes) if order[0] < order[-1])  # A mirror image is as good.
        assert all(crossings(trace.with_events(trace, order)) for order in orders)
