"""The kernel's side of a live view, whose script reproduces the user's actions."""

import threading
from collections.abc import Iterator
from random import Random
from typing import Any

import psutil
import pytest

from ds101 import Cluster, Message, Mistake, Node, Simulation, on
from ds101.examples import Bully
from ds101.live import Live
from ds101.live.script import next_tick

WATCHED = ("leader",)


class Page:
    """A stand-in for the page, which sends the same requests."""

    def __init__(self, world: Simulation) -> None:
        self.live: Live = world.live()
        self.rows = 0
        self.update = self.request()

    def request(self, **fields: Any) -> dict[str, Any]:
        self.update = self.live.handle_request({**fields, "first": self.rows})
        assert self.update["first"] == self.rows
        self.rows += len(self.update["cols"]["at"])
        return self.update

    def clicks(self, random: Random) -> Iterator[list[Any]]:
        """Yield the actions that are currently available."""
        world = self.live._source.world
        for node in world.nodes:
            condition = world.condition(node)
            others = [other for other in world.nodes if other != node]
            if condition == "running":
                yield from (["crash", node], ["pause", node], ["partition", [node], others])
            else:
                yield ["restart" if condition == "crashed" else "resume", node]
        yield ["heal"]
        for _, _, name in self.update["air"]:
            yield from (["intercept", name], ["intercept", name, random.uniform(0.0, 0.1)])


@pytest.mark.in_ci("0", "2", "3")
@pytest.mark.parametrize("seed", range(20))
def test_the_script_of_the_users_clicks_reproduces_the_run(seed: int) -> None:
    random, world = Random(seed), Simulation(Bully, n=5, seed=seed, watch=WATCHED)
    page = Page(world)
    for _ in range(8):
        for _ in range(random.randint(0, 60)):
            page.request(ahead=0.00003)
        assert not page.request(call=random.choice(list(page.clicks(random))))["problem"]
    names: dict[str, Any] = {"Simulation": Simulation, "Bully": Bully}
    exec(page.update["script"], names)
    assert names["world"].trace.digest() == world.trace.digest()
    assert page.rows > 50


def test_a_message_in_flight_can_be_dropped_or_delayed() -> None:
    for delay, expected_kind in ((None, "drop"), (0.05, "deliver")):
        page = Page(Simulation(Bully, n=2, seed=1))
        while not page.update["air"]:
            page.request(ahead=0.0)
        _, due, name = page.update["air"][0]
        page.request(call=["intercept", name] if delay is None else ["intercept", name, delay])
        page.live._source.world.wait(0.1)
        (end,) = [
            event
            for event in page.live._source.world.trace
            if event.cause == name and event.kind in ("drop", "deliver")
        ]
        assert (end.kind, end.at >= due + (delay or 0.0) or delay is None) == (expected_kind, True)
        assert f"Message '{name}' is not in flight" in page.request(call=["intercept", name])["problem"]


def test_a_page_can_call_only_the_allowed_methods() -> None:
    page = Page(Simulation(Bully, n=2, seed=1))
    assert "can't call 'close'" in page.request(call=["close"])["problem"]
    assert "There is no node 'n7'" in page.request(call=["crash", "n7"])["problem"]
    assert page.update["script"] == "world = Simulation(Bully, n=2, seed=1)"


def test_a_node_error_is_reported_and_the_run_continues() -> None:
    class Go(Message):
        pass

    class Buggy(Node):
        def start(self) -> None:
            if self.id == "n1":
                self.send("n2", Go())

        @on(Go)
        def go(self, _: Go, __: str) -> None:
            raise KeyError("nothing")

    page = Page(Simulation(Buggy, n=2))
    assert "n2 crashed with KeyError" in page.request(ahead=0.0)["problem"]
    assert not page.request(call=["restart", "n2"])["problem"]


def test_two_threads_can_use_one_simulation() -> None:
    def run(threads: int) -> str:
        world = Simulation(Bully, n=5, seed=3)

        def wait() -> None:
            for _ in range(400 // threads):
                world.wait(0.0005)

        workers = [threading.Thread(target=wait) for _ in range(threads)]
        for thread in workers:
            thread.start()
        for thread in workers:
            thread.join()
        return world.trace.digest()

    assert run(2) == run(1)


@pytest.mark.cluster
def test_crashing_a_cluster_node_from_the_view_kills_its_process() -> None:
    with Cluster(Bully, n=3, watch=WATCHED) as world:
        page, number = Page(world), world.processes["n3"]
        world.wait_until(lambda: world.state("n1").get("leader") == "n3")
        assert "crash" in page.request(call=["crash", "n3"])["tables"]["kind"]
        assert not psutil.pid_exists(number)
        world.wait_until(lambda: world.state("n1").get("leader") == "n2")
        assert page.update["script"].startswith("world = Cluster(Bully, n=3, watch=('leader',))")
    assert page.request()["real"] is False


@pytest.mark.cluster
def test_the_reply_to_an_action_on_a_cluster_contains_its_event() -> None:
    calls = [[method, "n1"] for method in ("pause", "resume", "crash", "restart")]
    with Cluster(Bully, n=2) as world:
        page = Page(world)
        for call in (*calls, ["partition", ["n1"], ["n2"]], ["heal"]):
            assert call[0] in page.request(call=call)["tables"]["kind"]


@pytest.mark.cluster
def test_a_cluster_view_catches_up_on_more_events_than_a_tape_holds(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("ds101.live.live.MAX_ROWS", 10)
    monkeypatch.setattr("ds101.live.trace_columns.MAX_EVENTS", 40)
    with Cluster(Bully, n=2) as world:
        live = world.live()
        world.wait_until(lambda: sum(event.kind == "send" for event in world.trace) > 40)
        update = live.handle_request({"first": 0, "call": ["crash", "n2"]})
    assert "crash" in update["tables"]["kind"]
    assert update["left"] == 0


def test_a_view_that_starts_over_keeps_only_the_partitions_that_have_not_healed() -> None:
    page = Page(Simulation(Bully, n=3))
    for call in (["partition", ["n1"], ["n2"]], ["heal"], ["partition", ["n1"], ["n3"]]):
        page.request(call=call)
    kept = page.live._tape.restarted().rows()["cuts"]
    assert [cut[1:] for cut in kept] == [page.update["cuts"][-1][1:]]


def test_only_watched_attributes_are_recorded() -> None:
    def changed(watch: Any) -> set[str]:
        with Simulation(Bully, n=3, seed=1, watch=watch) as world:
            world.wait(0.1)
        return {name for event in world.trace if event.kind == "change" for name in event.body}

    assert changed(False) == changed(()) == set()
    assert changed(WATCHED) == {"leader"}
    assert changed(True) == {"leader", "stands"}
    with pytest.raises(Mistake, match="a tuple of attribute names"):
        Simulation(Bully, n=3, watch="leader")


def test_differences_between_ticks_are_exact() -> None:
    random = Random(1)
    for _ in range(1_000):
        now, then = sorted(next_tick(random.uniform(0, 10 ** random.uniform(-6, 3))) for _ in range(2))
        assert now + (then - now) == then


def test_the_preview_shows_an_undisturbed_run_without_advancing_the_simulation() -> None:
    world = Simulation(Bully, n=3, seed=1, watch=WATCHED)
    assert "Heartbeat" in {event.type for event in world.live()._source.preview().events}
    assert world.now == 0
