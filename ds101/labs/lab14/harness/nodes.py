"""The nodes of a trial, all of which run the student's code."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ds101.labs.specification import Parts
from ds101.labs.stages.student_nodes import configured, measurable, with_settings
from ds101.model.code_transfer import dump_without_classes
from ds101.model.messages import Message
from ds101.model.node import Node, attributes_of, on
from ds101.trials.trial import Classes, Nodes, Settings


class SearchState(Message):
    """A request to search a node's attributes and storage for a text."""

    text: str


class StateSearched(Message):
    """The result of `SearchState`."""

    was_found: bool


def _inspectable(part: type[Node]) -> type[Node]:
    """Return a subclass that also replies to `Measure` and `SearchState`."""

    @on(SearchState)
    def search(self: Any, request: SearchState, sender: str) -> None:
        state = dump_without_classes((attributes_of(self), dict(self.storage)))
        self.send(sender, StateSearched(request.text.encode() in state))

    # The definitions of the student's classes would outweigh the data, and so would hide its growth.
    measured = measurable(part, dump_without_classes)
    return type(part.__name__, (measured,), {"_search_state": search, "__module__": part.__module__})


def nodes_of(part: str) -> Callable[[Parts], Nodes]:
    """Return the function that builds a stage's nodes from one of the student's classes.

    A trial's settings have `MOST_ENTRIES`. They may also have `names`, for nodes in several groups, and `inspected`,
    for a trial that looks at the nodes' state.
    """

    def build(parts: Parts, settings: Settings) -> Classes:
        node_class = with_settings(parts[part], MOST_ENTRIES=settings["MOST_ENTRIES"])
        if settings.get("inspected"):
            node_class = _inspectable(node_class)
        if "names" in settings:
            return dict.fromkeys(settings["names"], node_class)
        return node_class

    return configured(build)
