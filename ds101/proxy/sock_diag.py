"""A check of whether the receiver has read everything that was sent, which lets slices arrive as separate reads.

TCP merges unread data, so a slice must not be sent before the previous one has been read. A sender normally cannot know
that. If the receiver is on the same machine, however, Linux can report on its socket. This module asks with a
sock_diag(7) netlink request, as the `ss` command does, which takes about ten microseconds.
"""

from __future__ import annotations

import socket
import struct

NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, REQUEST = 4, 20, 1
INFO = 2  # INET_DIAG_INFO: the attribute that holds a struct tcp_info
BYTES_RECEIVED = 128  # offset of tcpi_bytes_received in struct tcp_info (linux/tcp.h)
HEADER = struct.Struct("=IHHII")  # struct nlmsghdr
OPTIONS = struct.Struct("=BBBBI")  # struct inet_diag_req_v2, up to the socket's name
ANSWER = struct.Struct("=BBBB48xIII8x")  # struct inet_diag_msg: family, state, ..., expires, unread, unsent
CONNECTED = {1, 4, 5, 8}  # the states that still allow reading: ESTABLISHED, FIN_WAIT1, FIN_WAIT2, CLOSE_WAIT
ALL_STATES = 0xFFFFFFFF
NO_COOKIE = b"\xff" * 8
# seconds between slices when there is no way to tell whether the receiver has read the previous one
SLICE_INTERVAL = 0.001
READ_TIMEOUT = 1.0  # seconds to wait for the receiver to read a slice before sending the next one anyway


class Receiver:
    """The socket at the other end of `sink`, if it is on this machine."""

    def __init__(self, sink: socket.socket) -> None:
        self.sink = sink
        self._request: bytes | None = None

    def is_unread(self, sent: int, elapsed: float) -> bool:
        """Return whether a slice that was sent `elapsed` seconds ago is unread, so that the next one should wait."""
        if elapsed > READ_TIMEOUT:
            return False
        read = self.has_read(sent)
        return elapsed < SLICE_INTERVAL if read is None else not read

    def has_read(self, sent: int) -> bool | None:
        """Return whether the receiver has read all `sent` bytes of the stream, or None if that cannot be determined."""
        try:
            with _open_netlink() as kernel:
                kernel.send(self._encode_request())
                answer = kernel.recv(1 << 13)
        except OSError:  # The system is not Linux, the request is not permitted, or the connection has ended.
            return None
        return _parse_answer(answer, sent)

    def _encode_request(self) -> bytes:
        if self._request is None:
            remote, local = self.sink.getpeername(), self.sink.getsockname()
            ports = struct.pack(">HH", remote[1], local[1])
            hosts = b"".join(socket.inet_aton(host) + bytes(12) for host, _ in (remote, local))
            name = ports + hosts + struct.pack("=I", 0) + NO_COOKIE
            options = OPTIONS.pack(socket.AF_INET, socket.IPPROTO_TCP, 1 << (INFO - 1), 0, ALL_STATES)
            size = HEADER.size + len(options) + len(name)
            self._request = HEADER.pack(size, SOCK_DIAG_BY_FAMILY, REQUEST, 1, 0) + options + name
        return self._request


def _open_netlink() -> socket.socket:
    family = getattr(socket, "AF_NETLINK", None)
    if family is None:
        raise OSError("sock_diag is available only on Linux")
    kernel = socket.socket(family, socket.SOCK_RAW, NETLINK_SOCK_DIAG)
    kernel.settimeout(0.1)
    return kernel


def _parse_answer(answer: bytes, sent: int) -> bool | None:
    size, kind, *_ = HEADER.unpack_from(answer)
    if kind != SOCK_DIAG_BY_FAMILY:
        return None
    _, state, _, _, _, unread, _ = ANSWER.unpack_from(answer, HEADER.size)
    received = _received(answer, HEADER.size + ANSWER.size, size)
    if state not in CONNECTED or received is None:
        return None
    return bool(unread == 0 and received >= sent)


def _received(answer: bytes, offset: int, end: int) -> int | None:
    """Return the total number of bytes that the socket has received, or None if the answer does not say."""
    while offset < end:
        length, attribute = struct.unpack_from("=HH", answer, offset)
        if attribute == INFO and length >= 4 + BYTES_RECEIVED + 8:
            return int(struct.unpack_from("=Q", answer, offset + 4 + BYTES_RECEIVED)[0])
        offset += (length + 3) & ~3 or 4
    return None
