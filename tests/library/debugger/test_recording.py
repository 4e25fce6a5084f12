"""Recording the steps of a run, whatever its nodes keep in their state."""

from collections import defaultdict, deque, namedtuple
from dataclasses import dataclass
from enum import Enum
from functools import wraps

import pytest
from debugger_samples import eventful_run

from ds101 import Message, Node, Simulation, on
from ds101.debugger import record
from ds101.debugger.state_summary import describe_changes, summarize
from ds101.examples.shop import Ask
from ds101.model import stable_text
from ds101.model.stable_text import stable_repr

Pair = namedtuple("Pair", "term index")


class Role(Enum):
    FOLLOWER, LEADER = 1, 2


@dataclass(slots=True)
class Entry:
    term: int


class Peer:
    __slots__ = ("others", "unset")


class Unprintable:
    def __repr__(self):
        raise ValueError


class Batch(Message):
    items: list[int]


def recorded(node, **options):
    def run():
        with Simulation(node, n=1, seed=1) as world:
            world.wait(1)
            return world.trace

    return record(run, **options)


def code_of(recording, lines):
    return [recording.sources[line.file].lines[line.number - 1].strip() for line in lines]


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (defaultdict(set, a={2, 1}, b=set()), "{'a': {1, 2}, 'b': {}}"),
        (deque([(1,), ()]), "[(1,), ()]"),
        ([Pair(1, 2), Entry(3), Role.LEADER], "[Pair(term=1, index=2), Entry(term=3), <Role.LEADER: 2>]"),
        (Peer(), "Peer()"),
        (Unprintable(), "<Unprintable that cannot be shown (ValueError)>"),
    ],
    ids=["defaultdict", "deque", "records", "slots", "failing repr"],
)
def test_a_value_is_shown_by_its_contents(value, text):
    assert stable_repr(value) == text


def test_objects_that_refer_to_each_other_are_each_shown_once():
    peers = [Peer() for _ in range(20)]
    for peer in peers:
        peer.others = list(peers)
    assert stable_repr(peers).count("others=") == len(peers)


def test_only_the_beginning_of_a_huge_value_is_shown(monkeypatch):
    monkeypatch.setattr(stable_text, "MAX_PARTS", 3)
    assert stable_repr(list(range(10))) == "[0, 1, 2, ...]"
    nested = [0]
    for _ in range(60):
        nested = [nested, nested]
    assert len(stable_repr(nested)) < 1_000


def test_a_summary_is_not_affected_by_later_changes():
    state = {"role": Role.FOLLOWER, "last": Pair(2, 1), "entry": Entry(1), "votes": {"a": [1]}, "queue": deque([1])}
    before = summarize(state)
    state["entry"].term += 1
    state["votes"]["a"].append(2)
    state["queue"].clear()
    assert list(describe_changes(before, summarize(state | {"role": Role.LEADER, "last": Pair(1, 1)}))) == [
        "`self.role` became Role.LEADER",
        "`self.last.term` fell",
        "`self.entry.term` rose",
        "an entry of `self.votes` grew",
        "`self.queue` shrank",
    ]


def test_a_step_has_its_changes_its_output_and_the_line_of_each_send(capsys):
    recording = eventful_run()
    step = next(step for step in recording.steps if step.event.type == "Add")
    assert step.attributes == step.storage | {"items": ("[]", "['tea']")}
    assert (step.trigger, step.printed, step.has_notes) == ("Add(item='tea')", "adding tea\n", True)
    lines = [send.line for send in step.sends]
    assert code_of(recording, lines) == ["self.broadcast(Copy(add.item))", "self.send(client, Added())"]
    assert capsys.readouterr().out == ""


def test_decorators_and_generators_are_traced_and_a_message_is_shown_as_it_arrived():
    def counted(handler):
        @wraps(handler)
        def wrapper(self, batch, sender):
            self.calls = 1
            handler(self, batch, sender)

        return wrapper

    class Draining(Node):
        def start(self):
            self.send(self.id, Batch([1, 2]))

        def drain(self, items):
            while items:
                yield items.pop()

        @on(Batch)
        @counted
        def receive(self, batch, sender):
            self.total = sum(self.drain(batch.items))

    recording = recorded(Draining)
    step = recording.steps[-1]
    assert step.trigger == "Batch(items=[1, 2])"
    assert {"self.calls = 1", "yield items.pop()"} < set(code_of(recording, step.lines))
    assert step.attributes == {"calls": (None, "1"), "total": (None, "3")}


def test_the_generated_methods_of_an_examples_message_are_not_listed():
    class Asking(Node):
        def start(self):
            self.question = Ask("apple")

    assert [function.file for function in recorded(Asking).steps[0].functions] == [__file__]


def test_a_run_is_cut_short_at_the_deadline():
    started = []

    class Starting(Node):
        def start(self):
            started.append(self.id)

    with pytest.raises(TimeoutError, match="too long"):
        recorded(Starting, deadline=0)
    assert not started
