"""The requests, replies and constants that students import in lab10."""

from collections.abc import Sequence
from typing import Any

from ds101.model.messages import Message

DEADLINE = 0.4
"""The time in seconds within which a node must reply, counted from the arrival of the request."""

PERIOD = 0.1
"""Seconds between two rounds of anti-entropy."""

Context = dict[str, int]
"""A version vector for one key: for each node, the counter of its latest known write."""

AS_READ: Context = {"as read": 0}
"""A placeholder in a workload for the context that the client last received."""


class Read(Message):
    """A request for a key's value. The reply is `Value` or `Refused`."""

    key: str


class Value(Message):
    """The reply to `Read`. The value is None if the key has never been written."""

    value: str | None


class Write(Message):
    """A request to set a key's value. The reply is `Done` or `Refused`."""

    key: str
    value: str


class Done(Message):
    """The acknowledgment of a `Write`."""


class Refused(Message):
    """The reply to a request that missed its deadline. A refused write may still take effect."""


class Get(Message):
    """A request for a key's current values. The reply is `Siblings`."""

    key: str


class Siblings(Message):
    """The reply to `Get`: the values that have not been replaced, and a context that covers them."""

    values: list[str]
    context: Context


class Put(Message):
    """A request to write a value that replaces those covered by `context`. The reply is `Stored`.

    The context is empty if the client has not read the key.
    """

    key: str
    value: str
    context: Context

    def informed(self, told: Sequence[tuple[Any, Any]]) -> Put:
        """Replace `AS_READ` with the context of the client's last `Get` of this key."""
        if self.context != AS_READ:
            return self
        read = [reply for request, reply in told if request == Get(self.key)]
        contexts = [reply.context for reply in read if isinstance(reply, Siblings)]
        return Put(self.key, self.value, contexts[-1] if contexts else {})


class Stored(Message):
    """The acknowledgment of a `Put`: the value is durable on this node, and will reach the others later."""


REPLIES = {Read: (Value, Refused), Write: (Done, Refused), Get: (Siblings, Refused), Put: (Stored, Refused)}
"""The types that may answer each of the clients' requests."""
