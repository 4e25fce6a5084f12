"""This process's open connections. Each endpoint has one for its running node and one for stateless calls.

A node's incarnation ends when the next one starts at the same endpoint. A closed connection for calls is reopened on
demand.
"""

import os
from collections import Counter
from typing import Any

from autograder.inside.protocol import Call, HandleEvent
from autograder.judge.connection import Connection

# The explorer reruns handlers to check that they are pure. The first reruns, and a sample of the later ones, use a
# fresh process, which costs 15 ms. A fork of the original process would not do: it would inherit that process's memory,
# so a voter that shares one table of votes among all branches of the search would appear to be pure.
INITIAL_FRESH_RERUNS, FRESH_RERUN_INTERVAL = 16, 16
_reruns: Counter[str] = Counter()  # by endpoint
_incarnations: dict[str, Connection] = {}
_calls: dict[tuple[int, str], Connection] = {}  # The key includes the PID, so that a fork opens its own connections.


def connect_incarnation(endpoint: str, *, fresh: bool = True) -> Connection:
    """Return a connection for a new incarnation at this endpoint, ending the previous incarnation.

    Starting a process takes 20 ms, so the existing one is reused unless `fresh` is set. After a crash, only a fresh
    process guarantees that the node has lost any state that it hid outside its attributes.
    """
    if not fresh and endpoint in _incarnations and not _incarnations[endpoint].is_closed:
        return _incarnations[endpoint]
    if endpoint in _incarnations:
        _incarnations.pop(endpoint).close()
    connection = _incarnations[endpoint] = Connection(endpoint, "incarnation")
    return connection


def connect_for_calls(endpoint: str) -> Connection:
    """Return the connection for stateless calls, in which each request carries all the state that it needs."""
    key = os.getpid(), endpoint
    if key in _calls and _calls[key].is_closed:
        _calls.pop(key).close()  # If the sandbox closed its end, this end is still open.
    if key not in _calls:
        _calls[key] = Connection(endpoint, "calls")
    return _calls[key]


def ask_from_state(endpoint: str, request: HandleEvent | Call, reply_type: Any) -> Any:
    """Send a stateless request and return the reply. Some purity checks go to a fresh process, which has no history."""
    _reruns[endpoint] += request.perturbed
    if not request.perturbed or (_reruns[endpoint] > INITIAL_FRESH_RERUNS and _reruns[endpoint] % FRESH_RERUN_INTERVAL):
        return connect_for_calls(endpoint).ask(request, reply_type)
    connection = Connection(endpoint, "calls")
    try:
        return connection.ask(request, reply_type)
    finally:
        connection.close()


def close_connections() -> None:
    """Close all of this process's connections."""
    for cache in (_incarnations, _calls):
        for connection in cache.values():
            connection.close()
        cache.clear()
