"""What some run must show before the properties of a task can hold.

Most properties are easy to satisfy by doing too little. A node that never replies is linearizable, and nodes that each
answer from their own dict are always available. A lab therefore lists, in `Lab.evidence`, what a working solution of
each task does. A property that no run breaks is inconclusive unless its trials have shown all of that evidence.
"""

from collections.abc import Callable, Hashable, Iterable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from ds101.history import History, Operation
    from ds101.trials import Run


@dataclass(frozen=True)
class RequiredEvidence:
    """Something that every correct solution of a task does in at least one trial of each of the task's properties.

    Attributes:
        missing: The message that a student reads if no trial has shown it.
        is_shown: Returns whether the run of a trial shows it.
        applies_to: Returns whether a run could show it at all. A property with no such run does not require it.
    """

    missing: str
    is_shown: "Callable[[Run], bool]"
    applies_to: "Callable[[Run], bool]" = lambda _: True


class ReadBack(NamedTuple):
    """A value in a reply that some client had written.

    Attributes:
        value: The value.
        is_remote: Whether the value was written only through other nodes than the one that replied.
    """

    value: Hashable
    is_remote: bool


ValuesOf = Callable[["Operation"], Iterable[Hashable]]


def values_read_back(history: "History", written: ValuesOf, returned: ValuesOf) -> Iterator[ReadBack]:
    """Yield each value that one operation returned and that another had written.

    Args:
        history: The clients' operations.
        written: Returns the values that an operation's request writes.
        returned: Returns the values in an operation's reply.
    """
    writers: dict[Hashable, set[str]] = {}
    for operation in history:
        for value in written(operation):
            writers.setdefault(value, set()).add(operation.node)
    for operation in history:
        own = set(written(operation))  # A node that echoes a request has not read anything.
        for value in returned(operation):
            if value in writers and value not in own:
                yield ReadBack(value, is_remote=operation.node not in writers[value])


def has_read_back_two_values(history: "History", written: ValuesOf, returned: ValuesOf) -> bool:
    """Return whether two different values were read back. A constant reply can match one written value by chance."""
    return len({read.value for read in values_read_back(history, written, returned)}) >= 2


def nodes_that_stored(run: "Run") -> set[str]:
    """Return the nodes that wrote to their storage. Only a simulated run records this."""
    return {node for node, site in run.crash_sites if site.follows_write}
