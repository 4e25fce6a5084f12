"""Plain sockets and nc can talk to a node's port. Malformed input gets an error reply, and the node survives it."""

import json
import socket
import subprocess
from contextlib import suppress
from random import Random

import psutil
import pytest
from cluster_nodes import Ack, Echo, Echoed, Keep, Knock, Open, Opened, Parrot, Pass

from ds101 import Cluster, Node, NodeError, Timer, on
from ds101.cluster import inbound
from ds101.cluster.frames import MAX_BYTES
from ds101.cluster.inbound import MAX_LINGERING

pytestmark = pytest.mark.cluster

TIMEOUT = 20.0  # seconds; a test fails if it waits longer


@pytest.fixture(scope="module")
def world():
    with Cluster(Parrot, n=2) as world:
        yield world


@pytest.fixture
def link(world):
    with socket.create_connection(world.address("n1"), timeout=TIMEOUT) as link:
        yield Line(link)


class Line:
    """A plain socket that exchanges lines of JSON."""

    def __init__(self, link):
        self.link, self.reader = link, link.makefile("rb")

    def send(self, content):
        self.link.sendall(content if isinstance(content, bytes) else json.dumps(content).encode() + b"\n")

    def receive(self):
        return json.loads(self.reader.readline())

    def ask(self, content):
        self.send(content)
        return self.receive()

    def is_closed_by_the_node(self):
        try:
            return self.reader.read(1) == b""
        except ConnectionResetError:
            return True


def message(kind, **body):
    return {"type": kind, "body": body}


# Conversations


def test_a_plain_socket_sends_a_line_and_reads_the_reply_as_a_line(link):
    reply = link.ask(message("Echo", text="hello"))
    assert (reply["type"], reply["body"]) == ("Echoed", {"text": "hello", "by": "n1"})
    assert reply["from"] == "n1"


