"""The process of a node in a cluster that was created with `watch`.

This is not part of node_process.py, so that other nodes start without importing the code that compares attributes.
"""

from collections.abc import Callable
from typing import Any

from ds101.cluster.journal import Journal
from ds101.cluster.node_process import NodeConfig, NodeProcess
from ds101.model.messages import TypeRegistry
from ds101.model.node import Node, attributes_of
from ds101.world.state_changes import Watcher, format_changes


class WatchedNodeProcess(NodeProcess):
    """A node process that also records how each handler changes the watched attributes."""

    def __init__(self, config: NodeConfig, node_class: type[Node], types: TypeRegistry, journal: Journal) -> None:
        super().__init__(config, node_class, types, journal)
        self._watcher = Watcher()

    def run_handler(self, event: str, handler: Callable[..., None], *arguments: Any) -> bool:
        survived = super().run_handler(event, handler, *arguments)
        if survived:
            changed = self._watcher.changes(attributes_of(self.node), self.config.watched)
            if changed:
                self.recorder.record("change", self.cause, body=changed, detail=format_changes(changed))
        return survived
