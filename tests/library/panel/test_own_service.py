"""The panel of a student's own classes, through `operate` and through `ds101 run FILE`."""

import json
import re
import shlex
import signal
import socket
import subprocess
import sys
import time
from contextlib import closing
from dataclasses import dataclass
from enum import Enum
from http.client import HTTPConnection
from typing import Literal, NamedTuple
from urllib.parse import urlsplit

import psutil
import pytest
from survivors import LONG_TIMEOUT, eventually, refuses, survivors, wait_until

from ds101 import Message, Mistake, Node, Timer, on
from ds101.cluster.sampled_process import _describe
from ds101.labs import operate
from ds101.model.messages import decode_body
from ds101.panel import late_replies
from ds101.panel.blank_fields import blank_body
from ds101.panel.own_service import OwnService


class Put(Message):
    key: str
    value: int


class Size(Message):
    pass


class Count(Message):
    count: int


class Batch(Message):
    puts: list[Put]


class Table(Node):
    def start(self):
        self.rows = {}
        self.writes = 0

    @on(Put)
    def put(self, request, client):
        self.rows[request.key] = 100 // request.value
        self.writes += 1
        self.size(request, client)

    @on(Size)
    def size(self, _, client):
        self.send(client, Count(len(self.rows)))

    @on(Batch)
    def batch(self, request, _):
        self.rows |= {put.key: put.value for put in request.puts}


class Idle(Node):
    pass


@dataclass
class Box:
    contents: object


def http(url, body=None):
    address = urlsplit(url)
    with closing(HTTPConnection(address.netloc)) as connection:
        connection.request("GET" if body is None else "POST", address.path, body)
        response = connection.getresponse()
        return response.status, response.read().decode()


@pytest.fixture
def start(start_panel):
    return lambda *arguments, **options: start_panel(operate(*arguments, **options).panel)


def chips(panel, index=0):
    return [row["chips"][index] for row in panel.summary()["nodes"] if row["chips"]]


@pytest.mark.cluster
def test_replicas_have_equal_colors_exactly_while_their_values_are_equal(start):
    panel = start(Table, n=2, requests=[Put("a", 1)], watch=["rows", "writes"])
    url = panel.summary()["url"]

    def shows(*labels):
        wait_until(lambda: [chip.text for chip in chips(panel)] == list(labels))
        return len({chip.color for chip in chips(panel)})

    status, reply = http(f"{url}n1/Put", '{"key": "a", "value": 1}')
    assert (status, json.loads(reply)) == (200, {"type": "Count", "body": {"count": 1}})
    assert shows("rows (1): {'a': 100}", "rows (0): {}") == 2
    for node, key in [("n1", "b"), ("n2", "b"), ("n2", "a")]:
        http(f"{url}{node}/Put", json.dumps({"key": key, "value": 1}))
    assert shows("rows (2): {'a': 100, 'b': 100}", "rows (2): {'b': 100, 'a': 100}") == 1
    assert [chip.text for chip in chips(panel, 1)] == ["writes: 2"] * 2

    panel.handle({"act": ["crash", "n1"]})
    shows("rows (2): {'b': 100, 'a': 100}")
    assert http(f"{url}n1/Size", "")[0] == 502
    panel.handle({"act": ["restart", "n1"]})
    assert shows("rows (0): {}", "rows (2): {'b': 100, 'a': 100}") == 2
    assert panel.summary()["promise"] == ""
    assert "without service" not in str(panel.summary()["news"])

    operate(type("Table", (Idle,), {}))  # The cell is run again, after its class has been redefined.
    assert refuses(urlsplit(url).port)


