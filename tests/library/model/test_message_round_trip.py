"""Every message arrives equal to what was sent, with the same types, in every runtime."""

from collections import Counter
from dataclasses import InitVar, dataclass, field
from itertools import permutations
from typing import Any, Literal

import msgspec
import pytest
from generated_types import LEAVES, Color, Pair, Ping, Rights, message_class, messages, typed, union
from hypothesis import given, settings
from hypothesis import strategies as st

from ds101 import Call, Cluster, Message, Mistake, Node, Simulation, Timer, explore, on
from ds101.model.field_codecs import DecodeError, codec_of
from ds101.model.messages import TypeRegistry, body_of, decode_body, encode


def round_trip(message):
    return TypeRegistry([type(message)]).decode(msgspec.json.decode(msgspec.json.encode(encode(message))))


def examples(strategy, count):
    drawn = []
    settings(max_examples=count, database=None)(given(strategy)(lambda example: drawn.append(example)))()
    return drawn


@pytest.mark.extended
@pytest.mark.slow
def test_a_message_of_a_generated_type_survives_encoding(count):
    @settings(max_examples=count(120, 300))
    @given(messages())
    def compare(message):
        assert round_trip(message) == message
        assert typed(round_trip(message)) == typed(message)

    compare()


def test_every_union_of_two_types_decodes_to_the_original_member():
    samples = {id(leaf): examples(leaf.values, 12) for leaf in LEAVES}
    for members in permutations(LEAVES, 2):
        codec = codec_of(union(members).annotation)
        for value in (value for member in members for value in samples[id(member)]):
            arrived = codec.decode(msgspec.json.decode(msgspec.json.encode(codec.encode(value))))
            assert typed(arrived) == typed(value), members


TRICKY = [
    (dict[str, Any] | Ping, Ping(1)),
    (Ping | dict[str, Any], {"type": "Ping", "body": {"n": 1}}),
    (Literal[Color.RED], Color.RED),
    (int | Rights, Rights.READ),
    (tuple[int, int] | Pair, Pair(1, 2)),
    (int, 10**30),
    (float, -0.0),
]


def relay_for(classes):
    """Return a node that passes a message through a peer, a timer and storage before it replies with it."""
    timer_class = message_class(union([LEAVES[0]._replace(annotation=cls) for cls in classes]).annotation, Timer)

    class Relay(Node):
        @on(*classes)
        def receive(self, message, sender):
            if "." in sender:
                self.client = sender
                self.send("n2", message)
            elif self.id == "n2":
                self.set_timer(timer_class(message), 0)
            else:
                self.send(self.client, message)

        @on(timer_class)
        def fire(self, timer):
            self.storage["kept"] = timer.x
            self.send("n1", self.storage["kept"])

    return Relay


@pytest.fixture(scope="module")
def sample(count):
    return [*examples(messages(), count(25, 300)), *(message_class(kind)(value) for kind, value in TRICKY)]


@pytest.mark.parametrize("world", [Simulation, pytest.param(Cluster, marks=pytest.mark.cluster)])
def test_generated_messages_survive_links_timers_and_storage(world, sample):
    with world(relay_for([type(message) for message in sample]), n=2) as running:
        for message in sample:
            reply = running.call("n1", message, timeout=10)
            assert (reply, typed(reply)) == (message, typed(message))
        assert len(running.trace.filter(kinds=["fire"])) == len(sample)


def test_generated_messages_survive_the_model_checker(sample):
    for message in sample:
        goals = {"answered": lambda view: view.history.answered == 1}
        result = explore(relay_for([type(message)]), 2, clients={"ada": [Call("n1", message)]}, goals=goals)
        assert typed(result.reached["answered"].view.history[0].reply) == typed(message)


def test_generated_messages_survive_the_stub_types_of_the_grader(sample):
    """Outside the sandbox, a student's message is a class whose fields are `Any`. It is decoded and encoded again."""
    stub = message_class(Any)
    for message in sample:
        forwarded = decode_body(stub, msgspec.json.decode(msgspec.json.encode(body_of(message))))
        arrived = decode_body(type(message), msgspec.json.decode(msgspec.json.encode(body_of(forwarded))))
        assert typed(arrived) == typed(message)


