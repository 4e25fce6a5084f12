"""What a running service keeps does not grow with the number of its requests, and it names the handlers that do."""

import gc
import weakref

import pytest
from survivors import wait_until

from ds101 import Message, Node, on
from ds101.cluster.private_process import COSTLY_BYTES, COSTLY_MESSAGES
from ds101.cluster.reports import COSTLY_RUNS
from ds101.event import Event
from ds101.labs import lab10
from ds101.labs.lab10.services import Pharmacy
from ds101.labs.lab13.services import ReplicatedBoxOffice
from ds101.labs.services.stores import RECENT
from ds101.live.replicated_logs import MAX_KEPT
from ds101.panel.own_service import own_service
from ds101.panel.panel import Panel
from ds101.world.client import PendingCall


class Keep(Message):
    pass


class Store(Node):
    """A store for lab10 that refuses every other write, and never answers `Keep`, although it could."""

    def start(self):
        self.writes = 0
        self.callers = []

    @on(lab10.Write)
    def write(self, _, client):
        self.writes += 1
        self.send(client, lab10.Done() if self.writes % 2 else lab10.Unavailable())

    @on(Keep)
    def keep(self, _, client):
        self.callers.append(client)


class Copy(Message):
    text: str


class Hoarder(Node):
    """A store for lab10 that never answers a read. A write's key names its cost, and its value the size."""

    @on(lab10.Write)
    def write(self, request, client):
        size = int(request.value)
        if request.key == "store":
            self.storage["all"] = "x" * size
        elif request.key == "send":
            self.send(self.id, Copy("x" * size))
        else:
            for _ in range(min(size, COSTLY_MESSAGES)):
                self.send(self.id, Copy(""))
        self.send(client, lab10.Done())

    @on(Copy, lab10.Read)
    def ignore(self, message, sender):
        pass


@pytest.fixture
def start(start_panel):
    def started(service, parts, **settings):
        return start_panel(Panel(type("Quiet", (service,), {"size": 1, "clients": (), **settings}), parts))

    return started


@pytest.mark.cluster
@pytest.mark.parametrize("is_own", [False, True])
def test_old_requests_are_forgotten_and_their_client_is_reused(start, monkeypatch, is_own):
    operations, clients = [], set()
    invoke = PendingCall.invoke

    def watched_invoke(call):
        operations.append(weakref.ref(call.operation))
        clients.add(call.operation.client)
        invoke(call)

    def began(self, query, operation):
        operations.append(weakref.ref(operation))
        service.began(self, query, operation)

    monkeypatch.setattr(PendingCall, "invoke", watched_invoke)
    service = own_service(Store, 1, (), True) if is_own else Pharmacy
    panel = start(service, [] if is_own else [Store], began=began, timeout=30.0)
    for _ in range(100):
        panel.answer("n1", *(("Write", '{"key": "k", "value": "v"}') if is_own else ("k", "v")))

    def kept():
        gc.collect()
        return sum(operation() is not None for operation in operations)

    assert (len(operations), len(clients)) == (200, 1)
    wait_until(lambda: kept() <= 2 * RECENT + 2)


@pytest.mark.cluster
def test_only_the_latest_calls_wait_for_a_late_reply(start, monkeypatch):
    monkeypatch.setattr("ds101.panel.traffic.MAX_OPEN_CALLS", 2)
    panel = start(own_service(Store, 1, (), True), [], timeout=0.01)
    for _ in range(5):
        wait_until(lambda: "If one comes" in panel.answer("n1", "Keep", None).text)
    assert len(panel._deployment._cluster.clients._calls) == 2


@pytest.mark.cluster
@pytest.mark.parametrize(
    ("key", "cost"),
    [("store", "writes over 50 kB to self.storage"), ("send", "sends over 50 kB"), ("many", "sends over 100 messages")],
)
def test_a_handler_that_is_costly_again_and_again_is_named_on_the_page_and_in_a_timeout(start, monkeypatch, key, cost):
    monkeypatch.setattr("ds101.panel.deployment.WINDOW", 1e6)
    panel = start(Pharmacy, [Hoarder], timeout=30.0, growth_advice=lambda *_: "Keep less.")
    deployment = panel._deployment
    for size in [1] * COSTLY_RUNS + [COSTLY_BYTES] * (COSTLY_RUNS - 1):
        panel.answer("n1", key, str(size))
    assert deployment.slowdown() == ""
    panel.answer("n1", key, str(COSTLY_BYTES))
    wait_until(lambda: panel.summary()["notice"])
    notice = panel.summary()["notice"]
    assert notice.startswith(f"The handler for Write {cost} at a time.")
    assert notice.endswith("Keep less.")
    monkeypatch.setattr(panel.service, "timeout", 0.01)
    answer = panel.answer("n1", key, None)
    assert (answer.status, answer.body) == ("timeout", f"{answer.text}\n{notice}\n")
    monkeypatch.setattr("ds101.panel.deployment.WINDOW", 0)
    assert deployment.slowdown() == ""


def test_the_row_of_a_raft_node_follows_a_long_log_without_keeping_it():
    service = ReplicatedBoxOffice()
    service.observe(Event("n1.0", "start", 0.0, "n1", 0))
    for index in [*range(2 * MAX_KEPT), *range(10**6, 10**6 + 5)]:
        entry = {"term": 1, "request": {"body": {"key": f"k{index % 10}", "value": "v"}}}
        body = {"term": 1, "leader_commit": index, "prev_log_index": index, "entries": [entry]}
        service.observe(Event(f"n1.{index}", "send", 0.0, "n1", 1, type="AppendEntries", body=body))
        assert len(service._logs.replicas["n1"].entries) <= MAX_KEPT
    assert [(chip.text, chip.is_solid) for chip in service.chips("n1")] == [(f"k{n}", n < 4) for n in range(5)]
