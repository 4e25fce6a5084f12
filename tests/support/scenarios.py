"""Scenarios that run in any `World`. Each returns only the results that every runtime guarantees."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from typing import Any

from ds101 import Call, Message, Mistake, Node, NodeError, Timeout, Timer, Unreachable, on
from ds101.world import World

SHORT_TIMEOUT = 0.05  # The timeout in seconds for calls that expect no reply.
RETRY_TIMEOUT = 0.3  # The timeout in seconds for a call whose second attempt depends on the effect of its first.


class Move(Message):
    euros: int


class Moved(Message):
    total: int


class Audit(Message):
    log: tuple[int, ...]


class Bank(Node):
    """A node that stores its balance durably, and counts the transfers of this incarnation in memory."""

    def start(self) -> None:
        self.total = self.storage.get("total", 0)
        self.transfers = 0

    @on(Move)
    def move(self, request: Move, client: str) -> None:
        self.transfers += 1
        self.total += request.euros
        self.storage["total"] = self.total
        self.send(client, Moved(self.total))


class StubbornBank(Bank):
    """A node that tries to outlive its crash, by catching it and then storing and sending more."""

    @on(Move)
    def move(self, request: Move, client: str) -> None:
        with suppress(BaseException):
            try:
                self.storage["total"] = 1
                self.storage["total"] = 2
            finally:
                self.storage["total"] = 3
        with suppress(BaseException):
            self.storage["total"] = 4
        if request.euros:
            self.send(client, Moved(4))


class Note(Message):
    number: int


class Notes(Message):
    numbers: list[int]


class ReadNotes(Message):
    pass


class Tell(Message):
    to: str
    count: int


class Notebook(Node):
    """A node that records the numbers it receives, and sends numbers to another node on request."""

    def start(self) -> None:
        self.numbers: list[int] = []

    @on(Tell)
    def tell(self, request: Tell, client: str) -> None:
        for number in range(request.count):
            self.send(request.to, Note(number))
        self.send(client, Notes([]))

    @on(Note)
    def note(self, note: Note, _: str) -> None:
        self.numbers.append(note.number)

    @on(ReadNotes)
    def read(self, _: ReadNotes, client: str) -> None:
        self.send(client, Notes(self.numbers))


class Ask(Message):
    text: str


class Forwarded(Message):
    text: str
    client: str


class Answer(Message):
    text: str
    by: str


class Relay(Node):
    """A node that forwards each question to a peer, which replies to the client directly."""

    @on(Ask)
    def forward(self, question: Ask, client: str) -> None:
        self.send(self.peers[-1], Forwarded(question.text, client))

    @on(Forwarded)
    def answer(self, question: Forwarded, _: str) -> None:
        self.send(question.client, Answer(question.text, self.id))


class Alarm(Timer):
    name: str


class SetAlarm(Message):
    name: str
    after: float


class Silence(Message):
    name: str


class Clockmaker(Node):
    """A node that sets alarms and records the ones that ring."""

    def start(self) -> None:
        self.rung: list[str] = []

    @on(SetAlarm)
    def set_alarm(self, request: SetAlarm, _: str) -> None:
        self.set_timer(Alarm(request.name), after=request.after)

    @on(Silence)
    def silence(self, request: Silence, _: str) -> None:
        self.cancel_timer(Alarm(request.name))

    @on(Alarm)
    def ring(self, alarm: Alarm) -> None:
        self.rung.append(alarm.name)


class Divide(Message):
    by: int


class Quotient(Message):
    value: int


class Divider(Node):
    """A node that can crash on a division by zero, after a broadcast that must then not be sent."""

    def start(self) -> None:
        self.heard = 0

    @on(Divide)
    def divide(self, request: Divide, client: str) -> None:
        self.broadcast(Quotient(0))
        self.send(client, Quotient(12 // request.by))

    @on(Quotient)
    def hear(self, _: Quotient, __: str) -> None:
        self.heard += 1


class Learn(Message):
    """A request to keep a function, which cannot be copied."""


class Learner(Node):
    def start(self) -> None:
        self.counts: Any = defaultdict(lambda: [0, ()])
        self.counts["x"][0] += 1
        self.callbacks: list[Any] = []

    @on(Learn)
    def learn(self, _: Learn, client: str) -> None:
        self.callbacks.append(lambda: client)
        self.send(client, Learn())


def attempt(action: Callable[[], Any]) -> Any:
    """Return the action's result, or the name of the exception class that it raises."""
    try:
        return action()
    except (Unreachable, Timeout, NodeError, Mistake) as error:
        return type(error).__name__


