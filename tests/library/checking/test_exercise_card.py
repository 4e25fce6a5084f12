"""An exercise's check gives a card for every answer, however that answer fails."""

import re
from functools import partial
from itertools import count

import pytest
from cards import unwrapped

from ds101 import Call, Message, Node, Simulation, Timer, explore, on
from ds101.checks.result import broken, holds
from ds101.draw.plots import NARROW_WIDTH, WIDTH, bars
from ds101.examples.exercise import STORM_EVENTS, Outcome, first_unsolved, outcome_of, simulate
from ds101.labs import check_exercise
from ds101.reports import screens
from ds101.reports.card.metadata import CARD_KEY
from ds101.verdict import Verdict
from ds101.world.watchdog import handler_timeout


class Ping(Message):
    pass


class Pong(Message):
    number: int


class Tick(Timer):
    pass


class Correct(Node):
    def start(self):
        self.number = 1

    @on(Ping)
    def answer(self, ping, sender):
        self.send(sender, Pong(self.choose()))

    def choose(self):
        return self.number


class Wrong(Correct):
    def choose(self):
        return 2


class Misspelled(Correct):
    def choose(self):
        return self.numbr


class Silent(Correct):
    @on(Ping)
    def answer(self, ping, sender):
        pass


class Looping(Correct):
    def choose(self):
        while True:
            pass


class Storming(Correct):
    @on(Ping)
    def answer(self, ping, sender):
        self.set_timer(Tick(), after=0)

    @on(Tick)
    def tick(self, timer):
        self.set_timer(timer, after=0)


class FailsInStart(Correct):
    def start(self):
        self.number = self.numbr


class FailsInInit(Correct):
    def __init__(self):
        self.number = self.numbr


PINGS = {"ada": [Call("n1", Ping())], "bob": [Call("n2", Ping())]}


def ping_both(world):
    for call in world.run(PINGS):
        if call.reply != Pong(1):
            return broken(f"{call.client} got {call.reply}.", about=call)
    return holds("Both got a 1.")


def simulated(answer, drive=ping_both):
    return simulate(partial(Simulation, answer, n=2, seed=1), drive)


def only_ones(view):
    """Every reply is a 1."""
    return all(message.body.number == 1 for message in view.sent(Pong))


def explain(violation):
    return broken("A reply was not a 1.", about=violation.trace.filter(kinds=["send"], types=[Pong]).events[-1])


def searched(answer, **limits):
    return outcome_of(explore(answer, 2, clients=PINGS, network="multiset", invariants=only_ones, **limits), explain)


both_checks = pytest.mark.parametrize("check", [simulated, searched])


class Cell:
    """The output of a notebook's cell, with each version that it has had."""

    def __init__(self):
        self.versions = []

    def display(self, output, display_id):
        self.update(output)
        return self

    def update(self, output):
        self.versions.append(output)

    def check(self, answer, check, *given):
        """Check an answer, and return the text of its card."""
        check_exercise(answer, check, *given)
        assert self.data["final"]
        return self.versions[-1].text

    @property
    def data(self):
        return self.versions[-1].metadata[CARD_KEY]

    @property
    def has_picture(self):
        return "<svg" in self.versions[-1].html and "\nRun " in self.versions[-1].text


@pytest.fixture
def cell(monkeypatch):
    cell = Cell()
    monkeypatch.setattr(screens, "notebook_display", lambda: cell.display)
    return cell


def label_of(text):
    return text.splitlines()[1]


def marked_line(text):
    return re.search(r"^ > +\d+ +(.*)", text, re.M)[1]


@both_checks
def test_an_answer_that_uses_an_earlier_world_gets_the_advice_to_send(cell, check):
    with Simulation(Correct) as world:
        pass

    class Asks(Correct):
        def choose(self):
            return world.call("n1", Ping())

    message = unwrapped(cell.check(Asks, check))
    assert "Send the request with" in message
    assert "Create a new Simulation" not in message


