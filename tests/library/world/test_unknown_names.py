"""A name that matches nothing is an error that lists the known names. It never leads to "holds"."""

import pickle
from dataclasses import dataclass

import pytest

from ds101 import Call, Cluster, Message, Mistake, Node, Simulation, Timer, explore, on
from ds101.trace import Trace
from ds101.trials import Counterexample, ShrinkRules, Trial, first_failure
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule


class Go(Message):
    pass


class Outcome(Message):
    pass


class Done(Outcome):
    count: int

    @property
    def double(self):
        return 2 * self.count


class Alarm(Message):
    level: int


class Unused(Message):
    pass


class Tick(Timer):
    pass


@dataclass(frozen=True)
class Note:
    text: str


class Server(Node):
    def start(self):
        self.count = 0

    @on(Go)
    def go(self, _, client):
        self.count += 1
        self.storage["count"] = Note("counted")
        if self.count > 99:
            self.overloaded = self.storage["alarmed"] = True
            self.send(client, Alarm(1))
        self.send(client, Done(self.count))

    @on(Tick)
    def tick(self, _):
        pass


class Reflective(Node):
    @on(Go)
    def go(self, _, client):
        setattr(self, f"from_{client[:3]}", True)
        self.storage[f"by_{client[:3]}"] = 1
        self.send(client, Done(1))


CLIENTS = {"ada": [Call("n1", Go())]}


def check_invariant(invariant, node=Server):
    return explore(node, 1, clients=CLIENTS, invariants=invariant, network="multiset", crashes=1)


@pytest.mark.parametrize(
    ("query", "known"),
    [
        (lambda view: view.sent("Goo"), "Alarm, Done, Go"),
        (lambda view: view.sent("Tick"), "Alarm, Done, Go"),
        (lambda view: view.sent(Tick), "Alarm, Done, Go"),
        (lambda view: view.sent(Go()), "Alarm, Done, Go"),
        (lambda view: view.sent(Alarm, levle=1), "level"),
        (lambda view: view.sent("Alarm", levle=1), "level"),
        (lambda view: view.sent(Outcome, cuont=1), "count"),
        (lambda view: view.state("n2"), "n1"),
        (lambda view: view.state("n1").get("overlaoded"), "count, overloaded"),
        (lambda view: view.state("n1")["overlaoded"], "count, overloaded"),
        (lambda view: "overlaoded" in view.state("n1"), "count, overloaded"),
        (lambda view: view.storage("n1").get("cuont"), "count"),
        (lambda view: view.history.of("adda"), "ada"),
        (lambda view: view.history.of("n1"), "ada"),
        (lambda view: view.history.to("n2"), "n1"),
    ],
)
def test_an_invariant_with_an_unknown_name_is_an_error(query, known):
    with pytest.raises(Mistake, match=known):
        check_invariant(lambda view: not query(view))


@pytest.mark.parametrize(
    "query",
    [
        lambda view: view.sent("Alarm", level=1),
        lambda view: view.sent(Unused),
        lambda view: view.sent("Unused"),
        lambda view: view.sent(Done, double=7),
        lambda view: view.state("n1").get("overloaded"),
        lambda view: view.storage("n1").get("alarmed"),
        lambda view: view.history.of("ada").to("n1")[1:],
    ],
)
def test_a_valid_name_that_never_occurs_is_accepted(query):
    assert check_invariant(lambda view: not query(view))


def test_computed_attribute_names_are_checked_against_the_states_that_were_found():
    assert check_invariant(lambda view: view.state("n1").get("from_ada", True), Reflective)
    assert check_invariant(lambda view: not view.storage("n1").get("by_bob"), Reflective)
    with pytest.raises(Mistake, match="Known names: from_ada"):
        check_invariant(lambda view: not view.state("n1").get("form_ada"), Reflective)


def test_a_call_to_an_unknown_node_is_an_error_even_if_it_is_never_reached():
    with pytest.raises(Mistake, match="no node 'n2'"):
        explore(Reflective, 1, clients={"ada": [Call("n1", Go()), Call("n2", Go())]})


@pytest.fixture
def world():
    with Simulation(Server, n=2) as simulation:
        simulation.client("bob")
        simulation.run(CLIENTS)
        yield simulation


