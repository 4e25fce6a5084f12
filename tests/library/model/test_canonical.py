"""Equal values have the same canonical form, different values have different forms, and decoding inverts encoding."""

import re
import subprocess
import sys
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass
from datetime import date
from enum import Enum, IntFlag
from fractions import Fraction
from typing import Any, NamedTuple

import cloudpickle
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ds101 import Message, Mistake
from ds101.canonical import Codec
from ds101.canonical.binary import from_bytes, snapshot, to_bytes
from ds101.labs.lab06 import Write
from ds101.model.frozen import freeze


class Color(Enum):
    RED = "red"


class Flags(IntFlag):
    A = 1
    B = 2


class Pair(NamedTuple):
    left: int
    right: str


@dataclass
class Entry:
    term: int
    commands: list[str]


@dataclass(frozen=True, slots=True)
class Small:
    value: int


class Note(Message):
    text: str
    tags: list[str]


VALUES: list[Any] = [
    None, True, 1, 1.0, 0.0, -0.0, float("inf"), "1", b"1", (), [], {}, set(), frozenset(), (1, [2, {3: {4}}]),
    Color.RED, Flags.A | Flags.B, Pair(1, "a"), (1, "a"), Entry(1, ["x"]), Small(3), Note("hello", ["a"]),
    Counter("abca"), defaultdict(list, {"a": [1]}), OrderedDict(b=1, a=2), deque([1, 2], maxlen=3), Fraction(1, 3),
    date(2024, 2, 29), bytearray(b"x"), 1j, range(3), {frozenset({2, 1}): "a", None: "b", 3: "c"}, Entry, len,
    freeze({"a": [1, {2}]}, "no"), re.compile("n[0-9]"),
]  # fmt: skip


@pytest.mark.parametrize("value", VALUES, ids=repr)
@pytest.mark.parametrize("perturbed", [False, True])
def test_decoding_returns_the_encoded_value(value: Any, perturbed: bool):
    codec = Codec()
    form = codec.encode(value)
    decoded = codec.decode(form, perturbed)
    assert type(decoded) is type(value)
    assert decoded == value
    assert codec.encode(decoded) == form
    assert isinstance(hash(form), int)


def test_different_values_have_different_forms():
    codec = Codec()
    forms = [codec.encode(value) for value in VALUES]
    assert len(set(forms)) == len(VALUES)


atoms = st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False) | st.text(max_size=3) | st.binary()
hashables = st.recursive(atoms, lambda inner: st.tuples(inner, inner) | st.frozensets(inner, max_size=3), max_leaves=4)
values = st.recursive(
    atoms,
    lambda inner: (
        st.lists(inner, max_size=3)
        | st.dictionaries(hashables, inner, max_size=3)
        | st.sets(hashables, max_size=4)
        | st.tuples(inner, inner)
    ),
    max_leaves=12,
)


@given(values, st.booleans())
def test_decoding_is_the_inverse_of_encoding(value: Any, perturbed: bool):
    codec = Codec()
    form = codec.encode(value)
    decoded = codec.decode(form, perturbed)
    assert decoded == value
    assert codec.encode(decoded) == form


@given(st.lists(hashables, unique=True, max_size=6), st.randoms(use_true_random=False))
def test_the_insertion_order_of_a_set_or_dict_does_not_matter(elements: list[Any], random: Any):
    codec, shuffled = Codec(), elements[:]
    random.shuffle(shuffled)
    assert codec.encode(set(elements)) == codec.encode(set(shuffled))
    assert codec.encode(dict.fromkeys(elements)) == codec.encode(dict.fromkeys(shuffled))


def test_the_keeps_order_option_makes_dict_order_significant():
    codec = Codec(keeps_order=True)
    assert codec.encode({"b": 1, "a": 2}) != codec.encode({"a": 2, "b": 1})
    assert list(codec.decode(codec.encode({"b": 1, "a": 2}), perturbed=True)) == ["b", "a"]


