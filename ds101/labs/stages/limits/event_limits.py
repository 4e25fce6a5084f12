"""The limits on the events of a lab's simulation, which tell a run that is merely long from a storm.

A node that checks its deadlines every 10 ms is correct, but in a long trial it produces more events than a storm needs
to reveal itself. The usual limit therefore counts only the events of messages and of **runaway timers**, which are
timers that multiply or that fire in a busy loop. All other events have a much higher limit, which protects the memory.
That includes the messages that the harness ignores.

A run that reaches a limit with steady timers and steady traffic ends in `RunTooLongError`, which costs no points.
"""

from collections import Counter
from itertools import islice
from operator import itemgetter
from statistics import median
from typing import Any

from ds101.errors import MessageStorm
from ds101.event import IGNORED
from ds101.labs.polling import FEW_FIRINGS, TimerLoad, report_load
from ds101.labs.stages.limits.steady_traffic import is_steady
from ds101.model.mode import LAB_MODE
from ds101.simulation.simulated_network import SimulatedNetwork
from ds101.simulation.simulation import Simulation
from ds101.simulation.storm_limits import StormLimits, storm_error
from ds101.units import Seconds

MAX_TOTAL_EVENTS = 2_000_000  # A trace of this length takes about 1 GB.
WINDOWS = 20  # Events are examined in windows, and this many windows of a storm reach the usual limit.
MIN_PERIOD = 0.000_05  # In seconds. A timer that keeps firing at shorter intervals is a busy loop.
BURST = 10  # The number of times that each pending timer may fire without any time passing.
MAX_RUNAWAY_SHARE = 0.1  # Of the events that count. A correct timer can appear to multiply in a few windows.
PERIOD_SAMPLES = 99
KEPT_EVENTS = 200  # The length of the trace of a run that has reached `MAX_TOTAL_EVENTS`.
MESSAGE_KINDS = ("send", "deliver", "drop")
TIMER_KINDS = ("set", "cancel", "fire")
KIND_NODE_AND_TYPE = itemgetter(0, 2, 7)  # `Entry` in event_buffer.py lists the fields.
TIME = itemgetter(1)
CAUSE = itemgetter(4)
KIND_CAUSE_AND_DETAIL = itemgetter(0, 4, 9)


class RunTooLongError(MessageStorm):
    """Steady timers or traffic have made a run too long to check, which does not show that the solution is wrong."""


class MessageLimitError(MessageStorm):
    """Steady traffic has reached a limit in a task that states a limit on messages."""


class EventsExhaustedError(RunTooLongError):
    """A run has reached the limit on events of any kind, which takes as long as many runs that reach the usual one."""


