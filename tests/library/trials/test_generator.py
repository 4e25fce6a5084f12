"""The trial generator finds each class of bug that it is designed for, and stays within the declared system model."""

from dataclasses import replace
from random import Random
from statistics import median

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ds101 import Call, Cluster, Message, Mistake, Node, Timer, on
from ds101.trials import Counterexample, FullTrials, ShrinkRules, System, Trial, TrialGenerator, first_failure
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.trials.fault_types import (
    CRASH,
    CRASH_BUSIEST,
    CRASHES,
    DELAY,
    DUPLICATION,
    ISOLATE_BUSIEST,
    PARTITION,
    PARTITIONS,
    PAUSE,
    STALE_MESSAGES,
    STALE_MESSAGES_WITHOUT_LOSS,
    UNRELIABLE_LINKS,
    message_loss,
)
from ds101.trials.scales import log_int, similar_strings
from ds101.trials.trial import TimedCall, trial_from
from ds101.world.faults import ANY_NODE

UNIT = 0.1


class Pay(Message):
    pass


class Audit(Message):
    pass


class Total(Message):
    amount: int


class Copy(Message):
    number: int


class Tick(Timer):
    pass


class Bank(Node):
    """Moves money between two accounts in one write."""

    def start(self):
        self.recover()

    def recover(self):
        pass

    @on(Pay)
    def pay(self, _, client):
        a, b = self.storage.get("both", (0, 0))
        self.storage["both"] = a - 1, b + 1
        self.send(client, Total(0))

    @on(Audit)
    def audit(self, _, client):
        self.send(
            client, Total(sum(self.storage.get("both", ())) + self.storage.get("a", 0) + self.storage.get("b", 0))
        )

    def move(self):
        self.storage["a"] = self.storage.get("a", 0) - 1
        self.storage["b"] = self.storage.get("b", 0) + 1


class TornPayment(Bank):
    @on(Pay)
    def pay(self, _, client):
        self.move()
        self.send(client, Total(0))


class TornRecovery(Bank):
    def recover(self):
        if "both" in self.storage:
            self.move()


class TornFirstStart(Bank):
    def recover(self):
        if not self.storage:
            self.move()


def bank(_):
    audit = {"auditor": [Call("n1", Audit())]}
    return System(nodes=1, unit=UNIT, operations=[lambda _: Pay()], max_operations=20, crashable=["n1"], audit=audit)


def balanced(run):
    return all(total.body.amount == 0 for total in run.sent(Total))


@pytest.mark.parametrize(("buggy", "event"), [(TornPayment, "Pay"), (TornRecovery, "start"), (TornFirstStart, "start")])
def test_a_crash_between_two_writes_is_found_shrunk_and_replayed(buggy, event):
    found = first_failure(buggy, balanced, TrialGenerator(bank, 40)(Random(1)))
    counterexample = Counterexample.of(found.trial, buggy, balanced, most_runs=50)
    assert counterexample.trial.operations <= 1
    assert f"during {event}, after storing 'a'" in counterexample.text()
    assert Counterexample.replay(counterexample.line(), buggy, balanced)
    assert not Counterexample.replay(counterexample.line(), Bank, balanced)


def test_the_sites_between_many_sends_leave_enough_crashes_for_the_site_between_two_writes():
    notices = [type(f"Notice{number}", (Message,), {}) for number in range(20)]

    class TalkativePayment(Bank):
        @on(Pay)
        def pay(self, _, client):
            self.move()
            self.send(client, Total(0))
            for notice in notices:
                self.send(client, notice())

    trials = TrialGenerator(bank, 60, crash_share=0.8)(Random(1))
    unbalanced = 0
    for trial in trials:
        run = trial.run(TalkativePayment)
        trials.observe(run)
        unbalanced += not balanced(run)
    assert unbalanced >= 30


