"""A search never holds if a handler depends on an order that the history of a set determines."""

from dataclasses import dataclass
from typing import Any

import pytest

from ds101 import Message, Mistake, Node, Timer, Verdict, explore, on
from ds101.explorer import Exploration
from ds101.model.mode import LAB_MODE


class Step(Timer):
    pass


class Jobs(Message):
    numbers: frozenset[int]


@dataclass
class Box:
    items: set[int]


def search(*steps: Any, **options: Any) -> Exploration:
    """Explore a node that takes these steps, each in a handler run of its own, and keeps the last one's result."""

    class Worker(Node):
        def start(self):
            self.done, self.jobs, self.result = 0, set(), None
            self.set_timer(Step(), 1)

        @on(Step)
        def step(self, _):
            self.result = steps[self.done](self)
            self.done += 1
            if self.done < len(steps):
                self.set_timer(Step(), 1)

        @on(Jobs)
        def receive(self, jobs, _):
            self.result = next(iter(jobs.numbers))

    return explore(Worker, 1, network="fifo", **options)


def adding(*elements: Any) -> Any:
    return lambda node: node.jobs.update(elements)


def depends_on_order(result: Exploration) -> bool:
    return result.verdict is Verdict.INCONCLUSIVE and "depends on the order of a set" in result.why


@pytest.mark.parametrize(
    "use",
    [
        lambda node: node.jobs.pop(),
        lambda node: list(node.jobs)[-1],
        lambda node: next(iter(node.jobs)),
        lambda node: next(iter(node.jobs - {1})),
        lambda node: set(node.jobs).pop(),
        lambda node: node.jobs.copy().pop(),
        lambda node: [job + 1 for job in frozenset(node.jobs)],
        lambda node: min(node.jobs, key=lambda job: job % 2),
        lambda node: str(node.jobs),
    ],
)
def test_a_use_of_the_order_of_colliding_integers_is_reported(use: Any):
    assert depends_on_order(search(adding(0, 2**20), use))


@pytest.mark.parametrize("elements", [(0.0, 2.0**20), (-1, -2), ((-1, 0), (-2, 0)), (frozenset([-1]), frozenset([-2]))])
def test_other_elements_that_collide_are_reported(elements: Any):
    try:
        reason = search(adding(*elements), lambda node: list(node.jobs)).why
    except Mistake as mistake:  # The order of some of these sets also changes with the size of their table.
        reason = str(mistake)
    assert "depends on the order of a set" in reason


def test_each_element_gets_to_be_first():
    assert depends_on_order(search(adding(0, 2**20, 2**21), lambda node: next(iter(node.jobs)) == 2**20))


def test_nested_stored_and_received_sets_are_reported():
    def nest(node: Any) -> None:
        node.boxes = {"a": [Box({0, 2**20})]}

    def store(node: Any) -> None:
        node.storage["jobs"] = {0, 2**20}

    assert depends_on_order(search(nest, lambda node: list(node.boxes["a"][0].items)))
    assert depends_on_order(search(store, lambda node: list(node.storage["jobs"])))
    assert depends_on_order(search(lambda node: node.send("n1", Jobs(frozenset({0, 2**20})))))


def test_small_integers_are_reported_if_a_removed_element_may_have_displaced_them():
    steps = adding(9), adding(1), lambda node: node.jobs.remove(9), adding(2), lambda node: list(node.jobs)
    assert depends_on_order(search(*steps))


def test_pop_is_reported_even_for_small_integers_because_it_resumes_where_it_stopped():
    assert depends_on_order(search(adding(1, 2), lambda node: node.jobs.pop(), adding(0), lambda node: node.jobs.pop()))


def test_a_dependence_is_found_after_many_runs_without_one():
    assert depends_on_order(search(*[adding()] * 1_100, adding(0, 2**20), lambda node: list(node.jobs)))


@pytest.mark.parametrize(
    "use",
    [
        lambda node: (sorted(node.jobs), min(node.jobs), sum(node.jobs), 0 in node.jobs, node.jobs | {1}),
        lambda node: {job: job + 1 for job in node.jobs},
        lambda node: sorted(node.jobs.pop() for _ in range(2)),
        lambda node: node.random.choice(sorted(node.jobs)),
        lambda node: node.storage.update(jobs=node.jobs),
        lambda node: node.log(node.jobs),
        lambda node: isinstance(node.jobs, set),
    ],
)
def test_a_use_that_is_independent_of_the_order_holds(use: Any):
    assert search(adding(0, 2**20), use).verdict is Verdict.HOLDS


def test_a_random_choice_from_a_set_holds_because_every_element_is_tried():
    assert search(adding(0, 2**20), lambda node: node.random.choice(list(node.jobs))).verdict is Verdict.HOLDS


def test_small_integers_that_never_collide_may_be_iterated_over():
    assert search(adding(3, 1, 2), lambda node: list(node.jobs)).verdict is Verdict.HOLDS


def test_a_lab_accepts_a_solution_that_pops_from_a_set():
    with LAB_MODE.applied():
        assert search(adding(0, 2**20), lambda node: node.jobs.pop()).verdict is Verdict.HOLDS
