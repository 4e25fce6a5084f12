"""Lab 2: the reference models on handwritten runs, the harness nodes, and the stages."""

from dataclasses import replace
from random import Random
from types import SimpleNamespace
from typing import Any

import pytest
from short_checks import limit_trials

from autograder.mutants import parts_of, reference, reference_source
from ds101 import Call, Node, Simulation, Timer, explore, on
from ds101.history import History, Operation
from ds101.labs import judge
from ds101.labs.lab02 import (
    Cancel,
    Cancelled,
    Charge,
    Charges,
    Done,
    Failed,
    Read,
    Refused,
    Reply,
    Request,
    RetryDue,
    Unknown,
    lost_reply,
)
from ds101.labs.lab02.analysis.checks import _analyze, state_growth
from ds101.labs.lab02.analysis.requirements import RuleGroup
from ds101.labs.lab02.harness import with_reliable_passengers
from ds101.labs.lab02.scenarios import AUDITOR, MIN_DEADLINE, WithFinalRetries, passengers, server_behind_relays
from ds101.labs.stages.analysis.state_size import Measure, Measured, measurable
from ds101.model.messages import Message, TypeRegistry
from ds101.trials import Run, TrialGenerator
from ds101.trials.handmade_trace import TraceBuilder
from ds101.verdict import Verdict

HOLDS, BROKEN, INCONCLUSIVE = Verdict.HOLDS, Verdict.BROKEN, Verdict.INCONCLUSIVE
SIMULATED = frozenset({"orders", "simulation"})
RESTART = "restart"
FIRST, SECOND = Request("n2", 1, "A"), Request("n2", 2, "A")


def server_violations(*steps: Any, volatile: bool = False) -> set[RuleGroup]:
    """Analyze a run in which each step is a restart, or a message to the server followed by its answers."""
    run = TraceBuilder()
    for messages in steps:
        if messages == RESTART:
            run.event("crash", "n1")
            run.event("restart", "n1")
            continue
        delivery = run.message("n2", "n1", messages[0])
        for answer in messages[1:]:
            run.message("n1", "n2", answer, cause=delivery)
    run.event("log", "n1", at=10.0)
    return set(_analyze(run.trace(), volatile, True).violations)


@pytest.mark.parametrize(
    ("steps", "rule"),
    [
        ([(FIRST, Reply(1, "A", 1)), (FIRST, Reply(1, "A", 1)), (SECOND, Reply(2, "A", 2)), (FIRST,)], None),
        ([(FIRST,), RESTART, (Read("A"), Charges("A", 0))], None),
        ([(FIRST,), RESTART, (Read("A"), Charges("A", 1))], None),
        ([(SECOND, Reply(2, "A", 1)), (FIRST, Cancelled(1))], None),
        ([(FIRST,), RESTART, (FIRST, Reply(1, "A", 2))], RuleGroup.AT_MOST_ONCE),
        ([(FIRST, Reply(1, "A", 1)), (FIRST, Reply(1, "A", 2))], RuleGroup.AT_MOST_ONCE),
        ([(FIRST, Reply(1, "A", 1)), RESTART, (Read("A"), Charges("A", 0))], RuleGroup.DURABILITY),
        ([(FIRST, Reply(1, "A", 1)), (SECOND, Reply(2, "A", 1))], RuleGroup.DURABILITY),
        ([(Cancel("n2", 1), Cancelled(1)), (FIRST, Reply(1, "A", 1))], RuleGroup.FINAL_CANCELLATION),
        (
            [(FIRST,), RESTART, (Read("A"), Charges("A", 1)), (Cancel("n2", 1), Cancelled(1))],
            RuleGroup.FINAL_CANCELLATION,
        ),
        ([(FIRST, Reply(1, "A", 1)), (FIRST,)], RuleGroup.RESPONSIVENESS),
        ([(FIRST, Cancelled(1))], RuleGroup.RESPONSIVENESS),
        # An answer to a late duplicate is compared with the operation that its own number names.
        ([(SECOND, Reply(2, "A", 1)), (FIRST, Reply(2, "A", 1))], None),
        ([(Cancel("n2", 2), Cancelled(2)), (FIRST, Cancelled(2))], None),
        ([(SECOND,), RESTART, (FIRST, Reply(2, "A", 1)), (SECOND, Reply(2, "A", 1))], None),
        ([(Cancel("n2", 2),), RESTART, (FIRST, Cancelled(2))], None),
        ([(SECOND, Reply(2, "A", 1)), (FIRST, Reply(2, "A", 2))], RuleGroup.RESPONSIVENESS),
        ([(SECOND, Reply(2, "A", 1)), (FIRST, Cancelled(2))], RuleGroup.RESPONSIVENESS),
        ([(SECOND, Reply(2, "A", 1)), (FIRST, Reply(3, "A", 1))], RuleGroup.RESPONSIVENESS),
        ([(SECOND,), RESTART, (FIRST, Cancelled(2))], RuleGroup.RESPONSIVENESS),
        ([(SECOND,), RESTART, (FIRST, Reply(2, "B", 1))], RuleGroup.RESPONSIVENESS),
        ([(Cancel("n2", 2),), RESTART, (FIRST, Cancelled(2)), (SECOND, Reply(2, "A", 1))], RuleGroup.RESPONSIVENESS),
        ([(Request("n3", 2, "A"), Reply(2, "A", 1)), (FIRST, Reply(2, "A", 1))], RuleGroup.RESPONSIVENESS),
    ],
)
def test_the_server_model_blames_only_the_rule_that_was_violated(steps: list[Any], rule: RuleGroup | None) -> None:
    assert server_violations(*steps) == {rule} - {None}


