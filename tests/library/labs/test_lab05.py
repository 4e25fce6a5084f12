"""The checks and helpers of lab 5. Its mutants are tested in test_mutants.py."""

import re
from collections import Counter
from dataclasses import replace
from enum import Enum
from functools import partial
from random import Random
from typing import Any, ClassVar

import pytest
from unusual_clocks import CLOCKS

from autograder.mutants import mutant_named, reference
from ds101 import Call, Cluster, History, Mistake, NodeError, Simulation, on
from ds101.history import Operation
from ds101.labs import judge
from ds101.labs.lab05 import Post, Room, Said, Say, Stamped, backwards, loggers, post_letters, two_rooms
from ds101.labs.lab05.analysis import STRAGGLER, HappensBefore, is_ahead
from ds101.labs.lab05.harness import (
    RELATIONS,
    LamportNode,
    LogNode,
    Sort,
    Sorted,
    VectorNode,
    Work,
    Write,
    changes_earlier_vectors,
)
from ds101.labs.lab05.ladder import BROADCAST_LADDER
from ds101.labs.lab05.properties import (
    agreement_on_order,
    causal_delivery,
    clock_condition,
    consistency_with_causality,
    converse_clock_condition,
    eventual_delivery,
    immediate_self_delivery,
    integrity,
    local_monotonicity,
    send_before_receive,
)
from ds101.labs.lab05.scenarios import backlogs, chats
from ds101.labs.ladders.climb import climb
from ds101.labs.specification import find_lab
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.messages import TypeRegistry
from ds101.trace import Event, Trace
from ds101.trials import FullTrials, Run, Trial, TrialGenerator
from ds101.verdict import Verdict

LamportClock, VectorClock, relation, total_order, CausalBroadcast = reference("lab05")
HOLDS, BROKEN, INCONCLUSIVE = Verdict.HOLDS, Verdict.BROKEN, Verdict.INCONCLUSIVE


# Unusual solutions


def test_the_steps_accept_a_chat_that_routes_every_post_through_one_node() -> None:
    class ThroughHub(CausalBroadcast):
        def say(self, text: str) -> None:
            for peer in self.peers if self.id == "n3" else ["n3"]:
                self.send(peer, Post(self.id, text, dict(self.shown)))
            self.show(self.id, text)

        def hear(self, post: Post, sender: str) -> None:
            if self.id == "n3":
                self.broadcast(post)
            super().hear(post, sender)

    assert climb(find_lab("lab05"), BROADCAST_LADDER, {"CausalBroadcast": ThroughHub}).is_complete


@pytest.mark.slow
def test_relation_may_return_a_string_enum() -> None:
    word = Enum("word", [(name.upper(), name) for name in RELATIONS], type=str)
    solution = partial(lambda a, b: word(relation(a, b)))
    solution.__name__ = "relation"  # type: ignore[attr-defined]
    report = judge("lab05", solution, worlds=frozenset({"orders"}))
    assert report.points == report.max_points, report.text()


@pytest.mark.slow
@pytest.mark.parametrize("clock", CLOCKS)
def test_a_clock_may_use_any_representation(clock: type) -> None:
    report = judge("lab05", clock, worlds=frozenset({"orders"}))
    assert report.points == report.max_points > 0, report.text()


@pytest.mark.parametrize("world", ["orders", "simulation"])
def test_a_clock_that_cannot_be_copied_makes_the_check_inconclusive(world: str) -> None:
    class LamportClock(Counter[str]):
        def __init__(self) -> None:
            super().__init__(time=0)
            self.delegate = 0

        def __getattr__(self, name: str) -> Any:
            return getattr(self.delegate, name)

        def tick(self) -> int:
            self["time"] += 1
            return self["time"]

        send = tick

    report = judge("lab05", LamportClock, worlds=frozenset({world}))
    assert "holds an object that can't be copied" in report.text()
    assert "Its class must not define __getattr__" in " ".join(report.text().split())
    assert not report.broken
    assert not report.passing


def test_a_clock_with_shared_mutable_state_is_reported() -> None:
    class LamportClock:
        times: ClassVar[list[int]] = []

        def tick(self, *_: int) -> int:
            self.times.append(len(self.times) + 1)
            return self.times[-1]

        send = receive = tick

    report = judge("lab05", LamportClock, worlds=frozenset({"simulation"}))
    assert "A node can't change LamportClock.times, because all nodes in a process would share" in report.text()


# The test nodes and the trials


def test_a_request_that_arrives_twice_is_one_event() -> None:
    with Simulation(with_settings(LamportNode, CLOCK=LamportClock), n=2, seed=1) as world:
        world.link("c1", "n1", duplicate=1.0)
        world.call("n1", Work())
        world.wait(0.1)
        assert len(world.state("n1")["_events"]) == 1


