"""Late, repeated and old messages are timed by what the nodes do, but only where the system model permits them."""

from dataclasses import replace
from random import Random

import pytest

from ds101 import Message, Mistake, Node, Simulation, on
from ds101.trials import Counterexample, System, TrialGenerator, first_failure, shrink_trial
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import CRASH, DELAY, DUPLICATION, LOSS, STALE_MESSAGES
from ds101.trials.trial import trial_from
from ds101.world.faults import TimedLink, Timing


class Ask(Message):
    number: int


class Question(Message):
    number: int


class Answer(Message):
    number: int


class Asked(Message):
    pass


class Peer(Node):
    """Takes the first answer that arrives for the answer to its only open question."""

    def start(self):
        self.open = None
        self.answers = []
        self.questions = []

    @on(Ask)
    def ask(self, request, client):
        if self.open is None:
            self.open = request.number
            self.send("n2", Question(request.number))
        self.send(client, Asked())

    @on(Question)
    def answer(self, question, sender):
        self.questions.append(question.number)
        self.send(sender, Answer(question.number))

    @on(Answer)
    def accept(self, answer, _):
        self.answers.append(answer.number)
        if self.open not in (None, answer.number):
            self.log("wrong answer")
        self.open = None


def ask(world, number, wait=1.0):
    world.send("n1", Ask(number))
    world.wait(wait)


@pytest.fixture
def world():
    with Simulation(Peer, n=2, latency=0.01) as simulation:
        yield simulation


@pytest.mark.parametrize("fault_ends", [False, True])
def test_a_crashed_nodes_message_waits_for_its_next_one_or_for_the_end_of_the_fault(world, fault_ends):
    fault = world.hold(TimedLink("n1", "n2", timing=Timing.LATE))
    ask(world, 1, wait=0.015)
    world.crash("n1")
    world.restart("n1")
    world.wait(1)
    assert world.state("n2")["questions"] == []
    if fault_ends:
        fault.end()
        world.wait(1)
        assert world.state("n2")["questions"] == [1]
    ask(world, 2)
    assert world.state("n2")["questions"] == [1, 2]


@pytest.mark.parametrize("timing", list(Timing))
def test_a_message_to_a_crashed_node_is_lost_unless_old_messages_may_arrive(world, timing):
    world.hold(TimedLink("n1", "n2", timing=timing))
    ask(world, 1, wait=0.025)
    world.crash("n1")
    world.wait(1)
    world.restart("n1")
    ask(world, 2, wait=10)
    assert (1 in world.state("n1")["answers"]) is (timing in (Timing.RESTART, Timing.BURST))


def test_a_repeated_request_keeps_its_place_on_the_link(world):
    world.hold(TimedLink("n1", "n2", timing=Timing.REPEAT))
    for number in range(20):
        ask(world, number)
    questions = world.state("n2")["questions"]
    assert questions[:2] == [0, 0]
    assert questions == sorted(questions)
    assert len(questions) < 40


def test_a_burst_ends_with_its_fault(world):
    ask(world, 1)
    with world.hold(TimedLink("n1", "n2", timing=Timing.BURST)):
        ask(world, 2, wait=0)
        world.wait_until(lambda: world.state("n1")["answers"].count(1) == 4)
    world.wait(10)
    assert world.state("n1")["answers"].count(1) == 4


def peers(*faults, **options):
    operations = [lambda turn: Ask(turn.number)]
    system = System(nodes=2, unit=0.005, operations=operations, servers=["n1"], faults=faults, max_operations=12)
    return lambda _: replace(system, max_outage=5, **options)


def generated(system, count=32):
    trials = TrialGenerator(system, count)(Random(1))
    for trial in trials:
        trials.observe(trial.run(Peer, watch=False))
        yield trial


def timed_links(trials):
    return {step.arguments for trial in trials for step in trial.faults.steps if step.verb == "timed"}


@pytest.mark.parametrize(
    ("system", "timings"),
    [
        (peers(CRASH, LOSS), set()),
        (peers(CRASH, DELAY), {Timing.LATE}),
        (peers(CRASH, DUPLICATION), {Timing.REPEAT}),
        (peers(CRASH, STALE_MESSAGES), {Timing.REPEAT, Timing.RESTART, Timing.BURST}),
        (peers(CRASH, STALE_MESSAGES.between(("n1", "ada"))), set()),
        (peers(CRASH, STALE_MESSAGES, max_faults=0), set()),
    ],
)
def test_a_system_gets_only_the_timings_that_its_faults_permit(system, timings):
    assert {timing for _, _, timing in timed_links(generated(system))} == timings


def test_timed_trials_follow_the_others_and_do_not_change_them():
    faults = (CRASH, DELAY, STALE_MESSAGES.between(("n1", "n2")))
    without = list(generated(peers(*(replace(kind, timings=()) for kind in faults))))
    trials = list(generated(peers(*faults)))
    assert trials[:32] == without
    assert 32 < len(trials) <= 36
    assert {(a, b) for a, b, timing in timed_links(trials) if timing != Timing.LATE} == {("n1", "n2")}


def right_answers(run):
    return all(event.detail != "wrong answer" for event in run.trace)


def test_a_failure_shrinks_and_replays_and_its_report_names_the_old_message():
    trials = [trial for trial in generated(peers(CRASH, STALE_MESSAGES), 80) if timed_links([trial])]
    found = first_failure(Peer, right_answers, trials)
    assert trial_from(found.trial.line(), Peer).run(Peer).trace.events == found.trial.run(Peer).trace.events
    shrunk = shrink_trial(found.trial, Peer, right_answers, most_runs=60)
    assert shrunk.operations == 2
    assert [step.verb for step in shrunk.faults.steps] == ["timed", "crash", "restart", "mend"]
    report = str(Counterexample.as_it_is(shrunk, Peer, right_answers))
    assert "old messages after a restart" in report
    assert "(duplicate, sent" in report


def test_an_unknown_timing_is_refused():
    with pytest.raises(Mistake, match=r"timing='soon' is not valid\. Use one of 'late messages after a crash'"):
        list(begin_and_end(0, 1, "timed", "n1", "n2", "soon"))
