"""Isolation levels: the classic anomalies, agreement with a brute-force oracle, large histories, and bad input."""

import doctest
import re
import sys
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from random import Random
from typing import Any

import pytest
from edn_values import read_edn
from paths import ROOT
from txn_histories import LEVELS, blind_writes, database_history, oracle, small_history, transaction
from typer.testing import CliRunner

from ds101 import Mistake, Verdict
from ds101.checks import Budget, Named, check_isolation, serializable
from ds101.checks.transactions import check as serializability
from ds101.checks.transactions.order import Arc, TopologicalOrder
from ds101.checks.transactions.records import Edge, rules_for, transactions_of
from ds101.checks.transactions.replay import replay
from ds101.cli import app
from ds101.history import Operation

RC, SI, SERIALIZABLE, STRICT = LEVELS
Count = Callable[[int, int], int]


def concurrent(*lines: str) -> list[Operation]:
    """Build a history in which all transactions overlap. A line may end in "fail" or "info"."""
    history = []
    for number, line in enumerate(lines):
        outcome = line[-4:] if line.endswith((" fail", " info")) else "ok"
        steps = [read_edn(f"[:{step.strip()}]")[0] for step in line.removesuffix(outcome).split(",")]
        history.append(transaction(f"p{number}", steps, 0, 1, outcome))
    return history


def sequential(*lines: str, client: str = "") -> list[Operation]:
    """Build a history in which each transaction ends before the next begins."""
    return [
        replace(operation, client=client or operation.client, began=2 * number, ended=2 * number + 1)
        for number, operation in enumerate(concurrent(*lines))
    ]


def weakest_broken(history: list[Operation], **options: Any) -> str | None:
    """Return the weakest level that is broken, after checking that all stronger levels are broken too."""
    broken = [level for level in LEVELS if not check_isolation(history, level, **options)]
    assert broken == list(LEVELS[len(LEVELS) - len(broken) :])
    return next(iter(broken), None)


@pytest.mark.parametrize(
    ("level", "name", "lines"),
    [
        (RC, "G0: write cycle", ["append x 1, append y 1", "append x 2, append y 2", "r x [1 2], r y [2 1]"]),
        (RC, "G0: dirty write", ["append x 1, append x 3", "append x 2", "r x [1 2 3]"]),
        (RC, "G1a: aborted read", ["append x 1 fail", "r x [1]"]),
        (RC, "G1a: aborted read", ["append x 1 fail", "append x 2", "r x [1 2]"]),
        (RC, "G1a: aborted read", ["w x 1 fail", "r x 1"]),
        (RC, "G1b: intermediate read", ["append x 1, append x 2", "r x [1]"]),
        (RC, "G1b: intermediate read", ["w x 1, w x 2 info", "r x 1"]),
        (RC, "G1c: circular information flow", ["append x 1, r y [2]", "append y 2, r x [1]"]),
        (RC, "G1c: circular information flow", ["w x 1, r y 2", "w y 2, r x 1"]),
        (RC, "incompatible order", ["append x 1", "append x 2", "r x [1 2]", "r x [2]"]),
        (RC, "incompatible order", ["append x 1, append x 2", "append x 3", "r x [2 1 3]"]),
        (RC, "duplicate elements", ["append x 1", "r x [1 1]"]),
        (RC, "garbage read", ["r x [7]"]),
        (RC, "garbage read", ["w x 1", "r x 7"]),
        (RC, "garbage read", ["w x 1", "r x true"]),
        (RC, "garbage read", ["append x 1", "r x [1.0]"]),
        (RC, "garbage read", ["w 1 5", "r true 5"]),
        (RC, "future read", ["r x [1], append x 1"]),
        (RC, "future read", ["r x 1, w x 1"]),
        (RC, "internal", ["append x 1, r x []"]),
        (RC, "internal", ["w x 1, r x nil"]),
        (SI, "internal: non-repeatable read", ["append x 1", "r x [], r x [1]"]),
        (SI, "internal: non-repeatable read", ["w x 1", "r x nil, r x 1"]),
        (SI, "G-single: lost update", ["r x nil, w x 1", "r x nil, w x 2"]),
        (SI, "G-single: lost update", ["r x [], append x 1", "append x 2", "r x [2 1]"]),
        (SI, "G-single: read skew", ["append x 1, append y 1", "r x [1], r y []"]),
        (SI, "G-single: read skew", ["w x 1, w y 1", "w x 2, w y 2", "r x 2, r y 1"]),
        (SI, "G-single: read skew", ["w x 1, w y 1 info", "r x 1, r y nil"]),
        (SI, "G-nonadjacent: long fork", ["w x 1", "w y 1", "r x 1, r y nil", "r x nil, r y 1"]),
        (SI, "G-nonadjacent: long fork", ["append x 1", "append y 1", "r x [1], r y []", "r x [], r y [1]"]),
        (SERIALIZABLE, "G2: write skew", ["r x [], append y 1", "r y [], append x 2"]),
        (SERIALIZABLE, "G2: write skew", ["w x 1, w y 1", "r x 1, r y 1, w x 0", "r x 1, r y 1, w y 0"]),
        (SERIALIZABLE, "G2: anti-dependency cycle", ["r x nil, r y nil, w y 1", "w x 1", "r x 1, r y nil"]),
    ],
)
def test_each_anomaly_is_named_and_breaks_exactly_the_levels_that_forbid_it(
    level: str, name: str, lines: list[str]
) -> None:
    history = concurrent(*lines)
    assert weakest_broken(history) == level
    for stronger in LEVELS[LEVELS.index(level) :]:
        result = check_isolation(history, stronger)
        assert result.headline.startswith(name)
        assert 1 <= len(result.steps) <= len(lines)


