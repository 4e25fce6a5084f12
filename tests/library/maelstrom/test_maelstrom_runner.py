"""`run_test` and `ds101 maelstrom test`, with real programs."""

import os
import signal
import subprocess
import sys
import textwrap
from pathlib import Path

import psutil
import pytest
from typer.testing import CliRunner

from ds101.cli import app
from ds101.event_pairs import messages
from ds101.maelstrom import final_phase
from ds101.maelstrom.latency import latency_link
from ds101.maelstrom.runner import run_test
from ds101.maelstrom.settings import Settings
from ds101.verdict import Verdict

pytestmark = pytest.mark.cluster

PROGRAM = """
import json, os, sys
state = []
def send(dest, **body):
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
def reply(**fields):
    send(message["src"], **{"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        print("files:", os.listdir(os.environ["DS101_NODE_FOLDER"]), file=sys.stderr, flush=True)
        open(os.path.join(os.environ["DS101_NODE_FOLDER"], "data"), "w").close()
        reply()
        continue
"""
ECHO = 'reply(echo=body["echo"])'
# c1 is the client of the main phase, and the later ones send the final reads.
SET_WITH_READS = """
if body["type"] == "add":
    state.append(body["element"])
    reply()
else:
    reply(value={})
"""


def command(tmp_path, handler):
    path = tmp_path / "program.py"
    path.write_text(PROGRAM + textwrap.indent(handler, "    "), encoding="utf-8")
    return (sys.executable, "-S", str(path))


def run(tmp_path, handler, workload="echo", **options):
    defaults = {"node_count": 1, "concurrency": 1, "time_limit": 0.3, "rate": 50, "recovery_time": 0}
    return run_test(Settings(workload, command(tmp_path, handler), **defaults | options), tmp_path)


def arguments(tmp_path, handler, *options):
    program, *rest = command(tmp_path, handler)
    common = ["maelstrom", "test", "-w", "echo", "--node-count", "1", "--output", str(tmp_path / "store")]
    return [*common, *options, "--bin", program, "--", *rest]


def test_clients_stay_with_their_nodes_and_only_servers_have_latency(tmp_path):
    handler = f"""
if body["type"] == "echo":
    send("lin-tso", type="ts", msg_id=1)
    {ECHO}
"""
    result = run(tmp_path, handler, node_count=2, concurrency=3, latency=60)
    pairs = {(operation.client, operation.node) for operation in result.history}
    assert pairs <= {("c1", "n0"), ("c2", "n1"), ("c3", "n0")}
    assert result.finding("echo").result.verdict is Verdict.HOLDS
    assert not [event for event in result.trace if event.kind == "deliver" and event.dst == "lin-tso"]
    assert result.measurements["Messages between servers"].endswith("(1.00 per operation)")
    assert result.measurements["All messages"].endswith("(3.00 per operation)")


def test_errors_and_timeouts_are_classified(tmp_path, monkeypatch):
    monkeypatch.setattr(Settings, "timeout", 1.0)
    handler = """
if message["src"] != "c3":
    reply(type="error", code=11 if message["src"] == "c1" else 13)
"""
    result = run(tmp_path, handler, concurrency=3, rate=100)
    answered = [operation for operation in result.history if operation.reply]
    assert {(operation.reply["code"], operation.outcome) for operation in answered} == {(11, "fail"), (13, "info")}
    assert [(operation.outcome, operation.reply) for operation in result.history.of("c3")] == [("info", None)]
    assert result.finding("successful requests").result.verdict is Verdict.INCONCLUSIVE


@pytest.mark.parametrize(("kind", "events"), [("partition", "partition heal"), ("pause", "pause resume")])
def test_a_fault_begins_and_ends(tmp_path, kind, events):
    result = run(tmp_path, ECHO, node_count=2, time_limit=1.5, rate=10, nemesis=frozenset({kind}), nemesis_interval=0.3)
    assert {fault.kind for fault in result.faults} == {kind}
    kinds = [event.kind for event in result.trace]
    begin, end = events.split()
    assert kinds.count(begin) == kinds.count(end) > 0
    assert all(fault.ended > fault.began for fault in result.faults)


def test_folders_start_empty_and_survive_a_crash_of_all_nodes(tmp_path):
    earlier = tmp_path / "nodes/n0/precious"
    earlier.parent.mkdir(parents=True)
    earlier.touch()
    result = run(tmp_path, ECHO, node_count=2, time_limit=1.5, nemesis=frozenset({"crash"}), availability=1.0)
    assert earlier.exists()
    assert result.faults[0].stopped == ("n0", "n1")
    for log in result.stderr.values():
        assert [line for line in log.splitlines() if "files" in line][:2] == ["files: []", "files: ['data']"]
    assert result.finding("availability").result.verdict is not Verdict.BROKEN


