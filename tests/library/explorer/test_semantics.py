"""The model checker allows exactly the behaviors that the other runtimes allow."""

from typing import Any

import pytest

from ds101 import Call, Message, Node, Timer, Verdict, explore, on
from ds101.explorer import View, replay


class Ping(Message):
    number: int = 0


class Pong(Message):
    number: int = 0


class Tick(Timer):
    pass


class Echo(Node):
    def start(self):
        self.seen = ()

    @on(Ping)
    def answer(self, ping, sender):
        self.seen = (*self.seen, ping.number)
        self.send(sender, Pong(ping.number))


class Bank(Node):
    """A node that moves 10 from one account to another, in two storage writes."""

    def start(self):
        self.storage.setdefault("from", 10)
        self.storage.setdefault("to", 0)

    @on(Ping)
    def move(self, ping, client):
        self.storage["from"] = 0
        self.storage["to"] = 10
        self.send(client, Pong(1))
        self.send(client, Pong(2))


ONE_PING = {"ada": [Call("n1", Ping(1))]}
TWO_PINGS = {"ada": [Call("n1", Ping(1)), Call("n1", Ping(2))]}


def answers(view: View) -> set[Any]:
    return {pong.body.number for pong in view.sent(Pong)}


def money_is_conserved(view: View) -> bool:
    stored = view.storage("n1")
    return stored.get("from", 10) + stored.get("to", 0) == 10


def is_reachable(nodes: Any, goal: Any, **options: Any) -> bool:
    """Return whether a state that satisfies the goal is reachable. A negative result requires an exhaustive search."""
    result = explore(nodes, **options, goals={"it": goal})
    assert result.verdict is not Verdict.INCONCLUSIVE, result
    return "it" in result.reached


# Crashes


def test_a_crash_can_occur_between_two_storage_writes():
    assert explore(Bank, clients=ONE_PING, invariants=money_is_conserved).verdict is Verdict.HOLDS
    violation = explore(Bank, clients=ONE_PING, invariants=money_is_conserved, crashes=1).violation
    assert violation is not None
    assert violation.schedule == "ada.invoke ada>n1.Ping@1"
    assert [event.kind for event in violation.trace][-3:] == ["deliver", "change", "crash"]
    assert violation.trace[-2].body == {"storage['from']": ["10", "0"]}
    assert violation.trace[-1].detail == "SIGKILL during Ping, after storing 'from'"


@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
def test_a_crash_can_occur_after_any_prefix_of_the_sends(network: str):
    def sent(*numbers: int) -> Any:
        return lambda view: not view.up and answers(view) == set(numbers)

    for numbers in ((), (1,), (1, 2)):
        assert is_reachable(Bank, sent(*numbers), clients=ONE_PING, crashes=1, network=network)
    assert not is_reachable(Bank, sent(2), clients=ONE_PING, crashes=1, network=network)
    assert not is_reachable(Bank, lambda view: answers(view) == {1}, clients=ONE_PING, network=network)


def test_a_crash_during_start_keeps_the_writes_made_so_far():
    assert is_reachable(Bank, lambda view: dict(view.storage("n1")) == {"from": 10}, crashes=1)
    assert not is_reachable(Bank, lambda view: dict(view.storage("n1")) == {"from": 10}, crashes=0)


def test_only_storage_survives_a_restart():
    class Counts(Node):
        def start(self):
            self.starts = self.storage.get("starts", 0) + 1
            self.memory = getattr(self, "memory", 0) + 1
            self.storage["starts"] = self.starts

    assert is_reachable(Counts, lambda view: view.state("n1").get("starts") == 3, crashes=2)
    assert not is_reachable(Counts, lambda view: view.state("n1").get("starts") == 4, crashes=2)
    assert not is_reachable(Counts, lambda view: view.state("n1").get("starts") == 2, crashes=2, restarts=0)
    assert not is_reachable(Counts, lambda view: view.state("n1").get("memory", 0) > 1, crashes=2)


@pytest.mark.parametrize("network", ["set", "multiset", "fifo"])
def test_only_the_set_network_delivers_a_message_to_the_next_incarnation(network: str):
    class Sender(Node):
        def start(self):
            self.send("n2", Ping(1))

    class Receiver(Node):
        def start(self):
            self.incarnation = self.storage.get("incarnation", 0) + 1
            self.storage["incarnation"] = self.incarnation
            self.got = False

        @on(Ping)
        def receive(self, *_):
            self.got = True

    nodes = {"n1": Sender, "n2": Receiver}

    def second_incarnation_received(view: View) -> bool:
        return view.state("n2").get("incarnation") == 2 and view.state("n2")["got"]

    def n1_is_up(view: View) -> bool:
        return view.is_up("n1")

    assert is_reachable(
        nodes, second_incarnation_received, crashes=2, network=network
    )  # n1 also crashes, and then sends again.
    assert is_reachable(nodes, second_incarnation_received, crashes=1, network=network) == (network == "set")
    assert is_reachable(nodes, n1_is_up, crashes=1, network=network)


