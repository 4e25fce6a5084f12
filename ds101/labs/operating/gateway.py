"""An HTTP server that turns `GET /SECRET/n1/KEY` into a read at n1, and a POST to that path into a write.

It listens on the loopback interface. Web pages and the other users of a shared computer can connect to it too, so
every path begins with a secret. `/SECRET/` is the panel's page.
"""

import json
import secrets
import sys
import threading
from collections.abc import Mapping
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any, Protocol
from urllib.parse import unquote
from urllib.request import getproxies_environment, proxy_bypass

from ds101.errors import Mistake

HOST = "127.0.0.1"
MAX_BODY = 10_000  # In bytes.
STATUS_CODES = {"served": 200, "refused": 503, "down": 502, "timeout": 504}


class Backend(Protocol):
    """The part of a panel that the server uses."""

    def ask(self, node: str, key: str, value: str | None) -> tuple[str, str]: ...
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
        """Ignore a client that hangs up. The traceback would appear under some cell."""


class _Handler(BaseHTTPRequestHandler):
    server: Gateway
    timeout = 5

    def do_GET(self) -> None:
        secret, _, path = self.path.removeprefix("/").partition("/")
        if not secrets.compare_digest(secret.encode(), self.server.secret.encode()):
            self._reply(403, "This address is incomplete or out of date. Copy it again.")
            return
        try:
            # The server has decoded the path as Latin-1, but curl may have sent unescaped UTF-8.
            self._route(path.encode("latin-1").decode(), self._body())
        except UnicodeError:
            self._reply(400, "Keys and values must be text in UTF-8.")
        except Mistake as mistake:
            self._reply(400, str(mistake))

    def do_POST(self) -> None:
        self.do_GET()

    def _body(self) -> str | None:
        if self.command == "GET":
            return None
        length = self.headers.get("Content-Length", "")
        if not length.isdecimal():
            raise Mistake("A write needs a value and its Content-Length. With curl, use -d VALUE.")
        if float(length) > MAX_BODY:
            raise Mistake(f"The value is too long. A request may have at most {MAX_BODY:,} bytes.")
        body = self.rfile.read(int(length))
        if len(body) < int(length):
            raise Mistake("The connection was closed before the end of the value.")
        return body.decode()

    def _route(self, path: str, body: str | None) -> None:
        backend = self.server.backend
        node, _, key = path.partition("/")
        if key:
            status, text = backend.ask(node, unquote(key, errors="strict"), body)
            self._reply(STATUS_CODES[status], text)
        elif not path and body is None:
            self._reply(200, backend.page(), "text/html")
        elif not path and (request := _json_object(body or "")) is not None:
            self._reply(200, json.dumps(backend.handle(request)), "application/json")
        else:
            self._reply(404, f"Name a node and a key, as in {self.server.url}n1/KEY")

    def _reply(self, code: int, text: str, media_type: str = "text/plain") -> None:
        body = f"{text}\n".encode()
        self.send_response(code)
        self.send_header("Content-Type", f"{media_type}; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Cache-Control", "no-store")
        self.send_header("X-Content-Type-Options", "nosniff")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        """Print nothing."""


def _json_object(text: str) -> dict[str, Any] | None:
    try:
        value = json.loads(text)
    except (ValueError, RecursionError):
        return None
    return value if isinstance(value, dict) else None
