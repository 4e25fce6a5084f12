"""Valkey or Redis. Each node runs a server and a Sentinel, and n1 begins as the leader."""

import re
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

from ds101.checks import Named
from ds101.errors import Mistake
from ds101.examples.real_systems.programs import Product
from ds101.examples.real_systems.run import NO_REPLY
from ds101.examples.real_systems.servers import LOOPBACK, Refused, ReplicatedServers, RequestError
from ds101.history import Operation
from ds101.text import join_names

Send = Callable[..., Any]
REPLY_TIMEOUT = 10.0  # In seconds. It is well above LONG_WAIT, so that it never races with the reply to a WAIT.
LONG_WAIT = 5000  # milliseconds
SHORT_WAIT = 100  # milliseconds
MAX_LONG_WAITS = 30  # per operation
MAX_DOWN_AFTER = 60  # seconds
# Other settings could open a server to the network, detach it from the kernel or write outside its folder.
ALLOWED_SETTINGS = {
    "min-replicas-to-write": (r"\d{1,6}", "a number of followers"),
    "min-replicas-max-lag": (r"\d{1,6}", "a whole number of seconds"),
    "appendonly": ("yes|no", "yes or no"),
    "appendfsync": ("always|everysec|no", "always, everysec or no"),
}
ALLOWED_COMMANDS = ("SET", "GET", "WAIT", "WAITAOF", "INFO", "ROLE", "PING")


