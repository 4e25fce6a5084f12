"""The course's own code that surrounds a solution of lab05."""

from collections import Counter
from collections.abc import Callable, Sequence
from itertools import product
from typing import Any, ClassVar

from ds101.errors import Mistake
from ds101.labs.functions.isolated_call import Returned
from ds101.labs.lab05.given import Stamped
from ds101.model.messages import Message
from ds101.model.node import Node, on
from ds101.model.node_validation import check_no_global_assignment
from ds101.world import World

# The base class of the test nodes, which have local events and send messages when a client asks them to.
#
# Each node records its events together with their timestamps. The name `n1.2` means the second event on n1.

Vector = dict[str, int]


class Work(Message):
    """A client's request for `count` local events."""

    count: int = 1

    __ds101_shown_as__ = ("local events", "count")


class Write(Message):
    """A client's request to send a message to another node."""

    to: str

    __ds101_shown_as__ = ("send a message", "to")


class Done(Message):
    """The reply to `Work` and `Write`."""

    __ds101_shown_as__ = ("done",)


class Letter(Message):
    """A message between nodes, with the name and timestamp of its send event. Replay lines contain this class name."""

    event: str
    stamp: int | dict[str, int]

    __ds101_shown_as__ = ("Message", "event", "stamp")


class EventNode(Node):
    """A node that records its events. A subclass computes their timestamps and handles the messages that it sends."""

    HEAD_STARTS: ClassVar[tuple[int, ...]] = (0, 0, 0)  # The initial value of each node's counter.

    def start(self) -> None:
        self._events: list[tuple[str, str, Any]] = []  # The name, the send event of a receipt, and the timestamp.
        self._served: list[str] = []
        if self.head_start:
            self.log(f"uses a correct clock that has already counted to {self.head_start}")

    @on(Work, Write)
    def serve(self, request: Work | Write, client: str) -> None:
        if client in self._served:  # The model checker may duplicate a request. Each call has a unique address.
            return
        self._served.append(client)
        if isinstance(request, Write):
            stamp = self.timestamp("send")
            self.send(request.to, self.message(self.record(f"sends to {request.to}", stamp), stamp))
        else:
            for _ in range(request.count - 1):
                self._events.append((self.next_event, "", self.timestamp("tick")))
            action = "is a local event" if request.count == 1 else f"is the last of {request.count} local events"
            self.record(action, self.timestamp("tick"))
        self.send(client, Done())

    def timestamp(self, method: str, /, *received: Any) -> Any:
        """Return the timestamp of the next event. `method` is "tick", "send" or "receive"."""
        raise NotImplementedError

    def message(self, event: str, stamp: Any) -> Message:
        """Return the message for a send event."""
        return Letter(event, stamp)

    def record(self, action: str, stamp: Any, cause: str = "") -> str:
        """Record and log the next event, and return its name."""
        event = self.next_event
        self._events.append((event, cause, stamp))
        self.log(f"{event} {action}: {self.describe(stamp)}")
        return event

    def record_receipt(self, send_event: str, received: Any) -> None:
        """Record the arrival of a message."""
        self.record(f"receives {send_event}", self.timestamp("receive", received), send_event)

    def describe(self, stamp: Any) -> str:
        """Format the latest event's timestamp for the trace."""
        return format_stamp(stamp)

    @property
    def next_event(self) -> str:
        """The name of the next event."""
        return f"{self.id}.{len(self._events) + 1}"

    @property
    def names(self) -> tuple[str, ...]:
        """The names of all nodes, in the same order on every node."""
        return tuple(sorted((self.id, *self.peers)))

    @property
    def head_start(self) -> int:
        """The initial value of this node's counter."""
        return self.HEAD_STARTS[self.names.index(self.id)] if any(self.HEAD_STARTS) else 0


def format_stamp(stamp: int | Vector) -> str:
    """Format a timestamp for a report.

    >>> format_stamp(3), format_stamp({"n1": 2, "n2": 0})
    ('time 3', '[n1 2, n2 0]')
    """
    if isinstance(stamp, int):
        return f"time {stamp}"
    return f"[{', '.join(f'{node} {count}' for node, count in sorted(stamp.items()))}]"


# Test nodes that get their timestamps from a student's clock.
#
# A node with a head start uses the course's own clock instead. Its peers then receive large timestamps in a short
# trial.

ALIASING_RULE = "The caller keeps these vectors, so return a copy and do not change the argument of receive."
PROBE_TIMEOUT = 10.0  # seconds


class ClockNode(EventNode):
    """A node with its own instance of a student's clock."""

    CLOCK: ClassVar[type]

    def start(self) -> None:
        for member in vars(self.CLOCK).values():
            check_no_global_assignment(self.CLOCK, member)
        super().start()

    @on(Letter)
    def receive(self, message: Letter, _: str) -> None:
        self.record_receipt(message.event, message.stamp)


