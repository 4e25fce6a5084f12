"""The rows of a report: their columns, their numbers, and the steps that are never left out."""

import copy
import pickle
import re
from html import unescape

import pytest

from ds101 import Call, Message, Node, Simulation, Timer, explore, on
from ds101.checks.render import html_of, step_lines, steps_html
from ds101.checks.result import CheckResult, broken
from ds101.debugger import record
from ds101.draw import picture_of, steps_of
from ds101.draw.row import SUMMARY
from ds101.explorer import Violation
from ds101.labs.stages.explanations.pinned_steps import steps_with_sender
from ds101.trace import Event, Trace
from ds101.verdict import Verdict


class Post(Message):
    text: str


class Posted(Message):
    pass


class Beat(Message):
    pass


class Tick(Timer):
    pass


class Board(Node):
    def start(self):
        self.text = ""

    @on(Post)
    def post(self, post, sender):
        self.text = post.text
        self.log(post.text)
        self.send(sender, Posted())


class Beating(Board):
    def start(self):
        super().start()
        self.set_timer(Tick(), after=1.0)

    @on(Tick)
    def tick(self, _):
        self.broadcast(Beat())
        self.set_timer(Tick(), after=1.0)

    @on(Beat)
    def hear(self, beat, sender):
        pass


def empty(view):
    """The board stays empty."""
    return not view.state("n1")["text"]


def violation_with(text: str) -> Violation:
    violation = explore(Board, 1, clients={"ada": [Call("n1", Post(text))]}, invariants=empty).violation
    assert violation is not None
    return violation


def beats(seconds: float) -> Trace:
    with Simulation(Beating, n=2, seed=1) as world:
        world.wait(seconds)
    return world.trace


def eventful_run() -> Trace:
    with Simulation(Beating, n=2, seed=1) as world:
        world.call("n1", Post("hello"))
        world.crash("n2")
        world.restart("n2")
        world.wait(2.5)
    return world.trace


def cells(html: str) -> list[list[str]]:
    rows = (re.findall(r"<td[^>]*>(.*?)</td>", row) for row in re.findall(r"<tr>(.*?)</tr>", html))
    return [[unescape(re.sub(r"<.*?>", "", cell)).replace("\xa0", " ") for cell in row] for row in rows]


def numbers(rows) -> list[int]:
    return [row.number for row in rows if row.number is not None]


@pytest.mark.parametrize("text", ["a   b", "a   ← b", "(still on its way)", "✗   …   ↻", "3  x", "restarts"])
def test_the_users_data_stays_in_its_cell(text):
    assert cells(html_of(violation_with(text).answer())) == [
        ["1", "n1", "starts", ""],
        ["2", "ada → n1", f"Post(text={text!r})", f"n1: text '' → {text!r}"],
        ["", "n1", f"“{text}”", ""],
        ["", "n1 → ada", "Posted()", "(still on its way)"],
    ]


def test_a_plain_step_is_not_split_inside_quotes():
    assert cells(steps_html(["n1's door   Post('a   b')   x 0 → 1"])) == [
        ["1", "n1's door", "Post('a   b')", "x 0 → 1"]
    ]


def test_a_plain_step_beside_the_rows_of_a_run_gets_no_number():
    assert step_lines([*steps_of(beats(0.5)), "a remark"])[-1] == "   a remark"


@pytest.mark.parametrize("duplicate", [copy.copy, copy.deepcopy, lambda value: pickle.loads(pickle.dumps(value))])
def test_rows_and_filtered_traces_keep_their_numbers_when_they_are_copied(duplicate):
    part = eventful_run().filter(after=2.0)
    rows = steps_of(part)
    assert numbers(rows)[0] > 1
    assert [(row, vars(row)) for row in map(duplicate, rows)] == [(row, vars(row)) for row in rows]
    assert numbers(steps_of(duplicate(part))) == numbers(rows)


def test_each_row_has_the_number_that_the_debugger_gives_its_step():
    recording = record(eventful_run)
    rows = [row for row in steps_of(recording.trace) if row.number]
    assert [(row.number, row.kind) for row in rows] == [(step.number, step.event.kind) for step in recording.steps]
    assert numbers(rows) == list(range(1, len(rows) + 1))


