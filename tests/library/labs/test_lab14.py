"""The checks of lab14, on handwritten runs and tiny nodes."""

import re
from dataclasses import replace
from html import unescape
from random import Random

import pytest
from lab_notebooks import released

from autograder.builder.navigation import without_guidance
from autograder.mutants import reference
from ds101 import Call, Message, Timer, on
from ds101.history import History, Operation
from ds101.labs import judge
from ds101.labs.lab14 import CompareAndSet, Get, Move, Put, Redirect, Replica, Reply, Request, analysis
from ds101.labs.lab14.analysis import (
    Figure,
    check_availability,
    check_deletion,
    check_growth,
    check_safety,
    measure_load,
    measure_reads,
    measure_recovery,
)
from ds101.labs.lab14.harness import SearchState, StateSearched, nodes_of
from ds101.labs.lab14.properties import NOT_CORRECT, cheap_reads
from ds101.labs.lab14.scenarios import churn_director, systems
from ds101.labs.lab14.scenarios.systems import AUDITOR, grouped_nodes, keys_of, retried
from ds101.labs.specification import find_lab
from ds101.labs.stages.analysis.state_size import Measure, Measured
from ds101.model.messages import TypeRegistry
from ds101.trials import Adversary, Run, TraceBuilder, Trial
from ds101.trials.run import Audit
from ds101.trials.scripts.script import Timers
from ds101.verdict import Verdict

HOLDS, BROKEN, INCONCLUSIVE = Verdict.HOLDS, Verdict.BROKEN, Verdict.INCONCLUSIVE
NODES = ("n1", "n2", "n3")
KEY = keys_of(0)[0]  # Group a begins with this key's shard.


class Copy(Message):
    value: str


class Copied(Message):
    pass


class Tiny(Replica):
    """A store that is correct for one client without faults. A write sends one message to each other member."""

    @on(Put)
    def put(self, request, client):
        self.send(client, Reply(self.storage.get("value")))
        self.storage["value"] = request.value
        self.broadcast(Copy(request.value))

    @on(Get)
    def get(self, request, client):
        self.send(client, Reply(self.storage.get("value")))

    @on(Copy)
    def keep(self, copy, sender):
        self.storage["value"] = copy.value


class Wasteful(Tiny):
    """A store whose reads cost one storage write at each node, and two messages to each other node."""

    @on(Get)
    def get(self, request, client):
        self.storage["reads"] = request.number
        self.client = client
        self.broadcast(Copy(self.storage.get("value", "")))

    @on(Copy)
    def keep(self, copy, sender):
        super().keep(copy, sender)
        self.send(sender, Copied())

    @on(Copied)
    def finish(self, copied, sender):
        if client := getattr(self, "client", None):
            self.send(client, Reply(self.storage.get("value")))
        self.client = None


def run_of(*exchanges, nodes=NODES, **fields) -> Run:
    """Build a run of a replicated store. Each exchange is a request, its response, and optionally the node."""
    operations = []
    for index, (request, response, *node) in enumerate(exchanges):
        client = getattr(request, "client", "inspector")
        outcome = "info" if response is None else "ok"
        operations.append(Operation(client, (*node, nodes[0])[0], request, index, index + 0.5, outcome, response))
    replicated = Trial(None, workload={"ada": [retried(Put("ada", 1, "x", "a"), nodes[0])]}, seconds=1.0)
    run = replicated.run(dict.fromkeys(nodes, Tiny))
    return replace(run, history=History(operations), **fields)


# Linearizability

WRITE = (Put("ada", 1, "x", "a"), Reply(None))


def read(value, number=1):
    return Get("eve", number, "x"), Reply(value)


@pytest.mark.parametrize(
    ("exchanges", "verdict"),
    [
        ([WRITE, read("a")], HOLDS),
        ([WRITE, read(None)], BROKEN),
        ([WRITE, (Put("bob", 1, "x", "b"), Reply("a")), read("b")], HOLDS),
        ([WRITE, (Put("bob", 1, "x", "b"), Reply("b"))], BROKEN),
        ([WRITE, (CompareAndSet("bob", 1, "x", "a", "b"), Reply("a")), read("b")], HOLDS),
        ([WRITE, (CompareAndSet("bob", 1, "x", "a", "b"), Reply("a")), read("a")], BROKEN),
        ([WRITE, (CompareAndSet("bob", 1, "x", None, "b"), Reply("a")), read("a")], HOLDS),
        ([WRITE, (CompareAndSet("bob", 1, "x", None, "b"), Reply("a")), read("b")], BROKEN),
        ([(CompareAndSet("bob", 1, "x", None, ""), Reply(None)), read("")], HOLDS),
        ([(CompareAndSet("bob", 1, "x", "", "b"), Reply(None)), read("b")], BROKEN),
        ([WRITE, (Get("eve", 1, "y"), Reply("a"))], BROKEN),
    ],
)
def test_every_request_returns_the_value_that_its_key_had_just_before(exchanges, verdict):
    assert check_safety(run_of(*exchanges)).verdict is verdict


