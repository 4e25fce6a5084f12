"""Actions at an earlier step of a live view, which rewind the simulation and continue from there."""

from collections.abc import Callable
from contextlib import suppress
from random import Random
from typing import Any
from unittest.mock import Mock

import pytest

from ds101 import Call, Cluster, Message, Mistake, Node, Simulation, Timer, on
from ds101.errors import Ds101Error
from ds101.examples import Bully
from ds101.live import Live
from ds101.simulation import journal


class Put(Message):
    items: list[int]


class Copy(Message):
    count: int


class Done(Message):
    count: int


class Tick(Timer):
    pass


class Store(Node):
    """A replica that gossips its count, and crashes with an exception on an empty request."""

    def start(self) -> None:
        self.count = 0
        self.set_timer(Tick(), after=0.004)

    @on(Tick)
    def tick(self, timer: Tick) -> None:
        self.send(self.random.choice(self.peers), Copy(self.count))
        self.set_timer(timer, after=0.004)

    @on(Put)
    def put(self, request: Put, client: str) -> None:
        self.count += request.items[0]
        self.set_timer(Tick(), after=0.004)
        self.send(client, Done(self.count))

    @on(Copy)
    def copy(self, message: Copy, _: str) -> None:
        self.count = max(self.count, message.count)


def ask(live: Live, **request: Any) -> dict[str, Any]:
    return live.handle_request({"first": 0, **request})


def reproduces(live: Live, world: Simulation) -> bool:
    names: dict[str, Any] = {"Simulation": Simulation, "Store": Store, "Put": Put}
    exec(str(live.script), names)
    return bool((names["world"].trace.events, names["world"].now) == (world.trace.events, world.now))


def use_from_code(world: Simulation, random: Random) -> None:
    """Do one of the things that a cell might do with a world."""
    node, other = random.sample(world.nodes, 2)
    items = [random.randint(1, 9)]

    def steps() -> Any:
        reply = yield Call(node, Put([1]), timeout=0.004)
        yield Call(other, Put([reply.count if reply else 2]), after=0.002, timeout=0.004)

    def temporary_partition() -> None:
        with world.partition([node], [other, "ada"], one_way=random.random() < 0.5):
            world.wait(0.005)

    def crash_if_running() -> None:
        with suppress(Ds101Error):
            world.crash(node)

    uses: list[Callable[[], object]] = [
        lambda: world.call(node, Put(items), timeout=0.004, retries=2),
        lambda: world.client("ada").start(node, Put(items)),
        lambda: world.send(node, Put(items)),
        lambda: world.send(node, Put([])),
        lambda: world.call(node, Put(["text"])),
        lambda: world.run({"ada": steps(), "bob": steps()}),
        lambda: world.wait(random.choice([0.004, 0.0031])),
        lambda: world.wait_until(lambda: len(world.trace) % 7 == 0, timeout=0.01),
        lambda: world.later(0.004, crash_if_running),
        lambda: world.link(node, other, loss=0.3, duplicate=0.3),
        lambda: world.hold_back(node, other),
        lambda: world.drop(Copy, node, other),
        lambda: world.crash(node, after=Copy),
        lambda: world.restart(node),
        lambda: world.skew(node, rate=2),
        temporary_partition,
    ]
    with suppress(Ds101Error):
        random.choice(uses)()
    items.append(0)  # The script must contain the request as it was sent.


@pytest.mark.extended
@pytest.mark.slow
def test_any_mix_of_code_and_clicks_can_be_branched_reproduced_and_reset(count: Callable[[int, int], int]) -> None:
    for seed in range(count(15, 600)):
        random = Random(seed)
        world = Simulation(Store, n=3, seed=seed, latency=random.choice([0.002, (0.001, 0.003)]), watch=True)
        for _ in range(random.randint(0, 8)):
            use_from_code(world, random)
        live, opened = world.live(), (world.trace.events, world.now)
        for _ in range(6):
            for _ in range(random.randint(0, 5)):
                use_from_code(world, random)
                ask(live, ahead=0.0)
            ask(live, ahead=0.001)
            assert reproduces(live, world), seed
            before = world.trace.events
            row = random.randrange(len(live._tape.events))
            event = live._tape.events[row]
            node = random.choice(world.nodes)
            call = random.choice([["crash", node], ["pause", node], ["restart", node], ["partition", ["n1"], ["n2"]]])
            reply = ask(live, call=call, row=row)
            after = world.trace.events
            if reply["problem"]:
                assert reply["problem"].startswith(node), (seed, reply["problem"])
                assert after == before, seed
            else:
                kept = before.index(event) + 1
                assert after[:kept] == before[:kept], seed
                assert world.now == event.at, seed
                assert call[0] in {new.kind for new in after[kept:]}, seed
            assert reproduces(live, world), seed
        assert ask(live, reset=True)["acted"], seed
        assert (world.trace.events, world.now) == opened, seed


