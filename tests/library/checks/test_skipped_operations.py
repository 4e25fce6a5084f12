"""A pass counts what it left out, and is inconclusive if that could hide a violation."""

from functools import partial
from pathlib import Path
from typing import Any

import pytest

from ds101 import Verdict
from ds101.checks import (
    Register,
    causally_consistent,
    converges,
    fresh,
    jepsen,
    linearizable,
    monotonic_reads,
    read_your_writes,
    sequentially_consistent,
    within_budget,
)
from ds101.checks.files.history_file import judge
from ds101.checks.result import checking_one_of_many, first_broken
from ds101.trace import Event, Trace

WEAK_CHECKS = [read_your_writes, monotonic_reads, causally_consistent, partial(fresh, versions=0)]
WRITE_AND_READ = ("write 1", "ok"), ("read 1", "ok")


def text_of(*calls: tuple[str, str]) -> str:
    return "".join(f"0 :invoke :{call}\n0 :{outcome} :{call}\n" for call, outcome in calls)


@pytest.mark.parametrize("check", [linearizable, sequentially_consistent, *WEAK_CHECKS])
def test_a_pass_counts_the_failed_and_ignored_operations(check: Any) -> None:
    model = Register(ignored="ping")
    history = jepsen.parse(text_of(*WRITE_AND_READ, ("cas [1 2]", "fail"), ("ping nil", "ok")))
    assert check(history, model).headline.endswith("; 2 failed, refused or ignored operations not checked")
    assert "not checked" not in check(history[:2], model).headline


def test_the_command_names_the_option_for_failed_compare_and_sets(tmp_path: Path) -> None:
    (path := tmp_path / "history").write_text(text_of(*WRITE_AND_READ, ("cas [1 2]", "fail")), encoding="utf-8")
    assert judge(path, "register").note.startswith("The check skipped 1 failed :cas operation.")
    assert judge(path, "register", check_failed_cas=True).verdict is Verdict.BROKEN


@pytest.mark.parametrize("check", WEAK_CHECKS)
@pytest.mark.parametrize(
    ("calls", "expected"),
    [
        ([("cas [1 2]", "fail")], Verdict.INCONCLUSIVE),
        ([("cas [5 2]", "fail")], Verdict.HOLDS),
        ([("write 3", "ok"), ("cas [1 2]", "info"), ("read 2", "ok")], Verdict.INCONCLUSIVE),
        ([("cas [1 2]", "info"), ("read 2", "ok")], Verdict.HOLDS),
        ([("cas [5 2]", "info")], Verdict.HOLDS),
    ],
)
def test_a_compare_and_set_that_may_have_read_a_stale_value_prevents_a_pass(
    check: Any, calls: list[tuple[str, str]], expected: Verdict
) -> None:
    history = jepsen.parse(text_of(*WRITE_AND_READ, *calls), check_failed_cas=True)
    assert check(history, Register()).verdict is expected


@pytest.mark.parametrize("check", WEAK_CHECKS)
def test_an_unrecorded_result_is_not_taken_for_the_initial_value(check: Any) -> None:
    history = jepsen.parse(text_of(*WRITE_AND_READ, ("read nil", "ok")), check_nil_reads=False)
    assert check(history, Register()).verdict is Verdict.HOLDS


def test_nodes_do_not_converge_because_the_one_that_differs_is_no_longer_sampled() -> None:
    samples = [(1, {"n1": 1, "n2": 1, "n3": 2}), (2, {"n1": 1, "n2": 1})]
    result = converges(samples, healed=0, within=5)
    assert (result.verdict, result.headline) == (Verdict.INCONCLUSIVE, "No sample from 2 s on includes n3.")
    assert converges([*samples, (3, {"n1": 1, "n3": 1})], healed=0, within=5).verdict is Verdict.HOLDS


def test_a_budget_per_operation_counts_the_messages_that_no_operation_caused() -> None:
    invoke = Event("c1.1", "invoke", 0.0, "c1", 0)
    heartbeat = Event("n1.1", "send", 0.1, "n1", 1, src="n1", dst="n2", type="Beat")
    result = within_budget(Trace([invoke, heartbeat]), 0, per="operation")
    assert result.headline.endswith("no operation caused 1 other message")


def test_a_combined_result_does_not_hide_that_one_check_verified_nothing() -> None:
    with checking_one_of_many():
        assert first_broken(read_your_writes([], Register()), True).unseen
