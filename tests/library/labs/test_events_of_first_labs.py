"""The failures of lab02 to lab04 name the event that broke the rule, followed by the events that show why."""

import pytest

from autograder.mutants import listed
from autograder.mutants.counterexamples import load_cases, property_of_line, replay, solution
from ds101 import Node, on
from ds101.checks.wrong_reply import events_about
from ds101.labs.lab02 import RETRY, SERVER, Charge, Done, Reply, Request, RetryDue, ladder
from ds101.labs.specification import find_lab


def described(events):
    return [f"{event.kind} {event.type}".strip() for event in events]


def step_named(ladders, function):
    return next(step for each in ladders for step in each.steps if step.play.__name__ == function)


def events_of(step, parts):
    result, example = step.attempt(parts)
    return described(events_about(example.trace, result.about))


@pytest.mark.parametrize(
    ("lab", "function", "mutant", "events"),
    [
        ("lab02", "keeps_answers_final", "nothing stored", ["send Reply", "send Cancelled", "restart"]),
        ("lab02", "ignores_earlier_answer", "second outcome", ["send Done", "send Done"]),
        ("lab03", "trusts_again", "final verdict", ["deliver Heartbeat"]),
        ("lab03", "answers_ping", "shortcut", ["send Ack"]),
        ("lab03", "relays_ack", "no relay", ["deliver Ack"]),
        ("lab04", "backs_off", "linear backoff", ["set Retry", "send Forward"]),
    ],
)
def test_a_step_names_its_events(lab, function, mutant, events):
    assert events_of(step_named(find_lab(lab).ladders, function), solution(lab, mutant)) == events


@pytest.mark.parametrize(
    ("lab", "mutant", "events"),
    [
        ("lab02", "retries while canceling", ["send Request", "send Cancel"]),
        ("lab02", "reply reported as Unknown", ["send Unknown", "deliver Reply"]),
        ("lab03", "lazy helper", ["deliver PingRequest"]),
        ("lab03", "previous Ack", ["fire Round", "deliver Ack"]),
        ("lab04", "early eviction", ["send Failed", "deliver Pong"]),
        ("lab04", "no jitter", ["fire Expire"]),
    ],
)
def test_a_property_names_its_events(lab, mutant, events):
    line = next(case.replay for case in load_cases(lab) if case.mutant == mutant)
    assert described(replay(property_of_line(lab, line), solution(lab, mutant), line).about) == events


class EndlessClient(Node):
    @on(Charge)
    def begin(self, charge, passenger):
        self.passenger = passenger
        self.retry(RetryDue(7))

    @on(RetryDue)
    def retry(self, timer):
        self.send(SERVER, Request(self.id, 1, "ada"))
        self.set_timer(timer, after=RETRY)

    @on(Reply)
    def succeed(self, reply, server):
        self.cancel_timer(RetryDue(reply.number))
        self.send(self.passenger, Done(reply.card, reply.charges))


@pytest.mark.parametrize(
    ("function", "events"), [("stops_retrying", ["send Request", "send Done"]), ("charges_once", ["send Reply"])]
)
def test_the_warm_up_rejects_a_late_request_and_a_second_charge(function, events):
    parts = {"Client": EndlessClient, "Server": solution("lab02", "no deduplication")["Server"]}
    assert events_of(step_named([ladder.WARM_UP_LADDER], function), parts) == events


def test_a_step_of_swim_blames_prober_in_its_hint():
    lab = find_lab("lab03")
    mutant = listed("lab03", "echoed news", {"ping.number, self.outgoing_news()": "ping.number, ping.news"})
    result = step_named(lab.ladders, "keeps_newer_entry").run(lab.parts_among(mutant.parts()))
    assert result.hint.startswith("Look at your `Prober`")
    assert described(result.about) == ["send Ack"]
