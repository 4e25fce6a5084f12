"""Build the nodes of a stage so that no message from a student's node can crash one of the course's nodes.

A node is the student's if its class extends one of the parts. Every other node belongs to the harness.
extra_messages.py keeps unexpected types away from the harness. A message of an expected type can still
have values that the protocol does not allow. A handler says so by raising `ProtocolViolationError`, and any other
exception that the message causes is reported in the same way.

A reply that the lab's `REPLIES` does not list also fails the run. An exception in a harness node that no student's
message caused is a bug in the lab, and makes the result inconclusive.
"""

from collections.abc import Callable, Collection, Mapping
from functools import partial
from textwrap import shorten
from typing import Any

from ds101.errors import CrashKind, Ds101Error, HandlerTimeout, NotYet
from ds101.event import IGNORED
from ds101.introspection.source_location import user_frames
from ds101.introspection.user_code import is_user_code
from ds101.labs.specification import Parts
from ds101.labs.stages.harness.client_replies import has_fixed_replies
from ds101.labs.stages.harness.extra_messages import ROUTER, Router
from ds101.model.node import Node, handler_for, reserving_logs
from ds101.model.type_discovery import discover_types
from ds101.trace import Trace
from ds101.trials.trial import Classes, Nodes, Settings

MAX_SHOWN = 200  # The length to which a report shortens the offending message.


class ProtocolViolationError(Ds101Error):
    """A student's node sent a message that the lab does not allow. The error message states the rule."""

    crash_kind = CrashKind.PROTOCOL_VIOLATION


class HarnessNodeError(Ds101Error):
    """A harness node failed while it was not handling a student's message, which is a bug in the lab."""

    crash_kind = CrashKind.LAB_BUG


def nodes_for(stage: Any, parts: Parts, known_types: Collection[type] = ()) -> Nodes:
    """Return the nodes that a stage runs for a solution.

    A run has only the message types that its nodes' code mentions, and those of `known_types` whose names are free.
    """
    nodes = _built_nodes(stage, parts)
    student_classes = tuple(part for part in parts.values() if isinstance(part, type) and issubclass(part, Node))
    adapt = partial(adapt_nodes, student_classes, getattr(stage.nodes, "__module__", ""), known_types)
    if callable(nodes) and not isinstance(nodes, type):
        return partial(_build, nodes, adapt)
    adapted: Classes = adapt(nodes)
    return adapted


def _built_nodes(stage: Any, parts: Parts) -> Nodes:
    """Call a stage's `nodes`. A bug there is not a `Mistake`, because the stages count those against the solution."""
    if not callable(stage.nodes) or (isinstance(stage.nodes, type) and issubclass(stage.nodes, Node)):
        raise Ds101Error(
            f"The stage {stage.name!r} has nodes={stage.nodes!r}. "
            "Use a function of the parts, as in nodes=lambda parts: parts['Server']."
        )
    try:
        nodes: Nodes = stage.nodes(parts)
    except KeyError as error:
        raise Ds101Error(
            f"The stage {stage.name!r} looked up {error} while building its nodes, but the parts that were passed are "
            f"{', '.join(parts)}. Check the spelling, and list each part that the stage uses in the property's needs."
        ) from error
    return nodes


def without_harness_crash(trace: Trace) -> Trace:
    """Remove the crashes from a run that a protocol violation has ended, so that the offending message comes last."""
    failed_steps = {(event.node, event.cause) for event in trace if event.kind == "error"}
    return trace.with_events(
        event
        for event in trace
        if event.kind not in ("error", "crash") or (event.node, event.cause) not in failed_steps
    )


def _build(nodes: Callable[[Settings], Classes], adapt: Callable[[Classes], Classes], settings: Settings) -> Classes:
    return adapt(nodes(settings))


def adapt_nodes(
    student_classes: tuple[type[Node], ...], lab_module: str, known_types: Collection[type], nodes: Any
) -> Any:
    """Return subclasses of the nodes. Anything that is not a node class is left for the runtime to reject."""
    classes = nodes if isinstance(nodes, Mapping) else {"": nodes}
    if not all(isinstance(cls, type) and issubclass(cls, Node) for cls in classes.values()):
        return nodes
    students = tuple(name for name, cls in classes.items() if issubclass(cls, student_classes))
    if not students:
        return nodes  # The harness nodes call the student's functions, so their errors can be the student's.
    handled = tuple((name, tuple(cls.__ds101_handlers__)) for name, cls in classes.items() if name not in students)
    requests = (kind for cls in classes.values() for kind in cls.__ds101_handlers__)
    router = Router(handled, lab_module, has_fixed_replies(requests))
    members: dict[str, Any] = {ROUTER: router}
    if known_types:
        mentioned = discover_types(*classes.values())
        members["_known_types"] = tuple(kind for kind in known_types if kind.__name__ not in mentioned)
    adapted = {}
    for cls in dict.fromkeys(classes.values()):
        if issubclass(cls, student_classes):
            adapted[cls] = _subclass(cls, members | reserving_logs(cls, IGNORED))
        else:
            adapted[cls] = _guarded(cls, students)
    return {name: adapted[cls] for name, cls in classes.items()} if classes is nodes else adapted[nodes]


def _subclass(cls: type[Node], members: Mapping[str, Any]) -> type[Node]:
    return type(cls.__name__, (cls,), {**members, "__module__": cls.__module__})


def _guarded(cls: type[Node], students: Collection[str]) -> type[Node]:
    """Return a subclass of a harness node that says who is to blame if a handler raises an exception."""

    def dispatch(self: Node, event: Any, *sender: str) -> None:
        handler = getattr(self, str(handler_for(cls, type(event))))
        try:
            handler(event, *sender)
        except Exception as error:
            if isinstance(error, NotYet | HandlerTimeout | OSError | MemoryError) or _is_from_solution(error, handler):
                raise
            raise _blame(error, self.id, event, sender[0] if sender and sender[0] in students else "") from None

    handlers = dict.fromkeys(cls.__ds101_handlers__, "_dispatch")
    return _subclass(cls, {"_dispatch": dispatch, "__ds101_handlers__": handlers})


def _is_from_solution(error: Exception, handler: Any) -> bool:
    """Return whether an exception came from a student's function that a harness node called."""
    lab_file = handler.__code__.co_filename  # An instructor's own lab is user code too.
    return any(is_user_code(file) and file != lab_file for file, _, _ in user_frames(error))


def _blame(error: Exception, node: str, event: Any, student: str) -> Exception:
    shown, cause = shorten(repr(event), MAX_SHOWN, placeholder=" …"), f"{type(error).__name__}: {error}"
    if not student:
        return HarnessNodeError(f"The course's node {node} failed to handle {shown} ({cause})")
    rule = str(error) if isinstance(error, ProtocolViolationError) else f"{node} cannot use its values ({cause})."
    return ProtocolViolationError(f"{student} sent {shown} to {node}, which the lab's protocol does not allow. {rule}")
