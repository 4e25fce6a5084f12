"""A `LineServer` answers every line of a real client, and no line of a web request."""

import socket

import pytest

from ds101.proxy.line_server import TIMEOUT, LineServer

pytestmark = pytest.mark.subprocess


@pytest.mark.parametrize(
    ("sent", "expected"),
    [
        (b"POST / HTTP/1.1\r\n\r\npay\n\xff\n", b""),
        (b"\x16\x03\x01\xff\npay\n", b""),
        (b"get / HTTP/1.1\n", b"GET / HTTP/1.1\n"),
        (b"a\nb\nc", b"A\nB\nC\n"),
    ],
)
def test_every_line_is_answered_unless_a_browser_sent_it(sent, expected):
    with LineServer(str.upper) as server:
        with socket.create_connection(server.address, TIMEOUT) as link, link.makefile("rb") as replies:
            link.sendall(sent)
            link.shutdown(socket.SHUT_WR)
            assert replies.read() == expected
        assert server.ask("next") == "NEXT"
