"""Shrinking stays within the system model and its budget, keeps the broken rule, and never lengthens a run."""

import pytest

from ds101 import Call, Message, Node, Timer, on
from ds101.checks.result import Requirement, broken, holds
from ds101.trials import Counterexample, ShrinkRules, Trial, shrink_trial, truncate_at_violation
from ds101.trials.counterexample import shrink_failure
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule, begin_and_end
from ds101.trials.shrinking.reductions import with_smaller_field
from ds101.trials.shrinking.shrink_budget import MIN_EVENTS, ShrinkBudget


class Add(Message):
    amount: int


class Added(Message):
    pass


class Tick(Timer):
    pass


class Adder(Node):
    @on(Add)
    def add(self, _: Add, client: str) -> None:
        self.send(client, Added())


def adding(*amounts, n=1, **options):
    return Trial(n, workload={"ada": [Call("n1", Add(amount)) for amount in amounts]}, **options)


def amounts_in(run):
    return [sent.body.amount for sent in run.sent(Add)]


def never_large(run):
    return all(amount < 10 for amount in amounts_in(run))


def announcer(delay):
    class Announcer(Adder):
        def start(self):
            self.set_timer(Tick(), after=delay)

        @on(Tick)
        def announce(self, _):
            self.log("ready")

    return Announcer


def becomes_ready(run):
    return any(event.kind == "fire" for event in run.trace)


def test_a_correct_node_still_has_the_time_that_followed_the_last_fault():
    faults = FaultSchedule(tuple(begin_and_end(0.1, 1.0, "crash", "n1")), 1.0)
    shrunk = Counterexample.of(Trial(1, seconds=3.0, faults=faults), announcer(100), becomes_ready)
    assert (shrunk.trial.faults.steps, shrunk.trial.seconds) == ((), 2.0)
    assert not Counterexample.replay(shrunk.line(), announcer(1.9), becomes_ready)


def test_the_settling_time_and_the_latency_are_kept():
    trial = adding(1, 2, settle=2.0, latency=(0.0001, 0.0002))
    shrunk = shrink_trial(trial, announcer(100), becomes_ready)
    assert (shrunk.operations, shrunk.settle, shrunk.latency) == (0, 2.0, trial.latency)


def test_a_fault_that_outlasts_the_violation_keeps_its_end():
    steps = tuple(begin_and_end(0.1, 5.0, "crash", "n1"))

    def never_crashes(run):
        return all(event.kind != "crash" for event in run.trace)

    trial, rules = Trial(1, seconds=6.0, faults=FaultSchedule(steps, 5.0)), ShrinkRules(interleavings=False)
    shrunk = Counterexample.of(trial, Adder, never_crashes, safety=True, rules=rules)
    assert (shrunk.schedule, shrunk.trial.faults.steps, shrunk.trial.seconds) == ("", steps, 0.1)


@pytest.mark.parametrize(("min_nodes", "expected"), [(None, 5), (3, 3), (1, 1)])
def test_nodes_are_removed_only_down_to_the_minimum(min_nodes, expected):
    shrunk = Counterexample.of(adding(10, n=5), Adder, never_large, rules=ShrinkRules(min_nodes=min_nodes))
    assert shrunk.trial.n == expected


def test_the_nodes_that_stay_down_remain_a_minority():
    faults = FaultSchedule((FaultEvent(0.1, "crash", ("n1",), 1),), 0.1)
    rules = ShrinkRules(min_nodes=1)
    assert Counterexample.of(Trial(5, faults=faults), Adder, lambda run: not run.down, rules=rules).trial.n == 3


def test_a_trial_that_the_rules_forbid_is_not_chosen():
    rules = ShrinkRules(is_legal=lambda _, smaller: Call("n1", Add(1)) in smaller.clients.get("ada", ()))
    assert amounts_in(Counterexample.of(adding(1, 2, 10), Adder, never_large, rules=rules).run) == [1, 10]


@pytest.mark.parametrize("early_timers", [True, False])
def test_an_interleaving_fires_timers_only_if_the_rules_permit_it(early_timers):
    rules = ShrinkRules(interleavings=True, early_timers=early_timers)
    shrunk = Counterexample.of(adding(1), announcer(0.5), lambda run: not becomes_ready(run), safety=True, rules=rules)
    assert shrunk.schedule == ("n1!Tick" if early_timers else "")


