"""The final reads of the transaction workloads, against replicas that run in this process."""

from collections import defaultdict
from itertools import count, cycle, islice
from random import Random

import pytest
from maelstrom_histories import workload

from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.services import SERVICES
from ds101.maelstrom.workloads.convergence import KEYS_PER_GROUP, KEYS_PER_READ, MAX_REPEATED_READS
from ds101.verdict import Verdict

NODES = ("n0", "n1", "n2")
WORKLOADS = ["txn-rw-register", "txn-list-append"]


class Replicas:
    """Each write is applied on the nodes that a function of its origin and its number chooses."""

    def __init__(self, destinations):
        self.destinations, self.numbers, self.data = destinations, count(), defaultdict(dict)

    def execute(self, node, f, key, value):
        if f == "r":
            return self.data[node].get(key)
        for other in self.destinations(node, next(self.numbers)):
            self.data[other][key] = value if f == "w" else [*self.data[other].get(key, []), value]
        return value


def in_service(name, seed):
    store = SERVICES[name](Random(seed))
    return lambda node, f, key, value: store.handle(
        node, Body("read" if f == "r" else "write", key=key, value=value)
    ).get("value", value)


def run(execute, name="txn-rw-register", nodes=NODES, length=150, outcomes=("ok",), final_outcome="ok", **settings):
    """Return the extra finding and the final reads, which the nodes take turns to answer."""
    tested = workload(name, node_count=len(nodes), consistency_models=("read-uncommitted",), **settings)
    clock = count()

    def call(node, request, outcome):
        steps = [[f, key, execute(node, f, key, value)] for f, key, value in request["txn"]]
        reply = Body("txn_ok", txn=steps) if outcome == "ok" else None
        return Operation(f"c-{node}", node, request, next(clock), next(clock), outcome, reply)

    history = History(map(call, cycle(nodes), islice(tested.requests("c1"), length), cycle(outcomes)))
    tested.prepare_final_phase(history)
    final, readers = [], [(node, tested.final_requests(node), None) for node in nodes]
    for node, requests, reply in readers:
        try:
            final.append(call(node, requests.send(reply), final_outcome))
        except StopIteration:
            continue
        readers.append((node, requests, final[-1].reply))
    (finding,) = [finding for finding in tested.check(history, History(final)) if finding.is_extra]
    return finding, final


@pytest.mark.parametrize("name", WORKLOADS)
@pytest.mark.parametrize("outcomes", [("ok",), ("ok", "info")])
def test_replicas_that_get_every_write_agree(name, outcomes):
    finding, _ = run(Replicas(lambda *_: NODES).execute, name, outcomes=outcomes)
    assert finding.result.verdict is Verdict.HOLDS


@pytest.mark.parametrize("service", ["seq-kv", "lww-kv"])
def test_stale_reads_of_a_service_are_repeated_until_they_agree(service):
    for seed in range(15):
        finding, _ = run(in_service(service, seed), seed=seed)
        assert finding.result.verdict is Verdict.HOLDS, finding.result.text()


@pytest.mark.parametrize("name", WORKLOADS)
@pytest.mark.parametrize(
    ("destinations", "nodes", "headline"),
    [
        (lambda node, number: [node], NODES, "No node ever saw another node's write."),
        (lambda node, number: [], NODES, "An acknowledged write was lost."),
        (lambda node, number: [], NODES[:1], "An acknowledged write was lost."),
        (lambda node, number: [node] if 50 < number < 100 else NODES, NODES, "The replicas ended with different"),
    ],
    ids=["no replication", "no storage", "no storage on one node", "no retries after a partition"],
)
def test_each_kind_of_disagreement_has_its_own_message(name, destinations, nodes, headline):
    finding, _ = run(Replicas(destinations).execute, name, nodes)
    assert finding.result.verdict is Verdict.BROKEN
    assert finding.result.headline.startswith(headline)
    assert finding.operations


@pytest.mark.parametrize("lost", [0, 100, 101, 102, 700])
def test_the_final_reads_find_a_single_unreplicated_write_among_many_keys(lost):
    replicas = Replicas(lambda node, number: [node] if number == lost else NODES)
    finding, _ = run(replicas.execute, length=1000, max_writes_per_key=1)
    assert finding.result.verdict is Verdict.BROKEN


def test_the_final_reads_are_bounded_if_no_key_agrees():
    replicas = Replicas(lambda node, number: [node])
    finding, final = run(replicas.execute, length=1000, max_writes_per_key=1)
    assert finding.result.verdict is Verdict.BROKEN
    keys = next(replicas.numbers)
    assert keys > 4 * KEYS_PER_GROUP
    assert len(final) <= len(NODES) * (keys // KEYS_PER_READ + 1 + MAX_REPEATED_READS)


@pytest.mark.parametrize("service", ["seq-kv", "lww-kv"])
def test_many_keys_in_a_service_with_stale_reads_agree(service):
    finding, _ = run(in_service(service, 1), length=1000, max_writes_per_key=1)
    assert finding.result.verdict is Verdict.HOLDS, finding.result.text()


def test_unanswered_final_reads_are_inconclusive():
    finding, final = run(Replicas(lambda *_: []).execute, final_outcome="info")
    assert finding.result.verdict is Verdict.INCONCLUSIVE
    assert len(final) == len(NODES)
