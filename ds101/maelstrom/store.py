"""The output folder: the files of each run, and `latest`, which points to the newest one."""

import os
from pathlib import Path

from ds101.errors import Mistake

REPORT = "report.html"
HISTORY = "history.edn"
FINAL_READS = "final-reads.edn"
LATEST = "latest"
POINTER_HEADING = b"The latest run of ds101 maelstrom test is in this folder:\n"


def point_latest_to(folder: Path) -> str | None:
    """Make `latest` a link to a run's folder or, without symbolic links, a file that names it.

    Returns:
        A warning if `latest` was left as it is, and otherwise None.
    """
    latest = folder.parent / LATEST
    pointer = folder / LATEST  # It is made in the run's own folder and then moved, so that parallel tests are safe.
    try:
        if not _is_replaceable(latest):
            return f"{latest} was not updated, because ds101 did not create it. Rename it, or choose another --output."
        try:
            pointer.symlink_to(folder.name, target_is_directory=True)
        except OSError:
            pointer.write_bytes(POINTER_HEADING + f"{folder.name}\n".encode())
        try:
            pointer.replace(latest)
        except PermissionError:  # Windows neither replaces a link to a folder nor replaces a file with one.
            latest.unlink(missing_ok=True)
            pointer.replace(latest)
    except OSError as error:
        return f"{latest} was not updated: {error.strerror}."
    return None


def _is_replaceable(latest: Path) -> bool:
    if latest.is_symlink():  # Maelstrom's own link also leads to a run in the same store.
        return Path(os.path.realpath(latest)).is_relative_to(os.path.realpath(latest.parent))
    if not latest.is_file():
        return not latest.exists()
    with latest.open("rb") as file:
        return file.read(len(POINTER_HEADING)) == POINTER_HEADING


def latest_report(output: Path) -> Path:
    """Return the newest report in an output folder, or raise `Mistake` if there is none."""
    reports = [path for path in output.glob(f"*/{REPORT}") if path.is_file() and not path.parent.is_symlink()]
    if not reports:
        raise Mistake(f"There is no report in {output}. Run `ds101 maelstrom test` first, or give its --output.")
    return max(reports, key=lambda path: (path.stat().st_mtime_ns, path))