# Outcomes


@both_checks
def test_a_failure_comes_with_a_function_that_repeats_its_run(check):
    outcome = check(Wrong)
    assert outcome.result.verdict is Verdict.BROKEN
    assert outcome.rerun().events == outcome.result.trace.events


def test_no_check_runs_after_the_first_unsolved_one():
    answers = iter([Correct, Wrong, Silent])
    assert "Pong(number=2)" in first_unsolved(map(simulated, answers)).result.headline
    assert list(answers) == [Silent]
    assert first_unsolved([simulated(Correct)]) is None


def test_an_error_that_the_check_does_not_notice_is_not_solved():
    def careless(world):
        world.run(PINGS)
        return holds()

    assert simulated(Misspelled, careless).result.evidence.exception == "AttributeError"


def test_a_call_that_times_out_is_a_failure_with_its_run():
    result = simulated(Silent, lambda world: holds(str(world.call("n1", Ping())))).result
    assert result.verdict is Verdict.BROKEN
    assert result.trace.filter(kinds=["deliver"], types=[Ping]).events


def test_a_nodes_error_takes_precedence_over_the_failed_inspection_that_it_causes():
    def inspect_state(world):
        world.run(PINGS)
        return holds(str(world.state("n1")))

    assert simulated(Misspelled, inspect_state).result.evidence.exception == "AttributeError"


def test_an_excerpt_of_a_run_can_be_repeated_and_has_no_missing_causes():
    outcome = simulated(Wrong).showing(lambda trace: trace.filter(types=[Pong], kinds=["send", "deliver"]))
    events = outcome.result.trace.events
    assert {event.type for event in events} == {"Pong"}
    assert {event.cause for event in events} <= {None, *(event.id for event in events)}
    assert outcome.rerun().events == events


# Cards


@both_checks
def test_only_a_solved_card_completes_the_exercise(cell, check):
    assert (label_of(cell.check(Correct, check)), cell.data["complete"]) == ("Solved", True)
    assert (label_of(cell.check(Wrong, check)), cell.data["complete"]) == ("Not yet", False)


def test_a_check_receives_the_further_arguments(cell):
    assert "It is mine." in cell.check(Correct, simulated, lambda world: holds("It is mine."))


def test_an_inconclusive_search_is_not_solved(cell):
    check = partial(searched, states=2)
    assert check(Correct).result.verdict is Verdict.INCONCLUSIVE
    text = cell.check(Correct, check)
    assert label_of(text) == "Not yet"
    assert "Inconclusive" in text
    assert not cell.data["complete"]


@pytest.mark.slow
@both_checks
def test_an_endless_loop_is_stopped_and_shown(cell, check):
    with handler_timeout(0.25):  # The outermost timeout applies.
        text = cell.check(Looping, check)
    assert "infinite loop" in unwrapped(text)
    assert marked_line(text) in ("while True:", "pass")
    assert cell.has_picture


def test_the_card_limits_the_time_of_a_handler_by_itself(cell, monkeypatch):
    monkeypatch.setattr("ds101.checking.exercise.handler_timeout", partial(handler_timeout, 0.25))
    assert "infinite loop" in unwrapped(cell.check(Looping, simulated))


def test_a_storm_without_delays_shows_its_beginning_and_its_handler(cell, monkeypatch):
    monkeypatch.setattr("ds101.simulation.storm_limits.MAX_ZERO_DELAY_ACTIONS", 5_000)
    outcome = simulated(Storming)
    assert len(outcome.result.trace) == STORM_EVENTS
    text = cell.check(Storming, lambda answer: outcome)
    assert label_of(text) == "Not yet"
    assert "Tick" in cell.data["headline"]
    assert "def tick" in text
    assert cell.has_picture


