"""A node behaves the same in a sandbox as in a notebook, in a simulation and under the model checker."""

from collections.abc import Callable, Iterator
from fractions import Fraction
from itertools import islice
from random import Random
from typing import Any

import pytest
from container_moves import MOVED, SHARING_ERROR, SHARING_LINE, Mover, Sharer
from fault_generators import FaultBudget, draw_fault_schedule

from autograder.judge.connection import Connection
from autograder.judge.evasion_check import ALWAYS_CHECKED
from autograder.judge.handler_cache import memory
from autograder.mutants import reference
from ds101 import Call, Node, NodeError, Simulation, on
from ds101.explorer import explore
from ds101.labs.lab12 import HeartbeatDue, Member, RequestVote, Vote
from ds101.labs.lab13.stages import COMPACT_ADVERSARY
from ds101.labs.stages.analysis.state_size import Measure, measurable
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.trace import Trace

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]


class Name(str):
    """A subclass of `str`, such as a student might use for node names or storage keys."""


class Dice(Member):
    """A node that draws random numbers and sets timers with random delays."""

    def start(self) -> None:
        self.rolls = self.storage.get("rolls", 0)

    @on(RequestVote)
    def roll(self, _: RequestVote, sender: str) -> None:
        self.rolls += 1
        self.log(f"{self.random.random()} {self.random.getrandbits(32)} {self.random.randrange(5)}")
        self.storage[Name("rolls")] = self.rolls
        self.set_timer(HeartbeatDue(), after=(Fraction(1, 100), 0.02))
        face = self.random.randint(1, 6)
        self.log(f"{self.now():.3f} {self.random.choice('abc')} {sorted(self.random.sample(range(50), 3))}")
        self.send(Name(sender), Vote(face, self.random.random() < 0.5))

    @on(HeartbeatDue)
    def again(self, _: HeartbeatDue) -> None:
        self.log(f"{self.random.randint(1, 6)} {self.random.randbytes(21).hex()}")


def trace_with_faults(node: type[Node], seed: int, n: int = 5) -> Trace:
    with Simulation(node, n=n, seed=seed) as world:
        draw_fault_schedule(
            world.nodes, seed, 1.0, FaultBudget(crashes=3, pauses=1, partitions=2, links=1, down=2)
        ).begin(world)
        world.wait(2.0)
    return world.trace


def test_a_sandboxed_simulation_produces_an_identical_trace(pool: Any, count: Callable[[int, int], int]) -> None:
    raft = reference("lab12")[2]
    inside = pool("lab12", raft)["Raft"]
    for seed in range(count(2, 50)):
        assert trace_with_faults(inside, seed).text() == trace_with_faults(raft, seed).text()


@pytest.mark.extended
def test_the_trace_is_identical_when_nodes_share_sandboxes(pool: Any) -> None:
    store = reference("lab13")[2]
    assert trace_with_faults(pool("lab13", store)["Store"], 1, n=12).text() == trace_with_faults(store, 1, n=12).text()


def test_nodes_may_have_any_names(pool: Any) -> None:
    def trace_of(node: type[Node]) -> str:
        with Simulation(dict.fromkeys(["west", "n2", "a1"], node), seed=1) as world:
            world.wait(1.0)
            return world.trace.text()

    store = reference("lab13")[2]
    assert trace_of(pool("lab13", store)["Store"]) == trace_of(store)


@pytest.mark.extended
def test_the_adversary_makes_the_same_decisions_against_sandboxed_nodes(pool: Any) -> None:
    def lines(parts: Any) -> Iterator[str]:
        for trial in islice(COMPACT_ADVERSARY.trials(Random(1), 1), 4):
            COMPACT_ADVERSARY.run(nodes_for(COMPACT_ADVERSARY, parts), trial)
            assert trial.operations
            yield trial.line()

    store = reference("lab13")[3]
    assert list(lines(pool("lab13", store))) == list(lines({"CompactStore": store}))


def test_the_trace_is_identical_when_nodes_are_cached_only_while_idle(pool: Any) -> None:
    raft = reference("lab12")[2]
    inside = pool("lab12", raft)["Raft"]
    memory.forget("Raft")  # Treat it as a part that rarely repeats itself.
    assert trace_with_faults(inside, 1).text() == trace_with_faults(raft, 1).text()
    assert memory.outcomes