def a_call_is_answered(world: World) -> Any:
    return world.call("n1", Move(10)), world.call("n2", Move(5)), len(world.history)


def a_crashed_node_is_unreachable_and_keeps_its_storage(world: World) -> Any:
    world.call("n1", Move(10))
    world.crash("n1")
    refused = attempt(lambda: world.call("n1", Move(1)))
    world.restart("n1")
    return refused, world.state("n1"), [operation.outcome for operation in world.history]


def a_paused_node_is_silent_and_answers_later(world: World) -> Any:
    world.pause("n1")
    silence = attempt(lambda: world.call("n1", Move(10), timeout=SHORT_TIMEOUT))
    late = world.start("n1", Move(5))
    state = attempt(lambda: world.state("n1"))
    world.resume("n1")
    return silence, state, late.result(), world.state("n1")["total"]


def a_partition_blocks_messages_until_it_heals(world: World) -> Any:
    with world.partition(["n1"], ["n2", "ada"]):
        cut = attempt(lambda: world.client("ada").call("n1", Move(1), timeout=SHORT_TIMEOUT))
        other = world.client("bob").call("n1", Move(2))
    return cut, other, world.client("ada").call("n1", Move(4))


def a_one_way_partition_loses_only_the_reply(world: World) -> Any:
    world.partition(["n1"], ["c1"], one_way=True)
    silence = attempt(lambda: world.call("n1", Move(10), timeout=SHORT_TIMEOUT))
    world.heal()
    return silence, world.call("n1", Move(1))


def overlapping_partitions_end_one_by_one(world: World) -> Any:
    first, second = world.partition(["n1"], ["c1"]), world.partition(["n1"], ["c1", "n2"])
    first.end()
    still_cut = attempt(lambda: world.call("n1", Move(1), timeout=SHORT_TIMEOUT))
    second.end()
    return still_cut, world.call("n1", Move(2))


def a_lost_reply_makes_a_retry_a_second_transfer(world: World) -> Any:
    world.drop(Moved, "n1", "ada")
    return world.client("ada").call("n1", Move(10), timeout=RETRY_TIMEOUT, retries=1), world.state("n1")["transfers"]


def a_refused_retry_leaves_the_outcome_of_the_first_attempt_unknown(world: World) -> Any:
    world.crash("n1", after=Move)
    error = attempt(lambda: world.call("n1", Move(10), timeout=RETRY_TIMEOUT, retries=1))
    world.wait_until(lambda: world.condition("n1") == "crashed")
    world.restart("n1")
    return error, [operation.outcome for operation in world.history], world.state("n1")["total"]


def a_crash_happens_at_its_crash_point(world: World) -> Any:
    points: list[dict[str, Any]] = [
        {"before": Move}, {"during": Move}, {"after": Move}, {"before": Moved}, {"after": Moved},
    ]  # fmt: skip
    outcomes = []
    for point in points:
        world.crash("n1", **point)
        pending = world.start("n1", Move(10))
        world.wait_until(lambda: world.condition("n1") == "crashed")
        reply = attempt(partial(pending.result, 20.0 if point == {"after": Moved} else SHORT_TIMEOUT))
        world.restart("n1")
        outcomes.append((reply, world.state("n1")["total"]))
    return outcomes


