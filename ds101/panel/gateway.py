"""An HTTP server that turns `GET /SECRET/n1/KEY` into a read at n1, and a POST or PUT to it into a write.

It listens on the loopback interface. Web pages and the other users of a shared computer can connect to it too, so
every path begins with a secret. `/SECRET/` is the panel's page. A `curl` command shows that secret in the list of
processes, so on Linux, other users are refused even if they know it.
"""

import json
import re
import secrets
import socket
import sys
import threading
import time
import traceback
from collections.abc import Mapping
from contextlib import suppress
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any, Protocol
from urllib.parse import unquote
from urllib.request import getproxies_environment, proxy_bypass

from ds101.errors import Mistake
from ds101.labs.services.service import Answer, Service
from ds101.processes.other_users import lenient_refusal

HOST = "127.0.0.1"
MAX_BODY = 10_000  # In bytes.
MAX_LINE = 1_000  # In bytes. This limits the line that begins a chunk.
READS = ("GET", "HEAD")
WRITES = ("POST", "PUT")
SEND_ADVICE = "A message may change a node's state, so send it with POST or PUT. With curl, add -d and its fields."
# A value has no date, entity tag or ranges. RFC 9110, section 13.1, then has a server ignore If-Modified-Since,
# If-Unmodified-Since and If-Range, and no tag can match. But `*` asks whether the key exists, which a read before the
# write could not establish, because another client might write in between.
TAG_HEADERS = ("if-match", "if-none-match")
NO_TAGS = "Values have no entity tags, so If-Match has failed, and the request had no effect."
ENCODINGS = {"transfer-encoding": "chunked", "content-encoding": "identity"}  # The one supported value of each.
STATUS_CODES = {
    "served": 200,
    "accepted": 202,
    "missing": 404,
    "error": 500,
    "refused": 503,
    "down": 502,
    "timeout": 504,
}


class Backend(Protocol):
    """The part of a panel that the server uses."""

    service: type[Service]

    def answer(self, node: str, key: str, value: str | None) -> Answer: ...
    def announce(self, text: str) -> None: ...
    def handle(self, request: Mapping[str, Any]) -> dict[str, Any]: ...
    def page(self) -> str: ...


# `ThreadingHTTPServer` would only add a lookup of the host's name, which can take seconds.
class Gateway(ThreadingTCPServer):
    """The server, which runs on threads of its own.

    Attributes:
        url: The address of the page, including the secret.
        curl: The beginning of a command that reaches the server from this system's shells.

    Raises:
        Mistake: If the port is not available.
    """

    allow_reuse_address = sys.platform != "win32"  # There, it would let another program take the port.
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, port: int, backend: Backend) -> None:
        try:
            super().__init__((HOST, port), _Handler)
        except OSError as error:
            raise Mistake(f"Port {port} is not available ({error.strerror}). Choose another, or omit it.") from None
        self.backend = backend
        self.secret = secrets.token_hex(6)
        self.url = f"http://{HOST}:{self.server_address[1]}/{self.secret}/"
        self.curl = "curl.exe" if sys.platform == "win32" else "curl"  # PowerShell has its own command named curl.
        if getproxies_environment().keys() & {"http", "all"} and not proxy_bypass(HOST):
            self.curl += f" --noproxy {HOST}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self) -> None:
        """Stop serving, and release the port."""
        self.shutdown()
        self.server_close()

    def handle_error(self, *_: Any) -> None:
        """Report an error on the panel, because the default traceback would appear under some cell."""
        error = sys.exc_info()[1]
        self.backend.announce(f"The HTTP gateway has failed with {error!r}. This is a bug in ds101.")


