"""Invariants in trials: the same functions as for `explore`, checked after every event."""

import itertools
import pickle
import time
from collections import defaultdict, deque
from dataclasses import replace
from random import Random

import pytest
from gallery import commit, election, paxos, register
from generated_protocols import Answer, Note, protocol
from generated_protocols import Ask as GeneratedAsk

from ds101 import Call, Cluster, Message, Node, Timer, Verdict, explore, on
from ds101.checks import Register, linearizable
from ds101.errors import Mistake
from ds101.trials import (
    Adversary,
    Counterexample,
    Service,
    System,
    Trial,
    TrialGenerator,
    first_failure,
    reproduce_in_simulation,
    shrink_trial,
)
from ds101.trials.fault_types import CRASH, CRASHES, PARTITION, PAUSE, REORDERING


class Beat(Message):
    pass


class Due(Timer):
    pass


class Primary(Node):
    def start(self):
        self.is_leader = True
        self.beat(Due())

    @on(Due)
    def beat(self, timer):
        self.send("standby", Beat())
        self.set_timer(timer, 0.1)


class Standby(Node):
    def start(self):
        self.hear(Beat(), "primary")

    @on(Beat)
    def hear(self, beat, sender):
        self.is_leader = False
        self.set_timer(Due(), 0.5)

    @on(Due)
    def take_over(self, timer):
        self.is_leader = True


PAIR = {"primary": Primary, "standby": Standby}
PARTITIONS = System(nodes=list(PAIR), unit=0.1, faults=[PARTITION], max_outage=30)


def one_leader(view):
    """At most one node is the leader."""
    return sum(view.state(node)["is_leader"] for node in view.up) <= 1


def always(view):
    return True


class Ask(Message):
    tags: list[int]


class Reply(Message):
    counts: list[int]


class LateReply(Reply):
    pass


class Job:
    """An object that equals only itself."""


NOBODY = object()


class Server(Node):
    def start(self):
        self.queue = deque()
        self.table = defaultdict(list)
        self.jobs = []
        self.current = None

    @on(Ask)
    def ask(self, request, client):
        self.queue.append(client)
        self.current = Job()
        self.jobs.append(self.current)
        self.storage[f"entry {len(self.queue)}"] = [2, 1]
        self.storage[client] = self.storage["count"] = len(self.queue)
        self.send(client, Reply([2, 1]) if len(self.queue) == 1 else LateReply([4, 3]))


TWO_CALLS = {"ada": [Call("n1", Ask([2, 1]))] * 2}
ASKING = [Trial(1, workload=TWO_CALLS)]


def few(system, count=10, seed=1):
    return TrialGenerator(lambda _: system, count)(Random(seed))


def test_an_invariant_finds_a_violation_that_is_over_by_the_end_of_the_trial():
    found = first_failure(PAIR, PARTITIONS, invariants=one_leader)
    assert found.verdict is Verdict.BROKEN
    assert "Violated: At most one node is the leader." in str(found)
    assert "primary.is_leader = True and standby.is_leader = True" in str(found)
    assert not found.trial.run(PAIR).states["standby"]["is_leader"]


