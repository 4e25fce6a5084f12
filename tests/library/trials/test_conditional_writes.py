"""The adversary mixes conditional writes into its workload if the service has them."""

from random import Random

import pytest

from ds101 import Message, Mistake, Node, on
from ds101.trials import Adversary, Service
from ds101.trials.trial import trial_from


class Read(Message):
    key: str


class Write(Message):
    key: str
    value: str


class Swap(Message):
    key: str
    expected: str | None
    value: str


class Done(Message):
    pass


class Agreeable(Node):
    @on(Read, Write, Swap)
    def agree(self, request, client):
        self.send(client, Done())


def swap(client, number, key, expected, value):
    return Swap(key, expected, value)


def trials(compare_and_set):
    service = Service(
        nodes=3,
        unit=1.0,
        write=lambda client, number, key, value: Write(key, value),
        read=lambda client, number, key: Read(key),
        compare_and_set=compare_and_set,
        replies=[Done],
    )
    return Adversary(lambda random: service, 40)(Random(1))


def writes_in(trial):
    requests = [operation.request for operation in trial.run(Agreeable).history]
    return list({request.value: request for request in requests if not isinstance(request, Read)}.values())


def test_a_conditional_write_expects_no_value_or_one_that_was_sent_for_its_key():
    expectations = set()
    for trial in trials(swap):
        sent = {}
        for write in writes_in(trial):
            values = sent.setdefault(write.key, [None])
            if isinstance(write, Swap):
                assert write.expected in values
                is_latest = write.expected == values[-1]
                expectations.add("none" if write.expected is None else "latest" if is_latest else "earlier")
            values.append(write.value)
        assert trial_from(trial.line(), Agreeable) == trial
    assert expectations == {"none", "latest", "earlier"}


def test_a_service_without_conditional_writes_gets_none():
    assert {type(write) for trial in trials(None) for write in writes_in(trial)} == {Write}


def test_a_function_with_the_wrong_parameters_is_rejected_with_an_example():
    with pytest.raises(Mistake, match="lambda client, number, key, expected, value"):
        next(trials(lambda key, value: Swap(key, None, value))).run(Agreeable)
