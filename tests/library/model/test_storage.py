"""Storage: durable assignments, reads that return copies, and the journal on disk."""

import enum
import os
import threading
from collections import Counter, deque
from dataclasses import dataclass

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ds101 import Message, Mistake, Node, explore
from ds101.cluster.journal import Journal
from ds101.introspection.pickler import dumps, dumps_if_plain
from ds101.labs.lab13 import Entry as LogEntry
from ds101.labs.lab13 import Log, Request
from ds101.model.storage import Storage


class Vote(Message):
    term: int
    names: list[str]


class Role(enum.Enum):
    LEADER = 1


@dataclass
class Entry:
    term: int


values = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False) | st.text() | st.binary(),
    lambda inner: (
        st.lists(inner, max_size=3)
        | st.lists(inner, max_size=3).map(tuple)
        | st.dictionaries(st.text(max_size=3) | st.integers(), inner, max_size=3)
        | st.sets(st.integers() | st.text(max_size=2), max_size=3)
    ),
    max_leaves=8,
)


@pytest.fixture
def saved():
    return {}


@pytest.fixture
def storage(saved):
    return Storage(lambda key, data: saved.__setitem__(key, data))


@given(values)
def test_a_stored_value_can_be_read_back_even_after_a_restart(value):
    disk = {}
    storage = Storage(disk.__setitem__)
    storage["key"] = value
    assert storage["key"] == value
    assert Storage(disk.__setitem__, disk)["key"] == value


def test_an_assignment_is_saved_before_it_returns(storage, saved):
    storage["term"] = 3
    before = saved["term"]
    storage["term"] = 4
    assert saved["term"] != before


def test_modifying_the_assigned_object_does_not_change_the_stored_value(storage):
    names = ["n1"]
    storage["names"] = names
    names.append("n2")
    assert storage["names"] == ["n1"]


@pytest.mark.parametrize(
    ("value", "change"),
    [
        ([1], lambda stored: stored.append(2)),
        ([1], lambda stored: stored.__setitem__(0, 2)),
        ([2, 1], lambda stored: stored.sort()),
        ([1], lambda stored: stored.clear()),
        ([1], lambda stored: stored.__iadd__([2])),
        ({"a": 1}, lambda stored: stored.update(b=2)),
        ({"a": 1}, lambda stored: stored.__setitem__("b", 2)),
        ({"a": 1}, lambda stored: stored.pop("a")),
        ({"a": 1}, lambda stored: stored.setdefault("b", 2)),
        ({1}, lambda stored: stored.add(2)),
        ({1}, lambda stored: stored.discard(1)),
        ({1}, lambda stored: stored.__ior__({2})),
        ([[1]], lambda stored: stored[0].append(2)),
        ({"log": [1]}, lambda stored: stored["log"].append(2)),
        (([1],), lambda stored: stored[0].append(2)),
        ([{"a": {1}}], lambda stored: stored[0]["a"].add(2)),
    ],
)
def test_a_change_in_place_is_refused_after_the_handler(storage, value, change):
    storage["key"] = value
    change(storage["key"])
    assert storage["key"] == value
    with pytest.raises(Mistake) as raised:
        storage.end_loans({})
    assert str(raised.value) == (
        "A change to the value from self.storage['key'] would be lost. A read returns a copy, so assign it back after "
        "the change, as in `self.storage['key'] = value`. "
        "If the change is only scratch work, wrap the read in `copy.deepcopy(...)`."
    )
    assert storage["key"] == value


def test_a_value_that_was_read_acts_like_the_original_and_can_be_copied(storage):
    storage["log"] = [1, 2]
    storage["votes"] = {"n1": {1}}
    assert isinstance(storage["log"], list)
    assert [*storage["log"], 3] == storage["log"] + [3] == [1, 2, 3]
    copy = list(storage["log"])
    copy.append(3)
    storage["log"] = copy
    assert storage["log"] == [1, 2, 3]
    assert dict(storage["votes"]) == {"n1": {1}}
    storage["log"] = storage["log"] + [4]
    assert storage["log"] == [1, 2, 3, 4]