class Valkey(ReplicatedServers):
    """Three Valkey or Redis servers with Sentinel, which run for the duration of a `with` block.

    Args:
        settings: Lines for each server's configuration file. They can set `min-replicas-to-write`,
            `min-replicas-max-lag`, `appendonly` and `appendfsync`.
        down_after: The seconds of silence after which a Sentinel suspects the leader. Sentinel's own default is 30.

    Raises:
        LaunchError: If the server is missing or unsuitable. The message says how to install it.
        Mistake: If a setting is not valid.
    """

    # Version 7 introduced SENTINEL DEBUG.
    _PRODUCT = Product({"valkey-server": "Valkey", "redis-server": "Redis"}, oldest=(7, 0), library="valkey")
    _ROLES = _PEER_ROLES = ("server", "sentinel")

    def __init__(self, settings: str = "", down_after: float = 2) -> None:
        if not isinstance(down_after, int | float) or not 2 <= down_after <= MAX_DOWN_AFTER:
            raise Mistake(f"down_after={down_after!r} is not valid. Use 2 to {MAX_DOWN_AFTER} seconds.")
        self._settings = list(checked_settings(settings))
        self._down_after = down_after
        super().__init__()

    def reboot(self, node: str) -> None:
        """Kill a node's server and Sentinel, restart them at once, and wait until replication has resumed.

        Args:
            node: The name of the node.

        Raises:
            Mistake: If there is no such node.
        """
        self._check(node)
        self._processes[node].kill()
        self._launch(node)
        self._note(f"{node} is killed and restarts at once.")
        if not self._isolated:
            self._wait_until_ready()

    def _start(self) -> None:
        for node in self.nodes:
            for role, lines in self._configuration(node).items():
                common = [
                    f"bind {LOOPBACK}",
                    f"port {self._ports[node, role]}",
                    f"requirepass {self._password}",
                    "set-proc-title no",  # The title would overwrite the variable that identifies the server's owner.
                ]
                (self._folder / node / f"{role}.conf").write_text("\n".join([*common, *lines, ""]), encoding="utf-8")
        self._launch(*self.nodes)
        if self._settings:
            self._note(f"The servers have these settings: {', '.join(self._settings)}.")

    def _configuration(self, node: str) -> dict[str, list[str]]:
        leader = f"{LOOPBACK} {self._relays['n1', 'server']}"
        server = [
            f"replica-announce-port {self._relays[node, 'server']}",
            f"masterauth {self._password}",
            "repl-diskless-sync-delay 0",
            f"replicaof {leader}" if node != "n1" else "",
            *self._settings,
        ]
        sentinel = [
            f"sentinel announce-port {self._relays[node, 'sentinel']}",
            f"sentinel monitor db {leader} 2",
            f"sentinel auth-pass db {self._password}",
            f"sentinel down-after-milliseconds db {round(1000 * self._down_after)}",
            "sentinel failover-timeout db 3000",
        ]
        return {"server": server, "sentinel": sentinel}

    def _commands(self, node: str) -> list[list[str]]:
        program = str(self._program.path)
        return [[program, "server.conf"], [program, "sentinel.conf", "--sentinel"]]

    def _launch(self, *nodes: str) -> None:
        super()._launch(*nodes)
        for node in nodes:
            # With the default periods, finding the followers and demoting an old leader each take 10 to 20 seconds.
            with self._connect(node, "sentinel") as send:
                send("SENTINEL", "DEBUG", "INFO-PERIOD", 500, "PUBLISH-PERIOD", 500)

    def _leader_of(self, nodes: Iterable[str]) -> str | None:
        states = {node: self._info(node, "server", "replication") for node in nodes}
        leaders = [node for node, state in states.items() if state["role"] == "master"]
        # A follower adopts its leader's replication ID when it has synchronized.
        if len(leaders) != 1 or len({state["master_replid"] for state in states.values()}) != 1:
            return None
        if any(state.get("master_link_status") == "down" for state in states.values()):
            return None
        address = f"address={LOOPBACK}:{self._relays[leaders[0], 'server']}"
        expected_view = {"status=ok", address, "slaves=2", "sentinels=3"}
        views = (self._info(node, "sentinel", "sentinel")["master0"].split(",") for node in states)
        return leaders[0] if all(map(expected_view.issubset, views)) else None

    def _is_ready(self) -> bool:
        leader = self._leader_of(self.nodes)
        if leader is None:
            return False
        # A follower gets new writes only after its first acknowledgment. PUBLISH is replicated, but changes no data.
        with self._connect(leader) as send:
            send("PUBLISH", "ready", "")
            return bool(send("WAIT", 2, 1000) == 2)

    def _info(self, node: str, role: str, section: str) -> dict[str, str]:
        with self._connect(node, role) as send:
            return dict(line.split(":", 1) for line in send("INFO", section).splitlines() if ":" in line)

    @contextmanager
    def _connect(self, node: str, role: str = "server") -> Iterator[Send]:
        """Provide a function that sends commands on one connection, since WAIT covers only its connection's writes."""
        import valkey

        # Unlike the library's high-level client, a `Connection` never retries a command or converts its reply.
        connection: Any = valkey.Connection(  # type: ignore[no-untyped-call]
            host=LOOPBACK,
            port=self._ports[node, role],
            password=self._password,
            socket_timeout=REPLY_TIMEOUT,
            decode_responses=True,
            lib_name=None,
            lib_version=None,
        )

        def send(*words: str) -> Any:
            try:
                connection.send_command(*words)
                return connection.read_response()
            except valkey.ReadOnlyError as error:
                raise Refused(f"READONLY {error}") from None  # The library strips the codes that it knows.
            except valkey.ResponseError as error:
                raise Refused(str(error)) from None
            except valkey.ValkeyError:
                raise RequestError(NO_REPLY) from None

        try:
            yield send
        finally:
            connection.disconnect()