# Tasks 1 and 2, on handwritten events


def run_with_events(**events: list[tuple[str, str, Any]]) -> Run:
    """Build a run from each node's events, given as (name, cause, timestamp)."""
    states = {node: {"_events": recorded} for node, recorded in events.items()}
    return Run(Trace(()), History(()), states, None, TypeRegistry(()))


def test_equal_times_break_the_clock_condition() -> None:
    run = run_with_events(n1=[("n1.1", "", 1)], n2=[("n2.1", "n1.1", 1)])
    assert send_before_receive.check(run).headline == (
        "The message sent at n1.1 (time 1) was received at n2.1 (time 1). "
        "The time of n2.1 should have been greater than 1."
    )
    assert clock_condition.check(run).verdict is BROKEN


def test_concurrent_events_may_have_any_times() -> None:
    run = run_with_events(n1=[("n1.1", "", 7)], n2=[("n2.1", "", 7)], n3=[("n3.1", "", 1), ("n3.2", "n1.1", 8)])
    assert clock_condition.check(run).verdict is HOLDS


def test_a_run_without_causally_related_events_is_inconclusive() -> None:
    run = run_with_events(n1=[("n1.1", "", 1)], n2=[("n2.1", "", 1)])
    for prop in (send_before_receive, local_monotonicity, clock_condition):
        assert prop.check(run).verdict is INCONCLUSIVE


def test_happens_before_is_transitive_across_nodes() -> None:
    run = run_with_events(n3=[("n3.1", "n2.2", 1)], n2=[("n2.1", "n1.1", 2), ("n2.2", "", 3)], n1=[("n1.1", "", 1)])
    pasts = HappensBefore(run).pasts()
    assert (pasts["n1.1"], pasts["n3.1"]) == ({"n1": 1}, {"n1": 1, "n2": 2, "n3": 1})
    assert clock_condition.check(run).verdict is BROKEN


def test_a_vector_must_not_count_a_concurrent_event() -> None:
    run = run_with_events(n1=[("n1.1", "", {"n1": 1, "n2": 0})], n2=[("n2.1", "", {"n1": 1, "n2": 1})])
    headline = "n1.1 did not happen before n2.1, but [n1 1, n2 0] is less than [n1 1, n2 1]."
    assert converse_clock_condition.check(run).headline == headline


@pytest.mark.parametrize(("entries", "expected"), [((2, 2), False), ((1, 2), False), ((2, 1), True), ((1, 0), True)])
def test_vectors_are_compared_by_node(entries: tuple[int, int], expected: bool) -> None:
    assert is_ahead({"n1": 1, "n2": 2}, {"n2": entries[1], "n1": entries[0]}) == expected


def test_the_error_for_a_missing_timestamp_names_the_expected_type() -> None:
    class NoResult(LamportClock):  # type: ignore[misc, valid-type]
        def tick(self) -> None:
            self.time += 1

    with (
        Simulation(with_settings(LamportNode, CLOCK=NoResult), n=1) as world,
        pytest.raises(NodeError, match=r"tick must return a timestamp \(an int\), but it returned None"),
    ):
        world.call("n1", Work())


def test_the_error_for_an_incomplete_vector_names_the_expected_nodes() -> None:
    class OnlyMe(VectorClock):  # type: ignore[misc, valid-type]
        def tick(self) -> dict[str, int]:
            return {self.me: 1}

    nodes = with_settings(VectorNode, CLOCK=OnlyMe)
    with Simulation(nodes, n=2) as world, pytest.raises(NodeError, match="an int for each of n1, n2"):
        world.call("n1", Work())


def test_the_probe_for_sandboxes_detects_a_clock_that_returns_its_own_dict() -> None:
    mutant = mutant_named("lab05", "returns its own dict")
    assert changes_earlier_vectors(mutant.parts()[1])
    assert not any(map(changes_earlier_vectors, (VectorClock, *CLOCKS[1:])))


# Task 3


def sorted_by(order: Any) -> Run:
    """Return a run in which n1 and n2 write to each other concurrently, and then both sort the events."""
    messages = [("c1", (Call("n1", Write("n2")),)), ("c2", (Call("n2", Write("n1")),))]
    sorts = [("c3", (Call("n1", Sort(), after=0.05),)), ("c4", (Call("n2", Sort(), after=0.05),))]
    return Trial(2, seconds=0.1, workload=(*messages, *sorts)).run(with_settings(LogNode, ORDER=order))


