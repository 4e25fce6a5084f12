"""Validation of node, client and type names, and the errors for nodes that are unavailable."""

import re
from collections.abc import Collection, Iterable, Mapping
from difflib import get_close_matches
from typing import Any

from ds101.errors import LaunchError, Mistake, Timeout, Unreachable
from ds101.event import listed
from ds101.model.known_names import MIN_SIMILARITY, type_names
from ds101.model.messages import Message, Timer, with_subclasses
from ds101.model.mode import current_mode
from ds101.model.node import Node, handler_for, handlers_of
from ds101.trace import Trace
from ds101.world.effects import no_handler
from ds101.world.faults import ANY, ANY_NODE, OR, Drop, Fault, participants

MAX_EXPLORED_NODES = 60  # The model checker's state space grows with every node.
MIN_NODE_SIMILARITY = 0.85  # This is high enough to allow a client called reader next to a node called leader.


def classes_by_name(
    nodes: Any, n: int | None, max_nodes: int = MAX_EXPLORED_NODES, runtime: str = "search"
) -> dict[str, type[Node]]:
    """Return the class of each node, by name.

    Args:
        nodes: A node class, or a mapping from names to node classes.
        n: With a single class, the number of nodes, which are named n1, n2 and so on. The default is 1.
        max_nodes: The largest number of nodes that the runtime supports.
        runtime: The runtime's name in error messages.

    Raises:
        Mistake: If the arguments do not describe a valid set of nodes.
        LaunchError: If there are too many nodes.
    """
    if isinstance(nodes, Mapping | list | tuple | set):
        if n is not None or not nodes or not isinstance(nodes, Mapping):
            raise Mistake('Give the nodes by name, as in {"n1": Server, "n2": Worker}, or give one class and n=3.')
        classes = dict(nodes)
    else:
        count = 1 if n is None else n
        if type(count) is not int or count < 1:
            raise Mistake(f"n={n!r} is not a valid number of nodes. Use an integer of at least 1.")
        _check_node_count(count, max_nodes, runtime)
        classes = {f"n{index}": nodes for index in range(1, count + 1)}
    _check_node_count(len(classes), max_nodes, runtime)
    for name, cls in classes.items():
        if not (isinstance(cls, type) and issubclass(cls, Node)) or cls is Node:
            raise Mistake(f"{cls!r} is not a node class. Define `class Name(Node): ...` and pass Name, not Name().")
        is_external = cls.__ds101_controller__ is not None
        if is_external and runtime != "cluster":
            raise Mistake(
                f"A {runtime} can't run {cls.__name__}, which is an external program with its own clock and threads. "
                "Use a Cluster."
            )
        if not isinstance(name, str) or not (name.replace("-", "_") if is_external else name).isidentifier():
            raise Mistake(f"{name!r} is not a valid node name. Use an identifier, such as n1.")
    if len({cls.__ds101_controller__ for cls in classes.values()}) > 1:
        raise Mistake("External programs and Node classes can't exchange messages. Put them in separate clusters.")
    return classes


def _check_node_count(count: int, max_nodes: int, runtime: str) -> None:
    if count > max_nodes:
        raise LaunchError(f"{count:,} nodes are too many for one machine. A {runtime} can have at most {max_nodes:,}.")


def check_participants(names: Iterable[str], nodes: Collection[str]) -> tuple[str, ...]:
    """Return node and client names as a tuple, raising `Mistake` for any that looks like a misspelled node name."""
    if isinstance(names, str):
        raise Mistake(f"Each side must be a list of names, but {names!r} is a single name. Write [{names!r}].")
    if not isinstance(names, Iterable):
        raise Mistake(f"Each side must be a list of names, such as ['n1', 'n2'], but one is {names!r}.")
    names = tuple(names)
    folded = {node.casefold() for node in nodes}
    for name in names:
        looks_like_a_node = isinstance(name, str) and name[:1] == "n" and name[1:].isdigit()
        misspelled = isinstance(name, str) and name.strip().casefold() in folded  # "N1" is unlikely to be a client.
        if not _may_be_a_name(name) or ((looks_like_a_node or misspelled) and name not in nodes):
            raise Mistake(f"There is no node {name!r}. Use one of {listed(nodes)}, or the name of a client.")
    return names


def _may_be_a_name(name: object) -> bool:
    """Return whether a node or a client could ever have this name."""
    if not isinstance(name, str) or "." in name:
        return False
    # A lab must keep its scores, even if one of its faults has no effect.
    return name.replace("-", "_").isidentifier() or not current_mode().checks_names


def check_fault(fault: Any) -> None:
    """Raise `Mistake` unless this is a fault whose participants and type are given by name."""
    if not isinstance(fault, Fault):
        raise Mistake(f"{fault!r} is not a fault. Use a method such as crash(), partition() or link() instead.")
    for name in (*participants(fault), getattr(fault, "type", "")):
        if not isinstance(name, str):
            raise Mistake(f"{type(fault).__name__} takes each node, client and type as a string, but got {name!r}.")