def test_random_numbers_the_clock_and_storage_are_the_same_in_a_sandbox(pool: Any) -> None:
    def run_scenario(dice: type[Node]) -> str:
        with Simulation(dice, n=2, seed=5) as world:
            for _ in range(3):
                world.wait(0.1)
                world.call("n1", RequestVote(1, 1, 1))
            world.crash("n1")
            world.restart("n1")
            world.call("n1", RequestVote(1, 1, 1))
            assert world.state("n1")["rolls"] == 4
        return world.trace.text()

    assert run_scenario(pool("lab12", Dice)["Dice"]) == run_scenario(Dice)


class Tally:
    def __init__(self, size: int) -> None:
        self.counts = [0] * size


class Teller(Member):
    """A node whose state is in helper objects, one of which is too large for the judge to show in full."""

    def start(self) -> None:
        self.small = {"n2": Tally(1)}
        self.large = Tally(2_000)

    @on(RequestVote)
    def count(self, _: RequestVote, sender: str) -> None:
        self.small["n2"].counts[0] += 1
        self.large.counts[1_000] += 1
        self.send(sender, Vote(1, True))


def test_a_change_inside_a_helper_object_is_recorded_in_a_sandbox(pool: Any) -> None:
    with Simulation(pool("lab12", Teller)["Teller"], n=1, watch=True) as world:
        world.call("n1", RequestVote(1, 1, 1))
    changes = [event.body for event in world.trace if event.kind == "change"][-1]
    assert changes["small"] == ["{'n2': Tally(counts=[0])}", "{'n2': Tally(counts=[1])}"]
    assert "large" in changes


class Metronome(Member):
    """A node that uses `start` as its timer handler."""

    @on(HeartbeatDue)
    def start(self, _: HeartbeatDue | None = None) -> None:
        self.log("tick")
        self.set_timer(HeartbeatDue(), after=0.1)


def test_a_node_that_crashes_before_a_draw_can_restart_in_the_same_process(pool: Any, monkeypatch) -> None:
    monkeypatch.setattr("autograder.judge.evasion_check.EvasionCheck.needs_fresh_process", lambda _: False)
    with Simulation(pool("lab12", Dice)["Dice"], n=1) as world:
        world.crash("n1", during=RequestVote, effects=1)
        world.client("ada").send("n1", RequestVote(1, 1, 1))
        world.wait(0.1)
        world.restart("n1")
        assert isinstance(world.call("n1", RequestVote(1, 1, 1)), Vote)


def test_the_memory_quota_applies_to_each_simulation_separately(pool: Any, monkeypatch) -> None:
    monkeypatch.setattr("autograder.judge.effects.MAX_TOTAL_BYTES", 1_000)
    monkeypatch.setattr("autograder.judge.effects.quota.remaining", 1_000)  # This restores the quota afterward.
    dice = pool("lab12", Dice)["Dice"]
    for _ in range(20):
        with Simulation(dice, n=1) as world:
            world.call("n1", RequestVote(1, 1, 1))
    with pytest.raises(NodeError, match="in total"), Simulation(dice, n=1) as world:
        world.run({"ada": 20 * [Call("n1", RequestVote(1, 1, 1))]})


class Rewriter(Member):
    """A node that stores the same value after every request."""

    @on(RequestVote)
    def rewrite(self, request: RequestVote, sender: str) -> None:
        self.storage["log"] = [{"term": number} for number in range(20)]
        self.send(sender, Vote(request.term, False))


def test_the_measured_size_of_a_node_does_not_depend_on_which_handler_runs_are_sampled(pool: Any) -> None:
    node = measurable(pool("lab12", Rewriter)["Rewriter"])
    memory.forget("Rewriter")
    sizes = set()
    with Simulation(node, n=1) as world:
        for term in range(2 * ALWAYS_CHECKED):
            world.call("n1", RequestVote(term, 1, 1))
            sizes.add(world.call("n1", Measure()).size)
    assert len(sizes) == 1


def test_start_can_also_be_an_event_handler(pool: Any) -> None:
    def run_scenario(metronome: type[Node]) -> str:
        with Simulation(metronome, n=1, seed=5) as world:
            world.wait(0.25)
        return world.trace.text()

    assert run_scenario(pool("lab12", Metronome)["Metronome"]) == run_scenario(Metronome)


