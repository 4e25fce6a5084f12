"""Programs as the nodes of a real cluster."""

import asyncio
import os
import sys

import psutil
import pytest
from maelstrom_puppet import TIMEOUT, puppet, received, run, wait_for

from ds101 import Cluster, Trace
from ds101.errors import Mistake, NodeError
from ds101.maelstrom import Body, message_counts, node_folder, nodes_with_services, pipes, program, standard_error
from ds101.processes.event_loop import new_event_loop
from ds101.world.faults import Drop
from ds101.world.name_validation import check_dropped_types

pytestmark = pytest.mark.cluster
ASK_SERVICE = """
init = message
send("lin-tso", {"type": "ts", "msg_id": "a string"})
assert receive()["body"]["in_reply_to"] == "a string"
reply(init, "init_ok")
"""


@pytest.fixture(scope="module")
def world():
    with Cluster(nodes_with_services(puppet(ASK_SERVICE, setup=[Body("echo", step=2)]), 2)) as cluster:
        yield cluster


def dropped(world, kind):
    """Return the reasons for which messages of a type were dropped, once there is one."""

    def reasons():
        return [event.detail for event in world.trace if (event.kind, event.type) == ("drop", kind)]

    world.wait_until(reasons, TIMEOUT)
    return reasons()


def test_a_program_is_initialized_first_and_may_use_a_service_before_it_answers(world):
    init, timestamp, setup, *_ = received(world, "n1")
    assert init["body"] == {"type": "init", "node_id": "n1", "node_ids": ["n0", "n1"], "msg_id": 1}
    assert (timestamp["src"], setup["body"]["step"]) == ("lin-tso", 2)


def test_json_passes_through_unchanged_and_appears_in_the_trace(world):
    fields = {"from": [10**30, -(2**63) - 1, 1.0, 1e-7, True, None, "é😀\u2028\n", {"$set": [1]}]}
    assert repr(world.call("n0", Body("echo", **fields), TIMEOUT)) == repr(Body("echo_ok", **fields))
    events = [(event.kind, event.type) for event in world.trace if event.body == fields]
    assert events == [("send", "echo"), ("deliver", "echo"), ("send", "echo_ok"), ("deliver", "echo_ok")]
    assert "echo_ok" in world.trace.svg()


@pytest.mark.parametrize("body", [{"x": 1}, {"type": 7}, {"type": "(no type)"}, {"type": "a", "msg_id": [1]}])
@pytest.mark.parametrize("receiver", ["n0", "n1"])
def test_a_node_can_send_any_body_to_a_peer_or_to_itself(world, body, receiver):
    run(world, "n0", f"send({receiver!r}, {body!r})")
    world.wait_until(lambda: body in [message["body"] for message in received(world, receiver)[-50:]], TIMEOUT)


def test_a_forwarded_request_keeps_its_client_but_is_subject_to_the_real_link(world):
    forward = "send('n1', {'type': 'echo', 'msg_id': body['msg_id'], 'via': me}, src=message['src'])"
    assert world.client("ada").call("n0", Body("run", code=forward), TIMEOUT) == Body("echo_ok", via="n0")
    with world.partition(["n0"], ["n1"]):
        run(world, "n0", "send('n1', {'type': 'forwarded'}, src='c1')")
        assert dropped(world, "forwarded") == ["partition"]


def test_replies_are_matched_to_calls_and_duplicates_are_ignored(world):
    first = world.start("n0", Body("run", code="first = message"))
    code = "reply(message, 'second'); reply(message, 'duplicate'); send('c1', {'type': 'news'}); reply(first, 'first')"
    assert world.call("n0", Body("run", code=code), TIMEOUT) == Body("second")
    assert first.result(TIMEOUT) == Body("first")
    assert dropped(world, "duplicate") == dropped(world, "news") == ["the call has ended"]


def test_messages_can_be_dropped_by_name_and_held_back(world):
    world.drop("gossip", "n0", "n1")
    with world.hold_back("n0", "n1"):
        run(world, "n0", "for number in (1, 2): send('n1', {'type': 'gossip', 'number': number})")
        assert not received(world, "n1", "gossip")
    assert [message["body"]["number"] for message in wait_for(world, "n1", "gossip")] == [2]


def test_a_misspelled_type_in_a_drop_is_an_error_when_the_with_block_ends():
    cluster = Cluster(puppet())

    def drop_and_call():
        with cluster:
            cluster.drop("ecoh", "c1", "n1")
            cluster.call("n1", Body("echo"), TIMEOUT)
            run(cluster, "n1", "send('n1', {'type': 'gossip'})")

    with pytest.raises(Mistake, match="Did you mean 'echo'"):
        drop_and_call()
    for name in ("gosip", "GOSSIP", "gossips", "echo-ok", "ecko_ok"):
        with pytest.raises(Mistake, match="had no effect"):
            check_dropped_types([Drop(name, "n1", "*")], cluster.trace)
        check_dropped_types([Drop(name, "n1", "*")], Trace(cluster.trace, cut=1))
    check_dropped_types([Drop(name, "n1", "*") for name in ("gossip", "gossip_ok", "echo", "error")], cluster.trace)


