"""A lab's failure names the event that broke the rule, followed by the events that show why."""

import pytest
from lab_steps import parts_with, step_named

from autograder.mutants.counterexamples import load_cases, property_of_line, replay, simulated_trial, solution
from ds101 import Node, on
from ds101.checks.wrong_reply import events_about
from ds101.event import Event
from ds101.labs.lab02 import RETRY, SERVER, Charge, Done, Reply, Request, RetryDue, ladder
from ds101.labs.lab07 import Task
from ds101.labs.lab07.analysis import stalled_task
from ds101.labs.stages.trial_runner import check_run


def described(events):
    return [f"{event.kind} {event.type}".strip() for event in events]


def named(trace, result):
    return ", ".join(f"{event.node} {event.kind} {event.type}" for event in events_about(trace, result.about))


def events_of(step, parts):
    result, example = step.attempt(parts)
    return described(events_about(example.trace, result.about))


def run_step(lab, step, bug):
    return step_named(lab, step).run(parts_with(lab, bug))


@pytest.mark.parametrize(
    ("lab", "function", "mutant", "events"),
    [
        ("lab02", "keeps_answers_final", "nothing stored", ["send Reply", "send Cancelled", "restart"]),
        ("lab02", "ignores_earlier_answer", "second outcome", ["send Done", "send Done"]),
        ("lab03", "trusts_again", "final verdict", ["deliver Heartbeat"]),
        ("lab03", "answers_ping", "shortcut", ["send Ack"]),
        ("lab03", "relays_ack", "no relay", ["deliver Ack"]),
        ("lab04", "backs_off", "long backoff", ["set Retry", "send Forward"]),
    ],
)
def test_a_step_names_its_events(lab, function, mutant, events):
    assert events_of(step_named(lab, function), solution(lab, mutant)) == events


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lab", "step", "bug", "event", "headline"),
    [
        ("lab05", "holds_answer_back", "only FIFO order", "log n3 shows n2", "n3 delivered n2's post"),
        ("lab05", "keeps_authors_order", "scans the queue once", "log n3 shows n1: One", "n3 did not deliver"),
        ("lab05", "ignores_duplicates", "deduplicates by text", "deliver Post n1 → n2", "(number 2)"),
        ("lab05", "delivers_own_post", "no self-delivery", "deliver Say", "n1 did not deliver"),
        ("lab06", "renews", "new token per renewal", "send Granted n8 → n1", "token=2"),
        ("lab06", "repeats", "no renewals", "start n1", "n1 sent no further Acquire"),
        ("lab06", "writes", "one token", "send Write", "token=1. It should have had token=7."),
        ("lab07", "reports", "early report", "send Done", "n2 sent Done before"),
        ("lab07", "reduces", "sorted values", "deliver Contents", "is ['page 10, page 9']"),
        ("lab07", "notifies", "ignores late clients", "deliver Wait c3", "no reply to c3's Wait"),
        ("lab08", "resends", "no retransmission", "fire RetryDue n1", "NotMine() from n2"),
        ("lab08", "ignores_old_messages", "configuration number ignored", "deliver Configuration n9 → n2", "NotMine"),
    ],
)
def test_a_step_names_its_event_and_says_what_happened(lab, step, bug, event, headline):
    result = run_step(lab, step, bug)
    assert event in repr(result.about[0])
    assert headline in result.headline


@pytest.mark.parametrize(
    ("lab", "bug", "step", "events"),
    [
        ("lab09", "kept queue", "handles_waiting_requests", "n3 send Reply, n3 deliver ViewUpdate"),
        ("lab09", "single Ack", "retransmits", "n4 deliver Forward, n3 deliver Request"),
        ("lab10", "half as a quorum", "counts_different_nodes", "n1 send Done, n3 send Value"),
        ("lab10", "timer not canceled", "refuses_at_deadline", "n1 send Refused, n1 send Done"),
        ("lab11", "broadcast", "gossips", "n1 fire Round"),
        ("lab11", "no tombstones", "spreads_removals", "n1 send Seen, n1 deliver Remove, n1 deliver Gossip"),
    ],
)
def test_a_step_names_the_nodes_of_its_events(lab, bug, step, events):
    result = run_step(lab, step, bug)
    assert named(result.trace.whole, result).startswith(events)


@pytest.mark.parametrize(
    ("lab", "mutant", "events"),
    [
        ("lab02", "reply reported as Unknown", ["send Unknown", "deliver Reply"]),
        ("lab03", "lazy helper", ["deliver PingRequest"]),
        ("lab03", "previous Ack", ["fire Round", "deliver Ack"]),
        ("lab04", "early eviction", ["send Failed", "deliver Pong"]),
        ("lab04", "no jitter", ["fire Expire"]),
        ("lab12", "ignores the term of a heartbeat", ["deliver Heartbeat", "send HeartbeatReply"]),
        ("lab12", "never retries an election", ["fire ElectionTimeout"]),
        ("lab12", "needs three votes", ["deliver Vote"]),
        ("lab13", "vote not restored", ["send Vote", "send Vote"]),
        ("lab13", "accepts stale leaders (targeted)", ["send AppendReply", "deliver AppendEntries"]),
        ("lab13", "never backs up", ["deliver AppendReply"]),
    ],
)
def test_a_property_names_its_events(lab, mutant, events):
    line = next(case.replay for case in load_cases(lab) if case.mutant == mutant)
    assert described(replay(property_of_line(lab, line), solution(lab, mutant), line).about) == events


