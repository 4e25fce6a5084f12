"""The model checker caches handler runs, so it must detect nondeterministic handlers and say where they are."""

import random
import sys
import time
from dataclasses import dataclass
from types import ModuleType
from typing import Any, NamedTuple

import pytest

from ds101 import Call, Message, Mistake, Node, Timer, Verdict, explore, on
from ds101.explorer import View


class Go(Message):
    pass


class Reply(Message):
    word: str


class Tick(Timer):
    pass


CALLS: list[int] = []
counter = iter(range(10**9))
GO = {"ada": [Call("n1", Go())]}


class Base(Node):
    def start(self):
        self.value: Any = 0
        self.known = {"alder", "birch", "cedar", "dogwood", "elm", "fir", "ginkgo", "hazel"}


class DrawsGlobally(Base):
    @on(Go)
    def go(self, *_):
        self.value = random.random()


class ReadsTheWallClock(Base):
    @on(Go)
    def go(self, *_):
        self.value = time.perf_counter_ns()


class CountsInAGlobal(Base):
    @on(Go)
    def go(self, *_):
        self.value = next(counter)


@pytest.mark.parametrize("node", [DrawsGlobally, ReadsTheWallClock, CountsInAGlobal])
def test_a_nondeterministic_handler_is_reported(node: type[Node]):
    with pytest.raises(Mistake, match=rf"{node.__name__}\.go is not deterministic: it was run twice .* differently"):
        explore(node, clients=GO)


def test_a_handler_that_modifies_a_global_is_reported():
    class AppendsToAGlobal(Base):
        @on(Go)
        def go(self, *_):
            CALLS.append(1)

    try:
        with pytest.raises(Mistake, match="A node can't change the global 'CALLS'"):
            explore(AppendsToAGlobal, clients=GO)
    finally:
        CALLS.clear()


def test_a_handler_that_depends_on_the_order_of_a_set_is_reported():
    class PicksTheFirst(Base):
        @on(Go)
        def go(self, _, client):
            self.value = next(iter(self.known))

    with pytest.raises(Mistake, match=r"PicksTheFirst\.go depends on the order of a set"):
        explore(PicksTheFirst, clients=GO)


def test_a_handler_that_depends_on_a_hash_is_reported():
    class PicksTheFirstByHash(Base):
        @on(Go)
        def go(self, _, client):
            self.value = min("ab", key=hash)

    with pytest.raises(Mistake, match=r"PicksTheFirstByHash\.go depends on the order of a set, or on hash\(\)"):
        explore(PicksTheFirstByHash, clients=GO)


def test_a_hash_in_a_function_of_a_library_is_reported(monkeypatch):
    library = ModuleType("sharding")
    library.__file__ = "/venv/site-packages/sharding.py"
    exec(compile("def shard(key): return hash(key) % 16", library.__file__, "exec"), vars(library))
    monkeypatch.setitem(sys.modules, "sharding", library)

    class Shards(Base):
        @on(Go)
        def go(self, _, client):
            self.value = library.shard("apple")

    with pytest.raises(Mistake, match=r"Shards\.go depends on .* hash\(\)"):
        explore(Shards, clients=GO)


def test_a_handler_may_use_hashes_that_are_the_same_in_every_process():
    class Point(NamedTuple):
        x: int

    @dataclass(frozen=True)
    class Named:
        name: str

    class Hashes(Base):
        @on(Go)
        def go(self, _, client):
            self.value = hash(Point(7)) + {Named("a"): 1}[Named("a")]
            self.send(client, Reply("done"))

    assert explore(Hashes, clients=GO).verdict is Verdict.HOLDS


def test_the_order_of_sends_matters_only_where_it_is_observable():
    class SendsToAllKnown(Base):
        @on(Go)
        def go(self, _, client):
            for word in self.known:
                self.send(client, Reply(word))

    assert explore(SendsToAllKnown, clients=GO).verdict is Verdict.HOLDS
    with pytest.raises(Mistake, match="depends on the order of a set"):
        explore(SendsToAllKnown, clients=GO, network="fifo")
    with pytest.raises(Mistake, match="depends on the order of a set"):
        explore(SendsToAllKnown, clients=GO, crashes=1)


def test_the_error_for_a_value_that_cannot_be_copied_names_its_attribute():
    class Collects(Base):
        @on(Go)
        def go(self, _, client):
            self.known.add(lambda: client)

    with pytest.raises(Mistake, match=r"self\.known holds a function, which a node can't keep"):
        explore(Collects, clients=GO)


class Empty:
    pass


SENTINEL, EMPTY = object(), Empty()


def test_a_sentinel_object_keeps_its_identity():
    class ComparesIdentity(Base):
        def start(self):
            self.kept = [SENTINEL, EMPTY]

        @on(Go)
        def go(self, _, client):
            self.send(client, Reply(f"{self.kept[0] is SENTINEL} {self.kept[1] is EMPTY}"))

    def both_match(view: View) -> bool:
        return any(sent.body == Reply("True True") for sent in view.sent(Reply))

    assert list(explore(ComparesIdentity, clients=GO, goals={"both match": both_match}).reached) == ["both match"]


