"""The code, state and output that a card shows of a failing step."""

import linecache
import sys
from itertools import count
from textwrap import dedent, indent

import pytest

from ds101 import Message, Node, on
from ds101.debugger import record
from ds101.explorer import explore, replay
from ds101.history import Call
from ds101.labs import Lab, NotYet
from ds101.labs.ladders import Ladder, Peer, ladder, repetition
from ds101.labs.ladders.climb import climb
from ds101.labs.stages import judge_in_stages
from ds101.reports.card import evidence
from ds101.reports.card.causes import causes_of
from ds101.reports.card.evidence import shortened, step_evidence
from ds101.world.faults import CrashPoint


class Add(Message):
    amount: int


class Look(Message):
    pass


class Total(Message):
    amount: int


SOURCE = '''\
class Counter(Node):
    def start(self):
        self.total = 0

    @on(Add)
    def add(self, request, sender):
        """A docstring."""
%s

    @on(Look)
    def look(self, request, sender):
        self.send(sender, Total(self.total))
'''


def adds(example):
    """Add the amounts."""
    example.send("n2", "n1", Add(2))
    example.send("n2", "n1", Add(3))
    example.expect("n1", Look(), Total(5))


@pytest.fixture
def evidence_for(monkeypatch):
    monkeypatch.setattr(sys, "gettrace", lambda: None)  # A step is not recorded under a coverage tool.
    monkeypatch.setattr(repetition, "MAX_SECONDS", 600)

    def gather(body, play=adds, template=SOURCE):
        source = template % indent(dedent(body).strip(), 8 * " ")
        monkeypatch.setitem(linecache.cache, "counter.py", (0, None, source.splitlines(keepends=True), "counter.py"))
        names = {each.__name__: each for each in (Node, on, Add, Look, Total, NotYet, sys)}
        names |= {"__name__": __name__, "calls": count(10), "SEEN": []}
        exec(compile(source, "counter.py", "exec"), names)
        steps = Ladder("Counter", nodes=lambda parts: {"n1": parts["Counter"], "n2": Peer})
        steps.step(play)
        lab = Lab("lab95", "Counting", ("Counter",), judge_in_stages, checks=(), ladders=(steps,))
        return step_evidence(climb(lab, steps, {"Counter": names["Counter"]}))

    return gather


def marked(shown):
    return [line.text.strip() for line in shown.code.lines if line.is_marked]


WORDINGS = ["At 0.00 s, n1 sent no reply to the Look.", "n1 should have sent a Total → Add.", "The response is bad."]
ECHO = "self.total += request.amount\nself.send(sender, Total(request.amount))"


@pytest.mark.parametrize("wording", WORDINGS)
def test_the_named_message_is_shown_whatever_the_wording(evidence_for, wording):
    def blames_the_second(example):
        """Add the amounts."""
        answers = [example.send("n2", "n1", Add(amount), wait=1.0) for amount in (2, 3, 4)]
        example.call("n1", Look())
        example.fail(wording, about=answers[1])

    shown = evidence_for(ECHO, blames_the_second)
    assert dict(shown.state)["message"] == "Add(amount=3)"
    assert facts(shown) == {"self.send(sender, Total(request.amount))": "sent the `Total`"}


@pytest.mark.parametrize("wording", WORDINGS)
def test_a_failure_that_names_no_event_has_a_guess_and_no_highlight(evidence_for, wording):
    def waits(example):
        """Add the amounts."""
        example.call("n1", Look())
        example.send("n2", "n1", Add(2))
        example.crash("n2")
        example.fail(wording)

    shown = evidence_for(ECHO, waits)
    assert shown.code.event == "n1 received `Add` from n2"
    assert not facts(shown)
    assert "guess" in shown.code.guess


