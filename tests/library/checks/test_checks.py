"""Staleness, invariants, convergence, message budgets, and the result type that all checks share."""

from typing import Any

import pytest
from histories import op

from ds101 import Trace, Verdict
from ds101.checks import (
    CheckResult,
    Register,
    broken,
    check,
    converged,
    converges,
    fresh,
    healed_at,
    holds,
    invariant,
    staleness,
    within_budget,
)
from ds101.errors import Inconclusive, Mistake
from ds101.trace import Event

HOLDS, BROKEN, INCONCLUSIVE = Verdict.HOLDS, Verdict.BROKEN, Verdict.INCONCLUSIVE
MODEL = Register()


def test_staleness_measures_how_long_ago_and_how_often_a_value_was_overwritten() -> None:
    history = [
        op("write('x', 1)", at=(0, 1)),
        op("write('x', 2)", at=(2, 3)),
        op("write('x', 3)", at=(4, 5)),
        op("read('x')", 1, at=(7, 8), by="bob"),
        op("read('x')", 3, at=(7, 8), by="cy"),
        op("read('x')", None, at=(0.5, 9), by="dan"),
    ]
    measured = staleness(history, MODEL)
    lags = {lag.read.client: lag for lag in measured.lags}
    assert (lags["bob"].seconds, lags["bob"].versions) == (4, 2)
    assert lags["bob"].overwritten_by == history[1]
    assert (lags["cy"].seconds, lags["cy"].versions) == (0, 0)
    assert (lags["dan"].seconds, lags["dan"].versions) == (0, 0)
    assert repr(measured) == "Staleness(1 of 3 reads was stale, by up to 4 s and 2 versions)"
    assert measured.share == pytest.approx(1 / 3)


def test_a_read_is_stale_only_if_its_value_was_certainly_overwritten_before_it_began() -> None:
    first = op("write('x', 1)", at=(0, 2))
    overlapping = op("write('x', 2)", at=(1, 3), by="bob")
    assert not staleness([first, overlapping, op("read('x')", 1, at=(5, 6))], MODEL).stale
    during = op("write('x', 2)", at=(3, 5), by="bob")
    assert not staleness([first, during, op("read('x')", 1, at=(4, 6))], MODEL).stale
    lost = op("write('x', 2)", at=(3, None), by="bob")
    assert not staleness([first, lost, op("read('x')", 1, at=(9, 10))], MODEL).stale


def test_reads_may_be_bounded_in_seconds_and_in_versions() -> None:
    history = [op("write('x', 1)", at=(0, 1)), op("read('x')", None, at=(3, 4), by="bob")]
    assert fresh(history, MODEL, seconds=2).verdict is HOLDS
    assert fresh(history, MODEL, versions=1).verdict is HOLDS
    result = fresh(history, MODEL, seconds=1.9)
    assert result.verdict is BROKEN
    assert (
        result.headline == "bob's read() → None (3–4 s) observed the initial value, which was 2 s and 1 version behind."
    )
    assert "read() → None" in result.svg()


def test_staleness_is_inconclusive_if_reads_cannot_be_matched_with_writes() -> None:
    twice = [op("write('x', 1)", at=(0, 1)), op("write('x', 1)", at=(2, 3)), op("read('x')", 1, at=(4, 5))]
    assert fresh(twice, MODEL, versions=0).verdict is INCONCLUSIVE
    with pytest.raises(Inconclusive, match="more than once"):
        staleness(twice, MODEL)
    with pytest.raises(Inconclusive, match="never written"):
        staleness([op("read('x')", 9, at=(0, 1))], MODEL)


@invariant(hint="Who pays?")
def never_in_debt(balances: Any) -> bool:
    """No account is overdrawn.

    This paragraph is not part of the statement.
    """
    return all(balance >= 0 for balance in balances.values())


def test_an_invariant_names_the_first_state_that_breaks_it() -> None:
    states = [(0.1, {"ada": 3}), (0.25, {"ada": -1}), (0.3, {"ada": -2})]
    result = never_in_debt.over(states)
    assert result.verdict is BROKEN
    assert result.evidence == (0.25, {"ada": -1})
    assert repr(result) == "<broken: No account is overdrawn. Violated at 0.25 s: {'ada': -1}>"
    assert result.hint == "Who pays?"
    assert never_in_debt.over(states[:1]).verdict is HOLDS
    assert never_in_debt.over([]).verdict is INCONCLUSIVE
    assert never_in_debt({"ada": 0})
    assert never_in_debt.over([("after step 3", {"ada": -1})]).headline.startswith("Violated after step 3")


def test_an_invariant_without_a_docstring_is_an_error() -> None:
    with pytest.raises(Mistake, match="what must be true in every state"):
        invariant(hint="")(lambda state: True)


def test_diverged_nodes_are_listed_with_their_values() -> None:
    assert converged({"n1": {"a"}, "n2": {"a"}}).verdict is HOLDS
    result = converged({"n10": [2], "n2": [1], "n1": [1], "n3": [1]})
    assert result.verdict is BROKEN
    assert result.headline == "n1, n2 and n3 hold [1]; n10 holds [2]."
    assert converged({"n1": 1}).verdict is INCONCLUSIVE


