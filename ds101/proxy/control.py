"""The control protocol between the caller and the proxy's process: newline-delimited JSON over loopback.

The process connects to the caller and sends a secret token, so that no other program can impersonate it. After that,
the caller sends requests, and the process answers them in order.
"""

import itertools
import socket
from typing import Any

import msgspec

from ds101.processes.socket_options import set_option
from ds101.proxy.faults import ByteLink, Cut, Fault, HalfOpen
from ds101.proxy.log import Log

FAULTS: dict[str, type[Fault]] = {kind.__name__: kind for kind in (ByteLink, Cut, HalfOpen)}


class Hello(msgspec.Struct, tag=True):
    """The first message from the process, with its listening port or the reason why it cannot listen."""

    token: str
    port: int = 0
    error: str = ""


class Begin(msgspec.Struct, tag=True):
    """A command that starts a fault. `number` identifies the fault in a later `End`."""

    number: int
    kind: str
    settings: dict[str, Any]

    @classmethod
    def of(cls, number: int, fault: Fault) -> Begin:
        return cls(number, type(fault).__name__, msgspec.to_builtins(fault))

    def fault(self) -> Fault:
        return msgspec.convert(self.settings, FAULTS[self.kind])


class End(msgspec.Struct, tag=True):
    """A command that ends faults. Faults that have already ended are ignored."""

    numbers: list[int]


class Reset(msgspec.Struct, tag=True):
    """A command that resets every connection immediately."""


class Report(msgspec.Struct, tag=True):
    """A command that requests the traffic log."""


Command = Begin | End | Reset | Report


class Request(msgspec.Struct):
    """A numbered command. The number lets the caller skip stale answers to calls that were interrupted."""

    number: int
    command: Command


class Answer(msgspec.Struct):
    """The confirmation that a command has taken effect. The answer to `Report` includes the log."""

    number: int
    log: Log | None = None


encode = msgspec.json.Encoder().encode
decode_hello = msgspec.json.Decoder(Hello).decode
decode_request = msgspec.json.Decoder(Request).decode
decode_answer = msgspec.json.Decoder(Answer).decode


class ControlClient:
    """The caller's end of the connection.

    Its methods raise `TimeoutError` if the process does not answer, and `ConnectionError` if it has exited.
    """

    def __init__(self, link: socket.socket, timeout: float) -> None:
        set_option(link, socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        link.settimeout(timeout)
        self.link = link
        self._numbers = itertools.count(1)
        self._rest = b""

    def ask(self, command: Command) -> Answer:
        """Send a command, and wait for its answer."""
        number = next(self._numbers)
        self.link.sendall(encode(Request(number, command)) + b"\n")
        while (answer := decode_answer(self.read())).number != number:
            pass
        return answer

    def read(self) -> bytes:
        """Read the next line."""
        while b"\n" not in self._rest:
            data = self.link.recv(1 << 16)
            if not data:
                raise ConnectionResetError("the proxy's process has ended")
            self._rest += data
        line, _, self._rest = self._rest.partition(b"\n")
        return line

    def close(self) -> None:
        self.link.close()