@pytest.mark.parametrize(("amounts", "is_marked"), [((2,), True), ((2, 3), False)])
def test_an_examined_message_is_blamed_only_if_it_is_the_only_one(evidence_for, amounts, is_marked):
    def searches(example):
        """Add the amounts."""
        for amount in amounts:
            example.send("n2", "n1", Add(amount))
        example.call("n1", Look())
        example.require(not example.sent(Total, receiver="n2"), "n1 answered.")

    shown = evidence_for(ECHO, searches)
    assert shown.code.event == "n1 received `Add` from n2"
    assert bool(marked(shown)) is is_marked


def test_a_second_reply_is_shown_in_place_of_its_consequence(evidence_for):
    def calls(example):
        """Answer once."""
        example.expect("n1", Add(2), Total(2))
        example.expect("n1", Look(), Total(3))

    assert marked(evidence_for(f"{ECHO}\nself.send(sender, Total(9))", calls)) == ["self.send(sender, Total(9))"]


def test_a_crash_between_two_writes_and_a_skewed_clock_are_visible(evidence_for):
    def crashes(example):
        """Survive a crash."""
        example.world.skew("n1", offset=5)
        with example.world.hold(CrashPoint("n1", "Add", "during")):
            example.send("n2", "n1", Add(2))
        example.restart("n1")
        example.expect("n1", Look(), Total(2))

    shown = evidence_for("self.storage['a'] = 1\nself.storage['b'] = 2", crashes)
    assert origins(shown) == ["self.storage['a'] = 1"]
    assert "between the writes in lines 8 and 9" in shown.code.reason
    assert "self.storage['b'] = 2" in [line.text.strip() for line in shown.code.lines if line.was_skipped]
    assert dict(shown.state)["(clock)"] == "set 5.00 s ahead"


def test_a_crash_between_two_writes_is_located_in_the_model_checker_too():
    class Writer(Node):
        @on(Add)
        def add(self, request, sender):
            self.storage["a"] = 1
            self.storage["b"] = 2

    clients = {"c1": [Call("n1", Add(1))]}
    atomic = {"atomic": lambda view: len(view.storage("n1")) != 1}
    schedule = explore(Writer, 1, clients=clients, crashes=1, invariants=atomic).violation.schedule
    step = record(lambda: replay(Writer, schedule, 1, clients=clients).trace).steps[-1]
    assert linecache.getline(*step.killed_at).strip() == 'self.storage["a"] = 1'
    assert step.lines == (step.killed_at,)


def test_the_last_write_is_the_one_that_ran_last(evidence_for):
    loop = "for odd in 1, 0, 1:\n    if odd:\n        self.total = 1\n    else:\n        self.total = 2"
    assert origins(evidence_for(f"{loop}\n'self.total = 3'")) == ["self.total = 1"]


def test_no_earlier_write_is_highlighted_if_the_event_changed_the_state_itself(evidence_for):
    def adds_twice(example):
        """Reply with the total."""
        example.send("n2", "n1", Add(1))
        example.expect("n1", Add(2), Total(3))

    body = "if request.amount == 1:\n    self.total = 1\nself.last = request\nself.send(sender, Total(self.total))"
    assert list(facts(evidence_for(body, adds_twice)).values()) == ["sent the `Total`"]


def test_a_write_through_an_alias_is_not_attributed_to_a_line(evidence_for):
    assert not origins(evidence_for("node = self\nnode.total = self.total + 1"))


def test_the_whole_handler_is_listed(evidence_for):
    def answers(example):
        """Answer."""
        example.expect("n1", Add(1), Total(2))

    body = [f"value{number} = 0" for number in range(30)]
    shown = evidence_for("\n".join([*body, ECHO]), answers)
    assert set(body) <= {line.text.strip() for line in shown.code.lines}


def facts(shown):
    return {line.text.strip(): line.fact for line in shown.code.lines if line.is_marked or line.is_origin}


def origins(shown):
    return [line.text.strip() for line in shown.code.lines if line.is_origin]


def test_an_error_is_shown_with_the_write_of_the_state_that_it_used(evidence_for):
    assert origins(evidence_for("abs(self.total)\nself.total = None")) == ["self.total = None"]


