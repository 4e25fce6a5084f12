"""The example programs for echo, unique IDs, sets and counters, and buggy variants of them, on real processes."""

import pytest
from maelstrom_examples import example_command

from ds101.maelstrom.runner import run_test
from ds101.maelstrom.settings import Settings
from ds101.verdict import Verdict

pytestmark = pytest.mark.cluster

PARTITION, CRASH = frozenset({"partition"}), frozenset({"crash"})


@pytest.fixture
def run_example(tmp_path):
    def run(workload, edits=None, *, until, node_count=1, time_limit=0.3, recovery_time=0.0, **settings):
        """Test an edited example. Short runs prove little on a stalled machine, so lengthen them until one does."""
        command = example_command(tmp_path, workload, edits)
        for scale in (1, 3, 9, 27):
            folder = tmp_path / f"run{scale}"
            folder.mkdir()
            times = {"time_limit": scale * time_limit, "recovery_time": scale * recovery_time}
            result = run_test(
                Settings(workload, command, node_count, rate=60, concurrency=2, **times, **settings), folder
            )
            if until(result):
                return result
        raise AssertionError([finding.result for finding in result.findings])

    return run


def verdict_is(name, *verdicts):
    return lambda run: run.finding(name).result.verdict in verdicts


def decided(name):
    return verdict_is(name, Verdict.HOLDS, Verdict.BROKEN)


def broken_findings(run):
    return [finding.name for finding in run.findings if finding.result.verdict is Verdict.BROKEN]


def replied_before_and_after_a_crash(run):
    times = [operation.began for operation in run.history if operation.outcome == "ok"]
    return any(min(times) < fault.ended < max(times) for fault in run.faults if times)


@pytest.mark.parametrize(("edits", "broken"), [({}, []), ({'["echo"]': '["echo"].lower()'}, ["echo"])])
def test_echo_must_return_the_payload_unchanged(run_example, edits, broken):
    assert broken_findings(run_example("echo", edits, until=decided("echo"))) == broken


WRITE_LATER = {"save(limit + BLOCK_SIZE)": "threading.Timer(600, save, [limit + BLOCK_SIZE]).start()"}


@pytest.mark.parametrize(("edits", "broken"), [({}, []), (WRITE_LATER, ["unique IDs"])])
def test_ids_survive_a_crash_only_if_the_disk_is_written_before_the_reply(run_example, edits, broken):
    settings = {"nemesis": CRASH, "nemesis_interval": 0.15, "time_limit": 0.9}
    assert (
        broken_findings(run_example("unique-ids", edits, until=replied_before_and_after_a_crash, **settings)) == broken
    )


def test_a_data_race_between_two_threads_repeats_an_id(run_example):
    edits = {
        "with lock:": "if True:",
        # The barrier forces the interleaving in which both threads read the counter before either writes it.
        "lock = threading.Lock()": "barrier = threading.Barrier(2)",
        "next_number = number + 1": "if number == 1: barrier.wait()\n        next_number = number + 1",
    }
    run = run_example("unique-ids", edits, until=lambda run: len(run.history.waits) >= 3)
    assert "was returned by n0 twice" in run.finding("unique IDs").result.headline


@pytest.mark.extended
@pytest.mark.parametrize(
    ("workload", "name", "node_count"),
    [
        ("broadcast", "no lost elements", 3),
        ("g-set", "no lost elements", 2),
        ("pn-counter", "counter convergence", 2),
        ("g-counter", "counter convergence", 2),
    ],
)
def test_the_replicated_examples_converge_after_a_partition(run_example, workload, name, node_count):
    settings = {"node_count": node_count, "nemesis": PARTITION, "time_limit": 0.6}
    settings["recovery_time"] = 1.2 if workload == "broadcast" else 0.5  # Broadcast retries after one second.
    run = run_example(workload, until=lambda run: run.faults and verdict_is(name, Verdict.HOLDS)(run), **settings)
    assert broken_findings(run) == []
    assert ("Stable latency" in run.measurements) == (name == "no lost elements")


def test_broadcast_without_retries_loses_a_message_in_a_partition(run_example):
    edits = {"node.rpc(": "node.send("}
    settings = {"node_count": 2, "nemesis": PARTITION, "time_limit": 0.9, "recovery_time": 0.3}
    run = run_example("broadcast", edits, until=lambda run: run.finding("no lost elements").operations, **settings)
    add, read = run.finding("no lost elements").operations
    assert add.node != read.node
    assert add.request["message"] not in read.reply["messages"]


def test_a_set_that_starts_with_a_placeholder_returns_an_unexpected_element(run_example):
    run = run_example("g-set", {"= set()": "= {-1}"}, until=decided("no unexpected elements"))
    assert broken_findings(run) == ["no unexpected elements"]


def test_a_counter_that_ignores_the_sign_of_a_delta_has_the_wrong_final_value(run_example):
    def decremented(run):
        return any(call.outcome == "ok" and call.request.get("delta", 0) < 0 for call in run.history)

    run = run_example("pn-counter", {".total() - totals": ".total() + totals"}, until=decremented)
    assert run.finding("counter convergence").result.headline.startswith("The final value on n0 is")
