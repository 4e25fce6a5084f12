"""`URL/any/KEY`, the address of a whole store in lab13 and lab14."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection
from urllib.parse import urlsplit

import pytest
from survivors import wait_until

from ds101 import Node, on
from ds101.labs import lab13, lab14
from ds101.labs.lab10.services import Pharmacy
from ds101.labs.lab13.services import ReplicatedBoxOffice
from ds101.labs.lab14.services import OwnStore
from ds101.panel.panel import Panel

pytestmark = pytest.mark.cluster


class Store(Node):
    """A store for lab13 in which only n2 serves, and which refuses the key `refused`."""

    @on(lab13.Request)
    def serve(self, request, client):
        if self.id != "n2" or request.key == "refused":
            self.send(client, lab13.NotLeader())
            return
        if request.value is not None:
            self.storage[request.key] = request.value
        self.send(client, lab13.Reply(self.storage.get(request.key)))


class CapstoneStore(Node):
    """A store for lab14, whose writes return the previous value."""

    @on(lab14.Get)
    def get(self, request, client):
        self.send(client, lab14.Reply(self.storage.get(request.key)))

    @on(lab14.Put)
    def put(self, request, client):
        self.send(client, lab14.Reply(self.storage.get(request.key)))
        self.storage[request.key] = request.value


@pytest.fixture
def start(start_panel, monkeypatch):
    """Provide a function that starts two nodes without the story's clients, and returns the panel and the history."""
    monkeypatch.setattr("ds101.panel.traffic.RETRY_DELAY", 0.01)

    def started(service=ReplicatedBoxOffice, part=Store):
        history = []

        class Quiet(service):
            size = 2
            clients = ()
            timeout = 30.0

            def began(self, query, operation):
                history.append(operation)
                super().began(query, operation)

        return start_panel(Panel(Quiet, [part])), history

    return started


def http(panel, path, body=None):
    address = urlsplit(panel.summary()["url"])
    with closing(HTTPConnection(address.netloc)) as connection:
        connection.request("GET" if body is None else "PUT", address.path + path, body)
        response = connection.getresponse()
        return response.status, response.read()


@pytest.mark.parametrize(("service", "part"), [(ReplicatedBoxOffice, Store), (OwnStore, CapstoneStore)])
def test_concurrent_clients_receive_their_exact_values(start, service, part):
    panel, history = start(service, part)

    def use(key, value):
        assert http(panel, f"any/{key}")[0] == 404
        assert http(panel, f"any/{key}", value) == (200, value)
        assert http(panel, f"any/{key}") == (200, value)

    with ThreadPoolExecutor() as pool:
        list(pool.map(use, "abcd", [b"", b"None", b'{"a": "it\'s"}\r\n', "é\x1b".encode()]))
    assert len({(operation.client, operation.request.number) for operation in history}) == len(history) == 12
    assert "any" in panel.summary()["targets"]


def test_all_attempts_are_one_operation_that_fails_only_if_none_arrived(start, monkeypatch):
    panel, history = start()
    assert http(panel, "any/a", b"1") == (200, b"1")
    wait_until(lambda: [mark[1:3] for mark in panel.summary()["marks"]] == [("n1", "refused"), ("n2", "served")])
    wait_until(lambda: "Your request to write a = 1 → n2: " in str(panel.summary()["news"]))
    assert "You asked any node to write a = 1." in str(panel.summary()["news"])
    monkeypatch.setattr("ds101.panel.traffic.ANY_TIMEOUT", 0.2)
    for index, node, consequence in [(1, "n2", b"may still take effect"), (0, "n1", b"had no effect")]:
        panel.handle({"act": ["crash", node]})
        wait_until(lambda index=index: panel.summary()["nodes"][index]["state"] == "crashed")
        if node == "n2":  # The first attempt must arrive, however few a slow machine makes.
            panel._deployment.traffic.server = "n1"
        status, text = http(panel, "any/a", b"2")
        assert (status, consequence in text, b"within 0.2 s" in text) == (504, True, True)
    assert [operation.outcome for operation in history] == ["ok", "info", "fail"]
    # A client whose request is still unanswered must not send another.
    assert history[1].client != history[2].client


def test_stop_ends_a_request_that_is_being_retried(start):
    panel, history = start()
    panel.service.timeout = 0.5  # An attempt that is in flight at the stop may wait for its timeout.
    with ThreadPoolExecutor() as pool:
        response = pool.submit(http, panel, "any/refused")
        wait_until(lambda: history)
        panel.handle({"stop": True})
        assert response.result()[0] == 502


def test_a_service_that_does_not_fail_over_has_no_such_address(start):
    panel, _ = start(Pharmacy)
    status, text = http(panel, "any/a")
    assert (status, text.startswith(b"Send your request to one of these nodes: n1, n2")) == (400, True)


@pytest.mark.parametrize(("name", "points_to_task"), [("Store", True), ("CompactStore", False)])
def test_the_storage_limit_points_to_compaction_unless_the_class_has_it(start, monkeypatch, name, points_to_task):
    panel, _ = start(part=type("Mine", (type(name, (Store,), {}),), {}))
    monkeypatch.setattr("ds101.panel.deployment.MAX_MEGABYTES", -1)
    wait_until(lambda: "storage" in panel.summary()["ended"])
    assert ("Task 4" in panel.summary()["ended"]) == points_to_task
