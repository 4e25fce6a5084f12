"""An invalid argument raises a `Mistake` that names it, instead of a bare error or a pass."""

from math import nan
from random import Random

import pytest
from fault_generators import kill

from ds101 import Call, Message, Mistake, Node, on
from ds101.trials import (
    Counterexample,
    FullTrials,
    ShrinkRules,
    System,
    Trial,
    TrialGenerator,
    first_failure,
    reproduce_in_simulation,
    shortest_ordering,
    shrink_trial,
    truncate_at_violation,
)
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule
from ds101.trials.fault_types import CRASH, CRASHES, LOSS, PARTITION, message_loss


class Ask(Message):
    pass


class Echo(Node):
    @on(Ask)
    def ask(self, request, client):
        self.send(client, request)


CALL = Call("n1", Ask())
TRIAL = Trial(2, workload={"ada": [CALL]})


def always(run):
    return True


def system(random=None, **options):
    return System(**{"nodes": 2, "unit": 0.1, "operations": [lambda turn: Ask()], "max_operations": 4} | options)


@pytest.mark.parametrize("source", [TrialGenerator, FullTrials])
@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"crashable": ["N1"]}, "no node 'N1'"),
        ({"crashable": ["n9"]}, "no node 'n9'"),
        ({"crashable": "n1 n2"}, "no node 'n1 n2'"),
        ({"crashable": True}, "crashable=True"),
        ({"crashable": [Echo]}, r"crashable\[0\]=Echo"),
        ({"servers": "n1"}, "servers='n1'"),
        ({"servers": ["n1", "server"]}, "no node 'server'"),
        ({"nodes": 0}, "nodes=0"),
        ({"nodes": "ab"}, "nodes='ab'"),
        ({"nodes": Echo}, "nodes=Echo"),
        ({"unit": -1}, "unit=-1"),
        ({"unit": nan}, "unit=nan"),
        ({"timeout": "1"}, "timeout='1'"),
        ({"max_clients": 0}, "max_clients=0"),
        ({"max_faults": -1}, "max_faults=-1"),
        ({"max_outage": 0}, "max_outage=0"),
        ({"settle": -1}, "settle=-1"),
        ({"latency": (0.2, 0.1)}, "latency="),
        ({"settings": 3}, "settings=3"),
        ({"operations": [Ask()]}, r"operations\[0\]=Ask\(\)"),
        ({"operations": [Ask]}, r"operations\[0\]=Ask"),
        ({"operations": [lambda: Ask()]}, "take a Turn"),
        ({"operations": lambda turn: Ask()}, "list of functions"),
        ({"operations": [lambda turn: Call("N1", Ask())]}, "no node 'N1'"),
        ({"operations": [lambda turn: Call("n1", Ask(), after=-1)]}, "after=-1"),
        ({"faults": CRASH}, "faults=<fault type: crash>"),
        ({"faults": [CRASHES]}, "unpack"),
        ({"faults": [kill]}, "fault types"),
        ({"faults": [CRASH.among("N1")]}, "no node 'N1'"),
        ({"faults": [CRASH.among(["n1"])]}, "CRASH.among"),
        ({"faults": [LOSS.among("n1")]}, "LOSS.between"),
        ({"faults": [LOSS.between("n1", "n2")]}, "LOSS.between"),
        ({"faults": [PARTITION.among("n1", "adda")], "max_faults": 0}, "no node or client 'adda'"),
        ({"fixed_faults": [CRASH]}, "fault events"),
        ({"fixed_faults": [FaultEvent(0.0, "crash before", ("N1", "Ask"))]}, "'N1'. Known names"),
        ({"fixed_workload": [CALL]}, "fixed_workload="),
        ({"audit": {"auditor": CALL}}, "list of calls"),
        ({"audit": {"auditor": [Ask()]}}, "list of calls"),
    ],
)
def test_an_invalid_system_is_a_mistake(source, options, message):
    with pytest.raises(Mistake, match=message):
        first_failure(Echo, always, source(lambda random: system(**options), 3)(Random(1)))