@pytest.mark.parametrize(
    ("annotation", "value", "wire"),
    [
        (dict[str, Any] | Ping, {"a": 1}, {"a": 1}),
        (dict, {"a": (1, 2)}, {"a": {"$tuple": [1, 2]}}),
        (dict, {("n1", 1): "tea"}, {"$dict": [[{"$tuple": ["n1", 1]}, "tea"]]}),
        (dict | None, {1: "one"}, {"$dict": [[1, "one"]]}),
        (Ping | None, Ping(1), {"type": "Ping", "body": {"n": 1}}),
        (Color | None, Color.RED, "RED"),
        (Color | str, Color.RED, [0, "RED"]),
        (list[int] | set[int], {1}, [1, [1]]),
        (int | Rights, 1, 1),
    ],
)
def test_unions_keep_the_encoding_that_stored_traces_and_replay_lines_use(annotation, value, wire):
    assert codec_of(annotation).encode(value) == wire


@pytest.mark.slow
@given(
    messages(), st.sampled_from([{"$member": 9, "value": 1}, {"$member": [], "value": 1}, [[[], 1]], [{}], [True, 1]])
)
def test_malformed_json_is_either_valid_for_the_type_or_rejected(message, junk):
    try:
        arrived = decode_body(type(message), {"x": junk})
    except DecodeError:
        return
    assert typed(round_trip(arrived)) == typed(arrived)


def test_a_constructor_that_transforms_fields_is_not_applied_twice():
    @dataclass
    class Path:
        hops: list[str]
        length: int = field(init=False)

        def __post_init__(self):
            self.hops.append("end")
            self.length = len(self.hops)

    @dataclass
    class Scaled:
        size: int
        factor: InitVar[int]

        def __post_init__(self, factor):
            self.size *= factor

    class Hop(Message):
        count: int
        path: Path
        scaled: Scaled

        def __post_init__(self):
            object.__setattr__(self, "count", self.count + 1)

    message = Hop(0, Path(["n1"]), Scaled(2, 3))
    assert round_trip(message) == message


def test_a_collection_subclass_arrives_as_the_equivalent_builtin():
    arrived = round_trip(message_class(tuple[dict[str, int], tuple[int, int]])((Counter("aa"), Pair(1, 2))))
    assert typed(arrived.x) == typed(({"a": 2}, (1, 2)))


@pytest.mark.parametrize("invalid", [float("nan"), Pair(1, 2), {b"a": 2}, Ping(1)])
def test_a_field_that_was_modified_in_place_is_checked_again_when_it_is_sent(invalid):
    message = message_class(list[Any])([])
    message.x.append(invalid)
    with pytest.raises(Mistake, match=r"x\[0\]( \(a key\))? must be plain data"):
        encode(message)


@pytest.mark.parametrize("annotation", [int, Any, int | None, list[int], list[Any], list[int] | None])
@pytest.mark.parametrize("sign", [1, -1])
def test_an_integer_either_arrives_or_is_rejected_as_too_long(annotation, sign):
    cls, wrap = message_class(annotation), (lambda n: [n]) if "list" in str(annotation) else (lambda n: n)
    assert round_trip(cls(wrap(sign * (10**4299 - 1)))).x == wrap(sign * (10**4299 - 1))
    for digits in (4300, 4301, 5000):
        with pytest.raises(Mistake, match="holds an integer of 4,300 digits or more"):
            cls(wrap(sign * 10 ** (digits - 1)))


def test_a_value_that_contains_itself_is_rejected():
    cycle = []
    cycle.append(cycle)
    with pytest.raises(Mistake, match="contains itself"):
        message_class(Any)(cycle)


def test_a_nested_message_is_rejected_if_its_class_name_is_ambiguous():
    class Base(Message):
        pass

    first, _second = (type("Twin", (Base,), {"__module__": module}) for module in ("a", "b"))
    with pytest.raises(Mistake, match=r"a\.Twin would arrive as b\.Twin"):
        encode(message_class(Base)(first()))


def test_a_timer_fires_with_the_value_that_it_was_set_with():
    class Retry(Timer):
        waiting: list[str]

    class Impatient(Node):
        def start(self):
            self.waiting = ["n2"]
            self.set_timer(Retry(self.waiting), 0.1)
            self.waiting.clear()

        @on(Retry)
        def retry(self, timer):
            self.fired = timer.waiting

    with Simulation(Impatient) as world:
        world.wait(1)
        assert world.state("n1")["fired"] == ["n2"]


def test_a_recursive_type_alias_can_be_a_field():
    type Tree = Ping | tuple[Tree, ...] | bytes
    message = message_class(Tree)((Ping(1), (b"a", ())))
    assert round_trip(message) == message