class LamportNode(ClockNode):
    """A node with a Lamport clock."""

    def start(self) -> None:
        super().start()
        self._clock = self.CLOCK()

    def timestamp(self, method: str, /, *received: Any) -> Any:
        if self.head_start:
            return 1 + max([self._events[-1][2] if self._events else self.head_start, *received])
        time = getattr(self._clock, method)(*received)
        if type(time) is not int:
            raise Mistake(f"{self.CLOCK.__name__}.{method} must return a timestamp (an int), but it returned {time!r}.")
        return time


class VectorNode(ClockNode):
    """A node with a vector clock."""

    def start(self) -> None:
        super().start()
        self._clock = self.CLOCK(self.id, self.names)

    def timestamp(self, method: str, /, *received: Any) -> Any:
        if self.head_start:
            return next_vector(self, *received)
        kept = [*received, *(stamp for _, _, stamp in self._events[-2:])]
        copies = [dict(vector) for vector in kept]
        vector = getattr(self._clock, method)(*received)
        name = f"{self.CLOCK.__name__}.{method}"
        if not isinstance(vector, dict) or {*vector} != {*self.names} or {*map(type, vector.values())} != {int}:
            nodes = ", ".join(self.names)
            raise Mistake(f"{name} must return a dict with an int for each of {nodes}, but it returned {vector!r}.")
        for before, after in zip(copies, kept, strict=True):
            if before != after:
                change = f"from {format_stamp(before)} to {format_stamp(after)}"
                raise Mistake(f"{name} changed the vector of an earlier event {change}. {ALIASING_RULE}")
        return vector


def next_vector(node: EventNode, *received: Vector) -> Vector:
    """Return the correct vector timestamp for a node's next event."""
    initial = {name: node.head_start if name == node.id else 0 for name in node.names}
    known = [node._events[-1][2] if node._events else initial, *received]
    return {name: max(vector[name] for vector in known) + (name == node.id) for name in initial}


def reject_aliasing_in_sandbox(clock: type) -> type:
    """Return a vector clock class, or raise `Mistake` if it is sandboxed and changes the vectors of earlier events.

    Every value that leaves a sandbox is a copy, so a `VectorNode` cannot see this bug during grading.
    """
    runner = getattr(clock, "__ds101_runner__", None)
    if runner and runner.ask(changes_earlier_vectors, (clock,), (), PROBE_TIMEOUT) == Returned(True):
        raise Mistake(f"{clock.__name__} changed the vector of an earlier event. {ALIASING_RULE}")
    return clock


def changes_earlier_vectors(clock: type) -> bool:
    """Return whether any sequence of three events changes a vector that a clock has returned."""
    for methods in product(("tick", "send", "receive"), repeat=3):
        local, remote = (clock(name, ("n1", "n2")) for name in ("n1", "n2"))
        kept: list[tuple[Vector, Vector]] = []
        for method in methods:
            received = [remote.send()] if method == "receive" else []
            kept += [(vector, dict(vector)) for vector in received]
            vector = getattr(local, method)(*received)
            kept.append((vector, dict(vector)))
        if any(vector != copy for vector, copy in kept):
            return True
    return False


# A test node that computes correct vector timestamps, and compares them with a student's `relation`.

RELATIONS = ("before", "after", "concurrent", "same")
RECENT_EVENTS = 4  # Comparing all pairs of events would take quadratic time.


class ComparisonNode(EventNode):
    """A node that compares each event that it learns about with itself and with the most recent ones."""

    RELATION: ClassVar[Callable[[Vector, Vector], str]]

    def start(self) -> None:
        super().start()
        self._recent: list[tuple[tuple[str, int], ...]] = []
        self._answers: list[tuple[Any, Any, str]] = []  # The items of the two vectors, and the result.

    @on(Letter)
    def receive(self, message: Letter, sender: str) -> None:
        assert isinstance(message.stamp, dict)
        self._compare(message.stamp, sender)
        self.record_receipt(message.event, message.stamp)

    def timestamp(self, _: str, /, *received: Any) -> Vector:
        vector = next_vector(self, *received)
        self._compare(vector, self.id)
        return vector

    def _compare(self, vector: Vector, owner: str) -> None:
        # A correct clock may list the nodes in any order, for example with its own node last.
        new = tuple(sorted(vector.items(), key=lambda item: (item[0] == owner, item)))
        pairs = [(new, tuple(sorted(new))), *(pair for old in self._recent for pair in ((old, new), (new, old)))]
        for a, b in pairs:
            answer = type(self).RELATION(dict(a), dict(b))
            if answer not in RELATIONS:
                raise Mistake(
                    "relation must return 'before', 'after', 'concurrent' or 'same', "
                    f"but relation({dict(a)}, {dict(b)}) returned {answer!r}."
                )
            self._answers.append((a, b, RELATIONS[RELATIONS.index(answer)]))  # The answer may be a string enum.
        self._recent = [*self._recent, new][-RECENT_EVENTS:]