def test_an_incarnation_accepts_only_its_own_number_which_must_increase() -> None:
    announced, addressed = (FIRST, Refused(1, 7)), (replace(FIRST, incarnation=7), Reply(1, "A", 1))
    assert not server_violations(announced, addressed, RESTART, (SECOND, Refused(2, 70)), volatile=True)
    for steps in ([(FIRST, Reply(1, "A", 1))], [announced, RESTART, announced], [announced, RESTART, addressed]):
        assert server_violations(*steps, volatile=True) == {RuleGroup.FENCING}


def test_a_late_duplicate_may_get_a_copy_of_a_refusal_but_not_a_new_one() -> None:
    refused = (SECOND, Refused(2, 7))
    assert not server_violations(refused, (FIRST, Refused(2, 7)), volatile=True)
    for refusal in (Refused(2, 8), Refused(3, 7)):
        assert server_violations(refused, (FIRST, refusal), volatile=True) == {RuleGroup.RESPONSIVENESS}


def test_a_misaddressed_request_may_get_a_copy_of_an_answer_from_the_same_incarnation() -> None:
    earlier = (FIRST, Refused(1, 7)), (replace(FIRST, incarnation=7), Reply(1, "A", 1))
    assert not server_violations(*earlier, (FIRST, Refused(1, 7), Reply(1, "A", 1)), volatile=True)
    for steps in ([(FIRST, Reply(1, "A", 2))], [(FIRST, Cancelled(1))], [RESTART, (FIRST, Reply(1, "A", 1))]):
        assert RuleGroup.FENCING in server_violations(*earlier, *steps, volatile=True)


def test_on_real_processes_a_request_may_be_executed_although_its_delivery_was_not_recorded() -> None:
    run = TraceBuilder()
    run.message("n2", "n1", FIRST, arrives=False)
    run.message("n1", "c1.1", Charges("A", 1), cause=run.message("c1.1", "n1", Read("A")))
    assert not _analyze(run.trace(), False, False).violations
    assert _analyze(run.trace(), False, True).violations


@pytest.mark.parametrize(("answered_at", "is_late"), [(5.1, False), (5.3, True)])
def test_a_pause_postpones_an_answer_but_does_not_excuse_it(answered_at: float, is_late: bool) -> None:
    run = TraceBuilder(delay=0.001)
    run.message("n2", "n1", FIRST, 1.0)
    run.event("pause", "n1", 1.1)
    run.event("resume", "n1", 5.0)
    run.message("n1", "n2", Reply(1, "A", 1), answered_at)
    assert (RuleGroup.RESPONSIVENESS in _analyze(run.trace(), False, True).violations) == is_late


def test_an_operation_with_the_number_zero_may_be_executed_just_before_a_crash() -> None:
    assert not server_violations((Request("n2", 0, "A"),), RESTART, (Read("A"), Charges("A", 1)))


