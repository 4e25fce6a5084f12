"""A solution that floods the harness neither stalls a check nor loses more points than before."""

from dataclasses import replace
from random import Random

import pytest

from ds101 import Message, Node, Timer, on
from ds101.labs.lab12 import Member, stages
from ds101.labs.mistakes.replies import misdirected_reply
from ds101.labs.polling import TimerUsage, measuring_timers
from ds101.labs.specification import Effort, find_lab
from ds101.labs.stages import evaluator, simulation
from ds101.labs.stages.crash_results import MESSAGE_LIMIT
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.trials import Trial

LIMIT = 2_000


class Noise(Message):
    pass


class Tick(Timer):
    pass


class Noisy(Node):
    def start(self):
        self.set_timer(Tick(), after=0.001)

    @on(Tick)
    def tick(self, timer):
        self.broadcast(Noise())
        self.set_timer(timer, after=0.001)

    @on(Message)
    def ignore(self, message, sender):
        pass


class Raft(Noisy, Member):
    pass


def short_trials(random, size):
    trial = next(stages.ONE_NODE.trials(random, size))
    return [Trial(trial.n, seconds=0.6, settings=trial.settings)] * 3


AMONG_PEERS = replace(stages.ONE_NODE, trials=short_trials)


@pytest.fixture
def noisy_raft(monkeypatch):
    monkeypatch.setattr(simulation, "MAX_EVENTS", LIMIT)
    monkeypatch.setattr(evaluator, "LONG_RUN_EVENTS", LIMIT)
    return {"Raft": Raft}


def run_among_peers(parts):
    return AMONG_PEERS.run(nodes_for(AMONG_PEERS, parts), short_trials(Random(1), 1)[0])


def rules_broken(parts, *stages_of_properties):
    """Check one property for each tuple of stages, and return the broken rules and the number of trials."""
    properties = find_lab("lab12").properties_of_task("Raft")
    asked = [replace(prop, data={"stages": own}) for prop, own in zip(properties, stages_of_properties, strict=False)]
    return rules_of(parts, asked)


def rules_of(parts, asked):
    checking = evaluator.StageEvaluator(parts, asked, Effort())
    rules = []

    def check_all():
        for prop in asked:
            result = yield from checking.judge(prop)
            rules.append(result.rule)

    list(check_all())
    return rules, checking.runs


def test_ignored_messages_get_a_warning_but_do_not_count_toward_the_limit(noisy_raft, monkeypatch):
    monkeypatch.setattr("ds101.labs.polling.NOTICEABLE_FIRINGS", 500)
    usage = TimerUsage()
    with measuring_timers(usage):
        run = run_among_peers(noisy_raft)
    assert run.error is None
    assert sum(bool(event.ignored_message) for event in run.trace) > LIMIT
    assert "can cost points" in usage.note("lab12")


def test_a_storm_that_breaks_every_property_is_found_after_one_long_run(noisy_raft):
    rules, runs = rules_broken(noisy_raft, (AMONG_PEERS, stages.RECOVERY), (stages.RECOVERY,))
    assert rules == [MESSAGE_LIMIT, MESSAGE_LIMIT]
    assert runs == 1


def test_a_later_storm_does_not_affect_a_property_without_its_stage(noisy_raft):
    rules, _ = rules_broken(noisy_raft, (AMONG_PEERS,), (stages.RECOVERY,))
    assert rules == [None, MESSAGE_LIMIT]


@pytest.mark.parametrize(("is_same_task", "rule"), [(True, MESSAGE_LIMIT), (False, None)])
def test_an_earlier_storm_breaks_only_the_properties_of_its_own_task(noisy_raft, is_same_task, rule):
    lab = find_lab("lab12")
    quiet, stormy = lab.properties_of_task("Raft")[:2]
    needs = stormy.needs if is_same_task else (next(part for part in lab.parts if part != "Raft"),)
    asked = [replace(stormy, needs=needs, data={"stages": (stages.RECOVERY,)})]
    asked.append(replace(quiet, data={"stages": (AMONG_PEERS,)}))
    rules, _ = rules_of(noisy_raft, asked)
    assert rules == [MESSAGE_LIMIT, rule]


def test_the_search_for_a_misdirected_reply_does_not_read_the_trace_for_each_message(noisy_raft):
    class Events(list):
        passes = 0

        def __iter__(self):
            self.passes += 1
            return super().__iter__()

    events = Events(run_among_peers(noisy_raft).trace)
    assert misdirected_reply("lab12", events) == ""
    assert events.passes <= 2
