"""The `Simulation` class, which runs all nodes in one process, in virtual time, from a single seed.

>>> from ds101 import Message, Node, Simulation, on
>>> class Greet(Message):
...     name: str
>>> class Greeting(Message):
...     text: str
>>> class Greeter(Node):
...     @on(Greet)
...     def greet(self, request, sender):
...         self.send(sender, Greeting(f"hello {request.name}, this is {self.id}"))
>>> world = Simulation(Greeter, n=3, seed=7)
>>> world.call("n1", Greet("Ada"))
Greeting(text='hello Ada, this is n1')
>>> again = Simulation(Greeter, n=3, seed=7)
>>> _ = again.call("n1", Greet("Ada"))
>>> world.trace.digest() == again.trace.digest()
True

A simulation has the same methods as a `Cluster`, with the same semantics. Virtual time advances only inside the methods
that wait (`call`, `run`, `wait` and `wait_until`), and idle time is skipped, so ten minutes can pass in a moment.
"""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any, Literal

from ds101.errors import Mistake
from ds101.model.arguments import check_function, check_seconds
from ds101.model.node import Node
from ds101.simulation.replayable_engine import ReplayableEngine
from ds101.simulation.storm_limits import StormLimits
from ds101.units import Seconds
from ds101.world import World
from ds101.world.effects import interval
from ds101.world.name_validation import classes_by_name
from ds101.world.state_changes import shown_names, watched_names

if TYPE_CHECKING:
    from ds101.live import Live

LATENCY = (0.0005, 0.0015)  # Each message's latency is drawn from this range, in seconds.
TRACE_LIMIT = 1_000_000  # The maximum number of events in the trace.
MAX_NODES = 2_000  # One round of all-to-all messages between this many nodes takes 2 GB.