@pytest.mark.cluster
def test_each_outcome_of_a_request_has_its_own_status(start, monkeypatch):
    panel = start({"any": Table, "you": Idle})
    url = panel.summary()["url"]
    assert http(f"{url}any/Size", "") == (200, '{"type": "Count", "body": {"count": 0}}\n')
    for path, body, expected in [
        ("n1/Size", "", "any"),
        ("you/Size", "", "you has no handler"),
        ("any/Count", "", "Batch, Put, Size"),
        ("any/Put", '{"kye": "a", "value": 1}', "key: str, value: int"),
        ("any/Put", '{"key": "a", "value": "1"}', "key: str, value: int"),
        ("any/Put", "key=a", "not valid JSON"),
        ("any/Put", "[" * 5000, "not valid JSON"),
        ("any/Put", "[]", "JSON object"),
    ]:
        status, text = http(url + path, body)
        assert (status, expected in text) == (400, True), text
    assert http(f"{url[:-2]}x/any/Size")[0] == 403
    with socket.create_connection(("127.0.0.1", panel.summary()["nodes"][0]["port"])) as plain:
        plain.sendall(b'{"type": "Size"}\n')
        assert b"only its own cluster" in plain.recv(1000)

    with monkeypatch.context() as patch:
        patch.setattr(OwnService, "timeout", 0.05)
        assert http(f"{url}any/Batch", '{"puts": [{"type": "Put", "body": {"key": "a", "value": 1}}]}')[0] == 202
        wait_until(lambda: [chip.text for chip in chips(panel)] == ["rows (1): {'a': 1}"])
    status, text = http(f"{url}any/Put", '{"key": "a", "value": 0}')
    assert (status, "ZeroDivisionError" in text) == (500, True)
    assert "ZeroDivisionError" in panel.summary()["error"]


class Job(Message):
    how: str
    client: str = ""


class Finished(Timer):
    client: str


class Worker(Node):
    """A node that replies late or never, and always has a timer that belongs to no request."""

    def start(self):
        self.waiting = []
        self.set_timer(Finished("nobody"), 10 * LONG_TIMEOUT)

    @on(Job)
    def begin(self, job, sender):
        if job.how == "timer":
            self.set_timer(Finished(job.client or sender), 0.4)
        elif job.how == "peer":
            self.send("n2", Job("timer", sender))
        elif job.how == "attribute":
            self.waiting.append(sender)
            self.set_timer(Finished(""), 0.4)
        elif job.how == "slow handler":
            time.sleep(0.4)
            self.send(sender, Count(42))

    @on(Finished)
    def finish(self, timer):
        self.send(timer.client or self.waiting.pop(), Count(42))


class Gate(Node):
    """A node that answers a `Job` only when a `Size` arrives."""

    @on(Job)
    def wait(self, _, client):
        self.storage["client"] = client

    @on(Size)
    def open(self, _, client):
        self.send(self.storage["client"], Count(42))
        self.send(client, Count(0))


@pytest.mark.cluster
def test_a_request_waits_for_a_reply_exactly_if_a_node_is_working_on_it(start, monkeypatch):
    monkeypatch.setattr(OwnService, "timeout", 0.05)
    monkeypatch.setattr(late_replies, "MAX_WAIT", 10 * LONG_TIMEOUT)
    url = start(Worker, n=2).summary()["url"]
    for how in ("timer", "peer", "attribute", "slow handler"):
        assert http(f"{url}n1/Job", json.dumps({"how": how})) == (200, '{"type": "Count", "body": {"count": 42}}\n')
    assert http(f"{url}n1/Job", '{"how": "never"}') == (202, "n1: sent, with no reply within 0.05 s\n")


@pytest.mark.cluster
def test_the_panel_shows_a_reply_that_needed_another_request(start, monkeypatch):
    monkeypatch.setattr(OwnService, "timeout", 0.05)
    panel = start(Gate, n=1)
    url = panel.summary()["url"]
    status, text = http(f"{url}n1/Job", '{"how": "gate"}')
    assert (status, "the panel will show it" in text) == (202, True)

    panel.handle({"act": ["crash", "n1"]})
    wait_until(lambda: panel.summary()["nodes"][0]["state"] == "crashed")
    panel.handle({"act": ["restart", "n1"]})
    wait_until(lambda: http(f"{url}n1/Size", "")[0] == 200)
    wait_until(lambda: re.search(r"A late reply to Job.*Count\(count=42\)", str(panel.summary()["news"])))
    assert not panel.summary()["error"]


