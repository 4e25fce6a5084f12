"""Crashes, restarts, pauses and clock skew on real processes, including what survives a crash."""

import os
from contextlib import suppress

import psutil
import pytest
from cluster_nodes import (
    Ack,
    Alarm,
    Echo,
    Echoed,
    Keep,
    Kept,
    Knock,
    Loop,
    Note,
    Open,
    Parrot,
    Raise,
    SetAlarm,
    Silence,
    Tell,
    TellAll,
)
from survivors import TIMEOUT
from time_windows import growing_windows

from ds101 import Cluster, Message, Mistake, Node, NodeError, Timeout, Timer, Unreachable, on

pytestmark = pytest.mark.cluster

SHORT_TIMEOUT = 0.1  # timeout, in seconds, for calls that get no reply


@pytest.fixture
def world():
    with Cluster(Parrot, n=3) as world:
        yield world


def crashes(world):
    return [(event.node, event.detail) for event in world.trace if event.kind == "crash"]


def has_crashed(world, node):
    return lambda: world.condition(node) == "crashed"


# Crash and restart


def test_a_crash_kills_the_process_and_the_others_keep_running(world):
    process = psutil.Process(world.processes["n1"])
    world.crash("n1")
    assert not process.is_running()
    assert list(world.processes) == ["n2", "n3"]
    assert world.call("n2", Echo()) == Echoed("", "n2")
    assert crashes(world) == [("n1", "SIGKILL")]
    assert repr(world) == "Cluster(n1 crashed, n2 running, n3 running)"


def test_a_call_to_a_crashed_node_is_refused_and_fails_definitely(world):
    world.crash("n1")
    with pytest.raises(Unreachable):
        world.call("n1", Echo())
    assert [operation.outcome for operation in world.history] == ["fail"]
    with pytest.raises(Unreachable, match="n1 has crashed"):
        world.state("n1")


def test_a_restarted_node_keeps_its_disk_and_address_but_not_its_memory(world):
    world.call("n1", Keep("x", 1))
    world.call("n1", Echo())
    pid, address = world.processes["n1"], world.address("n1")
    world.crash("n1")
    world.restart("n1")
    state = world.state("n1")
    assert (state["echoes"], state["kept"]) == (0, {"x": 1})
    assert world.processes["n1"] != pid
    assert world.address("n1") == address
    assert [event.kind for event in world.trace.filter(nodes=["n1"], kinds=["start", "crash", "restart"])] == [
        "start", "crash", "restart",
    ]  # fmt: skip


def test_others_reach_a_restarted_node_and_it_reaches_them(world):
    world.crash("n1")
    world.restart("n1")
    world.call("n2", Tell("n1"))
    world.call("n1", Tell("n3"))
    world.wait_until(lambda: world.state("n1")["senders"] == ["n2"])
    world.wait_until(lambda: world.state("n3")["senders"] == ["n1"])


def test_messages_to_a_crashed_node_are_dropped_and_not_delivered_after_its_restart(world):
    world.crash("n3")
    world.call("n1", Tell("n3", count=2))
    world.send("n3", Note(9))
    world.restart("n3")
    world.call("n1", Tell("n3", count=1))
    world.wait_until(lambda: world.state("n3")["notes"])
    assert world.state("n3")["notes"] == [0]
    drops = world.trace.filter(kinds=["drop"], types=[Note])
    assert [(drop.src.split(".")[0], drop.detail) for drop in drops] == [
        ("n1", "n3 is down"), ("n1", "n3 is down"), ("c1", "n3 is down"),
    ]  # fmt: skip


def test_messages_in_flight_when_their_receiver_crashes_are_dropped_despite_a_restart(world):
    world.pause("n2")
    world.call("n1", Tell("n2", count=3))
    world.crash("n2")
    world.restart("n2")
    world.call("n1", Tell("n2", count=1))
    world.wait_until(lambda: world.state("n2")["notes"])
    assert world.state("n2")["notes"] == [0]
    drops = world.trace.filter(kinds=["drop"], types=[Note])
    assert [drop.detail for drop in drops] == ["n2 crashed"] * 3


