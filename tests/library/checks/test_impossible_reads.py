"""A read of a value that cannot have existed is found without a search, and the report names the cause."""

from dataclasses import replace
from random import Random
from typing import Any

import pytest
from histories import MODELS, op, parse_request

from ds101 import Verdict
from ds101.checks import (
    UNKNOWN,
    Budget,
    Counter,
    Map,
    Model,
    Named,
    Queue,
    Register,
    Write,
    causally_consistent,
    fresh,
    jepsen,
    linearizable,
    sequentially_consistent,
    serializable,
)
from ds101.checks.files.history_file import judge
from ds101.checks.linearizability.impossible_reads import find_impossible_read
from ds101.checks.linearizability.operations import by_key, items_of, program_order_predecessors
from ds101.checks.linearizability.search import Search
from ds101.history import Operation

REQUESTS = {name: MODELS[name] for name in ("register", "keys", "map", "deletes", "queue")} | {
    "chain": (
        Register(initial=0),
        {"read()": (0, 1, 2, 3), "cas(0, 1)": (True, False), "cas(1, 2)": (True, False), "cas(2, 3)": (True,)},
    ),
    "append": (
        Register(),
        {
            "read('k')": (None, "", "a", "ab", "ba", "bb", "abc", "c", "cb"),
            "append('k', 'a')": (None,),
            "append('k', 'b')": (None,),
            "append('k', '')": (None,),
            "write('k', 'a')": (None,),
            "cas('k', 'ab', 'c')": (True, False),
        },
    ),
    "counter": (Counter(initial=1), {"read()": range(-3, 7), "add(2)": (None,), "add(-3)": (None,)}),
    "filled map": (Map(initial={"x": 1}), MODELS["deletes"][1] | {"read('x')": (None, 0, 1)}),
    "filled queue": (Queue(initial=(2,)), MODELS["queue"][1]),
}


def random_history(random: Random, requests: dict[str, Any]) -> list[Operation]:
    history = []
    for _ in range(random.randint(1, 6)):
        text, began = random.choice(list(requests)), random.randint(0, 6)
        outcome = random.choice(["ok", "ok", "ok", "info", "fail"])
        reply = random.choice(requests[text]) if outcome == "ok" else None
        interval = began, began + random.randint(0, 2)
        history.append(op(text, reply, at=interval, by=random.choice("abc"), outcome=outcome))
    return history


@pytest.mark.parametrize("real_time", [True, False])
@pytest.mark.parametrize("name", REQUESTS)
def test_the_plain_search_refutes_every_history_with_an_impossible_read(name: str, real_time: bool) -> None:
    (model, requests), random, causes = REQUESTS[name], Random(name), set()
    for _ in range(400):
        history = random_history(random, requests)
        keys = by_key(items_of(history, model), model)
        if read := find_impossible_read(history, keys, model, real_time=real_time):
            items = keys[read.key]
            search = Search(items, model, program_order_predecessors(items, ties_only=real_time), real_time=real_time)
            assert search.run(10**6, 10**8) is Verdict.BROKEN, history
            causes.add(read.cause)
    assert causes == {"never", "failed"} | ({"late"} if real_time else set())


@pytest.mark.parametrize("check", [linearizable, sequentially_consistent])
@pytest.mark.parametrize(
    ("model", "write", "read", "reply", "cause"),
    [
        (Register(), "write({})", "read()", 99, "read 99, which nobody wrote"),
        (Register(), "write({})", "read()", True, "read True, which nobody wrote"),
        (Register(), "write({})", "cas(99, 99)", True, "compared with 99, which nobody wrote"),
        (Register(), "append('k', '{},')", "read('k')", "1,99,", "read '1,99,', which nobody wrote"),
        (Map(snapshot="all"), "write('k', {})", "all()", {"j": 1}, "read 1 for j, which nobody wrote"),
        (Queue(), "enqueue({})", "dequeue()", 99, "dequeued 99, which nobody wrote"),
        (Counter(), "add({})", "read()", 999, "read 999, which the additions cannot produce"),
    ],
)
def test_unknown_outcomes_do_not_hide_a_value_that_nobody_wrote(
    check: Any, model: Model, write: str, read: str, reply: Any, cause: str
) -> None:
    history = [op(write.format(number), at=(number, None), by=f"c{number}") for number in range(30)]
    history += [op(read, reply, at=(40, 41)), op(write.format(1), at=(42, 43))]
    result = check(history, model, Budget(steps=10))
    assert result.verdict is Verdict.BROKEN
    assert cause in result.headline
    assert result.evidence.operation is history[-2]
    assert "initial value" in result.hint


