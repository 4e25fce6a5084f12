"""The value at each replica of a world, and the replies that a `cut` widget receives from that world."""

from collections.abc import Callable
from typing import Literal, NamedTuple

from ds101.errors import Mistake, NodeError, Timeout, Unreachable
from ds101.widgets.hops import Hop, hops
from ds101.world import World

SETTLING_TIME = 0.05  # Seconds. An update that is still in flight should not make a healthy replica look stale.
Outcome = Literal["answered", "stale", "failed", "unchecked"]


class Reply(NamedTuple):
    """The result of a request. It is "unchecked" if the widget does not know the replicas' values."""

    text: str
    outcome: Outcome


class Replica(NamedTuple):
    """The value at one node, which is None if it is unknown."""

    value: str | None
    is_stale: bool


class Replicas:
    """Follows one attribute of a world's nodes, or none. The value that a node took on last is the current one."""

    def __init__(self, world: World, attribute: str | None) -> None:
        if not isinstance(attribute, str | None):
            raise Mistake(f"cut() cannot show {attribute!r}. Give the name of one attribute, such as show='value'.")
        self.world, self.attribute = world, attribute
        self.values = self._read()
        self._current = set(self.values.values())  # Until one of them changes, no value is older than another.
        self._seen = set(self._current)
        self.hops: list[Hop] = []  # The messages of the latest request.
        self.before: dict[str, Replica] = {}  # The replicas as they were when that request began.

    def replica(self, node: str) -> Replica:
        """Return what a node holds."""
        value = self.values.get(node)
        return Replica(value, self.is_stale(value))

    def is_stale(self, value: str | None) -> bool:
        """Return whether a newer value has replaced this one."""
        return value in self._seen - self._current

    def request(self, ask: Callable[[World], object]) -> Reply:
        """Make a request, and let its updates arrive. The reply is stale if it was replaced before the request."""
        self.observe()
        replaced = self._seen - self._current
        self.before = {node: self.replica(node) for node in self.world.nodes}
        earlier = {event.id for event in self.world.trace}
        reply = self._call(ask)
        if self.attribute is not None:
            self.world.wait(SETTLING_TIME)
            self.observe()
        self.hops = hops((event for event in self.world.trace if event.id not in earlier), self.world.nodes)
        if self.attribute is None or reply.outcome == "failed":
            return reply
        if reply.text in replaced and self.is_stale(reply.text):
            return Reply(f"{reply.text} (stale)", "stale")
        return Reply(reply.text, "answered")

    def observe(self) -> None:
        """Read the nodes' values again."""
        before, self.values = self.values, self._read()
        changed = {value for node, value in self.values.items() if value != before.get(node, value)}
        self._current = (changed - self._seen) or changed or self._current
        self._seen.update(self.values.values())

    def _call(self, ask: Callable[[World], object]) -> Reply:
        try:
            return Reply(str(ask(self.world)), "unchecked")
        except Timeout:
            return Reply("no reply", "failed")
        except Unreachable:
            return Reply("unreachable", "failed")
        except NodeError as error:
            return Reply(str(error), "failed")

    def _read(self) -> dict[str, str]:
        """Return the value at each node that is running."""
        if self.attribute is None:
            return {}
        states = {}
        for node in self.world.nodes:
            try:
                states[node] = self.world.state(node)
            except Timeout, Unreachable:
                continue
        values = {node: str(state[self.attribute]) for node, state in states.items() if self.attribute in state}
        if states and not values:
            raise Mistake(f"cut() cannot show {self.attribute!r}, because no node has an attribute with that name.")
        return values