def test_snapshot_isolation_forbids_concurrent_writers_that_did_not_read_the_key() -> None:
    assert weakest_broken(concurrent("r x nil, w y 1, w z 1", "r y nil, w x 1, w z 2")) == SI


def test_a_cycle_explains_each_dependency() -> None:
    result = serializable(concurrent("append x 1, append y 1", "r x [1], r y []"))
    assert result.steps == (
        "p0   append x 1, append y 1   ← must precede 2, which read its write of 1 to key x",
        "p1   r x [1], r y []   ← must precede 1, whose write of 1 to key y it did not see",
    )
    assert result.evidence == [Edge("wr", 0, 1, "x", 1), Edge("rw", 1, 0, "y", 1)]


def test_a_violation_that_needs_a_case_distinction_lists_only_the_transactions_involved() -> None:
    # Each order of x's two writers and each order of y's is possible alone, but no combination is.
    writers = ["w x 1, w a 1", "w x 2, w b 1", "w y 1, w c 1", "w y 2, w d 1"]
    readers = ["r x 1, r c 1, r d 1", "r x 2, r c 1, r d 1", "r y 1, r a 1, r b 1", "r y 2, r a 1, r b 1"]
    history = concurrent(*writers, *readers, "w z 1", "w z 2", "r z 1")
    assert weakest_broken(history) == SI
    result = serializable(history)
    assert result.headline.startswith("no valid order: ")
    assert result.evidence.transactions == tuple(range(8))
    for left_out in range(4, 8):
        assert serializable(history[:left_out] + history[left_out + 1 :])


@pytest.mark.parametrize("lines", [["append x 1", "r x []"], ["w x 1", "w x 2", "r x 1"]])
def test_a_stale_read_breaks_strict_serializability_and_the_guarantees_of_its_own_session(lines: list[str]) -> None:
    assert weakest_broken(sequential(*lines), session=True) == STRICT
    assert serializable(sequential(*lines), strict=True).headline.startswith("G-single-realtime: stale read")
    one_client = sequential(*lines, client="ada")
    assert weakest_broken(one_client) == STRICT
    assert weakest_broken(one_client, session=True) == SI
    assert check_isolation(one_client, session=True).headline.startswith("G-single-process: stale read")
    assert "allows stale reads" in check_isolation(one_client, RC, session=True).note