def unknown_participants(fault: Fault, known: Collection[str]) -> list[str]:
    """Return the names in a fault that match no node or client. A plain socket connects as raw-1, raw-2 and so on."""
    matched = {ANY, ANY_NODE, *known}
    return [name for name in participants(fault) if name not in matched and not name.startswith("raw-")]


def check_not_a_misspelled_node(name: str, nodes: Collection[str]) -> None:
    """Raise `Mistake` if a name in a fault, which belongs to no client so far, is almost that of a node."""
    folded = {node.casefold(): node for node in nodes}
    shortened = re.sub(r"^node_?(?=\d)", "n", name.casefold())  # "node2" is a likely guess at the default name "n2".
    candidate = shortened if shortened in folded else name.casefold()
    for similar in get_close_matches(candidate, folded, n=1, cutoff=MIN_NODE_SIMILARITY):
        raise Mistake(
            f"A fault names {name!r}, but there is no such node or client. Did you mean {folded[similar]!r}? "
            f"If it is a client, create it first with client({name!r})."
        )


def check_used(event: type, types: Mapping[str, type], classes: Iterable[type[Node]]) -> None:
    """Raise `Mistake` for a message or timer class that no node can send or handle."""
    if type_names(event, types).isdisjoint(types) and not any(handler_for(cls, event) for cls in classes):
        raise Mistake(
            f"No node sends or handles {event.__name__}, so the fault would never occur. "
            f"Use one of {listed(types) or 'the types that the nodes handle'}."
        )


def check_receives(node: str, node_class: type[Node], event: type) -> None:
    """Raise `Mistake` if a fault waits for a node to receive a message or timer for which it has no handler."""
    if not any(handler_for(node_class, kind) for kind in with_subclasses(event)):
        raise Mistake(
            f"{node} has no handler for {event.__name__}, so the fault would never occur. "
            f"It handles {listed(sorted(handlers_of(node_class))) or 'nothing'}.",
            subject=event.__name__,
        )


def event_name(event: Any, types: Mapping[str, type] | None = None) -> str:
    """Return the `type` of a fault for a message or timer class and its subclasses, or else raise `Mistake`."""
    if not (isinstance(event, type) and issubclass(event, Message | Timer)):
        raise Mistake(f"{event!r} is not a message or timer class. Pass the class itself, such as Greet.")
    return OR.join([event.__name__, *sorted(type_names(event, types or ()) - {event.__name__})])


def check_dropped_types(drops: Iterable[Drop], trace: Trace) -> None:
    """Raise `Mistake` for a drop whose type was never sent, but resembles a type that was sent on its link."""
    if trace.cut:  # The type may have appeared in the discarded events.
        return
    sends = [event for event in trace if event.kind == "send"]
    # A request and its reply have similar names, and either one shows that the other is spelled correctly.
    known = {event.type.removesuffix("_ok") for event in sends}
    for drop in drops:
        if drop.type.removesuffix("_ok") in known:
            continue
        on_link = {event.type.casefold(): event.type for event in sends if drop.applies_to(event.src, event.dst)}
        if similar := get_close_matches(drop.type.casefold(), on_link, cutoff=MIN_SIMILARITY):
            raise Mistake(
                f"drop({drop.type!r}) had no effect, because no message had that type. "
                f"Did you mean {on_link[similar[0]]!r}?"
            )


def check_known(node: str, nodes: Collection[str]) -> None:
    """Raise `Mistake` if there is no node with this name."""
    if node not in nodes:
        raise Mistake(f"There is no node {node!r}. The nodes are {listed(nodes)}.")


def check_handled(node_class: type[Node], request: Any) -> None:
    """Raise `Mistake` if the node cannot handle a request, so that the error appears at the line that sends it."""
    if isinstance(request, type) and issubclass(request, Message):
        raise Mistake(
            f"{request.__name__} is a message class, not a message. Send an instance: {request.__name__}(...)."
        )
    if not isinstance(request, Message):
        raise Mistake(f"{request!r} is not a message. Define `class Name(Message): ...` and send Name(...).")
    if handler_for(node_class, type(request)) is None:
        raise Mistake(no_handler(node_class, type(request).__name__), subject=type(request).__name__)


def crashed(node: str) -> Unreachable:
    """Return the error for inspecting a crashed node."""
    return Unreachable(f"{node} has crashed. Use restart({node!r}) first.")


def refused(node: str) -> Unreachable:
    """Return the error for calling a crashed node."""
    return Unreachable(f"{node} has crashed, so the connection was refused. Restart it, or call another node.")


def paused(node: str) -> Timeout:
    """Return the error for inspecting a paused node."""
    return Timeout(f"{node} is paused, so it can't respond. Use resume({node!r}) first.")
