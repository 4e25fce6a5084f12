"""A student's solution as a service: `ds101 run`, the limits of a panel, and its live checks."""

import os
import re
import signal
import socket
import subprocess
import sys
import threading
from contextlib import closing
from http.client import HTTPConnection
from urllib.parse import quote, urlsplit

import psutil
import pytest
from paths import ROOT
from survivors import LONG_TIMEOUT, eventually, refuses, survivors, wait_until

from ds101 import Message, Mistake, Node, on
from ds101.event import Event
from ds101.history import Operation
from ds101.labs import NotYet, operate
from ds101.labs.lab10 import Done, Read, Refused, Value, Write
from ds101.labs.lab10.services import Pharmacy
from ds101.labs.lab12.services import Election
from ds101.labs.services.service import Query
from ds101.panel import api
from ds101.panel.backlog import MAX_LINE_LENGTH, MAX_LINES, Backlog
from ds101.panel.deployment import PrivateCluster


class ConsistentStore(Node):
    """A store without replication, which is enough for one node's requests."""

    @on(Read)
    def read(self, request, client):
        self.send(client, Value(self.storage.get(request.key)))

    @on(Write)
    def write(self, request, client):
        self.storage[request.key] = request.value
        self.send(client, Done())


def http(url, body=None):
    address = urlsplit(url)
    with closing(HTTPConnection(address.netloc)) as connection:
        connection.request("GET" if body is None else "POST", address.path, body)
        response = connection.getresponse()
        return response.status, response.read().decode()


@pytest.fixture
def start(start_panel):
    return lambda part=ConsistentStore, **options: start_panel(operate("lab10", part, **options).panel)


@pytest.mark.extended
@pytest.mark.subprocess
@pytest.mark.needs("posix")
def test_a_value_written_from_a_terminal_survives_its_leader(tmp_path):
    (notebook,) = ROOT.glob("solutions/lab13-*/lab13-*.ipynb")
    log = tmp_path / "output.txt"

    def printed(pattern):
        matches = eventually(lambda: re.findall(pattern, log.read_text(encoding="utf-8")), LONG_TIMEOUT)
        assert matches, log.read_text(encoding="utf-8")
        return matches

    command = [sys.executable, "-m", "ds101", "run", "lab13", notebook]
    environment = os.environ | {"DS101_START_METHOD": "spawn"}
    with log.open("wb") as output, subprocess.Popen(command, stdout=output, stderr=output, env=environment) as run:
        try:
            (url,) = printed(r"Write: curl .*(http://\S+/)n\d/C12 -d mine")
            nodes = {name: psutil.Process(int(pid)) for name, pid in printed(r"(n\d)  PID (\d+)  127.0.0.1:\d+")}

            def served(body=None):
                replies = (http(f"{url}{name}/C12", body) for name in nodes)
                return next((text for status, text in replies if status == 200), None)

            leader = eventually(lambda: served(b"\x1b[2Jada"), LONG_TIMEOUT)[:2]
            nodes[leader].kill()
            printed(rf"{leader} \(PID {nodes[leader].pid}\) was killed from outside")
            assert eventually(served, LONG_TIMEOUT).endswith("Reply(value='\\x1b[2Jada')\n")
            assert http(printed(r"Store: (\S+)")[0]) == (200, "\x1b[2Jada")
            run.send_signal(signal.SIGINT)
            assert run.wait(LONG_TIMEOUT) == 0
        finally:
            run.kill()
    assert survivors(nodes.values()) == []
    assert b"\x1b" not in log.read_bytes()


CHATTY = """
from ds101 import Node, on
from ds101.labs.lab10 import Read, Write

class ConsistentStore(Node):
    def start(self):
        if self.id == "n1":
            for _ in range(3000):
                print("again")
            print("last line")

    @on(Read)
    def read(self, request, client): ...

    @on(Write)
    def write(self, request, client): ...
"""


@pytest.mark.subprocess
def test_the_terminal_shows_every_line_of_a_burst_even_if_they_are_equal(tmp_path):
    source = tmp_path / "chatty.py"
    source.write_text(CHATTY, encoding="utf-8")
    log = tmp_path / "output.txt"
    command = [sys.executable, "-m", "ds101", "run", "lab10", source]
    with log.open("wb") as output, subprocess.Popen(command, stdout=output, stderr=output) as run:
        try:
            wait_until(lambda: b"n1 | last line" in log.read_bytes(), LONG_TIMEOUT)
        finally:
            run.kill()
    assert log.read_bytes().count(b"n1 | again") == 3000


def test_a_backlog_says_what_it_leaves_out():
    backlog = Backlog()
    for number in range(MAX_LINES + 2):
        backlog.add(str(number))
    assert backlog.take()[:2] == ["... (2 lines left out)", "2"]
    backlog.add("x" * (MAX_LINE_LENGTH + 3))
    assert backlog.take() == ["x" * MAX_LINE_LENGTH + "... (3 more characters)"]


