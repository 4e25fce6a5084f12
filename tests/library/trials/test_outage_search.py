"""Long outages that begin while a message is in flight find code that gives up waiting for its peer."""

from dataclasses import replace
from random import Random

import pytest

from ds101 import Message, Node, Timer, on
from ds101.trials import System, TrialGenerator, first_failure
from ds101.trials.fault_types import CRASH, LOSS, PARTITION
from ds101.trials.trial import trial_from

UNIT = 0.1


class Order(Message):
    pass


class Prepare(Message):
    pass


class Committed(Message):
    pass


class Retry(Timer):
    pass


class Patient(Node):
    """Asks its peer to commit one order, and retries until the peer confirms that it has."""

    MAX_ATTEMPTS = 1000

    def start(self):
        self.attempts, self.outcome = 0, ""

    @on(Order)
    def order(self, order, client):
        self.send(client, order)
        if not self.attempts:
            self.retry(Retry())

    @on(Retry)
    def retry(self, timer):
        self.attempts += 1
        if self.attempts > self.MAX_ATTEMPTS:
            self.outcome = "aborted"
        elif not self.outcome:
            self.send("n2", Prepare())
            self.set_timer(timer, after=UNIT)

    @on(Prepare)
    def prepare(self, _, sender):
        self.outcome = "committed"
        self.send(sender, Committed())

    @on(Committed)
    def finish(self, _, sender):
        self.outcome = self.outcome or "committed"


class Impatient(Patient):
    MAX_ATTEMPTS = 15


def shop(*faults):
    system = System(nodes=2, unit=UNIT, operations=[lambda _: Order()], servers=["n1"], max_operations=1, settle=1.0)
    return lambda _: replace(system, faults=faults, max_faults=0, max_outage=50)


def agree(run):
    return run.states["n1"]["outcome"] == run.states["n2"]["outcome"]


def faulty_runs(*faults):
    trials = TrialGenerator(shop(*faults), 16, outage_share=0.8)(Random(1))
    for trial in trials:
        run = trial.run(Patient)
        trials.observe(run)
        if trial.faults.steps:
            yield trial, run


@pytest.mark.parametrize("seed", range(3))
def test_a_node_that_gives_up_after_its_peer_has_committed_is_found(seed):
    trials = TrialGenerator(shop(PARTITION), 10, outage_share=0.8)
    found = first_failure(Impatient, agree, trials(Random(seed)))
    assert not agree(trial_from(found.trial.line(), Impatient).run(Impatient))
    assert first_failure(Patient, agree, trials(Random(seed)))


def test_each_step_is_interrupted_by_a_single_outage_while_its_message_is_in_flight():
    lost = set()
    for trial, run in faulty_runs(PARTITION):
        begin, end = trial.faults.steps
        assert end.at - begin.at <= 50 * UNIT
        drop = next(event for event in run.trace if event.kind == "drop")
        (send,) = (event for event in run.trace if event.id == drop.cause)
        assert send.at <= begin.at <= drop.at
        lost.add(drop.type)
    assert lost == {"Prepare", "Committed"}


def test_only_the_outages_that_the_system_permits_are_used():
    assert {trial.faults.steps[0].verb for trial, _ in faulty_runs(CRASH, PARTITION, LOSS)} == {"crash", "partition"}
    assert not list(faulty_runs(CRASH.among("n1"), LOSS))
