"""The example programs for lin-kv and transactions, and buggy variants of them, on real processes."""

import re

import pytest
from maelstrom_examples import example_command

from ds101 import Verdict
from ds101.maelstrom.runner import run_test
from ds101.maelstrom.settings import Settings

pytestmark = pytest.mark.cluster

WEAK = {"consistency_models": ("read-uncommitted", "read-committed")}


def runs(folder, workload, edits=None, **settings):
    """Yield ever longer tests of an edited example, because a stalled machine sends few requests in a short one."""
    command = example_command(folder, workload, edits)
    for time_limit in (0.5, 2, 8, 20):
        yield run_test(Settings(workload, command, time_limit=time_limit, rate=100, **settings), folder)


@pytest.mark.parametrize(
    ("workload", "names", "settings"),
    [
        ("lin-kv", ["linearizability"], {}),
        ("txn-list-append", ["strict-serializable", "replicas agree"], {}),
        (
            "txn-rw-register",
            ["read-uncommitted", "read-committed", "availability", "replicas agree"],
            {**WEAK, "availability": 1.0, "nemesis": frozenset({"partition"}), "nemesis_interval": 0.15},
        ),
    ],
)
def test_the_examples_are_correct(tmp_path, workload, names, settings):
    for run in runs(tmp_path, workload, node_count=2, concurrency=4, **settings):
        assert run.verdict is not Verdict.BROKEN, run.findings
        if all(run.finding(name).result.verdict is Verdict.HOLDS for name in names):
            return
    pytest.fail(f"No run was conclusive: {run.findings}")


IGNORE_FROM = '{**request["body"], "type": "write", "value": request["body"]["to"]}'
UNCONDITIONAL_CAS = f"""if request["body"]["type"] == "cas":
        node.rpc("lin-kv", {IGNORE_FROM})
        return node.reply(request, {{"type": "cas_ok"}})
    node.reply("""
FIRST_WRITES = 'store.update({k: (clock, node.id, v) for f, k, v in reversed(results) if f == "w"})'


@pytest.mark.parametrize(
    ("workload", "old", "new", "name", "headline"),
    [
        ("lin-kv", "node.reply(", UNCONDITIONAL_CAS, "linearizability", "cannot be placed"),
        (
            "txn-list-append",
            "        commit(old, new)",
            "        pass",
            "strict-serializable",
            "G-single|incompatible order",
        ),
        ("txn-rw-register", "store.update(writes)", FIRST_WRITES, "read-committed", "G1b: intermediate read"),
    ],
    ids=["a cas that does not compare", "a missing commit", "installing the first write instead of the last"],
)
def test_a_buggy_variant_is_caught(tmp_path, workload, old, new, name, headline):
    # With one client, the requests and the replies are the same in every run.
    models = WEAK if name.startswith("read") else {}
    tests = runs(tmp_path, workload, {old: new}, node_count=1, concurrency=1, recovery_time=0, **models)
    finding = next(run for run in tests if run.verdict is Verdict.BROKEN).finding(name)
    assert re.search(headline, finding.result.headline)
    assert finding.operations
