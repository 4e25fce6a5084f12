"""Copy a SQLite gradebook consistently, even while another program is writing to it."""

import sqlite3
from contextlib import closing
from pathlib import Path

from sqlalchemy.engine import make_url

from autograder.grading.course import CourseError

LOCK_TIMEOUT = 60  # seconds


def sqlite_file(db_url: str, root: Path) -> Path | None:
    """Return the file that a database URL names, or None for a database server."""
    url = make_url(db_url)
    return root / (url.database or ":memory:") if url.drivername.startswith("sqlite") else None


def write_snapshot(gradebook: Path, target: Path) -> None:
    """Write the committed contents of a gradebook to a new file. The gradebook is opened read-only.

    Raises:
        CourseError: The gradebook is damaged or stays locked, or the copy cannot be written.
    """
    try:
        with (
            closing(
                sqlite3.connect(f"{gradebook.absolute().as_uri()}?mode=ro", timeout=LOCK_TIMEOUT, uri=True)
            ) as source,
            closing(sqlite3.connect(target)) as copy,
        ):
            # `backup` would retry forever if the gradebook were locked, but taking the read lock first can time out.
            source.execute("BEGIN")
            source.execute("SELECT count(*) FROM sqlite_master").fetchall()
            source.backup(copy)
    except sqlite3.Error as error:
        advice = "Close the programs that use it, check the permissions and the free disk space, and try again."
        if getattr(error, "sqlite_errorname", "") == "SQLITE_READONLY_ROLLBACK":
            advice = "A write to it was interrupted. Run `ds101 export` in its course to recover it, and try again."
        raise CourseError(f"Cannot read the gradebook {gradebook} ({error}). {advice}") from error