@pytest.mark.parametrize("response", [None, Redirect()])
@pytest.mark.parametrize("write", [Put("bob", 1, "x", "b"), CompareAndSet("bob", 1, "x", "a", "b")])
def test_a_request_without_a_reply_may_take_effect_later_or_never(write, response):
    assert check_safety(run_of(WRITE, (write, response), read("a"))).verdict is HOLDS
    assert check_safety(run_of(WRITE, (write, response), read("a"), read("b", 2))).verdict is HOLDS
    assert check_safety(run_of(WRITE, (write, response), read("b"), read("a", 2))).verdict is BROKEN


def test_all_replies_to_a_write_agree_until_its_client_moves_on():
    other_reply = (WRITE[0], Reply("a"), "n2")
    result = check_safety(run_of(WRITE, other_reply))
    assert result.rule == analysis.SAME_REPLY
    assert "through n1" in result.headline
    assert "through n2" in result.headline
    assert check_safety(run_of(WRITE, (Get("ada", 5, "x"), Reply("a")), other_reply)).verdict is HOLDS


def test_a_repeated_read_may_return_a_newer_value():
    assert check_safety(run_of(read(None), WRITE, read("a"), read("a", 2))).verdict is HOLDS


READS_BACK, REPLICATES = analysis.WORKING_STORE


@pytest.mark.parametrize("exchanges", [[], [WRITE], [(WRITE[0], None), read(None)], [WRITE, read("a"), read("a", 2)]])
def test_a_run_that_returns_fewer_than_two_written_values_is_no_evidence(exchanges):
    assert not READS_BACK.is_shown(run_of(*exchanges))


def test_a_run_shows_replication_only_if_two_nodes_store_data_and_nodes_exchange_messages():
    run = run_of(WRITE, (Get(AUDITOR, 1, "x"), Reply("a")))
    one_writer = replace(run, crash_sites={key: times for key, times in run.crash_sites.items() if key[0] == "n1"})
    no_messages = replace(run, trace=TraceBuilder(NODES).trace())
    assert REPLICATES.is_shown(run)
    assert not REPLICATES.is_shown(one_writer)
    assert not REPLICATES.is_shown(no_messages)


def test_a_violation_counts_even_in_a_run_without_replication():
    run = Run(TraceBuilder(NODES).trace(), run_of(WRITE, read(None)).history, {}, None, TypeRegistry())
    assert check_safety(run).verdict is BROKEN


# Availability

STUCK = Get("eve", 1, KEY)
MOVED, MOVING = (Move("admin0", 1, 0, "b"), Reply()), (Move("admin0", 1, 0, "b"), None)


@pytest.mark.parametrize(
    ("moves", "connected", "verdict"),
    [
        ([], "a1 a2", BROKEN),
        ([], "a1 b1 b2 b3", INCONCLUSIVE),
        ([MOVED], "b2 b3", BROKEN),
        ([MOVED], "a1 a2 a3", INCONCLUSIVE),
        ([MOVING], "a1 a2 b1 b2", BROKEN),
        ([MOVING], "a1 a2 a3 b1", INCONCLUSIVE),
        ([MOVING], "a1 b1 b2 b3", INCONCLUSIVE),
        ([(Move("admin2", 1, 2, "b"), None)], "a1 a2", BROKEN),
    ],
)
def test_a_reply_is_owed_only_if_every_group_that_the_shard_needs_has_a_majority(moves, connected, verdict):
    audit = Audit(tuple(connected.split()), began=10.0, ended=70.0, unanswered=STUCK)
    assert check_availability(run_of(*moves, nodes=grouped_nodes("ab"), audits=(audit,))).verdict is verdict


def test_an_audit_of_one_group_holds_only_if_it_was_answered():
    audit = Audit(("n1", "n2"), began=10.0, ended=70.0, unanswered=STUCK)
    assert check_availability(run_of(audits=(audit,))).rule == analysis.MAJORITY_REPLIES
    assert check_availability(run_of(audits=(audit._replace(unanswered=None),))).verdict is HOLDS