def test_a_branch_can_start_between_two_deliveries_that_have_the_same_time() -> None:
    world = Simulation(Store, n=3, latency=0.002)
    live = world.live()
    world.wait(0.02)
    ask(live)
    row = next(row for row, event in enumerate(live._tape.events) if event.kind == "deliver")
    ask(live, call=["crash", "n1"], row=row)
    assert [event.kind for event in world.trace].count("deliver") == 1
    assert reproduces(live, world)


def test_clients_calls_faults_and_scheduled_actions_remain_usable_after_a_branch() -> None:
    world, fired = Simulation(Store, n=3), []
    ada, fault = world.client("ada"), world.partition(["n1"], ["n2"])
    early = ada.start("n1", Put([5]))
    world.later(0.01, lambda: fired.append(world.now))
    live = world.live()
    world.wait(0.02)
    late = ada.start("n1", Put([1]))
    for node in ("n2", "n3"):
        ask(live)
        ask(live, call=["crash", node], row=5)
        assert (early.done, fired, len(world.history)) == (False, [0.01], 1)
    assert early.result() == Done(5)
    with pytest.raises(Mistake, match="rewound to a time before this call"):
        late.result()
    fault.end()
    assert ada.call("n1", Put([2])) == Done(7)
    world.wait(0.02)
    assert fired == [0.01, 0.01]
    assert reproduces(live, world)


def test_nodes_that_are_not_deterministic_are_explained_and_keep_their_run() -> None:
    service = Mock()

    class Careless(Store):
        @on(Tick)
        def tick(self, timer: Tick) -> None:
            service()
            self.log(service.call_count)
            super().tick(timer)

    world = Simulation(Careless, n=2)
    live = world.live()
    world.wait(0.02)
    ask(live)
    before = world.trace.events
    assert "replaying it gave different events" in ask(live, call=["crash", "n1"], row=10)["problem"]
    assert world.trace.events == before
    assert ask(live, reset=True)["acted"]
    assert world.now == 0


def test_a_run_can_be_branched_only_as_far_as_its_journal_reaches(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(journal, "MAX_INPUTS", 2)
    world = Simulation(Store, n=2)
    for _ in range(5):
        world.call("n1", Put([1]))
    live = world.live()
    rows = len(ask(live)["cols"]["at"])
    assert "# The run continues" in str(live.script)
    assert "can't be rewound to that step" in ask(live, call=["crash", "n1"], row=rows - 2)["problem"]
    assert ask(live, call=["crash", "n1"], row=3)["acted"]
    assert reproduces(live, world)


def test_a_second_view_follows_a_branch_and_rejects_a_click_on_the_old_one() -> None:
    world = Simulation(Store, n=2)
    world.wait(0.02)
    first, second = world.live(), world.live()
    rows = len(ask(first)["cols"]["at"])
    ask(second)
    ask(first, call=["crash", "n1"], row=3)
    reply = ask(second, first=rows, branch=0, call=["crash", "n2"], row=9)
    assert "rewound before this action arrived" in reply["problem"]
    assert (reply["first"], reply["branch"], world.condition("n2")) == (0, 1, "running")
    assert reply["cols"] == ask(first)["cols"]


@pytest.mark.cluster
def test_a_cluster_explains_why_it_cannot_be_rewound() -> None:
    with Cluster(Bully, n=2) as world:
        live = world.live()
        world.wait_until(lambda: ask(live)["cols"]["at"])
        for request in ({"reset": True}, {"call": ["crash", "n1"], "row": 0}):
            assert "A cluster can't be rewound" in ask(live, **request)["problem"]
        assert world.condition("n1") == "running"
