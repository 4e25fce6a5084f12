"""Loading and describing a student's parts in a fresh sandboxed process."""

import pickle
from contextlib import ExitStack
from functools import cached_property
from pathlib import Path
from types import FunctionType
from typing import Any

import cloudpickle

from autograder.inside.protocol import EventType, PartDescription, Parts, Raised
from ds101.canonical.binary import names
from ds101.introspection.code_transfer import KnownReferences, assuming_unchanged_code, is_sentinel, walk
from ds101.introspection.user_code import is_user_module
from ds101.model.constants import Constants
from ds101.model.crashes import crash_of
from ds101.model.messages import Message, TypeRegistry, fields_of, with_subclasses
from ds101.model.node import Node, handler_for, on
from ds101.model.type_discovery import discover_types
from ds101.world.blocking import intercepting
from ds101.world.effects import Blocked

MAX_MESSAGE_LENGTH = 2_000  # characters


class Solution:
    """A loaded solution, with its parts by name. `sources` maps each file of student code to its cell's label."""

    def __init__(self, pickled: bytes, sources: dict[str, str]) -> None:
        self.parts: dict[str, Any] = cloudpickle.loads(pickled)
        self.sources = sources
        self._configured: dict[tuple[str, bytes], type[Node]] = {}
        self._types: dict[str, TypeRegistry] = {}
        self._references: KnownReferences = {}
        with assuming_unchanged_code(self._references):
            reached = list(walk(list(self.parts.values())))
        for use in reached:
            is_student_class = isinstance(use.value, type) and is_user_module(use.value.__module__)
            if is_student_class or isinstance(use.value, FunctionType):
                names.learn(use.value)
            elif is_sentinel(use.value):
                names.learn_sentinel(use.value)
        self._reached = reached
        self._interception = ExitStack()  # It is never closed, because this process runs only this solution.
        if self.nodes:
            self._interception.enter_context(intercepting(reached, self._report_blocking_call))

    def _report_blocking_call(self, node: Node, call: Blocked) -> None:
        """Record a skipped call as an effect. Only the judge, which reuses the results of handlers, can add them up."""
        file, line, function = call.location or ("", 0, "")
        context: Any = node._context
        context.effects.append(Blocked(call.function, call.seconds, (self.sources.get(file, file), line, function)))

    @cached_property
    def constants(self) -> Constants:
        """The values that the parts must not change while they run as nodes or inside nodes, made read-only."""
        constants = Constants(self._reached, [part for part in self.parts.values() if isinstance(part, type)])
        constants.freeze()
        return constants

    @cached_property
    def nodes(self) -> list[type[Node]]:
        """The parts that are nodes."""
        return [part for part in self.parts.values() if isinstance(part, type) and issubclass(part, Node)]

    def node(self, part: str, settings: bytes) -> type[Node]:
        """Return a node class with the lab's settings, and no-op handlers for events that the lab handles itself."""
        node_class = self._configured.get((part, settings))
        if node_class is None:
            base, (overrides, lab_events) = self.parts[part], pickle.loads(settings)
            lab_types = [kind for event, kind in self.types(part).items() if event in lab_events]
            inert = {f"_elsewhere_{kind.__name__}": on(kind)(lambda *_: None) for kind in lab_types}
            members = {**overrides, **inert, "__module__": base.__module__}
            node_class = type(base.__name__, (base,), members) if overrides or inert else base
            self._configured[part, settings] = node_class
        return node_class

    def types(self, part: str) -> TypeRegistry:
        """Return the message and timer types that a node can use."""
        if part not in self._types:
            with assuming_unchanged_code(self._references):
                self._types[part] = discover_types(self.parts[part])
        return self._types[part]

    def event_type(self, part: str, name: str) -> type[Any]:
        """Return the class of an event that a node handles. With `@on(Message)`, its code need not name the class."""
        return self.types(part).get(name) or {kind.__name__: kind for kind in with_subclasses(Message)}[name]

    def describe(self) -> Parts:
        """Describe the parts for the judge."""
        return Parts({name: self._describe_part(name, part) for name, part in self.parts.items()})

    def _describe_part(self, name: str, part: Any) -> PartDescription:
        own_name = getattr(part, "__name__", name)
        if isinstance(part, type) and issubclass(part, Node):
            return PartDescription("node", own_name, self._handlers(name, part), self._events(name))
        if isinstance(part, type):
            return PartDescription("class", own_name, {}, {})
        return PartDescription("function" if callable(part) else "other", own_name, {}, {})

    def _handlers(self, name: str, part: type[Node]) -> dict[str, str]:
        types: dict[str, type[Any]] = {"Message": Message, **self.types(name)}
        return {event: method for event, event_type in types.items() if (method := handler_for(part, event_type))}

    def _events(self, name: str) -> dict[str, EventType]:
        return {
            event: EventType(
                _nearest_course_type(event_type).__name__, tuple(field for field, _ in fields_of(event_type))
            )
            for event, event_type in self.types(name).items()
            if _nearest_course_type(event_type) is not event_type
        }

    def raised(self, error: BaseException) -> Raised:
        """Convert an exception to a reply, with its location in the student's cell."""
        raised = _reply_for(error)
        raised.message = self.relabel(raised.message)
        if raised.location is not None:
            file, line, function = raised.location
            raised.location = (self.sources.get(file, file), line, function)
        return raised

    def relabel(self, text: str) -> str:
        """Replace the file names in a message with the labels of their cells."""
        for file, label in self.sources.items():
            text = text.replace(Path(file).name, label)
        return text


def _nearest_course_type(event: type[Any]) -> type[Any]:
    """Return the first class in an event type's MRO that the course provides, which may be the type itself."""
    return next(base for base in event.__mro__ if base.__module__.startswith("ds101."))


def describe_load_error(error: BaseException) -> Raised:
    """Convert an exception that was raised while loading a solution to a reply."""
    raised = _reply_for(error)
    raised.location = None  # The labels of the cells are not known yet.
    return raised


def _reply_for(error: BaseException) -> Raised:
    crash = crash_of("", error)
    class_names = tuple(kind.__name__ for kind in type(error).__mro__)
    message = crash.message[:MAX_MESSAGE_LENGTH]
    return Raised(class_names, message, type(error).__module__, crash.location, crash.kind, crash.remedy, crash.subject)
