"""Several properties are checked in one pass over the trials."""

import pickle

import pytest

from ds101 import Call, Message, Node, on
from ds101.checks.result import broken, first_broken, holds, inconclusive, nothing_checked
from ds101.errors import Mistake
from ds101.trials import Counterexample, Trial, first_failure
from ds101.verdict import Verdict


class Ping(Message):
    pass


class Echo(Node):
    @on(Ping)
    def ping(self, ping, client):
        self.send(client, ping)


TRIALS = [Trial(1, workload={"ada": [Call("n1", Ping())] * count}) for count in (1, 3)]


def always(run):
    return True


def few_calls(run):
    """There are fewer than three calls."""
    return len(run.history) < 3


def test_each_trial_runs_once_for_all_checks():
    first, second = [], []
    found = first_failure(Echo, [lambda run: not first.append(run), lambda run: not second.append(run)], TRIALS)
    assert found
    assert [id(run.trace) for run in first] == [id(run.trace) for run in second]
    assert found.tried == len(first) == 2
    assert found.evidence == first_failure(Echo, always, TRIALS).evidence


def test_a_failure_is_reported_as_if_its_check_were_the_only_one():
    found = first_failure(Echo, (always, few_calls), TRIALS)
    alone = first_failure(Echo, few_calls, TRIALS)
    assert str(found) == str(alone)
    assert found.shrunk_report() == alone.shrunk_report()


def test_shrinking_stays_with_the_check_that_failed():
    checks = [few_calls, lambda run: len(run.history) > 2]
    shrunk = Counterexample.of(TRIALS[1], Echo, checks)
    assert shrunk.trial.operations == 3
    assert "Violated: There are fewer than three calls." in pickle.loads(pickle.dumps(shrunk)).text()
    assert Counterexample.replay(shrunk.line(), Echo, checks)


@pytest.mark.parametrize("doubt", [inconclusive("No time."), nothing_checked("no read")])
def test_a_check_that_holds_does_not_vouch_for_another(doubt):
    assert first_failure(Echo, [lambda run: doubt, always], TRIALS).verdict is Verdict.INCONCLUSIVE
    assert first_broken(doubt, True) is doubt


def test_checks_may_be_exercised_by_different_trials():
    def only_with(count):
        return lambda run: len(run.history) == count or nothing_checked("another size")

    assert first_failure(Echo, [only_with(1), only_with(3)], TRIALS)


def test_first_broken_accepts_whatever_a_check_returns():
    failure = broken("No.")
    doubt = inconclusive("No time.")
    assert first_broken(holds(), Verdict.HOLDS, True)
    assert first_broken(True, doubt, failure, False) is failure
    assert first_broken(nothing_checked("no read"), doubt) is doubt

    def both(run):
        """Both things are true."""
        return first_broken(True, False)

    report = str(first_failure(Echo, both, TRIALS))
    assert "Both things are true." in report
    assert "Argument 2 of first_broken is False." in report


@pytest.mark.parametrize("arguments", [(), (None,), (False, always), ([True, False],)])
def test_first_broken_refuses_anything_else(arguments):
    with pytest.raises(Mistake, match="first_broken"):
        first_broken(*arguments)
