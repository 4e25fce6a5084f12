"""Sequential consistency, causal consistency and session guarantees, on textbook cases and against oracles."""

import re
from collections.abc import Callable
from typing import Any

import pytest
from histories import (
    MODELS,
    distinct_writes,
    explains_causally,
    explains_session,
    has_order,
    histories,
    if_tested,
    in_program,
    op,
)
from hypothesis import HealthCheck, given, settings

from ds101 import Verdict
from ds101.checks import (
    Budget,
    Counter,
    Register,
    causally_consistent,
    linearizable,
    monotonic_reads,
    monotonic_writes,
    read_your_writes,
    sequentially_consistent,
    writes_follow_reads,
)
from ds101.errors import Mistake
from ds101.history import Operation

HOLDS, BROKEN, INCONCLUSIVE = Verdict.HOLDS, Verdict.BROKEN, Verdict.INCONCLUSIVE
MODEL = Register()
Count = Callable[[int, int], int]


def thorough(examples: int) -> Any:
    checks = list(HealthCheck)
    return settings(max_examples=examples, deadline=None, database=None, suppress_health_check=checks)


# These models have one key, several keys, and a state that depends on every operation.
@pytest.mark.in_ci("register", "keys", "queue")
@pytest.mark.in_make_test("register")
@pytest.mark.slow
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("name", sorted(MODELS))
def test_sequential_consistency_agrees_with_a_brute_force_oracle(name: str, count: Count) -> None:
    model = MODELS[name][0]
    seen: set[tuple[bool, bool]] = set()

    @thorough(count(150, 3_000))
    @given(histories(name, at_most=5))
    def compare(history: list[Operation]) -> None:
        expected = has_order(history, model, in_program)
        in_time = linearizable(history, model).verdict is HOLDS
        seen.add((expected, in_time))
        assert expected or not in_time
        assert sequentially_consistent(history, model).verdict is if_tested(Verdict.of(expected), history)

    compare()
    assert {(True, True), (False, False)} <= seen


@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_session_guarantees_and_causal_consistency_agree_with_brute_force_oracles(count: Count) -> None:
    seen: set[tuple[str, Verdict]] = set()

    @thorough(count(300, 10_000))
    @given(distinct_writes(count(6, 7)))
    def compare(history: list[Operation]) -> None:
        verdicts = {
            "read your writes": read_your_writes(history, MODEL).verdict,
            "monotonic reads": monotonic_reads(history, MODEL).verdict,
            "monotonic reads, by reads alone": monotonic_reads(history, MODEL, order="none").verdict,
            "monotonic writes": monotonic_writes(history, MODEL).verdict,
            "writes follow reads": writes_follow_reads(history, MODEL).verdict,
            "causal": causally_consistent(history, MODEL).verdict,
        }
        reads_only = explains_session(history, {"rr"}, "none")
        expected = {
            "read your writes": Verdict.of(explains_session(history, {"wr"}, "time")),
            "monotonic reads": Verdict.of(explains_session(history, {"rr"}, "time")),
            "monotonic reads, by reads alone": Verdict.of(reads_only),
            "monotonic writes": expected_verdict(explains_session(history, {"rr", "ww"}, "none"), reads_only),
            "writes follow reads": expected_verdict(explains_session(history, {"rr", "rw"}, "none"), reads_only),
            "causal": Verdict.of(explains_causally(history)),
        }
        assert verdicts == {name: if_tested(verdict, history, "read") for name, verdict in expected.items()}
        seen.update(verdicts.items())

    compare()
    assert {verdict for name, verdict in seen if name == "monotonic writes"} >= {HOLDS, INCONCLUSIVE}
    for name in ("read your writes", "monotonic reads", "writes follow reads", "causal"):
        assert {verdict for guarantee, verdict in seen if guarantee == name} >= {HOLDS, BROKEN}


def expected_verdict(explained: bool, reads_only: bool) -> Verdict:
    return HOLDS if explained else BROKEN if reads_only else INCONCLUSIVE