class LabLimits(StormLimits):
    """Limits in which `max_events` covers only messages and runaway timers.

    If `limits_traffic` is true, the task states a limit on messages, so even steady traffic must stay within these.
    If `is_demanding` is true, a correct solution's traffic may keep rising, and may have any number of bytes.
    """

    max_events: int
    check_after: int

    def __init__(self, max_events: int, max_bytes: int, *, is_demanding: bool, limits_traffic: bool) -> None:
        super().__init__(max_events, max_bytes)
        self._limits_traffic = limits_traffic
        self._is_demanding = is_demanding
        self._window = max_events // WINDOWS
        self.check_after = self._window
        self._examined = 0
        self._message_events = 0
        self._runaway_events = 0
        self._handler_runs = 0
        self._steady_firings = Counter[tuple[str, str]]()  # By node and type of timer.
        self._max_pending: dict[str, int] = {}  # The most timers of each type that one node has had at a time.
        self._final_load: TimerLoad | None = None

    def check_events(self, network: SimulatedNetwork) -> None:
        """Examine a window of events, and raise `MessageStorm` if a limit is exceeded."""
        record = network.record
        if record.count - self.check_after > self.max_events:  # One handler has done this, as in an endless loop.
            raise storm_error(network, self.max_events)
        self._examine(network)
        if record.count > self.max_events:
            is_looping = network.queue.undelayed > self.max_events / 4
            if is_looping:
                raise storm_error(network, self.max_events)
            if self._message_events + self._runaway_events > self.max_events:
                limit = f"{self.max_events:,} message events"
                raise self._steady_error(network, limit) or storm_error(network, self.max_events)
        if record.count > MAX_TOTAL_EVENTS:
            raise self._exhaustion_error(network)
        self.check_after = record.count + self._window
        # The properties need the whole trace. A higher limit from the start would let an endless loop fill it.
        record.limit = max(record.limit, self.check_after + self.max_events)
        if record.count <= self.max_events:
            self.check_after = min(self.check_after, self.max_events)

    def bytes_error(self, network: SimulatedNetwork, max_bytes: int) -> MessageStorm:
        """Return the error for a run that has sent too many bytes."""
        limit = f"{max_bytes / 1e6:,.0f} MB of messages"
        if self._is_demanding:
            return RunTooLongError(_describe_traffic(network, "Traffic", limit))
        return self._steady_error(network, limit, in_bytes=True) or super().bytes_error(network, max_bytes)

    def _steady_error(self, network: SimulatedNetwork, limit: str, *, in_bytes: bool = False) -> MessageStorm | None:
        """Return the error for a run that has reached a limit at a steady rate, or None after a storm."""
        has_runaway_timers = self._runaway_events > MAX_RUNAWAY_SHARE * self.max_events
        if has_runaway_timers or not is_steady(network.record, in_bytes=in_bytes, may_rise=self._is_demanding):
            return None
        error = MessageLimitError if self._limits_traffic else RunTooLongError
        return error(_describe_traffic(network, "Traffic" if self._is_demanding else "Steady traffic", limit))

    def load(self, network: SimulatedNetwork) -> TimerLoad:
        """Return the share of the run so far that steady timers account for."""
        if self._final_load is not None:
            return self._final_load
        self._examine(network)
        if not self._steady_firings:
            return TimerLoad(self._handler_runs)
        busiest, most_firings = self._steady_firings.most_common(1)[0]
        firings = self._steady_firings.total()
        sender = _sending_timer(network, more_than=most_firings // 2) if firings >= FEW_FIRINGS else None
        node, timer = sender or busiest
        period = _period_of(network, node, timer)
        node_class = network.machines[node].node_class
        return TimerLoad(self._handler_runs, firings, timer, period, node_class, sends=sender is not None)

    def _examine(self, network: SimulatedNetwork) -> None:
        """Classify the events that have occurred since the previous call."""
        record = network.record
        entries = record.entries[max(0, self._examined - record.cut) :]
        self._examined = record.count
        if not entries:
            return
        counts = Counter(map(KIND_NODE_AND_TYPE, entries))
        multiplying = self._multiplying_timers(network)
        busy = _busy_nodes(network, counts, TIME(entries[-1]) - TIME(entries[0]))
        for (kind, node, type_name), count in counts.items():
            if kind in ("deliver", "fire"):
                self._handler_runs += count
            is_runaway = kind in TIMER_KINDS and (type_name in multiplying or node in busy)
            if kind in MESSAGE_KINDS:
                self._message_events += count
            elif is_runaway:
                self._runaway_events += count
            elif kind == "fire":
                self._steady_firings[node, type_name] += count

    def _multiplying_timers(self, network: SimulatedNetwork) -> set[str]:
        """Return the types of which some node has more timers pending than any node had after an earlier window."""
        # No fixed number would do, because a correct node may have a timer for each peer or request. Such a node sets
        # a new record in only a few windows, whereas timers that multiply keep setting them.
        multiplying = set()
        for machine in network.machines.values():
            for timer, pending in Counter(key.type for key in machine.timers).items():
                if pending > self._max_pending.get(timer, len(network.machines)):
                    self._max_pending[timer] = pending
                    multiplying.add(timer)
        return multiplying

    def _exhaustion_error(self, network: SimulatedNetwork) -> MessageStorm:
        load = self._final_load = self.load(network)
        # A timer that sends causes several handler runs, but the messages that the harness ignores are not counted.
        if not load.is_mostly_timers and (self._limits_traffic or not load.sends):
            return storm_error(network, MAX_TOTAL_EVENTS)
        # No property will read this trace, and building it would double the memory.
        network.record.discard(len(network.record.entries) - KEPT_EVENTS)
        return EventsExhaustedError(
            f"The run was stopped after {MAX_TOTAL_EVENTS:,} events, because {load.description}. "
            "Give that timer a longer period, so that the run can be checked."
        )


class LabSimulation(Simulation):
    """A simulation with a lab's limits. When it is closed, it reports its timers to `measuring_timers`."""

    def __init__(
        self,
        *arguments: Any,
        most_events: int,
        most_bytes: int,
        is_demanding: bool = False,
        limits_traffic: bool = False,
        **options: Any,
    ) -> None:
        with LAB_MODE.applied():
            super().__init__(*arguments, most_events=most_events, **options)
        self._limits = LabLimits(most_events, most_bytes, is_demanding=is_demanding, limits_traffic=limits_traffic)
        self._simulated.limits = self._limits

    def close(self) -> None:
        """Stop all nodes. The trace and the history remain available."""
        if not self._simulated.closed:
            report_load(lambda: self._limits.load(self._simulated.network))
        super().close()
        # The nodes are in reference cycles, so the data of many trials would pile up between two garbage collections.
        for machine in self._simulated.network.machines.values():
            for data in vars(machine.node), vars(machine.storage), machine.disk:
                data.clear()


def _describe_traffic(network: SimulatedNetwork, traffic: str, limit: str) -> str:
    events = map(KIND_NODE_AND_TYPE, network.record.entries)
    sent = Counter(type_name for kind, _, type_name in events if kind == "send")
    message_type, count = sent.most_common(1)[0]
    return (
        f"{traffic} reached the limit of {limit} after {network.queue.now:.2f} s. "
        f"The most frequent message was `{message_type}`, which was sent {count:,} times. "
        "Send fewer or smaller messages in each round, or make the rounds longer."
    )


def _busy_nodes(network: SimulatedNetwork, counts: Counter[tuple[str, str, str]], duration: Seconds) -> set[str]:
    """Return the nodes whose timers fired so often in a window that virtual time hardly advanced."""
    firings = Counter[str]()
    for (kind, node, _), count in counts.items():
        if kind == "fire":
            firings[node] += count
    allowed = BURST + duration / MIN_PERIOD
    return {node for node, count in firings.items() if count > allowed * max(1, len(network.machines[node].timers))}


def _sending_timer(network: SimulatedNetwork, more_than: int) -> tuple[str, str] | None:
    """Return the node and the type of the repeating timer that sent most often, if it did so in enough firings."""
    record = network.record
    causes = {
        cause
        for kind, cause, detail in map(KIND_CAUSE_AND_DETAIL, record.entries)
        if kind == "send" or detail.startswith(IGNORED)
    }
    # A timer that only delays a reply or a batch does not set the next one.
    causes &= {cause for kind, cause, _ in map(KIND_CAUSE_AND_DETAIL, record.entries) if kind == "set"}
    triggers = (record.entries[cause - record.cut - 1] for cause in causes if cause > record.cut)
    firings = Counter((node, timer) for kind, node, timer in map(KIND_NODE_AND_TYPE, triggers) if kind == "fire")
    return next((sender for sender, count in firings.most_common(1) if count > more_than), None)


def _period_of(network: SimulatedNetwork, node: str, timer: str) -> Seconds:
    """Return the typical delay of a node's timer, which a pause or an unusual first delay does not affect."""
    record = network.record
    firings = (entry for entry in reversed(record.entries) if KIND_NODE_AND_TYPE(entry) == ("fire", node, timer))
    delays: list[Seconds] = [
        TIME(firing) - TIME(record.entries[CAUSE(firing) - record.cut - 1])
        for firing in islice(firings, PERIOD_SAMPLES)
        if CAUSE(firing) > record.cut
    ]
    return median(delays or [0.0]) * network.machines[node].clock.rate
