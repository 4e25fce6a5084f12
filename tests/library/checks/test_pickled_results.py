"""Results can be pickled, so that a worker process can return them."""

import pickle

import pytest

from ds101 import Call, Message, Node, checks, explore, on
from ds101.trials import Counterexample, Trial, first_failure


class Put(Message):
    value: int


class Get(Message):
    pass


class Got(Message):
    value: int


class Forgetful(Node):
    @on(Put, Get)
    def answer(self, request, client):
        self.send(client, Got(0))


MODEL = checks.Register(read=Get, write=Put, initial=0)
CLIENTS = {"ada": [Call("n1", Get()), Call("n1", Put(1)), Call("n1", Get())]}
TRIAL = Trial(seed=1, n=1, workload=CLIENTS)


def returned(result):
    return pickle.loads(pickle.dumps(result))


def is_linearizable(run):
    return checks.linearizable(run.history, MODEL)


@checks.check(hint="Where is the value kept?")
def decorated(run):
    """The history is linearizable."""
    return is_linearizable(run)


@pytest.mark.parametrize("calls", [2, 3])
@pytest.mark.parametrize(
    "check",
    [
        checks.linearizable,
        checks.sequentially_consistent,
        checks.causally_consistent,
        checks.read_your_writes,
        lambda history, model: checks.fresh(history, model, versions=0),
    ],
)
def test_a_result_keeps_its_report_and_its_pictures(check, calls):
    result = check(list(TRIAL.run(Forgetful).history)[:calls], MODEL)
    copy = returned(result)
    assert copy == result
    assert (copy.text(), copy.svg(), copy.picture) == (result.text(), result.svg(), result.picture)


@pytest.mark.parametrize("check", [is_linearizable, decorated, lambda run: checks.linearizable(run.history, MODEL)])
def test_a_failing_trial_keeps_its_check(check):
    assert "Counterexample.replay(" in str(returned(first_failure(Forgetful, check, [TRIAL])))
    counterexample = returned(Counterexample.as_it_is(TRIAL, Forgetful, check))
    assert counterexample.check(counterexample.run).headline == counterexample.answer.headline


def test_a_search_keeps_its_counterexample():
    result = explore(Forgetful, 1, clients=CLIENTS, invariants=is_linearizable)
    copy = returned(result)
    assert str(copy) == str(result)
    assert not is_linearizable(copy.violation.view)
