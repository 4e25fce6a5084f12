"""The messages and timers that students use in lab02."""

from ds101.model.messages import Message, Timer

SERVER = "n1"
"""The address of the server. All other nodes are ticket readers."""

RETRY = 0.1
"""The number of seconds that a client waits for an answer before it retries."""


# Between a passenger and a ticket reader, which is the client


class Charge(Message):
    """A passenger's request to charge a card once and report the outcome within `within` seconds."""

    card: str
    within: float


class Done(Message):
    """The card was charged, which brought its total number of charges to `charges`."""

    card: str
    charges: int


class Failed(Message):
    """The card was not charged, and this operation will never charge it."""


class Unknown(Message):
    """The client could not find out by the deadline whether the card was charged."""


# Between a client and the server


class Request(Message):
    """A request to execute the operation that `client` and the sequence number `number` identify.

    `incarnation` is the server incarnation that the request is addressed to, or 0 if the client
    does not know it.
    """

    client: str
    number: int
    card: str
    incarnation: int = 0


class Reply(Message):
    """The operation was executed, which brought the card's total number of charges to `charges`."""

    number: int
    card: str
    charges: int


class Cancel(Message):
    """A request to cancel an operation unless it has already been executed."""

    client: str
    number: int
    incarnation: int = 0


class Cancelled(Message):
    """The operation has not taken effect and never will."""

    number: int


class Refused(Message):
    """A request or cancellation was not addressed to the server's current incarnation, which is `incarnation`."""

    number: int
    incarnation: int


class Read(Message):
    """A query for the number of times that a card has been charged."""

    card: str


class Charges(Message):
    """The answer to `Read`: the number of times that the card has been charged."""

    card: str
    charges: int


# The client's timers


class RetryDue(Timer):
    """It is time to retry the operation with this sequence number."""

    number: int


class GiveUpDue(Timer):
    """It is time to stop requesting the operation with this sequence number and to cancel it instead."""

    number: int


class Deadline(Timer):
    """It is time to report the outcome of the operation with this sequence number to the passenger."""

    number: int


REPLIES = {Charge: (Done, Failed, Unknown), Read: (Charges,)}
"""The types that may answer each of the clients' requests."""
