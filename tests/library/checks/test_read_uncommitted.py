"""Read uncommitted, and transactions that need not read their own writes."""

from collections import Counter
from collections.abc import Callable
from pathlib import Path
from random import Random
from typing import Any

import pytest
from edn_values import read_edn
from txn_histories import (
    blind_writes,
    oracle,
    scrambled_reads,
    small_history,
    transaction,
    uncommitted_oracle,
)
from typer.testing import CliRunner

from ds101 import Verdict
from ds101.checks import check_isolation
from ds101.checks.transactions.records import rules_for, transactions_of
from ds101.checks.transactions.replay import replay
from ds101.cli import app
from ds101.history import Operation

RU, RC = "read-uncommitted", "read-committed"


def history_of(text: str) -> list[Operation]:
    """Parse concurrent transactions, which are separated by semicolons and may end in "fail" or "info"."""
    history = []
    for number, line in enumerate(text.split("; ")):
        outcome = line[-4:] if line.endswith((" fail", " info")) else "ok"
        steps = [read_edn(f"[:{step.strip()}]")[0] for step in line.removesuffix(outcome).split(",")]
        history.append(transaction(f"p{number}", steps, 0, 1, outcome))
    return history


@pytest.mark.parametrize(
    "text",
    [
        "w x 1 fail; r x 1",
        "w x 1, w x 2; r x 1, w x 3",
        "w x 1, r y 2; w y 2, r x 1",
        "append x 1; append x 2; r x [1]; r x [2]",
        "append x 1, append y 1 info; append x 2, append y 2; r x [1 2], r y [2 1]",
        "append x 1 fail; append x 1; append x 2; r x [1 2 1]",
    ],
)
def test_dirty_reads_are_allowed(text: str) -> None:
    assert check_isolation(history_of(text), RU)
    assert not check_isolation(history_of(text), RC)


VIOLATIONS = [
    ("r x 2, w x 1; r x 1, w x 2", "G0: write cycle"),
    ("w x 1, r y 2, w y 3; w y 2, r x 1, w x 4", "G0: write cycle"),
    ("append x 1, append x 3; append x 2; r x [1 2 3]", "G0: write cycle"),
    ("append x 1, append x 2; r x [2 1]", "incompatible order"),
    ("append x 1 fail; r x [1 1]", "duplicate elements"),
    ("append x 1; r x [7]", "garbage read"),
    ("r x [1], append x 1", "future read"),
    ("r x 1, w x 1", "future read"),
    ("append x 1, r x []", "internal"),
    ("w x 1, r x nil", "internal"),
]


@pytest.mark.parametrize(("text", "name"), VIOLATIONS)
def test_each_violation_is_named_and_fails_the_replay_too(text: str, name: str) -> None:
    assert check_isolation(history_of(text), RU).headline.startswith(name)
    transactions = transactions_of(history_of(text))
    committed = [index for index, entry in enumerate(transactions) if entry.outcome == "ok"]
    witness = [(index, place) for place, index in enumerate(committed)]
    assert "another value" in (replay(witness, transactions, rules_for(transactions, RU, False, None)) or "")


def test_only_the_weak_levels_can_allow_a_transaction_to_miss_its_own_writes() -> None:
    history = history_of("w x 1, r x nil")
    assert check_isolation(history, RU, own_writes=False)
    assert check_isolation(history, RC, own_writes=False)
    assert not check_isolation(history, "snapshot-isolation", own_writes=False)


@pytest.mark.slow
@pytest.mark.parametrize(("generate", "quick"), [(small_history, 250), (scrambled_reads, 400), (blind_writes, 15)])
def test_the_weak_levels_agree_with_a_brute_force_oracle(
    generate: Any, quick: int, count: Callable[[int, int], int]
) -> None:
    verdicts: Counter[tuple[str, bool]] = Counter()
    for seed in range(count(quick, 50 * quick)):
        random = Random(seed)
        history, state, initial = generate(random)
        if not any(operation.outcome == "ok" for operation in history):
            continue
        session, own_writes = random.random() < 0.5, random.random() < 0.5
        for level, expected in (
            (RU, uncommitted_oracle(history, state, session, own_writes)),
            (RC, oracle(history, state, RC, session, own_writes)),
        ):
            result = check_isolation(history, level, session=session, initial=initial, own_writes=own_writes)
            assert result.verdict is (Verdict.HOLDS if expected else Verdict.BROKEN), (seed, level)
            verdicts[level, expected] += 1
    assert len(verdicts) == 4 or generate is blind_writes


def test_the_command_line_checks_read_uncommitted(tmp_path: Path) -> None:
    file = tmp_path / "history.edn"
    events = [("invoke", "[:w 5 1]"), ("fail", "[:w 5 1]"), ("invoke", "[:r 5 nil]"), ("ok", "[:r 5 1]")]
    file.write_text(
        "".join(f"{{:process 0, :type :{kind}, :f :txn, :value [{step}]}}\n" for kind, step in events), encoding="utf-8"
    )
    command = ["judge", str(file), "--model", "txn", "--isolation"]
    assert [CliRunner().invoke(app, [*command, level]).exit_code for level in (RU, RC)] == [0, 1]
