"""The simulation: determinism, virtual time, fault schedules and recording."""

import pickle

import pytest
from election import Election, leaders
from fault_generators import FaultBudget, draw_fault_schedule
from seed_determinism import first_difference

from ds101 import Message, Mistake, Node, NodeError, Simulation, Timer, on


class Tick(Timer):
    pass


class Shout(Message):
    text: str


def test_different_seeds_give_different_runs() -> None:
    digests = set()
    for seed in range(5):
        with Simulation(Election, n=3, seed=seed) as world:
            world.wait(1.0)
            digests.add(world.trace.digest())
    assert len(digests) == 5


@pytest.mark.slow
def test_time_advances_only_inside_a_method_that_waits() -> None:
    world = Simulation(Election, n=3, seed=1)
    assert world.now == 0.0
    world.wait(600.0)
    assert world.now == 600.0


def test_a_long_election_has_one_leader_per_term() -> None:
    with Simulation(Election, n=5, seed=3) as world:
        world.wait(60.0)
        assert all(len(nodes) == 1 for nodes in leaders(world.trace).values())


@pytest.mark.slow
def test_after_the_faults_end_there_is_one_leader_and_one_term() -> None:
    for seed in range(20):
        with Simulation(Election, n=5, seed=seed) as world:
            draw_fault_schedule(world.nodes, seed, seconds=3.0).begin(world)
            world.wait(3.0)
            world.wait(30 * 0.3)
            terms = {world.state(node)["term"] for node in world.nodes}
            current_leaders = [node for node in world.nodes if world.state(node)["role"] == "leader"]
            assert (len(terms), len(current_leaders)) == (1, 1), f"seed {seed}"


def test_a_fault_schedule_ends_all_of_its_faults() -> None:
    for seed in range(50):
        with Simulation(Election, n=3, seed=seed) as world:
            draw_fault_schedule(world.nodes, seed, seconds=2.0).begin(world)
            world.wait(2.01)
            assert [world.condition(node) for node in world.nodes] == ["running"] * 3
            assert not world._engine.faults


def test_a_fault_schedule_stays_within_its_budget() -> None:
    for seed in range(50):
        schedule = draw_fault_schedule(
            ("n1", "n2", "n3"), seed, 2.0, FaultBudget(crashes=3, pauses=2, partitions=1, links=0)
        )
        actions = [step.verb for step in schedule.steps]
        assert actions.count("crash") <= 3
        assert actions.count("pause") <= 2
        assert sum("partition" in action for action in actions) <= 1
        assert "link" not in actions


class Careless(Node):
    def start(self) -> None:
        for name in {"ada", "bob", "cyd", "dan"}:
            self.log(name)


class Careful(Node):
    def start(self) -> None:
        for name in sorted({"ada", "bob", "cyd", "dan"}):
            self.log(name)


@pytest.mark.subprocess
def test_iterating_over_a_set_is_reported_with_the_first_event_that_differs() -> None:
    def careless(seed: int) -> Simulation:
        return Simulation(Careless, n=1, seed=seed)

    def careful(seed: int) -> Simulation:
        return Simulation(Careful, n=1, seed=seed)

    difference = first_difference(careless, seed=5)
    assert difference is not None
    assert difference.startswith("Two runs of seed 5 differ first at event ")
    assert "n1: log" in difference
    assert first_difference(careful, seed=5) is None


class WallClock(Node):
    def start(self) -> None:
        import time

        self.set_timer(Tick(), after=time.time() % 1)

    @on(Tick)
    def tick(self, _: Tick) -> None:
        self.log("tick")


@pytest.mark.subprocess
def test_reading_the_system_clock_is_deterministic() -> None:
    def scenario(seed: int) -> Simulation:
        world = Simulation(WallClock, n=1, seed=seed)
        world.wait(2.0)
        return world

    assert first_difference(scenario, seed=5) is None


SHARED: list[int] = []


class Sharing(Node):
    def start(self) -> None:
        SHARED.append(1)


def test_a_handler_that_modifies_a_global_is_reported() -> None:
    with pytest.raises(Mistake, match="can't change the global 'SHARED'"):
        Simulation(Sharing, n=1)


class Fragile(Node):
    @on(Shout)
    def shout(self, message: Shout, _: str) -> None:
        print(f"I heard {message.text}")
        raise ValueError(message.text)


def test_printed_lines_and_crashes_name_their_node(capsys: pytest.CaptureFixture[str]) -> None:
    world = Simulation(Fragile, n=2)
    world.send("n2", Shout("boo"))
    with pytest.raises(NodeError, match=r"n2 crashed with ValueError: boo. It happened in test_simulation.py, line"):
        world.wait(1.0)
    assert capsys.readouterr().out == "n2 | I heard boo\n"


def test_the_trace_is_bounded_and_counts_the_discarded_events() -> None:
    with Simulation(Election, n=3, seed=1, trace_limit=1_000) as world:
        world.wait(30.0)
        assert len(world.trace) <= 1_000
        assert world.trace.cut > 0


class Box:
    def open(self):
        """Do nothing."""


class Keeper(Node):
    def start(self):
        self.box = Box()


def test_reading_a_state_does_not_redefine_the_classes_of_a_notebook(monkeypatch):
    monkeypatch.setattr(Box, "__module__", "__main__")  # A class in `__main__` is pickled by value.
    method = Box.open
    with Simulation(Keeper, n=1) as world:
        assert type(world.state("n1")["box"]) is Box
    assert Box.open is method


def test_an_interrupt_inside_a_handler_stops_the_run_and_is_not_reported_as_a_bug() -> None:
    class Interrupted(Node):
        def start(self) -> None:
            self.set_timer(Tick(), after=1.0)

        @on(Tick)
        def tick(self, timer: Tick) -> None:
            raise KeyboardInterrupt

    with Simulation(Interrupted, n=2) as world:
        with pytest.raises(KeyboardInterrupt):
            world.wait(5.0)
        assert world.now == 1.0
        assert [event.node for event in world.trace if event.kind == "crash"] == ["n1"]


@pytest.mark.parametrize("limit", [40, 1_000_000])
def test_reading_the_trace_after_every_step_changes_neither_earlier_traces_nor_the_last(limit: int) -> None:
    watched, unwatched = (Simulation(Election, n=3, seed=2, trace_limit=limit) for _ in range(2))
    readings = []
    for _ in range(30):
        watched.wait(0.03)
        unwatched.wait(0.03)
        readings.append((watched.trace, watched.trace.digest()))
    assert watched.trace.digest() == unwatched.trace.digest()
    for trace, digest in readings:
        last, tail, length = trace[-1], trace[-3:], len(trace)
        assert (last, tail, length) == (trace.events[-1], trace.events[-3:], len(trace.events))
        assert trace.digest() == pickle.loads(pickle.dumps(trace)).digest() == digest
        with pytest.raises(IndexError):
            trace[length]


def test_reading_the_trace_again_converts_only_the_new_events() -> None:
    world = Simulation(Election, n=3, seed=2)
    first = world.trace._events[0]  # Indexing the trace would return a copy.
    world.wait(1.0)
    assert world.trace._events[0] is first
