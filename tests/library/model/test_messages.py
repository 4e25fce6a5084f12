"""Messages are validated on construction and survive encoding and decoding unchanged."""

import dataclasses
import enum
import string
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, Literal, NewType, Optional

import cloudpickle
import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ds101 import Message, Mistake, Node, Timer, on
from ds101.gc_pause import gc_paused
from ds101.introspection.code_transfer import dump
from ds101.model.field_codecs import DecodeError
from ds101.model.messages import TypeRegistry, encode
from ds101.model.type_discovery import discover_types


class Color(enum.Enum):
    RED = "red"
    BLUE = "blue"


class Rights(enum.Flag):
    READ = 1
    WRITE = 2


@dataclass(frozen=True)
class Place:
    x: int
    y: float = 0.0


@dataclass
class Box:
    """A mutable dataclass that contains other dataclasses."""

    places: list[Place]
    lid: Optional["Box"] = None


Term = NewType("Term", int)


class Empty(Message):
    pass


class Greet(Message):
    name: str


class Loud(Greet):
    volume: int = 11


class Everything(Message):
    nothing: None
    flag: bool
    count: int
    share: float
    text: str
    data: bytes
    numbers: list[int]
    pair: tuple[int, str]
    row: tuple[float, ...]
    names: set[str]
    fixed: frozenset[int]
    table: dict[str, int]
    by_number: dict[int, tuple[int, ...]]
    color: Color
    rights: Rights
    place: Place
    greet: Greet
    either: int | str | None
    many_kinds: bytes | set[int] | list[str] | Greet | Color
    choice: Literal["a", 1]
    term: Term
    native: Any
    sequence: Sequence[int]
    mapping: Mapping[str, bool]
    later: "Later | None"


class Later(Message):
    """A message that `Everything` refers to with a forward reference."""

    box: Box


text = st.text(max_size=5)
number = st.integers(-(2**80), 2**80)
real = st.floats(allow_nan=False, allow_infinity=False)
place = st.builds(Place, st.integers(), real)
greet = st.builds(Greet, text) | st.builds(Loud, text, number)
box = st.recursive(
    st.builds(Box, st.lists(place, max_size=2)), lambda inner: st.builds(Box, st.just([]), inner), max_leaves=3
)
native = st.recursive(
    st.none() | st.booleans() | number | real | text,
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(text, inner, max_size=3),
    max_leaves=8,
)
everything = st.builds(
    Everything,
    nothing=st.none(),
    flag=st.booleans(),
    count=number,
    share=real | number.filter(lambda value: abs(value) < 2**53),
    text=text,
    data=st.binary(max_size=9),
    numbers=st.lists(number, max_size=3),
    pair=st.tuples(number, text),
    row=st.lists(real, max_size=3).map(tuple),
    names=st.sets(text, max_size=4),
    fixed=st.frozensets(number, max_size=4),
    table=st.dictionaries(text, number, max_size=3),
    by_number=st.dictionaries(number, st.lists(number, max_size=2).map(tuple), max_size=3),
    color=st.sampled_from(Color),
    rights=st.sampled_from([Rights(0), Rights.READ, Rights.WRITE, Rights.READ | Rights.WRITE]),
    place=place,
    greet=greet,
    either=number | text | st.none(),
    many_kinds=st.binary(max_size=4)
    | st.sets(number, max_size=3)
    | st.lists(text, max_size=3)
    | greet
    | st.sampled_from(Color),
    choice=st.sampled_from(["a", 1]),
    term=number.map(Term),
    native=native,
    sequence=st.lists(number, max_size=3),
    mapping=st.dictionaries(text, st.booleans(), max_size=3),
    later=st.none() | st.builds(Later, box),
)


def over_the_wire(message):
    wire = msgspec.json.encode(encode(message))
    return TypeRegistry([type(message)]).decode(msgspec.json.decode(wire))


# Value semantics


def test_a_message_takes_positional_and_keyword_arguments():
    assert Loud("Ada", 3) == Loud(name="Ada", volume=3) == Loud("Ada", volume=3)
    assert Loud("Ada").volume == 11


def test_messages_are_equal_by_value_and_type():
    assert Greet("Ada") == Greet("Ada")
    assert Greet("Ada") != Greet("Bob")
    assert Loud("Ada", 11) != Greet("Ada")
    assert len({Greet("Ada"), Greet("Ada"), Greet("Bob")}) == 2


def test_the_repr_of_a_message_evaluates_to_an_equal_message():
    message = Loud("Ada", volume=3)
    assert repr(message) == "Loud(name='Ada', volume=3)"
    assert eval(repr(message)) == message


