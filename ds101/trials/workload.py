"""The calls in a trial's workload, and how a client makes them."""

from collections.abc import Callable, Collection, Generator, Sequence
from dataclasses import dataclass, replace
from itertools import count
from typing import Any, Protocol, runtime_checkable

from ds101.history import Call
from ds101.model.messages import TypeRegistry, encode
from ds101.units import Seconds

Workload = tuple[tuple[str, tuple[Call, ...]], ...]  # Each client's name and calls, in order.
Stopwatch = Callable[[], Seconds]  # Returns the time since the trial began.

# A client that retries adds this share of its wait so far to the time between two attempts. Otherwise, a leader that
# cannot commit would collect hundreds of retries.
BACKOFF = 0.05
PAUSE_BETWEEN_ROUNDS: Seconds = 0.01


@runtime_checkable
class AdaptiveRequest(Protocol):
    """A request that depends on its client's earlier replies. The client sends whatever `informed` returns.

    This keeps an adaptive workload a plain value. `earlier` holds the client's previous requests, each with its reply,
    or with None if no reply arrived.
    """

    def informed(self, earlier: Sequence[tuple[Any, Any]], /) -> Any: ...


@dataclass(frozen=True)
class TimedCall(Call):
    """A call that is made no earlier than `at` seconds after the trial began, however fast the earlier calls were."""

    at: Seconds = 0.0


@dataclass(frozen=True)
class RetriedCall(TimedCall):
    """A call that goes to each node in turn until one replies, for a store in which any node may be the leader.

    The client begins at the node that replied to its previous call, or else at `node`. It moves on after `timeout`, or
    at once after a response that is not a reply.

    Attributes:
        replies: The names of the message types that complete the request, unlike a redirect.
        deadline: How long the client keeps trying. A client that gives up makes none of its remaining calls.
    """

    replies: tuple[str, ...] = ()
    deadline: Seconds = 60.0


def is_reply(response: object, replies: Collection[str]) -> bool:
    """Return whether a response has one of the types with these names, or a subclass of one."""
    return any(base.__name__ in replies for base in type(response).__mro__)


def steps_of(calls: Sequence[Call], nodes: Sequence[str], elapsed: Stopwatch) -> Generator[Call, Any]:
    """Yield the plain calls of one client for `World.run`, which sends back each response."""
    earlier: list[tuple[Any, Any]] = []
    last_server = ""
    for call in calls:
        if isinstance(call, RetriedCall):
            last_server = yield from _attempts(call, nodes, last_server or call.node, elapsed)
            if not last_server:  # The history shows the failed attempts, and the evidence counts an unfinished audit.
                return
            continue
        is_adaptive = issubclass(type(call.request), AdaptiveRequest)  # Unlike `isinstance`, this is cached.
        resolved = replace(call, request=call.request.informed(tuple(earlier))) if is_adaptive else call
        if isinstance(call, TimedCall):
            resolved = Call(call.node, resolved.request, call.timeout, max(call.after, call.at - elapsed()))
        earlier.append((resolved.request, (yield resolved)))


def _attempts(call: RetriedCall, nodes: Sequence[str], node: str, elapsed: Stopwatch) -> Generator[Call, Any, str]:
    """Yield the attempts at a call. Return the node that replied, or an empty string if the client gives up."""
    pause = max(call.after, call.at - elapsed())
    began = elapsed() + pause
    timeout = call.timeout or PAUSE_BETWEEN_ROUNDS
    for attempt in count(1):
        response = yield Call(node, call.request, timeout, pause)
        if is_reply(response, call.replies):
            return node
        waited = elapsed() - began
        if waited >= call.deadline:
            break
        node = nodes[(nodes.index(node) + 1) % len(nodes)]
        timeout = max(timeout, BACKOFF * waited)
        pause = 0.0
        if attempt % len(nodes) == 0:
            pause = max(PAUSE_BETWEEN_ROUNDS, BACKOFF * waited)
    return ""


def workload_as_json(workload: Workload) -> list[Any]:
    """Return a workload as data for a replay line. The number of a call's fields identifies its class."""

    def fields(call: Call) -> list[Any]:
        values: list[Any] = [call.node, encode(call.request), call.timeout, call.after]
        if isinstance(call, TimedCall):
            values.append(call.at)
        if isinstance(call, RetriedCall):
            values += [call.replies, call.deadline]
        return values

    return [[name, [fields(call) for call in calls]] for name, calls in workload]


def workload_from_json(workload: list[Any], types: TypeRegistry) -> Workload:
    """Build a workload from the output of `workload_as_json`."""

    def call(node: str, request: Any, *timing: Any) -> Call:
        if len(timing) <= 2:
            return Call(node, types.decode(request), *timing)
        if len(timing) == 3:
            return TimedCall(node, types.decode(request), *timing)
        timeout, after, at, replies, deadline = timing
        return RetriedCall(node, types.decode(request), timeout, after, at, tuple(replies), deadline)

    return tuple((name, tuple(call(*fields) for fields in calls)) for name, calls in workload)
