"""A message in flight."""

from collections.abc import Callable

import msgspec


class Envelope(msgspec.Struct, eq=False, gc=False):
    """A message in flight.

    Attributes:
        src: The sender, which is a node's name or the address of a client's call.
        dst: The receiver.
        type: The name of the message's class.
        body: The message's fields as JSON.
        clock: The sender's Lamport clock.
        incarnation: The receiver's incarnation when the message was sent. No other incarnation accepts it.
        number: The number of the send event in the trace.
    """

    src: str
    dst: str
    type: str
    body: bytes
    clock: int
    incarnation: int
    number: int


# Receives each message between nodes as it is sent, with the address whose message the sender is handling, if any.
SendListener = Callable[[Envelope, str], None]