@pytest.mark.parametrize(
    "value", [deque([1, 2]), bytearray(b"ab"), Counter("aab"), Entry(1), Vote(1, ["n1"]), Role.LEADER]
)
def test_modifying_an_object_that_was_read_does_not_change_the_stored_one(storage, value):
    storage["key"] = value
    first = storage["key"]
    assert first == value
    assert type(first) is type(value)
    for change in (
        lambda: first.append(3),
        lambda: first.update("b"),
        lambda: setattr(first, "term", 9),
        lambda: first.names.append("n2"),
    ):
        try:
            change()
        except AttributeError:
            continue
    assert storage["key"] == value


def test_a_change_to_a_default_is_refused_too(storage):
    assert storage.get("term") is None
    assert storage.get("term", 0) == 0
    for read in storage.get, storage.setdefault:
        read("log", []).append(1)
        with pytest.raises(Mistake, match=r"self\.storage\['log'\] would be lost"):
            storage.end_loans({})


def test_storage_is_a_mapping_with_string_keys(storage, saved):
    storage["b"], storage["a"] = 2, 1
    assert list(storage) == ["a", "b"]
    assert len(storage) == 2
    assert "a" in storage
    assert dict(storage) == {"a": 1, "b": 2}
    assert repr(storage) == "Storage({'a': 1, 'b': 2})"
    assert storage.pop("a") == 1
    assert "a" not in storage
    assert saved["a"] is None
    with pytest.raises(KeyError):
        storage["a"]
    with pytest.raises(KeyError):
        del storage["a"]


def test_a_key_that_is_not_a_string_is_rejected_with_a_suggestion(storage):
    with pytest.raises(Mistake) as raised:
        storage[3] = "x"
    assert str(raised.value) == "Storage keys must be strings, but the key is 3. Use str(key) to write and to read."
    assert list(storage) == []


def test_an_uncopyable_value_is_rejected_and_the_old_value_remains(storage, saved):
    storage["key"] = 1
    before = dict(saved)
    for value in (threading.Lock(), [lambda: None], {"a": (number for number in ())}):
        with pytest.raises(
            Mistake, match=r"^self.storage\['key'\](\[0\]|\['a'\])? holds an? \w+, which a node can't keep"
        ):
            storage["key"] = value
    assert storage["key"] == 1
    assert saved == before


@given(values)
def test_the_fast_pickler_writes_the_same_bytes_as_the_general_one(value):
    log = Log(entries=(LogEntry(1, Request("ada", 1, "x", "a")), value))
    assert dumps_if_plain(log) == dumps(log)


def test_the_fast_pickler_handles_each_definition_of_a_users_dataclass(storage):
    for _ in range(2):

        @dataclass(frozen=True)
        class Entry:
            value: object

        entries = [Entry(1), Entry(Entry("a")), Log(entries=()), Entry]
        assert dumps_if_plain(entries, user_classes=True) == dumps(entries)
        assert dumps_if_plain(entries) is None
        storage["key"] = Entry(1)
        assert isinstance(storage["key"], Entry)
        with pytest.raises(Mistake, match="which a node can't keep"):
            storage["key"] = Entry(os.path.join)


@pytest.mark.parametrize(
    "uncopyable", [threading.Lock(), lambda: None, os.path.join], ids=["lock", "lambda", "function"]
)
def test_an_uncopyable_value_inside_an_importable_dataclass_is_rejected(storage, uncopyable):
    with pytest.raises(Mistake, match="which a node can't keep"):
        storage["key"] = Log(entries=(uncopyable,))


def test_a_failed_write_leaves_the_old_value(saved):
    def save(key, data):
        if data is None or key in saved:
            raise OSError("No space left on device")
        saved[key] = data

    storage = Storage(save)
    storage["key"] = 1
    for change in (lambda: storage.__setitem__("key", 2), lambda: storage.__delitem__("key")):
        with pytest.raises(OSError, match="No space"):
            change()
        assert storage["key"] == 1


