"""A `RetriedCall` goes to each node in turn until one replies, or until its client gives up."""

import pytest

from ds101 import Call, Cluster, Message, Node, on
from ds101.trials import Trial
from ds101.trials.trial import trial_from
from ds101.trials.workload import PAUSE_BETWEEN_ROUNDS, RetriedCall, TimedCall

DELAY = 0.005


class Ask(Message):
    number: int


class Answer(Message):
    pass


class DetailedAnswer(Answer):
    pass


class Elsewhere(Message):
    pass


class Leader(Node):
    @on(Ask)
    def answer(self, request, client):
        self.send(client, DetailedAnswer())


class Follower(Node):
    @on(Ask)
    def redirect(self, request, client):
        self.send(client, Elsewhere())


class Silent(Node):
    @on(Ask)
    def ignore(self, request, client):
        pass


NODES = {"n1": Follower, "n2": Silent, "n3": Leader}


def retried(number, node="n1", timeout=0.1, **options):
    return RetriedCall(node, Ask(number), timeout, replies=("Answer",), **options)


def trial_of(*calls):
    return Trial(None, workload={"ada": calls}, latency=(DELAY, DELAY))


def attempts_in(run):
    return [(operation.request.number, operation.node) for operation in run.history]


def test_a_client_moves_on_at_once_after_a_redirect_and_after_its_timeout_otherwise():
    history = trial_of(retried(1, at=1.0)).run(NODES).history
    assert [operation.node for operation in history] == ["n1", "n2", "n3"]
    assert [operation.began for operation in history] == pytest.approx([1.0, 1.01, 1.11])
    assert history[-1].reply == DetailedAnswer()


def test_the_next_call_begins_at_the_node_that_replied():
    run = trial_of(retried(1), retried(2)).run(NODES)
    assert attempts_in(run) == [(1, "n1"), (1, "n2"), (1, "n3"), (2, "n3")]


def test_a_client_pauses_when_it_has_tried_every_node():
    history = trial_of(retried(1, node="n2", deadline=0.1)).run(dict.fromkeys(NODES, Follower)).history
    assert [operation.node for operation in history[:4]] == ["n2", "n3", "n1", "n2"]
    assert history[3].began - history[2].ended == pytest.approx(PAUSE_BETWEEN_ROUNDS)


@pytest.mark.parametrize("node_class", [Follower, Silent])
def test_a_client_backs_off_and_makes_no_more_calls_once_it_has_given_up(node_class):
    history = trial_of(retried(1), retried(2)).run(dict.fromkeys(NODES, node_class)).history
    assert {operation.request for operation in history} == {Ask(1)}
    assert history[-2].ended < 60.0 <= history[-1].ended
    assert len(history) < 400  # Without backoff, there would be at least 600 attempts.


def test_every_kind_of_call_survives_the_round_trip_through_a_line():
    calls = (Call("n3", Ask(1), 0.1), TimedCall("n3", Ask(2), 0.1, at=0.5), retried(3, after=0.2, at=1.0, deadline=7.0))
    trial = trial_of(*calls)
    decoded = trial_from(trial.line(), NODES)
    assert decoded.workload == (("ada", calls),)
    assert decoded.run(NODES).trace.digest() == trial.run(NODES).trace.digest()


@pytest.mark.cluster
def test_a_client_finds_the_leader_among_real_processes():
    nodes = {"n1": Follower, "n2": Follower, "n3": Leader}
    run = trial_of(retried(1, timeout=30.0), retried(2, timeout=30.0)).run(nodes, Cluster)
    assert attempts_in(run) == [(1, "n1"), (1, "n2"), (1, "n3"), (2, "n3")]
