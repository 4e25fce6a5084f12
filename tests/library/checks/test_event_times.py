"""Times that contradict the order of a history's lines are reported, and all other times are kept."""

import json
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from ds101 import Verdict
from ds101.checks import CheckResult, Register, check_isolation, fresh, jepsen, linearizable, serializable
from ds101.checks.files import edn, history_file
from ds101.errors import Mistake

SECOND = 10**9
Row = tuple[Any, str, str, Any, Any]
Judge = Callable[..., CheckResult]


def call(process: int, f: str, value: Any, began: Any, ended: Any) -> list[Row]:
    return [(process, "invoke", f, value, began), (process, "ok", f, value, ended)]


def text_of(rows: list[Row], field: str = "time", write: Callable[[Any], str] = json.dumps) -> str:
    names = ("process", "type", "f", "value", field)
    return "".join(write(dict(zip(names, row, strict=True))) + "\n" for row in rows)


def as_edn(event: dict[str, Any]) -> str:
    return edn.write({edn.Keyword(name): value for name, value in event.items()})


@pytest.fixture
def judge(tmp_path: Path) -> Judge:
    def run(text: str, model: str = "register") -> CheckResult:
        (tmp_path / "history").write_text(text, encoding="utf-8")
        return history_file.judge(tmp_path / "history", model, initial="0")

    return run


@pytest.mark.parametrize("write", [json.dumps, as_edn])
@pytest.mark.parametrize(
    "unit", [lambda n: n * SECOND, int, lambda n: n / 7, str, lambda n: f"2024-01-01T00:00:{n}Z"], ids=range(5)
)
def test_times_that_reverse_two_operations_are_an_error(judge: Judge, write: Any, unit: Any) -> None:
    text = text_of(call(0, "read", 0, unit(30), unit(40)) + call(1, "write", 1, unit(10), unit(20)), write=write)
    for read in judge, jepsen.parse:
        with pytest.raises(Mistake, match=r"Line 3: The times contradict the order of the lines.*line 2\. Sort"):
            read(text)


def test_times_with_different_utc_offsets_are_compared_as_instants(judge: Judge) -> None:
    write = call(0, "write", 1, "2024-01-01T12:00:00+02:00", "2024-01-01T12:00:01+02:00")
    read = call(1, "read", 1, "2024-01-01T10:00:05Z", "2024-01-01T05:00:06-05:00")
    assert judge(text_of(write + read)).verdict is Verdict.HOLDS
    with pytest.raises(Mistake, match="Line 3: The times contradict"):
        judge(text_of(read + write))


def test_the_times_of_a_logger_and_of_transactions_are_compared_too(judge: Judge) -> None:
    log = "2024-01-01 10:00:05,120 INFO - 0 :invoke :write 1\n2024-01-01 10:00:01,000 INFO - 0 :ok :write 1\n"
    with pytest.raises(Mistake, match="Line 2: The times contradict"):
        judge(log)
    with pytest.raises(Mistake, match="Line 2: The times contradict"):
        judge(text_of([(0, "ok", "txn", [["r", "x", 0]], 40), (1, "ok", "txn", [["w", "x", 1]], 20)]), "txn")


@pytest.mark.parametrize(("field", "gap"), [("time", 1000), ("index", SECOND)])
def test_a_small_contradiction_is_an_error_only_if_the_verdict_depends_on_it(
    judge: Judge, field: str, gap: int
) -> None:
    def history(value: int) -> str:
        write, read = call(0, "write", 1, 0, 5 * SECOND), call(1, "read", value, 5 * SECOND + gap, 9 * SECOND)
        return text_of([write[0], read[0], write[1], read[1]], field)

    with pytest.raises(Mistake, match=f"Line 3: .* Sort the events by :{field}"):
        judge(history(0))
    results = [judge(history(value)) for value in (1, 7)]
    assert [result.verdict for result in results] == [Verdict.HOLDS, Verdict.BROKEN]
    assert all("contradict the order of the lines" in result.note for result in results)
    with pytest.warns(UserWarning, match="contradict the order of the lines"):
        jepsen.parse(history(1))


def disputed(write: tuple[str, Any], read: tuple[str, Any], field: str = "time") -> Any:
    """Parse a write and a read that overlap in the order of the lines, but not in the order of the field."""
    first, second = call(0, *write, 0, 5 * SECOND), call(1, *read, 5 * SECOND + 1000, 9 * SECOND)
    with pytest.warns(UserWarning, match="contradict the order of the lines"):
        return jepsen.parse(text_of([first[0], second[0], first[1], second[1]], field))


@pytest.mark.parametrize("field", ["time", "index"])
@pytest.mark.parametrize("check", [linearizable, partial(fresh, versions=0)])
@pytest.mark.parametrize("convert", [lambda it: it, iter, lambda it: [replace(each, node="n1") for each in it]])
def test_a_check_in_python_applies_the_rule_of_the_command(field: str, check: Any, convert: Any) -> None:
    def verdict(value: int | None) -> Verdict:
        return check(convert(disputed(("write", 1), ("read", value), field)), Register()).verdict

    assert (verdict(1), verdict(7)) == (Verdict.HOLDS, Verdict.BROKEN)
    with pytest.raises(Mistake, match=f"Line 3: .* Sort the events by :{field}"):
        verdict(None)


def test_contradictory_times_matter_only_to_an_isolation_level_that_uses_them() -> None:
    history = disputed(("txn", [["w", "x", 1]]), ("txn", [["r", "x", None]]))
    assert serializable(history).verdict is Verdict.HOLDS
    with pytest.raises(Mistake, match="Sort the events"):
        check_isolation(history=history, level="strict-serializable")


def test_swapped_invocations_and_nemesis_events_keep_their_times(judge: Judge) -> None:
    first, second = call(0, "write", 1, 3 * SECOND, 6 * SECOND), call(1, "read", 1, SECOND, 5 * SECOND)
    text = text_of([first[0], second[0], ("nemesis", "info", "kill", None, 0), first[1], second[1]])
    assert [(operation.began, operation.ended) for operation in jepsen.parse(text)] == [(3, 6), (1, 5)]
    assert (judge(text).verdict, judge(text).note) == (Verdict.HOLDS, "")


def test_a_missing_time_does_not_move_the_times_after_it() -> None:
    _, read = jepsen.parse(text_of(call(0, "write", 1, None, -1) + call(1, "read", 1, SECOND // 4, SECOND // 2)))
    assert (read.began, read.ended) == pytest.approx((0.25, 0.5))


def test_a_time_that_cannot_be_read_gets_a_note(judge: Judge) -> None:
    assert "Line 1: :time 'noon' is not" in judge(text_of(call(0, "write", 1, "noon", "dusk"))).note
