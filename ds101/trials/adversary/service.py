"""`Service`, the description of a replicated store from which the adversary generates trials."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ds101.model.messages import Message
from ds101.trials.arguments import check_count, check_function, check_list, check_number, invalid
from ds101.trials.system import node_names
from ds101.units import Seconds

MIN_NODES = 3  # With fewer nodes, a majority excludes nobody.
MIN_DEADLINE_UNITS = 20  # Several elections in a row can fail.
NODES_REMEDY = f"Use a number of at least {MIN_NODES}, or a list with that many different names."
COMPARE_AND_SET_REMEDY = "Use a function, as in lambda client, number, key, expected, value: Cas(...)."
REPLIES_REMEDY = "Use a list of the message classes that complete a request, such as [Reply]."


@dataclass(frozen=True, kw_only=True)
class Service:
    """One configuration of a key-value store that is available whenever a majority of its nodes is connected.

    Attributes:
        nodes: The number of nodes if they all have one class, and otherwise their names.
        unit: The longest time for which a node waits before it suspects a peer or retries.
        write: Builds the request that writes a value, from the client, the request's number, the key and the value.
        read: Builds the request that reads a key, from the client, the request's number and the key.
        compare_and_set: Optionally builds the request that writes a value only if the key has the expected one, from
            the client, the request's number, the key, the expected value or None, and the new value.
        replies: The types of message that complete a request. After any other response, the client tries again.
        settings: Constants that are stored in the trial and passed to the function that builds the nodes.
        deadline: How long a connected majority may take to reply. It must be at least 20 units.
    """

    nodes: int | Sequence[str]
    unit: Seconds
    write: Callable[[str, int, str, str], Message]
    read: Callable[[str, int, str], Message]
    compare_and_set: Callable[[str, int, str, str | None, str], Message] | None = None
    replies: Sequence[type[Message]]
    settings: Mapping[str, Any] = field(default_factory=dict)
    deadline: Seconds = 60.0

    @property
    def names(self) -> list[str]:
        """The names of the nodes."""
        return node_names(self.nodes) if isinstance(self.nodes, int) else list(self.nodes)

    @property
    def latency(self) -> tuple[Seconds, Seconds]:
        """The range of message delays. Even a request that takes several round trips completes well within a unit."""
        return self.unit / 300, self.unit / 75


def check_service(service: object) -> None:
    """Raise `Mistake` unless the value is a valid `Service`."""
    if not isinstance(service, Service):
        raise invalid("service(random)", service, "The function must return a Service.")
    if isinstance(service.nodes, int):
        check_count("nodes", service.nodes, MIN_NODES)
    else:
        check_list("nodes", service.nodes, str, NODES_REMEDY)
        if not MIN_NODES <= len(set(service.nodes)) == len(service.nodes):
            raise invalid("nodes", service.nodes, NODES_REMEDY)
    check_number("unit", service.unit, positive=True)
    check_number("deadline", service.deadline, positive=True)
    if service.deadline < MIN_DEADLINE_UNITS * service.unit:
        raise invalid(
            "deadline", service.deadline, f"A correct store needs it to be at least {MIN_DEADLINE_UNITS} units."
        )
    check_function("write", service.write, "Use a function, as in lambda client, number, key, value: Put(...).", 4)
    check_function("read", service.read, "Use a function, as in lambda client, number, key: Get(...).", 3)
    if service.compare_and_set is not None:
        check_function("compare_and_set", service.compare_and_set, COMPARE_AND_SET_REMEDY, 5)
    check_list("replies", service.replies, type, REPLIES_REMEDY)
    if not service.replies or not all(issubclass(reply, Message) for reply in service.replies):
        raise invalid("replies", service.replies, REPLIES_REMEDY)
