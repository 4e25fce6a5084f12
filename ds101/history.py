"""Client histories, which are the input to consistency checks, and the workloads that produce them.

An operation begins when a client invokes it. As in Jepsen, it ends as "ok" if there was a reply, as "fail" if it
certainly had no effect, or as "info" if its outcome is unknown.

>>> History([Operation("ada", "n1", "Move(10)", began=0.1, ended=0.2, outcome="ok", reply="Moved()")])
History(1 operation: 1 ok)
"""

from collections import Counter
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import tee
from operator import attrgetter
from types import UnionType
from typing import Any, Literal

from ds101.errors import Mistake
from ds101.introspection.message_carrier import MessageCarrier, is_message_or_class
from ds101.units import Seconds

Outcome = Literal["open", "ok", "fail", "info"]
_compared = attrgetter("client", "node", "request", "began", "ended", "outcome", "reply")


@dataclass(eq=False)
class Operation(MessageCarrier):
    """One request by one client, together with its outcome.

    It also behaves like its request and its reply in `isinstance`, `match`, `==` and field access.

    Attributes:
        client: The name of the client.
        node: The node that the request was sent to.
        request: The request message.
        began: The time of the invocation, in seconds since the run began.
        ended: The time at which the operation ended, or None if it is still open.
        outcome: One of "ok", "fail" and "info", or "open" if the operation has not ended.
        reply: The reply message, if the outcome is "ok".
        timed: False if `began` and `ended` only order the operations, because the model checker has no clock.
        invocation: In a simulation, the time and the number of the event with which the operation began. The checkers
            use these numbers to order the calls that begin and end at the same instant.
        completion: The same for the event with which it ended.
    """

    client: str
    node: str
    request: Any
    began: Seconds
    ended: Seconds | None = None
    outcome: Outcome = "open"
    reply: Any = None
    timed: bool = field(default=True, kw_only=True, compare=False)
    invocation: tuple[Seconds, int] | None = field(default=None, kw_only=True, compare=False)
    completion: tuple[Seconds, int] | None = field(default=None, kw_only=True, compare=False)

    def _messages(self) -> tuple[Any, ...]:
        return self.request, self.reply

    def __eq__(self, other: Any) -> bool:
        if is_message_or_class(other):
            return self._carries(other)
        return _compared(self) == _compared(other) if isinstance(other, Operation) else NotImplemented

    def __repr__(self) -> str:
        end = "..." if self.ended is None else f"{self.ended:.4f}"
        answer = f" {self.reply!r}" if self.outcome == "ok" else ""
        return f"<{self.began:.4f}-{end}s {self.client} → {self.node} {self.request!r}: {self.outcome}{answer}>"


class History(Sequence[Operation]):
    """A sequence of operations in the order in which they were invoked.

    Args:
        operations: The operations.
        check_name: A function of a role and a name that raises an error if the run has no such node or client.
    """

    def __init__(
        self, operations: Iterable[Operation] = (), check_name: Callable[[str, str], None] | None = None
    ) -> None:
        self.operations = tuple(operations)
        self._check_name = check_name

    def __len__(self) -> int:
        return len(self.operations)

    def __getitem__(self, index: Any) -> Any:
        return self.operations[index]

    def __iter__(self) -> Iterator[Operation]:
        return iter(self.operations)

    def of(self, client: str) -> History:
        """Select the operations of one client.

        Args:
            client: The name of the client.

        Returns:
            A new history, which is empty if the client made no calls.

        Raises:
            Mistake: If the run has no such client.
        """
        return self._select("client", client)

    def to(self, node: str) -> History:
        """Select the operations that were sent to one node.

        Args:
            node: The name of the node.

        Returns:
            A new history, which is empty if no client called the node.

        Raises:
            Mistake: If the run has no such node.
        """
        return self._select("node", node)

    def _select(self, role: str, name: str) -> History:
        selected = [operation for operation in self.operations if getattr(operation, role) == name]
        if not selected:
            (self._check_name or self._check_loosely)(role, name)
        return History(selected, self._check_name)

    def _check_loosely(self, role: str, name: object) -> None:
        """Reject what is certainly wrong. Without its run, a history does not know the names that made no calls."""
        known = sorted({str(getattr(operation, role)) for operation in self.operations})
        if not isinstance(name, str | int) or str(name).strip().casefold() in map(str.casefold, known):
            raise Mistake(f"There is no {role} {name!r}. Known names: {', '.join(known) or 'none'}. Pass one of them.")

    @property
    def clients(self) -> dict[str, History]:
        """The history of each client, by name."""
        return {name: self.of(name) for name in dict.fromkeys(operation.client for operation in self.operations)}

    @property
    def waits(self) -> list[Seconds]:
        """The latency of each operation that received a reply, in seconds."""
        return [
            operation.ended - operation.began
            for operation in self.operations
            if operation.outcome == "ok" and operation.ended is not None
        ]

    @property
    def answered(self) -> float:
        """The fraction of the operations that received a reply, from 0.0 to 1.0."""
        return len(self.waits) / len(self) if self.operations else 0.0

    def __repr__(self) -> str:
        counts = Counter(operation.outcome for operation in self.operations)
        outcomes = ", ".join(
            f"{counts[outcome]} {outcome}" for outcome in ("ok", "fail", "info", "open") if counts[outcome]
        )
        plural = "" if len(self) == 1 else "s"
        return f"History({len(self)} operation{plural}{': ' if outcomes else ''}{outcomes})"


