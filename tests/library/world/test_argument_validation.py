"""An argument that would match nothing, or fail deep inside the library, is a `Mistake` with a remedy."""

from math import inf, nan

import pytest

from ds101 import (
    Call,
    Cluster,
    Ds101Error,
    History,
    Message,
    Mistake,
    Node,
    NodeError,
    Simulation,
    Timer,
    Trace,
    draw,
    on,
)
from ds101.history import crowd
from ds101.labs import Lab, Property, judge
from ds101.labs.specification import Effort
from ds101.labs.stages import SimulationStage, judge_in_stages
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.widgets import cut
from ds101.world.faults import CrashPoint, Drop, Link, StaleLink


class Put(Message):
    pass


class UrgentPut(Put):
    pass


class Stored(Message):
    pass


class Update(Message):
    pass


class Copy(Update):
    pass


class Gossip(Message):
    pass


class Unused(Message):
    pass


class Tick(Timer):
    pass


class Server(Node):
    def start(self):
        self.count = 0

    @on(Put)
    def put(self, _, client):
        self.count += 1
        self.send("backup", Copy())
        self.send(client, Stored())

    @on(Gossip)
    def gossip(self, _, client):
        self.send(list(self.peers), Copy())

    @on(Tick)
    def tick(self, _):
        self.counts = self.expired = True


class Backup(Node):
    @on(Update)
    def update(self, _, server):
        pass


NODES = {"server": Server, "backup": Backup}
PUT = Call("server", Put())


def run_scenario(scenario, runtime=Simulation):
    with runtime(NODES, watch=True) as world:
        world.call("server", Put())
        scenario(world)
        world.wait(0.01)


def lab_with(needs=(), **options):
    prop = Property("lab97", "safety", "It is safe.", 1, "Why?", needs, bool, options)
    return Lab("lab97", "A lab", ("Server",), judge_in_stages, checks=(prop,))


MISTAKES = [
    # Crash points and drops
    (lambda world: world.crash("server", before=Unused), "No node sends or handles Unused"),
    (lambda world: world.crash("server", during=Stored), "It handles Gossip, Put, Tick"),
    (lambda world: world.crash("backup", after=Tick), "backup has no handler for Tick"),
    (lambda world: world.crash("server", effects=2), "needs during="),
    (lambda world: world.drop(Unused, "server", "*"), "No node sends or handles Unused"),
    (lambda world: world.drop(Copy, "backup", "server"), "server has no handler for Copy"),
    # Partitions and links
    (lambda world: world.partition(["server"], ["backup"], True), "Each side must be a list"),
    (lambda world: world.partition(["server"], ["*"]), "Use one of server, backup"),
    (lambda world: world.partition(["server"], ["backup, c1"]), "Use one of server, backup"),
    (lambda world: (three := Simulation(Backup, 3), three.link("n1", "node2"), three.wait(1)), "Did you mean 'n2'"),
    (lambda world: world.hold_back("sever", "backup"), "Did you mean 'server'"),
    # Faults as values
    (lambda world: world.hold("crash"), "not a fault"),
    (lambda world: world.hold(Drop(Copy, "server", "backup")), "as a string"),
    (lambda world: world.hold(Link(["server"], "backup")), "as a string"),
    (lambda world: world.hold(Link("SERVER", "backup")), "Did you mean 'server'"),
    (lambda world: world.hold(CrashPoint("c1", "Put", "before")), "Known names: backup, server"),
    (lambda world: world.hold(CrashPoint("server", "Put", "befor")), "Use 'before'"),
    (lambda world: world.hold(StaleLink("*", "*", stale=-1)), "not a probability"),
    # Calling and waiting
    (lambda world: world.call("server", Put(), timeout=nan), "number of seconds"),
    (lambda world: world.call("server", Put(), retries=-1), "at least 0"),
    (lambda world: world.start("server", Put()).result("1"), "number of seconds"),
    (lambda world: world.wait(nan), "number of seconds"),
    (lambda world: world.wait_until(True), "lambda"),
    (lambda world: world.later(nan, print), "number of seconds"),
    (lambda world: world.later(1, world.crash("backup")), "lambda"),
    (lambda world: world.step(-1), "number of steps"),
    (lambda world: world.intercept(Copy), "id of its send event"),
    (lambda world: world.intercept("e1", nan), "non-negative"),
    # Workloads
    (lambda world: world.run([PUT]), "maps each client's name"),
    (lambda world: world.run({"ada": PUT}), "list or a generator"),
    (lambda world: world.run({"ada": [PUT]}, timeout=-1), "non-negative"),
    (lambda world: world.run({"ada": [Call("server", Put(), after=nan)]}), "number of seconds"),
    (lambda world: world.run(crowd(-1, [PUT])), "number of clients"),
    # Traces and histories
    (lambda world: world.trace.filter(types=Put()), "Known names: Copy"),
    (lambda world: world.trace.filter(nodes=1), "Known names: backup, c1, server"),
    (lambda world: world.trace.filter(after=nan), "number of seconds"),
    (lambda world: world.trace.happened_before("e1", "e2"), "not an event"),
    (lambda world: History(list(world.history)).to("Server"), "Known names: server"),
    (lambda world: History(list(world.history)).of(["c1"]), "Known names: c1"),
    # Views
    (lambda world: Simulation(NODES, watch=None), "Use True or a tuple"),
    (lambda world: world.trace.show(nodes=["server"]), r"call trace\.filter"),
    (lambda world: world.trace.text(frist=1), "options are first, last"),
    (lambda world: world.trace.svg(fields=["count"]), "options are first, last"),
    (lambda world: world.trace.svg(animated=True, fields=["total"]), "Known names: count"),
    (lambda world: world.trace.play(fields="count"), "tuple of attribute names"),
    (lambda world: world.trace.play(fields=["expired", "cuont"]), "Known names: count"),
    (lambda world: Simulation(NODES).trace.play(fields=["count"]), "watch=True"),
    (lambda world: world.live(fields=["cuont"]), "Known names: count, counts, expired"),
    (lambda world: Simulation(NODES).live(fields=["count"]), r"watch=\('count',\)"),
    (lambda world: draw.requests(world.history, by="nodes"), "'client' or 'node'"),
    (lambda world: draw.requests(world.history, wrong=["c1"]), "list of the history's operations"),
    (lambda world: cut({"store": world}, {}, clients={"ada": "sever"}), "The nodes are server, backup"),
    (lambda world: cut({"store": world}, {}, clients=["ada"]), "each client's node"),
    (lambda world: cut({"store": world}, {}, show=["count"]), "one attribute"),
    # Labs
    (lambda world: lab_with(needs=("Sever",)).properties, "The parts are Server"),
    (lambda world: judge_in_stages({}, lab_with(stages=["simulation"]).properties, Effort()), "stage objects"),
    (lambda world: judge("lab02", Server, only="Client"), "also needs Client"),
    (lambda world: judge("lab02", Server, worlds=frozenset({"simulated"})), "orders, processes, simulation"),
    (lambda world: judge(Server), "The labs with checks are"),
]


