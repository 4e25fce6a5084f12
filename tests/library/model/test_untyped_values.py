"""Fields of type `Any` carry every built-in collection, and leave the encoding of JSON data as it was."""

from typing import Any

import msgspec
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ds101.model.field_codecs import DecodeError, codec_of
from ds101.model.untyped_values import TYPES_BY_TAG

SCALARS = st.none() | st.booleans() | st.integers() | st.text(max_size=2) | st.sampled_from([*TYPES_BY_TAG, 0.5])
HASHABLES = st.recursive(SCALARS, lambda items: st.tuples(items, items) | st.frozensets(items), max_leaves=4)
VALUES = st.recursive(
    HASHABLES | st.sets(HASHABLES, max_size=3),
    lambda items: st.lists(items) | st.tuples(items) | st.dictionaries(HASHABLES, items, max_size=2),
    max_leaves=6,
)


def types_in(value):
    if isinstance(value, dict):
        return dict, [(types_in(key), types_in(item)) for key, item in value.items()]
    if isinstance(value, set | frozenset):
        return type(value), sorted(repr(types_in(item)) for item in value)
    return (type(value), [types_in(item) for item in value]) if isinstance(value, list | tuple) else type(value)


@pytest.mark.extended
@pytest.mark.slow
@settings(max_examples=200)
@given(VALUES, st.sampled_from([Any, Any | None, str | dict | object]))
def test_a_value_arrives_equal_and_with_the_same_types(value, annotation):
    codec = codec_of(annotation)
    assert codec.accepts(value)
    arrived = codec.decode(msgspec.json.decode(msgspec.json.encode(codec.encode(value))))
    assert (arrived, types_in(arrived)) == (value, types_in(value))


@pytest.mark.parametrize("annotation", [Any, dict, dict | str, dict[str, list] | None])
def test_json_data_is_sent_as_it_is(annotation):
    assert codec_of(annotation).encode({"a": [1, None]}) == {"a": [1, None]}


def test_a_dict_that_looks_like_a_tag_arrives_as_a_dict():
    codec = codec_of(Any)
    assert codec.decode(codec.encode({"$tuple": [1]})) == {"$tuple": [1]}


@pytest.mark.parametrize("wire", [{"$set": [[1]]}, {"$tuple": 1}, {"$dict": [1]}, {"$dict": [[1, 2, 3]]}])
def test_a_malformed_collection_is_a_decoding_error(wire):
    with pytest.raises(DecodeError):
        codec_of(Any).decode(wire)