@pytest.mark.parametrize("size", [2, 3, 8, 30])
@pytest.mark.parametrize("element", [str, lambda name: (1, name)], ids=["strings", "tuples"])
def test_a_perturbed_set_of_strings_starts_with_another_element_whatever_the_hashes(size, element):
    codec = Codec()
    for sample in range(300):
        form = codec.encode({element(f"{sample}.{index}") for index in range(size)})
        usual, perturbed = codec.decode(form), codec.decode(form, perturbed=True)
        assert perturbed == usual
        assert next(iter(perturbed)) != next(iter(usual))


def test_a_perturbed_set_of_small_integers_keeps_its_order():
    codec = Codec()
    assert list(codec.decode(codec.encode({1, 2, 3}), perturbed=True)) == [1, 2, 3]


def test_aliasing_is_preserved():
    codec, shared = Codec(), [1]
    value = {"a": shared, "b": [shared], "c": Entry(1, shared), "d": {"x": shared}}
    decoded = codec.decode(codec.encode(value))
    assert decoded["a"] is decoded["b"][0] is decoded["c"].commands is decoded["d"]["x"]
    assert codec.encode(value) != codec.encode({"a": [1], "b": [[1]], "c": Entry(1, [1]), "d": {"x": [1]}})


def test_a_read_only_list_stays_read_only():
    codec = Codec()
    decoded = codec.decode(codec.encode(freeze([1], "Make a copy.")))
    with pytest.raises(Mistake, match="Make a copy"):
        decoded.append(2)


def test_a_defaultdict_may_have_a_factory_that_is_not_a_closure():
    def started() -> dict[str, Any]:
        return defaultdict(lambda: ({}, [Entry]), a=1)

    codec = Codec()
    form = codec.encode(started())
    assert codec.encode(started()) == codec.encode(cloudpickle.loads(cloudpickle.dumps(started()))) == form
    assert codec.encode(defaultdict(lambda: ({}, [Small]), a=1)) != form
    assert codec.decode(form)["b"] == ({}, [Entry])


NOT_COMPARABLE = {
    "function": lambda: 1,
    "function in a list": [lambda: 1],
    "bound method": VALUES.append,
    "class method": date.today,
    "generator": (x for x in ()),
    "defaultdict with a method": defaultdict(VALUES.copy),
}


@pytest.mark.parametrize("value", NOT_COMPARABLE.values(), ids=NOT_COMPARABLE)
def test_a_value_that_cannot_be_compared_is_rejected(value: Any):
    with pytest.raises(Mistake, match="A node can't keep"):
        Codec().encode(value)


@pytest.mark.subprocess
def test_canonical_values_are_the_same_in_every_interpreter():
    script = (
        "from ds101.canonical import Codec\n"
        "print(Codec().encode({'s': {'ape', 'bee', 'cat', 'dog', 'eel'}, 'd': {'y': {None, 'a', 1}, 'x': 0.5}}))"
    )
    outputs = {
        subprocess.run([sys.executable, "-c", script], env={"PYTHONHASHSEED": seed}, capture_output=True).stdout
        for seed in ("0", "5")
    }
    assert len(outputs) == 1
    assert outputs.pop().startswith(b"('d', 'd', ('d', 'x', ('f', 0.5), 'y', ('s', ")


def test_a_class_that_its_module_does_not_export_survives_a_round_trip():
    classes = [type(None), type(len), type(lambda: 0), type(...)]
    assert from_bytes(to_bytes(classes)) == classes


def test_a_snapshot_keeps_the_identity_of_an_immutable_dataclass():
    message = Write("text", 1, "ada")
    first, second = from_bytes(snapshot([message, message])[0])
    assert first is second
    assert first == message


@given(st.lists(st.integers(0, 100), max_size=30), st.lists(st.integers(0, 100), max_size=30))
def test_a_snapshot_is_exact_only_if_its_sets_keep_their_order(added, removed):
    original = set(added)
    for element in removed:
        original.discard(element)
    data, is_exact = snapshot(original)
    assert from_bytes(data) == original
    assert not is_exact or list(from_bytes(data)) == list(original)
    assert is_exact or len(added) > 1
