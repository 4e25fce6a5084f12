"""The failure of one TLS connection does not spread to another. Only a recent OpenSSL has this problem."""

import socket
import ssl
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
from paths import ROOT

from autograder.dask_tls import dask_setup


@contextmanager
def tls_pair():
    server_context, client_context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    server_context.load_cert_chain(ROOT / "ds101/proxy/experiments.pem")
    client_context.check_hostname = False
    client_context.verify_mode = ssl.CERT_NONE
    near, far = socket.socketpair()
    with ThreadPoolExecutor(1) as pool:
        connecting = pool.submit(client_context.wrap_socket, far)
        with server_context.wrap_socket(near, server_side=True) as server, connecting.result() as client:
            yield server, client


def test_a_healthy_connection_keeps_waiting_after_another_one_has_broken(monkeypatch):
    monkeypatch.setattr(ssl.SSLSocket, "close", socket.socket.close)  # This undoes the setup after the test.
    dask_setup()
    with tls_pair() as (healthy, _), tls_pair() as (broken, peer):
        peer.close()
        with pytest.raises(OSError):
            broken.send(b"x")
        broken.close()
        healthy.setblocking(False)
        with pytest.raises(ssl.SSLWantReadError):
            healthy.recv(1)