def test_read_committed_with_sessions_forbids_reading_a_later_transaction_of_the_session() -> None:
    history = sequential("r x 1", "w x 1", client="ada")
    assert check_isolation(history, RC)
    assert check_isolation(history, RC, session=True).headline.startswith("G1c-process: ")


def test_back_to_back_transactions_are_concurrent_unless_they_have_the_same_client() -> None:
    write, read = sequential("append x 1", "r x []")
    assert serializable([replace(write, ended=read.began), read], strict=True)
    assert not serializable([replace(write, ended=read.began, client=read.client), read], strict=True)


def test_an_indeterminate_transaction_commits_late_or_never_but_not_before_it_began() -> None:
    assert weakest_broken(sequential("w x 1 info", "r x nil", "r x 1", client="ada"), session=True) is None
    assert weakest_broken(sequential("w x 1, r y 9 info", "r x nil")) is None
    assert weakest_broken(sequential("w x 1 info", "r x 1", "r x nil")) == STRICT
    assert weakest_broken(sequential("r x 1", "w x 1 info")) == STRICT


def test_registers_may_be_written_with_the_same_value_again() -> None:
    assert weakest_broken(sequential("w x 1", "w x 2", "w x 1", "r x 1", "w x nil", "r x nil")) is None
    assert weakest_broken(sequential("w x 1", "w x 1", "w x 2", "r x 1")) == STRICT
    assert weakest_broken(sequential("r x 0, w x 1", "r x 1, w x 0", "r x 0, w x 2"), initial=0) is None
    assert weakest_broken(sequential("append x 1 fail", "append x 1", "r x [1]")) is None


def test_keys_start_with_the_initial_value() -> None:
    history = sequential("r x 0, w x 1, append y 1", "r x 1, r y [1], r z 0")
    assert weakest_broken(history, initial=0) is None
    assert "--initial" in serializable(history).headline
    assert not check_isolation(history, initial=False)
    assert not check_isolation(concurrent("r x nil"), initial=0)
    assert check_isolation(sequential("append x 1", "r x [7 1], r y [7]"), initial=[7])
    assert not check_isolation(sequential("append x 1", "r x [1]"), initial=[7])
    with pytest.raises(Mistake, match="initial value 0 is not a list"):
        check_isolation(concurrent("append x 1"), initial=0)


def test_a_register_may_hold_a_list() -> None:
    assert weakest_broken(sequential("w x [1 2]", "w x []", "r x []")) is None
    assert weakest_broken(sequential("w x []", "r x nil")) == STRICT


def test_independent_subhistories_do_not_share_keys() -> None:
    history = sequential("append x 1", "append x 1", "r x [1]")
    for operation, subhistory in zip(history, "aba", strict=True):
        operation.request = replace(operation.request, key=subhistory)
    assert serializable(history, strict=True)


@pytest.mark.parametrize(
    "history", [[], concurrent("w x 1 fail"), concurrent("w x 1 info"), [transaction("p0", [], 0, 1)]]
)
def test_a_history_in_which_nothing_committed_is_inconclusive(history: list[Operation]) -> None:
    assert {check_isolation(history, level).verdict for level in LEVELS} == {Verdict.INCONCLUSIVE}