def test_a_message_is_immutable():
    message = Greet("Ada")
    with pytest.raises(AttributeError, match="name"):
        message.name = "Bob"
    with pytest.raises(AttributeError, match="name"):
        del message.name
    assert message == Greet("Ada")


def test_a_message_may_have_methods():
    class Point(Message):
        x: int
        y: int

        def norm(self):
            return self.x**2 + self.y**2

    assert over_the_wire(Point(3, 4)).norm() == 25


def test_a_timer_is_a_value_but_not_a_message():
    class Retry(Timer):
        attempt: int = 1

    assert Retry() == Retry(1) != Retry(2)
    assert repr(Retry()) == "Retry(attempt=1)"
    assert not isinstance(Retry(), Message)
    with pytest.raises(Mistake, match="attempt must be an int"):
        Retry("one")


def test_a_class_variable_is_not_a_field():
    class Stamp(Message):
        number: int
        FIRST: ClassVar[Any]

    Stamp.FIRST = Stamp(0)
    assert repr(Stamp.FIRST) == "Stamp(number=0)"


def test_custom_validation_also_runs_on_decoded_messages():
    class Positive(Message):
        amount: int

        def __post_init__(self):
            super().__post_init__()
            if self.amount <= 0:
                raise Mistake("amount must be above 0.")

    assert over_the_wire(Positive(3)) == Positive(3)
    with pytest.raises(Mistake, match="above 0"):
        Positive(0)
    with pytest.raises(DecodeError, match="above 0"):
        TypeRegistry([Positive]).decode({"type": "Positive", "body": {"amount": 0}})


# Encoding


@pytest.mark.slow
@given(everything)
def test_a_round_trip_preserves_the_values_and_types_of_all_fields(message):
    decoded = over_the_wire(message)
    assert decoded == message
    for field in dataclasses.fields(message):
        sent, received = getattr(message, field.name), getattr(decoded, field.name)
        assert type(received) is type(sent), field.name


@pytest.mark.slow
@given(st.sets(text, max_size=6), st.randoms())
def test_equal_sets_encode_to_equal_bytes(names, random):
    class Members(Message):
        names: set[str]

    shuffled = list(names)
    random.shuffle(shuffled)
    first, second = (msgspec.json.encode(encode(Members(set(order)))) for order in (sorted(names), shuffled))
    assert first == second


@pytest.mark.subprocess
def test_the_encoding_of_a_set_does_not_depend_on_the_hash_seed():
    script = (
        "import msgspec; from ds101 import Message; from ds101.model.messages import encode\n"
        "class Members(Message): names: set[tuple[str, int]]\n"
        f"names = {{(letter, 1) for letter in {string.ascii_letters!r}}}\n"
        "print(msgspec.json.encode(encode(Members(names))))"
    )
    runs = [
        subprocess.run([sys.executable, "-c", script], env={"PYTHONHASHSEED": seed}, capture_output=True, check=True)
        for seed in ("1", "2")
    ]
    assert runs[0].stdout == runs[1].stdout != b""


def test_a_message_inside_a_message_keeps_its_own_type():
    class Forward(Message):
        inner: Greet

    decoded = over_the_wire(Forward(Loud("Ada", 3)))
    assert type(decoded.inner) is Loud
    assert encode(Forward(Loud("Ada", 3)))["body"]["inner"]["type"] == "Loud"


def test_a_missing_field_is_an_error_unless_it_has_a_default():
    types = TypeRegistry([Loud])
    assert types.decode({"type": "Loud", "body": {"name": "Ada"}}) == Loud("Ada", 11)
    with pytest.raises(DecodeError, match="Loud is missing the field 'name'"):
        types.decode({"type": "Loud", "body": {"volume": 3}})


def test_a_message_without_fields_needs_no_body():
    assert TypeRegistry([Empty]).decode({"type": "Empty"}) == Empty()


@pytest.mark.parametrize(
    ("wire", "reason"),
    [
        ([], 'a message must have the form {"type": "...", "body": {...}}'),
        ({"type": 3}, 'a message must have the form {"type": "...", "body": {...}}'),
        ({"type": "Bye", "body": {}}, "'Bye' is not a known message type"),
        ({"type": "Greet", "body": []}, "the body of Greet must be a JSON object, not []"),
        ({"type": "Greet", "body": {"name": 3}}, "Greet: 3 is not a valid str"),
        ({"type": "Greet", "body": {"nam": "Ada"}}, "Greet has no field 'nam'"),
        ({"type": "Greet", "body": {}}, "Greet is missing the field 'name'"),
    ],
)
def test_malformed_data_is_rejected_with_a_reason(wire, reason):
    with pytest.raises(DecodeError) as error:
        TypeRegistry([Greet]).decode(wire)
    assert str(error.value) == reason


