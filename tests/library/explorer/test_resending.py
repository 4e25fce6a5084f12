"""The bound on equal messages in flight, and the explanation of a search that does not end."""

import pytest

from ds101 import Call, Message, Node, Timer, Verdict, explore, on, replay
from ds101.explorer.spaces import resending

NETWORKS = ["multiset", "fifo"]


class Data(Message):
    pass


class Ack(Message):
    pass


class Count(Message):
    hops: int


class Retry(Timer):
    pass


@pytest.fixture(autouse=True)
def early_bound(monkeypatch):
    monkeypatch.setattr(resending, "STATES_BEFORE_BOUND", 1_000)


class Peer(Node):
    def start(self):
        self.is_done = False
        if self.id == "n1":
            self.resend(Retry())

    @on(Retry)
    def resend(self, timer):
        self.send("n2", Data())
        self.set_timer(timer, 1)

    @on(Data)
    def receive(self, data, sender):
        self.send(sender, Ack())

    @on(Ack)
    def finish(self, ack, sender):
        self.is_done = True
        self.cancel_timer(Retry())


def is_done(view):
    return view.state("n1").get("is_done", False)


# Each combination of properties occurs once, and each network twice.
@pytest.mark.in_ci("eventually-fifo", "eventually_always-multiset", "goals-multiset", "invariants-fifo")
@pytest.mark.parametrize("network", NETWORKS)
@pytest.mark.parametrize(
    "properties",
    [
        {"eventually": is_done},
        {"eventually_always": is_done},
        {"eventually": is_done, "goals": is_done},
        {"invariants": lambda view: not view.state("n2")["is_done"]},
    ],
    ids=" and ".join,
)
def test_resending_until_acknowledged_holds_and_the_evidence_states_the_bound(network, properties):
    result = explore(Peer, 2, network=network, drops=2, **properties)
    assert result.verdict is Verdict.HOLDS
    assert f"{result.evidence.max_copies} equal messages in flight" in result.summary()


@pytest.mark.parametrize("faults", [{"drops": None}, {"partitions": 1}, {"crashes": 1}], ids=str)
def test_resending_cannot_overcome_a_fault_that_never_ends(faults):
    violation = explore(Peer, 2, network="fifo", eventually=is_done, **faults).violation
    assert not is_done(replay(Peer, violation.schedule, 2, network="fifo").view)


@pytest.mark.parametrize("network", NETWORKS)
def test_a_receiver_that_acknowledges_only_the_first_copy_is_caught(network):
    class AcknowledgesOnce(Peer):
        def receive(self, data, sender):
            if not self.is_done:
                self.send(sender, Ack())
            self.is_done = True

    violation = explore(AcknowledgesOnce, 2, network=network, drops=1, eventually=is_done).violation
    assert "lose:n2>n1.Ack" in violation.schedule


# The decision to use a bound is the same for both networks.
@pytest.mark.in_ci("multiset")
@pytest.mark.parametrize("network", NETWORKS)
def test_a_finite_search_is_not_bounded_however_many_copies_it_has(network):
    class GivesUp(Peer):
        attempts = 0

        def resend(self, timer):
            self.attempts += 1
            if self.attempts <= 25:
                super().resend(timer)

    result = explore(GivesUp, 2, network=network, eventually=is_done)
    assert result.verdict is Verdict.HOLDS
    assert result.states > 2 * resending.STATES_BEFORE_BOUND
    assert result.evidence.max_copies is None


def test_a_bug_that_needs_more_copies_than_the_bound_allows_is_still_found():
    class CountsLateAcks(Peer):
        acks = 0

        def finish(self, ack, sender):
            super().finish(ack, sender)
            self.acks += 1

    result = explore(CountsLateAcks, 2, network="fifo", invariants=lambda view: view.state("n1").get("acks", 0) < 10)
    assert result.violation.shortest
    assert result.evidence.max_copies is None


def test_replies_for_which_no_client_waits_do_not_hold_back_the_timers():
    class RepeatsItsReply(Node):
        @on(Data)
        def receive(self, data, client):
            self.client = client
            self.repeat(Retry())

        @on(Retry)
        def repeat(self, timer):
            self.send(self.client, Ack())
            self.set_timer(timer, 1)

    model = {"clients": {"ada": [Call("n1", Data())]}, "network": "multiset"}
    assert explore(RepeatsItsReply, 1, eventually=lambda view: bool(view.history.waits), **model)
    violation = explore(RepeatsItsReply, 1, eventually=lambda view: False, **model).violation
    assert "loop:" in violation.schedule


def test_a_goal_beyond_the_bound_is_not_called_unreachable():
    result = explore(Peer, 2, network="fifo", invariants=lambda view: True, goals=lambda view: False, states=2_000)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "within the bound" in result.why


def test_a_timer_that_the_bound_holds_back_forever_makes_the_search_inconclusive():
    class Circulating(Peer):
        def receive(self, data, sender):
            self.send("n2", Data())

    result = explore(Circulating, 2, network="multiset", eventually=is_done, states=2_000)
    assert result.verdict is Verdict.INCONCLUSIVE


class CountsAttempts(Peer):
    attempts = 0

    def resend(self, timer):
        self.attempts += 1
        super().resend(timer)


class KeepsALog(Peer):
    def start(self):
        self.entries = []
        super().start()

    def receive(self, data, sender):
        self.entries.append("data")


class StoresAttempts(Peer):
    def resend(self, timer):
        self.storage["attempts"] = self.storage.get("attempts", 0) + 1
        self.set_timer(timer, 1)


class CountsHops(Node):
    def start(self):
        self.broadcast(Count(0))

    @on(Count)
    def forward(self, count, sender):
        self.send(sender, Count(count.hops + 1))


class Multiplies(Node):
    def start(self):
        self.broadcast(Data())

    @on(Data)
    def receive(self, data, sender):
        self.send(sender, Data())
        self.send(sender, Data())


@pytest.mark.parametrize(
    ("node", "network", "expected"),
    [
        (CountsAttempts, "set", "attribute CountsAttempts.attempts"),
        (CountsAttempts, "fifo", "attribute CountsAttempts.attempts"),
        (KeepsALog, "multiset", "attribute KeepsALog.entries"),
        (StoresAttempts, "set", "storage key 'attempts'"),
        (CountsHops, "set", "message field Count.hops"),
        (CountsHops, "fifo", "message field Count.hops"),
        (Multiplies, "multiset", "equal Data messages"),
    ],
)
def test_a_search_that_reaches_its_limit_names_what_keeps_growing(node, network, expected):
    result = explore(node, 2, network=network, states=600)
    assert result.why.startswith("the limit of 600 states was reached. ")
    assert expected in result.why
    assert "is_done" not in result.why


def test_a_search_that_is_only_large_blames_nothing():
    class Greeter(Peer):
        def start(self):
            self.broadcast(Data())

    assert explore(Greeter, 5, network="multiset", states=600).why == "the limit of 600 states was reached"
