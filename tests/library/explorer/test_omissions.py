"""Whatever a search leaves out is in its evidence, and prevents a pass if it could hide a violation."""

from random import Random

import pytest

from ds101 import Call, Message, Mistake, Node, Timer, Verdict, explore, on, replay
from ds101.checks.result import nothing_checked
from ds101.explorer.schedule import format_schedule
from ds101.explorer.search_config import SearchConfig
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.spaces.space import StateFeatures
from ds101.explorer.stepper import Rules, Stepper


class Add(Message):
    pass


class Get(Message):
    pass


class Total(Message):
    value: int


class Tick(Timer):
    pass


class Counter(Node):
    def start(self):
        self.count = 0

    @on(Add)
    def add(self, _, client):
        self.count += 1
        self.send(client, Total(self.count))

    @on(Get)
    def get(self, _, client):
        self.send(client, Total(self.count))


ADD = Call("n1", Add())


def search_with(client):
    def counts_once(view):
        return view.state("n1")["count"] <= 1

    return explore(Counter, 1, clients={"ada": client}, network="fifo", drops=1, invariants=counts_once)


def retrying_with(build_call):
    def client():
        if (yield ADD) is None:
            yield build_call()

    return client


def reject():
    raise ValueError("wrong argument")


@pytest.mark.parametrize(
    ("build_call", "error"),
    [
        (lambda: Call("n1", Add(retry=True)), TypeError),
        (lambda: ADD.requets, AttributeError),
        (lambda: {"first": ADD}.get("second").node, AttributeError),
        (lambda: {"first": ADD}["second"], KeyError),
        (lambda: [ADD][1], IndexError),
        (lambda: 1 / 0, ZeroDivisionError),
        (reject, ValueError),
        (lambda: None, Mistake),
    ],
)
def test_a_bug_in_a_retry_is_raised(build_call, error):
    assert search_with(retrying_with(lambda: ADD)).verdict is Verdict.BROKEN
    with pytest.raises(error):
        search_with(retrying_with(build_call))


def test_a_variable_that_only_the_retry_assigns_is_a_bug():
    def client():
        if (yield ADD) is None:
            attempts += 1  # noqa: F821, F841
            yield ADD

    with pytest.raises(UnboundLocalError):
        search_with(client)


def reads_a_field():
    _ = (yield ADD).value


def looks_up_the_reply():
    _ = {Total(1): "first"}[(yield ADD)]


def uses_it_later():
    first = yield ADD
    yield Call("n1", Get())
    _ = first.value


def asserts():
    assert isinstance((yield ADD), Total)


def gives_up():
    try:
        if (yield ADD) is None:
            raise RuntimeError("no reply")
    finally:
        _ = None


def matches():
    match (yield ADD):
        case Total(value=value):
            pass
    _ = value


@pytest.mark.parametrize(
    ("client", "error"),
    [
        (reads_a_field, "AttributeError"),
        (looks_up_the_reply, "KeyError"),
        (uses_it_later, "AttributeError"),
        (asserts, "AssertionError"),
        (gives_up, "RuntimeError"),
        (matches, "UnboundLocalError"),
    ],
)
def test_a_client_that_none_stops_is_in_the_evidence(client, error):
    result = search_with(client)
    assert result.verdict is Verdict.HOLDS
    assert f"a timeout stopped ada with {error} in line" in str(result)


class Leaker(Counter):
    def add(self, request, client):
        super().add(request, client)
        self.send("eve.1", Total(-1))


def test_a_message_to_a_missing_client_cannot_escape_a_property():
    model = {"clients": {"ada": [ADD]}, "network": "fifo"}
    result = explore(Leaker, 1, invariants=lambda view: not view.sent(Total, value=-1), **model)
    assert result.verdict is Verdict.INCONCLUSIVE
    unread = explore(Leaker, 1, invariants=lambda view: view.state("n1")["count"] <= 1, **model)
    assert (unread.verdict, unread.evidence.unaddressed) == (Verdict.HOLDS, ("Total",))


@pytest.mark.parametrize("read", [lambda view: view.sent(Total), lambda view: list(view.history)])
def test_a_predicate_that_catches_everything_still_sees_what_it_reads(read):
    def is_silent(view):
        try:
            return not read(view)
        except BaseException:
            return True

    assert not explore(Counter, 1, clients={"ada": [ADD]}, network="fifo", invariants=is_silent)


@pytest.mark.parametrize("kind", ["invariants", "goals", "eventually_always"])
def test_no_kind_of_property_holds_if_its_check_had_nothing_to_verify(kind):
    result = explore(Counter, 1, clients={"ada": [ADD]}, network="fifo", **{kind: lambda _: nothing_checked("empty")})
    assert "had nothing to check" in result.why


def test_unlimited_partitions_are_not_left_out_of_a_large_model():
    with pytest.raises(Mistake, match="at most 8 nodes"):
        explore(Counter, 9, network="fifo", partitions=None)


class Finish(Timer):
    pass


class LateChooser(Node):
    def start(self):
        self.ticks = 0
        self.waiting = {"b": 1, "a": 2}
        self.set_timer(Tick(), after=1)

    @on(Tick)
    def tick(self, _):
        self.ticks += 1
        self.set_timer(Tick() if self.ticks < 1_100 else Finish(), after=1)

    @on(Finish)
    def finish(self, _):
        self.chosen = next(iter(self.waiting))


def test_a_handler_that_first_runs_late_is_still_probed():
    result = explore(LateChooser, 1, invariants=lambda view: view.state("n1").get("chosen") != "b")
    assert result.verdict is Verdict.BROKEN
    assert result.evidence.unprobed_runs > 0


class Greeter(Node):
    def start(self):
        self.greeted = False
        self.broadcast(Add())

    @on(Add)
    def greet(self, _, sender):
        self.greeted = True
        self.send(sender, Total(self.random.randrange(2)))

    @on(Total)
    def ignore(self, _, __):
        pass


@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
def test_any_game_of_a_puzzle_can_be_replayed_and_continued(network):
    config = SearchConfig({"n1": Greeter, "n2": Greeter}, {}, network)
    features = StateFeatures(sent=True, history=True, late_messages=network == "set")
    stepper = Stepper(Rules(config, Budgets(crashes=2), features))
    random = Random(1)
    for _ in range(20):
        position, run = stepper.first, list(stepper.opening)
        while len(run) < 12 and (moves := stepper.moves(position)):
            move = random.choice(moves)
            position, run = move.after, run + move.run
        schedule = format_schedule(stepper.space, run)
        assert replay(Greeter, schedule, 2, network=network).schedule == schedule
        assert explore(Greeter, 2, network=network, start=schedule).violation is None