def test_a_crash_cancels_all_timers():
    class Wakes(Node):
        def start(self):
            self.woken = False
            if "started" not in self.storage:
                self.storage["started"] = True
                self.set_timer(Tick(), after=1)

        @on(Tick)
        def wake(self, _):
            self.woken = True
            self.storage["woken"] = True

    assert is_reachable(Wakes, lambda view: view.state("n1").get("woken", False), crashes=0)
    crashed_once = explore(Wakes, goals={"down": lambda view: not view.up}, crashes=1).reached["down"]
    assert not is_reachable(Wakes, lambda view: view.state("n1").get("woken", False), start=crashed_once, crashes=0)


def test_a_call_to_a_crashed_node_fails_immediately():
    result = explore(Echo, clients=TWO_PINGS, crashes=1, restarts=0, goals={
        "failed": lambda view: [operation.outcome for operation in view.history] == ["ok", "fail"]
    })  # fmt: skip
    reached = result.reached["failed"]
    assert reached.schedule == "ada.invoke ada>n1.Ping n1.crash n1>ada.Pong ada.invoke"
    assert [event.kind for event in reached.trace][-2:] == ["invoke", "fail"]


# Networks


def test_only_the_set_network_duplicates_and_reorders_without_a_budget():
    class Twice(Node):
        def start(self):
            self.got = ()
            for peer in self.peers:
                self.send(peer, Ping(1))
                self.send(peer, Ping(2))

        @on(Ping)
        def receive(self, ping, _):
            self.got = (*self.got, ping.number)[-3:]

    def got(*numbers: int) -> Any:
        return lambda view: view.state("n1")["got"] == numbers

    assert is_reachable(Twice, got(2, 1, 2), n=2)
    assert is_reachable(Twice, got(2, 1), n=2, network="multiset")
    assert not is_reachable(Twice, got(1, 1), n=2, network="multiset")
    assert is_reachable(Twice, got(1, 1), n=2, network="multiset", duplicates=1)
    assert is_reachable(Twice, got(1, 2), n=2, network="fifo")
    assert not is_reachable(Twice, got(2), n=2, network="fifo")
    assert is_reachable(Twice, got(2), n=2, network="fifo", drops=1)


def test_a_partition_blocks_both_directions_until_it_heals():
    class Asks(Echo):
        def start(self):
            super().start()
            self.heard = 0
            if self.id == "n1":
                self.set_timer(Tick(), after=1)

        @on(Tick)
        def ask(self, _):
            self.send("n2", Ping(1))
            self.set_timer(Tick(), after=1)

        @on(Pong)
        def hear(self, *_):
            self.heard += 1

    nodes = {"n1": Asks, "n2": Asks, "n3": Asks}
    result = explore(nodes, network="fifo", partitions=1, timers=2, goals={
        "lost": lambda view: view.state("n2")["seen"] == (1,) and view.state("n1")["heard"] == 0 and view.nodes
        and len(view.sent(Pong)) == 1,
        "both": lambda view: view.state("n1")["heard"] == 2,
    })  # fmt: skip
    assert sorted(result.reached) == ["both", "lost"]
    cut = replay(nodes, "cut:n1|n2,n3 n1!Tick heal n1!Tick n1>n2.Ping n2>n1.Pong", network="fifo")
    kinds = [event.kind for event in cut.trace if event.kind in ("partition", "heal", "drop", "deliver")]
    assert kinds == ["partition", "drop", "heal", "deliver", "deliver"]
    assert cut.trace.filter(kinds=["drop"])[0].detail == "partition"


# Timers


def test_timers_of_one_node_fire_in_the_order_that_their_durations_force():
    class First(Timer):
        pass

    class Second(Timer):
        pass

    class Timed(Node):
        AFTER = ((0.1, 0.2), (0.3, 0.4))

        def start(self):
            self.fired = ()
            self.set_timer(First(), after=self.AFTER[0])
            self.set_timer(Second(), after=self.AFTER[1])

        @on(First, Second)
        def fire(self, timer):
            self.fired = (*self.fired, type(timer).__name__)

    class Overlapping(Timed):
        AFTER = ((0.1, 0.35), (0.3, 0.4))

    def second_first(view: View) -> bool:
        return view.state("n1")["fired"][:1] == ("Second",)

    assert not is_reachable(Timed, second_first)
    assert is_reachable(Overlapping, second_first)
    across = {"n1": Timed, "n2": Timed}
    assert is_reachable(across, lambda view: view.state("n1")["fired"] == () and len(view.state("n2")["fired"]) == 2)


# Choices


def test_every_option_of_a_random_choice_is_explored():
    class Chooses(Node):
        def start(self):
            self.pair = (self.random.choice("ab"), self.random.choice((1, 2, 3)), self.random.choice([None]))

    result = explore(Chooses, goals={
        f"{letter}{number}": (lambda pair: lambda view: view.state("n1")["pair"] == pair)((letter, number, None))
        for letter in "ab" for number in (1, 2, 3)
    }, invariants=lambda view: True)  # fmt: skip
    assert (result.exhausted, result.states, result.missed) == (True, 6, ())
    assert result.reached["b2"].schedule == "n1.start=1,1"


