"""The transaction workloads: their requests, the shape of replies, and what each consistency model accepts."""

from collections import Counter, defaultdict
from dataclasses import replace
from itertools import islice
from random import Random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from maelstrom_histories import findings, operation, verdict, workload
from txn_histories import oracle, scrambled_reads, uncommitted_oracle

from ds101.maelstrom import Body
from ds101.maelstrom.workloads import CONSISTENCY_MODELS
from ds101.maelstrom.workloads.dirty_writes import find_dirty_writes
from ds101.maelstrom.workloads.transactions import NULL_ADVICE, ZERO_NOTE


def txn(*steps, outcome="ok", **times):
    request = Body("txn", txn=[[f, key, None if f == "r" else value] for f, key, value in steps])
    return operation(request, outcome, txn=[list(step) for step in steps], **times)


def check(history, model, name="txn-rw-register"):
    found = findings(name, history, consistency_models=(model,))
    return {name: finding for name, finding in found.items() if not finding.is_extra}


@pytest.mark.parametrize(("name", "write"), [("txn-rw-register", "w"), ("txn-list-append", "append")])
def test_requests_respect_the_settings_and_write_each_value_once(name, write):
    requests = workload(name, key_count=2, max_txn_length=3, max_writes_per_key=5).requests("c1")
    transactions = [request["txn"] for request in islice(requests, 200)]
    assert {len(steps) for steps in transactions} == {1, 2, 3}
    values = defaultdict(list)
    for f, key, value in (step for steps in transactions for step in steps):
        assert (f, value is None) in {("r", True), (write, False)}
        values[key] += [value] if f == write else []
    assert sum(written != [1, 2, 3, 4, 5] for written in values.values()) <= 2 < len(values)


@pytest.mark.parametrize(
    ("steps", "problem"),
    [
        (None, "txn must be a list of length 2, but it is null"),
        ([["r", 1, None]], "txn must be a list of length 2"),
        ([["w", 2, 1], ["r", 1, None]], 'txn[0][0] must be "r", as in the request, but it is "w"'),
        ([["r", "1", None], ["w", 2, 1]], "txn[0][1] must be 1, as in the request"),
        ([["r", 1, None], ["w", 2, True]], "txn[1][2] must be 1, as in the request"),
        ([["r", 1, {}], ["w", 2, 1]], "txn[0][2] must be an integer"),
    ],
)
def test_a_reply_must_match_its_request(steps, problem):
    history = [replace(txn(("r", 1, None), ("w", 2, 1)), reply=Body("txn_ok", txn=steps))]
    (finding,) = check(history, "serializable").values()
    assert problem in finding.result.headline


def test_a_counterexample_names_its_operations():
    history = [txn(("w", 3, 1)), txn(("r", 1, None), ("w", 2, 1)), txn(("r", 2, None), ("w", 1, 1))]
    found = findings("txn-rw-register", history, consistency_models=("snapshot-isolation", "serializable"))
    assert found["snapshot-isolation"].result
    assert found["serializable"].result.headline.startswith("G2: write skew")
    assert found["serializable"].operations == history[1:]


@pytest.mark.parametrize("model", ["read-uncommitted", "read-committed"])
def test_the_weak_levels_only_note_a_transaction_that_misses_its_own_write(model):
    history = [txn(("w", 1, 1), ("r", 1, None))]
    assert verdict(check(history, model)) == "holds"
    assert "did not read its own writes" in check(history, model)[model].result.note
    assert verdict(check(history, "snapshot-isolation")) == "broken"


@pytest.mark.parametrize("length", [2, 3])
def test_transactions_that_overwrite_each_other_in_a_cycle_are_a_dirty_write(length):
    history = [txn(("w", key, 1), ("w", (key - 1) % length, 2), ("r", key, 2)) for key in range(length)]
    finding = check(history, "read-uncommitted")["read-uncommitted"]
    assert finding.result.headline.startswith("G0: dirty write")
    assert len(finding.operations) == length
    assert "wrote 1 to key 0 and then read 2" in finding.result.text()


def test_a_write_that_loses_to_a_later_transaction_is_not_a_dirty_write():
    history = [txn(("w", 1, 1), ("r", 1, 2), ("w", 1, 4), ("r", 1, 3)), txn(("w", 1, 2), ("w", 1, 3))]
    assert verdict(check(history, "read-uncommitted")) == "holds"


def test_a_missed_own_write_does_not_hide_a_dirty_read():
    history = [txn(("w", 1, 1), ("r", 1, 2)), txn(("w", 1, 2), outcome="fail")]
    assert check(history, "read-committed")["read-committed"].result.headline.startswith("G1a")


def test_zero_counts_as_null_but_no_other_value_does():
    result = check([txn(("r", 1, 0), ("w", 1, 1))], "PL-SS")["PL-SS"].result
    assert result
    assert result.note == ZERO_NOTE
    assert verdict(check([txn(("w", 1, 1)), txn(("r", 1, 0), began=1)], "PL-SS")) == "broken"
    assert NULL_ADVICE in check([txn(("r", 1, -1))], "PL-1")["PL-1"].result.headline


@pytest.mark.parametrize("history", [[], [txn(("w", 1, 1))], [txn(("w", 1, 1), outcome="info"), txn(("r", 1, 1))]])
def test_a_history_without_both_a_read_and_a_write_is_inconclusive(history):
    assert verdict(check(history, "read-committed")) == "inconclusive"


@pytest.mark.slow
def test_every_model_agrees_with_a_brute_force_oracle(count):
    verdicts = Counter()

    @settings(max_examples=count(150, 5000), deadline=None)
    @given(st.integers(), st.sampled_from(sorted(CONSISTENCY_MODELS)))
    def compare(seed, model):
        original, state, _ = scrambled_reads(Random(seed))
        is_list, (level, session) = state["x"] == (), CONSISTENCY_MODELS[model]
        history = []
        for entry in original:
            converted = txn(*entry.reply or entry.request.arguments[0], outcome=entry.outcome)
            history.append(replace(entry, request=converted.request, reply=converted.reply))
        if level == "read-uncommitted":
            expected = uncommitted_oracle(original, state, session, own_writes=False)
            expected = expected and find_dirty_writes(history) is None
        else:
            expected = oracle(original, state, level, session, own_writes=False)
        actual = verdict(check(history, model, "txn-list-append" if is_list else "txn-rw-register"))
        assert (actual != "broken") == expected
        verdicts[actual] += 1

    compare()
    assert verdicts["holds"]
    assert verdicts["broken"]
