"""Liveness checking with `eventually=` and `eventually_always=`, and their counterexamples."""

import pytest

from ds101 import Call, Message, Node, Timer, Verdict, explore, on
from ds101.errors import Mistake
from ds101.explorer import replay
from ds101.explorer.limits import Limits
from ds101.explorer.liveness.fair_runs import Liveness
from ds101.model.mode import LAB_MODE

MULTISET = {"network": "multiset"}


class Ping(Message):
    pass


class Pong(Message):
    pass


class Tick(Timer):
    pass


class Requester(Node):
    def start(self):
        self.answered = False
        self.send("server", Ping())

    @on(Pong)
    def hear(self, _, server):
        self.answered = True


class Server(Node):
    @on(Ping)
    def answer(self, _, requester):
        self.send(requester, Pong())


PAIR = {"requester": Requester, "server": Server}


def answered(view):
    """Every request gets a reply."""
    return view.state("requester").get("answered", False)


def test_a_property_that_becomes_true_in_every_run_holds():
    result = explore(PAIR, eventually=answered, **MULTISET)
    assert result.verdict is Verdict.HOLDS
    assert result.exhausted


def test_a_run_may_end_with_a_node_still_down():
    result = explore(PAIR, eventually=answered, crashes=1, **MULTISET)
    assert result.verdict is Verdict.BROKEN
    assert result.violation.kind == "eventually"
    assert result.violation.why == "The run ends, and this property never becomes true: answered"
    assert result.violation.steps == 1
    assert "crash" in result.violation.schedule


def test_a_lost_message_stays_lost_unless_the_sender_retries():
    assert explore(PAIR, eventually=answered, drops=1, **MULTISET).verdict is Verdict.BROKEN

    class Retrying(Requester):
        def start(self):
            super().start()
            self.set_timer(Tick(), after=1)

        @on(Tick)
        def retry(self, timer):
            if not self.answered:
                self.send("server", Ping())
                self.set_timer(timer, after=1)

    result = explore({"requester": Retrying, "server": Server}, eventually=answered, drops=1, states=2_000, **MULTISET)
    assert result.verdict is Verdict.HOLDS


class Yielder(Node):
    """A livelock: two nodes that keep yielding to each other."""

    def start(self):
        self.passed = False
        if self.id == "n1":
            self.send("n2", Ping())

    @on(Ping)
    def yield_turn(self, _, other):
        self.send(other, Ping())


def some_node_passes(view):
    return any(view.state(node).get("passed", False) for node in view.nodes)


def test_an_infinite_loop_is_shown_and_can_be_replayed():
    violation = explore(Yielder, 2, eventually=some_node_passes, **MULTISET).violation
    assert (
        violation.why == "The last 2 events can repeat forever, and this property never becomes true: some node passes"
    )
    assert violation.schedule == "loop: n1>n2.Ping n2>n1.Ping"
    replayed = replay(Yielder, violation.schedule, 2, network="multiset")
    assert (replayed.steps, replayed.trace.digest()) == (2, violation.trace.digest())
    assert "what follows can repeat forever" in violation.text()
    assert "what follows can repeat forever" in violation.trace.html()


def test_a_loop_that_postpones_a_message_forever_is_not_fair():
    class Busy(Node):
        def start(self):
            self.done = False
            self.set_timer(Tick(), after=1)
            self.send(self.id, Pong())

        @on(Tick)
        def tick(self, timer):
            if not self.done:
                self.set_timer(timer, after=1)

        @on(Pong)
        def finish(self, _, __):
            self.done = True

    result = explore(Busy, 1, eventually=lambda view: view.state("n1").get("done", False), **MULTISET)
    assert result.verdict is Verdict.HOLDS


class Alarm(Timer):
    pass


class Sleeper(Node):
    """A node that keeps sending itself a message, whose only other effect is `snooze`."""

    def start(self):
        self.passed = False
        self.set_timer(Alarm(), after=5)
        self.send(self.id, Ping())

    @on(Ping)
    def disturb(self, ping, _):
        self.snooze()
        self.send(self.id, ping)

    def snooze(self):
        self.set_timer(Alarm(), after=5)

    @on(Alarm)
    def wake(self, _):
        self.passed = True


class CancelsFirst(Sleeper):
    def snooze(self):
        self.cancel_timer(Alarm())
        super().snooze()


class SometimesSnoozes(Sleeper):
    def snooze(self):
        if self.random.choice((False, True)):
            super().snooze()