@pytest.mark.parametrize(
    "search",
    [
        lambda: first_failure(PAIR, lambda run: True, PARTITIONS, invariants=one_leader),
        lambda: first_failure(PAIR, [lambda run: True] * 2, PARTITIONS, invariants={"one": one_leader}),
        lambda: first_failure(PAIR, trials=PARTITIONS, invariants=[always, one_leader]),
        lambda: first_failure(PAIR, None, PARTITIONS, invariants=iter([one_leader])),
        lambda: first_failure(PAIR, lambda random: PARTITIONS, invariants=one_leader),
        lambda: first_failure(PAIR, few(PARTITIONS, 100), invariants=one_leader),
    ],
)
def test_each_spelling_finds_the_failure_and_prints_a_line_that_replays_it(search):
    found = search()
    assert found.answer.sentence == "At most one node is the leader."
    imports, _, call = found.replay_line().rpartition("; ")
    names = {}
    exec(imports, names)
    assert eval(call, names).answer.headline == found.answer.headline


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda: first_failure(PAIR, PARTITIONS), "needs both a property and the trials"),
        (lambda: first_failure(PAIR, PARTITIONS, invariants=[]), "needs both a property and the trials"),
        (lambda: first_failure(PAIR, invariants=one_leader), "needs both a property and the trials"),
        (lambda: first_failure(PAIR, lambda run: not run.states, invariants=always), "needs both a property"),
        (lambda: first_failure(PAIR, one_leader, PARTITIONS), "one_leader reads .up.*as invariants="),
        (lambda: first_failure(PAIR, PARTITIONS, invariants=True), "invariants=True is invalid"),
        (lambda: Counterexample.of(Trial(None), PAIR), "nothing to check"),
        (lambda: Trial(None).run(PAIR, Cluster, invariants=one_leader), "Invariants need a simulation"),
    ],
)
def test_a_wrong_call_is_explained(call, message):
    with pytest.raises(Mistake, match=message):
        call()


def test_a_check_can_fail_while_the_invariants_hold():
    found = first_failure(Server, lambda run: not run.history, ASKING, invariants=always)
    assert found.verdict is Verdict.BROKEN
    assert "invariants=" not in str(found)


def test_a_violation_is_shrunk_saved_replayed_and_debugged(tmp_path):
    found = first_failure(PAIR, PARTITIONS, invariants=one_leader)
    shrunk = Counterexample.of(found.trial, PAIR, invariants=one_leader)
    assert len(shrunk.trial.faults.faults) == 1
    assert "is_leader False → True" in shrunk.explain().steps[-1]
    assert shrunk.explain().svg()
    assert shrunk.explain().steps[-1] in found.__ds101_failure__()
    assert f"Debugger of {len(shrunk.run.trace.step_numbers)} events" in repr(shrunk.debug())
    assert pickle.loads(pickle.dumps(shrunk)).text() == shrunk.text()

    path = tmp_path / "leaders.json"
    shrunk.save(path)
    assert Counterexample.load(path, PAIR, invariants=one_leader).run.trace.digest() == shrunk.run.trace.digest()
    passed = Counterexample.load(path, PAIR, invariants=always)
    assert not passed
    assert "1 invariant checked after every event" in passed.text()

    assert reproduce_in_simulation(found.trial, PAIR, invariants=one_leader, most_runs=10)
    assert len(shrink_trial(found.trial, PAIR, invariants=one_leader).faults.faults) == 1


def test_a_long_report_keeps_the_write_that_the_invariant_read():
    class Saver(Node):
        def start(self):
            self.ticks = 0
            self.set_timer(Due(), 0.001)

        @on(Due)
        def tick(self, timer):
            self.ticks += 1
            if self.ticks == 50:
                self.storage["limit"] = 200
            self.set_timer(timer, 0.001)

    def is_below_limit(view):
        return view.state("n1")["ticks"] < view.storage("n1").get("limit", 999)

    report = Counterexample.as_it_is(Trial(1), Saver, invariants=is_below_limit).explain()
    assert "n1.ticks = 200 and n1.storage['limit'] = 200" in report.headline
    assert any("storage['limit']" in row for row in report.steps)


def test_the_trial_of_an_adversary_ends_at_a_violation_and_can_be_replayed():
    service = Service(
        nodes=3,
        unit=0.3,
        write=lambda client, number, key, value: register.Put(number),
        read=lambda client, number, key: register.Get(),
        replies=[register.PutOk, register.GotValue],
    )

    def is_short(view):
        return len(view.history) < 3

    found = first_failure(register.Register, Adversary(lambda _: service, 5)(Random(1)), invariants=is_short)
    assert len(Counterexample.replay(found.trial.line(), register.Register, invariants=is_short).run.history) == 3


