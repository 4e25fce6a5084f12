"""The checks of lab 9 on handwritten runs, its view service, and its pictures."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from autograder.mutants import reference
from ds101 import Call, Simulation, on
from ds101.labs.lab09 import Ack, Forward, Reply, Request, Server, Transfer, View, analysis, plot_failover, sold_twice
from ds101.labs.lab09.analysis import READS_BACK, Answer, Exchange, lost_writes, repeated_writes, unauthorized_replies
from ds101.labs.lab09.given import VIEW_SERVICE, ViewUpdate
from ds101.labs.lab09.harness import AUDITOR, GATEWAY, PATIENT, Perform, Resume, Suspect
from ds101.labs.lab09.properties import availability
from ds101.labs.lab09.stages import cluster_of
from ds101.labs.stages.trial_runner import check_run
from ds101.trace import Event, Trace
from ds101.trials import TraceBuilder, Trial
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.verdict import Verdict

Store, Replica, RecoveringReplica = reference("lab09")
FIRST, SECOND = View(1, "n3", "n4"), View(2, "n4", None)
PAIR = {"SERVERS": ("n3", "n4"), "BACKUPS": "always"}
REPLY = Event("n3.1", "send", 1.0, "n3", 1, src="n3", dst=GATEWAY, type="Reply")
RUN = SimpleNamespace(settings=PAIR, trace=Trace([REPLY], ["n3"]))


def exchange(op, value, began, *replies, view=FIRST, successor=FIRST):
    """Return a request that n3 answers with these values, one second after it began."""
    answers = [Answer("n3", began + 1, reply, view, REPLY) for reply in replies]
    return Exchange(Request(f"c{began}", 1, op, "x", value), began, successor, answers)


@pytest.mark.parametrize(("read_at", "puts", "is_lost"), [(2, 0, True), (0.5, 0, False), (2, 1, False)])
def test_a_write_is_lost_only_if_a_later_read_misses_it_and_no_put_explains_that(read_at, puts, is_lost):
    found = [exchange("append", "[1]", 0, "[1]"), exchange("get", "", read_at, ""), *[exchange("put", "", 0)] * puts]
    assert any(lost_writes(None, found)) == is_lost


@pytest.mark.parametrize(("op", "is_broken"), [("append", True), ("get", False)])
def test_only_the_retry_of_a_get_may_return_a_newer_value(op, is_broken):
    assert any(repeated_writes(None, [exchange(op, "", 0, "[1]", "[1][2]")])) == is_broken


@pytest.mark.parametrize(
    ("view", "successor", "is_broken"), [(FIRST, FIRST, False), (FIRST, SECOND, True), (SECOND, FIRST, True)]
)
def test_a_deposed_primary_may_finish_only_older_requests_and_only_until_it_knows(view, successor, is_broken):
    found = [exchange("get", "", 0, "", view=view, successor=successor)]
    assert any(unauthorized_replies(RUN, found)) == is_broken


@pytest.mark.parametrize(("deposed_at", "rule"), [(2, analysis.NO_DEPOSED_PRIMARY), (6, analysis.KEEPS_WRITES)])
def test_the_earliest_violation_of_any_condition_is_reported(monkeypatch, deposed_at, rule):
    lost = [exchange("append", "[1]", 0, "[1]"), exchange("get", "", 4, "")]
    deposed = exchange("get", "", deposed_at, "[1]", successor=SECOND)
    monkeypatch.setattr(analysis, "exchanges", lambda _: [*lost, deposed])
    result = analysis.verdict(RUN, unauthorized_replies, lost_writes)
    assert (result.rule.statement, result.rule.hint) == (rule.statement, rule.transfer_hint)


def test_a_task_without_its_own_hint_gets_that_of_the_previous_task():
    rule = analysis.RequirementByTask("Statement.", "one", failover_hint="two")
    assert [rule.requirement(backups).hint for backups in ("never", "first", "always")] == ["one", "two", "two"]


class NeverStarted(Server):
    def start(self):
        pass

    @on(Request)
    def serve(self, request, sender):
        pass


class NeverStartedReadingItsView(NeverStarted):
    @on(Request)
    def serve(self, request, sender):
        self.log(f"view {self.view.number}")


@pytest.mark.parametrize("server", [NeverStarted, NeverStartedReadingItsView])
def test_a_server_that_skips_the_start_method_of_its_base_class_is_reminded_of_it(server):
    audit = {AUDITOR: [Call(GATEWAY, Perform("get", "x"), 1.0)]}
    result = check_run(availability, Trial(None, settings=PAIR, audit=audit).run(cluster_of(server, PAIR)))
    assert "call super().start()" in result.headline
    assert server is NeverStartedReadingItsView or "super().start()" in result.rule.hint


def test_no_reply_is_expected_once_both_copies_are_lost():
    crashes = [*begin_and_end(0.2, 0.3, "crash", "n3"), *begin_and_end(0.2, 0.3, "crash", "n4", number=1)]
    faults = FaultSchedule(tuple(sorted(crashes, key=lambda step: step.at)), 0.3)
    audit = {AUDITOR: [Call(GATEWAY, Perform("get", "x"), 1.0)]}
    run = Trial(None, faults=faults, settings=PAIR, settle=0.3, audit=audit).run(cluster_of(RecoveringReplica, PAIR))
    assert run.history[-1].reply is None
    assert availability.check(run).verdict is not Verdict.BROKEN
    assert not READS_BACK.is_shown(run)


def test_no_reply_is_expected_if_the_primary_stays_down_and_no_backup_is_ready():
    steps = (*begin_and_end(0.2, 0.3, "crash", "n4"), FaultEvent(0.3, "crash", ("n3",), 2))
    audit = {AUDITOR: [Call(GATEWAY, Perform("get", "x"), 1.0)]}
    trial = Trial(None, faults=FaultSchedule(steps, 0.3), settings=PAIR, settle=0.3, audit=audit)
    run = trial.run(cluster_of(RecoveringReplica, PAIR))
    assert run.history[-1].reply is None
    assert availability.check(run).verdict is not Verdict.BROKEN


class IgnoresBob(Store):
    @on(Request)
    def serve(self, request, sender):
        if request.client != "bob":
            super().serve(request, sender)


@pytest.mark.parametrize(("server", "verdict"), [(Store, Verdict.HOLDS), (IgnoresBob, Verdict.BROKEN)])
def test_the_audit_requires_a_reply_to_each_request_that_an_outage_left_unanswered(server, verdict):
    settings = {"SERVERS": ("n3",), "BACKUPS": "never"}
    faults = FaultSchedule(tuple(begin_and_end(0.0, 0.6, "partition", [GATEWAY], ["n3"])), 0.6)
    workload = {client: [Call(GATEWAY, Perform("put", "x", client), 0.1)] for client in ("ada", "bob")}
    audit = {AUDITOR: [Call(GATEWAY, Resume(), 1.0)] * 3}
    trial = Trial(None, workload=workload, faults=faults, settings=settings, settle=0.3, audit=audit)
    assert availability.check(trial.run(cluster_of(server, settings))).verdict is verdict


class NeverRepeats(Store):
    @on(Request)
    def serve(self, request, sender):
        if request.client not in self.latest:
            super().serve(request, sender)


@pytest.mark.parametrize(("server", "verdict"), [(Store, Verdict.HOLDS), (NeverRepeats, Verdict.BROKEN)])
def test_a_request_that_began_during_an_outage_must_be_answered_after_it(server, verdict):
    settings = {"SERVERS": ("n3",), "BACKUPS": "never"}
    faults = FaultSchedule(tuple(begin_and_end(0.2, 0.4, "one-way partition", ["n3"], [GATEWAY])), 0.4)
    workload = {PATIENT: [Call(GATEWAY, Perform("put", "x", "1"), 1.0, after=0.3)]}
    trial = Trial(None, workload=workload, faults=faults, settings=settings)
    assert availability.check(trial.run(cluster_of(server, settings))).verdict is verdict


def at_one_instant(builder):
    return [replace(event, at=1.0) for event in builder.trace()]


def test_a_reply_is_explained_by_the_earlier_messages_of_the_same_instant():
    builder = TraceBuilder(("n2", "n3", "n4"))
    builder.event("send", "n3", type="Ping", src="n3", dst=VIEW_SERVICE)
    builder.message("n3", "n4", Transfer(2, {}))
    builder.message("n3", "n4", Forward(2, 1, Request("ada", 1, "get", "x")))
    arrival = builder.message(GATEWAY, "n4", Request("bob", 1, "get", "x"))
    builder.message("n4", GATEWAY, Reply("bob", 1, ""), cause=arrival)
    builder.message("n3", "n4", Ack(2, 1))
    events = at_one_instant(builder)
    reply = next(event for event in events if event.type == "Reply")
    assert [event.type for event in analysis.inputs_of(events, reply)] == ["Transfer", "Forward"]


def test_a_transfer_is_early_if_the_backup_hears_of_the_view_later_in_the_same_instant():
    view = View(2, "n3", "n4")
    builder = TraceBuilder((VIEW_SERVICE, "n3", "n4"))
    builder.message(VIEW_SERVICE, "n3", ViewUpdate(1, view))
    builder.message("n3", "n4", Transfer(2, {}))
    builder.message(VIEW_SERVICE, "n4", ViewUpdate(1, view))
    assert "still in an earlier view" in analysis.describe_unready_backup(at_one_instant(builder), view)[0]


@pytest.mark.parametrize(("server", "primary"), [(Replica, "n4"), (RecoveringReplica, "n3")])
def test_the_view_service_promotes_only_a_backup_that_is_ready(server, primary):
    with Simulation(cluster_of(server, PAIR)) as world:
        world.run({"operator": [Call("n1", Suspect("primary"), 1.0, after=0.5)] * 2})
        assert world.state("n1")["view"].primary == primary


def test_the_pictures_show_the_lost_booking_and_the_failover():
    assert "lost in the failover" in repr(sold_twice())
    assert "timeout of 2 periods" in repr(plot_failover(Replica, [2]))