@given(st.sampled_from([field.name for field in dataclasses.fields(Everything)]), native)
def test_arbitrary_json_in_a_field_is_either_decoded_or_rejected(name, junk):
    wire = encode(EXAMPLE)
    wire["body"] |= {name: junk}
    try:
        decoded = TypeRegistry([Everything]).decode(wire)
    except DecodeError:
        return
    assert over_the_wire(decoded) == decoded


EXAMPLE = Everything(
    nothing=None, flag=True, count=1, share=0.5, text="", data=b"", numbers=[], pair=(1, ""), row=(), names=set(),
    fixed=frozenset(), table={}, by_number={}, color=Color.RED, rights=Rights.READ, place=Place(1),
    greet=Greet("Ada"), either=None, many_kinds=b"", choice="a", term=Term(1), native=None, sequence=[], mapping={},
    later=None,
)  # fmt: skip


# Validation on construction

INVALID = [
    (int, "3", "Sample.x must be an int, but it is '3' (a str)."),
    (int, True, "x must be an int, but it is True (a bool)."),
    (int, 3.0, "x must be an int, but it is 3.0 (a float)."),
    (bool, 1, "x must be a bool, but it is 1 (an int)."),
    (str, None, "x must be a str, but it is None."),
    (str, "\ud800", "x must be a str, but it is '\\ud800', which would not survive JSON encoding."),
    (float, float("inf"), "x must be a float, but it is inf, which would not survive JSON encoding."),
    (float, float("nan"), "x must be a float, but it is nan, which would not survive JSON encoding."),
    (float, 10**400, "x must be a float, but it is 1000"),
    (bytes, bytearray(b"a"), "x must be bytes, but it is bytearray(b'a') (a bytearray)."),
    (list[int], (1,), "x must be a list[int], but it is (1,) (a tuple)."),
    (list[int], [1, "a"], "x[1] must be an int, but it is 'a' (a str)."),
    (list[list[float]], [[float("inf")]], "x[0][0] must be a float, but it is inf, which would not survive"),
    (list[Place] | None, [Place(1), Place(None)], "x[1].x must be an int, but it is None."),
    (list[int] | list[str], [1, "a"], "x must be a list[int] | list[str], but it is [1, 'a']."),
    (tuple[int, str], (1,), "x must be a tuple[int, str], but it is (1,)."),
    (tuple[int, str], (1, 2), "x[1] must be a str, but it is 2 (an int)."),
    (dict[str, int], {1: 1}, "x must be a dict[str, int], but it is {1: 1}."),
    (dict[str, int], {"a": None}, "x['a'] must be an int, but it is None."),
    (set[int], {1, True + 1, "a"}, "x must be a set[int]"),
    (set[float], {1, 2.5}, "All elements of a set must have the same type."),
    (set, {1, "a"}, "All elements of a set must have the same type."),
    (Color, "RED", "x must be a Color, but it is 'RED' (a str)."),
    (Place, (1, 2), "x must be a Place, but it is (1, 2) (a tuple)."),
    (Place, Place("1"), "x.x must be an int, but it is '1' (a str)."),
    (Greet, Empty(), "x must be a Greet, but it is Empty() (an Empty)."),
    (int | None, "a", "x must be an int | None, but it is 'a' (a str)."),
    (Literal["a", "b"], "c", "x must be a Literal['a', 'b'], but it is 'c' (a str)."),
    (object, (1, b"a"), "x[1] must be plain data, but it is b'a'. Use strings, finite numbers, booleans, None, lists"),
    (object, Place(1), "x must be plain data, but it is Place(x=1, y=0.0)."),
    (Any, {"last": {"c1": (1, Greet("Ada"))}}, "x['last']['c1'][1] must be plain data, but it is Greet(name='Ada')."),
    (Any, [{b"a": 1}], "x[0] (a key) must be plain data, but it is b'a'."),
    (Any, {"seen": {1, b"a"}}, "x['seen'] (an element) must be plain data, but it is b'a'."),
]


