"""The record of the traffic that has passed through a proxy.

>>> flow = Flow(bytes_in=10, pieces_in=1, bytes_out=8, pieces_out=4)
>>> flow.held
2
>>> Log((Passage(1, ("127.0.0.1", 4000), "open", "", up=flow, down=Flow()),))
<log of 1 connection; up 10 bytes in 1 piece -> 8 bytes in 4 pieces, 2 held; down nothing>
"""

from collections.abc import Iterator, Sequence
from dataclasses import astuple, dataclass
from typing import overload

from ds101.text import counted


@dataclass(frozen=True, repr=False)
class Flow:
    """The traffic counters for one direction. A piece is the data of a single read or write."""

    bytes_in: int = 0
    pieces_in: int = 0
    bytes_out: int = 0
    pieces_out: int = 0
    lost: int = 0
    """The number of segments that were lost and retransmitted."""

    @property
    def held(self) -> int:
        """The number of bytes received but not yet forwarded. Once the connection has ended, these bytes are lost."""
        return self.bytes_in - self.bytes_out

    def __add__(self, other: Flow) -> Flow:
        return Flow(*(own + added for own, added in zip(astuple(self), astuple(other), strict=True)))

    def __str__(self) -> str:
        if not self.bytes_in:
            return "nothing"
        extras = [f"{number} {label}" for number, label in ((self.held, "held"), (self.lost, "lost")) if number]
        totals = f"{_describe(self.bytes_in, self.pieces_in)} -> {_describe(self.bytes_out, self.pieces_out)}"
        return ", ".join([totals, *extras])

    def __repr__(self) -> str:
        return f"<flow: {self}>"


@dataclass(frozen=True, repr=False)
class Passage:
    """The record of one connection through the proxy.

    Attributes:
        number: The connection's position in the order of arrival, starting at 1.
        client: The client's (host, port) pair.
        state: One of "connecting", "open", "half-open" (one side has vanished), "closed" (by both sides), "reset" and
            "refused" (the server could not be reached).
        detail: The reason for the state, if there is one.
        up: The traffic from the client to the server.
        down: The traffic from the server to the client.
    """

    number: int
    client: tuple[str, int]
    state: str
    detail: str
    up: Flow
    down: Flow

    def __repr__(self) -> str:
        reason = f" ({self.detail})" if self.detail else ""
        traffic = f"up {self.up}; down {self.down}"
        return f"<connection {self.number} from port {self.client[1]}: {self.state}{reason}; {traffic}>"


@dataclass(frozen=True, repr=False)
class Log(Sequence[Passage]):
    """The connections in order of arrival. The oldest finished ones are discarded, but stay in the totals."""

    passages: tuple[Passage, ...] = ()
    forgotten: int = 0
    forgotten_up: Flow = Flow()
    forgotten_down: Flow = Flow()

    @property
    def up(self) -> Flow:
        """The total traffic from the clients to the server."""
        return sum((passage.up for passage in self.passages), self.forgotten_up)

    @property
    def down(self) -> Flow:
        """The total traffic from the server to the clients."""
        return sum((passage.down for passage in self.passages), self.forgotten_down)

    @overload
    def __getitem__(self, index: int) -> Passage: ...
    @overload
    def __getitem__(self, index: slice) -> Sequence[Passage]: ...
    def __getitem__(self, index: int | slice) -> Passage | Sequence[Passage]:
        return self.passages[index]

    def __len__(self) -> int:
        return len(self.passages)

    def __iter__(self) -> Iterator[Passage]:
        return iter(self.passages)

    def __repr__(self) -> str:
        forgotten = f" ({self.forgotten} older ones discarded)" if self.forgotten else ""
        return f"<log of {counted(len(self), 'connection')}{forgotten}; up {self.up}; down {self.down}>"


def _describe(size: int, pieces: int) -> str:
    return f"{counted(size, 'byte')} in {counted(pieces, 'piece')}"