def test_an_interleaving_does_not_duplicate_a_message_if_the_run_did_not():
    class Forwarder(Adder):
        @on(Add)
        def add(self, request, sender):
            if self.id == "n1":
                self.send("n2", request)
                self.send(sender, Added())

    class Receiver(Node):
        @on(Add)
        def count(self, *_):
            self.storage["count"] = self.storage.get("count", 0) + 1

    def at_most_one(run):
        return sum(event.kind == "deliver" and event.node == "n2" for event in run.trace) < 2

    nodes = {"n1": Forwarder, "n2": Receiver}
    rules = ShrinkRules(interleavings=True)
    shrunk = Counterexample.of(adding(1, 1, n=None), nodes, at_most_one, safety=True, rules=rules)
    assert (shrunk.schedule.count("ada>n1.Add"), shrunk.schedule.count("n1>n2.Add")) == (2, 2)


PAIR, SINGLE = Requirement("No two amounts are large.", ""), Requirement("No amount is large.", "")


def two_rules(run):
    large = sum(amount >= 10 for amount in amounts_in(run))
    return broken("", rule=PAIR if large > 1 else SINGLE) if large else holds()


@pytest.mark.parametrize("safety", [True, False])
def test_the_shrunk_run_breaks_the_same_rule(safety):
    shrunk = Counterexample.of(adding(10, 1, 11, 2), Adder, two_rules, safety=safety)
    assert (shrunk.answer.rule, amounts_in(shrunk.run)) == (PAIR, [10, 11])


def test_a_truncated_run_breaks_the_same_rule():
    assert amounts_in(truncate_at_violation(adding(10, 11, 2).run(Adder), two_rules)) == [10, 11]


def test_large_values_become_as_small_as_the_failure_allows():
    rules = ShrinkRules(simpler=lambda trial: with_smaller_field(trial, Add, "amount", (-20, 1, 10, 100)))
    assert amounts_in(Counterexample.of(adding(70_000), Adder, never_large, rules=rules).run) == [10]


def unless_calmed(misbehave):
    """Return a node that misbehaves at an amount of 10, unless it has received an amount of 1."""

    class Moody(Adder):
        @on(Add)
        def add(self, request, sender):
            self.storage["calm"] = self.storage.get("calm") or request.amount == 1
            if request.amount == 10 and not self.storage["calm"]:
                misbehave(self, request)
            if sender != self.id:
                self.send(sender, Added())

    return Moody


def test_a_smaller_trial_with_a_longer_run_is_not_chosen():
    def chatter(node, _):
        for _ in range(20):
            node.log("still here")

    assert amounts_in(Counterexample.of(adding(1, 10, 2), unless_calmed(chatter), never_large).run) == [1, 10]


def test_a_candidate_that_floods_is_abandoned_early():
    echoes = []

    def flood(node, request):
        echoes.append(node.send(node.id, request))
        node.send(node.id, request)

    budget = ShrinkBudget(work=3 * MIN_EVENTS)
    shrunk = shrink_failure(
        adding(1, 10), unless_calmed(flood), never_large, budget, ShrinkRules(min_nodes=1), safety=False
    )
    assert amounts_in(shrunk.run) == [1, 10]
    assert 0 < len(echoes) < 2 * MIN_EVENTS


@pytest.mark.slow
@pytest.mark.parametrize("safety", [True, False])
def test_shrinking_ends_at_the_first_candidate_that_loops_forever(safety):
    loops = []

    def loop(*_):
        loops.append(1)
        while True:
            pass

    shrunk = Counterexample.of(adding(1, 10), unless_calmed(loop), never_large, safety=safety)
    assert (amounts_in(shrunk.run), loops) == ([1, 10], [1])


def test_all_phases_share_the_limit_on_runs():
    built = []
    Counterexample.of(
        adding(*range(11)), lambda _: built.append(1) or Adder, lambda run: len(run.history) < 11, most_runs=5
    )
    assert len(built) == 1 + 5  # The first run provides the counterexample, because no smaller trial fails.
