"""A check rejects arguments that would make it verify something other than what was meant."""

from collections.abc import Callable
from math import nan
from typing import Any

import pytest
from histories import op

from ds101 import Message, Timer, Verdict
from ds101.checks import (
    Map,
    Register,
    converged,
    converges,
    fresh,
    linearizable,
    read_your_writes,
    sequentially_consistent,
    within_budget,
)
from ds101.checks.result import NothingChecked, checking_one_of_many
from ds101.errors import Mistake
from ds101.trace import Event, Trace


class Lookup(Message):
    name: str


class Rumor(Message):
    pass


class Nudge(Timer):
    pass


HISTORY = [op("write(1)", at=(0, 1)), op("read()", 1, at=(2, 3))]
TRACE = Trace(
    [
        Event("a", "send", 0.0, "ada", 0, None, "ada.1", "n1", "Lookup"),
        Event("b", "send", 1.0, "n1", 0, None, "n1", "n2", "Rumor"),
    ]
)


@pytest.mark.parametrize(
    ("mistake", "message"),
    [
        (lambda: Register(read=Lookup("x")), "message class itself"),
        (lambda: Map(write=[Lookup]), "tuple of classes"),
        (lambda: Register(refused="Rumor"), "message class itself"),
        (lambda: Register(read=Lookup, key_field="nmae"), "The fields are: name"),
        (lambda: Register(meaning="read"), "Pass a function"),
        (lambda: linearizable(HISTORY, Register), "must be an instance"),
        (lambda: linearizable("history.edn", Register()), "is not a history"),
        (lambda: linearizable(TRACE, Register()), "not an Operation"),
        (lambda: linearizable([op("read()", 9, at=(0, 1), outcome="OK")], Register()), "no outcome 'OK'"),
        (lambda: linearizable([op("write(1)", at=(nan, 1))], Register()), "end time"),
        (lambda: linearizable(HISTORY, Register(), 1000), "Pass a Budget"),
        (lambda: read_your_writes(HISTORY, Register(), order="tmie"), "no order 'tmie'"),
        (lambda: fresh(HISTORY, Register(), seconds=nan), "Use a number"),
        (lambda: within_budget(TRACE, nan), "Use a number"),
        (lambda: within_budget(TRACE, 0, per="nodes"), "per='nodes'"),
        (lambda: within_budget(TRACE, 0, types=["Rumro"]), "no message type 'Rumro'"),
        (lambda: within_budget(TRACE, 0, types=[Rumor()]), r"Rumor\(\) is not a message type"),
        (lambda: within_budget(TRACE, 0, types=[Nudge]), "no message type 'Nudge'"),
        (lambda: within_budget(TRACE, 0, types=[]), "types is empty"),
        (lambda: within_budget(HISTORY, 0), "world.trace"),
        (lambda: converged([1, 1]), "by name"),
        (lambda: converges([(2, {"n1": 1, "n2": 2}), (1, {"n1": 1, "n2": 1})], 0, 5), "Sort the samples"),
    ],
)
def test_an_invalid_argument_is_a_mistake(mistake: Callable[[], Any], message: str) -> None:
    with pytest.raises(Mistake, match=message):
        mistake()


@pytest.mark.parametrize("types", ["Rumor", Rumor])
def test_a_single_message_type_is_counted(types: Any) -> None:
    assert within_budget(TRACE, 0, types=types).verdict is Verdict.BROKEN


def test_a_budget_or_convergence_with_nothing_to_compare_is_inconclusive() -> None:
    results = [
        within_budget(Trace([]), 3),
        within_budget(TRACE, 0, types=[Lookup]),
        converges([(1, {"n1": 1, "n2": 2}), (2, {"n1": 1})], healed=0, within=5),
        converges([(1, {"n1": 1, "n2": 1})], healed=None, within=5),
    ]
    assert {result.verdict for result in results} == {Verdict.INCONCLUSIVE}


@pytest.mark.parametrize("check", [linearizable, sequentially_consistent, read_your_writes, fresh])
@pytest.mark.parametrize(
    "history",
    [[], [op("read()", at=(0, None))], [op("write(1)", at=(0, 1), outcome="fail")], [op("ping()", at=(0, 1))]],
)
def test_a_history_with_nothing_to_check_holds_only_as_one_of_many(check: Any, history: Any) -> None:
    model = Register(ignored="ping")
    assert check(history, model).verdict is Verdict.INCONCLUSIVE
    with pytest.raises(NothingChecked, match="Nothing was checked"):
        bool(check(history, model))
    with checking_one_of_many():
        result = check(history, model)
    assert (result.verdict, result.unseen) == (Verdict.HOLDS, True)


def test_staleness_without_a_bound_is_inconclusive() -> None:
    assert fresh(HISTORY, Register()).verdict is Verdict.INCONCLUSIVE


def test_a_pass_says_how_many_results_were_unknown() -> None:
    result = linearizable([*HISTORY, op("write(2)", at=(4, None))], Register())
    assert result.headline.startswith("3 operations (1 with an unknown result)")