def client_violations(*steps: tuple[float, Message], volatile: bool = False) -> set[RuleGroup]:
    """Analyze a call with a deadline of one second. The network loses each message that is not answered at once."""
    run = TraceBuilder(delay=0.001)
    run.message("ada.1", "n2", Charge("A", 1.0), 0.0)
    run.event("drop", "n2", 0.7, detail="lost")
    for at, message in steps:
        if isinstance(message, Request | Cancel):
            run.message("n2", "n1", message, at, arrives=False)
        else:
            src, dst = ("n1", "n2") if isinstance(message, Reply | Cancelled) else ("n2", "ada.1")
            run.message(src, dst, message, at)
    run.event("log", "n1", at=10.0)
    return set(_analyze(run.trace(), volatile, True).violations) - {RuleGroup.RESPONSIVENESS}


RETRIES = [(0.01, FIRST), (0.3, FIRST), (0.6, FIRST)]
CANCEL = (0.9, Cancel("n2", 1))


@pytest.mark.parametrize(
    ("steps", "rule"),
    [
        ([*RETRIES, CANCEL, (1.0, Unknown())], None),
        ([*RETRIES, CANCEL, (0.92, Unknown())], None),
        ([*RETRIES, CANCEL, (0.91, Cancelled(1)), (0.92, Failed())], None),
        ([*RETRIES, CANCEL, (0.91, Reply(1, "A", 1)), (0.92, Done("A", 1))], None),
        ([*RETRIES, CANCEL, (0.91, Cancelled(1)), (0.92, FIRST), (0.93, Failed())], None),
        ([*RETRIES, CANCEL], RuleGroup.TIMELY_OUTCOME),
        ([*RETRIES, CANCEL, (1.05, Unknown())], RuleGroup.TIMELY_OUTCOME),
        ([*RETRIES, CANCEL, (0.95, Unknown()), (0.96, Unknown())], RuleGroup.TIMELY_OUTCOME),
        ([*RETRIES[:2], CANCEL, (1.0, Unknown())], RuleGroup.TIMELY_OUTCOME),
        ([*RETRIES[::2], CANCEL, (1.0, Unknown())], None),
        ([*RETRIES, CANCEL, (0.91, Reply(1, "A", 1)), (1.0, Unknown())], RuleGroup.TIMELY_OUTCOME),
        ([*RETRIES, (1.0, Unknown())], RuleGroup.JUSTIFIED_FAILURE),
        ([*RETRIES, CANCEL, (0.92, Failed())], RuleGroup.JUSTIFIED_FAILURE),
        ([*RETRIES, (0.7, SECOND), CANCEL, (1.0, Unknown())], RuleGroup.AT_MOST_ONCE),
        ([*RETRIES, (0.7, Reply(1, "A", 1)), (0.8, Done("A", 2))], RuleGroup.MATCHING_REPLY),
    ],
)
def test_the_client_model_blames_only_the_rule_that_was_violated(steps: list[Any], rule: RuleGroup | None) -> None:
    assert client_violations(*steps) == {rule} - {None}


def test_an_operation_may_be_addressed_to_only_one_incarnation() -> None:
    def addressed_to(*incarnations: int) -> set[RuleGroup]:
        requests = [
            (at, replace(FIRST, incarnation=number)) for (at, _), number in zip(RETRIES, incarnations, strict=True)
        ]
        return client_violations(*requests, CANCEL, (1.0, Unknown()), volatile=True)

    assert not addressed_to(0, 3, 3)
    assert addressed_to(0, 3, 4) == {RuleGroup.AT_MOST_ONCE}


def test_a_reader_never_has_two_passengers() -> None:
    for trial in TrialGenerator(passengers, 50)(Random(1)):
        readers = [node for _, calls in trial.workload for node in {call.node for call in calls} - {"n1"}]
        assert len(readers) == len(set(readers))


def test_the_audit_retries_the_latest_operation_of_every_client() -> None:
    for trial in WithFinalRetries(server_behind_relays, 20)(Random(1)):
        sent = [call.request for _, calls in trial.workload for call in calls if not isinstance(call.request, Read)]
        retries = [call.request for call in trial.clients[AUDITOR] if not isinstance(call.request, Read)]
        latest = {request.client: request.number for request in sorted(sent, key=lambda request: request.number)}
        assert {retry.client: retry.number for retry in retries} == latest


@pytest.mark.slow
@pytest.mark.cluster
def test_the_reference_solution_breaks_nothing_on_real_processes() -> None:
    report = judge("lab02", *reference("lab02"), worlds=frozenset({"processes"}))
    assert not report.broken, report.text()


