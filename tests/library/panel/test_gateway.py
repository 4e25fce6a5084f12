"""The HTTP that a panel's gateway understands, over real sockets."""

import socket
from contextlib import closing
from http.client import HTTPConnection

import pytest
from survivors import LONG_TIMEOUT, wait_until

from ds101.labs.services.service import Answer, Service
from ds101.panel.gateway import MAX_BODY, Gateway


class Echo:
    """A backend that records its requests, and fails for the key `bug`."""

    service = Service

    def __init__(self):
        self.requests = []
        self.news = []

    def answer(self, node, key, value):
        if key == "bug":
            raise BrokenPipeError("inside")  # This must not be taken for a client that hangs up.
        self.requests.append((node, key, value))
        return Answer("served", "done")

    def announce(self, text):
        self.news.append(text)

    def handle(self, request):
        return request

    def page(self):
        return "page"


@pytest.fixture(scope="module")
def server():
    with closing(Gateway(0, Echo())) as gateway:
        yield gateway


@pytest.fixture
def gateway(server):
    server.backend = Echo()
    return server


def request(gateway, method, path, body=None, headers=()):
    with closing(HTTPConnection(*gateway.server_address, timeout=LONG_TIMEOUT)) as connection:
        connection.request(method, f"/{gateway.secret}/{path}", body, dict(headers))
        response = connection.getresponse()
        return response.status, response.read().decode()


def send_head(gateway, head):
    connection = socket.create_connection(gateway.server_address, LONG_TIMEOUT)
    connection.sendall(f"{head}\r\n\r\n".replace("SECRET", gateway.secret).encode())
    return connection


def read_all(connection):
    with connection.makefile("rb") as stream:
        return stream.read()


@pytest.mark.parametrize("method", ["PUT", "POST"])
@pytest.mark.parametrize("body", ["é\r\n".encode(), [b"\xc3", b"\xa9\r\n"]], ids=["whole", "chunked"])
def test_put_and_post_write_the_exact_body(gateway, method, body):
    assert request(gateway, method, "n1/a", body) == (200, "done\n")
    assert gateway.backend.requests == [("n1", "a", "é\r\n")]


def test_every_route_ignores_a_query_string(gateway):
    assert request(gateway, "GET", "?a=/b") == (200, "page\n")
    assert request(gateway, "POST", "?a", b"{}") == (200, "{}\n")
    assert request(gateway, "GET", "n1?a=/b")[0] == 404
    request(gateway, "GET", "n1/why%3F?pretty=true")
    assert gateway.backend.requests == [("n1", "why?", None)]


def test_head_reads_and_returns_only_the_headers(gateway):
    with send_head(gateway, "HEAD /SECRET/n1/a HTTP/1.1") as connection:
        response = read_all(connection)
    assert b"Content-Length: 5\r\n" in response
    assert response.endswith(b"\r\n\r\n")
    assert gateway.backend.requests == [("n1", "a", None)]


def test_the_rejection_of_another_method_lists_the_supported_ones(gateway):
    with send_head(gateway, "DELETE /SECRET/n1/a HTTP/1.1") as connection:
        response = read_all(connection)
    assert response.startswith(b"HTTP/1.1 405")
    assert b"Allow: GET, HEAD, POST, PUT\r\n" in response
    assert gateway.backend.requests == []


@pytest.mark.parametrize("method", ["GET", "HEAD"])
def test_a_safe_method_sends_no_message_to_the_users_own_system(gateway, method):
    gateway.backend.service = type("Own", (Service,), {"is_own": True})
    with send_head(gateway, f"{method} /SECRET/n1/Enter HTTP/1.1") as connection:
        response = read_all(connection)
    assert response.startswith(b"HTTP/1.1 405")
    assert b"Allow: POST, PUT\r\n" in response
    assert gateway.backend.requests == []
    assert request(gateway, method, "")[0] == 200


@pytest.mark.parametrize(
    "header",
    [
        ("If-None-Match", "*"),
        ("if-match", "*"),
        ("Content-Range", "bytes 0-2/9"),
        ("Content-Encoding", "gzip"),
        ("Transfer-Encoding", "gzip, chunked"),
    ],
)
def test_a_write_with_a_header_that_cannot_be_honored_is_refused(gateway, header):
    status, text = request(gateway, "PUT", "n1/seat", b"bob", [header])
    assert (status, header[0] in text) == (400, True)
    assert gateway.backend.requests == []


@pytest.mark.parametrize(("method", "body"), [("GET", None), ("HEAD", None), ("PUT", b"bob"), ("POST", b"bob")])
def test_preconditions_follow_rfc_9110_for_a_resource_without_dates_tags_or_ranges(gateway, method, body):
    date = "Sat, 29 Oct 1994 19:43:31 GMT"
    assert request(gateway, method, "n1/seat", body, [("if-match", '"1"')])[0] == 412
    assert gateway.backend.requests == []
    for headers in (
        [("If-Modified-Since", date)],
        [("If-Unmodified-Since", date)],
        [("If-Range", date), ("Range", "bytes=0-1")],
        [("If-None-Match", '"1", W/"*"')],
    ):
        assert request(gateway, method, "n1/seat", body, headers) == request(gateway, method, "n1/seat", body)
    assert len(gateway.backend.requests) == 8


@pytest.mark.parametrize(
    ("secret", "length", "status"), [("SECRET", 1, 100), ("wrong", 1, 403), ("SECRET", MAX_BODY + 1, 400)]
)
def test_only_an_acceptable_upload_is_asked_to_continue(gateway, secret, length, status):
    head = f"PUT /{secret}/n1/a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: {length}"
    with send_head(gateway, head) as connection:
        assert connection.recv(1000).startswith(f"HTTP/1.1 {status}".encode())
        if status == 100:
            connection.sendall(b"x")
            assert read_all(connection).endswith(b"done\n")


@pytest.mark.parametrize("is_chunked", [False, True])
def test_the_rejection_of_a_large_upload_reaches_a_client_that_sends_all_of_it(gateway, is_chunked):
    chunks = [b"x" * MAX_BODY] * 1000
    status, text = request(gateway, "PUT", "n1/a", chunks if is_chunked else b"".join(chunks))
    assert (status, "too long" in text) == (400, True)


@pytest.mark.parametrize("chunks", [b"", b"1\r\nx\r\n", b"5\r\nx", b"1\r\nxyz\r\n0\r\n\r\n", b"-1\r\nx\r\n0\r\n\r\n"])
def test_malformed_or_incomplete_chunks_write_nothing(gateway, chunks):
    with send_head(gateway, "PUT /SECRET/n1/a HTTP/1.1\r\nTransfer-Encoding: chunked") as connection:
        connection.sendall(chunks)
        connection.shutdown(socket.SHUT_WR)
        assert read_all(connection).startswith(b"HTTP/1.1 400")
    assert gateway.backend.requests == gateway.backend.news == []


def test_an_error_of_the_gateway_reaches_the_client_and_the_news(gateway):
    status, text = request(gateway, "GET", "n1/bug")
    assert (status, "BrokenPipeError: inside" in text) == (500, True)
    wait_until(lambda: "BrokenPipeError('inside')" in "".join(gateway.backend.news))