def test_messages_sent_before_a_crash_arrive_and_appear_in_the_trace(world):
    world.pause("n2")
    world.call("n1", Tell("n2", count=3))
    world.crash("n1")
    world.resume("n2")
    world.wait_until(lambda: world.state("n2")["notes"] == [0, 1, 2])
    trace = world.trace
    sends = {event.id: event for event in trace if event.kind == "send"}
    delivered = [event for event in trace if event.kind == "deliver" and event.type == "Note"]
    assert len(delivered) == 3
    assert all(sends[event.cause].node == "n1" for event in delivered)


def test_a_send_whose_record_was_lost_in_a_crash_is_reconstructed():
    class Hasty(Node):
        """A node that usually enters an infinite loop before it has reported its send."""

        @on(Tell)
        def tell(self, request, client):
            self.send(request.to, Note(request.count))
            self.set_timer(Alarm("now"), after=0)

        @on(Alarm)
        def loop(self, _):
            while True:
                pass

    with Cluster({"n1": Hasty, "n2": Parrot}) as world:
        for attempt in range(20):
            world.send("n1", Tell("n2", count=attempt))
            world.wait_until(lambda attempt=attempt: attempt in world.state("n2")["notes"])
            world.crash("n1")
            sends = world.trace.filter(kinds=["send"], types=[Note])
            if sends[-1].detail == "reconstructed":
                break
            world.restart("n1")
        assert (sends[-1].src, sends[-1].dst, sends[-1].detail) == ("n1", "n2", "reconstructed")
        assert sends[-1].body == {"number": attempt, "padding": ""}


def test_a_process_that_is_killed_from_outside_is_a_crash(world):
    psutil.Process(world.processes["n2"]).kill()
    world.wait_until(has_crashed(world, "n2"))
    assert crashes(world) == [("n2", "SIGKILL")]
    world.restart("n2")
    assert world.call("n2", Echo()) == Echoed("", "n2")


def test_a_process_that_exits_is_recorded_as_a_crash_with_its_exit_code():
    class Leaver(Node):
        @on(Echo)
        def leave(self, _, __):
            os._exit(3)

    with Cluster(Leaver) as world:
        with pytest.raises(Timeout):
            world.call("n1", Echo(), timeout=SHORT_TIMEOUT)
        world.wait_until(has_crashed(world, "n1"))
        assert crashes(world) == [("n1", "exit code 3")]


def test_a_node_in_an_infinite_loop_times_out_and_can_be_crashed(world):
    with pytest.raises(Timeout):
        world.call("n1", Loop(), timeout=SHORT_TIMEOUT)
    with pytest.raises(Timeout, match=r"n1 did not answer within 1 s\. Is one of its handlers in a long loop\?"):
        world.wait_until(lambda: not world.state("n1"), TIMEOUT)  # The node answers until it has entered the loop.
    world.crash("n1")
    world.restart("n1")
    assert world.call("n1", Echo()) == Echoed("", "n1")


def test_methods_reject_a_node_that_is_unknown_or_in_the_wrong_state(world):
    world.crash("n1")
    for invalid, expected in (
        (lambda: world.crash("n1"), "n1 has already crashed. Use restart('n1') first."),
        (lambda: world.restart("n2"), "n2 is running. Only a crashed node can be restarted, so use crash('n2') first."),
        (lambda: world.pause("n1"), "n1 is crashed, so it can't be paused."),
        (lambda: world.resume("n2"), "n2 is running, so it can't be resumed. Use pause('n2') first."),
        (lambda: world.crash("n9"), "There is no node 'n9'. The nodes are n1, n2, n3."),
    ):
        with pytest.raises(Mistake) as mistake:
            invalid()
        assert str(mistake.value) == expected