@pytest.mark.extended
def test_exploring_sandboxed_nodes_finds_the_same_number_of_states(pool: Any) -> None:
    raft = reference("lab12")[2]
    local = explore(raft, 3, timers=2, states=1_000)
    sandboxed = explore(pool("lab12", raft)["Raft"], 3, timers=2, states=1_000)
    assert (sandboxed.states, sandboxed.verdict) == (local.states, local.verdict)


class Gambler(Member):
    """A node whose timer handler draws a varying number of small random numbers, and sometimes a large one."""

    def start(self) -> None:
        self.face = 0
        self.set_timer(HeartbeatDue(), after=0.01)

    @on(HeartbeatDue)
    def roll(self, _: HeartbeatDue) -> None:
        self.face = self.random.randrange(3)
        if self.face == 2:
            self.log(self.random.choice(self.peers))
        if self.face == 1 and self.random.randrange(4) == 0:
            self.log(self.random.random())
        self.set_timer(HeartbeatDue(), after=(0.01, 0.02 + self.face / 100))


def test_handlers_that_draw_small_numbers_are_cached_without_changing_the_trace(pool: Any, monkeypatch) -> None:
    def simulate(node: type[Node]) -> Trace:
        with Simulation(node, n=3, seed=4) as world:
            world.wait(15.0)
        return world.trace

    requests = []
    ask = Connection.ask
    monkeypatch.setattr("autograder.judge.evasion_check.EvasionCheck.is_due", lambda _: False)
    monkeypatch.setattr(Connection, "ask", lambda *given, **options: requests.append(1) or ask(*given, **options))
    trace = simulate(pool("lab12", Gambler)["Gambler"])
    assert trace.digest() == simulate(Gambler).digest()
    assert len(requests) < len(trace.filter(kinds=["fire"])) / 2


class Collector(Member):
    """A node whose state is not plain data."""

    def start(self) -> None:
        self.requests: list[RequestVote] = []

    @on(RequestVote)
    def collect(self, request: RequestVote, sender: str) -> None:
        self.requests.append(request)
        self.send(sender, Vote(request.term, False))


def test_a_cached_state_is_formatted_only_when_it_is_read(pool: Any) -> None:
    with Simulation(pool("lab12", Collector)["Collector"], n=1, watch=False) as world:
        for term in range(3):
            world.call("n1", RequestVote(term, 1, 1))
        assert not any(attributes and attributes.shown for _, attributes in memory.states)
        assert repr(world.state("n1")["requests"]) == repr([RequestVote(term, 1, 1) for term in range(3)])


def test_a_sandbox_judges_shared_containers_when_the_handler_returns(pool: Any, monkeypatch: Any) -> None:
    stubs = pool("lab12", Mover, Sharer)
    monkeypatch.setattr("autograder.judge.untrusted_text._trusted_files", {Sharer.share.__code__.co_filename})
    with Simulation(stubs["Mover"], n=1) as world:
        world.wait(1.0)
    assert [event.detail for event in world.trace if event.kind == "log"] == [MOVED]
    local, sandboxed = explore(Mover, 2), explore(stubs["Mover"], 2)
    assert (sandboxed.states, sandboxed.verdict) == (local.states, local.verdict)

    with pytest.raises(NodeError) as raised, Simulation(stubs["Sharer"], n=1) as world:
        world.wait(1.0)
    assert SHARING_ERROR in str(raised.value)
    assert f"in share:  {SHARING_LINE}" in str(raised.value)
    assert SHARING_ERROR in str(explore(stubs["Sharer"], 1))


class Hoarder(Member):
    """A node that keeps too much in an attribute for a request of term 1, and otherwise in a local variable."""

    @on(RequestVote)
    def hoard(self, request: RequestVote, _: str) -> None:
        text = "x" * 40_000_000 * request.term
        while request.term > 1:
            pass
        self.seen = text


@pytest.mark.parametrize(("term", "name"), [(1, "self.seen"), (2, "text")])
def test_a_sandbox_has_the_size_limits_of_a_notebook(pool: Any, term: int, name: str) -> None:
    with (
        pytest.raises(NodeError, match=f"`{name}` has grown"),
        Simulation(pool("lab12", Hoarder)["Hoarder"], n=1) as world,
    ):
        world.call("n1", RequestVote(term, 1, 1))


for own in (Name, Dice, Tally, Teller, Metronome, Rewriter, Gambler, Collector, Hoarder):
    own.__module__ = "__main__"  # Pretend that a notebook defined it.