READS_AN_ITEM = """\
class Counter(Node):
    def start(self):
        self.totals = [0]

    @on(Add)
    def add(self, request, sender):
        self.position = request.amount

    def total_at(self, index):
        return self.totals[index]

    @on(Look)
    def look(self, request, sender):
%s
"""


def test_an_index_error_is_shown_with_the_handler_that_wrote_the_index(evidence_for):
    shown = evidence_for("self.send(sender, Total(self.total_at(self.position)))", template=READS_AN_ITEM)
    assert marked(shown) == ["return self.totals[index]"]
    assert "self.position = request.amount" in [line.text.strip() for line in shown.code.lines]


@pytest.mark.parametrize(("code", "expected"), [("self.total = 1\n", True), ("self.now()\n", False), ("if 1: ", False)])
def test_a_leftover_stub_is_distinguished_from_unwritten_code(evidence_for, code, expected):
    assert evidence_for(f"{code}raise NotYet").code.is_leftover is expected


def test_a_reply_that_reports_state_is_shown_with_the_last_write(evidence_for):
    shown = evidence_for("self.total = request.amount")
    assert marked(shown) == ["self.send(sender, Total(self.total))"]
    assert origins(shown) == ["self.total = request.amount"]
    assert shown.state == (("total", "3"),)
    assert not any("docstring" in line.text for line in shown.code.lines)


def test_state_that_a_restart_lost_is_shown_with_the_storage(evidence_for):
    def restarts(example):
        """Survive a restart."""
        adds(example)
        example.restart("n1")
        example.expect("n1", Look(), Total(5))

    shown = evidence_for("self.total += request.amount\nself.storage['sum'] = self.total", restarts)
    assert "self.total = 0" in origins(shown)
    assert "changed `total` from `5` to `0`" in shown.code.reason
    assert shown.state == (("total", "0"), ("storage['sum']", "5"))


def test_a_long_value_that_is_also_stored_is_printed_once(evidence_for):
    shown = evidence_for("self.total = 1\nself.items = self.storage['items'] = list(range(50))\nself.copy = self.total")
    state = dict(shown.state)
    assert (state["total"], state["copy"]) == ("1", "1")
    assert sum("[0, 1, 2" in value for value in state.values()) == 1
    assert list(state.values())[-1].startswith("the same as ")


def test_an_unanswered_request_shows_the_branch_that_was_skipped(evidence_for):
    def answers(example):
        """Answer."""
        example.expect("n1", Add(1), Total)

    shown = evidence_for("if request.amount > 1:\n    self.send(sender, Total(1))", answers)
    assert not facts(shown)
    assert [line.text.strip() for line in shown.code.lines if line.was_skipped] == ["self.send(sender, Total(1))"]
    assert ("message", "Add(amount=1)") in shown.state


@pytest.mark.parametrize("line", ["self.total = {}[request.amount]", "raise NotYet"])
def test_the_line_that_raised_is_marked(evidence_for, line):
    assert marked(evidence_for(line)) == [line]


def test_the_output_is_in_order_and_comes_only_from_the_last_simulation(evidence_for):
    def begins_again(example):
        """Begin again."""
        for _ in range(5):
            example.send("n2", "n1", Add(9))
        example.begin()
        adds(example)

    shown = evidence_for("print(request.amount)\nself.log('log')\nprint('error', file=sys.stderr)", begins_again)
    assert shown.printed == tuple(("n1", text) for text in ("2", "log", "error", "3", "log", "error"))


def test_a_run_that_cannot_be_repeated_is_not_mixed_with_its_repetition(evidence_for):
    shown = evidence_for("self.total = next(calls)\nprint(self.total)")
    assert "Total(amount=11)" in shown.run[-1]
    assert [text for _, text in shown.printed] == ["10", "11"]
    assert not shown.state
    assert "behaved differently" in shown.note


