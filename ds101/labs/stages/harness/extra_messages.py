"""How a lab treats the message types that a student defines, and given types that go to an unexpected receiver.

The student's nodes may send each other anything. The harness, which consists of the course's nodes and clients, knows
only the given types:

- A harness node ignores a message that it has no handler for. A client ignores a type that the student defined.
- To the harness and the properties, a subclass of a given type is that type, without the fields that it adds. The
  exception is a subclass that adds no field and has its own handler, which can only be meant as a different message.

An ignored message is logged instead of being sent. It therefore uses no random numbers and adds no states to a search,
so the run is the same as if it had never been sent.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, fields, replace
from functools import cached_property, lru_cache
from typing import Any

from ds101.event import IGNORED, NOT_KEPT, Event
from ds101.explorer import View
from ds101.model.messages import Message, body_of, decode_body
from ds101.model.node import Node, handler_for
from ds101.trace import Trace, base_name
from ds101.trials import Run
from ds101.world.effects import OutgoingMessage, is_client, outgoing
from ds101.world.handler_run import NodeContext

ROUTER = "__ds101_router__"  # The class attribute that `NodeContext.send` looks for.
NOT_EXTENDED = "_subclasses_are_new_types"  # A given type sets this if its subclasses never count as that type.


@dataclass(frozen=True)
class Router:
    """The rules for the messages of one of the student's nodes.

    Attributes:
        handled: The name of each harness node, with the types that it handles.
        lab_module: The module that defines the stage. Its types count as given, like those of the `ds101` package.
        fixed_replies: Whether the clients know only the given types. Otherwise, they receive every message as it is.
    """

    handled: tuple[tuple[str, tuple[type, ...]], ...]
    lab_module: str
    fixed_replies: bool

    def __call__(self, context: NodeContext, message: Message, copies: list[OutgoingMessage]) -> None:
        """Record the effects of sending a message."""
        for encoded in copies:
            if encoded.to in self._harness or (self.fixed_replies and is_client(encoded.to)):
                self._send_to_harness(context, message, encoded)
            else:
                context.effects.append(encoded)

    @cached_property
    def _harness(self) -> dict[str, tuple[type, ...]]:
        return dict(self.handled)

    def _send_to_harness(self, context: NodeContext, message: Message, encoded: OutgoingMessage) -> None:
        kind = self.counted_as(context.node_class, type(message))
        handled = self._harness.get(encoded.to)  # This is None for a client.
        is_expected = _is_given(kind, self.lab_module) if handled is None else issubclass(kind, handled)
        if handled is not None and Message in handled and not _is_given(kind, self.lab_module):
            context.effects.append(encoded)  # This harness node deals with the student's types itself.
        elif not is_expected or self._is_new(kind):
            context.log(f"{IGNORED}{encoded.type} to {base_name(encoded.to)}")
        elif kind is type(message):
            context.effects.append(encoded)
        else:
            context.effects += outgoing((encoded.to,), as_type(kind, message), context.nodes)

    def counted_as(self, sender: type[Node], kind: type) -> type[Any]:
        """Return the given type that a message type extends, or else the type itself."""
        given = _given_base(kind, self.lab_module)
        if given is kind or given is Message or getattr(given, NOT_EXTENDED, False):
            return kind
        has_own_handler = handler_for(sender, kind) != handler_for(sender, given)
        return kind if has_own_handler and len(fields(kind)) == len(fields(given)) else given

    def _is_new(self, kind: type) -> bool:
        """Return whether a result of `counted_as` only borrows the fields of a given type."""
        return _given_base(kind, self.lab_module) not in (kind, Message)


@lru_cache(maxsize=256)  # A flood asks about the same type for every message.
def _given_base(kind: type[Any], lab_module: str) -> type[Any]:
    if _is_given(kind, lab_module):
        return kind
    return next(base for base in kind.__mro__ if _is_given(base, lab_module) and issubclass(base, Message))


def _is_given(kind: type[Any], lab_module: str) -> bool:
    return kind.__module__.startswith("ds101.") or kind.__module__ == lab_module


def as_type(given: type[Any], message: Message) -> Any:
    """Return a message as an instance of one of its base classes."""
    return decode_body(given, _fields_in(given, body_of(message)))


def with_given_types(run: Run) -> Run:
    """Return a run in whose trace each subclass of a given message type appears as that type."""
    given = extended_types(run.classes, run.types)
    if not given:
        return run
    return replace(run, trace=run.trace.with_events(with_given_type(event, given) for event in run.trace))


def with_given_type(event: Event, given: Mapping[tuple[str, str], type[Any]]) -> Event:
    """Return an event as it appears to the lab, given the result of `extended_types`."""
    kind = given.get((event.src, event.type))
    if kind is None:
        return event
    body = event.body if NOT_KEPT in event.body else _fields_in(kind, event.body)
    return replace(event, type=kind.__name__, body=body)


class GivenTypesView:
    """A model checker's `View` in which `sent` also finds the subclasses of a given message type."""

    def __init__(self, view: View, given: Mapping[tuple[str, str], type[Any]]) -> None:
        self._view, self._given = view, given

    def sent(self, kind: type[Message] | str | None = None, **having: Any) -> Sequence[Any]:
        """Return the messages that have been sent so far, as `View.sent` does."""
        self._view.sent(kind, **having)  # This validates the names.
        messages = [
            replace(sent, body=as_type(given, sent.body))
            if (given := self._given.get((sent.src, type(sent.body).__name__)))
            else sent
            for sent in self._view.sent()
        ]
        name = kind.__name__ if isinstance(kind, type) else kind
        return [
            sent
            for sent in messages
            if name in (None, type(sent.body).__name__)
            and all(getattr(sent.body, field) == value for field, value in having.items())
        ]

    def __getattr__(self, name: str) -> Any:
        return getattr(self._view, name)


def extended_types(
    classes: Mapping[str, type[Node]], types: Mapping[str, type[Any]]
) -> dict[tuple[str, str], type[Any]]:
    """Return the given type for each pair of a sender and the name of a subclass that counts as that type."""
    return {
        (node, name): given
        for node, cls in classes.items()
        if (router := getattr(cls, ROUTER, None))
        for name, kind in types.items()
        if issubclass(kind, Message) and (given := router.counted_as(cls, kind)) is not kind
    }


def ignored_note(trace: Trace) -> str:
    """Return a note about the first message that the harness ignored in a run, or an empty string if there is none."""
    for event in trace:
        if event.ignored_message:
            kind, receiver = event.ignored_message
            return (
                f"{receiver} ignored the {kind} from {event.node}. The course's nodes and clients respond only to the "
                "messages that the lab lists for them. Other messages are allowed, but they get no reply."
            )
    return ""


def _fields_in(given: type[Any], body: Mapping[str, Any]) -> dict[str, Any]:
    return {field.name: body[field.name] for field in fields(given)}
