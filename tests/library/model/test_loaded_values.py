"""Changing a value that came from storage names the attribute, the line that loaded it, and the remedy."""

import copy

import pytest

from ds101 import Call, Cluster, Message, Node, NodeError, Simulation, explore, on


class Add(Message):
    pass


class ShallowCopy(Node):
    def start(self):
        self.other = self.storage.get("other", [])
        self.state = dict(self.storage.get("snapshot", {"values": {}}))

    @on(Add)
    def add(self, message, sender):
        self.storage["snapshot"] = self.state
        self.state["values"]["seat"] = "Ada"
        self.send(sender, Add())


class DeepCopy(ShallowCopy):
    def start(self):
        self.state = copy.deepcopy(self.storage.get("snapshot", {"values": {}}))


class LoadedInALoop(Node):
    def start(self):
        self.storage["entry 0"] = {"acks": []}
        self.term = self.storage.get("term", 0)
        self.recover()

    def recover(self):
        self.entries = []
        while f"entry {len(self.entries)}" in self.storage:
            entry = self.storage[f"entry {len(self.entries)}"]
            self.entries.append(entry)

    @on(Add)
    def add(self, message, sender):
        acknowledge(self.entries[0], sender)


def acknowledge(entry, sender):
    entry["acks"].append(sender)


class LocalVariable(Node):
    @on(Add)
    def add(self, message, sender):
        votes = self.storage.get("votes", [])
        votes.append(sender)


class Direct(Node):
    def start(self):
        self.storage["votes"] = []
        self.votes = self.storage["votes"]

    @on(Add)
    def add(self, message, sender):
        self.storage["votes"].append(sender)


def error_of(node_class, runtime=Simulation):
    with runtime(node_class, n=1) as world, pytest.raises(NodeError) as raised:
        world.call("n1", Add())
    return str(raised.value)


@pytest.mark.parametrize(
    ("node_class", "subject", "line"),
    [
        (ShallowCopy, "self.state holds a value", 'in start:  self.state = dict(self.storage.get("snapshot"'),
        (LoadedInALoop, "self.entries holds a value", 'in recover:  entry = self.storage[f"entry'),
        (LocalVariable, "This value can't be changed", 'in add:  votes = self.storage.get("votes"'),
    ],
)
def test_the_error_says_where_the_value_came_from(node_class, subject, line):
    message = error_of(node_class)
    assert subject in message
    assert "copy.deepcopy" in message
    assert line in message.partition("was loaded in")[2].partition("It happened in")[0]


@pytest.mark.cluster
def test_all_runtimes_give_the_same_explanation():
    explanation = error_of(ShallowCopy).partition("Mistake: ")[2].partition(" It happened in")[0]
    assert explanation in error_of(ShallowCopy, Cluster)
    result = explore(ShallowCopy, 1, clients={"ada": [Call("n1", Add())]}, network="multiset")
    assert explanation in result.violation.why


def test_a_change_through_the_storage_itself_names_no_attribute():
    assert "self.storage['votes'] can't be changed in place. Modify a copy" in error_of(Direct)


def test_the_suggested_remedy_works():
    with Simulation(DeepCopy, n=1) as world:
        world.call("n1", Add())
        world.crash("n1")
        world.restart("n1")
        world.call("n1", Add())
        assert world.state("n1")["state"] == {"values": {"seat": "Ada"}}