# A test node that keeps a log with correct Lamport timestamps, and sorts it with a student's `total_order`.


class News(Message):
    """A message between nodes, with the name of its send event and the fields of each entry in the sender's log."""

    event: str
    entries: tuple[tuple[str, str, int, float, str], ...]

    __ds101_shown_as__ = ("Message", "event")


class Sort(Message):
    """A client's request to sort the node's log."""

    __ds101_shown_as__ = ("sort the log",)


class Sorted(Message):
    """The names of the events, in the order that `total_order` returned."""

    events: tuple[str, ...]

    __ds101_shown_as__ = ("sorted log", "events")


class LogNode(EventNode):
    """A node whose log has its own events and those from messages, in the order in which it learned about them."""

    ORDER: ClassVar[Callable[[list[Stamped]], list[Stamped]]]
    # The offset of each node's wall clock and its change per event, in seconds. Unlike the runtime's clock, which is
    # the default, such a clock works in the model checker and can stall or move backward.
    WALL_CLOCKS: ClassVar[tuple[tuple[float, float], ...]] = ()

    def start(self) -> None:
        super().start()
        self._entries: dict[str, tuple[str, str, int, float, str]] = {}
        self._order: list[str] = []  # The model checker would treat two orders of a dict as the same state.

    @on(News)
    def receive(self, message: News, _: str) -> None:
        self.record_receipt(message.event, message.entries)

    @on(Sort)
    def sort(self, _: Sort, client: str) -> None:
        log = [Stamped(*self._entries[event]) for event in self._order]
        result = type(self).ORDER(list(log))
        is_log = isinstance(result, list) and all(isinstance(entry, Stamped) for entry in result)
        if not is_log or Counter(result) != Counter(log):
            returned = f"[{', '.join(entry.event for entry in result)}]" if is_log else repr(result)
            raise Mistake(
                "total_order must return a list of the same entries, unchanged and each once. "
                f"It was given [{', '.join(self._order)}] and returned {returned}."
            )
        events = tuple(entry.event for entry in result)
        self.log(f"sorts its log: {', '.join(events) or 'it is empty'}")
        self.send(client, Sorted(events))

    def timestamp(self, method: str, /, *received: Any) -> int:
        for entries in received:
            self._order.extend(entry[0] for entry in entries if entry[0] not in self._entries)
            self._entries.update((entry[0], entry) for entry in entries)
        time = 1 + max([self.head_start, *(entry[2] for entry in self._entries.values())])
        self._entries[self.next_event] = (self.next_event, self.id, time, self._wall_time(), method)
        self._order.append(self.next_event)
        return time

    def message(self, event: str, _: Any) -> News:
        return News(event, tuple(self._entries[name] for name in self._order))

    def describe(self, stamp: Any) -> str:
        return f"time {stamp}, wall clock {self._entries[self._order[-1]][3]:.6g} s"

    def _wall_time(self) -> float:
        if not self.WALL_CLOCKS:
            return self.now()
        offset, step = self.WALL_CLOCKS[self.names.index(self.id)]
        return float(offset + step * len(self._events))


# The experiment of lab05: nodes that log with a student's Lamport clock, and a check of the merged log.


class LogLine(Stamped):
    """A log entry that also names the matching send event, if it records the receipt of a message."""

    cause: str


class ReadLog(Message):
    """A request for a node's log."""


class Logged(Message):
    """A node's log entries, in order."""

    lines: tuple[LogLine, ...]


class Logger(LamportNode):
    """A node that logs each of its events with a Lamport timestamp and the wall-clock time."""

    def start(self) -> None:
        super().start()
        self._lines: tuple[LogLine, ...] = ()

    def record(self, action: str, stamp: Any, cause: str = "") -> str:
        event = super().record(action, stamp, cause)
        self._lines = (*self._lines, LogLine(event, self.id, stamp, self.now(), f"{self.id} {action}", cause))
        return event

    @on(ReadLog)
    def read_log(self, _: ReadLog, client: str) -> None:
        self.send(client, Logged(self._lines))


def loggers(clock: type) -> type[Node]:
    """Return a node class that logs its events with the given Lamport clock class."""

    class LoggingNode(Logger):
        CLOCK = clock

    return LoggingNode


def post_letters(world: World, count: int) -> list[LogLine]:
    """Have the nodes take turns sending `count` messages around a ring, and return their concatenated logs."""
    nodes = world.nodes
    for number in range(count):
        world.call(nodes[number % len(nodes)], Write(nodes[(number + 1) % len(nodes)]))
    arrived = 0
    while arrived < count:
        logs = [line for node in nodes for line in world.call(node, ReadLog()).lines]
        arrived = sum(bool(line.cause) for line in logs)
    return logs


def backwards(log: Sequence[LogLine]) -> int:
    """Count the messages whose receipt comes before their send event in the log."""
    positions = {line.event: index for index, line in enumerate(log)}
    return sum(bool(line.cause) and positions[line.cause] > positions[line.event] for line in log)