@pytest.mark.parametrize(("scenario", "remedy"), MISTAKES)
def test_an_invalid_argument_is_a_mistake_with_a_remedy(scenario, remedy):
    with pytest.raises(Mistake, match=remedy):
        run_scenario(scenario)


@pytest.mark.parametrize(
    "scenario",
    [
        lambda world: world.crash("server", after=Stored),
        lambda world: world.crash("server", before=Tick),
        lambda world: world.crash("backup", during=Copy),
        lambda world: world.drop(UrgentPut, "c1", "server"),
        lambda world: world.drop(Stored, "server", "c1"),
        lambda world: world.link("any node", "*", delay=0.1),
        lambda world: (world.link("server2", "server", loss=1), world.client("server2")),
        lambda world: (world.link("ada", "server", loss=1), world.wait(1), world.client("ada")),
        lambda world: world.partition(["server", "zoe"], ["backup"]),
        lambda world: (world.wait(-1e-9), world.later(-1, list), world.wait(None), world.later(inf, list)),
        lambda world: world.trace.filter(types=[Gossip, UrgentPut, Unused], nodes=[]),
        lambda world: world.trace.play(fields=["count", "counts", "expired"]),
        lambda world: world.trace.filter(kinds="send").play(fields=["count"]),
        lambda world: world.live(fields=["expired"]),
        lambda world: History(list(world.history)).of("ada"),
        lambda world: world.drop(Update, "server", "backup"),
        lambda world: world.trace.filter(types=[Update]),
    ],
)
def test_a_valid_argument_is_accepted_even_if_it_matches_nothing_yet(scenario):
    run_scenario(scenario)


@pytest.mark.cluster
def test_a_cluster_validates_its_faults_too():
    with pytest.raises(Mistake, match="server has no handler for Copy"):
        run_scenario(lambda world: world.drop(Copy, "backup", "server"), Cluster)


@pytest.mark.parametrize(
    "advance",
    [
        lambda world: world.call("server", Put()),
        lambda world: world.client("ada").call("server", Put()),
        lambda world: world.run({"ada": [PUT]}),
        lambda world: world.wait_until(lambda: True),
        lambda world: world.step(),
    ],
)
def test_a_misspelled_node_in_a_fault_is_reported_once_without_a_with_block(advance):
    world = Simulation(NODES)
    world.partition(["server"], ["bakup"])
    with pytest.raises(Mistake, match="Did you mean 'backup'"):
        advance(world)
    advance(world)


def test_a_filtered_or_loaded_trace_matches_subclasses_of_a_class_but_not_of_a_string(tmp_path):
    world = Simulation(NODES)
    world.call("server", Put())
    world.wait(1)
    world.call("server", UrgentPut())
    late = world.trace.filter(after=1)
    late.save(tmp_path / "run.json")
    for trace in (late, Trace.load(tmp_path / "run.json")):
        assert [event.type for event in trace.filter(types=[Put], kinds="send")] == ["UrgentPut"]
        assert not trace.filter(types=["Put"], kinds="send")


def test_a_handler_that_sends_to_a_list_of_nodes_gets_an_error_that_suggests_a_loop():
    with pytest.raises(NodeError, match=r"Mistake: send\(\['backup'\], \.\.\.\).* in a loop"):
        Simulation(NODES).call("server", Gossip())


def test_a_lab_takes_a_bare_string_as_one_part_and_warns_about_an_unknown_prerequisite():
    assert lab_with(needs="Server").properties[0].needs == ("Server",)
    with pytest.warns(UserWarning, match="builds_on names 'Sever'"):
        lab = Lab("lab97", "A lab", "Server", judge_in_stages, builds_on={"Server": "Sever"})
    assert lab.parts == ("Server",)


@pytest.mark.parametrize(
    ("nodes", "remedy"),
    [(lambda parts: parts["Sever"], "passed are Server"), ("Server", "lambda parts"), (Server, "lambda parts")],
)
def test_a_stage_that_cannot_build_its_nodes_explains_why_without_blaming_the_solution(nodes, remedy):
    with pytest.raises(Ds101Error, match=remedy) as raised:
        nodes_for(SimulationStage("simulation", nodes, lambda random, size: iter(())), {"Server": Server})
    assert not isinstance(raised.value, Mistake)
