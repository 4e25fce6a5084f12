"""The messages, the timers and the base class that students use in lab03."""

from typing import ClassVar

from ds101.errors import Mistake
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, log_for_checks

SUSPECTS, TRUSTS = "verdict: suspect ", "verdict: trust "  # The checks read these log lines.


class Heartbeat(Message):
    """The sender was running when it sent this message."""


class Ping(Message):
    """A request for an `Ack`, as part of the probe with this number that `origin` began."""

    origin: str
    number: int
    news: dict[str, tuple[int, bool]]


class Ack(Message):
    """The answer to a `Ping`, with the same origin and number."""

    origin: str
    number: int
    news: dict[str, tuple[int, bool]]


class PingRequest(Message):
    """A request to ping `target` as part of the sender's probe with this number."""

    target: str
    number: int


class Round(Timer):
    """The timer for the next round."""


class Silence(Timer):
    """A timer for one peer's timeout."""

    peer: str


class AckTimeout(Timer):
    """The timer that ends the wait for a direct `Ack`."""


class Detector(Node):
    """The base class of a failure detector. After every start and restart, it trusts all of its peers."""

    PERIOD = 0.1  # The length of a round, in seconds.
    TIMEOUT = 0.3  # The initial timeout for heartbeats, in seconds.
    HELPERS = 2  # The number of peers that take part in an indirect probe.

    _suspected: frozenset[str] = frozenset()
    __ds101_shown_as__: ClassVar[dict[str, str]] = {"_suspected": "is_suspected"}
    __ds101_reserved_logs__ = (SUSPECTS, TRUSTS)

    def suspect(self, peer: str) -> None:
        """Report that a peer seems to have crashed. If it is already suspected, nothing happens."""
        if not self.is_suspected(peer):
            self._suspected |= {peer}
            log_for_checks(self, SUSPECTS + peer)

    def trust(self, peer: str) -> None:
        """Report that a peer seems to be running. If it is already trusted, nothing happens."""
        if self.is_suspected(peer):
            self._suspected -= {peer}
            log_for_checks(self, TRUSTS + peer)

    def is_suspected(self, peer: str) -> bool:
        """Return whether this node currently suspects a peer."""
        if peer not in self.peers:
            raise Mistake(f"{self.id} can suspect or trust only the nodes in self.peers, and {peer!r} is not one.")
        return peer in self._suspected

    def outgoing_news(self) -> dict[str, tuple[int, bool]]:
        """Return the news for a `Ping` or an `Ack`. There is none until Task 4 overrides this method."""
        return {}

    def merge_news(self, news: dict[str, tuple[int, bool]]) -> None:
        """Process the news of a `Ping` or an `Ack`. Nothing happens until Task 4 overrides this method."""
