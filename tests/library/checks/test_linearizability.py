"""Linearizability: agreement with a brute-force oracle, the built-in models, budgets, and failure reports."""

import tracemalloc
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import pytest
from histories import MODELS, allowed, has_order, histories, if_tested, op, precedes
from hypothesis import HealthCheck, given, settings

from ds101 import Message, Verdict
from ds101.checks import (
    REFUSED,
    Budget,
    Counter,
    FirstViolation,
    Lock,
    Map,
    Model,
    Queue,
    Register,
    linearizable,
)
from ds101.errors import Mistake
from ds101.history import History, Operation

HOLDS, BROKEN, INCONCLUSIVE = Verdict.HOLDS, Verdict.BROKEN, Verdict.INCONCLUSIVE
Count = Callable[[int, int], int]


def verdict_of(*operations: Operation, model: Model | None = None) -> Verdict:
    return linearizable(History(operations), model or Register()).verdict


def thorough(examples: int) -> Any:
    checks = list(HealthCheck)
    return settings(max_examples=examples, deadline=None, database=None, suppress_health_check=checks)


@pytest.mark.in_make_test("register")
@pytest.mark.slow
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("name", sorted(MODELS))
def test_linearizability_agrees_with_a_brute_force_oracle(name: str, count: Count) -> None:
    model = MODELS[name][0]
    seen: set[bool] = set()

    @thorough(count(250 if name == "register" else 60, 3_000))
    @given(histories(name, at_most=count(5, 6)))
    def compare(history: list[Operation]) -> None:
        expected = has_order(history, model)
        seen.add(expected)
        assert linearizable(history, model).verdict is if_tested(Verdict.of(expected), history)

    compare()
    assert seen == {True, False}


# The search for the first violation is the same for every model.
@pytest.mark.in_ci("register")
@pytest.mark.in_make_test("register")
@pytest.mark.slow
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("name", ["blind", "register", "queue", "lock"])
def test_the_first_violation_is_the_earliest_return_that_breaks_the_history(name: str, count: Count) -> None:
    model = MODELS[name][0]
    seen = 0

    @thorough(count(300, 3_000))
    @given(histories(name, at_most=5))
    def compare(history: list[Operation]) -> None:
        nonlocal seen
        result = linearizable(history, model)
        if result.verdict is if_tested(HOLDS, history):
            return
        seen += 1
        violation = result.evidence
        assert isinstance(violation, FirstViolation)
        assert violation.exact
        returned = sorted((o for o in history if o.outcome == "ok"), key=lambda o: o.ended or 0.0)
        before = [o for o in returned if (o.ended or 0.0) < (violation.operation.ended or 0.0)]
        assert not has_order(_until(history, violation.operation, inclusive=True), model)
        assert has_order(_until(history, violation.operation, inclusive=False), model)
        assert {id(o) for o in before} <= {id(o) for o in violation.order}
        as_known = [o if _ended_by(o, violation.operation) else _opened(o) for o in violation.order]
        assert allowed(as_known, model)
        assert not any(precedes(b, a) and b.began < a.began for i, a in enumerate(as_known) for b in as_known[i + 1 :])

    compare()
    assert seen > 10


@dataclass(frozen=True)
class WithoutEffects(Model):
    """A wrapper that hides a model's effects, so that the search has to try every step."""

    inner: Model

    def __post_init__(self) -> None:
        object.__setattr__(self, "initial", self.inner.initial)

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        return self.inner.step(state, request, reply)

    def key(self, request: Any) -> Any:
        return self.inner.key(request)

    def translate(self, operation: Operation) -> Any:
        return self.inner.translate(operation)


# These models have conditional writes, blind writes, snapshots and deletions.
@pytest.mark.in_ci("register", "blind", "map", "deletes")
@pytest.mark.in_make_test("register")
@pytest.mark.slow
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("name", sorted(MODELS))
def test_declared_effects_do_not_change_the_verdict(name: str, count: Count) -> None:
    model = MODELS[name][0]
    seen: set[Verdict] = set()

    @thorough(count(60, 5_000))
    @given(histories(name, at_most=16, clients=5))
    def compare(history: list[Operation]) -> None:
        verdict = linearizable(history, WithoutEffects(model)).verdict
        assert (verdict is INCONCLUSIVE) == all(operation.outcome != "ok" for operation in history)
        seen.add(verdict)
        assert linearizable(history, model).verdict is verdict

    compare()
    assert seen >= {HOLDS, BROKEN}


