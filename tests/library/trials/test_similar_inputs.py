"""Head starts and repeating values expose the bugs that evenly spread operations and unique values hide."""

from dataclasses import replace
from itertools import pairwise
from random import Random

import pytest

from ds101 import Message, Mistake, Node, Verdict, on
from ds101.trials import System, TrialGenerator, first_failure
from ds101.trials.scales import repeating_values


class Take(Message):
    turn: int


class Ticket(Message):
    name: str


class Office(Node):
    """Names each ticket after the node and a counter, without a separator."""

    def start(self):
        self.count = 0

    @on(Take)
    def take(self, _, client):
        self.count += 1
        self.send(client, Ticket(f"{self.id}{self.count}"))


def offices(_):
    return System(nodes=11, unit=0.1, operations=[lambda turn: Take(turn.number)], max_operations=30)


def tickets_are_unique(run):
    names = [ticket.body.name for ticket in run.sent(Ticket)]
    return len(names) == len(set(names))


def has_head_start(trial):
    first_calls = trial.clients.get("c1", [])[:8]
    return len(first_calls) == 8 and len({(call.node, call.at) for call in first_calls}) == 1


@pytest.mark.parametrize("seed", [1, 2, 3])
@pytest.mark.parametrize(("share", "verdict"), [(0, Verdict.HOLDS), (0.5, Verdict.BROKEN)])
def test_only_a_head_start_makes_the_identifiers_of_similar_nodes_collide(share, verdict, seed):
    trials = TrialGenerator(offices, 10, head_start_share=share)(Random(seed))
    assert first_failure(Office, tickets_are_unique, trials).verdict is verdict


def test_the_share_decides_how_many_trials_have_a_head_start():
    trials = TrialGenerator(offices, 40, head_start_share=0.25)(Random(1))
    assert sum(map(has_head_start, trials)) == 10


@pytest.mark.parametrize(("max_clients", "max_operations"), [(1, 30), (2, 14), (24, 3), (2, 0)])
def test_a_head_start_stays_within_the_limits_of_its_system(max_clients, max_operations):
    def system(random):
        return replace(offices(random), servers=["n2", "n3"], max_clients=max_clients, max_operations=max_operations)

    for trial in TrialGenerator(system, 30, head_start_share=1)(Random(1)):
        calls = [call for calls in trial.clients.values() for call in calls]
        assert len(trial.clients) <= max_clients
        assert len({call.request.turn for call in calls}) == len(calls) <= max_operations
        assert {call.node for call in calls} <= {"n2", "n3"}


def test_a_head_start_share_above_one_is_rejected():
    with pytest.raises(Mistake, match="head_start_share"):
        TrialGenerator(offices, 1, head_start_share=2)(Random(1))


@pytest.mark.parametrize("seed", range(5))
def test_the_values_of_each_key_mostly_alternate_and_sometimes_repeat(seed):
    next_value = repeating_values(Random(seed))
    values = []
    for _ in range(200):
        values.append(next_value("x"))
        next_value("y")
    repeats = sum(earlier == later for earlier, later in pairwise(values))
    assert len(set(values)) in (2, 3)
    assert 20 < repeats < 60
