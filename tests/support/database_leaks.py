"""A pytest plugin that makes an unclosed SQLite connection fail the test that opened it.

A connection is part of a reference cycle. Its `ResourceWarning` would otherwise fail whichever later test happens to
trigger a full garbage collection, and only in some runs.
"""

import gc
import sqlite3
from collections.abc import Iterator

import pytest


def is_open(connection: sqlite3.Connection) -> bool:
    try:
        return connection.total_changes >= 0
    except sqlite3.ProgrammingError:
        return False


@pytest.fixture(autouse=True)
def closed_databases() -> Iterator[None]:
    opened: list[sqlite3.Connection] = []
    connect = sqlite3.connect

    def remembering(*arguments, **options):
        opened.append(connect(*arguments, **options))
        return opened[-1]

    with pytest.MonkeyPatch.context() as patch:
        for module in (sqlite3, sqlite3.dbapi2):  # SQLAlchemy uses the second name.
            patch.setattr(module, "connect", remembering)
        yield
    has_open_connections = any(map(is_open, opened))
    opened.clear()
    if has_open_connections:
        gc.collect()  # A connection that a fixture still uses survives this.