def _until(history: list[Operation], last: Operation, *, inclusive: bool) -> list[Operation]:
    """Return the history as it was known when `last` returned, breaking ties in the same way as the check."""
    known = sorted((o.ended or 0.0, index) for index, o in enumerate(history) if o.outcome == "ok")
    place = next(number for number, (_, index) in enumerate(known) if history[index] is last)
    returned = {index for _, index in known[: place + inclusive]}
    now = last.ended or 0.0
    return [o if index in returned else _opened(o) for index, o in enumerate(history) if o.began <= now]


def _ended_by(operation: Operation, last: Operation) -> bool:
    return operation.outcome == "ok" and (operation.ended or 0.0) < (last.ended or 0.0)


def _opened(operation: Operation) -> Operation:
    outcome = "fail" if operation.outcome == "fail" else "open"
    return Operation(operation.client, operation.node, operation.request, operation.began, None, outcome)


def test_a_read_cannot_return_an_older_value_than_a_read_that_has_completed() -> None:
    writes = op("write(1)", at=(0, 1)), op("write(2)", at=(2, 9), by="bob")
    assert verdict_of(*writes, op("read()", 2, at=(3, 4), by="cy"), op("read()", 2, at=(5, 6))) is HOLDS
    assert verdict_of(*writes, op("read()", 2, at=(3, 4), by="cy"), op("read()", 1, at=(5, 6))) is BROKEN
    assert verdict_of(*writes, op("read()", 2, at=(3, 5), by="cy"), op("read()", 1, at=(4, 6))) is HOLDS


def test_a_write_of_unknown_outcome_may_take_effect_at_any_time_later_or_never() -> None:
    lost = op("write(1)", at=(0, None))
    assert verdict_of(lost, op("read()", None, at=(5, 6)), op("read()", 1, at=(7, 8))) is HOLDS
    assert verdict_of(lost, op("read()", None, at=(5, 6))) is HOLDS
    assert verdict_of(lost, op("read()", 1, at=(5, 6)), op("read()", None, at=(7, 8))) is BROKEN


def test_a_failed_write_has_no_effect() -> None:
    failed = op("write(1)", at=(0, 1), outcome="fail")
    assert verdict_of(failed, op("read()", None, at=(2, 3))) is HOLDS
    assert verdict_of(failed, op("read()", 1, at=(2, 3))) is BROKEN


def test_one_clients_operations_keep_their_order_at_equal_times_and_two_clients_do_not() -> None:
    assert verdict_of(op("write(1)", at=(1, 1)), op("read()", None, at=(1, 1))) is BROKEN
    assert verdict_of(op("write(1)", at=(1, 1)), op("read()", None, at=(1, 1), by="bob")) is HOLDS


def test_a_long_write_may_take_effect_after_an_equal_one_that_it_encloses() -> None:
    long_write = op("write(1)", at=(0, 9), by="bob")
    others = op("write(1)", at=(1, 2)), op("write(2)", at=(3, 4)), op("read()", 1, at=(5, 6))
    assert verdict_of(long_write, *others) is HOLDS


def test_an_empty_history_is_inconclusive() -> None:
    assert verdict_of() is INCONCLUSIVE


def test_each_built_in_model_enforces_its_specification() -> None:
    assert verdict_of(op("cas(None, 1)", True, at=(0, 1)), op("cas(None, 2)", True, at=(2, 3))) is BROKEN
    assert verdict_of(op("cas(None, 1)", True, at=(0, 3)), op("cas(1, 2)", True, at=(2, 4), by="bob")) is HOLDS
    assert verdict_of(op("add(2)", at=(0, 1)), op("read()", 0, at=(2, 3)), model=Counter()) is BROKEN
    queue = op("enqueue(1)", at=(0, 1)), op("enqueue(2)", at=(2, 3))
    assert verdict_of(*queue, op("dequeue()", 2, at=(4, 5)), model=Queue()) is BROKEN
    assert verdict_of(*queue, op("dequeue()", 1, at=(4, 5)), model=Queue()) is HOLDS
    twice = op("acquire()", True, at=(0, 1)), op("acquire()", True, at=(2, 3), by="bob")
    assert verdict_of(*twice, model=Lock()) is BROKEN
    assert verdict_of(twice[0], op("release()", True, at=(1.2, 1.8)), twice[1], model=Lock()) is HOLDS
    gone = op("write('x', 1)", at=(0, 1)), op("delete('x')", at=(2, 3)), op("read('x')", 1, at=(4, 5))
    assert verdict_of(*gone, model=Map()) is BROKEN


