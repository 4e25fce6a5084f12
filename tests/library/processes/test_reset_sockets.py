"""A connection that has been reset is harmless on macOS, which refuses to set its options."""

import asyncio
import gc
import runpy
import select
import socket
from random import Random

import pytest
from paths import SUPPORT
from survivors import TIMEOUT

from ds101.cluster import outbound
from ds101.labs.lab01.given import set_buffers
from ds101.labs.lab01.harness import reset_on_close
from ds101.processes.link import connection_over
from ds101.proxy.conditions import Conditions
from ds101.proxy.connection import Connection, reset
from ds101.proxy.control import ControlClient
from ds101.world.network import Network

pytestmark = pytest.mark.needs("linux")


@pytest.fixture
def listener(monkeypatch):
    """Provide a listening socket, and emulate the sockets of macOS for the duration of the test."""
    monkeypatch.setattr(socket.socket, "setsockopt", socket.socket.setsockopt)  # This makes pytest restore it.
    runpy.run_path(str(SUPPORT / "platforms/macos/sitecustomize.py"))
    with socket.create_server(("127.0.0.1", 0)) as listener:
        yield listener


USES = {
    "proxy resets": reset,
    "proxy accepts": lambda link: Connection(1, link, ("", 0), lambda _: Conditions(), seed=0).close("closed"),
    "proxy control": lambda link: ControlClient(link, TIMEOUT),
    "child process": lambda link: connection_over(link).close(),
    "lab01 resets": reset_on_close,
    "lab01 buffers": lambda link: set_buffers(link, 4096),
}


@pytest.mark.parametrize("use", USES)
def test_a_socket_can_be_configured_after_its_peer_has_reset_it(listener, use):
    with socket.create_connection(listener.getsockname()) as link:
        reset(listener.accept()[0])
        assert select.select([link], [], [], TIMEOUT)[0]
        with pytest.raises(OSError, match="Invalid argument"):
            link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        USES[use](link)


@pytest.mark.filterwarnings("ignore::ResourceWarning")  # asyncio leaves the failed transport to the garbage collector.
def test_a_node_that_resets_a_new_connection_is_unreachable(listener, monkeypatch):
    set_option = socket.socket.setsockopt

    def set_option_after_reset(link, level, *arguments):
        if level == socket.IPPROTO_TCP:  # asyncio disables Nagle's algorithm once it has connected.
            reset(listener.accept()[0])
            assert select.select([link], [], [], TIMEOUT)[0]
        set_option(link, level, *arguments)

    monkeypatch.setattr(socket.socket, "setsockopt", set_option_after_reset)
    connections = outbound.OutboundConnections(Network(Random(0)), print, "token")
    assert not asyncio.run(connections.connect("n1", listener.getsockname()))
    gc.collect()