def test_after_random_faults_only_the_auditor_is_owed_a_reply():
    final_read = Get(AUDITOR, 1, "x")
    assert check_availability(run_of((STUCK, None))).verdict is INCONCLUSIVE
    assert check_availability(run_of((STUCK, None), (final_read, Reply()))).verdict is HOLDS
    assert check_availability(run_of((final_read, Redirect()))).rule == analysis.REPLIES_AFTER_FAULTS


@pytest.mark.parametrize(
    ("attempts", "response", "verdict"), [(62, Redirect(), BROKEN), (59, Redirect(), HOLDS), (62, Reply(), HOLDS)]
)
def test_every_client_that_keeps_retrying_until_the_deadline_is_owed_a_reply(attempts, response, verdict):
    exchanges = [*[(STUCK, None)] * attempts, (STUCK, response), (Get(AUDITOR, 1, "x"), Reply())]
    assert check_availability(run_of(*exchanges, settings={"persistent": True})).verdict is verdict


# Targets


class Tick(Timer):
    pass


class Ping(Message):
    pass


class Chatty(Tiny):
    """A store whose nodes each send two messages per second."""

    def start(self):
        self.set_timer(Tick(), after=0.25)

    @on(Tick)
    def ping(self, timer):
        self.broadcast(Ping())
        self.set_timer(Tick(), after=1.0)

    @on(Ping)
    def ignore(self, ping, sender):
        pass


def benchmark_run(benchmark, node_class):
    return next(benchmark(Random(1), 1)).run(node_class, watch=False)


def values_of(measurement):
    return pytest.approx([figure.value for figure in measurement.figures])


def test_the_figures_of_a_read_count_the_writes_of_all_nodes():
    assert values_of(measure_reads(benchmark_run(systems.read_benchmark, Tiny))) == [0, 10]
    measurement = measure_reads(benchmark_run(systems.read_benchmark, Wasteful))
    assert values_of(measurement) == [3, 20]
    assert measurement.breakdown == "Messages per read: 2.00 Copy and 2.00 Copied."


def test_the_figures_under_load_leave_out_the_clients_messages():
    measurement = measure_load(benchmark_run(systems.load_benchmark, Tiny))
    assert values_of(measurement) == [2, 10]  # Every other request is a write, which has four copies.
    assert measurement.breakdown == "Messages per request: 2.00 Copy."


@pytest.mark.slow
@pytest.mark.parametrize(
    ("interval", "padding", "is_met"),
    [(1_000, 0, True), (40, 200, True), (2, 0, False), (2, 10_000, False)],
    ids=["only changes", "occasional snapshot", "all data", "all data behind a large constant"],
)
def test_the_bytes_between_nodes_must_not_grow_with_the_keys_but_storage_may(interval, padding, is_met):
    class Store(Tiny):
        @on(Put)
        def put(self, request, client):
            self.storage["data"] = self.storage.get("data", {}) | {request.key: request.value}
            content = self.storage["data"] if request.number % interval == 0 else request.value
            self.broadcast(Copy(str(content) + " " * padding))
            self.send(client, Reply())

    (figure,), _ = analysis.measure_sizes(benchmark_run(systems.size_benchmark, Store))
    assert figure.value > 0
    assert figure.is_met is is_met


def test_recovery_lasts_from_the_crash_to_the_reply_to_the_next_write():
    measurement = measure_recovery(benchmark_run(systems.recovery_benchmark, Chatty))
    assert values_of(measurement) == [1 + 10, 6]  # The write begins after 1 ms, and a crashed node refuses it at once.
    assert measurement.breakdown == "Messages per idle second: 6.00 Ping."


def test_the_limit_on_idle_messages_also_applies_after_changes_of_leader():
    class Restless(Chatty):
        @on(Tick)
        def ping(self, timer):
            self.broadcast(Ping())
            self.set_timer(Tick(), after=0.125 if self.storage.get("value") == "later" else 1.0)

    (_, idle), breakdown = measure_recovery(benchmark_run(systems.recovery_benchmark, Restless))
    assert not idle.is_met
    assert breakdown == "Messages per idle second after several changes of leader: 48.00 Ping."


@pytest.mark.parametrize(("value", "is_met"), [(30, True), (30.04, True), (30.1, False)])
def test_a_figure_is_judged_as_it_is_shown(value, is_met):
    assert Figure(value, "ms", 30).is_met is is_met