def test_inconsistent_tie_breaking_is_detected() -> None:
    run = sorted_by(lambda log: sorted(log, key=lambda line: line.time))
    result = agreement_on_order.check(run)
    assert result.verdict is BROKEN
    assert "n1 put n1.1 before n2.1" in result.headline
    assert "n2 put n2.1 before n1.1" in result.headline
    assert consistency_with_causality.check(run).verdict is HOLDS


def test_any_tie_break_that_all_nodes_share_is_accepted() -> None:
    run = sorted_by(lambda log: sorted(log, key=lambda line: (line.time, line.event[::-1])))
    assert agreement_on_order.check(run).verdict is HOLDS
    assert consistency_with_causality.check(run).verdict is HOLDS


def test_an_order_that_omits_an_event_is_reported() -> None:
    assert "must return a list of the same entries" in str(sorted_by(lambda log: log[:1]).error)


def test_a_node_sorts_every_event_that_it_knows() -> None:
    run = sorted_by(total_order)
    assert {len(sent.body.events) for sent in run.sent(Sorted)} == {3}


# Task 4, on handwritten screens


def run_with_screens(*posts: tuple[str, str], **screens: list[tuple[str, str]]) -> Run:
    """Build a run that ends with these screens, in which each author delivered its own posts immediately."""
    operations = [
        Operation(f"c{number}", node, Say(text), number, number + 0.5, "ok", Said(((node, text),)))
        for number, (node, text) in enumerate(posts)
    ]
    lines = [
        Event(f"{node}.{index}", "log", float(index), node, index, detail=f"shows {author}: {text}")
        for node, screen in screens.items()
        for index, (author, text) in enumerate(screen, start=1)
    ]
    return Run(Trace(lines), History(operations), {node: {} for node in screens}, None, TypeRegistry(()))


WHO, ME, YES = ("n1", "who?"), ("n2", "me"), ("n1", "yes")


def test_an_answer_delivered_before_its_question_is_detected() -> None:
    run = run_with_screens(WHO, ME, n1=[WHO, ME], n2=[WHO, ME], n3=[ME, WHO])
    result = causal_delivery.check(run)
    assert result.headline == (
        "n3 delivered n2's post 'me' before n1's post 'who?', which was on n2's screen when n2 wrote its post."
    )


def test_concurrent_posts_may_be_delivered_in_any_order() -> None:
    run = run_with_screens(WHO, ME, n1=[WHO, ME], n2=[ME, WHO], n3=[ME, WHO])
    assert causal_delivery.check(run).verdict is INCONCLUSIVE


def test_a_buffered_post_is_not_a_cause_of_later_posts() -> None:
    """When n2 posted, it had received n1's second post but not the first, so its screen was empty."""
    run = run_with_screens(WHO, YES, ME, n1=[WHO, YES, ME], n2=[ME, WHO, YES], n3=[WHO, ME, YES])
    assert causal_delivery.check(run).verdict is HOLDS


def test_the_posts_of_one_author_must_be_delivered_in_order() -> None:
    run = run_with_screens(WHO, YES, n1=[WHO, YES], n2=[YES])
    assert causal_delivery.check(run).verdict is BROKEN


def test_two_posts_with_the_same_text_are_distinct() -> None:
    twice = run_with_screens(YES, YES, n1=[YES, YES], n2=[YES, YES])
    assert integrity.check(twice).verdict is HOLDS
    assert eventual_delivery.check(twice).verdict is HOLDS
    once = run_with_screens(YES, YES, n1=[YES, YES], n2=[YES])
    assert (
        eventual_delivery.check(once).headline
        == "n1 posted 'yes' twice and all messages have arrived, but n2 delivered it only once."
    )
    thrice = run_with_screens(YES, YES, n1=[YES, YES], n2=[YES, YES, YES])
    assert integrity.check(thrice).headline == "n2 delivered n1's post 'yes' 3 times, but n1 wrote it only twice."


def test_a_post_that_was_never_made_is_detected() -> None:
    run = run_with_screens(YES, n1=[YES], n2=[ME])
    assert integrity.check(run).headline == "n2 delivered n2's post 'me' once, but n2 never wrote it."


def test_a_repeated_text_must_be_delivered_to_its_author_again() -> None:
    run = run_with_screens(YES, YES, n1=[YES])
    assert immediate_self_delivery.check(run).headline == "n1 posted 'yes' again, but `say` did not deliver it."


