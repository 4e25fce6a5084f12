"""The lin-kv workload: what errors prove, agreement with a brute-force oracle, and the rotation of keys."""

from collections import Counter
from dataclasses import replace
from itertools import combinations, permutations
from random import Random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from maelstrom_histories import findings, operation, verdict, workload

from ds101.maelstrom import Body
from ds101.maelstrom.services import SERVICES
from ds101.maelstrom.workloads.lin_kv import ERRORS_NOTE, MAX_UNKNOWN_WRITES

READ, WRITE = Body("read", key=0), Body("write", key=0, value=1)


def cas(old, new):
    return Body("cas", key=0, **{"from": old, "to": new})


def error(request, code, **times):
    reply = Body("error", code=code)
    return replace(operation(request, "fail" if reply.is_definite_error else "info", **times), reply=reply)


@pytest.mark.parametrize(
    ("sent", "code", "expected"),
    [
        (READ, 20, "broken"),
        (READ, 11, "holds"),
        (READ, 22, "holds"),
        (cas(1, 2), 20, "broken"),
        (cas(1, 2), 22, "broken"),
        (cas(1, 2), 11, "holds"),
        (cas(3, 2), 20, "holds"),
        (cas(3, 2), 22, "holds"),
    ],
)
def test_an_error_about_the_key_must_be_true(sent, code, expected):
    history = [operation(WRITE), error(sent, code, began=1), operation(READ, began=2, value=1)]
    found = findings("lin-kv", history)
    assert verdict(found) == expected
    if expected == "broken":
        assert found["linearizability"].operations == history[:2]
        assert found["linearizability"].result.note == ERRORS_NOTE


def test_a_stale_read_has_a_picture_and_no_note():
    result = findings("lin-kv", [operation(WRITE), operation(READ, began=1, value=None)])["linearizability"].result
    assert result.headline.startswith("Key '0': c1's read() → None")
    assert "<svg" in result.svg()
    assert not result.note


@pytest.mark.parametrize(
    ("history", "reason"),
    [
        ([], "No write was acknowledged."),
        ([operation(WRITE, "info"), operation(READ, began=1, value=1)], "No write was acknowledged."),
        ([error(READ, 20), operation(WRITE, began=1)], "No read succeeded."),
    ],
)
def test_a_history_that_shows_nothing_is_inconclusive(history, reason):
    found = findings("lin-kv", history)
    assert (verdict(found), found["linearizability"].result.headline) == ("inconclusive", reason)


def test_a_malformed_value_is_the_only_finding():
    found = findings("lin-kv", [operation(WRITE), operation(READ, began=1, value=[1])])
    assert (verdict(found), list(found)) == ("broken", ["well-formed replies"])


@st.composite
def operations(draw):
    values = st.integers(0, 1)
    sent = draw(st.just(READ) | st.builds(cas, values, values) | values.map(lambda v: Body("write", key=0, value=v)))
    began = draw(st.integers(0, 4))
    times = {"began": began, "ended": began + draw(st.sampled_from([0.5, 2.5]))}
    ending = draw(st.sampled_from(["ok", "ok", "ok", "info", 11, 13, 20, 22]))
    if isinstance(ending, int):
        return error(sent, ending, **times)
    return operation(sent, ending, **times, **({"value": draw(values)} if sent is READ else {}))


def is_linearizable(history):
    def is_valid(order):
        value = None
        for entry in order:
            kind, code = entry.request.type, entry.reply.get("code") if entry.outcome == "fail" else None
            if kind == "read":
                if (entry.outcome == "ok" and value != entry.reply["value"]) or (code == 20 and value is not None):
                    return False
            elif kind == "write":
                value = value if code else entry.request["value"]
            elif value != entry.request["from"]:
                if entry.outcome == "ok":
                    return False
            elif code in (20, 22):
                return False
            elif not code:
                value = entry.request["to"]
        return not any(late.outcome != "info" and late.ended < early.began for early, late in combinations(order, 2))

    return any(map(is_valid, permutations(history)))  # An unknown write that comes last is one that never happened.


@pytest.mark.extended
@pytest.mark.slow
def test_the_check_agrees_with_a_brute_force_oracle(count):
    verdicts = Counter()

    @settings(max_examples=count(150, 5000), deadline=None)
    @given(st.lists(operations(), min_size=2, max_size=5))
    def compare(history):
        actual = verdict(findings("lin-kv", history))
        assert (actual != "broken") == is_linearizable(history)
        verdicts[actual] += 1

    compare()
    assert verdicts["holds"]
    assert verdicts["broken"]


def test_many_compare_and_sets_succeed_and_many_fail_although_replies_arrive_late():
    lin_kv, store, outcomes = workload("lin-kv", concurrency=8), SERVICES["lin-kv"](Random(0)), Counter()
    clients = {lin_kv.requests(f"c{number}"): None for number in range(8)}
    for client in [*clients] * 100:
        request = client.send(clients[client])
        clients[client] = store.handle("c1", request)
        outcomes[request.type, clients[client].type] += 1
    assert 0.5 < outcomes["cas", "cas_ok"] / outcomes["cas", "error"] < 3


def test_no_key_collects_many_writes_with_an_unknown_outcome():
    lin_kv = workload("lin-kv", concurrency=40)
    clients = [lin_kv.requests(f"c{number}") for number in range(40)]
    requests = [client.send(None) for _ in range(50) for client in clients]
    writes = [request for request in requests if request.type != "read"]
    assert max(Counter(request["key"] for request in writes).values()) <= MAX_UNKNOWN_WRITES + 8
    assert len({(request["key"], request.get("value", request.get("to"))) for request in writes}) == len(writes)