def test_model_checking_of_the_client_is_exhaustive() -> None:
    report = judge("lab02", *reference("lab02"), only="at most once", worlds=frozenset({"orders"}))
    assert report.findings["at most once"].looked.startswith("all ")


def test_a_part_name_selects_the_properties_of_its_task() -> None:
    server, client, _ = reference("lab02")
    report = judge("lab02", server, client, only="Client", worlds=frozenset({"orders"}))
    assert [prop.title for prop in report.asked] == [
        "by its deadline", "at most once", "its own reply", "failed is final", "done is done",
    ]  # fmt: skip
    assert report.max_points == 16


@pytest.mark.slow
def test_the_client_method_for_task_3_is_required_only_in_task_3(monkeypatch: pytest.MonkeyPatch) -> None:
    limit_trials(monkeypatch, 20)
    source = reference_source("lab02")
    begin = source.index("        self.incarnation = max(")
    unwritten = source[:begin] + "        raise NotYet\n" + source[source.index("        ### END SOLUTION", begin) :]
    server, client, volatile = parts_of("lab02", unwritten, "a client without be_refused")
    assert "Next: write Client.be_refused." in judge("lab02", client, volatile).text()
    report = judge("lab02", server, client, only="at most once", worlds=SIMULATED)
    assert report.points == report.max_points


def _measured_twice(first: int, second: int, answered: int, charges: int = 200) -> Run:
    calls: list[tuple[Message, Message]] = [(FIRST, Reply(1, "A", charges))] * answered
    calls += [(Measure(), Measured(first)), (Measure(), Measured(second))]
    history = History(Operation("c1", "n1", request, 0.0, 0.1, "ok", reply) for request, reply in calls)
    return Run(TraceBuilder().trace(), history, {}, None, TypeRegistry([]))


def test_state_may_grow_by_ten_percent_and_an_unresponsive_server_is_inconclusive() -> None:
    assert state_growth(_measured_twice(1000, 1100, 1000)).verdict is HOLDS
    assert state_growth(_measured_twice(1000, 1101, 1000)).verdict is BROKEN
    assert state_growth(_measured_twice(1000, 1000, 10)).verdict is INCONCLUSIVE


def test_growth_is_inconclusive_once_shrinking_has_removed_a_call() -> None:
    assert state_growth(replace(_measured_twice(1000, 2000, 1000), settings={"calls": 1003})).verdict is INCONCLUSIVE


def test_a_small_state_is_inconclusive_if_the_server_counts_nothing() -> None:
    assert state_growth(_measured_twice(1000, 1000, 1000, charges=1)).verdict is INCONCLUSIVE


def test_the_measured_state_includes_both_storage_and_attributes() -> None:
    server, _, volatile = reference("lab02")
    for server_class in (server, volatile):
        with Simulation({"n1": measurable(server_class)}) as world:
            before = world.call("n1", Measure()).size
            incarnation = getattr(world.call("n1", Request("c1", 1, "A")), "incarnation", 0)
            world.call("n1", Request("c1", 1, "a very long name of a card " * 10, incarnation))
            assert world.call("n1", Measure()).size > before + 50


def test_the_model_checker_delivers_each_charge_to_the_client_once() -> None:
    server, client, _ = reference("lab02")
    nodes = {"n1": server, "n2": with_reliable_passengers(client)}
    exploration = explore(
        nodes,
        clients={"c1": [Call("n2", Charge("A", MIN_DEADLINE))]},
        invariants=lambda view: len({sent.body.number for sent in view.sent(Request)}) <= 1,
    )
    assert exploration.verdict is HOLDS
    assert exploration.exhausted


def test_one_handler_may_receive_charges_and_other_events() -> None:
    received: list[Message | Timer] = []

    class SingleHandler(Node):
        @on(Charge, Refused, RetryDue)
        def receive(self, event: Message | Timer, *_: str) -> None:
            received.append(event)

    reader: Any = with_reliable_passengers(SingleHandler)
    charge, refused, due = Charge("A", MIN_DEADLINE), Refused(1, 2), RetryDue(1)
    node = SimpleNamespace(_heard=0)
    for event, *sender in ((charge, "ada.1"), (charge, "ada.1"), (refused, "n1"), (due,)):
        reader.receive(node, event, *sender)
    assert received == [charge, refused, due]


def test_both_diagrams_are_drawn_and_described() -> None:
    picture = lost_reply()
    assert picture.svg.count("<svg") == 2
    assert sum("charges=2" in line for line in picture.text) == 2