@pytest.mark.slow
def test_an_infinite_loop_is_not_repeated(evidence_for, monkeypatch):
    monkeypatch.setattr(ladder, "STUCK_AFTER", 0.5)
    monkeypatch.setattr(repetition, "record", lambda *_: pytest.fail("The step was repeated."))
    assert marked(evidence_for("while self.total == 0: self.total = 0")) == ["while self.total == 0: self.total = 0"]


def test_an_error_in_the_analysis_leaves_the_exchange(evidence_for, monkeypatch):
    monkeypatch.setattr(evidence, "focus_of", lambda *_: 1 / 0)
    shown = evidence_for("pass")
    assert shown.run[-1] == "n1: Look() → Total(amount=0)"
    assert "ZeroDivisionError" in shown.note


def test_a_long_exchange_keeps_its_requests_and_faults():
    actions = [
        "n1: Add('milk')",
        "n2: Add('bread')",
        "n2 crashes.",
        "n1: Remove('bread')",
        "n2 restarts.",
        "n1: Look()",
    ]
    lines = shortened([line for action in actions for line in (action, "The nodes run for 1 s.")])
    assert [line.removesuffix(" (Time passes.)") for line in lines] == [*actions, "The nodes run for 1 s."]


def test_the_line_that_changed_a_constant_is_marked(evidence_for):
    assert marked(evidence_for("SEEN.append(1)\nself.total = len(SEEN)")) == ["SEEN.append(1)"]


def test_the_helper_that_computed_a_sent_value_is_shown(evidence_for):
    def expects_total(example):
        """Reply with the total."""
        example.expect("n1", Add(2), Total(2))

    helper = "def guess():\n    return 7\n"
    distractions = "total = max(0, request.amount)\n" * 12
    shown = evidence_for(f"{helper}value = guess()\n{distractions}self.send(sender, Total(value))", expects_total)
    assert "return 7" in [line.text.strip() for line in shown.code.lines]


@pytest.mark.parametrize(
    "update", ["self.total = request.amount", "self.total += 1", "self.total = 7\nseen = self.total"]
)
def test_a_restart_is_not_blamed_for_an_attribute_that_is_only_written(evidence_for, update):
    def restarts(example):
        """Add the amounts."""
        example.call("n1", Add(2))
        example.restart("n1")
        example.expect("n1", Add(3), Total(5))

    shown = evidence_for(f"{update}\nself.send(sender, Total(0))", restarts)
    assert not shown.code.reason
    assert list(facts(shown).values()) == ["sent the `Total`"]


def test_the_run_shows_a_faulty_message_to_a_third_node_where_it_was_sent(evidence_for):
    def blames_the_copy(example):
        """Add the amounts."""
        example.call("n1", Add(2))
        example.call("n1", Look())
        example.fail("n2 got a total.", about=example.sent(Total, receiver="n2"))

    shown = evidence_for('self.send("n2", Total(9))', blames_the_copy)
    assert shown.run[1:] == ("n1 → n2: Total(amount=9)", "n1: Look() → Total(amount=0)")


@pytest.mark.parametrize(("operator", "amounts"), [("-=", [3, 2]), ("=", [3])])
def test_an_earlier_write_is_a_cause_only_if_its_value_was_read(evidence_for, operator, amounts):
    recording = evidence_for(f"self.total {operator} request.amount").debugger.recording
    causes = causes_of(recording, [step for step in recording.steps if step.lines and step.event.type == "Look"])
    assert [step.event.body["amount"] for step in causes if step.event.type == "Add"] == amounts


def test_a_faulty_message_is_never_listed_before_a_note_that_describes_its_cause(evidence_for):
    def sums_up(example):
        """Add the amounts."""
        example.call("n1", Add(2))
        example.lines.pop()
        example.note("A client adds 2.")
        example.fail("n2 got a total.", about=example.sent(Total, receiver="n2"))

    shown = evidence_for('self.send("n2", Total(9))', sums_up)
    assert shown.run == ("A client adds 2.", "The faulty message was n1 → n2: Total(amount=9).")
