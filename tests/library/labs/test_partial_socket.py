"""lab01's socket sends partially on every platform, and is otherwise an ordinary socket."""

import asyncio
import errno
import socket
from array import array
from concurrent.futures import ThreadPoolExecutor
from random import Random

import pytest

from ds101.labs.lab01 import running
from ds101.labs.lab01.given import MAX_SEND, PartialSocket
from ds101.labs.lab01.properties.task3_exchange import exchange_all

DATA = Random(1).randbytes(10 * MAX_SEND + 4)


@pytest.fixture
def pair():
    with PartialSocket.wrap(socket.create_server(("127.0.0.1", 0))) as listener:
        with socket.create_connection(listener.getsockname(), 30) as receiver, listener.accept()[0] as sender:
            yield sender, receiver


def send_in_a_loop(connection):
    remaining = bytearray(DATA)
    while remaining:
        del remaining[: connection.send(remaining)]


def write_to_a_file(connection):
    with connection.makefile("wb") as file:
        file.write(DATA)


def send_with_asyncio(connection):
    connection.setblocking(False)
    with asyncio.Runner(loop_factory=asyncio.SelectorEventLoop) as runner:
        runner.run(runner.get_loop().sock_sendall(connection, DATA))


def send_all(connection):
    connection.sendall(b"")
    connection.sendall(array("I", DATA))


@pytest.mark.parametrize("timeout", [None, 30.0])
@pytest.mark.parametrize("send", [send_all, send_in_a_loop, write_to_a_file, send_with_asyncio])
def test_every_correct_way_of_sending_delivers_all_bytes(pair, send, timeout):
    sender, receiver = pair
    sender.settimeout(timeout)
    with ThreadPoolExecutor() as pool, receiver.makefile("rb") as stream:
        received = pool.submit(stream.read)
        send(sender)
        sender.shutdown(socket.SHUT_WR)
        assert received.result() == DATA


@pytest.mark.parametrize(("timeout", "error"), [(0.05, TimeoutError), (0.0, BlockingIOError)])
def test_sendall_gives_up_on_a_peer_that_does_not_read_and_releases_the_buffer(pair, timeout, error):
    sender, data = pair[0], bytearray(32 << 20)
    sender.settimeout(timeout)
    with pytest.raises(error) as _keeps_the_traceback:
        sender.sendall(data)
    data.clear()  # This raises BufferError if a view of the buffer is still alive.
    assert sender.gettimeout() == timeout


def test_exchange_gets_a_socket_that_sends_partially():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        sent = exchange_all(
            lambda connection, *_: connection.send(DATA), listener.getsockname(), ["hi"], 1, 0, None, ()
        )
    assert 0 < sent[0] <= MAX_SEND


@pytest.mark.cluster
def test_serve_gets_connections_that_send_partially():
    def serve(listener, timeout):
        with listener.accept()[0] as connection:
            connection.send(bytes(100_000))

    with running(serve) as address, socket.create_connection(address, 30) as client, client.makefile("rb") as stream:
        assert 0 < len(stream.read()) <= MAX_SEND


def test_errors_name_only_the_standard_class(pair):
    sender, _ = pair
    assert repr(sender).startswith("<socket.socket ")
    with pytest.raises(AttributeError, match=r"^'socket' object"):
        sender.read()
    with pytest.raises(TypeError, match=r"^socket\.sendall\(\)"):
        sender.sendall()


@pytest.mark.parametrize("code", [errno.ECONNABORTED, errno.ECONNRESET, errno.ENOTCONN])
def test_accept_skips_a_client_that_has_already_left_but_reports_other_errors(code, monkeypatch):
    errors = [OSError(errno.EMFILE, "Too many open files"), OSError(code, "The client is gone")]
    accept = socket.socket.accept

    def failing_accept(listener):
        if errors:
            raise errors.pop(0)
        return accept(listener)

    monkeypatch.setattr(socket.socket, "accept", failing_accept)
    with PartialSocket.wrap(socket.create_server(("127.0.0.1", 0))) as listener:
        with pytest.raises(OSError, match="Too many open files"):
            listener.accept()
        with socket.create_connection(listener.getsockname(), 30) as client, listener.accept()[0] as served:
            assert served.getpeername() == client.getsockname()
