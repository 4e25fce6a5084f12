"""What a `System` means by default: crashes inside handlers, and time to settle."""

from dataclasses import replace
from random import Random

import pytest

from ds101 import Call, Cluster, Message, Node, on
from ds101.labs.lab_system import LabSystem
from ds101.trials import Counterexample, FullTrials, System, TrialGenerator, first_failure
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import BLACKOUT, CRASH, CRASH_BUSIEST, CRASH_LOOP, CRASHES, PAUSE, FaultType
from ds101.verdict import Verdict


class Put(Message):
    value: int


class Copy(Message):
    value: int


class Total(Message):
    value: int


class TornBank(Node):
    @on(Put)
    def transfer(self, request, client):
        self.storage["checking"] = self.storage.get("checking", 0) - request.value
        self.storage["savings"] = self.storage.get("savings", 0) + request.value
        self.send(client, Total(sum(self.storage.values())))


class AtomicBank(Node):
    @on(Put)
    def transfer(self, request, client):
        checking, savings = self.storage.get("accounts", (0, 0))
        self.storage["accounts"] = (checking - request.value, savings + request.value)
        self.send(client, Total(sum(self.storage["accounts"])))


def is_conserved(run):
    return all(total.body.value == 0 for total in run.sent(Total))


def reboot(random, nodes, window):
    return begin_and_end(window.begin, window.end, "crash", random.choice(nodes))


def crash_stop(random, nodes, window):
    yield FaultEvent(window.begin, "crash", ("n1",), 1)


def runs_of(system, nodes, count=60):
    trials = TrialGenerator(lambda _: system, count)(Random(1))
    runs = []
    for trial in trials:
        runs.append(trial.run(nodes))
        trials.observe(runs[-1])
    return runs


def crashes_in(run):
    return [event for event in run.trace if event.kind == "crash"]


BANK = System(nodes=2, unit=0.1, operations=[lambda turn: Put(10)], max_operations=20, faults=[CRASH])
WAYS_TO_CRASH = {
    "crash": {},
    "group": {"faults": CRASHES},
    "among": {"faults": [CRASH.among("n2")]},
    "loop": {"faults": [CRASH_LOOP]},
    "blackout": {"faults": [BLACKOUT]},
    "busiest": {"faults": [CRASH_BUSIEST]},
    "custom": {"faults": [FaultType(reboot)]},
    "only one": {"max_faults": 1, "max_clients": 1},
}


@pytest.mark.parametrize("way", WAYS_TO_CRASH)
def test_every_way_of_allowing_crashes_finds_a_torn_write(way):
    found = first_failure(TornBank, is_conserved, replace(BANK, **WAYS_TO_CRASH[way]))
    assert found.verdict is Verdict.BROKEN
    line = Counterexample.of(found.trial, TornBank, is_conserved, most_runs=30).line()
    assert Counterexample.replay(line, TornBank, is_conserved)
    assert not Counterexample.replay(line, AtomicBank, is_conserved)


@pytest.mark.in_ci("group", "custom")
@pytest.mark.parametrize("way", WAYS_TO_CRASH)
def test_a_single_write_survives_every_way_of_crashing(way):
    found = first_failure(AtomicBank, is_conserved, replace(BANK, **WAYS_TO_CRASH[way]))
    assert found.verdict is Verdict.HOLDS
    assert found.evidence.faults["mid-handler crash"] > 0


@pytest.mark.parametrize("generator", [TrialGenerator, FullTrials])
def test_a_list_of_trials_finds_a_torn_write_without_observing_any_run(generator):
    trials = list(generator(lambda _: BANK, 100)(Random(1)))
    assert first_failure(TornBank, is_conserved, trials).verdict is Verdict.BROKEN


@pytest.mark.cluster
def test_a_generated_crash_can_tear_a_write_on_real_processes():
    system = replace(BANK, nodes=1, max_outage=1, max_operations=60, settle=0.5, audit={"eve": [Call("n1", Put(1))]})

    def has_a_wide_window(trial):  # The timing of real processes varies, so several calls must fall within it.
        point, crash, *_ = trial.faults.steps
        times = [call.at for _, calls in trial.workload for call in calls]
        within = sum(point.at + 0.05 < at < crash.at - 0.2 for at in times)
        return point.arguments == ("n1", "*", 1) and within > 5

    trial = next(filter(has_a_wide_window, FullTrials(lambda _: system, 500)(Random(1))))
    assert not is_conserved(trial.run(TornBank, Cluster))


@pytest.mark.parametrize("options", [{"crashable": ()}, {"faults": [PAUSE]}, {"faults": [CRASH.among("n1")]}])
def test_a_node_crashes_inside_a_handler_only_if_the_model_permits_it(options):
    nodes = {"n1": AtomicBank, "n2": TornBank}
    assert first_failure(nodes, is_conserved, replace(BANK, nodes=list(nodes), **options)).verdict is Verdict.HOLDS


def test_crashes_inside_handlers_respect_the_number_of_faults_and_the_warm_up():
    system = replace(BANK, max_faults=1, warm_up=1.0, fixed_workload={"early": [Call("n1", Put(1))]})
    crashes = [crashes_in(run) for run in runs_of(system, AtomicBank)]
    assert max(map(len, crashes)) == 1
    assert any(crash.is_crash_in_handler for (crash,) in filter(None, crashes))
    assert min(crash.at for (crash,) in filter(None, crashes)) >= 1.0


def test_a_node_that_must_stay_down_does_so_after_a_crash_inside_a_handler():
    runs = runs_of(replace(BANK, faults=[FaultType(crash_stop)]), AtomicBank)
    assert any(crash.is_crash_in_handler for run in runs for crash in crashes_in(run))
    assert not any(event.kind == "restart" for run in runs for event in run.trace)


class Chain(Node):
    """Passes the largest value around a ring."""

    def start(self):
        self.value = 0

    @on(Put)
    def put(self, request, client):
        self.copy(request, client)
        self.send(client, Total(self.value))

    @on(Copy)
    def copy(self, copy, sender):
        if copy.value > self.value:
            self.value = copy.value
            self.send({"n1": "n2", "n2": "n3", "n3": "n1"}[self.id], Copy(copy.value))


class BrokenChain(Chain):
    @on(Copy)
    def copy(self, copy, sender):
        self.value = max(self.value, copy.value)


def agree(run):
    return len({state["value"] for state in run.states.values()}) == 1


RING = System(nodes=3, unit=0.1, operations=[lambda turn: Put(turn.number)], max_operations=20)


@pytest.mark.parametrize("options", [{}, {"latency": [2, 3], "timeout": 7}], ids=["fast", "slower than ten units"])
def test_replicas_have_time_to_converge_by_default(options):
    system = replace(RING, **options)
    assert first_failure(Chain, agree, system).verdict is Verdict.HOLDS
    assert first_failure(BrokenChain, agree, system).verdict is Verdict.BROKEN


def test_the_default_settling_time_follows_the_unit_and_can_be_turned_off():
    assert replace(RING, unit=2).settling_time == 20
    assert first_failure(Chain, agree, replace(RING, settle=0)).verdict is Verdict.BROKEN


def test_a_built_in_lab_has_only_the_model_that_it_states():
    system = LabSystem(nodes=2, unit=0.1, operations=BANK.operations, max_operations=20, faults=CRASHES)
    assert system.settling_time == 0
    crashes = [crash for run in runs_of(system, AtomicBank) for crash in crashes_in(run)]
    assert crashes
    assert not any(crash.crash_point for crash in crashes)