class ResetByTimer(Sleeper):
    period = (1, 10)

    def start(self):
        self.passed = False
        self.tick(Tick())

    @on(Tick)
    def tick(self, timer):
        self.snooze()
        self.set_timer(timer, after=self.period)


@pytest.mark.parametrize("kind", ["eventually", "eventually_always"])
@pytest.mark.parametrize("network", ["multiset", "fifo"])
@pytest.mark.parametrize(
    ("node", "step"),
    [
        (Sleeper, "n1>n1.Ping"),
        (CancelsFirst, "n1>n1.Ping"),
        (SometimesSnoozes, "n1>n1.Ping=1"),
        (ResetByTimer, "n1!Tick"),
    ],
)
def test_a_timer_that_keeps_being_reset_need_not_fire(node, step, network, kind):
    violation = explore(node, 1, network=network, **{kind: some_node_passes}).violation
    assert violation.schedule == f"loop: {step}"
    assert "can repeat forever, resetting n1's Alarm timer each time, and" in violation.why
    assert replay(node, violation.schedule, 1, network=network).trace.digest() == violation.trace.digest()


@pytest.mark.parametrize("network", ["multiset", "fifo"])
def test_a_delivery_whose_only_effect_is_a_reset_is_part_of_the_loop(network):
    class Follower(Sleeper):
        def disturb(self, ping, _):
            self.snooze()

    class Leader(ResetByTimer):
        def snooze(self):
            self.send("follower", Ping())

    result = explore({"leader": Leader, "follower": Follower}, network=network, eventually=some_node_passes, states=300)
    assert set(result.violation.schedule.split("loop:")[1].split()) == {"leader!Tick", "leader>follower.Ping"}


class SnoozesOnce(Sleeper):
    has_snoozed = False

    def snooze(self):
        if not self.has_snoozed:
            self.has_snoozed = True
            super().snooze()


class SetsItself(Sleeper):
    def snooze(self):
        pass

    def wake(self, timer):
        self.passed = True
        self.set_timer(timer, after=5)


class ResetTooLate(ResetByTimer):
    period = 10


@pytest.mark.parametrize("node", [SnoozesOnce, SetsItself, ResetTooLate])
def test_a_timer_that_no_other_handler_keeps_resetting_must_fire(node):
    # The second node resets an equal timer forever, which does not excuse the first.
    result = explore({"n1": node, "n2": Sleeper}, eventually=lambda view: view.state("n1")["passed"], **MULTISET)
    assert result.verdict is Verdict.HOLDS


def test_a_timer_that_keeps_being_reset_need_not_fire_in_a_lab_either():
    with LAB_MODE.applied():
        assert explore(Sleeper, 1, eventually=some_node_passes, **MULTISET).verdict is Verdict.BROKEN


def test_a_failure_that_only_the_liveness_check_reaches_is_inconclusive():
    class Fragile(Requester):
        def hear(self, _, server):
            self.answered = 1 / self.random.choice((0, 1)) > 0

    def has_replied(view):
        return bool(view.sent(Pong))

    result = explore(PAIR | {"requester": Fragile}, eventually=answered, prunes=has_replied, **MULTISET)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "ZeroDivisionError" in result.why


class DrawsOnTimer(SetsItself):
    def wake(self, _):
        self.passed = 1 + self.random.random()


class DrawsOnMessage(Yielder):
    def yield_turn(self, _, other):
        self.passed = 1 + self.random.random()


@pytest.mark.parametrize("network", ["multiset", "fifo"])
@pytest.mark.parametrize("node", [DrawsOnTimer, DrawsOnMessage])
def test_a_step_that_cannot_be_explored_is_still_an_obligation(node, network):
    assert explore(node, 2, eventually=some_node_passes, network=network).verdict is Verdict.INCONCLUSIVE
    with LAB_MODE.applied():  # as in a lab
        assert explore(node, 2, eventually=some_node_passes, network=network).needs_clock_or_draw


class CountsAttempts(Requester):
    def start(self):
        self.attempts = 0
        self.set_timer(Tick(), after=1)

    @on(Tick)
    def resend(self, timer):
        self.attempts += 1
        self.send("server", Ping())
        self.set_timer(timer, after=1)


@pytest.mark.parametrize("prunes", [(), lambda view: view.state("requester")["attempts"] > 2])
def test_a_check_that_reaches_its_limit_counts_its_states_and_advises_only_a_maximum(prunes):
    nodes = PAIR | {"requester": CountsAttempts}
    result = explore(nodes, eventually=answered, prunes=prunes, states=200, **MULTISET)
    assert result.states >= 200
    assert result.why.endswith("The attribute CountsAttempts.attempts keeps growing. Give it a maximum")