@both_checks
def test_if_two_nodes_raise_the_card_is_about_one_of_them(cell, check):
    text = cell.check(Misspelled, check)
    node = re.match(r"(n\d) crashed with AttributeError", cell.data["headline"])[1]
    assert f"({node} received `Ping`" in unwrapped(text)
    assert marked_line(text) == "return self.numbr"
    assert cell.has_picture


@both_checks
@pytest.mark.parametrize("answer", [FailsInStart, FailsInInit])
def test_an_error_at_the_start_has_a_picture_and_a_marked_line(cell, check, answer):
    text = cell.check(answer, check)
    assert label_of(text) == "Not yet"
    assert marked_line(text) == "self.number = self.numbr"
    assert cell.has_picture


@both_checks
@pytest.mark.parametrize("answer", [Cell, ping_both, None, 7], ids=["class", "function", "None", "number"])
def test_an_answer_that_is_not_a_node_class_gets_a_card(cell, check, answer):
    text = cell.check(answer, check)
    assert label_of(text) == "Not yet"
    assert "is not a node class" in unwrapped(text)


def test_a_nondeterministic_answer_never_shows_the_state_or_output_of_another_run(cell):
    numbers = count(100)

    class Fickle(Correct):
        def choose(self):
            self.number = next(numbers)
            print("chose", self.number)
            return self.number

    text = cell.check(Fickle, simulated)
    assert label_of(text) == "Not yet"
    assert set(re.findall(r"(?:number ?= ?|chose |→ )(1\d\d)", text)) <= {"100", "101"}
    assert "\nState " not in text
    assert cell.has_picture


def test_a_nondeterministic_answer_does_not_pass_a_search(cell):
    numbers = count()

    class Fickle(Correct):
        def choose(self):
            self.last = next(numbers)
            return 1

    assert label_of(cell.check(Fickle, searched)) == "Not yet"


@pytest.mark.parametrize(
    ("check", "base", "label"),
    [(simulated, Wrong, "Not yet"), (searched, Wrong, "Not yet"), (simulated, Correct, "Solved")],
)
def test_prints_appear_once_and_only_on_the_card(cell, capsys, check, base, label):
    class Talkative(base):
        def choose(self):
            print("choosing")
            return super().choose()

    text = cell.check(Talkative, check)
    assert label_of(text) == label
    assert text.partition("\nPrinted ")[2].count("n1: choosing") == 1
    assert capsys.readouterr() == ("", "")


def test_the_card_shows_the_readers_method_and_not_the_handler_that_it_inherits(cell):
    text = cell.check(Wrong, simulated)
    assert "return 2" in text
    assert "def answer" not in text


class Returning(Correct):
    @on(Ping)
    def answer(self, ping, sender):
        return Pong(1)


def test_a_mistake_that_explains_the_failure_leads_the_card_and_is_marked(cell):
    text = cell.check(Returning, simulated)
    assert text.splitlines()[2].startswith("✗ answer returns its Pong")
    assert text.count("a return value is not sent") == 1
    assert marked_line(text) == "return Pong(1)"
    assert cell.has_picture


def test_a_call_that_an_exception_ends_does_not_look_like_a_timeout(cell):
    assert "no reply in" not in cell.check(Misspelled, simulated)


def test_a_chart_is_drawn_narrow_enough_for_the_card(cell):
    def charted(answer):
        chart = bars({"yours": 3})
        return Outcome(holds("It is fast.", draw=lambda _: chart))

    cell.check(Correct, charted)
    assert f'viewBox="0 0 {NARROW_WIDTH} ' in cell.versions[-1].html
    assert f'viewBox="0 0 {WIDTH} ' in bars({"yours": 3}).svg


@both_checks
def test_an_interrupt_ends_the_check_and_removes_its_draft(cell, check):
    class Interrupted(Correct):
        def choose(self):
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        cell.check(Interrupted, check)
    assert [bool(version.text) for version in cell.versions] == [True, False]
    assert label_of(cell.check(Correct, check)) == "Solved"