@pytest.mark.cluster
def test_stop_during_the_start_is_not_reported_as_an_error(monkeypatch):
    closed = threading.Event()
    starting_threads = []
    close = PrivateCluster.close

    def start_too_late(_):
        starting_threads.append(threading.current_thread())
        closed.wait(LONG_TIMEOUT)
        raise Mistake("The cluster has been closed.")

    def close_slowly(cluster):
        close(cluster)
        if not closed.is_set():  # The starting thread fails and finishes before the user's Stop does.
            closed.set()
            starting_threads[0].join(LONG_TIMEOUT)

    monkeypatch.setattr(PrivateCluster, "start", start_too_late)
    monkeypatch.setattr(PrivateCluster, "close", close_slowly)
    panel = operate("lab10", ConsistentStore).panel
    panel.handle({})
    wait_until(lambda: starting_threads)
    summary = panel.handle({"stop": True})
    panel.close("The test has ended.")
    assert (summary["ended"], summary["error"]) == ("You have stopped the processes.", "")


def test_a_cell_that_no_page_displays_starts_nothing():
    output = operate("lab10", ConsistentStore)
    assert output._repr_mimebundle_() == operate("lab10", ConsistentStore)._repr_mimebundle_()
    assert output.panel.summary().keys().isdisjoint({"url", "nodes"})


@pytest.mark.parametrize(("lab", "part"), [("lab01", ConsistentStore), ("lab10", Node), ("lab13", "Store")])
def test_operate_rejects_a_class_without_a_service(lab, part):
    with pytest.raises(Mistake, match="has no service"):
        operate(lab, part)


@pytest.mark.cluster
def test_only_a_valid_request_with_the_secret_reaches_a_node(start):
    summary = start().summary()
    url = summary["url"]
    key = quote("é /?", safe="")
    wait_until(lambda: http(f"{url}n1/{key}", "ü".encode())[0] == 200)
    assert http(f"{url[:-2]}x/n1/{key}", b"other")[0] == 403
    for node, value in [("n9", b"other"), ("n1", b"\xff"), ("n1", b"x" * 201)]:
        assert http(f"{url}{node}/{key}", value)[0] == 400
    with socket.create_connection(("127.0.0.1", summary["nodes"][0]["port"])) as plain:
        plain.sendall('{"type": "Write", "body": {"key": "é /?", "value": "other"}}\n'.encode())
        assert b"only its own cluster" in plain.recv(1000)
    wait_until(lambda: http(f"{url}n1/{key}") == (200, "n1: Value(value='ü')\n"))
    operate("lab10", ConsistentStore)
    assert refuses(urlsplit(url).port)


@pytest.mark.cluster
def test_the_processes_stop_at_the_storage_limit_and_can_start_again(start, monkeypatch):
    panel = start()
    processes = [psutil.Process(node["pid"]) for node in panel.summary()["nodes"]]
    with monkeypatch.context() as patch:
        patch.setattr("ds101.panel.deployment.MAX_MEGABYTES", 0)
        wait_until(lambda: "storage" in panel.handle({})["ended"])
    assert survivors(processes) == []
    panel.handle({"start": True})
    wait_until(lambda: panel.summary().get("server") and not panel.summary()["ended"])


@pytest.mark.cluster
@pytest.mark.needs("posix")
def test_the_buttons_pause_resume_and_restart_a_node_and_the_news_says_what_it_remembers(start):
    class OneDisk(ConsistentStore):
        @on(Write)
        def write(self, request, client):
            if self.id == "n1":
                super().write(request, client)

    panel = start(OneDisk)

    def press(action, index, state):
        panel.handle({"act": [action, f"n{index + 1}"]})
        wait_until(lambda: panel.summary()["nodes"][index]["state"] == state)
        return next(text for _, text in reversed(panel.summary()["news"]) if text.startswith("You"))

    process = psutil.Process(panel.summary()["nodes"][0]["pid"])
    press("pause", 0, "paused")
    wait_until(lambda: process.status() == psutil.STATUS_STOPPED)
    assert press("resume", 0, "running") == "You resumed n1."
    wait_until(lambda: panel.answer("n1", "x", "kept")[0] == "served")
    for index, memory in enumerate(["only its self.storage.", "nothing, because it had stored nothing on disk."]):
        press("crash", index, "crashed")
        assert press("restart", index, "running").endswith(f"It remembers {memory}")


@pytest.mark.cluster
def test_unfinished_code_is_reported_with_its_line(start):
    class Unfinished(ConsistentStore):
        def start(self):
            raise NotYet

    line = Unfinished.start.__code__.co_firstlineno + 1
    assert re.search(rf"write Unfinished.start.*\b{line}\b", start(Unfinished).summary()["error"], re.S)


