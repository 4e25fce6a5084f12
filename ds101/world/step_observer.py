"""The hook through which the debugger observes each handler that a simulation or a replayed schedule runs."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar
from typing import NamedTuple

from ds101.model.messages import Message, Timer
from ds101.model.node import Node


class HandlerCall(NamedTuple):
    """A handler that is about to run.

    Attributes:
        event: The ID of the event in the trace that triggers it, which is a start, a restart, a delivery or a timer.
        node: The node, in the state before the handler.
        trigger: The message or timer, or None if the node is starting.
        sender: The sender of the message, or an empty string.
        run: Runs the handler. An observer must call this exactly once, and must let its exceptions propagate.
        crash_after: In a replayed schedule, the number of writes and sends after which the node crashes. The handler
            still runs to its end there, but its later effects are discarded.
    """

    event: str
    node: Node
    trigger: Message | Timer | None
    sender: str
    run: Callable[[], None]
    crash_after: int | None = None


StepObserver = Callable[[HandlerCall], None]
step_observer: ContextVar[StepObserver | None] = ContextVar("step_observer", default=None)


@contextmanager
def observing_steps(observer: StepObserver | None) -> Iterator[None]:
    """Let `observer` run the handlers of every simulation and replayed schedule that begins inside the block."""
    with step_observer.set(observer):
        yield


def announcing_crash(effects: int | None) -> AbstractContextManager[None]:
    """Set `crash_after` for the handlers that are observed inside the block."""
    observer = step_observer.get()
    if observer is None:
        return nullcontext()
    return observing_steps(lambda call: observer(call._replace(crash_after=effects)))


def run_observed(
    observer: StepObserver, event: str, node: Node, handler: Callable[..., None], *arguments: object
) -> None:
    """Pass a handler to an observer. Its arguments are a message and its sender, a timer, or the node that starts."""
    trigger = arguments[0] if isinstance(arguments[0], Message | Timer) else None
    sender = str(arguments[1]) if len(arguments) > 1 else ""
    observer(HandlerCall(event, node, trigger, sender, lambda: handler(*arguments)))