def test_a_violation_counts_the_steps_that_it_lists():
    violation = violation_with("a")
    assert "The shortest counterexample has 2 events." in violation.text()
    assert ", after 2 events: " in repr(violation)
    assert len(violation.debug().recording.steps) == 2


def test_a_run_of_30_steps_is_listed_in_full_and_a_longer_one_is_abridged():
    assert numbers(steps_of(beats(7.5))) == list(range(1, 31))
    assert all(row.kind != SUMMARY for row in steps_of(beats(7.5)))
    assert any(row.kind == SUMMARY for row in steps_of(beats(8.5)))


def test_the_last_step_and_its_sender_are_not_folded_away():
    trace = beats(50.5)
    last = trace[-1]
    send = next(event for event in trace if event.id == last.cause)
    assert {trace.step_numbers[last.id], trace.step_numbers[send.cause]} <= set(numbers(steps_of(trace)))


def run_with_late_message() -> Trace:
    """Return a run whose first step sends a message that arrives after 40 other steps."""
    ticks = [Event(f"t{at}", "fire", at, f"n{at % 2 + 1}", 1, type=f"Tick{at}") for at in range(1, 41)]
    start = Event("start", "start", 0.0, "n1", 1)
    send = Event("send", "send", 0.0, "n1", 1, "start", "n1", "n2", "Late")
    return Trace([start, send, *ticks, Event("late", "deliver", 50.0, "n2", 1, "send", "n1", "n2", "Late")])


def test_the_step_that_sent_the_last_message_is_listed_even_if_an_excerpt_omits_it():
    trace = run_with_late_message()
    for rows in (steps_of(trace, at_most=4), steps_with_sender(trace.filter(after=35.0))):
        assert (numbers(rows)[0], numbers(rows)[-1]) == (1, 42)


def test_a_gap_counts_the_numbers_that_it_skips():
    rows = steps_of(run_with_late_message().filter(after=20.0), at_most=4)
    assert rows[0] == f"… {numbers(rows)[0] - 1} earlier events …"


def test_a_labs_filter_does_not_abridge_a_short_run():
    assert numbers(steps_with_sender(beats(2.5).filter(kinds=["send", "deliver"]))) == list(range(1, 11))
    assert numbers(steps_with_sender(beats(2.5).filter(kinds=["set"]))) == list(range(1, 9))


@pytest.mark.parametrize("kinds", [["send", "fire"], ["deliver"], ["send"]])
def test_a_report_never_mentions_its_filter(kinds):
    part = beats(2.5).filter(kinds=kinds)
    assert "not in trace" in part.text()
    assert "not in trace" not in html_of(broken("It failed.", steps_of(part), draw=picture_of(part)))


def test_a_message_whose_delivery_was_filtered_out_is_not_said_to_be_in_flight():
    rows = steps_of(beats(2.5).filter(kinds=["send", "fire"]))
    assert [row.aside for row in rows if row.aside] == ["(arrives later)"] * 2 + ["(still on its way)"] * 2


def test_in_html_the_hint_follows_what_happened_and_the_replay_line_is_folded():
    html = html_of(CheckResult(Verdict.BROKEN, "3 is odd.", ("n1   adds 3",), hint="Why?", replay="again()"))
    assert re.search(r"3 is odd.*Why\?.*<table.*<details>.*again\(\).*</details>", html)


class TalkativeBoard(Node):
    @on(Post)
    def post(self, post, sender):
        for word in post.text.split():
            self.log(word)
        self.send(sender, Posted())


def rows_after_a_long_post(earlier_posts):
    with Simulation(TalkativeBoard, n=1) as world:
        for _ in range(earlier_posts):
            world.call("n1", Post(""))
        world.call("n1", Post(" ".join(f"word{number}" for number in range(80))))
    return steps_of(world.trace)


def test_an_abridged_run_omits_the_middle_of_a_step_with_much_output():
    rows = rows_after_a_long_post(earlier_posts=40)
    assert [row.what for row in rows if row.kind == "log"] == ["“word0”", "“word1”", "“word79”"]
    assert "… 77 more lines in this event …" in rows


def test_a_short_run_keeps_all_of_its_output():
    rows = rows_after_a_long_post(earlier_posts=0)
    assert sum(row.kind == "log" for row in rows) == 80