def a_handler_that_catches_its_crash_stores_and_sends_nothing_more(world: World) -> Any:
    outcomes = []
    for euros in (0, 10):  # The handler replies only to the second request.
        world.crash("n1", during=Move, effects=1)
        pending = world.start("n1", Move(euros))
        world.wait_until(lambda: world.condition("n1") == "crashed")
        reply = attempt(partial(pending.result, SHORT_TIMEOUT))
        world.restart("n1")
        outcomes.append((isinstance(reply, Moved), world.state("n1")["total"]))
    assert outcomes == [(False, 1), (False, 1)]
    return outcomes


def links_keep_their_order_under_jitter(world: World) -> Any:
    world.link("n1", "n2", delay=0.01, jitter=0.02)
    world.call("n1", Tell("n2", 20))
    world.wait_until(lambda: len(world.state("n2")["numbers"]) == 20)
    return world.call("n2", ReadNotes())


def held_messages_arrive_in_order_when_released(world: World) -> Any:
    with world.hold_back("n1", "n2"):
        for number in (1, 2, 3):
            world.call("n1", Tell("n2", number))
        world.call("n3", Tell("n2", 1))  # This link is not held.
        world.wait_until(lambda: world.state("n2")["numbers"] == [0])
    world.wait_until(lambda: len(world.state("n2")["numbers"]) == 7)
    details = [event.detail for event in world.trace if event.kind == "heal"]
    return world.state("n2")["numbers"], details


def a_duplicating_link_delivers_twice(world: World) -> Any:
    with world.link("n1", "n2", duplicate=1.0):
        world.call("n1", Tell("n2", 3))
        world.wait_until(lambda: len(world.state("n2")["numbers"]) == 6)
    return sorted(world.call("n2", ReadNotes()).numbers)


def a_lossy_link_drops_messages_and_the_trace_records_it(world: World) -> Any:
    with world.link("n1", "n2", loss=1.0, one_way=True):
        world.call("n1", Tell("n2", 5))
        world.wait_until(lambda: len(world.trace.filter(kinds=["drop"])) == 5)
    return world.call("n2", ReadNotes()), {event.detail for event in world.trace if event.kind == "drop"}


def messages_to_a_crashed_node_are_dropped(world: World) -> Any:
    world.crash("n2")
    world.call("n1", Tell("n2", 3))
    world.restart("n2")
    world.call("n1", Tell("n2", 1))
    world.wait_until(lambda: len(world.state("n2")["numbers"]) >= 1)
    return world.call("n2", ReadNotes())


def a_message_in_flight_does_not_survive_a_restart_of_its_receiver(world: World) -> Any:
    with world.hold_back("n1", "n2"):
        world.call("n1", Tell("n2", 3))
        world.crash("n2")
        world.restart("n2")
    # The link keeps its order, so the old notes would arrive before this one.
    world.call("n1", Tell("n2", 1))
    world.wait_until(lambda: len(world.state("n2")["numbers"]) >= 1)
    return world.call("n2", ReadNotes())


def another_node_answers_the_client(world: World) -> Any:
    return world.call("n1", Ask("who?")), world.client("ada").call("n1", Ask("me too"))


def timers_are_identified_by_their_value(world: World) -> Any:
    for name, after in (("twice", 200.0), ("twice", 400.0), ("silenced", 100.0), ("last", 800.0)):
        world.send("n1", SetAlarm(name, after))
    world.send("n1", Silence("silenced"))
    world.wait_until(lambda: any(event.body == {"name": "silenced"} for event in world.trace.filter(kinds=["cancel"])))
    world.skew("n1", rate=10_000.0)
    world.wait_until(lambda: "last" in world.state("n1")["rung"])
    return world.state("n1")["rung"]


def a_crash_cancels_all_timers(world: World) -> Any:
    world.send("n1", SetAlarm("before the crash", 200.0))
    world.wait_until(lambda: bool(world.trace.filter(kinds=["set"])))
    world.crash("n1")
    world.restart("n1")
    world.send("n1", SetAlarm("after it", 400.0))
    world.skew("n1", rate=10_000.0)
    world.wait_until(lambda: bool(world.state("n1")["rung"]))
    return world.state("n1")["rung"]


