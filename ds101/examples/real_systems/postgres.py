"""One PostgreSQL server with a table of accounts.

It cannot be paused. Its workers leave their process group, so they would keep running, and if they were stopped one by
one, they could outlive the kernel. A running worker exits by itself when the server's main process has been killed.
"""

import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any

from ds101.checks import Named
from ds101.errors import LaunchError, Mistake
from ds101.examples.real_systems.programs import NOBODY, Product
from ds101.examples.real_systems.run import NO_REPLY
from ds101.examples.real_systems.servers import CLIENT_TIMEOUT, LOOPBACK, Refused, RequestError, Servers, start_program
from ds101.history import Operation
from ds101.text import join_names

NODE = "n1"
USER = "ds101"
LEVELS = ("read committed", "repeatable read", "serializable")
INITDB_OPTIONS = (
    f"--username={USER}",
    "--pwfile=password",
    "--auth=scram-sha-256",
    "--encoding=UTF8",
    "--no-locale",
    "--no-sync",
    "--wal-segsize=1",
)
SETTINGS = {
    "listen_addresses": LOOPBACK,
    "unix_socket_directories": "",
    "shared_buffers": "8MB",
    "dynamic_shared_memory_type": "mmap",  # This puts the segments in the data folder, and not in /dev/shm.
    "lock_timeout": "3s",  # One thread runs all transactions, so waiting for another one's lock would never end.
}


class Postgres(Servers):
    """A PostgreSQL server with the empty table `accounts (name, balance)`, for the duration of a `with` block.

    Raises:
        LaunchError: If PostgreSQL is missing or unsuitable. The message says how to install it.
    """

    nodes = (NODE,)
    # The chapter expects the fix for the bug in 12.3.
    _PRODUCT = Product({"postgres": "PostgreSQL"}, oldest=(12, 4), library="pg8000", refuses_root=True)
    _ROLES = ("server",)

    def begin(self, client: str, level: str = "read committed") -> Transaction:
        """Begin a transaction on a new connection.

        Args:
            client: The client's name in the history.
            level: "read committed", "repeatable read" or "serializable".

        Returns:
            A transaction with the methods `select`, `insert`, `update`, `commit` and `rollback`.

        Raises:
            Mistake: If the level is unknown.
        """
        self._check()
        if str(level).lower() not in LEVELS:
            raise Mistake(f"There is no isolation level {level!r}. Use {join_names(map(repr, LEVELS), 'or')}.")
        return Transaction(self, client, level)

    def _start(self) -> None:
        folder = self._folder / NODE
        (folder / "password").write_text(self._password, encoding="utf-8")
        if os.geteuid() == 0:
            self._share_with_nobody()
        initdb = self._program.path.resolve().with_name("initdb")
        if not initdb.is_file():
            raise LaunchError(f"{self._program} is incomplete, because {initdb} is missing. Install it again.")
        # Killing initdb would leave files in /dev/shm that cannot be traced to it. It opens no port and takes only a
        # moment, so it is left to finish even if the kernel ends.
        process = start_program(self._PRODUCT, [str(initdb), *INITDB_OPTIONS, "data"], folder, detached=True)
        self._resources.callback(process.wait)
        if process.wait():
            raise self._exit_error(NODE)
        self._launch(NODE)

    def _share_with_nobody(self) -> None:
        for parent in self._folder.resolve().parents:
            if not parent.stat().st_mode & stat.S_IXOTH:
                raise LaunchError(
                    f'PostgreSQL refuses to run as root, and the user "nobody" may not enter {parent}. '
                    "Set TMPDIR to a folder that all users can enter, such as /tmp, and restart Python or JupyterLab."
                )
        self._folder.chmod(0o711)
        os.chown(self._folder / NODE / "password", NOBODY, NOBODY)
        os.chown(self._folder / NODE, NOBODY, NOBODY)

    def _commands(self, node: str) -> list[list[str]]:
        settings = SETTINGS | {"port": self._ports[node, "server"]}
        return [[str(self._program.path), "-D", "data", *(f"--{name}={value}" for name, value in settings.items())]]

    def _is_listening(self, node: str) -> bool:
        pid_file = self._folder / node / "data/postmaster.pid"
        return pid_file.exists() and pid_file.read_bytes().rstrip().endswith(b"\nready")

    def _is_ready(self) -> bool:
        connection = self._connect()
        connection.run("CREATE TABLE IF NOT EXISTS accounts (name text PRIMARY KEY, balance integer)")
        _disconnect(connection)
        return True

    def _connect(self) -> Any:
        from pg8000.native import Connection

        with _translated_errors():
            connection = Connection(
                USER,
                password=self._password,
                host=LOOPBACK,
                port=self._ports[NODE, "server"],
                database="postgres",
                ssl_context=False,
                timeout=CLIENT_TIMEOUT,
            )
        self._resources.callback(_disconnect, connection)
        return connection