# The journal on disk


@pytest.fixture
def disk(tmp_path):
    path = tmp_path / "disk"
    path.touch()
    return path


def test_a_journal_returns_the_last_value_of_each_key(disk):
    journal = Journal(str(disk))
    journal.save("a", b"1")
    journal.save("b", b"2")
    journal.save("a", b"3")
    journal.save("b", None)
    journal.save("c", b"")
    assert Journal(str(disk)).read() == {"a": b"3", "c": b""}


def test_a_journal_also_works_with_an_open_file_descriptor(disk):
    descriptor = os.open(disk, os.O_RDWR)
    try:
        Journal(descriptor).save("a", b"1")
        assert Journal(descriptor).read() == {"a": b"1"}
    finally:
        os.close(descriptor)


def test_a_truncated_record_is_ignored_whatever_its_length(disk):
    journal = Journal(str(disk))
    journal.save("a", b"1")
    intact_size = disk.stat().st_size
    journal.save("a", b"2" * 20)
    content = disk.read_bytes()
    for length in range(intact_size, len(content)):
        disk.write_bytes(content[:length])
        assert Journal(str(disk)).read() == {"a": b"1"}
    disk.write_bytes(content)
    assert Journal(str(disk)).read() == {"a": b"2" * 20}


def test_the_next_incarnation_overwrites_a_truncated_record(disk):
    journal = Journal(str(disk))
    journal.save("a", b"1")
    journal.save("a", bytes(20))
    disk.write_bytes(disk.read_bytes()[:-7])
    second = Journal(str(disk))
    second.read()
    second.save("b", b"3")
    assert Journal(str(disk)).read() == {"a": b"1", "b": b"3"}


def test_a_partial_write_leaves_the_journal_unchanged(disk, monkeypatch):
    journal = Journal(str(disk))
    journal.save("a", b"1")
    write = os.write

    def fill_up(descriptor, data):
        if len(data) < 10:
            raise OSError("No space left on device")
        return write(descriptor, data[:-5])

    with monkeypatch.context() as patched:
        patched.setattr(os, "write", fill_up)
        with pytest.raises(OSError, match="No space"):
            journal.save("a", bytes(20))
    journal.save("b", b"2")
    assert Journal(str(disk)).read() == {"a": b"1", "b": b"2"}


LONG_LOG = Log().replace_after(0, [LogEntry(1, Request("ada", number, "x", "a")) for number in range(1, 100)])


@pytest.mark.parametrize("wrap", [lambda log: log, lambda log: (1, "n1", log), lambda log: {"term": 1, "log": log}])
def test_an_unchanged_immutable_value_is_written_again_without_being_encoded_again(wrap):
    writes = []
    storage = Storage(lambda _, data: writes.append(data))
    for log in (LONG_LOG, LONG_LOG, LONG_LOG.replace_after(98, [])):
        storage["raft"] = wrap(log)
        assert storage["raft"] == wrap(log)
    assert writes[1] is writes[0]


def test_a_large_value_that_has_changed_in_place_is_encoded_again():
    storage, vote, entries = Storage(lambda *_: None), Vote(1, []), list(LONG_LOG.entries)
    for name in ("n1", "n2", "n3"):
        vote.names.append(name)
        entries.pop()
        storage["nested"] = (LONG_LOG, vote)
        storage["outermost"] = entries
        assert storage["nested"][1].names[-1] == name
        assert storage["outermost"] == entries


class Table:
    def __init__(self, storage):
        self.storage = storage


def test_the_error_for_a_helper_that_keeps_the_storage_says_to_pass_it_as_an_argument():
    class Keeper(Node):
        def start(self):
            self.table = Table(self.storage)

    with pytest.raises(Mistake, match=r"self\.table\.storage holds the node's storage.* Pass `self\.storage`"):
        explore(Keeper, 1, invariants=lambda view: True)