@pytest.mark.cluster
def test_a_client_ignores_the_students_own_messages_as_it_does_in_the_checks(start):
    class Wait(Message):
        pass

    class Talkative(ConsistentStore):
        @on(Read)
        def read(self, request, client):
            self.send(client, Wait())
            super().read(request, client)

    panel = start(Talkative)
    wait_until(lambda: panel.answer("n1", "x", None)[:2] == ("served", "n1: Value(value=None)"))
    wait_until(lambda: "sent Wait to a client" in panel.summary()["notice"])


@pytest.mark.cluster
def test_a_wrong_type_and_a_second_error_are_shown_and_only_the_form_changes_its_reply(start):
    class Buggy(ConsistentStore):
        @on(Read)
        def read(self, request, client):
            if request.key.endswith("error"):
                raise ValueError(request.key)
            self.send(client, Done() if request.key == "mine" else Refused())

    panel = start(Buggy)
    wait_until(lambda: panel.answer("n1", "other", None).status == "refused")
    assert panel.summary()["notice"] == ""
    panel.handle({"ask": ["n1", "mine", None]})
    wait_until(lambda: "n1 answered Read with Done" in panel.summary()["notice"])
    for node, key in [("n2", "first error"), ("n3", "second error")]:
        panel.answer(node, key, None)
        wait_until(lambda key=key: f"ValueError: {key}" in panel.summary()["error"])
    wait_until(lambda: "ValueError: first error" in str(panel.summary()["news"]))
    assert panel.summary()["reply"] == "n1: Done(), which is the wrong type of reply"


@pytest.mark.cluster
def test_the_processes_end_once_no_page_answers(monkeypatch):
    output = operate("lab10", ConsistentStore)
    roll_calls = []

    class Page:
        ident = "page"
        is_present = True

        def connect(self, _, handler):
            self.request = handler
            return self

        def send(self, content):
            if "rollCall" in content and self.is_present:
                self.request({"present": True})
                roll_calls.append(content)

    page = Page()
    monkeypatch.setattr("ds101.live.link._transport", page.connect)
    monkeypatch.setattr(api, "_cell_is_running", threading.Event())
    for name, seconds in {"PUSH_INTERVAL": 0.01, "ROLL_CALL_AFTER": 0.01, "ABANDONED_AFTER": 0.05}.items():
        monkeypatch.setattr(api, name, seconds)
    output._repr_mimebundle_()
    port = urlsplit(page.request({})["url"]).port
    page.request({"hidden": True})
    wait_until(lambda: len(roll_calls) > 10 and "nodes" in output.panel.summary())
    assert not output.panel.summary()["ended"]
    processes = [psutil.Process(node["pid"]) for node in output.panel.summary()["nodes"]]
    page.is_present = False
    wait_until(lambda: "no page" in output.panel.summary()["ended"] and refuses(port))
    assert survivors(processes) == []


@pytest.mark.cluster
@pytest.mark.slow
def test_a_handler_that_never_returns_is_reported(start, monkeypatch):
    class Stuck(ConsistentStore):
        @on(Write)
        def write(self, request, client):
            threading.Event().wait()

    monkeypatch.setattr("ds101.panel.deployment.MAX_SILENCE", 0.3)
    panel = start(Stuck)
    wait_until(lambda: any("n1 is not responding" in text for _, text in panel.summary()["news"]))


def test_a_port_that_is_in_use_is_reported(start):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        assert "is not available" in start(port=taken.getsockname()[1]).summary()["error"]


def test_an_unanswered_write_may_take_effect_late_but_may_not_be_undone():
    store = Pharmacy()
    requests = [("new", "info", None), *[(None, "ok", Value(value)) for value in [None] * 50 + ["new", None]]]
    for time, (value, outcome, reply) in enumerate(requests):
        assert not store.violation
        query = Query("ada", time + 1, "rx", value)
        operation = Operation("ada", "n1", store.call("n1", query).request, time, time + 0.5, outcome, reply)
        store.began(query, operation)
        store.ended(query, operation)
        store.check()
    assert store.violation == [
        "Wrong answer: At 52.5 s, n1 answered a read of rx with Value(value=None).",
        "That contradicts an earlier answer. At 51.5 s, n1 answered a read of rx with Value(value='new').",
    ]


def test_two_leaders_conflict_only_within_a_term():
    election = Election()
    for time, (node, term) in enumerate([("n1", 3), ("n2", 4), ("n1", 3), ("n4", 3)]):
        assert not election.violation
        election.observe(Event(str(time), "send", time, node, time, type="Heartbeat", body={"term": term}))
    assert re.findall(r"n\d", " ".join(election.violation)) == ["n4", "n1"]
    assert re.findall(r"n\d", repr(election.diagram)) == ["n1", "n4"]