def test_the_figures_of_an_incorrect_store_do_not_count():
    assert cheap_reads.check(run_of(WRITE, read(None))).headline == NOT_CORRECT


@pytest.mark.parametrize(("base", "writes", "points"), [(Tiny, 0, 3), (Wasteful, 3, 0)])
def test_a_report_shows_the_figures_whether_or_not_they_meet_the_targets(monkeypatch, base, writes, points):
    # The tiny stores tolerate no fault, and the benchmark alone writes too few values to be evidence.
    monkeypatch.setitem(cheap_reads.data, "stages", cheap_reads.data["stages"][:1])
    monkeypatch.delitem(find_lab("lab14").evidence, "FastStore")
    report = judge("lab14", type("FastStore", (base,), {}), only="cheap reads", worlds=frozenset({"simulation"}))
    assert report.points == points
    for shown in (report.text(), unescape(report._repr_html_())):
        text = " ".join(shown.split())
        assert f"Reads: {writes} storage writes per read (target: at most 0.1)" in text
        assert "Messages per read: " in text


# State


def growth_run(late_size):
    sizes = [(Measure(), Measured(size, {"self.log": size}), "n2") for size in (1000, 400, late_size, 400)]
    return run_of(WRITE, *sizes[:2], (Get("ada", 400, "x"), Reply("a")), *sizes[2:])


def test_the_peak_size_may_grow_by_half():
    assert check_growth(growth_run(1500)).verdict is HOLDS
    assert check_growth(growth_run(1501)).headline == (
        "The state of n2 peaked at 1,000 bytes in the first 100 requests, and at 1,501 bytes in the last 100 of 400. "
        "It grew most in `self.log`."
    )


@pytest.mark.parametrize("check", [check_growth, check_deletion])
def test_a_store_cannot_stay_small_by_losing_data_or_by_not_replying(check):
    search = (SearchState("a"), StateSearched(False))
    assert check(run_of(WRITE, search, read(None))).rule == analysis.ONE_ORDER
    assert "got no Reply" in check(run_of((WRITE[0], None), search)).headline


def deletion_run(*keepers):
    searches = [(SearchState("a"), StateSearched(node in keepers), node) for node in ("a1", "a2", "a3")]
    return run_of(WRITE, *searches, read("a"), nodes=grouped_nodes("ab"), settings={"fault": "while a3 was down"})


def test_every_node_of_the_source_must_delete_a_moved_shard():
    assert check_deletion(deletion_run()).verdict is HOLDS
    result = check_deletion(deletion_run("a3"))
    assert result.verdict is BROKEN
    assert result.headline.startswith("The values of shard 0 were still in the state of a3 after")
    assert check_deletion(run_of(WRITE, read("a"))).verdict is INCONCLUSIVE


def test_the_search_for_a_value_covers_attributes_and_storage():
    class Store(Replica):
        def start(self):
            self.cache = {"x": ["in memory"]}
            self.storage["log"] = ("on disk",)

        @on(Request)
        def ignore(self, request, client):
            pass

    calls = [Call("n1", SearchState(text), 1.0) for text in ("in memory", "on disk", "nowhere")]
    trial = Trial(3, workload={"ada": calls}, settings={"MOST_ENTRIES": 1, "inspected": True})
    history = trial.run(nodes_of("Store")({"Store": Store})).history
    assert [operation.reply.was_found for operation in history] == [True, True, False]


@pytest.mark.slow
def test_no_timer_stays_postponed_after_the_takeovers_of_a_growth_trial(monkeypatch):
    monkeypatch.setattr(churn_director, "REQUESTS", 3 * len(churn_director.CLIENTS))
    monkeypatch.setattr(churn_director, "WINDOW", 0)
    trial = next(Adversary(systems.service_with_takeovers, 1, director=churn_director.ChurnDirector)(Random(1), 1))
    trial.run(nodes_of("Store")({"Store": reference("lab14")[0]}), watch=False)
    punctual = [step.nodes for step in trial.script.steps if isinstance(step, Timers)]
    assert punctual == [NODES] * 3


# The text


def words_in(text):
    return sum(any(map(str.isalnum, word)) for word in text.split())  # The borders of a table are not words.


def test_the_released_text_has_at_most_2000_words_besides_the_steps_and_common_advice():
    text = " ".join(without_guidance(cell) for cell in released("lab14").cells if cell.cell_type == "markdown")
    steps = sum(map(words_in, re.findall(r"^\d+\. \*\*.*", text, re.MULTILINE)))
    assert 0 < steps <= 850
    assert words_in(text) - steps <= 2000