@pytest.mark.parametrize(
    ("model", "write", "read", "reply"),
    [
        (Register(), "write(1)", "read()", 1),
        (Register(initial=0), "cas(0, 1)", "read()", 1),
        (Register(initial="a"), "append('k', 'b')", "read('k')", "ab"),
        (Map(), "put('k', 1)", "get('k')", 1),
        (Queue(), "enqueue(1)", "dequeue()", 1),
        (Counter(), "add(5)", "read()", 5),
    ],
)
def test_a_failed_or_later_write_is_named_as_the_source(model: Model, write: str, read: str, reply: Any) -> None:
    reader, name = op(read, reply, at=(2, 3), by="bob"), parse_request(write).name
    failed = linearizable([op(write, at=(0, 1), outcome="fail"), reader], model)
    assert f"ada's {name}(" in failed.headline
    assert "at 0 s was recorded as failed" in failed.headline
    assert ":info" in failed.hint
    history = [reader, op(write, True, at=(4, 5))]
    late = linearizable(history, model)
    assert "at 4 s began after that operation had returned" in late.headline
    assert "one clock" in late.hint
    assert sequentially_consistent(history, model).verdict is Verdict.HOLDS


@pytest.mark.parametrize("check", [causally_consistent, fresh])
def test_the_checks_that_match_reads_with_writes_find_the_same_causes(check: Any) -> None:
    twice = [op("write(1)", at=(0, 1)), op("write(1)", at=(2, 3)), op("read()", 1, at=(4, 5))]
    assert check([*twice, op("read()", 9, at=(8, 9))], Register()).verdict is Verdict.BROKEN
    result = check([op("write(9)", at=(6, 7), outcome="fail"), op("read()", 9, at=(8, 9))], Register())
    assert "recorded as failed" in result.headline
    assert ":info" in result.hint


def test_an_aborted_read_gets_the_advice_about_timeouts() -> None:
    history = jepsen.parse("0 :fail :txn [[:w :x 1]]\n1 :ok :txn [[:r :x 1]]")
    assert ":info" in serializable(history).hint


def test_an_unknown_initial_value_explains_reads_only_until_it_is_overwritten() -> None:
    model, write = Register(initial=UNKNOWN), op("write(1)", at=(2, 3))
    for read, is_impossible in (op("read()", 9, at=(3, 4), by="bob"), False), (op("read()", 9, at=(4, 5)), True):
        keys = by_key(items_of([write, read], model), model)
        assert (find_impossible_read([write, read], keys, model, real_time=True) is not None) is is_impossible
        assert find_impossible_read([write, read], keys, model, real_time=False) is None


def test_a_model_with_its_own_step_may_produce_values_that_nobody_wrote() -> None:
    class Doubling(Register):
        effect = Model.effect

        def step(self, state: Any, request: Any, reply: Any) -> Any:
            return request.value * 2 if isinstance(request, Write) else super().step(state, request, reply)

    assert linearizable([op("write(1)", at=(0, 1)), op("read()", 2, at=(2, 3))], Doubling())


def test_a_failed_request_that_the_model_does_not_know_does_not_cost_the_verdict() -> None:
    ping = replace(op("read()", at=(0, 1), outcome="fail"), request=Named("ping"))
    assert linearizable([ping, op("read()", 2, at=(2, 3))], Register()).verdict is Verdict.BROKEN


def test_a_note_names_a_failed_write_whose_value_was_also_written_earlier(tmp_path: Any) -> None:
    rows = [("write 1", "ok"), ("write 2", "ok"), ("write 1", "fail"), ("read 1", "ok")]
    (tmp_path / "log").write_text(
        "".join(f"0 :invoke :{call}\n0 :{outcome} :{call}\n" for call, outcome in rows), encoding="utf-8"
    )
    assert "p0's write(1) at 4 s, which was recorded as failed" in judge(tmp_path / "log", "register").note