class Simulation(World):
    """A deterministic simulation, such as `Simulation(Greeter, n=3, seed=7)` or `Simulation({"n1": Server})`.

    Two simulations with the same seed and the same method calls produce the same events on every machine and Python
    version, provided that the nodes are deterministic.

    A handler that uses `time`, `datetime`, `random` or `uuid` gets its node's simulated clock and seeded draws. If the
    nodes change a variable that real processes would not share, the method that ran them raises `Mistake`.

    Args:
        nodes: A node class, or a mapping from node names to classes.
        n: The number of nodes, if `nodes` is a class.
        seed: The seed for all random choices.
        latency: The message delay without faults, in seconds, as a number or a (low, high) range. Messages on the
            same link stay in order.
        trace_limit: The maximum number of events to keep. The oldest are discarded first.
        watch: True to record each handler's changes to its node's attributes and storage in the trace, or the
            names of the attributes to record.
        most_events: The number of events after which a method that waits raises `MessageStorm`. By default, only a
            long chain of zero-delay timers or messages raises it, because virtual time would never advance.
        most_bytes: The total size of messages after which a method that waits raises `TooMuchSentError`.
        strict_timers: Always True. Students' saved notebooks of labs 04, 09, 12 and 13 pass it.

    Raises:
        Mistake: If an argument is invalid.
        LaunchError: If there are more than 2,000 nodes.
        NodeError: If a node's `start` raises an exception.
    """

    _refuses_sharing = True

    def __init__(
        self,
        nodes: type[Node] | Mapping[str, type[Node]],
        n: int | None = None,
        *,
        seed: int = 0,
        latency: Seconds | tuple[Seconds, Seconds] = LATENCY,
        trace_limit: int = TRACE_LIMIT,
        watch: bool | Sequence[str] = False,
        most_events: int | None = None,
        most_bytes: int | None = None,
        strict_timers: Literal[True] = True,
    ) -> None:
        if not strict_timers:
            raise Mistake("Remove strict_timers=False. As on real processes, a timer always fires after its deadline.")
        self.seed = seed
        classes = classes_by_name(nodes, n, MAX_NODES, "simulation")
        self._recreate: partial[Any] = partial(Simulation, classes, seed=seed, latency=latency, watch=watch)
        latency_range = interval(latency)
        self._watched = watched_names(watch, classes.values())
        limits = StormLimits(most_events, most_bytes)
        self._simulated = ReplayableEngine(classes, seed, latency_range, trace_limit, self._watched, limits)
        self._engine = self._simulated  # `World` knows this object only as an `Engine`.
        self._simulated.refuses_sharing = self._refuses_sharing
        self._simulated.start()
        self._engine.check()

    @property
    def now(self) -> Seconds:
        """The virtual time, in seconds since the simulation began."""
        return self._simulated.queue.now

    def live(self, *, fields: Sequence[str] | None = None, slow: float | None = None, autoplay: bool = False) -> "Live":
        """Show the simulation as an animated view in which you can click nodes, links and messages.

        Args:
            fields: The attributes to display inside each node. The simulation must be watching them.
            slow: The factor by which to slow down playback.
            autoplay: Whether to play without a click while the view is on the screen, unless the user's system asks
                for reduced motion.

        Returns:
            The view, which advances the simulation as it plays.
        """
        from ds101.live.live import Live
        from ds101.simulation.live_source import SimulationSource

        fields = shown_names(fields, self._watched, self._node_classes.values())
        return Live(SimulationSource(self, self._simulated, self._recreate), fields, slow, autoplay)

    def later(self, seconds: Seconds, action: Callable[[], object]) -> None:
        """Schedule an action. It runs only while a method such as `wait` or `call` is waiting.

        Args:
            seconds: The delay.
            action: A function without arguments.
        """
        self._engine.check()
        check_seconds("seconds", seconds)
        check_function("action", action)
        self._simulated.schedule(seconds, partial(action))  # The wrapper tells two uses of one function apart.

    def step(self, count: int = 1, *, until: Seconds = 0.0) -> None:
        """Run a number of steps, each of which is the arrival of a message or the check of a timer.

        Unlike `wait`, this can stop between two events that have the same time.

        Args:
            count: The number of steps. Fewer are run if the simulation runs out of messages and timers.
            until: A time to which the clock then advances, unless the next step is due earlier.
        """
        self._check_before_running()
        if not (hasattr(count, "__float__") and count >= 0):
            raise Mistake(f"count={count!r} is not valid. Give the number of steps to run.")
        check_seconds("until", until)
        self._simulated.step(count, until)
        self._engine.check()

    def intercept(self, message: str, delay: Seconds | None = None) -> None:
        """Drop or delay a message in flight.

        Args:
            message: The id of the message's send event in the trace.
            delay: The number of seconds by which to delay the message, or None to drop it.

        Raises:
            Mistake: If no such message is in flight.
        """
        self._engine.check()
        if delay is not None:
            check_seconds("delay", delay, may_be_negative=False)
        if not (isinstance(message, str) and self._simulated.intercept(message, delay)):
            raise Mistake(
                f"Message {message!r} is not in flight. It may have arrived or been lost already; check the trace, "
                "and pass the id of its send event."
            )

    def redeliver(self, message: str) -> None:
        """Deliver another copy of a message between two nodes, as soon as the simulation runs.

        The copy behaves like one that the network has delayed until now. It arrives even if the original was lost, if
        the receiver has restarted since, or if a partition now separates the two nodes.

        Args:
            message: The id of the message's send event in the trace.

        Raises:
            Mistake: If the trace has no such message.
        """
        self._engine.check()
        self._simulated.redeliver(str(message))

    def postpone_timers(self, node: str) -> None:
        """Keep a node's timers from firing until `release_timers`. Unlike a paused node, it still handles messages.

        Its clock is not affected, and the postponement continues after a restart.

        Args:
            node: The name of the node.
        """
        self._condition(node)
        self._simulated.postpone_timers(node)

    def release_timers(self, node: str) -> None:
        """Let a node's timers fire again. The overdue ones fire as soon as the simulation runs.

        Args:
            node: The name of the node.
        """
        self._condition(node)
        self._simulated.release_timers(node)


def engine_of(simulation: Simulation) -> ReplayableEngine:
    """Return a simulation's engine. This is for other packages of ds101, and is not part of the public API."""
    return simulation._simulated
