"""The timing and order of writes on outgoing links, tested with a manual clock."""

import asyncio
from random import Random

import pytest

from ds101.cluster.frames import Envelope, Lines, TooLongError
from ds101.cluster.outbound import MAX_QUEUED, OutboundConnection, OutboundConnections
from ds101.world.faults import Link as Fault
from ds101.world.faults import Partition
from ds101.world.network import Network

CUT = Partition((("n1",), ("n2",)))


class Wire:
    """A fake transport that records its writes."""

    def __init__(self):
        self.writes, self.closing, self.backlog = [], False, 0

    def write(self, data):
        self.writes.append(data)

    def is_closing(self):
        return self.closing

    def get_write_buffer_size(self):
        return self.backlog

    def abort(self):
        self.closing = True


class Bench:
    """The links from n1 to n2, with a manual clock."""

    def __init__(self):
        self.time, self.drops = 0.0, []
        self.network = Network(Random(1))
        self.links = OutboundConnections(self.network, lambda: self.time, self.note_drop, "")
        self.reconnect()

    def note_drop(self, envelope, reason):
        self.drops.append((envelope.id, reason))

    def reconnect(self):
        self.wire, link = Wire(), OutboundConnection()
        link.transport = self.wire
        self.links.close("n2")
        self.links._connections["n2"] = link

    def send(self, name, via="n2"):
        self.links.send(via, Envelope("Ping", {}, "n1", via, name), name.encode())

    def at(self, time, action=lambda: None):
        """Advance the clock and run `action` before the links wake up, as if the event loop were late."""
        self.time = time
        action()
        self.links._wake()

    def written(self):
        return b"".join(self.wire.writes).decode()


@pytest.fixture
def bench():
    async def make():
        return Bench()

    with asyncio.Runner() as runner:
        bench = runner.run(make())
        asyncio._set_running_loop(runner.get_loop())  # `call_later` needs a loop, although this one never runs.
        try:
            yield bench
        finally:
            asyncio._set_running_loop(None)


def test_the_messages_of_one_handler_are_batched_into_one_write(bench):
    for name in "abc":
        bench.send(name)
    assert bench.wire.writes == []
    bench.links.flush()
    bench.links.flush()
    assert bench.wire.writes == [b"abc"]


def test_a_delayed_message_waits_until_it_is_due(bench):
    bench.network.set_faults({"f": Fault("n1", "n2", delay=1.0)})
    bench.send("a")
    bench.at(0.5)
    assert bench.written() == ""
    bench.at(1.0)
    assert bench.written() == "a"


def test_messages_that_are_due_together_leave_in_the_order_in_which_they_were_sent(bench):
    bench.network.set_faults({"f": Fault("n1", "n2", delay=1.0)})
    for name in "abcdefgh":
        bench.send(name)
    bench.at(1.0)
    assert bench.written() == "abcdefgh"


def test_a_new_message_does_not_overtake_an_overdue_one(bench):
    bench.network.set_faults({"f": Fault("n1", "n2", delay=1.0)})
    bench.send("a")
    bench.network.set_faults({})
    bench.at(1.5, lambda: bench.send("b"))
    assert bench.written() == "ab"


def test_a_partition_drops_a_delayed_message_only_when_it_is_due(bench):
    bench.network.set_faults({"f": Fault("n1", "n2", delay=1.0)})
    bench.send("a")
    bench.network.set_faults({"cut": CUT})
    bench.at(0.5)
    assert bench.drops == []
    bench.at(1.0)
    assert bench.drops == [("a", "partition")]
    assert bench.written() == ""


def test_a_delayed_message_is_not_delivered_to_the_receivers_next_incarnation(bench):
    bench.network.set_faults({"f": Fault("n1", "n2", delay=1.0)})
    bench.send("a")
    bench.reconnect()
    bench.at(1.0)
    assert bench.drops == [("a", "n2 is down")]
    assert bench.written() == ""


def test_messages_are_dropped_while_the_receivers_backlog_exceeds_the_limit(bench):
    bench.wire.backlog = MAX_QUEUED + 1
    bench.send("a")
    bench.wire.backlog = 0
    bench.send("b")
    bench.links.flush()
    assert bench.drops == [("a", "n2 does not read")]
    assert bench.written() == "b"


def test_a_message_on_a_missing_or_closed_link_is_dropped(bench):
    bench.send("a", via="n3")
    bench.wire.closing = True
    bench.send("b")
    assert bench.drops == [("a", "n3 is down"), ("b", "n2 is down")]


def test_lines_are_reassembled_from_chunks_of_any_size():
    content = b'{"a": 1}\n\n{"b": 2}\n{"c'
    for size in range(1, len(content) + 1):
        lines, received = Lines(), []
        for start in range(0, len(content), size):
            received += lines.feed(content[start : start + size])
        assert received == [b'{"a": 1}', b"", b'{"b": 2}'], size


def test_an_overlong_line_is_rejected_before_it_exhausts_memory(monkeypatch):
    monkeypatch.setattr("ds101.cluster.frames.MAX_BYTES", 100)
    lines = Lines()
    lines.feed(b"x" * 60)
    with pytest.raises(TooLongError):
        lines.feed(b"x" * 60)
    with pytest.raises(TooLongError):
        Lines().feed(b"x" * 150 + b"\n")


def test_a_delayed_message_is_not_sent_early(bench):
    bench.network.set_faults({"f": Fault("n1", "n2", delay=0.02)})
    bench.send("a")
    bench.at(0.0199)
    assert bench.written() == ""
    bench.at(0.02)
    assert bench.written() == "a"


def test_a_message_does_not_overtake_a_delayed_one_when_the_process_is_preempted(bench):
    bench.network.set_faults({"slow": Fault("n1", "n2", delay=0.03)})
    bench.send("a")
    bench.network.set_faults({})
    readings = iter([0.02])  # The process is preempted for 20 ms after it first reads the clock.
    bench.links.now = lambda: next(readings, 0.04)
    bench.send("b")
    bench.links._wake()
    assert bench.written() == "ab"