@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_stronger_guarantees_imply_weaker_ones(count: Count) -> None:
    @thorough(count(100, 5_000))
    @given(distinct_writes(8))
    def compare(history: list[Operation]) -> None:
        if if_tested(linearizable(history, MODEL).verdict, history, "read") is HOLDS:
            assert read_your_writes(history, MODEL).verdict is HOLDS
            assert monotonic_reads(history, MODEL).verdict is HOLDS
            assert sequentially_consistent(history, MODEL).verdict is HOLDS
        if if_tested(sequentially_consistent(history, MODEL).verdict, history, "read") is HOLDS:
            assert causally_consistent(history, MODEL).verdict is HOLDS
        if causally_consistent(history, MODEL).verdict is HOLDS:
            assert read_your_writes(history, MODEL, order="client").verdict is HOLDS
            assert monotonic_reads(history, MODEL, order="client").verdict is HOLDS
            assert monotonic_writes(history, MODEL).verdict is HOLDS
            assert writes_follow_reads(history, MODEL).verdict is HOLDS

    compare()


def test_a_stale_read_is_sequentially_consistent_if_all_clients_see_one_order() -> None:
    late = [op("write(1)", at=(0, 1)), op("read()", None, at=(2, 3), by="bob")]
    assert linearizable(late, MODEL).verdict is BROKEN
    assert sequentially_consistent(late, MODEL).verdict is HOLDS


def two_views() -> list[Operation]:
    """Build two concurrent writes that two clients observe in opposite orders."""
    return [
        op("write('x', 1)", at=(0, 1), by="ada"),
        op("write('x', 2)", at=(0, 1), by="bob"),
        op("read('x')", 1, at=(2, 3), by="cy"),
        op("read('x')", 2, at=(4, 5), by="cy"),
        op("read('x')", 2, at=(2, 3), by="dan"),
        op("read('x')", 1, at=(4, 5), by="dan"),
    ]


def test_seeing_concurrent_writes_in_opposite_orders_is_causal_but_not_sequentially_consistent() -> None:
    assert causally_consistent(two_views(), MODEL).verdict is HOLDS
    result = sequentially_consistent(two_views(), MODEL)
    assert result.verdict is BROKEN
    assert result.headline == (
        "Key 'x': dan's read() → 1 (4–5 s) cannot be placed in any valid order. "
        "It would have to come before bob's write(2) (0–1 s). After the preceding operations, the value is 2."
    )


def test_sequential_consistency_is_not_compositional_across_keys() -> None:
    history = [
        op("write('x', 1)", at=(0, 1), by="ada"),
        op("read('y')", None, at=(2, 3), by="ada"),
        op("write('y', 1)", at=(0, 1), by="bob"),
        op("read('x')", None, at=(2, 3), by="bob"),
    ]
    for key in "xy":
        of_key = [operation for operation in history if operation.request.key == key]
        assert sequentially_consistent(of_key, MODEL).verdict is HOLDS
    result = sequentially_consistent(history, MODEL)
    assert result.verdict is BROKEN
    assert "bob's read() → None on x (2–3 s) cannot be placed" in result.headline


def test_a_sequential_search_past_its_budget_is_inconclusive() -> None:
    adds = [op(f"add({2**number})", at=(0, 10), by=f"c{number}") for number in range(30)]
    misses_own_add = op("read()", 0, at=(11, 12), by="c0")
    result = sequentially_consistent([*adds, misses_own_add], Counter(), Budget(steps=3_000))
    assert result.verdict is INCONCLUSIVE
    assert re.search(r"It placed \d+ of 31 operations", result.headline)


def test_reading_a_value_older_than_the_clients_last_write_breaks_read_your_writes() -> None:
    history = [
        op("write('x', 1)", at=(0, 1)),
        op("write('x', 2)", at=(2, 3)),
        op("read('x')", 1, at=(4, 5)),
    ]
    result = read_your_writes(history, MODEL)
    assert result.verdict is BROKEN
    assert (
        result.headline
        == "ada's read() → 1 (4–5 s) observed ada's write(1) (0–1 s), which is older than ada's write(2) (2–3 s)."
    )
    assert result.steps == (
        "1  ada  write(1)    0–1 s",
        "2  ada  write(2)    2–3 s  follows operation 1 in the same session",
        "✗  ada  read() → 1  4–5 s  comes after operation 2, but observed operation 1",
    )
    assert monotonic_reads(history, MODEL).verdict is HOLDS
    assert "<svg" in result.svg()


