"""The check of a running store, which forgets operations but must reach the verdicts of the full check."""

import pickle
from collections import Counter
from dataclasses import replace
from random import Random

import pytest

from ds101.checks.linearizability import online
from ds101.checks.linearizability.check import linearizable
from ds101.history import Operation
from ds101.labs import lab13, lab14
from ds101.labs.lab13.services import ReplicatedBoxOffice
from ds101.labs.lab14.services import OwnStore
from ds101.labs.services.service import Query
from ds101.verdict import Verdict

STORES = pytest.mark.parametrize("service", [ReplicatedBoxOffice, OwnStore])


def reply_of(store, old, new):
    """Return a correct reply. In lab14, a write returns the previous value."""
    return lab14.Reply(old) if isinstance(store, OwnStore) else lab13.Reply(new or old)


def play(store, random, *, events, clients, values, loss, errors):
    """Let clients use one key of a register that is sometimes wrong, and yield the history after each event."""
    history, in_flight, late, replies = [], {}, [], {}
    past = [None]
    for now in range(events):
        if late and random.random() < 0.1:
            past.append(late.pop(random.randrange(len(late))))
        client = f"c{random.randrange(clients)}"
        if client not in in_flight:
            query = Query(client, now, "k", random.choice([None, str(random.randrange(values))]))
            operation = Operation(client, "n1", store.call("n1", query).request, now)
            in_flight[client] = query, operation
            history.append(operation)
            store.began(query, operation)
            continue
        query, operation = in_flight[client]
        is_lost = random.random() < loss
        if client not in replies and not is_lost:
            old = random.choice(past[-4:]) if random.random() < errors else past[-1]
            replies[client] = reply_of(store, old, query.value)
            past += filter(None, [query.value])
            continue
        reply = replies.pop(client, None)
        operation.ended = now
        operation.outcome = "ok" if not is_lost else "info" if reply else random.choice(["info", "info", "fail"])
        operation.reply = None if is_lost else reply
        if operation.outcome == "info" and query.value and not reply:
            late.append(query.value)
        store.ended(*in_flight.pop(client))
        yield history


def compare(service, seed):
    """Return whether the full check and the store find a violation in a random run, and the store."""
    random = Random(seed)
    store = service()
    shape = {
        "clients": random.choice([1, 2, 3, 6]),
        "values": random.choice([2, 3, 1_000]),
        "loss": random.choice([0, 0.05, 0.2]),
        "errors": random.choice([0.03, 0.3]),
    }
    is_broken = False
    for history in play(store, random, events=120, **shape):
        if random.random() < 0.3:
            store.check()
            is_broken = linearizable(history, store.model).verdict is Verdict.BROKEN
            if is_broken or store.violation:
                break
    return is_broken, bool(store.violation), store


@STORES
def test_every_verdict_is_that_of_the_full_check(service, count):
    verdicts = Counter()
    seeds = range(count(40, 2_000))
    for seed in seeds:
        expected, actual, store = compare(service, seed)
        assert (actual, store.promise) == (expected, "linearizable"), seed
        verdicts[expected] += 1
    assert min(verdicts[True], verdicts[False]) > len(seeds) / 5


@STORES
def test_a_search_that_is_too_large_neither_misses_a_violation_silently_nor_raises_a_false_alarm(service, monkeypatch):
    monkeypatch.setattr(online, "MAX_CONFIGURATIONS", 4)
    outcomes = Counter()
    for seed in range(30):
        expected, actual, store = compare(service, seed)
        assert actual <= expected, seed
        assert actual == expected or not store.promise, seed
        outcomes[store.promise] += 1
    assert outcomes[""]
    assert outcomes["linearizable"]


@STORES
@pytest.mark.parametrize(("values", "loss"), [(10**6, 0), pytest.param(3, 0.1, marks=pytest.mark.slow)])
def test_a_key_that_is_never_idle_takes_no_more_memory_over_time(service, values, loss):
    store = service()
    sizes = []
    run = play(store, Random(1), events=4_500, clients=8, values=values, loss=loss, errors=0)
    for number, _ in enumerate(run, start=1):
        if number % 50 == 0:
            store.check()
            sizes.append(len(pickle.dumps(store._keys)))
    assert (store.violation, store.promise) == ((), "linearizable")
    assert min(sizes[-5:]) < 1.3 * max(sizes[:5])


class Script:
    """One client's requests, one after another."""

    def __init__(self, service):
        self.store = service()
        self.now = 0

    def request(self, value=None, *, old=None, outcome="ok", key="k"):
        self.now += 1
        query = Query("you", self.now, key, value)
        operation = Operation("you", "n1", self.store.call("n1", query).request, self.now)
        self.store.began(query, operation)
        if outcome != "open":
            reply = reply_of(self.store, old, value) if outcome == "ok" else None
            vars(operation).update(vars(replace(operation, ended=self.now + 0.5, outcome=outcome, reply=reply)))
            self.store.ended(query, operation)
        self.store.check()

    def count(self, old, times=40):
        for number in range(times):
            self.request(str(number), old=old)
            self.request(old=(old := str(number)))
        return old


@STORES
def test_each_unanswered_write_explains_one_read_however_late(service):
    script = Script(service)
    script.request("x", outcome="info")
    script.request("x", outcome="info")
    old = None
    for _ in range(3):
        script.count(old)
        assert not script.store.violation
        script.request(old=(old := "x"))
    assert "answered a read of k with Reply(value='x')" in script.store.violation[0]


@STORES
@pytest.mark.parametrize("has_open_request", [False, True])
def test_a_late_stale_read_is_explained_by_the_requests_that_are_kept(service, has_open_request):
    script = Script(service)
    if has_open_request:
        script.request(outcome="open")
    script.count(None)
    script.request(old="38")
    assert (
        script.store.violation[0]
        == f"Wrong answer: At {script.now}.5 s, n1 answered a read of k with Reply(value='38')."
    )
    assert "the write k = 39" in script.store.violation[1]
    assert script.store.shown_violation.result.evidence.operation.began == script.now


@STORES
@pytest.mark.parametrize("stale", [None, "valid"])
@pytest.mark.parametrize(("outcome", "named"), [("ok", "the write k = withdrawn"), ("info", "value='withdrawn'")])
def test_the_text_and_the_diagram_show_the_latest_write_that_was_lost(service, stale, outcome, named):
    script = Script(service)
    script.request("valid")
    script.request("withdrawn", old="valid", outcome=outcome)
    for _ in range(30):
        script.request(old="withdrawn")
    script.request(old=stale)
    assert named in script.store.violation[1]
    write = script.store.shown_violation.result.evidence.order[1]
    assert write.request.value == "withdrawn"
    assert f"2 you  {script.store.model.label(write)}" in repr(script.store.diagram)


def test_reads_of_missing_keys_leave_nothing_behind():
    script = Script(ReplicatedBoxOffice)
    script.request(key="a")
    script.request(key="b", outcome="info")
    assert not script.store._keys
