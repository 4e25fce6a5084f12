"""Requests that a client numbers and retries until it gets a reply. All retries count as a single operation.

Such a request has the fields `client` and `number`. In a workload, the number may be `NEXT` or `AGAIN`.
"""

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ds101.errors import Timeout, Unreachable
from ds101.history import requests_in as requests_in

if TYPE_CHECKING:  # Every sandbox imports this module, and none of them needs a world.
    from ds101.world import World

NEXT = 0  # Stands for the client's next number, or for a retry if its last request is still unanswered.
AGAIN = -1  # Stands for a retry of the client's last request.

REPLY_TIMEOUT = 0.3  # seconds
RETRY_DELAY = 0.02  # The pause in seconds after every node has been tried.
MAX_ROUNDS = 100

IsFinal = Callable[[Any], bool]  # Returns whether a reply completes its request, unlike a redirect, for example.


def with_number(request: Any, exchanges: Sequence[tuple[Any, Any]], is_final: IsFinal) -> Any:
    """Resolve `NEXT` or `AGAIN` to the request to send, given the client's earlier requests and their replies."""
    if request.number > 0 or not exchanges:
        return request if request.number > 0 else replace(request, number=1)
    last = exchanges[-1][0]
    for earlier, reply in reversed(exchanges):
        if earlier != last:
            break
        if is_final(reply) and request.number == NEXT:
            return replace(request, number=last.number + 1)
    return last


def request_with_retries(world: "World", nodes: Sequence[str], request: Any, is_final: IsFinal) -> tuple[str, Any]:
    """Send a request to each node in turn until one gives a final reply, and return that node's name and the reply.

    Raises:
        Timeout: If there is no final reply after `MAX_ROUNDS` rounds.
    """
    for _ in range(MAX_ROUNDS):
        for node in nodes:
            with suppress(Timeout, Unreachable):
                reply = world.call(node, request, timeout=REPLY_TIMEOUT)
                if is_final(reply):
                    return node, reply
        world.wait(RETRY_DELAY)
    raise Timeout(
        f"No node answered {request!r}. Check that a majority of the nodes is running, "
        "and that one of them accepts this kind of request."
    )
