"""Find the faulty steps of a run: those at which the reference solution would act differently in the same state."""

import io
import pickle
from collections.abc import Mapping
from contextlib import redirect_stdout
from random import Random
from typing import Any

import cloudpickle

from ds101.labs.specification import Parts
from ds101.labs.stages.replay import Replay, parse_replay
from ds101.model.node import Node, attributes_of, handler_for, new_node, start_node
from ds101.model.stable_text import stable_repr
from ds101.model.storage import Storage
from ds101.world.effects import Logged, Saved
from ds101.world.handler_run import NodeContext
from ds101.world.step_observer import HandlerCall, observing_steps


def faulty_events(replay: Replay, line: str, buggy: Parts, reference: Parts) -> set[str]:
    """Return the IDs of the events that trigger the faulty steps of a replay."""
    reference_classes = parse_replay(replay.prop, reference, line).classes()
    renamed = _corresponding_classes(buggy, reference)
    faulty: set[str] = set()

    def observe(call: HandlerCall) -> None:
        expected = _behavior(call, reference_classes[call.node.id], renamed)
        if _behavior(call, type(call.node), {}) != expected:
            faulty.add(call.event)
        call.run()

    with observing_steps(observe), redirect_stdout(io.StringIO()):
        _, trace = replay.perform()
    return faulty.intersection(event.id for event in trace)


def _corresponding_classes(buggy: Parts, reference: Parts) -> dict[type, type]:
    ours, theirs = _namespace(buggy), _namespace(reference)
    return {cls: theirs[name] for name, cls in ours.items() if isinstance(cls, type) and name in theirs}


def _namespace(parts: Parts) -> dict[str, Any]:
    namespace: dict[str, Any] = dict(parts)
    for part in parts.values():
        for member in vars(part).values() if isinstance(part, type) else [part]:
            namespace = getattr(member, "__globals__", {}) | namespace
    return namespace


class _IsolatedContext(NodeContext):
    def __init__(self, call: HandlerCall, node_class: type[Node]) -> None:
        live: Any = call.node._context
        super().__init__(live.id, live.peers, live.nodes, node_class)
        self.random = Random(0)
        self._time: float = live.clock.now() if hasattr(live, "clock") else 0.0

    def now(self) -> float:
        return self._time


def _behavior(call: HandlerCall, node_class: type[Node], renamed: Mapping[type, type]) -> tuple[Any, ...]:
    """Run a step on a copy of the node's state, and return the resulting state and effects."""
    stored = {key: cloudpickle.loads(data) for key, data in call.node.storage._saved.items()}
    attributes, stored, trigger = _copy((attributes_of(call.node), stored, call.trigger), renamed)
    context = _IsolatedContext(call, node_class)
    context.storage = Storage(context.save)
    context.storage.update(stored)
    context.effects.clear()
    node = new_node(node_class, context)
    vars(node).update(attributes)
    try:
        if trigger is None:
            start_node(node)
        else:
            handler = getattr(node, str(handler_for(node_class, type(trigger))))
            handler(trigger, *([call.sender] if call.sender else []))
    except Exception as error:
        return (type(error).__name__,)
    effects = sorted(repr(effect) for effect in context.effects if not isinstance(effect, Logged | Saved))
    changed = {
        key
        for key in {*stored, *context.storage}
        if stable_repr(stored.get(key)) != stable_repr(context.storage.get(key))
    }
    # A crash between two writes makes their order matter.
    writes = dict.fromkeys(
        effect.key for effect in context.effects if isinstance(effect, Saved) and effect.key in changed
    )
    state = {name: stable_repr(value) for name, value in attributes_of(node).items()}
    return state, stable_repr(dict(context.storage)), effects, list(writes)


def _copy(value: Any, renamed: Mapping[type, type]) -> Any:
    """Return a deep copy in which the instances of some classes have become instances of others."""
    shared: list[Any] = []

    class Pickler(pickle.Pickler):
        def persistent_id(self, item: Any) -> int | None:
            if not callable(item) or not hasattr(item, "__qualname__"):
                return None
            shared.append(renamed.get(item, item) if isinstance(item, type) else item)
            return len(shared) - 1

    class Unpickler(pickle.Unpickler):
        def persistent_load(self, index: int) -> Any:
            return shared[index]

    buffer = io.BytesIO()
    Pickler(buffer).dump(value)
    return Unpickler(io.BytesIO(buffer.getvalue())).load()