class _Handler(BaseHTTPRequestHandler):
    server: Gateway
    protocol_version = "HTTP/1.1"  # Version 1.0 has neither chunks nor `100 Continue`.
    timeout = 30

    def handle(self) -> None:
        self._refusal = lenient_refusal(self.connection)
        with suppress(ConnectionError):
            self.handle_one_request()
        # Closing a socket with unread input resets it, and the client would lose the reply to a rejected upload.
        deadline = time.monotonic() + self.timeout
        with suppress(OSError):
            self.connection.shutdown(socket.SHUT_WR)
            while self.connection.recv(65_536) and time.monotonic() < deadline:
                pass

    def handle_expect_100(self) -> bool:
        """Leave `100 Continue` to `_body`, so that a request with a wrong secret or size is rejected first."""
        return True

    def do_GET(self) -> None:
        if self._refusal:
            self._reply(403, self._refusal)
            return
        secret, _, path = self.path.partition("?")[0].removeprefix("/").partition("/")
        if not secrets.compare_digest(secret.encode(), self.server.secret.encode()):
            self._reply(403, "This address is incomplete or out of date. Copy it again.")
            return
        # Any message of the user's own system may change its state, which GET and HEAD must never do.
        is_message = bool(path) and self.server.backend.service.is_own
        self._methods = WRITES if is_message else READS + WRITES
        if self.command not in self._methods:
            advice = SEND_ADVICE if is_message else "Read with GET, and write with PUT or POST."
            self._reply(405, f"{self.command} is not supported. {advice}")
            return
        try:
            self._check_headers()
            if "If-Match" in self.headers:
                self._reply(412, NO_TAGS)
                return
            # The server has decoded the path as Latin-1, but curl may have sent unescaped UTF-8.
            self._route(path.encode("latin-1").decode(), self._body())
        except UnicodeError:
            self._reply(400, "Keys and values must be text in UTF-8.")
        except Mistake as mistake:
            self._reply(400, str(mistake))
        except Exception:
            self._reply(500, f"The HTTP gateway has failed. This is a bug in ds101.\n\n{traceback.format_exc()}")
            self.server.handle_error()

    do_HEAD = do_POST = do_PUT = do_DELETE = do_PATCH = do_OPTIONS = do_GET  # noqa: N815

    def _check_headers(self) -> None:
        """Refuse a request that would mean something else if one of its headers were ignored."""
        for name, value in self.headers.items():
            header, content = name.lower(), value.strip().lower()
            tests_existence = header in TAG_HEADERS and content == "*"
            is_encoded = header in ENCODINGS and content != ENCODINGS[header]
            if tests_existence or is_encoded or header == "content-range":
                raise Mistake(f"{name}: {value} is not supported, so the request had no effect.")

    def _body(self) -> str | None:
        if self.command in READS:
            return None
        is_chunked = "Transfer-Encoding" in self.headers
        default = "0" if self.server.backend.service.is_own else ""  # A message may have no fields.
        length = "0" if is_chunked else self.headers.get("Content-Length", default)
        if not length.isdecimal():
            raise Mistake("A write needs a value and its Content-Length. With curl, use -d VALUE.")
        _check_size(float(length))
        try:
            if self.headers.get("Expect", "").lower() == "100-continue" and self.request_version != "HTTP/1.0":
                super().handle_expect_100()
            return (self._read_chunks() if is_chunked else self._read(int(length))).decode()
        except OSError:
            raise Mistake(f"The value did not arrive within {self.timeout} s.") from None

    def _read(self, length: int) -> bytes:
        data = self.rfile.read(length)
        if len(data) < length:
            raise Mistake("The connection was closed before the end of the value.")
        return data

    def _read_chunks(self) -> bytes:
        """Read a body whose length the client did not know in advance, as with `curl -T -`."""
        body = b""
        while header := re.fullmatch(rb"([0-9a-fA-F]+)\s*(;.*)?\r\n", self.rfile.readline(MAX_LINE)):
            size = int(header[1], 16)
            if size == 0:
                return body
            _check_size(len(body) + size)
            body += self._read(size)
            if self._read(2) != b"\r\n":
                break
        raise Mistake("The chunks of the value are malformed or incomplete.")

    def _route(self, path: str, body: str | None) -> None:
        backend = self.server.backend
        node, _, key = path.partition("/")
        if key or (node and backend.service.is_own):
            answer = backend.answer(unquote(node), unquote(key, errors="strict"), body)
            content = f"{answer.text}\n" if answer.body is None else answer.body
            self._send(STATUS_CODES[answer.status], content, answer.media_type)
        elif not path and body is None:
            self._reply(200, backend.page(), "text/html")
        elif not path and (request := _json_object(body or "")) is not None:
            self._reply(200, json.dumps(backend.handle(request)), "application/json")
        else:
            self._reply(404, f"Name a node and a key, as in {self.server.url}n1/KEY")

    def _reply(self, code: int, text: str, media_type: str = "text/plain") -> None:
        self._send(code, f"{text}\n", media_type)

    def _send(self, code: int, content: str, media_type: str) -> None:
        body = content.encode(errors="backslashreplace")
        self.send_response(code)
        if code == 405:
            self.send_header("Allow", ", ".join(self._methods))
        self.send_header("Connection", "close")
        self.send_header("Content-Type", f"{media_type}; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Cache-Control", "no-store")
        self.send_header("X-Content-Type-Options", "nosniff")
        with suppress(OSError):  # The client may have hung up.
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        """Print nothing."""


def _check_size(size: float) -> None:
    if size > MAX_BODY:
        raise Mistake(f"The value is too long. A request may have at most {MAX_BODY:,} bytes.")


def _json_object(text: str) -> dict[str, Any] | None:
    try:
        value = json.loads(text)
    except ValueError, RecursionError:
        return None
    return value if isinstance(value, dict) else None