def test_an_error_in_start_after_a_restart_is_raised_once_and_the_node_stays_down():
    class Fragile(Node):
        def start(self):
            if "lives" in self.storage:
                raise ValueError("once is enough")
            self.storage["lives"] = 1

        @on(Echo)
        def echo(self, request, client):
            self.send(client, Echoed("", self.id))

    with Cluster(Fragile, n=2) as world:
        world.crash("n1")
        with pytest.raises(NodeError, match="n1 crashed with ValueError: once is enough"):
            world.restart("n1")
        assert world.condition("n1") == "crashed"
        assert world.call("n2", Echo()) == Echoed("", "n2")


# Crashes at a chosen point


@pytest.mark.parametrize(
    ("point", "stored", "answered"),
    [
        ({"before": Keep}, {}, False),
        ({"after": Keep}, {"x": 1}, False),
        ({"before": Kept}, {"x": 1}, False),
        ({"after": Kept}, {"x": 1}, True),
    ],
    ids=["before handling", "after handling", "before sending", "after sending"],
)
def test_a_crash_happens_exactly_at_the_requested_point(world, point, stored, answered):
    ((when, event),) = point.items()
    world.crash("n1", **point)
    assert world.condition("n1") == "running"
    pending = world.start("n1", Keep("x", 1))
    world.wait_until(has_crashed(world, "n1"))
    with suppress(Timeout):
        assert pending.result(timeout=TIMEOUT if answered else SHORT_TIMEOUT) == Kept("x", 1)
    assert pending.operation.outcome == ("ok" if answered else "info")
    assert crashes(world) == [("n1", f"SIGKILL {when} {event.__name__}")]
    world.restart("n1")
    assert world.state("n1")["kept"] == stored
    assert world.call("n1", Keep("x", 2)) == Kept("x", 2), "a crash point must trigger only once"


def test_a_crash_can_happen_between_two_sends_of_one_handler(world):
    world.crash("n1", after=Note)
    world.send("n1", TellAll(7))
    world.wait_until(has_crashed(world, "n1"))
    world.wait_until(lambda: world.state("n2")["notes"] == [7])
    assert world.call("n3", Echo()) == Echoed("", "n3")
    assert world.state("n3")["notes"] == []


def test_a_crash_can_happen_before_a_timer_fires(world):
    world.crash("n1", before=Alarm)
    world.call("n1", SetAlarm("a", 0.01))
    world.wait_until(has_crashed(world, "n1"))
    assert crashes(world) == [("n1", "SIGKILL before Alarm")]
    assert not world.trace.filter(kinds=["fire"])


def test_a_crash_point_waits_for_its_own_node_and_type(world):
    world.crash("n1", before=Keep)
    world.call("n2", Keep("x", 1))
    world.call("n1", Echo())
    assert world.condition("n1") == world.condition("n2") == "running"


def test_an_invalid_crash_point_is_rejected(world):
    for invalid, expected in (
        (lambda: world.crash("n1", before=Keep, after=Kept), "crash('n1') takes either"),
        (lambda: world.crash("n1", before="Keep"), "'Keep' is not a message or timer class."),
        (lambda: world.crash("n1", after=Keep("x", 1)), "Keep(key='x', value=1) is not a message or timer class."),
    ):
        with pytest.raises(Mistake) as mistake:
            invalid()
        assert str(mistake.value).startswith(expected)


# Pause


def test_a_paused_node_keeps_its_connections_and_answers_after_it_resumes(world):
    world.pause("n1")
    assert psutil.Process(world.processes["n1"]).status() == psutil.STATUS_STOPPED
    with pytest.raises(Timeout):
        world.call("n1", Echo("early"), timeout=SHORT_TIMEOUT)
    with pytest.raises(Timeout, match=r"n1 is paused, so it can't respond\. Use resume\('n1'\) first\."):
        world.state("n1")
    late = world.start("n1", Echo("late"))
    world.resume("n1")
    assert late.result() == Echoed("late", "n1")
    assert world.state("n1")["echoes"] == 2
    assert [event.kind for event in world.trace.filter(kinds=["pause", "resume"])] == ["pause", "resume"]