def test_a_pass_states_that_the_invariants_were_checked():
    assert "2 invariants checked after every event; 2 of 2" in repr(
        first_failure(Server, ASKING, invariants=[always] * 2)
    )


def test_a_search_that_gave_an_invariant_nothing_to_verify_is_inconclusive():
    model = Register(read=register.Get, write=register.Put, initial=0)
    writes = [Trial(3, workload={"ada": [Call("n1", register.Put(1))]})]
    searches = {
        "No handler ran": first_failure(Server, [Trial(1)], invariants=always),
        "no client made a call": first_failure(PAIR, [Trial(None)], invariants=lambda view: not view.history),
        "nothing to check": first_failure(
            register.Register, writes, invariants=lambda view: linearizable(view.history.to("n2"), model)
        ),
    }
    for reason, found in searches.items():
        assert found.verdict is Verdict.INCONCLUSIVE
        assert reason in found.answer.headline


def sorts_everything(view):
    state = view.state("n1")
    state["queue"].clear()
    state["table"]["missing"].append(1)
    view.storage("n1").get("entry 1", []).sort()
    for item in view.sent(Reply):
        item.body.counts.sort()
    for operation in view.history:
        operation.request.tags.sort()
        operation.outcome = "fail"
    return True


def is_untouched(view):
    state = view.state("n1")
    lists = [view.storage("n1").get("entry 1", [2, 1]), *(item.body.counts for item in view.sent(Reply))]
    lists += [operation.request.tags for operation in view.history]
    assert all(first > second for first, second in lists)
    assert all(operation.outcome != "fail" for operation in view.history)
    return len(state["queue"]) == len(state["jobs"]) and not state["table"]


def fails_an_assertion(view):
    assert len(view.state("n1")["queue"]) < 2, "The queue is too long."
    return True


@pytest.mark.parametrize(
    ("invariants", "expected"),
    [
        ([sorts_everything, is_untouched], Verdict.HOLDS),
        (fails_an_assertion, Verdict.BROKEN),
        (lambda view: bool(view.history), Verdict.BROKEN),  # Only the initial state violates this.
        (lambda view: Verdict.INCONCLUSIVE if view.sent(LateReply) else True, Verdict.INCONCLUSIVE),
        (lambda view: len(view.sent(Reply)) < 2, Verdict.BROKEN),
        (lambda view: not view.sent("Reply", counts=[4, 3]), Verdict.BROKEN),
        (
            lambda view: not any(item.dst == "ada" and isinstance(item, LateReply) for item in view.sent()),
            Verdict.BROKEN,
        ),
        (lambda view: "ada" not in view.state("n1")["queue"], Verdict.BROKEN),
        (lambda view: "ada" not in view.storage("n1"), Verdict.BROKEN),
        (lambda view: view.storage("n1").get("ada.2") != 2, Verdict.BROKEN),
        (lambda view: len(dict(view.storage("n1").items())) < 5, Verdict.BROKEN),
        (lambda view: view.storage("n1").get("entry 9") is None, Verdict.HOLDS),
        (lambda view: view.state("n1")["current"] in [None, *view.state("n1")["jobs"]], Verdict.HOLDS),
        (lambda view: [call.outcome for call in view.history.of("ada")] != ["ok", "open"], Verdict.BROKEN),
        (lambda view: not view.state("n1").get("qeue"), "no node attribute 'qeue'"),
        (lambda view: view.storage("n1").get("cuont", 0) < 1, "no storage key 'cuont'"),
        (lambda view: view.is_up("n2"), "no node 'n2'"),
        (lambda view: not view.sent("Repy"), "no message type 'Repy'"),
        (lambda view: not view.sent(Reply, count=1), "named 'count'"),
        (lambda view: not view.history.of("adda"), "no client 'adda'"),
        (lambda view: None, "returned None"),
        (lambda view: 1 / 0, "raised ZeroDivisionError"),
    ],
)
def test_both_searches_give_an_invariant_the_same_view(invariants, expected):
    for search in (
        lambda: first_failure(Server, ASKING, invariants=invariants),
        lambda: explore(Server, 1, clients=TWO_CALLS, network="fifo", invariants=invariants),
    ):
        if isinstance(expected, Verdict):
            assert search().verdict is expected
        else:
            with pytest.raises(Mistake, match=expected):
                search()