class ValkeyClient:
    """A client of `Valkey`. A subclass can override `save` to decide when a write counts as acknowledged.

    The client waits 10 seconds for each reply. It shortens a `WAIT` of more than 5 seconds, so that `save` receives the
    result. Only a `WAIT` without a limit, or a long one that is repeated more than 30 times, outlasts the client.

    Args:
        servers: The running servers.
        name: The client's name in the history.
    """

    def __init__(self, servers: Valkey, name: str) -> None:
        self._servers = servers
        self.name = name

    def save(self, send: Send, key: str, value: str) -> bool:
        """Send the commands of one write.

        Args:
            send: A function that takes the words of a command, and returns the server's reply. It raises an exception
                if the server reports an error or does not reply in time.
            key: The key to write.
            value: Its new value.

        Returns:
            True to acknowledge the write, or False if its outcome is unknown.
        """
        return bool(send("SET", key, value) == "OK")

    def write(self, node: str, key: str, value: str) -> Operation:
        """Write a value with `save`.

        Args:
            node: The node to send the commands to.
            key: The key to write.
            value: Its new value.

        Returns:
            The operation with its outcome.

        Raises:
            Mistake: If there is no such node, or if `save` does not return True or False.
        """

        def attempt() -> None:
            with self._session(node) as send:
                is_acknowledged: object = self.save(send, key, value)
            if not isinstance(is_acknowledged, bool):
                raise Mistake(
                    f"save returned {is_acknowledged!r}. Return True to acknowledge the write, "
                    "or False if its outcome is unknown."
                )
            if not is_acknowledged:
                raise RequestError("save returned False")

        return self._servers._perform(self.name, node, Named("write", key, (value,)), attempt)

    def read(self, node: str, key: str) -> Operation:
        """Read a value with GET.

        Args:
            node: The node to ask.
            key: The key to read.

        Returns:
            The operation, whose `reply` is None if the key does not exist.

        Raises:
            Mistake: If there is no such node.
        """

        def attempt() -> object:
            with self._session(node) as send:
                return send("GET", key)

        return self._servers._perform(self.name, node, Named("read", key), attempt)

    @contextmanager
    def _session(self, node: str) -> Iterator[Send]:
        """Provide a function that sends the commands of one operation, and adds them to the transcript."""
        commands: list[str] = []
        long_waits: list[float] = []

        def send(*arguments: object) -> Any:
            words = [str(argument) for argument in arguments]
            words[:1] = "".join(words[:1]).split()  # Also accept a whole command, such as "WAIT 1 500".
            if not words or words[0].upper() not in ALLOWED_COMMANDS:
                raise Mistake(f"Cannot send {' '.join(words)!r}. Use {join_names(ALLOWED_COMMANDS, 'or')}.")
            commands.append(words[0].upper())
            text = " ".join(words)
            if _is_long_wait(words):
                long_waits.append(time.monotonic())
                limit = str(_wait_limit(long_waits))
                if limit != words[-1]:
                    words[-1] = limit
                    text += f" (sent with the limit {limit})"
            return self._servers._transcribe(self.name, node, text, partial(send_words, *words), _show)

        try:
            with self._servers._connect(node) as send_words:
                yield send
        except Refused as error:
            if "SET" in commands[:-1]:  # Refusing a later command does not undo the write.
                raise RequestError(str(error)) from None
            raise


def checked_settings(settings: object) -> Iterator[str]:
    """Yield the lines of the reader's settings without comments, or raise `Mistake` if one is not allowed."""
    if not isinstance(settings, str):
        raise Mistake('The settings must be a string with one setting per line, such as "appendonly yes".')
    for line in settings.splitlines():
        if not (words := line.partition("#")[0].lower().split()):
            continue
        name, value = words[0], " ".join(words[1:])
        if name.upper() in ALLOWED_COMMANDS:
            raise Mistake(f"{name.upper()} is a command and not a setting. Send it from the client's save method.")
        if name not in ALLOWED_SETTINGS:
            raise Mistake(f"This chapter has no setting {name!r}. Use {join_names(ALLOWED_SETTINGS, 'or')}.")
        pattern, description = ALLOWED_SETTINGS[name]
        if not re.fullmatch(pattern, value, re.ASCII):
            raise Mistake(f"{name} takes {description}, not {value!r}. Write each setting on a line of its own.")
        yield f"{name} {value}"


def _is_long_wait(words: list[str]) -> bool:
    has_limit = (words[0].upper(), len(words)) in {("WAIT", 3), ("WAITAOF", 4)}
    return has_limit and words[-1].isdecimal() and int(words[-1]) >= LONG_WAIT


def _wait_limit(start_times: list[float]) -> int:
    """Return the milliseconds for an operation's latest long WAIT, given when each of them began.

    If the client's timeout ended the WAIT, it would hide what `save` does with the result. Waiting for the full time
    could take hours and would give the same result, because a partition does not heal during an operation.
    """
    if len(start_times) > MAX_LONG_WAITS:
        return 0  # Retrying forever amounts to a WAIT without a limit, which the client's timeout ends.
    elapsed = round(1000 * (start_times[-1] - start_times[0]))
    return max(LONG_WAIT - elapsed, SHORT_WAIT)


def _show(reply: object) -> str:
    return "(nil)" if reply is None else str(reply)