@pytest.mark.parametrize("phase", ["_find_end", "_components", "_is_fair", "_loop"])
def test_every_phase_of_the_check_stops_at_a_limit(phase, monkeypatch):
    original = getattr(Liveness, phase)

    def run_without_memory(*arguments):
        monkeypatch.setattr(Limits, "reached", lambda *_: "the memory limit was reached")
        return original(*arguments)

    monkeypatch.setattr("ds101.explorer.liveness.fair_runs.STATES_PER_CHECK", 1)
    monkeypatch.setattr(Liveness, phase, run_without_memory)
    result = explore(Yielder, 2, eventually=some_node_passes, **MULTISET)
    assert (result.verdict, result.why) == (Verdict.INCONCLUSIVE, "the memory limit was reached")


def test_a_client_that_may_never_get_a_reply_violates_liveness():
    class Flaky(Node):
        @on(Ping)
        def perhaps(self, _, client):
            if self.random.choice((True, False)):
                self.send(client, Pong())

    def got_reply(view):
        return any(operation.outcome == "ok" for operation in view.history)

    result = explore(Flaky, 1, clients={"ada": [Call("n1", Ping())]}, eventually=got_reply, **MULTISET)
    assert result.verdict is Verdict.BROKEN
    assert "=1" in result.violation.schedule


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, "Pass network='multiset'"),
        ({**MULTISET, "timers": 2}, "Remove timers=2"),
        ({**MULTISET, "symmetry": True}, "Remove symmetry=True"),
        ({**MULTISET, "depth": 3}, "Remove depth=3"),
    ],
)
@pytest.mark.parametrize("kind", ["eventually", "eventually_always"])
def test_options_that_are_incompatible_with_liveness_are_rejected(kind, options, expected):
    with pytest.raises(Mistake, match=expected.replace("(", r"\(")):
        explore(PAIR, **{kind: answered}, **options)


class Put(Message):
    value: int


class Copy(Message):
    value: int


class LastArrivalWins(Node):
    def start(self):
        self.value = 0

    @on(Put)
    def put(self, put, client):
        self.copy(put, client)
        self.broadcast(Copy(put.value))
        self.send(client, Pong())

    @on(Copy)
    def copy(self, copy, _):
        self.value = copy.value


class HighestWins(LastArrivalWins):
    def copy(self, copy, _):
        self.value = max(self.value, copy.value)


TWO_WRITES = {"n": 2, "clients": {"ada": [Call("n1", Put(1))], "bob": [Call("n2", Put(2))]}, "network": "fifo"}


def replicas_agree(view):
    """The replicas have the same value."""
    return view.state("n1")["value"] == view.state("n2")["value"]


@pytest.mark.parametrize("store", [LastArrivalWins, HighestWins])
def test_a_property_that_is_true_at_the_start_is_inconclusive(store):
    result = explore(store, eventually=replicas_agree, **TWO_WRITES)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "already true in the initial state" in result.why
    assert "eventually_always=" in result.why


def test_a_property_that_is_true_at_the_start_does_not_hide_the_violation_of_another():
    result = explore(HighestWins, eventually={"agree": replicas_agree, "never": lambda view: False}, **TWO_WRITES)
    assert result.violation.name == "never"


def test_eventually_always_tells_convergence_from_divergence():
    assert explore(HighestWins, eventually_always=replicas_agree, **TWO_WRITES).verdict is Verdict.HOLDS
    violation = explore(LastArrivalWins, eventually_always=replicas_agree, **TWO_WRITES).violation
    assert violation.kind == "eventually_always"
    assert violation.why == "The run ends, and this property is false at the end: replicas agree"
    assert not replicas_agree(violation.view)


def test_a_property_that_keeps_becoming_false_is_true_eventually_but_not_eventually_always():
    class Blinker(Node):
        def start(self):
            self.passed = False
            self.set_timer(Tick(), after=1)

        @on(Tick)
        def blink(self, timer):
            self.passed = not self.passed
            self.set_timer(timer, after=1)

    assert explore(Blinker, 1, eventually=some_node_passes, **MULTISET).verdict is Verdict.HOLDS
    violation = explore(Blinker, 1, eventually_always=some_node_passes, **MULTISET).violation
    assert violation.schedule == "loop: n1!Tick n1!Tick"