def test_a_snapshot_ties_the_keys_together() -> None:
    writes = op("write('x', 1)", at=(0, 1)), op("write('y', 2)", at=(2, 3))
    model = Map(snapshot="all")
    assert verdict_of(*writes, op("all()", {"x": 1, "y": 2}, at=(4, 5)), model=model) is HOLDS
    assert verdict_of(*writes, op("all()", {"y": 2}, at=(4, 5)), model=model) is BROKEN


class Put(Message):
    key: str
    value: int


class Done(Message):
    pass


class Get(Message):
    key: str


class Got(Message):
    value: int | None


class NotLeader(Message):
    pass


class Ping(Message):
    pass


def completed(request: Message, reply: Message | None, began: float, ended: float) -> Operation:
    return Operation("ada", "n1", request, began, ended, "ok", reply)


def test_a_labs_messages_are_translated_by_their_types() -> None:
    model = Register(read=Get, write=Put, refused=NotLeader, ignored=Ping)
    put, get = completed(Put("x", 1), Done(), 0, 1), completed(Get("x"), Got(1), 2, 3)
    assert verdict_of(put, get, completed(Ping(), Done(), 4, 5), model=model) is HOLDS
    assert verdict_of(put, completed(Get("x"), Got(None), 2, 3), model=model) is BROKEN
    assert verdict_of(completed(Put("x", 1), NotLeader(), 0, 1), get, model=model) is BROKEN
    assert verdict_of(put, completed(Get("y"), Got(None), 2, 3), model=model) is HOLDS


def test_the_error_for_an_unrecognized_request_says_how_to_fix_it() -> None:
    with pytest.raises(
        Mistake,
        match=r"Register\(read=Get, write=Put, cas='cas', append='append'\) does not recognize Ping.*ignored=Ping",
    ):
        linearizable([completed(Ping(), Done(), 0, 1)], Register(read=Get, write=Put))


def test_a_reply_before_its_request_is_an_error() -> None:
    with pytest.raises(Mistake, match="not before its start time"):
        linearizable([op("read()", at=(2, 1))], Register())


class Withdraw(Message):
    account: str
    euros: int


class Bank(Model):
    """A bank that refuses overdrafts."""

    initial = 10

    def step(self, balance: Any, request: Any, reply: Any) -> Any:
        enough = request.euros <= balance
        return balance - request.euros * enough if reply == enough else REFUSED

    def key(self, request: Any) -> Any:
        return request.account


def test_a_custom_model_needs_only_an_initial_state_a_step_and_a_key() -> None:
    def withdraw(euros: int, done: bool, began: float, ended: float) -> Operation:
        return Operation("ada", "n1", Withdraw("a", euros), began, ended, "ok", done)

    assert verdict_of(withdraw(7, True, 0, 1), withdraw(7, False, 2, 3), model=Bank()) is HOLDS
    assert verdict_of(withdraw(7, True, 0, 1), withdraw(7, True, 2, 3), model=Bank()) is BROKEN
    unknown = Operation("ada", "n1", Withdraw("a", 7), 0, None, "open")
    assert verdict_of(unknown, withdraw(7, False, 2, 3), model=Bank()) is HOLDS


class Mutable(Bank):
    initial = 10

    def step(self, balance: Any, request: Any, reply: Any) -> Any:
        return [balance]


class WrongEffect(Register):
    def effect(self, request: Any, reply: Any) -> Any:
        return super().effect(request, reply)._replace(leaves=7)


def test_an_unhashable_state_and_an_incorrect_effect_are_errors() -> None:
    with pytest.raises(Mistake, match=r"Mutable has the state \[10\]"):
        linearizable([Operation("ada", "n1", Withdraw("a", 1), 0, 1, "ok", True)], Mutable())
    with pytest.raises(Mistake, match=r"WrongEffect.effect returns"):
        linearizable([op("write(1)", at=(0, 1))], WrongEffect())


def hard_history(clients: int) -> list[Operation]:
    """Build concurrent additions and a stale read, which force the search to try every subset."""
    adds = [op(f"add({2**number})", at=(0, 10), by=f"c{number}") for number in range(clients)]
    return [*adds, op("read()", 0, at=(11, 12))]


def test_exceeding_the_step_budget_is_inconclusive_and_reports_the_progress() -> None:
    result = linearizable(hard_history(24), Counter(), Budget(steps=5_000))
    assert result.verdict is INCONCLUSIVE
    assert "It placed 24 of 25 operations" in result.headline
    assert "no verdict within 5,000 steps" in result.headline


def test_exceeding_the_memory_budget_is_inconclusive_even_if_steps_remain() -> None:
    result = linearizable(hard_history(40), Counter(), Budget(megabytes=1))
    assert result.verdict is INCONCLUSIVE
    assert "within 5,000,000 steps" not in result.headline


