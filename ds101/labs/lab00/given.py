"""The messages that students use in lab00."""

from ds101.model.messages import Message

ROOM_SIZE = 10  # The number of visitors that one open room holds.


class Open(Message):
    """A guard's report that a room is open. Another guard may report the same room. The reply is `Opened`."""

    room: str


class Opened(Message):
    """The acknowledgment of `Open`."""


class Enter(Message):
    """The turnstile's request to let in one visitor. The reply is `Decision`."""

    ticket: int


class Decision(Message):
    """Whether the visitor may enter."""

    admitted: bool


REPLIES = {Open: (Opened,), Enter: (Decision,)}