@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize(("generate", "quick"), [(small_history, 500), (blind_writes, 100)])
def test_every_level_agrees_with_a_brute_force_oracle(generate: Any, quick: int, count: Count) -> None:
    verdicts: Counter[tuple[str, bool]] = Counter()
    for seed in range(count(quick // 2, 30 * quick)):
        history, state, initial = generate(Random(seed))
        if not any(operation.outcome == "ok" for operation in history):
            continue
        for level in LEVELS:
            for session in (False, True):
                expected = oracle(history, state, level, session)
                result = check_isolation(history, level, session=session, initial=initial)
                assert result.verdict is (Verdict.HOLDS if expected else Verdict.BROKEN), (seed, level, session)
                verdicts[level, expected] += 1
                if not expected and isinstance(cycle := result.evidence, list):
                    assert [edge.after for edge in cycle] == [edge.before for edge in [*cycle[1:], cycle[0]]]
    assert all(verdicts[level, expected] > quick / 20 for level in LEVELS[1:] for expected in (False, True))


@pytest.mark.parametrize(
    ("history", "level", "witness", "problem"),
    [
        (concurrent("w x 1", "w x 2", "r x 1"), SERIALIZABLE, [(0, 0), (1, 1), (2, 2)], "another value"),
        (concurrent("append x 1", "r x []"), SI, [(0, 0), (1, 1)], "another value"),
        (concurrent("append x 1", "r x [1]"), RC, [(1, 0), (0, 1)], "another value"),
        (concurrent("w x 1, w x 2", "r x 1"), RC, [(0, 0), (1, 1)], "another value"),
        (concurrent("w x 1", "r x nil"), SERIALIZABLE, [(0, 0), (1, 0)], "snapshot that"),
        (concurrent("w x 1", "w x 2"), SI, [(0, 0), (1, 0)], "changed after its snapshot"),
        (concurrent("w x 1", "w x 2"), RC, [(0, 0)], "commits 0 times"),
        (concurrent("w x 1 fail", "r x 1"), RC, [(0, 0), (1, 1)], "commits 1 times"),
        (concurrent("w x 1 info"), RC, [(0, 0), (0, 1)], "commits 2 times"),
        (sequential("w x 1", "r x nil", client="ada"), SI, [(0, 0), (1, 0)], "its session"),
        (sequential("w x 1", "r x nil"), STRICT, [(1, 0), (0, 1)], "began after it had ended"),
    ],
)
def test_replaying_rejects_an_invalid_witness(history: Any, level: str, witness: Any, problem: str) -> None:
    transactions = transactions_of(history)
    assert problem in (replay(witness, transactions, rules_for(transactions, level, True, None)) or "")


def test_a_search_that_returns_an_invalid_order_cannot_make_a_history_hold(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(serializability, "find_order", lambda *_: [(0, 0), (1, 1), (2, 2)])
    assert serializable(concurrent("w x 1", "w x 2", "r x 1")).verdict is Verdict.INCONCLUSIVE


def test_a_search_that_exceeds_its_budget_is_inconclusive() -> None:
    history = database_history(Random(0), SERIALIZABLE, "w", 200)
    result = check_isolation(history, budget=Budget(steps=50))
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "50 steps" in result.headline


def test_the_witness_for_snapshot_isolation_says_which_snapshot_was_read() -> None:
    result = check_isolation(concurrent("r x nil, w y 1", "r y nil, w x 1"), SI)
    assert [transaction.snapshot for transaction in result.evidence] == [None, 0]
    assert repr(result.evidence[1]).endswith("(snapshot taken before 1)")


# Each case also checks the weaker levels. These have stale snapshots and real time, with both kinds of writes.
@pytest.mark.in_ci("snapshot-isolation-20", "strict-serializable")
@pytest.mark.slow
@pytest.mark.parametrize("write", ["append", "w"])
@pytest.mark.parametrize(
    ("level", "lag"), [(RC, 0), (SI, 0), (SI, 20), (SERIALIZABLE, 20), (STRICT, 0)], ids=lambda value: str(value)
)
def test_a_correct_database_holds_within_a_linear_budget(level: str, lag: int, write: str, count: Count) -> None:
    size = count(1_000, 20_000)
    history = database_history(Random(1), level, write, size, lag=lag)
    for weaker in LEVELS[: LEVELS.index(level) + 1]:
        for session in (False, True):
            assert check_isolation(history, weaker, session=session, budget=Budget(steps=100 * size))


@pytest.mark.parametrize("write", ["append", "w"])
@pytest.mark.parametrize(("level", "stronger"), [(RC, SI), (SI, SERIALIZABLE), (SERIALIZABLE, STRICT)])
def test_a_weaker_database_is_caught_with_a_short_counterexample(level: str, stronger: str, write: str) -> None:
    result = check_isolation(database_history(Random(1), level, write, 1_000, lag=5), stronger)
    assert result.verdict is Verdict.BROKEN
    assert len(result.steps) <= 4


def test_a_valid_order_is_found_without_any_help_from_times_or_sessions(count: Count) -> None:
    for seed in range(count(10, 200)):
        history = database_history(Random(seed), SERIALIZABLE, "w", 60, keys=8)
        Random(seed).shuffle(history)
        assert serializable(replace(operation, began=0, ended=1, client="any") for operation in history)


def ring(size: int) -> list[Operation]:
    return [transaction(f"p{key}", [("r", key, None), ("append", (key + 1) % size, 1)], 0, 1) for key in range(size)]


def two_waves(first: Callable[[int], Any], second: Callable[[int], Any], size: int) -> list[Operation]:
    waves = ((0, first), (2, second))
    return [transaction(f"p{at}.{n}", [step(n)], at, at + 1) for at, step in waves for n in range(size)]


def long_session(size: int) -> list[Operation]:
    steps = [*(("append", "x", n) for n in range(size)), ("r", "x", tuple(range(size))), ("r", "x", ())]
    return [transaction("ada", [step], 2 * n, 2 * n + 1) for n, step in enumerate(steps)]


@pytest.mark.extended
@pytest.mark.slow
@pytest.mark.parametrize(
    ("build", "verdict"),
    [
        (ring, Verdict.BROKEN),
        (long_session, Verdict.BROKEN),
        (lambda size: two_waves(lambda n: ("r", "x", ()), lambda n: ("append", "x", n), size), Verdict.HOLDS),
        (lambda size: two_waves(lambda n: ("w", "x", n), lambda n: ("r", "x", 0), size), Verdict.HOLDS),
        (lambda size: two_waves(lambda n: ("w", "x", n), lambda n: ("r", "x", n), size), Verdict.BROKEN),
    ],
    ids=["ring", "long session", "unread appends", "one surviving write", "every write read"],
)
def test_the_check_does_linear_work_without_recursion(build: Any, verdict: Verdict) -> None:
    def calls_made(size: int) -> int:
        history, calls, profiler = build(size), 0, sys.getprofile()

        def record(*_: Any) -> None:
            nonlocal calls
            calls += 1

        sys.setprofile(record)
        try:
            result = serializable(history, strict=True)
        finally:
            sys.setprofile(profiler)
        assert result.verdict is verdict
        assert len(result.text()) < 3_000
        return calls

    assert calls_made(1_200) < 6 * calls_made(300)


def test_the_topological_order_survives_more_insertions_than_fit_between_two_positions() -> None:
    order = TopologicalOrder(range(600), [])
    for event in range(1, 600):
        order.add(Arc(event, 0), order.probe(Arc(event, 0)))
    assert list(order) == [*range(1, 600), 0]
    positions = [order.position[event] for event in order]
    assert positions == sorted(set(positions))


def with_reply(reply: Any) -> list[Operation]:
    return [Operation("p0", "any", Named("txn", None, (reply,)), 0, 1, "ok", reply)]


@pytest.mark.parametrize(
    ("history", "message"),
    [
        (concurrent("append x 1", "append x 1"), "appended to key x twice, in operations 1 and 2"),
        (concurrent("append x 1", "w x 2"), "Key x is used as a list"),
        (concurrent("append x 1", "r x 1"), "Key x is used as a list"),
        (concurrent("w x 1", "frob x 1"), "Operation 2 .* a micro-operation is"),
        (with_reply([["append", "x"]]), "a micro-operation is"),
        (with_reply(["rx"]), "a micro-operation is"),
        (with_reply(None), "must be a list of"),
        (with_reply([["w", "x", type("Unhashable", (), {"__hash__": None})()]]), "unhashable"),
        ([Operation("p0", "any", Named("read"), 0)], "has :f :txn"),
        ([Operation("p0", "any", Named("txn"), 0)], "must be a list of"),
        ([transaction("p0", [("w", "x", 1)], 2, 1)], "cannot end before it starts"),
        ([transaction("p0", [("w", "x", 1)], 0, 1, "done")], "its outcome is 'done'"),
        ([[("w", "x", 1)]], "must be an Operation"),
    ],
)
def test_a_history_that_cannot_be_checked_is_refused(history: list[Operation], message: str) -> None:
    with pytest.raises(Mistake, match=message):
        serializable(history)


def test_an_unknown_level_is_refused() -> None:
    with pytest.raises(Mistake, match="read-committed, snapshot-isolation"):
        check_isolation([], "repeatable-read")


def test_arbitrary_micro_operations_get_a_verdict_or_a_usage_error(count: Count) -> None:
    junk = [None, 0, 1, True, 1.5, float("nan"), "r", "", [], [1], [[1]], [None], [1, 1], {"a": [1]}, {1}, b"x"]
    outcomes: Counter[Any] = Counter()
    for seed in range(count(1_500, 30_000)):
        random = Random(seed)
        keys, values = random.sample(junk, 2), random.sample(junk, 3)
        history = []
        for _ in range(random.randint(1, 3)):
            steps = [
                [random.choice(["r", "r", "w", "append"]), random.choice(keys), random.choice(values)] for _ in "ab"
            ]
            history += with_reply([random.choice(junk) if random.random() < 0.03 else step for step in steps])
        try:
            result = check_isolation(history, random.choice(LEVELS), initial=random.choice([None, None, *values]))
        except Mistake:
            outcomes[Mistake] += 1
        else:
            assert result.text()
            outcomes[result.verdict] += 1
    assert set(outcomes) == {Mistake, Verdict.HOLDS, Verdict.BROKEN}


def test_the_command_line_shows_the_validated_order(tmp_path: Path) -> None:
    file = tmp_path / "history.edn"
    file.write_text(
        "".join(
            f"{{:process 0, :type :{kind}, :f :txn, :value [{step}]}}\n"
            for step in ("[:w 5 1]", "[:w 5 2]", "[:r 5 1]")
            for kind in ("invoke", "ok")
        ),
        encoding="utf-8",
    )
    command = ["judge", str(file), "--model", "txn", "--show"]
    result = CliRunner().invoke(app, command)
    assert result.exit_code == 0
    assert "1 p0 w 5 1 2 p0 r 5 1 3 p0 w 5 2" in " ".join(result.output.split())
    assert CliRunner().invoke(app, [*command, "--strict"]).exit_code == 1
    result = CliRunner().invoke(app, ["judge", str(file)])
    assert result.exit_code == 3
    assert "--model txn" in result.output


def test_the_examples_in_the_documentation_are_correct() -> None:
    page = ROOT / "docs/transactions.md"
    assert doctest.testfile(str(page), module_relative=False, encoding="utf-8").failed == 0
    rows = re.findall(r"^\| (.+) \| `(.+)` \| `(.+)` \|$", page.read_text(encoding="utf-8"), re.MULTILINE)
    assert len(rows) > 10
    for name, example, level in rows:
        history = concurrent(*example.split("; "))
        breaks_all_levels = not check_isolation(history, "read-uncommitted")
        assert weakest_broken(history) == (RC if breaks_all_levels else level)
        assert breaks_all_levels == (level == "read-uncommitted")
        assert check_isolation(history, level).headline.startswith(name)