def test_a_resumed_node_applies_the_fault_changes_that_it_missed(world):
    world.pause("n1")
    with world.partition(["n1"], ["n2"]):
        pass
    cut = world.partition(["n1"], ["n3"])
    world.resume("n1")
    world.call("n1", TellAll(1))
    world.wait_until(lambda: world.state("n2")["notes"] == [1])
    assert [event.dst for event in world.trace.filter(kinds=["drop"])] == ["n3"]
    cut.end()


def test_a_paused_node_can_be_crashed(world):
    world.pause("n1")
    world.crash("n1")
    world.restart("n1")
    assert world.call("n1", Echo()) == Echoed("", "n1")


def test_a_cluster_with_a_paused_node_can_be_closed(world):
    process = psutil.Process(world.processes["n1"])
    world.pause("n1")
    world.close()
    assert not process.is_running()


# Storage


class Saving(Message):
    number: int


class Saver(Node):
    """A node that stores a number, prints a confirmation, and then loops forever."""

    def start(self):
        self.disk = dict(self.storage)

    @on(Saving)
    def save(self, request, _):
        self.storage["number"] = request.number
        self.storage["text"] = "x" * request.number
        print(f"stored {request.number}", flush=True)
        while True:
            pass


def test_storage_is_durable_when_the_assignment_returns(count, capsys):
    with Cluster(Saver) as world:
        for number in range(1, count(5, 200) + 1):
            world.send("n1", Saving(number))
            shown = ""

            def has_confirmed(number=number):
                nonlocal shown
                shown += capsys.readouterr().out
                return f"n1 | stored {number}\n" in shown

            world.wait_until(has_confirmed, timeout=20.0)
            psutil.Process(world.processes["n1"]).kill()
            world.wait_until(has_crashed(world, "n1"))
            world.restart("n1")
            assert world.state("n1") == {"disk": {"number": number, "text": "x" * number}}


# Timers


def test_a_timer_fires_once_and_is_caused_by_its_set_event(world):
    world.call("n1", SetAlarm("a", 0.01))
    world.wait_until(lambda: world.state("n1")["rung"] == ["a"])
    set_event, fire = world.trace.filter(kinds=["set", "fire"])
    assert fire.cause == set_event.id
    assert fire.at - set_event.at >= 0.01
    assert (fire.type, fire.body) == ("Alarm", {"name": "a"})


def test_a_canceled_timer_never_fires_even_if_it_was_due():
    class Tick(Timer):
        number: int

    class Late(Node):
        """A node whose handler cancels a timer long after it became due."""

        def start(self):
            self.fired = []

        @on(Echo)
        def work(self, _, client):
            self.set_timer(Tick(1), after=0)
            self.set_timer(Tick(2), after=0)
            end = self.now() + 0.02
            while self.now() < end:
                pass
            self.cancel_timer(Tick(1))
            self.send(client, Echoed("", self.id))

        @on(Tick)
        def tick(self, timer):
            self.fired.append(timer.number)

    with Cluster(Late) as world:
        world.call("n1", Echo())
        world.wait_until(lambda: world.state("n1")["fired"])
        world.call("n1", Echo())
        world.wait_until(lambda: len(world.state("n1")["fired"]) == 2)
        assert world.state("n1")["fired"] == [2, 2]
        assert [event.body["number"] for event in world.trace.filter(kinds=["cancel"])] == [1, 1]


def test_setting_an_equal_timer_replaces_it_and_leaves_the_others_alone(world):
    world.call("n1", SetAlarm("other", 300.0))
    world.call("n1", SetAlarm("twice", 200.0))
    world.call("n1", SetAlarm("twice", 400.0))
    world.skew("n1", rate=10_000.0)  # Speed up the clock only after all three timers are set.
    world.wait_until(lambda: "twice" in world.state("n1")["rung"])
    assert world.state("n1")["rung"] == ["other", "twice"]


def test_canceling_a_timer_that_is_not_set_does_nothing(world):
    world.call("n1", Silence("never set"))
    assert not world.trace.filter(kinds=["cancel"])


