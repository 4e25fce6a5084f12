"""A client for the experiments in the notebook."""

from __future__ import annotations

from ds101.labs.lab14.given import Request, is_reply
from ds101.labs.numbered_requests import request_with_retries
from ds101.world import World


def ask(world: World, request: Request) -> tuple[str, str | None]:
    """Send a request to each node in turn until one sends a Reply, and return that node's name and the Reply's value.

    Raises:
        Timeout: If no node sends a Reply.
    """
    node, reply = request_with_retries(world, world.nodes, request, is_reply)
    return node, reply.value
