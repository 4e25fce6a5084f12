"""An id for each distinct message in a search, so that a set of messages can be stored as a bit mask."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ds101.trace import base_name
from ds101.world.effects import OutgoingMessage


class Envelope(NamedTuple):
    """A message with its addresses and its JSON body. The search does not distinguish equal envelopes."""

    src: str
    dst: str
    type: str
    body: bytes


class MessageTable:
    """All messages of a search by id, with the position of each one's receiver."""

    def __init__(self, positions: Mapping[str, int]) -> None:
        self.positions = dict(positions)  # The position of each node and client, by name.
        self.envelopes: list[Envelope] = []
        self.receivers: list[int] = []
        self.unaddressed: set[str] = set()  # The types of the messages whose receiver is not part of the search.
        self._numbers: dict[Envelope, int] = {}

    def post(self, src: str, message: OutgoingMessage) -> int | None:
        """Return the id of a message that `src` sends, or None if its receiver is not part of the search."""
        return self.number_of(Envelope(src, message.to, message.type, message.body))

    def number_of(self, envelope: Envelope) -> int | None:
        """Return the id of an envelope, or None if its receiver is not part of the search."""
        number = self._numbers.get(envelope)
        if number is None:
            receiver = self.positions.get(base_name(envelope.dst))
            if receiver is None:
                self.unaddressed.add(envelope.type)
                return None
            number = self._numbers[envelope] = len(self.envelopes)
            self.envelopes.append(envelope)
            self.receivers.append(receiver)
        return number

    def sender(self, envelope: int) -> int:
        """Return the position of a message's sender."""
        return self.positions[base_name(self.envelopes[envelope].src)]


def bits_of(mask: int) -> Iterator[int]:
    """Yield the indexes of the set bits, lowest first."""
    while mask:
        lowest = mask & -mask
        yield lowest.bit_length() - 1
        mask ^= lowest
