"""`program`, which turns an external program into a node class for a `Cluster`, and access to the program's files."""

import os
from collections.abc import Sequence
from pathlib import Path
from typing import ClassVar

from ds101.errors import Mistake
from ds101.maelstrom.adapter import Launch
from ds101.maelstrom.body import Body, encode_fields
from ds101.maelstrom.controller import ProgramController
from ds101.maelstrom.counters import MessageCounts, total_counts
from ds101.maelstrom.error_log import log_path, read_log
from ds101.maelstrom.executable import Command, resolve_command
from ds101.maelstrom.services import SERVICES
from ds101.model.messages import Message
from ds101.model.node import Node, on
from ds101.units import Seconds
from ds101.world import World
from ds101.world.faults import is_number
from ds101.world.name_validation import check_known


class ExternalNode(Node):
    """The base of the classes that stand for a program, which has a `launch`, or for a named `service`."""

    __ds101_controller__ = ProgramController
    launch: ClassVar[Launch | None] = None
    service: ClassVar[str] = ""

    @on(Message)
    def accept(self, message: Message, sender: str) -> None:
        """Declare that clients may send any type of message. The node's process never calls this."""


def program(
    command: Command,
    *,
    folder: str | os.PathLike[str] | None = None,
    setup: Sequence[Body] = (),
    timeout: Seconds = 10.0,
) -> type[Node]:
    """Return a node class that runs a program which speaks Maelstrom's protocol.

    The program runs in the current working directory. The environment variable DS101_NODE_FOLDER names a folder of its
    own, which survives a crash. If the program exits or violates the protocol, its node crashes with a `NodeError`.

    Args:
        command: The path of the program, or a list of the program and its arguments.
        folder: Where to keep each node's folder and log, such as `n1/` and `n1.log`. Existing data in a node's folder
            is kept. By default, each cluster uses a new temporary folder.
        setup: The requests that each node receives after `init`, and again after each restart.
        timeout: How long an idle program may take to answer one of those requests, to read its input or to finish a
            line. A program that is using the CPU gets six times as long.

    Returns:
        A class to pass to `Cluster` or `nodes_with_services`.

    Raises:
        Mistake: If the program cannot be executed, or if another argument is invalid.
    """
    if not isinstance(setup, Sequence):
        raise Mistake(f"setup must be a list of Body objects, but it is {setup!r}.")
    for request in setup:
        encode_fields(request)
    if not (is_number(timeout) and timeout > 0):
        raise Mistake(f"timeout={timeout!r} is not valid. Use a positive number of seconds.")
    root = None if folder is None else Path(folder).absolute()
    launch = Launch(resolve_command(command), str(Path.cwd()), root, tuple(setup), timeout)
    return type("Program", (ExternalNode,), {"launch": launch})


def nodes_with_services(node_class: type[Node], count: int, *, names: Sequence[str] = ()) -> dict[str, type[Node]]:
    """Return the nodes n0, n1 and so on, together with the services lin-kv, seq-kv, lww-kv and lin-tso.

    Args:
        node_class: The result of `program`.
        count: The number of nodes, not counting the services.
        names: The names of the nodes, in place of the default ones.

    Returns:
        A mapping to pass to `Cluster`.

    Raises:
        Mistake: If `count` is not a positive integer, or if `names` does not give each node a name of its own.
    """
    if type(count) is not int or count < 1:
        raise Mistake(f"{count!r} is not a valid number of nodes. Use an integer of at least 1.")
    services = {name: type("Service", (ExternalNode,), {"service": name}) for name in SERVICES}
    names = names or [f"n{number}" for number in range(count)]
    if isinstance(names, str) or len(names) != count or len(set(names) - set(services)) != count:
        raise Mistake(f"names={names!r} is not valid. Use a list of {count} different names that no service has.")
    return dict.fromkeys(names, node_class) | services


def standard_error(world: World, node: str) -> str:
    """Return what a program has written to its standard error, even after a crash or after the cluster has closed.

    Args:
        world: A cluster of programs.
        node: The name of the node.

    Returns:
        The output of all of the node's incarnations. Of more than 2 MiB, at least the last 1 MiB is kept.

    Raises:
        Mistake: If the node is not a program.
    """
    return read_log(log_path(_folder_of(world, node), node)).decode(errors="replace")


def node_folder(world: World, node: str) -> Path:
    """Return the folder that a program finds in DS101_NODE_FOLDER.

    Args:
        world: A cluster of programs.
        node: The name of the node.

    Returns:
        The folder's absolute path.

    Raises:
        Mistake: If the node is not a program.
    """
    return _folder_of(world, node) / node


def message_counts(world: World) -> MessageCounts:
    """Return the exact numbers of messages so far, even after crashes or after the cluster has closed.

    Args:
        world: A cluster of programs.

    Returns:
        The number of messages between nodes and services, and the number to or from clients.

    Raises:
        Mistake: If the nodes are not programs.
    """
    if not isinstance(world._engine, ProgramController):
        raise Mistake("message_counts() needs a cluster of programs. Count the events in the trace instead.")
    return total_counts(world._engine.counters.values())


def _folder_of(world: World, node: str) -> Path:
    check_known(node, world.nodes)
    engine = world._engine
    if not isinstance(engine, ProgramController) or node not in engine.folders:
        raise Mistake(f"{node} is not an external program, so it has no folder and no standard error.")
    return engine.folders[node]
