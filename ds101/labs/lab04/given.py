"""The messages, the timers, the base class and the hash function that students use in lab04."""

from hashlib import sha256
from typing import Any

from ds101.labs.hash_seeds import RESEEDS_HASH, reseed_at_each_start
from ds101.model.messages import Message, Timer
from ds101.model.node import Node


class Request(Message):
    """A client's request for the page with this key. The ID is unique. The reply is `Response` or `Failed`."""

    id: int
    key: str


class Response(Message):
    """The value that a backend returned for the client's request."""

    value: str


class Failed(Message):
    """The balancer has given up on the client's request."""


class Forward(Message):
    """One attempt to have a backend serve a request. Attempts count from 1. The reply is `Result`."""

    id: int
    attempt: int
    key: str


class Result(Message):
    """A backend's reply to the `Forward` with the same ID and attempt number."""

    id: int
    attempt: int
    value: str


class Ping(Message):
    """A health check. A running backend replies with `Pong` at once, however long its queue is."""


class Pong(Message):
    """A backend's reply to a health check."""


class Probe(Timer):
    """The timer for the next round of health checks."""


class Expire(Timer):
    """The timer that ends an attempt whose result has not arrived."""

    id: int
    attempt: int


class Retry(Timer):
    """The timer that ends the backoff before the attempt with this number."""

    id: int
    attempt: int


class Frontend(Node):
    """The base class of a load balancer, whose peers are its backends."""

    PERIOD = 0.1  # Seconds between health checks.
    TIMEOUT = 1.0  # Seconds until an attempt times out.
    MAX_ATTEMPTS = 3  # Attempts per request, including the first.
    BACKOFF = 0.1  # The longest wait before the first retry, in seconds.
    MAX_BACKOFF = 1.0  # The longest wait before any retry, in seconds.
    MAX_TOKENS = 50  # The capacity of the retry budget.
    RETRY_COST = 10  # The tokens that a retry costs. Each request earns one.

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        # This belongs to the checks. Their settings reach the grader's sandboxes, but their subclasses do not.
        if vars(cls).get(RESEEDS_HASH):
            reseed_at_each_start(cls)


def stable_hash(text: str) -> int:
    """Hash a string to a 64-bit integer. Unlike the built-in `hash`, the result is the same in every process."""
    return int.from_bytes(sha256(text.encode()).digest()[:8], "big")
