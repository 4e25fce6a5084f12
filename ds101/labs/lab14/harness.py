"""The course's own code that surrounds a solution of lab14."""

from collections.abc import Callable
from typing import Any
from zlib import crc32

from ds101.introspection.code_transfer import dump_without_classes
from ds101.labs.lab14.given import Request, is_reply
from ds101.labs.numbered_requests import request_with_retries
from ds101.labs.specification import Parts
from ds101.labs.stages.analysis.state_size import measurable
from ds101.labs.stages.student_nodes import configured, with_settings
from ds101.model.messages import Message
from ds101.model.node import Node, attributes_of, on
from ds101.trials.trial import Classes, Nodes, Settings
from ds101.units import Seconds
from ds101.world import World

# A client for the experiments in the notebook.


def ask(world: World, request: Request) -> tuple[str, str | None]:
    """Send a request to each node in turn until one sends a Reply, and return that node's name and the Reply's value.

    Raises:
        Timeout: If no node sends a Reply.
    """
    node, reply = request_with_retries(world, world.nodes, request, is_reply)
    return node, reply.value


# The nodes of a trial, all of which run the student's code.

MAX_CLOCK_OFFSET = 100  # In seconds.


class SearchState(Message):
    """A request to search a node's attributes and storage for a text."""

    text: str


class StateSearched(Message):
    """The result of `SearchState`."""

    was_found: bool


def _unsynchronized_time(node: Node) -> Seconds:
    """Return the time on a clock that differs from those of the other nodes by a constant."""
    return Node.now(node) + crc32(node.id.encode()) % MAX_CLOCK_OFFSET


def _inspectable(part: type[Node]) -> type[Node]:
    """Return a subclass that also replies to `Measure` and `SearchState`."""

    @on(SearchState)
    def search(self: Any, request: SearchState, sender: str) -> None:
        state = dump_without_classes((attributes_of(self), dict(self.storage)))
        self.send(sender, StateSearched(request.text.encode() in state))

    return type(part.__name__, (measurable(part),), {"_search_state": search, "__module__": part.__module__})


def nodes_of(part: str) -> Callable[[Parts], Nodes]:
    """Return the function that builds a stage's nodes from one of the student's classes.

    A trial's settings have `MOST_ENTRIES`. They may also have `names`, for nodes in several groups, and `inspected`,
    for a trial that looks at the nodes' state.
    """

    def build(parts: Parts, settings: Settings) -> Classes:
        node_class = with_settings(parts[part], MOST_ENTRIES=settings["MOST_ENTRIES"])
        # Skewing a running node's clock would make it jump, which the model does not allow. A class may not define
        # `now`, so the method is replaced afterward.
        node_class.now = _unsynchronized_time  # type: ignore[method-assign, assignment]
        if settings.get("inspected"):
            node_class = _inspectable(node_class)
        if "names" in settings:
            return dict.fromkeys(settings["names"], node_class)
        return node_class

    return configured(build)
