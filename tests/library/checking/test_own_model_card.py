"""`check_exercise` shows a card for any function that returns the result of `explore`."""

from functools import partial
from time import monotonic

import pytest
from cards import unwrapped

from ds101 import Call, Message, Node, explore, on
from ds101.labs import check_exercise
from ds101.reports import screens
from ds101.world.watchdog import handler_timeout


class Add(Message):
    item: str


class Basket(Node):
    def start(self):
        self.items = set()

    @on(Add)
    def add(self, request, client):
        self.items.add(request.item)
        self.send(client, request)


class Misspelled(Basket):
    @on(Add)
    def add(self, request, client):
        self.itms.add(request.item)


class Front(Node):
    @on(Add)
    def forward(self, request, client):
        self.send("back", request)


def is_empty(view):
    """The basket is empty."""
    return not view.state("n1")["items"]


def has_tea(view):
    """The basket has tea."""
    return "tea" in view.state("n1")["items"]


def has_no_tea(view):
    return not has_tea(view)


def model(**options):
    return lambda nodes: explore(nodes, clients={"ada": [Call("n1", Add("milk"))]}, network="multiset", **options)


@pytest.fixture
def card(monkeypatch):
    """Return a function that checks a model, and returns its card's text and whether the card has a debugger."""
    outputs = []

    class Handle:
        update = staticmethod(outputs.append)

    monkeypatch.setattr(screens, "notebook_display", lambda: lambda output, display_id: Handle)

    def check(answer, function):
        check_exercise(answer, function)
        return unwrapped(outputs[-1].text), ">Debugger<" in outputs[-1].html

    return check


@pytest.mark.parametrize(
    ("answer", "check", "message", "has_debugger"),
    [
        (Basket, model(invariants=is_empty), "✗ Violated: The basket is empty.", True),
        (Basket, model(eventually=has_tea), "✗ This never became true: The basket has tea.", True),
        (Basket, model(eventually_always=is_empty), "✗ This did not become true and stay true: The basket", True),
        (Basket, model(goals=has_tea), "✗ No run reaches has_tea.", False),
        (Basket, model(invariants=has_no_tea, depth=1), "? Inconclusive: the depth limit", False),
        (Misspelled, model(), "^ raised the error", True),
        (Front, lambda front: model()({"n1": front, "back": Misspelled}), "✗ back crashed", True),
        ({"n1": Basket, "back": Front}, model(invariants=is_empty), "self.items.add(request.item)", True),
        (Basket, lambda node: 1 / 0, "✗ division by zero", False),
        (Basket, lambda node: None, "must return the result of `explore`, but it returned None.", False),
        (Basket, lambda node: True, "but it returned a value of type bool.", False),
        (Basket, None, "must be a function.", False),
    ],
)
def test_a_card_says_why_a_model_has_not_passed(card, answer, check, message, has_debugger):
    text, shows_debugger = card(answer, check)
    assert "Not yet" in text
    assert message in text
    assert shows_debugger == has_debugger


def test_a_pass_says_what_was_searched(card):
    text, _ = card(Basket, model(invariants=has_no_tea))
    assert "Solved" in text
    assert "The search covered all 4 states" in text


@pytest.mark.slow
def test_a_long_search_is_not_mistaken_for_a_stuck_handler(card, monkeypatch):
    def long_check(node):
        deadline = monotonic() + 1
        while monotonic() < deadline:
            search = model(invariants=has_no_tea)(node)
        return search

    monkeypatch.setattr("ds101.checking.exercise.handler_timeout", partial(handler_timeout, 0.5))
    assert "Solved" in card(Basket, long_check)[0]
