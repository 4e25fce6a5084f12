"""A search does not pass what it has left out, and a report shows where a run first went wrong."""

from dataclasses import replace

import pytest

from ds101 import Call, Message, Node, Timer, on
from ds101.model.mode import LAB_MODE
from ds101.trials import Counterexample, System, Trial, first_failure, shrink_trial
from ds101.trials.fault_types import CRASH_FOREVER
from ds101.trials.shrinking import shrink_budget
from ds101.trials.workload import RetriedCall
from ds101.verdict import Verdict


class Go(Message):
    refuse: bool = False


class Answer(Message):
    pass


class Refusal(Answer):
    pass


class Server(Node):
    @on(Go)
    def go(self, request, client):
        self.send(client, Refusal() if request.refuse else Answer())


class Idle(Node):
    pass


def calling(request):
    return Trial(1, workload={"ada": [Call("n1", request)]})


@pytest.mark.parametrize(
    "check",
    [
        lambda run: not run.sent(Answer),
        lambda run: not run.sent("Answer"),
        lambda run: all(event.type != "Refusal" for event in run.trace.filter(types=[Answer])),
        [lambda run: True, lambda run: not run.sent(Answer)],
    ],
)
def test_a_class_matches_its_subclasses(check):
    assert first_failure(Server, check, [calling(Go(refuse=True))]).verdict.value == "broken"


def test_a_base_class_need_not_be_sent_in_every_trial():
    trials = [calling(Go()), calling(Go(refuse=True))]
    assert first_failure(Server, lambda run: len(list(run.sent(Answer))) <= 1, trials)


def test_a_single_run_matches_subclasses_except_in_a_lab():
    run = calling(Go(refuse=True)).run(Server)
    assert [item.body for item in run.sent(Answer)] == [Refusal()]
    with LAB_MODE.applied():
        assert not run.sent(Answer)


FAILOVER = System(
    nodes=["primary", "standby"],
    servers=["primary"],
    unit=1.0,
    max_operations=3,
    operations=[lambda turn: Go()],
    faults=[CRASH_FOREVER.among("primary")],
    audit={"auditor": [Call("primary", Go())]},
)


def audit_is_answered(run):
    return all(call.reply for call in run.history.of("auditor"))


def test_an_audit_that_no_survivor_can_take_is_inconclusive():
    found = first_failure({"primary": Server, "standby": Idle}, audit_is_answered, FAILOVER)
    assert found.verdict is Verdict.INCONCLUSIVE
    assert f"{found.evidence.unaudited} trials not fully audited" in str(found.evidence)
    assert first_failure({"primary": Server, "standby": Server}, audit_is_answered, FAILOVER)


def test_one_lost_request_of_an_audit_is_enough():
    class Standby(Server):
        pass

    system = replace(FAILOVER, audit={"auditor": [Call("primary", Go()), Call("standby", Go(refuse=True))]})
    assert first_failure({"primary": Server, "standby": Standby}, audit_is_answered, system).evidence.unaudited


def test_an_auditor_that_gives_up_leaves_the_trial_unaudited():
    audit = [RetriedCall("n1", Go(), 0.1, replies=("Refusal",), deadline=0.5), Call("n1", Go(refuse=True))]
    found = first_failure(Server, lambda run: True, [Trial(1, audit={"auditor": audit})])
    assert found.verdict is Verdict.INCONCLUSIVE


class Beat(Timer):
    pass


class Claim(Message):
    pass


class Ping(Message):
    pass


class Usurper(Node):
    """n1 and n2 both claim to lead, far apart in a long run, and while a call waits in vain."""

    def start(self):
        self.beats = 0
        self.set_timer(Beat(), 0.1)

    @on(Beat)
    def beat(self, timer):
        self.beats += 1
        self.broadcast(Claim() if self.beats == {"n1": 20, "n2": 70}[self.id] else Ping())
        self.set_timer(timer, 0.1)

    @on(Claim, Ping, Go)
    def ignore(self, message, sender):
        pass


def one_leader(run):
    return len({claim.src for claim in run.sent(Claim)}) <= 1


LONG = Trial(2, seconds=20.0, workload={"ada": [Call("n1", Go(), 15.0)]})


@pytest.mark.parametrize("trial", [LONG, Trial(2, audit={"auditor": [Call("n1", Go(), 15.0)]})])
def test_a_report_shows_the_first_violation_and_the_event_that_it_contradicts(trial):
    report = Counterexample.as_it_is(trial, Usurper, one_leader).explain()
    assert report.stall is None
    assert [step.who for step in report.steps if "Claim" in step] == ["n1 → n2", "n2 → n1"]
    assert "the check fails from here on" in report.steps[-1]


def test_a_check_that_cannot_read_a_prefix_still_gets_its_report():
    assert "Violated" in Counterexample.as_it_is(LONG, Usurper, lambda run: run.trace[-1].at < 9).text()


def test_a_shrinker_that_stops_early_says_so(monkeypatch):
    assert "Shrinking stopped at its limit" in Counterexample.of(LONG, Usurper, one_leader, most_runs=1).text()
    assert "Shrinking" not in Counterexample.of(calling(Go()), Server, lambda run: not run.sent(Answer)).text()
    monkeypatch.setattr(shrink_budget, "monotonic", iter(range(0, 10**9, 1_000)).__next__)
    assert "Shrinking ran out of time" in Counterexample.of(LONG, Usurper, one_leader).text()
    with pytest.warns(UserWarning, match="ran out of time"):
        shrink_trial(LONG, Usurper, one_leader)