class Primary(Node):
    """Sends a numbered copy for each payment, and a heartbeat if it is n2."""

    HEARTBEATS = False

    def start(self):
        if self.HEARTBEATS and self.id == "n2":
            self.set_timer(Tick(), after=UNIT / 4)

    @on(Tick)
    def tick(self, timer):
        self.broadcast(Copy(0))
        self.set_timer(timer, after=UNIT / 4)

    @on(Pay)
    def pay(self, _, client):
        self.storage["sent"] = self.storage.get("sent", 0) + 1
        self.broadcast(Copy(self.storage["sent"]))
        self.send(client, Total(0))

    @on(Copy)
    def receive(self, copy, sender):
        pass


def configurable(values):
    return type("Primary", (Primary,), dict(values))


def replicas(*faults, **options):
    return lambda _: System(
        nodes=3, unit=UNIT, operations=[lambda _: Pay()], faults=faults, **{"max_operations": 20, **options}
    )


def no_message_survives_a_restart(run):
    sent_at = {event.id: event.at for event in run.trace if event.kind == "send"}
    restarts = [event for event in run.trace if event.kind == "restart"]
    deliveries = [event for event in run.trace if event.kind == "deliver" and event.type == "Copy"]
    return not any(
        restart.node == delivery.node and sent_at[delivery.cause] < restart.at <= delivery.at
        for delivery in deliveries
        for restart in restarts
    )


@pytest.mark.parametrize(("fault", "survives"), [(STALE_MESSAGES, True), (DUPLICATION, False)])
def test_only_stale_messages_reach_a_later_incarnation(fault, survives):
    found = first_failure(Primary, no_message_survives_a_restart, TrialGenerator(replicas(CRASH, fault), 40)(Random(1)))
    assert (found.trial is not None) is survives


def test_redelivery_without_loss_drops_nothing_and_repeats_no_request():
    copies = 0
    for trial in TrialGenerator(replicas(STALE_MESSAGES_WITHOUT_LOSS, settle=UNIT), 15)(Random(1)):
        run = trial.run(Primary)
        deliveries = [event.type for event in run.trace if event.kind == "deliver"]
        assert not [event for event in run.trace if event.kind == "drop"]
        assert deliveries.count("Pay") == trial.operations
        copies += deliveries.count("Copy") - 2 * trial.operations
    assert copies > 0


def test_the_busiest_node_is_the_one_that_is_crashed_or_isolated():
    system = replicas(CRASH_BUSIEST, ISOLATE_BUSIEST, max_operations=0, max_faults=1, warm_up=UNIT, max_outage=3)
    trials = TrialGenerator(lambda random: replace(system(random), settings={"HEARTBEATS": True}), 12)(Random(1))
    events = [event for trial in trials for event in trial.run(configurable).trace]
    assert {event.node for event in events if event.kind == "crash"} == {"n2"}
    assert {tuple(event.body["sides"][0]) for event in events if event.kind == "partition"} == {("n2",)}


def test_watching_the_nodes_does_not_change_which_one_is_busiest():
    class Counting(Primary):
        @on(Copy)
        def receive(self, copy, sender):
            self.received = getattr(self, "received", 0) + 1

    for trial in TrialGenerator(replicas(CRASH_BUSIEST, max_operations=200), 20)(Random(1)):
        watched, unwatched = (trial.run(Counting, watch=watch).trace.filter(kinds=["crash"]) for watch in (True, False))
        assert [event.node for event in watched] == [event.node for event in unwatched]


def test_most_trials_are_tiny_and_some_are_large_in_each_dimension():
    trials = list(TrialGenerator(replicas(PAUSE, max_operations=300, max_faults=1), 100)(Random(1)))
    operations, clients = [trial.operations for trial in trials], [len(trial.workload) for trial in trials]
    outages = [(trial.faults.steps[1].at - trial.faults.steps[0].at) / UNIT for trial in trials if trial.faults.steps]
    assert (median(operations) < 15, max(operations) > 200) == (True, True)
    assert (median(clients) < 6, max(clients) > 15) == (True, True)
    assert (median(outages) < 15, 200 < max(outages) <= 300) == (True, True)