def test_a_timer_set_before_a_crash_never_fires(world):
    world.call("n1", SetAlarm("old", 200.0))
    world.crash("n1")
    world.restart("n1")
    world.call("n1", SetAlarm("new", 400.0))
    world.skew("n1", rate=10_000.0)
    world.wait_until(lambda: world.state("n1")["rung"])
    assert world.state("n1")["rung"] == ["new"]


def test_a_timer_that_came_due_during_a_pause_fires_after_it():
    for window in growing_windows():
        with Cluster(Parrot) as world:
            with window:
                world.call("n1", SetAlarm("a", window.seconds))
                world.pause("n1")
            if window.missed:
                continue
            world.wait(window.seconds + 0.1)
            assert not world.trace.filter(kinds=["fire"])
            world.resume("n1")
            world.wait_until(lambda: world.state("n1")["rung"] == ["a"])


# Clocks


class Now(Message):
    pass


class Time(Message):
    seconds: float


class Clockwork(Node):
    @on(Now)
    def tell(self, _, client):
        self.send(client, Time(self.now()))

    @on(SetAlarm)
    def set(self, request, client):
        self.set_timer(Alarm(request.name), after=request.after)

    def start(self):
        self.rung = []


def test_skew_sets_a_clocks_offset_and_can_reset_it():
    with Cluster(Clockwork, n=2) as world:

        def difference():
            first = world.call("n1", Now()).seconds
            other = world.call("n2", Now()).seconds
            last = world.call("n1", Now()).seconds
            return other - last, other - first

        world.skew("n2", offset=100.0)
        low, high = difference()
        assert low <= 100.0 <= high
        world.skew("n2", offset=-50.0)
        low, high = difference()
        assert low <= -50.0 <= high
        world.skew("n2")
        low, high = difference()
        assert low <= 0.0 <= high


def test_pending_timers_follow_a_clocks_rate_but_not_its_offset(world):
    world.call("n1", SetAlarm("fast", 200.0))
    world.call("n2", SetAlarm("ahead", 200.0))
    world.skew("n2", offset=1_000.0)
    world.skew("n1", rate=10_000.0)
    world.wait_until(lambda: world.state("n1")["rung"] == ["fast"])
    assert world.state("n2")["rung"] == []


def test_a_skewed_clock_stays_skewed_after_a_restart():
    with Cluster(Clockwork) as world:
        world.skew("n1", offset=1_000.0)
        world.crash("n1")
        world.restart("n1")
        assert world.call("n1", Now()).seconds > 1_000


def test_an_invalid_skew_is_rejected(world):
    for invalid in ({"rate": 0}, {"rate": -1.0}, {"rate": "fast"}, {"offset": "late"}, {"rate": float("inf")}):
        with pytest.raises(Mistake, match=r"an offset in seconds and a rate above 0, but it got offset=.*, rate="):
            world.skew("n1", **invalid)


def test_an_exception_that_crashed_a_node_appears_in_the_trace(world):
    with pytest.raises(NodeError):
        world.call("n1", Raise())
    assert crashes(world) == [("n1", "an exception: ValueError")]
    assert [event.detail for event in world.trace if event.kind == "error"] == ["ValueError: Failing on request."]
    assert not world.trace.filter(types=[Ack], kinds=["send"])


def test_a_nodes_error_always_reaches_the_caller_before_its_exit_does(world, count):
    for _ in range(count(20, 500)):
        with pytest.raises(NodeError, match="n1 crashed with ValueError: Failing on request"):
            world.call("n1", Raise())
        world.restart("n1")


def test_pending_requests_are_lost_when_the_node_crashes(world):
    knocked = world.start("n1", Knock())
    world.wait_until(lambda: world.state("n1")["knocking"])
    world.crash("n1")
    world.restart("n1")
    world.call("n1", Open())
    with pytest.raises(Timeout):
        knocked.result(timeout=SHORT_TIMEOUT)
    assert knocked.operation.outcome == "info"
