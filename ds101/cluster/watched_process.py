"""The process of a node in a cluster that was created with `watch`.

This is not part of node_process.py, so that other nodes start without importing the code that compares attributes.
"""

from collections.abc import Callable
from typing import Any

from ds101.cluster.journal import Journal
from ds101.cluster.node_process import NodeConfig, NodeProcess
from ds101.model.messages import TypeRegistry
from ds101.model.node import Node, attributes_of
from ds101.world.state_changes import Changes, StorageWatcher, Watcher, format_changes


class WatchedNodeProcess(NodeProcess):
    """A node process that also records how each handler changes the watched attributes and storage."""

    def __init__(self, config: NodeConfig, node_class: type[Node], types: TypeRegistry, journal: Journal) -> None:
        super().__init__(config, node_class, types, journal)
        self._watcher = Watcher()
        self._storage_watcher = StorageWatcher(journal.values if config.watched is None else {})

    def run_handler(self, event: str, handler: Callable[..., None], *arguments: Any) -> bool:
        survived = super().run_handler(event, handler, *arguments)
        if survived:
            self._record_changes(self._watcher.changes(attributes_of(self.node), self.config.watched))
        return survived

    def write(self, key: str, data: bytes | None) -> None:
        super().write(key, data)
        if self.config.watched is None:
            self._storage_watcher.written[key] = data

    def crash_at(self, point: str) -> None:
        self._record_changes({})  # The handler's writes survive, unlike its changes to attributes.
        super().crash_at(point)

    def crash_from_exception(self, error: BaseException) -> None:
        self._record_changes({})
        super().crash_from_exception(error)

    def _record_changes(self, attributes: Changes) -> None:
        if changes := attributes | self._storage_watcher.take_changes():
            self.recorder.record("change", self.cause, body=changes, detail=format_changes(changes))