def test_a_handler_may_iterate_over_a_sorted_set():
    class PicksTheSmallest(Base):
        @on(Go)
        def go(self, _, client):
            self.value = sorted(self.known)[0]
            self.send(client, Reply("done"))

    assert explore(PicksTheSmallest, clients=GO).verdict is Verdict.HOLDS


class Queue(Node):
    """A node that keeps its clients in a dict, in order of arrival, and replies to the first one."""

    def start(self):
        self.waiting = {}

    @on(Go)
    def arrive(self, _, client):
        self.waiting[client] = True
        if len(self.waiting) == 2:
            first = next(iter(self.waiting))
            self.send(first, Reply("first"))


def test_the_order_of_a_dict_is_part_of_the_state_where_a_handler_uses_it():
    both = {"ada": [Call("n1", Go())], "bob": [Call("n1", Go())]}

    def is_first(client: str) -> Any:
        return lambda view: any(sent.dst.startswith(client) for sent in view.sent(Reply))

    result = explore(Queue, clients=both, goals={"ada": is_first("ada"), "bob": is_first("bob")})
    assert sorted(result.reached) == ["ada", "bob"]


def test_the_order_of_a_dict_adds_no_states_if_no_handler_uses_it():
    class Tally(Queue):
        @on(Go)
        def arrive(self, _, client):
            self.waiting[client] = True

    both = {"ada": [Call("n1", Go())], "bob": [Call("n1", Go())]}
    assert explore(Tally, clients=both).states == 9  # Each request is unsent, in flight or delivered.


# Behavior that the model checker cannot enumerate


@pytest.mark.parametrize(
    ("do", "expected"),
    [
        (lambda node: node.now(), "calls now(), but the model checker has no clock"),
        (lambda node: node.random.random(), "draws at random from a continuous range"),
        (lambda node: node.random.randrange(10**30), "draws at random from more than 128 values"),
        (lambda node: node.random.shuffle([*range(9)]), "more than 1,000 combinations"),
    ],
)
def test_a_clock_or_a_large_draw_makes_the_result_inconclusive_and_names_the_line(do: Any, expected: str):
    class Draws(Base):
        DO = staticmethod(do)

        @on(Go)
        def go(self, *_):
            self.value = self.DO(self)

    result = explore(Draws, clients=GO)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert expected in result.why
    assert result.why.startswith("test_determinism.py, line ")
    assert "\n" not in repr(result)


def test_a_node_cannot_detect_the_model_checker_by_catching_its_error():
    class DetectsChecker(Base):
        @on(Go)
        def go(self, *_):
            for probe in (self.now, self.random.random):
                try:
                    self.value = probe() > 1
                except BaseException:
                    return
            self.value = -1

    result = explore(DetectsChecker, clients=GO)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "calls now(), but the model checker has no clock" in result.why


def test_a_violation_on_another_path_is_still_found():
    class ReadsClockOrTicks(Base):
        @on(Go)
        def go(self, *_):
            self.value = self.now()

        def start(self):
            super().start()
            self.set_timer(Tick(), after=1)

        @on(Tick)
        def tick(self, _):
            self.value = -1

    def not_negative(view: View) -> bool:
        return view.state("n1")["value"] >= 0

    result = explore(ReadsClockOrTicks, clients=GO, invariants=not_negative)
    assert result.verdict is Verdict.BROKEN
    assert result.violation is not None
    assert result.violation.schedule == "n1!Tick"


def test_except_exception_does_not_hide_a_clock_read():
    class Swallows(Base):
        @on(Go)
        def go(self, *_):
            try:
                self.value = self.now()
            except Exception:
                self.value = 1

    assert explore(Swallows, clients=GO).verdict is Verdict.INCONCLUSIVE


# Invariants


def test_an_invariant_must_not_return_none():
    def returns_none(view: View) -> None:
        view.state("n1")

    with pytest.raises(Mistake, match=r"returns_none returned None\. Return True, False"):
        explore(Base, invariants=returns_none)


def test_a_failed_assertion_is_a_violation_with_the_assertion_message():
    def nothing_arrives(view: View) -> bool:
        assert view.state("n1")["waiting"] == {}, "a client arrived"
        return True

    result = explore(Queue, clients=GO, invariants=nothing_arrives)
    assert result.violation is not None
    assert result.violation.why == "a client arrived"


def test_an_inconclusive_invariant_makes_the_search_inconclusive():
    def always_inconclusive(view: View) -> Verdict:
        return Verdict.INCONCLUSIVE if view.state("n1")["waiting"] else Verdict.HOLDS

    result = explore(Queue, clients=GO, invariants=always_inconclusive)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.why == "an invariant was inconclusive in 1 state"


def test_an_invariant_is_called_again_only_if_something_it_read_differs():
    observed = []

    def reads_n1(view: View) -> bool:
        observed.append(view.state("n1")["waiting"])
        return True

    both = {"ada": [Call("n1", Go())], "bob": [Call("n2", Go())]}
    result = explore(Queue, 2, clients=both, invariants=reads_n1)
    assert result.states == 9
    assert len(observed) == 2  # Once before and once after Ada's call, whatever happens at n2.
