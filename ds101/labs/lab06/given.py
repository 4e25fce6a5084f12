"""The messages, timers and base class that students use in lab06."""

from ds101.model.messages import Message, Timer
from ds101.model.node import Node

LOCK, STORE = "n8", "n9"
"""The addresses of the lock service and of the store."""


class Server(Node):
    """The base class of the lab's nodes. The checks override its settings."""

    LEASE = 0.5  # The length of a lease in seconds, on the lock service's clock.
    DRIFT = 1.1  # The maximum ratio between the rates of two clocks.
    RENEWAL = 0.1  # The interval between two requests for the lock, in seconds.


# Between a holder and the lock service


class Acquire(Message):
    """A request to acquire or renew the lock, sent at `asked_at` on the sender's clock.

    The service replies with `Granted` when it is the sender's turn, which may be much later.
    """

    asked_at: float


class Granted(Message):
    """The grant of a lease, with its fencing token and the `asked_at` of the request that it answers."""

    token: int
    asked_at: float


class Release(Message):
    """A request to end the turn that has this fencing token."""

    token: int


class LeaseOver(Timer):
    """The lock service's timer for the expiry of the current lease."""


class RenewalDue(Timer):
    """A holder's timer for sending its next `Acquire`."""


# Between a holder and the store


class Write(Message):
    """A request to store `text` for `client`, with the holder's fencing token. The reply is `Written` or `Refused`."""

    text: str
    token: int
    client: str


class Written(Message):
    """The reply that the write for `client` was accepted."""

    client: str


class Refused(Message):
    """The reply that the write for `client` was rejected and will not take effect."""

    client: str


class Read(Message):
    """A request for the store's current text. The reply is `Text`."""


class Text(Message):
    """The most recently written text, or an empty string if there has been no write."""

    text: str


# Between a client and a holder


class Save(Message):
    """A client's request that a holder write `text` to the store. The reply is `Written` or `Refused`."""

    text: str


REPLIES = {Write: (Written, Refused), Save: (Written, Refused), Read: (Text,)}
"""The types that may answer each of the clients' requests."""