def test_an_invariant_sees_local_classes_and_sentinels():
    class Box:
        owner = None

    class Holder(Server):
        def start(self):
            super().start()
            self.holder = NOBODY
            self.box = Box()

    def is_free(view):
        return view.state("n1")["holder"] is NOBODY and isinstance(view.state("n1")["box"], Box)

    assert first_failure(Holder, ASKING, invariants=is_free)


def test_a_crashed_node_has_only_its_storage_and_a_paused_one_is_up():
    def is_consistent(view):
        return view.is_up("n1") == bool(view.state("n1")) == (view.up == ("n1",))

    system = System(nodes=1, unit=0.1, operations=[lambda turn: Ask([])], faults=[CRASH])
    assert first_failure(Server, few(system), invariants=is_consistent)
    assert not first_failure(Server, few(system), invariants=lambda view: view.is_up("n1") or not view.storage("n1"))
    assert first_failure(Server, few(replace(system, faults=[PAUSE])), invariants=lambda view: bool(view.state("n1")))


def test_an_exception_in_a_handler_is_reported_instead_of_its_effect_on_an_invariant():
    class Failing(Server):
        @on(Ask)
        def ask(self, request, client):
            raise LookupError("no such tag")

    found = first_failure(Failing, ASKING, invariants=lambda view: not view.state("n1")["queue"])
    assert "no such tag" in found.answer.headline
    allowed = first_failure(Failing, ASKING, invariants=lambda view: view.is_up("n1"), allow_exceptions=True)
    assert "The invariant is false" in allowed.answer.headline


def test_an_invariant_neither_changes_the_run_nor_trips_a_detector():
    class Clocked(Server):
        @on(Ask)
        def ask(self, request, client):
            super().ask(request, client)
            self.log(f"{time.time()} {self.random.random()} {sorted({client, self.id})}")

    readings = []

    def reads_real_inputs(view):
        readings.append(time.time() + Random().random())
        return sorts_everything(view)

    began = time.time()
    (trial,) = ASKING
    assert trial.run(Clocked, invariants=reads_real_inputs).trace.digest() == trial.run(Clocked).trace.digest()
    assert first_failure(Clocked, ASKING, invariants=reads_real_inputs)
    assert began <= min(readings) <= max(readings) <= time.time() + 1


def test_an_invariant_is_called_again_only_if_what_it_read_has_changed():
    seen = []

    def note_count(view):
        seen.append(view.storage("n1").get("count"))
        return True

    assert first_failure(Server, ASKING, invariants=note_count)
    assert seen == [None, 1, 2]


QUESTIONS = [
    lambda view: view.up,
    lambda view: [view.state(node).get("value") for node in view.nodes],
    lambda view: view.state(view.state("n1").get("friend", "n2")).get("value"),
    lambda view: dict(view.state("n2")),
    lambda view: [view.storage(node).get("value") for node in view.up],
    lambda view: len(view.storage("n3")),
    lambda view: view.sent(Note, hops=1),
    lambda view: view.sent(Answer) if view.is_up("n1") else view.state("n3").get("friend"),
    lambda view: [(call.outcome, call.reply) for call in view.history],
]