# Clients


def test_a_client_makes_its_next_call_only_after_a_reply_or_a_timeout():
    def second_before_first_answer(view: View) -> bool:
        history = view.history
        return len(history) == 2 and history[0].outcome != "ok"

    assert not is_reachable(Echo, second_before_first_answer, clients=TWO_PINGS, network="fifo")
    assert is_reachable(Echo, second_before_first_answer, clients=TWO_PINGS, network="fifo", timeouts=1)


def test_a_client_ignores_a_reply_that_arrives_after_the_timeout():
    def mismatched_reply(view: View) -> bool:
        return any(
            operation.outcome == "ok" and operation.reply.number != operation.request.number
            for operation in view.history
        )

    assert not is_reachable(Echo, mismatched_reply, clients=TWO_PINGS, timeouts=2, network="multiset")


def test_a_generator_function_receives_each_reply():
    def steps():
        reply = yield Call("n1", Ping(1))
        if reply is None:
            yield Call("n1", Ping(100))
        else:
            yield Call("n1", Ping(reply.number + 10))

    clients = {"ada": steps}
    assert is_reachable(Echo, lambda view: view.state("n1")["seen"] == (1, 11), clients=clients, network="fifo")
    assert not is_reachable(Echo, lambda view: 100 in view.state("n1")["seen"], clients=clients, network="fifo")
    assert is_reachable(Echo, lambda view: 100 in view.state("n1")["seen"], clients=clients, network="fifo", timeouts=1)


def test_any_node_can_reply_to_a_client():
    class Forwards(Node):
        def start(self):
            self.client = ""

        @on(Ping)
        def forward(self, ping, sender):
            if sender in self.peers:
                self.send("ada.1", Pong(2))
            else:
                self.send("n2", ping)

    def is_answered(view: View) -> bool:
        return [operation.reply for operation in view.history] == [Pong(2)]

    assert is_reachable(Forwards, is_answered, n=2, clients=ONE_PING)


# Errors in handlers


class DividesByZero(Echo):
    @on(Ping)
    def answer(self, ping, sender):
        1 / (ping.number - 2)  # This fails for the number 2.


def test_a_handler_that_raises_is_a_separate_kind_of_violation():
    result = explore(DividesByZero, clients={"ada": [Call("n1", Ping(1))], "bob": [Call("n1", Ping(2))]})
    violation = result.violation
    assert violation is not None
    assert violation.kind == "died"
    assert violation.why.startswith(
        "n1 crashed with ZeroDivisionError: division by zero. It happened in test_semantics.py"
    )
    assert "1 / (ping.number - 2)" in violation.why
    assert violation.schedule == "bob.invoke bob>n1.Ping"
    assert [event.kind for event in violation.trace][-3:] == ["deliver", "error", "crash"]


def test_an_exception_in_start_is_found_first():
    class CannotStart(Node):
        def start(self):
            self.x = self.random.choice((1, 0))
            self.x = 1 / self.x

    violation = explore({"n1": Echo, "n2": CannotStart}).violation
    assert violation is not None
    assert violation.why.startswith("n2 crashed with ZeroDivisionError")
    assert replay({"n1": Echo, "n2": CannotStart}, violation.schedule).trace.events == violation.trace.events


def test_a_failing_step_is_not_reported_if_the_budget_forbids_it():
    class FailsOnRestart(Node):
        def start(self):
            self.storage["starts"] = self.storage.get("starts", 0) + 1
            assert self.storage["starts"] == 1, "not again"

    assert explore(FailsOnRestart, crashes=1, restarts=0).verdict is Verdict.HOLDS
    violation = explore(FailsOnRestart, crashes=1).violation
    assert violation is not None
    assert violation.schedule == "n1.crash n1.restart"
    assert "crashed with AssertionError: not again" in violation.why


def test_a_message_without_a_handler_is_a_separate_kind_of_violation():
    class SendsToAll(Echo):
        @on(Ping)
        def answer(self, ping, sender):
            self.broadcast(Pong(1))

    violation = explore(SendsToAll, 2, clients=ONE_PING).violation
    assert violation is not None
    assert violation.kind == "unhandled"
    assert violation.why.startswith("n2 got a Pong from n1. SendsToAll has no handler for Pong (it handles Ping).")
    assert violation.schedule == "ada.invoke ada>n1.Ping n1>n2.Pong"


def test_api_misuse_in_a_handler_gives_the_same_error_as_in_the_other_runtimes():
    class SendsToUnknownNode(Echo):
        @on(Ping)
        def answer(self, ping, sender):
            self.send("n9", Pong(1))

    violation = explore(SendsToUnknownNode, clients=ONE_PING).violation
    assert violation is not None
    assert "crashed with Mistake: send('n9', ...) has an unknown receiver. Use a node (n1) or" in violation.why