@pytest.mark.slow
def test_the_search_stays_within_its_memory_budget() -> None:
    tracemalloc.start()
    try:
        before = tracemalloc.get_traced_memory()[0]
        assert linearizable(hard_history(40), Counter(), Budget(megabytes=4)).verdict is INCONCLUSIVE
        assert tracemalloc.get_traced_memory()[1] - before < 5_000_000
    finally:
        tracemalloc.stop()


def test_a_key_that_is_hard_to_search_does_not_hide_a_violation_on_another_key() -> None:
    hard = [op(f"add('hard', {2**n})", at=(0, 10), by=f"c{n}") for n in range(30)]
    hard.append(op("read('hard')", 0, at=(11, 12)))
    easy = [op(f"add('easy', {2**n})", at=(n, n + 0.5)) for n in range(40)]
    wrong = op("read('easy')", 0, at=(50, 51))
    assert verdict_of(*hard, *easy, wrong, model=Counter()) is BROKEN
    result = linearizable([*hard, *easy], Counter(), Budget(steps=10_000))
    assert result.verdict is INCONCLUSIVE
    assert "verified 1 of 2 keys" in result.headline


def test_a_broken_history_is_explained_with_a_headline_steps_and_a_picture() -> None:
    result = linearizable(
        [
            op("write(1)", at=(0, 0.1)),
            op("write(2)", at=(0.05, 0.2), by="bob"),
            op("read()", 2, at=(0.15, 0.22), by="cy"),
            op("read()", 1, at=(0.3, 0.42)),
        ],
        Register(),
    )
    assert result.headline == (
        "ada's read() → 1 (0.3–0.42 s) cannot be placed in any valid order. It would have to come before "
        "bob's write(2) (0.05–0.2 s), which ended before it began. After the preceding operations, the value is 2."
    )
    assert result.steps == (
        "1  ada  write(1)    0–0.1 s      the value is 1",
        "2  bob  write(2)    0.05–0.2 s   the value is 2",
        "3  cy   read() → 2  0.15–0.22 s  the value is 2",
        "✗  ada  read() → 1  0.3–0.42 s   cannot be placed",
    )
    assert result.evidence.fits_before == 1
    assert "✗ read() → 1" in result.svg()
    assert repr(result.picture).startswith("No valid order of the operations\n")
    assert len(result.text().splitlines()) < 25
    assert "\n" not in repr(result)
    assert "<svg" in result._repr_html_()


@pytest.mark.parametrize(("stale", "writes"), [(None, [1, 3]), (1, [1, 2, 3]), (2, [2, 3]), (4, [3])])
def test_an_explanation_shows_the_write_behind_each_correct_read_that_it_shows(stale, writes) -> None:
    calls = [call for value in (1, 2, 3) for call in [(f"write({value})",), *[("read()", value)] * 8]]
    history = [op(*call, at=(time, time + 0.5)) for time, call in enumerate([*calls, ("read()", stale)])]
    result = linearizable(history, Register())
    for text in ("\n".join(result.steps), repr(result.picture)):
        assert [value for value in (1, 2, 3) if f"write({value})" in text] == writes


def test_the_picture_of_a_valid_history_numbers_the_operations_in_a_valid_order() -> None:
    history = [
        op("write('x', 1)", at=(0, 3)),
        op("read('x')", 1, at=(1, 2), by="bob"),
        op("write('y', 7)", at=(4, None), by="cy"),
        op("read('y')", 7, at=(5, 6), by="bob"),
    ]
    picture = linearizable(history, Register()).picture
    assert picture is not None
    assert "\n".join(picture.text[1:]) == (
        """\
0 s                                                  6 s
├───────1───────────────────┤                                1 ada  write(1) on x
        ├─────2─────┤                                        2 bob  read() → 1 on x
                                    ├╌╌╌╌╌╌╌3╌╌╌╌╌╌╌╌╌╌╌╌╌╌▷ 3 cy   write(7) → ? on y
                                            ├─────4────┤     4 bob  read() → 7 on y"""
    )


def test_the_headline_says_when_no_state_allows_a_reply() -> None:
    result = linearizable([op("write(1)", at=(0, 1)), op("read()", 7, at=(2, 3))], Register())
    assert result.headline.endswith(
        "After the preceding operations, the value is 1, and no earlier state allows this reply either."
    )
    result = linearizable([op("read()", 7, at=(2, 3))], Register())
    assert result.headline.endswith("cannot be placed in any valid order. Initially, the value is None.")