@pytest.mark.parametrize(
    ("lab", "rule", "events"),
    [
        ("lab05", "eventual_delivery: violation", ["log", "deliver Post"]),
        ("lab06", "_write: STOPS_IN_TIME", ["send Write", "deliver Granted"]),
        ("lab07", "atomic_output: OWN_TEMPORARY_FILE", ["send Append", "send Append"]),
        ("lab08", "migration_completion: HANDOVERS_END", ["send InstallShard", "deliver ShardInstalled"]),
    ],
)
def test_a_property_names_its_event_and_the_reason(lab, rule, events):
    case = next(case for case in load_cases(lab) if rule in case.rules)
    result = replay(property_of_line(lab, case.replay), solution(lab, case.mutant), case.replay)
    assert described(result.about) == events


@pytest.mark.parametrize(
    ("lab", "rule", "events"),
    [
        ("lab09", "durability", "n4 send Reply, n3 send Reply"),
        ("lab09", "backup recovery", "n5 deliver Transfer"),
        ("lab10", "linearizable", "n3 send Value"),
        ("lab10", "majority_availability: MAJORITY_SUFFICES", "n1 deliver Found, n1 deliver Write"),
        ("lab11", "add_wins: ADDITION_WINS", "n1 send Seen, n2 deliver Add"),
    ],
)
def test_a_property_names_the_nodes_of_its_events(lab, rule, events):
    case = next(case for case in load_cases(lab) if rule in case.rules)
    prop = property_of_line(lab, case.replay)
    stage, nodes, trial = simulated_trial(prop, solution(lab, case.mutant), case.replay)
    run = stage.run(nodes, trial)
    assert named(run.trace, check_run(prop, run)).startswith(events)


def test_an_unfinished_task_names_its_latest_assignments_after_the_handler_that_sent_the_last():
    task = {"kind": "map", "number": 0}
    events = [Event("start", "start", 0.0, "n1", 0, None)]
    for second in range(1, 6):
        events.append(Event(f"fire {second}", "fire", second, "n1", second, None, type="Overdue"))
        events.append(Event(f"send {second}", "send", second, "n1", second, f"fire {second}", type="Task", body=task))
    assert [event.id for event in stalled_task(events, Task(**task))] == ["fire 5", "send 3", "send 4", "send 5"]
    assert [event.id for event in stalled_task(events[:3], Task(**task))] == ["start", "fire 1"]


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
    (step,) = (step for step in ladder.WARM_UP_LADDER.steps if step.play.__name__ == function)
    assert events_of(step, parts) == events


def test_a_step_of_swim_blames_prober_in_its_hint():
    result = run_step("lab03", "keeps_newer_entry", {"ping.number, self.outgoing_news()": "ping.number, ping.news"})
    assert result.hint.startswith("Look at your `Prober`")
    assert described(result.about) == ["send Ack"]


def test_a_step_says_that_a_function_returned_none():
    result = step_named("lab05", "puts_causes_first").run({"total_order": lambda _: None})
    assert result.headline.startswith("total_order returned None.")


def test_a_reply_with_the_wrong_number_is_not_reported_as_silence():
    edits = {"Reply(request.client, seq, value)": "Reply(request.client, 99, value)"}
    assert run_step("lab09", "executes", edits).headline == "n3 sent Reply with seq=99. It should have had seq=1."


def test_a_step_names_the_message_whose_term_was_ignored():
    ignores_terms = {"self.see(heartbeat.term)": "pass", "self.see(reply.term)": "pass"}
    result = run_step("lab12", "steps_down", ignores_terms)
    assert described(result.about) == ["deliver Heartbeat", "send Heartbeat"]
    assert result.about[0].body["term"] == 7


def test_a_step_names_the_acknowledgment_behind_a_premature_commit():
    result = run_step("lab13", "commits", "half is a majority")
    assert described(result.about) == ["deliver AppendReply", "send AppendEntries"]


def test_a_step_names_both_votes_and_the_order_of_the_writes():
    result = run_step("lab13", "survives_restart", "vote stored before term")
    assert [vote.dst for vote in result.about] == ["n3", "n2"]
    assert "write the term first" in result.hint


def test_a_step_names_the_attempt_that_got_the_wrong_reply():
    result = run_step("lab14", "deduplicates", {"= (request.number, result)": "= (request.number, None)"})
    (call,) = result.about
    assert call.reply.value is None
    assert result.headline.startswith("The store sent Reply with value=None. It should have had value=")
