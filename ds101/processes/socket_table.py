"""What Linux knows about the socket at the other end of a TCP connection within this machine.

A sock_diag(7) netlink request, which the `ss` command also uses, takes about ten microseconds. Where that is missing,
as in gVisor and some containers, /proc/net/tcp has the owners too, but reading it takes milliseconds.
"""

import socket
import struct
import sys
from pathlib import Path
from typing import Any, NamedTuple

NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, REQUEST = 4, 20, 1
INFO = 2  # INET_DIAG_INFO: the attribute that holds a struct tcp_info
BYTES_RECEIVED = 128  # offset of tcpi_bytes_received in struct tcp_info (linux/tcp.h)
HEADER = struct.Struct("=IHHII")  # struct nlmsghdr
OPTIONS = struct.Struct("=BBBBI")  # struct inet_diag_req_v2, up to the socket's name
ANSWER = struct.Struct("=xBBx48x4xI4xII")  # the state, timer, unread bytes, user and inode in struct inet_diag_msg
ALL_STATES = 0xFFFFFFFF
LOOPBACK_INTERFACE = 1  # Naming it also finds a socket that is bound to it.
NO_COOKIE = b"\xff" * 8
IPV4_IN_IPV6 = bytes(10) + b"\xff\xff"  # An IPv6 socket reaches an IPv4 address through this prefix.
PROC = Path("/proc/net")

Address = tuple[Any, ...]  # a host and a port, as `getsockname` returns them


class SocketEntry(NamedTuple):
    """The kernel's record of a TCP socket.

    Attributes:
        state: The number of its TCP state.
        timer: The number of the kind of timer that is running.
        unread: The number of bytes that have arrived but have not been read.
        user: The owner's ID in this process's user namespace.
        inode: This is 0 once the socket has been closed.
        received: The total number of bytes that have arrived, or None if the system does not say.
    """

    state: int
    timer: int
    unread: int
    user: int
    inode: int
    received: int | None = None


def ask_sock_diag(local: Address, remote: Address) -> SocketEntry | None:
    """Return the socket at `local` that is connected to `remote`, or else one that listens there, or else None.

    Raises:
        OSError: The system is not Linux, or it does not permit the request.
    """
    if sys.platform != "linux":
        raise OSError("sock_diag is available only on Linux")
    hosts = [_packed(address) for address in (local, remote)]
    family = socket.AF_INET if len(hosts[0]) == 4 else socket.AF_INET6
    name = struct.pack(">HH16s16s", local[1], remote[1], *hosts) + struct.pack("=I", LOOPBACK_INTERFACE) + NO_COOKIE
    request = OPTIONS.pack(family, socket.IPPROTO_TCP, 1 << (INFO - 1), 0, ALL_STATES) + name
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_SOCK_DIAG) as kernel:
        kernel.settimeout(0.1)
        kernel.send(HEADER.pack(HEADER.size + len(request), SOCK_DIAG_BY_FAMILY, REQUEST, 1, 0) + request)
        answer = kernel.recv(1 << 13)
    size, kind, *_ = HEADER.unpack_from(answer)
    if kind != SOCK_DIAG_BY_FAMILY:
        return None
    state, timer, unread, user, inode = ANSWER.unpack_from(answer, HEADER.size)
    return SocketEntry(state, timer, unread, user, inode, _received(answer, HEADER.size + ANSWER.size, size))


def read_proc(local: Address, remote: Address) -> SocketEntry | None:
    """Return the socket at `local` that is connected to `remote`, or None if /proc/net does not list one.

    Raises:
        OSError: The list cannot be read.
    """
    tables = [(PROC / "tcp6", IPV4_IN_IPV6)] if (PROC / "tcp6").exists() else []
    for path, prefix in [(PROC / "tcp", b""), *tables]:
        wanted = [_proc_name(address, prefix) for address in (local, remote)]
        with path.open(encoding="ascii") as rows:
            for fields in map(str.split, rows):
                if fields[1:3] == wanted:
                    state, unread, timer = fields[3], fields[4].partition(":")[2], fields[5].partition(":")[0]
                    return SocketEntry(int(state, 16), int(timer, 16), int(unread, 16), int(fields[7]), int(fields[9]))
    return None


def _packed(address: Address) -> bytes:
    host = address[0]
    return socket.inet_pton(socket.AF_INET6 if ":" in host else socket.AF_INET, host).removeprefix(IPV4_IN_IPV6)


def _proc_name(address: Address, prefix: bytes) -> str:
    """Return an address as /proc/net writes it, in hexadecimal words of this machine's byte order."""
    host = _packed(address)
    words = struct.iter_unpack("=I", prefix + host if len(host) == 4 else host)
    return "".join(f"{word:08X}" for (word,) in words) + f":{address[1]:04X}"


def _received(answer: bytes, offset: int, end: int) -> int | None:
    while offset < end:
        length, attribute = struct.unpack_from("=HH", answer, offset)
        if attribute == INFO and length >= 4 + BYTES_RECEIVED + 8:
            return int(struct.unpack_from("=Q", answer, offset + 4 + BYTES_RECEIVED)[0])
        offset += (length + 3) & ~3 or 4
    return None