@pytest.mark.parametrize(("annotation", "value", "expected"), INVALID)
def test_a_value_that_does_not_match_its_annotation_is_rejected_on_construction(annotation, value, expected):
    cls = type("Sample", (Message,), {"__annotations__": {"x": annotation}})
    with pytest.raises(Mistake) as raised:
        cls(value)
    assert expected in str(raised.value)
    assert str(raised.value).endswith(".")


def test_a_field_without_an_annotation_is_rejected_when_the_class_is_defined():
    with pytest.raises(Mistake) as raised:

        class Move(Message):
            amount = 10

    assert str(raised.value) == "Move.amount has no type annotation. Write `amount: int = 10`."


def test_a_mutable_default_is_rejected_when_the_class_is_defined():
    with pytest.raises(Mistake) as raised:

        class Move(Message):
            path: list[int] = []  # noqa: RUF012

    assert str(raised.value) == (
        "The default of Move.path is a list, which all messages would share. "
        "Remove the default, and always pass a value."
    )


def test_the_error_for_an_unsupported_field_type_lists_the_supported_ones():
    import threading

    class Locked(Message):
        lock: threading.Event

    with pytest.raises(Mistake, match=r"^In Locked: A message field can't have the type Event\. Use None, bool, int"):
        Locked(threading.Event())


def test_rerunning_a_cell_may_add_a_nested_class_that_an_annotation_uses():
    class Store:
        """The class from an earlier run of the cell."""

    def cell(Store):  # noqa: N803  # The name still refers to the old class while the new one is being defined.
        class Note(Message):
            color: "Store.Color"

        return Note

    assert cell(Store).__name__ == "Note"


def test_an_annotation_with_an_undefined_name_is_an_error():
    class Lost(Message):
        what: "Nowhere"  # noqa: F821

    with pytest.raises(Mistake, match="Lost is annotated with 'Nowhere', which is not defined"):
        Lost(3)


# Sending classes to other processes


def test_two_classes_with_the_same_name_are_rejected():
    types = TypeRegistry([Greet])
    redefined = type("Greet", (Message,), {"__annotations__": {"name": str}})
    types.add(Greet)
    with pytest.raises(Mistake, match="There are two different classes called Greet"):
        types.add(redefined)


def test_a_class_can_be_pickled_after_ds101_and_msgspec_have_used_it():
    class Local(Message):
        name: str
        color: Color

    message = Local("Ada", Color.RED)
    assert over_the_wire(message) == message
    assert msgspec.json.decode(msgspec.json.encode(message), type=Local) == message
    assert cloudpickle.loads(dump(message)) == message
    assert msgspec.json.decode(msgspec.json.encode(message), type=Local) == message, "pickling broke msgspec's cache"
    assert cloudpickle.loads(dump(Local)) is Local


@pytest.mark.subprocess
def test_a_class_works_the_same_way_in_another_process():
    class Local(Message):
        name: str
        inner: "Later | None" = None

    data = dump((Local, Local("Ada", Later(Box([Place(1)])))))
    script = (
        "import dataclasses, sys, cloudpickle; cls, message = cloudpickle.loads(sys.stdin.buffer.read())\n"
        "from ds101 import Mistake\n"
        "assert [field.default for field in dataclasses.fields(cls)] == [dataclasses.MISSING, None]\n"
        "assert isinstance(message, cls) and message == cls('Ada', message.inner), message\n"
        "try: cls(3)\n"
        "except Mistake as mistake: print(mistake)"
    )
    result = subprocess.run([sys.executable, "-c", script], input=data, capture_output=True, check=False)
    assert result.stderr == b""
    assert result.stdout.splitlines() == [b"Local.name must be a str, but it is 3 (an int)."]


def test_an_empty_class_that_unpickling_left_behind_does_not_replace_the_real_one():
    class Command(Message):
        pass

    class Skip(Command):
        pass

    class Carry(Message):
        command: Command

    with gc_paused():
        cloudpickle.loads(dump(Skip))
        assert len(Command.__subclasses__()) == 2
        assert over_the_wire(Carry(Skip())) == Carry(Skip())


def test_a_subclass_that_no_node_mentions_does_not_clash_with_a_type_that_they_use():
    class Command(Message):
        pass

    def define_part():
        class Part(Message):
            pass

        return Part

    OldPart, Part = define_part(), define_part()  # noqa: N806

    class Forgotten(Command):
        part: OldPart

    class Carry(Message):
        command: Command

    class Carrier(Node):
        @on(Carry, Part)
        def receive(self, message, sender):
            pass

    types = discover_types(Carrier)
    assert types["Part"] is Part
    assert types["Forgotten"] is Forgotten