def samples_of(*values: tuple[float, int, int]) -> list[tuple[float, dict[str, int]]]:
    return [(at, {"n1": first, "n2": second}) for at, first, second in values]


def test_convergence_must_happen_in_time_and_persist() -> None:
    samples = samples_of((0.5, 1, 1), (1.0, 1, 2), (1.2, 2, 2), (1.4, 2, 2))
    result = converges(samples, healed=1.0, within=0.3)
    assert result.verdict is HOLDS
    assert result.evidence == pytest.approx(0.2)
    assert converges(samples, healed=1.0, within=0.1).verdict is BROKEN
    relapsed = [*samples, *samples_of((1.6, 2, 3))]
    assert converges(relapsed, healed=1.0, within=0.3).verdict is BROKEN
    assert "n1 holds 2; n2 holds 3" in converges(relapsed, healed=1.0, within=0.3).headline


def test_samples_that_end_too_early_are_inconclusive() -> None:
    assert converges(samples_of((1.0, 1, 2), (1.1, 1, 2)), healed=1.0, within=0.3).verdict is INCONCLUSIVE
    assert converges(samples_of((0.9, 1, 1)), healed=1.0, within=0.3).verdict is INCONCLUSIVE


def test_the_healing_time_is_the_end_of_the_last_partition() -> None:
    def event(number: int, kind: str, at: float, fault: str | None) -> Event:
        return Event(f"e{number}", kind, at, "", 0, body={} if fault is None else {"fault": fault})

    first, second = event(1, "partition", 1.0, "p1"), event(2, "partition", 2.0, "p2")
    assert healed_at(Trace([])) == 0.0
    assert healed_at(Trace([first, second, event(3, "heal", 3.0, "p1")])) is None
    assert healed_at(Trace([first, second, event(3, "heal", 3.0, "p1"), event(4, "heal", 4.0, "p2")])) == 4.0
    assert healed_at(Trace([first, second, event(3, "heal", 3.0, None)])) == 3.0
    assert healed_at(Trace([first, second, event(3, "heal", 3.0, None)], cut=5)) is None


def copies(operations: int, each: int) -> list[Event]:
    """Build the events of client requests that n1 copies to `each` other nodes."""
    events = []
    for number in range(operations):
        invoke = Event(f"i{number}", "invoke", number, "c1", 0)
        request = Event(f"r{number}", "send", number, "c1", 0, invoke.id, f"c1.{number}", "n1", "Put")
        deliver = Event(f"g{number}", "deliver", number, "n1", 0, request.id, f"c1.{number}", "n1", "Put")
        events += [invoke, request, deliver]
        events += [
            Event(f"s{number}.{copy}", "send", number, "n1", 0, deliver.id, "n1", f"n{copy + 2}", "Copy")
            for copy in range(each)
        ]
    return events


def test_messages_are_counted_per_run_per_node_and_per_operation() -> None:
    trace = Trace([*copies(2, 3), Event("t", "send", 9.0, "n2", 0, None, "n2", "n1", "Heartbeat")])
    assert within_budget(trace, 7).verdict is HOLDS
    assert within_budget(trace, 6).headline == "7 messages in the whole run, but the limit is 6: 6 Copy, 1 Heartbeat."
    assert within_budget(trace, 9, clients=True).verdict is HOLDS
    assert within_budget(trace, 1, types=["Heartbeat"]).verdict is HOLDS
    assert within_budget(trace, 5, per="node").headline.startswith("6 messages sent by n1")
    assert within_budget(trace, 3, per="operation").verdict is HOLDS
    assert within_budget(trace, 2, per="operation").headline.startswith("3 messages for one operation")
    assert within_budget(trace, 3.5, per="operation on average").verdict is HOLDS
    assert within_budget(trace, 3.4, per="operation on average").verdict is BROKEN


def test_a_truncated_trace_is_inconclusive_unless_it_already_exceeds_the_budget() -> None:
    assert within_budget(Trace(copies(1, 3), cut=10), 3).verdict is INCONCLUSIVE
    assert within_budget(Trace(copies(1, 3), cut=10), 2).verdict is BROKEN
    assert within_budget(Trace([]), 3, per="operation").verdict is INCONCLUSIVE


def test_a_check_needs_a_docstring_and_its_result_includes_the_statement_and_the_hint() -> None:
    @check(hint="Look again.")
    def even(number: int) -> CheckResult:
        """The number is even."""
        return holds() if number % 2 == 0 else broken(f"{number} is odd.", ["1  look"])

    assert repr(even(2)) == "<holds: The number is even.>"
    assert even(3).text() == "✗ Violated: The number is even.\n\n  3 is odd.\n\n  1  look\n\n  Hint:  Look again."
    assert "Look again." in even(3)._repr_html_()
    assert bool(even(2))
    assert not even(3)
    assert repr(even) == "<check: The number is even.>"
    with pytest.raises(Mistake, match="needs a docstring"):
        check(hint="")(lambda: holds())