def test_memoized_invariants_see_every_state_that_they_would_see_if_called_after_every_event(count, monkeypatch):
    def answers_in(trial, nodes):
        answers = [[] for _ in QUESTIONS]

        def asking(question, log):
            return lambda view: log.append(repr(question(view))) is None

        trial.run(nodes, invariants=list(map(asking, QUESTIONS, answers)))
        return [[answer for answer, _ in itertools.groupby(log)] for log in answers]

    faults = [*CRASHES, PAUSE, PARTITION]
    system = System(
        nodes=3, unit=1, max_outage=3, max_operations=8, operations=[lambda _: GeneratedAsk()], faults=faults
    )
    changes = [0] * len(QUESTIONS)
    for seed in range(count(8, 300)):
        nodes = protocol(Random(seed), broadcasts=False, raises=False)
        trials = few(system, 3, seed)
        for trial in trials:
            trials.observe(trial.run(nodes))  # This adds trials with crashes inside handlers.
            memoized = answers_in(trial, nodes)
            with monkeypatch.context() as patch:
                patch.setattr("ds101.trials.invariants._has_changed", lambda reads, subjects: True)
                assert memoized == answers_in(trial, nodes)
            changes = [total + len(answers) - 1 for total, answers in zip(changes, memoized, strict=True)]
    assert all(changes)


def test_a_state_that_a_trial_of_a_generated_protocol_reaches_is_a_violation_for_explore_too(count):
    clients = {"ada": [Call("n1", GeneratedAsk())]}
    system = System(nodes=2, unit=1, max_outage=2, fixed_workload=clients, faults=[CRASH, PARTITION], max_faults=1)

    def summary(view):
        nodes = [(dict(view.state(node)), dict(view.storage(node))) for node in view.nodes]
        return nodes, {(item.src, item.dst, item.body) for item in view.sent()}, [call.reply for call in view.history]

    for seed in range(count(12, 300)):
        random = Random(seed)
        nodes = protocol(random, broadcasts=True, raises=False)
        trial = next(few(system, 1, seed))
        states = []
        trial.run(nodes, invariants=lambda view, states=states: states.append(summary(view)) is None)
        forbidden = random.choice(states[:7])  # A later state would make the search long.

        def avoids_it(view, forbidden=forbidden):
            return summary(view) != forbidden

        assert not first_failure(nodes, [trial], invariants=avoids_it)
        assert explore(nodes, 2, clients=clients, crashes=1, invariants=avoids_it).violation, seed


IMPATIENT = {"coordinator": commit.Coordinator, "p1": commit.Impatient, "p2": commit.Participant}


@pytest.mark.in_ci("failover", "commit", "election")
@pytest.mark.parametrize(
    ("nodes", "invariant", "system", "model"),
    [
        (PAIR, one_leader, PARTITIONS, {}),
        (IMPATIENT, commit.all_or_none, System(nodes=list(IMPATIENT), unit=0.1, faults=[PARTITION, PAUSE]), {}),
        (
            election.ForgetsItsVote,
            election.one_vote_per_term,
            System(nodes=3, unit=0.1, faults=CRASHES, max_outage=3),
            {"n": 3, "timers": 2, "crashes": 1},
        ),
        (
            paxos.WithoutPromiseCheck,
            paxos.at_most_one_value_is_chosen,
            System(nodes=3, unit=0.1, faults=[REORDERING, PARTITION], latency=(0.001, 0.3)),
            {"n": 3, "timers": 2},
        ),
    ],
    ids=["failover", "commit", "election", "paxos"],
)
def test_both_searches_break_the_invariant_of_a_buggy_sample(nodes, invariant, system, model):
    found = first_failure(nodes, system, invariants=invariant)
    assert found.verdict is Verdict.BROKEN
    assert explore(nodes, invariants=invariant, **model).violation.sentence == found.answer.sentence


IDS = itertools.count(1)


def test_a_failure_in_a_run_whose_nodes_changed_a_shared_variable_is_inconclusive():
    class Numberer(Node):
        @on(Ask)
        def ask(self, request, client):
            self.send(client, Reply([next(IDS)]))

    for found in (
        first_failure(Numberer, lambda run: not run.sent(Reply), ASKING),
        first_failure(Numberer, ASKING, invariants=lambda view: not view.sent(Reply)),
    ):
        assert found.verdict is Verdict.INCONCLUSIVE
        assert found.trial is None
        assert "share and change the global `IDS`" in found.answer.headline
        assert "That may be why a trial failed" in found.answer.headline