def test_a_concurrent_write_may_hide_a_clients_own_write() -> None:
    history = [
        op("write('x', 1)", at=(0, 3)),
        op("write('x', 2)", at=(1, 2), by="bob"),
        op("read('x')", 2, at=(4, 5)),
    ]
    assert read_your_writes(history, MODEL).verdict is HOLDS


def test_writes_are_ordered_by_real_time_only_with_the_time_option() -> None:
    history = [
        op("write('x', 1)", at=(0, 1), by="bob"),
        op("write('x', 2)", at=(2, 3)),
        op("read('x')", 1, at=(4, 5)),
    ]
    assert read_your_writes(history, MODEL).verdict is BROKEN
    assert read_your_writes(history, MODEL, order="client").verdict is HOLDS


def test_going_back_to_an_older_value_breaks_monotonic_reads() -> None:
    writes = [op("write('x', 1)", at=(0, 1)), op("write('x', 2)", at=(2, 3))]
    back = [*writes, op("read('x')", 2, at=(4, 5), by="bob"), op("read('x')", 1, at=(6, 7), by="bob")]
    assert monotonic_reads(back, MODEL).verdict is BROKEN
    others = [*writes, op("read('x')", 2, at=(4, 5), by="bob"), op("read('x')", 1, at=(6, 7), by="cy")]
    assert monotonic_reads(others, MODEL).verdict is HOLDS


def test_seeing_one_clients_writes_out_of_order_breaks_monotonic_writes() -> None:
    history = [
        op("write('x', 1)", at=(0, 1)),
        op("write('x', 2)", at=(2, 3)),
        op("read('x')", 2, at=(4, 5), by="bob"),
        op("read('x')", 1, at=(6, 7), by="bob"),
    ]
    assert monotonic_writes(history, MODEL).verdict is BROKEN
    again = [*history, op("read('x')", 2, at=(8, 9), by="bob")]
    result = monotonic_writes(again, MODEL)
    assert result.verdict is INCONCLUSIVE
    assert "bob's own reads of x go back" in result.headline


def test_seeing_a_write_without_its_dependency_breaks_writes_follow_reads_and_causality() -> None:
    history = [
        op("write('x', 1)", at=(0, 1)),
        op("read('x')", 1, at=(2, 3), by="bob"),
        op("write('y', 2)", at=(4, 5), by="bob"),
        op("read('y')", 2, at=(6, 7), by="cy"),
        op("read('x')", None, at=(8, 9), by="cy"),
    ]
    for guarantee in (writes_follow_reads, causally_consistent):
        result = guarantee(history, MODEL)
        assert result.verdict is BROKEN
        assert [step.split("  ")[-1].strip() for step in result.steps[1:]] == [
            "observed operation 1", "follows operation 2 in the same session", "observed operation 3",
            "comes after operation 1, but observed the initial value",
        ]  # fmt: skip
    assert monotonic_writes(history, MODEL).verdict is HOLDS


def test_a_value_that_was_never_written_breaks_every_guarantee() -> None:
    history = [op("write('x', 1)", at=(0, 1)), op("read('x')", 7, at=(2, 3))]
    for guarantee in (read_your_writes, monotonic_reads, monotonic_writes, writes_follow_reads, causally_consistent):
        result = guarantee(history, MODEL)
        assert result.verdict is BROKEN
        assert result.headline == "ada's read() → 7 observed a value that was never written."


def test_reading_a_value_that_was_written_twice_is_inconclusive() -> None:
    history = [op("write('x', 1)", at=(0, 1)), op("write('x', 1)", at=(2, 3)), op("read('x')", 1, at=(4, 5))]
    result = causally_consistent(history, MODEL)
    assert result.verdict is INCONCLUSIVE
    assert result.headline.startswith("1 on x was written more than once")
    assert causally_consistent([*history[:2], op("read('y')", None, at=(4, 5))], MODEL).verdict is HOLDS


def test_session_guarantees_reject_operations_other_than_reads_and_writes() -> None:
    with pytest.raises(Mistake, match="Add is neither a read nor a write"):
        read_your_writes([op("add(1)", at=(0, 1))], Counter())