@pytest.mark.parametrize(
    ("event", "message"),
    [
        ((9.0, "crash", ("N1",)), "no node 'N1'"),
        ((0.0, "crash", "n1"), "tuple such as"),
        ((0.0, "crash", ()), "tuple such as"),
        ((-1.0, "crash", ("n1",)), "at=-1"),
        ((0.0, "crash after", ("ada", "Ask")), "no node 'ada'"),
        ((9.0, "crash after", ("n1", "Aks")), "Known names: Ask"),
        ((0.0, "crash after", ("n1", Ask)), "tuple such as"),
        ((0.0, "crash at", ("n3", ("Ask", "sending Ask", ""), 0, 0.1)), "no node 'n3'"),
        ((0.0, "crash at", ("n1", ("ask", "sending Ask", ""), 0, 0.1)), "Known names: Ask"),
        ((0.0, "crash at", ("n1", ("Ask", "sending Aks", ""), 0, 0.1)), "Known names: Ask"),
        ((0.0, "crash at", ("n1", "Ask")), "tuple such as"),
        ((0.0, "crash at", ("n1", ("Ask", "sending Ask", None), 0, 0.1)), "tuple such as"),
        ((0.0, "crash at", ("n1", ("Ask", "sending Ask", ""), -1, 0.1)), "tuple such as"),
        ((0.0, "partition", ("n1", "n2")), "list of names"),
        ((0.0, "drop", ("Ask", "N1", "n2")), "no node or client 'N1'"),
        ((0.0, "stale", ("n1", "n2", ("stael", 0.5))), "tuple such as"),
        ((0.0, "skew", ("n1", 0.5)), "tuple such as"),
        ((0.0, "crash busiest", (["n1", "n3"],)), "no node 'n3'"),
    ],
)
def test_an_invalid_fault_event_is_a_mistake(event, message):
    with pytest.raises(Mistake, match=message):
        Trial(2, workload=TRIAL.workload, faults=FaultSchedule((FaultEvent(*event),), 1.0)).run(Echo)


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda: first_failure(Echo, always, TrialGenerator(system, 3)), "call a generator"),
        (lambda: first_failure(Echo, always, TRIAL), "list of trials"),
        (lambda: first_failure(Echo, always, [None]), r"trials\[0\]=None"),
        (lambda: first_failure(always, Echo, [TRIAL]), "check=Echo"),
        (lambda: first_failure(Echo, [always, True], [TRIAL]), r"check\[1\]=True.*takes a Run"),
        (lambda: first_failure(Echo, [], [TRIAL]), "takes a Run"),
        (lambda: first_failure(lambda: Echo, always, [TRIAL]), "function of the settings"),
        (lambda: TrialGenerator(system, 3)(1), "random=1"),
        (lambda: TrialGenerator(system(), 3)(Random(1)), "returns a System"),
        (lambda: TrialGenerator(system, -3)(Random(1)), "count=-3"),
        (lambda: TrialGenerator(system, 3, crash_share=40)(Random(1)), "crash_share=40"),
        (lambda: FullTrials(system)(1), "random=1"),
        (lambda: next(TrialGenerator(lambda random: None, 3)(Random(1))), "return a System"),
        (lambda: Trial(2, seconds=nan).run(Echo), "seconds=nan"),
        (lambda: Trial(2, Random(1)).run(Echo), "seed="),
        (lambda: Trial(2, workload=[CALL]).run(Echo), "list of calls"),
        (lambda: Trial(2, workload={"ada": CALL}), "list of calls"),
        (lambda: Trial(2, faults=[CRASH]).run(Echo), "FaultSchedule"),
        (lambda: TRIAL.run(Echo).faults.runs("N1", 0, 1), "no node or client 'N1'"),
        (lambda: Counterexample.of(None, Echo, always), "The trial is None"),
        (lambda: Counterexample.of(first_failure(Echo, always, [TRIAL]), Echo, always), "found.trial"),
        (lambda: Counterexample.of(TRIAL, Echo, always, rules=ShrinkRules(min_nodes="3")), "min_nodes='3'"),
        (lambda: Counterexample.as_it_is(None, Echo, always), "The trial is None"),
        (lambda: Counterexample.replay(TRIAL, Echo, always), "line="),
        (lambda: shrink_trial(TRIAL, Echo, always, None), "most_runs=None"),
        (lambda: shortest_ordering(None, Echo, always), "The trial is None"),
        (lambda: reproduce_in_simulation(TRIAL, Echo, always, 0), "seeds=0"),
        (lambda: truncate_at_violation(TRIAL, always), "trial.run"),
        (lambda: message_loss("Ask"), "message classes"),
    ],
)
def test_an_invalid_argument_is_a_mistake(call, message):
    with pytest.raises(Mistake, match=message):
        call()


@pytest.mark.parametrize("crashable", ["n1", {"n1"}, ["n1", "n3"]])
def test_crashable_may_be_one_name_a_set_or_include_a_node_that_only_some_systems_have(crashable):
    trials = TrialGenerator(lambda random: system(nodes=random.choice((2, 3)), crashable=crashable), 12)
    assert first_failure(Echo, always, trials(Random(1))).evidence.faults["mid-handler crash"]
