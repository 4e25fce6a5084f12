"""`Cluster`, which runs nodes as real processes that communicate over TCP in wall-clock time.

>>> from ds101 import Cluster, Message, Node, on
>>> class Greet(Message):
...     name: str
>>> class Greeting(Message):
...     text: str
>>> class Greeter(Node):
...     @on(Greet)
...     def greet(self, request, sender):
...         self.send(sender, Greeting(f"hello {request.name}, this is {self.id}"))
>>> with Cluster(Greeter, n=3) as world:
...     greeting = world.call("n1", Greet("Ada"))
...     world.crash("n1")
...     world.call("n1", Greet("Ada"))
Traceback (most recent call last):
    ...
ds101.errors.Unreachable: n1 has crashed, so the connection was refused. Restart it, or call another node.
"""

import weakref
from collections.abc import Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING

from ds101.cluster.controller import ClusterController
from ds101.errors import Mistake
from ds101.host import IN_BROWSER, unavailable_in_browser
from ds101.model.node import Node
from ds101.processes.interrupts import uninterrupted
from ds101.processes.launcher import MAX_PROCESSES
from ds101.processes.open_files import reserve_open_files
from ds101.world import World
from ds101.world.name_validation import classes_by_name
from ds101.world.state_changes import shown_names, watched_names

if TYPE_CHECKING:
    from ds101.live import Live

TRACE_LIMIT = 200_000  # the maximum number of events in the trace
MAX_PORT = 65_535
FILES_PER_NODE = 7  # open files in the supervisor, which is the process that needs the most


class Cluster(World):
    """A set of nodes, each running in its own operating system process.

    Pass one class and a count, as in `Cluster(Greeter, n=3)`, or a class for each node name, as in
    `Cluster({"n1": Server, "n2": Worker})`. To run a program in another language, see `ds101.maelstrom.program`.

    Args:
        nodes: A `Node` subclass, or a mapping from node names to `Node` subclasses.
        n: The number of nodes, if `nodes` is a single class.
        seed: The seed for each node's `self.random` and for random faults. Timing is real, so runs can still differ.
        first_port: The first of the consecutive TCP ports on which the nodes listen. By default, free ports are chosen.
        trace_limit: The maximum number of events that the trace keeps.
        watch: If True, the trace also records how each handler changed its node's attributes and storage. Pass a list
            of names to watch only those attributes.

    Raises:
        Mistake: The arguments do not describe a valid cluster.
        LaunchError: The processes could not be started.
        NodeError: A node's `start` method raised an exception.
    """

    def __init__(
        self,
        nodes: type[Node] | Mapping[str, type[Node]],
        n: int | None = None,
        *,
        seed: int = 0,
        first_port: int = 0,
        trace_limit: int = TRACE_LIMIT,
        watch: bool | Sequence[str] = False,
    ) -> None:
        if IN_BROWSER:
            raise unavailable_in_browser("Cluster", "real processes and sockets")
        classes = classes_by_name(nodes, n, MAX_PROCESSES, "cluster")
        _check_ports(first_port, len(classes))
        reserve_open_files(FILES_PER_NODE * len(classes))
        controller = next(iter(classes.values())).__ds101_controller__ or ClusterController
        self._engine: ClusterController = controller(classes, seed, first_port, trace_limit)
        self._factory = partial(Cluster, classes, seed=seed, watch=watch)
        self._watched = self._engine.watched = watched_names(watch, classes.values())
        self._finalizer = weakref.finalize(self, ClusterController.close_nowait, self._engine)
        try:
            self._engine.start()
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        """Stop all nodes. The trace and the history remain available."""
        try:
            super().close()
        finally:
            if self._engine.closed:
                self._finalizer.detach()  # Python would ignore an interrupt that arrived while it ran.

    def live(self, *, fields: Sequence[str] | None = None, slow: float | None = None) -> "Live":
        """Return an interactive view that shows recent events in slow motion and lets you crash the real processes.

        Args:
            fields: The attributes to display in each node. The cluster must be watching them.
            slow: The factor by which to slow down time.
        """
        from ds101.cluster.live_source import ClusterSource
        from ds101.live.live import Live

        fields = shown_names(fields, self._watched, self._node_classes.values())
        return Live(ClusterSource(self, self._engine, self._factory), fields, slow)

    @property
    def processes(self) -> dict[str, int]:
        """The process ID of each node that has not crashed."""
        members = {} if self._engine.closed else self._engine.members.by_id
        return {name: members[name].process.pid for name in self.nodes if name in members and not members[name].dead}

    def address(self, node: str) -> tuple[str, int]:
        """Return the address at which a plain socket can reach a node.

        The node reads and writes one JSON object per line. It closes a connection that sends an HTTP request, so that
        a web page cannot send it messages. On Linux, it also refuses the computer's other users. The system forgets who
        owned a closed socket, so a client should keep its socket open until the node has replied or closed it.

        If a client closes its sending side, the node closes the connection at once if no reply can follow. Otherwise,
        it waits for late replies: until five seconds pass without one, or one second once there have been as many
        replies as requests. It keeps at most 128 such connections open.

        Args:
            node: The node's name.

        Returns:
            A (host, port) pair.

        Raises:
            Mistake: There is no such node.
        """
        self._condition(node)
        return self._engine.address_of(node)


uninterrupted.cleanup_methods |= {method.__code__ for method in (World.__enter__, World.__exit__, Cluster.close)}


def _check_ports(first: int, count: int) -> None:
    if type(first) is not int or not (first == 0 or 1 <= first <= MAX_PORT - count + 1):
        raise Mistake(
            f"first_port must be an integer from 1 to {MAX_PORT - count + 1} so that every node gets a port, "
            f"but it is {first!r}. Omit it to use any free ports."
        )
