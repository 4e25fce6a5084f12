"""The faults that a proxy can inject between a client and a server.

A direction is `"up"` (client to server), `"down"` (server to client) or `"both"`.

>>> ByteLink(slice=1, delay=0.01, direction="up")
ByteLink(slice=1, delay=0.01, direction='up')
>>> ByteLink(delay=-1)
Traceback (most recent call last):
ds101.errors.Mistake: delay must be a non-negative number of seconds, but it is -1.
"""

import math
from dataclasses import dataclass, fields

from ds101.errors import Mistake

DIRECTIONS = ("both", "up", "down")


class Fault:
    """The base class of faults. A fault has a direction, and its `repr` omits default values."""

    direction: str

    def acts_on(self, direction: str) -> bool:
        """Return whether the fault affects traffic in a direction.

        Args:
            direction: Either `"up"` or `"down"`.
        """
        return self.direction in ("both", direction)

    def __repr__(self) -> str:
        names = [field.name for field in fields(self)]  # type: ignore[arg-type]  # Every fault is a dataclass.
        settings = (f"{name}={getattr(self, name)!r}" for name in names if self._differs_from_default(name))
        return f"{type(self).__name__}({', '.join(settings)})"

    def _differs_from_default(self, name: str) -> bool:
        return bool(getattr(self, name) != getattr(type(self), name))


@dataclass(frozen=True, repr=False, kw_only=True)
class ByteLink(Fault):
    """A slow or unreliable link. As TCP guarantees, bytes are never modified, skipped or reordered.

    Times are in seconds, and sizes are in bytes.

    Raises:
        Mistake: A value has the wrong type or is out of range.
    """

    slice: int | tuple[int, int] | None = None
    """The maximum size of a forwarded chunk. A pair (low, high) draws a random size for each chunk."""
    join: float = 0.0
    """The time for which incoming data is collected before it is forwarded as one chunk."""
    delay: float = 0.0
    """The latency that is added to every byte."""
    jitter: float = 0.0
    """The maximum extra delay of each chunk, which is drawn uniformly at random."""
    loss: float = 0.0
    """The probability that a chunk's segment is lost. The stream stalls until TCP retransmits it."""
    retransmission: float = 0.2
    """The retransmission timeout, which doubles with each consecutive loss (RFC 6298, section 5.5)."""
    reset: float = 0.0
    """The probability, for each chunk, that both ends of the connection are reset."""
    bandwidth: float | None = None
    """The maximum throughput, in bytes per second."""
    direction: str = "both"

    def __post_init__(self) -> None:
        for name in ("join", "delay", "jitter", "retransmission"):
            _check(
                _is_number(getattr(self, name), low=0), name, "a non-negative number of seconds", getattr(self, name)
            )
        _check(
            _is_number(self.loss, low=0) and self.loss < 1,
            "loss",
            "a probability below 1 (use cut() to block all traffic)",
            self.loss,
        )
        _check(_is_number(self.reset, low=0) and self.reset <= 1, "reset", "a probability from 0 to 1", self.reset)
        if self.bandwidth is not None:
            _check(
                _is_number(self.bandwidth, low=0) and self.bandwidth > 0,
                "bandwidth",
                "a positive number of bytes per second (use cut() to block all traffic)",
                self.bandwidth,
            )
        if self.slice is not None:
            _check(_is_size(self.slice), "slice", "a positive number of bytes or a pair (low, high)", self.slice)
        _check_direction(self.direction)


@dataclass(frozen=True, repr=False, kw_only=True)
class Cut(Fault):
    """A silent partition. Connections stay open, and data is held until the cut ends."""

    direction: str = "both"

    def __post_init__(self) -> None:
        _check_direction(self.direction)


@dataclass(frozen=True, repr=False)
class HalfOpen(Fault):
    """A side that vanishes without sending FIN or RST, as in a power failure (RFC 9293, section 3.5.1).

    The other side's connections stay open but silent, and whatever it sends is lost. When the fault ends, the machine
    is back but has no record of those connections. It answers any data on them, old or new, with a reset.
    """

    gone: str = "server"
    direction: str = "both"

    def __post_init__(self) -> None:
        _check(self.gone in ("client", "server"), "gone", '"client" or "server"', self.gone)


def _check(is_valid: bool, name: str, expected: str, value: object) -> None:
    if not is_valid:
        raise Mistake(f"{name} must be {expected}, but it is {value!r}.")


def _check_direction(direction: object) -> None:
    expected = '"up" (client to server), "down" (server to client) or "both"'
    _check(direction in DIRECTIONS, "direction", expected, direction)


def _is_number(value: object, low: float) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool) and math.isfinite(value) and value >= low


def _is_size(value: object) -> bool:
    if isinstance(value, tuple):
        return len(value) == 2 and all(map(_is_positive_int, value)) and value[0] <= value[1]
    return _is_positive_int(value)


def _is_positive_int(value: object) -> bool:
    return isinstance(value, int) and not isinstance(value, bool) and value >= 1