@pytest.mark.extended
@pytest.mark.needs("nc")
def test_nc_can_talk_to_a_node(world):
    host, port = world.address("n1")
    with subprocess.Popen(["nc", host, str(port)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        process.stdin.write('{"type": "Echo", "body": {"text": "from nc"}}\n')
        process.stdin.flush()
        assert json.loads(process.stdout.readline())["body"]["text"] == "from nc"
        process.kill()


def test_requests_can_be_split_or_batched_arbitrarily(link):
    line = json.dumps(message("Echo", text="é" * 3), ensure_ascii=False).encode() + b"\n"
    for index in range(len(line)):
        link.send(line[index : index + 1])
    assert link.receive()["body"]["text"] == "ééé"
    link.send(line * 3)
    assert [link.receive()["body"]["text"] for _ in range(3)] == ["ééé"] * 3


def test_end_of_file_terminates_the_last_line(world):
    with socket.create_connection(world.address("n1"), timeout=TIMEOUT) as link:
        line = Line(link)
        line.send(b'{"type": "Echo", "body": {"text": "a"}}')
        link.shutdown(socket.SHUT_WR)
        assert line.receive()["body"]["text"] == "a"
        assert line.is_closed_by_the_node()


def test_a_plain_socket_can_get_a_late_reply_or_one_from_another_node(world, link):
    assert link.ask(message("Pass", route=["n2"]))["from"] == "n2"
    link.send(message("Knock"))
    world.wait_until(lambda: world.state("n1")["knocking"])
    world.call("n1", Open())
    assert link.receive()["type"] == "Opened"


def test_each_plain_socket_receives_its_own_replies(world):
    with (
        socket.create_connection(world.address("n1"), timeout=TIMEOUT) as first,
        socket.create_connection(world.address("n1"), timeout=TIMEOUT) as other,
    ):
        assert Line(first).ask(message("Echo", text="one"))["body"]["text"] == "one"
        assert Line(other).ask(message("Echo", text="other"))["body"]["text"] == "other"


def test_a_plain_sockets_messages_appear_in_the_trace(world, link):
    link.ask(message("Echo", text="traced"))
    events = [e for e in world.trace if e.body.get("text") == "traced"]
    assert [(event.kind, event.type) for event in events] == [
        ("send", "Echo"), ("deliver", "Echo"), ("send", "Echoed"),
    ]  # fmt: skip
    assert events[0].src.startswith("raw-n1.")
    assert events[1].cause == events[0].id


class Impatient(Parrot):
    def start(self):
        super().start()
        inbound.LINGER_ANSWERED = inbound.LINGER_UNANSWERED = 0.05


def test_the_connection_of_a_client_that_has_left_is_closed_and_a_reply_to_it_is_dropped():
    with Cluster(Impatient, n=1) as world:
        for request in ("Echo", "Knock"):  # Only the first gets a reply at once.
            with socket.create_connection(world.address("n1"), timeout=TIMEOUT) as gone:
                Line(gone).send(message(request))
                gone.shutdown(socket.SHUT_WR)
                assert len(Line(gone).reader.readlines()) == (request == "Echo")
        connections = psutil.Process(world.processes["n1"]).net_connections
        world.wait_until(lambda: all(link.status != psutil.CONN_CLOSE_WAIT for link in connections()), timeout=TIMEOUT)
        world.call("n1", Open())
        world.wait_until(lambda: any(event.kind == "drop" for event in world.trace))
        (drop,) = [event for event in world.trace if event.kind == "drop"]
        assert (drop.type, drop.detail.endswith("is gone")) == ("Opened", True)
        assert world.call("n1", Echo()) == Echoed("", "n1")


# Half-closed connections


@pytest.mark.parametrize("ending", [b"\n", b""])
def test_a_half_closed_socket_gets_all_its_replies_from_another_node(link, ending):
    request = json.dumps(message("Pass", route=["n2"])).encode()
    link.send(b"\n".join([request] * 3) + ending)
    link.link.shutdown(socket.SHUT_WR)
    assert [json.loads(line)["from"] for line in link.reader] == ["n2"] * 3


class Repeat(Timer):
    client: str
    left: int


class Repeater(Node):
    @on(Echo)
    def echo(self, _, client):
        self.set_timer(Repeat(client, 3), 0.01)

    @on(Repeat)
    def repeat(self, timer):
        self.send(timer.client, Echoed(str(timer.left), self.id))
        if timer.left > 1:
            self.set_timer(Repeat(timer.client, timer.left - 1), 0.01)


def test_a_half_closed_socket_gets_several_late_replies_to_one_request():
    with Cluster(Repeater, n=1) as world, socket.create_connection(world.address("n1"), timeout=TIMEOUT) as link:
        line = Line(link)
        line.send(message("Echo"))
        link.shutdown(socket.SHUT_WR)
        assert [json.loads(reply)["body"]["text"] for reply in line.reader] == ["3", "2", "1"]


class Acknowledger(Parrot):
    """A node that acknowledges a request at once, and leaves the real reply to another event."""

    def start(self):
        super().start()
        inbound.LINGER_ANSWERED = 10 * TIMEOUT

    @on(Pass)
    def pass_on(self, request, sender):
        if not request.client:
            self.send(sender, Ack())
        super().pass_on(request, sender)

    @on(Knock)
    def knock(self, request, client):
        self.send(client, Ack())
        super().knock(request, client)

    @on(Keep)
    def keep(self, _, client):
        self.send(client, Ack())
        self.storage["client"] = client

    @on(Open)
    def open(self, request, client):
        if "client" in self.storage:
            self.send(self.storage.pop("client"), Opened())
        super().open(request, client)


@pytest.mark.parametrize(
    ("request_", "reply"),
    [
        (message("Pass", route=["n2"]), "Echoed"),
        (message("Pass", route=["n2", "n1"]), "Echoed"),
        (message("Knock"), "Opened"),
        (message("Keep", key="", value=0), "Opened"),
    ],
)
def test_a_half_closed_socket_gets_a_reply_that_follows_an_acknowledgment(request_, reply):
    with Cluster(Acknowledger, n=2) as world, socket.create_connection(world.address("n1"), timeout=TIMEOUT) as link:
        line = Line(link)
        with world.hold_back("n1", "n2"):
            line.send(request_)
            link.shutdown(socket.SHUT_WR)
            assert line.receive()["type"] == "Ack"
            world.call("n1", Echo())  # By now, the node has seen the end of the stream.
        world.call("n1", Open())
        assert line.receive()["type"] == reply


class PromptReplier(Node):
    """A node that replies at once. For the text "twice", it replies again from a timer."""

    def start(self):
        inbound.LINGER_ANSWERED = inbound.LINGER_UNANSWERED = 10 * TIMEOUT  # In this process, a wait fails the test.
        self.set_timer(Repeat("", 0), 10 * TIMEOUT)  # This timer belongs to no request.

    @on(Echo)
    def echo(self, request, client):
        self.send(client, Echoed(request.text, self.id))
        if request.text == "twice":
            self.set_timer(Repeat(client, 1), 0.2)

    @on(Repeat)
    def repeat(self, timer):
        self.send(timer.client, Echoed("late", self.id))


def test_a_half_closed_socket_is_kept_open_only_if_a_late_reply_may_follow():
    with Cluster(PromptReplier, n=1) as world:

        def half_close(link, *requests):
            line = Line(link)
            for request in requests:
                line.send(request)
            link.shutdown(socket.SHUT_WR)
            return line

        with socket.create_connection(world.address("n1"), timeout=TIMEOUT) as link:
            line = half_close(link, message("Echo", text="twice"), message("Echo", text="once"))
            assert {line.receive()["body"]["text"] for _ in range(3)} == {"twice", "once", "late"}
        with socket.create_connection(world.address("n1"), timeout=TIMEOUT) as link:
            line = half_close(link, message("Echo"), message("Unknown"), b"not JSON\n", b'{"type": "Echo"}')
            assert len(line.reader.readlines()) == 4


def test_the_connections_of_clients_that_have_left_are_limited():
    with Cluster(Parrot, n=1) as world:
        process = psutil.Process(world.processes["n1"])
        before = len(process.net_connections())
        for number in range(2 * MAX_LINGERING):
            with socket.create_connection(world.address("n1"), timeout=TIMEOUT) as link:
                if number % 2:
                    Line(link).send(message("Knock"))  # This gets no reply.
                Line(link).ask(message("Echo"))
        world.call("n1", Echo())
        assert len(process.net_connections()) < before + MAX_LINGERING + 10


# Web requests

FIRST_LINES = {
    "post": [b"POST / HTTP/1.1"],
    "custom method": [b"m-search /?a=b HTTP/1.0"],
    "http2": [b"PRI * HTTP/2.0"],
    "https": [b"\x16\x03\x01\x02\x00"],
    "pieces": [b"PO", b"ST / HT", b"TP/1.1"],
    "long": [b"POST /", b"x" * 2**20, b" HTTP/1.1"],
    "overlong": [b"POST /", *[b"x" * (MAX_BYTES // 16)] * 16, b" HTTP/1.1"],
}


@pytest.mark.parametrize("case", FIRST_LINES)
def test_the_body_of_a_web_request_is_not_executed(world, link, case):
    body = json.dumps(message("Echo", text=case)).encode()
    with suppress(ConnectionError):
        for piece in FIRST_LINES[case]:
            link.send(piece)
            world.state("n1")  # This lets the node read each piece separately.
        link.send(b"\r\nHost: n1\r\n\r\n" + body + b"\n" + body)
        assert "error" in link.receive()
    with suppress(ConnectionError):
        link.reader.read()  # This times out unless the node closes the connection.
    assert world.call("n1", Echo()) == Echoed("", "n1")
    assert not [event for event in world.trace if event.body.get("text") == case]


def test_a_message_may_quote_a_request_line(link):
    assert link.ask(b'{"type":"Echo","body":{"text":"GET / HTTP/1.1"}}\r\n')["type"] == "Echoed"


# Malformed input

HINT = 'A message is a line such as {"type": "Greet", "body": {"name": "Ada"}}.'


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        (b"hello\n", f"JSON is malformed: invalid character (byte 0). {HINT}"),
        (b"\n", f"Input data was truncated. {HINT}"),
        (b"[1, 2]\n", f"Expected `object`, got `array`. {HINT}"),
        (b'{"body": {}}\n', f"Object missing required field `type`. {HINT}"),
        (b'{"type": 3}\n', f"Expected `str`, got `int` - at `$.type`. {HINT}"),
        (b'{"type": "Echo"\n', f"Input data was truncated. {HINT}"),
        (b'{"type": "Echo", "body": {"text": 3}}\n', "Echo: 3 is not a valid str."),
        (b'{"type": "Echo", "body": {"txt": ""}}\n', "Echo has no field 'txt'."),
        (b'{"type": "Echo", "body": [1]}\n', "the body of Echo must be a JSON object, not [1]."),
        (b'{"type": "Note"}\n', "Note is missing the field 'number'."),
        (b'{"type": "Echoed", "body": {"text": "", "by": ""}}\n', "Parrot has no handler for Echoed"),
        (b'{"type": "Nothing", "body": {}}\n', "Parrot has no handler for Nothing"),
        (b'{"type": "Alarm", "body": {"name": "a"}}\n', "Parrot has no handler for Alarm"),
        (b'{"type": "Echo", "body": {"text": "\xff"}}\n', "UTF-8"),
        (b'{"type": "Echo", "body": {"text": "\\ud800"}}\n', ""),
        (b'{"type": "Note", "body": {"number": 1e400}}\n', ""),
        (b'{"type": "Note", "body": {"number": ' + b"9" * 5000 + b"}}\n", ""),
        (b'{"type": "Echo", "body": ' + b"[" * 100_000 + b"\n", ""),
        (b'{"type": "Echo", "body": ' + b'{"a":' * 5_000 + b"1" + b"}" * 5_000 + b"}\n", ""),
        (b"GET / HTTP/1.1\r\nHost: n1\r\n\r\n", f"This port does not accept HTTP requests. {HINT}"),
    ],
)
def test_malformed_input_gets_an_error_reply_and_the_node_survives(world, link, content, expected, capsys):
    link.send(content)
    error = link.receive()["error"]
    assert expected in error
    assert error.endswith(".")
    assert "Traceback" not in capsys.readouterr().out
    assert world.call("n1", Echo()) == Echoed("", "n1")


def test_the_connection_stays_open_after_an_error_reply(link):
    assert "error" in link.ask(b"nonsense\n")
    assert link.ask(message("Echo", text="still here"))["body"]["text"] == "still here"


@pytest.mark.needs("posix")  # Windows buffers the whole line, and the reset may discard the reply.
def test_an_overlong_line_gets_an_error_reply_and_closes_the_connection(world, link):
    with pytest.raises((ConnectionResetError, BrokenPipeError)):
        link.send(b"x" * 3 * MAX_BYTES)
    assert link.receive() == {
        "error": "This line exceeds the size limit for a message. End each message with a newline."
    }
    assert link.is_closed_by_the_node()
    assert world.call("n1", Echo()) == Echoed("", "n1")


def test_an_unfinished_line_does_not_block_the_node(world, link):
    link.send(b"x" * 100_000)
    assert world.call("n1", Echo()) == Echoed("", "n1")


def test_random_bytes_never_bring_a_node_down(world, count):
    random = Random(1)
    for _ in range(count(30, 1_000)):
        with socket.create_connection(world.address("n1"), timeout=TIMEOUT) as link:
            link.sendall(noise(random) + b"\n")
            reply = Line(link).receive()
            assert "error" in reply or reply["type"] == "Echoed"  # Some mutations leave the message valid.
    assert world.call("n1", Echo()) == Echoed("", "n1")


def noise(random):
    """Return a message with a few random bytes replaced."""
    line = bytearray(json.dumps(message("Echo", text="hello", junk=random.random())).encode())
    for _ in range(random.randrange(6)):
        line[random.randrange(len(line))] = random.choice(b'{}[]",:\\ 09eE\x00\xff')
    return bytes(line).replace(b"\n", b"")


def test_a_node_keeps_running_when_a_socket_does_not_read_its_replies(world):
    with socket.create_connection(world.address("n1"), timeout=TIMEOUT) as silent:
        for _ in range(50):
            silent.sendall(json.dumps(message("Echo", text="x" * 100_000)).encode() + b"\n")
        assert world.call("n1", Echo()) == Echoed("", "n1")


def test_a_crash_caused_by_a_raw_request_is_raised_by_the_next_method_call():
    with Cluster(Parrot) as world:
        with socket.create_connection(world.address("n1"), timeout=TIMEOUT) as link:
            Line(link).send(message("Raise"))
            assert Line(link).is_closed_by_the_node()
        with pytest.raises(NodeError, match="n1 crashed with ValueError: Failing on request"):
            world.wait_until(lambda: False)


def test_messages_of_a_plain_socket_may_have_defaults_and_no_body(link):
    assert link.ask({"type": "Echo"})["body"] == {"text": "", "by": "n1"}


@pytest.mark.parametrize(
    "forged_fields",
    [
        {"from": "n2", "to": "n9", "id": "n2.0.1"},
        {"clock": 10**40, "id": "x"},
        {"sent": -(10**40), "to": "n1"},
        {"clock": 2**62, "sent": "now", "id": 3, "from": ["ada"]},
    ],
)
def test_a_plain_socket_cannot_forge_the_envelope(world, link, forged_fields):
    assert link.ask(message("Echo", text="hello") | forged_fields)["body"]["text"] == "hello"
    assert max(event.clock for event in world.trace) < 2**40