def test_each_trial_uses_its_own_subset_of_the_permitted_faults():
    trials = TrialGenerator(replicas(CRASH.among("n1"), PAUSE, PARTITION), 60)(Random(1))
    steps = [trial.faults.steps for trial in trials]
    beginnings = frozenset({"crash", "pause", "partition"})
    assert len({beginnings.intersection(step.verb for step in schedule) for schedule in steps}) == 8
    assert {step.arguments for schedule in steps for step in schedule if step.verb == "crash"} == {("n1",)}


def test_the_audit_waits_for_delayed_messages_and_for_the_settling_time():
    delay = tuple(begin_and_end(0.0, 0.5, "one link", ANY_NODE, ANY_NODE, ("delay", 7.0)))
    workload, audit = {"ada": [TimedCall("n1", Pay(), at=0.4)]}, {"bob": [Call("n1", Pay())]}
    trial = Trial(2, seconds=0.1, workload=workload, faults=FaultSchedule(delay, 0.5), settle=2.0, audit=audit)
    assert [operation.began for operation in trial.run(Primary).history] == pytest.approx([0.4, 9.4], abs=0.01)


EVERY_FAULT = (
    *CRASHES, PAUSE, *PARTITIONS, *UNRELIABLE_LINKS, CRASH_BUSIEST, ISOLATE_BUSIEST, message_loss(Copy)
)  # fmt: skip


@pytest.mark.extended
@pytest.mark.slow
@settings(max_examples=8, deadline=None)
@given(st.integers())
def test_a_generated_trial_ends_without_faults_and_its_line_replays_the_same_run(seed):
    system = replicas(*EVERY_FAULT, crashable=["n1", "n2"], settle=UNIT, settings={"PAIR": (1, 2.5), "TEXT": ""})
    trials = TrialGenerator(system, 12)(Random(seed))
    for trial in trials:
        run = trial.run(configurable, watch=False)
        trials.observe(run)
        assert run.error is None
        assert not run.down
        assert run.faults.connected("n1", "n2", run.ended_at - UNIT / 2, run.ended_at)
        decoded = trial_from(trial.line(), configurable)
        assert decoded.settings == trial.settings
        assert decoded.run(configurable, watch=False).trace.digest() == run.trace.digest()


def test_a_line_without_the_settings_that_the_nodes_need_is_rejected():
    with pytest.raises(Mistake, match="not a valid trial"):
        trial_from(Trial(1).line(), lambda values: values["CLASS"])


def test_removing_a_node_while_shrinking_also_removes_its_faults():
    steps = (FaultEvent(0.0, "crash at", ("n3", ("Pay", "storing 'sent'", "sending Copy"), 0, 0.1), 1),)
    steps += tuple(begin_and_end(0.1, 0.2, "isolate busiest", ("n3", "n2", "n1"), 0, number=2))
    trial = Trial(3, workload={"ada": [Call("n1", Pay())]}, faults=FaultSchedule(steps, 0.2))

    def never_partitioned(run):
        return all(event.kind != "partition" for event in run.trace)

    shrunk = Counterexample.of(trial, Primary, never_partitioned, most_runs=100, rules=ShrinkRules(min_nodes=1)).trial
    assert (shrunk.n, shrunk.faults.steps[0].arguments) == (2, (("n2", "n1"), 0))


@given(st.integers(), st.integers(0, 5), st.integers(0, 40))
def test_sizes_stay_within_their_bounds_and_strings_are_distinct(seed, low, width):
    assert low <= log_int(Random(seed), low, low + width) <= low + width
    strings = similar_strings(Random(seed), width + 1)
    assert 1 <= len(set(strings)) == len(strings) <= width + 1


@pytest.mark.cluster
def test_a_full_trial_runs_every_fault_type_on_real_processes():
    system = replicas(CRASH_BUSIEST, PARTITION, STALE_MESSAGES, DELAY, max_outage=2, max_clients=2, settle=UNIT)
    (trial,) = FullTrials(system)(Random(1))
    run = trial.run(Primary, Cluster)
    assert run.error is None
    assert {"crash", "restart", "partition", "link"} <= {event.kind for event in run.trace}
    assert len(run.history) == 20
