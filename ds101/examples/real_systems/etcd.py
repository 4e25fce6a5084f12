"""etcd, which is reached through its JSON gateway and therefore needs no client library."""

import json
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterable
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from typing import Any

from ds101.checks import Named
from ds101.errors import Mistake
from ds101.examples.real_systems.programs import Product
from ds101.examples.real_systems.run import NO_REPLY
from ds101.examples.real_systems.servers import CLIENT_TIMEOUT, LOOPBACK, ReplicatedServers, RequestError
from ds101.history import Operation

PREFERRED_VERSION = (3, 4, 23)
TOKEN_LIFETIME = 24 * 60 * 60  # In seconds. A client could not log in again at a node in the minority.


class Etcd(ReplicatedServers):
    """Three etcd servers, which run for the duration of a `with` block.

    Raises:
        LaunchError: If etcd is missing or unsuitable. The message says how to install it.
    """

    _PRODUCT = Product({"etcd": "etcd"}, oldest=(3, 4, 16))
    _ROLES = ("client", "peer")
    _PEER_ROLES = ("peer",)
    _token = ""

    def client(self, name: str, timeout: float = CLIENT_TIMEOUT) -> EtcdClient:
        """Create a client.

        Args:
            name: Its name in the history.
            timeout: How many seconds it waits for a reply.

        Returns:
            A client with the methods `write(node, key, value)` and `read(node, key, serializable=False)`.

        Raises:
            Mistake: If the timeout is not a positive number.
        """
        if not isinstance(timeout, int | float) or not 0 < timeout < TOKEN_LIFETIME:
            raise Mistake(f"timeout={timeout!r} is not valid. Use a positive number of seconds, such as 1.")
        return EtcdClient(self, name, timeout)

    def _commands(self, node: str) -> list[list[str]]:
        options = {
            "name": node,
            "data-dir": "data",
            "listen-client-urls": _url(self._ports[node, "client"]),
            "advertise-client-urls": _url(self._ports[node, "client"]),
            "listen-peer-urls": _url(self._ports[node, "peer"]),
            "initial-advertise-peer-urls": _url(self._relays[node, "peer"]),
            "initial-cluster": ",".join(f"{peer}={_url(self._relays[peer, 'peer'])}" for peer in self.nodes),
            "pre-vote": "true",  # This is the default from version 3.5 on.
            "auth-token-ttl": TOKEN_LIFETIME,
            "bcrypt-cost": 4,  # A long random password needs no slow hash.
        }
        return [[str(self._program.path), *(f"--{name}={value}" for name, value in options.items())]]

    def _start(self) -> None:
        if self._program.version < PREFERRED_VERSION:
            print("In this old version, even the majority can stall for several seconds after a partition begins.")
        self._launch(*self.nodes)
        self._wait_until_ready()
        # etcd has no flag for a password. It is replicated data, so it can be set only in a running cluster.
        account = {"name": "root", "password": self._password}
        self._post("n1", "auth/user/add", account)
        self._post("n1", "auth/role/add", {"name": "root"})
        self._post("n1", "auth/user/grant", {"user": "root", "role": "root"})
        self._post("n1", "auth/enable", {})
        self._token = self._post("n1", "auth/authenticate", account)["token"]

    def _is_ready(self) -> bool:
        # Until a node knows the leader, a read would hold up the node's later reads for several seconds.
        if not self._leader_of(self.nodes):
            return False
        return all(self._post(node, "kv/range", {"key": "ready"}) for node in self.nodes)

    def _leader_of(self, nodes: Iterable[str]) -> str | None:
        statuses = {node: self._post(node, "maintenance/status", {}) for node in nodes}
        leaders = {status.get("leader") for status in statuses.values()}
        return next((node for node, status in statuses.items() if leaders == {status["header"]["member_id"]}), None)

    def _post(self, node: str, path: str, fields: dict[str, Any], timeout: float = CLIENT_TIMEOUT) -> Any:
        encoded = {name: b64encode(fields[name].encode()).decode() for name in fields.keys() & {"key", "value"}}
        headers = {"Authorization": self._token} if self._token else {}
        with closing(HTTPConnection(LOOPBACK, self._ports[node, "client"], timeout=timeout)) as connection:
            try:
                connection.request("POST", f"/v3/{path}", json.dumps(fields | encoded), headers)
                response = connection.getresponse()
                reply = json.load(response)
            except OSError, HTTPException, ValueError:
                raise RequestError(NO_REPLY) from None
        if response.status != HTTPStatus.OK:
            raise RequestError(reply["message"])  # Even "leader changed" does not promise that a write had no effect.
        return reply


@dataclass
class EtcdClient:
    """A client that sends each request to the node that its caller names."""

    _servers: Etcd
    name: str
    timeout: float

    def write(self, node: str, key: str, value: str) -> Operation:
        """Write a value, and return the operation with its outcome."""

        def send() -> None:
            self._send(node, "kv/put", {"key": key, "value": value}, show=lambda _: "OK")

        return self._servers._perform(self.name, node, Named("write", key, (value,)), send)

    def read(self, node: str, key: str, serializable: bool = False) -> Operation:
        """Read a value, and return the operation. A node answers a serializable read without asking the others."""
        fields = {"key": key, "serializable": True} if serializable else {"key": key}

        def send() -> str | None:
            return _value_in(self._send(node, "kv/range", fields, show=lambda reply: _value_in(reply) or "no value"))

        return self._servers._perform(self.name, node, Named("read", key), send)

    def _send(self, node: str, path: str, fields: dict[str, Any], show: Callable[[Any], str]) -> Any:
        command = f"POST /v3/{path} {json.dumps(fields, ensure_ascii=False)}"
        send = partial(self._servers._post, node, path, fields, self.timeout)
        return self._servers._transcribe(self.name, node, command, send, show)


def _value_in(reply: dict[str, Any]) -> str | None:
    return b64decode(reply["kvs"][0]["value"]).decode() if "kvs" in reply else None


def _url(port: int) -> str:
    return f"http://{LOOPBACK}:{port}"
