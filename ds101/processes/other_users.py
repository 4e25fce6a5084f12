"""The refusal of connections from the other users of a shared computer, who can all reach a loopback port.

Only Linux reports who owns the other end of a TCP connection. Elsewhere, and in WSL 1, nobody is refused.

Linux forgets the owner of a closed socket: gVisor and kernels before 6.17 do so at once, and newer ones when its last
segment has been acknowledged, about 40 ms later. A server that can be busy or paused therefore uses acceptor.py.
"""

import errno
import os
import platform
import re
import socket
import sys
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Protocol

from ds101.processes.socket_table import Address, SocketEntry, ask_sock_diag, read_proc

ROOT = 0
NOBODY = 65534  # A user namespace shows every user that it does not map under this ID.
UNKNOWN = -1  # the user of a socket whose owner has been forgotten
UNREPORTED = -2  # the user of every socket on a system that never reports owners
ADMIT_ALL = "_DS101_ADMIT_ALL_USERS"  # This is in the environment, so that child processes inherit it.
GVISOR_VERSION = "#1 SMP Sun Jan 10 15:06:54 PST 2016"  # gVisor reports this constant as its build date.
LISTEN = 10  # a TCP state
TIME_WAIT_TIMER = 3  # A socket with this timer is only a stub, which has no owner.
SHORTAGES = {errno.EMFILE, errno.ENFILE, errno.ENOMEM, errno.ENOBUFS}
OTHER_USER = "This port accepts connections only from the user who opened it (user ID {own}), not from user ID {peer}."
UNKNOWN_USER = (
    "This port accepts connections only from the user who opened it, and the system could not say whose this one is. "
    "Keep the socket open until the other side has replied or closed it, as `nc -N` does. "
    "In a user namespace, do not run the cluster as the user `nobody`."
)

Lookup = Callable[[Address, Address], SocketEntry | None]


class Connected(Protocol):
    """A connected socket, or asyncio's wrapper for one."""

    def getsockname(self) -> Address: ...
    def getpeername(self) -> Address: ...


def peer_user(link: Connected) -> int:
    """Return the ID of the user at the other end of a connection, `UNKNOWN`, or `UNREPORTED`."""
    try:
        lookup = _working_lookup()
        if lookup is None:
            return UNREPORTED
        entry = lookup(link.getpeername(), link.getsockname())
        if entry and entry.user == NOBODY and _looks_like_other_users():
            return UNKNOWN
    except OSError:  # The connection has been reset, or this process has run out of file descriptors.
        return UNKNOWN
    if entry is None or entry.state == LISTEN or entry.timer == TIME_WAIT_TIMER:
        return _user_by_elimination()
    # A kernel that forgets the owner reports root. Any other user shows that an older kernel has the fix backported.
    is_known = entry.inode or entry.user not in (ROOT, NOBODY) or _reports_closed_sockets()
    return entry.user if is_known else _user_by_elimination()


def refusal(user: int) -> str:
    """Return why a `peer_user` is refused, or "" if it certainly is this user or the system never reports owners."""
    if sys.platform != "linux" or user in (UNREPORTED, os.geteuid()):
        return ""
    return UNKNOWN_USER if user == UNKNOWN else OTHER_USER.format(own=os.geteuid(), peer=user)


def lenient_refusal(link: Connected, user: int | None = None) -> str:
    """Return why a connection is refused if it certainly is that of another user than root, and otherwise "".

    This suits a port that also requires a secret, or that must serve a client that has already left. Root is admitted
    because it relays connections into containers and into WSL. Pass the `user` if it has been looked up already.
    """
    if ADMIT_ALL in os.environ:
        return ""
    user = peer_user(link) if user is None else user
    return "" if user in (UNKNOWN, ROOT) else refusal(user)


def turn_away(link: socket.socket, user: int | None = None) -> bool:
    """Close a new connection with a line of explanation if `lenient_refusal` has one, and return whether it has."""
    reason = lenient_refusal(link, user)
    if reason:
        with link, suppress(OSError):
            link.sendall(f"{reason}\n".encode())
    return bool(reason)


def admit_all_users() -> None:
    """Make `lenient_refusal` admit everyone, in a program that runs its own clients as other users."""
    os.environ[ADMIT_ALL] = "1"


@cache
def _working_lookup() -> Lookup | None:
    """Return the quickest way to look up a socket that gives the right owner for one of this process's own."""
    if sys.platform != "linux":
        return None
    with socket.create_server(("127.0.0.1", 0)) as server, socket.socket() as client:
        client.connect(server.getsockname())
        for lookup in (ask_sock_diag, read_proc):
            try:
                entry = lookup(client.getsockname(), server.getsockname())
            except OSError as error:
                if error.errno in SHORTAGES:  # This says nothing about the system, so no result may be cached.
                    raise
            else:
                if entry is not None and entry.inode and entry.user == os.geteuid():
                    return lookup
    return None


def _user_by_elimination() -> int:
    """Return this user if only their processes and root's can have made a connection, and otherwise `UNKNOWN`.

    This applies only to gVisor, whose loopback is private to the sandbox. Linux can hide the processes that share it.
    """
    assert sys.platform != "win32"
    if os.uname().version != GVISOR_VERSION:
        return UNKNOWN
    try:
        users = {process.stat().st_uid for process in Path("/proc").glob("[0-9]*")}
    except OSError:  # The process that has just ended may have been the sender.
        return UNKNOWN
    return os.geteuid() if users <= {os.geteuid(), ROOT} else UNKNOWN


def _looks_like_other_users() -> bool:
    """Return whether this process is `NOBODY` in a user namespace that does not map all users."""
    assert sys.platform != "win32"
    return os.geteuid() == NOBODY and b"4294967295" not in Path("/proc/self/uid_map").read_bytes()


def _reports_closed_sockets() -> bool:
    """Return whether a socket keeps its owner when it is closed. Older kernels attribute it to root.

    An experiment would need a socket of another user than root, which a user namespace may not allow.
    """
    return [int(number) for number in re.findall(r"\d+", platform.release())[:2]] >= [6, 17]