def test_eventual_delivery_is_inconclusive_while_messages_are_in_flight() -> None:
    run = run_with_screens(WHO, n1=[WHO], n2=[])
    in_flight = Event("n1.1", "send", 0.1, "n1", 1, src="n1", dst="n2", type="Post")
    late = Run(Trace([*run.trace, in_flight]), run.history, run.states, None, TypeRegistry(()))
    assert eventual_delivery.check(late).verdict is INCONCLUSIVE
    arrived = Event("n2.1", "deliver", 0.2, "n2", 2, cause="n1.1", src="n1", dst="n2", type="Post")
    done = Run(Trace([*run.trace, in_flight, arrived]), run.history, run.states, None, TypeRegistry(()))
    assert eventual_delivery.check(done).verdict is BROKEN


@pytest.mark.slow
def test_editing_the_screen_afterward_does_not_hide_a_violation() -> None:
    class CausalBroadcast(Room):
        def say(self, text: str) -> None:
            self.deliver(self.id, text)
            self.broadcast(Post(self.id, text, {}))

        @on(Post)
        def show(self, post: Post, _: str) -> None:
            self.deliver(post.author, post.text)
            self._screen = tuple(dict.fromkeys(self._screen))

    broken = {
        check.title
        for trial in TrialGenerator(chats, 20)(Random(1))
        for check in (integrity, causal_delivery)
        if check.check(trial.run(CausalBroadcast, watch=False)).verdict is BROKEN
    }
    assert broken == {"no post twice", "no answer before its question"}


# The diagram and the experiment


def test_the_diagram_shows_the_answer_before_the_question_only_in_the_bad_run() -> None:
    rooms = two_rooms()
    shows = [
        [event.detail for event in run if event.kind == "log" and event.node == "n3"] for run in (rooms.bad, rooms.good)
    ]
    assert shows == [
        ["shows n2: Yes, pay it.", "shows n1: Shall I pay?"],
        ["holds the answer back", "shows n1: Shall I pay?", "shows n2: Yes, pay it."],
    ]
    assert rooms._repr_html_().count("<desc") == 2, "each diagram needs a text description"


@pytest.mark.cluster
def test_a_slow_wall_clock_makes_messages_appear_to_arrive_before_they_were_sent() -> None:
    with Cluster(loggers(LamportClock), n=2) as world:
        world.skew("n2", offset=-5)
        log = post_letters(world, 10)
    assert backwards(sorted(log, key=lambda line: line.wall)) == 5
    assert backwards(total_order(log)) == 0


def test_the_fields_of_a_log_line_are_validated() -> None:
    with pytest.raises(Mistake, match="time must be an int"):
        Stamped("n1.1", "n1", "1", 0.0, "n1 works")


def test_a_counterexample_has_no_irrelevant_steps() -> None:
    mutant = mutant_named("lab05", "no increment on receipt")
    text_report = judge("lab05", mutant.parts()[0], worlds=frozenset({"orders"})).text()
    assert "The message sent at n1.1 (time 1) was received at n2.1 (time 1)." in text_report
    assert [line.split(maxsplit=1) for line in text_report.splitlines() if line[:4].strip().isdigit()] == [
        ["1", "n1        starts"],
        ["2", "n2        starts"],
        ["3", "n3        starts"],
        ["4", "c1 → n1   send a message(to='n2')"],
        ["5", "n1 → n2   Message(event='n1.1', stamp=1)"],
    ]
    assert re.findall("“(.*)”", text_report) == ["n1.1 sends to n2: time 1", "n2.1 receives n1.1: time 1"]


@pytest.mark.extended
@pytest.mark.slow
def test_an_infinite_loop_is_reported() -> None:
    class CausalBroadcast(Room):
        def say(self, text: str) -> None:
            while True:
                self.deliver(self.id, text)

    text_report = judge("lab05", CausalBroadcast, only="your own at once", worlds=frozenset({"orders"})).text()
    assert "so it is probably stuck in an infinite loop" in text_report


@pytest.mark.slow
@pytest.mark.parametrize("name", ["bounded queue behind batches", "sends the end of its screen"])
def test_the_backlog_builds_up_whenever_and_however_a_chat_sends_its_posts(name: str) -> None:
    mutant = mutant_named("lab05", name)
    trial = next(iter(FullTrials(backlogs)(Random(1), 1)))
    run = trial.run(mutant.parts()[-1], watch=False)
    assert STRAGGLER.is_reached(run)
    assert Verdict.BROKEN in (causal_delivery.check(run).verdict, eventual_delivery.check(run).verdict)


def test_a_chat_without_a_backlog_does_not_reach_the_situation() -> None:
    trial = next(iter(FullTrials(lambda random: replace(backlogs(random), fixed_faults=()))(Random(1), 1)))
    assert not STRAGGLER.is_reached(trial.run(reference("lab05")[-1], watch=False))
