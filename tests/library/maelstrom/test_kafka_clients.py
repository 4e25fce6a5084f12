"""The clients and the final polls of the kafka workload, against servers that run in this process."""

from collections import Counter, defaultdict
from itertools import count, cycle
from random import Random

import pytest

from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.services import SERVICES
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.kafka import Kafka
from ds101.verdict import Verdict

MAX_FINAL_REQUESTS = 10_000


class Server:
    """Correct logs that all nodes share."""

    def __init__(self, first=0, gap=1, batch=3):
        self.first, self.gap, self.batch = first, gap, batch
        self.logs, self.committed = defaultdict(list), {}

    def handle(self, node, request):
        match request.type:
            case "send":
                log = self.logs[request["key"]]
                log.append([self.first + self.gap * len(log), request["msg"]])
                return Body("send_ok", offset=log[-1][0])
            case "poll":
                return Body("poll_ok", msgs={key: self.read(node, key, at) for key, at in request["offsets"].items()})
            case "commit_offsets":
                self.committed |= request["offsets"]
                return Body("commit_offsets_ok")
        return Body("list_committed_offsets_ok", offsets={key: self.committed.get(key, 0) for key in request["keys"]})

    def read(self, node, key, start):
        return [pair for pair in self.logs[key] if pair[0] >= start][: self.batch]


class Stale(Server):
    """Only every tenth read returns anything."""

    def __init__(self):
        super().__init__(batch=1)
        self.reads = count()

    def read(self, node, key, start):
        return [] if next(self.reads) % 10 else super().read(node, key, start)


class Sharded(Server):
    """Only one node serves each key."""

    def read(self, node, key, start):
        return super().read(node, key, start) if node == f"n{int(key) % 2}" else None


class OffsetsInSeqKv(Server):
    """The latest commit overwrites the others, and listings are stale."""

    def __init__(self):
        super().__init__()
        self.store = SERVICES["seq-kv"](Random(0))

    def handle(self, node, request):
        if request.type == "commit_offsets":
            for key, offset in request["offsets"].items():
                self.store.handle(node, Body("write", key=key, value=offset))
        if request.type != "list_committed_offsets":
            return super().handle(node, request)
        offsets = {key: self.store.handle(node, Body("read", key=key)).get("value", 0) for key in request["keys"]}
        return Body("list_committed_offsets_ok", offsets=offsets)


def run(handle, handle_final=None, requests=300, final_phases=1):
    settings = Settings("kafka", (), node_count=2, concurrency=4, rate=100)
    workload, clock = Kafka(settings), count()

    def call(handler, client, node, request):
        reply = handler(node, request)
        outcome = "info" if reply is None else "fail" if reply.is_definite_error else "ok"
        return Operation(client, node, request, next(clock), next(clock), outcome, reply)

    history, final, replies = [], [], {}
    clients = cycle([(f"c{number}", f"n{number % 2}", workload.requests(f"c{number}")) for number in range(4)])
    for _, (client, node, generator) in zip(range(requests), clients, strict=False):
        history.append(call(handle, client, node, generator.send(replies.get(client))))
        replies[client] = history[-1].reply
    workload.prepare_final_phase(History(history))
    for node in settings.nodes * final_phases:
        if node == "n0":
            history, final = history + final, []
        generator, reply = workload.final_requests(node), None
        with pytest.raises(StopIteration):  # noqa: PT012
            for _ in range(MAX_FINAL_REQUESTS):
                final.append(call(handle_final or handle, f"final-{node}", node, generator.send(reply)))
                reply = final[-1].reply
    findings = workload.check(History(history), History(final))
    return history, {finding.name: finding.result.verdict for finding in findings}


@pytest.mark.parametrize(
    "make_server",
    [
        Server,
        lambda: Server(first=1, batch=1),
        lambda: Server(10**18, 10**15, batch=100),
        Stale,
        Sharded,
        OffsetsInSeqKv,
    ],
)
def test_correct_servers_of_different_designs_pass(make_server):
    _, verdicts = run(make_server().handle)
    assert set(verdicts.values()) == {Verdict.HOLDS}


