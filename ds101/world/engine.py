"""The protocol behind `World`. A cluster implements it in wall-clock time, and a simulation in virtual time."""

from collections.abc import Callable
from typing import Any, Literal, Protocol

from ds101.history import Operation
from ds101.model.messages import Message, TypeRegistry
from ds101.model.node import Node
from ds101.trace import Trace
from ds101.units import Seconds
from ds101.world.faults import Fault

Condition = Literal["running", "paused", "crashed"]


class ReplyListener(Protocol):
    """An object that waits for a reply. It is notified once, with either the reply or an error."""

    def answered(self, reply: Message | None, error: Exception | None) -> None: ...


class Engine(Protocol):
    """The runtime-specific part of a `World`. Every method has taken effect by the time it returns."""

    nodes: tuple[str, ...]
    types: TypeRegistry
    operations: list[Operation]

    @property
    def faults(self) -> dict[str, Fault]: ...
    @property
    def closed(self) -> bool: ...

    def check(self) -> None:
        """Raise an error if the engine is closed or if a node error has not been reported yet."""

    def raise_pending_errors(self) -> None:
        """Raise the node errors that have not been reported yet, if there are any. Each is reported only once."""

    def node_class(self, node: str) -> type[Node]: ...
    def condition(self, node: str) -> Condition: ...
    def snapshot(self, node: str) -> dict[str, Any]: ...
    def trace(self) -> Trace: ...
    def now(self) -> Seconds: ...

    def kill(self, node: str) -> None: ...
    def revive(self, node: str) -> None: ...
    def pause(self, node: str) -> None: ...
    def resume(self, node: str, timers_first: bool = False) -> None: ...
    def skew(self, node: str, offset: Seconds, rate: float) -> None: ...

    def add_fault(self, fault: Fault) -> str:
        """Activate a fault and return its name."""

    def end(self, names: list[str]) -> None:
        """End the named faults, ignoring any that have already ended."""

    def add_type(self, message_type: type[Message]) -> None:
        """Let the nodes receive a type that a client is about to send, even if their code never names it."""

    def next_call(self, client: str) -> str:
        """Return a new address for a call of this client, such as `ada.7`."""

    def request(
        self, address: str, node: str, message: Message, caller: ReplyListener | None, cause: str | None
    ) -> None:
        """Send a message from a client address, and notify `caller` of the outcome. Any thread may call this.

        Raises:
            Mistake: If the message cannot be encoded.
        """

    def hang_up(self, address: str) -> None:
        """Stop waiting for a reply at this address."""

    def note_operation(self, kind: str, operation: Operation, number: int, cause: str | None, detail: str) -> str:
        """Record the start or end of a client operation in the trace, and return the event's ID."""

    def do(self, function: Callable[[], object]) -> None:
        """Call a function on the runtime's own thread, and wait for it to return."""

    def soon(self, action: Callable[[], object]) -> None:
        """Call an action on the user's thread, as soon as that thread waits in `run_until`."""

    def later(self, seconds: Seconds, action: Callable[[], object]) -> None:
        """Call an action on this thread after a delay, while the thread waits in `run_until` or `settled`."""

    def run_until(self, condition: Callable[[], object] | None, timeout: Seconds | None) -> bool:
        """Run until the condition is true or the timeout expires, and return whether the condition is true.

        If the condition is None, run for the whole timeout.
        """

    def settled(self, caller: Any, timeout: Seconds) -> bool:
        """Run until the `PendingCall` is done or the timeout expires, and return whether the call is done."""

    def close(self) -> None: ...
