"""The worked examples in the docstrings of space.py and transitions.py describe what the code really does."""

from ds101 import Message, Node, on
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.duplicating_network_space import DuplicatingNetworkSpace
from ds101.explorer.spaces.initial_states import initial_runs
from ds101.explorer.spaces.space import StateFeatures
from ds101.explorer.spaces.transitions import START


class Ping(Message):
    pass


class Pong(Message):
    pass


class Vote(Message):
    pass


class Pinger(Node):
    def start(self):
        self.send("n2", Ping())

    @on(Pong)
    def ignore(self, pong, sender):
        pass


class Ponger(Node):
    @on(Ping)
    def answer(self, ping, sender):
        self.was_pinged = True
        self.send(sender, Pong())


class Voter(Node):
    def start(self):
        self.has_voted = True
        self.storage["term"] = 2
        self.send("n1", Vote())
        self.storage["vote"] = "n1"


def test_delivering_a_ping_changes_one_field_and_sets_one_message_bit():
    space = DuplicatingNetworkSpace({"n1": Pinger, "n2": Ponger}, {}, Budgets(), StateFeatures(), crashing=False)
    [run] = initial_runs(space)
    _, _, before = run[-1]
    assert before == 0x1_0000_0000_0000_0001_0000_0001

    [after] = space.successors(before, space.unpack(before))
    assert after == 0x3_0000_0000_0000_0002_0000_0001
    assert space.unpack(after) == (1, 2, 0)


def test_a_crash_within_a_handler_keeps_a_prefix_of_its_writes_and_sends_nothing_before_the_last_write():
    space = DuplicatingNetworkSpace({"n1": Voter}, {}, Budgets(crashes=1), StateFeatures(), crashing=True)
    [table] = space.tables
    rows = []
    for outcome in table.outcomes(0, START):
        local = table.locals[outcome.after]
        keys = [key for key, _ in local.storage]
        rows.append((outcome.point, local.condition, space.codec.decode(local.attributes), keys, len(outcome.sends)))
    assert rows == [
        (None, "up", {"has_voted": True}, ["term", "vote"], 1),
        (1, "down", {}, ["term"], 0),
        (2, "down", {}, ["term", "vote"], 0),
    ]
