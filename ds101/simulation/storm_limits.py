"""The limits that turn a run without end, such as two nodes that keep replying to each other, into an error."""

from collections.abc import Callable

import msgspec

from ds101.errors import MessageStorm, TooMuchSentError
from ds101.simulation.simulated_network import SimulatedNetwork

MAX_ZERO_DELAY_ACTIONS = 250_000  # The default limit on zero-delay actions at one virtual time.


class StormLimits:
    """The user's limits on the number of events and on the bytes sent. None means that there is no limit."""

    def __init__(self, max_events: int | None, max_bytes: int | None) -> None:
        self.max_events = max_events
        self.max_bytes = max_bytes
        self.check_after = max_events
        self.are_set = max_events is not None or max_bytes is not None

    def max_zero_delay_actions(self, node_count: int) -> int:
        """Return the number of actions that may be scheduled without delay before virtual time must advance."""
        if self.max_events is not None:
            return self.max_events
        # A large simulation needs room for two rounds of all-to-all messages.
        return MAX_ZERO_DELAY_ACTIONS + 2 * node_count**2

    def guard(self, condition: Callable[[], object] | None, network: SimulatedNetwork) -> Callable[[], object]:
        """Wrap a condition so that it raises an error once a limit is exceeded."""

        def is_met() -> object:
            if self.max_bytes is not None and network.bytes_sent > self.max_bytes:
                raise self.bytes_error(network, self.max_bytes)
            if self.check_after is not None and network.record.count > self.check_after:
                self.check_events(network)
            return condition is not None and condition()

        return is_met

    def bytes_error(self, network: SimulatedNetwork, max_bytes: int) -> MessageStorm:
        """Return the error for a run that has sent too many bytes."""
        sends = [(entry[7], entry[8]) for entry in network.record.entries if entry[0] == "send"]  # Types and bodies.
        name, body = max(sends, key=lambda send: len(send[1]), default=("", b"{}"))
        fields = msgspec.json.decode(body, type=dict[str, msgspec.Raw])
        largest = f" The largest field was `{name}.{max(fields, key=lambda key: len(fields[key]))}`." if fields else ""
        return TooMuchSentError(
            f"More than {max_bytes / 1e6:,.0f} MB had been sent after {network.queue.now:.2f} s. Look for "
            f"messages that keep growing or that are resent without end.{largest}"
        )

    def check_events(self, network: SimulatedNetwork) -> None:
        """Stop a run that has more than `check_after` events. A subclass may raise that number instead."""
        assert self.max_events is not None
        raise storm_error(network, self.max_events)


def storm_error(network: SimulatedNetwork, max_events: int) -> MessageStorm:
    """Return the error for a run that has exceeded a limit on events."""
    if network.queue.undelayed > max_events / 4:
        return zero_delay_error(network)
    return MessageStorm(
        f"More than {max_events:,} events had occurred after {network.queue.now:.2f} s, so messages "
        "or timers keep multiplying. Look for a handler that replies to a reply."
    )


def zero_delay_error(network: SimulatedNetwork) -> MessageStorm:
    """Return the error for a loop without delays, naming the most recent timers and messages."""
    queue = network.queue
    recent = network.record.since(network.record.count - 20)
    looping = sorted({f"{event.type} at {event.node}" for event in recent if event.kind in ("fire", "deliver")})
    return MessageStorm(
        f"Virtual time does not advance: at {queue.now:g} s, {queue.undelayed:,} events were scheduled "
        f"without any delay (most recently {', '.join(looping) or 'actions passed to later()'}). Give the timers "
        "or the latency a positive delay. If the loop does end, raise the limit with Simulation(most_events=...)."
    )