@pytest.mark.parametrize(
    ("value", "machine_is_slow", "finding", "verdict"),
    [
        ('[] if message["src"] == "c2" else state', True, "no lost elements", Verdict.HOLDS),
        ("[]", True, "no lost elements", Verdict.INCONCLUSIVE),
        ('[] if message["src"] == "c2" else state', False, "no lost elements", Verdict.BROKEN),
        ("[-1]", True, "no unexpected elements", Verdict.BROKEN),
    ],
)
def test_a_slow_machine_excuses_late_convergence_but_not_a_safety_violation(
    tmp_path, monkeypatch, value, machine_is_slow, finding, verdict
):
    monkeypatch.setattr(
        final_phase, "wait_for_recovery", lambda world, seconds, limit: seconds if machine_is_slow else 0
    )
    result = run(tmp_path, SET_WITH_READS.format(value), "g-set", recovery_time=10)
    assert result.finding(finding).result.verdict is verdict


def test_each_client_reads_at_the_end_and_neither_retries_nor_repeats_count_as_operations(tmp_path, monkeypatch):
    monkeypatch.setattr(final_phase, "wait_for_recovery", lambda world, seconds, limit: seconds)
    handler = """
send("lin-tso", type="ts", in_reply_to=1)
if message["src"] == "c4":
    reply(type="error", code=11)
else:
    reply(value=[])
"""
    result = run(tmp_path, handler, "g-set", concurrency=2)
    main = [operation for operation in result.history if operation.client in ("c1", "c2")]
    assert len({operation.client for operation in result.final}) == 2
    assert result.figures.messages_per_operation == (len(main) + 4) / (len(main) + 2)  # c4 needs three attempts.


def test_with_random_latency_messages_overtake_each_other_but_never_arrive_early(tmp_path):
    handler = f"""
if body["type"] == "echo":
    for number in range(30):
        send("lin-tso", type="ts", in_reply_to=1, number=number)
    {ECHO}
"""
    result = run(tmp_path, handler, latency=0.02, latency_distribution="exponential", time_limit=0.5, rate=10)
    link = latency_link(result.settings)
    pairs = [(send, end) for send, end in messages(result.trace) if end.dst == "lin-tso"]
    assert all(end.at - send.at >= link.delay_of(send.id) - 1e-6 for send, end in pairs)
    sent = [send.at for send, _ in pairs]
    assert len(sent) < 30 or sent != sorted(sent)  # On a slow machine, the test may end before many deliveries.


def test_a_backlog_of_messages_excuses_late_convergence(tmp_path, monkeypatch):
    monkeypatch.setattr(final_phase, "wait_for_recovery", lambda world, seconds, limit: 0)
    monkeypatch.setattr(final_phase, "late_share", lambda lateness: 0.9)
    result = run(tmp_path, SET_WITH_READS.format("[]"), "g-set", recovery_time=10)
    assert result.finding("no lost elements").result.verdict is Verdict.INCONCLUSIVE


def test_a_protocol_mistake_exits_with_1_and_still_writes_the_report(tmp_path):
    result = CliRunner().invoke(app, arguments(tmp_path, 'print("got a request", flush=True)'))
    assert result.exit_code == 1
    assert "got a request" in result.output
    assert "files: []" in Path(result.output.rpartition("Report: ")[2].strip()).read_text(encoding="utf-8")


@pytest.mark.needs("posix")
def test_an_interrupt_stops_the_program_without_a_traceback(tmp_path):
    options = ["--nemesis", "pause", "--nemesis-interval", "0.2", "--time-limit", "600"]
    line = [sys.executable, "-m", "ds101", *arguments(tmp_path, ECHO, *options)]
    with subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        try:
            assert any(text.startswith("Fault") for text in process.stdout)
            family = psutil.Process(process.pid).children(recursive=True)
            programs = [child for child in family if child.cmdline()[-1:] == line[-1:]]
            os.kill(process.pid, signal.SIGINT)
            _, errors = process.communicate(timeout=60)
        finally:
            process.kill()
    assert (process.returncode, errors) == (130, "Interrupted. The nodes were stopped, and no report was written.\n")
    assert programs
    assert not psutil.wait_procs(programs, timeout=30)[1]
