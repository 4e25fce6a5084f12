"""A report's replay line runs when it is pasted into a new cell, and its heading counts the rows under it."""

import ast
import re
import sys
import types
from html import unescape
from http import HTTPStatus

import pytest

from ds101.errors import Mistake
from ds101.replay_line import remembered, replay_line

NOTEBOOK = """
from ds101 import Message, Node, explore, on
import ds101

class Sell(Message):
    seats: tuple[int, ...] = (1,)

class Sold(Message):
    pass

class Stock(Node):
    def start(self):
        self.sold = 0

    @on(Sell)
    def sell(self, sell, buyer):
        self.sold += 1
        self.send(buyer, Sold())

class Register(Node):
    def start(self):
        self.send("n1", Sell())

    @on(Sold)
    def receive(self, sold, stock):
        self.done = True

def local_stock():
    class Local(Stock):
        pass
    return Local

def buyer():
    yield ds101.Call("n1", Sell())

def unsold(view):
    return not view.state("n1").get("sold")
"""
SEARCHES = {
    "undelivered messages": 'explore({"n1": Stock, "a": Register, "b": Register}, invariants=unsold)',
    "inline clients": 'explore(Stock, 1, clients={"a": [ds101.Call("n1", Sell((2,)), timeout=1)]}, invariants=unsold)',
    "generator": 'explore(Stock, 1, clients={"a": buyer}, invariants=unsold, network="fifo")',
    "lambda": 'explore(Stock, 1, clients={"a": lambda: buyer()}, invariants=unsold)',
    "local class": 'explore(local_stock(), 1, clients={"a": buyer}, invariants=unsold)',
    "liveness": 'explore({"n1": Stock, "a": Register}, eventually=lambda view: False, network="fifo")',
    "imported class": 'explore(__import__("ds101.examples.pages").examples.pages.Gateway, invariants=lambda v: False)',
}


@pytest.fixture
def cell(monkeypatch):
    """Return a function that runs a cell of a new notebook and returns the value of its last expression."""
    session = types.ModuleType("__main__")
    monkeypatch.setitem(sys.modules, "__main__", session)

    def run(code):
        tree = ast.parse(code)
        last = tree.body.pop() if isinstance(tree.body[-1], ast.Expr) else None
        exec(compile(tree, "cell", "exec"), vars(session))
        return last and eval(compile(ast.Expression(last.value), "cell", "eval"), vars(session))

    run(NOTEBOOK)
    return run


def printed_line(report):
    return re.search(r"Replay:  (.*)", str(report))[1]


@pytest.mark.parametrize("search", SEARCHES.values(), ids=SEARCHES)
def test_the_line_of_a_search_repeats_the_run(cell, search):
    violation = cell(search).violation
    replayed = cell(printed_line(violation))
    assert replayed.trace.events == violation.trace.events
    assert cell(printed_line(replayed)).trace.events == violation.trace.events


@pytest.mark.parametrize("safety", [False, True])
def test_the_line_of_a_failing_trial_repeats_the_run(cell, safety):
    counterexample = cell(f"""
import ds101.trials
trial = ds101.trials.Trial(1, workload=(("a", (ds101.Call("n1", Sell()),)),))
ds101.trials.Counterexample.of(trial, Stock, lambda run: False, safety={safety})
""")
    replayed = cell(printed_line(counterexample))
    assert replayed
    assert replayed.run.trace.events == counterexample.run.trace.events


def test_the_line_of_a_truncated_run_repeats_it_and_continues(cell):
    counterexample = cell("""
import ds101.trials
trial = ds101.trials.Trial(1, workload=(("a", (ds101.Call("n1", Sell()),)),))
ds101.trials.Counterexample.of(trial, Stock, lambda run: not run.sent("Sold"), safety=True)
""")
    events = counterexample.run.trace.events
    assert (events[-1].kind, events[-1].type) == ("send", "Sold")
    replayed = cell(printed_line(counterexample))
    assert replayed
    assert replayed.run.trace.events[: len(events)] == events


def test_the_line_uses_a_class_that_was_fixed_afterward(cell):
    line = printed_line(cell(SEARCHES["generator"]).violation)
    cell(NOTEBOOK.replace("self.sold += 1", "self.sold += 5"))
    assert cell(line).view.state("n1")["sold"] == 5


def test_the_line_does_not_overwrite_a_variable(cell):
    cell("replay = 'mine'")
    cell(printed_line(cell(SEARCHES["generator"]).violation))
    assert cell("replay") == "mine"


def test_a_value_from_another_session_is_reported():
    with pytest.raises(Mistake, match="another session"):
        remembered(10**9)


@pytest.mark.parametrize("search", SEARCHES.values(), ids=SEARCHES)
def test_every_step_count_in_a_report_is_the_number_of_numbered_rows(cell, search):
    result = cell(search)
    text, html = str(result.violation), unescape(result._repr_mimebundle_()["text/html"]).partition("<svg")[0]
    rows = str(len(re.findall(r"^ +\d+  ", text, re.M)))
    assert re.findall(r"(\d+) events?\b", text) == re.findall(r"(\d+) events?\b", html) == [rows]


def test_an_undelivered_message_is_listed_but_is_not_a_step(cell):
    violation = cell(SEARCHES["undelivered messages"]).violation
    assert violation.steps == 1
    assert "has 4 events." in str(violation)
    assert re.search(r"\n +b → n1 +Sell.*still on its way", str(violation))


def test_a_replay_line_spells_out_an_enum_member_so_that_another_process_can_run_it():
    line = replay_line("builtins", "int", HTTPStatus.OK)
    assert line == "from builtins import int; from http import HTTPStatus; int(HTTPStatus.OK)"