def a_timer_fires_sooner_on_a_fast_clock(world: World) -> Any:
    world.skew("n2", offset=100.0, rate=10_000.0)
    world.send("n1", SetAlarm("n1", 300.0))
    world.send("n2", SetAlarm("n2", 600.0))
    world.wait_until(lambda: bool(world.state("n2")["rung"]))
    world.skew("n1", rate=10_000.0)  # This spares the test the rest of the slow clock's five minutes.
    world.wait_until(lambda: bool(world.state("n1")["rung"]))
    rings = [event.node for event in world.trace if event.kind == "fire"]
    return rings, world.state("n2")["rung"]


def a_node_that_raises_crashes_and_sends_nothing(world: World) -> Any:
    error = attempt(lambda: world.call("n1", Divide(0)))
    ended = world.condition("n1")
    return error, ended, world.state("n2")["heard"], world.call("n2", Divide(4))


def an_unhandled_message_or_unknown_node_is_an_error(world: World) -> Any:
    return attempt(lambda: world.call("n1", Ask("?"))), attempt(lambda: world.call("n9", Move(1)))


def an_uncopyable_attribute_is_reported_when_the_state_is_read(world: World) -> Any:
    counts = world.state("n1")["counts"]
    world.call("n1", Learn())
    return counts["x"], counts["y"], attempt(lambda: world.state("n1")) in ("Mistake", "NodeError")


def a_workload_runs_its_clients_concurrently(world: World) -> Any:
    def careful() -> Iterator[Call]:
        moved = yield Call("n1", Move(1))
        while moved is None or moved.total < 100:
            moved = yield Call("n1", Move(10))

    history = world.run({
        "ada": [Call("n1", Move(1)), Call("n1", Move(1), after=0.01)],
        "bob": careful(),
        "cyd": [Call("n2", Move(7), after=0.02)],
    })  # fmt: skip
    return [len(history.of(name)) >= 1 for name in ("ada", "bob", "cyd")], {operation.outcome for operation in history}


def scheduled_actions_run_while_a_call_waits(world: World) -> Any:
    happened: list[Any] = []
    world.pause("n1")
    world.later(0.02, lambda: happened.append(world.condition("n1")))
    world.later(0.04, lambda: happened.append(world.call("n2", Move(5)).total))
    world.later(0.06, lambda: world.resume("n1"))
    return world.call("n1", Move(1), timeout=20.0), happened


SCENARIOS: dict[Callable[[World], Any], type[Node]] = {
    a_call_is_answered: Bank,
    a_crashed_node_is_unreachable_and_keeps_its_storage: Bank,
    a_paused_node_is_silent_and_answers_later: Bank,
    a_partition_blocks_messages_until_it_heals: Bank,
    a_one_way_partition_loses_only_the_reply: Bank,
    overlapping_partitions_end_one_by_one: Bank,
    a_refused_retry_leaves_the_outcome_of_the_first_attempt_unknown: Bank,
    a_lost_reply_makes_a_retry_a_second_transfer: Bank,
    a_crash_happens_at_its_crash_point: Bank,
    a_handler_that_catches_its_crash_stores_and_sends_nothing_more: StubbornBank,
    links_keep_their_order_under_jitter: Notebook,
    held_messages_arrive_in_order_when_released: Notebook,
    a_duplicating_link_delivers_twice: Notebook,
    a_lossy_link_drops_messages_and_the_trace_records_it: Notebook,
    messages_to_a_crashed_node_are_dropped: Notebook,
    a_message_in_flight_does_not_survive_a_restart_of_its_receiver: Notebook,
    another_node_answers_the_client: Relay,
    timers_are_identified_by_their_value: Clockmaker,
    a_crash_cancels_all_timers: Clockmaker,
    a_timer_fires_sooner_on_a_fast_clock: Clockmaker,
    a_node_that_raises_crashes_and_sends_nothing: Divider,
    an_unhandled_message_or_unknown_node_is_an_error: Bank,
    an_uncopyable_attribute_is_reported_when_the_state_is_read: Learner,
    a_workload_runs_its_clients_concurrently: Bank,
    scheduled_actions_run_while_a_call_waits: Bank,
}