@pytest.mark.cluster
def test_a_late_result_replaces_the_waiting_text_of_its_own_request_only(start, monkeypatch):
    monkeypatch.setattr(OwnService, "timeout", 0.05)
    panel = start(Table, n=3)

    def ask_paused(index, value):
        node = f"n{index + 1}"
        panel.handle({"act": ["pause", node]})
        wait_until(lambda: panel.summary()["nodes"][index]["state"] == "paused")
        panel.handle({"ask": [node, "Put", json.dumps({"key": "a", "value": value})]})
        wait_until(lambda: panel.summary()["reply"].startswith(f"{node}: no reply so far"))

    ask_paused(0, 1)
    ask_paused(1, 1)
    panel.handle({"act": ["resume", "n2"]})
    wait_until(lambda: panel.summary()["reply"] == "n2: Count(count=1)")
    panel.handle({"act": ["resume", "n1"]})
    wait_until(lambda: "sent to n1: Count" in str(panel.summary()["news"]))
    assert panel.summary()["reply"] == "n2: Count(count=1)"

    ask_paused(2, 0)
    panel.handle({"act": ["resume", "n3"]})
    wait_until(lambda: panel.summary()["reply"] == "n3: no reply, because of an error in the code")


@pytest.mark.cluster
def test_a_request_is_in_the_news_before_it_has_a_result(start, monkeypatch):
    monkeypatch.setattr(OwnService, "timeout", 10 * LONG_TIMEOUT)
    panel = start(Table, n=1)

    def news():
        return [text for _, text in panel.summary()["news"] if text.startswith("You")]

    requests = [{"act": ["pause", "n1"]}, {"ask": ["n1", "Size", "{}"]}, {"act": ["resume", "n1"]}]
    for request, count in zip(requests, (1, 2, 4), strict=True):
        panel.handle(request)
        wait_until(lambda count=count: len(news()) == count)
    assert news()[1:] == ["You sent Size() to n1.", "You resumed n1.", "Your Size() → n1: Count(count=0)"]


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ({0, 8, 16}, {16, 8, 0}),
        ([Box({"a": 1, "b": {2.0}})], [Box({"b": {2}, "a": 1})]),
        ([1, 2], [2, 1]),
        ("1", 1),
        ([*range(500), 0, *range(500)], [*range(500), 1, *range(500)]),
    ],
)
def test_two_values_have_the_same_digest_only_if_they_are_equal(first, second):
    (text, digest), (_, other) = _describe("value", first), _describe("value", second)
    assert (digest == other) == (first == second)
    assert len(text) < 400


@pytest.mark.parametrize(
    ("arguments", "options", "message"),
    [
        ((Table,), {"n": 0}, "not a valid number of nodes"),
        ((Table,), {"watch": "rwos"}, "rows"),
        ((Table,), {"requests": [Put]}, "Send an instance"),
        ((Table,), {"requests": [Count(1)]}, "Count"),
        ((Table, 3), {}, "n=3"),
        (("12", Table), {}, "leave out the lab"),
        (("lab10", Table), {"n": 3}, "takes no n"),
    ],
)
def test_operate_explains_an_invalid_argument(arguments, options, message):
    with pytest.raises(Mistake, match=message):
        operate(*arguments, **options)


class Color(Enum):
    RED = 1


class Point(NamedTuple):
    x: float
    color: Color


class Tree(Message):
    child: "Tree | bytes"