@pytest.mark.parametrize(
    ("query", "known"),
    [
        ({"types": ["Goo"]}, "Alarm, Done, Go, Outcome, Tick"),
        ({"types": [Server]}, "Alarm, Done, Go, Outcome, Tick"),
        ({"nodes": ["n3"]}, "n1, n2, ada, bob, c1"),
        ({"kinds": ["sent"]}, "send"),
    ],
)
def test_a_trace_filter_with_an_unknown_name_is_an_error(world, query, known, tmp_path):
    world.trace.save(tmp_path / "run.json")
    for trace in (world.trace, world.trace.filter(nodes=["n2"]), Trace.load(tmp_path / "run.json")):
        with pytest.raises(Mistake, match=known):
            trace.filter(**query)


def test_a_trace_filter_accepts_valid_names_that_have_not_appeared(world):
    assert not world.trace.filter(types=["Alarm", "Tick", Unused], kinds=["send", "fire"])
    assert not world.trace.filter(nodes=["n2"]).filter(nodes=["ada", "bob"])
    assert world.trace.filter(nodes="n1", types="Go", kinds="deliver").events == (
        world.trace.filter(types=[Go], kinds=["deliver"])[0],
    )


def test_a_history_validates_client_and_node_names(world):
    history = pickle.loads(pickle.dumps(world.history))
    assert not history.of("bob")
    assert not history.to("n2").of("ada")
    with pytest.raises(Mistake, match="no client 'adda'"):
        history.of("adda")


@pytest.mark.parametrize("kind", [Simulation, Cluster])
def test_watching_an_unknown_attribute_is_an_error(kind):
    with pytest.raises(Mistake, match="Known names: count, overloaded"):
        kind(Server, watch=["cuont"])


@pytest.mark.parametrize(
    "inject",
    [
        lambda world: world.partition(["sever"], ["c1"]),
        lambda world: world.link("adda", "server", loss=1),
        lambda world: world.hold_back("server", "adda"),
        lambda world: world.drop(Done, "sever", "*"),
    ],
)
def test_a_fault_on_a_misspelled_name_is_an_error_when_the_world_closes(inject):
    world = Simulation({"server": Server})
    world.partition(["adam"], ["server"])
    inject(world)
    world.client("ada"), world.client("adam")
    with pytest.raises(Mistake, match=r"no node or client '(sever|adda)'\. Known names: ada, adam, c1, server"), world:
        pass


def trial_with(verb, *arguments):
    return Trial(1, workload=CLIENTS, faults=FaultSchedule((FaultEvent(0, verb, arguments),), 1))


@pytest.mark.parametrize(
    ("trial", "query"),
    [
        (trial_with("drop", "Goo", "ada", "n1"), lambda run: False),
        (trial_with("drop", "Go", "zoe", "n1"), lambda run: False),
        (trial_with("crash before", "n1", "Tock"), lambda run: False),
        (trial_with("crash before", "n7", "Go"), lambda run: False),
        (Trial(1), lambda run: list(run.sent("Goo"))),
        (Trial(1), lambda run: list(run.sent(Alarm, levle=1))),
        (Trial(1), lambda run: run.states["n1"].get("overlaoded")),
        (Trial(1), lambda run: run.history.of("ada")),
        (Trial(1), lambda run: run.trace.filter(nodes=["n2"])),
    ],
)
def test_a_trial_or_a_check_with_an_unknown_name_is_an_error(trial, query):
    with pytest.raises(Mistake, match="Known names"):
        first_failure(Server, lambda run: not query(run), [trial])


def test_a_check_may_name_a_client_that_only_some_trials_have():
    assert first_failure(Server, lambda run: len(run.history.of("ada")) < 2, [Trial(1), Trial(1, workload=CLIENTS)])


def test_shrinking_may_remove_a_client_and_a_node_that_the_check_names():
    def check(run):
        return len(run.history.of("ada")) + len(run.history.of("bob")) + len(run.trace.filter(nodes=["n2"])[9:]) == 0

    trial = Trial(2, workload={**CLIENTS, "bob": CLIENTS["ada"]})
    small = Counterexample.of(trial, Server, check, rules=ShrinkRules(min_nodes=1))
    assert (small.trial.n, small.trial.operations) == (1, 1)
    assert not check(small.run)
