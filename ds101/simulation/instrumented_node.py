"""A simulated node whose handlers can be inspected by three tools.

- The crash probe (`crash_probe.py`) is asked after each write or send whether the node should crash there.
- The debugger's observer (`ds101.world.step_observer`) runs each handler itself, in order to trace its lines.
- `Simulation(watch=...)` records the attributes and storage keys that each handler changed.

They live in a subclass, so that a simulation without them pays nothing and `SimulatedNode` can be read without them.
"""

from collections.abc import Callable
from functools import lru_cache, partial
from typing import Any

import msgspec

from ds101.model.node import Node, attributes_of
from ds101.simulation.crash_probe import CrashSite, crash_probe
from ds101.simulation.node_network import NodeNetwork
from ds101.simulation.simulated_node import SimulatedNode
from ds101.world.effects import OutgoingMessage
from ds101.world.state_changes import Changes, Names, StorageWatcher, Watcher, format_changes
from ds101.world.step_observer import run_observed, step_observer

NodeFactory = Callable[[str, type[Node], NodeNetwork, str], SimulatedNode]
END_OF_HANDLER = ""  # The next effect of a crash site that has none.
_crash_site = lru_cache(1_024)(CrashSite)  # Looking a site up is faster than constructing it.


def node_factory(watched: Names) -> NodeFactory:
    """Return the constructor for the nodes of a new simulation, which are instrumented only if a tool needs it."""
    if watched == () and crash_probe.get() is None and step_observer.get() is None:
        return SimulatedNode
    return partial(InstrumentedNode, watched=watched)


class InstrumentedNode(SimulatedNode):
    """A `SimulatedNode` that reports to the crash probe and the debugger, and records changes to its state."""

    def __init__(self, name: str, node_class: type[Node], network: NodeNetwork, seed: str, watched: Names) -> None:
        super().__init__(name, node_class, network, seed)
        self._observer = step_observer.get()
        self._watched = watched
        self._watcher = Watcher()
        self._storage_watcher = StorageWatcher(self.disk)
        self._probe = crash_probe.get()
        self._event = ""  # The event that the running handler is for, as a crash site names it.
        self._last_effect = ""  # That handler's latest write or send. This is empty until its first one.

    def _run(self, event: str, handler: Callable[..., None], *arguments: Any) -> bool:
        self._event = event
        if event == "start" and self.incarnation > 0:
            # A crash during recovery is a different test from a crash during the first start.
            self._event = "restart"
        self._last_effect = ""
        if self._observer is not None:
            handler = partial(run_observed, self._observer, f"e{self.cause}", self.node, handler)
        if self._probe is not None:
            handler = partial(self.call_killable, handler)

        survived = super()._run(event, handler, *arguments)

        # A crash right after the last effect is a site of its own: everything was stored and sent, but memory is lost.
        if survived and self._last_effect and self._should_crash_before(END_OF_HANDLER):
            self.crash_at(f"after {event}")
            survived = False
        if self._watched != () and self.alive:
            self._record_changes(self._watcher.changes(attributes_of(self.node), self._watched))
        return survived

    def write(self, key: str, data: bytes | None) -> None:
        if self._probe is not None:
            self._begin_effect(f"storing {key!r}")
        super().write(key, data)
        if self._watched is None:
            self._storage_watcher.written[key] = data

    def crash_at(self, point: str) -> None:
        self._record_changes({})  # The handler's writes survive, unlike its changes to attributes.
        super().crash_at(point)

    def crash_from_exception(self, error: BaseException) -> None:
        self._record_changes({})
        super().crash_from_exception(error)

    def transmit(self, message: OutgoingMessage) -> None:
        if self._probe is not None:
            self._begin_effect(f"sending {message.type}")
        super().transmit(message)

    def _begin_effect(self, effect: str) -> None:
        """Raise `Killed` if the probe wants a crash between the previous effect and this one."""
        # A site is named after the effects on both sides, so we can ask only when the second one is about to happen.
        if self._last_effect and self._should_crash_before(effect):
            self.kill(f", after {self._last_effect}")
        self._last_effect = effect

    def _should_crash_before(self, effect: str) -> bool:
        assert self._probe is not None  # Without a probe, `_last_effect` stays empty.
        return self._probe(self.id, _crash_site(self._event, self._last_effect, effect))

    def _record_changes(self, attributes: Changes) -> None:
        changes = attributes | self._storage_watcher.take_changes()
        if changes:
            self.add_to_trace("change", self.cause, body=msgspec.json.encode(changes), detail=format_changes(changes))