@pytest.mark.parametrize(
    "annotation",
    [
        *(tuple[int, str], tuple[int, ...], tuple, frozenset[int], dict[int, str], bytes, Literal["a", "b"]),
        *(int | str, list[int] | set[int], Point | Color | None, Color, Point, Box, Put, Tree),
    ],
)
def test_the_blank_example_of_any_field_is_accepted(annotation):
    kind = type("Example", (Message,), {"__annotations__": {"field": annotation, "count": int}, "count": 3})
    assert decode_body(kind, json.loads(json.dumps(blank_body(kind)))).count == 3


SCRIPT = """from __future__ import annotations
from ds101 import Node, on
from ds101.labs import operate
from neighbor import Say

class Echo(Node):
    @on(Say)
    def say(self, request, client):
        self.send(client, request)

if __name__ == "__main__":
    operate(Echo, n=3)
    operate(Echo, requests=[Say("hello")])
"""
NEIGHBOR = "from ds101 import Message\nclass Say(Message):\n    text: str\n"


@pytest.mark.subprocess
@pytest.mark.needs("posix")
def test_ds101_run_serves_the_last_call_of_a_file(tmp_path):
    script = tmp_path / "echo.py"
    script.write_text(SCRIPT, encoding="utf-8")
    (tmp_path / "neighbor.py").write_text(NEIGHBOR, encoding="utf-8")
    log = tmp_path / "output.txt"
    command = [sys.executable, "-m", "ds101", "run", script]
    with log.open("wb") as output, subprocess.Popen(command, stdout=output, stderr=output) as run:
        try:
            urls = eventually(lambda: re.findall(r"http://\S+/n1/Say", log.read_text(encoding="utf-8")), LONG_TIMEOUT)
            assert urls, log.read_text(encoding="utf-8")
            (node,) = [psutil.Process(int(pid)) for pid in re.findall(r"PID (\d+)", log.read_text(encoding="utf-8"))]
            assert http(urls[0], '{"text": "hi"}') == (200, '{"type": "Say", "body": {"text": "hi"}}\n')
            run.send_signal(signal.SIGINT)
            assert run.wait(LONG_TIMEOUT) == 0
        finally:
            run.kill()
    assert survivors([node]) == []
    assert "To start the processes" not in log.read_text(encoding="utf-8")
    direct = subprocess.run([sys.executable, script], capture_output=True, encoding="utf-8", check=True)
    assert "ds101 run" in direct.stderr


@pytest.mark.subprocess
@pytest.mark.needs("posix")
def test_ds101_run_serves_a_lab_that_passes_its_class_to_operate(tmp_path):
    script = tmp_path / "solution.py"
    script.write_text(SCRIPT.partition("if __name__")[0] + "operate(Echo)\nraise SystemExit", encoding="utf-8")
    (tmp_path / "neighbor.py").write_text(NEIGHBOR + "    place: tuple[int, int]\n", encoding="utf-8")
    command = [sys.executable, "-m", "ds101", "run", "lab05", script]  # Like an instructor's lab, it has no service.
    with subprocess.Popen(command, stdout=subprocess.PIPE, encoding="utf-8") as run:
        try:
            *_, url, _, body = shlex.split(next(line for line in run.stdout if line.startswith("Send:")))
            assert http(url, body) == (200, '{"type": "Say", "body": {"text": "", "place": [0, 0]}}\n')
        finally:
            run.kill()


@pytest.mark.in_make_test("line 2")
@pytest.mark.subprocess
@pytest.mark.parametrize(("source", "message"), [("pass", "does not call operate"), ("\n1 / 0", "line 2")])
def test_ds101_run_explains_why_a_file_starts_nothing(tmp_path, source, message):
    (tmp_path / "chat.py").write_text(source, encoding="utf-8")
    command = [sys.executable, "-m", "ds101", "run", "chat.py"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, encoding="utf-8", check=False)
    assert result.returncode != 0
    assert message in result.stderr
    assert "Traceback" not in result.stderr