@dataclass(frozen=True)
class Call:
    """One step of a client's workload.

    Attributes:
        node: The node to call.
        request: The message to send.
        timeout: How many seconds to wait for the reply, or None for the workload's default.
        after: How many seconds to wait before sending the request.
    """

    node: str
    request: Any
    timeout: Seconds | None = None
    after: Seconds = 0.0


# A client's steps are either fixed, or come from a generator that is sent each reply (None if there was no reply).
Steps = Iterable[Call] | Generator[Call, Any, Any]
Workload = Mapping[str, Steps]


def crowd(count: int, steps: Sequence[Call] | Callable[[int], Steps]) -> Workload:
    """Build a workload for many similar clients.

    Args:
        count: The number of clients.
        steps: The calls that every client makes, or a function from a client's number (starting at 1) to its calls.

    Returns:
        A workload for `World.run`.

    Raises:
        Mistake: If `count` is not a non-negative integer.

    >>> list(crowd(2, [Call("n1", "Ping()")]))
    ['client1', 'client2']
    """
    if not (hasattr(count, "__index__") and count >= 0):
        raise Mistake(f"count={count!r} is not valid. Give the number of clients, as in crowd(10, steps).")
    return {f"client{number}": steps(number) if callable(steps) else steps for number in range(1, count + 1)}


class _ReusableIterator[Item](Iterator[Item]):
    """An iterator that is true only if it has another item, and from which only `next` removes one.

    A plain iterator is always true, and is empty in a second loop, so a check could hold without having seen anything.
    A list would compute every item even for `any`, and would break the programs that call `next` on the result.
    """

    def __init__(self, items: Iterator[Item]) -> None:
        [self._items] = tee(items, 1)

    def __iter__(self) -> Iterator[Item]:
        return tee(self._items, 1)[0]

    def __next__(self) -> Item:
        return next(self._items)

    def __bool__(self) -> bool:
        return any(True for _ in self)


def requests_in(history: History, kind: type[Any] | UnionType, is_final: Callable[[Any], bool]) -> Iterator[Operation]:
    """Iterate over one operation per request of type `kind`, lasting from its first attempt to its first final reply.

    A request without a final reply stays open, because it may still be executed at any time.

    Args:
        history: The operations, in which each retry is an operation of its own.
        kind: The type of the requests, such as `Get | Put`. It has the fields `client` and `number`, which all attempts
            at one request share.
        is_final: Returns whether a reply completes its request, unlike a redirect. It also receives None for no reply.
    """
    return _ReusableIterator(_requests_in(history, kind, is_final))


def _requests_in(history: History, kind: type[Any] | UnionType, is_final: Callable[[Any], bool]) -> Iterator[Operation]:
    attempts: dict[tuple[str, int], list[Operation]] = {}
    for operation in history:
        if isinstance(operation.request, kind):
            attempts.setdefault((operation.request.client, operation.request.number), []).append(operation)
    for first, *retries in attempts.values():
        answered = [attempt for attempt in (first, *retries) if is_final(attempt.reply)]
        if answered:
            earliest = min(answered, key=lambda attempt: attempt.ended or 0.0)
            merged = replace(first, node=earliest.node, outcome="ok", reply=earliest.reply)
            yield replace(merged, ended=earliest.ended, completion=earliest.completion)
        else:
            yield replace(first, ended=None, outcome="info", reply=None)