def test_a_partition_that_is_drawn_in_the_live_view_leaves_out_the_services(world):
    live = world.live()
    live.do("partition", ["n0", "lin-kv"], ["n1", "seq-kv"])
    world.heal()
    assert str(live.script).endswith("world.partition(['n0'], ['n1'])")


@pytest.mark.needs("linux")
def test_a_pause_stops_the_program_itself(world):
    process = psutil.Process(world.call("n0", Body("run", code="reply(message, pid=os.getpid())"), TIMEOUT)["pid"])
    world.pause("n0")
    pending, status = world.start("n0", Body("echo")), process.status()
    world.resume("n0")
    assert (status, pending.result(TIMEOUT)) == (psutil.STATUS_STOPPED, Body("echo_ok"))


def test_the_folder_the_log_and_the_counts_survive_a_crash(world):
    before = message_counts(world)
    run(world, "n1", "open(os.environ['DS101_NODE_FOLDER'] + '/data', 'w').close(); os.write(2, b'last words')")
    world.wait_until(lambda: "last words" in standard_error(world, "n1"), TIMEOUT)
    world.crash("n1")
    world.restart("n1")
    assert message_counts(world) == (before.servers + 2, before.clients + 2)
    assert [message["body"]["type"] for message in received(world, "n1")] == ["init", "ts_ok", "echo"]
    assert [path.name for path in node_folder(world, "n1").iterdir()] == ["data"]
    assert "last words" in standard_error(world, "n1")


@pytest.mark.parametrize(
    ("action", "explanation"),
    [
        (lambda world: world.skew("n0", 1), "machine's clock"),
        (lambda world: world.state("n0"), "variables"),
        (lambda world: world.crash("n0", after=Body), "handlers"),
        (lambda world: world.crash("lin-kv"), "never crash"),
        (lambda world: world.partition(["n0"], ["seq-kv"]), "always reach"),
        (lambda world: standard_error(world, "lin-kv"), "not an external program"),
        (lambda _: Cluster(puppet(), watch=True), "watch"),
    ],
)
def test_what_cannot_apply_to_a_program_is_refused(world, action, explanation):
    with pytest.raises(Mistake, match=explanation):
        action(world)


def test_programs_may_ask_each_other_before_they_answer_init():
    handshake = """
send("n2" if me == "n1" else "n1", {"type": "hello"})
receive()
reply(message, "init_ok")
"""
    with Cluster(puppet(handshake), n=2) as world:
        assert len(received(world, "n1", "hello")) == 1


def test_a_flood_does_not_block_commands_and_cannot_fill_a_held_link():
    flood = "while True: send('n1', {'type': 'flood', 'data': 'x' * 200_000}); os.write(2, b'y' * 20_000)"
    with Cluster(puppet()) as world:
        world.send("n1", Body("run", code=flood))
        world.wait_until(lambda: message_counts(world).servers, TIMEOUT)
        with pytest.raises(NodeError, match="waiting messages need more than 64 MiB"):  # noqa: PT012
            world.hold_back("n1", "n1")
            world.wait(TIMEOUT)
        assert len(standard_error(world, "n1")) <= 2 * 1024 * 1024


def test_a_traceback_is_quoted_without_colors_in_a_notebook():
    code = "import os; os.environ['FORCE_COLOR'] = '1'; 1 / 0"  # In a notebook, the program inherits this variable.
    with pytest.raises(NodeError, match="ZeroDivisionError: division by zero"):
        Cluster(program([sys.executable, "-Sc", code]), 1).close()


def test_the_threads_that_windows_needs_relay_all_three_streams(monkeypatch):
    monkeypatch.setattr(pipes, "NEEDS_THREADS", True)
    code = "import sys; line = sys.stdin.buffer.readline(); sys.stderr.write('log'); sys.stdout.buffer.write(line)"
    line, output, log, closed = b"x" * 1_000_000 + b"\n", bytearray(), bytearray(), []

    async def relay():
        child = pipes.PipedProgram([sys.executable, "-I", "-S", "-c", code], os.getcwd(), os.environ)
        with child.process:
            await child.connect(output.extend, log.extend, closed.append)
            child.write(line)
            while "output" not in closed or not log:
                await asyncio.sleep(0.01)
            while "input" not in closed:  # Only a write reveals that the pipe is broken.
                child.write(b"\n")
                await asyncio.sleep(0.01)

    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(asyncio.wait_for(relay(), TIMEOUT))
    assert (output, log) == (line, b"log")