@pytest.mark.parametrize(("forgetful_nodes", "listed"), [(["n1"], Verdict.HOLDS), (["n0", "n1"], Verdict.INCONCLUSIVE)])
def test_a_node_that_lists_no_commits_fails_only_the_extra_check(forgetful_nodes, listed):
    server = Server()

    def handle(node, request):
        if request.type == "list_committed_offsets" and node in forgetful_nodes:
            return Body("list_committed_offsets_ok", offsets={})
        return server.handle(node, request)

    _, verdicts = run(handle)
    assert verdicts.pop("no lost commits") is Verdict.BROKEN
    assert verdicts.pop("committed offsets") is listed
    assert set(verdicts.values()) == {Verdict.HOLDS}


def test_about_half_of_the_polls_lead_to_a_commit():
    history, _ = run(Server(batch=100).handle, requests=3000)
    counts = Counter(operation.request.type for operation in history)
    assert 0.4 < counts["commit_offsets"] / counts["poll"] < 0.6


def test_a_repeated_final_phase_waits_for_every_message_again():
    _, verdicts = run(Stale().handle, requests=200, final_phases=2)
    assert set(verdicts.values()) == {Verdict.HOLDS}


def test_requests_have_the_form_that_maelstrom_sends():
    history, _ = run(Server(first=5, gap=2).handle, requests=1000)
    messages, last_polled, next_commit = defaultdict(list), {}, {}
    for operation in history:
        request, client = operation.request, operation.client
        assert next_commit.pop(client, None) == (request["offsets"] if request.type == "commit_offsets" else None)
        if request.type == "send":
            messages[request["key"]].append(request["msg"])
        elif request.type == "poll":
            assert all(at in (0, last_polled.get((client, key), -1) + 1) for key, at in request["offsets"].items())
            if last := {key: pairs[-1][0] for key, pairs in operation.reply["msgs"].items() if pairs}:
                next_commit[client] = last
                last_polled |= {(client, key): offset for key, offset in last.items()}
    assert all(key.isdigit() and sent == list(range(1, len(sent) + 1)) for key, sent in messages.items())
    assert max(map(len, messages.values())) == 16
    assert any(len(operation.request["offsets"]) > 1 for operation in history if operation.request.type == "poll")


def polls_return(pairs):
    def handle(node, request):
        if request.type != "poll":
            return Body("list_committed_offsets_ok", offsets={})
        return Body("poll_ok", msgs={key: pairs(start) for key, start in request["offsets"].items()})

    return handle


@pytest.mark.parametrize(
    ("handle_final", "name", "verdict"),
    [
        (polls_return(lambda start: []), "no lost messages", Verdict.BROKEN),
        (polls_return(lambda start: [[0, 1]]), "monotonic offsets", Verdict.BROKEN),
        (polls_return(lambda start: [[start, start + 1]]), "no lost messages", Verdict.HOLDS),
        (polls_return(lambda start: [[start, -start]]), "no phantom messages", Verdict.BROKEN),
        (polls_return(lambda start: [[start + 99, 1]]), "no duplicates", Verdict.BROKEN),
        (polls_return(lambda start: [["0", {}]]), "well-formed replies", Verdict.BROKEN),
        (lambda node, request: Body("error", code=11), "no lost messages", Verdict.INCONCLUSIVE),
        (lambda node, request: None, "no lost messages", Verdict.INCONCLUSIVE),
    ],
)
def test_final_polls_end_whatever_the_nodes_return(handle_final, name, verdict):
    _, verdicts = run(Server().handle, handle_final, requests=100)
    assert verdicts[name] is verdict


@pytest.mark.parametrize("reply", [None, Body("poll_ok", msgs=3), Body("send_ok"), Body("error", code=11)])
def test_clients_survive_any_reply(reply):
    _, verdicts = run(lambda node, request: reply, requests=50)
    assert Verdict.HOLDS not in verdicts.values()