class Transaction:
    """An open transaction. If the server aborts it, its remaining steps do nothing."""

    def __init__(self, servers: Postgres, client: str, level: str) -> None:
        self._servers = servers
        self._connection = servers._connect()
        self._steps: list[list[Any]] = []
        self._operation = servers._begin(client, NODE, Named("txn", None, (self._steps,)))
        self._is_finished = False
        self._execute(f"BEGIN ISOLATION LEVEL {level.upper()}")

    def select(self, name: str) -> int | None:
        """Return an account's balance, or None if there is no such account or the transaction was aborted."""
        rows = self._execute(f"SELECT balance FROM accounts WHERE name = {_literal(name, str)}")
        balance = rows[0][0] if rows else None
        self._add_step("r", name, balance)
        return balance

    def insert(self, name: str, balance: int) -> None:
        """Open an account."""
        self._execute(f"INSERT INTO accounts VALUES ({_literal(name, str)}, {_literal(balance, int)})")
        self._add_step("w", name, balance)

    def update(self, name: str, balance: int) -> None:
        """Set the balance of an account, if it exists."""
        self._execute(f"UPDATE accounts SET balance = {_literal(balance, int)} WHERE name = {_literal(name, str)}")
        if self._connection.row_count:
            self._add_step("w", name, balance)
        else:
            self._add_step("r", name, None)  # The statement only observed that the row is missing.

    def commit(self) -> Operation:
        """Try to commit, and return the whole transaction as an operation with its outcome."""
        self._execute("COMMIT")
        self._end()
        self._is_finished = True
        return self._operation

    def rollback(self) -> None:
        """Abort the transaction."""
        self._execute("ROLLBACK")
        self._end(Refused("rolled back"))
        self._is_finished = True

    def _add_step(self, kind: str, name: str, balance: int | None) -> None:
        if self._operation.outcome == "open":
            self._steps.append([kind, name, balance])

    def _end(self, error: RequestError | None = None) -> None:
        if self._operation.outcome == "open":
            self._servers._end(self._operation, self._steps, error)
            _disconnect(self._connection)

    def _execute(self, statement: str) -> Any:
        def send() -> Any:
            with _translated_errors():
                return self._connection.run(statement)

        if self._is_finished:
            raise Mistake(f"The transaction of {self._operation.client} has ended. Start another with db.begin.")
        if self._operation.outcome == "open":
            try:
                return self._servers._transcribe(self._operation.client, NODE, statement, send, self._show)
            except RequestError as error:
                self._end(error)
        return None

    def _show(self, rows: list[list[Any]] | None) -> str:
        if self._connection.row_count == 0:
            return "(0 rows)"
        return str(rows[0][0]) if rows else "OK"


@contextmanager
def _translated_errors() -> Iterator[None]:
    from pg8000.native import DatabaseError, InterfaceError

    try:
        yield
    except DatabaseError as error:
        fields = error.args[0]  # S is the severity, C the SQLSTATE code, and M the message.
        # An ERROR aborts the transaction, but a FATAL error may end the connection after a commit.
        kind = Refused if fields["S"] == "ERROR" else RequestError
        raise kind(f"{fields['S']} {fields['C']}: {fields['M']}") from None
    except InterfaceError, OSError:
        raise RequestError(NO_REPLY) from None


def _disconnect(connection: Any) -> None:
    with suppress(RequestError), _translated_errors():  # It may be closed already.
        connection.close()


def _literal(value: object, expected: type) -> str:
    """Quote a value for SQL. With a parameter instead, the transcript would not show the statement that was sent."""
    from pg8000.native import literal

    if type(value) is not expected:
        raise Mistake(f"An account's name must be a string and its balance an integer, so {value!r} is not valid here.")
    return str(literal(value))
