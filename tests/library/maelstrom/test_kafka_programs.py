"""The example program for the kafka workload, and buggy edits of it, on real processes."""

import pytest
from maelstrom_examples import example_command

from ds101.maelstrom import command
from ds101.maelstrom.runner import run_test
from ds101.maelstrom.settings import Settings
from ds101.verdict import Verdict

pytestmark = pytest.mark.cluster

PROPERTIES = {"well-formed replies", "unique offsets", "no duplicates", "no phantom messages", "monotonic offsets"}
PROPERTIES |= {"no skipped messages", "no lost messages", "committed offsets"}


def verdicts_of(folder, edits=None):
    """Test the example with a single key, until both nodes have acknowledged a send, even on a slow machine."""
    for seconds in (0.4, 2.0, 10.0):
        settings = Settings(
            "kafka",
            example_command(folder, "kafka", edits),
            node_count=2,
            concurrency=4,
            time_limit=seconds,
            rate=100,
            key_count=1,
            max_writes_per_key=10_000,
            recovery_time=0,
        )
        run = run_test(settings, folder)
        senders = {each.node for each in run.history if each.request.type == "send" and each.outcome == "ok"}
        has_commit = any(each.request.type == "commit_offsets" and each.outcome == "ok" for each in run.history)
        if len(senders) == 2 and (has_commit or run.verdict is Verdict.BROKEN):
            return {finding.name: finding.result.verdict for finding in run.findings if finding.name in PROPERTIES}
    raise AssertionError(f"the nodes acknowledged too few requests: {run.findings}")


def test_the_example_passes(tmp_path):
    assert verdicts_of(tmp_path) == dict.fromkeys(PROPERTIES, Verdict.HOLDS)


@pytest.mark.parametrize(
    ("correct", "buggy", "name"),
    [
        pytest.param(
            'while not compare_and_set(f"log/{key}/{offset}"',
            'while not compare_and_set(f"log/{key}/{offset}" + node.id',
            "unique offsets",
            id="each node counts its own offsets",
        ),
        pytest.param(
            "entries.append([offset, ",
            "entries.append([offset + 1, ",
            "no duplicates",
            id="polls count from 1",
        ),
    ],
)
def test_a_buggy_edit_of_the_example_is_caught(tmp_path, correct, buggy, name):
    assert verdicts_of(tmp_path, {correct: buggy})[name] is Verdict.BROKEN


COMMITS_IN_A_DICT = {
    "node = Node()": "node = Node()\ncommits = {}",
    "        commit(key, offset)": "        commits[key] = max(offset, commits.get(key, 0))",
    '{key: read(f"committed/{key}") for': "{key: commits.get(key) for",
}


@pytest.mark.in_ci("dict")
@pytest.mark.extended
@pytest.mark.parametrize(("edits", "code"), [({}, 0), (COMMITS_IN_A_DICT, 1)], ids=["lin-kv", "dict"])
def test_a_lost_commit_fails_the_command(tmp_path, capsys, edits, code):
    python, *program = example_command(tmp_path, "kafka", edits)
    options = "test -w kafka --node-count 2 --concurrency 2 --time-limit 4 --recovery-time 0"
    # The bug shows only in a key that just one node has committed. A few long logs often have none.
    options += " --rate 100 --max-writes-per-key 2"
    arguments = [*options.split(), "--output", str(tmp_path / "store"), "--bin", python, "--", *program]
    assert command.main(arguments) == code
    assert ('failed the check "no lost commits"' in capsys.readouterr().out) == bool(edits)
