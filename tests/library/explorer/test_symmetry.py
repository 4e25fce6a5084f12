"""Detection of protocols and predicates that lack the declared symmetry."""

from itertools import permutations

import pytest

from ds101 import Call, Message, Mistake, Node, Timer, explore, on

WORKERS = ("w1", "w2", "w3")


class Hello(Message):
    pass


class Watch(Message):
    worker: str


class Tick(Timer):
    pass


class Greeter(Node):
    def start(self):
        self.has_ticked, self.friend = False, None
        self.set_timer(Tick(), after=1)

    @on(Tick)
    def tick(self, _):
        self.has_ticked = True
        self.broadcast(Hello())

    @on(Hello)
    def hello(self, _, sender):
        self.friend = sender


class Hub(Greeter):
    def start(self):
        self.friend = None

    @on(Watch)
    def watch(self, watch, client):
        self.friend = watch.worker
        self.send(client, Hello())


def with_hub(hub: type[Node]) -> dict[str, type[Node]]:
    return {"hub": hub} | dict.fromkeys(WORKERS, Greeter)


@pytest.mark.parametrize("pair", list(permutations(("n1", "n2", "n3"), 2)), ids=" ".join)
def test_a_handler_that_singles_out_any_one_pair_is_detected(pair):
    class Picky(Greeter):
        @on(Hello)
        def hello(self, _, sender):
            if (sender, self.id) != pair:
                self.friend = sender

    with pytest.raises(Mistake, match=r"Picky\.hello treats n\d and n\d differently"):
        explore(Picky, 3, timers=1, symmetry=True)


@pytest.mark.parametrize("kind", ["invariants", "goals", "prunes"])
@pytest.mark.parametrize("pair", list(permutations(("n1", "n2", "n3", "n4"), 2)), ids=" ".join)
def test_a_predicate_that_singles_out_any_one_pair_is_detected(pair, kind):
    def picky(view):
        greeted = [node for node in view.nodes if view.state(node)["friend"]]
        is_match = greeted == [pair[0]] and view.state(pair[0])["friend"] == pair[1]
        return is_match != (kind == "invariants")

    with pytest.raises(Mistake, match=r"picky treats n\d and n\d differently"):
        explore(Greeter, 4, timers=1, symmetry=True, **{kind: picky})


@pytest.mark.parametrize("node", ["n1", "n2", "n3"])
def test_an_asymmetry_in_a_part_that_a_predicate_reads_only_later_is_detected(node):
    def late(view):
        return not any(view.state(other)["friend"] for other in view.nodes) or view.sent(Hello)[0].src != node

    with pytest.raises(Mistake, match="late treats"):
        explore(Greeter, 3, timers=1, symmetry=True, invariants=late)


def test_the_order_of_messages_about_members_matters_on_a_fifo_network():
    class Reporter(Greeter):
        @on(Tick)
        def tick(self, _):
            for worker in WORKERS:
                self.send("hub", Watch(worker))

    nodes = {"hub": Hub} | dict.fromkeys(WORKERS, Reporter)
    assert explore(nodes, timers=1, symmetry=WORKERS, network="multiset").exhausted
    with pytest.raises(Mistake, match=r"Reporter\.tick treats"):
        explore(nodes, timers=1, symmetry=WORKERS, network="fifo")


@pytest.mark.parametrize("favorite", WORKERS)
def test_a_bug_in_another_node_that_only_one_member_triggers_is_found(favorite):
    class Biased(Hub):
        @on(Hello)
        def hello(self, _, sender):
            assert sender != favorite

    result = explore(with_hub(Biased), timers=1, symmetry=WORKERS)
    assert result.evidence.asymmetry.startswith("Biased.hello treats")
    assert result.violation.schedule == f"{favorite}!Tick {favorite}>hub.Hello"


def test_a_client_that_names_a_member_turns_the_reduction_off():
    options = {"timers": 1, "clients": {"c1": [Call("hub", Watch("w2"))]}}
    result = explore(with_hub(Hub), symmetry=WORKERS, **options)
    assert "symmetry was not used. The client c1 treats" in str(result.evidence)
    assert "The client c1 treats" in explore(with_hub(Hub), symmetry=WORKERS, states=3, **options).why
    assert result.states == explore(with_hub(Hub), **options).states


def test_another_node_may_begin_by_singling_out_a_member():
    class Opener(Hub):
        def start(self):
            self.friend = "w2"

    plain, reduced = (explore(with_hub(Opener), timers=1, symmetry=group) for group in ((), WORKERS))
    assert reduced.states < plain.states


class Scores(Message):
    points: dict[str, int]


class SendsDict(Greeter):
    @on(Tick)
    def tick(self, _):
        self.broadcast(Scores({"b": 1, "a": 2}))

    @on(Scores)
    def scores(self, scores, _):
        self.friend = next(iter(scores.points))


class KeepsFirstSender(Greeter):
    def start(self):
        super().start()
        self.senders = {}

    @on(Hello)
    def hello(self, _, sender):
        self.senders[sender] = True
        self.friend = next(iter(self.senders))


@pytest.mark.parametrize("node_class", [SendsDict, KeepsFirstSender])
def test_a_dict_whose_order_matters_turns_the_reduction_off(node_class):
    result = explore(node_class, 3, timers=2, symmetry=True)
    assert "cannot preserve" in result.evidence.asymmetry
    assert result.states == explore(node_class, 3, timers=2).states
